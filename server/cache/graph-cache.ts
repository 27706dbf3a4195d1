import { bound } from '#server/graph/bound.ts';
import {
  absentValue,
  isAbsent,
  type CacheKey,
  type CacheValue,
  type ListEnds,
  type ListPrefix,
} from '#server/graph/cache-key.ts';
import { changedKey } from '#server/graph/payload/log-payload.ts';
import type { Effect, ScannedEffect, ScannedPayload } from '#server/graph/payload/log-payload.ts';
import { touchDependencies, type OnDependency } from '#server/graph/dependencies.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { createdIn } from '#server/graph/identifiers.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import type { GraphView } from '#server/graph/evaluation/graph-view.ts';
import type { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { indexShare, nearlyFullShare } from '#server/graph/limits.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { changedNames } from '#server/graph/query/property-indexes.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';
import { CacheRecords } from './cache-records.ts';
import { CacheTransfer } from './cache-transfer.ts';
import { Coverage, uncountedEdgesMax } from './coverage.ts';
import { HeadTimes, noHead } from './head-times.ts';
import { CachedIndexes } from './indexes/cached-indexes.ts';
import { IndexChanges } from './indexes/index-changes.ts';
import { stepsFor } from '#server/graph/query/steps.ts';
import { marks } from './record-table.ts';
import { PastValues, rollForward, valueInTail, valueOf, type LazyEffect } from './values-in-tail.ts';
import { Tail } from './tail.ts';

export interface ValueAsOf {
  readonly value: CacheValue;
  readonly asOfIndex: LogIndex;
}

export interface CacheStats {
  readonly entries: number;
  readonly bytes: number;
  readonly hits: number;
  readonly misses: number;
}

interface GraphCacheOptions {
  readonly bytesMax: number;
  /** The index before the first entry that will be applied. */
  readonly horizon: LogIndex;
  /** Called before each eviction could happen, while the graph takes `nearlyFullShare` of its space or more. It may call `raiseBytesMax`. */
  readonly onNearlyFull?: ((graphBytes: number) => void) | undefined;
  /** The most that its indexes may keep in the heap. Default: no bound of its own. */
  readonly indexHeapBytesMax?: number;
}

/** The most work for finding the properties that one entry changes. Its further updates touch all properties of their types. */
const comparingStepsMax = bound(1_000, { small: 2 });

/** If the graph does not fit, indexes may displace values. A row is much smaller than its entity, which would have to be loaded to build it again. */
const indexShareWhenFull = 3 / 5;

/** The most that `HeadTimes` takes. A larger table would take too long to grow. */
const heads = { share: 1 / 128, shareIfFull: 1 / 8, bytesMax: 16 * 2 ** 20 };

const noEnds: ListEnds = { ids: [], times: [], complete: true };
const noEdges: ListPrefix = { edges: [], complete: true };

/**
 * The part of the graph that a node caches, kept true by the log. Invariant: every cached value equals replay(log up to max(asOfIndex, P)) of
 * its key, where P is the applied index and `asOfIndex` the index at which a loaded value was true. Each entry that is applied updates the
 * cached values that it changes. So all values are true at P, except those that a fill brought from ahead of P; only these keep an `asOfIndex`.
 *
 * A look-up answers what is true at P: a value, null for known absence, undefined for a miss. A value from ahead is a miss until P reaches
 * its `asOfIndex`. So everything that a reader finds without waiting in between belongs to one log index.
 */
export class GraphCache implements GraphView {
  readonly tail: Tail;
  readonly coverage: Coverage;
  readonly transfer: CacheTransfer;
  readonly indexes: CachedIndexes;
  readonly #onNearlyFull: GraphCacheOptions['onNearlyFull'];
  readonly #records: CacheRecords;
  readonly #past: PastValues;
  readonly #heads: HeadTimes;
  /** The indexes of records marked as ahead. Invariant: each is greater than P. */
  readonly #asOfIndexes = new Map<number, LogIndex>();
  #appliedIndex: LogIndex;
  /** The entities and lists that are not cached, and got an edge in the entry that is being applied. */
  #grown: CacheKey[] = [];
  /** The last list that the tail did not hold. For a long list it takes milliseconds to find that out. */
  #lastUnrecalled: { readonly from: EntityId; readonly type: AssociationType; readonly index: LogIndex } | null = null;
  #hits = 0;
  #misses = 0;

  /** The cache starts empty. */
  constructor({ bytesMax, horizon, onNearlyFull, indexHeapBytesMax }: GraphCacheOptions) {
    this.tail = new Tail(horizon);
    this.#past = new PastValues(this.tail);
    this.#heads = new HeadTimes(Math.min(bytesMax * heads.share, heads.bytesMax));
    this.#appliedIndex = horizon;
    this.#onNearlyFull = onNearlyFull;
    this.indexes = new CachedIndexes(() => this.#indexBytesMax, indexHeapBytesMax);
    this.#records = new CacheRecords({
      bytesMax,
      onForgotten: (record) => {
        this.#asOfIndexes.delete(record);
        this.coverage.onForgotten(record);
      },
      onFull: () => this.#onFull(),
      onEvicted: (record) => this.coverage.onEvicted(record),
      keeps: (record) => this.coverage.keeps(record),
      spareBytes: () => this.bytesMax * indexShare - this.indexes.bytes - this.#bytesBeside,
    });
    this.coverage = new Coverage(this.#records, () => this.bytesMax);
    this.transfer = new CacheTransfer({ records: this.#records, coverage: this.coverage, tail: this.tail });
  }

  /** P, the index of the last applied entry. */
  get appliedIndex(): LogIndex {
    return this.#appliedIndex;
  }

  /** H, the horizon of the tail. Fills with an older `asOfIndex` are refused. */
  get horizon(): LogIndex {
    return this.tail.horizon;
  }

  /** Whether no cached value can change with this entry: nothing is cached, or only values from ahead that include it. */
  includes(index: LogIndex): boolean {
    if (this.coverage.isTracking || this.#asOfIndexes.size < this.#records.table.size) return false;
    for (const asOfIndex of this.#asOfIndexes.values()) if (asOfIndex < index) return false;
    return true;
  }

  /** The memory for values. Indexes have `indexShare` of that on top. */
  get bytesMax(): number {
    return this.#records.eviction.bytesMax;
  }

  raiseBytesMax(bytes: number): void {
    this.#records.eviction.raiseBytesMax(bytes);
  }

  /** Lets the owner raise `bytesMax` for a graph of this size. */
  expectGraph(bytes: number): void {
    if (bytes >= this.bytesMax * nearlyFullShare) this.#onNearlyFull?.(bytes);
  }

  /** Beyond their share, indexes may take what the graph leaves free. They give it back when the graph grows. */
  get #indexBytesMax(): number {
    const { bytesMax, hasBeenFull, neededBytes } = this.#records.eviction;
    return hasBeenFull ? bytesMax * indexShareWhenFull : bytesMax * indexShare + Math.max(0, bytesMax - neededBytes);
  }

  get freeBytes(): number {
    const displaced = Math.max(0, this.indexes.bytes - this.bytesMax * indexShare);
    return Math.max(0, this.bytesMax - displaced - this.#records.eviction.bytes - this.#bytesBeside);
  }

  /** See `S3Fifo.filledShare`. */
  get filledShare(): number {
    return this.#records.eviction.filledShare;
  }

  /** Whether values have been evicted for lack of space. */
  get hasBeenFull(): boolean {
    return this.#records.eviction.hasBeenFull;
  }

  stats(): CacheStats {
    const { table, eviction } = this.#records;
    return { entries: table.size, bytes: eviction.bytes + this.#bytesBeside, hits: this.#hits, misses: this.#misses };
  }

  entity(id: EntityId): Entity | null | undefined {
    const found = this.#entity(id);
    return this.#counted(found === undefined ? this.#recallEntity(id) : found);
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    const found = this.#unique(type, key);
    const isRecalled = found === undefined && this.#recall({ kind: 'unique', type, key });
    return this.#counted(isRecalled ? this.#unique(type, key) : found);
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    const found = this.#association(from, type, to);
    const isRecalled = found === undefined && this.#recallEdge(from, type, to);
    return this.#counted(isRecalled ? this.#association(from, type, to) : found);
  }

  count(from: EntityId, type: AssociationType): number | undefined {
    const found = this.#count(from, type);
    const isRecalled = found === undefined && this.#recall({ kind: 'count', from, type });
    return this.#counted(isRecalled ? this.#count(from, type) : found);
  }

  /** The newest `length` edges, or all of them; undefined if the cached prefix is too short. */
  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    const found = this.#list(from, type, length);
    const isRecalled = found === undefined && this.#recall({ kind: 'list', from, type, length });
    return this.#counted(isRecalled ? this.#list(from, type, length) : found);
  }

  /** See `CachedEnds`. */
  ends(from: EntityId, type: AssociationType, length: number, after?: ListPosition): ListEnds | undefined {
    const record = this.#records.listRecord(from, type);
    if (record < 0) return this.coverage.isEmpty(from, type) ? this.#counted(noEnds) : undefined;
    const isCached = this.#reaches(record, length) && this.#reached(record);
    const ends = isCached ? this.#records.endsAt(record, length, after) : undefined;
    return ends && this.#counted(ends);
  }

  newest<Name extends keyof ListPosition>(
    from: EntityId,
    type: AssociationType,
    name: Name,
    after?: ListPosition,
  ): ListPosition[Name] | null | undefined;
  newest(
    from: EntityId,
    type: AssociationType,
    name: keyof ListPosition,
    after?: ListPosition,
  ): number | null | undefined {
    if (name === 'to') return this.#newest(from, type, name, after);
    let time = this.#heads.get(from, type);
    if (time === undefined) {
      const found = this.#newest(from, type, name);
      if (found === undefined) return undefined;
      time = found ?? noHead;
      // A full cache knows most empty lists from its filter, which takes less space.
      if (found !== null || !this.hasBeenFull) this.#heads.set(from, type, time);
    } else this.#hits += 1;
    if (time === noHead) return null;
    return after === undefined || time < after.time ? time : this.#newest(from, type, name, after);
  }

  #newest(from: EntityId, type: AssociationType, name: keyof ListPosition, after?: ListPosition) {
    const record = this.#records.listRecord(from, type);
    if (record < 0) return this.coverage.isEmpty(from, type) ? this.#counted(null) : undefined;
    const value = this.#reached(record) ? this.#records.newest(record, name, after) : undefined;
    return value === undefined ? undefined : this.#counted(value);
  }

  /** A page of a list; undefined if the cached prefix does not reach it. */
  page(query: PageQuery): ListPrefix | undefined {
    const record = this.#records.listRecord(query.from, query.type);
    const page = this.#reached(record) ? this.#records.pageAt(record, query) : undefined;
    return page && this.#counted(page);
  }

  /**
   * Applies the next committed entry: updates the cached values that it changes, then sets P to its index. Unless the cache tracks the log, most
   * new values are cached only when they are first read. Until then they are only in the tail. Returns what a scan of the entry's bytes finds.
   * `touch` gets the dependencies that the entry touches.
   */
  apply(entry: LoggedEntry, touch: OnDependency = () => undefined): ScannedPayload | null {
    const { index } = entry;
    assert(index === this.#appliedIndex + 1, `entry ${index} applied after ${this.#appliedIndex}`);
    const scanned = this.tail.append(entry);
    const changes = this.indexes.size === 0 ? null : new IndexChanges(this.indexes, index);
    if (scanned?.kind === 'mutations') {
      const before = (key: CacheKey): CacheValue | undefined => this.#valueAtApplied(key);
      if (changes !== null)
        for (const { effects } of scanned.records) for (const { head } of effects) changes.note(head, before);
      const all: LazyEffect[] = [];
      for (const { effects } of scanned.records) for (const effect of effects) all.push(this.#lazy(effect, index));
      this.#touchValues(all, touch);
      this.#past.beforeEntry(index, all, before);
      for (const effect of all) this.#roll(effect, index);
    }
    this.#appliedIndex = index;
    this.#reachAsOfIndexes();
    changes?.apply((key) => this.#valueAtApplied(key) ?? valueInTail(key, this.tail), touch);
    this.indexes.touchDropped(touch);
    for (const key of this.#grown) if (this.#records.recordOf(key) < 0) this.#recall(key);
    this.#grown = [];
    this.#makeSpaceForValues();
    return scanned;
  }

  /** As `apply`, for an entry that the cache `includes`. That is so after a start, when hardly anything is cached. */
  note(entry: LoggedEntry): ScannedPayload | null {
    const { index } = entry;
    assert(index === this.#appliedIndex + 1, `entry ${index} noted after ${this.#appliedIndex}`);
    assert(this.includes(index), `entry ${index} is only noted, and may change a cached value`);
    this.indexes.clear();
    this.#heads.clear();
    const scanned = this.tail.append(entry);
    this.#appliedIndex = index;
    this.#reachAsOfIndexes();
    return scanned;
  }

  /**
   * Caches a value that was true at `asOfIndex`, according to its source. If the `asOfIndex` is behind P, the value is first brought up to date with
   * the entries since then. Returns false if the `asOfIndex` is older than the horizon, so that these entries are no longer held, or if the value
   * cannot be cached (`CacheRecords.put`). Then load it again, with a later `asOfIndex`.
   */
  fill(key: CacheKey, value: CacheValue, asOfIndex: LogIndex): boolean {
    const rolled = this.rollForward({ key, value, from: asOfIndex });
    if (rolled === undefined) return false;
    const head = rolled.kind === 'list' && asOfIndex <= this.#appliedIndex ? rolled.prefix.edges[0] : undefined;
    if (head !== undefined && this.hasBeenFull) this.#heads.set(head.from, head.type, head.time);
    const found = this.#records.recordOf(key);
    if (found < 0 && this.coverage.covers(key)) return true;
    if (found < 0 && key.kind === 'count' && this.#tellsCount(this.#records.listRecord(key.from, key.type), rolled))
      return true;
    const isNews = found < 0 || this.#records.has(found, marks.ahead) || this.#saysMore(rolled, found);
    const record = isNews ? this.#records.put(key, rolled) : found;
    if (record < 0) return false;
    if (isNews) this.#setLabel(record, asOfIndex);
    this.#makeSpaceForValues();
    return true;
  }

  /** Evicts indexes beyond their bound, and the values that took the space which indexes need now. */
  makeSpace(): void {
    this.indexes.makeSpace();
    this.#records.eviction.makeSpace();
  }

  /** See `CacheRecords.evictOldestFirst`. */
  evictOldestFirst(): Iterable<void> {
    return this.#records.evictOldestFirst(this.#appliedIndex);
  }

  /** Whether the value is cached, perhaps from ahead or as a shorter prefix, or is known to be absent. Eviction does not count this as a use. */
  holds(key: CacheKey): boolean {
    return this.#records.recordOf(key) >= 0 || this.coverage.covers(key);
  }

  /** 0 if it is not cached. */
  bytesOfEntity(id: EntityId): number {
    const record = this.#records.entityRecord(id);
    return record < 0 ? 0 : this.#records.bytesOf(record);
  }

  /** A value that was true at `from`, as it is at `to` or P. One from ahead of that stays. Undefined: the tail does not reach back to `from`. */
  rollForward(options: {
    readonly key: CacheKey;
    readonly value: CacheValue;
    readonly from: LogIndex;
    readonly to?: LogIndex;
  }): CacheValue | undefined {
    const { key, value, from, to = this.#appliedIndex } = options;
    if (from < this.horizon) return undefined;
    return from >= to ? value : rollForward(value, this.tail.touched(key, from, to));
  }

  /** From now on `pastValue` knows what the next entries replace. */
  expectPastReads(): void {
    this.#past.expectReaders();
  }

  /** What a look-up has answered at an index before P. Undefined: it is not known. */
  pastValue(key: CacheKey, index: LogIndex): CacheValue | undefined {
    return this.#counted(this.#past.valueAt(key, index, this.#present));
  }

  /** What is true at P, from the cache or the tail. */
  readonly #present = (key: CacheKey): CacheValue | undefined =>
    this.#valueAtApplied(key) ?? (this.#recall(key) ? this.#valueAtApplied(key) : undefined);

  /** Answers another node's fill: the cached value and max(asOfIndex, P), read together. For a list: as many edges as asked for, or all. */
  valueAt(key: CacheKey): ValueAsOf | undefined {
    const value = this.#present(key);
    if (value !== undefined) return { value, asOfIndex: this.#appliedIndex };
    const record = this.#records.recordOf(key);
    const asOfIndex = this.#asOfIndexes.get(record);
    if (asOfIndex === undefined || (key.kind === 'list' && !this.#reaches(record, key.length))) return undefined;
    return { value: this.#records.valueAt(record, key.kind === 'list' ? key.length : undefined), asOfIndex };
  }

  /** Forgets everything and continues after `horizon`, after a snapshot or a gap in the log. */
  clear(horizon: LogIndex): void {
    this.#records.clear();
    this.coverage.end();
    this.#asOfIndexes.clear();
    this.tail.clear(horizon);
    this.#past.clear();
    this.indexes.clear();
    this.#heads.clear();
    this.#appliedIndex = horizon;
  }

  /** How many entities of the type are cached. */
  countOfType(type: EntityType): number {
    return this.#records.countOfType(type);
  }

  /** See `CacheRecords.idsOfType`. */
  idsOfType(types: string): Iterable<EntityId | null> {
    return this.#records.idsOfType(types);
  }

  /** See `CacheRecords.endsOfEdges`. */
  endsOfEdges(from: EntityId, type: AssociationType): Iterable<EntityId | null> {
    return this.#records.endsOfEdges(from, type);
  }

  /** Everything that is cached, for checks in tests. */
  *cachedValues(): Generator<ValueAsOf & { readonly key: CacheKey }> {
    for (const record of this.#records.table.records()) {
      const asOfIndex = this.#asOfIndexes.get(record) ?? this.#appliedIndex;
      yield { key: this.#records.keyOf(record), value: this.#records.valueAt(record), asOfIndex };
    }
  }

  /** For tests: walks through everything. */
  assertInvariants(): void {
    this.#records.eviction.assertInvariants();
    for (const asOfIndex of this.#asOfIndexes.values()) {
      assert(asOfIndex > this.#appliedIndex, `the asOfIndex ${asOfIndex} was reached at ${this.#appliedIndex}`);
    }
  }

  #makeSpaceForValues(): void {
    this.expectGraph(this.filledShare * this.bytesMax);
    this.#records.eviction.makeSpace();
  }

  /** What a full cache needs beside its records. */
  get #bytesBeside(): number {
    return this.coverage.bytes + (this.hasBeenFull ? this.#heads.bytes : 0);
  }

  #onFull(): void {
    this.coverage.setPartial();
    this.#heads.bytesMax = Math.min(this.bytesMax * heads.shareIfFull, heads.bytesMax);
  }

  /** Looks for the value in the tail, and caches it if it is found there. Returns whether it was. */
  #recall(key: CacheKey): boolean {
    const value = valueInTail(key, this.tail);
    return value !== undefined && this.fill(key, value, this.#appliedIndex);
  }

  /**
   * An entity that the last entry created is read by the request that created it, which is seldom repeated. It is cached when it is read
   * again later.
   */
  #recallEntity(id: EntityId): Entity | null | undefined {
    const key = { kind: 'entity', id } as const;
    const value = valueInTail(key, this.tail);
    if (value?.kind !== 'entity') return undefined;
    if (createdIn(id) < this.#appliedIndex) this.fill(key, value, this.#appliedIndex);
    return value.entity;
  }

  /** The list of a new entity is cached as a whole, because it then answers for every other edge too. */
  #recallEdge(from: EntityId, type: AssociationType, to: EntityId): boolean {
    const hasList = this.#records.listRecord(from, type) >= 0;
    const last = this.#lastUnrecalled;
    const hasFailed = last?.from === from && last.type === type && last.index === this.#appliedIndex;
    if (!hasList && !hasFailed) {
      if (this.#recall({ kind: 'list', from, type, length: 1 })) return true;
      this.#lastUnrecalled = { from, type, index: this.#appliedIndex };
    }
    return this.#recall({ kind: 'association', from, type, to });
  }

  #counted<Value>(value: Value | undefined): Value | undefined {
    if (value === undefined) this.#misses += 1;
    else this.#hits += 1;
    return value;
  }

  /** Whether the record exists and is true at P. If so, this counts as a use. */
  #reached(record: number): boolean {
    if (record < 0 || this.#records.has(record, marks.ahead)) return false;
    this.#records.eviction.used(record);
    return true;
  }

  #entity(id: EntityId): Entity | null | undefined {
    const record = this.#records.entityRecord(id);
    // An id from a later entry was handed out by a node that is further. The miss makes this one catch up.
    if (record < 0 && this.coverage.coversEntity(id) && createdIn(id) <= this.#appliedIndex) return null;
    return this.#reached(record) ? this.#records.entityAt(record) : undefined;
  }

  #unique(type: EntityType, key: string): EntityId | null | undefined {
    const record = this.#records.uniqueRecord(type, key);
    if (record < 0 && this.coverage.coversUnique(type, key)) return null;
    return this.#reached(record) ? this.#records.uniqueAt(record) : undefined;
  }

  /** From the edge's own record, or from its list: an edge in the prefix exists, and one that a complete prefix lacks does not. */
  #association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    const list = this.#records.listRecord(from, type);
    if (this.#reached(list) && this.#records.isComplete(list)) return this.#records.edgeAt(list, to);
    const record = this.#records.associationRecord(from, type, to);
    if (this.#reached(record)) return this.#records.associationAt(record);
    if (record < 0 && this.coverage.coversEdges(from, type)) return null;
    return list < 0 || this.#records.has(list, marks.ahead) ? undefined : (this.#records.edgeAt(list, to) ?? undefined);
  }

  #count(from: EntityId, type: AssociationType): number | undefined {
    const record = this.#records.countRecord(from, type);
    if (this.#reached(record)) return this.#records.countAt(record);
    const list = this.#records.listRecord(from, type);
    if (record < 0 && list < 0 && this.coverage.coversCount(from, type)) return 0;
    return list >= 0 && this.#records.isComplete(list) && this.#reached(list)
      ? this.#records.lengthAt(list)
      : undefined;
  }

  #list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    const record = this.#records.listRecord(from, type);
    if (record < 0) return this.coverage.isEmpty(from, type) ? noEdges : undefined;
    if (!this.#reaches(record, length) || !this.#reached(record)) return undefined;
    return this.#records.prefixAt(record, length);
  }

  #reaches(record: number, length: number): boolean {
    return this.#records.isComplete(record) || this.#records.lengthAt(record) >= length;
  }

  #valueAtApplied(key: CacheKey): CacheValue | undefined {
    switch (key.kind) {
      case 'entity': {
        const entity = this.#entity(key.id);
        return entity === undefined ? undefined : { kind: 'entity', entity };
      }
      case 'unique': {
        const id = this.#unique(key.type, key.key);
        return id === undefined ? undefined : { kind: 'unique', id };
      }
      case 'association': {
        const association = this.#association(key.from, key.type, key.to);
        return association === undefined ? undefined : { kind: 'association', association };
      }
      case 'count': {
        const count = this.#count(key.from, key.type);
        return count === undefined ? undefined : { kind: 'count', count };
      }
      case 'list': {
        const prefix = this.#list(key.from, key.type, key.length);
        return prefix === undefined ? undefined : { kind: 'list', prefix };
      }
    }
  }

  #lazy({ head, offset }: ScannedEffect, index: LogIndex): LazyEffect {
    let effect: Effect | undefined;
    return { head, offset, decode: () => (effect ??= this.tail.effectAt(index, offset)) };
  }

  /** Call it while the cache is as before the entry. An update of a cached entity touches only the properties that it changes. */
  #touchValues(effects: readonly LazyEffect[], touch: OnDependency): void {
    let steps = 0;
    const changedBy = ({ head, decode }: LazyEffect): readonly string[] | null => {
      if (head.kind !== 'entity-put' || head.created || steps > comparingStepsMax) return null;
      const before = this.#entity(head.entity.id);
      const effect = before && decode();
      if (!before || effect?.kind !== 'entity-put') return null;
      steps += Math.max(stepsFor(before), stepsFor(effect.entity));
      return changedNames(before, effect.entity);
    };
    for (const effect of effects) touchDependencies(effect.head, touch, changedBy(effect));
  }

  /** Updates the cached values that an effect changes. The effect is decoded only if there are some. */
  #roll({ head, decode }: LazyEffect, index: LogIndex): void {
    const key = changedKey(head);
    const { isTracking } = this.coverage;
    if (key.kind === 'association') this.#heads.forget(key.from, key.type);
    if (key.kind === 'association') this.#rollEdge(key, decode, head.kind === 'association-put');
    else if (key.kind === 'count' && isTracking) this.#trackCount(key, index, decode);
    else if (key.kind === 'count') this.#rollCount(key, index, decode);
    else this.#rollValue(key, decode, isTracking && !this.#trackNotPreloaded(head));
  }

  /** `isAdded`: the value is cached even if it was not before. */
  #rollValue(key: CacheKey, decode: () => Effect, isAdded: boolean): void {
    const record = this.#records.recordOf(key);
    if (record < 0 ? !isAdded : !this.#isRolled(record)) return;
    const value = valueOf(decode());
    if (!isAbsent(value) || !this.coverage.covers(key)) this.#records.put(key, value);
    else if (record >= 0) this.#records.drop(record);
  }

  /** Returns whether the effect is about an entity that is not preloaded. */
  #trackNotPreloaded(head: ScannedEffect['head']): boolean {
    if (head.kind !== 'entity-put' && head.kind !== 'entity-removed') return false;
    const { id, type } = head.kind === 'entity-put' ? head.entity : head;
    if (isPreloaded(type)) return false;
    this.coverage.setNotPreloaded(id, head.kind === 'entity-put');
    return true;
  }

  /** A count is the last one of its command, and may come before or after the edges that it counts. */
  #trackCount(key: Extract<CacheKey, { kind: 'count' }>, index: LogIndex, decode: () => Effect): void {
    const { from, type } = key;
    const list = this.#listToChange(from, type);
    const count = valueOf(decode());
    this.#rollValue(key, decode, !this.#tellsCount(list, count));
    if (this.#records.countRecord(from, type) >= 0) this.coverage.noteList(from, type);
    else if (list >= 0 && isAbsent(count) && this.coverage.coversCount(from, type)) this.#records.drop(list);
    if (this.coverage.isPartial && createdIn(from) < index) this.#useList(from, type);
  }

  /** Whether the record of a list makes one for this count needless. */
  #tellsCount(list: number, value: CacheValue): boolean {
    const isShort = value.kind === 'count' && value.count <= uncountedEdgesMax;
    return isShort && this.#isRolled(list) && this.#records.isComplete(list);
  }

  /** A record that is still marked as ahead has an `asOfIndex` of at least the entry's index, so its value includes the effect already. */
  #isRolled(record: number): boolean {
    return record >= 0 && !this.#records.has(record, marks.ahead);
  }

  /** An entity that is as new as its edge does not count as used. */
  #rollCount(
    { from, type }: { readonly from: EntityId; readonly type: AssociationType },
    index: LogIndex,
    decode: () => Effect,
  ): void {
    const records = this.#records;
    const record = records.countRecord(from, type);
    if (record < 0 ? createdIn(from) === index : records.has(record, marks.ahead)) return;
    this.#useList(from, type);
    records.put({ kind: 'count', from, type }, valueOf(decode()));
  }

  /**
   * A new edge is a use of its count, its list and the entity where it begins, also on followers. So the next leader has the data that people
   * write to in its cache, and need not wait for the database.
   */
  #useList(from: EntityId, type: AssociationType): void {
    const records = this.#records;
    const isInTail = createdIn(from) > this.horizon;
    const count = records.countRecord(from, type);
    if (count >= 0) records.eviction.used(count);
    const entity = records.entityRecord(from);
    if (entity >= 0) records.eviction.used(entity);
    else if (isInTail) this.#grown.push({ kind: 'entity', id: from });
    const list = records.listRecord(from, type);
    if (list >= 0) records.eviction.used(list);
    else if (isInTail) this.#grown.push({ kind: 'list', from, type, length: 1 });
  }

  #rollEdge(
    { from, type, to }: { readonly from: EntityId; readonly type: AssociationType; readonly to: EntityId },
    decode: () => Effect,
    isPut: boolean,
  ): void {
    const records = this.#records;
    this.#rollValue({ kind: 'association', from, type, to }, decode, this.coverage.tracksEdges(from, type));
    const list = isPut ? this.#listToChange(from, type) : records.listRecord(from, type);
    if (!this.#isRolled(list)) return;
    const effect = decode();
    if (effect.kind === 'association-put') records.putEdge(list, effect.association, effect.created ?? false);
    else records.removeEdge(list, to);
  }

  /** The record of a list, or -1. A list that is known to be empty gets one. */
  #listToChange(from: EntityId, type: AssociationType): number {
    const list = this.#records.listRecord(from, type);
    if (list >= 0 || !this.coverage.isEmpty(from, type)) return list;
    const key = { kind: 'list', from, type, length: 0 } as const;
    return this.#records.put(key, absentValue(key));
  }

  /** Whether a value has more edges than the cached one, or is complete. Both are true at P, so only lists can differ. */
  #saysMore(value: CacheValue, record: number): boolean {
    if (value.kind !== 'list' || this.#records.isComplete(record)) return false;
    return value.prefix.complete || value.prefix.edges.length > this.#records.lengthAt(record);
  }

  #setLabel(record: number, asOfIndex: LogIndex): void {
    const isAhead = asOfIndex > this.#appliedIndex;
    this.#records.mark(record, marks.ahead, isAhead);
    if (isAhead) this.#asOfIndexes.set(record, asOfIndex);
    else this.#asOfIndexes.delete(record);
  }

  #reachAsOfIndexes(): void {
    for (const [record, asOfIndex] of this.#asOfIndexes) {
      if (asOfIndex > this.#appliedIndex) continue;
      this.#records.mark(record, marks.ahead, false);
      this.#asOfIndexes.delete(record);
    }
  }
}
