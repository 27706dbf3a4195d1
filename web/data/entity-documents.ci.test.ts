// Goal: the queries of the data pages are valid for any types, and the schema takes their conditions. Method: types with names that are taken and
// fields that differ between types, in a schema that is made from them as nodes make it.
import { buildASTSchema, getVariableValues, Kind, print, validate, type DocumentNode } from 'graphql';
import { expect, test } from 'vitest';
import { readSchema } from '#server/declarations/testing/expanded-schema.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import { associatedDocument, countDocument, entityDocument, findDocument, listDocument } from './entity-documents.ts';
import type { EntityType } from './entity-types.ts';
import { conditionFields, orderOf, whereOf, indexedOf, type Operator } from './list-conditions.ts';
import { association, property, tool } from './testing/types.ts';

const schema = buildASTSchema(
  readSchema({
    modules: modulesOf(),
    text: `
      type Tool @entity(key: "code") {
        code: String! @index
        stars: Int @index @constraint(min: 1, max: 5)
        not: Boolean
        owner: User! @association(type: "ownerof", inverse: "owns", properties: "Ownership")
        fans: [User!]! @association(type: "fansof", inverse: "fanof")
        about: Subject @association(type: "aboutof", inverse: "subjectof")
      }
      type Ownership { since: DateTime }
      union Subject = User | Tool
      type Search @entity { text: [String!]! @search title: Int }
      extend type User {
        owned: [Tool!]! @association(type: "owns", inverse: "ownerof", properties: "Ownership")
        fanOf: [Tool!]! @association(type: "fanof", inverse: "fansof")
      }
    `,
  }),
);
const named = (type: string, rest: Partial<EntityType>): EntityType => {
  const names = { create: `create${type}`, update: `update${type}`, delete: `delete${type}` };
  return {
    ...tool,
    ...names,
    type,
    key: null,
    filter: `${type}Filter`,
    order: `${type}Order`,
    associations: [],
    ...rest,
  };
};
const user = named('User', {
  singular: 'user',
  plural: 'users',
  search: 'searchUsers',
  aggregate: 'usersAggregate',
  properties: [property('handle', 'String'), property('name', 'String')],
  associations: [association('owned', ['Tool'], { isList: true, properties: [property('since', 'DateTime')] })],
});
const search = named('Search', {
  singular: 'searchEntity',
  plural: 'searches',
  search: 'searchSearches',
  aggregate: 'searchesAggregate',
  properties: [property('text', 'String', { isList: true }), property('title', 'Int')],
});
const types = [tool, user, search];

const problemsOf = (document: DocumentNode): readonly string[] =>
  validate(schema, document).map(({ message }) => message);

test.each(types)('all queries are valid for the type $type', (type) => {
  for (const isSearch of [true, false]) {
    expect(problemsOf(listDocument(type, types, isSearch) as DocumentNode)).toEqual([]);
    expect(problemsOf(countDocument(type, isSearch) as DocumentNode)).toEqual([]);
  }
  expect(problemsOf(entityDocument(type, types) as DocumentNode)).toEqual([]);
  for (const each of type.associations.filter(({ isList }) => isList))
    expect(problemsOf(associatedDocument(type, each, types) as DocumentNode)).toEqual([]);
  for (const hasText of [true, false])
    expect(problemsOf(findDocument([type], types, hasText) as DocumentNode)).toEqual([]);
});

test('entities of several types are found together, and none without types', () => {
  expect(problemsOf(findDocument(types, types, true) as DocumentNode)).toEqual([]);
  expect(problemsOf(findDocument([], types, true) as DocumentNode)).toEqual([]);
});

const written: Partial<Record<Operator, string>> = { in: '4\n5' };

test.each([tool, user])('the schema takes every condition and order that is offered for the type $type', (type) => {
  const { definitions } = listDocument(type, types, false) as DocumentNode;
  const [operation] = definitions;
  if (operation?.kind !== Kind.OPERATION_DEFINITION) throw new Error('the document has an operation');
  const problems = (variables: object): readonly string[] => {
    const read = getVariableValues(schema, operation.variableDefinitions ?? [], { first: 1, ...variables });
    return (read.errors ?? []).map(({ message }) => message);
  };
  for (const { name, operators, property: of } of conditionFields(type))
    for (const operator of operators) {
      const value = of?.type === 'DateTime' ? '2026-03-02T09:30' : (written[operator] ?? '4');
      const where = whereOf(type, [[name, operator, value]]);
      expect([name, operator, where, problems({ where })]).toEqual([name, operator, expect.any(Object), []]);
    }
  for (const { name } of indexedOf(type))
    for (const sort of [name, `-${name}`]) expect(problems({ orderBy: orderOf(type, sort) })).toEqual([]);
});

test('only the page of one entity asks for a long text', () => {
  const type = { ...tool, properties: [property('manual', 'String', { maxLength: 8_193 })] };
  expect(print(listDocument(type, [type], false))).not.toContain('manual');
  expect(print(entityDocument(type, [type]))).toContain('manual');
});
