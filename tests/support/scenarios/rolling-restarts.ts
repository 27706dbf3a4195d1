import type { TestCluster } from '../cluster/cluster-process.ts';
import { longestGap } from '../cluster/longest-gap.ts';
import { waitFor } from '../wait.ts';

export interface RollingRestarts {
  /**
   * For each restart, the longest time without an acknowledgement, from the signal until shortly after the node is
   * ready again.
   */
  readonly gapsMs: readonly number[];
  /** The same for equally long periods without a restart, which shows what this machine causes by itself. */
  readonly calmGapsMs: readonly number[];
  /** Time from the signal until the node is ready. */
  readonly restartsMs: readonly number[];
}

const afterMs = 250;
const stopTimeoutMs = 10_000;
const readyBoundMs = 30_000;

/**
 * Stops and restarts each node in turn, and waits until it is ready before the next. Repeats this the given number of
 * times.
 */
export async function restartOneAfterTheOther(
  cluster: TestCluster,
  { rounds, acknowledgedAtMs }: { readonly rounds: number; readonly acknowledgedAtMs: readonly number[] },
): Promise<RollingRestarts> {
  const gapsMs: number[] = [];
  const calmGapsMs: number[] = [];
  const restartsMs: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    for (const node of cluster.nodes) {
      const fromMs = performance.now();
      await node.stop(stopTimeoutMs);
      node.start();
      await waitFor(
        `${node.options.id} to be ready: ${node.lastLines(1)}`,
        async () => (await node.health(1_000))?.ready === true,
        readyBoundMs,
      );
      const readyMs = performance.now();
      restartsMs.push(readyMs - fromMs);
      const endMs = readyMs + afterMs;
      await waitFor('as long again', () => performance.now() > endMs + (endMs - fromMs), readyBoundMs);
      gapsMs.push(longestGap(acknowledgedAtMs, { fromMs, endMs }));
      calmGapsMs.push(longestGap(acknowledgedAtMs, { fromMs: endMs, endMs: endMs + (endMs - fromMs) }));
    }
  }
  return { gapsMs, calmGapsMs, restartsMs };
}
