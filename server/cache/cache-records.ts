import type { CacheKey, CacheValue, ListEnds, ListPrefix } from '#server/graph/cache-key.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import { assert } from '#server/graph/errors.ts';
import {
  createdIn,
  type AssociationType,
  type EntityId,
  type EntityType,
  type LogIndex,
} from '#server/graph/identifiers.ts';
import { interned } from '#server/graph/interned.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';
import { EdgeLists } from './edge-lists.ts';
import type { PackedEdges } from './packed-edges.ts';
import { PackedEntities } from './packed-entities.ts';
import type { PageReader, PageWriter } from './record-page.ts';
import { codeOf, kindOf, marks, recordBytes, recordKinds, RecordTable, typeNumberOf } from './record-table.ts';
import { S3Fifo } from './s3-fifo.ts';
import { noAddress } from './slabs.ts';
import { TextPool } from './text-pool.ts';

/** The position of an absent entity. */
const nowhere = -1;
const recentTypesMask = 31;
/** The cost of checking a record with the wanted code, and the most work between two yields. Skipping any other record costs 1. */
const scanWork = { withCode: 32, ofStretch: 512 };
/** The most age groups into which entities are sorted for eviction. */
const agesMax = 1_024;

interface CacheRecordsOptions {
  readonly bytesMax: number;
  /** Called when a value was evicted or dropped. Its record's number may be used for another value afterwards. */
  readonly onForgotten: (record: number) => void;
  /** Called before the first value is evicted that is preloaded. */
  readonly onFull: () => void;
  /** See `Evicted`. */
  readonly spareBytes: () => number;
  readonly keeps: (record: number) => boolean;
  /** Called for a record that is evicted, while it still has its value. */
  readonly onEvicted: (record: number) => void;
}

/**
 * The values that a node caches, for every kind of key, bounded in bytes. This class does not know whether they are still true. Each value
 * belongs to a record: the number that `recordOf` returns, or -1 if there is none. The number stays the same until the value is evicted or
 * dropped.
 */
export class CacheRecords {
  /** The names of types, including the spaces of unique keys. Records refer to them by their positions here. */
  readonly #types: string[] = [];
  readonly #typeNumbers = new Map<string, number>();
  /** The numbers of the types that were looked up last, by the lengths of their names. This is faster than the Map. */
  readonly #recentTypes = new Int32Array(recentTypesMask + 1);
  readonly #texts = new TextPool();
  readonly #entities: PackedEntities;
  readonly table: RecordTable = new RecordTable(
    (position) => this.#texts.get(position),
    (record) => this.#lists.newest(record, 'to') ?? 0,
  );
  /** By their records. A single edge that exists is a list with one edge. Most edges that are asked for do not exist. */
  readonly #lists = new EdgeLists(this.table);
  readonly eviction: S3Fifo;

  readonly #onForgotten: (record: number) => void;

  constructor(options: CacheRecordsOptions) {
    this.#onForgotten = options.onForgotten;
    this.#entities = new PackedEntities(options.bytesMax);
    this.eviction = new S3Fifo({
      table: this.table,
      bytesMax: options.bytesMax,
      owner: {
        bytesOf: (record) => this.bytesOf(record),
        evict: (record) => {
          options.onEvicted(record);
          this.#forget(record);
        },
        keeps: options.keeps,
        onFull: options.onFull,
        spareBytes: options.spareBytes,
      },
    });
  }

  entityRecord(id: EntityId): number {
    return this.table.find(recordKinds.entity, id);
  }

