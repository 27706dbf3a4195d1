// Goal: a directive takes effect where it stands, or is reported with its line. Method: each directive is written at each
// place that its definition allows. It takes effect if the declarations differ from those without it.
import { Kind } from 'graphql';
import { describe, expect, test } from 'vitest';
import { withAllFindings } from '#server/checks/escalations/testing/findings.ts';
import { switchesStatedIn } from '#server/config/stated-switches.ts';
import { schemaWith, TestGateway } from '#server/gateway/testing/test-gateway.ts';
import { readDeclarations } from './read-declarations.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { SchemaError } from './schema-errors.ts';

/** Each directive, with a type of field that fits it. */
const samples: Readonly<Record<string, readonly [given: string, type: string]>> = {
  abandon: ['(data: "Box.old")', 'String'],
  access: ['(read: [])', 'String'],
  accounts: ['', 'String'],
  aggregateOf: ['(association: "has")', 'String'],
  association: ['(type: "likes")', 'Box'],
  async: ['', 'Boolean'],
  computed: ['(count: "boxes")', 'Int'],
  constraint: ['(maxLength: 3)', 'String'],
  default: ['(value: "a")', 'String'],
  deny: ['(read: ["everybody"])', 'String'],
  entity: ['', 'String'],
  index: ['', 'String'],
  intended: ['(who: "self", may: ["read Box"])', 'String'],
  noSocial: ['', 'String'],
  open: ['(right: "read Box", change: "3fa9c1")', 'String'],
  propertiesOf: ['(association: "has")', 'String'],
  right: ['(name: "keeper", who: [])', 'String'],
  search: ['', 'String'],
  strict: ['', 'String'],
  subject: ['', 'String @unique'],
  through: ['(paths: ["boxes"])', '[Box!]!'],
  unique: ['', 'String'],
  visitors: ['', 'Boolean'],
  was: ['(name: "old")', 'String'],
};

const box = 'type Box @entity(key: "name") { name: String! boxes: [Box!]! @association(type: "has") }';
const ofEntities = 'access association computed constraint default deny index search subject through unique was';
const implemented = 'interface Thing { x: TYPE HERE } extend type Box implements Thing';

/** By location: each place, and the directives that take effect there. All others must be reported. */
const places: Readonly<Record<string, readonly (readonly [sdl: string, effective: string])[]>> = {
  OBJECT: [
    ['extend type Box HERE { x: Int }', 'access deny right subject was'],
    ['type Plain HERE { x: Int }', 'entity'],
  ],
  INTERFACE: [
    ['interface Thing HERE { x: Int } extend type Box implements Thing', 'right'],
    ['interface Thing { x: Int } extend interface Thing HERE extend type Box implements Thing', 'right'],
    ['interface Thing HERE { x: Int } type Plain implements Thing { x: Int }', ''],
    ['interface Unused HERE { x: Int }', ''],
  ],
  FIELD_DEFINITION: [
    ['extend type Box { x: TYPE HERE }', ofEntities],
    [implemented, ofEntities],
    [`${implemented} { x: TYPE @deprecated }`.replace('HERE', '@deprecated HERE'), ofEntities],
    [`interface First { x: TYPE } ${implemented.replace('implements', 'implements First &')}`, ofEntities],
    ['interface Unused { x: TYPE HERE }', ''],
    ['extend type Box { x: Box @association(type: "in") HERE }', 'access deny was'],
    ['extend type Box { x: [Box!]! @through(paths: ["boxes"]) HERE }', 'access deny'],
    [
      'type Link { x: TYPE HERE } extend type Box { y: Box @association(type: "in", properties: "Link") }',
      'constraint default index was',
    ],
    ['type Plain { x: TYPE HERE }', ''],
    ['extend type Mutation { x: TYPE HERE }', 'visitors async'],
  ],
  INPUT_FIELD_DEFINITION: [
    ['input Gift { x: TYPE HERE } extend type Mutation { give(gift: Gift): Boolean }', 'constraint'],
    ['input Gift { x: Int HERE } extend type Mutation { give(gift: Gift): Boolean }', ''],
    ['extend input DeleteInput { x: TYPE HERE }', ''],
    ['input Unused { x: TYPE HERE }', ''],
  ],
  ARGUMENT_DEFINITION: [
    ['extend type Mutation { give(x: TYPE HERE): Boolean }', 'constraint'],
    ['extend type Query { ask(x: TYPE HERE): Boolean @async }', 'constraint'],
    ['extend type Mutation { give(x: Int HERE): Boolean }', ''],
    ['interface Unused { y(x: TYPE HERE): Int }', ''],
  ],
  SCHEMA: [['extend schema HERE', 'abandon accounts noSocial open strict']],
  SCALAR: [['extend scalar DateTime HERE', '']],
  ENUM_VALUE: [
    ['enum Size { BIG HERE } extend type Box { size: Size }', 'was'],
    ['enum Size { BIG HERE }', ''],
  ],
};

