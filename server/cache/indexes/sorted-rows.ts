import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';

/** Rows are sorted by key, then by id. */
export interface Row {
  readonly key: string;
  readonly id: number;
}

/** The rows between two positions. Both are exclusive. */
export interface Range {
  readonly from: Row;
  readonly to: Row;
}

/** How the rows of a range are read. */
export interface Walk {
  /** -1: backwards. */
  readonly step?: 1 | -1;
  /** Whether the row with this id is yielded, which takes several times longer than passing over it. Undefined ends the walk. */
  readonly keeps?: ((id: number) => boolean | undefined) | undefined;
}

/** A chunk has the rows from its own position up to that of the next chunk. The first one also has all rows before. */
interface Chunk extends Row {
  readonly serial: number;
  keys: string[];
  ids: number[];
  previous: Chunk | null;
  next: Chunk | null;
}

/** Chunks that follow each other. It has the position of the first one. */
interface Branch {
  key: string;
  id: number;
  readonly chunks: Chunk[];
}

/** Where a row is or would be. */
interface Place {
  readonly branch: Branch;
  readonly chunk: Chunk;
  readonly offset: number;
}

/** `isReplaced`: the chunk was split or removed, so that other chunks now hold rows of its range. */
export type OnChange = (chunk: number, isReplaced: boolean) => void;

/** An answer depends on whole chunks, so they are small. */
const chunkRowsMax = bound(48, { small: 2 });
/** A new chunk moves those after it in its array. With one array for all, building an index would take quadratic time. */
const branchChunksMax = bound(128, { small: 2 });
/** With the spare capacity of arrays that grow. */
const bytesOf = { row: 22, chunk: 236, string: 24 };

/** A sorted set: a B+ tree of three levels. Neighbours with equal keys share one string, so most rows are no object for the garbage collector. */
export class SortedRows {
  readonly #branches: Branch[];
  #chunkCount = 1;
  #lastSerial = 0;
  #size = 0;
  #keyBytes = 0;
  /** A build adds neighbouring rows one after the other, which then need no search from the root. Null after a chunk was split or removed. */
  #lastAdded: Place | null = null;

  constructor() {
    const first = { key: '', id: -Infinity, serial: 0, keys: [], ids: [], previous: null, next: null };
    this.#branches = [branchOf([first])];
  }

  get size(): number {
    return this.#size;
  }

  /** An estimate. */
  get bytes(): number {
    return this.#size * bytesOf.row + this.#chunkCount * bytesOf.chunk + this.#keyBytes;
  }

  /** Returns whether it is the first row with its key. */
  add(row: Row, onChange?: OnChange): boolean {
    const place = this.#placeToAdd(row);
    const isFirst = !isBesideKey(place, row.key);
    if (!isAt(place.chunk, place.offset, row)) this.#insert(place, row.key, [row.id], onChange);
    return isFirst;
  }

  /** Adds rows with one key, several times faster than one by one. The ids must ascend. */
  addAll(key: string, ids: readonly number[]): void {
    for (let start = 0, end = 1; start < ids.length; start = end++) {
      const row = { key, id: ids[start] ?? 0 };
      const place = this.#placeToAdd(row);
      const { chunk, offset } = place;
      if (isAt(chunk, offset, row)) continue;
      const next = offset < chunk.ids.length ? rowAt(chunk, offset) : chunk.next;
      const nextId = next?.key === key ? next.id : Infinity;
      while (end - start < chunkRowsMax && (ids[end] ?? Infinity) < nextId && ids[end] !== ids[end - 1]) end++;
      this.#insert(place, key, ids.slice(start, end));
    }
  }

