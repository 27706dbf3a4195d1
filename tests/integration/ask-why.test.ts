// Goal: an operator learns at which step each rule has held or failed, and nobody else does. `tests/product` checks the verdicts of random rules.
import { expect, test } from 'vitest';
import type { RightQuestion } from '#server/embedded/start.ts';
import { headersOf, servePeople, tokenOf } from '#server/gateway/testing/served-people.ts';
import { appWith } from '#tests/functions/app-with-functions.ts';
import { served, toggleDeletion } from '#server/gateway/testing/changing-rights.ts';
import { TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { startWithRules } from './graph-with-rules.ts';

const types = `extend schema @strict
  extend type Person @access(read: ["everybody"]) { isBanned: Boolean! @default(value: false) @index @access(write: []) }
  extend type Mutation @deny(caller: { isBanned: { eq: true } })
  type Club @entity(key: "name") @access(read: ["members"])
    @access(read: ["everybody"], where: { isOpen: { eq: true } })
    @deny(read: ["barred"]) {
    name: String!
    isOpen: Boolean! @default(value: false) @index
    members: [Person!]! @association(type: "has", inverse: "isin")
    barred: [Person!]! @association(type: "bars", inverse: "barredby")
  }
  type Note @entity(key: "name") @access(read: ["mayRead(club)", "guests.members"], write: ["author"]) {
    name: String!
    draft: String @access(read: ["author"])
    author: Person @association(type: "by", inverse: "wrote")
    club: Club @association(type: "in", inverse: "holds")
    guests: [Club!]! @association(type: "shownto", inverse: "sees")
  }`;

async function startClub() {
  const started = await startWithRules(types);
  const [ada, bob = '', cyd] = await started.people('ada', 'bob', 'cyd');
  const [club = '', note = ''] = await started.write(
    { createClub: { name: 'chess', members: [ada, bob], barred: [bob] } },
    { createNote: { name: 'plan', club: '#0', author: bob } },
  );
  const why = async (subject: string | null, right: RightQuestion['right'], more: Partial<RightQuestion> = {}) =>
    (await started.graph.why({ subject, right, id: note, ...more })).text;
  return { ...started, why, bob, cyd, club, note };
}

test('each rule comes with its line, its origin and its steps', async () => {
  const { why, bob } = await startClub();
  expect(await why(null, 'read', { id: bob })).toContain('grant holds: everybody (schema:2)');
  expect(await why('ada', 'read')).toMatchInlineSnapshot(`
    "Person "ada" may read Note "plan". A grant holds.
      grant holds: mayRead(club) (schema:12)
        inherited from members (schema:4)
        club leads to Club "chess"
        members leads to Person "ada"
      grant fails: mayRead(club) (schema:12)
        inherited from everybody where {isOpen: {eq: true}} (schema:5)
        the condition fails: club.isOpen is false
      grant fails: guests.members (schema:12)
        guests leads nowhere"
  `);
  expect(await why('bob', 'read')).toMatchInlineSnapshot(`
    "Person "bob" may not read Note "plan". No grant holds.
      grant fails: mayRead(club) (schema:12)
        inherited from members (schema:4)
        club leads to Club "chess"
        members leads to Person "bob"
        an inherited rule refuses:
          denial holds: barred (at club) (schema:12)
            inherited from barred (schema:6)
            club leads to Club "chess"
            barred leads to Person "bob"
      grant fails: mayRead(club) (schema:12)
        inherited from everybody where {isOpen: {eq: true}} (schema:5)
        the condition fails: club.isOpen is false
        an inherited rule refuses:
          denial holds: barred (at club) (schema:12)
            inherited from barred (schema:6)
            club leads to Club "chess"
            barred leads to Person "bob"
      grant fails: guests.members (schema:12)
        guests leads nowhere"
  `);
  expect(await why('ada', 'read', { property: 'draft' })).toMatchInlineSnapshot(`
    "Person "ada" may not read the draft of Note "plan". No grant holds.
      grant fails: author (schema:14)
        author leads to Person "bob", not to Person "ada""
  `);
});

test('the reason names what decides beside the grants', async () => {
  const { why, write, tryAs, bob, club, note } = await startClub();
  expect(await why('ada', 'delete', { id: club })).toContain('Club has no @access(delete:)');
  expect(await why(null, 'update')).toContain('A visitor may not update Note "plan". Visitors may change nothing.');
  expect(await why(null, 'read')).toContain('no path leads to a visitor');
  expect(await why('stranger', 'update')).toContain('A client without an entity may change nothing.');
  expect(await why('bob', 'update')).toContain('may not update Note "plan". This needs the right to read the entity.');
  expect(await why('bob', 'delete')).toContain('may delete Note "plan". The entity is hidden');
  await write({ updatePerson: { id: bob, isBanned: true } });
  expect(await why('bob', 'delete')).toMatchInlineSnapshot(`
    "Person "bob" may not delete Note "plan". A denial at Mutation refuses every change.
      grant holds: author (schema:12)
        author leads to Person "bob"
      denial holds: everybody if the caller has {isBanned: {eq: true}} (schema:3)
        the condition on the caller holds: isBanned is true"
  `);
  expect(await tryAs('bob', { deleteNote: { id: note } })).toBe('FORBIDDEN');
});

test('in a long list, the entry that leads to the person is named', async () => {
  const { why, write, writeMany, cyd, note } = await startClub();
  const connect = await writeMany(101, (nth) => ({ createClub: { name: `c${nth}`, members: nth === 0 ? [cyd] : [] } }));
  await write({ updateNote: { id: note, guests: { connect } } });
  expect(await why('cyd', 'read')).toMatch(/guests leads to Club "c0"\n +members leads to Person "cyd"/);
});

test('what a deletion under way will remove is absent', async () => {
  const gateway = new TestGateway(served);
  const created = await gateway.data(`mutation { batch(input: { operations: [
    { createPerson: { login: "ada" } }
    { createClub: { isOpen: false, members: ["#0"] } }
    { createNote: { stars: 1, club: "#1" } }
  ] }) { ids } }`);
  const [club = '', note = ''] = [1, 2].map((nth) => textAt(created, 'batch', 'ids', nth));
  const why = async (id: string) => JSON.stringify(await gateway.data(queryOf(id)));
  expect(await why(note)).toContain('may read Note');
  toggleDeletion(gateway.node, club);
  expect(await why(note)).toMatch(/may not read Note.*club leads nowhere/);
  await expect(why(club)).rejects.toThrow();
});

test('a question about nothing is refused', async () => {
  const { graph, why, write, bob, club, note } = await startClub();
  await expect(why('ada', 'read', { property: 'name' })).rejects.toMatchObject({ code: 'BAD_INPUT' });
  for (const client of [`person: "${club}"`, `person: "${bob}", subject: "bob"`])
    await expect(graph.query(queryOf(note, client))).rejects.toMatchObject({ code: 'BAD_INPUT' });
  await write({ deleteNote: { id: note } });
  await expect(why('ada', 'read')).rejects.toMatchObject({ code: 'NOT_FOUND' });
});

const queryOf = (id: string, client = 'subject: "ada"') => `{ declared { why(id: "${id}", ${client}) { text } } }`;

test('people do not get the answer that an operator has just got', async () => {
  const gateway = await servePeople();
  const ask = async (query: string, headers: Record<string, string>) =>
    String((await gateway.post(query, {}, headers)).body);
  const id = textAt(JSON.parse(await ask('{ user(handle: "ada") { id } }', headersOf('ada'))), 'data', 'user', 'id');
  for (const headers of [headersOf('ada'), { authorization: `Bearer as:ada;by=${tokenOf('root')}` }]) {
    for (let left = 3; left > 0; left--) expect(await ask(queryOf(id), headersOf('root'))).toContain('may read');
    expect(JSON.parse(await ask(queryOf(id), headers))).toMatchObject({
      data: { declared: { why: null } },
      errors: [{ extensions: { code: 'FORBIDDEN' } }],
    });
  }
});

test('a function cannot ask with the rights of a person, and an app keeps its names', async () => {
  const { graph } = await appWith(
    'extend type User @subject @access(read: ["everybody"]) type ExplainedRight { own: Int } extend type Query { why(query: String!): JSON @async @access(call: ["everybody"]) }',
    'export const why = async ({ query }, client) => client.execute(query).catch(({ code }) => code);',
  );
  const created = await graph.mutate<{ createUser: { user: { id: string } } }>(
    'mutation { createUser(input: { handle: "ada", name: "Ada" }) { user { id } } }',
  );
  const call = `{ why(query: ${JSON.stringify(queryOf(created.createUser.user.id))}) }`;
  expect(JSON.stringify(await graph.query(call))).toContain('may read');
  expect(await graph.as('ada').query(call)).toEqual({ why: 'FORBIDDEN' });
});
