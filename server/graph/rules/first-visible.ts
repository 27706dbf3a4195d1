/** Fills a page from the head of a list of which some entries are hidden. Queries and functions share it, and differ only in how they wait (`Pause`). */
import { ruleThresholds } from '../query/thresholds.ts';

/** If hidden entries leave a page incomplete, more is read: at most this many times as much. */
const growthMax = 4;

export interface Head<Item> {
  readonly items: readonly Item[];
  /** Nothing follows them. */
  readonly isAll: boolean;
}

interface Source<Item, Pause> {
  /** At least this many of the first entries, hidden ones too. */
  readonly read: (length: number) => Iterable<Pause, Head<Item>>;
  readonly visible: (items: readonly Item[]) => Iterable<Pause, readonly Item[]>;
  /** The most entries that are checked. */
  readonly lengthMax: number;
  /** Each further read takes at least this many more. */
  readonly furtherMin?: number;
  /** All visible entries at once. Null: that is not possible, or not worth it. */
  readonly allVisible?: () => Iterable<Pause, readonly Item[] | null>;
  /** The caller has another way for a head with few visible entries. */
  readonly mayGiveUp?: true;
}

/** At least `wanted` visible entries, unless the list ends or too many were checked. */
export function* firstVisible<Item, Pause>(wanted: number, source: Source<Item, Pause>): Generator<Pause, Head<Item>> {
  const { read, visible, allVisible, lengthMax, furtherMin = 0, mayGiveUp } = source;
  let items: readonly Item[] = [];
  for (let length = wanted, checked = 0, round = 0; ; round++) {
    const head = yield* read(length);
    // More than requested is left for later, because checking it would take time.
    const further = head.items.slice(checked, length);
    checked += further.length;
    items = items.concat(yield* visible(further));
    const isAll = head.isAll && head.items.length <= length;
    if (isAll || items.length >= wanted) return { items, isAll };

    const isLast = length >= lengthMax;
    // At this rate, not even the longest head would fill the page.
    const fallsShort = items.length * lengthMax < wanted * length;
    if (isLast || fallsShort || items.length * ruleThresholds.sparseness < length) {
      const all = allVisible === undefined ? null : yield* allVisible();
      if (all !== null) return { items: all, isAll: true };
      if (isLast || mayGiveUp) return { items, isAll: false };
    }
    // Further entries are probably visible as often as the first ones were. Each time that fails, the step doubles.
    const expected = Math.ceil(((wanted - items.length) * length) / Math.max(items.length, 1)) + 1;
    length = Math.min(lengthMax, growthMax * length + furtherMin, length + 2 ** round * (expected + furtherMin));
  }
}
