/** Turns a seed into records, which the sender of all imports writes. */
import { createReadStream } from 'node:fs';
import { globalIdOrNull } from '#server/graph/opaque-text.ts';
import { stringOrJson } from '#server/import-export/formats/json-values.ts';
import { parseLocatedJson, type LocatedJson } from '#server/import-export/seed/located-json.ts';
import { readSeed } from '#server/import-export/seed/seed-entities.ts';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import type { SeedEntity, SeedLink, Values } from '#server/import-export/seed/seed-types.ts';
import { readUnpackedText } from '#server/import-export/text/text-lines.ts';
import { inDependencyOrder } from '#server/modules/undelete/dependency-order.ts';
import { checksOf, type ValueChecks, refusedValue } from './declared-values.ts';
import { DiskMap } from './disk-map.ts';
import { SeededEntities } from './entity-writers.ts';
import { findPresent, uniqueOf, withoutGone } from './find/present-entities.ts';
import { GroupTooLarge } from './groups/order-groups.ts';
import { WrittenTooEarly } from './groups/send-groups.ts';
import { entriesPerGroup } from './groups/staged-graph.ts';
import { openTarget } from './import-batches.ts';
import type { AssociationRecord, EntityRecord, SentGraph } from './import-records.ts';
import { openSource, refusing, type ImportOptions, type ImportSource } from './import-source.ts';
import { sendSeedFiles } from './seed-files.ts';
import { GraphSender } from './send-graph.ts';
import { hidingPathsOfSeed } from './groups/hiding-paths.ts';
import { ImportProgress, type Sending } from './import-progress.ts';

export interface SeedOptions extends Pick<ImportOptions, 'file' | 'urls' | 'allowExposure'> {
  /** The type of the entities in a plain list. */
  readonly type?: string;
  /** Writes nothing, and reports what would be written. */
  readonly dryRun?: boolean;
}

export interface SeedSummary {
  readonly created: number;
  /** Entities that the graph had already. */
  readonly present: number;
  /** The members that were left out, and how often each was. `$existing` stands for entities that the graph lacks. */
  readonly leftOut: readonly string[];
  readonly timesLeftOut: readonly number[];
  /** Values that were read in one of two possible ways, or that are left out for another value. Each has its line. */
  readonly doubts: readonly string[];
  readonly commitIndex: string;
}

type SeedRecords = ReturnType<typeof seedRecords>;
type Found = Awaited<ReturnType<typeof findPresent>>;

/** Writes the entities of a file that the graph lacks, and gives the others the values of the file. */
export async function seedGraph(options: SeedOptions): Promise<SeedSummary> {
  using temporary = new DisposableStack();
  const { file } = options;
  const source = await openSource(file, temporary);
  const json = parseLocatedJson(file, await readUnpackedText(file, createReadStream(source.path)));
  return await refusing(options, writeSeed(json, source, options), 'Nothing was written.');
}

async function writeSeed(json: LocatedJson, source: ImportSource, options: SeedOptions): Promise<SeedSummary> {
  const { file, type, urls } = options;
  const target = await openTarget(urls);
  const [client] = target.clients;
  const { maySetCreatedAt, entityTypes: types } = target.declared;
  const { entities: all, leftOut, doubts } = readSeed({ ...json, file, type, maySetCreatedAt, types });
  checkValues(all);
  const entities = inOrder(await withoutGone(client, all));
  if (entities.length < all.length) leftOut.set('$existing', all.length - entities.length);
  const found = await findPresent(client, entities, target.marks);
  const missing = entities.find((entity) => entity.isMentioned && !found.present.has(entity));
  if (missing !== undefined) {
    const name = stringOrJson(missing.properties.get(uniqueOf(missing) ?? ''));
    throw new FormatError(`neither the file nor the graph has a ${missing.type.type} ${name}`, missing.line);
  }
  // A second run finds what the first has written, so the progress is not kept.
  using notes = new DiskMap('');
  const of = { source, options: { ...options, onProgress: () => {} }, target, notes };
  const progress = new ImportProgress(of);
  if (options.dryRun !== true) {
    await sendSeedFiles(client, file, json.value);
    await send(seedRecords(entities, found), { ...of, progress }).catch((error: unknown) => progress.fail(error));
  }
  return {
    created: entities.length - found.present.size,
    present: [...found.present.keys()].filter(({ isMentioned }) => !isMentioned).length,
    leftOut: [...leftOut.keys()],
    timesLeftOut: [...leftOut.values()],
    doubts,
    commitIndex: String(progress.commitIndex),
  };
}

/** Throws FormatError for a value that the nodes would refuse, as far as their declarations show it. */
function checkValues(entities: readonly SeedEntity[]): void {
  const known = new Map<Parameters<typeof checksOf>[0], ValueChecks>();
  const check = (owner: Parameters<typeof checksOf>[0], values: Values, line: number): void => {
    const refused = refusedValue(known.getOrInsertComputed(owner, checksOf), values);
    if (refused !== null) throw new FormatError(refused.cause, line);
  };
  for (const { type, line, isMentioned, existing, properties, further, links } of entities) {
    if (existing !== undefined && globalIdOrNull(existing.id) === null)
      throw new FormatError(`$existing: ${JSON.stringify(existing.id)} is no id that a cluster has given`, line);
    if (!isMentioned) for (const values of [properties, further]) check(type, values, line);
    for (const link of links) check(link.association, link.properties, link.line);
  }
}

/**
 * A trigger may refuse a company whose admins stand further below. Then the rest is sent in another order,
 * in which each company waits for its admins. This is not tried first, because it changes the order of the people.
 */
