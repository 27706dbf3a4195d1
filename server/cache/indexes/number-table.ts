import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';

const pageBits = bound(10, { small: 1 });
const pageRows = 2 ** pageBits;
/** An array and its buffer. */
const pageHeapBytes = 200;

/** Rows of a few numbers each, outside the heap. Rows are only added. They lie in pages, so growing copies at most the first one. */
export class NumberTable {
  readonly #width: number;
  readonly #pages: Float64Array[] = [];
  #size = 0;
  #capacity = 0;

  constructor(width: number) {
    this.#width = width;
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#capacity * this.#width * Float64Array.BYTES_PER_ELEMENT + this.heapBytes;
  }

  get heapBytes(): number {
    return this.#pages.length * pageHeapBytes;
  }

  /** Adds a row of zeros, and returns its number. */
  add(): number {
    if (this.#size === this.#capacity) this.#grow();
    return this.#size++;
  }

  get(row: number, column: number): number {
    return this.#pageOf(row)[(row & (pageRows - 1)) * this.#width + column] ?? 0;
  }

  set(row: number, column: number, value: number): void {
    this.#pageOf(row)[(row & (pageRows - 1)) * this.#width + column] = value;
  }

  #pageOf(row: number): Float64Array {
    const page = this.#pages[row >>> pageBits];
    assert(page !== undefined, 'each row was added');
    return page;
  }

  #grow(): void {
    const rows = Math.min(pageRows, Math.max(1, 2 * this.#capacity));
    const page = new Float64Array(rows * this.#width);
    const isFirst = this.#capacity < pageRows;
    if (isFirst) page.set(this.#pages.pop() ?? []);
    this.#pages.push(page);
    this.#capacity = isFirst ? rows : this.#capacity + rows;
  }
}
