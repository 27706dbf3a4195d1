// Goal: people sign in with a password, their tokens follow the account, and they change only what is theirs. Method: a gateway with accounts over a
// graph in memory.
import { expect, onTestFinished, test, vi } from 'vitest';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { serveGateway, type ServedGateway } from '#server/gateway/testing/served-gateway.ts';

interface Session {
  readonly token: string;
  readonly renewal: string;
}
interface Answer {
  readonly data: Readonly<Record<string, Data>> | null;
  readonly errors?: readonly { readonly message: string; readonly extensions: { readonly code: string } }[];
}

async function serve(): Promise<ServedGateway> {
  const gateway = await serveGateway({
    schema: { social: true, accounts: true },
    clusterSecret: 'a secret of this test',
  });
  onTestFinished(() => gateway.close());
  return gateway;
}

async function ask(gateway: ServedGateway, query: string, token?: string): Promise<Answer> {
  const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
  return JSON.parse(String((await gateway.post(query, {}, headers)).body)) as Answer;
}

async function codeOf(answer: Promise<Answer>): Promise<string> {
  return (await answer).errors?.[0]?.extensions.code ?? 'done';
}

const session = '{ token renewal person { id handle } }';
const password = 'correct horse';

async function signUp(gateway: ServedGateway, handle: string): Promise<Session & { readonly id: string }> {
  const input = `{ handle: "${handle}", name: "${handle}" }`;
  const { data } = await ask(
    gateway,
    `mutation { session: signUp(input: ${input}, password: "${password}") ${session} }`,
  );
  const made = data?.['session'] as unknown as Session & { readonly person: { readonly id: string } };
  return { ...made, id: made.person.id };
}

const signIn = (name: string, given = password): string =>
  `mutation { signIn(name: "${name}", password: "${given}") ${session} }`;

test('a person creates an account, signs in, and is somebody', async () => {
  const gateway = await serve();
  const { token, renewal } = await signUp(gateway, 'ada');
  expect((await ask(gateway, '{ me { handle } }', token)).data).toEqual({ me: { handle: 'ada' } });
  expect((await ask(gateway, '{ me { handle } users { totalCount } }')).data).toEqual({
    me: null,
    users: { totalCount: 1 },
  });
  expect(await codeOf(ask(gateway, signIn('ada')))).toBe('done');
  expect(await codeOf(ask(gateway, `mutation { renewSession(renewal: "${renewal}") ${session} }`))).toBe('done');
  // A token for requests does not renew, and the other way round.
  expect(await codeOf(ask(gateway, `mutation { renewSession(renewal: "${token}") ${session} }`))).toBe(
    'UNAUTHENTICATED',
  );
  expect(await codeOf(ask(gateway, '{ me { id } }', renewal))).toBe('UNAUTHENTICATED');
});

test('a wrong password and an unknown name get the same answer, and too many attempts none', async () => {
  const gateway = await serve();
  await signUp(gateway, 'ada');
  const wrong = await ask(gateway, signIn('ada', 'wrong password'));
  expect(wrong.errors).toEqual((await ask(gateway, signIn('bob'))).errors);
  expect(wrong.errors?.[0]?.extensions.code).toBe('UNAUTHENTICATED');
  const codes: string[] = [];
  for (let attempt = 0; attempt < 12; attempt++)
    codes.push(await codeOf(ask(gateway, signIn('ada', `guess ${attempt}`))));
  expect(codes.at(-1)).toBe('RATE_LIMITED');
  expect(await codeOf(ask(gateway, signIn('bob')))).toBe('UNAUTHENTICATED');
});

test('the name of an account is taken, also by a person without one, and a repeated request succeeds', async () => {
  const gateway = await serve();
  await signUp(gateway, 'ada');
  const again = (given: string): string =>
    `mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "${given}") ${session} }`;
  expect(await codeOf(ask(gateway, again('another password')))).toBe('CONFLICT');
  expect(await codeOf(ask(gateway, again(password)))).toBe('done');
  expect(await codeOf(ask(gateway, again('short')))).toBe('BAD_INPUT');
});

test('a session ends everywhere at once, also on open connections', async () => {
  const gateway = await serve();
  const { renewal, token } = await signUp(gateway, 'ada');
  const stream = await fetch(`${gateway.url}/graphql`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json', accept: 'text/event-stream' },
    body: JSON.stringify({ query: 'subscription { entitiesChanged(types: ["Status"]) { entityId } }' }),
  });
  const ended = vi.fn();
  stream.text().then(ended, ended);
  expect((await ask(gateway, 'mutation { signOutEverywhere }', token)).data).toEqual({ signOutEverywhere: true });
  await expect.poll(() => ended).toHaveBeenCalled();
  expect(await codeOf(ask(gateway, '{ me { id } }', token))).toBe('UNAUTHENTICATED');
  expect(await codeOf(ask(gateway, `mutation { renewSession(renewal: "${renewal}") ${session} }`))).toBe(
    'UNAUTHENTICATED',
  );
});

test('a new password needs the present one', async () => {
  const gateway = await serve();
  const { token } = await signUp(gateway, 'ada');
  const change = (present: string): string =>
    `mutation { changePassword(password: "${present}", next: "battery staple") ${session} }`;
  expect(await codeOf(ask(gateway, change('wrong password'), token))).toBe('UNAUTHENTICATED');
  expect(await codeOf(ask(gateway, change(password), token))).toBe('done');
  expect(await codeOf(ask(gateway, signIn('ada')))).toBe('UNAUTHENTICATED');
  expect(await codeOf(ask(gateway, signIn('ada', 'battery staple')))).toBe('done');
});

