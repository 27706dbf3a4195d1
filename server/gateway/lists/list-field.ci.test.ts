// Goal: the loop of a field answers as a query does, also from parts that other people have cached, and costs little.
// Method: a chat that changes at random, asked with the loop and without it.
import { expect, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { mix } from '#server/graph/mix.ts';
import { VisibleGraph } from '../rules/visible-graph.ts';
import { stopClock } from '../testing/stopped-clock.ts';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const chat = schemaWith(`
  type Person @entity(key: "login", plural: "people") @subject @access(read: ["self"]) @access(read: ["signedIn"], where: { isShy: { eq: false } }) {
    login: String!
    isShy: Boolean! @index
  }
  type Room @entity @access(read: ["everybody"]) { notes: [Note!]! @association(type: "has", inverse: "in") }
  type Note @entity @access(read: ["author"]) @access(read: ["everybody"], where: { rank: { gt: 0 } }) {
    rank: Int! @index
    room: Room! @association(type: "in", inverse: "has")
    author: Person @association(type: "by", inverse: "wrote")
    parent: Note @association(type: "answers", inverse: "answeredby")
    replies: [Note!]! @association(type: "answeredby", inverse: "answers")
    votes: [Vote!]! @association(type: "votes", inverse: "for")
  }
  type Vote @entity @unique(fields: ["note", "person"]) @access(read: ["mayRead(note)"]) {
    stars: Int @index
    secret: Int @index @access(read: ["person"])
    note: Note! @association(type: "for", inverse: "votes")
    person: Person @association(type: "castby", inverse: "cast")
  }`);

const logins = ['ada', 'bob', 'cid', 'dan'];
const mine = '{ person: { id: { isMe: true } } }';
const page = '{ totalCount edges { cursor node { id } } pageInfo { hasNextPage hasPreviousPage } }';
const inRows = (field: string): string => `{ rooms { nodes { notes(first: 50) { nodes { rank ${field} } } } } }`;
const ofRoom = (given: string): string => `{ rooms { nodes { notes(${given}) ${page} } } }`;

const rowQueries = [
  'replies { totalCount }',
  `replies(where: { rank: { lt: 2 }, author: { isShy: { eq: true } } }) ${page}`,
  `votes(where: ${mine}) ${page}`,
  `votes(where: { person: { id: { isMe: false } } }, first: 1) ${page}`,
  `votes(where: { or: [${mine}, { stars: { gt: 1 } }] }, last: 2) ${page}`,
  `votes(where: { person: null }) ${page}`,
  `votes(orderBy: { stars: ASC_NULLS_LAST }, first: 2) ${page}`,
  `votes(where: { secret: { gt: 0 } }) ${page}`,
  `replies(where: { votes: { none: ${mine} } }, orderBy: { rank: DESC }) ${page}`,
  'votesAggregate { sum { stars secret } groups(by: [person, stars]) { count keys { stars person { login } } } }',
  `votesAggregate(where: ${mine}) { count max { stars } }`,
].map(inRows);
const roomLists = [
  'where: { parent: null }',
  `where: { votes: { some: ${mine} } }`,
  `where: { votes: { some: ${mine} } }, orderBy: { rank: ASC }`,
];

async function startChat() {
  const alone = new TestGateway(chat);
  const shared = new TestGateway(chat, alone.node);
  shared.asText = true;
  let draws = 0;
  const any = <Item>(items: readonly Item[]) => items[(mix(++draws) >>> 0) % items.length];
  const write = async (act: string, type: string, input: object): Promise<string> => {
    alone.subject = undefined;
    const field = `${act.toLowerCase()}${type}(input: $input) { it: ${type.toLowerCase()} { id } }`;
    return textAt(
      await alone.data(`mutation ($input: ${act.replace('Upsert', 'Create')}${type}Input!) { it: ${field} }`, {
        input,
      }),
      'it',
      'it',
      'id',
    );
  };
  const room = await write('Create', 'Room', {});
  const [people, notes] = [new Array<string>(), new Array<string>()];
  for (const login of logins) people.push(await write('Create', 'Person', { login, isShy: false }));
  const change = async (): Promise<void> => {
    const parent = any([null, null, any(notes)]);
    notes.push(await write('Create', 'Note', { room, parent, author: any(people), rank: any([0, 1, 2]) }));
    await write('Upsert', 'Vote', { note: any(notes), person: any(people), stars: any([null, 1, 2]), secret: 1 });
    await write('Update', 'Note', { id: any(notes), rank: any([0, 1, 2, 3]) });
    await write('Update', 'Person', { id: any(people), isShy: any([true, false, false]) });
  };
  const ask = async (gateway: TestGateway, subject: string | null | undefined, query: string): Promise<string> => {
    gateway.node.state.hasIndexes = gateway === shared;
    gateway.subject = subject;
    const { data, errors } = await gateway.execute(query);
    expect(errors).toBeUndefined();
    return JSON.stringify(data);
  };
  const lookups = (): number => alone.node.sessions.at(-1)?.cost().cacheHits ?? Number.NaN;
  return { alone, shared, any, ask, change, lookups, write, room, people };
}

/** A note with the rank 7 has `shared` in its place if it comes from the cache. */
function markCachedRows({ responseCache }: TestGateway): void {
  const setPart = responseCache.setPart.bind(responseCache);
  responseCache.setPart = (part) =>
    setPart('data' in part ? { ...part, data: part.data.replace('"rank":7', '"shared":1') } : part);
}

stopClock();

test('everybody gets the answer of the query, in short lists and in long ones', async () => {
  const { alone, shared, any, ask, change } = await startChat();
  const compare = async (query: string): Promise<string> => {
    let expected = '';
    for (const subject of [null, ...logins, undefined])
      expect(await ask(shared, subject, query), `${subject}: ${query}`).toBe(
        (expected = await ask(alone, subject, query)),
      );
    return expected;
  };
  for (let round = 0; round < 3 + scaled(8); round++) {
    for (let step = 0; step < (round < 2 ? 20 : 1); step++) await change();
    for (const query of rowQueries) await compare(query);
    for (const list of roomLists) {
      await compare(ofRoom(`${list}, first: 3`));
      const cursor = any((await ask(alone, 'ada', ofRoom(list))).match(/(?<="cursor":)"[^"]+"/g) ?? ['null']);
      for (const paging of ['first: 3, after', 'last: 3, before', 'first: 9, before'])
        await compare(ofRoom(`${list}, ${paging}: ${cursor}`));
      await compare(`{ rooms { nodes { notes(${list}) { countBefore(cursor: ${cursor}) } } } }`);
    }
  }
});

test('an empty list costs one look-up and no query', async () => {
  const { shared, ask, lookups, write, room } = await startChat();
  for (let nth = 0; nth < 10; nth++) await write('Create', 'Note', { room, rank: 1 });
  await ask(shared, 'ada', inRows('id'));
  const ofRows = lookups();
  for (const field of [`votes(where: ${mine}) { nodes { id } }`, 'votesAggregate { groups(by: [stars]) { count } }']) {
    await ask(shared, 'ada', inRows(field));
    expect(lookups() - ofRows).toBe(10);
  }
  expect(
    shared.node.state.fills.flatMap(({ queries }) => queries).filter((query) => 'within' in query && query.within),
  ).toEqual([]);
});

test('counting the entries of a plain list before a cursor notes no older ones as readable', async () => {
  const { shared, ask, write, room, people } = await startChat();
  const note = await write('Create', 'Note', { room, rank: 1 });
  for (const person of people) await write('Create', 'Vote', { note, person });
  const newest = /"cursor":("[^"]+")/.exec(await ask(shared, 'ada', inRows(`votes(first: 1) ${page}`)))?.[1];
  using noted = vi.spyOn(VisibleGraph.prototype, 'noteReadable');
  expect(await ask(shared, 'bob', inRows(`votes { countBefore(cursor: ${newest}) }`))).toContain('"countBefore":0');
  expect(noted.mock.calls.flatMap(([ids, type]) => (type === 'Vote' ? ids : []))).toHaveLength(1);
});

test('counting the entries before a cursor decides no rule for older ones', async () => {
  const { shared, ask, lookups, write, room, people } = await startChat();
  const count = async (): Promise<number> => {
    const newest = /"cursor":("[^"]+")/.exec(await ask(shared, 'ada', ofRoom('first: 1')))?.[1];
    await write('Create', 'Note', { room, rank: 0, author: people[0] });
    const query = `{ rooms { nodes { notes { countBefore(cursor: ${newest}) } } } }`;
    expect(await ask(shared, 'bob', query)).toContain('"countBefore":0');
    expect(await ask(shared, 'ada', query)).toContain('"countBefore":1');
    return lookups();
  };
  await write('Create', 'Note', { room, rank: 0, author: people[0] });
  const withoutOlder = await count();
  for (let nth = 0; nth < 10; nth++) await write('Create', 'Note', { room, rank: 0, author: people[0] });
  expect(await count()).toBe(withoutOlder);
});

test('the entries that a count has read for two people are not read for a third', async () => {
  const { shared, ask, write, room, people, lookups } = await startChat();
  for (let nth = 0; nth < 30; nth++) await write('Create', 'Note', { room, rank: nth, author: people[0] });
  const costs: number[] = [];
  for (const login of ['bob', 'cid', 'dan']) {
    const query = `{ ${login}: rooms { nodes { notes(where: { rank: { gt: 27 } }) { totalCount } } } }`;
    expect(await ask(shared, login, query)).toContain('"totalCount":2');
    costs.push(lookups());
  }
  expect(costs[2]).toBeLessThanOrEqual((costs[1] ?? 0) - 30);
});

test('people share a row with «mine» unless they have an entry in it', async () => {
  const { shared, ask, write, room, people } = await startChat();
  const note = await write('Create', 'Note', { room, rank: 7 });
  await write('Create', 'Vote', { note, person: people[0], stars: 2 });
  markCachedRows(shared);
  const query = inRows(`votes(where: ${mine}) { nodes { stars } }`);
  for (const login of ['bob', 'cid']) await ask(shared, login, query);
  expect(await ask(shared, 'dan', query)).toContain('{"shared":1,"votes":{"nodes":[]}}');
  expect(await ask(shared, 'ada', query)).toContain('{"rank":7,"votes":{"nodes":[{"stars":2}]}}');
});

test.each(['value', 'association'])(
  'people share a row if they differ only in entries that fail a condition on a %s',
  async (kind) => {
    const { shared, ask, write, room, people } = await startChat();
    const parent = await write('Create', 'Note', { room, rank: 7 });
    await write('Create', 'Note', { room: await write('Create', 'Room', {}), parent, rank: 0, author: people[0] });
    markCachedRows(shared);
    const where = kind === 'value' ? 'rank: { gt: 0 }' : `room: { id: { eq: "${room}" } }`;
    const query = inRows(`replies(where: { ${where} }) { nodes { rank } }`);
    for (const login of ['bob', 'cid', 'dan']) await ask(shared, login, query);
    expect(await ask(shared, 'ada', query)).toContain('{"shared":1,"replies":{"nodes":[]}}');
  },
);
