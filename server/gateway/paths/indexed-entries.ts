/** Reads a few last lists from the indexes in memory that ordinary lists use, so that a page need not look at every entry. */
import { idsIn } from '#server/graph/cache-key.ts';
import type { Condition, Conditions, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { allOf, andThen, waitFor, type Waiting } from '../context/maybe-promise.ts';
import { DistinctEntries, entryOf, type Entry, type Position, type Sorted, type Stream, type Ways } from './entries.ts';
import { waysOfList } from './reached.ts';
import { withValues, type Asked } from './sorted-entries.ts';

/** After this many hidden entries in a row, the lists take over. They know how to skip many. */
const hiddenInRowMax = 16;

interface Wanted {
  /** As they hold in the graph that the client sees. */
  readonly where: Conditions;
  /** One in this many entries has met them so far. */
  readonly perMatch: number;
  readonly start: Sorted<Position> | null;
  /** Opens the stream that takes over if the indexes fail. */
  readonly orElse: (start: Sorted<Position> | null) => Waiting<Stream>;
}

interface List extends Pick<Position, 'from' | 'type'> {
  readonly ways: Ways;
  readonly count: number;
}

export class IndexedEntries implements Stream {
  readonly #asked: Asked;
  readonly #lists: readonly List[];
  readonly #query: Omit<IndexedQuery, 'within' | 'after' | 'length'>;
  readonly #orElse: Wanted['orElse'];
  /** The last entry that was read. It may be hidden. */
  #last: Sorted<Position> | null;
  #instead: Stream | null = null;
  #left = thresholds.pathEntries;
  #hasEnded = false;

  /** Null if indexes would not help, or would find other entries than the lists have. */
  static *of(asked: Asked, wanted: Wanted): Waiting<IndexedEntries | null> {
    const { ends, order } = asked;
    const { itemType, repeats, width } = ends.field;
    const { unfiltered } = ends.reader;
    // Each list is asked for a whole page. So it is cheaper to read the lists themselves if they are many, or short.
    if (repeats || order.isByEdge || ends.entries.length > 0 || ends.listCount > thresholds.few || ends.mayOverlap)
      return null;
    const ofSteps = yield* waitFor(ends.conditions());
    if (ofSteps === null || ends.lists.some(({ step }) => step.toType !== itemType)) return null;
    // Without a whole cache, only the key of an index decides a condition without loading entities.
    const isWhole = unfiltered.holdsAll(itemType);
    const where = [...wanted.where, ...ofSteps].filter(
      (each) => isWhole || (each.kind === 'value' && each.operator === '='),
    );
    const isSorted = order.orders.length > 0;
    // Newest first, the lists are merged lazily. That reads less than a page of each, unless matches are rare.
    if (!isSorted && (where.length === 0 || ends.listCount > (isWhole ? wanted.perMatch : 1))) return null;
    const counted = ends.lists.flatMap((each) =>
      each.owners.ids.map((from, nth) =>
        andThen(unfiltered.count(from, each.step.type), (count) => ({
          from,
          type: each.step.type,
          ways: waysOfList(each, nth),
          count,
        })),
      ),
    );
    const lists = yield* waitFor(allOf(counted));
    const longest = Math.max(0, ...lists.map(({ count }) => count));
    if (longest <= thresholds.shortList || (isSorted && longest > width)) return null;
    return new IndexedEntries(asked, lists, { ...wanted, where });
  }

  private constructor(asked: Asked, lists: readonly List[], { orElse, start, where }: Wanted) {
    this.#asked = asked;
    this.#lists = lists;
    this.#orElse = orElse;
    this.#last = start;
    this.#query = {
      kind: 'indexed',
      type: asked.ends.field.itemType,
      where: [...where, ...inTime(asked)],
      order: asked.order.orders.length > 0 ? asked.order.orders : [listOrder],
    };
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const { ends, isReadable, order } = this.#asked;
    const { reader } = ends;
    const heads = this.#instead === null ? yield* this.#heads(count) : null;
    if (heads === null) return yield* (this.#instead ??= yield* this.#orElse(this.#last)).next(count);
    // Several paths may end in the same list.
    const all = yield* waitFor(
      withValues(this.#asked, new DistinctEntries(false).addAll(heads).all, reader.unfiltered),
    );
    const entries = all.toSorted((left, right) => order.compare(left, right)).slice(0, count);
    if (entries.length === 0) return null;
    this.#last = entries.at(-1) ?? null;
    const seen = yield* waitFor(reader.seen(entries));
    if (seen.length === 0 && entries.length >= hiddenInRowMax) this.#instead = yield* this.#orElse(this.#last);
    // An entry may become a cursor even if it fails a condition, so none with a hidden value is returned.
    return yield* waitFor(
      reader.work.filter(seen, (entry) => andThen(ends.admits(entry), (yes) => yes && isReadable(entry.to))),
    );
  }

  /** The next `length` entries of each list, hidden ones too. Null if the indexes do not have them now. */
  *#heads(length: number): Waiting<readonly Entry[] | null> {
    if (this.#hasEnded) return [];
    const [{ unfiltered, work }, last] = [this.#asked.ends.reader, this.#last];
    const after = last && { value: last.values?.map(String) ?? [indexValue(edgeTime, last.time)], id: last.to };
    // All lists are asked, so that all missing indexes are built.
    const found = this.#lists.map((list) => {
      if (this.#left < 0) return undefined;
      const within = { from: list.from, association: list.type };
      // Without an index, a sorted list is read as a whole, and another one only as far as the page goes.
      const missRows = this.#asked.order.orders.length > 0 ? list.count : length;
      const result = unfiltered.queryIfIndexed(
        { ...this.#query, within, after, length: Math.min(length, this.#left + 1) },
        missRows,
      );
      const ids = result && idsIn(result);
      this.#left -= ids?.length ?? 0;
      return ids?.map((to) => ({ list, to }));
    });
    if (this.#left < 0 || !found.every((each) => each !== undefined)) return null;
    const all = found.flat();
    this.#hasEnded = all.length < length;
    const entryAt = ({ list, to }: (typeof all)[number]) =>
      andThen(unfiltered.association(list.from, list.type, to), (edge) => edge && entryOf(edge, list.ways));
    return (yield* waitFor(work.map(all, entryAt))).filter((entry) => entry !== null);
  }
}

/** In the order of time, the bounds are those of a range. */
function inTime({ order: { orders }, since, until }: Asked): Conditions {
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
