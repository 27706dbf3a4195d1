import { existsSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readSettings } from '#server/config/config-source.ts';
import { builtInName } from '#server/declarations/later-files.ts';
import { schemaText, unusedTypes } from '#server/declarations/read-schema.ts';
import { schemaFilesIn } from '#server/config/schema-files.ts';
import { locationOf } from '#server/declarations/type-nodes.ts';
import type { OwnSchema } from '#server/config/config.ts';
import { leftOutOf, ownSchemaOf, queryTypesFile } from '#server/config/own-schema.ts';
import { readDatabaseUrl, defaultDatabase } from '#server/config/service-url.ts';
import { compareSchema } from '#server/checks/comparison/compare-schema.ts';
import { ruleOutline } from '#server/checks/comparison/rule-outline.ts';
import { describeFinding } from '#server/checks/comparison/schema-finding.ts';
import { exposureOf } from '#server/checks/escalations/exposure.ts';
import { triggeredBy, type TriggerOf } from '#server/checks/escalations/triggers.ts';
import { entityTypeName } from '#server/graph/schema-names.ts';
import { describeExposure } from './describe-exposure.ts';
import { describeRules } from './describe-rules.ts';
import { terminalColumns } from './fitted-table.ts';
import { openAppFunctions, writeFunctionTypes } from '#server/node/node-functions.ts';
import { readNodeSchema, type NodeSchema } from '#server/node/node-schema.ts';
import { queryTypes } from '#server/node/query-types.ts';
import { createLogger } from '#server/observability/logger.ts';
import { withDatabase, type StoredGraph } from '#server/checks/comparison/stored-graph.ts';
import { writtenSchemaHeader } from './written-schema.ts';
import { databaseOf } from './start/cluster-plan.ts';
import { missesUndeclared } from '#server/import-export/seed/declared-entities.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import type { Guard } from '#server/graph/former-rules.ts';
import { joinTypes } from '#server/graph/declarations.ts';
import type { SchemaRecord } from '#server/graph/schema-change/losses.ts';
import type { RecordedInputs } from '#server/graph/schema-change/recorded-inputs.ts';
import { defaultName } from '#server/graph/stored-schema.ts';
import { GraphError } from '#server/client/client.ts';
import { rightsAdvice } from '#server/client/command-token.ts';
import { ExportReader, storedTypeOf, unknownRights } from '#server/import-export/transfer/export-reader.ts';

export interface CheckCommand {
  readonly flags: Readonly<Record<string, string>>;
  /** The URLs of a running cluster, or else the data folder of a stopped one. Both null: the schema is compared with no data. */
  readonly data: string | null;
  readonly urls: readonly string[] | null;
  readonly json: boolean;
}

