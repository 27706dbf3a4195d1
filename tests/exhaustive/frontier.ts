const chunkNumbers = 1 << 20;

/** A queue of number lists, stored in chunks without one object per list. A chunk is freed once it is read. */
export class Frontier {
  readonly #chunks: Int32Array[] = [];
  #writeOffset = chunkNumbers;
  #readOffset = 0;
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#chunks.length * chunkNumbers * Int32Array.BYTES_PER_ELEMENT;
  }

  push(numbers: Int32Array, length: number): void {
    if (this.#writeOffset + length + 1 > chunkNumbers) {
      // A length of 0 ends a chunk. The next list begins in the next chunk.
      this.#chunks.push(new Int32Array(chunkNumbers));
      this.#writeOffset = 0;
    }
    const chunk = this.#chunks.at(-1);
    if (chunk === undefined) throw new Error('a frontier without a chunk');
    chunk[this.#writeOffset] = length;
    for (let position = 0; position < length; position++)
      chunk[this.#writeOffset + 1 + position] = numbers[position] ?? 0;
    this.#writeOffset += length + 1;
    this.#size++;
  }

  /** Reads the next list into `numbers` and returns its length, or 0 if the queue is empty. */
  shift(numbers: Int32Array): number {
    if (this.#size === 0) return 0;
    let chunk = this.#chunks[0];
    if (chunk === undefined) throw new Error('a frontier without a chunk');
    if (this.#readOffset >= chunkNumbers || chunk[this.#readOffset] === 0) {
      this.#chunks.shift();
      this.#readOffset = 0;
      chunk = this.#chunks[0];
      if (chunk === undefined) throw new Error('a frontier without a chunk');
    }
    const length = chunk[this.#readOffset] ?? 0;
    for (let position = 0; position < length; position++)
      numbers[position] = chunk[this.#readOffset + 1 + position] ?? 0;
    this.#readOffset += length + 1;
    this.#size--;
    return length;
  }
}
