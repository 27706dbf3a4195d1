// Goal: a token acts as the person who has signed in and as nobody else, on every route, and does nothing once its session has ended. Method: a gateway
// with accounts over a graph in memory, in which names pass from one person to another.
import { createClient } from 'graphql-ws';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WebSocket } from 'ws';
import { GraphError } from '#server/graph/errors.ts';
import { password, serveWithAccounts, type GatewayWithAccounts, type Person } from './testing/gateway-with-accounts.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';

const types = `
  type Member @entity(key: "login") @access(read: ["everybody"], write: ["self"]) { login: String! @subject, notes: [Note!]! @association(type: "wrote", inverse: "by") }
  type Note @entity @access(read: ["owner"], write: ["owner"]) { text: String!, owner: Member! @association(type: "by", inverse: "wrote") }`;
const notes = '{ notes { nodes { text } } }';
const renew = ({ renewal }: Person): string => `renewSession(renewal: "${renewal}")`;
const write = (owner: Person, text: string, more = ''): string =>
  `mutation { createNote(input: { owner: "${owner.id}", text: "${text}" ${more} }) { commit { replayed } } }`;

async function serveMembers() {
  const served = await serveWithAccounts({ types });
  return {
    ...served,
    join: (login: string) => served.signUp(login, `login: "${login}"`),
    rename: ({ id }: Person, login: string) =>
      served.data(
        `mutation { updateMember(input: { id: "${id}", login: "${login}" }) { member { id } } }`,
        served.operator,
      ),
  };
}

function socketOf({ port }: GatewayWithAccounts, { token }: Person) {
  const closed = vi.fn();
  const client = createClient({
    url: `ws://127.0.0.1:${port}/graphql`,
    webSocketImpl: WebSocket,
    connectionParams: { token },
    retryAttempts: 0,
    on: { closed: (event) => closed((event as { readonly code: number }).code) },
  });
  onTestFinished(() => client.terminate());
  const send = (query: string): readonly unknown[] => {
    const heard: unknown[] = [];
    client.subscribe({ query }, { next: ({ data }) => heard.push(data), error: () => {}, complete: () => {} });
    return heard;
  };
  return { closed, send };
}

test('the tokens of a deleted person do not pass to the next one with the name', async () => {
  const { codeOf, data, operator, signUp } = await serveWithAccounts();
  const first = await signUp('kim');
  await data(`mutation { deleteUser(input: { id: "${first.id}" }) { deletedId } }`, operator);
  await signUp('kim');
  const codes = async () => [
    await codeOf('{ me { id } }', first),
    await codeOf(`mutation { ${renew(first)} { token } }`),
  ];
  expect(await codes()).toEqual(['UNAUTHENTICATED', 'UNAUTHENTICATED']);
  await data('mutation { setAccount(name: "kim", operates: true) }', operator);
  expect(await codes()).toEqual(['UNAUTHENTICATED', 'UNAUTHENTICATED']);
});

test('a person whose name changes stays the same, and the next one with the name gets nothing of theirs', async () => {
  const served = await serveMembers();
  const { begin, codeOf, data, join, rename } = served;
  const ada = await join('desk');
  const key = ', idempotencyKey: "first"';
  await data(write(ada, 'of Ada', key), ada);
  const ofAda = { notes: { nodes: [{ text: 'of Ada' }] } };
  // The third answer is a cached one.
  for (let time = 0; time < 3; time++) expect(await data(notes, ada)).toEqual(ofAda);
  const events =
    'subscription { entitiesChanged(types: ["Note"], fromCommit: "1") { entity { ... on Note { text } } } }';
  const heardByAda = socketOf(served, ada).send(events);
  await expect.poll(() => heardByAda).toHaveLength(1);

  await rename(ada, 'ada');
  const bob = await join('desk');
  const heardByBob = socketOf(served, bob).send(events);
  expect(await data(notes, bob)).toEqual({ notes: { nodes: [] } });
  await data(write(bob, 'of Bob'), bob);
  expect(await codeOf(write(bob, 'forged'), ada)).toBe('FORBIDDEN');
  expect(await data(notes, ada)).toEqual(ofAda);
  expect(await data('{ me { login } }', await begin(renew(ada)))).toEqual({ me: { login: 'ada' } });
  expect(await data(write(ada, 'of Ada', key), ada)).toEqual({ createNote: { commit: { replayed: true } } });
  await data(write(ada, 'again'), ada);
  const heard = (...texts: readonly string[]) => texts.map((text) => ({ entitiesChanged: { entity: { text } } }));
  await expect.poll(() => [heardByAda, heardByBob]).toEqual([heard('of Ada', 'again'), heard('of Bob')]);

  // The owner of the keys is the same for all mutations of a person, and another one for the next person.
  const owners = served.service.mutations.filter(({ command }) => command.session).map(({ client }) => client);
  expect(owners.map((owner) => owner === owners[0])).toEqual([true, false, true, true, true]);

  await data('mutation { signOutEverywhere }', ada);
  expect(await codeOf(notes, bob)).toBe('done');
});

