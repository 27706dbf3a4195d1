import { join } from 'node:path';
import { startCluster, type StartClusterOptions, type TestCluster } from '../cluster/cluster-process.ts';
import {
  createAuthor,
  checkJournal,
  readJournal,
  RecordingClient,
  type JournalCheck,
} from '../load/recording-client.ts';
import { waitFor } from '../wait.ts';

const inFlight = 16;
const acknowledgedBeforeKill = 300;

/** Kills all nodes during writes, restarts them, and asks every node for everything that was acknowledged. */
export async function killEverythingAndCheck(options: StartClusterOptions): Promise<readonly JournalCheck[]> {
  const cluster = await startCluster(options);
  try {
    const author = await createAuthor(cluster.urls[0] ?? '');
    const journal = join(cluster.folder, 'journal.jsonl');
    const client = new RecordingClient({ urls: cluster.urls, author, journal, inFlight, requestTimeoutMs: 2_000 });
    client.start();
    await waitFor('writes to flow', () => client.acknowledgedAtMs.length >= acknowledgedBeforeKill, 60_000);
    await killAll(cluster);
    await client.stop();
    cluster.start();
    await cluster.waitUntilReady();
    const checks: JournalCheck[] = [];
    for (const node of cluster.nodes) checks.push(await checkJournal(node.url, author, readJournal(journal)));
    return checks;
  } finally {
    await cluster.stop();
  }
}

async function killAll(cluster: TestCluster): Promise<void> {
  for (const node of cluster.nodes) node.signal('SIGKILL');
  await waitFor('every node to be gone', () => cluster.nodes.every((node) => !node.running));
}
