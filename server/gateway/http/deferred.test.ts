/**
 * Goal: deferred parts come later on every route that supports parts, and with the rest on all others. Method: third-party client
 * libraries.
 */
import { createClient as createEvents } from 'graphql-sse';
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Client, fetchExchange, gql } from 'urql';
import { WebSocket } from 'ws';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

const query = '{ user(handle: "ada") { handle ... @defer(label: "later") { name } } }';
const all = { user: { handle: 'ada', name: 'Ada' } };

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
  const created = await gateway.post(
    'mutation { createUser(input: { handle: "ada", name: "Ada" }) { commit { index } } }',
  );
  expect(created.json().errors).toBeUndefined();
});
afterAll(() => gateway.close());

interface Part {
  readonly data?: unknown;
  readonly incremental?: readonly object[];
  readonly hasNext: boolean;
}

const later = { path: ['user'], label: 'later', data: { name: 'Ada' } };

function expectParts(parts: readonly Part[]): void {
  expect(parts.map(({ data, incremental, hasNext }) => ({ data, incremental, hasNext }))).toEqual([
    { data: { user: { handle: 'ada' } }, incremental: undefined, hasNext: true },
    { data: undefined, incremental: [later], hasNext: false },
  ]);
}

test.each(['', '; deferSpec=20220824', ';incrementalSpec=v0.2, multipart/mixed;deferSpec=20220824'])(
  'over HTTP as multipart/mixed%s',
  async (format) => {
    const answer = await gateway.post(query, {}, { accept: `multipart/mixed${format}, application/json` });
    // Apollo's clients for iOS require `deferSpec` (MultipartResponseParsingInterceptor in github.com/apollographql/apollo-ios).
    expect(answer.headers['content-type']).toBe('multipart/mixed; boundary="-"; deferSpec=20220824');
    expect(answer.headers['x-accel-buffering']).toBe('no');
    const bodies = answer.text.split(/\r\n---(?:--)?(?:\r\n|$)/).flatMap((part) => part.split('\r\n\r\n')[1] ?? []);
    expectParts(bodies.map((body) => JSON.parse(body) as Part));
  },
);

test.each([
  'application/json',
  'application/graphql-response+json',
  // Apollo Client with the format of graphql-js 17.
  'multipart/mixed;incrementalSpec=v0.2,application/graphql-response+json,application/json;q=0.9',
  undefined,
])('at once for who takes %s', async (accept) => {
  const answer = await gateway.post(query, {}, accept === undefined ? {} : { accept });
  expect(answer.json().data).toEqual(all);
  expect(answer.json()).not.toHaveProperty('hasNext');
});

test('to a client of urql', async () => {
  const client = new Client({ url: `${gateway.url}/graphql`, exchanges: [fetchExchange], preferGetMethod: false });
  const seen: unknown[] = [];
  const watching = client.query(gql(query), {}).subscribe(({ data }) => void seen.push(structuredClone(data)));
  const { data, error } = await client.query(gql(query), {}).toPromise();
  watching.unsubscribe();
  expect(error).toBeUndefined();
  expect(data).toEqual(all);
  expect(seen[0]).toEqual({ user: { handle: 'ada' } });
});

test('over server-sent events, to a client of graphql-sse', async () => {
  const client = createEvents({ url: `${gateway.url}/graphql`, singleConnection: false });
  const parts: Part[] = [];
  for await (const part of client.iterate({ query })) parts.push(part as Part);
  client.dispose();
  expectParts(parts);
});

test('over WebSocket, to a client of graphql-ws', async () => {
  const url = `${gateway.url.replace('http', 'ws')}/graphql`;
  const client = createClient({ url, webSocketImpl: WebSocket, retryAttempts: 0 });
  const parts: Part[] = [];
  for await (const part of client.iterate({ query })) parts.push(part as Part);
  await client.dispose();
  expectParts(parts);
});

test('is refused as anything else is', async () => {
  const refused = await gateway.post(
    '{ user(handle: "ada") { ... @defer { nothing } } }',
    {},
    { accept: 'multipart/mixed' },
  );
  expect(refused.text).toContain('BAD_INPUT');
  const unknown = await gateway.post(
    'query ($late: Boolean!) { cluster { ... @defer(if: $late) { id } } }',
    {},
    {
      accept: 'multipart/mixed',
    },
  );
  expect(unknown.text).toContain('BAD_INPUT');
});
