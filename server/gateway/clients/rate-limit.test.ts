/** Goal: every route limits a client to its rate, and the memory for this is bounded. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { gatewayConfig, serveGateway, type ServedGateway } from '../testing/served-gateway.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { RateLimit } from './rate-limit.ts';
import { newClientCounts } from './client-counts.ts';
import { clientAt } from '../http/client-addresses.ts';
import { OpenLimit } from './open-limit.ts';
import { stopClock } from '../testing/stopped-clock.ts';

/** A rate limit whose clock moves only when the test moves it. */
function limitAt(operationsPerSecondMax: number) {
  const clock = { ms: 1_000 };
  return { clock, limit: new RateLimit({ operationsPerSecondMax, now: () => clock.ms }) };
}

/** How many operations are allowed if many are sent at once. */
function letThrough(limit: RateLimit, client: string): number {
  let count = 0;
  while (count < 1_000 && limit.take(client) === 0) count++;
  return count;
}

test('a client asks for a burst at once, then at its rate, and learns when', () => {
  const { clock, limit } = limitAt(10);
  expect([letThrough(limit, 'a'), limit.take('a'), letThrough(limit, 'b')]).toEqual([50, 1, 50]);
  clock.ms += 1_000;
  expect([letThrough(limit, 'a'), limit.take('a')]).toEqual([10, 1]);
  clock.ms += 3_600_000;
  expect(letThrough(limit, 'a')).toBe(50);
});

test('over a long time a client that asks without pause gets its rate', () => {
  const { clock, limit } = limitAt(10);
  letThrough(limit, 'a');
  let count = 0;
  for (let tenths = 0; tenths < 1_000; tenths++) {
    clock.ms += 100;
    count += letThrough(limit, 'a');
  }
  expect(Math.abs(count - 1_000)).toBeLessThanOrEqual(1);
});

test('the gateways of a node count a client together, and a million others do not push it out', () => {
  const counts = newClientCounts(2);
  const [one, other] = [0, 1].map(() => new RateLimit({ operationsPerSecondMax: 0.001, counts, now: () => 1_000 }));
  expect([one?.take('a'), other?.take('a')]).toEqual([0, 1_000]);
  for (let client = 0; client < 1_000_000; client++) other?.take(`c${client}`);
  expect([one?.take('a'), other?.take('a')]).toEqual([1_000, 1_000]);
});

test('connections of a client are counted in all gateways of a node, until one of them is started again', () => {
  const counts = newClientCounts(2);
  const open = (row: number) => new OpenLimit({ max: 2, counts, kind: 'connections', row });
  const [one, other] = [open(0), open(1)];
  expect([one.take('a'), other.take('a'), one.take('a'), one.take('b')]).toEqual([true, true, false, true]);
  other.giveBack('a');
  expect([one.take('a'), other.take('a')]).toEqual([true, false]);
  expect(open(0).take('a')).toBe(true);
});

test('a rate of 0 is no limit', () => expect(letThrough(limitAt(0).limit, 'a')).toBe(1_000));

test.each([
  ['10.0.0.7', '10.0.0.7'],
  ['::ffff:10.0.0.7', '::ffff:10.0.0.7'],
  ['2001:db8:1:2:3:4:5:6', '2001:db8:1:2::/64'],
  ['2001:db8::6', '2001:db8:0:0::/64'],
  ['::1', '0:0:0:0::/64'],
])('the client at %s is %s', (address, client) => expect(clientAt(address)).toBe(client));

const tokens = { one: '1'.repeat(20), other: '2'.repeat(20) };
/** One operation per 1,000 seconds, so that the result is the same on the slowest machine. */
const operationsPerSecondMax = 0.001;
const retryAfterSeconds = 1_000;
// Otherwise a second of that wait may pass between two requests.
stopClock();

async function limitedGateway(config: Partial<GatewayConfig> = {}): Promise<ServedGateway> {
  const limits = { ...gatewayConfig.limits, operationsPerSecondMax, subscriptionsPerConnectionMax: 100 };
  const gateway = await serveGateway({ ...config, limits });
  onTestFinished(() => gateway.close());
  return gateway;
}

const tokenRoles = new Map(
  Object.values(tokens).map((token) => [createHash('sha256').update(token).digest('hex'), 'read'] as const),
);

test.each([
  ['a POST request', '/graphql', 'application/json'],
  ['a POST request with a query string', '/graphql?', 'application/json'],
  ['server-sent events', '/graphql', 'text/event-stream'],
])('%s refuses a client that asks too often, and no other', async (_name, path, accept) => {
  const gateway = await limitedGateway({ tokenRoles });
  const ask = (token: string) =>
    gateway.fetch(path, {
      method: 'POST',
      headers: { 'content-type': 'application/json', accept, authorization: `Bearer ${token}` },
      body: JSON.stringify({ query: '{ __typename }' }),
    });
  expect((await ask(tokens.one)).status).toBe(200);
  const refused = await ask(tokens.one);
  expect([refused.status, refused.headers['retry-after']]).toEqual([429, `${retryAfterSeconds}`]);
  expect(refused.json().errors?.[0]?.extensions).toEqual({ code: 'RATE_LIMITED', retryAfterSeconds });
  expect((await ask(tokens.other)).status).toBe(200);
});

test('who guesses tokens is limited by address, and the tokens that there are are not', async () => {
  const gateway = await limitedGateway({ tokenRoles });
  const statusOf = async (authorization: string) =>
    (await gateway.post('{ __typename }', {}, { authorization })).status;
  expect([await statusOf('Bearer guess'), await statusOf('Bearer another')]).toEqual([401, 429]);
  expect(await statusOf(`Bearer ${tokens.one}`)).toBe(200);
});

test('over WebSocket a connection counts for its address, and each operation for its token', async () => {
  const gateway = await limitedGateway({ tokenRoles });
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  const answers: string[] = [];
  const ended = new Promise<void>((resolve) => {
    socket.on('message', (data: Buffer) => {
      const { type, payload } = JSON.parse(data.toString('utf8')) as {
        readonly type: string;
        readonly payload?: readonly { readonly extensions: { readonly code: string } }[];
      };
      if (type === 'next') answers.push('answered');
      else if (type === 'error') answers.push(String(payload?.[0]?.extensions.code));
      if (answers.length === 2) resolve();
    });
  });
  socket.send(JSON.stringify({ type: 'connection_init', payload: { token: tokens.one } }));
  await once(socket, 'message');
  for (const id of ['1', '2'])
    socket.send(JSON.stringify({ id, type: 'subscribe', payload: { query: '{ __typename }' } }));
  await ended;
  expect(answers.toSorted()).toEqual(['RATE_LIMITED', 'answered']);
  expect(gateway.errorCodes).toEqual(['RATE_LIMITED']);
  const second = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
  const [error] = (await once(second, 'error')) as [Error];
  expect(error.message).toContain('429');
});

test('whatever is refused is counted once, by its code', async () => {
  const gateway = await limitedGateway({ tokenRoles });
  const authorization = `Bearer ${tokens.one}`;
  await gateway.post('{ __typename }', {}, {});
  await gateway.post('{ nothing }', {}, { authorization });
  await gateway.post('{ __typename }', {}, { authorization });
  await gateway.post('{ no GraphQL', {}, { authorization: `Bearer ${tokens.other}` });
  await gateway.fetch('/assets/nowhere.js');
  expect(gateway.errorCodes).toEqual(['UNAUTHENTICATED', 'BAD_INPUT', 'RATE_LIMITED', 'BAD_INPUT', 'NOT_FOUND']);
});
