// Goal: conditions such as "not muted by me" are shared between people, and each still gets exactly their own answer.
// Method: while mutes and blocks change at random, answers are compared with a model. Some of the associations are hidden.
import { expect, onTestFinished, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { wholeLengths } from '#server/graph/lists/plan.ts';
import { CacheBenefit } from '../execution/response-cache.ts';
import { drawer } from '../testing/answer-comparison.ts';
import { ask, markShared } from '../testing/changing-rights.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';
import { ClientRules } from './client-rules.ts';

const types = `
  type Person @entity(key: "login", plural: "people") @deny(read: ["blocked"]) @access(read: ["everybody"]) {
    login: String! @subject
    blocked: [Person!]! @access(read: ["self"])
    muted: [Person!]! @access(read: ["self"])
    mutedBy: [Person!]! @association(of: "muted")
    posts: [Post!]! @association(of: "author")
  }
  type Post @entity @access(read: ["everybody"]) {
    rank: Int! @index
    text: String! @search
    author: Person
    tag: Tag
  }
  type Tag @entity(key: "name") @access(read: ["everybody"]) {
    name: String!
    posts: [Post!]! @association(of: "tag")
    all: [Post!]! @through(paths: ["posts"])
    unmuted: [Post!]! @through(paths: ["posts(author: { mutedBy: { none: { id: { isMe: true } } } })"])
  }`;
const served = schemaWith(types);
const logins = ['ada', 'bob', 'cyd', 'dan', 'eve'];
const me = '{ id: { isMe: true } }';
const notMuted = `author: { mutedBy: { none: ${me} } }`;
const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';

type Client = string | null | undefined;

/** Eve has written only the oldest post. */
const authorOf = (rank: number): string => logins[rank === 0 ? 4 : rank % 4] ?? '';

async function microblog(length: number) {
  const gateway = Object.assign(new TestGateway(served), { asText: true });
  const operator = new TestGateway(served, gateway.node);
  const create = async (operations: readonly object[]): Promise<readonly string[]> => {
    const made = await operator.data(batch, { operations });
    return operations.map((_, nth) => textAt(made, 'batch', 'ids', nth));
  };
  const people = await create(logins.map((login) => ({ createPerson: { login } })));
  const idOf = (login: string) => people[logins.indexOf(login)];
  const [tag] = await create([{ createTag: { name: 'cats' } }]);
  const ranks = Array.from({ length }, (_, rank) => rank);
  for (const rank of ranks) await create([{ createPost: { rank, text: 'cat', author: idOf(authorOf(rank)), tag } }]);
  const edges = new Set<string>();
  const has = (from: Client, type: string, to: Client): boolean => edges.has(`${from} ${type} ${to}`);
  const toggle = async (from: string, type: 'muted' | 'blocked', to: string): Promise<void> => {
    const isAdded = !edges.delete(`${from} ${type} ${to}`);
    if (isAdded) edges.add(`${from} ${type} ${to}`);
    const edge = { from: idOf(from), type: `Person.${type}`, to: idOf(to) };
    await operator.data(batch, { operations: [isAdded ? { addAssociation: edge } : { removeAssociation: edge }] });
  };
  return { gateway, ranks: ranks.toReversed(), has, toggle };
}

type Has = Awaited<ReturnType<typeof microblog>>['has'];

/** Whether a post with this author and rank meets each condition. An author who has blocked the client is hidden from it. */
const conditions: Readonly<Record<string, (has: Has, client: Client, author: string, rank: number) => boolean>> = {
  [notMuted]: (has, client, author) => !has(author, 'blocked', client) && !has(client, 'muted', author),
  [`rank: { gte: 2 }, not: { author: { mutedBy: { some: ${me} } } }`]: (has, client, author, rank) =>
    rank >= 2 && (has(author, 'blocked', client) || !has(client, 'muted', author)),
  // Nobody may learn who has muted them.
  [`author: { muted: { none: ${me} } }`]: (has, client, author) => !has(author, 'blocked', client),
  // This one is no exclusion.
  [`author: ${me}`]: (_has, client, author) => author === client,
  [`not: { author: ${me} }`]: (_has, client, author) => author !== client,
  [`or: [{ rank: { lt: 2 } }, { author: { mutedBy: { some: ${me} } } }]`]: (has, client, author, rank) =>
    rank < 2 || (!has(author, 'blocked', client) && has(client, 'muted', author)),
};

const page = (ranks: readonly number[]) => ({ nodes: ranks.slice(0, 3).map((rank) => ({ rank })) });
const nodes = '{ nodes { rank } }';

/** Queries with a condition, and their answers if posts with these ranks meet it. */
function expectedAnswers(where: string, ranks: readonly number[]): readonly (readonly [string, object])[] {
  const [newest, oldest, count] = [page(ranks), page(ranks.toReversed()), ranks.length];
  const [filter, ascending] = [`where: { ${where} }`, 'orderBy: { rank: ASC }, first: 3'];
  const ofTag = (field: string, list: object) =>
    [`{ tag(name: "cats") { list: ${field} } }`, { tag: { list } }] as const;
  return [
    [`{ posts(${filter}, first: 3) ${nodes} }`, { posts: newest }],
    [`{ posts(${filter}, ${ascending}) ${nodes} }`, { posts: oldest }],
    [`{ posts(${filter}) { totalCount } }`, { posts: { totalCount: count } }],
    [`{ postsAggregate(${filter}) { count } }`, { postsAggregate: { count } }],
    [`{ searchPosts(text: "cat", ${filter}, first: 3) ${nodes} }`, { searchPosts: oldest }],
    [`{ searchPosts(text: "cat", ${filter}) { totalCount } }`, { searchPosts: { totalCount: count } }],
    ofTag(`posts(${filter}, first: 3) ${nodes}`, newest),
    ofTag(`posts(${filter}, ${ascending}) ${nodes}`, oldest),
    ofTag(`posts(${filter}) { totalCount }`, { totalCount: count }),
    ofTag(`postsAggregate(${filter}) { max { rank } }`, { max: { rank: ranks[0] ?? null } }),
    ofTag(`all(${filter}, first: 3) ${nodes}`, newest),
    ofTag(`all(${filter}, ${ascending}) ${nodes}`, oldest),
    ofTag(`all(${filter}, orderBy: { rank: ASC }, last: 3) ${nodes}`, page(ranks.slice(0, 3).toReversed())),
    ofTag(`allAggregate(${filter}) { count }`, { count }),
    ...(where === notMuted ? [ofTag(`unmuted(first: 3) ${nodes}`, newest)] : []),
  ];
}

/** The queries to which somebody got a wrong answer. */
async function wronglyAnswered(length: number, steps: number): Promise<readonly string[]> {
  vi.spyOn(CacheBenefit.prototype, 'admits').mockReturnValue(true);
  // The longer list then takes its entries along a path from indexes.
  vi.spyOn(wholeLengths, 'sortingAcrossLists', 'get').mockReturnValue(20);
  onTestFinished(() => void vi.restoreAllMocks());
  const { gateway, ranks, has, toggle } = await microblog(length);
  const draw = drawer(length);
  const wrong = new Set<string>();
  for (let step = 0; step < steps; step++) {
    const from = draw(4);
    await toggle(logins[from] ?? '', step % 3 === 2 ? 'blocked' : 'muted', logins[(from + 1 + draw(3)) % 4] ?? '');
    for (const client of [...logins, null, undefined])
      for (const [where, isMet] of Object.entries(conditions)) {
        const matches = ranks.filter((rank) => isMet(has, client, authorOf(rank), rank));
        for (const [query, expected] of expectedAnswers(where, matches)) {
          if (draw(100) === 0) gateway.node.forget();
          const answer = await ask(gateway, client, query);
          if (JSON.stringify(answer) !== JSON.stringify(expected)) wrong.add(query);
        }
      }
  }
  return [...wrong];
}

stopClock();

test.each([6, 40])('everybody gets their own part of %i posts, however mutes and blocks change', async (length) => {
  expect(await wronglyAnswered(length, scaled(9))).toEqual([]);
});

test('the comparison notices if an exclusion is skipped', async () => {
  vi.spyOn(ClientRules.prototype, 'excludedBy').mockImplementation((rule) => (rule.exclusionKey ? new Set() : null));
  expect(await wronglyAnswered(6, 1)).not.toEqual([]);
});

test.each([
  ['a type', `{ posts(where: { ${notMuted} }, first: 3) ${nodes} }`],
  ['a search', `{ searchPosts(text: "cat", where: { ${notMuted} }, sortBy: { rank: DESC }, first: 3) ${nodes} }`],
  ['a list', `{ tag(name: "cats") { posts(where: { ${notMuted} }, first: 3) ${nodes} } }`],
])('a page of %s is shared by all who have muted none of its authors', async (_, query) => {
  const { gateway, toggle } = await microblog(40);
  await toggle('cyd', 'muted', 'eve');
  markShared(gateway);
  for (const client of ['ada', 'eve', 'dan']) await ask(gateway, client, query);
  for (const client of ['bob', 'bob', 'bob', 'cyd', null])
    expect(await ask(gateway, client, query)).toEqual({ isShared: true });

  await toggle('bob', 'muted', 'dan');
  expect(JSON.stringify(await ask(gateway, 'bob', query))).toContain(JSON.stringify(page([38, 37, 36])));
  expect(await ask(gateway, 'cyd', query)).toEqual({ isShared: true });
});

test('a page along a path is shared by all who have muted nobody', async () => {
  const { gateway, toggle } = await microblog(40);
  const query = `{ tag(name: "cats") { unmuted(where: { ${notMuted} }, first: 3) ${nodes} } }`;
  markShared(gateway);
  for (const client of ['ada', 'eve', 'dan']) await ask(gateway, client, query);
  expect(await ask(gateway, 'bob', query)).toEqual({ isShared: true });
  await toggle('bob', 'muted', 'dan');
  expect(await ask(gateway, 'bob', query)).toEqual({ tag: { unmuted: page([38, 37, 36]) } });
});

test.each(['posts(where: ME)', 'searchPosts(text: "cat", where: ME)', 'tag(name: "cats") { all(where: ME)'])(
  'isMe is refused at the id of a post: %s',
  async (list) => {
    const { gateway } = await microblog(1);
    const query = `{ ${list.replace('ME', `{ not: ${me} }`)} { totalCount } ${list.includes('{') ? '}' : ''} }`;
    await expect(ask(gateway, 'ada', query)).rejects.toThrow(
      'isMe is at the id of a Post, and tokens stand for a Person',
    );
  },
);
