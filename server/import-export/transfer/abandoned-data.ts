/**
 * A cluster keeps the data that its schema has given up, and its export has it too. A cluster with the same schema takes
 * all values as they are, since another value could decide a rule otherwise. This finds the lines that it has no place for.
 */
import { comparePositions, globalIdOrNull } from '#server/graph/opaque-text.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import { storedTypeOf, type DeclaredSchema, type DeclaredType } from '#server/import-export/seed/declared-entities.ts';
import { DiskMap } from './disk-map.ts';
import { askForAssociationNames } from './export-fit.ts';
import type { GraphImport } from './import-batches.ts';
import type { ExportedGraph } from './graph-file.ts';
import type { AssociationRecord, ImportRecord, SentRecord } from './import-records.ts';

/** The export as a copy, in which abandoned data counts as lines that cannot be read. Null if the nodes have another schema. */
export async function asCopy(graph: ExportedGraph, { source, target }: GraphImport): Promise<ExportedGraph | null> {
  const { abandoned, digest, entityTypes: types } = target.declared;
  const { origin, found } = graph;
  if (origin?.schema === undefined || origin.schema !== digest) return null;
  const associationNames = await askForAssociationNames(target.clients[0], types);
  const dropped = new Set([origin.undeclared ?? []].flat().filter((type) => !associationNames.has(type)));
  const places = source.temporary.use(new Places({ abandoned, types, associationNames, dropped }));
  let { entities, associations } = found;
  for await (const some of graph.records()) places.note(some);
  for await (const some of graph.records())
    for (const record of some) {
      if (places.checked(record) === record) continue;
      if (record?.kind === 'node') entities -= 1;
      else associations -= 1;
    }
  return {
    ...graph,
    found: { ...found, entities, associations },
    entityTypes: new Set(graph.entityTypes.values().filter((type) => !places.isAbandoned(type))),
    associationTypes: new Map(graph.associationTypes.entries().filter(([type]) => !dropped.has(type))),
    async *records() {
      for await (const some of graph.records()) yield some.map((record) => places.checked(record));
    },
  };
}

interface Schema extends Pick<DeclaredSchema, 'abandoned'> {
  readonly types: readonly DeclaredType[];
  readonly associationNames: ReadonlyMap<string, string>;
  /** The association types that the exporting cluster has not declared either. Any other unknown one is refused. */
  readonly dropped: ReadonlySet<string>;
}

/** The list of one end of an association, with its field, and the association's place in it. */
interface Entry extends Pick<DeclaredType['associations'][number], 'field' | 'isList' | 'to'> {
  readonly list: string;
  readonly other: string;
}

/** Tells where the schema has a place for a record. An id of an export contains the stored name of its type. */
class Places {
  readonly #schema: Schema;
  /** By their stored names. */
  readonly #types: ReadonlyMap<string, DeclaredType>;
  /** For each single association, its newest entry. */
  readonly #newest = new DiskMap('');

  constructor(schema: Schema) {
    this.#schema = schema;
    this.#types = new Map(schema.types.map((each) => [storedTypeOf(each), each]));
  }

  /** Call it for all records before `checked`. */
  note(records: readonly ImportRecord[]): void {
    for (const edge of records.filter((record) => record?.kind === 'edge'))
      for (const { isList, list, other } of this.#entriesOf(edge)) {
        const position = isList ? null : positionOf(edge, other);
        if (position !== null && !this.#hasNewer(list, position)) this.#newest.set(list, JSON.stringify(position));
      }
  }

  checked(record: ImportRecord): ImportRecord {
    if (record === null || record.kind === 'unread') return record;
    const cause = this.#whyLeftOut(record);
    return cause === null ? record : { kind: 'unread', line: record.line, text: record.text, cause };
  }

  [Symbol.dispose](): void {
    this.#newest.close();
  }

  #whyLeftOut(record: SentRecord): string | null {
    if (record.kind === 'node') return this.isAbandoned(record.type) ? `the schema has abandoned ${record.type}` : null;
    if (this.#schema.dropped.has(record.type)) return `the schema no longer declares ${record.type}`;
    const lost = [record.from, record.to].map(typeIn).find((type) => this.isAbandoned(type));
    if (lost !== undefined) return `the schema has abandoned ${lost}`;
    for (const { field, isList, list, other, to } of this.#entriesOf(record)) {
      const type = this.#types.get(typeIn(other))?.type;
      if (type !== undefined && !to.includes(type)) return `${field} no longer leads to a ${type}`;
      const position = isList ? null : positionOf(record, other);
      if (position !== null && this.#hasNewer(list, position))
        return `${field} is no longer a list, and has a newer entry`;
    }
    return null;
  }

  /** Without an `@abandon`, a type is more likely missing with its schema file. The import is then refused. */
  isAbandoned(type: string): boolean {
    const { abandoned, types } = this.#schema;
    if (this.#types.has(type) || types.some((each) => each.type === type)) return false;
    return abandoned.some((data) => data === type || data.startsWith(`${type}.`));
  }

  #entriesOf({ from, to, type }: AssociationRecord): readonly Entry[] {
    const name = this.#schema.associationNames.get(type);
    const entry = (own: string, other: string, side: 'type' | 'inverse'): readonly Entry[] => {
      const fields = (this.#types.get(typeIn(own))?.associations ?? []).filter((each) => each[side] === name);
      return fields.map((each) => ({ ...each, list: `${each.type} ${own}`, other }));
    };
    return [...entry(from, to, 'type'), ...entry(to, from, 'inverse')];
  }

  #hasNewer(list: string, position: ListPosition): boolean {
    const noted = this.#newest.get(list);
    // Only `note` writes it.
    return noted !== null && comparePositions(JSON.parse(noted) as ListPosition, position) < 0;
  }
}

function typeIn(id: string): string {
  return globalIdOrNull(id)?.type ?? '';
}

function positionOf({ time }: AssociationRecord, other: string): ListPosition | null {
  const end = globalIdOrNull(other);
  return end && { time: Date.parse(String(time)), to: end.id };
}
