// Goal: each bound of lists along paths holds at its value, and nothing is left out in silence. Method: graphs in memory of just that size.
import { expect, test, vi } from 'vitest';
import { encodeGlobalId } from '#server/graph/opaque-text.ts';
import { Reader } from '../context/reader.ts';
import { PathGraph, pathSchema, type Link } from '../testing/path-graph.ts';
import { at, type Data } from '../testing/test-gateway.ts';

const served = pathSchema({
  person: `
    feed: [Post!]! @through(paths: "following.posts")
    narrow: [Post!]! @through(paths: "following.posts", width: 2)
    both: [Post!]! @through(paths: ["posts", "boosts"], width: 2)
    own: [Post!]! @through(paths: "posts")
    "No query has the entries of a field with repeats."
    each: [Post!]! @through(paths: "posts", repeats: true)
    ranked: [Post!]! @through(paths: "posts(rank: 1)", repeats: true)
    queried: [Post!]! @through(paths: "posts(rank: 1)")
    unranked: [Post!]! @through(paths: "posts(rank: null)", repeats: true)
    fresh: [Post!]! @through(paths: "posts", except: "boosts")
    unmuted: [Post!]! @through(paths: "boosts", except: "muted.posts")
    quiet: [Post!]! @through(paths: "posts", except: "boosts.replies+")
    boosted: [Post!]! @through(paths: "following.boosts")`,
  post: 'above: [Post!]! @through(paths: "replyOf+", width: 2)',
});

const names = (prefix: string, length: number): readonly string[] =>
  Array.from({ length }, (_, index) => `${prefix}${index}`);

/** Ada, Bob, Cyd, Dan, and so many posts, of which only the oldest has a rank. */
async function graphWith(posts: number, linksOf: (post: string, index: number) => readonly Link[]): Promise<PathGraph> {
  const graph = new PathGraph(served);
  await graph.create('Person', ['ada', 'bob', 'cyd', 'dan']);
  await graph.create('Post', names('p', posts), (index) => (index === 0 ? 1 : null));
  await graph.link(names('p', posts).flatMap(linksOf));
  return graph;
}

async function listOf(graph: PathGraph, list: string, owner = 'person(name: "ada")'): Promise<Data> {
  return at(await graph.data(`{ owner: ${owner} { list: ${list} } }`), 'owner', 'list');
}

async function errorOf(graph: PathGraph, query: string): Promise<string> {
  const [error] = (await graph.execute(query)).errors ?? [];
  return `${String(error?.extensions['code'])}: ${error?.message}`;
}

const nodes = (...all: readonly string[]) => all.map((name) => ({ name }));
const timeText = (time: number): string => JSON.stringify(new Date(time));

test('the newest entries of a list are followed up to the width, and the connection says if there are more', async () => {
  const graph = await graphWith(5, (post, index) => [[['bob', 'cyd'][index] ?? 'dan', 'wrote', post, index]]);
  await graph.link([
    ['ada', 'follows', 'bob', 1],
    ['ada', 'follows', 'dan', 3],
  ]);
  const [merged, sorted] = ['narrow', 'narrow(orderBy: { time: DESC })'].map(
    (list) => `${list} { isCut nodes { name } }`,
  );
  expect(await listOf(graph, `${merged}`)).toEqual({ isCut: false, nodes: nodes('p4', 'p3', 'p2', 'p0') });
  expect(await listOf(graph, `${sorted}`)).toEqual({ isCut: true, nodes: nodes('p4', 'p3', 'p0') });
  await graph.link([['ada', 'follows', 'cyd', 2]]);
  expect(await listOf(graph, `${merged}`)).toEqual({ isCut: true, nodes: nodes('p4', 'p3', 'p2', 'p1') });
});

test('totalCount counts long lists, also those that overlap or have a condition', async () => {
  const graph = await graphWith(1_001, (post, index) => [['ada', 'wrote', post, index]]);
  expect(await listOf(graph, `own(since: ${timeText(1)}) { totalCount }`)).toEqual({ totalCount: 1_000 });
  await graph.create('Post', ['other']);
  await graph.link([
    ['bob', 'wrote', 'other', 1],
    ['cyd', 'follows', 'ada', 1],
    ['cyd', 'follows', 'bob', 2],
  ]);
  expect(await listOf(graph, 'own { totalCount }')).toEqual({ totalCount: 1_001 });
  expect(await listOf(graph, 'feed { totalCount }', 'person(name: "cyd")')).toEqual({ totalCount: 1_002 });
  for (const list of [`own(since: ${timeText(0)})`, 'both'])
    expect(await listOf(graph, `${list} { totalCount }`)).toEqual({ totalCount: 1_001 });
  expect(await listOf(graph, 'unranked { totalCount }')).toEqual({ totalCount: 1_000 });
});

