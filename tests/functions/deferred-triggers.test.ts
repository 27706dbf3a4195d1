// Goal: a deletion succeeds however much its triggers write and however long they take, and each takes effect once.
import { expect, test } from 'vitest';
import type { Graph, StartOptions } from '#server/embedded/start.ts';
import { appWith, change, codeOf, newFolder } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Person @entity(key: "name", plural: "people") @subject @access(read: ["everybody"], write: ["everybody"]) { name: String! }
type Room @entity(key: "name") @access(read: ["everybody"], write: ["everybody"]) {
  name: String!
  messages: [Message!]! @association(type: "has", inverse: "in")
}
type Message @entity @access(read: ["everybody"], write: ["everybody"]) {
  code: String @index
  author: Person! @association(type: "by", inverse: "wrote", onDelete: CASCADE)
  room: Room! @association(type: "in", inverse: "has", onDelete: CASCADE)
}
type Tally @entity(key: "name", plural: "tallies") @access(read: ["everybody"]) { name: String! lost: Int! note: String }`;

const functions = `
const far = { at: new Date('9000-01-01') };
export async function tell() {}
const work = (ms) => { for (const end = performance.now() + ms; performance.now() < end; ); };
export function Message(now, before, graph) {
  if (now !== null) return;
  const tally = graph.tally({ name: 'all' });
  const note = [before.author.name, before.room.name, graph.me?.name, graph.room({ name: 'hall' })?.messages.count].join();
  graph.operator.updateTally({ id: tally, lost: tally.lost + 1, note });
  eval(before.code);
}`;

async function batch(graph: Graph, operations: readonly object[]): Promise<string[]> {
  const input = { operations, skipFunctions: true };
  const document = '($input: BatchInput!) { batch(input: $input) { ids } }';
  return (await change<{ batch: { ids: string[] } }>(graph, document, { input })).batch.ids;
}

/** Ada has written so many messages in the hall, and Bob one. The trigger of each of hers ends with the code. */
async function chat(count: number, code: string, options: StartOptions = { memory: true }) {
  const env = { INSTAFACE_MUTATION_DEADLINE_MS: '60000' };
  const { graph, lines } = await appWith(schema, functions, { env, ...options, social: false, logLevel: 'warn' });
  const [ada = '', bob = '', room = ''] = await batch(graph, [
    { createPerson: { name: 'ada' } },
    { createPerson: { name: 'bob' } },
    { createRoom: { name: 'hall' } },
    { createTally: { name: 'all', lost: 0 } },
  ]);
  const write = (author: string, length: number, own: string) =>
    batch(
      graph,
      Array.from({ length }, () => ({ createMessage: { author, room, code: own } })),
    );
  await write(bob, 1, 'null');
  await write(ada, count, code);
  const remove = (type: string, id: string) =>
    codeOf(change(graph.as('bob'), `{ delete${type}(input: { id: "${id}" }) { deletedId } }`));
  return { graph, lines, ada, bob, room, remove, write };
}

async function tallyOf(graph: Graph): Promise<{ lost: number; note: string }> {
  return (await graph.query<{ tally: { lost: number; note: string } }>('{ tally(name: "all") { lost note } }')).tally;
}

const patience = { timeout: 40_000 };
const untilBegun = (graph: Graph) => expect.poll(async () => (await tallyOf(graph)).lost, patience).toBeGreaterThan(0);

test.each([
  ['many triggers write', 300, ''],
  ['the triggers of a small deletion are slow', 40, 'work(10)'],
  ['triggers create more than one commit can', 20, 'for (let nth = 0; nth < 210; nth++) graph.later(tell, nth, far)'],
])('a person is deleted if %s', async (_, count, code) => {
  const { graph, ada, remove } = await chat(count, code);
  expect(await remove('Person', ada)).toBe('done');
  expect(await tallyOf(graph)).toEqual({ lost: count, note: 'ada,hall,bob,1' });
});

test('a deletion with conditions defers the triggers of the entities that it names', async () => {
  const { graph } = await chat(40, 'work(10)');
  const removal = '{ deleteMessages(input: { where: { code: { eq: "work(10)" } } }) { count } }';
  expect(await change(graph.as('ada'), removal)).toEqual({ deleteMessages: { count: 40 } });
  expect(await tallyOf(graph)).toEqual({ lost: 40, note: 'ada,hall,ada,1' });
});

test('any trigger can refuse before the first commit, and one that fails later is logged and changes nothing', async () => {
  const { graph, lines, ada, remove, write } = await chat(
    1,
    'if (graph.person({ name: "cyd" }) === null) throw new Error("no")',
  );
  await write(ada, 60, 'work(10); if (tally.lost === 50) throw new Error("too many")');
  expect([await remove('Person', ada), (await tallyOf(graph)).lost]).toEqual(['REFUSED', 0]);
  await batch(graph, [{ createPerson: { name: 'cyd' } }]);
  expect([await remove('Person', ada), (await tallyOf(graph)).lost]).toEqual(['done', 51]);
  expect(lines.join()).toContain('has changed nothing: too many');
});

test('a second deletion of the same messages neither repeats nor loses a trigger', async () => {
  const { graph, ada, room, remove } = await chat(120, 'work(5)');
  const first = remove('Person', ada);
  await untilBegun(graph);
  expect([await remove('Room', room), await first, (await tallyOf(graph)).lost]).toEqual(['done', 'done', 121]);
});

test('a deferred trigger can begin a large deletion, whose triggers read the same list', async () => {
  const { graph, ada, bob, remove, write } = await chat(260, '');
  await write(bob, 260, '');
  await write(ada, 1, 'graph.operator.deletePerson({ id: graph.me })');
  expect(await remove('Person', ada)).toBe('done');
  await expect.poll(() => tallyOf(graph), patience).toMatchObject({ lost: 522 });
});

test('the next leader goes on where the last one has stopped, for the same caller', async () => {
  const data = newFolder();
  const env = { INSTAFACE_MUTATION_DEADLINE_MS: '2500' };
  const { graph: first, ada, remove } = await chat(120, 'work(30)', { data, env });
  void remove('Person', ada);
  await untilBegun(first);
  expect((await tallyOf(first)).lost).toBeLessThan(120);
  await first.stop();
  const { graph } = await appWith(schema, functions, { data, social: false, env: { INSTAFACE_PRELOAD_PERCENT: '0' } });
  await expect
    .poll(() => graph.query('{ room(name: "hall") { messages { totalCount } } }'), patience)
    .toEqual({ room: { messages: { totalCount: 1 } } });
  await expect.poll(() => tallyOf(graph), patience).toEqual({ lost: 120, note: 'ada,hall,bob,1' });
});
