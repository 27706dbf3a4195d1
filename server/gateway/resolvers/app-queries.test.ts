// Goal: the queries that apps send about their entities are answered. Method: a tool library with its people, over a node in memory.
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt, type Data } from '../testing/test-gateway.ts';

const types = `
enum State { NEW USED BROKEN }
type Tool @entity {
  name: String! @index @search
  state: State @index
  price: Float @index
  weight: Int @index
  owner: Person @association(type: "keptby", inverse: "keeps")
  borrowers: [Person!]! @association(type: "lentto", inverse: "borrows", properties: "Loan")
}
type Loan { days: Int @index }
type Person @entity(key: "name") {
  name: String!
  city: String @index
  club: Club @association(type: "in", inverse: "members")
  tools: [Tool!]! @association(type: "keeps", inverse: "keptby")
}
type Club @entity(key: "name") {
  name: String!
  color: String @index
  members: [Person!]! @association(type: "members", inverse: "in")
}`;
const served = schemaWith(types);

const clubs = [{ name: 'north', color: 'red' }, { name: 'south' }];
const people = [
  { name: 'ada', city: 'Ulm', club: 'north' },
  { name: 'bob', city: 'Rome', club: 'south' },
  { name: 'cyd', city: 'Ulm' },
];
const tools = [
  { name: 'Kreissäge', state: 'NEW', price: 100, weight: 5, owner: 'ada', borrowers: [{ id: 'bob', days: 3 }] },
  { name: 'Hammer', state: 'USED', price: 10, weight: 1, owner: 'bob' },
  {
    name: 'Säge',
    state: 'USED',
    price: 10,
    owner: 'cyd',
    borrowers: [
      { id: 'ada', days: 9 },
      { id: 'bob', days: 1 },
    ],
  },
  { name: 'Akkuschrauber', state: 'BROKEN', weight: 2 },
];

interface Library {
  readonly gateway: TestGateway;
  readonly ids: ReadonlyMap<string, string>;
}

async function library(schema = served): Promise<Library> {
  const gateway = new TestGateway(schema);
  const ids = new Map<string, string>();
  const idOf = (name: string | undefined): string | null => (name === undefined ? null : (ids.get(name) ?? name));
  const create = async (type: string, input: Readonly<Record<string, unknown>> & { readonly name: string }) => {
    const field = type.toLowerCase();
    const data = await gateway.data(
      `mutation ($input: Create${type}Input!) { create${type}(input: $input) { ${field} { id } } }`,
      { input },
    );
    ids.set(input.name, textAt(data, `create${type}`, field, 'id'));
  };
  for (const club of clubs) await create('Club', club);
  for (const { club, ...person } of people) await create('Person', { ...person, club: idOf(club) });
  for (const { owner, borrowers = [], ...tool } of tools) {
    const lent = borrowers.map(({ id, days }) => ({ id: idOf(id), days }));
    await create('Tool', { ...tool, owner: idOf(owner), borrowers: lent });
  }
  return { gateway, ids };
}

/** The first letters of the tools, in order. */
async function found({ gateway }: Library, args: string, list = 'tools'): Promise<string> {
  const data = await gateway.data(`{ ${list}(${args}) { totalCount nodes { name } } }`);
  const { totalCount, nodes } = data[list] as { totalCount: number; nodes: { name: string }[] };
  expect(totalCount).toBe(nodes.length);
  return nodes.map(({ name }) => name.charAt(0)).join('');
}

