import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { idsPerEntryMax, type AssociationType, type EntityId, type LogIndex } from '#server/graph/identifiers.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';
import type { CacheRecords } from './cache-records.ts';
import { marks } from './record-table.ts';
import { ValuePool } from './value-pool.ts';

/**
 * A complete list of up to this many edges gets no record for its count. Most lists are that short, so this saves two fifths of the records. A longer one
 * needs its count in case it outgrows its prefix.
 */
export const uncountedEdgesMax = bound(16, { small: 2 });

/** A list that has edges, and is not cached as a whole. */
export interface UnloadedList {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly count: number;
}

/**
 * Knows for which keys the lack of a record means that the value is absent. The cache first _tracks_ the log: it records every entity, unique
 * key and count that an entry changes. What existed before is preloaded meanwhile. After that the cache is _whole_. Both end when the cache is
 * full, before it evicts a value of the graph.
 *
 * Invariant of a whole cache: every entity and unique key that exists at P has a record, except for entities that are not preloaded, whose ids are
 * known. Every list with edges is cached completely, or its count is. In the second case the list may be loaded later, like any other miss.
 */
export class Coverage {
  readonly #records: CacheRecords;
  /** The invariant holds for the entities from this id on, and for their counts. 0: the cache is whole. Infinity: it does not track the log. */
  #firstId = Infinity;
  #since = 0 as LogIndex;
  /** The ids of the entities that are not preloaded, each with its position in the pool. A transfer pages through these positions. */
  readonly #notPreloaded = new Map<EntityId, number>();
  readonly #notPreloadedIds = new ValuePool<EntityId>();
  /** The records of the counts whose edges all have records of their own. */
  readonly #longLists = new Set<number>();
  /** The records of the counts whose lists are still to be loaded. */
  readonly #unloaded = new Set<number>();

  constructor(records: CacheRecords) {
    this.#records = records;
  }

  get isTracking(): boolean {
    return this.#firstId < Infinity;
  }

  get isWhole(): boolean {
    return this.#firstId === 0;
  }

  /** The index after which the tracking began. */
  get since(): LogIndex {
    return this.#since;
  }

  get hasUnloaded(): boolean {
    return this.#unloaded.size > 0;
  }

  /** Tracks the entries after P, unless the cache has been full. */
  track(applied: LogIndex): void {
    this.#since = applied;
    if (!this.#records.eviction.hasBeenFull) this.#firstId = (applied + 1) * idsPerEntryMax;
  }

  /** Call it when everything is cached that the database held, at indexes between the beginning of the tracking and P. */
  setWhole(): void {
    if (this.isTracking) this.#firstId = 0;
  }

  end(): void {
    this.#firstId = Infinity;
    this.#notPreloaded.clear();
    this.#notPreloadedIds.clear();
    this.#longLists.clear();
    this.#unloaded.clear();
  }

  /** Whether a key without a record has a known value. A count is then the length of its cached list, or 0. Any other value is absent. */
  covers(key: CacheKey): boolean {
    switch (key.kind) {
      case 'entity':
        return this.coversEntity(key.id);
      case 'unique':
        return this.isWhole;
      case 'count':
        return this.coversCounts(key.from);
      case 'list':
        return this.isEmpty(key.from, key.type);
      case 'association':
        return this.coversEdges(key.from, key.type);
    }
  }

  coversEntity(id: EntityId): boolean {
    return id >= this.#firstId && !this.#notPreloaded.has(id);
  }

  /** Whether all entities of the type have a record. */
  coversType(type: string): boolean {
    return this.isWhole && isPreloaded(type);
  }

  coversCounts(from: EntityId): boolean {
    return from >= this.#firstId;
  }

  coversEdges(from: EntityId, type: AssociationType): boolean {
    return this.hasEdgeRecords(from, type) || this.isEmpty(from, type);
  }

  /** Whether each edge of the list has a record of its own. */
  hasEdgeRecords(from: EntityId, type: AssociationType): boolean {
    return this.#hasMark(from, type, marks.yes);
  }

  isEmpty(from: EntityId, type: AssociationType): boolean {
    if (!this.coversCounts(from)) return false;
    const count = this.#records.countRecord(from, type);
    if (count < 0) return this.#records.listRecord(from, type) < 0;
    return this.#records.countAt(count) === 0 && !this.#records.has(count, marks.ahead);
  }

  setNotPreloaded(id: EntityId, exists: boolean): void {
    const position = this.#notPreloaded.get(id);
    if (exists && position === undefined) this.#notPreloaded.set(id, this.#notPreloadedIds.add(id));
    if (exists || position === undefined) return;
    this.#notPreloaded.delete(id);
    this.#notPreloadedIds.remove(position);
  }

  /** An id keeps its position, which is below this one. */
  get notPreloadedEnd(): number {
    return this.#notPreloadedIds.end;
  }

  notPreloadedAt(position: number): EntityId | undefined {
    return this.#notPreloadedIds.at(position);
  }

  /** Notes the list of a cached count, if that list is still to be loaded. */
  noteList(from: EntityId, type: AssociationType): void {
    if (!this.#isLoaded(from, type)) this.#unloaded.add(this.#records.countRecord(from, type));
  }

  /** The lists that were noted first. Each is forgotten when it is yielded. */
  *takeUnloaded(): Generator<UnloadedList> {
    for (const record of this.#unloaded) {
      this.#unloaded.delete(record);
      const key = this.#records.keyOf(record);
      if (key.kind === 'count' && !this.#isLoaded(key.from, key.type))
        yield { from: key.from, type: key.type, count: this.#records.countAt(record) };
    }
  }

  onForgotten(record: number): void {
    this.#unloaded.delete(record);
    this.#longLists.delete(record);
  }

  /** For a list that is longer than a prefix may be: from now on, each edge that an entry changes gets a record of its own. */
  trackEdges(from: EntityId, type: AssociationType, isTracked = true): void {
    const count = this.#records.countRecord(from, type);
    if (count >= 0) this.#records.mark(count, marks.tracked, isTracked);
  }

  tracksEdges(from: EntityId, type: AssociationType): boolean {
    return this.#hasMark(from, type, marks.tracked);
  }

  /** As `setWhole`, for the edges of such a list. */
  setEdgesWhole(from: EntityId, type: AssociationType): void {
    if (!this.tracksEdges(from, type)) return;
    const count = this.#records.countRecord(from, type);
    this.#records.mark(count, marks.yes, true);
    this.#longLists.add(count);
  }

  /** The lists for which `setEdgesWhole` holds. */
  longLists(): readonly UnloadedList[] {
    return [...this.#longLists].flatMap((record) => {
      const key = this.#records.keyOf(record);
      return key.kind === 'count' ? { from: key.from, type: key.type, count: this.#records.countAt(record) } : [];
    });
  }

  #hasMark(from: EntityId, type: AssociationType, mark: number): boolean {
    const count = this.isTracking ? this.#records.countRecord(from, type) : -1;
    return count >= 0 && this.#records.has(count, mark);
  }

  #isLoaded(from: EntityId, type: AssociationType): boolean {
    const records = this.#records;
    const list = records.listRecord(from, type);
    if (list >= 0 && records.isComplete(list)) return true;
    const count = records.countRecord(from, type);
    return count < 0 || records.countAt(count) === 0 || records.has(count, marks.tracked);
  }
}
