import { createClient, type Client } from 'graphql-ws';
import { WebSocket } from 'ws';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { elapse } from '#tests/support/elapse.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { PacedWriter } from '#tests/support/load/paced-writer.ts';
import { scheduledSeconds } from '#tests/support/load/process-usage.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { waitFor } from '#tests/support/wait.ts';
import { echoP99 } from './support/echo-p99.ts';
import { secondsOf } from './support/parameters.ts';
import { atLeast, atMost, type BenchRow } from './support/row.ts';

const liveQueries = 1_000;
const queriesPerSocket = 50;
const perSecond = 500;
/** If the rate is lower than requested by more than this fraction, it was not reached. */
const paceKept = 0.98;
const rounds = 6;
const warmUpMs = 3_000;
const boundMs = 60_000;
const query =
  'query ($id: ID!) @live(throttle: 10) { user(id: $id) { statuses(first: 1) { totalCount nodes { id } } } }';

interface Received {
  /** By status, when the new answer with it arrived, in milliseconds of this machine's clock. */
  readonly atMs: Map<string, number>;
  answers: number;
}

/**
 * The delay from a commit to the new answer of a live query, and what live queries cost a node whose commits do not
 * concern them.
 */
export async function run(): Promise<readonly BenchRow[]> {
  const cluster = await startCluster();
  try {
    return await measure(cluster);
  } finally {
    await cluster.stop();
  }
}

async function measure(cluster: TestCluster): Promise<readonly BenchRow[]> {
  const seconds = secondsOf(20);
  const [follower] = await cluster.followers();
  const leader = await cluster.leader();
  if (follower === undefined) throw new Error('a cluster of three has followers');
  const authors: string[] = [];
  while (authors.length < liveQueries) authors.push(await createAuthor(leader.url));
  const outsider = await createAuthor(leader.url);
  const ratio = await costOfUnconcerned({
    cluster,
    pid: follower.pid ?? 0,
    url: follower.url,
    authors,
    outsider,
    seconds,
  });
  const received: Received = { atMs: new Map(), answers: 0 };
  const clients = await follow(follower.url, authors, received);
  const posts = new KeepAlivePost();
  const writer = new PacedWriter({ posts, urls: cluster.urls, author: authors, perSecond });
  try {
    writer.start();
    await elapse(warmUpMs);
    received.atMs.clear();
    const before = writer.acknowledged.size;
    await elapse(seconds * 1_000);
    const rate = (writer.acknowledged.size - before) / seconds;
    await writer.stop(boundMs);
    // Of two statuses in quick succession, the answer may hold only the second.
    const delaysMs = [...received.atMs].flatMap(([id, atMs]) => {
      const acknowledgedAtMs = writer.acknowledged.get(id);
      return acknowledgedAtMs === undefined ? [] : [atMs - acknowledgedAtMs];
    });
    const echoMs = await echoP99({ watchers: 1, bytes: 400, perSecond: rate, seconds });
    return rowsOf({ rate, delaysMs, echoMs, ratio });
  } finally {
    posts.close();
    for (const client of clients) await client.dispose();
  }
}

/** Follows each author by a live query, and resolves when all have their first answer. */
async function follow(url: string, authors: readonly string[], received: Received): Promise<readonly Client[]> {
  const clients: Client[] = [];
  type Answer = { user: { statuses: { nodes: readonly { id: string }[] } } };
  for (let from = 0; from < authors.length; from += queriesPerSocket) {
    const client = createClient({ url: `${url.replace('http', 'ws')}/graphql`, webSocketImpl: WebSocket });
    clients.push(client);
    for (const id of authors.slice(from, from + queriesPerSocket))
      client.subscribe<Answer>(
        { query, variables: { id } },
        {
          next: ({ data }) => {
            received.answers += 1;
            const id = data?.user.statuses.nodes[0]?.id;
            if (id !== undefined) received.atMs.set(id, performance.timeOrigin + performance.now());
          },
          error: (error) => {
            throw new Error('a live query failed', { cause: error });
          },
          complete: () => {},
        },
      );
  }
  await waitFor('every live query to be answered', () => received.answers >= authors.length, boundMs);
  return clients;
}

/**
 * The CPU time of a node for the same mutations, with live queries as a multiple of that without. The rounds
 * alternate, and the median counts.
 */
async function costOfUnconcerned(options: {
  readonly cluster: TestCluster;
  readonly pid: number;
  readonly url: string;
  readonly authors: readonly string[];
  readonly outsider: string;
  readonly seconds: number;
}): Promise<number> {
  const { cluster, pid, url, authors, outsider, seconds } = options;
  const used = { with: [] as number[], without: [] as number[] };
  const posts = new KeepAlivePost();
  const writer = new PacedWriter({ posts, urls: cluster.urls, author: outsider, perSecond });
  try {
    writer.start();
    await elapse(warmUpMs);
    for (let round = 0; round < rounds; round += 1) {
      const kind = round % 2 === 0 ? 'without' : 'with';
      const clients = kind === 'with' ? await follow(url, authors, { atMs: new Map(), answers: 0 }) : [];
      const [before, written] = [scheduledSeconds(pid), writer.acknowledged.size];
      await elapse((seconds * 1_000) / rounds);
      used[kind].push((scheduledSeconds(pid) - before) / (writer.acknowledged.size - written));
      for (const client of clients) await client.dispose();
    }
    await writer.stop(boundMs);
  } finally {
    posts.close();
  }
  return median(used.with) / median(used.without);
}

function rowsOf(measured: {
  readonly rate: number;
  readonly delaysMs: readonly number[];
  readonly echoMs: number;
  readonly ratio: number;
}): readonly BenchRow[] {
  const { rate, delaysMs, echoMs, ratio } = measured;
  const p99Ms = quantile(delaysMs, 0.99);
  return [
    {
      name: `mutations acknowledged, each changing one of ${liveQueries} live queries`,
      measured: rate,
      unit: '/s',
      target: atLeast({ goal: perSecond * paceKept, bound: perSecond * 0.9 }),
    },
    {
      name: 'acknowledgement of a mutation to the new answer, p99',
      measured: p99Ms,
      unit: 'ms',
      target: atMost({ goal: 6, bound: 18 }),
      note: `p50 ${median(delaysMs).toFixed(1)} ms; below 0: the live query knew first. p99 of a bare echo ${echoMs.toFixed(1)} ms`,
    },
    {
      name: `CPU time of a node for mutations that concern none of ${liveQueries} live queries, as a multiple of that without them`,
      measured: ratio,
      unit: '×',
      target: atMost({ goal: 1.05, bound: 1.25 }),
    },
  ];
}
