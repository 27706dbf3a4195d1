import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { OwnSchema } from '#server/config/config.ts';
import { functionTypesFile } from '#server/config/own-schema.ts';
import type { FunctionsOfApp } from '#server/functions/functions-of-app.ts';
import type { AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { PeopleFunctions } from '#server/graph/evaluation/people-functions.ts';
import type { SchemaDeclarations } from '#server/declarations/read-declarations.ts';
import { resolversFor } from '#server/gateway/resolvers/all-resolvers.ts';
import type { Log } from '#server/observability/logger.ts';

/** Loads the functions of an app. Null: it has none. Throws SchemaContradiction, with all errors, if they do not fit the schema. */
export async function openAppFunctions(
  own: OwnSchema,
  schema: SchemaDeclarations,
  log: Log,
): Promise<FunctionsOfApp | null> {
  if (own.functions === undefined) return null;
  const { openFunctions } = await import('#server/functions/open-functions.ts');
  return openFunctions({ file: own.functions, schema, resolvers: resolversFor(own), log });
}

/** What the leader calls: the functions of the app, and those of people with accounts. Null: there are none. */
export function calledFunctions({ accounts, social }: OwnSchema, app: FunctionsOfApp | null): AppFunctions | null {
  return accounts === true && social ? new PeopleFunctions(app) : app;
}

/** Writes the types for the authors of functions beside the schema, if they have changed. Returns the path of the file; null without a schema file. */
export async function writeFunctionTypes(own: OwnSchema, { typeDefs }: SchemaDeclarations): Promise<string | null> {
  const beside = own.functions ?? own.path;
  if (beside === null) return null;
  const { functionTypes } = await import('#server/functions/function-types.ts');
  const file = join(dirname(beside), functionTypesFile);
  const text = functionTypes(typeDefs, resolversFor(own));
  if (textOf(file) !== text) writeFileSync(file, text);
  return file;
}

function textOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    // It is written for the first time.
    return null;
  }
}
