// Feeds that `@through` merges when they are read, on a follower: the cost of a page, what a post costs the open feeds and the cluster, and
// whether a feed says that it leaves somebody out.
import { createClient, type Client } from 'graphql-ws';
import { WebSocket } from 'ws';
import { askForData, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { coolDown } from '#tests/support/cluster/cold-cluster.ts';
import { metricOf } from '#tests/support/cluster/preloading.ts';
import { elapse } from '#tests/support/elapse.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { waitFor } from '#tests/support/wait.ts';
import { association, entity, headersOf, startApp, upTo, writeAll } from './support/app-graph.ts';
import { onEachDatabase } from './support/on-each-database.ts';
import { pidsOf, processorMsOf, usedMs } from './support/request-time.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const types = `
type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
  login: String! @subject
  name: String
  isPrivate: Boolean! @index
  following: [Person!]! @association(type: "follows", inverse: "followedby")
  followers: [Person!]! @association(type: "followedby", inverse: "follows")
  blocked: [Person!]! @association(type: "blocks", inverse: "blockedby")
  posts: [Post!]! @association(type: "posted", inverse: "postedby")
  home: [Post!]! @through(paths: ["following.posts", "posts"])
}
type Post
  @entity
  @access(read: ["author", "author.followers"], write: ["author"])
  @access(read: ["everybody"], where: { author: { isPrivate: { eq: false } } })
  @deny(read: ["author.blocked"]) {
  text: String!
  author: Person @association(type: "postedby", inverse: "posted")
}`;

// People have numbers. The first are the authors, and the next ones have a feed open. All of them follow the star.
const crowd = 100_000;
const authors = 5_000;
const postsOfEach = 22;
const openFeeds = 1_000;
const followsOfOpenFeed = 200;
/** The most follows that a feed merges. */
const width = 10_000;
/** For each number of follows there is a reader. It follows the first people of the crowd, in their order. */
const follows = [200, 5_000, width, width + 2_000];
const pageGoals = [
  { count: 200, target: atMost({ goal: 1.5, bound: 1.5 }) },
  { count: 5_000, target: atMost({ goal: 8, bound: 8 }) },
];
const boundMs = 120_000;

const loginOf = (person: number): string => `person${person}`;
const readerOf = (count: number): string => `follows${count}`;
/** Every tenth author blocks the readers who follow 200 and 5,000. */
const blocksReaders = (author: number): boolean => author % 10 === 3;
/** Posts have numbers, oldest first. In each round every author posts once, in a mixed order. */
const authorOf = (post: number): number => (post * 1_237 + Math.floor(post / authors) * 611) % authors;

/** `$request` differs in each request. It stands among the fields of a post, so no post is cached as a part of answers. */
const feedQuery = `query ($login: String!, $request: Int = 0, $isLive: Boolean = false) @live(if: $isLive) {
  person(login: $login) { home(first: 20) { isCut nodes {
    text author { login posts @skip(if: true) { countBefore(max: $request) } }
  } } }
}`;
const postMutation =
  'mutation ($author: ID!, $text: String!) { createPost(input: { author: $author, text: $text }) { commit { index } } }';

interface Feed {
  readonly person: { readonly home: { readonly isCut: boolean; readonly nodes: readonly { readonly text: string }[] } };
}

interface Graph {
  readonly people: readonly string[];
  readonly star: string;
  /** Nobody follows the stranger. */
  readonly stranger: string;
}

interface Bench extends Graph {
  readonly cluster: TestCluster;
  readonly leaderUrl: string;
  /** The follower that answers all queries. */
  readonly url: string;
  readonly pid: number;
  /** The processes of all nodes and of the database. */
  readonly pids: readonly number[];
}

export function run(): Promise<readonly BenchRow[]> {
  return onEachDatabase(measure);
}

async function measure(
  database: string,
  databaseUrl: string | null,
  server: DatabaseService | null,
): Promise<readonly BenchRow[]> {
  const cluster = await startApp({ types, nodes: 3, databaseUrl });
  try {
    const graph = await writeGraph((await cluster.leader()).url);
    await coolDown(cluster);
    const [follower] = await cluster.followers();
    if (follower === undefined) throw new Error('a cluster of three has followers');
    const { url: leaderUrl } = await cluster.leader();
    const bench = {
      ...graph,
      cluster,
      leaderUrl,
      url: follower.url,
      pid: follower.pid ?? 0,
      pids: pidsOf(cluster, server),
    };
    const rows: BenchRow[] = [];
    for (const goal of pageGoals) rows.push(...(await pageRows(bench, goal)));
    rows.push(await leftOutRow(bench), ...(await openFeedRows(bench)), await starRow(bench));
    return rows.map((row) => ({ ...row, name: `${database}: ${row.name}` }));
  } finally {
    await cluster.stop();
  }
}

async function writeGraph(url: string): Promise<Graph> {
  const create = (logins: readonly string[]): Promise<readonly string[]> =>
    writeAll(
      url,
      logins.map((login, nth) => entity('Person', { login, isPrivate: nth % 4 === 3 })),
    );
  const people = await create(upTo(crowd).map(loginOf));
  const [star = '', stranger = '', ...readers] = await create(['star', 'stranger', ...follows.map(readerOf)]);
  const posts = await writeAll(
    url,
    upTo(authors * postsOfEach).map((post) => entity('Post', { text: `post ${post}` })),
  );
  const firstMs = Date.now() - 30 * 86_400_000;
  const timeOf = (nth: number): Date => new Date(firstMs + nth * 10_000);
  await writeAll(url, [
    ...posts.map((post, nth) => association(people[authorOf(nth)], 'posted', post, timeOf(nth))),
    ...people.map((person) => association(person, 'follows', star)),
    ...follows.flatMap((count, nth) =>
      upTo(count).map((person) => association(readers[nth], 'follows', people[person], timeOf(person))),
    ),
    ...upTo(openFeeds).flatMap((feed) =>
      upTo(followsOfOpenFeed - 1).map((nth) =>
        association(people[authors + feed], 'follows', people[(feed * 7 + nth * 25) % authors]),
      ),
    ),
    ...upTo(authors)
      .filter(blocksReaders)
      .flatMap((author) => readers.slice(0, 2).map((reader) => association(people[author], 'blocks', reader))),
  ]);
  return { people, star, stranger };
}

/** The statements that all nodes have sent to read. */
async function statementsOf({ urls }: TestCluster): Promise<number> {
  const counts = await Promise.all(urls.map((url) => metricOf(url, 'instaface_database_fetches_total')));
  return counts.reduce((sum, count) => sum + count, 0);
}

/** What one node has asked for. The statements of all nodes would include those of the leader's own tasks. */
async function fetchesOf(url: string): Promise<number> {
  return (
    (await metricOf(url, 'instaface_leader_fetches_total')) + (await metricOf(url, 'instaface_database_fetches_total'))
  );
}

let asked = 0;

/** The feed of a reader, as that reader sees it, or as an operator does. */
async function feedOf(url: string, count: number, login: string | null): Promise<Feed['person']['home']> {
  const options = { headers: headersOf(login), timeoutMs: boundMs };
  return (await askForData<Feed>(url, feedQuery, { login: readerOf(count), request: -++asked }, options)).person.home;
}

async function checkPage(url: string, count: number, login: string | null): Promise<void> {
  const isShown = (author: number): boolean => author < count && (login === null || !blocksReaders(author));
  const expected = upTo(authors * postsOfEach)
    .filter((post) => isShown(authorOf(post)))
    .slice(-20)
    .map((post) => `post ${post}`)
    .reverse()
    .join();
  const got = (await feedOf(url, count, login)).nodes.map(({ text }) => text).join();
  if (got !== expected) throw new Error(`the feed of ${readerOf(count)} is ${got}, not ${expected}`);
}

async function pageRows(bench: Bench, { count, target }: (typeof pageGoals)[number]): Promise<readonly BenchRow[]> {
  const { cluster, url, pid, pids } = bench;
  const [login, who] = [readerOf(count), `somebody who follows ${count.toLocaleString('en')}`];
  const [statementsBefore, beforeMs] = [await statementsOf(cluster), usedMs(pids)];
  await checkPage(url, count, null);
  const [coldMs, coldStatements] = [usedMs(pids) - beforeMs, (await statementsOf(cluster)) - statementsBefore];
  await checkPage(url, count, login);
  const warm = await fetchesOf(url);
  const requests = [null, login].map((asker) => ({ url, login: asker, query: feedQuery, variables: { login } }));
  const [without = 0, bound = 0] = await processorMsOf(requests, [pid]);
  if ((await metricOf(url, 'instaface_kept_answers')) > 0) throw new Error('answers or parts of them were cached');
  return [
    {
      name: `CPU time of a warm page for ${who}`,
      measured: without,
      unit: 'ms',
      target,
      note: `the first page took ${coldMs.toFixed(0)} ms of all nodes and the database, and ${coldStatements} statements`,
    },
    {
      name: 'that page under rules with a condition and a denial, against without',
      measured: bound / without,
      unit: '×',
      target: atMost({ goal: 3, bound: 3 }),
      note: `${bound.toFixed(2)} ms`,
    },
    {
      name: 'requests of these pages to the database or the leader',
      measured: (await fetchesOf(url)) - warm,
      unit: 'requests',
      target: zero,
    },
  ];
}

/** Resolves when the follower has applied the post. */
async function post({ leaderUrl, url }: Bench, author: string | undefined, text: string): Promise<void> {
  const { createPost } = await askForData<{ createPost: { commit: { index: string } } }>(leaderUrl, postMutation, {
    author,
    text,
  });
  const isApplied = async (): Promise<boolean> =>
    (await metricOf(url, 'instaface_applied_index')) >= Number(createPost.commit.index);
  await waitFor('the follower to apply a post', isApplied, boundMs);
}

/** The person who was followed first posts. Within the width a feed must show that, and beyond it say that it is cut. */
async function leftOutRow(bench: Bench): Promise<BenchRow> {
  const text = 'by the oldest follow';
  await post(bench, bench.people[0], text);
  const wrong: string[] = [];
  for (const count of follows) {
    const { isCut, nodes } = await feedOf(bench.url, count, readerOf(count));
    const isShown = nodes[0]?.text === text;
    if (count <= width ? isCut || !isShown : !isCut && !isShown) wrong.push(readerOf(count));
  }
  return {
    name: `feeds of ${follows.map((count) => count.toLocaleString('en')).join('; ')} follows that leave somebody out silently, or are cut too early`,
    measured: wrong.length,
    unit: 'feeds',
    target: zero,
    note: wrong.join(', '),
  };
}

/** Each feed has its own connection, and the rules apply to it. `newest` gets the text of its newest post. */
function openFeed(url: string, login: string, newest: Map<string, string | undefined>): Client {
  const client = createClient({
    url: `${url.replace('http', 'ws')}/graphql`,
    webSocketImpl: WebSocket,
    connectionParams: headersOf(login),
  });
  const fail = (cause: unknown): never => {
    throw new Error('a live query failed', { cause });
  };
  client.subscribe<Feed>(
    { query: feedQuery, variables: { login, isLive: true } },
    {
      next: ({ data, errors }) => void newest.set(login, errors ? fail(errors) : data?.person.home.nodes[0]?.text),
      error: fail,
      complete: () => {},
    },
  );
  return client;
}

async function openFeedRows(bench: Bench): Promise<readonly BenchRow[]> {
  const { url, pid, star, stranger } = bench;
  const newest = new Map<string, string | undefined>();
  const clients: Client[] = [];
  const runs = (): Promise<number> => metricOf(url, 'instaface_operation_seconds_count');
  try {
    for (const feed of upTo(openFeeds)) {
      clients.push(openFeed(url, loginOf(authors + feed), newest));
      if (clients.length % 50 === 0)
        await waitFor('the feeds to be answered', () => newest.size === clients.length, boundMs);
    }
    const runsBefore = await runs();
    for (const nth of upTo(20)) await post(bench, stranger, `by a stranger, ${nth}`);
    // A query that polls would run within a second.
    await elapse(2_000);
    const [needless, beforeMs] = [(await runs()) - runsBefore, usedMs([pid])];
    const text = 'by the star';
    await post(bench, star, text);
    await waitFor('every feed to show the post', () => [...newest.values()].every((shown) => shown === text), boundMs);
    return [
      { name: 'runs of 1,000 open feeds after 20 posts of a stranger', measured: needless, unit: 'runs', target: zero },
      {
        name: 'CPU time for each of these feeds, under rules, when somebody posts whom all follow',
        measured: (usedMs([pid]) - beforeMs) / openFeeds,
        unit: 'ms',
        target: atMost({ goal: 4.5, bound: 9 }),
      },
    ];
  } finally {
    for (const client of clients) await client.dispose();
  }
}

async function starRow({ leaderUrl: url, pids, star, stranger }: Bench): Promise<BenchRow> {
  const requests = [stranger, star].map((author) => ({
    url,
    login: null,
    query: postMutation,
    variables: { author, text: 'Hello' },
  }));
  const [ofStranger = 0, ofStar = 0] = await processorMsOf(requests, pids);
  return {
    name: 'CPU time of all nodes and the database for a post to 100,000 followers, against one to none',
    measured: ofStar / ofStranger,
    unit: '×',
    target: atMost({ goal: 1.1, bound: 1.5 }),
    note: `${ofStar.toFixed(2)} ms against ${ofStranger.toFixed(2)} ms`,
  };
}
