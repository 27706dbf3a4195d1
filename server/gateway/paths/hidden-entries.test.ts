// Goal: rules cost a feed only what its page needs, and hidden entries change neither its order nor its ends. Method: graphs in memory.
import { expect, test, vi } from 'vitest';
import { MemoryReadSession } from '../testing/memory-read-session.ts';
import { PathGraph, pathSchema, type Link } from '../testing/path-graph.ts';
import { at, type Data } from '../testing/test-gateway.ts';

/** Posts with the rank 0 are drafts, and boosts are private. */
const served = pathSchema({
  person: 'feed: [Post!]! @through(paths: ["following.posts", "following.boosts"])',
  rules: [
    '@subject @access(read: ["everybody"]) @access(field: "boosts", read: ["self"])',
    '@access(read: ["everybody"], where: { rank: { eq: 1 }, author: { rank: { eq: 1 } } })',
  ],
});

const upTo = (length: number): readonly number[] => Array.from({ length }, (_, index) => index);

/** Ada follows all authors. The number of a post is its time. */
async function graphWith(posts: readonly { author: number; isDraft?: boolean }[], more: readonly Link[] = []) {
  const graph = new PathGraph(served);
  const authors = [...new Set(posts.map(({ author }) => `a${author}`))];
  await graph.create('Person', ['ada', ...authors], () => 1);
  await graph.create(
    'Post',
    posts.map((_, post) => `p${post}`),
    (post) => (posts[post]?.isDraft === true ? 0 : 1),
  );
  await graph.link(authors.map((author) => ['ada', 'follows', author, 0]));
  await graph.link([...posts.map(({ author }, post): Link => [`a${author}`, 'wrote', `p${post}`, post]), ...more]);
  graph.subject = 'ada';
  return graph;
}

async function feedOf(graph: PathGraph, first: number, until = 1_000_000): Promise<Data> {
  const feed = `feed(first: ${first}, until: ${JSON.stringify(new Date(until))}) { nodes { name } }`;
  return at(await graph.data(`{ person(name: "ada") { ${feed} } }`), 'person', 'feed', 'nodes');
}

const named = (...posts: readonly number[]) => posts.map((post) => ({ name: `p${post}` }));

test.each([2_000, 500])('the page before post %i of 1,000 authors checks only its own posts', async (until) => {
  const graph = await graphWith(upTo(2_000).map((post) => ({ author: post % 1_000 })));
  using entity = vi.spyOn(MemoryReadSession.prototype, 'entity');
  expect(await feedOf(graph, 2, until)).toEqual(named(until - 1, until - 2));
  // Ada, and three posts with their authors.
  expect(new Set(entity.mock.calls.flat()).size).toBe(7);
});

test('a long run of hidden posts is skipped without checking each', async () => {
  const graph = await graphWith(upTo(5_000).map((post) => ({ author: post < 9 ? post : 0, isDraft: post >= 9 })));
  using entity = vi.spyOn(MemoryReadSession.prototype, 'entity');
  expect(await feedOf(graph, 9)).toEqual(named(...upTo(9).toReversed()));
  expect(new Set(entity.mock.calls.flat()).size).toBeLessThan(500);
});

test('a hidden boost neither moves a post nor takes it from a later page', async () => {
  const graph = await graphWith([{ author: 0 }, { author: 1 }], [['a1', 'boosts', 'p0', 5]]);
  expect(await feedOf(graph, 2)).toEqual(named(1, 0));
  expect(await feedOf(graph, 2, 1)).toEqual(named(0));
});
