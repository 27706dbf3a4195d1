// Goal: a confirmed address signs in to one account, and nobody keeps its owner out or keeps a way into their account.
import { assert, expect, onTestFinished, test, vi } from 'vitest';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { GraphError } from '#server/graph/errors.ts';
import { decodeGlobalId } from '#server/graph/opaque-text.ts';
import { Authenticator } from './testing/authenticator.ts';
import { password, serveWithAccounts, type Person } from './testing/gateway-with-accounts.ts';

const next = 'another long phrase';
const signIn = (name: string, given = password) => `signIn(name: "${name}", password: "${given}")`;
const confirm = (code: string, more = '') => `mutation { confirmEmail(code: "${code}" ${more}) }`;
const change = (email: string) => `mutation { requestEmailConfirmation(email: "${email}", password: "${password}") }`;
const forgot = (name: string) => `mutation { requestPasswordReset(name: "${name}") }`;
const reset = (code: string) => `resetPassword(code: "${code}", password: "${next}")`;
const setEmail = (name: string, email: string) => `mutation { setAccount(name: "${name}", email: "${email}") }`;
const note = 'mutation { createNote(input: {}) { note { id } } }';

/** `subject`: the property of `Person` that is the name of an account. */
async function serve(subject: 'email' | 'handle', stated = '') {
  // The log of a node in memory begins at this time.
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const types = `
    type Person @entity(key: "${subject}") @subject${stated} @access(read: ["self"], write: ["self"]) { ${subject}: String! }
    type Note @entity @deny(create: ["everybody"], caller: { hasConfirmedEmail: false }) @access(read: ["everybody"], write: ["everybody"]) { text: String }`;
  const gateway = await serveWithAccounts({ types, social: false });
  /** The code of the only link that was sent since the last call. */
  const codeTo = (email: string): string => {
    const sent = gateway.deliveries.splice(0);
    expect(sent.map(({ input }) => input['email'])).toEqual([email]);
    return sent[0]?.secret ?? '';
  };
  const signUpText = (name: string, email?: string) =>
    `signUp(input: { ${subject}: "${name}" }, password: "${password}", email: ${JSON.stringify(email ?? null)})`;
  const signUp = (name: string, email?: string) => gateway.begin(signUpText(name, email));
  const confirmed = async (name: string, email = name): Promise<Person> => {
    const person = await signUp(name, email);
    await gateway.data(confirm(codeTo(email)), person);
    return person;
  };
  /** The code of the error of a field that returns a session, or `done`. */
  const tried = (field: string) => gateway.codeOf(`mutation { ${field} { name } }`);
  return { ...gateway, codeTo, signUp, signUpText, confirmed, tried };
}

test('a person signs up with an address, confirms it, and then signs in and resets with it', async () => {
  const { begin, codeTo, data, signUp, tried } = await serve('handle');
  const ada = await signUp('ada', 'Ada@example.org');
  const code = codeTo('Ada@example.org');
  expect(await tried(signIn('ada@example.org'))).toBe('UNAUTHENTICATED');
  await data(confirm(code), ada);
  expect((await begin(signIn('ADA@EXAMPLE.ORG'))).id).toBe(ada.id);
  await data(forgot('ada@example.org'));
  await begin(reset(codeTo('Ada@example.org')));
  expect((await begin(signIn('ada@example.org', next))).id).toBe(ada.id);
});

test('on another device, the password confirms in place of the session', async () => {
  const { codeOf, codeTo, signUp, tried } = await serve('handle');
  await signUp('ada', 'ada@example.org');
  const code = codeTo('ada@example.org');
  expect(await codeOf(confirm(code, `password: "${next}"`))).toBe('UNAUTHENTICATED');
  expect(await codeOf(confirm(code, `password: "${password}"`))).toBe('done');
  expect(await tried(signIn('ada@example.org'))).toBe('done');
});

test('a retry of signing up sends no second link, and a wrong address creates nobody', async () => {
  const { codeTo, repeatable, signUpText, tried } = await serve('handle');
  expect(await tried(signUpText('ada', 'a@b.example,c@d.example'))).toBe('BAD_INPUT');
  const send = repeatable(`mutation { ${signUpText('ada', 'ada@example.org')} { name } }`);
  expect([...(await Promise.all([send(), send()])), await send()]).toEqual(['done', 'done', 'done']);
  codeTo('ada@example.org');
});

