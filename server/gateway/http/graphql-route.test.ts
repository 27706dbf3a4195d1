/** Goal: every request gets the status, the type and the code that GraphQL over HTTP specifies, and is executed once. */
import { createHash } from 'node:crypto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveGateway, type Answer, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

function send(body: string, headers: Record<string, string> = {}): Promise<Answer> {
  const type = { 'content-type': 'application/json' };
  return gateway.fetch('/graphql', { method: 'POST', headers: { ...type, ...headers }, body });
}

function hashOf(query: string): object {
  return { persistedQuery: { version: 1, sha256Hash: createHash('sha256').update(query).digest('hex') } };
}

type Outcome = readonly [code: string | undefined, status: number, statusAsJson: number];
const fine: Outcome = [undefined, 200, 200];
/** The request cannot be understood. */
const wrongRequest: Outcome = ['BAD_INPUT', 400, 400];
/** The document cannot be executed. Older clients, which take application/json, read the errors only with the status 200. */
const wrongDocument: Outcome = ['BAD_INPUT', 400, 200];

const query = '{ __typename }';
const two = 'query A($h: String) { user(handle: $h) { id } } query B { __typename }';
test.each<readonly [what: string, body: object | string, outcome: Outcome]>([
  ['a query', { query }, fine],
  ['variables and a name', { query: two, operationName: 'A', variables: { h: 'nobody' } }, fine],
  ['nulls', { query, operationName: null, variables: null, extensions: null }, fine],
  ['an empty name', { query, operationName: '' }, fine],
  ['an unknown member', { query, more: 1 }, fine],
  ['what Apollo Client says of itself', { query, extensions: { clientLibrary: { name: '@apollo/client' } } }, fine],
  ['a text with its hash', { query, extensions: hashOf(query) }, fine],
  ['the hash of a known text', { extensions: hashOf(query) }, fine],
  ['a deferred part', { query: '{ user(handle: "nobody") { id } ... @defer { __typename } }' }, fine],
  ['text beyond ASCII', { query: '{ user(handle: "žluťoučký 🐴") { id } }' }, fine],
  ['two operations and no name', { query: two }, wrongRequest],
  ['an unknown operation', { query: two, operationName: 'C' }, wrongRequest],
  ['a name that is no text', { query, operationName: 7 }, wrongRequest],
  ['variables in a list', { query, variables: [] }, wrongRequest],
  ['variables as text', { query, variables: '{}' }, wrongRequest],
  ['extensions in a list', { query, extensions: [] }, wrongRequest],
  ['extensions as text', { query, extensions: 'none' }, wrongRequest],
  ['a query that is no text', { query: 7 }, wrongRequest],
  ['the hash of another text', { query, extensions: hashOf('{ nobody }') }, wrongRequest],
  ['no JSON', '{"query', wrongRequest],
  ['an empty body', '', wrongRequest],
  ['a list', '[]', wrongRequest],
  ['a number', '7', wrongRequest],
  ['null', 'null', wrongRequest],
  ['no query', {}, wrongRequest],
  ['an empty query', { query: '' }, wrongRequest],
  ['a syntax error', { query: '{ a(' }, wrongDocument],
  ['an unknown field', { query: '{ nobody }' }, wrongDocument],
  ['a variable that does not fit', { query: 'query($c: Int!) { randomUsers(count: $c) { id } }' }, wrongDocument],
  ['the hash of an unknown text', { extensions: hashOf('{ nobody }') }, ['PERSISTED_QUERY_NOT_FOUND', 200, 200]],
  ['an unknown id', { documentId: 'unknown' }, ['PERSISTED_QUERY_NOT_FOUND', 400, 200]],
  ['a subscription', { query: 'subscription { cluster { id } }' }, ['BAD_INPUT', 406, 406]],
])('%s', async (_what, asked, [code, status, statusAsJson]) => {
  const body = typeof asked === 'string' ? asked : JSON.stringify(asked);
  const answers = [
    await send(body, { accept: 'application/graphql-response+json' }),
    await send(body, { accept: 'application/json' }),
  ];
  expect(answers.map((answer) => answer.status)).toEqual([status, statusAsJson]);
  expect(answers.map((answer) => answer.json().errors?.[0]?.extensions['code'])).toEqual([code, code]);
});

test('carries a mutation that has errors out once', async () => {
  const query =
    'mutation { a: createUser(input: { handle: "once", name: "A" }) { user { id } } b: createUser(input: { handle: "once", name: "B" }) { user { id } } }';
  const answer = await send(JSON.stringify({ query }));
  expect(answer.json().errors?.map((error) => [error.path, error.extensions['code']])).toEqual([[['b'], 'CONFLICT']]);
  expect((await gateway.post('{ user(handle: "once") { name } }')).json().data).toEqual({ user: { name: 'A' } });
});

test('the index that a client asks for reaches the read, and one that is none is refused', async () => {
  const body = JSON.stringify({ query: '{ user(handle: "once") { name } }' });
  const refused = await send(body, { 'instaface-at-least': 'soon' });
  expect([refused.status, refused.json().errors?.[0]?.extensions['code']]).toEqual([400, 'BAD_INPUT']);
  await send(body, { 'instaface-at-least': '2' });
  expect(gateway.service.opened.at(-1)).toMatchObject({ consistency: 'SESSION', atLeast: 2 });
});

test.each([
  ['application/graphql', '{ __typename }'],
  ['application/graphql+json', '{"query":"{ __typename }"}'],
  ['Application/json; charset="utf-8"', '{"query":"{ __typename }"}'],
])('a body of the type %s', async (type, body) => {
  for (const _again of [1, 2, 3])
    expect((await send(body, { 'content-type': type })).json().data).toEqual({ __typename: 'Query' });
  // The same bytes mean something else as JSON.
  if (type === 'application/graphql') expect((await send(body)).status).toBe(400);
});

test('a response is cached from the second time on, and given again while it is true', async () => {
  const mutate = (input: string) => gateway.post(`mutation { ${input} { user { id } } }`);
  const bio = 'ž'.repeat(5_000);
  const made = await mutate(`createUser(input: { handle: "kept", name: "žluťoučký 🐴", bio: "${bio}" })`);
  const { id } = (made.json().data as { createUser: { user: { id: string } } }).createUser.user;
  const ask = async (query: string): Promise<readonly unknown[]> => {
    const answer = await send(JSON.stringify({ query }));
    expect(Number(answer.headers['content-length'])).toBe(answer.body.length);
    const { data, extensions } = answer.json();
    return [data, extensions?.instaface['runs']];
  };
  const named = (name: string) => ({ user: { name } });
  const query = '{ user(handle: "kept") { name } }';
  expect([await ask(query), await ask(query), await ask(query)]).toEqual(
    [1, 1, 0].map((runs) => [named('žluťoučký 🐴'), runs]),
  );
  await mutate(`updateUser(input: { id: "${id}", name: "B" })`);
  expect([await ask(query), await ask(query)]).toEqual([1, 0].map((runs) => [named('B'), runs]));
  for (const runs of [1, 1, 0])
    expect(await ask('{ user(handle: "kept") { bio } }')).toEqual([{ user: { bio } }, runs]);
  const uncached = [
    '{ randomUsers(count: 1) { id } }',
    '{ user(handle: "kept") { id } cluster { id } }',
    '{ user(id: "x") { id } }',
  ];
  for (const other of uncached) for (let times = 0; times < 4; times++) expect((await ask(other))[1]).not.toBe(0);
});
