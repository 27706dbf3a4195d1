import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, readAccountLink, requestSignInLink, withLinkAsProof } from '#server/client/client.ts';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts } from './testing/gateway-with-accounts.ts';

const request = (email = 'ada@example.org', more = '') => `mutation { requestSignInLink(email: "${email}" ${more}) }`;
const use = (code: string) => `mutation { signInWithLink(code: "${code}") { name } }`;
const describeLink = (code: string) => `mutation { it: describeAccountLink(code: "${code}") }`;
const join = (code: string, input: string) =>
  `mutation { signUpWithLink(code: "${code}", input: { ${input} }) { name } }`;
const confirm = (code: string) => `mutation { confirmEmail(code: "${code}", password: "${password}") }`;
const move = `mutation { requestEmailConfirmation(email: "new@example.org", password: "${password}") }`;
const signIn = `mutation { signIn(name: "ada@example.org", password: "${password}") { name } }`;
const passMinutes = (minutes: number) => vi.setSystemTime(Date.now() + minutes * 60_000);
const byEmail = {
  social: false,
  types: 'type Person @entity @access(read: ["self"], write: ["self"]) { email: String! @unique @subject }',
};

type Options = Parameters<typeof serveWithAccounts>[0];

/** Only an import gives a user a handle that no mention can name. */
const importUser = (handle: string): string => `mutation { batch(input: { allowIncomplete: true,
  operations: [{ createEntity: { type: "User", properties: { handle: "${handle}", name: "Ada" } } }] }) { ids } }`;

async function serve(options?: Options) {
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const gateway = await serveWithAccounts({ signInByLink: 'all', ...options });
  const mailed = async (...asked: Parameters<typeof gateway.data>): Promise<string> => {
    await gateway.data(...asked);
    expect(gateway.deliveries).toHaveLength(1);
    return gateway.deliveries.pop()?.secret ?? '';
  };
  return { ...gateway, mailed };
}

/** Ada has a confirmed address. */
async function serveWithAda(options?: Options) {
  const gateway = await serve(options);
  const ada = await gateway.begin(
    `signUp(input: { handle: "ada", name: "Ada" }, password: "${password}", email: "ada@example.org")`,
  );
  await gateway.data(confirm(gateway.deliveries.pop()?.secret ?? ''));
  return { ...gateway, ada };
}

test('it is off unless the app turns it on', async () => {
  const { codeOf } = await serveWithAccounts();
  expect([await codeOf(request()), await codeOf(use(''))]).toEqual(['FORBIDDEN', 'FORBIDDEN']);
});

test('a code signs in once, and leaves the password, the sessions and a pending address', async () => {
  const { ada, codeOf, data, mailed } = await serveWithAda();
  const [code, other, ofMove] = [
    await mailed(request(' ADA@example.org')),
    await mailed(request()),
    await mailed(move, ada),
  ];
  expect(await data(describeLink(code))).toMatchObject({ it: { purpose: 'sign-in', name: 'ada', takesOver: false } });
  expect(new Set(await Promise.all([codeOf(use(code)), codeOf(use(code))]))).toEqual(new Set(['done', 'BAD_INPUT']));
  for (const query of [use(other), describeLink(code)]) expect(await codeOf(query)).toBe('BAD_INPUT');
  for (const query of ['{ myEmail }', signIn, confirm(ofMove)]) await data(query, ada);
});

test('a code has one purpose', async () => {
  const { ada, codeOf, mailed } = await serveWithAda();
  const reset = (code: string) => `mutation { resetPassword(code: "${code}", password: "${password}") { name } }`;
  const uses = new Map([
    [await mailed(request()), use],
    [await mailed(request('bob@example.org')), (code: string) => join(code, 'handle: "bob", name: "Bob"')],
    [await mailed(move, ada), confirm],
    [await mailed('mutation { requestPasswordReset(name: "ada") }'), reset],
  ]);
  for (const [own, queryOf] of uses)
    for (const code of [...uses.keys(), '', 'a.b.c', ada.renewal].filter((each) => each !== own))
      expect(await codeOf(queryOf(code))).toBe('BAD_INPUT');
});

