import { bound } from '#server/graph/bound.ts';
import type { CacheKey } from '#server/graph/cache-key.ts';
import { typesIn } from '#server/graph/declarations.ts';
import { idsPerEntryMax } from '#server/graph/identifiers.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';
import type { CacheRecords } from './cache-records.ts';
import { hashOfEntity, hashOfList, hashOfUniqueKey, KeyFilter } from './key-filter.ts';
import { kindOf, marks, recordKinds } from './record-table.ts';
import { ValuePool } from './value-pool.ts';
import { WholeTypes } from './whole-types.ts';

/**
 * A complete list of up to this many edges gets no record for its count. Most lists are that short, so this saves two fifths of the records. A longer one
 * needs its count in case it outgrows its prefix.
 */
export const uncountedEdgesMax = bound(16, { small: 2 });

/** The share of a full cache for the keys that it lacks. That is enough for a graph of about ten times its size. */
const filterShare = 1 / 16;

/** A list that has edges, and is not cached as a whole. */
export interface UnloadedList {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly count: number;
}

/**
 * Knows for which keys the lack of a record means that the value is absent. The cache _tracks_ the log: it records every entity, unique key
 * and count that an entry changes. What existed before is preloaded meanwhile. If all of it fits, the cache is _whole_. Otherwise a Bloom
 * filter has the keys of the values that were evicted or not loaded, so only those are misses.
 *
 * Invariant, for the ids that are covered: every entity and unique key that exists at P has a record, or is in the filter, or is among the
 * ids that are not preloaded. Every list with edges is cached completely, or its count is, or it is in the filter.
 */
export class Coverage {
  readonly #records: CacheRecords;
  readonly #cacheBytes: () => number;
  /** The invariant holds for the entities from this id on, and for their lists. Infinity: the cache does not track the log. */
  #firstId = Infinity;
  /** It holds for unique keys. */
  #hasKeys = false;
  /** All entities of these types have been loaded, also those before `#firstId`. `#wholeTypes` knows whether they have stayed. */
  readonly #loadedTypes = new Set<EntityType>();
  #since = 0 as LogIndex;
  /** Null while everything fits. */
  #uncached: KeyFilter | null = null;
  readonly #wholeTypes: WholeTypes;
  /** The ids of the entities that are not preloaded, each with its position in the pool. A transfer pages through these positions. */
  readonly #notPreloaded = new Map<EntityId, number>();
  readonly #notPreloadedIds = new ValuePool<EntityId>();
  /** The records of the counts whose edges all have records of their own. */
  readonly #longLists = new Set<number>();
  /** The records of the counts whose lists are still to be loaded. */
  readonly #unloaded = new Set<number>();

  constructor(records: CacheRecords, cacheBytes: () => number) {
    this.#records = records;
    this.#cacheBytes = cacheBytes;
    this.#wholeTypes = new WholeTypes((type) => records.countOfType(type));
  }

  get isTracking(): boolean {
    return this.#firstId < Infinity;
  }

  get isWhole(): boolean {
    return this.#firstId === 0 && this.#uncached === null;
  }

  /** Whether the graph has turned out not to fit. */
  get isPartial(): boolean {
    return this.#uncached !== null;
  }

  /** Whether it is worth noting more keys that are not cached. */
  get takesUncached(): boolean {
    return this.#uncached?.isFull === false;
  }

  get bytes(): number {
    return this.#uncached?.bytes ?? 0;
  }

  /** The index after which the tracking began. */
  get since(): LogIndex {
    return this.#since;
  }

  get hasUnloaded(): boolean {
    return this.#unloaded.size > 0;
  }