describe('a list', () => {
  let all: Library;
  beforeAll(async () => {
    all = await library();
  });

  test.each([
    ['or: [{ state: { eq: NEW } }, { price: { lt: 11 }, name: { startsWith: "s" } }]', 'SK'],
    ['not: { state: { eq: USED } }', 'AK'],
    ['and: [{ or: [{ state: { eq: NEW } }, { state: { eq: USED } }] }, { not: { price: { eq: 10 } } }]', 'K'],
    ['or: []', ''],
    ['not: {}', 'ASHK'],
    ['name: { contains: "SAGE" }', 'SK'],
    ['createdAt: { gt: "2000-01-01T00:00:00Z" }, updatedAt: { lt: "2000-01-01T00:00:00Z" }', ''],
    ['owner: { city: { eq: "Ulm" } }', 'SK'],
    ['owner: null', 'A'],
    ['not: { owner: null }', 'SHK'],
    ['owner: {}', 'SHK'],
    ['owner: { club: { color: { eq: "red" } } }', 'K'],
    ['owner: { club: null }', 'S'],
    ['borrowers: { some: { days: { gt: 2 } } }', 'SK'],
    ['borrowers: { some: { city: { eq: "Rome" }, days: { lt: 2 } } }', 'S'],
    ['borrowers: { none: { city: { eq: "Ulm" } } }', 'AHK'],
    ['borrowers: { every: { city: { eq: "Rome" } }, some: {} }', 'K'],
  ])('where: { %s } has %s', async (where, names) => {
    expect(await found(all, `where: { ${where} }`)).toBe(names);
  });

  test.each([
    ['orderBy: { state: ASC }, thenBy: { name: DESC }', 'KSHA'],
    ['orderBy: { price: DESC }, thenBy: [{ state: ASC }, { name: ASC }]', 'KHSA'],
    ['orderBy: { createdAt: DESC }', 'ASHK'],
  ])('%s gives %s', async (orders, names) => {
    expect(await found(all, orders)).toBe(names);
    const { gateway } = all;
    let after = '';
    let paged = '';
    for (const _ of tools) {
      const { tools: page } = await gateway.data(
        `{ tools(${orders}, first: 1${after}) { nodes { name } pageInfo { endCursor } } }`,
      );
      paged += textAt(page, 'nodes', 0, 'name').charAt(0);
      after = `, after: "${textAt(page, 'pageInfo', 'endCursor')}"`;
    }
    expect(paged).toBe(names);
  });

  test('finds by ids, also those of associated entities', async () => {
    const [ada = '', saw = ''] = ['ada', 'Säge'].map((name) => all.ids.get(name));
    expect(await found(all, `where: { id: { in: ["${saw}"] } }`)).toBe('S');
    expect(await found(all, `where: { owner: { id: { eq: "${ada}" } } }`)).toBe('K');
    expect(await all.gateway.errors(`{ tools(where: { id: { eq: "${ada}" } }) { totalCount } }`)).toEqual([
      'BAD_INPUT tools',
    ]);
  });

  test('refuses conditions that are too many, too deep or ambiguous', async () => {
    const many = Array.from({ length: 101 }, () => '{ price: { eq: 1 } }').join(' ');
    for (const args of [
      `where: { or: [${many}] }`,
      'where: { owner: { club: { members: { some: { club: { members: { some: {} } } } } } } }',
      'orderBy: { state: ASC, name: ASC }',
      'orderBy: { state: ASC }, thenBy: [{ name: ASC }, { price: ASC }, { weight: ASC }, { createdAt: ASC }]',
    ])
      expect(await all.gateway.errors(`{ tools(${args}) { totalCount } }`)).toEqual(['BAD_INPUT tools']);
  });

  test.each([
    ['text: "säge"', 'SK'],
    ['text: "schraub"', 'A'],
    ['text: "säge", where: { state: { eq: NEW } }', 'K'],
    ['text: "säge", where: { owner: { city: { eq: "Rome" } } }', ''],
  ])('searchTools(%s) finds %s', async (args, names) => {
    expect(await found(all, args, 'searchTools')).toBe(names);
  });

  test('has counts, sums and bounds, also in groups', async () => {
    const { toolsAggregate } = await all.gateway.data(`{ toolsAggregate(where: { not: { state: { eq: BROKEN } } }) {
      count sum { price weight } avg { price weight } min { price weight } max { price }
      groups(by: [state]) { keys { state name } count sum { price } avg { weight } } } }`);
    expect(toolsAggregate).toEqual({
      count: 3,
      sum: { price: 120, weight: 6 },
      avg: { price: 40, weight: 3 },
      min: { price: 10, weight: 1 },
      max: { price: 100 },
      groups: [
        { keys: { state: 'USED', name: null }, count: 2, sum: { price: 20 }, avg: { weight: 1 } },
        { keys: { state: 'NEW', name: null }, count: 1, sum: { price: 100 }, avg: { weight: 5 } },
      ],
    });
    const none = '{ toolsAggregate(where: { price: { gt: 1000 } }) { count sum { price } max { price createdAt } } }';
    expect(await all.gateway.data(none)).toEqual({
      toolsAggregate: { count: 0, sum: { price: null }, max: { price: null, createdAt: null } },
    });
  });
});