function read(sdl: string) {
  try {
    const { declarations, warnings } = withAllFindings(
      readNodeSchema({ social: false, functions: '' }, `${box}\n${sdl}`),
    );
    const model = JSON.stringify({ ...declarations, ...switchesStatedIn([sdl]), modules: null }, (_, value: unknown) =>
      value instanceof Map || value instanceof Set ? [...value] : value,
    );
    // These are about directives that are missing. `check-rules.ci.test.ts` tests them.
    return { model, reports: warnings.filter((text) => !/no rule says|visitors can list/.test(text)) };
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    return { model: null, reports: error.message.split('\n') };
  }
}

const directives = readDeclarations().typeDefs.definitions.filter((each) => each.kind === Kind.DIRECTIVE_DEFINITION);

test('the table has every location in a schema', () => {
  const locations = new Set(directives.flatMap((each) => each.locations.map(({ value }) => value)));
  expect(locations).toEqual(new Set([...Object.keys(places), 'QUERY', 'FRAGMENT_SPREAD', 'INLINE_FRAGMENT']));
});

describe.each(Object.entries(places))('%s', (location, all) => {
  const allowed = directives.filter(({ locations }) => locations.some(({ value }) => value === location));
  test.each(all)('%s', (sdl, effective) => {
    const without = new Map<string, string | null>();
    for (const name of allowed.map((each) => each.name.value)) {
      const [given, type] = samples[name] ?? expect.unreachable(`@${name} needs a sample`);
      const text = sdl.replaceAll('TYPE', type);
      const { model, reports } = read(text.replace('HERE', `@${name}${given}`));
      const isEffective = effective.split(' ').includes(name);
      expect
        .soft(reports, name)
        .toEqual(isEffective ? [] : expect.arrayContaining([expect.stringMatching(/^schema:2: /)]));
      // The gateway reads the directives of mutations. The tests of functions show their effect.
      if (!isEffective || /Mutation|Query/.test(sdl)) continue;
      if (!without.has(text)) without.set(text, read(text.replace('HERE', '')).model);
      expect.soft(model, name).not.toBe(without.get(text));
    }
  });
});

test.each([
  ['extend type Box { x: Int @access(field: "name", read: []) }', 'field of @access has no effect'],
  ['extend type Box { x: String @search(posts: "true") }', 'posts of @search has no effect'],
  ['type Receipt { iban: String @unique }', '@unique has no effect'],
  ['extend type Mutation { post(to: Audience = "OWN"): Boolean } enum Audience { OWN }', 'invalid default'],
])('%s is refused', (sdl, error) => {
  const { model, reports } = read(sdl);
  expect([model, reports[0]]).toEqual([null, expect.stringMatching(new RegExp(`^schema:2: .*${error}`))]);
});

test.each([
  ['directive @auth on OBJECT', 'a directive that the app defines has no effect'],
  ['extend interface Entity { x: Int @index }', '@index has no effect'],
  [
    'interface Thing { x: Int @access(read: []) } extend type Box implements Thing { x: Int @access(read: ["everybody"]) }',
    'Box.x replaces the @access(read: []) of its interface Thing',
  ],
  ['type Bag @entity { boxes: [Box!]! @association(type: "has") @access(read: []) }', 'restricts it too'],
  [
    'type Bag @entity { boxes: [Box!]! @association(type: "has") @access(add: ["everybody"]) }',
    'only operators may add',
  ],
])('%s starts with a warning', (sdl, warning) => {
  const { model, reports } = read(sdl);
  expect(model).not.toBeNull();
  expect(reports[0]).toMatch(/^schema:2: /);
  expect(reports[0]).toContain(warning);
});

test('a grant at one type of an interface gives no right at the others', async () => {
  const gateway = new TestGateway(
    schemaWith(`extend type User @subject @access(read: ["everybody"])
      interface Space { members: [User!]! @association(type: "members", inverse: "memberof") }
      type Channel implements Space @entity @access(read: ["everybody"]) @access(field: "members", add: ["target"])
      type Club implements Space @entity @access(read: ["everybody"]) { members: [User!]! @access(add: ["members"]) }
      type Vault implements Space @entity @access(read: ["everybody"]) @access(write: [])`),
  );
  const { batch } = await gateway.data(`mutation { batch(input: { operations: [
    { createUser: { handle: "ada", name: "Ada" } }, { createChannel: {} }, { createClub: {} }, { createVault: {} }] }) { ids } }`);
  const [ada, ...spaces] = (batch as unknown as { ids: string[] }).ids;
  gateway.subject = 'ada';
  const add = async (input: object) =>
    (
      await gateway.errors('mutation ($input: AssociationInput!) { addAssociation(input: $input) { __typename } }', {
        input,
      })
    ).join();
  const expected = ['', 'FORBIDDEN addAssociation', 'FORBIDDEN addAssociation'];
  expect(await Promise.all(spaces.map((from) => add({ from, type: 'members', to: ada })))).toEqual(expected);
  expect(await Promise.all(spaces.map((to) => add({ from: ada, type: 'memberof', to })))).toEqual(expected);
});
