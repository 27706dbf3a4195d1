// Goal: acknowledged mutations are never lost and none takes effect twice, whatever is killed. Method: a client records
// each key before it sends, and each answer when it arrives. Afterwards every node is asked for every key.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { killEverythingAndJudge } from '#tests/support/scenarios/kill-everything.ts';
import { breakLeaderAgainAndAgain, type FaultRun } from '#tests/support/scenarios/leader-faults.ts';
import type { Verdict } from '#tests/support/load/recording-client.ts';
import { sharedDatabase } from '#tests/support/services/services.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';

const databases = ['SQLite', 'MariaDB or MySQL'] as const;

describe.each(databases)('over %s', (kind) => {
  let service: DatabaseService | null = null;

  beforeAll(async () => {
    if (kind === 'SQLite') return;
    const found = await sharedDatabase();
    if (found.kind === 'none') throw new Error(found.reason);
    service = found;
  });
  afterAll(async () => {
    await service?.stop();
  });
  const database = (): { readonly databaseUrl?: string } => (service ? { databaseUrl: service.freshUrl() } : {});

  test('the leader is killed again and again under load', { timeout: 180_000 }, async () => {
    const cluster = await startCluster(database());
    let result: FaultRun;
    try {
      result = await breakLeaderAgainAndAgain(cluster, { rounds: 4, inFlight: 8, fault: 'kill' });
    } finally {
      await cluster.stop();
    }
    expectNothingLost(result.verdicts);
    expect(Math.max(...result.gapsMs)).toBeLessThan(10_000);
  });

  test('all nodes are killed at once under load', { timeout: 180_000 }, async () => {
    expectNothingLost(await killEverythingAndJudge(database()));
  });
});

describe('on a disk that loses unsynced data when the process is killed', () => {
  test('nothing is lost', { timeout: 180_000 }, async () => {
    expectNothingLost(await killEverythingAndJudge({ env: { INSTAFACE_TEST_DISK: 'drop-unsynced' } }));
  });

  test('without fdatasync the same run loses mutations, so the check can fail', { timeout: 180_000 }, async () => {
    const env = { INSTAFACE_TEST_DISK: 'drop-unsynced,skip-fdatasync' };
    const failed = await killEverythingAndJudge({ env }).then(
      (verdicts) => verdicts.some(({ lost }) => lost.length > 0),
      // The nodes may not even start again, if the beginning of their logs is missing.
      () => true,
    );
    expect(failed).toBe(true);
  });
});

function expectNothingLost(verdicts: readonly Verdict[]): void {
  expect(verdicts).toHaveLength(3);
  for (const verdict of verdicts) {
    expect(verdict.acknowledged).toBeGreaterThanOrEqual(300);
    expect(verdict).toMatchObject({ lost: [], doubled: [] });
  }
}