test('totalCount ends at 10,000, unless the counts of the lists or a query tell it, and an entity is found by its id beyond that', async () => {
  const graph = await graphWith(10_001, (post, index) => [['ada', 'wrote', post, index]]);
  expect(await listOf(graph, `each(since: ${timeText(1)}) { totalCount }`)).toEqual({ totalCount: 10_000 });
  expect(await listOf(graph, `each(since: ${timeText(0)}) { totalCount }`)).toEqual({ totalCount: null });
  for (const list of ['own', `own(since: ${timeText(0)})`, 'own(orderBy: { rank: ASC })'])
    expect(await listOf(graph, `${list} { totalCount }`)).toEqual({ totalCount: 10_001 });
  const where = `where: { id: { eq: "${encodeGlobalId('Post', graph.idOf('p0'))}" } }`;
  expect(await listOf(graph, `both(${where}) { totalCount nodes { name } }`)).toEqual({
    totalCount: 1,
    nodes: nodes('p0'),
  });
  // Counts leave the query enough look-ups for its other fields.
  const counts = names('c', 12).map((alias) => `${alias}: unranked { totalCount }`);
  expect((await graph.execute(`{ person(name: "ada") { ${counts.join(' ')} } }`)).errors).toBeUndefined();
});

test('a count with `since` loads hardly more of a list than its recent entries', async () => {
  const graph = await graphWith(500, (post, index) => [['ada', 'wrote', post, index]]);
  for (const recent of [3, 40]) {
    graph.node.forget();
    expect(await listOf(graph, `own(since: ${timeText(500 - recent)}) { totalCount }`)).toEqual({ totalCount: recent });
    const lists = graph.node.state.fills.flatMap(({ keys }) => keys).filter((key) => key.kind === 'list');
    expect(lists.at(-1)?.length).toBeLessThanOrEqual(4 * recent);
  }
});

test('a page checks 10,000 entries, and the next one goes on from there', async () => {
  const graph = await graphWith(10_001, (post, index) => [['ada', 'wrote', post, index]]);
  const ask = (more: string, field = 'each') =>
    listOf(
      graph,
      `${field}(where: { rank: { eq: 1 } } ${more}) { totalCount nodes { name } pageInfo { hasNextPage endCursor } }`,
    );
  const whole = { nodes: nodes('p0'), pageInfo: { hasNextPage: false } };
  expect(await ask(`until: ${timeText(10_000)}`)).toMatchObject({ ...whole, totalCount: 1 });
  const short = await ask('');
  expect(short).toMatchObject({ totalCount: null, nodes: [], pageInfo: { hasNextPage: true } });
  expect(await ask(`after: ${JSON.stringify(at(short, 'pageInfo', 'endCursor'))}`)).toMatchObject(whole);
  expect(await ask('', 'own')).toMatchObject({ ...whole, totalCount: 1 });
});

test.each([
  { time: (index: number) => index, page: 'first: 2, after', more: 'hasNextPage', cursor: 'endCursor' },
  { time: (index: number) => 20_000 - index, page: 'last: 2, before', more: 'hasPreviousPage', cursor: 'startCursor' },
])(
  'a page with $page checks 10,000 entries against the condition of a last step',
  async ({ time, page, more, cursor }) => {
    const graph = await graphWith(10_002, (post, index) => [['ada', 'wrote', post, time(index)]]);
    const ask = (from: Data, field = 'ranked') =>
      listOf(
        graph,
        `${field}(${page}: ${JSON.stringify(from)}) { nodes { name } pageInfo { more: ${more} cursor: ${cursor} } }`,
      );
    const short = await ask(null);
    expect(short).toMatchObject({ nodes: [], pageInfo: { more: true } });
    expect(await ask(at(short, 'pageInfo', 'cursor'))).toMatchObject({ nodes: nodes('p0'), pageInfo: { more: false } });
    expect(await ask(null, 'queried')).toMatchObject({ nodes: nodes('p0'), pageInfo: { more: false } });
    expect(await listOf(graph, 'unranked { totalCount }')).toEqual({ totalCount: null });
  },
);

test('except has no limit of its own', async () => {
  const graph = await graphWith(10_002, (post, index) => [
    [index < 10_001 ? 'bob' : 'ada', 'wrote', post, index],
    ...(index < 10_000 ? [['ada', 'boosts', post, index] as const] : []),
  ]);
  expect(await listOf(graph, 'fresh { nodes { name } }')).toEqual({ nodes: nodes('p10001') });
  await graph.link([
    ['ada', 'boosts', 'p10001', 20_000],
    ['ada', 'mutes', 'bob', 0],
  ]);
  expect(await listOf(graph, 'fresh { isCut nodes { name } }')).toEqual({ isCut: false, nodes: [] });
  expect(await listOf(graph, 'unmuted { nodes { name } }')).toEqual({ nodes: nodes('p10001') });
});

