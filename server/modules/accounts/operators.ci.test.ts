// Goal: operators, and nobody else, see who has an account and act with the rights of another person.
import { expect, onTestFinished, test } from 'vitest';
import { connect } from '#server/client/client.ts';
import { password, serveWithAccounts } from './testing/gateway-with-accounts.ts';

async function serveWithOperator() {
  const gateway = await serveWithAccounts({ types: 'extend type User { phone: String @access(read: ["self"]) }' });
  await gateway.signUp('ada', 'handle: "ada", name: "Ada", phone: "1"');
  const bob = await gateway.signUp('bob', 'handle: "bob", name: "Bob", phone: "2"');
  await gateway.data('mutation { setAccount(name: "ada", operates: true) }', gateway.operator);
  return { gateway, bob, ada: await gateway.begin(`signIn(name: "ada", password: "${password}")`) };
}

const phones = '{ users { nodes { phone } } }';
const seen = (...all: readonly (string | null)[]) => ({ users: { nodes: all.map((phone) => ({ phone })) } });

test('an operator reads and writes as another person, also beside cached answers', async () => {
  const { gateway, ada, bob } = await serveWithOperator();
  const asBob = { token: `as:b%6Fb;by=${ada.token}` };
  for (let round = 0; round < 3; round++) {
    expect(await gateway.data(phones, ada)).toEqual(seen('2', '1'));
    expect(await gateway.data(phones, asBob)).toEqual(seen('2', null));
  }
  const post = (author: string) =>
    `mutation { postStatus(input: { author: "${author}", text: "Hi" }) { status { id } } }`;
  expect(await gateway.codeOf(post(bob.id), asBob)).toBe('done');
  expect(await gateway.codeOf(post(ada.id), asBob)).toBe('FORBIDDEN');
  for (const token of ['as:ada', 'as:ada;by=', 'as:%;by=x', `as:ada;by=${bob.token}`, `as:ada;by=${asBob.token}`])
    expect(await gateway.codeOf(phones, { token })).toBe('UNAUTHENTICATED');
});

test('a live query as another person ends with the session of the operator', async () => {
  const { gateway, ada } = await serveWithOperator();
  const client = connect([gateway.url], { token: ada.token, as: 'bob' });
  onTestFinished(() => client.close());
  const answers = client.live(phones)[Symbol.asyncIterator]();
  expect((await answers.next()).value).toEqual(seen('2', null));
  await gateway.data('mutation { setAccount(name: "ada", operates: false) }', gateway.operator);
  await expect(answers.next()).rejects.toMatchObject({ code: 'UNAUTHENTICATED' });
});

test('only operators see who has an account', async () => {
  const { gateway, ada, bob } = await serveWithOperator();
  const query = `{ rolesOfAccounts(people: ["${ada.id}", "${bob.id}", "VXNlcjox"]) }`;
  for (let round = 0; round < 3; round++)
    expect(await gateway.data(query, ada)).toEqual({ rolesOfAccounts: ['operate', 'write', null] });
  expect([await gateway.codeOf(query, bob), await gateway.codeOf(query)]).toEqual(['FORBIDDEN', 'FORBIDDEN']);
});
