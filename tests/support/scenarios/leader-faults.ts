import { join } from 'node:path';
import { setPlugged } from '#server/command-line/cluster-commands.ts';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import type { TestCluster } from '../cluster/cluster-process.ts';
import {
  createAuthor,
  checkJournal,
  readJournal,
  RecordingClient,
  type JournalCheck,
} from '../load/recording-client.ts';
import { waitFor } from '../wait.ts';

export interface FaultRun {
  /**
   * Milliseconds from each fault to the first mutation that was acknowledged after it and had not been committed
   * before.
   */
  readonly gapsMs: readonly number[];
  /** The result of the final check of each node. */
  readonly checks: readonly JournalCheck[];
}

export interface FaultRunOptions {
  readonly rounds: number;
  readonly inFlight: number;
  /** The fault of the leader. Each fault is healed later. */
  readonly fault: 'kill' | 'unplug';
  /** When the writes were acknowledged whose pauses are measured. Default: the writes of the recording client. */
  readonly acknowledgedAtMs?: readonly number[];
}

const firstAnswerBoundMs = 15_000;
/** An answer that arrives so soon after a kill was already on its way. The gap begins at the first pause after it. */
const acknowledgementsBetweenFaults = 200;

/** Repeatedly breaks the leader while a recording client writes, then compares the client's journal with every node. */
export async function breakLeaderAgainAndAgain(cluster: TestCluster, options: FaultRunOptions): Promise<FaultRun> {
  const author = await createAuthor((await cluster.leader()).url);
  const journal = join(cluster.folder, 'journal.jsonl');
  const client = new RecordingClient({
    urls: cluster.urls,
    author,
    journal,
    inFlight: options.inFlight,
    requestTimeoutMs: 3_000,
  });
  const { acknowledgedAtMs = client.acknowledgedAtMs } = options;
  client.start();
  const gapsMs: number[] = [];
  try {
    for (let round = 0; round < options.rounds; round += 1) {
      const before = client.acknowledgedAtMs.length;
      await waitFor(
        'writes to flow',
        () => client.acknowledgedAtMs.length >= before + acknowledgementsBetweenFaults,
        60_000,
      );
      const leader = await cluster.leader();
      const brokenAtMs = await breakNode(leader, options.fault);
      if (options.fault === 'unplug') client.avoid(leader.url);
      gapsMs.push(await gapAfter(acknowledgedAtMs, brokenAtMs));
      await mendNode(cluster, leader, options.fault);
      client.avoid(null);
    }
  } finally {
    await client.stop();
  }
  await cluster.waitUntilReady();
  const checks: JournalCheck[] = [];
  for (const node of cluster.nodes) checks.push(await checkJournal(node.url, author, readJournal(journal)));
  return { gapsMs, checks };
}

async function breakNode(node: NodeProcess, fault: FaultRunOptions['fault']): Promise<number> {
  if (fault === 'unplug') {
    await setPlugged({ urls: [node.url], json: false }, node.options.id, false);
    return performance.now();
  }
  const atMs = performance.now();
  await node.kill();
  return atMs;
}

async function mendNode(cluster: TestCluster, node: NodeProcess, fault: FaultRunOptions['fault']): Promise<void> {
  if (fault === 'unplug') await setPlugged({ urls: cluster.urls, json: false }, node.options.id, true);
  else node.start();
  await waitFor(`${node.options.id} to be ready again`, async () => (await node.health(1_000))?.ready === true, 60_000);
}

/**
 * The longest pause that begins shortly after the fault, measured from the fault. Answers that were already on their
 * way when the leader died do not come from its successor.
 */
async function gapAfter(acknowledgedAtMs: readonly number[], brokenAtMs: number): Promise<number> {
  return waitFor(
    'a mutation to be acknowledged after the fault',
    () => {
      const after = acknowledgedAtMs.filter((atMs) => atMs >= brokenAtMs);
      // Wait for enough answers, so that the pause is certainly over.
      if (after.length < 50) return null;
      const times = [brokenAtMs, ...after];
      let longest = 0;
      let end = after[0] ?? brokenAtMs;
      for (let nth = 1; nth < times.length; nth += 1) {
        const silence = (times[nth] ?? 0) - (times[nth - 1] ?? 0);
        if (silence > longest) {
          longest = silence;
          end = times[nth] ?? 0;
        }
      }
      return end - brokenAtMs;
    },
    firstAnswerBoundMs,
  );
}
