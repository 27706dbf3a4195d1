/** Goal: a JSON Web Token is accepted only if everything about it is valid, and only until it expires. */
import { createHmac, generateKeyPairSync, hash, subtle } from 'node:crypto';
import { once } from 'node:events';
import { SignJWT, UnsecuredJWT, type JWTPayload } from 'jose';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from 'graphql-ws';
import { WebSocket } from 'ws';
import { verifiedTokensFor } from '#server/config/memory.ts';
import { isPromise } from '../context/maybe-promise.ts';
import type { GatewayConfig } from '../gateway-config.ts';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';
import { recordingLog } from '../testing/test-gateway.ts';
import { TokenVerifier } from './json-web-tokens.ts';

const issuer = 'https://issuer.example';
const audience = 'instaface';
const secret = 's'.repeat(64);
const pair = generateKeyPairSync('rsa', { modulusLength: 2048 });
const stranger = generateKeyPairSync('rsa', { modulusLength: 2048 });
const elliptic = generateKeyPairSync('ec', { namedCurve: 'P-256' });

type Keys = NonNullable<GatewayConfig['jsonWebTokens']>['key'];
const bySecret: Keys = { kind: 'secret', secret: Buffer.from(secret) };
const byKeys: Keys = {
  kind: 'keys',
  keys: [
    { ...pair.publicKey.export({ format: 'jwk' }), kid: 'rsa' },
    { ...elliptic.publicKey.export({ format: 'jwk' }), kid: 'ec' },
  ],
};

async function serve(key: Keys): Promise<ServedGateway> {
  const gateway = await serveGateway({ jsonWebTokens: { key, issuer, audience, roleClaim: 'roles', rolePrefix: '' } });
  onTestFinished(() => gateway.close());
  return gateway;
}

const right = { roles: ['other', 'write', 'read'], sub: 'ada' };

/** Signs a token that is valid except for the given claims and options. */
function sign(
  key: Parameters<SignJWT['sign']>[0],
  {
    claims = right,
    alg = 'RS256',
    kid,
    ...but
  }: {
    readonly claims?: JWTPayload;
    readonly alg?: string;
    readonly kid?: string;
    readonly iss?: string;
    readonly aud?: string;
    readonly exp?: number | string;
  } = {},
): Promise<string> {
  const jwt = new SignJWT(claims).setProtectedHeader(kid === undefined ? { alg } : { alg, kid });
  jwt.setIssuer(but.iss ?? issuer).setAudience(but.aud ?? audience);
  return jwt.setExpirationTime(but.exp ?? '1h').sign(key);
}

const ask = async (gateway: ServedGateway, token: string, query = '{ __typename }') => {
  const answer = await gateway.post(query, {}, { authorization: `Bearer ${token}` });
  return { status: answer.status, code: answer.json().errors?.[0]?.extensions['code'] };
};
const allowed = { status: 200, code: undefined };
const refused = { status: 401, code: 'UNAUTHENTICATED' };

test('a token by one of the keys allows what its role does, again and again', async () => {
  const gateway = await serve(byKeys);
  for (const token of [await sign(pair.privateKey), await sign(elliptic.privateKey, { alg: 'ES256', kid: 'ec' })]) {
    expect(await ask(gateway, token)).toEqual(allowed);
    expect(await ask(gateway, token)).toEqual(allowed);
    const operating = await ask(gateway, token, 'mutation { setPlugged(node: "n1", plugged: true) { id } }');
    expect(operating).toEqual({ status: 403, code: 'FORBIDDEN' });
  }
});

test('a secret is imported once for each of its algorithms, and for no other', async () => {
  const gateway = await serve(bySecret);
  const signed = (text: string) =>
    Promise.all(['HS256', 'HS384', 'HS512'].map((alg) => sign(Buffer.from(text), { alg })));
  const valid = await signed(secret);
  const invalid = [...(await signed('x'.repeat(64))), await sign(pair.privateKey)];
  using importKey = vi.spyOn(subtle, 'importKey');
  for (const token of valid) expect(await ask(gateway, token)).toEqual(allowed);
  for (const token of invalid) expect(await ask(gateway, token)).toEqual(refused);
  expect(importKey).toHaveBeenCalledTimes(3);
});

test("idempotency keys stay a client's own when its token is renewed, and are not those of others", async () => {
  const gateway = await serve(byKeys);
  const ownerOf = async (claims: JWTPayload, exp: string): Promise<unknown> => {
    const query = `mutation { createEntity(input: { type: "Status", properties: { text: "x" } }) { commit { index } } }`;
    const token = await sign(pair.privateKey, { claims: { roles: 'write', ...claims }, exp });
    expect(await ask(gateway, token, query)).toEqual(allowed);
    return gateway.service.mutations.at(-1)?.client;
  };
  const ada = await ownerOf({ sub: 'ada' }, '1h');
  expect(ada).toMatch(/^subject /);
  expect(await ownerOf({ sub: 'ada' }, '2h')).toBe(ada);
  expect(await ownerOf({ sub: 'bob' }, '1h')).not.toBe(ada);
  expect(await ownerOf({ client_id: 'a program' }, '1h')).toBe(await ownerOf({ client_id: 'a program' }, '2h'));
  // These tokens have no claim that stays the same when they are renewed.
  expect(await ownerOf({}, '1h')).toBeNull();
});

