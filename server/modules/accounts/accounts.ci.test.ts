// Goal: an account is independent of its profile, its name is that of one person, and nobody tries or sends more than their share. Method: a gateway
// with accounts over a graph in memory.
import { expect, test, vi } from 'vitest';
import { GraphError } from '#server/graph/errors.ts';
import { propertiesBytesMax } from '#server/graph/limits.ts';
import { password, serveWithAccounts } from './testing/gateway-with-accounts.ts';

const signIn = (name: string, given = password): string => `signIn(name: "${name}", password: "${given}")`;
const signUp = (handle: string): string =>
  `mutation { signUp(input: { handle: "${handle}", name: "x" }, password: "battery staple") { name } }`;

test('a password is changed while the profile changes, and the profile keeps its version', async () => {
  const { begin, data, operator, service, signUp: join } = await serveWithAccounts();
  const ada = await join('ada');
  const profile = `{ user(id: "${ada.id}") { version updatedAt } }`;
  let saved: unknown;
  vi.spyOn(service, 'mutate').mockImplementationOnce(async (request) => {
    await data(`mutation { updateUser(input: { id: "${ada.id}", bio: "draft" }) { user { id } } }`, ada);
    saved = await data(profile);
    return service.mutate(request);
  });
  await begin(`changePassword(password: "${password}", next: "battery staple")`, ada);
  await data('mutation { setAccount(name: "ada", operates: true) }', operator);
  expect(await data(profile)).toEqual(saved);
  await begin(signIn('ada', 'battery staple'));
});

test('a form can tell the errors of signing up and in apart by their fields', async () => {
  const { ask } = await serveWithAccounts();
  expect((await ask(signUp('a b'))).errors).toMatchObject([
    { message: expect.stringMatching(/^handle may only/), extensions: { field: 'handle', reason: 'KEY_CHARACTERS' } },
  ]);
  expect((await ask(`mutation { ${signIn('nobody')} { name } }`)).errors).toMatchObject([
    { extensions: { code: 'UNAUTHENTICATED', reason: 'CREDENTIALS_WRONG' } },
  ]);
});

test('nobody signs up with a blank name', async () => {
  const { ask } = await serveWithAccounts();
  const { errors } = await ask(
    'mutation { signUp(input: { handle: "ada", name: " " }, password: "a long enough phrase") { name } }',
  );
  expect(errors).toMatchObject([{ message: 'name must not be blank', extensions: { field: 'name' } }]);
});

test('subscribers are not told of changes of an account, also if its person has a computed property', async () => {
  const types = 'extend type User { popularity: Int! @computed(count: "friends") }';
  const { data, signUp: join, url } = await serveWithAccounts({ types });
  const ada = await join('ada');
  await data('mutation { removePasskeys }', ada);
  await join('bob');
  const query = 'subscription { entitiesChanged(types: ["User"], fromCommit: "2") { kind } }';
  const { body } = await fetch(`${url}/graphql?query=${encodeURIComponent(query)}`, {
    headers: { accept: 'text/event-stream' },
  });
  let text = '';
  for await (const part of body ?? []) if ((text += Buffer.from(part).toString()).includes('"kind"')) break;
  expect(/"kind":"(\w+)"/.exec(text)?.[1]).toBe('ADDED');
});

test('a profile may be as large as any entity, and its account can still be changed', async () => {
  const { begin, codeOf, data, operator, signUp: join } = await serveWithAccounts();
  const empty = { handle: 'ada', name: 'Ada', a: 'x'.repeat(8_192), b: '' };
  const { a, b } = { ...empty, b: 'x'.repeat(propertiesBytesMax - JSON.stringify(empty).length) };
  const { id } = await join('ada', `handle: "ada", name: "Ada", properties: { a: "${a}", b: "${b}" }`);
  for (const operates of [true, false])
    await data(`mutation { setAccount(name: "ada", operates: ${operates}) }`, operator);
  const ada = await begin(signIn('ada'));
  const rename = (name: string) =>
    codeOf(`mutation { updateUser(input: { id: "${id}", name: "${name}" }) { user { id } } }`, ada);
  expect([await rename('Eva'), await rename('Edda')]).toEqual(['done', 'TOO_LARGE']);
});

