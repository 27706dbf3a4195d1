// Goal: acknowledged mutations are never lost and none takes effect twice, whatever is killed. Method: a client records
// each key before it sends, and each answer when it arrives. Afterwards every node is asked for every key.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { killEverythingAndCheck } from '#tests/support/scenarios/kill-everything.ts';
import { breakLeaderAgainAndAgain, type FaultRun } from '#tests/support/scenarios/leader-faults.ts';
import type { JournalCheck } from '#tests/support/load/recording-client.ts';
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

  test('the leader is killed again and again under load', { timeout: 360_000 }, async () => {
    const cluster = await startCluster(database());
    let result: FaultRun;
    try {
      result = await breakLeaderAgainAndAgain(cluster, { rounds: 4, inFlight: 8, fault: 'kill' });
    } finally {
      await cluster.stop();
    }
    expectNothingLost(result.checks);
    expect(Math.max(...result.gapsMs)).toBeLessThan(10_000);
  });

  test('all nodes are killed at once under load', { timeout: 360_000 }, async () => {
    expectNothingLost(await killEverythingAndCheck(database()));
  });
});

describe('on a disk that loses unsynced data when the process is killed', () => {
  test('nothing is lost', { timeout: 360_000 }, async () => {
    expectNothingLost(await killEverythingAndCheck({ env: { INSTAFACE_TEST_DISK: 'drop-unsynced' } }));
  });

  test('without fdatasync the same run loses mutations, so the check can fail', { timeout: 360_000 }, async () => {
    const env = { INSTAFACE_TEST_DISK: 'drop-unsynced,skip-fdatasync' };
    const failed = await killEverythingAndCheck({ env }).then(
      (checks) => checks.some(({ lost }) => lost.length > 0),
      // The nodes may not even start again, if the beginning of their logs is missing.
      () => true,
    );
    expect(failed).toBe(true);
  });
});

function expectNothingLost(checks: readonly JournalCheck[]): void {
  expect(checks).toHaveLength(3);
  for (const check of checks) {
    expect(check.acknowledged).toBeGreaterThanOrEqual(300);
    expect(check).toMatchObject({ lost: [], doubled: [] });
  }
}
