/** Goal: queries by GET are answered like those by POST, and can be revalidated. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveGateway, type Answer, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

function ask(parameters: Record<string, string>, headers: Record<string, string> = {}): Promise<Answer> {
  const sent = { accept: 'application/json', 'x-request-id': 'compared', ...headers };
  return gateway.fetch(`/graphql?${new URLSearchParams(parameters)}`, { headers: sent });
}

test.each<readonly [what: string, parameters: Record<string, string>]>([
  ['a query', { query: '{ __typename }' }],
  [
    'variables and a name',
    {
      query: 'query A($h: String) { user(handle: $h) { id } } query B { __typename }',
      operationName: 'A',
      variables: '{"h":"x"}',
    },
  ],
  ['text beyond ASCII', { query: '{ user(handle: "žluťoučký 🐴") { id } }' }],
  ['no query', { operationName: 'A' }],
  ['an empty query', { query: '' }],
  ['variables in a list', { query: '{ __typename }', variables: '[]' }],
  ['an unknown field', { query: '{ nobody }' }],
  ['an error', { query: '{ user(id: "x") { id } }' }],
  ['a subscription', { query: 'subscription { cluster { id } }' }],
])('answers %s as by POST', async (_what, asked) => {
  const { variables = 'null', ...texts } = asked;
  const posted = await gateway.post('', { ...texts, variables: JSON.parse(variables) }, { accept: 'application/json' });
  for (let times = 0; times < 3; times++) {
    const answer = await ask(asked);
    expect([answer.status, answer.json().data, answer.json().errors]).toEqual([
      posted.status,
      posted.json().data,
      posted.json().errors,
    ]);
  }
});

test.each<readonly [what: string, status: number, parameters: Record<string, string>]>([
  ['a mutation', 405, { query: 'mutation { createUser(input: { handle: "a", name: "A" }) { user { id } } }' }],
  ['variables that are no JSON', 400, { query: '{ __typename }', variables: '{' }],
  ['extensions that are no JSON', 400, { query: '{ __typename }', extensions: '{' }],
  [
    'a number that would be rounded',
    400,
    { query: 'query($t: DateTime) { __typename }', variables: '{"t":12345678901234567890}' },
  ],
])('refuses %s', async (_what, status, asked) => {
  const answer = await ask(asked);
  expect([answer.status, answer.json().errors]).toMatchObject([status, [{ extensions: { code: 'BAD_INPUT' } }]]);
});

test('a client that has the data already gets 304, until the data has changed', async () => {
  const create = 'mutation { createUser(input: { handle: "tagged", name: "ž" }) { user { id } } }';
  const made = (await gateway.post(create)).json().data as { createUser: { user: { id: string } } };
  const query = '{ user(handle: "tagged") { name } }';
  const first = await ask({ query });
  expect([first.status, first.headers['cache-control']]).toEqual([200, 'private, no-cache']);
  const etag = String(first.headers.etag);
  expect(etag).toMatch(/^W\/"[\w-]{22}"$/);
  // The tag is the same whether the query is executed or its response is cached.
  for (const known of [etag, `"other", ${etag}`, '*']) {
    const again = await ask({ query }, { 'if-none-match': known });
    expect([again.status, again.text, again.headers.etag]).toEqual([304, '', etag]);
  }
  expect((await ask({ query }, { 'if-none-match': '"other"' })).json().data).toEqual({ user: { name: 'ž' } });
  expect((await ask({ query }, { accept: 'application/graphql-response+json' })).headers.etag).not.toBe(etag);
  await gateway.post(`mutation { updateUser(input: { id: "${made.createUser.user.id}", name: "B" }) { user { id } } }`);
  const changed = await ask({ query }, { 'if-none-match': etag });
  expect([changed.status, changed.json().data]).toEqual([200, { user: { name: 'B' } }]);
  expect(changed.headers.etag).not.toBe(etag);
});

test("a URL that ends like Yoga's health check is a query", async () => {
  const answer = await gateway.fetch('/graphql?query={__typename}%23/health');
  expect(answer.json().data).toEqual({ __typename: 'Query' });
});

test('the response to a URL is cached from the second time on', async () => {
  const runs = async (): Promise<unknown> =>
    (await ask({ query: '{ user(handle: "nobody") { id } }' })).json().extensions?.instaface['runs'];
  expect([await runs(), await runs(), await runs()]).toEqual([1, 1, 0]);
});
