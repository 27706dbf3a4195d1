// Goal: conditions on a field with `@through`, and its aggregate, agree with its list for every client, or are refused. Method: a small
// graph in memory. The list itself is the oracle.
import { beforeEach, expect, test } from 'vitest';
import { PathGraph, pathSchema } from '../testing/path-graph.ts';
import { at, schemaWith, TestGateway, textAt, type Data } from '../testing/test-gateway.ts';

/** Only its author reads a post's score, or a post of rank 2. Only a person reads their boosts and mutes. */
const served = pathSchema({
  person: `
    feed: [Post!]! @through(paths: ["following.posts", "following.boosts(rank: 1)", "posts"])
    own: [Post!]! @through(paths: "following.posts") @access(read: "self")
    unscored: [Post!]! @through(paths: "following.posts(not: { score: { eq: 4 } })")
    circle: [Person!]! @through(paths: ["self", "following"])
    me: [Person!]! @through(paths: "self") @access(read: "self")
    heard: [Person!]! @through(paths: "following", except: "muted") @access(read: ["self", "following"])
    wide: [Post!]! @through(paths: "circle(rank: 1).posts.replies")
    home: [Post!]! @through(paths: "following.posts", except: "muted.posts") @access(read: "everybody")
    traced: [Post!]! @through(paths: "following.posts", except: ["following.posts(score: 5)", "following.boosts(rank: 2).replies"]) @access(read: "everybody")
    talk: [Post!]! @through(paths: "posts.replies+.author.posts")
    others: [Post!]! @through(paths: "following(id: { isMe: false }).posts")
    narrow: [Post!]! @through(paths: "following.posts", width: 1)
    far: [Person!]! @through(paths: "following.following.following.following.following")
    again: [Post!]! @through(paths: ["posts", "boosts"], repeats: true)`,
  post: `
    score: Int! @default(value: 5) @index @access(read: "author")
    near: [Post!]! @through(paths: ["self", "replies"])
    thread: [Post!]! @through(paths: ["self", "replies+"])`,
  rules: [
    '@subject @access(read: "everybody") @access(field: "boosts", read: "self") @access(field: "muted", read: "self")',
    '@access(read: "author") @access(read: "everybody", where: { rank: { lt: 2 } })',
  ],
});
const people = ['ada', 'bob', 'cyd'];
const posts = ['a0', 'a1', 'a2', 'b0', 'b1', 'b2', 'c0', 'c1', 'c2'];
/** Undefined stands for an operator, and null for a visitor. */
const clients = [undefined, null, ...people];
let graph: PathGraph;

beforeEach(async () => {
  graph = new PathGraph(served);
  await graph.create('Person', people, (index) => index % 2);
  await graph.create('Post', posts, (index) => index % 3);
  await graph.link([
    ...posts.map((post, nth) => [people[Math.floor(nth / 3)] ?? '', 'wrote', post, nth] as const),
    ['ada', 'follows', 'bob', 1],
    ['ada', 'follows', 'cyd', 2],
    ['bob', 'follows', 'ada', 3],
    ['ada', 'mutes', 'cyd', 4],
    ['bob', 'boosts', 'a1', 20],
    ['bob', 'boosts', 'b2', 21],
    ['c0', 'answers', 'b2', 30],
    ['a0', 'answers', 'b1', 31],
    ['c1', 'answers', 'a0', 32],
  ]);
});

type Client = (typeof clients)[number];

async function ask(client: Client, query: string): Promise<{ data?: Data; errors?: { message: string }[] }> {
  graph.subject = client;
  return JSON.parse(JSON.stringify(await graph.execute(query)));
}

async function nodesOf(client: Client, list: string, selected: string) {
  const { data, errors } = await ask(client, `{ list: ${list} { nodes { name ${selected} } } }`);
  expect(errors).toBeUndefined();
  return [at(data, 'list', 'nodes')].flat();
}

async function namesOf(client: Client, list: string): Promise<readonly string[]> {
  return (await nodesOf(client, list, '')).map((node) => textAt(node, 'name'));
}

