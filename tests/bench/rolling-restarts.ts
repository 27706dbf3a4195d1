import { join } from 'node:path';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import {
  createAuthor,
  checkJournal,
  readJournal,
  RecordingClient,
  type JournalCheck,
} from '#tests/support/load/recording-client.ts';
import { restartOneAfterTheOther } from '#tests/support/scenarios/rolling-restarts.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { lostAndDoubled } from './support/lost-and-doubled.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const nodes = 5;
/** A steady load below the capacity of the machine, because a starting node uses a core for a second. */
const clients = 16;
const pauseMs = 20;

/** Repeated upgrades: all five nodes are restarted one after the other under load. Takes about ten minutes. */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster({ nodes });
  try {
    return await measure(cluster, roundsOf(20));
  } finally {
    await cluster.stop();
  }
}

async function measure(cluster: TestCluster, rounds: number): Promise<readonly BenchRow[]> {
  const author = await createAuthor((await cluster.leader()).url);
  const journal = join(cluster.folder, 'journal.jsonl');
  const options = { urls: cluster.urls, author, journal, inFlight: clients, pauseMs, requestTimeoutMs: 5_000 };
  const client = new RecordingClient(options);
  client.start();
  const times = client.acknowledgedAtMs;
  const startedAtMs = performance.now();
  let restarts;
  try {
    await waitFor('writes to continue', () => times.length >= 1_000, 60_000);
    restarts = await restartOneAfterTheOther(cluster, { rounds, acknowledgedAtMs: times });
  } finally {
    await client.stop();
  }
  const perSecond = (times.length * 1_000) / (performance.now() - startedAtMs);
  const { keys, acknowledged } = readJournal(journal);
  const checks: JournalCheck[] = [];
  for (const url of cluster.urls) checks.push(await checkJournal(url, author, readJournal(journal)));
  const { gapsMs, calmGapsMs, restartsMs } = restarts;
  const gap = quantile(gapsMs, 0.99);
  const failed = keys.size - acknowledged;
  return [
    {
      name: `longest gap of each of ${gapsMs.length} restarts, p99`,
      measured: gap,
      unit: 'ms',
      target: atMost({ goal: 100, bound: 1_000 }),
      note:
        `median ${median(gapsMs).toFixed(1)}, longest ${Math.max(...gapsMs).toFixed(1)} ms; ` +
        `without restarts median ${median(calmGapsMs).toFixed(1)}, p99 ${quantile(calmGapsMs, 0.99).toFixed(1)} ms; ` +
        `a restart takes ${median(restartsMs).toFixed(0)} ms in the median`,
    },
    {
      name: `mutations that failed, retries on, in ${rounds} rolling restarts of ${nodes} nodes`,
      measured: failed,
      unit: 'mutations',
      target: zero,
      note: `${Math.round(perSecond)}/s; ${client.failedAttempts.length} sent again: ${firstReasons(client.failedAttempts)}`,
    },
    ...lostAndDoubled('rolling restarts', checks),
  ];
}

function firstReasons(reasons: readonly string[]): string {
  const counts = Object.entries(Object.groupBy(reasons, (reason) => reason.slice(0, 60)));
  return counts
    .slice(0, 3)
    .map(([reason, all]) => `${all?.length} × ${reason}`)
    .join(', ');
}
