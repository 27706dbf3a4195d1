import { join } from 'node:path';
import type { OwnSchema } from '#server/config/config.ts';
import { programFolder } from '#server/config/program-folder.ts';
import { readDeclarations, type SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import type { DocumentNode } from 'graphql';
import { unansweredFields } from '#server/gateway/resolvers/unanswered-fields.ts';
import { resolversFor } from '#server/gateway/resolvers/all-resolvers.ts';

/**
 * The schema of a node with this configuration. `text`: types that are in no file. Throws SchemaContradiction, with all errors, if a node
 * could not start with it.
 */
export function readNodeSchema(schema: OwnSchema, text: string | null = null): SchemaDeclarations {
  const functions = schema.functions !== undefined;
  const check = (typeDefs: DocumentNode) => unansweredFields(typeDefs, resolversFor(schema), functions);
  const options = { ...schema, functions, text, check };
  return readDeclarations(join(programFolder, 'schema'), options);
}
