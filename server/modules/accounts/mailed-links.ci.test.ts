import { expect, onTestFinished, test, vi } from 'vitest';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { password, serveWithAccounts } from './testing/gateway-with-accounts.ts';

const setEmail = (email: string, given = password) =>
  `mutation { requestEmailConfirmation(email: ${JSON.stringify(email)}, password: "${given}") }`;
const confirm = (code: string) => `mutation { confirmEmail(code: "${code}") }`;
const forgot = (name: string) => `mutation { requestPasswordReset(name: "${name}") }`;
const reset = (code: string, next = 'another long phrase') =>
  `mutation { resetPassword(code: "${code}", password: "${next}") { name } }`;

/** Ada has a confirmed address. */
async function serve(options?: Parameters<typeof serveWithAccounts>[0]) {
  // The log of a node in memory begins at this time, and moves on a second with each commit.
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const gateway = await serveWithAccounts(options);
  const ada = await gateway.signUp('ada');
  const mailed = async (...asked: Parameters<typeof gateway.data>): Promise<string> => {
    await gateway.data(...asked);
    expect(gateway.deliveries).toHaveLength(1);
    return gateway.deliveries.pop()?.secret ?? '';
  };
  await gateway.data(confirm(await mailed(setEmail('ada@example.org'), ada)), ada);
  return { ...gateway, ada, mailed };
}

test('a code sets a password once, and ends the sessions and the other codes', async () => {
  const { ada, begin, codeOf, mailed } = await serve();
  const [code, other] = [await mailed(forgot('ADA')), await mailed(forgot('ada'))];
  expect(await codeOf(reset(code, 'password'))).toBe('BAD_INPUT');
  expect(new Set(await Promise.all([codeOf(reset(code)), codeOf(reset(code))]))).toEqual(
    new Set(['done', 'BAD_INPUT']),
  );
  expect(await codeOf(reset(other))).toBe('BAD_INPUT');
  expect(await codeOf('{ myEmail }', ada)).toBe('UNAUTHENTICATED');
  expect((await begin('signIn(name: "ada", password: "another long phrase")')).id).toBe(ada.id);
});

test('a rule can ask whether the caller has confirmed an address', async () => {
  const types =
    'type Offer @entity @access(read: ["everybody"], write: ["everybody"]) { text: String } extend type Mutation @deny(caller: { hasConfirmedEmail: false })';
  const { codeOf, data, mailed, signUp } = await serve({ types });
  const offer = 'mutation { createOffer(input: {}) { offer { id } } }';
  const bob = await signUp('bob');
  const code = await mailed(setEmail('bob@example.org'), bob);
  expect(await codeOf(offer, bob)).toBe('FORBIDDEN');
  await data(confirm(code), bob);
  expect(await codeOf(offer, bob)).toBe('done');
});

test('the link leads to the public URL, whichever host was asked', async () => {
  const { deliveries, post } = await serve();
  await post(forgot('ada'), {}, { host: 'n2.example:4001', origin: 'https://shop.example' });
  const code = deliveries[0]?.secret;
  const link = `http://127.0.0.1:4000/account-link/#reset-password=${code}`;
  expect(deliveries[0]?.input).toEqual({
    purpose: 'reset-password',
    name: 'ada',
    email: 'ada@example.org',
    code,
    link,
  });
});

test('the answer is the same without an account, without a confirmed address, and beyond three links', async () => {
  const { codeOf, data, deliveries, mailed, service, signUp } = await serve();
  await mailed(setEmail('bob@example.org'), await signUp('bob'));
  for (const name of ['nobody', 'bob', 'ada', 'ada', 'ada', 'ada']) {
    const before = service.raftStatus().appliedIndex;
    expect(await data(forgot(name))).toEqual({ requestPasswordReset: true });
    expect(service.raftStatus().appliedIndex).toBe(before + 1);
  }
  expect(deliveries.map(({ input }) => input['name'])).toEqual(['ada', 'ada', 'ada']);
  for (let asked = 8; asked < 30; asked++) await data(forgot('nobody'));
  expect(await codeOf(forgot('nobody'))).toBe('RATE_LIMITED');
  expect(await codeOf(reset(deliveries[0]?.secret ?? ''))).toBe('done');
});

test('a code ends with a new address, with the sessions, and after 30 minutes', async () => {
  const { ada, codeOf, data, mailed } = await serve();
  const toFormer = await mailed(forgot('ada'));
  await data(confirm(await mailed(setEmail('new@example.org'), ada)), ada);
  expect(await codeOf(reset(toFormer))).toBe('BAD_INPUT');
  const beforeSignOut = await mailed(forgot('ada'));
  await data('mutation { signOutEverywhere }', ada);
  expect(await codeOf(reset(beforeSignOut))).toBe('BAD_INPUT');
  const late = await mailed(forgot('ada'));
  vi.setSystemTime(Date.now() + 31 * 60_000);
  expect(await codeOf(reset(late))).toBe('BAD_INPUT');
});

