import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';
import { ChunkReader, ChunkWriter, type Row } from './row-chunk.ts';
import { RowPage } from './row-page.ts';

export type { Row };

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

/** A chunk, by the number of its page and its number there. */
interface Place {
  readonly nth: number;
  readonly page: RowPage;
  readonly chunk: number;
}

/** `isReplaced`: the chunk was split or removed, so that other chunks now hold rows of its range. */
export type OnChange = (chunk: number, isReplaced: boolean) => void;

/** An answer depends on whole chunks, so they are small. Twice as many must fit into a byte. */
const chunkRowsMax = bound(48, { small: 2 });
/** That of the first chunk. Who reads an empty set depends on it. */
const firstSerial = 0;

/** No method is interrupted while it uses these. A walk has a reader of its own. */
const [reader, neighbour, writer] = [new ChunkReader(), new ChunkReader(), new ChunkWriter()];

/**
 * A sorted set: a B+ tree of pages (`row-page.ts`), chunks (`row-chunk.ts`) and rows. Only the pages are objects, one for some thousand rows.
 * A chunk has the rows from its own position up to that of the next chunk. The first one also has all rows before. No page or chunk is empty.
 */
export class SortedRows {
  readonly #pages: RowPage[] = [];
  #lastSerial = firstSerial;
  #size = 0;
  #bytes = 0;
  #heapBytes = 0;
  /** Grows with each change. A walk would read other bytes after one. */
  #version = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The part of `bytes` that is in the heap. */
  get heapBytes(): number {
    return this.#heapBytes;
  }

