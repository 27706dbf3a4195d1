import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';

const chunkLengths = { min: bound(16, { small: 1 }), max: bound(4_096, { small: 4 }) };
/** Sorting this many records takes about a millisecond. */
const recordsPerStep = bound(32_768, { small: 16 });

/** A first-in, first-out queue of record numbers. It is held in chunks, so that it never has to be copied. */
export class RecordQueue {
  readonly #chunkLength: number;
  #chunks: Int32Array[] = [];
  /** The chunk that was emptied last. */
  #spare: Int32Array | undefined;
  /** Where the first record is in the first chunk. */
  #head = 0;
  size = 0;

  constructor(chunkLength = chunkLengths.max) {
    this.#chunkLength = chunkLength;
  }

  push(record: number): void {
    const place = this.#head + this.size++;
    if (place === this.#chunks.length * this.#chunkLength) {
      this.#chunks.push(this.#spare ?? new Int32Array(this.#chunkLength));
      this.#spare = undefined;
    }
    const chunk = this.#chunks.at(-1);
    assert(chunk !== undefined, 'the queue has a chunk for each of its records');
    chunk[place % this.#chunkLength] = record;
  }

  shift(): number {
    assert(this.size > 0, 'the queue is empty');
    const record = this.at(0);
    this.#head = (this.#head + 1) % this.#chunkLength;
    if (this.#head === 0) this.#spare = this.#chunks.shift();
    this.size -= 1;
    return record;
  }

  /** Counted from the first one. */
  at(nth: number): number {
    const place = this.#head + nth;
    return this.#chunks[(place / this.#chunkLength) | 0]?.[place % this.#chunkLength] ?? 0;
  }

  *[Symbol.iterator](): Generator<number> {
    for (let nth = 0; nth < this.size; nth++) yield this.at(nth);
  }

  clear(): void {
    this.#chunks = [];
    this.#head = 0;
    this.size = 0;
  }
}

/** A queue of records that can be sorted in short steps while it is used. Sorting millions at once would stop the node for seconds. */
export class SortableQueue {
  /** The sorted records by their ranks. They leave before the others. */
  #ranked: (RecordQueue | undefined)[] = [];
  #rankedSize = 0;
  /** No lower rank has records. */
  #lowest = 0;
  readonly #others = new RecordQueue();
  /** How many of the first other records are still to be sorted. */
  #unsorted = 0;

  get size(): number {
    return this.#rankedSize + this.#others.size;
  }

  push(record: number): void {
    this.#others.push(record);
  }

  shift(): number {
    while (this.#rankedSize > 0) {
      const queue = this.#ranked[this.#lowest];
      if (queue !== undefined && queue.size > 0) {
        this.#rankedSize -= 1;
        return queue.shift();
      }
      this.#ranked[this.#lowest++] = undefined;
    }
    if (this.#unsorted > 0) this.#unsorted -= 1;
    return this.#others.shift();
  }

  /** Of the records that are not sorted yet, those with a lower rank will leave first. A rank is a whole number below `ranks`. It yields between its steps. */
  *sort(ranks: number, rankOf: (record: number) => number): Generator<void> {
    // Each rank has a chunk that is partly empty.
    const chunkLength = Math.min(chunkLengths.max, Math.max(chunkLengths.min, Math.floor(this.size / ranks / 4)));
    while (this.#ranked.length < ranks) this.#ranked.push(undefined);
    this.#unsorted = this.#others.size;
    for (let sorted = 1; this.#unsorted > 0; sorted++) {
      const record = this.#others.shift();
      const rank = rankOf(record);
      (this.#ranked[rank] ??= new RecordQueue(chunkLength)).push(record);
      this.#lowest = Math.min(this.#lowest, rank);
      this.#rankedSize += 1;
      this.#unsorted -= 1;
      if (sorted % recordsPerStep === 0) yield;
    }
  }

  /** The record after which this many others were pushed. Undefined: it has left, or has been sorted. */
  beforeLast(others: number): number | undefined {
    return others < this.#others.size ? this.#others.at(this.#others.size - 1 - others) : undefined;
  }

  *[Symbol.iterator](): Generator<number> {
    for (const queue of this.#ranked) yield* queue ?? [];
    yield* this.#others;
  }

  clear(): void {
    this.#ranked = [];
    this.#others.clear();
    this.#rankedSize = this.#lowest = this.#unsorted = 0;
  }
}
