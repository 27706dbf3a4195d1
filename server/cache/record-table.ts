import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';
import { mix } from '#server/graph/mix.ts';
import { grown } from './regions.ts';
import { noAddress, type Addresses } from './slabs.ts';

/** The kind of a record, in the low bits of its code. The number of its type is in the high bits. */
export const recordKinds = { entity: 0, unique: 1, association: 2, count: 3, list: 4 } as const;
const kindMask = 7;
const { unique: uniqueKind, association: associationKind, count: countKind } = recordKinds;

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

/** The highest bit of a state says that `second` is the address of a block. */
const hasBlock = 1 << 31;

const recordsAtFirst = 64;
/** The columns grow by a fifth, and by this many records at most. */
const growth = { factor: 1.2, recordsMax: 65_536 };

/** A part of the index that needs more slots is split. So building one again takes a few milliseconds, however many records there are. */
const partSlotsMax = bound(32_768, { small: 16 });
/** The low bits of a hash choose its part, and the high bits its slot. More than 2¹⁶ parts would leave too few for that. */
const depthMax = 16;
const slotsAtFirst = 8;
const indexLoadMax = 0.75;
/** It differs between the parts, so that they do not all grow at the same time. */
const indexLoadAfterGrowth = { least: 0.54, spread: 0.08 };
/** While records are expected, a part grows by up to this factor at once. */
const reservedGrowthMax = 16;
/** How many records an entry of the index can tell apart. The owner evicts before that many are in use. */
export const recordNumbers = 2 ** 30;
const twoToMinus32 = 2 ** -32;

/** The bytes of a record in the columns, with its share of the index, of a queue, and of what growth leaves unused on average. */
export const recordBytes = 32;

/** A part of the index: a hash table with linear probing, in the order of the hashes. */
interface IndexPart {
  /** An entry has its record plus 1 in the bits of `recordMask`. The other bits are a tag of the hash, which rules out most records unread. 0: free. */
  readonly slots: Int32Array;
  readonly recordMask: number;
  /** The part has the hashes whose `routeOf` ends in these `depth` bits. */
  readonly route: number;
  readonly depth: number;
  size: number;
}

const noPart = newPart({ route: 0, depth: 0, slots: 1, records: 0 });

/**
 * Small records in columns of typed arrays, found by an open-addressing index. An object and a Map entry for each would take six times the
 * memory, and the garbage collector would have to traverse them. A record is a number: its position in the columns.
 *
 * The meaning of `first` and `second` depends on the kind:
 * - entity: the id; the position of its value
 * - unique key: the id or 0; the position of its text
 * - association: from; to, or the address of the edge if it exists
 * - count: from; the count
 * - list: from; the address of its edges
 * A position of -1 means that there is no value.
 */
export class RecordTable implements Addresses {
  /** `first` and `second` of each record side by side, so that both are in one cache line of the processor. */
  #keys: Float64Array = new Float64Array(2 * recordsAtFirst);
  /** The code in the high bits, the marks in the low bits. */
  #states: Int32Array = new Int32Array(recordsAtFirst);
  /** By the low bits of `routeOf`. A part with a lower depth is there several times (extendible hashing). */
  #directory = [newPart({ route: 0, depth: 0, slots: slotsAtFirst, records: 0 })];
  readonly #textOf: (position: number) => string;
  readonly #endOf: (record: number) => number;
  #found = 0;
  /** How many record numbers have been given out. Higher ones were never used. */
  #used = 0;
  /** The first of a chain of free records, linked by `first`; -1: none. */
  #free = -1;
  /** See `reserve`. */
  #expected = 0;

  /** `endOf`: the `to` of an association that has a block. */
  constructor(textOf: (position: number) => string, endOf: (record: number) => number = () => 0) {
    this.#textOf = textOf;
    this.#endOf = endOf;
  }

  get size(): number {
    return this.#found;
  }

