import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { hashOfName, hashOfText, mix } from '#server/graph/mix.ts';

/** A key sets three bits in each of two neighbouring words, so a look-up reads one cache line of the processor. */
const wordsPerBlock = 2;
/** With this many bits for each key, one of ten look-ups is a false positive. */
const bitsPerKeyMin = 5;

/** A blocked Bloom filter of keys. It never forgets a key, and may claim to hold one that it was not given. */
export class KeyFilter {
  readonly #words: Int32Array;
  readonly #blocks: number;
  #size = 0;

  constructor(bytes: number) {
    this.#blocks = Math.max(1, Math.floor(bytes / (wordsPerBlock * Int32Array.BYTES_PER_ELEMENT)));
    this.#words = new Int32Array(this.#blocks * wordsPerBlock);
  }

  get bytes(): number {
    return this.#words.byteLength;
  }

  /** Whether further keys would make false positives frequent. It still takes them. */
  get isFull(): boolean {
    return this.#size * bitsPerKeyMin >= this.bytes * 8;
  }

  add(hash: number): void {
    if (this.mayHold(hash)) return;
    const [words, at, bits] = [this.#words, this.#blockOf(hash), mix(hash)];
    words[at] = (words[at] ?? 0) | threeBits(bits);
    words[at + 1] = (words[at + 1] ?? 0) | threeBits(bits >>> 15);
    this.#size += 1;
  }

  mayHold(hash: number): boolean {
    const at = this.#blockOf(hash);
    const bits = mix(hash);
    const lacking =
      (threeBits(bits) & ~(this.#words[at] ?? 0)) | (threeBits(bits >>> 15) & ~(this.#words[at + 1] ?? 0));
    return lacking === 0;
  }

  #blockOf(hash: number): number {
    return Math.floor(((hash >>> 0) / 2 ** 32) * this.#blocks) * wordsPerBlock;
  }
}

export function hashOfEntity(id: EntityId): number {
  return mix(mix(id / 2 ** 32) ^ id);
}

export function hashOfList(from: EntityId, type: AssociationType): number {
  return mix(hashOfEntity(from) ^ hashOfName(type));
}

export function hashOfUniqueKey(type: EntityType, key: string): number {
  return mix(hashOfText(key) ^ hashOfName(type));
}

function threeBits(bits: number): number {
  return (1 << bits) | (1 << (bits >>> 5)) | (1 << (bits >>> 10));
}
