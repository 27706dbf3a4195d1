import { expect, onTestFinished, test, vi } from 'vitest';
import { connect, sessionFields, type ClientOptions } from '#server/client/client.ts';
import { password, serveWithAccounts } from '#server/modules/accounts/testing/gateway-with-accounts.ts';

const me = '{ me { handle } }';
const asAda = { me: { handle: 'ada' } };

async function serve() {
  const gateway = await serveWithAccounts();
  const open = (options: ClientOptions = {}) => {
    const client = connect([gateway.url], options);
    onTestFinished(() => client.close());
    return client;
  };
  return { ...gateway, open, ada: await gateway.signUp('ada') };
}

test('a live query follows who is signed in, also across a new password', async () => {
  const client = (await serve()).open();
  let shown: unknown;
  client.watch(
    { query: me },
    { next: ({ data }) => (shown = data), error: (error) => (shown = error), complete: () => undefined },
  );
  const shows = (data: unknown) => expect.poll(() => shown).toEqual(data);
  await shows({ me: null });
  await expect(client.signIn('ada', 'a wrong one')).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  await client.signIn('ada', password);
  await shows(asAda);
  await client.changePassword(password, 'another long phrase');
  expect(await client.query(me)).toEqual(asAda);
  const renew = `mutation { renewSession(renewal: "${client.session?.renewal}") { name } }`;
  await client.signOut();
  await shows({ me: null });
  await expect(client.mutate(renew)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

test('clients with the same storage share the session, and renew a refused token', async () => {
  const { open } = await serve();
  let text: string | null = null;
  const storage = {
    getItem: () => text,
    setItem: (_: string, value: string) => (text = value),
    removeItem: () => (text = null),
  };
  const first = open({ storage });
  text = JSON.stringify({ ...(await first.signIn('ada', password)), token: 'refused' });
  const second = open({ storage });
  expect(await second.query(me)).toEqual(asAda);
  void second.signOut();
  expect([await first.query(me), text]).toEqual([{ me: null }, null]);
});

test('after its session has ended, a client is a visitor and does not fall back to its token', async () => {
  const { ada, data, open, operator } = await serve();
  const client = open(operator);
  await client.signIn('ada', password);
  await data('mutation { signOutEverywhere }', ada);
  const post = `mutation { postStatus(input: { author: "${ada.id}", text: "x" }) { __typename } }`;
  await expect(client.mutate(post)).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
  expect(client.session).toBeNull();
  await expect(client.mutate(post)).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('a session works at a node that accepts only trusted documents', async () => {
  const signUp = `mutation { signUp(input: { handle: "ada", name: "Ada" }, password: "${password}") { ${sessionFields} } }`;
  const texts = new Map(Object.entries({ me, signUp }));
  const client = connect([(await serveWithAccounts({ trustedDocuments: { texts, only: true } })).url]);
  onTestFinished(() => client.close());
  await client.signInWith(signUp);
  // This renews the session first.
  await client.changePassword(password, 'another long phrase');
  void client.signOut();
  await client.signIn('ada', 'another long phrase');
  expect(await client.query(me)).toEqual(asAda);
  await expect(client.query('{ myAccountHasPassword }')).rejects.toMatchObject({ code: 'FORBIDDEN' });
});

test('the client of a person never takes the token of commands', async () => {
  const { open, operator } = await serve();
  vi.stubEnv('INSTAFACE_TOKEN', operator.token);
  onTestFinished(() => void vi.unstubAllEnvs());
  const storage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
  const [mistyped, signedOut] = [open(), open()];
  await expect(mistyped.signIn('ada', 'a wrong one')).rejects.toThrow('wrong');
  await signedOut.signOut();
  for (const client of [open({ storage }), open({ token: null }), open(), mistyped, signedOut])
    expect(await client.token()).toBeNull();
});
