// Goal: a whole number that JSON would round is rejected on every route into the graph, and nothing is written.
import { createClient } from 'graphql-ws';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

let gateway: ServedGateway;
beforeAll(async () => {
  gateway = await serveGateway();
});
afterAll(() => gateway.close());

const long = '1234567890123456789';
const create =
  'mutation($p: JSONObject) { createUser(input: { handle: "a", name: "x", properties: $p }) { user { id } } }';
const read = 'query($id: ID!) { node(id: $id) { id } }';
const body = (query: string, variables: string): string =>
  `{"query":${JSON.stringify(query)},"variables":${variables}}`;
const post = (text: string, headers: Readonly<Record<string, string>> = {}, path = '/graphql') =>
  gateway.fetch(path, { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body: text });

const nested = `{"p":{"others":[{"id":${long}}]}}`;
const ways: Readonly<Record<string, () => Promise<string>>> = {
  POST: async () => (await post(body(create, nested))).text,
  'POST with a query string': async () => (await post(body(create, nested), {}, '/graphql?')).text,
  'POST for an answer in parts': async () => (await post(body(create, nested), { accept: 'multipart/mixed' })).text,
  'POST for events': async () => (await post(body(create, nested), { accept: 'text/event-stream' })).text,
  GET: async () => {
    const parameters = new URLSearchParams({ query: read, variables: `{"id":${long}}` });
    return (await gateway.fetch(`/graphql?${parameters}`)).text;
  },
  'a document': async () => (await post(body(create.replace('$p }', `{ others: [{ id: ${long} }] } }`), '{}'))).text,
  WebSocket: () => overWebSocket(body(create, nested)),
};

/** Sends the payload exactly as it is written. The client of graphql-ws would round the number. */
async function overWebSocket(payload: string): Promise<string> {
  class Writing extends WebSocket {
    override send(data: string): void {
      super.send(data.includes('"subscribe"') ? `{"id":"1","type":"subscribe","payload":${payload}}` : data);
    }
  }
  const url = `ws://127.0.0.1:${gateway.port}/graphql`;
  const client = createClient({ url, webSocketImpl: Writing, retryAttempts: 0, generateID: () => '1' });
  try {
    const results = client.iterate({ query: '{ __typename }' });
    return JSON.stringify(
      await results.next().then(
        ({ value }) => value,
        (errors: unknown) => errors,
      ),
    );
  } finally {
    await client.dispose();
  }
}

test.each(Object.entries(ways))('by %s', async (_way, send) => {
  const answer = await send();
  expect(answer).toContain('"BAD_INPUT"');
  expect(answer).toContain(`(${long}): write it as a string`);
  expect(gateway.service.mutations).toEqual([]);
});

test('as a string it is kept, and so is a number that a double holds', async () => {
  const properties = { otherId: long, seen: 1766000000000000 };
  const kept = create.replace('{ id }', '{ properties }');
  const { text } = await post(body(kept, JSON.stringify({ p: properties })));
  expect(text).toContain(`"otherId":"${long}"`);
  expect(text).toContain('"seen":1766000000000000');
});
