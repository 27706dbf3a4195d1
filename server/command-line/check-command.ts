import { existsSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { withEscalations } from '#server/checks/escalations/check-escalations.ts';
import { readSettings } from '#server/config/config-source.ts';
import { schemaText, unusedTypes } from '#server/declarations/read-schema.ts';
import { schemaFilesIn } from '#server/config/schema-files.ts';
import { locationOf } from '#server/declarations/type-nodes.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { leftOutOf, ownSchemaOf, queryTypesFile } from '#server/config/own-schema.ts';
import { readDatabaseUrl, defaultDatabase } from '#server/config/service-url.ts';
import { compareSchema } from '#server/checks/changes/compare-schema.ts';
import { describeFinding } from '#server/checks/changes/schema-finding.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { exposureOf } from '#server/checks/escalations/exposure.ts';
import { triggeredBy, type TriggerOf } from '#server/checks/escalations/triggers.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { isClosed } from '#server/graph/rules/access-rules.ts';
import { describeExposure } from './describe-exposure.ts';
import { describeRules } from './describe-rules.ts';
import { terminalColumns } from './fitted-table.ts';
import { mistakesInDocuments } from '#server/node/function-documents.ts';
import { readCode } from '#server/node/functions-code.ts';
import { openAppFunctions, writeFunctionTypes } from '#server/node/node-functions.ts';
import { readNodeSchema, type NodeSchema } from '#server/node/node-schema.ts';
import { queryTypes } from '#server/node/query-types.ts';
import { refused } from '#server/node/recover.ts';
import { createLogger } from '#server/observability/logger.ts';
import { withDatabase } from '#server/checks/changes/database-graph.ts';
import { graphAt } from './cluster-graph.ts';
import { writtenSchemaHeader } from './written-schema.ts';
import { databaseOf } from './start/cluster-plan.ts';
import { UsageError } from '#server/config/usage-error.ts';

export interface CheckCommand {
  readonly flags: Readonly<Record<string, string>>;
  /** The URLs of a running cluster, or else the data folder of a stopped one. Both null: the schema is compared with no data. */
  readonly data: string | null;
  readonly urls: readonly string[] | null;
  readonly json: boolean;
  /** Whether to print the tables of who may do what. */
  readonly rules?: boolean;
}

/** Warnings of the operations in an app's functions that its schema does not allow. */
export function staleDocumentsOf({ functions, workingFolder }: OwnSchema, { typeDefs }: NodeSchema): readonly string[] {
  return functions ? mistakesInDocuments(readCode(functions), typeDefs, workingFolder) : [];
}

/** Returns the text to print. `usable` is false if a node would refuse the schema, or an operation of a function. */
export async function checkCommand(
  command: CheckCommand,
): Promise<{ readonly text: string; readonly usable: boolean }> {
  const { data, urls, json } = command;
  const schema = ownSchemaOf({ flags: command.flags, env: process.env });
  const read = await orErrors(async () => {
    const found = withEscalations(readNodeSchema(schema));
    const triggerOf = await checkFunctions(schema, found);
    const errors = found.refusals.map((refusal) => withTriggers(refusal, { ...found, triggerOf }));
    return errors.length > 0 ? { errors } : { ...found, triggerOf };
  });
  if ('errors' in read) {
    const { errors } = read;
    const count = errors.length === 1 ? '1 error' : `${errors.length} errors`;
    const text = json
      ? JSON.stringify({ usable: false, errors, warnings: [], findings: [] })
      : [...errors, `${count}: a node would not start with this schema.`].join('\n');
    return { text, usable: false };
  }
  const { declarations, typeDefs, functionFields } = read;
  const stale = staleDocumentsOf(schema, read);
  const warnings = [...read.warnings, ...stale];
  const { errors, findings } = await compareWithData(read, command);
  const usable = errors.length + stale.length === 0;
  const exposure = isClosed(declarations.rules) ? exposureOf(read) : null;
  if (json)
    return {
      text: JSON.stringify({ usable, errors, warnings, findings, exposure }),
      usable,
    };
  const refusal =
    errors.length > 0
      ? 'The schema contradicts what is stored: do not start nodes with it.'
      : 'The functions do not fit the schema: correct these operations.';
  if (!usable) return { text: [...stale, ...errors, refusal].join('\n'), usable };
  const name = schema.path === null ? 'The built-in schema' : relative(schema.workingFolder, schema.path);
  const types = [...declarations.entities.values()].map(({ type, renamed = type }) => renamed).join(', ');
  const own = new Set(
    schema.path === null ? [] : schemaFilesIn(schema.path).map((file) => relative(schema.workingFolder, file)),
  );
  const columns = terminalColumns();
  const isCompared = data !== null || urls !== null;
  const stored = isCompared && findings.length === 0 ? ' It fits everything that is stored.' : '';
  const found = [
    ...unusedTypes(typeDefs, own).map(
      ({ name }) =>
        `${locationOf(name)}: ${name.value} has no effect: without @entity, it has no queries and mutations`,
    ),
    ...warnings,
    ...findings.map(describeFinding),
  ];
  const summary = [
    ...(command.rules ? describeRules({ declarations, functionFields }, columns) : []),
    ...(exposure === null ? [] : describeExposure(exposure, columns)),
  ];
  const count = found.length === 1 ? '1 finding.' : `${found.length || 'No'} findings.`;
  const offer = exposure === null || command.rules ? '' : ' With --rules, this command prints who may do what.';
  // The findings come last, so that they do not scroll away.
  const lines = [
    `${name} can be used. Entity types: ${types}.${stored}`,
    leftOutOf(schema) ?? [],
    summary.length === 0 ? found : [...summary, '', ...found, count + offer],
  ];
  return { text: lines.flat().join('\n'), usable: true };
}

/** Adds to the refusal of a change which triggers run for it. */
function withTriggers(
  refusal: string,
  { declarations, escalations, triggerOf }: ReturnType<typeof withEscalations> & { readonly triggerOf: TriggerOf },
): string {
  const [, { change } = {}] = escalations.entries().find(([message]) => refusal.endsWith(message)) ?? [];
  const types = change ? triggeredBy(change, triggerOf).map((type) => entityTypeName(declarations, type)) : [];
  return types.length === 0 ? refusal : `${refusal}. The trigger of ${types.join(' or ')} may refuse this change`;
}

/** What the schema means for the stored data. With `errors`, no node may start with it. */
export async function compareWithData(schema: NodeSchema, { data, urls }: Pick<CheckCommand, 'data' | 'urls'>) {
  const findings =
    urls !== null
      ? await compareSchema(schema, await graphAt(urls))
      : data !== null
        ? await refused(withDatabase(databaseIn(data), (graph) => compareSchema(schema, graph)))
        : [];
  return { errors: findings.filter(refuses).map(describeFinding), findings };
}

/** The URL as the nodes of that folder read it. */
function databaseIn(data: string): string {
  const database = databaseOf(data) ?? defaultDatabase(data);
  return readSettings({ flags: { database }, env: process.env }, readDatabaseUrl) ?? database;
}

/** Returns for which changes the triggers run. Throws SchemaError if the functions of the app cannot be loaded, or do not fit the schema. */
export async function checkFunctions(own: OwnSchema, schema: NodeSchema): Promise<TriggerOf> {
  const functions = await openAppFunctions(own, schema, createLogger({ level: 'silent', node: 'check', cluster: '' }));
  const triggers = new Map(schema.declarations.entities.keys().map((type) => [type, functions?.triggerOf(type)]));
  await functions?.close();
  return (type) => triggers.get(type);
}

/** Returns the lines of a SchemaError, instead of rejecting with it. */
export async function orErrors<Result>(
  read: () => Promise<Result>,
): Promise<Result | { readonly errors: readonly string[] }> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'SCHEMA_CONTRADICTION')
      return { errors: error.message.split('\n') };
    throw error;
  }
}

