// Goal: where everybody is an operator, neither a proxy nor a foreign host name lets a stranger in.
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { serveGateway } from '../testing/served-gateway.ts';

const upgrade =
  'connection: upgrade\r\nupgrade: websocket\r\nsec-websocket-version: 13\r\nsec-websocket-key: dGhlIHNhbXBsZSBub25jZQ==\r\n' +
  'sec-websocket-protocol: graphql-transport-ws\r\n';
const ofProxies = [
  'Forwarded: for=192.0.2.1',
  'X-Forwarded-For: 192.0.2.1',
  'X-Forwarded-Proto: https',
  'X-Real-IP: 192.0.2.1',
  'Via: 1.1 Caddy',
  'CF-Connecting-IP: 192.0.2.1',
];

async function serve(config: Parameters<typeof serveGateway>[0]) {
  const gateway = await serveGateway(config);
  onTestFinished(() => gateway.close());
  const statusOf = async ({
    path = '/graphql?query=%7B__typename%7D',
    version = '1.1',
    host = 'localhost:5173',
    more = '',
  }) => {
    const socket = connect(gateway.port, '127.0.0.1');
    socket.write(`GET ${path} HTTP/${version}\r\nhost: ${host}\r\n${more}\r\n`);
    const [answer] = await once(socket, 'data');
    socket.destroy();
    return Number(String(answer).split(' ')[1]);
  };
  /** The statuses of a query and of a WebSocket. */
  const both = async (sent: { readonly host?: string; readonly more?: string }) => [
    await statusOf(sent),
    await statusOf({ ...sent, more: (sent.more ?? '') + upgrade }),
  ];
  return { both, statusOf };
}

test('without accounts or tokens, only health checks pass a proxy', async () => {
  const { both, statusOf } = await serve({ siteUrl: 'https://app.example' });
  // The proxy of Vite sends this.
  expect(await both({ more: 'origin: http://localhost:5173\r\n' })).toEqual([200, 101]);
  for (const header of ofProxies) expect(await both({ more: `${header}\r\n` }), header).toEqual([403, 403]);
  expect(await both({ host: 'app.example' })).toEqual([403, 403]);
  expect(await statusOf({ version: '1.0' })).toBe(403);
  expect(await statusOf({ path: '/metrics', more: 'via: 1.1 Caddy\r\n' })).toBe(403);
  expect(await statusOf({ path: '/health/live', version: '1.0', more: 'via: 1.1 Caddy\r\n' })).toBe(200);
});

test.each([{ trustedNetwork: true }, { schema: { accounts: true as const }, clusterSecret: 'a secret of this test' }])(
  'with %j, a proxy is served, and a foreign host name is not',
  async (config) => {
    const { both } = await serve({ ...config, siteUrl: 'https://app.example' });
    expect(await both({ host: 'app.example', more: `${ofProxies.join('\r\n')}\r\n` })).toEqual([200, 101]);
    expect(await both({ host: 'evil.example' })).toEqual([403, 403]);
  },
);

test('in a trusted network, a node has IP addresses, its name among the nodes, and the hosts of allowed origins', async () => {
  const { statusOf } = await serve({ trustedNetwork: true, peerAddress: { host: 'node1', port: 4100 } });
  for (const host of ['10.0.0.7:4000', '[fd00::7]', 'node1:4000', 'shop.example'])
    expect(await statusOf({ host }), host).toBe(200);
  expect(await statusOf({ host: 'node1.evil.example' })).toBe(403);
});
