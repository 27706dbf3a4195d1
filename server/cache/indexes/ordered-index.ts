import { dependencyOnRows, type Dependency, type OnDependency } from '#server/graph/dependencies.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { marksOf } from '#server/graph/query/near-words.ts';
import { ColumnTable, type Cell } from './column-table.ts';
import { IdSet } from './id-map.ts';
import type { IndexShape } from './index-shapes.ts';
import { InvertedIndex } from './inverted-index.ts';
import { PublicTotal } from './public-total.ts';
import { firstValues, rangeOfPrefix, sharedPrefix, wordOfKey } from './sort-keys.ts';
import { compareRows, isWithin, SortedRows, type OnChange, type Range, type Row, type Walk } from './sorted-rows.ts';

/** Which entities an index holds. */
export type IndexScope =
  | { readonly kind: 'type' }
  | { readonly kind: 'list'; readonly list: IndexedList; readonly count: number }
  /** The first entities of one group, as the database finds them by this query. */
  | { readonly kind: 'head'; readonly group: string; readonly query: IndexedQuery };

export interface IndexDefinition {
  readonly name: string;
  readonly shape: IndexShape;
  readonly scope: IndexScope;
}

/** Its objects while it is empty, its shape, its name, and the entries by which it is found. */
const indexBytes = 1_700;
/** An entry of `rowless`. */
const rowlessBytes = 40;
const anyChunk = -1;
const wordsChunk = -2;
const totalChunk = -3;
const slotsChunk = -4;
/** That of the first column. Those of the others count down from it. */
const columnChunk = -5;
/** Dropped indexes are remembered until the next entry. They share this many dependencies, which bounds that memory. */
const dropDependencies = 2 ** 16;
/** A row of a word touches each of its beginnings up to this many bytes. */
const beginningBytesMax = 6;

export function defineIndex(shape: IndexShape, scope: IndexScope): IndexDefinition {
  const part = scope.kind === 'list' ? listName(scope.list) : scope.kind === 'head' ? scope.group : '';
  return { name: `${shape.name}, ${scope.kind} ${part}`, shape, scope };
}

export function listName({ from, association }: IndexedList): string {
  return `${from} ${association}`;
}

/**
 * The rows of one index, and the dependencies of its ranges. Who reads a range depends on its group in each chunk that was read. So a change wakes
 * neither the readers of other groups nor those of distant pages. The group of a word is its first byte.
 */
export class OrderedIndex {
  readonly definition: IndexDefinition;
  readonly serial: number;
  /** Touched after the index was dropped, since its ranges are then touched no more. */
  readonly dependency: Dependency;
  /** Change it only within `CachedIndexes.resizing`. */
  readonly words: InvertedIndex | null;
  readonly publicTotal: PublicTotal | null;
  readonly table: ColumnTable | null;
  /** The entities that entries have changed while the index is built. */
  readonly changed = new IdSet();
  /** Listed entities that have no row: they are gone, have another type, or are still to be added by the build. */
  readonly rowless = new Set<EntityId>();
  /** The index is true from this log index on. Null: it is being built. */
  trueSince: LogIndex | null = null;
  /** Whether it was read since eviction last looked at it. */
  isUsed = true;
  /** Its `bytes` and `heapBytes` as `CachedIndexes` has last counted them. */
  readonly counted = { bytes: 0, heapBytes: 0 };
  readonly #rows = new SortedRows();
  /** Whether the keys of its rows are words. */
  readonly #isOfWords: boolean;
  /** It has all rows of this range, and no others. */
  #known: Range;
  #isCut = false;

  constructor(definition: IndexDefinition, serial: number) {
    const { scope, shape } = definition;
    this.words = shape.counted === undefined ? null : new InvertedIndex(shape.counted);
    this.publicTotal = shape.recipe.kind === 'public' ? new PublicTotal() : null;
    this.table = shape.table === undefined ? null : new ColumnTable(shape.table.columns.length);
    this.definition = definition;
    this.serial = serial;
    this.#isOfWords = shape.recipe.kind === 'words';
    this.dependency = dependencyOnRows(serial % dropDependencies, anyChunk, null);
    this.#known = rangeOfPrefix(scope.kind === 'head' ? scope.group : '');
  }

  get size(): number {
    return this.words?.size ?? this.table?.size ?? this.#rows.size;
  }

  get bytes(): number {
    return this.#ownBytes + this.#rows.bytes + this.changed.bytes + ((this.words ?? this.table)?.bytes ?? 0);
  }

  /** The part of `bytes` that is in the heap. */
  get heapBytes(): number {
    return (
      this.#ownBytes + this.#rows.heapBytes + this.changed.heapBytes + ((this.words ?? this.table)?.heapBytes ?? 0)
    );
  }

