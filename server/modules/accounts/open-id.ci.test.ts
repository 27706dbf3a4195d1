import { expect, onTestFinished, test, vi } from 'vitest';
import { readConfig } from '#server/config/read-config.ts';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts, type Person } from './testing/gateway-with-accounts.ts';
import { serveProvider } from './testing/provider.ts';

const returnTo = 'https://shop.example/back';
type Back = { readonly attempt: string; readonly answer: string };
const signIn = ({ answer, attempt }: Back) =>
  `mutation { it: signInWithOpenId(attempt: "${attempt}", answer: "${answer}") { name } }`;
const add = ({ answer, attempt }: Back) => `mutation { addOpenId(attempt: "${attempt}", answer: "${answer}") }`;
const signUpAs = (handle: string, ticket: string) =>
  `signUpWithOpenId(input: { handle: "${handle}", name: "x" }, ticket: "${ticket}")`;

async function serve() {
  const { openId, register, state, visit } = await serveProvider();
  register(returnTo);
  const gateway = await serveWithAccounts({ openId: [openId] });
  /** Goes to the provider and back. `who`: wants to add the identity. */
  const trip = async (who?: Person): Promise<Back> => {
    const data = await gateway.data(
      `mutation { it: openIdRequest(returnTo: "${returnTo}" ${who ? `password: "${password}"` : ''}) }`,
      who,
    );
    return { attempt: textAt(data, 'it', 'attempt'), answer: await visit(textAt(data, 'it', 'url')) };
  };
  const newTicket = async () => String((await gateway.ask(signIn(await trip()))).errors?.[0]?.extensions['ticket']);
  return { ...gateway, state, trip, newTicket };
}

test('an identity has one account, and the same address does not lead to it', async () => {
  const { begin, codeOf, data, newTicket, state, trip, operator } = await serve();
  const ticket = await newTicket();
  expect(await codeOf(`mutation { ${signUpAs('@ada', ticket)} { name } }`)).toBe('BAD_INPUT');
  const ada = await begin(signUpAs('ada', ticket));
  expect(await data('{ myEmail }', ada)).toEqual({ myEmail: 'ada@example.org' });
  for (const handle of ['ada', 'twin'])
    expect(await codeOf(`mutation { ${signUpAs(handle, ticket)} { name } }`)).toBe('CONFLICT');
  expect(await data(signIn(await trip()))).toEqual({ it: { name: 'ada' } });
  state.user = 'bob';
  expect(await codeOf(signIn(await trip()))).toBe('CONFLICT');
  state.isVerified = false;
  const bob = await begin(signUpAs('bob', await newTicket()));
  expect(await data('{ myEmail }', bob)).toEqual({ myEmail: null });
  await data(`mutation { deleteUser(input: { id: "${bob.id}" }) { __typename } }`, operator);
  await begin(signUpAs('robert', await newTicket()));
});

test('a person adds an identity with their password, and they or an operator remove it', async () => {
  const { codeOf, data, operator, signUp, trip } = await serve();
  const [ada, bob] = [await signUp('ada'), await signUp('bob')];
  for (const back of [await trip(), await trip(bob)]) expect(await codeOf(add(back), ada)).toBe('UNAUTHENTICATED');
  await data(add(await trip(ada)), ada);
  expect(await codeOf(add(await trip(bob)), bob)).toBe('CONFLICT');
  await data(`mutation { removeOpenId(password: "${password}") }`, ada);
  await data(add(await trip(bob)), bob);
  expect(await data(signIn(await trip()))).toEqual({ it: { name: 'bob' } });
  await data('mutation { setAccount(name: "bob", password: "another long phrase") }', operator);
  expect(await codeOf(signIn(await trip()))).toBe('NOT_FOUND');
});

test('an answer counts once, and only for its own attempt', async () => {
  const { codeOf, trip } = await serve();
  const [one, other] = [await trip(), await trip()];
  for (const wrong of [{ attempt: other.attempt }, { attempt: 'x' }, { answer: '' }])
    expect(await codeOf(signIn({ ...one, ...wrong }))).toBe('UNAUTHENTICATED');
  expect([await codeOf(signIn(one)), await codeOf(signIn(one))]).toEqual(['NOT_FOUND', 'UNAUTHENTICATED']);
  expect(await codeOf(`mutation { ${signUpAs('ada', one.attempt)} { name } }`)).toBe('UNAUTHENTICATED');
  for (const page of ['', 'https://other.example/', `${returnTo}?x`])
    expect(await codeOf(`mutation { openIdRequest(returnTo: "${page}") }`)).toBe('BAD_INPUT');
});

test('a provider that was down is asked again, and its tokens need one of its keys', async () => {
  const { codeOf, state, trip } = await serve();
  state.isDown = true;
  expect(await codeOf(`mutation { openIdRequest(returnTo: "${returnTo}") }`)).toBe('BUSY');
  Object.assign(state, { isDown: false, hasKeys: false });
  expect(await codeOf(signIn(await trip()))).toBe('UNAUTHENTICATED');
});

test.each([
  ['', 'needs both'],
  ['http://id.example', 'an https URL'],
  ['https://id.example/.well-known/openid-configuration', 'an https URL'],
  ['https://id.example', 'needs accounts'],
])('the issuer "%s" is refused: %s', (issuer, problem) => {
  const env = { INSTAFACE_OIDC_ISSUER: issuer, INSTAFACE_OIDC_CLIENT_ID: 'app' };
  expect(() => readConfig({ flags: { id: 'n1' }, env })).toThrow(problem);
});