/** Expects that `some` and `none` find the people whose list has such an entry, and the others. Returns how many the first were. */
async function compare(client: Client, field: string, where: string): Promise<number> {
  const all = await nodesOf(client, 'people', `list: ${field}(where: ${where}) { totalCount }`);
  const having = (has: boolean) =>
    all.filter((node) => (at(node, 'list', 'totalCount') !== 0) === has).map((node) => textAt(node, 'name'));
  expect(await namesOf(client, `people(where: { ${field}: { some: ${where} } })`)).toEqual(having(true));
  expect(await namesOf(client, `people(where: { ${field}: { none: ${where} } })`)).toEqual(having(false));
  // A short list of associations is answered by a loop, and not by a query.
  const { data } = await ask(
    client,
    `{ person(name: "ada") { following(where: { ${field}: { some: ${where} } }) { totalCount } } }`,
  );
  expect(at(data, 'person', 'following', 'totalCount')).toBe(having(true).filter((name) => name !== 'ada').length);
  return having(true).length;
}

test.for(['feed', 'own', 'unscored', 'circle', 'me', 'wide', 'others'])(
  'where asks about %s as its list shows it',
  async (field) => {
    let found = 0;
    for (const client of clients)
      for (const where of [
        '{}',
        '{ rank: { eq: 1 } }',
        ...['ada', ...posts].map((name) => `{ name: { eq: "${name}" } }`),
      ])
        found += await compare(client, field, where);
    expect(found).toBeGreaterThan(0);
  },
);

test.for(['home', 'traced'])('where finds certain entities in %s, whose except sees the whole graph', async (field) => {
  const ids = (await nodesOf(undefined, 'posts', 'id')).map((node) => JSON.stringify(textAt(node, 'id')));
  let found = 0;
  for (const client of clients)
    for (const id of [...ids.map((each) => `eq: ${each}`), `in: [${ids.slice(0, 3).join()}]`])
      found += await compare(client, field, `{ id: { ${id} } }`);
  expect(found).toBeGreaterThan(0);
});

test.for(['heard', 'me', 'circle'])('where finds the client in %s, or leaves such people out', async (field) => {
  let found = 0;
  for (const client of clients) found += await compare(client, field, '{ id: { isMe: true } }');
  expect(found).toBeGreaterThan(0);
});

test('every, not and isMe work as for other lists', async () => {
  expect(await namesOf('ada', 'people(where: { circle: { every: { rank: { eq: 0 } } } })')).toEqual(['cyd']);
  expect(await namesOf('ada', 'people(where: { not: { circle: { some: {} } } })')).toEqual([]);
  expect(await namesOf('bob', 'people(where: { circle: { some: { id: { isMe: true } } } })')).toEqual(['bob', 'ada']);
});

test('a hidden property of an entry has no value', async () => {
  const list = 'people(where: { feed: { some: { score: { eq: 5 } } } })';
  expect([await namesOf(null, list), await namesOf('cyd', list)]).toEqual([[], ['cyd', 'ada']]);
});

test('where reaches four associations', async () => {
  const far = '{ author: { followers: { some: { posts: { some: { replyOf: { name: { eq: "b1" } } } } } } } }';
  expect(await namesOf(null, `posts(where: ${far})`)).toEqual(['c1', 'c0', 'b1', 'b0']);
  const { errors } = await ask(null, `{ posts(where: { replyOf: ${far} }) { totalCount } }`);
  expect(errors?.[0]?.message).toContain('4 associations away');
});

test('far conditions are refused if rules repeat them too often', async () => {
  const many = `{ or: [${'{ rank: { eq: 0 } }'.repeat(90)}] }`;
  const rules = `@subject @access(read: "everybody", where: ${many}) @access(field: "following", read: ["self", "target"])`;
  graph = new PathGraph(pathSchema({ rules: [rules, ''] }));
  await graph.create('Person', ['ada'], () => 0);
  const errorsAt = async (steps: number) => {
    const where = `${'{ following: { some: '.repeat(steps)}${many}${' } }'.repeat(steps)}`;
    return (await ask('ada', `{ people(where: ${where}) { totalCount } }`)).errors;
  };
  expect(await errorsAt(3)).toBeUndefined();
  expect(await errorsAt(4)).toMatchObject([{ message: expect.stringContaining('more than 4000 conditions') }]);
});

