// Goal: a trigger runs for exactly the changes that it names, and a wrong name stops the start.
import { expect, test } from 'vitest';
import { appWith, change, countOnlyProcessorTime } from './app-with-functions.ts';

const schema = `
type Person @entity { name: String }
type Room @entity @was(name: "Hall") {
  title: String @was(name: "heading")
  topic: String
  size: Int! @computed(count: "notes")
  notes: [Note!]! @association(type: "has", inverse: "in") @was(name: "holds")
}
type Note @entity {
  author: Person! @association(type: "by", inverse: "wrote", onDelete: CASCADE)
  room: Room @association(type: "in", inverse: "has")
}
type Run @entity { of: String }`;

async function appOf(triggers: Readonly<Record<string, unknown>>, { code = '', social = false } = {}) {
  countOnlyProcessorTime();
  const functions = Object.keys(triggers).map(
    (type) => `export function ${type}(now, before, { operator }) { operator.createRun({}); ${code} }`,
  );
  const file = `export const triggers = ${JSON.stringify(triggers)};\n${functions.join('\n')}`;
  const env = { INSTAFACE_MUTATION_DEADLINE_MS: '60000' };
  const { graph } = await appWith(schema, file, { memory: true, social, accounts: social, env });
  const batch = async (...operations: readonly object[]) => {
    const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
    return (await change<{ batch: { ids: string[] } }>(graph, document, { input: { operations } })).batch.ids;
  };
  const count = async (list: string) =>
    (await graph.query<{ it: { totalCount: number } }>(`{ it: ${list} { totalCount } }`)).it.totalCount;
  /** So many that the deletion of their author is a large one. */
  const addNotes = (author: unknown, room: unknown) =>
    batch(...Array.from({ length: 300 }, () => ({ createNote: { author, room } })));
  return { batch, count, addNotes };
}

const patience = { timeout: 40_000 };

test.each([
  [{ create: true }, ['create']],
  [{ create: true, update: [] }, ['create']],
  [{ delete: true }, ['delete']],
  [{ update: true }, ['title', 'topic', 'notes', 'loss']],
  [{ update: ['title'] }, ['title']],
  [{ update: ['notes'] }, ['notes', 'loss']],
  [{ update: ['size', 'topic'] }, ['topic', 'notes', 'loss']],
])('a trigger with %j runs for %j', async (Room, expected) => {
  const { addNotes, batch, count } = await appOf({ Room });
  const ran: string[] = [];
  const note = async (name: string) => {
    for (const runs = await count('runs'); ran.length < runs;) ran.push(name);
  };
  const [id, author] = await batch({ createRoom: { title: 'a' } }, { createPerson: {} });
  await note('create');
  await batch({ updateRoom: { id, title: 'b' } });
  await note('title');
  await batch({ updateRoom: { id, title: 'b', topic: 'c' } });
  await note('topic');
  await addNotes(author, id);
  await note('notes');
  await batch({ deletePerson: { id: author } });
  await expect.poll(() => count('notes'), patience).toBe(0);
  await note('loss');
  await batch({ deleteRoom: { id } });
  await note('delete');
  expect(ran).toEqual(expected);
});

test.each([
  [{ delete: true }, 300],
  [{ update: true }, 0],
])('a large cascade runs a trigger with %j %i times', async (Note, runs) => {
  const { addNotes, batch, count } = await appOf({ Note });
  const [room, author] = await batch({ createRoom: {} }, { createPerson: {} });
  await addNotes(author, room);
  await batch({ deletePerson: { id: author } });
  await expect.poll(async () => [await count('notes'), await count('runs')], patience).toEqual([0, runs]);
});

test('a trigger does not run again for its own change of another field', async () => {
  const code = `operator.updateRoom({ id: now, topic: now.topic + '!' })`;
  const { batch, count } = await appOf({ Room: { create: true, update: ['title'] } }, { code });
  const [id] = await batch({ createRoom: {} });
  await batch({ updateRoom: { id, title: 'a' } });
  expect(await count('runs')).toBe(2);
});

test('the names also hold for a type that a module watches', async () => {
  const { batch, count } = await appOf({ Status: { delete: true } }, { social: true });
  const [, id] = await batch(
    { createUser: { handle: 'ada', name: 'Ada' } },
    { createStatus: { text: 'a', author: '#0' } },
  );
  await batch({ deleteStatus: { id } });
  expect(await count('runs')).toBe(1);
});

test.each([
  ['{ Rom: { create: true } }', 'Rom, which is no entity type'],
  ['{ Hall: { create: true } }', 'Hall, which is now called Room'],
  ['{ Note: { create: true } }', 'exports no such trigger'],
  ['{ Room: { update: ["heading"] } }', 'heading, which is now called title'],
  ['{ Room: { update: ["id"] } }', 'id, which is no property or association of Room'],
  ['{ Room: { create: true, remove: true } }', 'triggers.Room must name some changes'],
  ['{ Room: ["create"] }', 'triggers.Room must name some changes'],
  ['{ Room: { update: [] } }', 'triggers.Room must name some changes'],
  ['{ Room: {} }', 'triggers.Room must name some changes'],
])('%s is refused', async (table, message) => {
  const file = `export const triggers = ${table}; export function Room() {}`;
  const starting = appWith(schema, file, { memory: true, social: false });
  await expect(starting).rejects.toThrow(message);
  await expect(starting).rejects.toThrow(/^instaface\.functions\.\w+: /);
});
