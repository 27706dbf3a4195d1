/** The stream of a list that is read as a whole and sorted, or of the entries that a condition names. */
import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { widthMax } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { conditionsForReader } from '../lists/caller-in-where.ts';
import type { Ends } from './ends.ts';
import { DistinctEntries, firstOf, isInTime } from './entries.ts';
import type { Entry, EntryStream, Position, Range, Sorted } from './entries.ts';
import type { EntryOrder } from './order.ts';
import type { Walk } from './walk.ts';

/** Each named entity is looked for in all last lists. */
const namedMax = bound(32, { small: 2 });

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
export function withValues({ ends, order }: Asked, entries: readonly Entry[]): MaybePromise<readonly Entry[]> {
  if (!order.isByEntity) return entries;
  const { context, visible, work } = ends.reader;
  const complete = (entry: Entry) =>
    andThen(
      visible.entity(entry.to),
      (entity) => void (entry.values = order.valuesOf(context.declarations, entry, entity)),
    );
  return andThen(work.map(entries, complete, quickItems / 4), () => entries);
}

/** All entries within the times, with their values. */
export function* allSorted(asked: Asked): Waiting<readonly Entry[]> {
  const { context } = asked.ends.reader;
  const all = yield* asked.walk.all();
  const entries = asked.since === null && asked.until === null ? all : all.filter((entry) => isInTime(entry, asked));
  if (asked.order.isByEntity || asked.where.length > 0)
    for (const [type, own] of Map.groupBy(entries, (entry) => entry.type))
      if (type !== '')
        context.noteVisibleEnds(
          own.map(({ to }) => to),
          type,
        );
  return yield* waitFor(withValues(asked, entries));
}

/** The condition that names few entities, if their entries can be found without reading the last lists. */
export function namingCondition({ ends, order, where }: Asked): Conditions[number] | undefined {
  // A width cuts the last lists of a sorted list, and only those lists tell where.
  if (order.orders.length > 0 && ends.field.width < widthMax) return undefined;
  return where.find((each) => each.kind === 'ids' && each.ids.length <= namedMax);
}

/** The entries of these entities, with their values. Null: it names none for this client. */
export function* allNamed(asked: Asked, named: Conditions[number]): Waiting<readonly Entry[] | null> {
  const { ends, isReadable } = asked;
  const { context, work } = ends.reader;
  const [own] = yield* waitFor(conditionsForReader(context, [named]));
  if (own?.kind !== 'ids') return null;
  const ids = yield* waitFor(work.filter([...new Set(own.ids)], isReadable));
  const found = yield* waitFor(work.map(ids, (id) => ends.entriesTo(id, -Infinity)));
  const { all } = new DistinctEntries(ends.field.repeats).addAll(found.flat());
  const entries = all.filter((entry) => isInTime(entry, asked));
  return yield* waitFor(withValues(asked, entries));
}

/** Sorts only as many entries as are asked for. */
export class SortedEntries implements EntryStream {
  hasEnded = false;
  readonly #asked: Asked;
  #rest: readonly Entry[];
  #last: Sorted<Position> | null;

  constructor(asked: Asked, entries: readonly Entry[], start: Sorted<Position> | null) {
    this.#asked = asked;
    this.#rest = entries;
    this.#last = start;
  }

  *next(count: number): Waiting<readonly Entry[]> {
    const [{ ends, order, sign }, last] = [this.#asked, this.#last];
    const compare = (left: Sorted<Position>, right: Sorted<Position>): number => sign * order.compare(left, right);
    if (last !== null) this.#rest = this.#rest.filter((entry) => compare(entry, last) > 0);
    const entries = yield* waitFor(ends.reader.work.finish(firstOf(this.#rest, count, compare)));
    this.#last = entries.at(-1) ?? null;
    this.hasEnded = entries.length === this.#rest.length;
    return entries;
  }
}
