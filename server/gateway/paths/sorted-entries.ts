/** The streams of a sorted list. A short one is read as a whole. A long one is found through the index of its type. */
import { bound } from '#server/graph/bound.ts';
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { hasAscendingIds, reversed, type Conditions, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { associated } from '#server/graph/query/where.ts';
import { anyOf } from '#server/graph/rules/logic.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import { growth } from '../context/edges-after.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { conditionsForReader } from '../resolvers/caller-in-where.ts';
import type { GraphReader } from '../context/reader.ts';
import type { Ends } from './ends.ts';
import {
  entryOf,
  firstOf,
  isInTime,
  positionAfter,
  type Entry,
  type Position,
  type Range,
  type Sorted,
  type Stream,
} from './entries.ts';
import { inOrderOfTime } from './filters.ts';
import type { EntryOrder } from './order.ts';
import type { Walk } from './walk.ts';

/** What is asked of a list. */
export interface Asked extends Omit<Range, 'start'> {
  readonly walk: Walk;
  readonly ends: Ends;
  readonly order: EntryOrder;
  /** As the client has stated them. `isMe` is still a parameter, so a query needs `conditionsForReader`. */
  readonly where: Conditions;
  /** Whether the client may read the values by which an entity is found and sorted. */
  readonly isReadable: (id: EntityId) => MaybePromise<boolean>;
}

/** Up to this many entities with the same values are sorted by time. More are taken from the lists. */
const tiedMax = bound(listLengthMax, { small: 3 });

/** Gives the entries the values by which they are sorted. */
export function withValues(
  { ends, order }: Asked,
  entries: readonly Entry[],
  graph: GraphReader,
): MaybePromise<readonly Entry[]> {
  if (!order.isByEntity) return entries;
  const { context, work } = ends.reader;
  const complete = (entry: Entry) =>
    andThen(
      graph.entity(entry.to),
      (entity) => void (entry.values = order.valuesOf(context.declarations, entry, entity)),
    );
  return andThen(work.map(entries, complete, quickItems / 4), () => entries);
}

/** All entries within the times, with their values. */
export function* allSorted(asked: Asked): Waiting<readonly Entry[]> {
  const { context, visible } = asked.ends.reader;
  const all = yield* asked.walk.all();
  const entries = asked.since === null && asked.until === null ? all : all.filter((entry) => isInTime(entry, asked));
  if (asked.order.isByEntity || asked.where.length > 0)
    for (const [type, own] of Map.groupBy(entries, (entry) => entry.type))
      if (type !== '')
        context.noteVisibleEnds(
          own.map(({ to }) => to),
          type,
        );
  return yield* waitFor(withValues(asked, entries, visible));
}

/** Sorts only as many entries as are asked for. */
export class SortedEntries implements Stream {
  readonly #asked: Asked;
  #rest: readonly Entry[];
  #last: Sorted<Position> | null;

  constructor(asked: Asked, entries: readonly Entry[], start: Sorted<Position> | null) {
    this.#asked = asked;
    this.#rest = entries;
    this.#last = start;
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const [{ ends, order, sign }, last] = [this.#asked, this.#last];
    const compare = (left: Sorted<Position>, right: Sorted<Position>): number => sign * order.compare(left, right);
    if (last !== null) this.#rest = this.#rest.filter((entry) => compare(entry, last) > 0);
    if (this.#rest.length === 0) return null;
    const entries = yield* waitFor(ends.reader.work.finish(firstOf(this.#rest, count, compare)));
    this.#last = entries.at(-1) ?? null;
    // The page and the count of a list share these entries.
    return entries.map((entry) => Object.assign(entryOf(entry, entry), { values: entry.values }));
  }
}

/**
 * Asks for the entities of the type in their order, of those from which an association leads back to one of the owners.
 * The index has entities with the same values by id, and a path has them by time. So it takes all of these at once.
 */
export class EntriesOfType implements Stream {
  readonly #asked: Asked;
  readonly #query: Omit<IndexedQuery, 'after' | 'length'>;
  readonly #orElse: (start: Sorted<Position> | null) => Waiting<Stream>;
  #last: Sorted<Position> | null;
  /** Whether all entries with the values of `#last` were returned. */
  #isPastValues = false;
  #hasEnded = false;
  /** Takes the entries with the values of `#last` from the lists, if they are many. */
  #tied: Stream | null = null;
  /** Takes over if the index does not answer. */
  #instead: Stream | null = null;

  /** Null if the lists are short, or the index would find other entries than they have. */
  static *of(
    asked: Asked,
    start: Sorted<Position> | null,
    orElse: (start: Sorted<Position> | null) => Waiting<Stream>,
  ): Waiting<Stream | null> {
    const { ends, order, sign } = asked;
    const { itemType: type, repeats, width } = ends.field;
    const { context, unfiltered, work } = ends.reader;
    if (repeats || order.isByEdge || ends.entries.length > 0) return null;
    const ways = ends.lists.flatMap(({ owners, step }) => {
      const back =
        step.toType === type ? context.declarations.associations.get(ends.reader.inverseOf(step) ?? '') : undefined;
      return back === undefined || context.wasList(back.type)
        ? []
        : [[associated(back, step.type, [{ kind: 'ids', ids: owners.ids }])]];
    });
    if (ways.length < ends.lists.length || ends.listCount > widthMax + 1) return null;
    const counts = yield* waitFor(
      work.map(ends.distinctLists(), (list) => unfiltered.count(list.from, list.type), quickItems),
    );
    const hasWidth = width < widthMax && ends.lists.some(({ step }) => !step.isRepeated);
    if (
      counts.reduce((sum, count) => sum + count, 0) <= thresholds.pathEntries ||
      (hasWidth && counts.some((count) => count > width))
    )
      return null;
    const [only, second] = order.orders;
    const where = [...(yield* waitFor(conditionsForReader(context, asked.where))), ...anyOf(ways)];
    const query: IndexedQuery = {
      kind: 'indexed',
      type,
      within: null,
      where,
      order: only && !second ? only : order.orders,
      after: null,
      length: 0,
    };
    return new EntriesOfType(asked, sign > 0 ? query : reversed(query), start, orElse);
  }

  private constructor(
    asked: Asked,
    query: IndexedQuery,
    start: Sorted<Position> | null,
    orElse: (start: Sorted<Position> | null) => Waiting<Stream>,
  ) {
    this.#asked = asked;
    this.#query = query;
    this.#last = start;
    this.#orElse = orElse;
  }

  *next(count: number): Waiting<readonly Entry[] | null> {
    const entries = this.#instead
      ? yield* this.#instead.next(count)
      : this.#tied
        ? yield* this.#nextTied(this.#tied, count)
        : yield* this.#nextOfIndex(count);
    this.#last = entries?.at(-1) ?? this.#last;
    return entries;
  }

  *#nextOfIndex(count: number): Waiting<readonly Entry[] | null> {
    const { ends, order } = this.#asked;
    const { visible } = ends.reader;
    for (let length = Math.min(count + 1, tiedMax); !this.#hasEnded; length = Math.min(growth * length, tiedMax)) {
      const result = yield* waitFor(visible.query({ ...this.#query, after: this.#position(), length }));
      if (result.kind !== 'ids') return yield* (this.#instead = yield* this.#orElse(this.#last)).next(count);
      const ways = { path: 0, pathCount: 0, distance: 0 };
      const found = yield* waitFor(
        withValues(
          this.#asked,
          idsIn(result).map((id) => entryOf(positionAfter(0, id), ways)),
          visible,
        ),
      );
      const last = found.at(-1);
      this.#hasEnded = last === undefined || (found.length < length && result.isPartial !== true);
      // Further entities may have the values of the last one.
      const whole =
        last === undefined || this.#hasEnded ? found : found.filter((each) => order.compareValues(each, last) !== 0);
      if (whole.length > 0) return yield* this.#entriesOf(whole);
      if (last !== undefined && length === tiedMax) return yield* this.#beginTied(last, count);
    }
    return null;
  }

  /** Before or after all entities with the values of the last entry. */
  #position(): IndexedQuery['after'] {
    const values = this.#last?.values?.map(String);
    if (values === undefined) return null;
    const id = hasAscendingIds(this.#query) === this.#isPastValues ? Number.MAX_SAFE_INTEGER : 0;
    return { value: values.length === 1 ? (values[0] ?? '') : values, id: id as EntityId };
  }

  /** An entity whose entry fails a condition is marked, at a position after all entries with its values. */
  *#entriesOf(found: readonly Entry[]): Waiting<readonly Entry[]> {
    const [{ ends, order, sign }, start] = [this.#asked, this.#last];
    const entryAt = (entity: Entry) =>
      andThen(ends.entryOf(entity.to), (entry) =>
        entry !== undefined && isInTime(entry, this.#asked)
          ? Object.assign(entry, { values: entity.values })
          : Object.assign(entity, { isOut: true, time: sign * -Number.MAX_SAFE_INTEGER }),
      );
    const entries = (yield* waitFor(ends.reader.work.map(found, entryAt))).toSorted(
      (left, right) => sign * order.compare(left, right),
    );
    this.#isPastValues = true;
    return entries.filter((entry) => start === null || sign * order.compare(entry, start) > 0);
  }

  *#beginTied(example: Entry, count: number): Waiting<readonly Entry[] | null> {
    const { ends, order, sign, since, until, walk } = this.#asked;
    const start = this.#last !== null && order.compareValues(this.#last, example) === 0 ? this.#last : null;
    this.#last = start ?? { ...positionAfter(sign * Number.MAX_SAFE_INTEGER), values: example.values };
    this.#tied = inOrderOfTime(ends, { sign, start, since, until }, () => (walk.isCut = true));
    return yield* this.#nextTied(this.#tied, count);
  }

  /** Entries with other values are marked, and get these values, so that a page can go on from them. */
  *#nextTied(tied: Stream, count: number): Waiting<readonly Entry[]> {
    const [{ ends, order }, last] = [this.#asked, this.#last];
    const entries = yield* tied.next(count);
    if (entries === null || last === null) {
      [this.#tied, this.#isPastValues] = [null, true];
      return [];
    }
    for (const entry of yield* waitFor(withValues(this.#asked, entries, ends.reader.visible))) {
      entry.isOut ||= order.compareValues(entry, last) !== 0;
      entry.values = last.values;
    }
    return entries;
  }
}