test('links that strangers have asked for do not keep the owner of the address from signing up', async () => {
  const { deliveries, signUp } = await serve('handle');
  for (let nth = 0; nth <= 10; nth++) await signUp(`person${nth}`, 'ada@example.org');
  expect(deliveries).toHaveLength(5);
});

test('an address belongs to whoever confirms it first, until they change it or leave', async () => {
  const { begin, codeOf, codeTo, confirmed, data, signUp, tried } = await serve('handle');
  const early = await signUp('early', 'ADA@example.org');
  const code = codeTo('ADA@example.org');
  const ada = await confirmed('ada', 'ada@example.org');
  expect(await codeOf(confirm(code), early)).toBe('CONFLICT');
  // Signing up does not tell that the address is taken.
  const late = await signUp('late', 'ada@example.org');
  const lateCode = codeTo('ada@example.org');
  await data(change('new@example.org'), ada);
  await data(confirm(codeTo('new@example.org')), ada);
  expect(await tried(signIn('ada@example.org'))).toBe('UNAUTHENTICATED');
  await data(confirm(code), early);
  await data(`mutation { deleteAccount(password: "${password}") }`, early);
  await data(confirm(lateCode), late);
  expect((await begin(signIn('ada@example.org'))).id).toBe(late.id);
});

test('a handle that looks like an address neither wins over it nor passes for it', async () => {
  const { begin, codeOf, codeTo, confirmed, data } = await serve('handle');
  const eve = await confirmed('chair@example.org', 'eve@example.net');
  expect(await codeOf(note, eve)).toBe('FORBIDDEN');
  const chair = await confirmed('chair', 'chair@example.org');
  expect(await codeOf(note, chair)).toBe('done');
  expect((await begin(signIn('chair@example.org'))).id).toBe(chair.id);
  await data(forgot('chair@example.org'));
  expect((await begin(reset(codeTo('chair@example.org')))).id).toBe(chair.id);
  // Her own password still signs her in under her handle.
  expect((await begin(signIn('chair@example.org'))).id).toBe(eve.id);
});

test('where names are addresses, confirming another one renames the account', async () => {
  const { codeOf, codeTo, confirmed, data, signUpText, tried } = await serve('email');
  expect(await tried(signUpText('chair@example.org', 'eve@example.net'))).toBe('BAD_INPUT');
  const eve = await confirmed('chair@example.org');
  await data(change('eve@example.net'), eve);
  await data(confirm(codeTo('eve@example.net')), eve);
  expect(await data('{ me { email } myEmail }', eve)).toEqual({
    me: { email: 'eve@example.net' },
    myEmail: 'eve@example.net',
  });
  expect(await codeOf(note, eve)).toBe('done');
  // This is another address, though its capitals are the same.
  await confirmed('chaır@example.org');
  const chair = await confirmed('chair@example.org');
  expect(await data('{ me { email } }', chair)).toEqual({ me: { email: 'chair@example.org' } });
});

test('a reset gives the owner the account that has taken their address, and ends every way of the other', async () => {
  const { begin, codeOf, codeTo, data, operator, signUp, tried } = await serve('email');
  await signUp('chair@example.org');
  codeTo('chair@example.org');
  await data(forgot('Chair@example.org'));
  const claim = codeTo('chair@example.org');
  // Signing out does not end the owner's code.
  await data('mutation { signOutEverywhere }', await begin(signIn('chair@example.org')));
  const eve = await begin(signIn('chair@example.org'));
  await data(change('chair@example.org'), eve);
  const pending = codeTo('chair@example.org');
  const options = await data(`mutation { it: passkeyOptions(site: "shop.example", password: "${password}") }`, eve);
  const made = {
    challenge: textAt(options, 'it', 'challenge'),

    user: { id: textAt(options, 'it', 'user', 'id') },
  };
  const answer = new Authenticator().create(made, 'https://shop.example');
  await data('mutation ($answer: JSON!) { addPasskey(answer: $answer) }', eve, { answer });

  const chair = await begin(reset(claim));
  expect(await codeOf(note, chair)).toBe('done');
  expect([await codeOf('{ myEmail }', eve), await tried(signIn('chair@example.org'))]).toEqual([
    'UNAUTHENTICATED',
    'UNAUTHENTICATED',
  ]);
  expect(await codeOf(confirm(pending), chair)).toBe('BAD_INPUT');
  expect(await data('{ it: accountWithEmail(email: "chair@example.org") { passkeys } }', operator)).toEqual({
    it: { passkeys: 0 },
  });
});

