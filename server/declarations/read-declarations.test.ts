import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { executableSchema } from '#server/gateway/execution/executable-schema.ts';
import { readNodeSchema } from '#server/node/node-schema.ts';
import { readDeclarations, type SchemaDeclarations } from './read-declarations.ts';

const base = `interface Node { id: ID! } interface Entity implements Node { id: ID! properties: JSONObject! }
scalar DateTime scalar JSON scalar JSONObject type PageInfo { more: Boolean } type Query { a: Int }
directive @entity(key: String) on OBJECT
directive @association(type: String!, inverse: String) on FIELD_DEFINITION
directive @default(value: JSON!) on FIELD_DEFINITION`;

function read(types: string, first = base): SchemaDeclarations {
  const folder = testFolder();
  writeFileSync(join(folder, 'base.graphql'), first);
  writeFileSync(join(folder, 'types.graphql'), types);
  return readDeclarations({ folder });
}

/** The schema may declare more types than these. */
describe('the declarations of the schema', () => {
  const { declarations } = readNodeSchema();

  test('are its entity types with their properties and keys', () => {
    expect([...declarations.entities.keys()]).toEqual(expect.arrayContaining(['User', 'Status']));
    const user = declarations.entities.get('User');
    expect(user?.key).toBe('handle');
    const searched = { kind: 'String', list: false, required: true, defaultValue: undefined, isSearched: true };
    expect([...(user?.properties.values() ?? [])]).toEqual(
      expect.arrayContaining([
        { name: 'handle', ...searched, isIndexed: true, isMentionable: true, constraint: { maxLength: 64 } },
        { name: 'name', ...searched, isIndexed: true, isNotBlank: true, constraint: { maxLength: 200 } },
        { name: 'bio', kind: 'String', list: false, required: false, defaultValue: undefined },
      ]),
    );
  });

  test('are its association types from both sides', () => {
    expect([...declarations.associations.values()]).toEqual(
      expect.arrayContaining([
        { field: 'friends', type: 'friend', inverse: 'friend', fromType: 'User', toType: 'User', single: false },
        { field: 'statuses', type: 'posted', inverse: 'postedby', fromType: 'User', toType: 'Status', single: false },
        { field: 'likes', type: 'likes', inverse: 'likedby', fromType: 'User', toType: 'Status', single: false },
        { field: 'author', type: 'postedby', inverse: 'posted', fromType: 'Status', toType: 'User', single: true },
        { field: 'likedBy', type: 'likedby', inverse: 'likes', fromType: 'Status', toType: 'User', single: false },
      ]),
    );
  });
});

