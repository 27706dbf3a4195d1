import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';

/** A part doubles up to this many slots, and is then split in two. So no change moves more entries than that. */
const slotsMax = bound(4_096, { small: 4 });
const slotsMin = 4;
const loadMax = 3 / 4;
/** Ids whose hashes begin with more equal bits stay in one part, which then grows. */
const depthMax = bound(20, { small: 6 });
/** A part, its array and its buffer. */
const partHeapBytes = 260;
const free = 0;

interface Part {
  /** The id and the value of each slot. Linear probing. */
  slots: Float64Array;
  size: number;
  /** How many first bits the hashes of its ids share. */
  readonly depth: number;
}

/** A map from ids to numbers outside the heap, of any size (extendible hashing). An entry takes about 30 bytes. It shrinks only when it becomes empty. */
export class IdMap {
  /** By the first `#depth` bits of a hash. A part with a lower depth is here several times. */
  #parts: Part[] = [];
  #depth = 0;
  #size = 0;
  #partCount = 0;
  #slotBytes = 0;

  get size(): number {
    return this.#size;
  }

  get bytes(): number {
    return this.#slotBytes + this.heapBytes;
  }

  get heapBytes(): number {
    return this.#partCount * partHeapBytes;
  }

  get(id: EntityId): number | undefined {
    if (this.#size === 0) return undefined;
    const hash = hashOf(id);
    const { slots } = this.#partOf(hash);
    const at = offsetOf(id, hash, slots);
    return slots[at] === free ? undefined : slots[at + 1];
  }

  set(id: EntityId, value: number): void {
    assert(id > free, 'ids are positive');
    if (this.#size === 0) this.#parts = [this.#newPart(slotsMin, 0)];
    const hash = hashOf(id);
    const part = this.#partOf(hash);
    if (!put(part, id, hash, value)) return;
    this.#size += 1;
    if (2 * part.size > part.slots.length * loadMax) this.#grow(part, hash);
  }

  delete(id: EntityId): void {
    if (this.#size === 0) return;
    const hash = hashOf(id);
    const part = this.#partOf(hash);
    const { slots } = part;
    const mask = slots.length - 1;
    let gap = offsetOf(id, hash, slots);
    if (slots[gap] === free) return;
    // Later entries of the run move into the gap, unless that is before their home.
    for (let at = (gap + 2) & mask; slots[at] !== free; at = (at + 2) & mask) {
      const home = (hashOf(slots[at] ?? 0) << 1) & mask;
      if (((at - home) & mask) < ((at - gap) & mask)) continue;
      slots[gap] = slots[at] ?? 0;
      slots[gap + 1] = slots[at + 1] ?? 0;
      gap = at;
    }
    slots[gap] = free;
    part.size -= 1;
    if (--this.#size === 0) this.clear();
  }

  clear(): void {
    this.#parts = [];
    this.#depth = this.#size = this.#partCount = this.#slotBytes = 0;
  }

  #partOf(hash: number): Part {
    const part = this.#parts[firstBits(hash, this.#depth)];
    assert(part !== undefined, 'each hash has a part');
    return part;
  }

  /** Replaces a part by a larger one, or by two. `hash`: of one of its ids. */
  #grow({ slots, depth }: Part, hash: number): void {
    const isSplit = slots.length / 2 >= slotsMax && depth < depthMax;
    if (isSplit && depth === this.#depth) {
      this.#parts = this.#parts.flatMap((part) => [part, part]);
      this.#depth += 1;
    }
    const width = 1 << (this.#depth - depth);
    const start = firstBits(hash, depth) * width;
    if (isSplit)
      for (const half of [start, start + width / 2])
        this.#parts.fill(this.#newPart(slots.length / 2, depth + 1), half, half + width / 2);
    else this.#parts.fill(this.#newPart(slots.length, depth), start, start + width);
    this.#partCount -= 1;
    this.#slotBytes -= slots.byteLength;
    for (let at = 0; at < slots.length; at += 2) {
      const id = slots[at] ?? free;
      if (id !== free) put(this.#partOf(hashOf(id)), id, hashOf(id), slots[at + 1] ?? 0);
    }
    // All entries may have gone to one half.
    const own = this.#partOf(hash);
    if (2 * own.size > own.slots.length * loadMax) this.#grow(own, hash);
  }

  #newPart(slotCount: number, depth: number): Part {
    const slots = new Float64Array(2 * slotCount);
    this.#partCount += 1;
    this.#slotBytes += slots.byteLength;
    return { slots, size: 0, depth };
  }
}

/** An `IdMap` without values. */
export class IdSet extends IdMap {
  has(id: EntityId): boolean {
    return this.get(id) !== undefined;
  }

  add(id: EntityId): void {
    this.set(id, 0);
  }
}

function hashOf(id: number): number {
  return mix(id ^ Math.imul(id * 2 ** -32, 0x9e37_79b1));
}

function firstBits(hash: number, count: number): number {
  return count === 0 ? 0 : hash >>> (32 - count);
}

/** Of the slot that has the id, or of the free one that would get it. */
function offsetOf(id: number, hash: number, slots: Float64Array): number {
  const mask = slots.length - 1;
  let at = (hash << 1) & mask;
  while (slots[at] !== id && slots[at] !== free) at = (at + 2) & mask;
  return at;
}

/** Returns whether the id is new. */
function put(part: Part, id: number, hash: number, value: number): boolean {
  const { slots } = part;
  const at = offsetOf(id, hash, slots);
  const isNew = slots[at] === free;
  slots[at] = id;
  slots[at + 1] = value;
  if (isNew) part.size += 1;
  return isNew;
}
