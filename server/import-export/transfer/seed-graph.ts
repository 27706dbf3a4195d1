/** Turns a seed into records, which the sender of all imports writes. */
import { createReadStream } from 'node:fs';
import { UsageError } from '#server/config/usage-error.ts';
import { globalIdOrNull } from '#server/graph/opaque-text.ts';
import type { DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { stringOrJson } from '#server/import-export/formats/json-values.ts';
import { parseLocatedJson } from '#server/import-export/seed/located-json.ts';
import { SeedReader } from '#server/import-export/seed/seed-entities.ts';
import { SeedError } from '#server/import-export/seed/seed-forms.ts';
import { seedTypesOf, type SeedEntity, type SeedLink } from '#server/import-export/seed/seed-types.ts';
import { readUnpackedText } from '#server/import-export/text/text-lines.ts';
import { inDependencyOrder } from '#server/modules/undelete/dependency-order.ts';
import { checksOfAssociations, checksOfEntities, refusedValue } from './declared-values.ts';
import { DiskMap } from './disk-map.ts';
import { keyOfRecord, SeededEntities } from './entity-writers.ts';
import { findPresent, uniqueOf, withoutGone } from './find/present-entities.ts';
import { GroupTooLarge } from './groups/order-groups.ts';
import { WrittenTooEarly } from './groups/send-groups.ts';
import { entriesPerGroup } from './groups/staged-graph.ts';
import { openTarget, type GraphImport } from './import-batches.ts';
import type { AssociationRecord, EntityRecord, SentGraph } from './import-records.ts';
import { openSource, type ImportOptions, type ImportSource } from './import-source.ts';
import { sendSeedFiles } from './seed-files.ts';
import { GraphSender } from './send-graph.ts';
import { WrittenLines } from './written-lines.ts';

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
  const source = await openSource(options.file, temporary);
  try {
    return await writeSeed(source, options);
  } catch (error) {
    throw error instanceof SeedError ? new UsageError(error.message) : error;
  }
}

async function writeSeed(source: ImportSource, options: SeedOptions): Promise<SeedSummary> {
  const { file, type, urls } = options;
  const json = parseLocatedJson(file, await readUnpackedText(file, createReadStream(source.path)));
  const target = await openTarget(urls);
  const [client] = target.clients;
  const { maySetCreatedAt, entityTypes } = target.declared;
  const {
    entities: all,
    leftOut,
    doubts,
  } = new SeedReader({ ...json, file, type, maySetCreatedAt, types: seedTypesOf(entityTypes) });
  checkValues(file, all, entityTypes);
  const entities = inOrder(await withoutGone(client, all));
  if (entities.length < all.length) leftOut.set('$existing', all.length - entities.length);
  const found = await findPresent(client, entities, target.marks);
  const missing = entities.find((entity) => entity.isMentioned && !found.present.has(entity));
  if (missing !== undefined) {
    const name = stringOrJson(missing.properties.get(uniqueOf(missing) ?? ''));
    throw new SeedError(
      `${file}, line ${missing.line}: neither the file nor the graph has a ${missing.type.type} ${name}. Nothing was written.`,
    );
  }
  let commitIndex = target.startIndex;
  if (options.dryRun !== true) {
    await sendSeedFiles(client, { file, value: json.value });
    const written = new WrittenLines();
    commitIndex = await send(seedRecords(entities, found), {
      source,
      options: { ...options, onProgress: () => {} },
      target,
      kinds: null,
      written,
    }).catch((error: unknown) => {
      throw written.reportIn(error);
    });
  }
  return {
    created: entities.length - found.present.size,
    present: [...found.present.keys()].filter(({ isMentioned }) => !isMentioned).length,
    leftOut: [...leftOut.keys()],
    timesLeftOut: [...leftOut.values()],
    doubts,
    commitIndex: String(commitIndex),
  };
}

