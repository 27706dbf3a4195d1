/** Goal: clients can request a document by id on every route. If only trusted documents are accepted, only operators can send others. */
import { createHash } from 'node:crypto';
import { createClient, type SubscribePayload } from 'graphql-ws';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { nodesQuery } from '#schema/client-documents.ts';
import type { AskedDocument } from '../documents/trusted-documents.ts';
import { serveGateway, type Answer, type ServedGateway } from '../testing/served-gateway.ts';

const digest = (text: string): string => createHash('sha256').update(text).digest('hex');
const someone = 'query Someone($handle: String!) { user(handle: $handle) { id } }';
const cluster = 'subscription { cluster { id } }';
const texts = new Map([
  [digest(someone), someone],
  ['watch', cluster],
  [
    'dear',
    '{ mostConnected(first: 1000) { friends(first: 1000) { nodes { friends(first: 1000) { nodes { id } } } } } }',
  ],
]);
const tokens = { read: 'r'.repeat(20), operate: 'o'.repeat(20) };
const tokenRoles = new Map(Object.entries(tokens).map(([role, token]) => [digest(token), role as keyof typeof tokens]));

let open: ServedGateway;
let strict: ServedGateway;
beforeAll(async () => {
  open = await serveGateway({ trustedDocuments: { texts, only: false } });
  strict = await serveGateway({ trustedDocuments: { texts, only: true }, tokenRoles });
});
afterAll(async () => {
  await open.close();
  await strict.close();
});

const ways = { 'the plain address': '/graphql', 'the address with a query string': '/graphql?' };

test('clients may ask a node for the others, whatever it refuses', async () => {
  for (const token of Object.values(tokens)) {
    const headers = { authorization: `Bearer ${token}` };
    const answer = await strict.post(nodesQuery, {}, headers);
    expect(answer.json().data).toMatchObject({ cluster: { nodes: [{ id: 'n1', publicUrl: expect.any(String) }] } });
  }
  const refused = await strict.post(`${nodesQuery} `, {}, { authorization: `Bearer ${tokens.read}` });
  expect(refused.status).toBe(403);
});

describe.each(Object.entries(ways))('over %s', (_way, path) => {
  const ask = (gateway: ServedGateway, body: object, token?: string): Promise<Answer> =>
    gateway.fetch(path, {
      method: 'POST',
      headers: {
        accept: 'application/graphql-response+json',
        'content-type': 'application/json',
        ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
      },
      body: JSON.stringify(body),
    });
  const codeOf = (answer: Answer): unknown => answer.json().errors?.[0]?.extensions['code'];
  const variables = { handle: 'nobody' };

  test.each([
    ['documentId', { documentId: digest(someone) }],
    ['documentId with the algorithm', { documentId: `sha256:${digest(someone)}` }],
    ['the hash of Apollo', { extensions: { persistedQuery: { version: 1, sha256Hash: digest(someone) } } }],
    ['an id beside its text', { documentId: digest(someone), query: '{ __typename }' }],
    ['an unknown id beside a text', { documentId: 'unknown', query: someone }],
  ])('%s finds the document', async (_what, asked) => {
    const answer = await ask(open, { ...asked, variables });
    expect([answer.status, answer.json().data]).toEqual([200, { user: null }]);
  });

  test('an unknown id is told from a missing one', async () => {
    const unknown = await ask(open, { documentId: 'unknown' });
    expect([unknown.status, codeOf(unknown)]).toEqual([400, 'PERSISTED_QUERY_NOT_FOUND']);
    const none = await ask(open, { variables });
    expect([none.status, codeOf(none)]).toEqual([400, 'BAD_INPUT']);
  });

  test('a hash stands for its text once both were sent, as for Apollo’s clients', async () => {
    const query = `query Later${path === '/graphql' ? 'Direct' : 'Yoga'} { __typename }`;
    const extensions = { persistedQuery: { version: 1, sha256Hash: digest(query) } };
    const first = await ask(open, { extensions });
    expect([first.status, first.json().errors?.[0]]).toMatchObject([200, { message: 'PersistedQueryNotFound' }]);
    expect((await ask(open, { extensions, query })).json().data).toEqual({ __typename: 'Query' });
    expect((await ask(open, { extensions })).json().data).toEqual({ __typename: 'Query' });
    expect(codeOf(await ask(open, { extensions, query: '{ __typename }' }))).toBe('BAD_INPUT');
  });

  test('the limits are those of any document', async () => {
    expect(codeOf(await ask(open, { documentId: 'dear' }))).toBe('LIMIT_EXCEEDED');
  });

  test('a node that takes no others lets an operator send what it likes', async () => {
    const other = { query: '{ __typename }' };
    const refused = await ask(strict, other, tokens.read);
    expect([refused.status, codeOf(refused)]).toEqual([403, 'FORBIDDEN']);
    expect((await ask(strict, other, tokens.operate)).json().data).toEqual({ __typename: 'Query' });
    // A trusted document is accepted by its id and by its exact text.
    for (const trusted of [{ documentId: digest(someone) }, { query: someone }])
      expect((await ask(strict, { ...trusted, variables }, tokens.read)).json().data).toEqual({ user: null });
  });
});

test('a document is named in an address, which caches can hold', async () => {
  const query = new URLSearchParams({ documentId: digest(someone), variables: '{"handle":"nobody"}' });
  const answer = await open.fetch(`/graphql?${query.toString()}`, { headers: { accept: 'application/json' } });
  expect([answer.status, answer.json().data]).toEqual([200, { user: null }]);
});

test('a document is named over WebSocket, where the protocol wants a text beside it', async () => {
  const first = async (query: string, asked: Omit<AskedDocument, 'query'>): Promise<unknown> => {
    const client = createClient({
      url: `${strict.url.replace('http', 'ws')}/graphql`,
      webSocketImpl: WebSocket,
      connectionParams: { token: tokens.read },
      retryAttempts: 0,
    });
    try {
      for await (const result of client.iterate({ query, ...asked } as SubscribePayload))
        return result.data ?? result.errors;
      return null;
    } catch (error) {
      return error;
    } finally {
      await client.dispose();
    }
  };
  expect(await first('', { documentId: 'watch' })).toMatchObject({ cluster: {} });
  expect(await first('', { extensions: { persistedQuery: { sha256Hash: 'watch' } } })).toMatchObject({ cluster: {} });
  expect(await first('subscription { cluster { term } }', {})).toMatchObject([{ extensions: { code: 'FORBIDDEN' } }]);
  expect(await first('', { documentId: 'unknown' })).toMatchObject([
    { extensions: { code: 'PERSISTED_QUERY_NOT_FOUND' } },
  ]);
});

test.each([
  ['is no GraphQL', '{'],
  ['asks for what the schema does not hold', '{\n  nobody { id }\n}'],
  ['is beyond the limits', `{ ${'a: __typename '.repeat(5_000)} }`],
])('a node does not start with a trusted document that %s', async (_what, text) => {
  const texts = new Map([['bad', text]]);
  await expect(serveGateway({ trustedDocuments: { texts, only: false } })).rejects.toThrow(/trusted document bad:\d/);
});
