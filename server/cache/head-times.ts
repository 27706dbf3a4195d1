import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';

/** A slot has the owner of a list and its time. The slots of a bucket fill one line of the processor's cache. */
const slotsPerBucket = 4;
const numbersPerBucket = 2 * slotsPerBucket;
const bucketBytes = numbersPerBucket * Float64Array.BYTES_PER_ELEMENT;
const bucketsMin = 16;

/** The time of an empty list. */
export const noHead = Number.NEGATIVE_INFINITY;

/**
 * Remembers the time of the newest edge of some lists. A feed asks hundreds of lists for it. Their records and edges lie all
 * over the memory, and this table needs one access for each. In a full cache, a time also saves loading its list.
 */
export class HeadTimes {
  /** The table grows with its lists, up to this size. A new list then replaces another one. */
  bytesMax: number;
  #numbers = new Float64Array(0);
  #buckets = 0;
  #taken = 0;
  #replaced = 0;
  /** The types whose times were asked for. The bucket and the owner tell the number, so no slot holds it. */
  readonly #typeNumbers = new Map<AssociationType, number>();

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#numbers.byteLength;
  }

  get(from: EntityId, type: AssociationType): number | undefined {
    const offset = this.#find(from, this.#typeNumbers.getOrInsert(type, this.#typeNumbers.size));
    return offset < 0 ? undefined : this.#numbers[offset + 1];
  }

  /** It does nothing until `get` has been called with this type, so lists outside of feeds take no slots. */
  set(from: EntityId, type: AssociationType, time: number): void {
    const number = this.#typeNumbers.get(type);
    if (number === undefined) return;
    if (2 * this.#taken >= this.#buckets * slotsPerBucket) this.#grow();
    this.#put(from, number, time);
  }

  /** Call it whenever an edge of the list changes. */
  forget(from: EntityId, type: AssociationType): void {
    const offset = this.#find(from, this.#typeNumbers.get(type) ?? Infinity);
    if (offset < 0) return;
    this.#numbers[offset] = 0;
    this.#taken -= 1;
  }

  clear(): void {
    if (this.#taken > 0) this.#numbers.fill(0);
    this.#taken = 0;
  }

  /** `holder`: the owner in the slot. 0 finds a free one. */
  #find(from: number, typeNumber: number, holder = from): number {
    if (typeNumber >= this.#buckets) return -1;
    const start = this.#startOf(from, typeNumber);
    for (let offset = start; offset < start + numbersPerBucket; offset += 2)
      if (this.#numbers[offset] === holder) return offset;
    return -1;
  }

  #put(from: number, typeNumber: number, time: number): void {
    if (typeNumber >= this.#buckets) return;
    let offset = this.#find(from, typeNumber);
    if (offset < 0 && (offset = this.#find(from, typeNumber, 0)) >= 0) this.#taken += 1;
    if (offset < 0) offset = this.#startOf(from, typeNumber) + 2 * (this.#replaced++ % slotsPerBucket);
    this.#numbers[offset] = from;
    this.#numbers[offset + 1] = time;
  }

  #grow(): void {
    const [numbers, before] = [this.#numbers, this.#buckets];
    const buckets = Math.min(Math.max(bucketsMin, 2 * before), Math.floor(this.bytesMax / bucketBytes));
    if (buckets <= before) return;
    [this.#numbers, this.#buckets, this.#taken] = [new Float64Array(buckets * numbersPerBucket), buckets, 0];
    for (let offset = 0; offset < numbers.length; offset += 2) {
      const from = numbers[offset] ?? 0;
      const typeNumber = (Math.floor(offset / numbersPerBucket) + before - (hashOf(from) % before)) % before;
      if (from !== 0) this.#put(from, typeNumber, numbers[offset + 1] ?? noHead);
    }
  }

  /** The lists of one owner have neighbouring buckets, since a feed often asks for several. */
  #startOf(from: number, typeNumber: number): number {
    return ((hashOf(from) + typeNumber) % this.#buckets) * numbersPerBucket;
  }
}

/** A small integer, whose remainder is cheap. */
function hashOf(id: number): number {
  return mix(id) >>> 2;
}
