// Goal: a cached part of an answer shows nothing to which the right has been withdrawn, wherever in the answer its decisions were made first.
// Method: Ada asks until the parts are cached, loses a right, and asks again. Each query is new, so that no whole answer is reused.
import { expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  type Person @entity(key: "login", plural: "people") @access(read: ["everybody"]) {
    login: String! @subject
    phone: String @access(read: ["friends"])
    friends: [Person!]! @association(type: "trusts", inverse: "trustedby")
    teams: [Team!]! @association(type: "in", inverse: "has")
  }
  type Team @entity @access(read: ["everybody"]) {
    members: [Person!]! @association(type: "has", inverse: "in")
    docs: [Doc!]! @association(type: "owns", inverse: "ownedby")
  }
  type Doc @entity @access(read: ["team.members"]) {
    title: String @index
    team: Team @association(type: "ownedby", inverse: "owns")
  }
  type Shelf @entity(plural: "shelves") @access(read: ["everybody"]) {
    docs: [Doc!]! @association(type: "holds", inverse: "heldby")
  }`);

const shelves = (fields: string): string => `shelves { nodes { ${fields} } }`;

test.each([
  ['in another part', shelves('docs { nodes { title } }')],
  ['before the parts', `docs { nodes { id } } ${shelves('docs { nodes { title } }')}`],
  ['for a whole list', `teams { nodes { docs { nodes { id } } } } ${shelves('docs { nodes { title } }')}`],
  ['for a count', shelves('docs { totalCount }')],
  ['from the end of the client', shelves('docs(where: { title: { gte: "A" } }) { totalCount }')],
  ['for an aggregate', `docsAggregate { count } ${shelves('docsAggregate { count }')}`],
  ['about a property of the part itself', 'people { nodes { phone teams { totalCount } } }'],
])('a decision that was made %s', async (_, fields) => {
  const gateway = new TestGateway(served);
  gateway.asText = true;
  const operations = [
    { createPerson: { login: 'ada' } },
    { createPerson: { login: 'bob', phone: '555', friends: ['#0'] } },
    { createTeam: { members: ['#0'] } },
    { createDoc: { title: 'Layoffs', team: '#2' } },
    { createShelf: { docs: ['#3'] } },
    { createShelf: { docs: ['#3'] } },
  ];
  const batch = 'mutation ($operations: [BatchOperation!]!) { batch(input: { operations: $operations }) { ids } }';
  const made = await gateway.data(batch, { operations });
  const [ada, bob, team] = [0, 1, 2].map((position) => textAt(made, 'batch', 'ids', position));
  // Parts belong to the compiled document, so the text stays the same.
  const query = `query ($key: String!) { person(login: $key) { id } ${fields} }`;
  const ask = (key: string, node = gateway) => Object.assign(node, { subject: 'ada' }).data(query, { key });
  const before = [await ask('a'), await ask('b'), await ask('c'), await ask('d')];
  expect(gateway.responseCache.stats().answers).toBeGreaterThan(1);
  gateway.subject = undefined;
  const removals = [
    { from: team, type: 'has', to: ada },
    { from: bob, type: 'trusts', to: ada },
  ];
  await gateway.data(batch, { operations: removals.map((removeAssociation) => ({ removeAssociation })) });
  const fresh = await ask('e', new TestGateway(served, gateway.node));
  expect(fresh).not.toEqual(before.at(-1));
  expect(await ask('e')).toEqual(fresh);
});