test('people change their password although no rule lets them change their entity', async () => {
  const types =
    'type Member @entity(key: "login") @access(read: ["everybody"], create: ["self"], update: []) { login: String! @subject }';
  const { begin, signUp: join } = await serveWithAccounts({ types });
  const ada = await join('ada', 'login: "ada"');
  expect((await begin(`changePassword(password: "${password}", next: "battery staple")`, ada)).id).toBe(ada.id);
});

test.each([
  ['mira', 'Mira'],
  ['MiRa', 'mira'],
  ['MiRa', 'MIRA'],
  ['Strauß', 'STRAUSS'],
  ['E\u0301mile', 'émile'],
])('beside %s nobody signs up as %s, and both sign the first one in', async (first, second) => {
  const { begin, codeOf, data, signUp: join, operator } = await serveWithAccounts();
  const person = await join(first);
  expect(await codeOf(signUp(second))).toBe('CONFLICT');
  expect([(await begin(signIn(first))).id, (await begin(signIn(second))).id]).toEqual([person.id, person.id]);
  await data(`mutation { deleteUser(input: { id: "${person.id}" }) { deletedId } }`, operator);
  expect(await codeOf(signUp(second))).toBe('done');
});

test('a new name of an account must differ by more than case, and frees the former one', async () => {
  const { codeOf, operator, signUp: join } = await serveWithAccounts();
  const [mira, noor] = [await join('Mira'), await join('noor')];
  const rename = (id: string, handle: string) =>
    codeOf(`mutation { updateUser(input: { id: "${id}", handle: "${handle}" }) { user { id } } }`, operator);
  expect(await rename(noor.id, 'MIRA')).toBe('CONFLICT');
  expect([await rename(mira.id, 'MIRA'), await rename(mira.id, 'Kim')]).toEqual(['done', 'done']);
  expect([await rename(noor.id, 'mira'), await codeOf(signUp('kim'))]).toEqual(['done', 'CONFLICT']);
});

test('people sign up and in after their @subject was renamed', async () => {
  const types =
    'type Member @entity(key: "login") @access(read: ["everybody"], write: ["self"]) { login: String! @subject @was(name: "nick") }';
  const { begin, data, signUp: join } = await serveWithAccounts({ types });
  for (const ada of [await join('ada', 'login: "ada"'), await begin(signIn('ada'))])
    expect(await data('{ me { login } }', ada)).toEqual({ me: { login: 'ada' } });
});

test('attempts count by the address, whichever token comes with them and however the name is spelt', async () => {
  const { codeOf, signUp: join } = await serveWithAccounts();
  const others = [await join('one'), await join('two')];
  const codes: unknown[] = [];
  for (let time = 0; time < 12; time++)
    codes.push(await codeOf(`mutation { ${signIn(time % 3 ? 'ada' : 'Ada', '')} { name } }`, others[time % 2]));
  expect(codes.slice(9)).toEqual(['UNAUTHENTICATED', 'RATE_LIMITED', 'RATE_LIMITED']);
});

test('an address creates only so many accounts, unless an operator does', async () => {
  const { codeOf, operator, signUp: join } = await serveWithAccounts({ limits: { signUpsPerHourMax: 2 } });
  const [ada] = [await join('ada'), await join('bob')];
  expect([await codeOf(signUp('cyd')), await codeOf(signUp('cyd'), ada)]).toEqual(['RATE_LIMITED', 'RATE_LIMITED']);
  expect(await codeOf(signUp('cyd'), operator)).toBe('done');
});

test('a person sends only so many pictures, with all of their tokens', async () => {
  const { begin, fetch, operator, signUp: join } = await serveWithAccounts({ limits: { picturesPerHourMax: 2 } });
  const [ada, bob] = [await join('ada'), await join('bob')];
  const statuses: number[] = [];
  for (const { token } of [ada, ada, await begin(signIn('ada')), bob, operator, operator, operator]) {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'image/gif' };
    statuses.push((await fetch('/pictures', { method: 'POST', headers, body: 'GIF89a' })).status);
  }
  expect(statuses).toEqual([201, 201, 429, 201, 201, 201, 201]);
});

test('a very long name is refused at once', async () => {
  const { codeOf } = await serveWithAccounts();
  const name = `a${'\u0323\u0301'.repeat(10_000)}`;
  expect([await codeOf(signUp(name)), await codeOf(`mutation { ${signIn(name)} { name } }`)]).toEqual([
    'TOO_LARGE',
    'UNAUTHENTICATED',
  ]);
});

