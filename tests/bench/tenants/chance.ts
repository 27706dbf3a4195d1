import { seededRandom } from '#consensus/core/testing/network.ts';

/** Seeded choices. Each list of numbers gives its own sequence, so one part of a run can be drawn again without the others. */
export class Chance {
  readonly #random: () => number;

  constructor(...numbers: readonly number[]) {
    this.#random = seededRandom(numbers.reduce((seed, number) => seededRandom(seed + number)() * 2 ** 32, 0));
  }

  fraction(): number {
    return this.#random();
  }

  below(count: number): number {
    return Math.floor(this.#random() * count);
  }

  happens(share: number): boolean {
    return this.#random() < share;
  }

  oneOf<Item>(items: readonly Item[]): Item {
    return inTurn(items, this.below(items.length));
  }

  /** At most `count` different items. */
  someOf<Item>(items: readonly Item[], count: number): readonly Item[] {
    return [...new Set(Array.from({ length: count }, () => this.oneOf(items)))];
  }
}

/** The item at this position, if the list repeats for ever. */
export function inTurn<Item>(items: readonly Item[], position: number): Item {
  const item = items[position % items.length];
  if (item === undefined) throw new Error('there is nothing to choose from');
  return item;
}
