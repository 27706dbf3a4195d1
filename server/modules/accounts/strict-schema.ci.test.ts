import { expect, test } from 'vitest';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts } from './testing/gateway-with-accounts.ts';
import { serveProvider } from './testing/provider.ts';

const typesWith = (grants: string) => `
  extend schema @strict
  type Member @entity(key: "handle") @subject @access(${grants}) { handle: String! name: String }`;
const types = typesWith('read: ["self"], write: ["self"]');
const deleteAccount = `mutation { deleteAccount(password: "${password}") }`;

test.each([
  ['its own people', types],
  ['the built-in users', 'extend schema @strict'],
])('a strict schema with %s has accounts', async (_, types) => {
  const { begin, codeOf, data, signUp } = await serveWithAccounts({ types });
  const ada = await signUp('ada');
  expect(await data('{ me { handle } }', ada)).toEqual({ me: { handle: 'ada' } });
  await data('mutation { signOutEverywhere }', ada);
  const signIn = `signIn(name: "ada", password: "${password}")`;
  await data(deleteAccount, await begin(signIn));
  expect(await codeOf(`mutation { ${signIn} { name } }`)).toBe('UNAUTHENTICATED');
});

test('a person of a strict schema signs up with OpenID', async () => {
  const { openId, register, visit } = await serveProvider();
  const returnTo = 'https://shop.example/back';
  register(returnTo);
  const { ask, begin, data } = await serveWithAccounts({ types, openId: [openId] });
  const request = await data(`mutation { it: openIdRequest(returnTo: "${returnTo}") }`);
  const [attempt, answer] = [textAt(request, 'it', 'attempt'), await visit(textAt(request, 'it', 'url'))];
  const { errors } = await ask(`mutation { signInWithOpenId(attempt: "${attempt}", answer: "${answer}") { name } }`);
  const ticket = String(errors?.[0]?.extensions['ticket']);
  const ada = await begin(`signUpWithOpenId(input: { handle: "ada" }, ticket: "${ticket}")`);
  expect(await data('{ me { handle } myEmail }', ada)).toEqual({ me: { handle: 'ada' }, myEmail: 'ada@example.org' });
});

const lacking = (right: string) => [
  { message: expect.stringContaining(`Member has no @access(${right}:)`), extensions: { code: 'FORBIDDEN' } },
];

test('signing up names the grant that is missing', async () => {
  const { ask } = await serveWithAccounts({ types: typesWith('read: ["self"]') });
  const { errors } = await ask(`mutation { signUp(input: { handle: "ada" }, password: "${password}") { token } }`);
  expect(errors).toMatchObject(lacking('create'));
});

test('deleting an account names the grant that is missing, and signing out everywhere needs none', async () => {
  const { ask, data, signUp } = await serveWithAccounts({ types: typesWith('read: ["self"], create: ["self"]') });
  const ada = await signUp('ada');
  expect((await ask(deleteAccount, ada)).errors).toMatchObject(lacking('delete'));
  await data('mutation { signOutEverywhere }', ada);
});
