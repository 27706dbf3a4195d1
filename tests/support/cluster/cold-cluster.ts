import { askForData, startCluster, type StartClusterOptions, type TestCluster } from './cluster-process.ts';
import { waitFor } from '../wait.ts';

const compactedMsMax = 30_000;
const stopTimeoutMs = 10_000;

/** A cluster that preloads nothing and keeps no log entries once they are in the database, so that a restart leaves the caches empty. */
export function startForgetfulCluster(options: StartClusterOptions = {}): Promise<TestCluster> {
  const env = {
    INSTAFACE_RETAINED_ENTRIES: '0',
    INSTAFACE_RETAINED_BYTES: '0',
    INSTAFACE_PRELOAD_PERCENT: '0',
    ...options.env,
  };
  return startCluster({ ...options, env });
}

/** Restarts every node with only the last entry in memory. Calls `meanwhile` while no node uses the database. */
export async function coolDown(
  cluster: TestCluster,
  meanwhile: () => Promise<void> = () => Promise.resolve(),
): Promise<void> {
  await waitFor('the logs to be compacted', () => isCompacted(cluster), compactedMsMax);
  for (const node of cluster.nodes) await node.stop(stopTimeoutMs);
  await meanwhile();
  cluster.start();
  await cluster.waitUntilReady();
}

/** The last entry is kept, because it contains the log time. */
async function isCompacted(cluster: TestCluster): Promise<boolean> {
  const { cluster: state } = await askForData<{
    cluster: { commitIndex: string; nodes: readonly { firstIndex: string }[] };
  }>(cluster.urls[0] ?? '', '{ cluster { commitIndex nodes { firstIndex } } }');
  return state.nodes.every(({ firstIndex }) => Number(firstIndex) >= Number(state.commitIndex));
}