/** Returns the text to print. `usable` is false if a node would refuse the schema, or if stored data contradicts it. */
export async function checkCommand(
  command: CheckCommand,
): Promise<{ readonly text: string; readonly usable: boolean }> {
  const { data, urls, json } = command;
  const schema = ownSchemaOf({ flags: command.flags, env: process.env });
  const read = await orErrors(async () => {
    const found = readNodeSchema(schema);
    return { ...found, triggerOf: await checkFunctions(schema, found) };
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
  const warnings = read.warnings.map((warning) => withTriggers(warning, read));
  const { errors, findings } = await compareWithData(read, command);
  const usable = errors.length === 0;
  // The rules of jobs do not make an app one with rules.
  const exposure = declarations.rules?.subject || declarations.rules?.isStrict ? exposureOf(read) : null;
  if (json)
    return { text: JSON.stringify({ usable, errors, warnings, findings, rules: ruleOutline(read), exposure }), usable };
  const refusal = 'The schema contradicts what is stored: do not start nodes with it.';
  if (!usable) return { text: [...errors, refusal].join('\n'), usable };
  const name = schema.path === null ? 'The built-in schema' : relative(schema.workingFolder, schema.path);
  const types = [...declarations.entities.values()].map(({ type, renamed = type }) => renamed).join(', ');
  const own = new Set(
    schema.path === null ? [] : schemaFilesIn(schema.path).map((file) => relative(schema.workingFolder, file)),
  );
  const columns = terminalColumns();
  const isCompared = data !== null || urls !== null;
  const stored =
    isCompared && findings.every(({ code }) => code === 'RENAMED' || code === 'RULE_WIDENED')
      ? ' It fits everything that is stored.'
      : '';
  return {
    text: [
      `${name} can be used. Entity types: ${types}.${stored}`,
      ...unusedTypes(typeDefs, own).map(
        ({ name }) =>
          `${locationOf(name)}: ${name.value} has no effect: without @entity, it has no queries and mutations`,
      ),
      ...warnings,
      ...findings.map(describeFinding),
      leftOutOf(schema) ?? [],
      describeRules({ declarations, functionFields }, columns),
      exposure === null ? [] : describeExposure(exposure, columns),
    ]
      .flat()
      .join('\n'),
    usable: true,
  };
}

/** Adds to the warning of a change which triggers run for it. */
function withTriggers(
  warning: string,
  { declarations, escalations, triggerOf }: NodeSchema & { readonly triggerOf: TriggerOf },
): string {
  const [, { change } = {}] = escalations.entries().find(([message]) => warning.endsWith(message)) ?? [];
  const types = change ? triggeredBy(change, triggerOf).map((type) => entityTypeName(declarations, type)) : [];
  return types.length === 0 ? warning : `${warning}. The trigger of ${types.join(' or ')} may refuse this change`;
}

/** What the schema means for the stored data. With `errors`, no node may start with it. */
export async function compareWithData(schema: NodeSchema, { data, urls }: Pick<CheckCommand, 'data' | 'urls'>) {
  const findings =
    urls !== null
      ? await compareSchema(schema, await graphAt(urls))
      : data !== null
        ? await withDatabase(databaseIn(data), (graph) => compareSchema(schema, graph))
        : [];
  const errors = findings
    .filter(({ code }) => code === 'RENAME_REFUSED')
    .map(({ subject, message, advice }) => {
      const location = schema.renames.find((rename) => rename.path === subject)?.location ?? 'schema';
      return `${location}: ${subject}: ${message}\n  → ${advice}`;
    });
  const lost = findings.filter(({ code }) => code === 'MEANING_LOST');
  return { errors: [...errors, ...lost.map(describeFinding)], findings };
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
  return clientSchemaText(readNodeSchema({ ...ownSchemaOf({ flags, env: process.env }), isQuiet: true }));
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
  { queries = false, schema = readNodeSchema({ functions: '', ...own, isQuiet: true }) } = {},
): Promise<readonly string[]> {
  const file = await writeFunctionTypes(own, schema);
  if (file === null) throw new UsageError('There is no schema here: name its file with --schema.');
  const written = relative(own.workingFolder, file);
  const queryFile = join(own.workingFolder, queryTypesFile);
  if (!queries && !existsSync(queryFile)) return [written];
  writeFileSync(queryFile, queryTypes(schema.typeDefs));
  return [written, queryTypesFile];
}

/** The graph of a running cluster, read through its API. */
async function graphAt(urls: readonly string[]): Promise<StoredGraph> {
  const reader = new ExportReader(urls);
  await reader.begin({ asStored: true });
  await checkRights(reader);
  const types: StoredGraph['types'][number][] = [];
  for (const { type } of reader.outline) {
    const declared = reader.types.find((each) => storedTypeOf(each) === type);
    const count = (await reader.entities(type, null)).totalCount ?? 0;
    if (count > 0) types.push({ type, count, key: declared?.key && storedNameIn(declared, declared.key) });
  }
  const associationTypes = reader.usedAssociations;
  return {
    types,
    associationTypes,
    recordedAssociations: reader.recordedAssociations,
    guards: (await recordedAt<readonly Guard[]>(reader, 'guards { kind type name right }')) ?? [],
    record: await recordAt(reader),
    defaultOf: (owner, property) => defaultAt(reader, owner, property),
    entities: (type, after) => reader.entities(type, after),
    associations: async (positions) => {
      // The nodes may not know the other types yet, and there are none.
      const used = positions.filter(({ type }) => associationTypes.includes(type));
      return used.length === 0 ? positions.map((of) => ({ of, items: [], next: null })) : reader.associations(used);
    },
  };
}

/** A part of the cluster's record. Null: the nodes do not have it. */
async function recordedAt<Part>({ client }: ExportReader, field: string): Promise<Part | null> {
  try {
    const document = `query Recorded { undeclared { part: ${field} } }`;
    return (await client.query<{ undeclared: { part: Part | null } }>(document)).undeclared.part;
  } catch (error) {
    // For stored data of 0.7.0: before the upgrade it is checked through its own nodes, which may lack the field.
    if (error instanceof GraphError && error.code === 'BAD_INPUT') return null;
    throw error;
  }
}

async function recordAt(reader: ExportReader): Promise<SchemaRecord> {
  const ruleInputs = await recordedAt<RecordedInputs>(reader, 'ruleInputs');
  const formerLists = await recordedAt<readonly string[]>(reader, 'formerLists');
  const all = reader.recordedAssociations;
  const associations = all.map(({ type, fromTypes, inverse, isList }) => {
    const toType = joinTypes(all.find((each) => each.type === inverse)?.fromTypes ?? []);
    const single = !isList && formerLists?.includes(type) === false;
    return [type, { fromType: joinTypes(fromTypes), toType, single, inverses: [inverse] }] as const;
  });
  const defaults = reader.types.flatMap((declared) =>
    declared.properties.flatMap(({ name }) => {
      const owner = { kind: 'entity', type: storedTypeOf(declared) } as const;
      const value = defaultAt(reader, owner, { name }) ?? null;
      return value === null ? [] : [[defaultName(owner, storedNameIn(declared, name)), value] as const];
    }),
  );
  return { associations: new Map(associations), defaults: new Map(defaults), ...(ruleInputs && { ruleInputs }) };
}

/** Hidden values would count as missing, and hidden entities would not be compared. */
async function checkRights(reader: ExportReader): Promise<void> {
  const guarded = await reader.guardedTypes();
  if (guarded === null) process.stderr.write(`Attention: ${unknownRights}\n`);
  if (await missesUndeclared(reader.client))
    process.stderr.write(
      'Attention: undeclared properties are not compared, since only the role operate reads them.\n',
    );
  // Only operators read jobs, but no schema of an app can change their type.
  const hidden = (guarded ?? []).filter((type) => !isJobType(reader.types, type));
  if (hidden.length > 0)
    throw new UsageError(
      `The schema cannot be compared with the data: rules hide some of ${hidden.join(', ')} from all but operators; ${rightsAdvice}.`,
    );
}

/** An app may have a `Job` of its own. */
function isJobType(types: readonly DeclaredType[], name: string): boolean {
  const fields = types.find(({ type }) => type === name)?.properties.map((property) => property.name) ?? [];
  return builtInName(name) === 'Job' && ['function', 'schedule', 'times'].every((field) => fields.includes(field));
}

/** The default in the schema with which the nodes run. They may know the property by its stored name, or by a newer one. */
function defaultAt(
  reader: ExportReader,
  ...[owner, { name, renamed }]: Parameters<StoredGraph['defaultOf']>
): ReturnType<StoredGraph['defaultOf']> {
  const entity = owner.kind === 'entity' ? reader.types.find((each) => storedTypeOf(each) === owner.type) : undefined;
  const association = reader.associationName(owner.type);
  const { properties = [] } =
    (owner.kind === 'entity'
      ? entity
      : reader.types
          .flatMap(({ associations }) => associations)
          .find(({ type, inverse }) => type === association || inverse === association)) ?? {};
  const present = entity?.renamed.find(({ value, was }) => value === null && was === name)?.property;
  const found = properties.find((each) => [name, renamed, present].includes(each.name));
  // It came as JSON.
  return found?.defaultValue as ReturnType<StoredGraph['defaultOf']>;
}

function storedNameIn({ renamed }: DeclaredType, name: string): string {
  return renamed.find(({ property, value }) => property === name && value === null)?.was ?? name;
}
