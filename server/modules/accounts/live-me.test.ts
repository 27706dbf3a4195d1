// Goal: a live query about its own client is watched like any other, and its answers go to nobody else. Method: a gateway with accounts over a
// graph in memory.
import { createClient } from 'graphql-sse';
import { expect, onTestFinished, test } from 'vitest';
import { serveGateway } from '#server/gateway/testing/served-gateway.ts';
import { textAt, type Data } from '#server/gateway/testing/test-gateway.ts';
import { password } from './testing/gateway-with-accounts.ts';

/** Its rules hide nothing, so all people have the same cache scope. */
const types =
  'type Person @entity(key: "handle") @subject @access(read: ["everybody"], write: ["self"]) { handle: String! mood: Int }';

async function serve() {
  const gateway = await serveGateway(
    { schema: { social: false, accounts: true }, clusterSecret: 'of this test' },
    {},
    types,
  );
  onTestFinished(() => gateway.close());
  const signUp = async (handle: string) => {
    const mutation = `mutation { signUp(input: { handle: "${handle}" }, password: "${password}") { token person { id } } }`;
    const made = (await gateway.post(mutation)).json().data as Data;
    const id = textAt(made, 'signUp', 'person', 'id');
    const headers = { authorization: `Bearer ${textAt(made, 'signUp', 'token')}` };
    const ask = async (query: string) => (await gateway.post(query, {}, headers)).json().data;
    const cheerUp = () => ask(`mutation { updatePerson(input: { id: "${id}", mood: 1 }) { commit { index } } }`);
    return { id, headers, ask, cheerUp };
  };
  return { gateway, ada: await signUp('ada'), bob: await signUp('bob') };
}

test('a live query for `me` and for own rights does not poll', async () => {
  const { gateway, ada, bob } = await serve();
  const events = createClient({ url: `${gateway.url}/graphql`, headers: ada.headers });
  onTestFinished(() => events.dispose());
  const results = events.iterate({
    query: `query @live { me { mood } declared { rights(id: "${ada.id}") { update } } }`,
  });
  expect((await results.next()).value).toMatchObject({ data: { me: { mood: null } } });
  await bob.cheerUp();
  await ada.cheerUp();
  expect((await results.next()).value).toMatchObject({ data: { me: { mood: 1 } } });
  expect(gateway.counted.polls).toBe(0);
  await results.return?.();
});

test('nobody gets such an answer of another person from the cache', async () => {
  const { ada, bob } = await serve();
  for (const person of [ada, ada, ada, bob]) {
    expect(await person.ask('{ me { id } }')).toEqual({ me: { id: person.id } });
    expect(await person.ask(`{ declared { rights(id: "${ada.id}") { update } } }`)).toEqual({
      declared: { rights: { update: person === ada } },
    });
  }
});
