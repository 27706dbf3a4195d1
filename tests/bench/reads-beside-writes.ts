// The latency of reads while other clients write 1,000 statuses a second. Reads and writes go to all three nodes, and the client shares the
// cores with them.
import { askForData, startCluster } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { PacedWriter } from '#tests/support/load/paced-writer.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { secondsOf } from './support/parameters.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const writesPerSecond = 1_000;
const warmUpMs = 5_000;
const friends = 20;
const betweenReadsMs = 2;
const requestTimeoutMs = 10_000;
const stopBoundMs = 30_000;
const query =
  'query ($id: ID!) { user(id: $id) { name friends(first: 20) { nodes { name } } statuses(first: 5) { totalCount nodes { text } } } }';

export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  const posts = new KeepAlivePost();
  try {
    const author = await createAuthor(cluster.urls[0] ?? '');
    const people = Array.from({ length: friends }, (_, nth) => ({
      createEntity: { type: 'User', properties: { handle: `friend${nth}`, name: `Friend ${nth}` } },
    }));
    const befriended = people.map((_, nth) => ({ addAssociation: { from: author, type: 'friend', to: `#${nth}` } }));
    await writeBatch(cluster.urls[0] ?? '', [...people, ...befriended]);
    const writer = new PacedWriter({ posts, urls: cluster.urls, author, perSecond: writesPerSecond });
    writer.start();
    await elapse(warmUpMs);
    const before = writer.acknowledged.size;
    const fromMs = performance.now();
    const latenciesMs = await read({ posts, urls: cluster.urls, id: author, forMs: secondsOf(20) * 1_000 });
    const perSecond = ((writer.acknowledged.size - before) * 1_000) / (performance.now() - fromMs);
    await writer.stop(stopBoundMs);
    await askForData(cluster.urls[0] ?? '', query, { id: author });
    const p99Ms = quantile(latenciesMs, 0.99);
    return [
      {
        name: `a read of a person with friends and statuses beside ${writesPerSecond} writes a second, p99`,
        measured: p99Ms,
        unit: 'ms',
        target: atMost({ goal: 10, bound: 18 }),
        note: `median ${median(latenciesMs).toFixed(1)} ms of ${latenciesMs.length}`,
      },
      {
        name: 'writes acknowledged meanwhile',
        measured: perSecond,
        unit: '/s',
        target: atLeast({ goal: 980, bound: 900 }),
      },
    ];
  } finally {
    posts.close();
    await cluster.stop();
  }
}

interface Reading {
  readonly posts: KeepAlivePost;
  readonly urls: readonly string[];
  readonly id: string;
  readonly forMs: number;
}

/** One read after the other, from each node in turn. */
async function read({ posts, urls, id, forMs }: Reading): Promise<readonly number[]> {
  const body = JSON.stringify({ query, variables: { id } });
  const latenciesMs: number[] = [];
  const endMs = performance.now() + forMs;
  for (let round = 0; performance.now() < endMs; round += 1) {
    const sentMs = performance.now();
    const answer = await posts.send(`${urls[round % urls.length]}/graphql`, body, requestTimeoutMs);
    latenciesMs.push(performance.now() - sentMs);
    if (typeof answer !== 'object' || answer === null || 'errors' in answer) throw new Error(JSON.stringify(answer));
    await elapse(betweenReadsMs);
  }
  return latenciesMs;
}