test('a new address needs the password, the code and the session of its person', async () => {
  const { ada, codeOf, data, mailed, signUp } = await serve();
  expect(await codeOf(setEmail('new@example.org', 'a wrong one'), ada)).toBe('UNAUTHENTICATED');
  for (const email of ['', 'a@b.example,c@d.example', 'a@b.example\n', `${'a'.repeat(250)}@b.example`])
    expect(await codeOf(setEmail(email), ada)).toBe('BAD_INPUT');
  const code = await mailed(setEmail('new@example.org'), ada);
  expect(await codeOf(confirm(code))).toBe('FORBIDDEN');
  expect(await codeOf(confirm(code), await signUp('bob'))).toBe('BAD_INPUT');
  for (const wrong of [code, '', `9${code}`]) expect(await codeOf(reset(wrong))).toBe('BAD_INPUT');
  expect(await data('{ myEmail }', ada)).toEqual({ myEmail: 'ada@example.org' });
  expect([await codeOf(confirm(code), ada), await codeOf(confirm(code), ada)]).toEqual(['done', 'BAD_INPUT']);
  expect([await data('{ myEmail }', ada), await data('{ myEmail }')]).toEqual([
    { myEmail: 'new@example.org' },
    { myEmail: null },
  ]);
});

test('the password of an operator removes the address, which may be that of a thief', async () => {
  const { data, deliveries, operator } = await serve();
  await data('mutation { setAccount(name: "ada", password: "another long phrase") }', operator);
  await data(forgot('ada'));
  expect(deliveries).toEqual([]);
});

test('a person who is brought back has their password, but neither their sessions nor their codes', async () => {
  const { ada, begin, codeOf, data, mailed, operator, service } = await serve();
  const [forReset, forEmail] = [await mailed(forgot('ada')), await mailed(setEmail('new@example.org'), ada)];
  const entities = [{ ...service.state.graph.entity(decodeGlobalId(ada.id).id), needs: [] }];
  const rows = JSON.stringify({ entities, associations: [], needs: [], needed: [] });
  const undelete = () =>
    data('mutation ($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', operator, { rows });
  await data(`mutation { deleteUser(input: { id: "${ada.id}" }) { __typename } }`, operator);
  await undelete();
  expect(await codeOf('{ myEmail }', ada)).toBe('UNAUTHENTICATED');
  expect(await codeOf(`mutation { renewSession(renewal: "${ada.renewal}") { name } }`)).toBe('UNAUTHENTICATED');
  expect(await codeOf(reset(forReset))).toBe('BAD_INPUT');
  const back = await begin(`signIn(name: "ada", password: "${password}")`);
  expect(await codeOf(confirm(forEmail), back)).toBe('BAD_INPUT');
  await undelete();
  expect(await data('{ myEmail }', back)).toEqual({ myEmail: 'ada@example.org' });
});

test('the status of a request does not show that an account has three links', async () => {
  const { data, deliveries, repeatable } = await serve();
  for (const key of 'abcd') await repeatable(forgot('ada'), undefined, {}, key)();
  expect(deliveries).toHaveLength(3);
  expect(await data('{ it: mutationStatus(idempotencyKey: "d") { status } }')).toEqual({ it: { status: 'COMMITTED' } });
});

test('the key of a reset signs in only with its code and the present password', async () => {
  const { data, mailed, operator, repeatable } = await serve();
  const [code, other] = [await mailed(forgot('ada')), await mailed(forgot('ada'))];
  const send = (query: string) => repeatable(query, undefined, {}, 'reset')();
  expect(await Promise.all([send(reset(code)), send(reset(code))])).toEqual(['done', 'done']);
  expect(await send(reset(other))).toBe('BAD_INPUT');
  expect(await send(reset(code, 'a third long phrase'))).toBe('IDEMPOTENCY_MISMATCH');
  await data('mutation { setAccount(name: "ada", password: "a third long phrase") }', operator);
  expect(await send(reset(code))).toBe('IDEMPOTENCY_MISMATCH');
});

test('a link leads to the site URL if there is one', async () => {
  const { data, deliveries, signUp } = await serveWithAccounts({ siteUrl: 'https://graph.example' });
  await data(setEmail('ada@example.org'), await signUp('ada'));
  expect(deliveries[0]?.input['link']).toMatch('https://graph.example/account-link/#confirm-email=');
});
