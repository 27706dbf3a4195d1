import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startCluster, type TestCluster } from './cluster-process.ts';
import { withPreload } from './preload.ts';
import type { Stall } from './stall-watch.ts';

export interface NodeStall extends Stall {
  readonly node: string;
}

export interface WatchedCluster extends TestCluster {
  /** All stalls of 50 ms or more on any node so far. */
  stalls(): readonly NodeStall[];
  /** Of those that began after a time, without the waits for a processor. 0: there was none. */
  longestStallMs(sinceMs: number): number;
}

const watch = fileURLToPath(new URL('stall-watch.ts', import.meta.url));

/** Starts three nodes that record their event-loop stalls, for the duration of `act`. Each has a heap of 400 MB. */
export async function withWatchedCluster<Result>(
  act: (cluster: WatchedCluster) => Promise<Result>,
  env: Readonly<Record<string, string>> = {},
): Promise<Result> {
  const folder = testFolder();
  const overrides = ({ id }: { readonly id: string }) => ({ env: { INSTAFACE_TEST_STALLS: join(folder, id) } });
  const cluster = await withPreload(watch, () => startCluster({ overrides, env }), '--max-old-space-size=400');
  try {
    const stalls = (): readonly NodeStall[] => stallsIn(cluster, folder);
    const longestStallMs = (sinceMs: number): number =>
      stalls()
        .filter(({ endedAtMs, loopMs }) => endedAtMs - loopMs > sinceMs)
        .reduce((longest, { loopMs, waitedForCpuMs }) => Math.max(longest, loopMs - waitedForCpuMs), 0);
    return await act(Object.assign(cluster, { stalls, longestStallMs }));
  } finally {
    await cluster.stop();
  }
}

function stallsIn(cluster: TestCluster, folder: string): readonly NodeStall[] {
  return cluster.nodes.flatMap(({ options: { id } }) => {
    const file = join(folder, id);
    if (!existsSync(file)) return [];
    const lines = readFileSync(file, 'utf8').trimEnd().split('\n');
    return lines.map((line) => ({ ...(JSON.parse(line) as Stall), node: id }));
  });
}
