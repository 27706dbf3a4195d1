/** The streams of a sorted list. A short one is read as a whole. A long one is found through the index of its type. */
import { idsIn } from '#server/graph/cache-key.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { reversed, type Conditions, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { thresholds } from '#server/graph/query/thresholds.ts';
import { associated } from '#server/graph/query/where.ts';
import { anyOf } from '#server/graph/rules/logic.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { conditionsForReader } from '../lists/caller-in-where.ts';
import type { GraphReader } from '../context/reader.ts';
import type { Ends } from './ends.ts';
import {
  DistinctEntries,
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

/** The entries of the few entities that a condition names, with their values. It reads none of the last lists. Null: no condition names so few. */
export function* allNamed(asked: Asked): Waiting<readonly Entry[] | null> {
  const { ends, isReadable, where } = asked;
  const { context, visible, work } = ends.reader;
  const named = where.filter((each) => each.kind === 'ids' && each.ids.length <= thresholds.few);
  // A width cuts the last lists of a sorted list, and only those lists tell where.
  if (named.length === 0 || (asked.order.orders.length > 0 && ends.field.width < widthMax)) return null;
  const [own] = yield* waitFor(conditionsForReader(context, named));
  if (own?.kind !== 'ids') return null;
  const ids = yield* waitFor(work.filter([...new Set(own.ids)], isReadable));
  const found = yield* waitFor(work.map(ids, (id) => ends.entriesTo(id, -Infinity)));
  const entries = new DistinctEntries(ends.field.repeats).addAll(found.flat()).all;
  return yield* waitFor(
    withValues(
      asked,
      entries.filter((entry) => isInTime(entry, asked)),
      visible,
    ),
  );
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

/** Asks for the entities of the type in their order, of those from which an association leads back to one of the owners. */
export class EntriesOfType implements Stream {
  readonly #asked: Asked;
  readonly #query: Omit<IndexedQuery, 'after' | 'length'>;
  readonly #orElse: (start: Sorted<Position> | null) => Waiting<Stream>;
  #last: Sorted<Position> | null;
  #hasEnded = false;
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
    if (this.#instead !== null) return yield* this.#instead.next(count);
    if (this.#hasEnded) return null;
    const [{ ends }, last, length] = [this.#asked, this.#last, Math.min(count, listLengthMax)];
    const { visible, work } = ends.reader;
    const values = last?.values?.map(String) ?? [];
    const after = last && { value: values.length === 1 ? (values[0] ?? '') : values, id: last.to };
    const result = yield* waitFor(visible.query({ ...this.#query, after, length }));
    if (result.kind !== 'ids') return yield* (this.#instead = yield* this.#orElse(last)).next(count);
    // An entity whose entry fails a condition is marked.
    const entryAt = (id: EntityId) =>
      andThen(ends.entryOf(id), (entry) =>
        entry !== undefined && isInTime(entry, this.#asked)
          ? entry
          : { ...entryOf(positionAfter(0, id), { path: 0, pathCount: 0, distance: 0 }), isOut: true },
      );
    const entries = yield* waitFor(work.map(idsIn(result), entryAt));
    this.#hasEnded = entries.length === 0 || (entries.length < length && result.isPartial !== true);
    this.#last = entries.at(-1) ?? last;
    return yield* waitFor(withValues(this.#asked, entries, visible));
  }
}
