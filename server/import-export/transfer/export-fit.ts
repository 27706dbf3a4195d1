/**
 * Whether the file of an export fits into a graph. Its entities get new ids, and its associations come after all of them. So an import that stopped
 * halfway would leave entities without their associations, and doubles of those that have no key. This finds the causes before anything is sent.
 */
import type { DeclaredAssociation } from '#schema/generated/server.ts';
import { globalIdOrNull } from '#server/graph/opaque-text.ts';
import { GraphError, type Client } from '#server/client/client.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { DiskMap } from './disk-map.ts';
import type { GraphImport } from './import-batches.ts';
import type { ExportedGraph } from './graph-file.ts';
import type { EntityRecord, ImportRecord } from './import-records.ts';
import { inRequests, lookUp, readEntities, type UniqueValue } from './find/look-up.ts';

/** Not --skip-errors: entities whose keys are taken would lose their associations in the file, such as the authors of statuses. */
export const adviceOnConflict = 'import the file into an empty cluster, such as one that `up --no-demo` starts';

/** An entity of the file that cannot be created. */
interface Misfit extends Pick<EntityRecord, 'line' | 'name'> {
  readonly code: 'CONFLICT' | 'BAD_INPUT';
  readonly cause: string;
  /** The cluster would create it a second time. */
  readonly isDouble?: boolean;
}

/** Throws GraphError with the line. With `--skip-errors`, lines that the cluster refuses may be left out, unless other entities need them. */
export async function checkExportFits(graph: ExportedGraph, { options, target }: GraphImport): Promise<void> {
  const { file, skipErrors: skipsErrors = false } = options;
  const [client] = target.clients;
  const declared = target.declared.entityTypes;
  const types = new Map(declared.flatMap((each) => namesOf(each, null).map((name) => [name, each] as const)));
  const associationNames = await askForAssociationNames(client, declared);
  const refuse = ({ line, code, cause }: Omit<Misfit, 'name'>, advice?: string): never => {
    advice ??= code === 'CONFLICT' ? adviceOnConflict : 'start the nodes with the schema of the export';
    throw new GraphError([
      { message: `${file}, line ${line}: ${cause}. Nothing was imported; ${advice}`, extensions: { code } },
    ]);
  };
  const areTypesKnown = [...graph.entityTypes].every((name) => types.has(name));
  // A missing entity type says more than its missing associations.
  for (const [type, line] of graph.associationTypes)
    if (areTypesKnown && !skipsErrors && !associationNames.has(type))
      refuse({ line, code: 'BAD_INPUT', cause: `there is no association type ${type}` });
  const entries = (isWanted: (field: DeclaredAssociation) => boolean) =>
    entriesOf(graph, declared.flatMap(({ associations }) => associations).filter(isWanted), associationNames);
  const second = skipsErrors ? null : await secondOfSingle(entries(({ isList }) => !isList));
  if (second !== null)
    refuse(second, 'declare the field as a list for the import, and make it single again afterwards');
  const used = await typesInUse(client, new Set([...graph.entityTypes].flatMap((name) => types.get(name) ?? [])));
  if (used.size === 0 && areTypesKnown) return;

  using misfits = new DiskMap('');
  const isOwn = graph.origin?.cluster === target.cluster;
  for await (const entities of inRequests(graph.records(), entityIn))
    for (const misfit of await misfitsAmong(entities, { client, types, used, isOwn })) {
      if (!skipsErrors || misfit.isDouble === true) refuse(misfit);
      misfits.set(misfit.name, JSON.stringify(misfit));
    }
  const needed = skipsErrors
    ? await neededMisfit(
        entries(({ isRequired }) => isRequired),
        misfits,
      )
    : null;
  if (needed !== null) refuse(needed);
}

/** The name of a type, or of one of its properties, and the former one. */
function namesOf({ type, renamed }: DeclaredType, property: string | null): readonly string[] {
  const former = renamed.filter((part) => part.property === property && part.value === null);
  return [property ?? type, ...former.map(({ was }) => was)];
}

/** The association types by every name that an operation may use for them, which may be a former one. */
export async function askForAssociationNames(
  client: Client,
  declared: readonly DeclaredType[],
): Promise<ReadonlyMap<string, string>> {
  const { undeclared } = await client.query<{
    readonly undeclared: { readonly associationTypes: readonly { type: string; declaredAs: string | null }[] };
  }>('query AssociationNames { undeclared(all: true) { associationTypes { type declaredAs } } }');
  const own = declared.flatMap(({ associations }) =>
    associations.flatMap(({ type, inverse }) => [type, inverse ?? type]),
  );
  return new Map([
    ...own.map((name) => [name, name] as const),
    ...undeclared.associationTypes.flatMap(({ type, declaredAs }) =>
      declaredAs === null ? [] : [[type, declaredAs] as const],
    ),
  ]);
}

