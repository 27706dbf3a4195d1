import { assert } from '#server/graph/errors.ts';
import { mix } from '#server/graph/mix.ts';

/** The kind of a record, in the low bits of its code. The number of its type is in the high bits. */
export const recordKinds = { entity: 0, unique: 1, association: 2, count: 3, list: 4 } as const;
const kindMask = 7;

const marksBits = 8;
const marksMask = 255;
/** The marks of a record, as bits. The lowest three bits count its uses, for eviction. */
export const usesMask = 7;
export const marks = {
  /** For a list: it is complete. For a count: each edge of its list has a record of its own. */
  yes: 8,
  /** True at an `asOfIndex` that this node has not reached yet. */
  ahead: 16,
  /** Cannot be found any more. Its number is freed when eviction reaches it. */
  dead: 32,
  main: 64,
  /** For a count: each edge of its list that an entry changes gets a record of its own. */
  tracked: 128,
} as const;

const recordsAtFirst = 64;
/** This table is there to save memory, so it grows by a fifth instead of doubling. */
const growth = 1.2;
/** A table that would grow by less reserves nothing, since that rebuilds all of its index at once. */
const reservedGrowthMin = 8;
/** The index has parts that grow one by one. Building all of it again would stop a node with millions of records for half a second. */
const indexParts = 64;
const slotsAtFirst = 8;
const indexLoadMax = 0.75;
const indexLoadAfterGrowth = 0.58;
/** An entry of the index: the record in the high bits, a tag of its hash in the low bits. The tag is odd, so an entry is never 0. */
const tagBits = 8;
const tagMask = 255;
/** How many records an entry of the index can tell apart. The owner evicts before that many are in use. */
export const recordNumbers = 2 ** (32 - tagBits);
const twoToMinus32 = 2 ** -32;

/** The bytes of a record in the columns, with its share of the index, of a queue, and of what growth leaves unused on average. */
export const recordBytes = 32;

/**
 * Small records in columns of typed arrays, found by an open-addressing index. An object and a Map entry for each would take six times the
 * memory, and the garbage collector would have to traverse them. A record is a number: its position in the columns.
 *
 * The meaning of `first` and `second` depends on the kind:
 * - entity: the id; the position of its value
 * - unique key: the id or 0; the position of its text
 * - association: from; to
 * - count: from; the count
 * - list: from; the position of its edges
 * A position of -1 means that there is no value.
 */
export class RecordTable {
  /** `first` and `second` of each record side by side, so that both are in one cache line of the processor. */
  #keys = new Float64Array(2 * recordsAtFirst);
  /** The code in the high bits, the marks in the low bits. */
  #states = new Uint32Array(recordsAtFirst);
  readonly #textOf: (position: number) => string;
  /** Each slot has a record and a tag, or 0. Linear probing, in the order of the hashes. The tag rules out most other records unread. */
  readonly #parts = Array.from({ length: indexParts }, () => new Uint32Array(slotsAtFirst));
  /** The records in each part of the index. */
  readonly #partSizes = new Uint32Array(indexParts);
  #found = 0;
  /** How many record numbers have been given out. Higher ones were never used. */
  #used = 0;
  /** The first of a chain of free records, linked by `first`; -1: none. */
  #free = -1;

  constructor(textOf: (position: number) => string) {
    this.#textOf = textOf;
  }

  get size(): number {
    return this.#found;
  }

  /** All records have lower numbers. */
  get end(): number {
    return this.#used;
  }

