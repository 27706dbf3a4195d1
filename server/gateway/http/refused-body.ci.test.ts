// Goal: the sender of a refused body gets the refusal, also if it reads only after it has sent all. Method: plain sockets.
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { serveGateway } from '../testing/served-gateway.ts';

/** More than the buffers of both sockets hold. */
const body = Buffer.alloc(32 * 2 ** 20, ' ');
const stated = `content-length: ${body.length}`;

async function begin(path: string, headers: string, timeouts: Parameters<typeof serveGateway>[1] = {}) {
  const gateway = await serveGateway({}, timeouts);
  const { host, hostname, port } = new URL(gateway.url);
  const socket = connect({ host: hostname, port: Number(port) }).on('error', () => undefined);
  onTestFinished(() => gateway.close());
  onTestFinished(() => void socket.destroy());
  socket.write(`POST ${path} HTTP/1.1\r\nhost: ${host}\r\ncontent-type: application/json\r\n${headers}\r\n\r\n`);
  return socket;
}

test.each([
  ['of a stated length', '/graphql', stated, body, 413],
  [
    'in chunks',
    '/graphql',
    'transfer-encoding: chunked',
    `${body.length.toString(16)}\r\n${body.toString()}\r\n0\r\n\r\n`,
    413,
  ],
  ['from another origin', '/files', `origin: https://other.example\r\n${stated}`, body, 403],
  ['for an unknown path', '/nowhere', stated, body, 405],
])('a large body %s is read to its end', async (_, path, headers, sent, status) => {
  const socket = await begin(path, headers);
  await promisify((done: (error?: Error | null) => void) => socket.write(sent, done))();
  expect(await text(socket)).toMatch(new RegExp(`^HTTP/1.1 ${status} [^]*"code"`));
});

test('a sender that stops gets the refusal at once, and loses its connection later', async () => {
  const socket = await begin('/graphql', stated);
  expect(String(await once(socket, 'data'))).toContain('TOO_LARGE');
  expect(socket.readableEnded).toBe(false);
  await once(socket, 'close');
}, 20_000);

test('a sender that goes on for ever loses its connection at the timeout of requests', async () => {
  const timeouts = { requestTimeout: 500, headersTimeout: 500, connectionsCheckingInterval: 50 };
  const socket = await begin('/graphql', `content-length: ${2 ** 50}`, timeouts);
  const answer = once(socket, 'data');
  while (!socket.destroyed) await new Promise((resolve) => socket.write(body.subarray(0, 65_536), resolve));
  expect(String(await answer)).toContain('TOO_LARGE');
});