  uniqueRecord(type: EntityType, key: string): number {
    return this.table.findText(this.#codeOf(recordKinds.unique, type), key);
  }

  associationRecord(from: EntityId, type: AssociationType, to: EntityId): number {
    return this.table.find(this.#codeOf(recordKinds.association, type), from, to);
  }

  countRecord(from: EntityId, type: AssociationType): number {
    return this.table.find(this.#codeOf(recordKinds.count, type), from);
  }

  listRecord(from: EntityId, type: AssociationType): number {
    return this.table.find(this.#codeOf(recordKinds.list, type), from);
  }

  recordOf(key: CacheKey): number {
    switch (key.kind) {
      case 'entity':
        return this.entityRecord(key.id);
      case 'unique':
        return this.uniqueRecord(key.type, key.key);
      case 'association':
        return this.associationRecord(key.from, key.type, key.to);
      case 'count':
        return this.countRecord(key.from, key.type);
      case 'list':
        return this.listRecord(key.from, key.type);
    }
  }

  entityAt(record: number): Entity | null {
    const position = this.#second(record);
    return position === nowhere ? null : this.#entities.get(position);
  }

  /** Undefined if the record holds no entity. */
  entityTypeAt(record: number): EntityType | undefined {
    const isEntity = this.table.codeOf(record) === recordKinds.entity && this.#second(record) !== nowhere;
    return isEntity ? this.#entities.typeAt(this.#second(record)) : undefined;
  }

  countOfType(type: EntityType): number {
    return this.#entities.countOf(type);
  }

  /** The ids of the entities with one of these types. See `#scan`. */
  idsOfType(types: string): Iterable<EntityId | null> {
    return this.#scan(recordKinds.entity, (record) => {
      // A record that was forgotten has no position.
      const position = this.#second(record);
      return position !== nowhere && isOneOf(types, this.#entities.typeAt(position)) ? this.#first(record) : null;
    });
  }

  /** The `to` of each edge of this list that has its own record. That includes edges that are cached as absent. See `#scan`. */
  endsOfEdges(from: EntityId, type: AssociationType): Iterable<EntityId | null> {
    const code = this.#codeOf(recordKinds.association, type);
    return this.#scan(code, (record) => {
      const to = this.table.toOf(record);
      return this.#first(record) === from && this.table.find(code, from, to) === record ? to : null;
    });
  }

  /** Yields the ids that `idAt` finds in the records with this code. It also yields null now and then, so that the caller can pause. Records may change during a pause. */
  *#scan(code: number, idAt: (record: number) => number | null): Generator<EntityId | null> {
    for (let record = 0, work = 0; record < this.table.end; record++) {
      const hasCode = this.table.codeOf(record) === code;
      const id = hasCode ? idAt(record) : null;
      work += hasCode ? scanWork.withCode : 1;
      if (id === null && work < scanWork.ofStretch) continue;
      work = 0;
      yield id as EntityId | null;
    }
  }

  uniqueAt(record: number): EntityId | null {
    const id = this.#first(record);
    return id === 0 ? null : (id as EntityId);
  }

  associationAt(record: number): Association | null {
    return this.#hasEdges(record) ? (this.#lists.head(this.#ownerOf(record), record, 1)[0] ?? null) : null;
  }

  countAt(record: number): number {
    return this.#second(record);
  }

  isComplete(record: number): boolean {
    return this.has(record, marks.yes);
  }

  lengthAt(record: number): number {
    return this.#lists.length(record);
  }

  /** The newest edges; `length` of them at most. */
  prefixAt(record: number, length: number): ListPrefix {
    const edges = this.#lists.head(this.#ownerOf(record), record, length);
    return { edges, complete: this.isComplete(record) && (edges.length < length || this.lengthAt(record) <= length) };
  }

  endsAt(record: number, length: number, after?: ListPosition): ListEnds | undefined {
    return this.#lists.ends(record, length, this.isComplete(record), after);
  }

  newest<Name extends keyof ListPosition>(
    record: number,
    name: Name,
    after?: ListPosition,
  ): ListPosition[Name] | null | undefined {
    return (
      this.#lists.newest(record, name, after) ?? (after === undefined || this.isComplete(record) ? null : undefined)
    );
  }