  #placeToAdd(row: Row): Place {
    const last = this.#lastAdded;
    return last !== null && isInChunk(row, last.chunk) ? placeIn(last.branch, last.chunk, row) : this.#seek(row);
  }

  /** At most as many rows as a chunk holds, so that one split is enough. */
  #insert(place: Place, key: string, ids: readonly number[], onChange?: OnChange): void {
    const { branch, chunk, offset } = place;
    const shared = sharedKey(chunk, offset, key);
    if (shared === undefined) this.#keyBytes += keyBytes(key);
    chunk.keys.splice(offset, 0, ...ids.map(() => shared ?? key));
    chunk.ids.splice(offset, 0, ...ids);
    this.#size += ids.length;
    const isFull = chunk.ids.length > chunkRowsMax;
    this.#lastAdded = isFull ? null : place;
    if (isFull) this.#split(chunk, branch);
    onChange?.(chunk.serial, isFull);
  }

  delete(row: Row, onChange?: OnChange): void {
    const { branch, chunk, offset } = this.#seek(row);
    if (!isAt(chunk, offset, row)) return;
    chunk.keys.splice(offset, 1);
    chunk.ids.splice(offset, 1);
    this.#size -= 1;
    if (sharedKey(chunk, offset, row.key) === undefined) this.#keyBytes -= keyBytes(row.key);
    const isRemoved = chunk.ids.length === 0 && this.#chunkCount > 1;
    if (isRemoved) this.#remove(chunk, branch);
    onChange?.(chunk.serial, isRemoved);
  }

  /** Searches all rows. */
  keysOf(id: number): readonly string[] {
    return this.#branches
      .flatMap(({ chunks }) => chunks)
      .flatMap(({ keys, ids }) => (ids.includes(id) ? keys.filter((_, at) => ids[at] === id) : []));
  }

  /** The rows must not change meanwhile. `onChunk` gets each chunk in which a change could alter what was yielded so far. */
  *within(range: Range, onChunk?: (chunk: number) => void, { step = 1, keeps }: Walk = {}): Generator<Row, void> {
    const [start, end] = step > 0 ? [range.from, range.to] : [range.to, range.from];
    let { chunk, offset } = this.#seek(start);
    if (step < 0 || isAt(chunk, offset, start)) offset += step;
    for (;;) {
      onChunk?.(chunk.serial);
      const mayEndHere = step < 0 || chunk.next === null || compareRows(chunk.next, end) > 0;
      for (; offset >= 0 && offset < chunk.ids.length; offset += step) {
        if (mayEndHere && step * compareRows(rowAt(chunk, offset), end) >= 0) return;
        const isKept = keeps === undefined || keeps(chunk.ids[offset] ?? 0);
        if (isKept === undefined) return;
        if (isKept) yield rowAt(chunk, offset);
      }
      const next = step > 0 ? chunk.next : chunk.previous;
      if (next === null) return;
      chunk = next;
      offset = step > 0 ? 0 : chunk.ids.length - 1;
    }
  }

  /** The first key that is not before this one. */
  firstKeyFrom(key: string): string | undefined {
    const { chunk, offset } = this.#seek({ key, id: -Infinity });
    return offset < chunk.keys.length ? chunk.keys[offset] : chunk.next?.keys[0];
  }

  count({ from, to }: Range): number {
    if (compareRows(from, to) >= 0) return 0;
    const [start, end] = [this.#seek(from), this.#seek(to)];
    let count = end.offset - start.offset - Number(isAt(start.chunk, start.offset, from));
    if (start.chunk.previous === null && end.chunk.next === null) return count + this.#size - end.chunk.ids.length;
    for (let { chunk } = start; chunk !== end.chunk && chunk.next !== null; chunk = chunk.next)
      count += chunk.ids.length;
    return count;
  }

  #seek(row: Row): Place {
    const branch = holderOf(row, this.#branches);
    return placeIn(branch, holderOf(row, branch.chunks), row);
  }

  #split(chunk: Chunk, branch: Branch): void {
    const { keys, ids, next } = chunk;
    const half = ids.length >>> 1;
    const { key, id } = rowAt(chunk, half);
    // A key is counted once in each chunk that has it.
    if (keys[half - 1] === key) this.#keyBytes += keyBytes(key);
    chunk.keys = keys.slice(0, half);
    chunk.ids = ids.slice(0, half);
    const serial = ++this.#lastSerial;
    const added = { key, id, serial, keys: keys.slice(half), ids: ids.slice(half), previous: chunk, next };
    chunk.next = added;
    if (next !== null) next.previous = added;
    this.#chunkCount += 1;
    const { chunks } = branch;
    chunks.splice(chunks.indexOf(chunk) + 1, 0, added);
    if (chunks.length > branchChunksMax)
      this.#branches.splice(this.#branches.indexOf(branch) + 1, 0, branchOf(chunks.splice(chunks.length >>> 1)));
  }

  #remove(chunk: Chunk, branch: Branch): void {
    const { previous, next } = chunk;
    if (previous !== null) previous.next = next;
    if (next !== null) next.previous = previous;
    this.#chunkCount -= 1;
    this.#lastAdded = null;
    const { chunks } = branch;
    chunks.splice(chunks.indexOf(chunk), 1);
    if (chunks.length > 0) Object.assign(branch, branchOf(chunks));
    else this.#branches.splice(this.#branches.indexOf(branch), 1);
  }
}

