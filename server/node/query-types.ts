/** The declarations with which gql.tada types the queries of an app. The program itself does not need them. */
import { buildASTSchema, introspectionFromSchema, isScalarType, Kind, type DocumentNode } from 'graphql';

/** All other scalars are strings in JSON. */
const scalarTypes: Readonly<Record<string, string>> = {
  Int: 'number',
  Float: 'number',
  Boolean: 'boolean',
  JSON: 'unknown',
  JSONObject: 'Record<string, unknown>',
};

/** In the result of a function's query, `unknown` marks a field that does not exist. */
const scalarTypesOfFunctions = { ...scalarTypes, JSON: 'any', JSONObject: 'Record<string, any>' };

/** The parts of an introspection that gql.tada does not read. */
const unusedKeys: ReadonlySet<string> = new Set(['args', 'isDeprecated', 'deprecationReason']);

export function queryTypes(typeDefs: DocumentNode): string {
  // graphql-js does not introspect a schema that has `@defer`.
  const definitions = typeDefs.definitions.filter(
    (each) => each.kind !== Kind.DIRECTIVE_DEFINITION || each.name.value !== 'defer',
  );
  const schema = buildASTSchema({ ...typeDefs, definitions }, { assumeValid: true });
  const { __schema } = introspectionFromSchema(schema, { descriptions: false });
  const scalars = Object.values(schema.getTypeMap()).filter(isScalarType);
  const typesOfScalars = (types: typeof scalarTypes): string =>
    `{ ${scalars.map(({ name }) => `${name}: ${types[name] ?? 'string'}`).join('; ')} }`;
  return `// Written by Instaface from the schema. Do not change it.
/* eslint-disable */
import type { initGraphQLTada, ResultOf, VariablesOf } from 'gql.tada';

declare module 'gql.tada' {
  interface setupSchema {
    introspection: { __schema: InstafaceSchema };
    scalars: ${typesOfScalars(scalarTypes)};
  }
}

// These give \`client.query\` and \`client.mutate\` of the functions their types.
declare const graphql: initGraphQLTada<{
  introspection: { __schema: InstafaceSchema };
  scalars: ${typesOfScalars(scalarTypesOfFunctions)};
}>;
// What a call without fragments infers. With an empty list, the fragments in the text would have no fields.
type NoFragments = NonNullable<Parameters<typeof graphql>[1]>;
// @ts-ignore: only the last overload takes every text, and that is the one that counts.
type DocumentOf<Text extends string> = ReturnType<typeof graphql<Text, NoFragments>>;

declare global {
  interface InstafaceDocument$<Text extends string> {
    readonly data: ResultOf<DocumentOf<Text>>;
    readonly variables: VariablesOf<DocumentOf<Text>>;
  }
}

// prettier-ignore
interface InstafaceSchema {
  queryType: ${literalType(__schema.queryType)};
  mutationType: ${literalType(__schema.mutationType)};
  subscriptionType: ${literalType(__schema.subscriptionType)};
  types: [
${__schema.types.map((type) => `    ${literalType(type)},\n`).join('')}  ];
}
`;
}

function literalType(part: unknown): string {
  return JSON.stringify(part, (key, value: unknown) => (unusedKeys.has(key) ? undefined : value));
}
