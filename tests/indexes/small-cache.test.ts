// Goal: if the graph has outgrown the cache, a page is right and loads about what it shows. Method: the same graph in a small and a large cache.
import { expect, test, vi } from 'vitest';
import { CachedIndexes } from '#server/cache/indexes/cached-indexes.ts';
import { StoreReads } from '#server/cluster/leader/store-reads.ts';
import type { Graph } from '#server/embedded/start.ts';
import { startPatiently } from '#server/embedded/testing/start-patiently.ts';
import { isAbsent } from '#server/graph/cache-key.ts';
import { waitFor } from '#tests/support/wait.ts';
import { createIn, untilWhole } from './planned-graph.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) @deny(read: ["blocked"]) {
  handle: String!
  following: [Person!]!
  followers: [Person!]! @association(of: "following")
  blocked: [Person!]!
  posts: [Post!]! @association(of: "author")
  liked: [Post!]! @association(of: "likedBy")
}
type Post @entity @access(read: ["author", "author.followers", "likedBy"]) @access(read: ["everybody"], where: { isPublic: { eq: true } }) {
  text: String!
  number: Int!
  isPublic: Boolean! @index
  author: Person!
  likedBy: [Person!]!
  savedBy: [Person!]!
}
type Visit @entity @access(read: ["everybody"]) {
  post: Post
}`;

const isMe = '{ id: { isMe: true } }';
const profile = `query ($handle: String!) { person(handle: $handle) {
  familiar: followers(where: { followers: { some: ${isMe} } }, first: 3) { totalCount nodes { handle } }
  posts(first: 10) { nodes { number liked: likedBy(where: ${isMe}) { totalCount } saved: savedBy(where: ${isMe}) { totalCount } } }
} }`;
const visits =
  '{ visitsAggregate { groups(by: [post], orderBy: { count: DESC }, first: 2) { count keys { post { number } } } } }';

interface Post {
  readonly id: string;
  readonly number: number;
  readonly isPublic: boolean;
}

const [people, posts] = [150, 6_000];

async function filledGraph(cacheSize: string): Promise<Graph> {
  const env = { INSTAFACE_CACHE_BYTES_MAX: cacheSize };
  const graph = await startPatiently({ schema, memory: true, social: false, port: 0, env });
  await untilWhole(graph);
  const ids = await createIn(graph, people, (nth) => ({ createPerson: { handle: `p${nth}` } }));
  await createIn(graph, people * 40, (nth) => {
    const [from, step] = [nth % people, 1 + 3 * Math.floor(nth / people)];
    return { addAssociation: { from: ids[from], type: 'Person.following', to: ids[(from + step) % people] } };
  });
  const create = (nth: number) => {
    const own = { text: 'x'.repeat(300), number: nth, isPublic: nth % 7 > 0, author: ids[nth % people] };
    return { createPost: { ...own, likedBy: nth % 4 === 0 ? [ids[nth % 5]] : [] } };
  };
  const early = await createIn(graph, 50, create);
  await createIn(graph, 200, (nth) => ({ createVisit: { post: early[Math.floor(Math.sqrt(nth))] } }));
  await createIn(graph, posts - early.length, (nth) => create(early.length + nth));
  // Until then, the entries of the log in memory answer for what was evicted.
  await waitFor('the database', async () => {
    const health = (await (await fetch(`${graph.url}/health/ready`)).json()) as Record<string, unknown>;
    return Number(health['materializedIndex']) >= Number(health['commitIndex']);
  });
  return graph;
}

test('pages of a graph that has outgrown its cache load what they show, and a small type still has its indexes', async () => {
  await using large = await filledGraph('128 MiB');
  await using small = await filledGraph('1 MiB');
  const asked = Array.from({ length: 40 }, (_, nth) => ({ handle: `p${(nth * 37) % people}`, subject: `p${nth % 5}` }));
  const answersOf = async (graph: Graph) => {
    const answers = [];
    for (const { handle, subject } of asked) answers.push(await graph.execute(profile, { handle }, { subject }));
    return answers;
  };
  const expected = await answersOf(large);
  using read = vi.spyOn(StoreReads.prototype, 'read');
  using begin = vi.spyOn(CachedIndexes.prototype, 'begin');
  const answers = await answersOf(small);
  expect(answers.map(({ data, errors }) => errors ?? data)).toEqual(expected.map(({ data }) => data));

  const loaded = read.mock.settledResults.flatMap((each) => (each.type === 'fulfilled' ? each.value.values : []));
  // A page has ten posts, each with its author and at most one list that is not empty.
  expect(loaded.length).toBeGreaterThan(5 * asked.length);
  expect(loaded.length).toBeLessThan(30 * asked.length);
  expect(loaded.filter(isAbsent).length).toBeLessThan(loaded.length / 5);
  expect(begin).not.toHaveBeenCalled();

  const { data } = await large.execute(visits);
  await expect
    .poll(() => small.execute(`${visits} # ${read.mock.calls.length}`))
    .toMatchObject({ data, extensions: { instaface: { databaseFetches: 0 } } });
  expect(begin.mock.calls.map(([{ scope, shape }]) => `${scope.kind} ${shape.type}`)).toContain('type Visit');
});

test('a rule finds an association that a full cache lacks from its other end', async () => {
  await using small = await filledGraph('1 MiB');
  const liked = '{ person(handle: "p0") { liked(first: 100) { nodes { id number isPublic } } } }';
  const { person } = await small.query<{ person: { liked: { nodes: Post[] } } }>(liked);
  // Neither p0 nor p6 follows the author of such a post.
  const isOnlyForLikers = (post: Post) => !post.isPublic && post.number % 3 === 2;
  const { id, number } = person.liked.nodes.findLast(isOnlyForLikers) ?? expect.unreachable();
  using read = vi.spyOn(StoreReads.prototype, 'read');
  const seenBy = (subject: string) =>
    small.execute('query ($id: ID!) { post(id: $id) { number } }', { id }, { subject });
  expect((await seenBy('p0')).data).toEqual({ post: { number } });
  expect((await seenBy('p6')).data).toEqual({ post: null });
  const loaded = read.mock.calls.flatMap(([{ keys }]) => keys);
  expect(loaded).not.toContainEqual(expect.objectContaining({ type: 'Post.likedBy' }));
});
