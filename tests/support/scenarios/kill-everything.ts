import { join } from 'node:path';
import type { NodeProcess } from '#server/command-line/start/node-process.ts';
import { startCluster, type StartClusterOptions } from '../cluster/cluster-process.ts';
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
    await Promise.all(cluster.nodes.map((node) => node.kill()));
    await client.stop();
    cluster.start();
    for (const node of cluster.nodes) await untilReady(node);
    const checks: JournalCheck[] = [];
    for (const node of cluster.nodes) checks.push(await checkJournal(node.url, author, readJournal(journal)));
    return checks;
  } finally {
    await cluster.stop();
  }
}

/** Fails at once if the node ends, or waits for an operator. */
async function untilReady(node: NodeProcess): Promise<void> {
  const look = async (): Promise<'ready' | 'failed' | null> => {
    const health = await node.health(1_000);
    if (health?.ready) return 'ready';
    return !node.running || health?.['code'] !== undefined ? 'failed' : null;
  };
  if ((await waitFor(`${node.options.id} to be ready`, look, 60_000)) === 'failed')
    throw new Error(`${node.options.id} does not start: ${node.lastLines(3)}`);
}
