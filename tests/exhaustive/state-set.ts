/**
 * The set of visited states, with 8 bytes for each: a 64-bit hash in a table with open addressing. The chance that two
 * states share a hash is n² / 2^65 (3 in a million for ten million states). The second one would then be skipped.
 */
export class StateSet {
  readonly #mask: number;
  readonly #low: Uint32Array;
  readonly #high: Uint32Array;
  #size = 0;

  /** Creates a table that is at most half full. */
  constructor(statesMax: number) {
    const slots = 2 ** Math.ceil(Math.log2(2 * statesMax + 2));
    this.#mask = slots - 1;
    this.#low = new Uint32Array(slots);
    this.#high = new Uint32Array(slots);
  }

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#low.byteLength + this.#high.byteLength;
  }

  /** Returns false if the state is already in the set. */
  add(numbers: Int32Array, length: number): boolean {
    let low = 0x9e3779b9;
    let high = 0x85ebca6b;
    for (let index = 0; index < length; index++) {
      const number = numbers[index] ?? 0;
      low = Math.imul(low ^ mixed(number), 0x01000193) + 0x27d4eb2f;
      low = (low << 13) | (low >>> 19);
      high = Math.imul(high + mixed(number ^ 0x5bd1e995), 0x2c1b3c6d);
      high ^= high >>> 15;
    }
    // A hash must not be 0, which marks an empty slot.
    low = (mixed(low ^ length) | 1) >>> 0;
    high = mixed(high + length) >>> 0;
    let slot = high & this.#mask;
    while (this.#low[slot] !== 0) {
      if (this.#low[slot] === low && this.#high[slot] === high) return false;
      slot = (slot + 1) & this.#mask;
    }
    this.#low[slot] = low;
    this.#high[slot] = high;
    this.#size++;
    return true;
  }
}

function mixed(number: number): number {
  let value = Math.imul(number ^ (number >>> 16), 0x7feb352d);
  value = Math.imul(value ^ (value >>> 15), 0x846ca68b);
  return value ^ (value >>> 16);
}