test('no query reaches what belongs to an account', async () => {
  const gateway = await serve();
  const { id, token } = await signUp(gateway, 'ada');
  const { data } = await ask(gateway, `{ me { properties } user(id: "${id}") { properties } }`, token);
  const properties = { handle: 'ada', name: 'ada' };
  expect(data).toEqual({ me: { properties }, user: { properties } });
  const write = `mutation { updateUser(input: { id: "${id}", properties: { __account: null } }) { user { id } } }`;
  expect(await codeOf(ask(gateway, write, token))).toBe('FORBIDDEN');
});

test('a friendship is asked for and accepted, unless somebody is blocked', async () => {
  const gateway = await serve();
  const [ada, bob, cyd] = [await signUp(gateway, 'ada'), await signUp(gateway, 'bob'), await signUp(gateway, 'cyd')];
  const befriend = (user: string, friend: string): string =>
    `mutation { befriend(input: { user: "${user}", friend: "${friend}" }) { friend { handle } edge { node { handle } } } }`;
  const friends = async (): Promise<unknown> =>
    (await ask(gateway, '{ me { friends { nodes { handle } } friendRequests { nodes { handle } } } }', bob.token))
      .data?.['me'];
  expect((await ask(gateway, befriend(ada.id, bob.id), ada.token)).data).toEqual({
    befriend: { friend: { handle: 'bob' }, edge: null },
  });
  expect(await friends()).toEqual({ friends: { nodes: [] }, friendRequests: { nodes: [{ handle: 'ada' }] } });
  expect(await codeOf(ask(gateway, befriend(ada.id, bob.id), cyd.token))).toBe('FORBIDDEN');
  const direct = `mutation { addAssociation(input: { from: "${ada.id}", type: "friend", to: "${cyd.id}" }) { changed } }`;
  expect(await codeOf(ask(gateway, direct, ada.token))).toBe('FORBIDDEN');
  expect(await codeOf(ask(gateway, befriend(bob.id, ada.id), bob.token))).toBe('done');
  expect(await friends()).toEqual({ friends: { nodes: [{ handle: 'ada' }] }, friendRequests: { nodes: [] } });
  const block = `mutation { updateUser(input: { id: "${bob.id}", blocked: { connect: ["${cyd.id}"] } }) { user { id } } }`;
  expect(await codeOf(ask(gateway, block, bob.token))).toBe('done');
  expect(await codeOf(ask(gateway, befriend(cyd.id, bob.id), cyd.token))).toBe('FORBIDDEN');
});

test('people change only what is theirs', async () => {
  const gateway = await serve();
  const [ada, bob] = [await signUp(gateway, 'ada'), await signUp(gateway, 'bob')];
  const post = (author: string): string =>
    `mutation { postStatus(input: { author: "${author}", text: "x" }) { status { id } } }`;
  const posted = await ask(gateway, post(ada.id), ada.token);
  const status = textAt(posted.data ?? undefined, 'postStatus', 'status', 'id');
  const others = [
    post(ada.id),
    `mutation { updateStatus(input: { id: "${status}", text: "y" }) { status { id } } }`,
    `mutation { deleteStatus(input: { id: "${status}" }) { deletedId } }`,
    `mutation { updateUser(input: { id: "${ada.id}", name: "y" }) { user { id } } }`,
    `mutation { deleteUser(input: { id: "${ada.id}" }) { deletedId } }`,
    `mutation { likeStatus(input: { user: "${ada.id}", status: "${status}" }) { changed } }`,
    `mutation { setAccount(name: "ada", password: "battery staple") }`,
    `mutation { setPlugged(node: "n1", plugged: false) { id } }`,
  ];
  for (const mutation of others) {
    expect([mutation, await codeOf(ask(gateway, mutation, bob.token))]).toEqual([mutation, 'FORBIDDEN']);
    expect([mutation, await codeOf(ask(gateway, mutation))]).toEqual([mutation, 'FORBIDDEN']);
  }
  const like = `mutation { likeStatus(input: { user: "${bob.id}", status: "${status}" }) { changed } }`;
  expect(await codeOf(ask(gateway, like, bob.token))).toBe('done');
});

test('people of an own type see themselves in the answer, though nobody else does', async () => {
  const types =
    'type Member @entity(key: "login") @access(read: ["self"], write: ["self"]) { login: String! @subject }';
  const gateway = await serveGateway(
    { schema: { social: true, accounts: true }, clusterSecret: 'a secret of this test' },
    {},
    types,
  );
  onTestFinished(() => gateway.close());
  const of = (mutation: string) => ask(gateway, `mutation { session: ${mutation} { name person { login } } }`);
  const expected = { session: { name: 'ada', person: { login: 'ada' } } };
  expect((await of(`signUp(input: { login: "ada" }, password: "${password}")`)).data).toEqual(expected);
  expect((await of(`signIn(name: "ada", password: "${password}")`)).data).toEqual(expected);
  expect((await ask(gateway, '{ member(login: "ada") { login } }')).data).toEqual({ member: null });
});
