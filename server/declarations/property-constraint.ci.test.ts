// Goal: @constraint holds for every way in which a property is written, and a constraint that cannot hold is refused with its line.
import { beforeEach, describe, expect, test } from 'vitest';
import { print } from 'graphql';
import { schemaWith, TestGateway, textAt } from '#server/gateway/testing/test-gateway.ts';
import { keyCharactersMax, stringCharactersMax } from '#server/graph/limits.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';

const types = `
  "A tool."
  type Tool @entity(key: "code") {
    "Its number."
    code: String! @constraint(minLength: 2, maxLength: 4)
    "From bad to good."
    rating: Int @constraint(min: 1, max: 5)
    "In kilograms."
    weights: [Float!] @constraint(min: 0.5)
    "What it is for."
    labels: [String!] @constraint(maxLength: 3) @was(name: "tags")
    "Who uses it."
    users: [Person!]! @association(type: "usedby", inverse: "uses", properties: "Usage")
  }
  "A person."
  type Person @entity(key: "name") {
    "Their name."
    name: String!
  }
  "How somebody uses a tool."
  type Usage {
    "How often a week."
    times: Int! @default(value: 1) @constraint(min: 1)
    "What for."
    note: String
  }
`;
const served = schemaWith(types);
let gateway: TestGateway;

beforeEach(() => {
  gateway = new TestGateway(served);
});

/** The message of the error with the code BAD_INPUT; null: the mutation succeeds. */
async function refusal(text: string, variables = {}): Promise<string | null> {
  const { errors = [] } = await gateway.execute(text, variables);
  if (errors.length > 0) expect(errors.map(({ extensions }) => extensions['code'])).toEqual(['BAD_INPUT']);
  return errors[0]?.message ?? null;
}

const create = (fields: string): string => `mutation { createTool(input: { code: "saw", ${fields} }) { tool { id } } }`;

test.each([
  ['rating: 0', 'rating must be from 1 to 5, not 0'],
  ['rating: 6', 'rating must be from 1 to 5, not 6'],
  ['weights: [1, 0.4]', 'weights[1] must be at least 0.5, not 0.4'],
  ['labels: ["new", "sharp"]', 'labels[1] must have at most 3 characters, not 5'],
  ['rating: 1, weights: [0.5], labels: ["🪚🪚🪚"]', null],
  ['rating: null', null],
])('a new tool with %s', async (fields, message) => {
  expect(await refusal(create(fields))).toBe(message);
});

test('mutations of any type, batches and associations obey it, too', async () => {
  const tool = textAt(await gateway.data(create('rating: 2')), 'createTool', 'tool', 'id');
  const short = 'code must have from 2 to 4 characters, not 1';
  expect(
    await refusal('mutation { createEntity(input: { type: "Tool", properties: { code: "x" } }) { entity { id } } }'),
  ).toBe(short);
  const update =
    'mutation ($id: ID!, $to: JSONObject!) { updateEntity(input: { id: $id, properties: $to }) { entity { id } } }';
  expect(await refusal(update, { id: tool, to: { rating: 9 } })).toBe('rating must be from 1 to 5, not 9');
  // An importer may use the stored name, and the message names the property as the schema does.
  expect(await refusal(update, { id: tool, to: { tags: ['long'] } })).toBe(
    'labels[0] must have at most 3 characters, not 4',
  );
  const batch = `mutation ($tool: ID!) { batch(input: { operations: [
    { createEntity: { type: "Person", properties: { name: "ada" } } }
    { addAssociation: { from: $tool, type: "usedby", to: "#0", properties: { times: 0 } } }
  ] }) { ids } }`;
  expect(await refusal(batch, { tool })).toBe('operations[1].properties.times must be at least 1, not 0');
  const ada = textAt(
    await gateway.data('mutation { createPerson(input: { name: "ada" }) { person { id } } }'),
    'createPerson',
    'person',
    'id',
  );
  const connect = (times: number): string =>
    `mutation { updateTool(input: { id: "${tool}", users: { connect: [{ id: "${ada}", times: ${times} }] } }) { tool { rating } } }`;
  expect(await refusal(connect(-1))).toBe('times must be at least 1, not -1');
  expect(await refusal(connect(1))).toBeNull();
});

test('clients see it at the property and in the inputs', () => {
  const { typeDefs, declarations } = readNodeSchema({}, types);
  const text = print(typeDefs);
  // The type, and the inputs of createTool, updateTool and updateTools.
  expect(text.match(/rating: Int @constraint\(min: 1, max: 5\)/g)).toHaveLength(4);
  const other = readNodeSchema({}, types.replace('max: 5', 'max: 6'));
  expect(other.declarations.digest).not.toBe(declarations.digest);
});

