/**
 * Goal: entities that were written under another schema are answered with defaults or with an error that names the cause. Method: entities
 * as the graph holds them.
 */
import { graphqlSync, parse } from 'graphql';
import { expect, test } from 'vitest';
import { expandEntities } from '#server/declarations/expand-entities.ts';
import { declarationsOf } from '#server/declarations/read-declarations.ts';
import { executableSchema } from './executable-schema.ts';

const typeDefs = expandEntities(
  parse(`interface Entity { id: ID! }
    directive @entity on OBJECT
    directive @default(value: String!) on FIELD_DEFINITION
    scalar DateTime
    type City @entity {
      name: String! land: String! @default(value: "unknown") mayor: String people: Int founded: DateTime twins: [String!]
    }
    type Land @entity { name: String }
    union Place = City
    type Query { found: Entity city: City place: Place }`),
);

function find(entity: object, fields = 'name land mayor', field = 'found'): unknown {
  const read = () => entity;
  const resolvers = { Query: { found: read, city: read, place: read } };
  const schema = executableSchema({ typeDefs, ...declarationsOf(typeDefs), resolvers });
  const { data, errors } = graphqlSync({ schema, source: `{ ${field} { ... on City { ${fields} } } }` });
  return errors?.[0]?.originalError ?? data?.[field];
}

test('an entity that lacks a property has its default, or none where none is required', () => {
  const properties = { name: 'Bergen' };
  expect(find({ type: 'City', properties })).toEqual({ name: 'Bergen', land: 'unknown', mayor: null });
});

test('one that lacks a required property without a default says what the declaration needs', () => {
  const message = 'this City was written before name was required: give it a value, or declare a @default for name';
  expect(find({ type: 'City', properties: {} })).toMatchObject({ code: 'SCHEMA_DIFFERS', message });
});

test.each([
  ['people', 'many', 'Int'],
  ['people', 1.5, 'Int'],
  ['founded', 'long ago', 'DateTime'],
  ['founded', 1e300, 'DateTime'],
  ['mayor', { name: 'Ada' }, 'String'],
  ['twins', 'Seattle', 'a list of String'],
])('a value of %s from before it had its type says so: %j', (property, value, declared) => {
  const message = `${property} of this City was written before it was declared as ${declared}: change its value`;
  const entity = { type: 'City', properties: { [property]: value } };
  expect(find(entity, property)).toMatchObject({ code: 'SCHEMA_DIFFERS', message });
});

test('a value of another type is converted where nothing is lost', () => {
  const properties = { people: '12', founded: 0, mayor: 7, twins: ['Seattle', 3] };
  expect(find({ type: 'City', properties }, 'people founded mayor twins')).toEqual({
    people: 12,
    founded: '1970-01-01T00:00:00.000Z',
    mayor: '7',
    twins: ['Seattle', '3'],
  });
});

test('one of a type that this node does not declare says so, and none of the words of graphql', () => {
  const message =
    'the schema of this node does not declare Album: its file is missing here, or only other nodes have it';
  expect(find({ type: 'Album', properties: {} })).toMatchObject({ code: 'SCHEMA_DIFFERS', message });
});

test.each([
  ['place', 'name', 'this is a Land, which Place does not include (any more): replace it, or add Land again'],
  ['city', 'name', 'this is a Land, from before the association led to a City: replace it'],
  ['city', 'id', 'this is a Land, from before the association led to a City: replace it'],
])('one of a type to which the field %s does not lead any more says so: %s', (field, selected, message) => {
  const entity = { type: 'Land', id: 1, properties: { name: 'Norway' } };
  expect(find(entity, selected, field)).toMatchObject({ code: 'SCHEMA_DIFFERS', message });
});

test('introspection names no location of a directive that older clients refuse', () => {
  const resolvers = { Query: { found: () => null, city: () => null, place: () => null } };
  const schema = executableSchema({ typeDefs, ...declarationsOf(typeDefs), resolvers });
  const text = JSON.stringify(graphqlSync({ schema, source: '{ __schema { directives { name locations } } }' }));
  expect(text).toContain('"deprecated","locations":["FIELD_DEFINITION"');
  expect(text).not.toContain('DIRECTIVE_DEFINITION');
});
