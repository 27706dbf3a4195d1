// Goal: several providers sign people in, also to one account, and none gets or gives an answer of another. Method: two real issuers on loopback.
import { expect, test } from 'vitest';
import { readSettings, unknownVariables } from '#server/config/config-source.ts';
import { readOpenId } from '#server/config/credentials/read-open-id.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { changedIdentities, identitiesOf } from './identities.ts';
import { password, serveWithAccounts, type Person } from './testing/gateway-with-accounts.ts';
import { serveProvider } from './testing/provider.ts';

const returnTo = 'https://shop.example/back';
const byPassword = `password: "${password}"`;
const backPath = '/open-id/via/second/https/shop.example/back';
type Back = { readonly attempt: string; readonly answer: string };
const proof = ({ answer, attempt }: Back) => `attempt: "${attempt}", answer: "${answer}"`;
const signIn = (back: Back) => `mutation { it: signInWithOpenId(${proof(back)}) { name } }`;
const remove = (provider: string, given: string) => `mutation { removeOpenId(provider: "${provider}", ${given}) }`;

/** The first provider has the settings of 0.5.0, and the other one is named `second`. Both call their user `ada`; only the first verifies her address. */
async function serve() {
  const [one, other] = [await serveProvider(), await serveProvider()];
  one.register(returnTo);
  other.state.isVerified = false;
  other.register(`http://127.0.0.1:4000${backPath}`);
  const env = { ...one.variables(), ...other.variables('SECOND') };
  expect(unknownVariables(env)).toEqual([]);
  const gateway = await serveWithAccounts(readSettings({ flags: {}, env }, readOpenId));
  const first = new URL(one.openId.issuer).host;
  /** Goes to a provider and back. With `who` and their proof, it is for `addOpenId`. */
  const trip = async (provider: string, who?: Person, given = ''): Promise<Back> => {
    const request = `mutation { it: openIdRequest(returnTo: "${returnTo}", provider: "${provider}" ${given}) }`;
    const data = await gateway.data(request, who);
    const [attempt, url] = [textAt(data, 'it', 'attempt'), textAt(data, 'it', 'url')];
    if (provider === first) return { attempt, answer: await one.visit(url) };
    const { headers } = await gateway.fetch(backPath + (await other.visit(url)));
    return { attempt, answer: new URL(String(headers.location)).search };
  };
  const connect = async (provider: string, who: Person, given: string) =>
    gateway.codeOf(`mutation { addOpenId(${proof(await trip(provider, who, given))}) }`, who);
  const join = async (provider: string, handle: string): Promise<Person> => {
    const ticket = String((await gateway.ask(signIn(await trip(provider)))).errors?.[0]?.extensions['ticket']);
    return gateway.begin(`signUpWithOpenId(input: { handle: "${handle}", name: "x" }, ticket: "${ticket}")`);
  };
  const connected = (who: Person) => gateway.data('{ it: myOpenIdProviders }', who);
  return { ...gateway, first, trip, connect, join, connected };
}

test('one account has two providers, and loses them one by one or all at once', async () => {
  const { codeOf, connect, connected, data, first, operator, signUp, trip } = await serve();
  expect(await data('{ openIdProviders }')).toEqual({ openIdProviders: [first, 'second'] });
  const ada = await signUp('ada');
  for (const provider of [first, 'second']) await connect(provider, ada, byPassword);
  expect(await connected(ada)).toEqual({ it: [first, 'second'] });
  for (const provider of [first, 'second'])
    expect(await data(signIn(await trip(provider)))).toEqual({ it: { name: 'ada' } });
  expect(await codeOf(remove('third', byPassword), ada)).toBe('BAD_INPUT');
  await data(remove(first, byPassword), ada);
  expect([await codeOf(signIn(await trip(first))), await codeOf(signIn(await trip('second')))]).toEqual([
    'NOT_FOUND',
    'done',
  ]);
  await connect(first, ada, byPassword);
  await data('mutation { setAccount(name: "ada", password: "another long phrase") }', operator);
  for (const provider of [first, 'second']) expect(await codeOf(signIn(await trip(provider)))).toBe('NOT_FOUND');
});

