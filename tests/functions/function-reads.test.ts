// Goal: a function asks for rights, finds entities by combinations, and filters lists, all with its changes so far.
// Method: the mutation `run` evaluates the expression that it is given.
import { beforeEach, expect, test, vi } from 'vitest';
import { appWith, change, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
  notes: [Note!]! @association(type: "wrote", inverse: "by")
}
type Club @entity(key: "slug") @access(read: ["members"], write: ["owner"]) {
  slug: String!
  owner: Person @association(type: "ownedby", inverse: "owns")
  members: [Person!]! @association(type: "members", inverse: "memberof") @access(add: ["owner"], remove: ["target"])
  notes: [Note!]! @association(type: "holds", inverse: "in")
}
enum Mood { GOOD BAD }
type Note @entity @unique(fields: ["club", "number"]) @unique(fields: ["author", "day", "pin"])
  @access(read: ["club.members"], create: ["club.members"], update: ["author"], delete: ["author", "club.owner"]) {
  number: Int! @index @access(write: [])
  pin: Int @index @access(read: ["author"])
  day: DateTime @index
  mood: Mood @index
  text: String @index
  author: Person @association(type: "by", inverse: "wrote", onDelete: CASCADE)
  club: Club! @association(type: "in", inverse: "holds", onDelete: CASCADE)
  fans: [Person!]! @association(type: "likedby", inverse: "likes")
  fanCount: Int! @computed(count: "fans", includeHidden: true) @index
}
extend type Mutation { run(code: String!): String! @visitors }`;

const functions = `
export function run({ code }, graph) {
  const { me, operator } = graph;
  const [ada, bob, eve] = ['ada', 'bob', 'eve'].map((handle) => graph.person({ handle }));
  const club = operator.club({ slug: 'chess' })?.id;
  const note = (number) => operator.note({ club, number });
  const numbers = (list, length = 9) => list.first(length).map(({ number }) => number);
  const codeOf = (act) => {
    try { return act(); } catch (error) { if (!error.code) throw error; return error.code; }
  };
  return JSON.stringify(eval(code) ?? null);
}
export function Note(note, before, graph) {
  if (note?.text !== 'tell') return;
  const readers = ['bob', 'eve'].filter((handle) => graph.may('read', note, { person: graph.person({ handle }) }));
  const counts = [note, before].map(({ club }) => club.notes.where({ text: { eq: 'tell' } }).count);
  throw new Error([readers, graph.may('delete', note), graph.note({ club: note.club, number: 2 }).text, counts].join());
}`;

/** Ada owns a private club, and Bob is a member. Ada has written note 1, and Bob note 2. */
async function chessClub(head = 'extend schema @strict', env: Record<string, string> = {}) {
  const { graph } = await appWith(head + schema, functions, { memory: true, social: false, env });
  const runner =
    (client: Pick<typeof graph, 'mutate'>) =>
    async (code: string): Promise<unknown> =>
      JSON.parse((await change<{ run: string }>(client, '($code: String!) { run(code: $code) }', { code })).run);
  const [operator, as] = [runner(graph), (name: string | null) => runner(graph.as(name))];
  await operator(`['ada', 'bob', 'eve'].map((handle) => graph.createPerson({ handle }))`);
  await operator(`graph.createClub({ slug: 'chess', owner: ada, members: [ada, bob] })`);
  await operator(
    `[ada, bob].map((author, n) => graph.createNote({ club, author, number: n + 1, pin: 7, day: new Date(0) }))`,
  );
  return { graph, operator, as, ada: as('ada'), bob: as('bob'), eve: as('eve') };
}

const rights = (of: string): string => `[
  ...['read', 'update', 'delete'].map((right) => graph.operator.may(right, note(2)${of})),
  operator.may('createNote', { club }${of}),
  operator.may('createNote', { club, number: 9 }${of}),
  operator.may('updateClub', { id: club, members: { connect: [eve] } }${of}),
  operator.may('updateClub', { id: club, members: { disconnect: [bob] } }${of}),
].map(Number).join('')`;

beforeEach(() => setFunctionTimeLimit());

test.each(['extend schema @strict', ''])('may tells the rights of the caller and of others: %s', async (head) => {
  const { as, eve, operator } = await chessClub(head);
  for (const [name, expected] of [
    ['ada', '1011010'],
    ['bob', '1111001'],
    ['eve', '0000000'],
    [null, '0000000'],
  ] as const) {
    expect(await as(name)(rights(''))).toBe(expected);
    expect(await eve(rights(`, { person: ${name} }`))).toBe(expected);
  }
  expect(await operator(rights(''))).toBe('1111111');
  expect(await operator('[graph.club(club).notes.count, graph.club(club).members.count]')).toEqual([2, 2]);
});

test('may sees the changes so far, and fails closed', async () => {
  const { ada, eve } = await chessClub();
  const joins = `operator.updateClub({ id: club, members: { connect: [me] } })`;
  expect(await eve(`[graph.may('read', club), !!${joins}, graph.may('read', club)]`)).toEqual([false, true, true]);
  const mistakes = `[
    () => graph.may('read', club, { person: bob }),
    () => operator.may('read', club, { person: undefined }),
    () => operator.may('read', club, bob),
    () => operator.may('read', club, { person: club }),
    () => graph.may('write', club),
    () => graph.may('read', null),
    () => graph.may('createNote', { club, txet: '' }),
  ].map(codeOf)`;
  expect(await ada(mistakes)).toEqual(['FORBIDDEN', ...Array.from({ length: 6 }, () => 'BAD_INPUT')]);
  const gone = `const one = note(1); graph.deleteNote({ id: one }); operator.deletePerson({ id: bob });
    [graph.may('read', one), graph.may('updateNote', { id: one }), operator.may('read', ada, { person: bob })]`;
  expect(await ada(gone)).toEqual([false, false, false]);
});

test('a unique combination finds its entity, with the changes so far', async () => {
  const { operator } = await chessClub();
  const changed = `graph.updateNote({ id: note(1), number: 5, text: 'moved' }); graph.createNote({ club, number: 1, text: 'new' });
    graph.deleteNote({ id: note(2) }); [1, 2, 5, null].map((number) => note(number)?.text)`;
  expect(await operator(changed)).toEqual(['new', null, 'moved', null]);
  expect(await operator(`graph.note({ pin: 7, day: '1970-01-01T01:00:00+01:00', author: ada }).number`)).toBe(5);
  const mistakes = `[{ club }, { club, number: '1' }, { club: ada, number: 1 }, { club, number: 1, pin: 7 }]`;
  expect(new Set([await operator(`${mistakes}.map((by) => codeOf(() => graph.note(by)))`)].flat())).toEqual(
    new Set(['BAD_INPUT']),
  );
});

test('a combination finds nothing if the entity or a part is hidden', async () => {
  const { ada, bob, eve } = await chessClub();
  const found = `[{ club, number: 1 }, { author: ada, day: new Date(0), pin: 7 }].map((by) => graph.note(by)?.number)`;
  expect([await ada(found), await bob(found), await eve(found)]).toEqual([
    [1, 1],
    [1, null],
    [null, null],
  ]);
});

test('a list takes conditions and orders, with the changes so far', async () => {
  const { operator, bob, ada } = await chessClub();
  const read = `graph.createNote({ club, number: 3, mood: 'BAD', fans: [ada, eve], day: new Date(5) });
    graph.updateNote({ id: note(1), mood: 'GOOD', fans: { connect: [eve] } });
    const { notes } = graph.club(club);
    [
      notes.where({ mood: { in: ['GOOD', 'BAD'] } }),
      notes.where({ mood: { in: ['GOOD', 'BAD'] } }).where({ day: { lt: new Date(5) } }),
      notes.where({ fans: { some: { id: { eq: eve } } } }).orderBy({ number: 'ASC' }),
      notes.orderBy({ fanCount: 'DESC' }),
      notes.orderBy({ mood: 'ASC_NULLS_LAST' }),
      notes.orderBy({ day: 'ASC' }),
      notes.orderBy({ day: 'ASC' }).thenBy({ number: 'DESC' }),
      notes.where({}),
    ].map((list) => list.count + ':' + numbers(list).join(''))`;
  expect(await operator(read)).toEqual(['2:31', '1:1', '2:13', '3:312', '3:132', '3:123', '3:213', '3:321']);
  expect(await bob('numbers(graph.club(club).notes.where({ author: { id: { isMe: true } } }))')).toEqual([2]);
  await expect(ada(`graph.updateNote({ id: note(1), text: 'tell' })`)).rejects.toThrow(/^bob,true,,1,0$/);
});

test('a condition or an order tells nothing of a hidden value', async () => {
  const { bob, operator } = await chessClub();
  const read = `const { notes } = graph.club(club);
    [notes.where({ pin: { eq: 7 } }), notes.where({ not: { pin: { eq: 8 } } }), notes.orderBy({ pin: 'ASC' })]
      .map((list) => list.count + ':' + numbers(list).join(''))`;
  expect([await bob(read), await operator(read)]).toEqual([
    ['1:2', '1:2', '1:2'],
    ['2:21', '2:21', '2:12'],
  ]);
  const authors = `graph.club(club).members.where({ id: { in: [ada, eve, ada] } }).count`;
  expect(await bob(authors)).toBe(1);
});

test('a wrong condition or order is refused', async () => {
  const { operator } = await chessClub();
  const mistakes = `const { notes } = graph.club(club); [...new Set([
    ...[{ nubmer: {} }, { number: 1 }, { number: { eq: '1' } }, { number: { lt: null } }, { mood: { eq: 'FINE' } }, { day: { gt: 'soon' } },
      { id: { eq: ada } }, { and: [null] }, 7, Array.from({ length: 900 }).reduce((not) => ({ not }), {})].map((filter) => () => notes.where(filter).count),
    ...[{ number: 'UP' }, { number: 'ASC', day: 'ASC' }, { club: 'ASC' }].map((order) => () => notes.orderBy(order).first(1)),
  ].map(codeOf))]`;
  expect(await operator(mistakes)).toEqual(['BAD_INPUT']);
});

/** The notes 3 to 2,502 follow the first two. Each hundredth is bad, and Eve has written those up to 400. */
async function longList(env: Record<string, string> = {}) {
  const club = await chessClub(undefined, env);
  for (let start = 3; start < 2_503; start += 100)
    await club.operator(`for (let number = ${start}; number < ${start + 100}; number++)
      graph.createNote({ club, number, mood: number % 100 === 0 ? 'BAD' : 'GOOD', author: number <= 400 ? eve : null })`);
  return club;
}

const bad = `graph.club(club).notes.where({ mood: { eq: 'BAD' } })`;

test('an index answers for a long list, together with the changes that it does not know yet', async () => {
  const { bob, operator } = await longList();
  const sorted = `${bad}.orderBy({ number: 'ASC' })`;
  expect(await bob(`[${bad}.count, numbers(${sorted}, 2), numbers(${bad}, 2)]`)).toEqual([
    25,
    [100, 200],
    [2_500, 2_400],
  ]);
  // They are looked up beforehand, since a function has little time.
  const ids = await operator(`Array.from({ length: 70 }, (_, nth) => note(250 + nth).id)`);
  const changed = `graph.deleteNote({ id: note(100) }); graph.updateNote({ id: note(200), number: 9000 });
    ${JSON.stringify(ids)}.forEach((id, nth) => graph.updateNote({ id, mood: 250 + nth === 300 ? 'GOOD' : 'BAD' }));
    graph.createNote({ club, number: 0, mood: 'BAD' }); [${bad}.count, numbers(${sorted}, 3)]`;
  expect(await operator(changed)).toEqual([93, [0, 250, 251]]);
  expect(await operator(`numbers(graph.club(club).notes.orderBy({ number: 'DESC' }), 250).slice(-2)`)).toEqual([
    2_255, 2_254,
  ]);
  // These meet in batches and entries in flight. Each takes another note.
  const take = `const [{ id, number }] = ${sorted}.first(1); graph.updateNote({ id, mood: 'GOOD' }); number + ':' + ${bad}.count`;
  const taken = await Promise.all(Array.from({ length: 40 }, () => operator(take)));
  expect(new Set(taken)).toEqual(new Set(Array.from({ length: 40 }, (_, nth) => `${nth && 249 + nth}:${92 - nth}`)));
  expect(await bob(`codeOf(() => graph.club(club).notes.where({ pin: { eq: 7 } }).count)`)).toBe('LIMIT_EXCEEDED');
});

test('a long list has lost what a large deletion takes, from its first commit on', async () => {
  const { operator } = await longList();
  const read = `[${bad}.count, numbers(${bad}.orderBy({ number: 'ASC' }), 2)]`;
  const deletion = operator(`graph.deletePerson({ id: eve }); ${read}`);
  // The first read that misses Eve comes while her notes are still being deleted, or soon after.
  const later = await vi.waitUntil(() => operator(`eve === null ? ${read} : null`), { timeout: 30_000, interval: 1 });
  expect(await deletion).toEqual([21, [500, 600]]);
  expect(later).toEqual([21, [500, 600]]);
});

test('a condition on a computed property counts a large deletion as ended', async () => {
  const { operator } = await longList();
  await operator(`graph.updateNote({ id: note(2), fans: { connect: [eve] } })`);
  const read = `graph.deletePerson({ id: eve }); graph.person(bob).notes.where({ fanCount: { eq: 0 } }).count`;
  expect(await operator(read)).toBe(1);
});

test('without an index, a long list is refused unless its head has the answer', async () => {
  const { bob } = await longList({ INSTAFACE_MEMORY_INDEXES: '0' });
  const reads = `[() => numbers(${bad}, 2), () => numbers(${bad}, 25), () => ${bad}.count, () => numbers(${bad}.orderBy({ day: 'ASC' }))]`;
  expect(await bob(`${reads}.map(codeOf)`)).toEqual([
    [2_500, 2_400],
    'LIMIT_EXCEEDED',
    'LIMIT_EXCEEDED',
    'LIMIT_EXCEEDED',
  ]);
});
