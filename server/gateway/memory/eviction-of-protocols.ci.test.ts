// Goal: whatever a few clients hold memory with, a newcomer gets its live query, and those clients learn why they lost
// theirs. Method: a gateway with the smallest budget, and greedy clients that each take all that they get.
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { gatewayConfig, serveGateway } from '../testing/served-gateway.ts';

const mb = 2 ** 20;
const variables = { unused: 'x'.repeat(30_000) };
const [live, changes] = ['query @live { users { totalCount } }', 'subscription { statusPosted { kind } }'];

interface Posted {
  readonly accept?: string;
  readonly body: string;
  readonly length?: number;
}

async function served() {
  const many = { subscriptionsPerConnectionMax: 999, subscriptionsPerClientMax: 999, connectionsPerClientMax: 999 };
  const limits = { ...gatewayConfig.limits, ...many, inFlightBytesMax: 16 * mb, requestBodyBytesMax: mb };
  const gateway = await serveGateway({ limits, trustedNetwork: true, trustedProxies: ['127.0.0.1'] });
  const closers: (() => unknown)[] = [];
  onTestFinished(async () => {
    for (const close of closers) close();
    await expect.poll(() => gateway.budget.stats().bytes).toBe(0);
    await gateway.close();
  });
  /** All that the greedy clients have received, and `closed` for each connection that has ended. */
  const heard: string[] = [];
  const webSocket = async (address: string, onText = (text: string): unknown => heard.push(text)) => {
    const socket = new WebSocket(`${gateway.url}/graphql`, 'graphql-transport-ws', {
      headers: { 'x-forwarded-for': address },
    });
    closers.push(() => socket.terminate());
    await once(socket, 'open');
    socket.send('{"type":"connection_init"}');
    await new Promise((resolve, reject) =>
      socket.once('message', resolve).once('close', (_, why) => reject(new Error(String(why)))),
    );
    return socket.on('message', (text: Buffer) => onText(String(text))).on('close', () => onText('closed'));
  };
  const post = (address: string, { accept = '*/*', body, length = body.length }: Posted): void => {
    const socket = connect(gateway.port, '127.0.0.1').on('error', () => {});
    closers.push(() => socket.destroy());
    socket.on('data', (text) => heard.push(String(text))).on('close', () => heard.push('closed'));
    const headers = `host: localhost\r\nx-forwarded-for: ${address}\r\naccept: ${accept}\r\ncontent-type: application/json`;
    socket.write(`POST /graphql HTTP/1.1\r\n${headers}\r\ncontent-length: ${length}\r\n\r\n${body}`);
  };
  return { gateway, heard, post, webSocket };
}

type Served = Awaited<ReturnType<typeof served>>;
const repeat = <Item>(count: number, make: (nth: number) => Item): Item[] =>
  Array.from({ length: count }, (_, nth) => make(nth));

const overWebSocket = (query: string) => async (node: Served, address: string) => {
  const socket = await node.webSocket(address);
  for (let id = 0; id < 30; id++)
    socket.send(JSON.stringify({ id: `${id}`, type: 'subscribe', payload: { query, variables } }));
};

test.each<[string, (node: Served, address: string) => unknown, string]>([
  ['live queries', overWebSocket(live), 'has ended this operation'],
  ['subscriptions', overWebSocket(changes), 'has ended this operation'],
  [
    'server-sent events',
    ({ post }, address) =>
      repeat(16, () =>
        post(address, { accept: 'text/event-stream', body: JSON.stringify({ query: live, variables }) }),
      ),
    'has ended this operation',
  ],
  [
    'bodies that never end',
    ({ post }, address) => repeat(16, () => post(address, { body: '{', length: 40_000 })),
    'closed',
  ],
  [
    'messages that never end',
    async (node, address) => {
      for (const socket of await Promise.all(repeat(16, () => node.webSocket(address))))
        socket.send('x'.repeat(100_000), { fin: false });
    },
    'closed',
  ],
])('a newcomer is served while a few clients hold all memory with %s', async (_, hold, told) => {
  const node = await served();
  const { budget } = node.gateway;
  for (let client = 0; client < 8; client++) await hold(node, `192.0.2.${client}`);
  await expect.poll(() => budget.stats().bytes).toBeGreaterThan(10 * mb);
  const answers: string[] = [];
  const sockets = await Promise.all(
    repeat(30, (nth) => node.webSocket(`198.51.100.${nth}`, (text) => answers.push(text))),
  );
  for (const socket of sockets)
    for (const id of repeat(10, String))
      socket.send(JSON.stringify({ id, type: 'subscribe', payload: { query: live } }));
  await expect.poll(() => answers.length).toBe(300);
  expect(answers.filter((text) => !text.includes('"totalCount":0'))).toEqual([]);
  await expect.poll(() => node.heard.join()).toContain(told);
  expect(budget.stats().evictions).toBeGreaterThan(0);
  expect(node.gateway.log.lines.filter(({ message }) => message.includes('is full'))).toHaveLength(1);
});

test('a node without room for another WebSocket says so when it closes it', async () => {
  const { gateway } = await served();
  const others = repeat(200, (nth) => gateway.budget.open(`client ${nth}`));
  for (const other of others) other.resize('kept', 72 * 1024);
  const socket = new WebSocket(`${gateway.url}/graphql`, 'graphql-transport-ws');
  expect((await once(socket, 'close')).map(String)).toEqual(['1013', 'this node is full']);
  expect((await gateway.post('{ __typename }')).status).toBe(200);
  for (const other of others) other.release();
});
