/** Fills a page from a list of which some entries are hidden. */
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';

/** The most entries of a list that are checked one by one. */
export const checkedMax = 10_000;
/** In shorter lists, the database is not asked for the visible entries. */
export const longList = 1_000;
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
export function firstVisible<Item>(wanted: number, source: Source<Item>, length = wanted): MaybePromise<Head<Item>> {
  const { read, visible, allVisible, lengthMax = checkedMax } = source;
  return andThen(read(length), (head) => {
    // More than requested is dropped, because checking it would take time.
    const isAll = head.isAll && head.items.length <= length;
    return andThen(visible(head.items.length <= length ? head.items : head.items.slice(0, length)), (items) => {
      if (isAll || items.length >= wanted) return { items, isAll };
      const isLast = length >= lengthMax;
      const isSparse = isLast || items.length * sparseness < length;
      return andThen(isSparse && allVisible !== undefined ? allVisible() : null, (all): MaybePromise<Head<Item>> => {
        if (all !== null) return { items: all, isAll: true };
        if (isLast || (isSparse && allVisible === undefined)) return { items, isAll: false };
        const expected = Math.ceil(((wanted - items.length) * length) / Math.max(items.length, 1)) + 1;
        return firstVisible(wanted, source, Math.min(lengthMax, growthMax * length, length + expected));
      });
    });
  });
}
