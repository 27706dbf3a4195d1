import type { StoredGraph } from '#server/checks/comparison/stored-graph.ts';
import { GraphError } from '#server/client/client.ts';
import { rightsAdvice } from '#server/client/command-token.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { builtInName } from '#server/declarations/later-files.ts';
import { joinTypes } from '#server/graph/declarations.ts';
import type { Guard } from '#server/graph/former-rules.ts';
import type { SchemaRecord } from '#server/graph/schema-change/losses.ts';
import type { RecordedInputs } from '#server/graph/schema-change/recorded-inputs.ts';
import { defaultName } from '#server/graph/stored-schema.ts';
import { missesUndeclared, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { ExportReader, storedTypeOf, unknownRights } from '#server/import-export/transfer/export-reader.ts';
import { valuesAt } from './cluster-values.ts';

/** The graph of a running cluster, read through its API. */
export async function graphAt(urls: readonly string[]): Promise<StoredGraph> {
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
    record: await recordAt(reader),
    values: valuesAt(reader.client),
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
  const guards = (await recordedAt<readonly Guard[]>(reader, 'guards { kind type name right }')) ?? [];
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
  return {
    associations: new Map(associations),
    defaults: new Map(defaults),
    guards,
    ...(ruleInputs && { ruleInputs }),
  };
}

/** Hidden values would count as missing, and hidden entities would not be compared. */
async function checkRights(reader: ExportReader): Promise<void> {
  const guarded = await reader.guardedTypes();
  if (guarded === null) process.stderr.write(`Attention: ${unknownRights}\n`);
  if (await missesUndeclared(reader.client))
    process.stderr.write(
      'Attention: rights and undeclared properties are not compared, since only the role operate reads them.\n',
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