  /** An edge of a list, or null if the prefix does not hold it. */
  edgeAt(record: number, to: EntityId): Association | null {
    return this.#lists.edge(this.#ownerOf(record), record, to);
  }

  /** See `EdgeLists.page`. */
  pageAt(record: number, query: PageQuery): ListPrefix | undefined {
    return this.#lists.page(record, query, this.isComplete(record));
  }

  has(record: number, mark: number): boolean {
    return (this.table.marksOf(record) & mark) !== 0;
  }

  mark(record: number, mark: number, on: boolean): void {
    const before = this.table.marksOf(record);
    this.table.setMarks(record, on ? before | mark : before & ~mark);
  }

  /** Adds or replaces a value. Returns -1 if it is an empty, incomplete prefix of a list, which says nothing. Evicts nothing yet. */
  put(key: CacheKey, value: CacheValue): number {
    assert(key.kind === value.kind, `a value of the kind ${value.kind} under a key of the kind ${key.kind}`);
    if (value.kind === 'list' && value.prefix.edges.length === 0 && !value.prefix.complete) return -1;
    const known = this.recordOf(key);
    const isExpendable = value.kind === 'entity' && value.entity !== null && !isPreloaded(value.entity.type);
    const record = known < 0 ? this.#add(key, isExpendable) : known;
    const before = this.bytesOf(record);
    if (known >= 0) this.#release(record);
    this.#hold(record, value);
    this.#resized(record, before);
    return record;
  }

  /** Adds an edge to a cached list at its position, or moves it there if it is not new. See `EdgeLists.put`. */
  putEdge(record: number, association: Association, isNew: boolean): void {
    const before = this.bytesOf(record);
    const complete = this.#lists.put(record, association, { complete: this.isComplete(record), isNew });
    if (!complete) this.mark(record, marks.yes, false);
    this.#resized(record, before);
    this.#dropIfUnknown(record);
  }

  removeEdge(record: number, to: EntityId): void {
    const before = this.bytesOf(record);
    this.#lists.remove(record, to);
    this.#resized(record, before);
    this.#dropIfUnknown(record);
  }

  drop(record: number): void {
    const before = this.bytesOf(record);
    this.table.hide(record);
    this.#forget(record);
    this.mark(record, marks.dead, true);
    this.eviction.died();
    this.#resized(record, before);
  }

  clear(): void {
    this.table.clear();
    this.eviction.clear();
    this.#texts.clear();
    this.#entities.clear();
    this.#lists.clear();
  }

