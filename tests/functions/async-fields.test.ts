// Goal: an async field answers with the rights of its caller, runs once for a request, and harms nobody if it fails. Method: functions that run the code they get.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'graphql';
import { expect, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { appWith, change, codeOf, newFolder } from './app-with-functions.ts';

const schema = `
  extend type User @subject @access(read: ["everybody"]) { isBanned: Boolean @index }
  type Note @entity @access(read: ["owner"], write: ["owner"]) { text: String, owner: User @association(type: "by") }
  enum Size { SMALL }
  type Receipt { id: Int, version: Int, at: DateTime, sizes: [Size], note: Note, notes: [Note!], more: [Either!] }
  union Either = Receipt | Note
  extend type Mutation @deny(caller: { isBanned: { eq: true } }) {
    run(code: String!, at: DateTime, idempotencyKey: ID): JSON @async @access(call: ["everybody"])
    receipt(code: String!): Receipt! @async @access(call: ["everybody"])
    draw(idempotencyKey: ID): Float! @access(call: ["everybody"])
  }
  extend type Query {
    look(code: String!): JSON @async @access(call: ["everybody"])
    open(code: String!): JSON @async @visitors
    appeal(code: String!): JSON @async @access(caller: { isBanned: { eq: true } })
    found(code: String!): [Receipt!]! @async @access(call: ["everybody"])
  }`;
const functions = `
  export async function run({ code, at }, client) {
    const create = 'mutation ($owner: ID!) { createNote(input: { text: "new", owner: $owner }) { note { id } } }';
    const note = async (as, owner) => (await as.execute(create, { owner })).createNote.note;
    const count = async (as) => (await as.execute('{ notes { totalCount } }')).notes.totalCount;
    const bob = async () => (await client.execute('{ user(handle: "bob") { id } }')).user.id;
    return eval('(async () => { ' + code + ' })()');
  }
  export { run as receipt, run as look, run as open, run as appeal, run as found };
  export const draw = () => Math.random();`;

async function app(env = {}) {
  const { graph, lines } = await appWith(schema, functions, { memory: true, port: 0, env });
  for (const input of ['handle: "ada"', 'handle: "bob", isBanned: true'])
    await change(graph, `{ createUser(input: { name: "N", ${input} }) { __typename } }`);
  const ada = graph.as('ada');
  const run = async (code: string, { as = ada, key = null as string | null } = {}) =>
    (
      await change<{ run: unknown }>(as, '($code: String!, $key: ID) { run(code: $code, idempotencyKey: $key) }', {
        code,
        key,
      })
    ).run;
  return { graph, lines, ada, run };
}

test('a result of any type is checked, and its entities are read with the rights of the caller', async () => {
  const { ada, graph, run } = await app();
  const fields = '{ at sizes note { text } notes { text } more { __typename ... on Receipt { id } } }';
  const receipt = (code: string) => change(ada, `($code: String!) { receipt(code: $code) ${fields} }`, { code });
  expect(
    await receipt(`const [own, other] = [await note(client, client.me), await note(client.operator, await bob())];
      return { at: new Date(0), sizes: ['SMALL', null], note: other, notes: [other, own.id], more: [own, { __typename: 'Receipt', id: 7 }] }`),
  ).toEqual({
    receipt: {
      at: '1970-01-01T00:00:00.000Z',
      sizes: ['SMALL', null],
      note: null,
      notes: [{ text: 'new' }],
      more: [{ __typename: 'Note' }, { __typename: 'Receipt', id: 7 }],
    },
  });
  for (const wrong of [
    'null',
    '"a"',
    '{ id: 0.5 }',
    '{ id: NaN }',
    '{ at: "noon" }',
    '{ sizes: ["BIG"] }',
    '{ note: client.me }',
    '{ more: [{}] }',
  ])
    expect(await codeOf(receipt(`return ${wrong}`)), wrong).toBe('FUNCTION_FAILED');
  expect(await run('return [await count(client), await count(client.operator)]')).toEqual([1, 2]);
  expect(await codeOf(run('await note(client, await bob())'))).toBe('FORBIDDEN');
  expect(
    await change(graph, '{ run(code: "return [at.getUTCFullYear(), client.me]", at: "2030-01-01T00:00:00Z") }'),
  ).toEqual({ run: [2030, null] });
  const tree = JSON.stringify(parse('{ notes { totalCount } }', { noLocation: true }));
  expect(await run(`return client.operator.execute(${tree})`)).toEqual({ notes: { totalCount: 2 } });
});

test('a retry runs the function again with the same key, and its mutations take effect once', async () => {
  const { ada, graph, run } = await app();
  const code = 'globalThis.runs = (globalThis.runs ?? 0) + 1; return [client.key, await note(client, client.me)]';
  const [first, second] = await Promise.all([run(code, { key: 'a' }), run(code, { key: 'a' })]);
  expect(second).toEqual(first);
  expect(await run('return [runs, await count(client)]')).toEqual([2, 1]);
  const others = [{ key: 'a' }, { key: 'b' }, { key: 'a', as: graph }, {}, {}];
  expect(new Set(await Promise.all(others.map((each) => run('return client.key', each)))).size).toBe(5);
  const draw = (key: string) => change(ada, `{ draw(idempotencyKey: "${key}") }`);
  const drawn = await draw('c');
  expect(await draw('c')).toEqual(drawn);
  expect(await draw('d')).not.toEqual(drawn);
});

test('a query runs its function once for each request, and is neither cached nor live', async () => {
  const { graph } = await app({ INSTAFACE_MEMORY_INDEXES: '0' });
  const found = `found(code: "return [{ id: 1, version: globalThis.runs = (globalThis.runs ?? 0) + 1 }]") { version note { id } }`;
  const client = connect([graph.url], { timeoutMs: 60_000 });
  for (let version = 1; version <= 4; version++) {
    // A query that has waited for the database is run again if it has errors.
    const { data, extensions } = await client.ask({
      query: `{ ${found} users(where: { isBanned: { eq: true } }) { totalCount } user(id: "none") { id } }`,
    });
    expect(data).toMatchObject({ found: [{ version }] });
    expect(extensions).not.toMatchObject({ instaface: { runs: 1 } });
  }
  const deferred = await fetch(`${graph.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', accept: 'multipart/mixed' },
    body: JSON.stringify({ query: `{ ${found} ... @defer { look(code: "return runs") } }` }),
  });
  expect(await deferred.text()).toMatch(/"version":5.*"incremental".*"look":5/s);
  await expect(graph.live(`{ ${found} }`).next()).rejects.toThrow('a live query cannot follow it');
  await expect(graph.query('{ look(code: "await note(client.operator, await bob())") }')).rejects.toThrow(
    'cannot execute a mutation',
  );
  expect(
    await codeOf(graph.query(`{ ${Array.from('abcdefghi', (alias) => `${alias}: look(code: "")`).join()} }`)),
  ).toBe('LIMIT_EXCEEDED');
});

test('visitors and banned people call only what is opened to them', async () => {
  const { ada, graph, run } = await app({ INSTAFACE_ACCOUNTS: '1', INSTAFACE_CLUSTER_SECRET: 'a secret of this test' });
  const visitor = connect([graph.url], { timeoutMs: 60_000 });
  await run('await note(client, client.me)');
  expect(await visitor.query('{ open(code: "return [client.me, await count(client)]") }')).toEqual({ open: [null, 0] });
  expect(await codeOf(visitor.query('{ look(code: "") }'))).toBe('FORBIDDEN');
  for (const as of [visitor, graph.as('bob')]) expect(await codeOf(run('', { as }))).toBe('FORBIDDEN');
  expect(await codeOf(ada.query('{ appeal(code: "") }'))).toBe('FORBIDDEN');
  expect(await codeOf(graph.as('bob').query('{ appeal(code: "") }'))).toBe('done');
});

test('the documents of a function need not be trusted ones', async () => {
  const [file, trusted] = [join(newFolder(), 'documents.json'), '{ look(code: "return count(client)") }'];
  writeFileSync(file, JSON.stringify({ trusted }));
  writeFileSync(`${file}.tokens`, 'operate a-token-of-this-test-0123456789', { mode: 0o600 });
  const { ada } = await app({
    INSTAFACE_TOKEN_FILE: `${file}.tokens`,
    INSTAFACE_TRUSTED_DOCUMENTS: file,
    INSTAFACE_DOCUMENTS: 'trusted',
  });
  expect(await codeOf(ada.query('{ notes { totalCount } }'))).toBe('FORBIDDEN');
  expect(await ada.query(trusted)).toEqual({ look: 0 });
});

test('a refusal reaches the caller, and a bug only the log', async () => {
  const { lines, run } = await app();
  await expect(run('throw Object.assign(new Error("no"), { reason: "SOLD_OUT" })')).rejects.toMatchObject({
    code: 'REFUSED',
    message: 'no',
    reason: 'SOLD_OUT',
  });
  for (const [code, logged] of [
    ['null.secret', 'secret'],
    ['process.getBuiltinModule("fs").readFileSync(process.argv[2] + ".none")', 'ENOENT'],
    ['return "x".repeat(2 ** 20)', 'more than 1048576 bytes'],
    ['process.kill(process.pid, "SIGKILL")', 'SIGKILL'],
  ] as const) {
    await expect(run(code)).rejects.toMatchObject({
      code: 'FUNCTION_FAILED',
      message: 'the function run has failed: the log of this node has the error',
    });
    expect(lines.join()).toContain(logged);
  }
  await expect(run(`await client.execute('{ look(code: "") }')`)).rejects.toThrow('call its function directly');
  await run('globalThis.kept = client');
  expect(await run('return count(kept.operator).catch(String)')).toContain('the call has ended');
});

test('one client cannot take all the room', async () => {
  const { graph, run } = await app({ INSTAFACE_CALLS_MAX: '4' });
  const other = { as: connect([graph.url], { timeoutMs: 60_000 }) };
  const waiting = run('await new Promise((done) => (globalThis.release = done))');
  await expect.poll(() => run('return typeof release', other), { timeout: 40_000 }).toBe('function');
  expect(await codeOf(run(''))).toBe('OVERLOADED');
  await run('release()', other);
  await waiting;
  expect(await run('return 1')).toBe(1);
});

test('the caller gets an answer even if the function blocks its process', async () => {
  const { run } = await app({ INSTAFACE_CALL_DEADLINE_MS: '100' });
  await expect(run('Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)')).rejects.toMatchObject({
    code: 'FUNCTION_FAILED',
    reason: 'TIMEOUT',
    isFinal: true,
  });
});

test.each([
  ['extend type Query { it: Int @async }', 'export function it() {}', 'exports no async function it'],
  ['extend type Mutation { it: Int }', 'export async function it() {}', 'mark the field with @async'],
  ['extend type Mutation { it: Int @async(live: true) }', '', 'only a query can be live'],
  ['type Door { all: Query } extend type Query { it: Door @async }', '', 'a function cannot return Query'],
])('a node does not start with %s', async (types, text, message) => {
  await expect(appWith(types, text)).rejects.toThrow(message);
});