  /** All records have lower numbers. */
  get end(): number {
    return this.#used;
  }

  codeOf(record: number): number {
    return ((this.#states[record] ?? 0) & ~hasBlock) >> marksBits;
  }

  firstOf(record: number): number {
    return this.#keys[2 * record] ?? 0;
  }

  secondOf(record: number): number {
    return this.#keys[2 * record + 1] ?? 0;
  }

  /** The `to` of an association. */
  toOf(record: number): number {
    return (this.#states[record] ?? 0) < 0 ? this.#endOf(record) : this.secondOf(record);
  }

  marksOf(record: number): number {
    return (this.#states[record] ?? 0) & marksMask;
  }

  addressOf(record: number): number {
    return (this.#states[record] ?? 0) < 0 ? (this.#keys[2 * record + 1] ?? 0) : noAddress;
  }

  /** Only for a unique key, which is found by its text instead. */
  setFirst(record: number, first: number): void {
    this.#keys[2 * record] = first;
  }

  /** An association is found by it, so it may only get back its `to`. */
  setSecond(record: number, second: number): void {
    this.#keys[2 * record + 1] = second;
  }

  setAddress(record: number, address: number): void {
    this.#states[record] = ((this.#states[record] ?? 0) & ~hasBlock) | (address === noAddress ? 0 : hasBlock);
    this.setSecond(record, address);
  }

  setMarks(record: number, marks: number): void {
    this.#states[record] = ((this.#states[record] ?? 0) & ~marksMask) | marks;
  }

  /** Finds an entity, a count or a list; with `second`, an association. -1: none. */
  find(code: number, first: number, second = 0): number {
    const hash = hashOf(code, first, second);
    const { slots, recordMask } = this.#partOf(hash);
    const tag = tagOf(hash);
    for (let slot = homeOf(hash, slots.length); ; slot = slot + 1 === slots.length ? 0 : slot + 1) {
      const entry = slots[slot] ?? 0;
      if (entry === 0) return -1;
      if (((entry ^ tag) & ~recordMask) !== 0) continue;
      const record = (entry & recordMask) - 1;
      if (this.#keys[2 * record] !== first || this.codeOf(record) !== code) continue;
      if (second === 0 || this.toOf(record) === second) return record;
    }
  }

  /** Finds a unique key; -1: none. */
  findText(code: number, text: string): number {
    const hash = hashOfText(code, text);
    const { slots, recordMask } = this.#partOf(hash);
    const tag = tagOf(hash);
    for (let slot = homeOf(hash, slots.length); ; slot = slot + 1 === slots.length ? 0 : slot + 1) {
      const entry = slots[slot] ?? 0;
      if (entry === 0) return -1;
      const record = (entry & recordMask) - 1;
      const isCandidate = ((entry ^ tag) & ~recordMask) === 0 && this.codeOf(record) === code;
      if (isCandidate && this.#textOf(this.secondOf(record)) === text) return record;
    }
  }

  /** Adds a record, which can be found from now on. There must not be one with the same key. */
  add(code: number, first: number, second: number): number {
    const record = this.#take();
    this.#states[record] = code << marksBits;
    this.setFirst(record, first);
    this.setSecond(record, second);
    const hash = this.#indexHash(record);
    const part = this.#partOf(hash);
    if (part.size + 1 > part.slots.length * indexLoadMax || record >= part.recordMask) this.#rebuild(part);
    insert(this.#partOf(hash), record, hash);
    this.#found += 1;
    return record;
  }

  /** Expects this many records. The index grows in larger steps until it has them, which takes a fraction of the time. */
  reserve(records: number): void {
    this.#expected = records;
  }

  /** Removes a record from the index. Its number stays taken until it is freed. */
  hide(record: number): void {
    const hash = this.#indexHash(record);
    const part = this.#partOf(hash);
    const { slots, recordMask } = part;
    let slot = homeOf(hash, slots.length);
    while (((slots[slot] ?? 0) & recordMask) !== record + 1) {
      assert(slots[slot] !== 0, 'a record is hidden that is not in the index');
      slot = slot + 1 === slots.length ? 0 : slot + 1;
    }
    this.#closeGap(part, slot);
    part.size -= 1;
    this.#found -= 1;
  }

  free(record: number): void {
    this.setFirst(record, this.#free);
    this.#free = record;
  }

  /** A signed hash of 32 bits that depends only on the key. */
  hash(record: number): number {
    return entryOf(this.#indexHash(record));
  }

  *records(): Generator<number> {
    for (const { slots, recordMask } of new Set(this.#directory))
      for (const entry of slots) if (entry !== 0) yield (entry & recordMask) - 1;
  }

  clear(): void {
    this.#used = 0;
    this.#free = -1;
    this.#found = 0;
    this.#expected = 0;
    this.#directory = [newPart({ route: 0, depth: 0, slots: slotsAtFirst, records: 0 })];
  }

  #indexHash(record: number): number {
    const code = this.codeOf(record);
    const kind = code & kindMask;
    if (kind === uniqueKind) return hashOfText(code, this.#textOf(this.secondOf(record)));
    return hashOf(code, this.firstOf(record), kind === associationKind ? this.toOf(record) : 0);
  }

  #take(): number {
    if (this.#free >= 0) {
      const record = this.#free;
      this.#free = this.firstOf(record);
      return record;
    }
    const record = this.#used;
    assert(record < recordNumbers, 'all record numbers are in use');
    if (record === this.#states.length)
      this.#grow(Math.ceil(Math.min(record * growth.factor, record + growth.recordsMax, recordNumbers)));
    this.#used += 1;
    return record;
  }

  #grow(records: number): void {
    const sizes = (bytesEach: number) => ({ bytes: records * bytesEach, bytesMax: recordNumbers * bytesEach });
    this.#states = new Int32Array(grown(this.#states.buffer, sizes(Int32Array.BYTES_PER_ELEMENT)), 0, records);
    this.#keys = new Float64Array(grown(this.#keys.buffer, sizes(2 * Float64Array.BYTES_PER_ELEMENT)), 0, 2 * records);
  }

  #partOf(hash: number): IndexPart {
    return this.#directory[routeOf(hash) & (this.#directory.length - 1)] ?? noPart;
  }

  /** Replaces a part by a larger one, or by several. Each has room for one more record. */
  #rebuild(part: IndexPart): void {
    const records = recordsIn(part);
    // The processor overlaps its waits for the records only if a loop does little else.
    const hashes = records.map((record) => this.codeOf(record));
    for (let nth = 0; nth < records.length; nth++) hashes[nth] = this.#indexHash(records[nth] ?? 0);
    // The last step is a full one, so only a small share of the expected records is ever moved.
    let expected = this.#expected / 2 ** part.depth;
    while (expected > reservedGrowthMax * (part.size + 1)) expected /= reservedGrowthMax;
    const factor = Math.max(1, expected / (part.size + 1));
    const { least, spread } = indexLoadAfterGrowth;
    const slotsFor = (size: number, route: number): number =>
      Math.ceil(((size + 1) * factor) / (least + spread * (mix(route) >>> 0) * twoToMinus32)) + 1;
    let { depth } = part;
    while (depth < depthMax && slotsFor(part.size, part.route) > partSlotsMax * 2 ** (depth - part.depth)) depth += 1;
    while (this.#directory.length < 2 ** depth) this.#directory = this.#directory.concat(this.#directory);
    for (let route = part.route; route < 2 ** depth; route += 2 ** part.depth) {
      let size = 0;
      for (const hash of hashes) if ((routeOf(hash) & ((1 << depth) - 1)) === route) size += 1;
      const next = newPart({ route, depth, slots: slotsFor(size, route), records: this.#used * factor });
      for (let at = route; at < this.#directory.length; at += 2 ** depth) this.#directory[at] = next;
    }
    for (let nth = 0; nth < records.length; nth++)
      insert(this.#partOf(hashes[nth] ?? 0), records[nth] ?? 0, hashes[nth] ?? 0);
  }

  /** Moves later entries of the run into the gap. So no search ends too early, and no tombstones accumulate. */
  #closeGap({ slots, recordMask }: IndexPart, start: number): void {
    let gap = start;
    let slot = start;
    for (;;) {
      slot = slot + 1 === slots.length ? 0 : slot + 1;
      const entry = slots[slot] ?? 0;
      if (entry === 0) break;
      const home = homeOf(this.#indexHash((entry & recordMask) - 1), slots.length);
      // An entry may move only if its home is not between the gap (exclusive) and its present slot, counted in a circle.
      const stays = gap < slot ? home > gap && home <= slot : home > gap || home <= slot;
      if (stays) continue;
      slots[gap] = entry;
      gap = slot;
    }
    slots[gap] = 0;
  }
}

/** `records`: how many the whole table has. The entries can tell at least twice as many apart, and the bits that this leaves are for the tag. */
function newPart(options: { route: number; depth: number; slots: number; records: number }): IndexPart {
  const { route, depth, slots, records } = options;
  const recordMask = (Math.min(2 * recordNumbers, 2 ** Math.ceil(Math.log2(2 * records + 2))) - 1) | 0;
  return { slots: new Int32Array(slots), recordMask, route, depth, size: 0 };
}

function recordsIn({ slots, recordMask, size }: IndexPart): Int32Array {
  const records = new Int32Array(size);
  for (let slot = 0, nth = 0; slot < slots.length; slot++)
    if (slots[slot] !== 0) records[nth++] = ((slots[slot] ?? 0) & recordMask) - 1;
  return records;
}

function insert(part: IndexPart, record: number, hash: number): void {
  const { slots, recordMask } = part;
  let slot = homeOf(hash, slots.length);
  while (slots[slot] !== 0) slot = slot + 1 === slots.length ? 0 : slot + 1;
  slots[slot] = (tagOf(hash) & ~recordMask) | (record + 1);
  part.size += 1;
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

/** The lowest bit of a hash is always set. */
function routeOf(hash: number): number {
  return hash >>> 1;
}

/** Its high bits depend on all bits of the hash, so they differ between the neighbours in a part. */
function tagOf(hash: number): number {
  return Math.imul(hash, 0x9e37_79b1);
}

function homeOf(hash: number, length: number): number {
  return Math.imul(hash >>> 16, length) >>> 16;
}

/** Similar to MurmurHash. Ids are close to each other, and their hashes must be spread. */
function hashOf(ownCode: number, first: number, second: number): number {
  // A count and its list are often looked up together. Their hashes differ only in a bit that seldom moves an entry, so they share a cache line.
  const isCount = (ownCode & kindMask) === countKind ? 1 : 0;
  const code = ownCode + isCount;
  let hash = Math.imul(
    first ^ Math.imul((first * twoToMinus32) ^ Math.imul(code, 0x9e37_79b1), 0x85eb_ca77),
    0xc2b2_ae3d,
  );
  hash ^= hash >>> 15;
  if (second !== 0) hash = Math.imul(hash ^ second ^ Math.imul(second * twoToMinus32, 0x85eb_ca77), 0x27d4_eb2f);
  return entryOf(hash) ^ (isCount << 15);
}

/** The lowest bit is set, so that a hash is never 0. The result is signed, so that V8 need not box it. */
function entryOf(hash: number): number {
  return mix(hash) | 1;
}

function hashOfText(code: number, text: string): number {
  let hash = Math.imul(code ^ 0x811c_9dc5, 0x0100_0193);
  for (let position = 0; position < text.length; position++)
    hash = Math.imul(hash ^ text.charCodeAt(position), 0x0100_0193);
  return entryOf(hash);
}
