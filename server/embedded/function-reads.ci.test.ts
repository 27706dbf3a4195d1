// Goal: a function asks for rights, finds entities by combinations, and filters lists, all with its changes so far.
// Method: the mutation `run` evaluates the expression that it is given.
import { expect, test } from 'vitest';
import { appWith, change, inTime } from './testing/app-with-functions.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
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
  author: Person @association(type: "by", inverse: "wrote")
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
async function chessClub(head = 'extend schema @strict') {
  const { graph } = await appWith(head + schema, functions, { memory: true, social: false });
  const runner =
    (client: Pick<typeof graph, 'mutate'>) =>
    async (code: string): Promise<unknown> =>
      JSON.parse(
        (await inTime(() => change<{ run: string }>(client, '($code: String!) { run(code: $code) }', { code }))).run,
      );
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
