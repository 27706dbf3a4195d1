// Goal: where names are email addresses, whoever has only typed one gets nothing that is meant for its owner, by any route.
import { expect, onTestFinished, test, vi } from 'vitest';
import { startMs } from '#server/gateway/testing/memory-node.ts';
import { textAt } from '#server/gateway/testing/test-gateway.ts';
import { password, serveWithAccounts, type Person } from './testing/gateway-with-accounts.ts';

const boss = 'boss@example.org';
const types = `
  type Person @entity(plural: "people") @access(read: ["everybody"], write: ["self"]) {
    email: String! @unique @index @subject @access(read: ["self"])
    name: String!
    notes: [Note!]! @association(of: "reader")
  }
  type Note @entity @access(read: ["reader"], write: ["reader"]) { text: String!, reader: Person! @association(onDelete: CASCADE) }
  type Memo @entity @access(read: ["signedIn"], caller: { email: { eq: "${boss}" } }) { text: String! }`;
const all = '{ me { name notes { nodes { text } } } notes { nodes { text } } memos { nodes { text } } }';
const signUp = (given = password) => `signUp(input: { email: "${boss}", name: "Boss" }, password: "${given}")`;
const change = (email: string) => `mutation { requestEmailConfirmation(email: "${email}", password: "${password}") }`;

/** Somebody has signed up with the address, and then a note was shared with it. */
async function serve() {
  vi.setSystemTime(startMs);
  onTestFinished(() => void vi.useRealTimers());
  const gateway = await serveWithAccounts({ types, social: false });
  const first = await gateway.begin(signUp());
  const write = `mutation { createNote(input: { text: "salaries", reader: "${first.id}" }) { __typename } createMemo(input: { text: "plans" }) { __typename } }`;
  await gateway.data(write, gateway.operator);
  const seenBy = async (who: Person) => JSON.stringify(await gateway.data(all, who)).match(/Boss|salaries|plans/g);
  const lastCode = (): string => gateway.deliveries.at(-1)?.secret ?? '';
  return { ...gateway, first, lastCode, seenBy };
}

const everything = ['Boss', 'salaries', 'salaries', 'plans'];

test('a session reads as a visitor and writes nothing, until its address is confirmed', async () => {
  const { ask, data, first, lastCode, seenBy, url } = await serve();
  for (let round = 0; round < 3; round++) {
    expect(await seenBy(first)).toEqual(['Boss']);
    expect(await data(all)).toMatchObject({ me: null });
  }
  const notes = 'person { notes { nodes { text } } }';
  for (const field of [`signIn(name: "${boss}", password: "${password}")`, `renewSession(renewal: "${first.renewal}")`])
    expect(await data(`mutation { it: ${field} { ${notes} } }`)).toEqual({ it: { person: { notes: { nodes: [] } } } });
  expect((await fetch(`${url}/my-data`, { headers: { authorization: `Bearer ${first.token}` } })).status).toBe(403);
  const rename = `mutation { updatePerson(input: { id: "${first.id}", name: "Boss" }) { __typename } }`;
  for (const query of [rename, `mutation { deleteAccount(password: "${password}") }`, change('eve@example.net')])
    expect((await ask(query, first)).errors?.[0]?.extensions).toMatchObject({
      code: 'FORBIDDEN',
      reason: 'EMAIL_UNCONFIRMED',
    });

  await data(change(boss), first);
  await data(`mutation { confirmEmail(code: "${lastCode()}") }`, first);
  expect(await seenBy(first)).toEqual(everything);
  await data(rename, first);
});

test('the owner who signs up second gets a link that takes the account over', async () => {
  const { ask, begin, codeOf, deliveries, first, lastCode, seenBy } = await serve();
  const { errors } = await ask(`mutation { ${signUp('the phrase of the owner')} { name } }`);
  expect(errors?.[0]?.extensions).toMatchObject({ code: 'CONFLICT', field: 'email', reason: 'EMAIL_UNCONFIRMED' });
  const owner = await begin(`resetPassword(code: "${lastCode()}", password: "the phrase of the owner")`);
  expect([await seenBy(owner), await codeOf(all, first)]).toEqual([everything, 'UNAUTHENTICATED']);
  expect(await codeOf(`mutation { ${signUp()} { name } }`)).toBe('CONFLICT');
  expect(deliveries).toHaveLength(2);
});

test("an operator's password vouches for the present name, and not for a later one", async () => {
  const { begin, data, first, operator, seenBy } = await serve();
  await data(`mutation { setAccount(name: "${boss}", password: "${password}") }`, operator);
  const vouched = await begin(`signIn(name: "${boss}", password: "${password}")`);
  expect(await seenBy(vouched)).toEqual(everything);
  const renamed = await data(
    `mutation { it: updatePerson(input: { id: "${first.id}", email: "chair@example.org" }) { person { email } } }`,
    operator,
  );
  expect(textAt(renamed, 'it', 'person', 'email')).toBe('chair@example.org');
  expect(await seenBy(vouched)).toEqual(['Boss']);
});