test('deleting an account needs its password, and takes along only what the person may delete', async () => {
  const { codeOf, data, signUp: join } = await serveWithAccounts();
  const [ada, bob] = [await join('ada'), await join('bob')];
  for (const who of [bob, ...Array.from({ length: 51 }, () => ada)])
    await data(`mutation { postStatus(input: { author: "${who.id}", text: "x" }) { __typename } }`, who);
  await data(`mutation { befriend(input: { user: "${ada.id}", friend: "${bob.id}" }) { changed } }`, ada);
  const remove = (args: string, who = ada) => codeOf(`mutation { deleteAccount(${args}) }`, who);
  const all = () => data('{ users { nodes { handle } } statuses(first: 100) { nodes { author { handle } } } }');
  const before = await all();
  expect(await remove('along: "posted"')).toBe('BAD_INPUT');
  expect(await remove('password: "wrong", along: "posted"')).toBe('UNAUTHENTICATED');
  expect(await remove(`password: "${password}", along: "nothing"`)).toBe('BAD_INPUT');
  expect(await remove(`password: "${password}", along: "asks"`)).toBe('FORBIDDEN');
  expect(await all()).toEqual(before);
  expect(await remove(`password: "${password}", along: "posted"`)).toBe('done');
  expect(await remove(`password: "${password}"`, bob)).toBe('done');
  expect(await all()).toEqual({ users: { nodes: [] }, statuses: { nodes: [{ author: null }] } });
});

test('deleting an account goes along an association without an inverse, and takes only its own of the hidden entities', async () => {
  const types = `extend type User { files: [File!]! @association(type: "keeps") }
    type File @entity @access(read: ["everybody"], write: ["owner"]) @deny(read: ["everybody"], where: { isHidden: { eq: true } }) {
      isHidden: Boolean @index
      owner: User @association(type: "ownedby", inverse: "owns")
    }`;
  const { codeOf, data, operator, signUp: join } = await serveWithAccounts({ types });
  const [ada, bob] = [await join('ada'), await join('bob')];
  const files = Array.from({ length: 60 }, (_, nth) => ({
    createFile: { owner: nth === 0 ? bob.id : ada.id, isHidden: nth < 2 },
  }));
  const operations = [...files, { updateUser: { id: ada.id, files: { connect: files.map((_, nth) => `#${nth}`) } } }];
  await data('mutation ($input: BatchInput!) { batch(input: $input) { ids } }', operator, { input: { operations } });
  expect(await codeOf(`mutation { deleteAccount(password: "${password}", along: "keeps") }`, ada)).toBe('done');
  expect(await data('{ users { totalCount } files { nodes { owner { handle } } } }', operator)).toEqual({
    users: { totalCount: 1 },
    files: { nodes: [{ owner: { handle: 'bob' } }] },
  });
});

test('the retry of a slow deletion is the same command, and succeeds once the person is gone', async () => {
  const { repeatable, service, signUp: join } = await serveWithAccounts();
  const remove = repeatable(`mutation { deleteAccount(password: "${password}") }`, await join('ada'));
  const late = new GraphError('OUTCOME_UNKNOWN', 'no answer');
  const mutate = vi.spyOn(service, 'mutate').mockRejectedValueOnce(late);
  expect(await remove()).toBe('OUTCOME_UNKNOWN');
  mutate.mockImplementationOnce(async (request) => {
    await service.mutate(request);
    throw late;
  });
  expect(await remove()).toBe('done');
  const [first, second] = mutate.mock.calls.map(([{ idempotencyKey }]) => idempotencyKey);
  expect([first, second]).toEqual([expect.any(String), first]);
});

test('the retry of a sign-up gets its refusal again, and a session only with its password', async () => {
  const { repeatable } = await serveWithAccounts();
  const send = (query: string, key: string) => repeatable(query, undefined, {}, key)();
  const ofOther = signUp('ada').replace('battery staple', 'another long phrase');
  expect([await send(signUp('ada'), 'own'), await send(signUp('ada'), 'own')]).toEqual(['done', 'done']);
  expect(await send(ofOther, 'own')).toBe('IDEMPOTENCY_MISMATCH');
  expect([await send(ofOther, 'late'), await send(ofOther, 'late')]).toEqual(['CONFLICT', 'CONFLICT']);
});