/** Throws SeedError for a value that the nodes would refuse, as far as their declarations show it. */
function checkValues(file: string, entities: readonly SeedEntity[], types: readonly DeclaredType[]): void {
  const refuse = (line: number, cause: string | undefined): void => {
    if (cause !== undefined) throw new SeedError(`${file}, line ${line}: ${cause}. Nothing was written.`);
  };
  const ofEntities = new Map(types.map((each) => [each.type, checksOfEntities(each)]));
  const associations = types.flatMap((each) => each.associations);
  const ofLinks = new Map(associations.map(({ type, properties }) => [type, checksOfAssociations(properties)]));
  for (const { type, line, isMentioned, existing, properties, further, links } of entities) {
    if (existing !== undefined && globalIdOrNull(existing.id) === null)
      refuse(line, `$existing: ${JSON.stringify(existing.id)} is no id that a cluster has given`);
    const checks = ofEntities.get(type.type);
    if (checks && !isMentioned) refuse(line, refusedValue(checks, [...properties, ...further])?.cause);
    for (const link of links) {
      const checksOfLink = ofLinks.get(link.association.type);
      if (checksOfLink) refuse(link.line, refusedValue(checksOfLink, link.properties)?.cause);
    }
  }
}

/**
 * Returns the index of the last commit. A trigger may refuse a company whose admins stand further below. Then the rest is sent in another order,
 * in which each company waits for its admins. This is not tried first, because it changes the order of the people.
 */
async function send(records: SeedRecords, of: Omit<GraphImport, 'notes'>): Promise<number> {
  const state = { ids: records.ids, written: new Set<string>() };
  const waitingTypes = new Set<string>();
  for (let refusal: unknown; ;) {
    // A second run finds what the first has written, so the progress is not kept.
    using notes = new DiskMap('');
    try {
      const graph = unwrittenGraph(records, state.written, waitingTypes);
      const sender = new GraphSender(graph, { ...of, notes }, (sending) => new SeededEntities(sending, state));
      await sender.send();
      return sender.commitIndex;
    } catch (error) {
      if (!(error instanceof WrittenTooEarly)) throw error instanceof GroupTooLarge ? (refusal ?? error) : error;
      refusal = error.cause;
      if (error.types.every((type) => waitingTypes.has(type))) throw refusal;
      for (const type of error.types) waitingTypes.add(type);
    }
  }
}

/** What is still to be written. A new entity of the `waitingTypes` comes with the first associations of each of its fields. */
function unwrittenGraph(
  records: SeedRecords,
  written: ReadonlySet<string>,
  waitingTypes: ReadonlySet<string>,
): SentGraph {
  const open = records.associations.filter((edge) => !written.has(keyOfRecord(edge)));
  const ends = open.flatMap((edge) => [
    { edge, name: edge.from, other: edge.to, field: `${edge.type} from` },
    { edge, name: edge.to, other: edge.from, field: `${edge.type} to` },
  ]);
  const byName = Map.groupBy(ends, ({ name }) => name);
  const needed = new Set<AssociationRecord>();
  const rows = records.rows.map((row): EntityRecord => {
    const own = byName.get(row.name) ?? [];
    const isWaiting = waitingTypes.has(row.type) && !records.ids.has(row.name);
    const fields = Map.groupBy(isWaiting ? own : [], ({ field }) => field);
    const first = [...fields.values()].flatMap((some) => some.slice(0, entriesPerGroup));
    for (const { edge } of first) needed.add(edge);
    const properties = written.has(keyOfRecord(row)) ? null : row.properties;
    return { ...row, properties, associationCount: own.length, waitsFor: first.map(({ other }) => other) };
  });
  const associations = open.map((edge) => (needed.has(edge) ? { ...edge, isEntry: false } : edge));
  return {
    isSeed: true,
    found: { associations: associations.length },
    ofExport: null,
    foreignKeys: [...new Set(associations.flatMap(({ foreignKey }) => foreignKey?.field ?? []))],
    hasCreatedAt: rows.some(({ createdAt }) => createdAt !== undefined),
    header: null,
    progress: { stage: 'entities and associations', total: rows.length + associations.length },
    records: async function* () {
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
      return {
        kind: 'edge',
        line: from.line,
        from: nameOf(from),
        type,
        to: nameOf(link.to),
        time,
        properties,
        ...role,
      };
    }),
  );
  const rows = entities.map((entity): EntityRecord => {
    const { type, line, createdAt } = entity;
    return {
      kind: 'node',
      line,
      type: type.type,
      name: nameOf(entity),
      createdAt,
      properties: propertiesOf(entity, found),
    };
  });
  return { rows, associations, ids: new Map([...found.present].map(([entity, { id }]) => [nameOf(entity), id])) };
}

/** What an entity gets. Null if the file only names it, or if it was found by having these properties. */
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