test('a code ends with a new address, with the sessions, and after 30 minutes', async () => {
  const { ada, codeOf, data, mailed } = await serveWithAda();
  const toFormer = await mailed(request());
  await data(confirm(await mailed(move, ada)));
  expect(await codeOf(use(toFormer))).toBe('BAD_INPUT');
  const beforeSignOut = await mailed(request('new@example.org'));
  await data('mutation { signOutEverywhere }', ada);
  expect(await codeOf(use(beforeSignOut))).toBe('BAD_INPUT');
  const late = [use(await mailed(request('new@example.org'))), join(await mailed(request()), 'handle: "b", name: "B"')];
  passMinutes(31);
  for (const query of late) expect(await codeOf(query)).toBe('BAD_INPUT');
});

test.each(['time', 'sessions', 'address'])('a retry gets the session until a change of the %s', async (what) => {
  const { ada, data, mailed, repeatable } = await serveWithAda();
  const send = repeatable(use(await mailed(request())));
  expect([...(await Promise.all([send(), send()])), await send()]).toEqual(['done', 'done', 'done']);
  if (what === 'time') passMinutes(3);
  else await data(what === 'sessions' ? 'mutation { signOutEverywhere }' : confirm(await mailed(move, ada)), ada);
  expect(await send()).toBe('BAD_INPUT');
});

test.each([
  ['all', 5],
  ['existing', 0],
] as const)('with %s, known and unknown addresses get the same answers', async (signInByLink, toUnknown) => {
  const { codeOf, data, deliveries, operator, service, signUp } = await serve({ signInByLink });
  await signUp('ada');
  await data('mutation { setAccount(name: "ada", email: "ada@example.org") }', operator);
  for (const [email, mails] of Object.entries({ 'ada@example.org': 3, 'bob@example.org': toUnknown })) {
    const before = service.raftStatus().appliedIndex;
    for (let nth = 0; nth < 5; nth++) expect(await data(request(email))).toEqual({ requestSignInLink: true });
    expect(await codeOf(request(email))).toBe('RATE_LIMITED');
    expect([service.raftStatus().appliedIndex - before, deliveries.splice(0).length]).toEqual([5, mails]);
  }
});

test('the owner of an address shuts out whoever has signed up with it', async () => {
  const { begin, codeOf, data, deliveries, mailed, repeatable, signUp } = await serve(byEmail);
  const first = await signUp('', 'email: "ada@example.org"');
  deliveries.pop();
  const code = await mailed(request());
  await data('mutation { signOutEverywhere }', first);
  const stranger = await begin(`signIn(name: "ada@example.org", password: "${password}")`);
  expect(await codeOf(move, stranger)).toBe('FORBIDDEN');
  expect(await data(describeLink(code))).toMatchObject({ it: { takesOver: true } });
  const send = repeatable(use(code));
  expect([await send(), await send()]).toEqual(['done', 'done']);
  expect([await codeOf('{ myEmail }', stranger), await codeOf(signIn)]).toEqual(['UNAUTHENTICATED', 'UNAUTHENTICATED']);
});

test('an operator whose address is not confirmed gets no link', async () => {
  const { data, deliveries, operator, signUp } = await serve(byEmail);
  await signUp('', 'email: "ada@example.org"');
  await data('mutation { setAccount(name: "ada@example.org", operates: true) }', operator);
  await data(request());
  expect(deliveries.map(({ input }) => input['purpose'])).toEqual(['confirm-email']);
});

test('an address signs up once, also if somebody has it as their handle or pending address', async () => {
  const { ada, ask, codeOf, data, mailed, operator, repeatable } = await serveWithAda();
  await data(importUser('new@example.org'), operator);
  await data('mutation { setAccount(name: "new@example.org", password: "another long phrase") }', operator);
  await mailed(move, ada);
  const code = await mailed(request('new@example.org'));
  expect(await codeOf(join(code, 'handle: "ada", name: "Bob"'))).toBe('CONFLICT');
  const send = repeatable(join(code, 'handle: "bob", name: "Bob"'));
  expect([await send(), await send()]).toEqual(['done', 'done']);
  expect(await data('{ it: accountWithEmail(email: "new@example.org") { name } }', operator)).toEqual({
    it: { name: 'bob' },
  });
  for (const query of [
    describeLink(code),
    ...['bob', 'cyd'].map((handle) => join(code, `handle: "${handle}", name: "Bob"`)),
  ])
    expect((await ask(query)).errors).toMatchObject([{ extensions: { code: 'BAD_INPUT', field: 'code' } }]);
});

