// Goal: `client.as` has the rights of one person, and no others. Method: a job in this process sends requests as people, and prints what it gets.
import { expect, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import type { Graph } from '#server/embedded/start.ts';
import { appWith, change } from './app-with-functions.ts';

const schema = `
extend schema @strict
type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
  handle: String!
  isBanned: Boolean! @default(value: false) @index @access(write: [])
}
type Note @entity @access(read: ["author"], write: ["author"]) {
  text: String!
  scan: PrivateFile
  author: Person! @association(onDelete: CASCADE)
}
extend type Mutation @deny(caller: { isBanned: { eq: true } }) {
  send(input: JSON!): Boolean @access(call: [])
  whoAmI: String @access(call: ["signedIn"])
}
extend type Query { countFor(name: String!): JSON @async @access(call: ["signedIn"]) }`;
const functions = `
import { mkdirSync } from 'node:fs';
export const send = ({ input }, graph) => graph.later(report, input);
export const whoAmI = (_, graph) => graph.me.handle;
export async function report({ requests, failsOnce }, client) {
  const isFirst = failsOnce && mkdirSync(import.meta.dirname + '/tried', { recursive: true }) !== undefined;
  const answers = [];
  for (const { name, text, readsScan } of isFirst ? requests.toReversed() : requests)
    try {
      const data = await client.as(name)[text.startsWith('mutation') ? 'mutate' : 'query'](text);
      answers.push(readsScan ? await (await client.readFile(data.note.scan)).text() : data);
    } catch (error) {
      answers.push(error.code ?? error.name);
    }
  if (isFirst) throw new Error('the first attempt fails');
  console.log('answers ' + JSON.stringify(answers));
}
export async function countFor({ name }, client) {
  const person = client.operator.as(name);
  const change = await person.mutate('mutation { whoAmI }').catch((error) => error.code);
  return { hasAs: 'as' in client, change, ...(await person.query('{ notes { totalCount } }')) };
}`;

interface Request {
  readonly name?: unknown;
  readonly text: string;
  readonly readsScan?: boolean;
}

async function start() {
  const { graph, lines } = await appWith(schema, functions, { memory: true, social: false, accounts: true, port: 0 });
  const reports = () => lines.flatMap((line) => /^answers (.*)/.exec(JSON.parse(line).msg)?.[1] ?? []);
  async function inJob(requests: readonly Request[], { failsOnce = false } = {}): Promise<unknown> {
    const { length } = reports();
    await change(graph, '($input: JSON!) { send(input: $input) }', { input: { requests, failsOnce } });
    await expect.poll(reports).toHaveLength(length + 1);
    return JSON.parse(reports().at(-1) ?? '');
  }
  const scan = await graph.sendFile(Buffer.from('scanned'), { private: true });
  const operations = [
    { createPerson: { handle: 'ada' } },
    { createPerson: { handle: 'bob' } },
    { createNote: { text: 'Hers', author: '#0', scan } },
  ];
  const batch = '($input: BatchInput!) { batch(input: $input) { ids } }';
  const made = await change<{ batch: { ids: [string, string, string] } }>(graph, batch, { input: { operations } });
  const [ada, bob, note] = made.batch.ids;
  return { graph, inJob, ada, bob, note, scan };
}

const count = '{ notes { totalCount } }';
const counted = (totalCount: number) => ({ notes: { totalCount } });
const create = (author: string, more = '') =>
  `mutation { createNote(input: { text: "New", author: "${author}" ${more} }) { note { text } } }`;
const created = { createNote: { note: { text: 'New' } } };

test('a job reads and writes with the rights of a person', async () => {
  const { ada, bob, inJob, note, scan } = await start();
  const cases: readonly (readonly [Request, unknown])[] = [
    [{ name: 'ada', text: count }, counted(1)],
    [{ name: 'bob', text: count }, counted(0)],
    [{ name: null, text: count }, counted(0)],
    [{ name: 'bob', text: '{ me { handle } }' }, { me: { handle: 'bob' } }],
    [{ name: 'ada', text: '{ notes(where: { author: { id: { isMe: true } } }) { totalCount } }' }, counted(1)],
    [{ name: 'bob', text: 'mutation { whoAmI }' }, { whoAmI: 'bob' }],
    [{ name: 'bob', text: 'mutation { send(input: 1) }' }, 'FORBIDDEN'],
    [{ name: 'bob', text: '{ jobs { totalCount } }' }, { jobs: { totalCount: 0 } }],
    [{ name: 'bob', text: create(ada) }, 'FORBIDDEN'],
    [{ name: 'bob', text: create(bob) }, created],
    [{ name: 'ada', text: `{ note(id: "${note}") { scan } }`, readsScan: true }, 'scanned'],
    [{ name: 'bob', text: `{ note(id: "${note}") { scan } }` }, { note: null }],
    [{ name: 'bob', text: create(bob, `scan: "${scan}"`) }, 'NOT_FOUND'],
    ...[undefined, '', { id: ada }, 'a'.repeat(8_000)].map((name) => [{ name, text: count }, 'TypeError'] as const),
  ];
  expect(await inJob(cases.map(([request]) => request))).toEqual(cases.map(([, answer]) => answer));
});

test('a ban and a deletion count at once', async () => {
  const { ada, bob, graph, inJob } = await start();
  await change(graph, `{ updatePerson(input: { id: "${ada}", isBanned: true }) { __typename } }`);
  await change(graph, `{ deletePerson(input: { id: "${bob}" }) { __typename } }`);
  const requests = ['ada', 'bob'].flatMap((name) => [count, 'mutation { whoAmI }'].map((text) => ({ name, text })));
  expect(await inJob(requests)).toEqual([counted(1), 'FORBIDDEN', counted(0), 'FORBIDDEN']);
});

test('each mutation of each person takes effect once, also if a retry has another order', async () => {
  const { ada, graph, inJob } = await start();
  const requests = [
    ...['ada', 'ada', 'bob'].map((name) => ({ name, text: create(ada) })),
    ...['ada', 'bob'].map((name) => ({ name, text: 'mutation { whoAmI }' })),
  ];
  const answers = [created, created, 'FORBIDDEN', { whoAmI: 'ada' }, { whoAmI: 'bob' }];
  expect(await inJob(requests, { failsOnce: true })).toEqual(answers);
  expect(await graph.query(count)).toEqual(counted(3));
});

test('an async query acts as a person only through its operator, and changes nothing', async () => {
  const { graph } = await start();
  expect(await graph.as('bob').query('{ countFor(name: "ada") }')).toEqual({
    countFor: { hasAs: false, change: 'FUNCTION_FAILED', ...counted(1) },
  });
});

test('a schema without people refuses a name', async () => {
  const { graph } = await appWith(
    'type Note @entity { text: String } extend type Query { count: Int @async }',
    `export const count = async (_, client) => client.operator.as('ada').query('${count}');`,
  );
  await expect(graph.query('{ count }')).rejects.toMatchObject({
    code: 'BAD_INPUT',
    message: expect.stringContaining('@subject'),
  });
});

test('a test sends a private file as a person, and only they can use it', async () => {
  const { ada, bob, graph } = await start();
  const scan = `scan: "${await graph.as('ada').sendFile(Buffer.from('hers'), { private: true })}"`;
  await expect(graph.as('bob').mutate(create(bob, scan))).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(await graph.as('ada').mutate(create(ada, scan))).toEqual(created);
  await change(graph, `{ updatePerson(input: { id: "${ada}", isBanned: true }) { __typename } }`);
  const sent = graph.as('ada').sendFile(Buffer.from('more'), { private: true });
  await expect(sent).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('a person with a session is the same as the one whom a job or a test names', async () => {
  const { ada, graph, inJob } = await start();
  const client = connect([graph.url]);
  const signUp =
    'mutation { signUp(input: { handle: "cy" }, password: "seven green kettles") { token person { id } } }';
  const { token, person } = (await client.mutate<{ signUp: { token: string; person: { id: string } } }>(signUp)).signUp;
  const cy = connect([graph.url], { token });
  const scanOf = async (sender: Pick<Graph, 'sendFile'>, text: string) =>
    `scan: "${await sender.sendFile(Buffer.from(text), { private: true })}"`;
  const [ofSession, ofName] = [await scanOf(cy, 'one'), await scanOf(graph.as('cy'), 'two')];
  const attach = (name: string, author: string) => inJob([{ name, text: create(author, ofSession) }]);
  expect(await cy.mutate(create(person.id, ofName))).toEqual(created);
  await expect(cy.mutate(create(person.id, await scanOf(graph.as('ada'), 'three')))).rejects.toMatchObject({
    code: 'NOT_FOUND',
  });
  expect([await attach('cy', person.id), await attach('ada', ada)]).toEqual([[created], ['NOT_FOUND']]);

  // What a session has sent does not pass on with the name.
  await change(graph, `{ updatePerson(input: { id: "${person.id}", handle: "di" }) { __typename } }`);
  await change(graph, `{ updatePerson(input: { id: "${ada}", handle: "cy" }) { __typename } }`);
  expect([await attach('di', person.id), await attach('cy', ada)]).toEqual([[created], ['NOT_FOUND']]);
});

test('a test that forgets the name does not act as an operator', async () => {
  const { graph } = await start();
  expect(() => Reflect.apply(graph.as.bind(graph), null, [undefined])).toThrow(TypeError);
});
