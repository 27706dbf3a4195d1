/** The declarations with which gql.tada types the queries of an app. The program itself does not need them. */
import { buildASTSchema, introspectionFromSchema, isScalarType, type DocumentNode } from 'graphql';

/** All other scalars are strings in JSON. */
const scalarTypes: Readonly<Record<string, string>> = {
  Int: 'number',
  Float: 'number',
  Boolean: 'boolean',
  JSON: 'unknown',
  JSONObject: 'Record<string, unknown>',
};

/** The parts of an introspection that gql.tada does not read. */
const unusedKeys: ReadonlySet<string> = new Set(['args', 'isDeprecated', 'deprecationReason']);

export function queryTypes(typeDefs: DocumentNode): string {
  const schema = buildASTSchema(typeDefs, { assumeValid: true });
  const { __schema } = introspectionFromSchema(schema, { descriptions: false });
  const scalars = Object.values(schema.getTypeMap()).filter(isScalarType);
  return `// Written by Instaface from the schema. Do not change it.
/* eslint-disable */
import 'gql.tada';

declare module 'gql.tada' {
  interface setupSchema {
    introspection: { __schema: InstafaceSchema };
    scalars: { ${scalars.map(({ name }) => `${name}: ${scalarTypes[name] ?? 'string'}`).join('; ')} };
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
