import { askForData } from '#tests/support/cluster/cluster-process.ts';
import { coolDown, startForgetfulCluster } from '#tests/support/cluster/cold-cluster.ts';
import { metricOf } from '#tests/support/cluster/preloading.ts';
import { elapse } from '#tests/support/elapse.ts';
import { writeBatch } from '#tests/support/load/write-batch.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { quantile } from '#tests/support/load/statistics.ts';
import { atMost, type BenchRow } from './support/row.ts';

const nodes = 5;
const friends = 20;
const readers = 10_000;
const socketsPerNodeMax = readers / nodes;
const requestTimeoutMs = 60_000;
/** After a start, nodes read the record of the schema by themselves. */
const ownReadsMs = 3_000;

const list = `query ($id: ID!) { user(id: $id) { friends(first: ${friends}) { edges { node { id } } } } }`;
const person = 'query ($id: ID!) { user(id: $id) { handle } }';

/**
 * Ten thousand simultaneous readers of a list that no node has in memory, spread over five nodes. Each level should
 * fetch each key only once.
 */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startForgetfulCluster({ nodes });
  const posts = new KeepAlivePost({ socketsPerHostMax: socketsPerNodeMax });
  try {
    const ids = await writePeople(cluster.urls[0] ?? '');
    await coolDown(cluster);
    // Every node knows the people. Nobody has read the list yet.
    for (const url of cluster.urls) for (const id of ids) await askForData(url, person, { id });
    const leader = await cluster.leader();
    await elapse(ownReadsMs);
    const before = await metricOf(leader.url, 'instaface_database_fetches_total');
    const body = JSON.stringify({ query: list, variables: { id: ids[0] } });
    const latenciesMs: number[] = [];
    const answers = new Set<string>();
    const read = async (nth: number): Promise<void> => {
      const sentMs = performance.now();
      const answer = await posts.send(`${cluster.urls[nth % nodes]}/graphql`, body, requestTimeoutMs);
      latenciesMs.push(performance.now() - sentMs);
      answers.add(JSON.stringify((answer as { readonly data: unknown }).data));
    };
    await Promise.all(Array.from({ length: readers }, (_, nth) => read(nth)));
    const asked = (await metricOf(leader.url, 'instaface_database_fetches_total')) - before;
    const [answer = ''] = answers;
    const isRight = answers.size === 1 && answer.split('"node"').length === friends + 1;
    if (!isRight) throw new Error(`wrong answers: ${[...answers].join(' | ').slice(0, 200)}`);
    if (asked === 0) throw new Error('the list was already in memory');
    return [
      {
        name: `statements of the database for ${readers.toLocaleString('en')} readers of one cold list at once, ${nodes} nodes`,
        measured: asked,
        unit: 'statements',
        target: atMost({ goal: 1, bound: 1 }),
        note: `the last one was answered after ${quantile(latenciesMs, 1).toFixed(0)} ms`,
      },
    ];
  } finally {
    posts.close();
    await cluster.stop();
  }
}

/** The first person has all others as friends. */
async function writePeople(url: string): Promise<readonly string[]> {
  const ids = await writeBatch(
    url,
    Array.from({ length: friends + 1 }, (_, position) => ({
      createEntity: { type: 'User', properties: { handle: `p${position}`, name: `Person ${position}` } },
    })),
  );
  const [center = '', ...others] = ids;
  await writeBatch(
    url,
    others.map((to) => ({ addAssociation: { from: center, type: 'friend', to } })),
  );
  return ids;
}
