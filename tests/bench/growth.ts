// Compares two graphs, one ten times as large as the other: import, reads, paths, memory and restart. BENCH_FACTORS names other sizes, such
// as `1,100`. Each size gets a new cluster.
import { base, en, Faker } from '@faker-js/faker';
import { importEdges } from '#tests/support/graphs/import-graph.ts';
import { askForData, startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { writeSocialGraph } from '#tests/support/graphs/social-graph-file.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { residentMegabytes } from '#tests/support/load/process-usage.ts';
import { median } from '#tests/support/load/statistics.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow, type Target } from './support/row.ts';

const people = 4_039;
const friendships = 88_234;
const standardFactors = '1,10';
const reads = 3_000;
const paths = 200;
const restarts = 3;
const requestTimeoutMs = 30_000;
/** Relative to the restart with the smallest graph. */
const restartGrowthGoal = 1.5;
const restartSecondsBound = 2.6;

/** The goals for graphs up to ten times as large as the first, and for those that are larger than the cache. */
function goalsOf(factor: number) {
  if (factor > 10) return { importSeconds: 9 * factor, readMs: 1.4, pathMs: 21, residentMb: 725 };
  return { importSeconds: 5 * factor, readMs: 0.3, pathMs: 0.4, residentMb: factor > 1 ? 540 : 300 };
}
const person =
  'query ($handle: String!) { user(handle: $handle) { id name friends(first: 20) { totalCount nodes { name } } } }';
const path = 'query ($from: ID!, $to: ID!) { friendPath(from: $from, to: $to) { id } }';

interface Grown {
  readonly factor: number;
  readonly friendships: number;
  readonly importSeconds: number;
  readonly leaderChanges: number;
  readonly readMs: number;
  readonly pathMs: number;
  /** Path searches that were refused because they would have read too much. */
  readonly pathsRefused: number;
  readonly residentMb: number;
  readonly restartSeconds: number;
}

export async function run(): Promise<readonly BenchRow[]> {
  const factors = (process.env['BENCH_FACTORS'] ?? standardFactors).split(',').map(Number);
  const grown: Grown[] = [];
  for (const factor of factors) grown.push(await grow(factor));
  return grown.flatMap((size) => rowsOf(size, grown[0] ?? size));
}

async function grow(factor: number): Promise<Grown> {
  const cluster = await startCluster();
  const posts = new KeepAlivePost();
  try {
    const size = { people: people * factor, friendships: friendships * factor };
    const { file } = writeSocialGraph(cluster.folder, size);
    const before = await termOf(cluster);
    const summary = await importEdges({ file, urls: cluster.urls, onProgress: () => undefined });
    const leaderChanges = (await termOf(cluster)) - before;
    const random = new Faker({ locale: [en, base], seed: factor });
    const anybody = (): string => `${random.number.int(size.people - 1)}`;
    const [url = ''] = (await cluster.followers()).map((node) => node.url);
    const ask = async (
      query: string,
      variables: object,
    ): Promise<{ readonly ms: number; readonly answer: unknown }> => {
      const fromMs = performance.now();
      const body = JSON.stringify({ query, variables });
      const answer = await posts.send(`${url}/graphql`, body, requestTimeoutMs);
      return { ms: performance.now() - fromMs, answer };
    };
    const readMs: number[] = [];
    const ids: string[] = [];
    for (let nth = 0; nth < reads; nth += 1) {
      const { ms, answer } = await ask(person, { handle: anybody() });
      readMs.push(ms);
      const { data } = answer as { readonly data: { readonly user: { readonly id: string } | null } };
      if (data.user !== null) ids.push(data.user.id);
    }
    const pathMs: number[] = [];
    let pathsRefused = 0;
    for (let nth = 0; nth < paths; nth += 1) {
      const { ms, answer } = await ask(path, { from: ids[nth], to: ids.at(-1 - nth) });
      pathMs.push(ms);
      if (typeof answer === 'object' && answer !== null && 'errors' in answer) pathsRefused += 1;
    }
    return {
      factor,
      friendships: summary.friendships,
      importSeconds: summary.materializedSeconds,
      leaderChanges,
      readMs: median(readMs),
      pathMs: median(pathMs),
      pathsRefused,
      residentMb: Math.max(...cluster.nodes.map((node) => residentMegabytes(node.pid ?? 0))),
      restartSeconds: await restart(cluster),
    };
  } finally {
    posts.close();
    await cluster.stop();
  }
}

async function termOf({ urls }: TestCluster): Promise<number> {
  const { cluster } = await askForData<{ cluster: { term: number } }>(urls[0] ?? '', '{ cluster { term } }');
  return cluster.term;
}

/** The median time in seconds until a restarted follower is ready. */
async function restart(cluster: TestCluster): Promise<number> {
  const seconds: number[] = [];
  for (let round = 0; round < roundsOf(restarts); round += 1) {
    const [node] = await cluster.followers();
    await node?.stop(requestTimeoutMs);
    const fromMs = performance.now();
    node?.start();
    await cluster.waitUntilReady();
    seconds.push((performance.now() - fromMs) / 1_000);
  }
  return median(seconds);
}

function rowsOf(size: Grown, smallest: Grown): readonly BenchRow[] {
  const of = `${size.friendships.toLocaleString('en')} friendships`;
  const row = (name: string, measured: number, unit: string, target: Target): BenchRow => {
    return { name: `${of}: ${name}`, measured, unit, target };
  };
  const near = (goal: number, margin: number): Target => atMost({ goal, bound: goal * margin });
  const goals = goalsOf(size.factor);
  const restart = atMost({ goal: smallest.restartSeconds * restartGrowthGoal, bound: restartSecondsBound });
  return [
    row('import', size.importSeconds, 's', near(goals.importSeconds, 2)),
    { name: `${of}: changes of leader during the import`, measured: size.leaderChanges, unit: '', target: zero },
    row('read of a person with 20 friends', size.readMs, 'ms', near(goals.readMs, 2)),
    {
      ...row('shortest path', size.pathMs, 'ms', near(goals.pathMs, 2)),
      note: `${size.pathsRefused} of ${paths} refused`,
    },
    row('memory of the largest node', size.residentMb, 'MB', near(goals.residentMb, 1.25)),
    row('restart of a node', size.restartSeconds, 's', restart),
  ];
}