test('an entity has numbers about those in its lists, also while these change', async () => {
  const { gateway, ids } = await library();
  const asked = `{ persons(orderBy: { city: ASC }, thenBy: { createdAt: ASC }) { nodes { name
    toolsAggregate { count avg { price } groups(by: [state]) { count } } few: toolsAggregate(where: { price: { lt: 50 } }) { count max { price } } } } }`;
  const numbers = async (): Promise<unknown> =>
    ((await gateway.data(asked))['persons'] as { nodes: readonly unknown[] }).nodes;
  const none = { count: 0, max: { price: null } };
  const bob = {
    name: 'bob',
    toolsAggregate: { count: 1, avg: { price: 10 }, groups: [{ count: 1 }] },
    few: { count: 1, max: { price: 10 } },
  };
  const cyd = { ...bob, name: 'cyd' };
  const ada = { name: 'ada', toolsAggregate: { ...bob.toolsAggregate, avg: { price: 100 } }, few: none };
  expect(await numbers()).toEqual([bob, ada, cyd]);
  const [id, hammer] = ['ada', 'Hammer'].map((name) => ids.get(name));
  await gateway.data(`mutation { updateTool(input: { id: "${hammer}", owner: "${id}" }) { commit { term } } }`);
  expect(await numbers()).toEqual([
    { name: 'bob', toolsAggregate: { count: 0, avg: { price: null }, groups: [] }, few: none },
    {
      name: 'ada',
      toolsAggregate: { count: 2, avg: { price: 55 }, groups: [{ count: 1 }, { count: 1 }] },
      few: bob.few,
    },
    cyd,
  ]);
  const lent = `{ tool(id: "${ids.get('Säge')}") { borrowersAggregate(where: { days: { gt: 2 } }) { count groups(by: [city]) { keys { city } } } } }`;
  expect(await gateway.data(lent)).toEqual({
    tool: { borrowersAggregate: { count: 1, groups: [{ keys: { city: 'Ulm' } }] } },
  });
});

describe('one mutation', () => {
  let all: Library;
  beforeEach(async () => {
    all = await library();
  });

  test('changes all entities that meet conditions, once for each key', async () => {
    const change = `mutation { updateTools(input: { where: { state: { eq: USED } }, set: { state: BROKEN, owner: null }, idempotencyKey: "k" })
      { count commit { replayed } } }`;
    expect(await all.gateway.data(change)).toEqual({ updateTools: { count: 2, commit: { replayed: false } } });
    expect(await found(all, 'where: { state: { eq: BROKEN }, owner: null }')).toBe('ASH');
    expect(await all.gateway.data(change)).toEqual({ updateTools: { count: 2, commit: { replayed: true } } });
  });

  test('deletes all entities that meet conditions, and nothing if there are too many', async () => {
    const remove =
      'mutation { deleteTools(input: { where: { owner: { city: { eq: "Ulm" } } } }) { count commit { term } } }';
    expect(await all.gateway.data(remove)).toEqual({ deleteTools: { count: 2, commit: { term: 1 } } });
    expect(await found(all, 'first: 9')).toBe('AH');
    expect(await all.gateway.data(remove)).toEqual({ deleteTools: { count: 0, commit: null } });
  });

  test.each([
    ['{ id: { eq: $id } }', {}],
    ['{ state: { eq: USED }, owner: $owner }', {}],
    ['{ owner: { id: { eq: $id } } }', {}],
    ['{ borrowers: { some: { id: { eq: $id } } } }', {}],
    ['{ owner: $owner }', { owner: { id: {} } }],
    ['{ name: {} }', {}],
    ['{ id: null }', {}],
    ['{ or: [{ state: { eq: NEW } }, {}] }', {}],
    ['{ and: [] }', {}],
    ['{ not: {} }', {}],
    ['{ borrowers: { none: null, some: {} } }', {}],
    ['{ borrowers: { every: {} } }', {}],
  ])('refuses the conditions %s, a part of which has no value', async (where, variables) => {
    const declared = ['$id: ID', '$owner: PersonFilter'].filter((each) => where.includes(each.split(':')[0] ?? ''));
    const head = declared.length === 0 ? '' : `(${declared.join()})`;
    const remove = `mutation ${head} { deleteTools(input: { where: ${where} }) { count } }`;
    expect(await all.gateway.errors(remove, variables)).toEqual(['BAD_INPUT deleteTools']);
    expect(await found(all, 'first: 9')).toHaveLength(tools.length);
  });

  test('executes typed mutations together, which refer to each other', async () => {
    const data = await all.gateway.data(`mutation { batch(input: { operations: [
      { createPerson: { name: "dan", club: "${all.ids.get('north') ?? ''}" } }
      { createTool: { name: "Feile", owner: "#0", borrowers: [{ id: "#0", days: 1 }] } }
      { updatePerson: { id: "#0", city: "Ulm" } }
      { deleteTool: { id: "${all.ids.get('Hammer') ?? ''}" } }
    ] }) { ids } }`);
    expect((data['batch'] as { ids: readonly Data[] }).ids.map((id) => id !== null)).toEqual([
      true,
      true,
      false,
      false,
    ]);
    expect(
      await found(all, 'where: { owner: { name: { eq: "dan" } } }'.replace('name', 'city').replace('dan', 'Ulm')),
    ).toBe('FSK');
    const twice = `mutation { batch(input: { operations: [{ createPerson: { name: "eve" } } { createPerson: { name: "ada" } }] }) { ids } }`;
    const { errors } = await all.gateway.execute(twice);
    expect(errors?.[0]?.message).toMatch(/another Person already has the name "ada"/);
  });
});

