import type { TimeMs } from '#server/graph/identifiers.ts';
import { hashOfText, mix } from '#server/graph/mix.ts';

/** With four of its 16 bits set for each key, 0.24 % of the keys that a full generation does not hold look as if it did. */
const bitsPerKey = 16;
const bitsSetPerKey = 4;

interface Generation {
  readonly bits: Uint32Array;
  keys: number;
  /** Log time of the entry that it began with: every key of an entry dated later is in it, or in a later generation. */
  readonly beganAt: TimeMs;
}

/**
 * The idempotency keys that the log recorded lately, in two Bloom filters that are used alternately. The tail in memory also knows the outcome of
 * each key, but it is short when mutations come fast. These filters only tell that a key was not used, for many more mutations in less
 * memory. A key that was never used may look as if it had been; the opposite never happens.
 */
export class RecentKeys {
  readonly #generationKeysMax: number;
  #generation: Generation | null = null;
  #previous: Generation | null = null;
  /** The keys that the database had from before the first generation. */
  #older: Generation | null = null;
  /** Whether the keys from before the first generation are known. `lost`: a generation was dropped since, so they do not help any more. */
  #before: 'unknown' | 'known' | 'lost';

  /**
   * Remembers at most `keysMax` keys. Once it has seen that many, it remembers at least half of them. Each key takes two bytes. `seesAll`: every
   * key is added, from the first entry of the log on.
   */
  constructor(keysMax: number, { seesAll }: { readonly seesAll: boolean }) {
    this.#generationKeysMax = Math.ceil(keysMax / 2);
    this.#before = seesAll ? 'known' : 'unknown';
  }

  /** Every key that the log or the database has was added here, and none is forgotten yet. */
  get isWhole(): boolean {
    return this.#before === 'known';
  }

  /** Every key recorded by an entry dated after this was added here; null: nothing was added yet. */
  get oldestTime(): TimeMs | null {
    return (this.#previous ?? this.#generation)?.beganAt ?? null;
  }

  /** Keys come in the order of the log; `time` is the time of their entry. */
  add(key: string, time: TimeMs): void {
    if (this.#generation === null || this.#generation.keys === this.#generationKeysMax) {
      if (this.#previous !== null) [this.#before, this.#older] = ['lost', null];
      this.#previous = this.#generation;
      this.#generation = this.#newGeneration(time);
    }
    addTo(this.#generation, key);
  }

  /** Adds a key of the database. They have a filter of their own, as large as a generation. False: there is no space for more. */
  addOlder(key: string): boolean {
    if (this.#before === 'lost' || this.#older?.keys === this.#generationKeysMax) {
      this.#older = null;
      return false;
    }
    addTo((this.#older ??= this.#newGeneration(0)), key);
    return true;
  }

  /** Call it when all keys of the database were added, as of an index after which `add` got every key. */
  setOlderWhole(): void {
    if (this.#before === 'unknown') this.#before = 'known';
  }

  /** Whether the key may have been added, as far back as `oldestTime`. */
  mayHold(key: string): boolean {
    const hashes = hashesOf(key);
    return isIn(this.#generation, hashes) || isIn(this.#previous, hashes) || isIn(this.#older, hashes);
  }

  /** The log has jumped: the next keys do not follow the last ones. */
  clear(): void {
    this.#before = 'unknown';
    this.#generation = null;
    this.#previous = null;
    this.#older = null;
  }

  #newGeneration(beganAt: TimeMs): Generation {
    return { bits: new Uint32Array(Math.ceil((this.#generationKeysMax * bitsPerKey) / 32)), keys: 0, beganAt };
  }
}

function addTo(generation: Generation, key: string): void {
  const { bits } = generation;
  const hashes = hashesOf(key);
  for (let nth = 0; nth < bitsSetPerKey; nth++) {
    const bit = bitOf(hashes, nth, bits.length);
    bits[bit >>> 5] = (bits[bit >>> 5] ?? 0) | (1 << (bit & 31));
  }
  generation.keys += 1;
}

function isIn(generation: Generation | null, hashes: Hashes): boolean {
  if (generation === null) return false;
  const { bits } = generation;
  for (let nth = 0; nth < bitsSetPerKey; nth++) {
    const bit = bitOf(hashes, nth, bits.length);
    if ((((bits[bit >>> 5] ?? 0) >>> (bit & 31)) & 1) === 0) return false;
  }
  return true;
}

interface Hashes {
  readonly first: number;
  readonly second: number;
}

/** Keys with the same hash of 32 bits look alike. There are far fewer of them than keys that look used because their bits are set. */
function hashesOf(key: string): Hashes {
  const first = hashOfText(key);
  return { first, second: mix(first ^ 0x9747_b28c) | 1 };
}

/**
 * The nth bit that a key sets in an array of `words` words. All of them are computed from two hashes (Kirsch and Mitzenmacher, "Less
 * Hashing, Same Performance", 2006).
 */
function bitOf({ first, second }: Hashes, nth: number, words: number): number {
  return ((first + Math.imul(nth, second)) >>> 0) % (words * 32);
}
