// Goal: in an app with rules, a function inside a commit has the rights of its caller, and `graph.operator` has all.
// Method: the mutation `run` evaluates the expression that it is given.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { typesCommand } from '#server/command-line/check-command.ts';
import { Mailbox } from '#server/functions/mailbox.ts';
import { appWith, change, codeOf, setFunctionTimeLimit } from './app-with-functions.ts';

const schema = `
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
  email: String @unique @access(read: ["self"])
  credit: Int! @default(value: 5) @access(read: ["self"], write: [])
  notes: [Note!]! @association(type: "wrote", inverse: "by")
  noteCount: Int! @computed(count: "notes", includeHidden: true) @access(read: ["self"])
  clubs: [Club!]! @association(type: "memberof", inverse: "members")
}
type Club @entity(key: "slug") @access(read: ["members"], write: ["owner"]) {
  slug: String!
  owner: Person @association(type: "ownedby", inverse: "owns")
  members: [Person!]! @association(type: "members", inverse: "memberof")
    @access(add: ["target"], remove: ["target"]) @deny(add: ["owner"])
  banned: [Person!]! @association(type: "bans", inverse: "bannedfrom") @access(read: ["owner"])
  readers: [Person!]! @association(type: "readby", inverse: "reads") @access(read: ["target"])
  notes: [Note!]! @association(type: "holds", inverse: "in")
}
type Note @entity @access(read: ["club.members"], write: ["author"]) @access(read: ["everybody"], where: { isPublic: { eq: true } }) {
  text: String
  isPublic: Boolean @index
  author: Person! @association(type: "by", inverse: "wrote")
  club: Club! @association(type: "in", inverse: "holds", onDelete: CASCADE)
}
type Report @entity @access(create: ["everybody"]) { text: String! }
extend type Mutation { run(code: String!): String! @visitors }`;

const functions = `
export function run({ code }, graph) {
  const { me, operator } = graph;
  const [ada, bob, eve] = ['ada', 'bob', 'eve'].map((handle) => graph.person({ handle }));
  const club = operator.club({ slug: 'chess' })?.id;
  const codeOf = (act) => {
    try { act(); return 'done'; } catch (error) { if (!error.code) throw error; return error.code; }
  };
  return JSON.stringify(eval(code) ?? null);
}
export function Report(report, _, graph) {
  if (report.text === 'tell') throw new Error(graph.person({ handle: 'ada' }).email + graph.operator.club({ slug: 'chess' }).slug);
}`;

/** Ada owns a private club, Bob is a member, and Eve is banned. Ada has written a public note there, and then a private one. */
async function chessClub() {
  const { graph, folder } = await appWith(schema, functions, { memory: true, social: false });
  const runner =
    (client: Pick<typeof graph, 'mutate'>) =>
    async (code: string): Promise<unknown> =>
      JSON.parse((await change<{ run: string }>(client, '($code: String!) { run(code: $code) }', { code })).run);
  const [operator, as] = [runner(graph), (name: string | null) => runner(graph.as(name))];
  await operator(`['ada', 'bob', 'eve'].map((handle) => graph.createPerson({ handle, email: handle + '@' }))`);
  await operator(
    `graph.createClub({ slug: 'chess', owner: ada, members: [ada, bob], readers: [ada, bob], banned: [eve] })`,
  );
  await operator(`graph.createNote({ club, author: ada, text: 'public', isPublic: true })`);
  const secret = JSON.stringify(await operator(`graph.createNote({ club, author: ada, text: 'private' })`));
  const addNotes = async (hundreds: number): Promise<void> => {
    for (let left = hundreds; left > 0; left--)
      await operator('for (let n = 0; n < 100; n++) graph.createNote({ club, author: ada })');
  };
  return { operator, as, ada: as('ada'), bob: as('bob'), eve: as('eve'), secret, addNotes, folder };
}

beforeEach(() => setFunctionTimeLimit());

test('what the caller may not read does not exist', async () => {
  const { ada, bob, eve, as, operator, secret, folder } = await chessClub();
  const properties = `[ada.email, { ...ada }.credit, ada.noteCount, graph.person({ email: 'ada@' })?.handle]`;
  for (const who of [ada, operator]) expect(await who(properties)).toEqual(['ada@', 5, 2, 'ada']);
  expect(await bob(properties)).toEqual([null, null, null, null]);

  const entities = `[codeOf(() => graph.club(club)), graph.club({ slug: 'chess' })?.slug, ada.notes.count,
    ada.notes.first(1)[0].text, ada.notes.has(${secret}), codeOf(() => ada.notes.first(1)[0].club)]`;
  expect(await bob(entities)).toEqual(['done', 'chess', 2, 'private', true, 'done']);
  for (const who of [eve, as(null), as('new')])
    expect(await who(entities)).toEqual(['NOT_FOUND', null, 1, 'public', false, 'NOT_FOUND']);

  const edges = `const { banned, readers } = graph.club(club);
    [banned.count, banned.has(eve), readers.count, readers.first(9).map(({ handle }) => handle)]`;
  expect([await ada(edges), await bob(edges)]).toEqual([
    [1, true, 1, ['ada']],
    [0, false, 1, ['bob']],
  ]);

  await typesCommand({ schema: join(folder, 'instaface.graphql') });
  expect(readFileSync(join(folder, 'instaface.types.ts'), 'utf8')).toContain('readonly credit: number | null;');
});