async function send(records: SeedRecords, of: Sending): Promise<void> {
  const writer = new SeededEntities(of);
  for (const [name, id] of records.ids) writer.ids.set(name, id);
  const sender = new GraphSender(writer, await hidingPathsOfSeed(of, records.associations.length));
  const waitingTypes = new Set<string>();
  for (let refusal: unknown; ;) {
    try {
      return await sender.send(unwrittenGraph(records, writer, waitingTypes));
    } catch (error) {
      if (!(error instanceof WrittenTooEarly)) throw error instanceof GroupTooLarge ? (refusal ?? error) : error;
      refusal = error.cause;
      if (error.types.every((type) => waitingTypes.has(type))) throw refusal;
      for (const type of error.types) waitingTypes.add(type);
    }
  }
}

/** The records that are still to be written. A new entity of the `waitingTypes` comes with the first associations of each of its fields. */
function unwrittenGraph(records: SeedRecords, writer: SeededEntities, waitingTypes: ReadonlySet<string>): SentGraph {
  const open = records.associations.filter((edge) => !writer.isCommitted(edge));
  const ends = open.flatMap((edge) => [
    { edge, name: edge.from, other: edge.to, field: `${edge.type} from` },
    { edge, name: edge.to, other: edge.from, field: `${edge.type} to` },
  ]);
  const byName = Map.groupBy(ends, ({ name }) => name);
  const needed = new Set<AssociationRecord>();
  const rows = records.rows.map((row): EntityRecord => {
    const own = byName.get(row.name) ?? [];
    const isWaiting = waitingTypes.has(row.type) && !writer.ids.has(row.name);
    const fields = Map.groupBy(isWaiting ? own : [], ({ field }) => field);
    const first = [...fields.values()].flatMap((some) => some.slice(0, entriesPerGroup));
    for (const { edge } of first) needed.add(edge);
    const properties = writer.isCommitted(row) ? null : row.properties;
    return { ...row, properties, associationCount: own.length, waitsFor: first.map(({ other }) => other) };
  });
  const associations = open.map((edge) => (needed.has(edge) ? { ...edge, isEntry: false } : edge));
  return {
    hasForeignKeys: associations.some(({ foreignKey }) => foreignKey),
    async *records() {
      yield* [rows, associations];
    },
  };
}

/**
 * The list of a type is in the order in which its entities were written, so the oldest come first. Each comes after those to which its single
 * associations lead, because it may need them.
 */
function inOrder(entities: readonly SeedEntity[]): readonly SeedEntity[] {
  const needsOf = ({ links }: SeedEntity) =>
    links.values().flatMap(({ association, to }) => (association.isList ? [] : [to]));
  const sorted = oldestFirst(entities).toSorted((one, other) => Number(other.isMentioned) - Number(one.isMentioned));
  return [...inDependencyOrder(sorted, needsOf)].flat();
}

/** Those without a time are created now. */
function oldestFirst(entities: readonly SeedEntity[]): readonly SeedEntity[] {
  const timeOf = ({ createdAt }: SeedEntity): number =>
    createdAt === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(createdAt);
  return entities.toSorted((one, other) => timeOf(one) - timeOf(other));
}

/** The records, and the ids of the entities that the graph has. An entity is named by its position. */
function seedRecords(entities: readonly SeedEntity[], found: Found) {
  const names = new Map(entities.map((entity, nth) => [entity, String(nth)]));
  const nameOf = (entity: SeedEntity): string => names.get(entity) ?? '';
  const associations = entities.flatMap((from) =>
    from.links.map((link): AssociationRecord => {
      const { field, type, isList, isRequired } = link.association;
      const properties = link.properties.size === 0 ? null : Object.fromEntries(link.properties);
      const time = timeOfLink(from, link, found) ?? null;
      const role = isList ? { isEntry: true } : { foreignKey: { field, isRequired } };
      const ends = { from: nameOf(from), to: nameOf(link.to) };
      return { kind: 'edge', line: from.line, ...ends, type, time, properties, ...role };
    }),
  );
  const rows = entities.map((entity): EntityRecord => {
    const { type, line, createdAt } = entity;
    const properties = propertiesOf(entity, found);
    return { kind: 'node', line, type: type.type, name: nameOf(entity), createdAt, properties };
  });
  return { rows, associations, ids: new Map([...found.present].map(([entity, { id }]) => [nameOf(entity), id])) };
}

/** The properties to write. Null if the file only names it, or if it was found by having these properties. */
function propertiesOf(entity: SeedEntity, { present, markOf }: Found): EntityRecord['properties'] {
  const given = [...entity.properties, ...entity.further];
  if (!present.has(entity))
    return { ...Object.fromEntries(given.filter(([, value]) => value !== null)), ...markOf(entity) };
  if (entity.isMentioned || !present.get(entity)?.isIdentified) return null;
  // It keeps the value that has found it, which a trigger may have tidied, or which has another spelling.
  return Object.fromEntries(given.filter(([name]) => name !== uniqueOf(entity)));
}

/**
 * The time of an association, by which lists and feeds are ordered. A single one is as old as its entity, and any
 * other as the younger of its ends that have a time. Undefined: it keeps its time, or gets that of the commit.
 */
function timeOfLink(entity: SeedEntity, { association, to }: SeedLink, { present }: Found): string | undefined {
  const isNew = (end: SeedEntity): boolean => !present.has(end);
  if (!association.isList) return isNew(entity) || present.get(entity)?.isIdentified ? entity.createdAt : undefined;
  return [entity, to].some(isNew)
    ? oldestFirst([entity, to].filter(({ createdAt }) => createdAt)).at(-1)?.createdAt
    : undefined;
}