test('a token by the secret counts', async () => {
  const gateway = await serve(bySecret);
  expect(await ask(gateway, await sign(Buffer.from(secret), { alg: 'HS256' }))).toEqual(allowed);
});

test('a token that does not name its key may be signed by any key of its kind', async () => {
  const other = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const keys = [pair, other].map(({ publicKey }) => ({ ...publicKey.export({ format: 'jwk' }) }));
  const gateway = await serve({ kind: 'keys', keys });
  for (const { privateKey } of [pair, other]) expect(await ask(gateway, await sign(privateKey))).toEqual(allowed);
  expect(await ask(gateway, await sign(stranger.privateKey))).toEqual(refused);
  expect(await ask(gateway, await sign(other.privateKey, { exp: 1 }))).toEqual(refused);
});

describe('refused is a token', () => {
  let gateway: ServedGateway;
  beforeAll(async () => {
    gateway = await serveGateway({
      jsonWebTokens: { key: byKeys, issuer, audience, roleClaim: 'roles', rolePrefix: '' },
    });
    return () => gateway.close();
  });

  test.each<[string, () => string | Promise<string>]>([
    ['of another issuer', () => sign(pair.privateKey, { iss: 'https://other.example' })],
    ['for another audience', () => sign(pair.privateKey, { aud: 'other' })],
    ['that has expired', () => sign(pair.privateKey, { exp: 1 })],
    ['by another key', () => sign(stranger.privateKey)],
    ['without a role', () => sign(pair.privateKey, { claims: {} })],
    ['with a role that there is not', () => sign(pair.privateKey, { claims: { roles: 'admin' } })],
    [
      'that never expires',
      () =>
        new SignJWT(right)
          .setProtectedHeader({ alg: 'RS256' })
          .setIssuer(issuer)
          .setAudience(audience)
          .sign(pair.privateKey),
    ],
    [
      'that nobody signed',
      () => new UnsecuredJWT(right).setIssuer(issuer).setAudience(audience).setExpirationTime('1h').encode(),
    ],
    [
      'signed with the public key as if it were a secret',
      () => confused(pair.publicKey.export({ type: 'spki', format: 'pem' })),
    ],
    ['that is none', () => 'a.b.c'],
    ['that is too long', () => `a.${'b'.repeat(9_000)}.c`],
  ])('%s', async (_what, make) => expect(await ask(gateway, await make())).toEqual(refused));
});

test('with a secret, a token by a key of its own choice is refused', async () => {
  const gateway = await serve(bySecret);
  expect(await ask(gateway, await sign(stranger.privateKey))).toEqual(refused);
});

/**
 * Opens a WebSocket and a stream of server-sent events with the same token. The result tells how each of them ends. Null: the token was no
 * longer valid.
 */
async function connect(gateway: ServedGateway, token: string) {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  const closed = once(socket, 'close') as Promise<[number]>;
  socket.send(JSON.stringify({ type: 'connection_init', payload: { token } }));
  const answered = once(socket, 'message') as Promise<[Buffer]>;
  const first = await Promise.race([answered.then(([text]) => text.toString('utf8')), closed.then(() => null)]);
  if (first === null) return null;
  expect(JSON.parse(first)).toEqual({
    type: 'connection_ack',
    payload: { role: expect.any(String), instaface: expect.any(Object) },
  });
  const stream = await fetch(`${gateway.url}/graphql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', accept: 'text/event-stream', authorization: `Bearer ${token}` },
    body: JSON.stringify({ query: 'subscription { cluster { id } }' }),
  });
  if (stream.status === 401) return null;
  expect(stream.status).toBe(200);
  return {
    socket,
    closed,
    events: stream.text().then(
      () => 'whole',
      () => 'broken off',
    ),
  };
}

test('a token that expires ends its WebSocket, and its server-sent events', async () => {
  const gateway = await serve(byKeys);
  let connected: Awaited<ReturnType<typeof connect>> = null;
  let token = '';
  // On a slow machine, a short-lived token may expire before both are connected.
  for (let seconds = 2; connected === null && seconds <= 32; seconds *= 4) {
    token = await sign(pair.privateKey, { exp: Math.floor(Date.now() / 1_000) + seconds });
    connected = await connect(gateway, token);
  }
  expect([await connected?.events, (await connected?.closed)?.[0]]).toEqual(['broken off', 4403]);
  expect(await ask(gateway, token)).toEqual(refused);
});

test('a client whose token expires goes on with the next one', async () => {
  const gateway = await serve(byKeys);
  const sent: string[] = [];
  /** The token of each answer. */
  const answered: unknown[] = [];
  const client = createClient({
    url: `ws://127.0.0.1:${gateway.port}/graphql`,
    webSocketImpl: WebSocket,
    connectionParams: async () => {
      // On a slow machine, a short-lived token may expire before its first answer.
      const exp = answered.length === 0 ? Math.floor(Date.now() / 1_000) + 2 * (sent.length + 1) : '1h';
      const token = await sign(pair.privateKey, { exp });
      sent.push(token);
      return { Authorization: `Bearer ${token}` };
    },
    retryWait: () => Promise.resolve(),
  });
  onTestFinished(() => void client.dispose());
  const next = (): void => void answered.push(sent.at(-1));
  const quiet = (): void => undefined;
  client.subscribe({ query: 'subscription { cluster { id } }' }, { next, error: quiet, complete: quiet });
  // Each connection begins with the present state.
  await expect.poll(() => answered, { timeout: 30_000 }).toHaveLength(2);
  expect(answered).toEqual(sent.slice(-2));
});