  /** Orders what is cached now: old entities and their lists are evicted before new ones, and unique keys last. It yields between short steps. */
  evictOldestFirst(applied: LogIndex): Iterable<void> {
    const ages = Math.min(applied + 1, agesMax);
    return this.eviction.sort(ages + 1, (record) =>
      kindOf(this.table.codeOf(record)) === recordKinds.unique
        ? ages
        : Math.min(ages, Math.floor((createdIn(this.#first(record) as EntityId) * ages) / (applied + 1))),
    );
  }

  /** Whether the value of a record exists and is of those that are preloaded. */
  holdsGraph(record: number): boolean {
    const second = this.#second(record);
    switch (kindOf(this.table.codeOf(record))) {
      case recordKinds.entity:
        return second !== nowhere && isPreloaded(this.#entities.typeAt(second));
      case recordKinds.unique:
        return this.uniqueAt(record) !== null;
      case recordKinds.count:
        return second > 0;
      default:
        return this.#hasEdges(record);
    }
  }

  /** Adds a record to a page, if it `holdsGraph`. */
  write(record: number, page: PageWriter): void {
    const code = this.table.codeOf(record);
    const second = this.#second(record);
    page.number(code);
    page.number(this.#first(record));
    if (code === recordKinds.entity) return this.#entities.write(second, page);
    page.explain('type', typeNumberOf(code), () => this.#ownerOf(record).type);
    switch (kindOf(code)) {
      case recordKinds.unique:
        return page.text(this.#texts.get(second));
      case recordKinds.association:
        page.number(this.table.toOf(record));
        return this.#lists.write(record, page);
      case recordKinds.count:
        return page.number(second);
      default:
        page.number(Number(this.isComplete(record)));
        return this.#lists.write(record, page);
    }
  }

  /**
   * Returns a function that reads the next record of a page. If that `isWanted`, it replaces the `known` record of its key. Otherwise the
   * function returns -1 as the record. Evicts nothing yet.
   */
  reading(page: PageReader, isWanted: (key: CacheKey, known: number, isComplete: boolean) => boolean) {
    const typeOf = page.codes((name) => name);
    const [nextEntity, nextList] = [this.#entities.reading(page), this.#lists.reading(page)];
    /** `held`: the count, the id of a unique key, the position of an entity, or edges. */
    const add = (key: CacheKey, held: number | PackedEdges, isComplete = false): { key: CacheKey; record: number } => {
      const known = this.recordOf(key);
      if (!isWanted(key, known, isComplete)) {
        if (typeof held !== 'number') this.#lists.discard(held);
        else if (key.kind === 'entity') this.#entities.remove(held);
        return { key, record: -1 };
      }
      if (known >= 0) this.drop(known);
      const record = this.#add(key, false);
      const before = this.bytesOf(record);
      if (typeof held !== 'number') this.#lists.store(record, held);
      else if (key.kind === 'unique') this.table.setFirst(record, held);
      else this.table.setSecond(record, held);
      this.mark(record, marks.yes, isComplete);
      this.#resized(record, before);
      return { key, record };
    };
    return () => {
      const code = page.number();
      const from = page.number() as EntityId;
      if (code === recordKinds.entity) return add({ kind: 'entity', id: from }, nextEntity());
      const type = typeOf(typeNumberOf(code));
      switch (kindOf(code)) {
        case recordKinds.unique:
          return add({ kind: 'unique', type, key: page.text() }, from);
        case recordKinds.association:
          return add({ kind: 'association', from, type, to: page.number() as EntityId }, nextList(type));
        case recordKinds.count:
          return add({ kind: 'count', from, type }, page.number());
        default: {
          const isComplete = page.number() === 1;
          return add({ kind: 'list', from, type, length: 0 }, nextList(type), isComplete);
        }
      }
    };
  }

  /** The key of a record. For a list: with the length that is cached. */
  keyOf(record: number): CacheKey {
    const code = this.table.codeOf(record);
    const first = this.#first(record) as EntityId;
    const second = this.#second(record);
    const type = this.#types[typeNumberOf(code)] ?? '';
    switch (kindOf(code)) {
      case recordKinds.entity:
        return { kind: 'entity', id: first };
      case recordKinds.unique:
        return { kind: 'unique', type, key: this.#texts.get(second) };
      case recordKinds.association:
        return { kind: 'association', from: first, type, to: this.table.toOf(record) as EntityId };
      case recordKinds.count:
        return { kind: 'count', from: first, type };
      default:
        return { kind: 'list', from: first, type, length: this.lengthAt(record) };
    }
  }

  valueAt(record: number, length = Number.MAX_SAFE_INTEGER): CacheValue {
    switch (kindOf(this.table.codeOf(record))) {
      case recordKinds.entity:
        return { kind: 'entity', entity: this.entityAt(record) };
      case recordKinds.unique:
        return { kind: 'unique', id: this.uniqueAt(record) };
      case recordKinds.association:
        return { kind: 'association', association: this.associationAt(record) };
      case recordKinds.count:
        return { kind: 'count', count: this.countAt(record) };
      default:
        return { kind: 'list', prefix: this.prefixAt(record, length) };
    }
  }

  bytesOf(record: number): number {
    if (this.has(record, marks.dead)) return recordBytes;
    const second = this.#second(record);
    switch (kindOf(this.table.codeOf(record))) {
      case recordKinds.entity:
        return recordBytes + (second === nowhere ? 0 : this.#entities.bytes(second));
      case recordKinds.unique:
        return recordBytes + this.#texts.bytes(second);
      case recordKinds.association:
      case recordKinds.list:
        return recordBytes + this.#lists.bytes(record);
      default:
        return recordBytes;
    }
  }

  #add(key: CacheKey, isExpendable: boolean): number {
    const first = key.kind === 'entity' ? key.id : key.kind === 'unique' ? 0 : key.from;
    const second = key.kind === 'unique' ? this.#texts.add(key.key) : key.kind === 'association' ? key.to : nowhere;
    const type = key.kind === 'entity' ? null : key.type;
    if (type !== null && !this.#typeNumbers.has(type))
      this.#typeNumbers.set(interned(type), this.#types.push(interned(type)) - 1);
    const code = type === null ? recordKinds.entity : this.#codeOf(recordKinds[key.kind], type);
    const record = this.table.add(code, first, second);
    this.eviction.added(record, isExpendable);
    return record;
  }

  #hold(record: number, value: CacheValue): void {
    switch (value.kind) {
      case 'entity':
        return this.table.setSecond(record, value.entity === null ? nowhere : this.#entities.add(value.entity));
      case 'unique':
        return this.table.setFirst(record, value.id ?? 0);
      case 'association':
        if (value.association !== null) this.#lists.add(record, [value.association]);
        return;
      case 'count':
        return this.table.setSecond(record, value.count);
      case 'list': {
        const { edges, complete } = value.prefix;
        this.#lists.add(record, edges);
        this.mark(record, marks.yes, complete && this.lengthAt(record) === edges.length);
      }
    }
  }

  /** No record has the code that this returns for an unknown type. */
  #codeOf(kind: number, type: string): number {
    const recent = this.#recentTypes[type.length & recentTypesMask] ?? 0;
    return codeOf(kind, this.#types[recent] === type ? recent : this.#numberOf(type));
  }

  #numberOf(type: string): number {
    const number = this.#typeNumbers.get(type);
    if (number !== undefined) this.#recentTypes[type.length & recentTypesMask] = number;
    return number ?? this.#types.length;
  }

  #resized(record: number, before: number): void {
    const change = this.bytesOf(record) - before;
    if (change !== 0) this.eviction.resized(record, change);
  }

  /** An empty, incomplete prefix says nothing about the list, so it is dropped. */
  #dropIfUnknown(record: number): void {
    if (this.lengthAt(record) === 0 && !this.isComplete(record)) this.drop(record);
  }

  #forget(record: number): void {
    if (kindOf(this.table.codeOf(record)) === recordKinds.unique) this.#texts.remove(this.#second(record));
    else this.#release(record);
    this.#onForgotten(record);
  }

  #release(record: number): void {
    const second = this.#second(record);
    switch (kindOf(this.table.codeOf(record))) {
      case recordKinds.entity:
        if (second !== nowhere) this.#entities.remove(second);
        this.table.setSecond(record, nowhere);
        return;
      case recordKinds.association: {
        const to = this.table.toOf(record);
        this.#lists.drop(record);
        return this.table.setSecond(record, to);
      }
      case recordKinds.list:
        return this.#lists.drop(record);
      default:
    }
  }

  #hasEdges(record: number): boolean {
    return this.table.addressOf(record) !== noAddress;
  }

  #ownerOf(record: number): { readonly from: EntityId; readonly type: AssociationType } {
    const code = this.table.codeOf(record);
    return { from: this.#first(record) as EntityId, type: this.#types[typeNumberOf(code)] ?? '' };
  }

  #first(record: number): number {
    return this.table.firstOf(record);
  }

  #second(record: number): number {
    return this.table.secondOf(record);
  }
}
