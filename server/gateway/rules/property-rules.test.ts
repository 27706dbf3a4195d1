// Goal: nothing tells a client the value of a property that it may not read. Method: Ada and Bob ask the same of a node in memory, where each may
// read only their own account.
import { beforeEach, expect, test, vi } from 'vitest';
import { printType } from 'graphql';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';
import { ReadAuthorizer } from './read-authorizer.ts';

const served = schemaWith(`
  "A person."
  type Person @entity(key: "handle", plural: "people") @access(read: ["everybody"], update: ["self", "helpers"]) {
    "Their name in links."
    handle: String!
    "The subject of their token."
    account: String! @unique @index @subject @access(read: ["self"])
    "How they pay."
    plan: String! @default(value: "free") @index @was(name: "tariff") @access(read: ["self", "helpers"])
    "Who may change them."
    helpers: [Person!]! @association(type: "helpedby", inverse: "helps")
  }
`);
let gateway: TestGateway;
let bob = '';

beforeEach(async () => {
  gateway = new TestGateway(served);
  const join = async (handle: string): Promise<string> => {
    const input = `{ account: "${handle}@example.com", handle: "${handle}" }`;
    return textAt(
      await gateway.data(`mutation { createPerson(input: ${input}) { person { id } } }`),
      'createPerson',
      'person',
      'id',
    );
  };
  await join('ada');
  bob = await join('bob');
  gateway.subject = 'ada@example.com';
});

const people = '{ people(first: 9) { totalCount nodes { handle account plan properties } } }';
const hidden = { handle: 'bob', account: null, plan: null, properties: { handle: 'bob' } };
const own = (handle: string) => {
  const account = `${handle}@example.com`;
  return { handle, account, plan: 'free', properties: { handle, account, plan: 'free' } };
};

test('it is null, also in the JSON of all properties, and answers are not shared', async () => {
  for (let round = 0; round < 3; round += 1) {
    gateway.subject = 'ada@example.com';
    expect(await gateway.data(people)).toEqual({ people: { totalCount: 2, nodes: [hidden, own('ada')] } });
    gateway.subject = 'bob@example.com';
    expect(await gateway.data(people)).toMatchObject({ people: { nodes: [own('bob'), { account: null }] } });
    gateway.subject = undefined;
    expect(await gateway.data(people)).toMatchObject({ people: { nodes: [own('bob'), own('ada')] } });
  }
  expect(printType(served.schema.getType('Person') ?? expect.fail())).toContain('account: String\n');
  expect(printType(served.schema.getType('CreatePersonInput') ?? expect.fail())).toContain('account: String!\n');
});

test.each([
  ['person(account: "bob@example.com") { handle }', null],
  ['person(account: "ada@example.com") { handle }', { handle: 'ada' }],
  [
    'people(first: 9, where: { account: { startsWith: "b" } }) { totalCount nodes { handle } }',
    { totalCount: 0, nodes: [] },
  ],
  ['people(first: 9, where: { account: { eq: null } }) { totalCount nodes { handle } }', { totalCount: 0, nodes: [] }],
  [
    'people(first: 9, where: { account: { gte: "a" } }) { totalCount nodes { handle } }',
    { totalCount: 1, nodes: [{ handle: 'ada' }] },
  ],
  [
    'people(first: 9, orderBy: { account: DESC }) { totalCount nodes { handle } }',
    { totalCount: 1, nodes: [{ handle: 'ada' }] },
  ],
])('no look-up, condition or order finds others by it: %s', async (query, found) => {
  expect(await gateway.data(`{ found: ${query} }`)).toEqual({ found });
});

test.each([
  ['{ eq: "free" }', 0],
  ['{ in: ["free", "gold"] }', 0],
  ['{ startsWith: "f" }', 0],
  ['{ contains: "re" }', 0],
  ['{ lt: "z" }', 0],
  ['{ gte: "a" }', 0],
  ['{ eq: null }', 1],
])('of an associated entity, it is null and not its default: %s', async (filter, totalCount) => {
  gateway.subject = undefined;
  await gateway.data(
    `mutation { createPerson(input: { account: "cy", handle: "cy", helpers: ["${bob}"] }) { person { id } } }`,
  );
  gateway.subject = 'ada@example.com';
  const count = (where: string) => `people(where: { helpers: ${where} }) { totalCount }`;
  const query = `{ some: ${count(`{ some: { plan: ${filter} } }`)} not: ${count(`{ some: { not: { plan: ${filter} } } }`)} }`;
  expect(await gateway.data(query)).toEqual({ some: { totalCount }, not: { totalCount: 1 - totalCount } });
});

test('subscriptions do not tell it', async () => {
  const from = gateway.node.state.appliedIndex + 1;
  const changes = await gateway.subscribe(
    `subscription { entitiesChanged(types: ["Person"], fromCommit: "${from}") { entity { ... on Person { handle account plan properties } } } }`,
  );
  gateway.subject = 'bob@example.com';
  await gateway.data(`mutation { updatePerson(input: { id: "${bob}", plan: "gold" }) { person { plan } } }`);
  expect((await changes.next()).value?.data).toMatchObject({ entitiesChanged: { entity: hidden } });
});

test('who may not read it may not change it', async () => {
  gateway.subject = undefined;
  const { people: found } = await gateway.data(
    '{ people(first: 9, where: { account: { startsWith: "ada" } }) { nodes { id } } }',
  );
  const ada = textAt(found, 'nodes', 0, 'id');
  await gateway.data(
    `mutation { updatePerson(input: { id: "${bob}", helpers: { connect: ["${ada}"] } }) { person { id } } }`,
  );
  gateway.subject = 'ada@example.com';
  const change = (input: string): string =>
    `mutation { updatePerson(input: { id: "${bob}", ${input} }) { person { plan account } } }`;
  expect(await gateway.data(change('plan: "gold"'))).toEqual({
    updatePerson: { person: { plan: 'gold', account: null } },
  });
  const { errors = [] } = await gateway.execute(change('account: "bob@example.com"'));
  expect(errors.map(({ message }) => message)).toEqual([
    expect.stringMatching(/^you may not change the account of Person \w+, which you may not read/),
  ]);
});

test.each([
  ['{ handle }', { handle: 'ada' }, false],
  ['{ ... on Person { own: diary } }', { own: 'dear' }, true],
  ['{ properties }', { properties: { handle: 'ada', diary: 'dear' } }, true],
])('its rule is decided only if the query can show it: %s', async (selection, shown, isDecided) => {
  gateway = new TestGateway(
    schemaWith(`type Person @entity(key: "handle", plural: "people") @subject @access(read: ["everybody"]) {
      handle: String!
      diary: String @access(read: ["self"])
    }`),
  );
  await gateway.data('mutation { createPerson(input: { handle: "ada", diary: "dear" }) { __typename } }');
  gateway.subject = 'ada';
  using allows = vi.spyOn(ReadAuthorizer.prototype, 'allows');
  expect(await gateway.data(`{ people { nodes ${selection} } }`)).toEqual({ people: { nodes: [shown] } });
  expect(allows.mock.calls.length > 0).toBe(isDecided);
});