  /** Returns whether it is the first row with its key. */
  add(row: Row, onChange?: OnChange): boolean {
    const place = this.#placeOf(row) ?? this.#firstPlace();
    const hasNext = place.page.open(place.chunk, reader).seek(row);
    if (reader.isAtKey && reader.id === row.id) return false;
    const isKnown =
      reader.isAtKey ||
      reader.before.hasKey ||
      (reader.before.rows === 0 && this.#keyBeside(place, -1) === row.key) ||
      (!hasNext && this.#keyBeside(place, 1) === row.key);
    this.#insert(place, row.key, [row.id], onChange);
    return !isKnown;
  }

  /** Adds rows with one key, several times faster than one by one. The ids must ascend. */
  addAll(key: string, ids: readonly number[]): void {
    for (let start = 0, end = 1; start < ids.length; start = end++) {
      const row = { key, id: ids[start] ?? 0 };
      const place = this.#placeOf(row) ?? this.#firstPlace();
      const hasNext = place.page.open(place.chunk, reader).seek(row);
      if (reader.isAtKey && reader.id === row.id) continue;
      const after = hasNext || end === ids.length ? undefined : this.#beside(place, 1);
      const position = after?.page.open(after.chunk, neighbour).position();
      const nextId = reader.isAtKey ? reader.id : position?.key === key ? position.id : Infinity;
      while (end - start < chunkRowsMax && (ids[end] ?? Infinity) < nextId && ids[end] !== ids[end - 1]) end++;
      this.#insert(place, key, ids.slice(start, end));
    }
  }

  delete(row: Row, onChange?: OnChange): void {
    const place = this.#placeOf(row);
    if (!place?.page.open(place.chunk, reader).seek(row) || !reader.isAtKey || reader.id !== row.id) return;
    const { page, chunk } = place;
    const { before, serial, size } = reader;
    this.#account(page, -1);
    if (size === 1) page.removeChunk(chunk);
    else {
      let to = reader.at;
      writer.length = 0;
      if (before.rows + 1 < size) {
        const hasOwnKey = reader.next();
        writer.difference(reader.id - before.id, hasOwnKey || !before.hasKey);
        if (!hasOwnKey && !before.hasKey) writer.key(row.key, reader.shared);
        to = reader.idEnd;
      }
      page.replace(chunk, writer, { from: before.end, to, addedRows: -1 });
    }
    if (page.chunks > 0) this.#account(page, 1);
    else this.#pages.splice(place.nth, 1);
    onChange?.(serial, size === 1);
  }

  /** Searches all rows. */
  keysOf(id: number): readonly string[] {
    const keys: string[] = [];
    for (const page of this.#pages)
      for (let chunk = 0; chunk < page.chunks; chunk++)
        for (let left = page.open(chunk, reader).size; left > 0; left--) {
          reader.next();
          if (reader.id === id) keys.push(reader.key());
        }
    return keys;
  }

  /** The rows must not change meanwhile. `onChunk` gets each chunk in which a change could alter what was yielded so far. */
  *within(range: Range, onChunk?: (chunk: number) => void, { step = 1, keeps }: Walk = {}): Generator<Row, void> {
    const version = this.#version;
    const rows = new RowsOfChunk();
    let place = this.#placeOf(step > 0 ? range.from : range.to);
    if (place === undefined) onChunk?.(firstSerial);
    for (let isFirst = true; place !== undefined; isFirst = false) {
      const next = this.#nextWithin(place, range, step);
      const isLast = next === undefined;
      rows.read(place, (step > 0 ? isFirst : isLast) && range.from, (step > 0 ? isLast : isFirst) && range.to);
      onChunk?.(rows.serial);
      for (let nth = step > 0 ? 0 : rows.size - 1; nth >= 0 && nth < rows.size; nth += step) {
        const isKept = keeps === undefined || keeps(rows.idAt(nth));
        if (isKept === undefined) return;
        if (isKept) yield rows.rowAt(nth);
        assert(this.#version === version, 'the rows of an index do not change during a walk');
      }
      place = next;
    }
  }

  /** The first key that is not before this one. */
  firstKeyFrom(key: string): string | undefined {
    const row = { key, id: -Infinity };
    const place = this.#placeOf(row);
    if (place === undefined) return undefined;
    if (!place.page.open(place.chunk, reader).seek(row)) return this.#keyBeside(place, 1);
    return reader.isAtKey ? key : reader.key();
  }

  count({ from, to }: Range): number {
    const [start, end] = [this.#placeOf(from), this.#placeOf(to)];
    if (start === undefined || end === undefined || compareRows(from, to) >= 0) return 0;
    let count = rowsBefore(end, to) - rowsUpTo(start, from);
    if (start.page === end.page) {
      for (let { chunk } = start; chunk < end.chunk; chunk++) count += start.page.rowsOf(chunk);
      return count;
    }
    count += end.page.rowsBefore(end.chunk) - start.page.rowsBefore(start.chunk);
    if (start.nth === 0 && end.nth === this.#pages.length - 1) return count + this.#size - end.page.rows;
    for (let { nth } = start; nth < end.nth; nth++) count += this.#pages[nth]?.rows ?? 0;
    return count;
  }

  /** Where a row is or would be. Undefined: there are no rows. */
  #placeOf(row: Row): Place | undefined {
    const pages = this.#pages;
    let nth = 0;
    for (let last = pages.length - 1; nth < last;) {
      const middle = (nth + last + 1) >>> 1;
      if (compareRows(pages[middle] ?? row, row) <= 0) nth = middle;
      else last = middle - 1;
    }
    const page = pages[nth];
    return page && { nth, page, chunk: page.chunkOf(row) };
  }

  #firstPlace(): Place {
    const page = new RowPage();
    page.insertChunk(0, writer.chunk(firstSerial, { key: '', id: 0 }, []));
    this.#pages.push(page);
    this.#account(page, 1);
    return { nth: 0, page, chunk: 0 };
  }

  #beside({ nth, page, chunk }: Place, step: 1 | -1): Place | undefined {
    if (chunk + step >= 0 && chunk + step < page.chunks) return { nth, page, chunk: chunk + step };
    const other = nth + step < 0 ? undefined : this.#pages[nth + step];
    return other && { nth: nth + step, page: other, chunk: step > 0 ? 0 : other.chunks - 1 };
  }

  /** The next chunk of a walk, if it can have rows of the range. */
  #nextWithin(place: Place, { from, to }: Range, step: 1 | -1): Place | undefined {
    const next = this.#beside(place, step);
    if (next === undefined) return undefined;
    const { page, chunk } = step > 0 ? next : place;
    return step * page.open(chunk, neighbour).comparePosition(step > 0 ? to : from) < 0 ? next : undefined;
  }

  /** The first key of the next chunk, or the last one of the chunk before. */
  #keyBeside(place: Place, step: 1 | -1): string | undefined {
    const other = this.#beside(place, step);
    if (other === undefined) return undefined;
    other.page.open(other.chunk, neighbour);
    for (let left = step > 0 ? 1 : neighbour.size; left > 0; left--) neighbour.next();
    return neighbour.key();
  }

  /** Inserts where `reader` has sought the first row. At most as many rows as a chunk holds, so that one split is enough. */
  #insert({ nth, page, chunk }: Place, key: string, ids: readonly number[], onChange?: OnChange): void {
    const { before, serial, size, isAtKey } = reader;
    let [lastId, needsKey] = [before.id, !before.hasKey];
    writer.length = 0;
    for (const id of ids) {
      writer.difference(id - lastId, needsKey);
      if (needsKey) writer.key(key, reader.shared);
      lastId = id;
      needsKey = false;
    }
    if (before.rows < size) writer.difference(reader.id - lastId, !isAtKey);
    const to = before.rows < size && !isAtKey ? reader.idEnd : reader.at;
    const isFull = size + ids.length > chunkRowsMax;
    this.#account(page, -1);
    page.replace(chunk, writer, { from: before.end, to, addedRows: ids.length });
    if (isFull) this.#split(page, chunk);
    if (page.isTooLarge) {
      const added = page.split();
      this.#pages.splice(nth + 1, 0, added);
      this.#account(added, 1);
    }
    this.#account(page, 1);
    onChange?.(serial, isFull);
  }

