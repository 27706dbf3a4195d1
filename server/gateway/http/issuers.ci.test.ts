/**
 * Goal: access tokens as Keycloak, Cognito, Auth0 and Entra issue them are accepted, and the answer to a rejected token states the reason.
 *
 * The claims follow the examples on these pages. Claims that nodes do not read are left out.
 * - Keycloak: https://www.keycloak.org/docs/latest/server_admin/#_audience (`aud`, `azp`, `realm_access`, `resource_access`)
 * - Cognito: https://docs.aws.amazon.com/cognito/latest/developerguide/amazon-cognito-user-pools-using-the-access-token.html
 * - Auth0: https://auth0.com/docs/secure/tokens/json-web-tokens/create-custom-claims
 * - Entra: https://learn.microsoft.com/entra/identity-platform/access-token-claims-reference
 */
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { SignJWT, type JWTPayload } from 'jose';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { serveGateway, type ServedGateway } from '../testing/served-gateway.ts';
import { tokenProblems } from './reply.ts';

const pair = generateKeyPairSync('rsa', { modulusLength: 2048 });
const stranger = generateKeyPairSync('rsa', { modulusLength: 2048 });
const keys = [{ ...pair.publicKey.export({ format: 'jwk' }), kid: 'one', use: 'sig', alg: 'RS256' }];
const issuer = 'https://issuer.example';
const seconds = (): number => Math.floor(Date.now() / 1_000);

interface Expected {
  readonly audience: string;
  readonly roleClaim: string;
  readonly rolePrefix?: string;
}

async function serve(expected: Expected): Promise<ServedGateway> {
  const gateway = await serveGateway({
    jsonWebTokens: { key: { kind: 'keys', keys }, issuer, rolePrefix: '', ...expected },
  });
  onTestFinished(() => gateway.close());
  return gateway;
}

const sign = (
  claims: Readonly<Record<string, unknown>>,
  { key = pair.privateKey, kid = 'one' } = {},
): Promise<string> =>
  new SignJWT({ iss: issuer, sub: 'ada', iat: seconds(), exp: seconds() + 300, ...claims })
    .setProtectedHeader({ alg: 'RS256', typ: 'JWT', kid })
    .sign(key);

const write = 'mutation { createEntity(input: { type: "Status", properties: { text: "x" } }) { commit { index } } }';

async function ask(gateway: ServedGateway, token: string) {
  const answer = await gateway.post(write, {}, { authorization: `Bearer ${token}` });
  const [error] = answer.json().errors ?? [];
  return { status: answer.status, reason: error?.extensions['reason'], message: error?.message };
}

const keycloak = {
  aud: 'account',
  azp: 'instaface',
  typ: 'Bearer',
  realm_access: { roles: ['offline_access', 'default-roles-demo', 'write'] },
  resource_access: { account: { roles: ['manage-account'] }, 'graph.example': { roles: ['write'] } },
  scope: 'openid profile email',
};
const cognito = { token_use: 'access', client_id: '56mo66skn061', version: 2, 'cognito:groups': ['write'] };
const ofApi = { aud: 'https://graph.example/', azp: 'a program' };