test.each([
  [
    'size: Int @constraint',
    'size cannot have this @constraint, since it states none of min, max, minLength, maxLength',
  ],
  ['size: Int @constraint(maxLength: 3)', 'since maxLength is for texts, and this is Int'],
  ['size: String @constraint(min: 3)', 'since min is for numbers, and this is String'],
  ['size: DateTime @constraint(min: 3)', 'since min is for numbers, and this is DateTime'],
  ['size: Role @constraint(minLength: 3)', 'since minLength is for texts, and this is an enum'],
  ['size: Int @constraint(min: 3, max: 2)', 'since no value could meet it'],
  ['size: Int @constraint(min: 1.2, max: 1.8)', 'since no value could meet it'],
  ['size: String @constraint(minLength: 3, maxLength: 2)', 'since no value could meet it'],
  ['size: String @constraint(minLength: -1)', 'since a length cannot be negative'],
  ['name: String @constraint(maxLength: 262145)', 'since name can have at most 262144 characters'],
  ['name: [String!] @constraint(maxLength: 8193)', 'since name can have at most 8192 characters'],
  ['name: String @constraint(minLength: 8193)', 'since name can have at most 8192 characters'],
  ['size: Int @constraint(min: "1")', 'min of @constraint must be a number, not "1"'],
  ['size: String @constraint(minLength: 1.5)', 'minLength of @constraint must be a whole number, not 1.5'],
  ['size: Int @default(value: 1) @constraint(min: 2)', '@default.size must be at least 2, not 1'],
  ['cities: [City!]! @association(type: "x") @constraint(min: 2)', 'since it is not a property'],
  ['on: City @constraint(required: true, min: 2)', 'since it is not a property'],
  ['cities: [City!] @constraint(required: true)', 'since required is for properties and single associations'],
  ['size: Int! @constraint(required: false)', 'since its ! makes it required'],
  ['size: Int @constraint(required: "true")', 'since required must be true or false'],
  ['on: City @constraint(required: true)', 'on cannot be required, since the first City cannot lead to another one'],
  [
    'on: City @association(type: "x", properties: "On") }\ntype On {\na: Int @default(value: 1) @constraint(min: 2)',
    '@default.a must be at least 2',
  ],
])('%s is refused with its line', (field, message) => {
  const text = `type City @entity {\n${field} }`;
  const line = field.split('\n').length + 1;
  const read = (): unknown => readNodeSchema({}, text);
  expect(read).toThrow(message);
  expect(read).toThrow(`schema:${line}:`);
});

test('an unknown argument is not taken for a bound', () => {
  const read = (): unknown => readNodeSchema({}, 'type City @entity { name: String @constraint(pattern: "a") }');
  expect(read).toThrow('Unknown argument "pattern"');
  expect(read).not.toThrow('is for numbers');
});

test('values from before the constraint stay, and do not hinder other changes', async () => {
  const before = new TestGateway(schemaWith(types.replaceAll(/@constraint\(.*?\)/g, '')));
  const make = async (mutation: string): Promise<string> =>
    /"id":"(\w+)"/.exec(JSON.stringify(await before.data(`mutation { ${mutation} }`)))?.[1] ?? '';
  const ada = await make('createPerson(input: { name: "ada" }) { person { id } }');
  const users = `users: [{ id: "${ada}", times: 0 }]`;
  const tool = await make(`createTool(input: { code: "hammer", rating: 9, ${users} }) { tool { id } }`);
  const { graph, appliedIndex } = before.node.state;
  Object.assign(gateway.node.state, { graph, appliedIndex });
  const change = (fields: string): string =>
    `mutation { updateTool(input: { id: "${tool}", ${fields} }) { tool { code rating } } }`;
  expect(await gateway.data(change('labels: ["new"]'))).toEqual({
    updateTool: { tool: { code: 'hammer', rating: 9 } },
  });
  const connect = (more: string): string => change(`users: { connect: [{ id: "${ada}", ${more} }] }`);
  expect(await refusal(connect('note: "daily"'))).toBeNull();
  expect(await refusal(connect('times: -1'))).toBe('times must be at least 1, not -1');
});

describe('the limits of the social graph bind only its own properties', () => {
  const withNotes = schemaWith(`
    type Note @entity(key: "handle") { handle: String! name: String }
    extend type Note { text: String }
    type Topic @entity(key: "name") { name: String! handle: String }
    extend type User { text: String }
    extend type Status { name: String handle: String }
  `);
  const createEntity = 'mutation ($input: CreateEntityInput!) { createEntity(input: $input) { entity { id } } }';
  const required = {
    Note: { handle: 'note' },
    Topic: { name: 'topic' },
    User: { handle: 'ann', name: 'Ann' },
    Status: { text: 'Hello' },
  };

  test.each([
    ['Note', 'handle', keyCharactersMax],
    ['Note', 'name', stringCharactersMax],
    ['Note', 'text', stringCharactersMax],
    ['Topic', 'name', keyCharactersMax],
    ['Topic', 'handle', stringCharactersMax],
    ['User', 'text', stringCharactersMax],
    ['Status', 'name', stringCharactersMax],
    ['Status', 'handle', stringCharactersMax],
    ['User', 'handle', 64],
    ['User', 'name', 200],
    ['Status', 'text', 5_000],
  ] as const)('%s.%s takes %i characters, and more are BAD_INPUT', async (type, property, charactersMax) => {
    const notes = new TestGateway(withNotes);
    const errorsWith = (characters: number) =>
      notes.errors(createEntity, {
        input: { type, properties: { ...required[type], [property]: 'a'.repeat(characters) } },
      });
    expect(await errorsWith(charactersMax + 1)).toEqual(['BAD_INPUT createEntity']);
    expect(await errorsWith(charactersMax)).toEqual([]);
  });
});