  #split(page: RowPage, chunk: number): void {
    const { size } = page.open(chunk, reader);
    const half = size >>> 1;
    for (let nth = 0; nth < half; nth++) reader.next();
    const from = reader.at;
    const rows: Row[] = [];
    for (let nth = half, key = ''; nth < size; nth++) {
      if (reader.next() || nth === half) key = reader.key();
      rows.push({ key, id: reader.id });
    }
    const [first] = rows;
    assert(first !== undefined, 'a full chunk has rows');
    writer.length = 0;
    page.replace(chunk, writer, { from, addedRows: -rows.length });
    page.insertChunk(chunk + 1, writer.chunk(++this.#lastSerial, first, rows));
  }

  /** A page is subtracted before a change, and added afterwards. */
  #account(page: RowPage, sign: 1 | -1): void {
    this.#size += sign * page.rows;
    this.#bytes += sign * page.bytes;
    this.#heapBytes += sign * page.heapBytes;
    this.#version += 1;
  }
}

/** The rows of a walk in one chunk. A key becomes a string only if its row is wanted. */
class RowsOfChunk {
  size = 0;
  readonly #reader = new ChunkReader();
  readonly #ids: number[] = [];
  readonly #keyOffsets: number[] = [];
  #key = '';
  #keyAt = -1;

  get serial(): number {
    return this.#reader.serial;
  }

  /** The rows between two positions. False: the chunk is not limited at this end. */
  read(place: Place, from: Row | false, to: Row | false): void {
    const own = place.page.open(place.chunk, this.#reader);
    const end = to === false ? own.size : rowsBefore(place, to);
    let [nth, size] = [0, 0];
    if (from !== false) {
      const isWanted = own.seek(from) && !(own.isAtKey && own.id === from.id);
      nth = own.before.rows + 1;
      if (isWanted && nth <= end) this.#keep(size++);
    }
    for (; nth < end; nth++) {
      own.next();
      this.#keep(size++);
    }
    this.size = size;
    this.#keyAt = -1;
  }

  idAt(nth: number): number {
    return this.#ids[nth] ?? 0;
  }

  rowAt(nth: number): Row {
    const keyAt = this.#keyOffsets[nth] ?? 0;
    if (keyAt !== this.#keyAt) this.#key = this.#reader.key((this.#keyAt = keyAt));
    return { key: this.#key, id: this.idAt(nth) };
  }

  #keep(nth: number): void {
    this.#ids[nth] = this.#reader.id;
    this.#keyOffsets[nth] = this.#reader.keyAt;
  }
}

/** In the chunk. */
function rowsBefore({ page, chunk }: Place, row: Row): number {
  page.open(chunk, reader).seek(row);
  return reader.before.rows;
}

function rowsUpTo(place: Place, row: Row): number {
  return rowsBefore(place, row) + Number(reader.isAtKey && reader.id === row.id);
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