test('a link to an unconfirmed name is of no use after a rename, or for an operator', async () => {
  const { codeTo, data, deliveries, operator, signUp, tried } = await serve('email');
  const { id } = await signUp('typo@example.org');
  codeTo('typo@example.org');
  await data(forgot('typo@example.org'));
  const claim = codeTo('typo@example.org');
  await data(`mutation { updatePerson(input: { id: "${id}", email: "ada@example.org" }) { __typename } }`, operator);
  expect(await tried(reset(claim))).toBe('BAD_INPUT');
  await data('mutation { setAccount(name: "ada@example.org", operates: true) }', operator);
  await data(forgot('ada@example.org'));
  expect(deliveries).toEqual([]);
});

test('an operator gives an imported person an address, with which they get in', async () => {
  const { begin, codeOf, codeTo, confirmed, data, operator, tried } = await serve('handle');
  const bob = await confirmed('bob', 'bob@example.org');
  await data('mutation { createPerson(input: { handle: "ada" }) { __typename } }', operator);
  expect(await codeOf(setEmail('ada', 'BOB@example.org'), operator)).toBe('CONFLICT');
  await data(setEmail('ada', 'ada@example.org'), operator);
  expect(await tried(signIn('ada', '!'))).toBe('UNAUTHENTICATED');
  await data(forgot('ada@example.org'));
  const ada = await begin(reset(codeTo('ada@example.org')));
  // The same address again ends no session.
  await data(setEmail('ada', 'ada@example.org'), operator);
  expect(await codeOf(note, ada)).toBe('done');

  const ofPeople = `{ it: accountsOfPeople(people: ["${ada.id}"]) { name role email providers passkeys } }`;
  const ofEmail = '{ it: accountWithEmail(email: "ADA@example.org") { person { id } } }';
  expect(await data(ofPeople, operator)).toEqual({
    it: [{ name: 'ada', role: 'write', email: 'ada@example.org', providers: [], passkeys: 0 }],
  });
  for (let round = 0; round < 3; round++)
    expect(await data(ofEmail, operator)).toEqual({ it: { person: { id: ada.id } } });
  for (const query of [ofPeople, ofEmail])
    expect([await codeOf(query, bob), await codeOf(query)]).toEqual(['FORBIDDEN', 'FORBIDDEN']);
  await data(setEmail('ada', ''), operator);
  expect(await data(ofEmail, operator)).toEqual({ it: null });
});

test('a person who is brought back loses an address that was taken meanwhile', async () => {
  const { begin, confirmed, data, operator, service } = await serve('handle');
  const ada = await confirmed('ada', 'ada@example.org');
  const entities = [{ ...service.state.graph.entity(decodeGlobalId(ada.id).id), needs: [] }];
  const rows = JSON.stringify({ entities, associations: [], needs: [], needed: [] });
  await data(`mutation { deleteAccount(password: "${password}") }`, ada);
  const heir = await confirmed('heir', 'ada@example.org');
  await data('mutation ($rows: [String!]!) { undeleteEntities(rows: $rows) { index } }', operator, { rows });
  expect(await data('{ myEmail }', await begin(signIn('ada')))).toEqual({ myEmail: null });
  expect((await begin(signIn('ada@example.org'))).id).toBe(heir.id);
});

