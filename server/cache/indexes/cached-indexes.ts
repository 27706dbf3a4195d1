import { bound } from '#server/graph/bound.ts';
import type { Dependency, OnDependency } from '#server/graph/dependencies.ts';
import type { AssociationType, EntityId, EntityType, LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedList } from '#server/graph/query/indexed-query.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import type { Cell } from './column-table.ts';
import { edgesShape, positionOfColumn } from './index-shapes.ts';
import { Memberships } from './memberships.ts';
import { listName, OrderedIndex, type IndexDefinition } from './ordered-index.ts';
import { postingBytesMax } from './posting-lists.ts';

/** Of one type, or of one list. Each makes every change of its entities a few microseconds more expensive. */
const indexesMax = bound(24, { small: 3 });
/** One index may take this share of the memory of all. */
const largestShare = 3 / 4;
/** A query of the database costs about as much as building this many rows. */
const rowsPerMiss = 200;
/** An index that was too large is tried again this many times later than another one. */
const tooLargeFactor = 100;
const costsMax = 10_000;
/**
 * A table or an index of a list is dropped if it grows beyond this, which is twice the largest that is built. Growing its Maps, and dropping it, take a
 * time that depends on its size.
 */
const heldEntitiesMax = 2 * Math.max(thresholds.tableRows, thresholds.listRows);

const none: readonly OrderedIndex[] = [];
const noTypes: ReadonlySet<EntityType> = new Set();

/** The indexes that a node holds, bounded in bytes, and in the bytes that are in the heap. It decides which ones are built and evicted. `index-changes.ts` keeps them true. */
export class CachedIndexes {
  readonly #allowedBytes: () => number;
  readonly #heapBytesMax: number;
  /** In the order in which eviction looks at them. */
  readonly #byName = new Map<string, OrderedIndex>();
  readonly #held = new Set<OrderedIndex>();
  /** By the name of their type or their list. */
  readonly #byOwner = new Map<string, readonly OrderedIndex[]>();
  #members = new Memberships<OrderedIndex>();
  /** For indexes that are not held: how many of their rows misses have not paid for yet. */
  readonly #costs = new Map<string, number>();
  readonly #dropped = new Set<Dependency>();
  /** For each association in an `IndexShape.followed`, the types of those shapes. */
  readonly #followers = new Map<AssociationType, Set<EntityType>>();
  #lastSerial = 0;
  /** The sums of `OrderedIndex.counted`. */
  #rowBytes = 0;
  #rowHeapBytes = 0;

  constructor(allowedBytes: () => number, heapBytesMax = Infinity) {
    this.#heapBytesMax = heapBytesMax;
    this.#allowedBytes = allowedBytes;
  }

  get size(): number {
    return this.#byName.size;
  }

  get bytes(): number {
    return this.size === 0 ? 0 : this.#rowBytes + this.#members.bytes;
  }

  /** The part of `bytes` that is in the heap. */
  get heapBytes(): number {
    return this.size === 0 ? 0 : this.#rowHeapBytes + this.#members.heapBytes;
  }

  /** Of the bound that is nearer. Above 1, indexes are evicted. */
  get filledShare(): number {
    return this.size === 0 ? 0 : Math.max(this.bytes / this.#bytesMax, this.heapBytes / this.#heapBytesMax);
  }

  get #bytesMax(): number {
    return this.#allowedBytes();
  }

  /** The index with this definition. Undefined if it is not held, is not built yet, or lacks a column. */
  find(definition: IndexDefinition): OrderedIndex | undefined {
    const index = this.named(definition);
    if (index === undefined) return undefined;
    index.isUsed = true;
    const [wanted, held] = [definition.shape, index.definition.shape];
    const isNarrower = wanted !== held && wanted.table?.columns.some((each) => positionOfColumn(held, each) < 0);
    return index.trueSince === null || isNarrower === true ? undefined : index;
  }

  /** The index with this name, also while it is being built. */
  named({ name }: Pick<IndexDefinition, 'name'>): OrderedIndex | undefined {
    return this.#byName.get(name);
  }

  all(): Iterable<OrderedIndex> {
    return this.#held;
  }

  holds(index: OrderedIndex): boolean {
    return this.#held.has(index);
  }