test.for([
  ['people(where: { home: { some: {} } })', 'home has except, so where can only ask whether it lists certain entities'],
  ['people(where: { talk: { some: {} } })', 'since the step replies+ is repeated'],
  ['people(where: { narrow: { some: {} } })', 'since narrow has a width'],
  ['people(where: { far: { some: { far: { some: {} } } } })', '8 associations away'],
  ['posts(where: { near: { some: { score: { eq: 5 } } } })', 'it has the path self'],
  [`people(where: { feed: { some: { or: [${'{ rank: { eq: 1 } }'.repeat(40)}] } } })`, 'once for each of its paths'],
] as const)('%s is refused', async ([list, message]) => {
  const { errors } = await ask('ada', `{ ${list} { totalCount } }`);
  expect(errors).toMatchObject([{ message: expect.stringContaining(message), extensions: { code: 'BAD_INPUT' } }]);
});

test.for([
  '@access(read: "everybody", where: { feed: { some: {} } })',
  '@access(read: "following(feed: { some: {} })")',
])('the rule %s is refused', (rule) => {
  const schema = { person: 'feed: [Post!]! @through(paths: "posts")', rules: [`@subject ${rule}`, ''] };
  expect(() => pathSchema(schema)).toThrow('feed has @through, so the conditions of a schema cannot name it');
});

test.for([
  ...['feed', 'own', 'unscored', 'circle', 'me', 'wide', 'home', 'traced', 'talk', 'others'].map((field) => [
    'people',
    field,
  ]),
  ['posts', 'thread'],
  ['posts', 'near'],
])('the aggregate agrees with the list: %s, %s', async ([list = '', field]) => {
  let found = 0;
  for (const client of clients)
    for (const where of ['{}', '{ rank: { gte: 1 } }']) {
      const selected = `list: ${field}(where: ${where}) { nodes { rank } }
        numbers: ${field}Aggregate(where: ${where}) { count groups(by: [rank]) { keys { rank } count } }`;
      for (const node of await nodesOf(client, list, selected)) {
        const ranks = [at(node, 'list', 'nodes')].flat().map((each) => at(each, 'rank'));
        const groups = [...Map.groupBy(ranks, (rank) => rank)].map(([rank, all]) => ({
          keys: { rank },
          count: all.length,
        }));
        expect(at(node, 'numbers', 'count')).toBe(ranks.length);
        expect(new Set([at(node, 'numbers', 'groups')].flat())).toEqual(new Set(groups));
        found += ranks.length;
      }
    }
  expect(found).toBeGreaterThan(0);
});

test('a list that is cut has no numbers, and one with repeats has no aggregate', async () => {
  const messageOf = async (name: string, field: string) =>
    (await ask('ada', `{ person(name: "${name}") { ${field}Aggregate { count } } }`)).errors?.[0]?.message;
  expect(await messageOf('bob', 'narrow')).toBeUndefined();
  expect(await messageOf('ada', 'narrow')).toContain('a list on its way is longer than its width');
  expect(await messageOf('ada', 'again')).toContain('Cannot query field "againAggregate"');
});

test('the generated names give way to those of the app', async () => {
  const gateway = new TestGateway(
    schemaWith(`
      type Box @entity { size: Int @index, all: [Box!]! @through(paths: "self"), allAggregate: String }
      type BoxListFilter @entity { size: Int }`),
  );
  await gateway.data('mutation { createBox(input: { size: 3, allAggregate: "own" }) { box { id } } }');
  const query = '{ boxes(where: { all: { some: {} } }) { nodes { allAggregate allAggregate_ { sum { size } } } } }';
  expect(at(await gateway.data(query), 'boxes', 'nodes')).toEqual([
    { allAggregate: 'own', allAggregate_: { sum: { size: 3 } } },
  ]);
});
