import { readFileSync, writeFileSync, existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { OwnSchema } from '#server/config/config.ts';
import { functionTypesFile } from '#server/config/own-schema.ts';
import type { CurrentFunctions } from '#server/functions/current-functions.ts';
import { resolversOf } from '#server/gateway/resolvers/all-resolvers.ts';
import type { Log } from '#server/observability/logger.ts';
import { readCode } from './functions-code.ts';
import type { NodeSchema } from './node-schema.ts';

/** Loads the functions of an app. Null: it has none. Throws SchemaError, with all errors, if they do not fit the schema. */
export async function openAppFunctions(own: OwnSchema, schema: NodeSchema, log: Log): Promise<CurrentFunctions | null> {
  if (own.functions === undefined) return null;
  const { openFunctions } = await import('#server/functions/open-functions.ts');
  return openFunctions(readCode(own.functions), {
    schema,
    resolvers: resolversOf(schema.typeDefs, schema.modules),
    log,
  });
}

/** Writes the types for the authors of functions beside the schema, if they have changed. Returns the path of the file; null without a schema file. */
export async function writeFunctionTypes(
  own: OwnSchema,
  { declarations, modules, typeDefs }: NodeSchema,
): Promise<string | null> {
  const beside = own.functions ?? own.path;
  if (beside === null) return null;
  const { functionTypes } = await import('#server/functions/function-types.ts');
  const file = join(dirname(beside), functionTypesFile);
  const text = functionTypes(typeDefs, modules, declarations);
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
  return file;
}