test('an account that 0.6.0 has renamed is closed to its former mailbox, and to the codes in it', async () => {
  const { codeOf, codeTo, confirmed, data, deliveries, operator, service, tried } = await serve('email');
  const ada = await confirmed('desk@firm.example');
  await data(forgot('desk@firm.example'));
  const code = codeTo('desk@firm.example');
  const [{ graph }, { id }] = [service.state, decodeGlobalId(ada.id)];
  const [before, keys] = [graph.entity(id), [...graph.keys].filter(([key]) => key.includes('__Email'))];
  await data(
    `mutation { updatePerson(input: { id: "${ada.id}", email: "ada@home.example" }) { __typename } }`,
    operator,
  );
  // That release has left the account and the key of its address as they were.
  assert(before !== null && keys.length === 1);
  service.state.graph.entities.set(id, { ...before, properties: { ...before.properties, email: 'ada@home.example' } });
  for (const [key] of keys) service.state.graph.keys.set(key, id);

  await data(forgot('desk@firm.example'));
  expect(deliveries).toEqual([]);
  expect([await tried(reset(code)), await tried(signIn('desk@firm.example'))]).toEqual([
    'BAD_INPUT',
    'UNAUTHENTICATED',
  ]);
  expect([await data('{ myEmail }', ada), await codeOf(note, ada)]).toEqual([{ myEmail: null }, 'FORBIDDEN']);
  await confirmed('desk@firm.example');
  await data(forgot('ada@home.example'));
  expect(await tried(reset(codeTo('ada@home.example')))).toBe('done');
});

test('a name that an operator removes as the address gets no reset until it is confirmed again', async () => {
  const { codeTo, data, deliveries, operator, signUp, tried } = await serve('email');
  const email = 'desk@firm.example';
  await signUp(email);
  codeTo(email);
  await data(forgot(email));
  await data(setEmail(email, ''), operator);
  expect(await tried(reset(codeTo(email)))).toBe('BAD_INPUT');
  await data(forgot(email));
  expect(deliveries).toEqual([]);
  await data(setEmail(email, email), operator);
  await data(forgot(email));
  expect(await tried(reset(codeTo(email)))).toBe('done');
});

test('all spellings of an address lead to one account, and share its attempts', async () => {
  const { codeOf, confirmed, data, operator, signUp, tried } = await serve('handle');
  await confirmed('jo', 'jo@bücher.example');
  await signUp('bo');
  expect(await codeOf(setEmail('bo', 'jo@xn--bcher-kva.example'), operator)).toBe('CONFLICT');
  await data(setEmail('jo', 'jo@xn--bcher-kva.example '), operator);
  for (let dots = 0; dots < 10; dots++)
    expect(await tried(signIn(` JO@bücher.example${'.'.repeat(dots)}`))).toBe('done');
  expect(await tried(signIn('jo@xn--bcher-kva.example'))).toBe('RATE_LIMITED');
});

test.each([
  ['email', '', 'BAD_INPUT'],
  ['email', '(isEmail: false)', 'done'],
  ['handle', '(isEmail: true)', 'BAD_INPUT'],
] as const)('with %s @subject%s, a sign-up under a name that is no address is %s', async (subject, stated, outcome) => {
  const { signUpText, tried } = await serve(subject, stated);
  expect(await tried(signUpText('bo@example,org'))).toBe(outcome);
});

test('a sign-up is one commit, and operators see its pending address after the code has ended', async () => {
  const { begin, codeOf, data, operator, service, signUp } = await serve('handle');
  const ada = await signUp('ada', 'ada@exmaple.org');
  expect(service.mutations).toHaveLength(1);
  const query = '{ it: accountWithName(name: "ADA") { email pendingEmail } }';
  expect([await codeOf(query, ada), await codeOf(query)]).toEqual(['FORBIDDEN', 'FORBIDDEN']);
  await data('mutation { signOutEverywhere }', ada);
  await data('mutation { removePasskeys }', await begin(signIn('ada')));
  expect(await data(query, operator)).toEqual({ it: { email: null, pendingEmail: 'ada@exmaple.org' } });
  await data(setEmail('ada', 'ada@example.org'), operator);
  expect(await data(query, operator)).toEqual({ it: { email: 'ada@example.org', pendingEmail: null } });
});

test('the link is sent if a sign-up is committed after its node has stopped waiting', async () => {
  const { codeOf, codeTo, deliveries, service, signUpText, tried } = await serve('handle');
  const mutate = vi.spyOn(service, 'mutate').mockRejectedValue(new GraphError('OUTCOME_UNKNOWN', 'no answer'));
  expect(await tried(signUpText('ada', 'ada@example.org'))).toBe('OUTCOME_UNKNOWN');
  const [request] = mutate.mock.lastCall ?? assert.fail();
  mutate.mockRestore();
  await service.mutate(request);
  await expect.poll(() => deliveries, { timeout: 30_000 }).toHaveLength(1);
  expect(await codeOf(confirm(codeTo('ada@example.org'), `password: "${password}"`))).toBe('done');
});
