// Goal: every protocol counts what it holds, waits for memory, and gives all of it back. Method: a gateway with the
// smallest budget, of which the test takes the client's share.
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { clientAt } from '../http/client-addresses.ts';
import { gatewayConfig, serveGateway } from '../testing/served-gateway.ts';
import { estimatedBytes } from './estimates.ts';
import { memoryWaitMsMax } from './reservation.ts';

const mb = 2 ** 20;

/** The answer has 5 kB for each alias and copy. */
const texts = (copies: number, aliases = 100): string =>
  `{ ${Array.from({ length: copies }, (_, nth) => `s${nth}: statuses { nodes { ...Texts } }`).join(' ')} }
   fragment Texts on Status { ${Array.from({ length: aliases }, (_, nth) => `t${nth}: text`).join(' ')} }`;

async function served(statuses = 1) {
  const limits = { ...gatewayConfig.limits, inFlightBytesMax: 16 * mb, requestBodyBytesMax: 4 * mb };
  const gateway = await serveGateway({ limits });
  const { budget } = gateway;
  onTestFinished(async () => {
    await expect.poll(() => budget.stats().bytes).toBe(0);
    await gateway.close();
  });
  const created = await gateway.post('mutation { createUser(input: { handle: "a", name: "A" }) { user { id } } }');
  const author = /"id":("[^"]+")/.exec(created.text)?.[1];
  const post = (fields = 'id') =>
    gateway.post(
      `mutation { postStatus(input: { author: ${author}, text: "${'x'.repeat(5_000)}" }) { status { ${fields} } } }`,
    );
  for (let nth = 0; nth < statuses; nth++) await post();
  /** The share for large work is 6 MiB, and 8 MiB with the reserve. */
  const occupy = (megabytes: number) => {
    const reservation = budget.open(clientAt('127.0.0.1'));
    reservation.resize('kept', Math.floor(megabytes * mb));
    onTestFinished(() => reservation.release());
    return reservation;
  };
  const webSocket = async () => {
    const socket = new WebSocket(`${gateway.url}/graphql`, 'graphql-transport-ws');
    onTestFinished(() => socket.terminate());
    await once(socket, 'open');
    const ask = async (message: object) => {
      socket.send(JSON.stringify(message));
      return String((await once(socket, 'message'))[0]);
    };
    await ask({ type: 'connection_init' });
    return { socket, ask: (query: string) => ask({ id: '1', type: 'subscribe', payload: { query } }) };
  };
  const unread = (request: string) => {
    const socket = connect(gateway.port, '127.0.0.1').on('error', () => {});
    onTestFinished(() => void socket.destroy());
    socket.write(request);
    return socket;
  };
  return { gateway, stats: () => budget.stats(), occupy, post, unread, webSocket };
}

type Served = Awaited<ReturnType<typeof served>>;
const pathOf = (query: string): string => `/graphql?query=${encodeURIComponent(query)}`;
const get = (query: string, accept = '*/*'): string =>
  `GET ${pathOf(query)} HTTP/1.1\r\nhost: localhost\r\naccept: ${accept}\r\n\r\n`;
const padded = `${texts(1)} #${'x'.repeat(mb)}`;

test.each<[string, (node: Served) => Promise<string>]>([
  ['an answer to POST', async ({ gateway }) => (await gateway.post(texts(1))).text],
  ['an answer to GET', async ({ gateway }) => (await gateway.fetch(pathOf(texts(1)))).text],
  ['an event', async ({ gateway }) => (await gateway.post(texts(1), {}, { accept: 'text/event-stream' })).text],
  ['an answer over WebSocket', async ({ webSocket }) => (await webSocket()).ask(texts(1))],
  ['a live query', async ({ webSocket }) => (await webSocket()).ask(`query @live ${texts(1)}`)],
  ['a body', async ({ gateway }) => (await gateway.post(padded)).text],
  [
    'a body without a length',
    async ({ gateway }) => {
      const [headers, body] = [{ 'content-type': 'application/json' }, JSON.stringify({ query: padded })];
      return (await gateway.fetch('/graphql', { method: 'POST', headers, body, chunked: true })).text;
    },
  ],
  ['a message', async ({ webSocket }) => (await webSocket()).ask(padded)],
])('%s waits until the share of its client has room', async (_, ask) => {
  const node = await served();
  const occupied = node.occupy(5.7);
  const answer = ask(node);
  await expect.poll(() => node.stats().waits).toBe(1);
  expect((await node.gateway.post('{ users { totalCount } }')).json().data).toEqual({ users: { totalCount: 1 } });
  occupied.release();
  expect(await answer).toContain('"t99":"xxx');
});

