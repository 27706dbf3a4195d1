// Goal: compiled operations read variables and arguments as graphql-js does. Method: random values for every input type of the schema, some
// of them wrong, and random variables for the arguments of every root field.
import * as fc from 'fast-check';
import {
  buildSchema,
  type FieldNode,
  getArgumentValues,
  getNamedType,
  getVariableValues,
  type GraphQLInputType,
  isEnumType,
  isInputObjectType,
  isInputType,
  isListType,
  isNonNullType,
  type OperationDefinitionNode,
  parse,
} from 'graphql';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { schema } from '../testing/test-gateway.ts';
import { compileArguments, compileVariables } from './compiled-inputs.ts';

const depthMax = 4;
const anything = fc.oneof(
  fc.constantFrom(null, '', 'User', 'VXNlcjo0MDk2', '7', 7, -1, 0.5, true, '2026-01-01T00:00:00.000Z'),
  fc.jsonValue({ maxDepth: 1 }),
);

/** A right value for the scalars that most fields have. */
const right: Readonly<Record<string, unknown>> = {
  ID: 'VXNlcjo0MDk2',
  String: 'ada',
  Int: 7,
  Float: 0.5,
  Boolean: true,
  JSONObject: { a: 1 },
};

/** Mostly values of the type. */
function valueOf(type: GraphQLInputType, depth = 0): fc.Arbitrary<unknown> {
  if (isNonNullType(type)) return valueOf(type.ofType, depth);
  if (depth === depthMax) return fc.constant(null);
  const wrong = { arbitrary: anything, weight: 1 };
  if (isListType(type))
    return fc.oneof(wrong, { arbitrary: fc.array(valueOf(type.ofType, depth + 1), { maxLength: 2 }), weight: 20 });
  if (isEnumType(type)) return fc.constantFrom(...type.getValues().map(({ name }) => name), 'NONE');
  if (!isInputObjectType(type))
    return type.name in right ? fc.oneof(wrong, { arbitrary: fc.constant(right[type.name]), weight: 20 }) : anything;
  const fields = Object.values(type.getFields());
  const members = fields.map((field) => [field.name, valueOf(field.type, depth + 1)] as const);
  const requiredKeys = fields.filter((field) => isNonNullType(field.type)).map(({ name }) => name);
  const known = fc.record(Object.fromEntries(members), { requiredKeys });
  const unknown = fc
    .tuple(known, fc.constantFrom('more', 'constructor', '__proto__'))
    .map(
      ([value, name]) =>
        JSON.parse(
          JSON.stringify(value).replace(/^\{/, `{"${name}":1${Object.keys(value).length > 0 ? ',' : ''}`),
        ) as unknown,
    );
  return fc.oneof(wrong, { arbitrary: known, weight: 20 }, { arbitrary: unknown, weight: 1 });
}

test('variables of every type are read as by graphql-js', async () => {
  let valid = 0;
  for (const type of Object.values(schema.getTypeMap())) {
    if (!isInputType(type)) continue;
    for (const form of [type.name, `${type.name}!`, `[${type.name}!]`]) {
      const { definitions } = parse(`query ($value: ${form}, $other: Int = 3) { __typename }`);
      const { variableDefinitions = [] } = definitions[0] as OperationDefinitionNode;
      const read = compileVariables(schema, variableDefinitions);
      const value = form.startsWith('[') ? fc.array(valueOf(type), { maxLength: 2 }) : valueOf(type);
      const inputs = fc.record(
        { value, other: fc.constantFrom(1, 2, null, 'x'), unasked: anything },
        { requiredKeys: [] },
      );
      const property = fc.property(inputs, (given) => {
        const coerced = getVariableValues(schema, variableDefinitions, given).variableValues?.coerced;
        expect(read(given).coerced).toEqual(coerced);
        if (coerced !== undefined) valid += 1;
      });
      await fc.assert(property, { numRuns: scaled(30) });
    }
  }
  if (isFullLength) expect(valid).toBeGreaterThan(1_000);
});

test('arguments of every root field are made from variables as by graphql-js', async () => {
  for (const root of [schema.getQueryType(), schema.getMutationType()]) {
    for (const field of Object.values(root?.getFields() ?? {})) {
      if (field.args.length === 0) continue;
      const names = field.args.map(({ name }) => name);
      const variables = fc.record(Object.fromEntries(names.map((name) => [`${name}_`, anything])), {
        requiredKeys: [],
      });
      const property = fc.property(
        variables,
        fc.subarray(names, { minLength: 1 }),
        fc.boolean(),
        (given, used, isLiteral) => {
          const last = isLiteral ? `${used.at(-1)}: null` : `${used.at(-1)}: $${used.at(-1)}_`;
          const list = [...used.slice(0, -1).map((name) => `${name}: $${name}_`), last];
          const { definitions } = parse(`{ ${field.name}(${list.join(', ')}) }`);
          const node = (definitions[0] as OperationDefinitionNode).selectionSet.selections[0] as FieldNode;
          expect(resultOf(() => compileArguments(field, node)(given))).toEqual(
            resultOf(() => getArgumentValues(field, node, { coerced: given, sources: {} })),
          );
        },
      );
      await fc.assert(property, { numRuns: scaled(30) });
    }
  }
});

test('input objects that are written in the document are read as by graphql-js', async () => {
  let compared = 0;
  for (const field of Object.values(schema.getMutationType()?.getFields() ?? {})) {
    const type = getNamedType(field.args[0]?.type);
    if (field.args.length !== 1 || !isInputObjectType(type)) continue;
    const names = Object.keys(type.getFields());
    const variables = fc.record(Object.fromEntries(names.map((name) => [name, anything])), { requiredKeys: [] });
    const property = fc.property(variables, fc.subarray(names), fc.boolean(), (given, used, isLiteral) => {
      const members = used.map((name, position) => `${name}: ${isLiteral && position === 0 ? 'null' : `$${name}`}`);
      const { definitions } = parse(`{ ${field.name}(${field.args[0]?.name}: { ${members.join(', ')} }) }`);
      const node = (definitions[0] as OperationDefinitionNode).selectionSet.selections[0] as FieldNode;
      expect(resultOf(() => compileArguments(field, node)(given))).toEqual(
        resultOf(() => getArgumentValues(field, node, { coerced: given, sources: {} })),
      );
      compared += 1;
    });
    await fc.assert(property, { numRuns: scaled(30) });
  }
  if (isFullLength) expect(compared).toBeGreaterThan(300);
});

test('lists and constants that are written in the document are read as by graphql-js', () => {
  const own = buildSchema(`enum Kind { A } input Item { id: ID! kind: Kind = A on: Boolean numbers: [Int] }
    type Query { field(items: [Item!], first: Int): Int }`);
  const field = own.getQueryType()?.getFields()['field'];
  if (field === undefined) throw new Error('the schema has this field');
  const members = ['kind: A', 'kind: null', 'on: false', 'numbers: 0', 'numbers: [0, $n]', 'numbers: [null]'];
  const items = [...members.map((member) => `[{ id: $id, ${member} }]`), '[]', '{ id: 7 }', '[$item, { id: 7 }]'];
  for (const written of items)
    for (const given of [{ id: 'a', n: 0, item: { id: 'b' } }, { id: 'a', n: null, item: null }, { id: 'a' }, {}]) {
      const { definitions } = parse(`{ field(items: ${written}, first: 0) }`);
      const node = (definitions[0] as OperationDefinitionNode).selectionSet.selections[0] as FieldNode;
      expect(resultOf(() => compileArguments(field, node)(given))).toEqual(
        resultOf(() => getArgumentValues(field, node, { coerced: given, sources: {} })),
      );
    }
});

function resultOf(read: () => unknown): unknown {
  try {
    return read();
  } catch (error) {
    return String(error);
  }
}