async function typesInUse(client: Client, types: Iterable<DeclaredType>): Promise<ReadonlySet<DeclaredType>> {
  const used = new Set<DeclaredType>();
  for (const each of types) {
    const { entities } = await client.query<{ readonly entities: { readonly nodes: readonly unknown[] } }>(
      'query AnyEntity($type: String!) { entities(type: $type, first: 1) { nodes { id } } }',
      { type: each.type },
    );
    if (entities.nodes.length > 0) used.add(each);
  }
  return used;
}

/** Without texts and pictures, which may be large. */
type Entity = Pick<EntityRecord, 'line' | 'name' | 'type' | 'properties'>;

function entityIn(record: ImportRecord): readonly Entity[] {
  if (record?.kind !== 'node') return [];
  const { line, name, type, properties } = record;
  return [{ line, name, type, properties }];
}

/** `isOwn`: this cluster has written the file, so its ids tell which entities without a key are still there. */
async function misfitsAmong(
  entities: readonly Entity[],
  of: {
    readonly client: Client;
    readonly types: ReadonlyMap<string, DeclaredType>;
    readonly used: ReadonlySet<DeclaredType>;
    readonly isOwn: boolean;
  },
): Promise<readonly Misfit[]> {
  const { client, types, used, isOwn } = of;
  const misfits: Misfit[] = [];
  const keyed: (UniqueValue & Entity)[] = [];
  const keyless: Entity[] = [];
  for (const entity of entities) {
    const { line, name } = entity;
    const type = types.get(entity.type);
    if (type === undefined)
      misfits.push({ line, name, code: 'BAD_INPUT', cause: `there is no entity type ${entity.type}` });
    if (type === undefined || !used.has(type)) continue;
    const values = uniqueValuesOf(entity, type);
    keyed.push(...values.map((value) => ({ ...entity, ...value })));
    if (values.length === 0 && isOwn && globalIdOrNull(name) !== null) keyless.push(entity);
  }
  const holders = await lookUp(client, keyed);
  for (const { line, name, type, property, value } of keyed.filter((_, nth) => holders[nth] !== null))
    misfits.push({
      line,
      name,
      code: 'CONFLICT',
      cause: `the graph has a ${type} with the ${property} ${value} already`,
    });
  const stored = await readEntities(
    client,
    keyless.map(({ name }) => name),
  );
  for (const { line, name, type } of keyless.filter((_, nth) => stored[nth] !== null))
    misfits.push({ line, name, code: 'CONFLICT', cause: `the graph still has the ${type} ${name}`, isDouble: true });
  return misfits.toSorted((one, other) => one.line - other.line);
}

function uniqueValuesOf({ properties }: Entity, type: DeclaredType): readonly UniqueValue[] {
  return type.properties
    .filter(({ isUnique }) => isUnique)
    .flatMap(({ name: property }) => {
      const value = namesOf(type, property)
        .map((name) => properties?.[name])
        .find((each) => each !== undefined);
      return typeof value === 'string' ? [{ type: type.type, singular: type.singular, property, value }] : [];
    });
}

/** An association of the file as one of its ends has it: `own` has a `field` that leads to `other`. */
interface Entry extends Readonly<Record<'own' | 'other', string>> {
  readonly line: number;
  readonly field: DeclaredAssociation;
}

/** Reads the entries that the file has for these fields. */
async function* entriesOf(
  graph: ExportedGraph,
  fields: readonly DeclaredAssociation[],
  associationNames: ReadonlyMap<string, string>,
): AsyncGenerator<Entry> {
  const fieldsAtEnds = (name?: string) => [
    fields.find(({ type }) => type === name),
    fields.find(({ inverse }) => inverse === name),
  ];
  const byType = new Map(graph.associationTypes.keys().map((type) => [type, fieldsAtEnds(associationNames.get(type))]));
  if (!byType.values().some((ends) => ends.some(Boolean))) return;
  for await (const records of graph.records())
    for (const { line, from, type, to } of records.filter((record) => record?.kind === 'edge')) {
      const [forward, back] = byType.get(type) ?? [];
      if (forward) yield { line, field: forward, own: from, other: to };
      if (back) yield { line, field: back, own: to, other: from };
    }
}

/** The first line that gives a single association a second entry. One that was a list before has kept its older entries. */
async function secondOfSingle(entries: AsyncIterable<Entry>): Promise<Misfit | null> {
  using ends = new DiskMap('');
  for await (const { line, field, own: name, other } of entries) {
    const key = `${field.type} ${name}`;
    if ((ends.get(key) ?? other) !== other)
      return { line, name, code: 'CONFLICT', cause: `${name} has a second ${field.field}, and can have only one` };
    ends.set(key, other);
  }
  return null;
}

/** The first misfit to which a required association leads from an entity that would be created. */
async function neededMisfit(entries: AsyncIterable<Entry>, misfits: DiskMap): Promise<Misfit | null> {
  for await (const { line, field, own, other } of entries) {
    const noted = misfits.get(own) === null ? misfits.get(other) : null;
    if (noted === null) continue;
    const misfit = JSON.parse(noted) as Misfit;
    const reason = `line ${line} makes it the required ${field.field} of ${own}`;
    return { ...misfit, cause: `${misfit.cause}, and it cannot be left out: ${reason}` };
  }
  return null;
}