test('other keys count from one moment on, also for what was connected by those before', async () => {
  const gateway = await serve(byKeys);
  const jsonWebTokens = (keys: readonly Readonly<Record<string, unknown>>[]) => ({
    key: { kind: 'keys', keys } as const,
    issuer,
    audience,
    roleClaim: 'roles',
    rolePrefix: '',
  });
  const old = await sign(pair.privateKey, { kid: 'rsa' });
  const lasting = await sign(elliptic.privateKey, { alg: 'ES256', kid: 'ec' });
  const young = await sign(stranger.privateKey, { kid: 'new' });
  const [ended, goesOn] = [await connect(gateway, old), await connect(gateway, lasting)];
  expect([await ask(gateway, old), await ask(gateway, young)]).toEqual([allowed, refused]);
  gateway.renewCredentials({
    tokenRoles: null,
    jsonWebTokens: jsonWebTokens([
      { ...elliptic.publicKey.export({ format: 'jwk' }), kid: 'ec' },
      { ...stranger.publicKey.export({ format: 'jwk' }), kid: 'new' },
    ]),
  });
  expect([await ask(gateway, old), await ask(gateway, young)]).toEqual([refused, allowed]);
  expect([await ended?.events, (await ended?.closed)?.[0]]).toEqual(['broken off', 4403]);
  goesOn?.socket.ping();
  expect(await Promise.race([goesOn && once(goesOn.socket, 'pong'), goesOn?.closed])).toEqual([Buffer.alloc(0)]);
});

/** Built by hand, because the library refuses to create such a token. */
function confused(key: string): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const claims = { ...right, iss: issuer, aud: audience, exp: Math.floor(Date.now() / 1_000) + 3_600 };
  const signed = `${part({ alg: 'HS256', kid: 'rsa' })}.${part(claims)}`;
  return `${signed}.${createHmac('sha256', key).update(signed).digest('base64url')}`;
}

test('the tokens that were used last are not verified again, and a large cache has more of them', async () => {
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const verifier = new TokenVerifier({ key: bySecret, issuer, audience, roleClaim: 'roles', rolePrefix: '' }, log, 2);
  const tokenOf = (sub: string) => sign(Buffer.from(secret), { claims: { ...right, sub }, alg: 'HS256' });
  const [ada, bob, cyd] = [await tokenOf('ada'), await tokenOf('bob'), await tokenOf('cyd')];
  const areVerified: boolean[] = [];
  for (const token of [ada, bob, ada, cyd, ada, bob]) {
    const client = verifier.clientOf(token);
    areVerified.push(isPromise(client));
    expect(await client).toMatchObject({ role: 'write' });
  }
  expect(areVerified).toEqual([true, true, false, true, false, true]);
  expect([2 ** 27, 2 ** 30].map(verifiedTokensFor)).toEqual([10_000, 65_536]);
});

test.each<[unknown, string | null]>([
  ['ada', 'ada'],
  [42, '42'],
  [2 ** 53, null],
  [1.5, null],
  [['ada'], null],
  [{ id: 42 }, null],
  [{ toString: 42 }, null],
  [null, null],
])('a token with the sub %j has the subject %j, and without one its own allowance', async (sub, subject) => {
  const config = { key: bySecret, issuer, audience, roleClaim: 'roles', rolePrefix: '' };
  const claims: Record<string, unknown> = { sub, iss: issuer, aud: audience, roles: ['write'] };
  const unsigned = new SignJWT(claims).setProtectedHeader({ alg: 'HS256' }).setExpirationTime('1h');
  const token = await unsigned.sign(Buffer.from(secret));
  const name = subject === null ? hash('sha256', token) : `subject ${subject}`;
  const client = await new TokenVerifier(config, recordingLog(), 1).clientOf(token);
  expect(client).toMatchObject({ role: 'write', subject, name });
});
