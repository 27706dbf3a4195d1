// Goal: a new handle is one that a mention can name, however it is written, and stored ones stay. Method: a whole node with accounts and functions.
import { expect, test } from 'vitest';
import { readDeclarations } from '#server/declarations/read-declarations.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { appWith, change, codeOf } from './app-with-functions.ts';

const schema = `extend schema @accounts
  extend type Mutation { invite(handle: String!): Boolean @access(call: []) }`;
const functions = `export const invite = ({ handle }, graph) => void graph.operator.createUser({ handle, name: 'x' });`;
const create = '($handle: String!) { made: createUser(input: { handle: $handle, name: "x" }) { user { id } } }';
const refusal = { code: 'BAD_INPUT', message: expect.stringContaining('so that a mention can name it') };

test('no way of writing takes a new handle that no mention can name', async () => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  const id = textAt(await change(graph, create, { handle: 'ada' }), 'made', 'user', 'id');
  const person = '{ handle: "@di", name: "Di" }';
  for (const mutation of [
    `createUser(input: ${person}) { __typename }`,
    `upsertUser(input: ${person}) { __typename }`,
    `updateUser(input: { id: "${id}", handle: "@di" }) { __typename }`,
    `updateUsers(input: { where: { handle: { eq: "ada" } }, set: { handle: "@di" } }) { count }`,
    `createEntity(input: { type: "User", properties: ${person} }) { __typename }`,
    `updateEntity(input: { id: "${id}", properties: ${person} }) { __typename }`,
    `batch(input: { operations: [{ createUser: ${person} }] }) { ids }`,
    `signUp(input: ${person}, password: "a long enough phrase") { name }`,
    'invite(handle: "@di")',
  ])
    await expect(change(graph, `{ ${mutation} }`), mutation).rejects.toMatchObject(refusal);
  const claimsImport = `{ batch(input: { operations: [{ createEntity: { type: "User", properties: ${person} } }], allowIncomplete: true }) { ids } }`;
  expect(await codeOf(change(graph.as('ada'), claimsImport))).not.toBe('done');
  expect(await graph.query('{ users { nodes { handle } } }')).toEqual({ users: { nodes: [{ handle: 'ada' }] } });
});

test('a handle is taken exactly if a search finds its mention', async () => {
  const { graph } = await appWith('extend schema @accounts', {});
  for (const handle of ['di.', '.di', 'a..b', 'di-', 'a@b.example', 'o’brien', '#di', 'a+b', '👍'])
    await expect(change(graph, create, { handle }), handle).rejects.toMatchObject({ ...refusal, field: 'handle' });
  for (const handle of ['ada.lovelace-2', '_', '42', 'José', '山田', 'می\u200cخواهم']) {
    const author = textAt(await change(graph, create, { handle }), 'made', 'user', 'id');
    await change(graph, `{ postStatus(input: { author: "${author}", text: "Hello, @${handle}." }) { __typename } }`);
    const found = await graph.query(`{ searchStatuses(text: "@${handle}") { nodes { author { handle } } } }`);
    expect(found).toEqual({ searchStatuses: { nodes: [{ author: { handle } }] } });
  }
});

test('an imported handle stays, and a form may send it back', async () => {
  const { graph } = await appWith('extend schema @accounts', {});
  const imported = '{ createEntity: { type: "User", properties: { handle: "@di", name: " " } } }';
  const id = textAt(
    await change(graph, `{ batch(input: { operations: [${imported}], allowIncomplete: true }) { ids } }`),
    'batch',
    'ids',
    0,
  );
  await change(graph, `{ updateUser(input: { id: "${id}", bio: "one" }) { __typename } }`);
  await change(graph, `{ updateUser(input: { id: "${id}", handle: "@di", name: " ", bio: "two" }) { __typename } }`);
  expect(await change(graph, '{ upsertUser(input: { handle: "@di", name: "Di" }) { user { id name bio } } }')).toEqual({
    upsertUser: { user: { id, name: 'Di', bio: 'two' } },
  });
  await expect(
    change(graph, `{ updateUser(input: { id: "${id}", handle: "@do" }) { __typename } }`),
  ).rejects.toMatchObject(refusal);
});

test.each([
  [
    'ada@example.org',
    `extend schema @accounts @noSocial
     type User @entity(key: "handle") @subject(isEmail: true) @access(read: ["self"]) {
       handle: String! @constraint(mentionable: true)
       name: String
     }`,
  ],
  [
    'issuer|4711',
    'extend type User @subject @access(read: ["everybody"]) extend type Status @access(read: ["everybody"])',
  ],
])('people do not choose the subject %s, so it is taken', async (handle, schema) => {
  const { graph } = await appWith(schema, {});
  expect(await codeOf(change(graph, create, { handle }))).toBe('done');
});

test('the types of an app can ask for the same, which leaves their digest as it is', async () => {
  const declare = (more: string) => `extend schema @noSocial type Member @entity { nick: String ${more} }`;
  const text = declare('@constraint(notBlank: true, mentionable: true)');
  const { graph } = await appWith(text, {});
  const codeFor = (nick: string) =>
    codeOf(change(graph, `{ createMember(input: { nick: "${nick}" }) { __typename } }`));
  expect(await Promise.all(['', 'a b', 'ab'].map(codeFor))).toEqual(['BAD_INPUT', 'BAD_INPUT', 'done']);
  const digestOf = (text: string) => readDeclarations({ text }).declarations.digest;
  expect(digestOf(text)).toBe(digestOf(declare('')));
});

test.each([
  'type Note @entity { size: Int @constraint(notBlank: true) }',
  'type Note @entity { tags: [String!] @constraint(mentionable: true) }',
  'type Note @entity { other: Note @constraint(notBlank: true) }',
  'type Link { why: String @constraint(notBlank: true) } type Note @entity { others: [Note!]! @association(properties: "Link") }',
])('`%s` is refused', (text) => {
  expect(() => readDeclarations({ text })).toThrow(/schema:1: .*are for a single String of an entity/);
});
