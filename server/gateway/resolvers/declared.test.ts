// Goal: a page for any type can offer what the schema and its rules allow, and nothing else. Method: the tools of neighbours, in memory. What a
// client is told that it may do is compared with what it then can do.
import { beforeEach, expect, test } from 'vitest';
import { schemaWith, TestGateway, textAt } from '../testing/test-gateway.ts';

const served = schemaWith(`
  extend type User @subject @access(read: ["everybody"], write: ["self"]) {
    phone: String @access(read: ["self"])
    tools: [Tool!]! @association(type: "keeps", inverse: "keptby")
  }
  extend type Status @access(read: ["everybody"], write: ["everybody"])
  "Something to lend."
  type Tool @entity(key: "code") @access(read: ["everybody"], write: ["owner"]) {
    "On its label."
    code: String! @index @constraint(minLength: 2, maxLength: 9)
    kind: Kind! @default(value: "HOUSE")
    sizes: [Float!] @constraint(min: 0, maxItems: 4)
    ifVersion: Int
    owner: User! @association(type: "keptby", inverse: "keeps", onDelete: CASCADE)
    lender: User @association(type: "lentby", properties: "Liking")
    likedBy: [User!]! @association(type: "liked", inverse: "likesTool", properties: "Liking") @access(add: ["target"], remove: [])
  }
  enum Kind { HOUSE GARDEN }
  type Liking { stars: Int! }
  type Fee @entity @access(read: ["everybody"], write: []) { amount: Int! }
`);
let gateway: TestGateway;
let ids: Readonly<Record<'ada' | 'bob' | 'drill', string>>;

beforeEach(async () => {
  gateway = new TestGateway(served);
  const [ada, bob] = [await gateway.user('ada'), await gateway.user('bob')];
  const created = await gateway.data(
    'mutation ($ada: ID!) { createTool(input: { code: "drill", owner: $ada }) { tool { id } } }',
    { ada },
  );
  ids = { ada, bob, drill: textAt(created, 'createTool', 'tool', 'id') };
});

test('an entity type is described with its operations, constraints and associations', async () => {
  const data = await gateway.data(`{ declared { entityTypes {
    type description singular plural search aggregate filter order create update delete
    properties { name input description type values isList isRequired isUnique isIndexed isGuarded defaultValue min max minLength maxLength maxItems }
    associations { field input to isList isRequired propertiesField properties { name type isRequired } }
  } } }`);
  const { declared } = data as { declared: { entityTypes: { type: string }[] } };
  const plain = {
    description: null,
    values: null,
    isList: false,
    isRequired: false,
    isUnique: false,
    isIndexed: false,
    isGuarded: false,
  };
  const free = { defaultValue: null, min: null, max: null, minLength: null, maxLength: null, maxItems: null };
  const code = { name: 'code', input: 'code', description: 'On its label.', type: 'String', isRequired: true };
  const kind = { name: 'kind', input: 'kind', type: 'Kind', values: ['HOUSE', 'GARDEN'], isRequired: true };
  const plainEnd = { to: ['User'], isList: false, isRequired: false, propertiesField: null };
  const stars = { name: 'stars', type: 'Int', isRequired: true };
  expect(declared.entityTypes.find(({ type }) => type === 'Tool')).toEqual({
    type: 'Tool',
    description: 'Something to lend.',
    singular: 'tool',
    plural: 'tools',
    search: null,
    aggregate: 'toolsAggregate',
    filter: 'ToolFilter',
    order: 'ToolOrder',
    create: 'createTool',
    update: 'updateTool',
    delete: 'deleteTool',
    properties: [
      { ...plain, ...free, ...code, isUnique: true, isIndexed: true, minLength: 2, maxLength: 9 },
      { ...plain, ...free, ...kind, defaultValue: 'HOUSE' },
      { ...plain, ...free, name: 'sizes', input: 'sizes', type: 'Float', isList: true, min: 0, maxItems: 4 },
      { ...plain, ...free, name: 'ifVersion', input: 'ifVersion_', type: 'Int' },
    ],
    associations: [
      { ...plainEnd, field: 'owner', input: 'owner', isRequired: true, properties: [] },
      { ...plainEnd, field: 'lender', input: 'lender', propertiesField: 'lenderProperties', properties: [stars] },
      { ...plainEnd, field: 'likedBy', input: 'likedBy', isList: true, properties: [stars] },
    ],
  });
});