test('where names are addresses, a code signs up only its own', async () => {
  const { codeOf, mailed } = await serve(byEmail);
  expect(await codeOf(join(await mailed(request()), 'email: "bob@example.org"'))).toBe('BAD_INPUT');
});

test('the client signs up and in with a strict schema, former names and only trusted documents', async () => {
  const types = `extend schema @strict enum Side { BUYER SELLER }
    type Member @entity @was(name: "Person") @access(read: ["self"], write: ["self"]) {
      email: String! @unique @subject @was(name: "login") side: Side! bio: String stars: Int! @default(value: 0) }`;
  const trustedDocuments = { texts: new Map(), only: true };
  const { deliveries, url } = await serve({ social: false, types, trustedDocuments, linkPage: '/welcome' });
  const fields = [{ name: 'side', type: 'Side', values: ['BUYER', 'SELLER'] }];
  for (const expected of [
    { purpose: 'sign-up', input: { fields } },
    { purpose: 'sign-in', hasPassword: false },
  ]) {
    const graph = connect([url]);
    await requestSignInLink(graph, 'ada@example.org');
    const mailed = deliveries.pop()?.input['link'];
    expect(mailed).toMatch('http://127.0.0.1:4000/welcome#account-link=');
    const link = await readAccountLink(graph, mailed);
    expect(link).toMatchObject(expected);
    await link?.accept({ side: 'BUYER' });
    expect(graph.session?.name).toBe('ada@example.org');
  }
});

test('people return only to allowed pages', async () => {
  const { codeOf, data, mailed } = await serve();
  const to = (page: string) => request(undefined, `returnTo: "${page}"`);
  for (const page of ['https://other.example/', '//other.example', 'javascript:1', 'blob:https://shop.example/1', ''])
    expect(await codeOf(to(page))).toBe('BAD_INPUT');
  for (const [page, returnTo] of Object.entries({
    '/cart?a=1#b': 'http://127.0.0.1:4000/cart?a=1#b',
    [`https://shop.example/${'a'.repeat(300)}`]: 'https://shop.example/',
    'capacitor://localhost/': null,
  }))
    expect(await data(describeLink(await mailed(to(page))))).toMatchObject({ it: { returnTo } });
});

test('a short renewal ends after two minutes', async () => {
  const { ada, codeOf, data } = await serveWithAda();
  const renew = (renewal: string) => `mutation { it: renewSession(renewal: "${renewal}") { shortRenewal } }`;
  const again = renew(textAt(await data(renew(ada.renewal)), 'it', 'shortRenewal'));
  await data(again);
  passMinutes(2);
  expect(await codeOf(again)).toBe('UNAUTHENTICATED');
});

const leave = 'mutation { deleteAccount }';
const moveByLink = 'mutation { requestEmailConfirmation(email: "new@example.org") }';

/** An operator has created Ada. */
async function serveWithInvited(options?: Options) {
  const gateway = await serve({ ...byEmail, ...options });
  const { ask, begin, data, mailed, operator } = gateway;
  const create = 'mutation { it: createPerson(input: { email: "Ada@Example.org" }) { person { id } } }';
  return {
    ...gateway,
    id: textAt(await data(create, operator), 'it', 'person', 'id'),
    signInByLink: async () => begin(`signInWithLink(code: "${await mailed(request())}")`),
    reasonOf: async (...asked: Parameters<typeof ask>) => (await ask(...asked)).errors?.[0]?.extensions['reason'],
  };
}

