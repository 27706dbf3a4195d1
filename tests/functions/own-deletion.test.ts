// Goal: a token alone deletes its person by no route. `deleteAccount` does, with its proof, and so does the app as an operator.
import { expect, onTestFinished, test } from 'vitest';
import { connect, sessionFields } from '#server/client/client.ts';
import { appWith, change, codeOf } from './app-with-functions.ts';

const password = 'a long enough phrase';
const schema = `extend schema @accounts @noSocial
  type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"], write: ["self"]) {
    handle: String! @index
    home: Home @association(onDelete: CASCADE) @access(add: [], remove: []) @intended(who: "residents", may: ["delete Person"])
  }
  type Home @entity @access(read: ["everybody"], delete: ["residents"]) { residents: [Person!]! @association(of: "home") }
  type Note @entity @access(read: []) { owner: Person! @association(onDelete: CASCADE) }
  extend type Mutation {
    leave: Boolean @access(call: ["signedIn"])
    leaveLater: Boolean @async @access(call: ["signedIn"])
    expel: Boolean @access(call: ["signedIn"])
  }`;
const functions = `
  export const leave = (_, graph) => void graph.deletePerson(graph.me.id);
  export const expel = (_, graph) => void graph.operator.deletePerson(graph.me.id);
  export async function leaveLater(_, client) {
    await client.execute('mutation ($id: ID!) { deletePerson(input: { id: $id }) { __typename } }', { id: client.me });
  }`;

// With many notes, the deletion is a large one.
test.for([0, 3])('only deleteAccount and operators delete a person with %i hundred notes', async (hundreds) => {
  const { graph } = await appWith(schema, functions, { memory: true, port: 0 });
  const signUp = async (handle: string) => {
    const client = connect([graph.url ?? '']);
    onTestFinished(() => client.close());
    const mutation = `mutation { signUp(input: { handle: "${handle}" }, password: "${password}") { ${sessionFields} } }`;
    return { client, id: (await client.signInWith(mutation)).person?.id };
  };
  const [{ client, id }, bob] = [await signUp('ada'), await signUp('bob')];
  const { batch } = await change<{ batch: { ids: readonly string[] } }>(
    graph,
    `{ batch(input: { operations: [{ createHome: {} }, { updatePerson: { id: "${id}", home: "#0" } }] }) { ids } }`,
  );
  const notes = `{ createNote: { owner: "${id}" } }`.repeat(100);
  for (let nth = 0; nth < hundreds; nth++) await change(graph, `{ batch(input: { operations: [${notes}] }) { ids } }`);
  for (const field of [
    `deletePerson(input: { id: "${id}" }) { __typename }`,
    `deleteEntity(input: { id: "${id}" }) { __typename }`,
    `batch(input: { operations: [{ deletePerson: { id: "${id}" } }] }) { ids }`,
    'deletePeople(input: { where: { handle: { eq: "ada" } } }) { __typename }',
    `deleteHome(input: { id: "${batch.ids[0]}" }) { __typename }`,
    'leave',
    'leaveLater',
  ])
    await expect(change(client, `{ ${field} }`), field).rejects.toMatchObject({
      code: 'FORBIDDEN',
      reason: 'PROOF_NEEDED',
    });
  expect(await codeOf(change(client, `{ deleteAccount(password: "${password}") }`))).toBe('done');
  expect(await codeOf(change(bob.client, '{ expel }'))).toBe('done');
  expect(await graph.query('{ people { totalCount } }')).toEqual({ people: { totalCount: 0 } });
});