  get #ownBytes(): number {
    return indexBytes + this.rowless.size * rowlessBytes + (this.publicTotal?.bytes ?? 0);
  }

  /** Touched by every change of `words`. */
  get dependencyOnWords(): Dependency {
    return dependencyOnRows(this.serial, wordsChunk, null);
  }

  /** Touched when a word with this mark (`marksOf`) gets its first row or loses its last one. */
  dependencyOnMark(mark: string): Dependency {
    return dependencyOnRows(this.serial, wordsChunk, mark);
  }

  /** Whether a build must read some long texts before queries can use it. */
  get lacksTexts(): boolean {
    return this.words?.hasUnread === true;
  }

  /** Touched by every entry that changes `publicTotal`. */
  get dependencyOnTotal(): Dependency {
    return dependencyOnRows(this.serial, totalChunk, null);
  }

  /** Touched when a cell of this column of `table` changes. Null: when an entity comes or goes. */
  dependencyOnColumn(nth: number | null): Dependency {
    return dependencyOnRows(this.serial, nth === null ? slotsChunk : columnChunk - nth, null);
  }

  /** Whether it is a head that more entities follow. */
  get isCut(): boolean {
    return this.#isCut;
  }

  covers({ to }: Range): boolean {
    return compareRows(to, this.#known.to) <= 0;
  }

  /** Forgets the rows after that of this entity. */
  cutAfter(id: EntityId, key: string): void {
    const to = { key, id: this.definition.shape.sign * id + 0.5 };
    for (const row of this.#rows.within({ from: to, to: this.#known.to }).toArray()) this.#rows.delete(row);
    this.#known = { from: this.#known.from, to };
    this.#isCut = true;
  }

  /** Searches all rows. */
  keysOf(id: EntityId): readonly string[] {
    return this.#rows.keysOf(this.definition.shape.sign * id);
  }

  ids(): Iterable<EntityId> {
    if (this.table !== null) return this.table.ids;
    const ids: EntityId[] = [];
    this.#rows.within(this.#known, undefined, { keeps: (id) => (ids.push(idOf({ id })), false) }).next();
    return ids;
  }

  /** Replaces the rows of an entity. */
  change(id: EntityId, before: readonly string[], after: readonly string[], touch?: OnDependency): void {
    this.publicTotal?.change(id, after.length > 0);
    if (this.publicTotal !== null) touch?.(this.dependencyOnTotal);
    const signed = this.definition.shape.sign * id;
    const kept = before.length > 0 ? new Set(after) : null;
    for (const key of before) {
      if (kept?.has(key) === true) continue;
      this.#rows.delete({ key, id: signed }, touch && this.#touching(key, touch));
      if (touch && this.#isOfWords && this.firstKeyFrom(key) !== key) this.#touchMarks(key, touch);
    }
    for (const key of after) {
      const row = { key, id: signed };
      const isNewKey = !isWithin(this.#known, row) || this.#rows.add(row, touch && this.#touching(key, touch));
      if (touch && this.#isOfWords && isNewKey) this.#touchMarks(key, touch);
    }
  }

  /** Replaces the cells of an entity in `table`. Null: it has none. */
  setCells(id: EntityId, cells: readonly Cell[] | null, touch?: OnDependency): void {
    this.table?.set(id, cells, touch && ((column) => touch(this.dependencyOnColumn(column))));
  }

  /** Adds rows with one key to an index that is being built. */
  addAll(key: string, ids: readonly EntityId[]): void {
    if (!isWithin(this.#known, { key, id: 0 })) return;
    if (this.publicTotal !== null) for (const id of ids) this.publicTotal.change(id, true);
    const { sign } = this.definition.shape;
    this.#rows.addAll(key, ascending(ids.map((id) => sign * id)));
  }

  /** The range must lie within one group, unless the keys are words. */
  within(range: Range, note: OnDependency, walk?: Walk): Generator<Row, void> {
    const group = this.#groupOf(range.from.key);
    if (this.#isOfWords && sharedPrefix(range) === '') note(this.#dependencyOnAll(''));
    const onChunk = (chunk: number): void => {
      note(dependencyOnRows(this.serial, chunk, group));
      if (group !== null) note(dependencyOnRows(this.serial, chunk, null));
    };
    return this.#rows.within(range, onChunk, walk);
  }

  /** The rows after this one, or all. They must not change meanwhile. */
  rowsAfter(row: Row | null): Iterable<Row> {
    return this.#rows.within({ from: row ?? this.#known.from, to: this.#known.to });
  }

  /** See `SortedRows`. The caller notes `dependencyOnMark` for the words that it looks for. */
  firstKeyFrom(key: string): string | undefined {
    return this.#rows.firstKeyFrom(key);
  }

  /** The range is as for `within`. The count depends on its whole group, or on all words with its beginning. */
  count(range: Range, note: OnDependency): number {
    const prefix = this.#isOfWords ? sharedPrefix(range).slice(0, beginningBytesMax) : this.#groupOf(range.from.key);
    note(this.#dependencyOnAll(prefix ?? ''));
    return this.#rows.count(range);
  }

  /** All rows of a group, or of the words with a beginning. */
  #dependencyOnAll(prefix: string): Dependency {
    return dependencyOnRows(this.serial, anyChunk, prefix);
  }

  /** A word has come or gone, which may change a search for typing errors. */
  #touchMarks(key: string, touch: OnDependency): void {
    for (const mark of marksOf(wordOfKey(key))) touch(this.dependencyOnMark(mark));
  }

  #touching(key: string, touch: OnDependency): OnChange {
    return (chunk, isReplaced) => {
      const group = this.#groupOf(key);
      touch(dependencyOnRows(this.serial, chunk, isReplaced ? null : group));
      if (!this.#isOfWords) return touch(this.#dependencyOnAll(group ?? ''));
      for (let bytes = Math.min(key.length, beginningBytesMax); bytes >= 0; bytes--)
        touch(this.#dependencyOnAll(key.slice(0, bytes)));
    };
  }

  #groupOf(key: string): string | null {
    if (this.#isOfWords) return key.charAt(0);
    const { groupedBy } = this.definition.shape;
    return groupedBy === 0 ? null : firstValues(key, groupedBy);
  }
}

export function idOf({ id }: Pick<Row, 'id'>): EntityId {
  return Math.abs(id) as EntityId;
}

/** A build mostly finds them in this order, or in the reverse. */
function ascending(ids: number[]): readonly number[] {
  if ((ids[0] ?? 0) > (ids.at(-1) ?? 0)) ids.reverse();
  const isSorted = ids.every((id, nth) => nth === 0 || (ids[nth - 1] ?? 0) <= id);
  return isSorted ? ids : ids.sort((left, right) => left - right);
}