const askRights = 'query ($id: ID!) { declared { rights(id: $id) { update delete unreadable add remove } } }';
const rightsTo = async (id: string) => (await gateway.data(askRights, { id }))['declared'] as { rights: object | null };

test('clients learn what they may do with an entity, each by its own rights', async () => {
  const all = {
    update: true,
    delete: true,
    unreadable: [],
    add: ['owner', 'lender', 'likedBy'],
    remove: ['owner', 'lender', 'likedBy'],
  };
  for (let round = 0; round < 3; round += 1) {
    gateway.subject = 'ada';
    expect(await rightsTo(ids.drill)).toEqual({ rights: { ...all, remove: ['owner', 'lender'] } });
    gateway.subject = 'bob';
    // People may like the tools of others.
    expect(await rightsTo(ids.drill)).toEqual({
      rights: { update: false, delete: false, unreadable: [], add: ['likedBy'], remove: [] },
    });
    expect(await rightsTo(ids.ada)).toMatchObject({ rights: { update: false, delete: false, unreadable: ['phone'] } });
    expect(await rightsTo(ids.bob)).toMatchObject({ rights: { update: true, delete: true, unreadable: [] } });
    gateway.subject = undefined;
    expect(await rightsTo(ids.drill)).toEqual({ rights: all });
  }
  await gateway.data('mutation ($id: ID!) { deleteTool(input: { id: $id }) { deletedId } }', { id: ids.drill });
  expect(await rightsTo(ids.drill)).toEqual({ rights: null });
});

test.each([
  ['ada', ['Status', 'Tool']],
  ['bob', ['Status', 'Tool']],
  ['cyd, who has not joined yet', ['User']],
  [undefined, ['User', 'Status', 'Tool', 'Fee']],
])('%s may create entities of these types: %j', async (subject, types) => {
  gateway.subject = subject;
  const data = await gateway.data('{ declared { entityTypes { type mayCreate } } }');
  const { declared } = data as { declared: { entityTypes: { type: string; mayCreate: boolean }[] } };
  // The folder of the schema may have further types.
  const asked = declared.entityTypes.filter(({ type }) => ['User', 'Status', 'Tool', 'Fee'].includes(type));
  expect(asked.filter(({ mayCreate }) => mayCreate).map(({ type }) => type)).toEqual(types);
});

test.each([
  ['ada', false],
  [undefined, true],
])('whether %s may read everything of a type with a guarded property: %s', async (subject, mayReadAll) => {
  gateway.subject = subject;
  expect(await gateway.data('{ declared { entityTypes { type mayReadAll } } }')).toEqual({
    declared: {
      entityTypes: expect.arrayContaining([
        { type: 'User', mayReadAll },
        { type: 'Status', mayReadAll: true },
      ]),
    },
  });
});

test('what is offered is allowed, and what is not offered is refused', async () => {
  const attempts = {
    update: (id: string) => `updateTool(input: { id: "${id}", kind: GARDEN }) { tool { id } }`,
    delete: (id: string) => `deleteTool(input: { id: "${id}" }) { deletedId }`,
  };
  for (const subject of ['bob', 'ada'] as const) {
    gateway.subject = subject;
    const { rights } = await rightsTo(ids.drill);
    for (const [act, attempt] of Object.entries(attempts)) {
      const { errors = [] } = await gateway.execute(`mutation { ${attempt(ids.drill)} }`);
      expect([act, errors.map(({ extensions }) => extensions['code'])]).toEqual([
        act,
        (rights as Record<string, unknown>)[act] === true ? [] : ['FORBIDDEN'],
      ]);
    }
  }
});
