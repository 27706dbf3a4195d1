// Goal: a step leads only to the entities that meet its conditions, and these tell nothing that is hidden. Method: examples on a small graph in memory.
import { beforeEach, expect, test } from 'vitest';
import { PathGraph, pathSchema } from '../testing/path-graph.ts';
import { at, schemaWith, TestGateway, textAt, type Data } from '../testing/test-gateway.ts';

/** Only its author reads a post's score, and only a person their boosts. */
const served = pathSchema({
  person: `
    mixed: [Post!]! @through(paths: ["following.posts", "following.boosts(rank: 1)"])
    narrow: [Post!]! @through(paths: "following(rank: 1).posts", width: 1)
    scored: [Post!]! @through(paths: "following.posts(score: 5)")
    unscored: [Post!]! @through(paths: "following.posts(not: { score: { eq: 5 } })")
    traced: [Post!]! @through(paths: "following.posts", except: "following.posts(score: 5)")
    followed: [Person!]! @through(paths: "following", except: "following(boosts: { some: {} })")
    boosted: [Post!]! @through(paths: "following.posts(boostedBy: { some: {} })")
    others: [Post!]! @through(paths: "following(id: { isMe: false }).posts")`,
  post: `
    score: Int! @default(value: 5) @index @access(read: "author")
    thread: [Post!]! @through(paths: "replies+(rank: 1)")`,
  rules: [
    '@subject @access(read: ["everybody"]) @access(field: "boosts", read: "self")',
    '@access(read: ["everybody"])',
  ],
});
let graph: PathGraph;

beforeEach(async () => {
  graph = new PathGraph(served);
  await graph.create('Person', ['ada', 'bob', 'cyd'], (index) => index % 2);
  await graph.create('Post', ['b0', 'b1', 'c0', 'c1'], (index) => index % 2);
  await graph.link([
    ['ada', 'follows', 'bob', 1],
    ['ada', 'follows', 'cyd', 2],
    ['bob', 'wrote', 'b0', 10],
    ['bob', 'wrote', 'b1', 11],
    ['cyd', 'wrote', 'c0', 12],
    ['cyd', 'wrote', 'c1', 13],
    ['cyd', 'boosts', 'b1', 20],
    ['cyd', 'boosts', 'b0', 21],
  ]);
});

async function namesIn(list: string, owner = 'person(name: "ada")'): Promise<Data> {
  const data = await graph.data(`{ owner: ${owner} { list: ${list} { totalCount nodes { name } } } }`);
  const names = [at(data, 'owner', 'list', 'nodes')].flat().map((node) => textAt(node, 'name'));
  expect(at(data, 'owner', 'list', 'totalCount')).toBe(names.length);
  return names.join(' ');
}

test('a way that fails its condition neither moves an entry nor counts', async () => {
  for (const list of ['mixed', 'mixed(last: 9)', 'mixed(orderBy: { time: DESC })'])
    expect(await namesIn(list)).toBe('b1 c1 c0 b0');
  const data = await graph.data('{ person(name: "ada") { mixed { edges { pathCount } } } }');
  expect(at(data, 'person', 'mixed', 'edges')).toEqual([2, 1, 1, 1].map((pathCount) => ({ pathCount })));
});

test('the width also counts the entries that fail a condition', async () => {
  const data = await graph.data('{ person(name: "ada") { narrow { isCut totalCount } } }');
  expect(at(data, 'person', 'narrow')).toEqual({ isCut: true, totalCount: 0 });
});

test('a repeated step does not go on from an entity that fails its condition', async () => {
  await graph.link([
    ['b1', 'answers', 'b0', 30],
    ['c0', 'answers', 'b1', 31],
    ['c1', 'answers', 'c0', 32],
  ]);
  expect(await namesIn('thread', 'post(name: "b0")')).toBe('b1');
});

test.each([
  ['scored', { operator: 'c1 c0 b1 b0', bob: 'b1 b0', ada: '' }],
  ['unscored', { operator: '', bob: '', ada: '' }],
  ['traced', { operator: '', bob: 'c1 c0', ada: 'c1 c0 b1 b0' }],
  ['boosted', { operator: 'b1 b0', cyd: 'b1 b0', bob: '' }],
  ['followed', { operator: 'bob', cyd: 'bob', ada: 'cyd bob' }],
  ['others', { operator: 'c1 c0 b1 b0', bob: 'c1 c0', cyd: 'b1 b0' }],
])('%s holds as each client sees the graph, also from the cache', async (list, expected) => {
  graph.asText = true;
  for (let round = 0; round < 4; round++)
    for (const [client, names] of Object.entries(expected)) {
      graph.subject = client === 'operator' ? undefined : client;
      expect(await namesIn(list), client).toBe(names);
    }
});

test('a cached response changes when an entity starts or stops to meet a condition', async () => {
  graph.asText = true;
  const id = textAt(await graph.data('{ post(name: "c0") { id } }'), 'post', 'id');
  for (const [score, names] of [
    [5, ''],
    [4, 'c0'],
    [5, ''],
  ] as const) {
    await graph.data(`mutation { updatePost(input: { id: "${id}", score: ${score} }) { __typename } }`);
    for (let round = 0; round < 4; round++) expect(await namesIn('unscored')).toBe(names);
  }
});

test('the rule of an association sees a value that the client may not read', async () => {
  const person = `
    isShy: Boolean @index @access(read: "self")
    fans: [Person!]! @through(paths: "following(boosts: { some: {} })")
    all: [Person!]! @through(paths: "following")`;
  const rule =
    '@subject @access(read: ["everybody"]) @deny(field: "boosts", read: "everybody", where: { isShy: { eq: true } })';
  graph = new PathGraph(pathSchema({ person, rules: [rule, '@access(read: ["everybody"])'] }));
  await graph.create('Person', ['ada', 'bob', 'cyd']);
  await graph.create('Post', ['post']);
  await graph.link(
    ['bob', 'cyd'].flatMap((name) => [['ada', 'follows', name, 1] as const, [name, 'boosts', 'post', 2] as const]),
  );
  const id = textAt(await graph.data('{ person(name: "bob") { id } }'), 'person', 'id');
  await graph.data(`mutation { updatePerson(input: { id: "${id}", isShy: true }) { __typename } }`);
  graph.subject = 'ada';
  for (const list of ['fans', 'all(where: { boosts: { some: {} } })']) expect(await namesIn(list)).toBe('cyd');
});

test('a condition finds the values that were stored under former names', async () => {
  const types = (status: string, value: string, more = '') =>
    schemaWith(
      `enum Stage { OPEN ${value} } type Task @entity { ${status} } type Board @entity { tasks: [Task!]! ${more} }`,
    );
  const former = new TestGateway(types('state: Stage @index', 'DONE'));
  await former.data(`mutation { batch(input: { operations: [
    { createTask: { state: OPEN } }, { createTask: { state: DONE } }, { createBoard: { tasks: ["#0", "#1"] } }] }) { ids } }`);
  const list = 'finished: [Task!]! @through(paths: "tasks(stage: FINISHED)")';
  const renamed = types('stage: Stage @index @was(name: "state")', 'FINISHED @was(name: "DONE")', list);
  const data = await new TestGateway(renamed, former.node).data(
    '{ boards { nodes { finished { nodes { stage } } } } }',
  );
  expect(at(data, 'boards', 'nodes', 0, 'finished', 'nodes')).toEqual([{ stage: 'FINISHED' }]);
});