test('graph.operator, its objects and triggers have all rights', async () => {
  const { eve } = await chessClub();
  expect(await eve('operator.club(club).notes.first(1)[0].author.email')).toBe('ada@');
  expect(await eve('operator.updatePerson({ id: ada, credit: 9 }).credit')).toBe(9);
  expect(await eve('codeOf(() => graph.club(operator.club(club)))')).toBe('NOT_FOUND');
  await expect(eve(`graph.createReport({ text: 'tell' })`)).rejects.toThrow('ada@chess');
});

test('an update with a copy keeps the properties that are hidden from the caller', async () => {
  const { eve } = await chessClub();
  expect(await eve('[ada.email === null, "email" in { ...ada }, "email" in { ...me }]')).toEqual([true, false, true]);
  expect(await eve('operator.updatePerson({ ...ada, credit: 9 }).email')).toBe('ada@');
  expect(await eve('operator.updatePerson(Object.assign({}, ada)).credit')).toBe(9);
  expect(await eve('operator.updatePerson({ ...ada, email: null }).email')).toBeNull();
});

test('a refused change leaves nothing, also if the function goes on', async () => {
  const { ada, bob, eve, as, operator, secret } = await chessClub();
  const state = `[ada.notes.count, ada.noteCount, bob.notes.count, bob.credit, bob.email, eve.clubs.count]`;
  const before = await operator(state);
  for (const [who, act, code] of [
    [eve, `deleteNote({ id: ${secret} })`, 'NOT_FOUND'],
    [eve, 'createNote({ club, author: me })', 'NOT_FOUND'],
    [bob, `deleteNote({ id: ${secret} })`, 'FORBIDDEN'],
    [bob, 'createNote({ club, author: ada })', 'FORBIDDEN'],
    [bob, `updatePerson({ id: me, email: 'new', credit: 9 })`, 'FORBIDDEN'],
    [ada, `updateNote({ id: ${secret}, author: bob })`, 'FORBIDDEN'],
    [bob, 'updateClub({ id: club, members: { connect: [eve] } })', 'FORBIDDEN'],
    [ada, 'updateClub({ id: club, members: { connect: [me] } })', 'FORBIDDEN'],
    [as(null), `createReport({ text: 'a' })`, 'FORBIDDEN'],
    [as('new'), `createReport({ text: 'a' })`, 'FORBIDDEN'],
  ] as const) {
    await expect(who(`graph.${act}`)).rejects.toMatchObject({
      code,
      message: expect.stringContaining('graph.operator'),
    });
    expect(await who(`codeOf(() => graph.${act})`)).toBe(code);
    expect(await operator(state)).toEqual(before);
  }
});

test('rights follow the changes of the function', async () => {
  const { bob, eve, as } = await chessClub();
  const join = 'operator.updateClub({ id: club, members: { connect: [me] } })';
  expect(
    await eve(`[ada.notes.count, (${join}, ada.notes.count), graph.createNote({ club, author: me }).club.slug]`),
  ).toEqual([1, 2, 'chess']);
  expect(
    await eve(`operator.updatePerson({ id: me, handle: 'eva' }); graph.updatePerson({ id: me, email: 'e' }).email`),
  ).toBe('e');
  expect(await as('new')(`graph.createPerson({ handle: 'new' }); graph.createReport({ text: 'a' }).type`)).toBe(
    'Report',
  );
  // Bob leaves, and takes back a note that he no longer sees.
  const leave = `const [note, held] = [graph.createNote({ club, author: me }), graph.club(club)];
    const left = graph.updateClub({ id: club, members: { disconnect: [me] } });
    [left.id === club, codeOf(() => left.slug), held.members.count, codeOf(() => graph.deleteNote({ id: note }))]`;
  expect(await bob(leave)).toEqual([true, 'NOT_FOUND', 0, 'done']);
});

test('a long list is counted and read under rules, and a large deletion counts as ended', async () => {
  const { ada, bob, eve, addNotes, secret } = await chessClub();
  await addNotes(3);
  expect(await eve('[ada.notes.count, ada.notes.first(1)[0].text]')).toEqual([1, 'public']);
  await addNotes(17);
  expect(await bob('[graph.club(club).notes.count, ada.notes.first(150).length]')).toEqual([2_002, 150]);
  expect(await eve('[ada.notes.count, ada.notes.first(5).map(({ text }) => text)]')).toEqual([1, ['public']]);
  expect(await codeOf(bob('graph.deleteClub({ id: club })'))).toBe('FORBIDDEN');
  const after = `graph.deleteClub({ id: club });
    [me.clubs.count, codeOf(() => graph.deleteNote({ id: ${secret} })), ...[me, bob].map((id) => codeOf(() => graph.updatePerson({ id, email: null })))]`;
  expect(await ada(after)).toEqual([0, 'NOT_FOUND', 'done', 'FORBIDDEN']);
});

test('reads that are answered ahead keep the rights of each request, and follow changes', async () => {
  const { bob } = await chessClub();
  const sent = vi.spyOn(Mailbox.prototype, 'send');
  onTestFinished(() => sent.mockRestore());
  const messagesFor = async (code: string, result: unknown): Promise<number> => {
    sent.mockClear();
    expect(await bob(code)).toEqual(result);
    return sent.mock.calls.length;
  };
  const banned = 'club(club).banned.has(eve)';
  const unguessed = await messagesFor(`operator.${banned}`, true);
  await vi.waitFor(async () => expect(await messagesFor(`operator.${banned}`, true)).toBe(unguessed - 2), {
    timeout: 20_000,
  });
  expect(await bob(`graph.${banned}`)).toBe(false);
  expect(await bob('[me.notes.count, me.notes.count]')).toEqual([0, 0]);
  expect(await bob('[me.notes.count, graph.createNote({ club, author: me }) && me.notes.count]')).toEqual([0, 1]);
});