/** The schema as clients see it, in SDL. */
export function schemaCommand(flags: Readonly<Record<string, string>>): string {
  return clientSchemaText(readNodeSchema(ownSchemaOf({ flags, env: process.env })));
}

export function clientSchemaText({ typeDefs }: NodeSchema): string {
  return `${writtenSchemaHeader}\n\n${schemaText(typeDefs)}`;
}

export function typesCommand(
  flags: Readonly<Record<string, string>>,
  { queries = false } = {},
): Promise<readonly string[]> {
  return writeTypes(ownSchemaOf({ flags, env: process.env }), { queries });
}

/** Writes the types for the functions of the app, and for its queries if it has or wants these. Returns the paths of the files. */
export async function writeTypes(
  own: OwnSchema,
  // An author needs the types of a mutation before its function exists, or the file of the functions.
  { queries = false, schema = readNodeSchema({ functions: '', ...own }) } = {},
): Promise<readonly string[]> {
  const file = await writeFunctionTypes(own, schema);
  if (file === null) throw new UsageError('There is no schema here: name its file with --schema.');
  const written = relative(own.workingFolder, file);
  const queryFile = join(own.workingFolder, queryTypesFile);
  if (!queries && !existsSync(queryFile)) return [written];
  writeFileSync(queryFile, queryTypes(schema.typeDefs));
  return [written, queryTypesFile];
}