function isInChunk(row: Row, chunk: Chunk): boolean {
  return compareRows(chunk, row) <= 0 && (chunk.next === null || compareRows(row, chunk.next) < 0);
}

function placeIn(branch: Branch, chunk: Chunk, row: Row): Place {
  let offset = 0;
  for (let end = chunk.ids.length; offset < end;) {
    const middle = (offset + end) >>> 1;
    if (compareRows(rowAt(chunk, middle), row) < 0) offset = middle + 1;
    else end = middle;
  }
  return { branch, chunk, offset };
}

function branchOf(chunks: Chunk[]): Branch {
  const [first] = chunks;
  assert(first !== undefined, 'no branch is empty');
  return { key: first.key, id: first.id, chunks };
}

/** The last branch or chunk whose position is not after the row, or the first one. */
function holderOf<Holder extends Row>(row: Row, holders: readonly Holder[]): Holder {
  let nth = 0;
  for (let last = holders.length - 1; nth < last;) {
    const middle = (nth + last + 1) >>> 1;
    if (compareRows(holders[middle] ?? row, row) <= 0) nth = middle;
    else last = middle - 1;
  }
  const holder = holders[nth];
  assert(holder !== undefined, 'no level of the tree is empty');
  return holder;
}

export function compareRows(left: Row, right: Row): number {
  if (left.key !== right.key) return left.key < right.key ? -1 : 1;
  return left.id === right.id ? 0 : left.id - right.id;
}

export function isWithin({ from, to }: Range, row: Row): boolean {
  return compareRows(from, row) < 0 && compareRows(row, to) < 0;
}

/** The part of a range that is also within these bounds. */
export function narrowed(range: Range, { from = range.from, to = range.to }: Partial<Range>): Range {
  return {
    from: compareRows(from, range.from) > 0 ? from : range.from,
    to: compareRows(to, range.to) < 0 ? to : range.to,
  };
}

export function rangeOfKey(key: string): Range {
  return { from: { key, id: -Infinity }, to: { key, id: Infinity } };
}

/** The rows of several sorted sources in one order, each once. It takes a row from a source only when it needs it. */
export function* merged(sources: readonly Iterator<Row, unknown>[]): Generator<Row, void> {
  /** The next row of each source. The first in the order is the last here. */
  const heads: { readonly row: Row; readonly source: Iterator<Row, unknown> }[] = [];
  const advance = (source: Iterator<Row, unknown>): void => {
    const next = source.next();
    if (next.done === true) return;
    const row = next.value;
    let low = 0;
    for (let high = heads.length; low < high;) {
      const middle = (low + high) >>> 1;
      if (compareRows(heads[middle]?.row ?? row, row) > 0) low = middle + 1;
      else high = middle;
    }
    heads.splice(low, 0, { row, source });
  };
  sources.forEach(advance);
  let last: Row | undefined;
  for (let head = heads.pop(); head !== undefined; head = heads.pop()) {
    if (last?.id !== head.row.id) yield head.row;
    last = head.row;
    advance(head.source);
  }
}

function rowAt(chunk: Chunk, offset: number): Row {
  return { key: chunk.keys[offset] ?? chunk.key, id: chunk.ids[offset] ?? 0 };
}

function isAt({ keys, ids }: Chunk, offset: number, row: Row): boolean {
  return offset < ids.length && ids[offset] === row.id && keys[offset] === row.key;
}

/** Whether a row before or after the place has this key, also in another chunk. */
function isBesideKey({ chunk, offset }: Place, key: string): boolean {
  const before = offset > 0 ? chunk.keys[offset - 1] : chunk.previous?.keys.at(-1);
  return before === key || (offset < chunk.keys.length ? chunk.keys[offset] : chunk.next?.keys[0]) === key;
}

/** The equal key of a row beside this gap. */
function sharedKey({ keys }: Chunk, offset: number, key: string): string | undefined {
  if (offset > 0 && keys[offset - 1] === key) return keys[offset - 1];
  return offset < keys.length && keys[offset] === key ? keys[offset] : undefined;
}

function keyBytes(key: string): number {
  return bytesOf.string + key.length;
}