test('a query that gets no memory in time fails with OVERLOADED', async () => {
  const { gateway, occupy, stats } = await served();
  occupy(6);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const answer = gateway.post(texts(1));
  await expect.poll(() => stats().waits).toBe(1);
  vi.advanceTimersByTime(memoryWaitMsMax).useRealTimers();
  expect((await answer).json()).toMatchObject({ data: null, errors: [{ extensions: { code: 'OVERLOADED' } }] });
});

test('a client without any room is refused at once, and health is still answered', async () => {
  const { gateway, occupy, webSocket } = await served();
  const { ask } = await webSocket();
  occupy(8);
  expect(await gateway.post('{ __typename }')).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
  expect(await ask('{ __typename }')).toContain('OVERLOADED');
  expect((await gateway.fetch('/health/live')).status).toBe(200);
});

test('a mutation whose payload gets no memory takes effect once, and tells of its commit', async () => {
  const { gateway, occupy, post } = await served(0);
  occupy(7.6);
  const answer = (await post(Array.from({ length: 100 }, (_, nth) => `t${nth}: text`).join(' '))).json();
  expect(answer).toMatchObject({ errors: [{ path: ['postStatus', 'status'], extensions: { code: 'OVERLOADED' } }] });
  expect(answer.extensions?.instaface['index']).toBe(String(gateway.service.state.appliedIndex));
  expect((await gateway.post('{ statuses { nodes { __typename } } }')).json().data).toEqual({
    statuses: { nodes: [{ __typename: 'Status' }] },
  });
});

test('queries that are each larger than the budget are answered one after the other', async () => {
  const { gateway } = await served(20);
  const answers = await Promise.all([99, 98, 97].map((aliases) => gateway.post(texts(2, aliases))));
  expect(answers.map(({ body }) => body.length > 16 * mb)).toEqual([true, true, true]);
});

test.each<[string, (node: Served) => unknown]>([
  ['an answer', ({ unread }) => unread(get(texts(2)))],
  ['answers on one connection', ({ unread }) => unread(get(texts(2)) + get('{ __typename }').repeat(20))],
  ['an event', ({ unread }) => unread(get(`query @live ${texts(2)}`, 'text/event-stream'))],
  ['a part', ({ unread }) => unread(get(texts(2).replace('{', '{ ... @defer { __typename }'), 'multipart/mixed'))],
  [
    'a message',
    async ({ webSocket }) => {
      const { ask, socket } = await webSocket();
      socket.pause();
      void ask(`query @live ${texts(2)}`);
    },
  ],
])('what the client has not read counts: %s', async (_, ask) => {
  const node = await served(20);
  await ask(node);
  await expect.poll(() => node.stats().bytes).toBeGreaterThan(19e6);
  for (let round = 0; round < 20; round++) await node.gateway.post('{ __typename }');
  expect(node.stats().bytes).toBeGreaterThan(19e6);
});

test('a live query holds little once its answer is read', async () => {
  const { stats, webSocket } = await served(20);
  await (await webSocket()).ask(`query @live ${texts(2)}`);
  await expect.poll(() => stats().bytes).toBeLessThan(mb);
});

test('a command that is much larger than its request waits until the share has room', async () => {
  const { gateway, occupy, stats } = await served(0);
  const occupied = occupy(5.7);
  const operations = '{ createEntity: { type: "Status", properties: $properties } }'.repeat(50);
  const mutation = `mutation ($properties: JSONObject!) { batch(input: { operations: [${operations}] }) { ids } }`;
  const answer = gateway.post(mutation, { variables: { properties: { text: 'x'.repeat(5_000) } } });
  await expect.poll(() => stats().waits).toBe(1);
  occupied.release();
  expect((await answer).text).toContain('"ids":["');
});

test('requests that wait behind others on a connection count, also those that need no memory of their own', async () => {
  const { occupy, stats, unread } = await served(20);
  const health = 'GET /health/live HTTP/1.1\r\nhost: localhost\r\n\r\n';
  const socket = unread(get(texts(2)));
  // The count changes while the answer is made.
  await once(socket, 'readable');
  await expect.poll(() => stats().bytes).toBeGreaterThan(19e6);
  const before = stats().bytes;
  socket.write(health.repeat(100));
  await expect.poll(() => stats().bytes - before).toBeGreaterThan(100 * estimatedBytes.request);
  occupy(8);
  unread(health.repeat(2))
    .resume()
    .on('close', () => socket.destroy());
  await once(socket, 'close');
});