test('properties and types of an app keep their names', async () => {
  const gateway = new TestGateway(
    schemaWith(`type Rule @entity { or: String @index not: Int @index }
      type RuleList @entity { of: String @index rules: [Rule!]! @association(type: "lists", inverse: "listedin") }
      type RulesAggregate @entity { of: String }
      extend type Rule { list: RuleList @association(type: "listedin", inverse: "lists") }`),
  );
  await gateway.data('mutation { createRule(input: { or: "x", not: 1 }) { commit { term } } }');
  const asked = `query ($list: RuleListFilter) { rules(where: { or: { eq: "x" }, or_: [{ not: { eq: 1 } }, { not_: { not: { eq: 2 } } }] }) { totalCount }
    ruleLists(where: $list) { totalCount } rulesAggregate(id: "UnVsZXNBZ2dyZWdhdGU6MQ") { of } rulesEntityAggregate: __typename }`;
  expect(await gateway.data(asked, { list: { of: { eq: 'y' } } })).toMatchObject({
    rules: { totalCount: 1 },
    ruleLists: { totalCount: 0 },
    rulesAggregate: null,
  });
});

describe('a client that may read only a part', () => {
  const hidden = schemaWith(`
    extend type User @subject @access(read: ["everybody"])
    type Group @entity(key: "name") @access(read: ["members"]) {
      name: String!
      color: String @index
      members: [User!]! @association(type: "has", inverse: "isin")
      notes: [Note!]! @association(type: "holds", inverse: "heldin")
    }
    type Note @entity @access(read: ["everybody"]) { text: String @index size: Int @index group: Group @association(type: "heldin", inverse: "holds") }`);
  const asked = async (gateway: TestGateway, where: string): Promise<unknown> => {
    const { notes, notesAggregate } = await gateway.data(
      `{ notes(where: { ${where} }) { totalCount nodes { text } } notesAggregate(where: { ${where} }) { count sum { size } } }`,
    );
    const { totalCount, nodes } = notes as { totalCount: number; nodes: readonly { text: string }[] };
    expect(notesAggregate).toMatchObject({ count: totalCount });
    return nodes.map(({ text }) => text).join('');
  };

  test('learns nothing of hidden entities from conditions, also two steps away', async () => {
    const gateway = new TestGateway(hidden);
    const [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
    for (const [name, member, text] of [
      ['g', ada, 'a'],
      ['h', bob, 'b'],
    ] as const) {
      const input = { name, color: 'red', members: [member] };
      const data = await gateway.data(
        'mutation ($input: CreateGroupInput!) { createGroup(input: $input) { group { id } } }',
        { input },
      );
      const group = textAt(data, 'createGroup', 'group', 'id');
      await gateway.data('mutation ($input: CreateNoteInput!) { createNote(input: $input) { commit { term } } }', {
        input: { text, size: 1, group },
      });
    }
    expect(await asked(gateway, 'group: { color: { eq: "red" } }')).toBe('ba');
    gateway.subject = 'ada';
    expect(await asked(gateway, 'group: { color: { eq: "red" } }')).toBe('a');
    expect(await asked(gateway, 'not: { group: { color: { eq: "red" } } }')).toBe('b');
    expect(await asked(gateway, 'group: null')).toBe('b');
    expect(await asked(gateway, `group: { members: { some: { id: { eq: "${bob}" } } } }`)).toBe('');
    const ofGroups = '{ groups { nodes { name notesAggregate { count sum { size } } } } }';
    expect(await gateway.data(ofGroups)).toEqual({
      groups: { nodes: [{ name: 'g', notesAggregate: { count: 1, sum: { size: 1 } } }] },
    });
  });
});
