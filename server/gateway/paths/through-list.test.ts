// Goal: lists along paths hold what the manual says. Method: examples on a small graph in memory.
import { beforeEach, expect, test } from 'vitest';
import { PathGraph, pathSchema } from '../testing/path-graph.ts';
import { at, schemaWith, TestGateway, textAt, type Data } from '../testing/test-gateway.ts';

const served = pathSchema({
  person: `
    home: [Post!]! @through(paths: ["following.posts", "following.boosts", "posts"], except: ["muted.posts"])
    news: [Entity!]! @through(paths: ["followers", "posts.boostedBy", "posts.replies"], repeats: true)
    suggestions: [Person!]! @through(paths: ["following.following"], except: ["self", "following"])
    circle: [Person!]! @through(paths: ["following", "following.following"], except: "self")
    wide: [Post!]! @through(paths: ["circle.posts"])`,
  post: 'thread: [Post!]! @through(paths: ["self", "replyOf+"])',
});
let graph: PathGraph;

beforeEach(async () => {
  graph = new PathGraph(served);
  await graph.create('Person', ['ada', 'bob', 'cyd', 'dan', 'eve']);
  await graph.create('Post', ['a1', 'b1', 'b2', 'c1', 'd1', 'e1'], (index) => index % 2);
  await graph.link([
    ['ada', 'follows', 'bob', 1],
    ['ada', 'follows', 'cyd', 2],
    ['bob', 'follows', 'dan', 3],
    ['cyd', 'follows', 'dan', 4],
    ['cyd', 'follows', 'eve', 5],
    ['bob', 'follows', 'ada', 6],
    ['ada', 'mutes', 'eve', 7],
    ['ada', 'wrote', 'a1', 10],
    ['bob', 'wrote', 'b1', 11],
    ['cyd', 'wrote', 'c1', 12],
    ['bob', 'wrote', 'b2', 13],
    ['dan', 'wrote', 'd1', 14],
    ['eve', 'wrote', 'e1', 15],
    ['bob', 'boosts', 'a1', 20],
    ['bob', 'boosts', 'e1', 21],
    ['b1', 'answers', 'a1', 22],
    ['c1', 'answers', 'b1', 23],
  ]);
});

/** Each edge of a list as a string: its node, from, path, pathCount and distance. */
async function edgesOf(field: string, owner = 'person(name: "ada")'): Promise<readonly string[]> {
  const named = '{ ... on Person { name } ... on Post { name } }';
  const data = await graph.data(`{ owner: ${owner} { list: ${field} {
    edges { node { ... on Entity ${named} } from ${named} path pathCount distance } } } }`);
  return (at(data, 'owner', 'list', 'edges') as readonly Record<string, Data>[]).map(({ node, from, ...rest }) =>
    [at(node, 'name'), from === null ? '-' : at(from, 'name'), ...Object.values(rest)].map(String).join(' '),
  );
}

test('a feed has each post once, at its newest association, and none of a muted author', async () => {
  expect(await edgesOf('home')).toEqual([
    'a1 bob following.boosts 2 1',
    'b2 bob following.posts 1 2',
    'c1 cyd following.posts 1 2',
    'b1 bob following.posts 1 2',
  ]);
});

test('with repeats, a boost does not replace a follow', async () => {
  expect(await edgesOf('news')).toEqual([
    'b1 a1 posts.replies 1 2',
    'bob a1 posts.boostedBy 1 2',
    'bob ada followers 1 1',
  ]);
  const query = '{ person(name: "ada") { news(since: "1970-01-01T00:00:00.020Z") { totalCount isCut } } }';
  expect(await graph.data(query)).toEqual({ person: { news: { totalCount: 2, isCut: false } } });
});

test('suggestions are sorted by how many follows lead to them', async () => {
  expect(await edgesOf('suggestions(orderBy: { pathCount: DESC })')).toEqual([
    'dan cyd following.following 2 2',
    'eve cyd following.following 1 2',
  ]);
});

test('a step may be another list, whose entries count once', async () => {
  expect(await edgesOf('wide(where: { rank: { eq: 0 } }, orderBy: { distance: DESC }, thenBy: { name: ASC })')).toEqual(
    ['d1 dan circle.posts 1 3', 'b2 bob circle.posts 1 2'],
  );
});

test('a repeated step finds the root of a thread', async () => {
  expect(await edgesOf('thread(where: { replyOf: null })', 'post(name: "c1")')).toEqual(['a1 b1 replyOf+ 1 2']);
  expect(await edgesOf('thread(where: { replyOf: null })', 'post(name: "a1")')).toEqual(['a1 - self 1 0']);
});

