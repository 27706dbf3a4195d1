import { join } from 'node:path';
import { ask, type TestCluster } from '../cluster/cluster-process.ts';
import { longestGap } from '../cluster/longest-gap.ts';
import {
  createAuthor,
  checkJournal,
  readJournal,
  RecordingClient,
  type JournalCheck,
} from '../load/recording-client.ts';
import { waitFor } from '../wait.ts';

export interface HandOverRun {
  /**
   * For each transfer, the longest time without an acknowledgement, from its request until shortly after its answer.
   */
  readonly gapsMs: readonly number[];
  /** The same for equally long periods without a transfer, which shows what this machine causes by itself. */
  readonly calmGapsMs: readonly number[];
  /** Time from the request to its answer. */
  readonly transfersMs: readonly number[];
  readonly failedTransfers: readonly string[];
  /** Errors because of which requests were sent again. */
  readonly failedAttempts: readonly string[];
  readonly perSecond: number;
  readonly checks: readonly JournalCheck[];
}

/** Long enough for the last answers of the old leader and the first of the new one. */
const afterMs = 250;
const warmUpAcknowledgements = 2_000;
const transfer = 'mutation ($to: ID!) { transferLeadership(to: $to) { term leader { id } } }';

/** Transfers leadership from node to node under load, and checks every answer. */
export async function handOverAgainAndAgain(
  cluster: TestCluster,
  options: { readonly rounds: number; readonly inFlight: number },
): Promise<HandOverRun> {
  const author = await createAuthor((await cluster.leader()).url);
  const journal = join(cluster.folder, 'journal.jsonl');
  const { urls } = cluster;
  const client = new RecordingClient({ urls, author, journal, inFlight: options.inFlight, requestTimeoutMs: 5_000 });
  const gapsMs: number[] = [];
  const calmGapsMs: number[] = [];
  const transfersMs: number[] = [];
  const failedTransfers: string[] = [];
  const times = client.acknowledgedAtMs;
  client.start();
  const startedAtMs = performance.now();
  try {
    await waitFor('writes to flow', () => times.length >= warmUpAcknowledgements, 60_000);
    for (let round = 0; round < options.rounds; round += 1) {
      const leader = await cluster.leader();
      const others = cluster.nodes.filter((node) => node !== leader);
      const to = others[round % others.length] ?? leader;
      const fromMs = performance.now();
      const { errors } = await ask(leader.url, transfer, { to: to.options.id });
      const answeredMs = performance.now();
      if (errors) failedTransfers.push(errors.map(({ message }) => message).join('; '));
      transfersMs.push(answeredMs - fromMs);
      const endMs = answeredMs + afterMs;
      await waitFor('time to pass', () => performance.now() > endMs + (endMs - fromMs));
      gapsMs.push(longestGap(times, { fromMs, endMs }));
      calmGapsMs.push(longestGap(times, { fromMs: endMs, endMs: endMs + (endMs - fromMs) }));
    }
  } finally {
    await client.stop();
  }
  const perSecond = (times.length * 1_000) / (performance.now() - startedAtMs);
  const checks: JournalCheck[] = [];
  for (const node of cluster.nodes) checks.push(await checkJournal(node.url, author, readJournal(journal)));
  return {
    gapsMs,
    calmGapsMs,
    transfersMs,
    failedTransfers,
    failedAttempts: client.failedAttempts,
    perSecond,
    checks,
  };
}
