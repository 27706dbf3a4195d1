/** Fills a page from a list of which some entries are hidden. */
import { bound } from '#server/graph/bound.ts';
import { waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';

/** The most entries of a list that are checked one by one. */
export const checkedMax = bound(10_000, { small: 8 });
/** In shorter lists, the database is not asked for the visible entries. */
export const longList = bound(1_000, { small: 1 });
/** If hidden entries leave a page incomplete, more is read: at most this many times as much. */
const growthMax = 4;
/** If fewer than one in so many entries are visible, the database finds them. */
const sparseness = 10;

interface Head<Item> {
  readonly items: readonly Item[];
  /** Nothing follows them. */
  readonly isAll: boolean;
}

interface Source<Item> {
  /** At least so many of the first entries, hidden ones too. */
  readonly read: (length: number) => MaybePromise<Head<Item>>;
  readonly visible: (items: readonly Item[]) => MaybePromise<readonly Item[]>;
  /** All visible entries at once. Null: that is not possible, or not worth it. */
  readonly allVisible?: () => MaybePromise<readonly Item[] | null>;
  /** The most entries that are checked. */
  readonly lengthMax?: number;
}

/** At least `wanted` visible entries, unless the list ends or too many were checked. */
export function* firstVisible<Item>(wanted: number, source: Source<Item>): Waiting<Head<Item>> {
  const { read, visible, allVisible, lengthMax = checkedMax } = source;
  for (let length = wanted; ;) {
    const head = yield* waitFor(read(length));
    // More than requested is dropped, because checking it would take time.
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
