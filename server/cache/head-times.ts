import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';

/** The owner of a list, the number of its type, and its time. */
const numbersPerSlot = 3;
/** Beside a cache that has space, the table takes at most 1/170 of its size. A full one gives it 1/21, since a time then saves loading the list. */
const sizes = {
  withSpace: { cacheBytesPerSlot: 4_096, slotsMax: 65_536 },
  full: { cacheBytesPerSlot: 512, slotsMax: 2 ** 22 },
};

/** The time of an empty list. */
export const noHead = Number.NEGATIVE_INFINITY;

/**
 * Remembers the time of the newest edge of some lists. A feed asks hundreds of lists for it. Their records and edges lie all
 * over the memory, and this table needs one access for each. A list replaces the one that has had its slot.
 */
export class HeadTimes {
  readonly #numbers: Float64Array;
  readonly #mask: number;
  /** From 1, since 0 marks a free slot. */
  readonly #typeNumbers = new Map<AssociationType, number>();

  constructor(cacheBytes: number, cache: keyof typeof sizes = 'withSpace') {
    const { cacheBytesPerSlot, slotsMax } = sizes[cache];
    const slots = 2 ** Math.floor(Math.log2(Math.min(Math.max(1, cacheBytes / cacheBytesPerSlot), slotsMax)));
    this.#numbers = new Float64Array(slots * numbersPerSlot);
    this.#mask = slots - 1;
  }

  get bytes(): number {
    return this.#numbers.byteLength;
  }

  get(from: EntityId, type: AssociationType): number | undefined {
    const offset = this.#find(from, type);
    return offset < 0 ? undefined : this.#numbers[offset + 2];
  }

  set(from: EntityId, type: AssociationType, time: number): void {
    const number = this.#typeNumbers.getOrInsert(type, this.#typeNumbers.size + 1);
    const offset = this.#offsetOf(from, number);
    this.#numbers[offset] = from;
    this.#numbers[offset + 1] = number;
    this.#numbers[offset + 2] = time;
  }

  /** Call it whenever an edge of the list changes. */
  forget(from: EntityId, type: AssociationType): void {
    const offset = this.#find(from, type);
    if (offset >= 0) this.#numbers[offset + 1] = 0;
  }

  clear(): void {
    if (this.#typeNumbers.size > 0) this.#numbers.fill(0);
    this.#typeNumbers.clear();
  }

  #find(from: EntityId, type: AssociationType): number {
    const number = this.#typeNumbers.get(type);
    if (number === undefined) return -1;
    const offset = this.#offsetOf(from, number);
    return this.#numbers[offset] === from && this.#numbers[offset + 1] === number ? offset : -1;
  }

  /** The lists of one owner have neighbouring slots, since a feed often asks for several. */
  #offsetOf(from: EntityId, typeNumber: number): number {
    return ((mix(from) + typeNumber) & this.#mask) * numbersPerSlot;
  }
}
