// Goal: short pages of paths work when their lists are long. Method: an app with rules, with a whole cache and with a small one.
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';

const schema = `extend schema @strict
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["signedIn"]) {
    handle: String!
    following: [Person!]!
    followers: [Person!]! @association(of: "following")
    posts: [Post!]! @association(of: "author")
    feed: [Post!]! @through(paths: ["posts", "following.posts"]) @access(read: ["self"])
  }
  type Post @entity @access(read: ["author", "author.followers"]) {
    rank: Int! @index
    isPinned: Boolean! @default(value: false) @index
    author: Person!
    parent: Post
    replies: [Post!]! @association(of: "parent")
    thread: [Post!]! @through(paths: ["replies+"])
  }`;

const range = (length: number): readonly number[] => Array.from({ length }, (_, index) => index);

/** Returns the ids of the new entities. */
async function create(graph: Graph, operations: readonly object[]): Promise<readonly string[]> {
  const document = 'mutation ($input: BatchInput!) { batch(input: $input) { ids } }';
  const ids: string[] = [];
  for (let start = 0; start < operations.length; start += 250) {
    const input = { operations: operations.slice(start, start + 250) };
    ids.push(...(await graph.mutate<{ batch: { ids: string[] } }>(document, { input })).batch.ids);
  }
  return ids;
}

interface Page {
  readonly isCut: boolean;
  readonly nodes: readonly { readonly rank: number }[];
  readonly pageInfo: { readonly endCursor: string };
}

/** The ranks of the first two pages, as Ada reads them. */
async function twoPages(graph: Graph, owner: string, list: string) {
  const query = `query ($after: String) { owner: ${owner} { list: ${list.replace(')', ', first: 5, after: $after)')} {
    isCut nodes { rank } pageInfo { endCursor } } } }`;
  const read = async (after: string | null) =>
    (await graph.as('ada').query<{ owner: { list: Page } }>(query, { after })).owner.list;
  const first = await read(null);
  const second = await read(first.pageInfo.endCursor);
  return { isCut: first.isCut || second.isCut, ranks: [...first.nodes, ...second.nodes].map(({ rank }) => rank) };
}

const caches = [
  { cache: 'whole', env: {} },
  { cache: 'small', env: { INSTAFACE_CACHE_BYTES_MAX: String(8 * 2 ** 20) } },
];
const timeout = 900_000;

test.for(caches)('a sorted feed of 1,000 follows, with a $cache cache', { timeout }, async ({ env }) => {
  await using graph = await startPatiently({ memory: true, social: false, schema, env });
  const authors = await create(
    graph,
    range(1_001).map((nth) => ({ createPerson: { handle: `p${nth}` } })),
  );
  const [ada] = await create(graph, [{ createPerson: { handle: 'ada', following: authors.slice(1, 501) } }]);
  await create(graph, [{ updatePerson: { id: ada, following: { connect: authors.slice(501) } } }]);
  const count = 1_001 * scaled(300);
  await create(
    graph,
    range(count).map((rank) => ({ createPost: { rank, isPinned: rank % 2 === 0, author: authors[rank % 1_001] } })),
  );
  const followed = range(count).filter((rank) => rank % 1_001 !== 0);
  const feed = (list: string) => twoPages(graph, 'person(handle: "ada")', list);
  expect(await feed('feed(orderBy: { rank: ASC })')).toEqual({ isCut: false, ranks: followed.slice(0, 10) });
  expect(await feed('feed(orderBy: { rank: DESC })')).toEqual({
    isCut: false,
    ranks: followed.slice(-10).toReversed(),
  });
  // Half of all posts have the same value. They are newest first.
  const pinned = followed.filter((rank) => rank % 2 === 0);
  expect(await feed('feed(orderBy: { isPinned: DESC })')).toEqual({
    isCut: false,
    ranks: pinned.slice(-10).toReversed(),
  });
});

test.for(caches)('a thread of 100,000 replies, with a $cache cache', { timeout }, async ({ env }) => {
  await using graph = await startPatiently({ memory: true, social: false, schema, env });
  const [author] = await create(graph, [{ createPerson: { handle: 'ada' } }]);
  const [root] = await create(graph, [{ createPost: { rank: -1, author } }]);
  const [oldest] = await create(graph, [{ createPost: { rank: 0, author, parent: root } }]);
  const count = Math.max(12_000, scaled(100_000));
  await create(
    graph,
    range(count).map((nth) => ({ createPost: { rank: nth + 1, author, parent: nth === 0 ? oldest : root } })),
  );
  const thread = (list: string) => twoPages(graph, `post(id: "${root}")`, list);
  expect(await thread('thread(since: null)')).toEqual({ isCut: true, ranks: range(10).map((nth) => count - nth) });
  expect(await thread('thread(orderBy: { rank: ASC })')).toEqual({ isCut: true, ranks: range(10) });
  // The replies of one batch have the same time.
  expect(await thread('thread(orderBy: { time: ASC })')).toEqual({
    isCut: true,
    ranks: range(10),
  });
});

test('a chain of 10,000 replies under costly rules has pages in each order', { timeout }, async () => {
  const costly = `${schema}
    extend type Post @deny(read: ["parent.blocked", "parent.parent.blocked", "parent.parent.parent.blocked"]) {
      blocked: [Person!]!
    }`;
  await using graph = await startPatiently({ memory: true, social: false, schema: costly });
  const [ada, author] = await create(graph, [{ createPerson: { handle: 'ada' } }, { createPerson: { handle: 'bob' } }]);
  await create(graph, [{ updatePerson: { id: ada, following: { connect: [author] } } }]);
  // So many blocks cannot be collected from her side, and each post is checked.
  await create(
    graph,
    range(2_000).map((rank) => ({ createPost: { rank, author, blocked: [ada] } })),
  );
  const chain = [...(await create(graph, [{ createPost: { rank: -1, author } }]))];
  while (chain.length <= 10_000) {
    const replies = range(250).map((nth) => ({
      createPost: { rank: chain.length + nth - 1, author, parent: nth === 0 ? chain.at(-1) : `#${nth - 1}` },
    }));
    chain.push(...(await create(graph, replies)));
  }
  const thread = (list: string) => twoPages(graph, `post(id: "${chain[0]}")`, list);
  expect(await thread('thread(orderBy: { rank: ASC })')).toEqual({ isCut: true, ranks: range(10) });
  expect(await thread('thread(orderBy: { distance: ASC })')).toEqual({ isCut: true, ranks: range(10) });
  const { ranks } = await thread('thread(since: null)');
  expect(ranks).toEqual(range(10).map((nth) => (ranks[0] ?? 0) - nth));
});
