// The pause of writes when a leader is killed, measured in the same way for any cluster that speaks JSON over HTTP.
import { longestGap } from '#tests/support/cluster/longest-gap.ts';
import { elapse } from '#tests/support/elapse.ts';
import type { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { waitFor } from '#tests/support/wait.ts';

const clients = 16;
/** A client then sends the same write to the next node. */
const timeoutMs = 250;
const retryMs = 5;
const calmMs = 2_000;
/** The writes after a kill by which a round ends. */
const writesAfterKill = 500;

export interface WrittenCluster {
  /** The address for writes of each node. */
  readonly urls: readonly string[];
  /** The body of a write that no other number makes. */
  readonly bodyOf: (nth: number) => string;
  readonly isAcknowledged: (answer: object) => boolean;
  /** Resolves to a function that kills the leader, and returns one that starts it again and waits until it is ready. */
  readonly findLeader: () => Promise<() => () => Promise<void>>;
  readonly pids: () => ReadonlyMap<string, number>;
  readonly stop: () => Promise<void>;
}

let written = 0;

/** Sends a new write to one node after the other, until one acknowledges it. */
export async function writeOnce(cluster: WrittenCluster, posts: KeepAlivePost, client: number): Promise<void> {
  const { urls, bodyOf, isAcknowledged } = cluster;
  const body = bodyOf(++written);
  for (let attempt = 0; attempt < 1_000; attempt++) {
    const answer = await posts.send(urls[(client + attempt) % urls.length] ?? '', body, timeoutMs).catch(() => null);
    if (typeof answer === 'object' && answer !== null && isAcknowledged(answer)) return;
    await elapse(retryMs);
  }
  throw new Error(`no node has acknowledged ${body}`);
}

/** For each kill, the longest time in which no client got an acknowledgement. */
export async function pausesAfterKills(
  cluster: WrittenCluster,
  posts: KeepAlivePost,
  kills: number,
): Promise<readonly number[]> {
  const acknowledgedAtMs: number[] = [];
  const over = new AbortController();
  const writing = Array.from({ length: clients }, async (_, client) => {
    while (!over.signal.aborted) {
      await writeOnce(cluster, posts, client);
      acknowledgedAtMs.push(performance.now());
    }
  });
  const pausesMs: number[] = [];
  try {
    while (pausesMs.length < kills) {
      await elapse(calmMs);
      const kill = await cluster.findLeader();
      acknowledgedAtMs.length = 0;
      const [fromMs, restart] = [performance.now(), kill()];
      await waitFor('writes after the kill', () => acknowledgedAtMs.length > writesAfterKill, 30_000);
      pausesMs.push(longestGap(acknowledgedAtMs, { fromMs, endMs: performance.now() }));
      await restart();
    }
  } finally {
    over.abort();
    await Promise.all(writing);
  }
  return pausesMs;
}
