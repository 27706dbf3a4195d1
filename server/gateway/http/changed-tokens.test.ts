/** Goal: the rights of a client always follow its present token, even for requests in progress and for open connections. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import type { ClientRole } from '#server/config/config.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';

const token = 't'.repeat(20);
const digest = createHash('sha256').update(token).digest('hex');
const credentials = (role: ClientRole | null) => ({
  tokenRoles: new Map(role === null ? [] : [[digest, role]]),
  jsonWebTokens: null,
});

async function serve(role: ClientRole, config: Partial<GatewayConfig> = {}): Promise<ServedGateway> {
  const gateway = await serveGateway({ ...credentials(role), ...config });
  onTestFinished(() => gateway.close());
  return gateway;
}

const write = 'mutation { createEntity(input: { type: "Status", properties: { text: "x" } }) { commit { index } } }';
const watch = 'subscription { cluster { id } }';

/** Sends half of a request and waits until the node has it. The returned function sends the rest and returns the answer. */
async function sendHalf(gateway: ServedGateway, query: string, accept: string) {
  const body = JSON.stringify({ query });
  const half = body.length / 2;
  const headers = {
    'content-type': 'application/json',
    'content-length': body.length,
    authorization: `Bearer ${token}`,
    accept,
    // The node asks for the body when it has the headers.
    expect: '100-continue',
  };
  const sent = request({
    host: '127.0.0.1',
    port: gateway.port,
    path: '/graphql',
    method: 'POST',
    headers,
    agent: false,
  });
  onTestFinished(() => void sent.destroy());
  sent.flushHeaders();
  await once(sent, 'continue');
  await new Promise((resolve) => sent.write(body.slice(0, half), resolve));
  return async () => {
    const answer = once(sent, 'response') as Promise<[IncomingMessage]>;
    sent.end(body.slice(half));
    const [response] = await answer;
    return { status: response.statusCode, text: text(response) };
  };
}

test.each([
  ['a mutation', write, 'application/json'],
  ['a mutation whose answer is streamed', write, 'text/event-stream'],
  ['a subscription', watch, 'text/event-stream'],
])('%s is refused if its token is revoked while the body is on its way', async (_what, query, accept) => {
  const gateway = await serve('write');
  const sendRest = await sendHalf(gateway, query, accept);
  gateway.renewCredentials(credentials(null));
  const { status, text: body } = await sendRest();
  expect([status, JSON.parse(await body)]).toMatchObject([
    401,
    { errors: [{ extensions: { reason: 'TOKEN_UNKNOWN' } }] },
  ]);
  expect(gateway.service.mutations).toEqual([]);
});

test('a mutation is refused if its role is lowered while the body is on its way', async () => {
  const gateway = await serve('write');
  const sendRest = await sendHalf(gateway, write, 'application/json');
  gateway.renewCredentials(credentials('read'));
  expect(await sendRest()).toMatchObject({ status: 403 });
  expect(gateway.service.mutations).toEqual([]);
});

/** A WebSocket that has begun with the token. `next` returns the next message, or the code with which the connection was closed. */
async function connect(gateway: ServedGateway) {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
  onTestFinished(() => socket.terminate());
  const came: unknown[] = [];
  socket.on('message', (data: Buffer) => came.push(JSON.parse(data.toString('utf8'))));
  socket.on('close', (code) => came.push(code));
  await once(socket, 'open');
  const next = async (): Promise<unknown> => {
    await expect.poll(() => came.length).toBeGreaterThan(0);
    return came.shift();
  };
  const send = (message: object): void => socket.send(JSON.stringify(message));
  send({ type: 'connection_init', payload: { token } });
  expect(await next()).toEqual({
    type: 'connection_ack',
    payload: { role: expect.any(String), instaface: expect.any(Object) },
  });
  return { send, next };
}

const forbidden = { payload: { errors: [{ extensions: { code: 'FORBIDDEN' } }] } };

test('a WebSocket goes on with the present role of its token, and ends when that is revoked', async () => {
  const gateway = await serve('read');
  const { send, next } = await connect(gateway);
  send({ id: 'watch', type: 'subscribe', payload: { query: watch } });
  expect(await next()).toMatchObject({ id: 'watch', type: 'next' });
  const tryToWrite = async (id: string): Promise<unknown> => {
    send({ id, type: 'subscribe', payload: { query: write } });
    const answer = await next();
    expect(await next()).toEqual({ id, type: 'complete' });
    return answer;
  };
  expect(await tryToWrite('reader')).toMatchObject(forbidden);
  gateway.renewCredentials(credentials('write'));
  expect(await tryToWrite('writer')).toMatchObject({ payload: { data: { createEntity: {} } } });
  gateway.renewCredentials(credentials('read'));
  expect(await tryToWrite('reader again')).toMatchObject(forbidden);
  gateway.renewCredentials(credentials(null));
  expect(await next()).toBe(4403);
});

test('connections end if the new role does not allow a subscription that is open', async () => {
  const trusted = 'subscription Trusted { cluster { id } }';
  const gateway = await serve('operate', { trustedDocuments: { texts: new Map([['id', trusted]]), only: true } });
  const [stays, ends] = [await connect(gateway), await connect(gateway)];
  const stream = (query: string): Promise<Response> =>
    fetch(`${gateway.url}/graphql`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', accept: 'text/event-stream', authorization: `Bearer ${token}` },
      body: JSON.stringify({ query }),
    });
  stays.send({ id: '1', type: 'subscribe', payload: { query: trusted } });
  ends.send({ id: '1', type: 'subscribe', payload: { query: watch } });
  expect([await stays.next(), await ends.next()]).toMatchObject([{ type: 'next' }, { type: 'next' }]);
  const [endsToo, staysToo] = [(await stream(watch)).body?.getReader(), (await stream(trusted)).body?.getReader()];
  expect([(await endsToo?.read())?.done, (await staysToo?.read())?.done]).toEqual([false, false]);
  gateway.renewCredentials(credentials('read'));
  expect(await ends.next()).toBe(4403);
  await expect(endsToo?.read()).rejects.toThrow();
  stays.send({ type: 'ping' });
  expect(await stays.next()).toMatchObject({ type: 'pong' });
  // The stream is still open: it tells what happens next.
  gateway.service.showCluster({ ...gateway.service.cluster, id: 'later' });
  await expect(readUntil('later', staysToo)).resolves.toBe(true);
});

/** Reads until the text arrives. Returns false if the stream ends without it. */
async function readUntil(text: string, reader: ReadableStreamDefaultReader<Uint8Array> | undefined): Promise<boolean> {
  const part = await reader?.read();
  if (part === undefined || part.done) return false;
  return Buffer.from(part.value).includes(text) || readUntil(text, reader);
}