test.each<[string, Expected, JWTPayload]>([
  ['Keycloak, with a role of the realm', { audience: 'instaface', roleClaim: 'realm_access.roles' }, keycloak],
  [
    'Keycloak, for an administrator of the realm',
    { audience: 'instaface', roleClaim: 'realm_access.roles' },
    { ...keycloak, aud: ['realm-management', 'broker', 'account'] },
  ],
  [
    'Keycloak, with a role of a client whose id has dots',
    { audience: 'instaface', roleClaim: 'resource_access.graph.example.roles' },
    { ...keycloak, aud: ['instaface', 'account'], azp: 'another program' },
  ],
  ['Cognito, with a group', { audience: '56mo66skn061', roleClaim: 'cognito:groups' }, cognito],
  [
    'Cognito, with a scope of a resource server',
    { audience: '56mo66skn061', roleClaim: 'scope', rolePrefix: 'graph/' },
    { ...cognito, 'cognito:groups': undefined, scope: 'openid other/operate graph/read graph/write' },
  ],
  [
    'Auth0, with a claim whose name is a URL',
    { audience: 'https://graph.example/', roleClaim: 'https://example.com/roles' },
    { ...ofApi, aud: [ofApi.aud, 'https://tenant.auth0.com/userinfo'], 'https://example.com/roles': ['write'] },
  ],
  [
    'Auth0, with a scope',
    { audience: 'https://graph.example/', roleClaim: 'scope' },
    { ...ofApi, scope: 'openid read write' },
  ],
  ['Entra, with a scope', { audience: 'api://graph', roleClaim: 'scp' }, { aud: 'api://graph', scp: 'read write' }],
  ['Entra, with a role', { audience: 'api://graph', roleClaim: 'roles' }, { aud: 'api://graph', roles: ['write'] }],
])('a token of %s may write', async (_issuer, expected, claims) => {
  const gateway = await serve(expected);
  expect(await ask(gateway, await sign(claims))).toMatchObject({ status: 200 });
  expect(gateway.service.mutations).toHaveLength(1);
});

test('a claim with exactly the configured name wins over a path', async () => {
  const gateway = await serve({ audience: 'instaface', roleClaim: 'realm_access.roles' });
  const token = await sign({ ...keycloak, 'realm_access.roles': ['read'] });
  expect(await ask(gateway, token)).toMatchObject({ status: 403 });
});

test('a token of an issuer whose clock is two seconds ahead is accepted', async () => {
  const gateway = await serve({ audience: 'instaface', roleClaim: 'role' });
  const ahead = seconds() + 2;
  expect(await ask(gateway, await sign({ aud: 'instaface', role: 'write', iat: ahead, nbf: ahead }))).toMatchObject({
    status: 200,
  });
});

test.each<[keyof typeof tokenProblems, () => Promise<string> | string]>([
  ['TOKEN_UNKNOWN', () => 'no-json-web-token'],
  ['TOKEN_TOO_LONG', () => 'x'.repeat(8_193)],
  ['TOKEN_EXPIRED', () => sign({ ...keycloak, exp: seconds() - 60 })],
  ['TOKEN_NOT_YET_VALID', () => sign({ ...keycloak, nbf: seconds() + 600 })],
  ['TOKEN_INCOMPLETE', () => sign({ ...keycloak, exp: undefined })],
  ['TOKEN_ISSUER_WRONG', () => sign({ ...keycloak, iss: 'https://other.example' })],
  ['TOKEN_KEY_UNKNOWN', () => sign(keycloak, { kid: 'two' })],
  ['TOKEN_SIGNATURE_INVALID', () => sign(keycloak, { key: stranger.privateKey })],
  ['TOKEN_ROLE_MISSING', () => sign({ ...keycloak, realm_access: { roles: ['offline_access'] } })],
  ['TOKEN_AUDIENCE_WRONG', () => sign({ ...keycloak, azp: 'another program' })],
  // The token was issued to our program, but for another service. If it were accepted, that service could use it here.
  ['TOKEN_AUDIENCE_WRONG', () => sign({ ...keycloak, aud: ['account', 'payments'] })],
])('a refused token gets %s, over HTTP and WebSocket', async (reason, make) => {
  const gateway = await serve({ audience: 'instaface', roleClaim: 'realm_access.roles' });
  const token = await make();
  expect(await ask(gateway, token)).toEqual({ status: 401, reason, message: tokenProblems[reason] });
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.port}/graphql`, 'graphql-transport-ws');
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'connection_init', payload: { token } }));
  const [code, text] = (await once(socket, 'close')) as [number, Buffer];
  expect([code, text.toString('utf8')]).toEqual([4403, tokenProblems[reason]]);
});
