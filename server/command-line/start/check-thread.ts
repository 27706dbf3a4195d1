// The thread in which `up` checks an app, and writes the files that are generated from its schema. It reads the schema once for all of this.
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { refuseEscalations } from '#server/checks/escalations/check-escalations.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { functionTypesFile, ownSchemaOf, queryTypesFile } from '#server/config/own-schema.ts';
import { readNodeSchema, type NodeSchema } from '#server/node/node-schema.ts';
import { callsBetween } from '#server/node/thread-calls.ts';
import {
  checkFunctions,
  clientSchemaText,
  compareWithData,
  orErrors,
  staleDocumentsOf,
  writeTypes,
} from '../check-command.ts';
import { hasWrittenSchema, updateWrittenSchema } from '../written-schema.ts';
import type { CheckCalls } from './app-checker.ts';

/** What the last check has read. `schema` is absent if it has errors. */
let last: { readonly own: OwnSchema; schema?: NodeSchema; isUsable?: boolean } | null = null;

const check: CheckCalls['check'] = (urls) =>
  orErrors(async () => {
    const own = ownSchemaOf({ flags: {}, env: process.env });
    last = { own };
    last.schema = readNodeSchema(own);
    const schema = refuseEscalations(last.schema);
    // The functions may import this file.
    if (own.functions !== undefined && !existsSync(join(dirname(own.functions), functionTypesFile)))
      await writeTypes(own, { schema });
    const [{ errors, findings }] = await Promise.all([
      compareWithData(schema, { urls, data: null }),
      urls && checkFunctions(own, schema),
    ]);
    last.isUsable = errors.length === 0;
    return last.isUsable
      ? { warnings: [...schema.warnings, ...staleDocumentsOf(own, schema)], findings }
      : { errors, isAboutData: true };
  });

const generate: CheckCalls['generate'] = async () => {
  if (last === null) return false;
  const { isUsable, own, schema } = last;
  const { functions, workingFolder } = own;
  // Also if the functions have errors, or no file yet: their author needs the types to write them.
  if (functions !== undefined && schema !== undefined) await writeTypes(own, { schema });
  if (functions === undefined && existsSync(join(workingFolder, queryTypesFile))) await orErrors(() => writeTypes(own));
  if (!isUsable || schema === undefined || !hasWrittenSchema(workingFolder)) return false;
  return updateWrittenSchema(workingFolder, clientSchemaText(schema));
};

if (parentPort === null) throw new Error('this file runs as a thread of `up`');
callsBetween<object, CheckCalls>(parentPort, { check, generate });