  ofType(type: EntityType): readonly OrderedIndex[] {
    return this.#byOwner.get(type) ?? none;
  }

  ofList(list: IndexedList): readonly OrderedIndex[] {
    return this.#byOwner.get(listName(list)) ?? none;
  }

  /** The indexes of the lists that an entity is in. */
  listing(id: EntityId): Iterable<OrderedIndex> {
    return this.#members.of(id);
  }

  /** The indexes that change with these associations of an entity. */
  following(from: EntityId, type: AssociationType): readonly OrderedIndex[] {
    const types = this.#followers.get(type) ?? noTypes;
    if (types.size === 0) return none;
    const all = [...this.listing(from), ...types.values().flatMap((each) => this.ofType(each))];
    return all.filter(({ definition }) => definition.shape.followed?.includes(type));
  }

  isListed(index: OrderedIndex, id: EntityId): boolean {
    return this.#members.has(id, index);
  }

  /**
   * Counts a miss of an index, and returns whether to build it now. It is built once its misses have cost as much as building does. So indexes that are
   * seldom read, or that evict each other, at most double the cost. `loadedRows`: how many entities would have to be loaded for it.
   * `missRows`: how many entities this miss reads instead. Default: it asks the database.
   */
  admits({ name }: IndexDefinition, loadedRows: number, missRows = rowsPerMiss): boolean {
    const left = (this.#costs.get(name) ?? loadedRows) - missRows;
    if (left > 0) this.#setCost(name, left);
    else this.#costs.delete(name);
    return left <= 0;
  }

  /** Adds an empty index, which entries change from now on. Give it all other entities with `put`, then call `finish` or `drop`. */
  begin(definition: IndexDefinition): OrderedIndex {
    const [owner, narrower] = [ownerOf(definition), this.named(definition)];
    if (narrower !== undefined) this.drop(narrower, 0);
    const others = this.#byOwner.get(owner) ?? none;
    const evicted = others.length < indexesMax ? undefined : (others.find(({ isUsed }) => !isUsed) ?? others[0]);
    if (evicted !== undefined) {
      for (const other of others) other.isUsed = false;
      this.drop(evicted);
    }
    const index = new OrderedIndex(definition, ++this.#lastSerial);
    this.#byName.set(definition.name, index);
    this.#held.add(index);
    for (const type of definition.shape.followed ?? [])
      this.#followers.set(type, (this.#followers.get(type) ?? new Set<EntityType>()).add(definition.shape.type));
    this.#byOwner.set(owner, [...(this.#byOwner.get(owner) ?? none), index]);
    this.#count(index, index.bytes, index.heapBytes);
    return index;
  }

  /** A build has read the entity, and will `put` its rows. From now on the index of a list notices the entries that change it. */
  expect(index: OrderedIndex, id: EntityId): void {
    if (hasMembers(index.definition) && this.holds(index) && !index.changed.has(id))
      this.#setListed(index, id, true, false);
  }

  /** Adds rows with one key to an index that is being built, except for the entities that an entry has changed since the build began. */
  put(index: OrderedIndex, key: string, ids: readonly EntityId[]): void {
    if (!this.holds(index)) return;
    const unchanged = index.changed.size === 0 ? ids : ids.filter((id) => !index.changed.has(id));
    if (index.rowless.size > 0) for (const id of unchanged) index.rowless.delete(id);
    this.resizing(index, () => index.addAll(key, unchanged));
  }

  /** `last`: for a head that more entities follow, its last one. */
  finish(index: OrderedIndex, applied: LogIndex, last?: EntityId): void {
    if (!this.holds(index)) return;
    if (last !== undefined) {
      const [key] = index.keysOf(last);
      if (key === undefined) return this.drop(index);
      this.resizing(index, () => index.cutAfter(last, key));
    }
    this.resizing(index, () => index.changed.clear());
    index.trueSince = applied;
    this.makeSpace();
  }

  /** Replaces the keys of an entity in an index. */
  change(
    index: OrderedIndex,
    id: EntityId,
    { before, after, isListed }: Record<'before' | 'after', readonly string[]> & { readonly isListed: boolean },
    touch?: OnDependency,
  ): void {
    if (!this.holds(index)) return;
    this.#setListed(index, id, isListed, after.length > 0);
    this.resizing(index, () => index.change(id, before, after, touch));
  }

  /** Replaces the cells of an entity in a table. Null: it has none. */
  setCells(
    index: OrderedIndex,
    id: EntityId,
    { cells, isListed }: { readonly cells: readonly Cell[] | null; readonly isListed: boolean },
    touch?: OnDependency,
  ): void {
    if (!this.holds(index)) return;
    this.#setListed(index, id, isListed, cells !== null);
    this.resizing(index, () => index.setCells(id, cells, touch));
  }

  /** Makes a change and accounts for its bytes, unless the index was dropped. */
  resizing(index: OrderedIndex, change: () => void): void {
    if (!this.holds(index)) return;
    change();
    this.#count(index, index.bytes, index.heapBytes);
    if (this.#isTooLarge(index)) this.drop(index, tooLargeFactor * (index.size + rowsPerMiss));
  }

  /** `cost`: in rows, see `admits`. */
  drop(index: OrderedIndex, cost = index.size): void {
    if (!this.#held.delete(index)) return;
    const { definition } = index;
    const owner = ownerOf(definition);
    const others = (this.#byOwner.get(owner) ?? none).filter((other) => other !== index);
    if (others.length > 0) this.#byOwner.set(owner, others);
    else this.#byOwner.delete(owner);
    this.#byName.delete(definition.name);
    this.#count(index, 0, 0);
    this.#dropped.add(index.dependency);
    this.#setCost(definition.name, cost);
    if (!hasMembers(definition)) return;
    for (const id of [...index.ids(), ...index.rowless]) this.#members.set(id, index, false);
    this.#members.forget();
  }

  /** Evicts by the clock algorithm: an index that was read gets a second chance. */
  makeSpace(): void {
    if (this.filledShare <= 1) return;
    for (const [name, index] of this.#byName) {
      if (this.filledShare <= 1) return;
      if (!index.isUsed) this.drop(index);
      else if (this.#byName.delete(name)) this.#byName.set(name, index);
      index.isUsed = false;
    }
  }

  /** Call it with each entry. Until then, what was read from a dropped index is still true. */
  touchDropped(touch: OnDependency): void {
    if (this.#dropped.size === 0) return;
    for (const dependency of this.#dropped) touch(dependency);
    this.#dropped.clear();
  }

  /** For entries that are not applied. Such entries touch every dependency. */
  clear(): void {
    if (this.size === 0) return;
    for (const map of [this.#byName, this.#held, this.#byOwner, this.#costs]) map.clear();
    this.#members = new Memberships();
    this.#rowBytes = 0;
    this.#rowHeapBytes = 0;
  }

  #count({ counted }: OrderedIndex, bytes: number, heapBytes: number): void {
    this.#rowBytes += bytes - counted.bytes;
    this.#rowHeapBytes += heapBytes - counted.heapBytes;
    counted.bytes = bytes;
    counted.heapBytes = heapBytes;
  }

  #isTooLarge({ counted, definition, size, table, words }: OrderedIndex): boolean {
    if (counted.bytes > this.#bytesMax * largestShare || counted.heapBytes > this.#heapBytesMax * largestShare)
      return true;
    if (words !== null) return words.postingBytes > postingBytesMax;
    return size > heldEntitiesMax && (table !== null || hasMembers(definition));
  }

  #setListed(index: OrderedIndex, id: EntityId, isListed: boolean, hasRows: boolean): void {
    if (!hasMembers(index.definition)) return;
    this.#members.set(id, index, isListed);
    if (isListed && !hasRows) index.rowless.add(id);
    else index.rowless.delete(id);
  }

  #setCost(name: string, rows: number): void {
    if (this.#costs.size >= costsMax) this.#costs.clear();
    this.#costs.set(name, rows);
  }
}

/** Whether the index must be found by each entity of its list, to follow the changes of that entity. */
function hasMembers({ scope, shape }: IndexDefinition): boolean {
  return scope.kind === 'list' && shape !== edgesShape;
}

function ownerOf({ scope, shape }: IndexDefinition): string {
  return scope.kind === 'list' ? listName(scope.list) : shape.type;
}