test('an account without a password is deleted with its own identity, and no other', async () => {
  const { begin, codeOf, newTicket, signUp, trip } = await serve();
  const [ada, bob] = [await begin(signUpAs('ada', await newTicket())), await signUp('bob')];
  const remove = ({ answer, attempt }: Back) =>
    `mutation { deleteAccount(attempt: "${attempt}", answer: "${answer}") }`;
  expect(await codeOf(remove(await trip()), bob)).toBe('FORBIDDEN');
  expect(await codeOf(remove(await trip()), ada)).toBe('done');
  expect(await codeOf(signIn(await trip()))).toBe('NOT_FOUND');
});

test('a retry of signing up or adding an identity succeeds, but gets no later session', async () => {
  const { data, newTicket, operator, repeatable, signUp, state, trip } = await serve();
  const join = repeatable(`mutation { ${signUpAs('ada', await newTicket())} { name } }`);
  expect([await join(), await join()]).toEqual(['done', 'done']);
  await data('mutation { setAccount(name: "ada", operates: false) }', operator);
  expect(await join()).toBe('UNAUTHENTICATED');
  state.user = 'bob';
  const bob = await signUp('bob');
  const connect = repeatable(add(await trip(bob)), bob);
  expect([await connect(), await connect()]).toEqual(['done', 'done']);
});

test('a person without a password adds an address with their own identity', async () => {
  const { begin, codeOf, deliveries, newTicket, signUp, trip } = await serve();
  const [ada, bob] = [await begin(signUpAs('ada', await newTicket())), await signUp('bob')];
  const request =
    'mutation ($attempt: String, $answer: String) { requestEmailConfirmation(email: "a@example.org", attempt: $attempt, answer: $answer) }';
  expect(await codeOf(request, ada)).toBe('BAD_INPUT');
  expect(await codeOf(request, bob, await trip())).toBe('FORBIDDEN');
  expect(await codeOf(request, ada, await trip())).toBe('done');
  expect(deliveries).toHaveLength(1);
});

test('the failures of a provider reach the log', async () => {
  const { codeOf, log, state, trip } = await serve();
  state.isDown = true;
  await codeOf(`mutation { openIdRequest(returnTo: "${returnTo}") }`);
  state.isDown = false;
  const back = await trip();
  expect([await codeOf(signIn(back)), await codeOf(signIn(back))]).toEqual(['NOT_FOUND', 'UNAUTHENTICATED']);
  expect(log.lines.filter(({ level }) => level === 'warn').map(({ details }) => details)).toMatchObject([
    { code: 'PROVIDER_FAILED', step: 'discovery', reason: expect.stringContaining('status 503') },
    { code: 'PROVIDER_FAILED', step: 'token', reason: 'invalid_grant: grant request is invalid' },
  ]);
});

test('people may return to a web view and to the site URL, also from a posted form', async () => {
  const { openId, register } = await serveProvider();
  register(returnTo);
  const siteUrl = 'https://graph.example';
  const gateway = await serveWithAccounts({
    openId: [{ ...openId, postsForm: true }],
    siteUrl,
    allowedOrigins: ['capacitor://localhost'],
  });
  const request = (page: string) => `mutation { it: openIdRequest(returnTo: "${page}") }`;
  for (const page of ['capacitor://localhost/back', `${siteUrl}/`]) {
    const { searchParams } = new URL(textAt(await gateway.data(request(page)), 'it', 'url'));
    const { origin, pathname } = new URL(searchParams.get('redirect_uri') ?? '');
    const { headers } = await gateway.fetch(pathname, { method: 'POST', body: 'code=1' });
    expect([origin, headers.location]).toEqual([siteUrl, `${page}?code=1`]);
  }
  expect(await gateway.codeOf(request('tauri://localhost/back'))).toBe('BAD_INPUT');
});

test.each([
  ['email_verified', 0],
  ['xms_edov', 0],
  ['no_such_claim', 1],
])('with %s an address needs %i links, and gets no second account after a reset', async (verifiedClaim, links) => {
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const { ask, begin, data, deliveries, newTicket, state, trip } = await serve();
  state.verifiedClaim = verifiedClaim;
  const ada = await begin(signUpAs('ada', await newTicket()));
  expect(deliveries).toHaveLength(links);
  for (const { secret } of deliveries) await data(`mutation { confirmEmail(code: "${secret}") }`, ada);
  await data('mutation { requestPasswordReset(name: "ada@example.org") }');
  await begin(`resetPassword(code: "${deliveries.pop()?.secret}", password: "${password}")`);
  const [error] = (await ask(signIn(await trip()))).errors ?? [];
  expect([error?.extensions['code'], error?.extensions['ticket']]).toEqual(['CONFLICT', undefined]);
});

test('a ticket creates no account if its address was confirmed meanwhile', async () => {
  const { codeOf, data, newTicket, operator, signUp } = await serve();
  const ticket = await newTicket();
  await signUp('ada');
  await data('mutation { setAccount(name: "ada", email: "ADA@example.org") }', operator);
  expect(await codeOf(`mutation { ${signUpAs('twin', ticket)} { name } }`)).toBe('CONFLICT');
});

test('scopes are joined as Apple asks', async () => {
  const request = await (await serve()).data(`mutation { it: openIdRequest(returnTo: "${returnTo}") }`);
  expect(textAt(request, 'it', 'url')).toContain('scope=openid%20email');
});