test.each(['all', 'existing'] as const)(
  'with %s, a link gives an invited person their account',
  async (signInByLink) => {
    const { codeOf, data, id, mailed, operator, repeatable } = await serveWithInvited({ signInByLink });
    const account = () => data(`{ it: accountsOfPeople(people: ["${id}"]) { email role } }`, operator);
    const [code, other] = [await mailed(request()), await mailed(request())];
    expect(await data(describeLink(code))).toMatchObject({ it: { purpose: 'sign-in', takesOver: false } });
    expect(await codeOf(join(code, 'email: "ada@example.org"'))).toBe('BAD_INPUT');
    expect(await account()).toEqual({ it: [null] });
    const sends = [repeatable(use(code)), repeatable(use(other))];
    const outcomes = await Promise.all(sends.map((send) => send()));
    expect(new Set(outcomes)).toEqual(new Set(['done', 'BAD_INPUT']));
    expect(await Promise.all(sends.map((send) => send()))).toEqual(outcomes);
    for (const query of [use(code), use(other), describeLink(code)]) expect(await codeOf(query)).toBe('BAD_INPUT');
    expect(await account()).toEqual({ it: [{ email: expect.stringMatching(/^ada@example.org$/i), role: 'write' }] });
  },
);

test.each([
  'updatePerson(input: { id: ID, email: "bob@example.org" }) { __typename }',
  'deletePerson(input: { id: ID }) { deletedId } createPerson(input: { email: "ada@example.org" }) { __typename }',
  `setAccount(name: "ada@example.org", password: "${password}")`,
])('the link of an invited person ends with %s', async (fields) => {
  const { codeOf, data, id, mailed, operator } = await serveWithInvited();
  const code = await mailed(request());
  await data(`mutation { ${fields.replace('ID', `"${id}"`)} }`, operator);
  for (const query of [use(code), describeLink(code)]) expect(await codeOf(query)).toBe('BAD_INPUT');
});

test('a handle that looks like an address invites nobody', async () => {
  const { data, deliveries, operator } = await serve({ signInByLink: 'existing' });
  await data(importUser('ada@example.org'), operator);
  await data(request());
  expect(deliveries).toEqual([]);
});

test.each([leave, moveByLink])('a link proves for 5 minutes, and only on its device: %s', async (change) => {
  const { begin, data, reasonOf, signInByLink } = await serveWithInvited();
  const renewedAfter = (minutes: number, { renewal }: { readonly renewal: string }) => {
    passMinutes(minutes);
    return begin(`renewSession(renewal: "${renewal}")`);
  };
  const laptop = await renewedAfter(2, await renewedAfter(4, await signInByLink()));
  const phone = await signInByLink();
  expect(await reasonOf(change, laptop)).toBe('LINK_NEEDED');
  await data(change, await renewedAfter(4, phone));
});

test('a link to a former address proves nothing', async () => {
  const { data, mailed, reasonOf, signInByLink } = await serveWithInvited();
  const ada = await signInByLink();
  await data(`mutation { confirmEmail(code: "${await mailed(moveByLink, ada)}") }`, ada);
  expect(await data('{ myEmail myAccountHasPassword }', ada)).toEqual({
    myEmail: 'new@example.org',
    myAccountHasPassword: false,
  });
  expect(await reasonOf(leave, ada)).toBe('LINK_NEEDED');
});

test('a link does not replace a password that the person has', async () => {
  const { begin, codeOf, data, mailed } = await serveWithAda();
  const ada = await begin(`signInWithLink(code: "${await mailed(request())}")`);
  expect(await data('{ myAccountHasPassword }', ada)).toEqual({ myAccountHasPassword: true });
  for (const change of [leave, moveByLink]) expect(await codeOf(change, ada)).toBe('BAD_INPUT');
});

test('the client mails the link that a change needs', async () => {
  const { deliveries, url } = await serve(byEmail);
  const graph = connect([url]);
  await requestSignInLink(graph, 'ada@example.org');
  for (const outcome of ['mailed', 'done']) {
    await (await readAccountLink(graph, deliveries.pop()?.input['link']))?.accept();
    expect(await withLinkAsProof(graph, () => graph.mutate(leave))).toBe(outcome);
  }
  await expect(withLinkAsProof(graph, () => graph.mutate(leave))).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});