test.each(['a mutation', 'a picture', 'a change of the account', 'a mutation of an operator'])(
  '%s is not committed if its session ends on the way to the leader',
  async (kind) => {
    const { begin, codeOf, data, fetch, operator, service, signUp } = await serveWithAccounts();
    await signUp('ada');
    await data(`mutation { setAccount(name: "ada", operates: ${kind.endsWith('operator')}) }`, operator);
    const ada = await begin(`signIn(name: "ada", password: "${password}")`);
    let endedAt = 0;
    vi.spyOn(service, 'mutate').mockImplementationOnce(async (request) => {
      await data('mutation { setAccount(name: "ada", operates: false) }', operator);
      endedAt = service.state.appliedIndex;
      return service.mutate(request);
    });
    const headers = { authorization: `Bearer ${ada.token}`, 'content-type': 'image/gif' };
    const mutation = kind.endsWith('account')
      ? `changePassword(password: "${password}", next: "battery staple") { token }`
      : `postStatus(input: { author: "${ada.id}", text: "x" }) { commit { index } }`;
    const code =
      kind === 'a picture'
        ? (await fetch('/pictures', { method: 'POST', headers, body: 'GIF89a' })).json().errors?.[0]?.extensions['code']
        : await codeOf(`mutation { ${mutation} }`, ada);
    expect([code, service.state.appliedIndex]).toEqual(['UNAUTHENTICATED', endedAt]);
  },
);

test('a mutation acts as its person if the name passes to another one on the way to the leader', async () => {
  const { codeOf, join, rename, service } = await serveMembers();
  const [ada, bob] = [await join('desk'), await join('bob')];
  vi.spyOn(service, 'mutate').mockImplementationOnce(async (request) => {
    await rename(ada, 'ada');
    await rename(bob, 'desk');
    return service.mutate(request);
  });
  expect(await codeOf(write(bob, 'forged'), ada)).toBe('FORBIDDEN');
});

test('a query is not answered if its session ends while it waits', async () => {
  const { codeOf, data, join, service } = await serveMembers();
  const ada = await join('ada');
  await data(write(ada, 'private'), ada);
  service.forget();
  await data('{ me { id } }', ada);
  service.state.beforeFill = async () => {
    service.state.beforeFill = () => {};
    await data('mutation { signOutEverywhere }', ada);
  };
  expect(await codeOf(notes, ada)).toBe('UNAUTHENTICATED');
});

test('no event follows the end of a session, however late its connection is told', async () => {
  const served = await serveMembers();
  const { data, join, operator, service } = served;
  const ada = await join('ada');
  vi.spyOn(service, 'untilTouched').mockReturnValue(new Promise(() => {}));
  const { closed, send } = socketOf(served, ada);
  const heard = send('subscription { entitiesChanged(types: ["Note"], fromCommit: "1") { kind } }');
  await data(write(ada, 'before'), operator);
  await expect.poll(() => heard).toHaveLength(1);
  await data('mutation { signOutEverywhere }', ada);
  await data(write(ada, 'after'), operator);
  await expect.poll(() => closed.mock.calls).toEqual([[4403]]);
  expect(heard).toHaveLength(1);
});

test('the next token arrives over the connection whose session the new password ends', async () => {
  const served = await serveWithAccounts();
  const change = `mutation { changePassword(password: "${password}", next: "battery staple") { token } }`;
  const { closed, send } = socketOf(served, await served.signUp('ada'));
  send('subscription { statusPosted { id } }');
  const heard = send(change);
  await expect.poll(() => closed.mock.calls, { timeout: 10_000 }).toEqual([[4403]]);
  expect(heard).toEqual([{ changePassword: { token: expect.any(String) } }]);

  const headers = { authorization: `Bearer ${(await served.signUp('bob')).token}`, accept: 'text/event-stream' };
  expect((await served.post(change, {}, headers)).text).toContain('"token"');
});

test('a node that is behind asks the leader about a new token, and does not refuse one that it cannot check', async () => {
  const { begin, data, post, service, signUp } = await serveWithAccounts();
  const former = await signUp('ada');
  const { graph } = service.state;
  const id = graph.unique('User', 'ada') ?? expect.fail();
  const before = graph.entity(id);
  const ada = await begin(`changePassword(password: "${password}", next: "battery staple")`, former);
  const current = graph.entity.bind(graph);
  vi.spyOn(graph, 'entity').mockImplementation((asked) =>
    service.opened.at(-1)?.consistency === 'LOCAL' ? before : current(asked),
  );
  expect(textAt(await data('{ me { id } }', ada), 'me', 'id')).toBe(ada.id);
  service.failing.openRead = new GraphError('NO_QUORUM', 'no majority');
  const answer = await post('{ me { id } }', {}, { authorization: `Bearer ${ada.token}` });
  expect([answer.status, answer.json().errors?.[0]?.extensions['code']]).toEqual([503, 'NO_QUORUM']);
});

test('a token does not pass to somebody who gets the same id, as after a restore', async () => {
  const [lost, restored] = [await serveWithAccounts(), await serveWithAccounts()];
  const [ada, bob] = [await lost.signUp('ada'), await restored.signUp('bob')];
  expect(bob.id).toBe(ada.id);
  expect(await restored.codeOf('{ me { id } }', ada)).toBe('UNAUTHENTICATED');
  expect(await restored.codeOf(`mutation { ${renew(ada)} { token } }`)).toBe('UNAUTHENTICATED');
});

test('signing out ends all tokens and renewals of one device, and no others', async () => {
  const { begin, codeOf, data, join } = await serveMembers();
  const laptop = await join('ada');
  const [renewed, phone] = [await begin(renew(laptop)), await begin(`signIn(name: "ada", password: "${password}")`)];
  await data(`mutation { signOut(renewal: "${renewed.renewal}") }`);
  const codesOf = async (who: Person) => [
    await codeOf(notes, who),
    await codeOf(`mutation { ${renew(who)} { name } }`),
  ];
  for (const who of [laptop, renewed]) expect(await codesOf(who)).toEqual(['UNAUTHENTICATED', 'UNAUTHENTICATED']);
  expect(await codesOf(phone)).toEqual(['done', 'done']);
});