describe('declarations', () => {
  test('of one side alone bring the other side with them', () => {
    const { declarations } = read(
      'type City @entity { twins: [City!]! @association(type: "twin") in: Land @association(type: "in", inverse: "holds") } type Land @entity { name: String }',
    );
    expect([...declarations.associations.values()]).toEqual([
      { field: 'twins', type: 'twin', inverse: null, fromType: 'City', toType: 'City', single: false },
      { field: 'in', type: 'in', inverse: 'holds', fromType: 'City', toType: 'Land', single: true },
      { type: 'holds', inverse: 'in', fromType: 'Land', toType: 'City', single: false },
    ]);
  });

  test('have one digest whatever the order they are written in, and another for anything they say', () => {
    const city = 'type City @entity(key: "name") { name: String! size: Int }';
    const land = 'type Land @entity { names: [String!]! @default(value: ["x"]) }';
    const digest = read(`${city} ${land}`).declarations.digest;
    expect(digest).toMatch(/^[0-9a-f]{64}$/);
    expect(read(`"Told" ${land} ${city}`).declarations.digest).toBe(digest);
    expect(read(`${city.replace('Int', 'Float')} ${land}`).declarations.digest).not.toBe(digest);
    expect(read(`${city} ${land.replace('"x"', '"y"')}`).declarations.digest).not.toBe(digest);
  });

  test.each([
    [
      'a property of no kind',
      'type City @entity {\n  size: Huge\n}\nscalar Huge',
      'types.graphql:2: size is of type Huge',
    ],
    [
      'a key that is no property',
      'type City @entity(key: "name") { size: Int }',
      'types.graphql:1: the key name of City must be a property of type String!',
    ],
    [
      'a key that may be absent',
      'type City @entity(key: "name") { name: String }',
      'must be a property of type String!',
    ],
    [
      'a default of another type',
      'type City @entity {\n size: Int! @default(value: "big") }',
      'types.graphql:2: @default.size must be Int, not "big"',
    ],
    [
      'an association with what is no entity',
      'type City @entity {\n\n streets: [Street!]! @association(type: "s") } type Street { a: Int }',
      'types.graphql:3: streets leads to Street',
    ],
    [
      'an association type for two things',
      'type City @entity { a: [City!]! @association(type: "x")\n b: [City!]! @association(type: "x") }',
      'types.graphql:2: x is already declared at types.graphql:1',
    ],
    [
      'sides that name different inverses',
      'type City @entity { a: [City!]! @association(type: "x", inverse: "y")\n b: [City!]! @association(type: "y", inverse: "z") }',
      'types.graphql:1: x names y as its inverse, but that one names z (types.graphql:2)',
    ],
    [
      'sides between different types',
      'type City @entity { a: [Land!]! @association(type: "x", inverse: "y") } type Land @entity { b: [Land!]! @association(type: "y", inverse: "x") }',
      'x leads from City to Land, but its inverse y from Land to Land',
    ],
    [
      'one inverse of two types',
      'type City @entity { a: [City!]! @association(type: "x", inverse: "z")\n b: [City!]! @association(type: "y", inverse: "z") }',
      'types.graphql:2: z is already the inverse of x',
    ],
    [
      'two keys',
      'type City @entity(key: "name")\n @entity(key: "code") { name: String!\n code: String! }',
      'types.graphql:2: The directive "@entity" can only be used once at this location. See types.graphql:1.',
    ],
    [
      'a property with the name of a field that every entity has',
      'type City @entity {\n name: String\n properties: String }',
      'types.graphql:3: City.properties has the name of a field that every entity has (JSONObject!)',
    ],
    [
      'an association with such a name',
      'type City @entity {\n id: City @association(type: "twin") }',
      'types.graphql:2: City.id has the name of a field that every entity has (ID!)',
    ],
    [
      'a list of lists',
      'type City @entity {\n sizes: [[Int!]!]! }',
      'types.graphql:2: sizes is a list of lists, which no property can be: declare it as sizes: JSON',
    ],
    [
      'a property that no client could write',
      'type City @entity {\n constructor: String }',
      'types.graphql:2: an entity must not hold a property named constructor',
    ],
    [
      'that an association must lead somewhere',
      'type City @entity {\n mayor: City! @association(type: "mayor") }',
      'types.graphql:2: mayor must be nullable, since the City may be missing or deleted: write mayor: City',
    ],
    ['an extension of nothing', 'type A { b: Int }\nextend type City { c: Int }', 'types.graphql:2: City is extended'],
    ['what is no GraphQL', 'type City @entity {\n name: }', 'types.graphql:2:8: Syntax Error'],
    [
      'a scalar of another program',
      'type City @entity {\n founded: AWSDate }',
      'types.graphql:2: Unknown type "AWSDate". Properties are enums or String, Int, Float,',
    ],
    [
      'a directive of another program',
      'type City @model {\n name: String }',
      'types.graphql:1: Unknown directive "@model". There are @association, @default, @entity.',
    ],
    ['a type that nobody declares', 'type City @entity {\n name: Sting }', 'types.graphql:2: Unknown type "Sting"'],
    [
      'a list of a type that nobody declares',
      'type City @entity {\n "Who lives there."\n people: [Person!]! @association(type: "lives") }',
      'types.graphql:3: Unknown type "Person"',
    ],
  ])('that say %s are refused with file and line', (_what, types, message) => {
    expect(() => read(types)).toThrow(message);
  });

  test('may write out the fields that every entity has', () => {
    const { declarations } = read('type City implements Node @entity { id: ID! properties: JSONObject! name: String }');
    expect([...(declarations.entities.get('City')?.properties.keys() ?? [])]).toEqual(['name']);
  });

  test('are refused with all that is wrong with them', () => {
    const types = `type City @entity(key: "size") {
      id: Int
      size: [[Int]]
      mayor: City! @association(type: "x", inverse: "y")
      name: Sting
      twins: [City!]! @association(type: "x")
      streets: [Land!]! @association(type: "s") }
    type Land { a: Int }`;
    const lines = (act: () => unknown): readonly string[] => {
      try {
        act();
      } catch (error) {
        return String(error)
          .split('\n')
          .map((line) => /types\.graphql:\d+/.exec(line)?.[0] ?? line)
          .sort();
      }
      return [];
    };
    expect(lines(() => read(types))).toEqual([1, 2, 3, 4, 5, 6, 7].map((line) => `types.graphql:${line}`));
  });

  test('are refused with the errors of all files, each in the order of its lines', () => {
    const own = testFolder();
    writeFileSync(join(own, 'a.graphql'), 'type Harbour @entity {\n  url: }\n\ntype Quay @entity {\n  of: Sting\n}');
    writeFileSync(join(own, 'b.graphql'), 'extend type Harbour { width: Int }\nextend type Query { harbours: Int }');
    const options = { path: own, workingFolder: join(own, '..') };
    const folder = basename(own);
    const wanted = `^${folder}/a.graphql:2:8: .*\n${folder}/a.graphql:5: Unknown type "Sting".*\n${folder}/b.graphql:2: Query.harbours [^\n]*$`;
    expect(() => readNodeSchema(options)).toThrow(new RegExp(wanted));
  });

  test.each([
    ['enum Commit { SOON }', /^schema:2: Commit is the name of a built-in type: choose another one$/],
    ['type Node @entity { name: String }', /^schema:2: Node is the name of a built-in type: choose another one$/],
    [
      'type User @entity { email: String }',
      /^schema:2: User is a built-in type: .* "extend type User", .* `extend schema @noSocial`$/,
    ],
    ['type Query { today: Int }', /^schema:2: Query is a built-in type: .* the queries and mutations that they bring/],
    ['scalar DateTime', /^schema:2: DateTime is built in: leave this definition out$/],
    ['directive @entity on OBJECT', /^schema:2: @entity is built in: leave this definition out$/],
    ['type Order @entity { name: String }', /^schema:2: Order is already declared at schema:1$/],
    ['extend type User { name: String }', /^schema:2: Field "User.name" can only be .* See social.graphql:\d+\.$/],
  ])('of an app that contain %s are refused with one error, at this location', (types, message) => {
    const text = `type Order @entity { total: Int }\n${types}`;
    expect(() => readNodeSchema({}, text)).toThrow(
      expect.objectContaining({ message: expect.stringMatching(message) }),
    );
  });

  test.each([
    [
      'to: City @association(type: "on", inverse: "of", onDelete: "CASCADE")',
      'onDelete of @association must be one of CASCADE, DETACH, RESTRICT, not "CASCADE"',
    ],
    [
      'to: City @association(type: "on", inverse: "of", onDelete: DELETE)',
      'onDelete of @association must be one of CASCADE, DETACH, RESTRICT, not DELETE',
    ],
    [
      'name: String }\ntype Lens @entity(plural: lenses) { a: Int',
      'plural of @entity must be a string in quotation marks, not lenses',
    ],
  ])('of an app whose directives have a wrong argument are refused: %s', (field, message) => {
    const text = `type City @entity {\n${field} }`;
    expect(() => readNodeSchema({}, text)).toThrow(message);
  });

  test('may have enums as properties, which are stored as text', () => {
    const enums = 'enum Size { SMALL BIG }\nextend enum Size { HUGE }';
    const { declarations } = read(`type City @entity { size: Size! @default(value: "BIG") sizes: [Size!] }\n${enums}`);
    const { size, sizes } = Object.fromEntries(declarations.entities.get('City')?.properties ?? []);
    expect(size).toMatchObject({ kind: 'String', values: ['SMALL', 'BIG', 'HUGE'], defaultValue: 'BIG' });
    expect(sizes).toMatchObject({ list: true, values: ['SMALL', 'BIG', 'HUGE'] });
    const other = read(
      `type City @entity { size: Size! @default(value: "BIG") sizes: [Size!] }\nenum Size { SMALL BIG }`,
    );
    expect(other.declarations.digest).not.toBe(declarations.digest);
    const wrong = `type City @entity { size: Size @default(value: "TINY") }\n${enums}`;
    expect(() => read(wrong)).toThrow('must be one of SMALL, BIG, HUGE, not "TINY"');
    expect(() => read(`type City @entity(key: "size") { size: Size! }\n${enums}`)).toThrow(
      'must be a property of type String!',
    );
  });

  test('that ask for code which nobody wrote are refused with file and line', () => {
    const missing = read('type City @entity { name: String\n nearest(to: ID!): City }');
    const query = { Query: { a: () => 1 } };
    const wanted = 'types.graphql:2: City.nearest is neither a property nor an association';
    expect(() => executableSchema({ ...missing, resolvers: query })).toThrow(wanted);
    const city = { City: { nearest: () => null } };
    expect(() => executableSchema({ ...missing, resolvers: { ...query, ...city } })).not.toThrow();
    const misspelt = { City: { nearest: () => null, neerest: () => null } };
    expect(() => executableSchema({ ...missing, resolvers: { ...query, ...misspelt } })).toThrow('City.neerest');
  });
});
