import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Condition, Conditions, IndexedQuery, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { allOf, andThen, waitFor, type Waiting } from '../context/maybe-promise.ts';
import type { Reader } from '../context/reader.ts';
import { entryOf, type Entry, type List, type Position, type Sorted } from './entries.ts';
import type { Walk } from './walk.ts';

interface Wanted {
  /** As they hold in the graph that the client sees. */
  readonly where: Conditions;
  /** One in this many entries has met them so far. */
  readonly perMatch: number;
  /** Only by properties of the entities. Entries with the same values are newest first. */
  readonly orders: readonly IndexOrder[];
  readonly since: number | null;
  readonly until: number | null;
}

interface CountedLists {
  readonly lists: readonly List[];
  readonly counts: readonly number[];
}

/** Reads the last step of a path from the indexes in memory that ordinary lists use, so that a page need not look at every entry. */
export class IndexedEntries {
  readonly #reader: Reader;
  readonly #lists: readonly List[];
  /** Without an index, this many entries of each list are read to sort them. Null: a page reads only the newest. */
  readonly #sortedCounts: readonly number[] | null;
  readonly #query: Omit<IndexedQuery, 'within' | 'after' | 'length'>;
  #left = thresholds.pathEntries;
  #hasEnded = false;

  /** The entries of the list, found through indexes. Null if indexes would not help, or would find other entries than the walk. */
  static *of(walk: Walk, reader: Reader, wanted: Wanted): Waiting<IndexedEntries | null> {
    const { itemType, repeats, width } = walk.field;
    if (repeats) return null;
    const ends = yield* waitFor(walk.ends());
    const ofSteps = yield* waitFor(walk.conditionsOf(ends));
    if (ofSteps === null) return null;
    // Without a whole cache, only the key of an index decides a condition without loading entities.
    const isWhole = reader.holdsAll(itemType);
    const where = [...wanted.where, ...ofSteps].filter(
      (each) => isWhole || (each.kind === 'value' && each.operator === '='),
    );
    const isSorted = wanted.orders.length > 0;
    if (!isSorted && where.length === 0) return null;
    const { lists, entries } = ends;
    // Each list is asked for a whole page. So it is cheaper to read the lists themselves if they are many, or short.
    if (entries.length > 0 || lists.length > thresholds.few || (lists.length > 1 && walk.mayOverlap(ends))) return null;
    if (lists.some(({ step }) => step.toType !== itemType)) return null;
    // Newest first, the lists are merged lazily. That reads less than a page of each, unless matches are rare.
    if (!isSorted && lists.length > (isWhole ? wanted.perMatch : 1)) return null;
    const counts = yield* waitFor(allOf(lists.map(({ from, step }) => reader.count(from, step.type))));
    const longest = Math.max(0, ...counts);
    if (longest <= thresholds.shortList || (isSorted && longest > width)) return null;
    return new IndexedEntries(reader, { lists, counts }, itemType, { ...wanted, where });
  }

  private constructor(reader: Reader, { lists, counts }: CountedLists, type: string, wanted: Wanted) {
    this.#reader = reader;
    this.#lists = lists;
    this.#sortedCounts = wanted.orders.length > 0 ? counts : null;
    this.#query = {
      kind: 'indexed',
      type,
      where: [...wanted.where, ...inTime(wanted)],
      order: [...wanted.orders, listOrder],
    };
  }

  /**
   * The next `length` entries of each list, hidden ones too. The caller must use the first `length` of them all. Returns
   * null if the indexes do not have them now.
   */
  *after(position: Sorted<Position> | null, length: number): Waiting<readonly Entry[] | null> {
    if (this.#hasEnded) return [];
    const reader = this.#reader;
    const after = position && {
      value: [...(position.values ?? []).map(String), indexValue(edgeTime, position.time)],
      id: position.to,
    };
    // All lists are asked, so that all missing indexes are built.
    const found = this.#lists.map((list, nth) => {
      if (this.#left < 0) return undefined;
      const within = { from: list.from, association: list.step.type };
      const result = reader.queryIfIndexed(
        { ...this.#query, within, after, length: Math.min(length, this.#left + 1) },
        this.#sortedCounts?.[nth] ?? length,
      );
      const ids = result && idsIn(result);
      this.#left -= ids?.length ?? 0;
      return ids?.map((to) => ({ list, to }));
    });
    if (this.#left < 0 || !found.every((each) => each !== undefined)) return null;
    const all = found.flat();
    this.#hasEnded = all.length < length;
    const entryAt = ({ list, to }: { readonly list: List; readonly to: EntityId }) =>
      andThen(reader.association(list.from, list.step.type, to), (edge) => edge && entryOf(edge, list));
    return (yield* waitFor(reader.work.map(all, entryAt))).filter((entry) => entry !== null);
  }
}

/** In the order of time, the bounds are those of a range. */
function inTime({ orders, since, until }: Wanted): Conditions {
  if (orders.length > 0) return since === null && until === null ? [] : [{ kind: 'time', since, until }];
  const compared = (operator: '>=' | '<', time: number | null): readonly Condition[] =>
    time === null
      ? []
      : [
          {
            kind: 'value',
            property: edgeTime.name,
            isOfAssociation: true,
            operator,
            values: [indexValue(edgeTime, time)],
          },
        ];
  return [...compared('>=', since), ...compared('<', until)];
}