test('the entries of a page are traced back along a long chain only once', async () => {
  const graph = await graphWith(2_500, (post, index) => [
    ['ada', 'wrote', post, index],
    ...(index === 0 ? [] : [[post, 'answers', `p${index - 1}`, index] as const]),
  ]);
  await graph.link([['ada', 'boosts', 'p1', 0]]);
  const page = { isCut: false, nodes: nodes('p1', 'p0') };
  expect(await listOf(graph, 'quiet { isCut nodes { name } }')).toEqual(page);
  graph.node.forget();
  expect(await listOf(graph, 'quiet { isCut nodes { name } }')).toEqual(page);
});

test('a repeated step reaches 10,000 entities, whatever the width, and says if there are more', async () => {
  const graph = await graphWith(10_002, (post, index) =>
    index === 0 ? [] : [[post, 'answers', `p${index - 1}`, index]],
  );
  const root = 'above(orderBy: { distance: DESC }, first: 1) { isCut edges { distance node { name } } }';
  const edges = [{ distance: 10_000, node: { name: 'p0' } }];
  expect(await listOf(graph, root, 'post(name: "p10000")')).toEqual({ isCut: false, edges });
  expect(await listOf(graph, root, 'post(name: "p10001")')).toMatchObject({ isCut: true, edges: [{}] });
});

test('the edges that are read count as look-ups', async () => {
  const graph = await graphWith(8_000, (post, index) => [['bob', 'boosts', post, index]]);
  await graph.link([['ada', 'follows', 'bob', 0]]);
  const many = (length: number): string =>
    `{ nodes(ids: ${JSON.stringify(Array.from({ length }, () => ada))}) { ... on Person { boosted(orderBy: { pathCount: DESC }, first: 0) { isCut } } } }`;
  const ada = at(await graph.data('{ person(name: "ada") { id } }'), 'person', 'id');
  expect(await graph.errors(many(2))).toEqual([]);
  expect(await errorOf(graph, many(100))).toMatch(/^LIMIT_EXCEEDED: the query (needs more than 100000 look-ups)/);
});

test('far from the heads of two lists, each end still comes once, and knows all of its ways', async () => {
  // Every other post is boosted later, so that its entry as a post is far behind.
  const graph = await graphWith(6_000, (post, index) => [
    ['ada', 'wrote', post, index],
    ...(index % 2 === 0 ? [['ada', 'boosts', post, 10_000 + index] as const] : []),
  ]);
  const seen: Data[] = [];
  for (let after: Data = null, more: Data = true; more === true;) {
    graph.node.forget();
    const page = await listOf(
      graph,
      `both(first: 450, after: ${JSON.stringify(after)}) { isCut edges { pathCount node { name } } pageInfo { hasNextPage endCursor } }`,
    );
    expect(at(page, 'isCut')).toBe(false);
    seen.push(...[at(page, 'edges')].flat());
    [after, more] = [at(page, 'pageInfo', 'endCursor'), at(page, 'pageInfo', 'hasNextPage')];
  }
  const every = (rest: number) =>
    names('p', 6_000)
      .filter((_, index) => index % 2 === rest)
      .toReversed();
  expect(seen).toEqual([0, 1].flatMap((rest) => every(rest).map((name) => ({ pathCount: 2 - rest, node: { name } }))));
});

test('a later page reads as many edges as an earlier one', async () => {
  const graph = new PathGraph(served);
  const [authors, posts] = [names('a', 50), names('p', 2_000)];
  await graph.create('Person', ['ada', ...authors]);
  await graph.create('Post', posts);
  await graph.link(authors.map((author) => ['ada', 'follows', author, 0]));
  await graph.link(posts.map((post, index) => [`a${index % 50}`, 'wrote', post, index]));
  using ends = vi.spyOn(Reader.prototype, 'ends');
  const readBefore = async (until: number): Promise<number> => {
    ends.mockClear();
    const page = await listOf(graph, `feed(until: ${timeText(until)}) { nodes { name } }`);
    expect(page).toEqual({ nodes: nodes(...posts.slice(until - 20, until).toReversed()) });
    return ends.mock.calls.reduce((sum, [, type, length]) => sum + (type === 'wrote' ? length : 0), 0);
  };
  expect([await readBefore(1_980), await readBefore(1_020)]).toEqual([84, 84]);
});

test('a first page reads one edge of most lists, in a few fills', async () => {
  const graph = new PathGraph(served);
  const [authors, posts] = [names('a', 500), names('p', 5_000)];
  await graph.create('Person', ['ada', ...authors]);
  await graph.create('Post', posts);
  await graph.link(authors.map((author) => ['ada', 'follows', author, 0]));
  // All at one time, as after an import.
  await graph.link(posts.map((post, index) => [`a${index % 500}`, 'wrote', post, 0]));
  graph.node.forget();
  expect(await listOf(graph, 'feed { nodes { name } }')).toEqual({ nodes: nodes(...posts.slice(-20).toReversed()) });
  const { fills } = graph.node.state;
  const longer = fills
    .flatMap(({ keys }) => keys)
    .filter((key) => key.kind === 'list' && key.type === 'wrote' && key.length > 1);
  expect(longer).toHaveLength(20);
  expect(fills.length).toBeLessThan(10);
});