test('a cursor is refused by a list with another order', async () => {
  const ask = (list: string, more: string) =>
    `query ($after: String) { person(name: "ada") { list: ${list}(after: $after ${more}) { pageInfo { endCursor } } } }`;
  const queries = [
    ask('home', ''),
    ask('news', ''),
    ask('home', 'orderBy: { time: ASC }'),
    ask('home', 'orderBy: { time: DESC }'),
  ];
  for (const source of queries) {
    const after = textAt(await graph.data(source), 'person', 'list', 'pageInfo', 'endCursor');
    for (const query of queries)
      expect(await graph.errors(query, { after })).toEqual(query === source ? [] : ['BAD_INPUT person.list']);
  }
});

test('a cached response, and its parts, change with every list that they were merged from', async () => {
  graph.asText = true;
  const query = '{ people(first: 9) { nodes { name home(first: 1) { nodes { name } } } } }';
  const newest = async (): Promise<Data> => {
    for (let round = 0; round < 3; round++) await graph.data(query);
    return at(await graph.data(query), 'people', 'nodes', 4, 'home', 'nodes', 0, 'name');
  };
  expect(await newest()).toBe('a1');
  await graph.link([['cyd', 'boosts', 'd1', 30]]);
  expect(await newest()).toBe('d1');
  await graph.link([['ada', 'mutes', 'dan', 31]]);
  expect(await newest()).toBe('a1');
});

test('the paths of an interface lead to a union, also after everything was renamed', async () => {
  const gateway = new TestGateway(
    schemaWith(`
      interface Owner {
        things: [Thing!]! @association(type: "has", inverse: "heldby") @was(name: "owned")
        parts: [Thing!]! @through(paths: ["things", "things.owner.things"])
      }
      interface Held { owner: Owner @association(type: "heldby", inverse: "has") }
      union Thing = Boat | Car
      type Club implements Owner @entity @was(name: "Team") { all: [Held!]! @through(paths: "parts") }
      type Firm implements Owner @entity { name: String }
      type Boat implements Held @entity { name: String }
      type Car implements Held @entity @was(name: "Cart") { name: String }`),
  );
  await gateway.data(`mutation { batch(input: { operations: [
    { createClub: {} }, { createCar: { name: "car", owner: "#0" } }, { createBoat: { name: "boat", owner: "#0" } }] }) { ids } }`);
  const data = await gateway.data(`{ clubs { nodes { all { totalCount }
    ... on Owner { parts(orderBy: { distance: ASC }) { edges { pathCount node { __typename } } } } } } }`);
  const edges = ['Car', 'Boat'].map((__typename) => ({ pathCount: 3, node: { __typename } }));
  expect(at(data, 'clubs', 'nodes')).toEqual([{ all: { totalCount: 2 }, parts: { edges } }]);
});

test('a property keeps its name in the order, and the field of the edge gets an underscore', async () => {
  graph = new PathGraph(pathSchema({ person: 'all: [Post!]! @through(paths: "posts")', post: 'time: Int @index' }));
  await graph.create('Person', ['ada']);
  // The property is missing in both, so it leaves them in the order of their ids.
  await graph.create('Post', ['new', 'old']);
  await graph.link([
    ['ada', 'wrote', 'old', 1],
    ['ada', 'wrote', 'new', 2],
  ]);
  expect(await edgesOf('all(orderBy: { time: ASC })')).toEqual(['new ada posts 1 1', 'old ada posts 1 1']);
  expect(await edgesOf('all(orderBy: { time_: ASC })')).toEqual(['old ada posts 1 1', 'new ada posts 1 1']);
});

test('a value that the client may not read neither finds nor sorts its entity', async () => {
  const person =
    'all: [Person!]! @through(paths: ["self", "following"]) plan: String! @default(value: "free") @index @access(read: "self")';
  graph = new PathGraph(pathSchema({ person, rules: ['@subject @access(read: ["everybody"])', ''] }));
  await graph.create('Person', ['ada', 'bob']);
  await graph.link([['ada', 'follows', 'bob', 1]]);
  graph.subject = 'bob';
  expect(await edgesOf('all')).toHaveLength(2);
  for (const list of ['all(where: { plan: { eq: "free" } })', 'all(orderBy: { plan: ASC })'])
    expect(await edgesOf(list)).toEqual(['bob ada following 1 1']);
});
