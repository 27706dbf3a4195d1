import { bound } from '#server/graph/bound.ts';
import { ChunkReader, type ChunkWriter, type Row } from './row-chunk.ts';

/** A change moves half of a page on average. Smaller pages would be more objects in the heap. */
const pageBytesMax = bound(16_384, { small: 64 });
/** What a new buffer has beyond its content. Without any, nearly each change moves the page to another buffer. */
const spare = { share: bound(1 / 8, { small: 0 }), bytes: bound(128, { small: 0 }) };
/** The page, its buffer with two views, and the string of its key without the characters. */
const objectBytes = 420;
const offsetBytes = Int32Array.BYTES_PER_ELEMENT;

const reader = new ChunkReader();

/**
 * Chunks that follow each other, in one buffer outside the heap. They lie at its beginning without gaps, and their offsets at its end, backwards.
 * Nothing else refers to the buffer, so the garbage collector frees it with the page. A page has the position of its first chunk.
 */
export class RowPage implements Row {
  key = '';
  id = 0;
  chunks = 0;
  rows = 0;
  #bytes: Uint8Array;
  /** The whole buffer too. It has one more offset than there are chunks. */
  #offsets: Int32Array;

  constructor(contentBytes = 0) {
    this.#bytes = bufferFor(contentBytes + offsetBytes);
    this.#offsets = new Int32Array(this.#bytes.buffer);
  }

  get bytes(): number {
    return this.heapBytes + this.#bytes.length;
  }

  get heapBytes(): number {
    return objectBytes + this.key.length;
  }

  get isTooLarge(): boolean {
    return this.chunks > 1 && this.#startOf(this.chunks) > pageBytesMax;
  }

  /** The reader is valid until the page changes. */
  open(chunk: number, into: ChunkReader): ChunkReader {
    return into.open(this.#bytes, this.#startOf(chunk));
  }

  /** The last chunk whose position is not after the row, or the first one. */
  chunkOf(row: Row): number {
    let nth = 0;
    for (let last = this.chunks - 1; nth < last;) {
      const middle = (nth + last + 1) >>> 1;
      if (this.open(middle, reader).comparePosition(row) <= 0) nth = middle;
      else last = middle - 1;
    }
    return nth;
  }

  rowsOf(chunk: number): number {
    return this.#bytes[this.#startOf(chunk)] ?? 0;
  }

  rowsBefore(chunk: number): number {
    let rows = 0;
    for (let nth = 0; nth < chunk; nth++) rows += this.rowsOf(nth);
    return rows;
  }

  /** Replaces the bytes between two offsets of a chunk. Without `to`, up to its end. */
  replace(chunk: number, written: Written, change: { from: number; to?: number; addedRows: number }): void {
    const { from, to = this.#startOf(chunk + 1), addedRows } = change;
    this.#splice(chunk, from, to, written);
    this.#bytes[this.#startOf(chunk)] = this.rowsOf(chunk) + addedRows;
    this.rows += addedRows;
  }

  /** It becomes the chunk with this number. */
  insertChunk(chunk: number, written: Written): void {
    this.#fit(written.length + offsetBytes);
    const last = this.#offsets.length - 1;
    this.#offsets.copyWithin(last - this.chunks - 1, last - this.chunks, last - chunk + 1);
    this.chunks += 1;
    this.#splice(chunk, this.#startOf(chunk), this.#startOf(chunk), written);
    this.rows += this.rowsOf(chunk);
    if (chunk === 0) this.#takePosition();
  }

  removeChunk(chunk: number): void {
    this.rows -= this.rowsOf(chunk);
    this.#splice(chunk, this.#startOf(chunk), this.#startOf(chunk + 1), { bytes: this.#bytes, length: 0 });
    const last = this.#offsets.length - 1;
    this.#offsets.copyWithin(last - this.chunks + 1, last - this.chunks, last - chunk);
    this.chunks -= 1;
    if (chunk === 0 && this.chunks > 0) this.#takePosition();
  }

  /** Moves the second half of the chunks to a new page. */
  split(): RowPage {
    const half = this.chunks >>> 1;
    const [from, to] = [this.#startOf(half), this.#startOf(this.chunks)];
    const page = new RowPage(to - from + offsetBytes * (this.chunks - half));
    page.#bytes.set(this.#bytes.subarray(from, to));
    page.chunks = this.chunks - half;
    for (let nth = 0; nth <= page.chunks; nth++)
      page.#offsets[page.#offsets.length - 1 - nth] = this.#startOf(half + nth) - from;
    page.rows = page.rowsBefore(page.chunks);
    page.#takePosition();
    this.chunks = half;
    this.rows -= page.rows;
    this.#move(this.#usedBytes);
    return page;
  }

  get #usedBytes(): number {
    return this.#startOf(this.chunks) + offsetBytes * (this.chunks + 1);
  }

  #startOf(chunk: number): number {
    return this.#offsets[this.#offsets.length - 1 - chunk] ?? 0;
  }

  #takePosition(): void {
    ({ key: this.key, id: this.id } = this.open(0, reader).position());
  }

  #splice(chunk: number, from: number, to: number, { bytes: added, length }: Written): void {
    const growth = length - (to - from);
    this.#fit(growth);
    const [bytes, offsets] = [this.#bytes, this.#offsets];
    if (growth !== 0) bytes.copyWithin(to + growth, to, this.#startOf(this.chunks));
    for (let nth = 0; nth < length; nth++) bytes[from + nth] = added[nth] ?? 0;
    for (let at = offsets.length - 1 - this.chunks, end = offsets.length - 1 - chunk; at < end; at++)
      offsets[at] = (offsets[at] ?? 0) + growth;
    if (growth < 0 && 2 * (this.#usedBytes + spare.bytes) < bytes.length) this.#move(this.#usedBytes);
  }

  #fit(growth: number): void {
    if (this.#usedBytes + growth > this.#bytes.length) this.#move(this.#usedBytes + growth);
  }

  /** To a buffer for this many bytes. */
  #move(contentBytes: number): void {
    const bytes = bufferFor(contentBytes);
    const offsets = new Int32Array(bytes.buffer);
    bytes.set(this.#bytes.subarray(0, this.#startOf(this.chunks)));
    for (let nth = 0; nth <= this.chunks; nth++) offsets[offsets.length - 1 - nth] = this.#startOf(nth);
    this.#bytes = bytes;
    this.#offsets = offsets;
  }
}

type Written = Pick<ChunkWriter, 'bytes' | 'length'>;

function bufferFor(contentBytes: number): Uint8Array {
  const bytes = contentBytes * (1 + spare.share) + spare.bytes;
  return new Uint8Array(offsetBytes * Math.ceil(bytes / offsetBytes));
}
