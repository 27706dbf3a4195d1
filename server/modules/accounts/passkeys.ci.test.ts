// Goal: a passkey signs in exactly the person who has added it, on its own site, once for each challenge. Method: a gateway with accounts over a graph in
// memory, and an authenticator in software.
import { expect, onTestFinished, test, vi } from 'vitest';
import { Authenticator } from './testing/authenticator.ts';
import { serveGateway, type Answered } from '#server/gateway/testing/served-gateway.ts';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';

const origin = 'https://graph.example';
const password = 'correct horse';

async function serve() {
  const gateway = await serveGateway({
    schema: { social: true, accounts: true },
    clusterSecret: 'a secret of this test',
    allowedOrigins: [origin, 'http://tools.localhost:5173'],
  });
  onTestFinished(() => gateway.close());
  const ask = async (query: string, variables: object = {}, token?: string): Promise<Answered> => {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return (await gateway.post(query, { variables }, headers)).json();
  };
  const input = { handle: 'ada', name: 'Ada' };
  const signUp =
    'mutation ($input: CreateUserInput!, $password: String!) { session: signUp(input: $input, password: $password) { token } }';
  const { data } = await ask(signUp, { input, password });
  return { ask, post: gateway.post, token: (data as { readonly session: { readonly token: string } }).session.token };
}
type Served = Awaited<ReturnType<typeof serve>>;

async function optionsOf({ ask }: Served, variables: object, token?: string) {
  const query =
    'mutation ($site: String!, $password: String) { options: passkeyOptions(site: $site, password: $password) }';
  const { data } = await ask(query, { site: 'graph.example', ...variables }, token);
  return (data as { readonly options: { readonly challenge: string; readonly user: { readonly id: string } } }).options;
}

const add = 'mutation ($answer: JSON!) { addPasskey(answer: $answer) }';
const signIn = 'mutation ($answer: JSON!) { signInWithPasskey(answer: $answer) { token person { handle } } }';
const codeOf = ({ errors }: Answered): unknown => errors?.[0]?.extensions['code'];

async function withPasskey() {
  const served = await serve();
  const device = new Authenticator();
  const answer = device.create(await optionsOf(served, { password }, served.token), origin);
  expect((await served.ask(add, { answer }, served.token)).data).toEqual({ addPasskey: true });
  return { served, device };
}

test('a passkey signs its person in, once for each challenge', async () => {
  const { device, served } = await withPasskey();
  const answer = device.get(await optionsOf(served, {}), origin);
  const { data } = await served.ask(signIn, { answer });
  expect(data).toMatchObject({ signInWithPasskey: { person: { handle: 'ada' } } });
  expect(codeOf(await served.ask(signIn, { answer }))).toBe('UNAUTHENTICATED');
});

test('a passkey is refused on other sites, with other challenges, and from other devices', async () => {
  const { device, served } = await withPasskey();
  const own = async () => optionsOf(served, {});
  const other = new Authenticator();
  other.create(await optionsOf(served, { password }, served.token), origin);
  const answers = {
    'another site': device.get(await optionsOf(served, { site: 'evil.example' }), 'https://evil.example'),
    'the challenge of another site': device.get(await own(), 'https://evil.example'),
    'another port': device.get(await own(), 'https://graph.example:8443'),
    'a host below the site': device.get(await own(), 'https://pages.graph.example'),
    'without TLS': device.get(await own(), 'http://graph.example'),
    'an invented challenge': device.get({ challenge: Buffer.from('x').toString('base64url') }, origin),
    'another device': other.get(await own(), origin),
    'a challenge for a new passkey': device.get(await optionsOf(served, { password }, served.token), origin),
  };
  for (const [name, answer] of Object.entries(answers))
    expect({ name, code: codeOf(await served.ask(signIn, { answer })) }).toEqual({ name, code: 'UNAUTHENTICATED' });
});

test('a new passkey takes the password, and ends with removePasskeys', async () => {
  const { device, served } = await withPasskey();
  const query = 'mutation { passkeyOptions(site: "graph.example", password: "wrong horse") }';
  expect(codeOf(await served.ask(query, {}, served.token))).toBe('UNAUTHENTICATED');
  const { data } = await served.ask('mutation { removePasskeys }', {}, served.token);
  expect(data).toEqual({ removePasskeys: true });
  const answer = device.get(await optionsOf(served, {}), origin);
  expect(codeOf(await served.ask(signIn, { answer }))).toBe('UNAUTHENTICATED');
});

test('an answer is not taken again under the same idempotency key, or after many later ones', async () => {
  const { device, served } = await withPasskey();
  const answers: object[] = [];
  for (let time = 0; time < 9; time++) {
    // The challenges end at different times.
    vi.setSystemTime(Date.now() + 1_000);
    answers.push(device.get(await optionsOf(served, {}), origin));
  }
  onTestFinished(() => void vi.useRealTimers());
  const send = async (answer: object, place: number): Promise<unknown> =>
    codeOf((await served.post(signIn, { variables: { answer } }, { 'idempotency-key': `key ${place}` })).json());
  for (const [place, answer] of answers.entries()) expect(await send(answer, place)).toBeUndefined();
  expect(await send(answers[0] ?? {}, 0)).toBe('UNAUTHENTICATED');
});

test('the answer that has added a passkey does not add it again, and ends with its session', async () => {
  const served = await serve();
  const [once, late] = [new Authenticator(), new Authenticator()];
  const answer = once.create(await optionsOf(served, { password }, served.token), origin);
  const unused = late.create(await optionsOf(served, { password }, served.token), origin);
  await served.ask(add, { answer }, served.token);
  await served.ask('mutation { removePasskeys }', {}, served.token);
  expect(codeOf(await served.ask(add, { answer }, served.token))).toBe('UNAUTHENTICATED');
  const change = `mutation { changePassword(password: "${password}", next: "battery staple") { token } }`;
  const token = textAt((await served.ask(change, {}, served.token)).data as Data, 'changePassword', 'token');
  expect(codeOf(await served.ask(add, { answer: unused }, token))).toBe('UNAUTHENTICATED');
});

test.each([
  ['an allowed name below localhost', 'http://tools.localhost:5173', false, undefined],
  ['the site at which a proxy serves the node', 'https://proxied.example', true, undefined],
  ['another site', 'https://proxied.example', false, 'UNAUTHENTICATED'],
  ['another port of that site', 'https://proxied.example:8443', true, 'UNAUTHENTICATED'],
])('a passkey from %s', async (_, page, isSender, code) => {
  const served = await serve();
  const options = await optionsOf(served, { password, site: new URL(page).hostname }, served.token);
  const variables = { answer: new Authenticator().create(options, page) };
  const headers = {
    authorization: `Bearer ${served.token}`,
    ...(isSender && { origin: page, 'sec-fetch-site': 'same-origin' }),
  };
  expect(codeOf((await served.post(add, { variables }, headers)).json())).toBe(code);
});