  /** Tracks the entries after P. */
  track(applied: LogIndex): void {
    this.#since = applied;
    this.#firstId = (applied + 1) * idsPerEntryMax;
    if (this.#records.eviction.hasBeenFull) this.setPartial();
  }

  /** Call it when everything that the database held is cached or noted as uncached, at indexes between the beginning of the tracking and P. */
  coverAll(): void {
    this.coverFrom(0);
    this.#hasKeys = this.isTracking;
  }

  /** Call it when that holds for the entities from this id on, and for their lists. */
  coverFrom(id: number): void {
    if (this.isTracking) this.#firstId = Math.min(this.#firstId, id);
  }

  /** Call it when that holds for all entities of the type. It says nothing of their lists and keys. */
  coverType(type: EntityType): void {
    if (this.isTracking) this.#loadedTypes.add(type);
  }

  /** The graph does not fit. From now on, lists are loaded only when they are read. */
  setPartial(): void {
    if (!this.isTracking) return;
    this.#uncached ??= new KeyFilter(this.#cacheBytes() * filterShare);
    this.#unloaded.clear();
  }

  end(): void {
    this.#firstId = Infinity;
    this.#hasKeys = false;
    this.#uncached = null;
    this.#loadedTypes.clear();
    this.#wholeTypes.clear();
    this.#notPreloaded.clear();
    this.#notPreloadedIds.clear();
    this.#longLists.clear();
    this.#unloaded.clear();
  }

  /** In a partial cache: the value of this key may exist without a record. `type`: that of an entity. */
  noteUncached(key: CacheKey, type?: EntityType): void {
    if (type !== undefined) this.#wholeTypes.delete(type);
    if (key.kind === 'association') this.#forgetEdges(key.from, key.type);
    else this.#uncached?.add(hashOf(key));
  }

  /** Whether the key was noted, or cannot be told from one that was. */
  mayBeUncached(key: Exclude<CacheKey, { kind: 'association' }>): boolean {
    return this.#uncached?.mayHold(hashOf(key)) === true;
  }

  /** Call it while the record still has its value. */
  onEvicted(record: number): void {
    const records = this.#records;
    if (this.#uncached !== null && (records.holdsGraph(record) || records.has(record, marks.ahead)))
      this.noteUncached(records.keyOf(record), records.entityTypeAt(record));
  }

  /** Whether a record should not be evicted, so that its type stays whole. */
  keeps(record: number): boolean {
    const records = this.#records;
    if (this.#uncached === null) return false;
    if (kindOf(records.table.codeOf(record)) === recordKinds.unique) return this.#keepsKey(record);
    const type = records.entityTypeAt(record);
    if (type === undefined || !isPreloaded(type)) return false;
    return this.#wholeTypes.keeps(type, records.bytesOf(record), records.eviction.recordBytes);
  }

  /** Some entity of the type is not cached. */
  giveUpType(type: EntityType): void {
    this.#wholeTypes.delete(type);
  }

  /** Whether no entity of the type has been evicted or left out so far. */
  keepsType(type: EntityType): boolean {
    return this.#wholeTypes.has(type);
  }

  /** Whether a key without a record has a known value. A count is then the length of its cached list, or 0. Any other value is absent. */
  covers(key: CacheKey): boolean {
    switch (key.kind) {
      case 'entity':
        return this.coversEntity(key.id);
      case 'unique':
        return this.coversUnique(key.type, key.key);
      case 'count':
        return this.coversCount(key.from, key.type);
      case 'list':
        return this.isEmpty(key.from, key.type);
      case 'association':
        return this.coversEdges(key.from, key.type);
    }
  }

  coversEntity(id: EntityId): boolean {
    return id >= this.#firstId && !this.#notPreloaded.has(id) && this.#uncached?.mayHold(hashOfEntity(id)) !== true;
  }

  coversUnique(type: EntityType, key: string): boolean {
    return this.#hasKeys && this.#uncached?.mayHold(hashOfUniqueKey(type, key)) !== true;
  }

  /** Whether all entities of the type have a record. Their lists may have none. */
  coversType(type: string): boolean {
    const isLoaded = this.#firstId === 0 || typesIn(type).every((each) => this.#loadedTypes.has(each));
    return isLoaded && isPreloaded(type) && this.#wholeTypes.has(type);
  }

  coversCount(from: EntityId, type: AssociationType): boolean {
    return from >= this.#firstId && this.#uncached?.mayHold(hashOfList(from, type)) !== true;
  }

  coversEdges(from: EntityId, type: AssociationType): boolean {
    return this.hasEdgeRecords(from, type) || this.isEmpty(from, type);
  }

  /** Whether each edge of the list has a record of its own. */
  hasEdgeRecords(from: EntityId, type: AssociationType): boolean {
    return this.#hasMark(from, type, marks.yes);
  }

  isEmpty(from: EntityId, type: AssociationType): boolean {
    if (!this.coversCount(from, type)) return false;
    const count = this.#records.countRecord(from, type);
    if (count < 0) return this.#records.listRecord(from, type) < 0;
    return this.#records.countAt(count) === 0 && !this.#records.has(count, marks.ahead);
  }

  setNotPreloaded(id: EntityId, exists: boolean): void {
    const position = this.#notPreloaded.get(id);
    if (exists && this.#uncached !== null) return this.#uncached.add(hashOfEntity(id));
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
    if (this.#uncached === null && !this.#isLoaded(from, type))
      this.#unloaded.add(this.#records.countRecord(from, type));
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

  /** As `coverAll`, for the edges of such a list. */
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

  /** An entity has one key in the space of its type, which takes less than it does. Clients are found by these keys. */
  #keepsKey(record: number): boolean {
    const key = this.#records.keyOf(record);
    return key.kind === 'unique' && this.#wholeTypes.isKept(key.type) && this.#records.holdsGraph(record);
  }

  /** A long list has lost the record of an edge. */
  #forgetEdges(from: EntityId, type: AssociationType): void {
    const count = this.#records.countRecord(from, type);
    if (count < 0) return;
    this.#records.mark(count, marks.yes | marks.tracked, false);
    this.#longLists.delete(count);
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

/** A list and its count have the same hash. */
function hashOf(key: Exclude<CacheKey, { kind: 'association' }>): number {
  if (key.kind === 'entity') return hashOfEntity(key.id);
  return key.kind === 'unique' ? hashOfUniqueKey(key.type, key.key) : hashOfList(key.from, key.type);
}