  codeOf(record: number): number {
    return (this.#states[record] ?? 0) >>> marksBits;
  }

  firstOf(record: number): number {
    return this.#keys[2 * record] ?? 0;
  }

  secondOf(record: number): number {
    return this.#keys[2 * record + 1] ?? 0;
  }

  marksOf(record: number): number {
    return (this.#states[record] ?? 0) & marksMask;
  }

  /** Only for a unique key, which is found by its text instead. */
  setFirst(record: number, first: number): void {
    this.#keys[2 * record] = first;
  }

  /** For every kind but an association, which is found by it. */
  setSecond(record: number, second: number): void {
    this.#keys[2 * record + 1] = second;
  }

  setMarks(record: number, marks: number): void {
    this.#states[record] = ((this.#states[record] ?? 0) & ~marksMask) | marks;
  }

  /** Finds an entity, a count or a list; with `second`, an association. -1: none. */
  find(code: number, first: number, second = 0): number {
    const hash = hashOf(code, first, second);
    const index = this.#indexOf(hash);
    const tag = hash & tagMask;
    let slot = homeOf(hash, index.length);
    for (;;) {
      const entry = index[slot] ?? 0;
      if (entry === 0) return -1;
      if ((entry & tagMask) === tag) {
        const record = entry >>> tagBits;
        const isSame = this.#keys[2 * record] === first && (second === 0 || this.#keys[2 * record + 1] === second);
        if (isSame && (this.#states[record] ?? 0) >>> marksBits === code) return record;
      }
      slot = slot + 1 === index.length ? 0 : slot + 1;
    }
  }

  /** Finds a unique key; -1: none. */
  findText(code: number, text: string): number {
    const hash = hashOfText(code, text);
    const index = this.#indexOf(hash);
    let slot = homeOf(hash, index.length);
    for (;;) {
      const entry = index[slot] ?? 0;
      if (entry === 0) return -1;
      const record = entry >>> tagBits;
      const isCandidate = (entry & tagMask) === (hash & tagMask) && this.codeOf(record) === code;
      if (isCandidate && this.#textOf(this.secondOf(record)) === text) return record;
      slot = slot + 1 === index.length ? 0 : slot + 1;
    }
  }

  /** Adds a record, which can be found from now on. There must not be one with the same key. */
  add(code: number, first: number, second: number): number {
    const record = this.#take();
    this.#states[record] = code << marksBits;
    this.#keys[2 * record] = first;
    this.#keys[2 * record + 1] = second;
    const hash = this.hash(record);
    const size = this.#count(hash, 1);
    if (size > this.#indexOf(hash).length * indexLoadMax) this.#rebuildIndex(partOf(hash), size);
    this.#insert(record, hash);
    return record;
  }

  /** Makes room for this many records at once, which takes a fraction of the time that growing does. */
  reserve(records: number): void {
    if (records < reservedGrowthMin * this.#states.length) return;
    this.#grow(records);
    for (const [part, size] of this.#partSizes.entries())
      this.#rebuildIndex(part, Math.max(size, records / indexParts));
  }

  /** Removes a record from the index. Its number stays taken until it is freed. */
  hide(record: number): void {
    const hash = this.hash(record);
    const index = this.#indexOf(hash);
    let slot = homeOf(hash, index.length);
    while ((index[slot] ?? 0) >>> tagBits !== record) {
      assert(index[slot] !== 0, `record ${record} is not in the index`);
      slot = slot + 1 === index.length ? 0 : slot + 1;
    }
    this.#closeGap(index, slot);
    this.#count(hash, -1);
  }

  free(record: number): void {
    this.#keys[2 * record] = this.#free;
    this.#free = record;
  }

  /** A signed hash of 32 bits that depends only on the key. */
  hash(record: number): number {
    const code = this.codeOf(record);
    const first = this.firstOf(record);
    const second = this.secondOf(record);
    switch (code & kindMask) {
      case recordKinds.unique:
        return hashOfText(code, this.#textOf(second));
      case recordKinds.association:
        return hashOf(code, first, second);
      default:
        return hashOf(code, first, 0);
    }
  }

  *records(): Generator<number> {
    for (const index of this.#parts) for (const entry of index) if (entry > 0) yield entry >>> tagBits;
  }

  clear(): void {
    this.#used = 0;
    this.#free = -1;
    this.#found = 0;
    this.#partSizes.fill(0);
    for (const index of this.#parts) index.fill(0);
  }

  #take(): number {
    if (this.#free >= 0) {
      const record = this.#free;
      this.#free = this.firstOf(record);
      return record;
    }
    assert(this.#used < recordNumbers, `${this.#used} records are in use`);
    if (this.#used === this.#states.length) this.#grow(this.#used * growth);
    this.#used += 1;
    return this.#used - 1;
  }

  #grow(records: number): void {
    const length = Math.ceil(records);
    const states = new Uint32Array(length);
    states.set(this.#states);
    this.#states = states;
    const keys = new Float64Array(2 * length);
    keys.set(this.#keys);
    this.#keys = keys;
  }

  /** The part of the index for this hash. */
  #indexOf(hash: number): Uint32Array {
    const index = this.#parts[partOf(hash)];
    assert(index !== undefined, 'every hash has a part of the index');
    return index;
  }

  /** Returns the new size of the part. */
  #count(hash: number, change: 1 | -1): number {
    const part = partOf(hash);
    this.#found += change;
    return (this.#partSizes[part] = (this.#partSizes[part] ?? 0) + change);
  }

  #rebuildIndex(part: number, size: number): void {
    const before = this.#parts[part] ?? [];
    this.#parts[part] = new Uint32Array(Math.ceil(size / indexLoadAfterGrowth) + 1);
    for (const entry of before) if (entry > 0) this.#insert(entry >>> tagBits, this.hash(entry >>> tagBits));
  }

  #insert(record: number, hash: number): void {
    const index = this.#indexOf(hash);
    let slot = homeOf(hash, index.length);
    while (index[slot] !== 0) slot = slot + 1 === index.length ? 0 : slot + 1;
    index[slot] = ((record << tagBits) | (hash & tagMask)) >>> 0;
  }

  /** Moves later entries of the run into the gap. So no search ends too early, and no tombstones accumulate. */
  #closeGap(index: Uint32Array, start: number): void {
    let gap = start;
    let slot = start;
    for (;;) {
      slot = slot + 1 === index.length ? 0 : slot + 1;
      const entry = index[slot] ?? 0;
      if (entry === 0) break;
      const home = homeOf(this.hash(entry >>> tagBits), index.length);
      // An entry may move only if its home is not between the gap (exclusive) and its present slot, counted in a circle.
      const stays = gap < slot ? home > gap && home <= slot : home > gap || home <= slot;
      if (stays) continue;
      index[gap] = entry;
      gap = slot;
    }
    index[gap] = 0;
  }
}

export function codeOf(kind: number, typeNumber: number): number {
  return typeNumber * 8 + kind;
}

export function kindOf(code: number): number {
  return code & kindMask;
}

export function typeNumberOf(code: number): number {
  return code >>> 3;
}

/** By the bits between those of the tag and those that choose the slot. */
function partOf(hash: number): number {
  return (hash >>> tagBits) & (indexParts - 1);
}

function homeOf(hash: number, length: number): number {
  return ((hash >>> 0) * twoToMinus32 * length) | 0;
}

/** Similar to MurmurHash. Ids are close to each other, and their hashes must be spread. */
function hashOf(code: number, first: number, second: number): number {
  let hash = Math.imul(
    first ^ Math.imul((first * twoToMinus32) ^ Math.imul(code, 0x9e37_79b1), 0x85eb_ca77),
    0xc2b2_ae3d,
  );
  hash ^= hash >>> 15;
  if (second !== 0) hash = Math.imul(hash ^ second ^ Math.imul(second * twoToMinus32, 0x85eb_ca77), 0x27d4_eb2f);
  return entryOf(hash);
}

/** The lowest bit is set, so that an entry of the index is never 0. The result is signed, so that V8 need not box it. */
function entryOf(hash: number): number {
  return mix(hash) | 1;
}

function hashOfText(code: number, text: string): number {
  let hash = Math.imul(code ^ 0x811c_9dc5, 0x0100_0193);
  for (let position = 0; position < text.length; position++)
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x0100_0193);
  return entryOf(hash);
}
