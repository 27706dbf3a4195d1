/** Fills a page from the head of a list of which some entries are hidden. */
import { waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';

/** If hidden entries leave a page incomplete, more is read: at most this many times as much. */
const growthMax = 4;
/** If fewer than one in so many entries are visible, reading on is not worth it. */
const sparseness = 10;

export interface Head<Item> {
  readonly items: readonly Item[];
  /** Nothing follows them. */
  readonly isAll: boolean;
}

interface Source<Item> {
  /** At least so many of the first entries, hidden ones too. */
  readonly read: (length: number) => MaybePromise<Head<Item>>;
  readonly visible: (items: readonly Item[]) => MaybePromise<readonly Item[]>;
  /** The most entries that are checked. */
  readonly lengthMax: number;
  /** All visible entries at once. Null: that is not possible, or not worth it. Without it, a head with few visible entries is given up. */
  readonly allVisible?: () => MaybePromise<readonly Item[] | null>;
}

/** At least `wanted` visible entries, unless the list ends or too many were checked. */
export function* firstVisible<Item>(wanted: number, source: Source<Item>): Waiting<Head<Item>> {
  const { read, visible, allVisible, lengthMax } = source;
  for (let length = wanted; ;) {
    const head = yield* waitFor(read(length));
    // More than requested is left for later, because checking it would take time.
    const isAll = head.isAll && head.items.length <= length;
    const items = yield* waitFor(visible(head.items.length <= length ? head.items : head.items.slice(0, length)));
    if (isAll || items.length >= wanted) return { items, isAll };

    const isLast = length >= lengthMax;
    if (isLast || items.length * sparseness < length) {
      const all = allVisible === undefined ? null : yield* waitFor(allVisible());
      if (all !== null) return { items: all, isAll: true };
      if (isLast || allVisible === undefined) return { items, isAll: false };
    }
    const expected = Math.ceil(((wanted - items.length) * length) / Math.max(items.length, 1)) + 1;
    length = Math.min(lengthMax, growthMax * length, length + expected);
  }
}