test('a person without a password connects a second provider, and cannot remove the last one', async () => {
  const { codeOf, connect, connected, first, join, trip } = await serve();
  const ada = await join(first, 'ada');
  expect(await connect('second', ada, '')).toBe('UNAUTHENTICATED');
  expect(await connect('second', ada, proof(await trip(first)))).toBe('done');
  expect(await codeOf(remove(first, proof(await trip('second'))), ada)).toBe('done');
  expect(await codeOf(remove('second', proof(await trip('second'))), ada)).toBe('FORBIDDEN');
  expect(await codeOf(`mutation { removeOpenId(${proof(await trip('second'))}) }`, ada)).toBe('FORBIDDEN');
  expect(await connected(ada)).toEqual({ it: ['second'] });
});

test('the same subject and address at two issuers are two people, and a deletion frees both identities', async () => {
  const { connect, data, first, join, signUp, operator } = await serve();
  const [ada, twin] = [await join(first, 'ada'), await join('second', 'twin')];
  expect([await data('{ myEmail }', ada), await data('{ myEmail }', twin)]).toEqual([
    { myEmail: 'ada@example.org' },
    { myEmail: null },
  ]);
  const bob = await signUp('bob');
  expect(await connect('second', bob, byPassword)).toBe('CONFLICT');
  for (const who of [ada, twin])
    await data(`mutation { deleteUser(input: { id: "${who.id}" }) { __typename } }`, operator);
  for (const provider of [first, 'second']) expect(await connect(provider, bob, byPassword)).toBe('done');
  await data(`mutation { deleteAccount(${byPassword}) }`, bob);
  await join(first, 'ada');
  await join('second', 'twin');
});

test('the answer of one issuer is not sent to another, even with its state and without `iss`', async () => {
  const { ask, first, trip } = await serve();
  const [one, other] = [await trip(first), await trip('second')];
  for (const [asked, answered] of [
    [one, other],
    [other, one],
  ] as const) {
    const answer = new URLSearchParams(answered.answer);
    answer.set('state', new URLSearchParams(asked.answer).get('state') ?? '');
    answer.delete('iss');
    const { errors } = await ask(signIn({ attempt: asked.attempt, answer: answer.toString() }));
    expect(errors?.[0]?.message).toContain('the answer is that of another provider');
  }
});

test('an identity of 0.5.0 stays beside a new one, and a reset by that release ends both', () => {
  const both = changedIdentities({ identity: 'stored' }, { newIdentity: { id: 'new', issuer: 'https://id.example' } });
  expect([both.identity, identitiesOf(both).map(({ id }) => id)]).toEqual(['stored', ['stored', 'new']]);
  expect(identitiesOf({ ...both, identity: null })).toEqual([]);
});

test.each([
  [
    { INSTAFACE_OIDC_B_ISSUER: 'https://b.example' },
    'needs both INSTAFACE_OIDC_B_ISSUER and INSTAFACE_OIDC_B_CLIENT_ID',
  ],
  [{ INSTAFACE_OIDC_ISSUER: 'https://a.example/', INSTAFACE_OIDC_CLIENT_ID: 'app' }, 'the same issuer'],
  [{ INSTAFACE_OIDC_A_SECRET: 'one', INSTAFACE_OIDC_A_SECRET_FILE: 'other' }, 'give either'],
])('%o is refused', (more, problem) => {
  const env = { INSTAFACE_OIDC_A_ISSUER: 'https://a.example', INSTAFACE_OIDC_A_CLIENT_ID: 'app', ...more };
  expect(() => readSettings({ flags: {}, env }, readOpenId)).toThrow(problem);
});
