import type { DocumentNode } from 'graphql';
import type { OwnSchema } from '#server/config/config.ts';
import { readDeclarations, type SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import { unansweredFields } from '#server/gateway/resolvers/unanswered-fields.ts';
import { modulesOf } from '#server/modules/all-modules.ts';
import type { Module } from '#server/modules/module.ts';

export interface NodeSchema extends SchemaDeclarations {
  readonly modules: readonly Module[];
}

/**
 * The schema of a node with this configuration. `text`: types that are in no file. Throws SchemaError, with all errors, if a node
 * could not start with it.
 */
export function readNodeSchema(schema: Partial<OwnSchema> = {}, text: string | null = null): NodeSchema {
  const modules = modulesOf(schema);
  const functions = schema.functions !== undefined;
  const check = (typeDefs: DocumentNode) => {
    const resolvers = resolversOf(typeDefs, modules);
    const calls = Object.entries({ ...resolvers['Query'], ...resolvers['Mutation'] }).flatMap(([name, each]) =>
      each.callsFunction ? name : [],
    );
    return { errors: unansweredFields(typeDefs, resolvers, functions), calls };
  };
  return { ...readDeclarations({ ...schema, modules, functions, text, check }), modules };
}
