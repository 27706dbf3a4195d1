/** Goal: rules follow the token of each request, even if connections stay open. */
import { SignJWT } from 'jose';
import { expect, onTestFinished, test } from 'vitest';
import type { ClientRole } from '#server/config/config.ts';
import { serveGateway } from '../testing/served-gateway.ts';
import { credentials, headersOf, servePeople, types } from '../testing/served-people.ts';

test('the subscription of an operator ends when rules begin to bind its token', async () => {
  const gateway = await servePeople();
  const answer = await fetch(`${gateway.url}/graphql`, {
    method: 'POST',
    headers: { ...headersOf('root'), 'content-type': 'application/json', accept: 'text/event-stream' },
    body: JSON.stringify({ query: 'subscription { entitiesChanged(types: ["Status"]) { entityId } }' }),
  });
  expect(answer.status).toBe(200);
  gateway.renewCredentials(credentials({ ada: 'write', bob: 'write', root: 'write' }));
  await expect(answer.text()).rejects.toThrow();
});

test('where nobody needs a token, a client can act as a person to try the rules', async () => {
  const gateway = await serveGateway({}, {}, types);
  onTestFinished(() => gateway.close());
  const as = (name: string) => ({ authorization: `Bearer as:${name}` });
  const create = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }';
  expect(String((await gateway.post(create, {}, as('bob'))).body)).toContain('FORBIDDEN');
  const id = /"id":"(\w+)"/.exec(String((await gateway.post(create, {}, as('ada'))).body))?.[1] ?? '';
  const post = `mutation { postStatus(input: { author: "${id}", text: "hidden" }) { status { id } } }`;
  expect(String((await gateway.post(post, {}, as('ada'))).body)).not.toContain('errors');
  const seen = async (headers: Record<string, string>): Promise<boolean> =>
    String((await gateway.post('{ statuses { nodes { text } } }', {}, headers)).body).includes('hidden');
  expect([
    await seen(as('ada')),
    await seen(as('bob')),
    await seen({}),
    await seen({ authorization: 'Bearer x' }),
  ]).toEqual([true, false, true, true]);
});

test('without people, rules can reserve a type for operators', async () => {
  const reserved =
    'type Secret @entity @access(read: [], write: []) { text: String! } extend type User @access(read: ["everybody"], write: ["everybody"])';
  const gateway = await serveGateway(credentials({ bot: 'write', root: 'operate' }), {}, reserved);
  onTestFinished(() => gateway.close());
  const answer = async (query: string, name: string): Promise<string> =>
    String((await gateway.post(query, {}, headersOf(name))).body);
  const create = 'mutation { createSecret(input: { text: "hidden" }) { secret { id } } }';
  expect(await answer(create, 'bot')).toContain('only operators may');
  expect(await answer(create, 'root')).not.toContain('errors');
  expect(await answer('{ secrets { nodes { text } } entities(type: "Secret") { nodes { id } } }', 'bot')).toContain(
    '"secrets":{"nodes":[]},"entities":{"nodes":[]}',
  );
  expect(await answer('{ secrets { nodes { text } } }', 'root')).toContain('hidden');
  const user = 'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { name } } }';
  expect(await answer(user, 'bot')).toContain('"name":"Ada"');
});

test('a person with a JSON Web Token reads no metrics, which count the look-ups of hidden entities', async () => {
  const [secret, issuer, audience] = [Buffer.from('s'.repeat(64)), 'https://issuer.example', 'instaface'];
  const jsonWebTokens = {
    key: { kind: 'secret', secret },
    issuer,
    audience,
    roleClaim: 'roles',
    rolePrefix: '',
  } as const;
  const gateway = await serveGateway({ ...credentials({ prometheus: 'read' }), jsonWebTokens }, {}, types);
  onTestFinished(() => gateway.close());
  const statusFor = async (role: ClientRole): Promise<number> => {
    const jwt = new SignJWT({ roles: [role], sub: 'ada', iss: issuer, aud: audience }).setExpirationTime('1h');
    const token = await jwt.setProtectedHeader({ alg: 'HS256' }).sign(secret);
    return (await gateway.fetch('/metrics', { headers: { authorization: `Bearer ${token}` } })).status;
  };
  expect([await statusFor('write'), await statusFor('operate')]).toEqual([403, 200]);
  expect((await gateway.fetch('/metrics', { headers: headersOf('prometheus') })).status).toBe(200);
});
