/** The connection of a field with `@through`: its arguments, cursors, pages and count. */
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { noProperties } from '#server/graph/payload/large-properties.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { ordersIn } from '#server/graph/query/where.ts';
import { toSchemaNames } from '#server/graph/schema-names.ts';
import type { ThroughField } from '#server/graph/through-fields.ts';
import { growth } from '../context/edges-after.ts';
import { andThen, orElse, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { edgeResolvers, readableOfEdge, type ConnectionArguments, type Edge } from '../lists/connections.ts';
import { filterableOf, statedConditions, type SchemaOfList } from '../lists/filterable.ts';
import type { ListArguments } from '../lists/list-plan.ts';
import type { Page } from '../lists/pages.ts';
import type { TwoWayList } from '../lists/paging.ts';
import type { FieldResolvers } from '../resolvers/resolver.ts';
import type { Ends } from './ends.ts';
import type { Entry, Position, Sorted, Stream, Ways } from './entries.ts';
import { Condition, inOrderOfTime } from './filters.ts';
import { IndexedEntries } from './indexed-entries.ts';
import { EntryOrder, withEdgeOrders } from './order.ts';
import { PathReader } from './path-reader.ts';
import { SeenConditions } from './seen-conditions.ts';
import { allNamed, allSorted, EntriesOfType, SortedEntries, type Asked } from './sorted-entries.ts';
import { Walk } from './walk.ts';

/** How many entries are checked against `except`, `where` and the conditions of last steps, for one page or count. */
const checkedMax = 10_000;
/** So many entries are counted at a time. */
const countedAtOnce = 1_000;
/** A count goes on only while the query has needed fewer look-ups. That leaves enough of its limit for the other fields. */
const countLookupsMax = 25_000;

export interface ThroughEdge extends Omit<Edge, 'type'>, Sorted<Position> {
  readonly path: string;
  readonly ways: () => MaybePromise<Ways>;
}

export const throughEdgeResolvers: FieldResolvers = {
  ...edgeResolvers,
  from: ({ from, type }: ThroughEdge, _args, { reader }) => (type === '' ? null : reader.entity(from)),
  // Paths read only ids and times.
  properties: ({ from, type, to }: ThroughEdge, _args, context) =>
    andThen(type === '' ? null : context.reader.association(from, type, to), (edge) => {
      const declared = context.declarations.associations.get(type)?.properties?.properties;
      return edge === null ? noProperties : toSchemaNames(readableOfEdge(edge, context), declared);
    }),
  pathCount: (edge: ThroughEdge) => andThen(edge.ways(), ({ pathCount }) => pathCount),
  distance: (edge: ThroughEdge) => andThen(edge.ways(), ({ distance }) => distance),
};

/** How far the entries of a stream have been checked. */
interface Search {
  readonly asked: Asked;
  readonly stream: Stream;
  /** Whether indexes may take over from the stream. */
  readonly isMerged: boolean;
  readonly found: readonly Entry[];
  /** The last entry that was checked. */
  readonly last: Entry | null;
  /** How many more may be checked. Negative: `checkedMax` has ended the search. */
  readonly left: number;
}

const ordersOfTime = { once: new EntryOrder([], false), repeated: new EntryOrder([], true) };

class EntryEdge implements ThroughEdge {
  readonly time: number;
  readonly to: Entry['to'];
  readonly from: Entry['from'];
  readonly type: string;
  readonly properties = noProperties;
  readonly #entry: Entry;
  readonly #asked: Asked;
  #ways: MaybePromise<Ways> | undefined;

  constructor(entry: Entry, asked: Asked) {
    this.time = entry.time;
    this.to = entry.to;
    this.from = entry.from;
    this.type = entry.type;
    this.#entry = entry;
    this.#asked = asked;
  }

  get values(): Entry['values'] {
    return this.#asked.order.allValuesOf(this.#entry);
  }

  get path(): string {
    return this.#asked.ends.field.paths[this.#entry.path]?.text ?? '';
  }

  ways(): MaybePromise<Ways> {
    const entry = this.#entry;
    return (this.#ways ??= entry.hasAllWays
      ? entry
      : andThen(this.#asked.ends.entryOf(entry.to), (all) => all ?? entry));
  }

  cursor(): string {
    return this.#asked.order.cursorOf(this.#entry);
  }
}

export class ThroughList implements TwoWayList<ThroughEdge, Sorted<Position>> {
  readonly #walk: Walk;
  readonly #args: ConnectionArguments;
  readonly #where: Conditions = [];
  readonly #order: EntryOrder;
  /** The conditions and the order that are about the entities, if there are any. */
  readonly #seen: SeenConditions | null = null;
  /** The search from the start of the list, which its page and its counts share. Null: there is none, or it is in use. */
  #fromStart: Search | null = null;
  #sorted: MaybePromise<readonly Entry[]> | undefined;

  constructor(
    context: OperationContext,
    { field, start }: { readonly field: ThroughField; readonly start: Entity },
    args: ListArguments,
    schema: SchemaOfList,
  ) {
    this.#args = args;
    this.#order = ordersOfTime[field.repeats ? 'repeated' : 'once'];
    if (args.where || args.orderBy || args.thenBy) {
      const type = field.itemType;
      const asked = filterableOf(context, schema, { type, association: null });
      const properties = withEdgeOrders(asked.properties);
      const order = ordersIn({ ...asked, properties }, [args.orderBy ?? {}, ...(args.thenBy ?? [])], sortForm);
      const where = (this.#where = statedConditions(context, asked, args.where ?? {}));
      this.#order = new EntryOrder(order, field.repeats);
      if (where.length > 0 || this.#order.isByEntity) this.#seen = new SeenConditions(context, { type, where, order });
    }
    const prefersOldest = this.#order.orders[0]?.isDescending === false;
    this.#walk = new Walk(new PathReader(context), field, start.id, {
      prefersOldest,
      isReadWhole: this.#order.orders.length > 0,
    });
  }

  /** False: it is newest first. */
  get isSorted(): boolean {
    return this.#order.orders.length > 0;
  }

  readonly cursor = (edge: ThroughEdge): string => edge.cursor?.() ?? '';

  readonly count = (): MaybePromise<number | null> => perform(this.#count());

  *#count(): Waiting<number | null> {
    for (let wanted = countedAtOnce + 1; ; wanted += countedAtOnce) {
      const { asked, found, left } = yield* this.#findFromStart(wanted);
      if (found.length < wanted && left >= 0) return found.length;
      const { ends, walk } = asked;
      // Beyond the bound of a repeated step, a count would tell of a part only.
      if (walk.isCut && ends.lists.some(({ step }) => step.isRepeated)) return null;
      const sum = wanted > countedAtOnce + 1 ? null : yield* waitFor(this.#sumOfCounts(asked));
      if (sum !== null || left < 0 || ends.reader.unfiltered.lookups > countLookupsMax) return sum;
    }
  }

  /** Counts a list without reading it. An order can leave entries out, as a condition does. */
  #sumOfCounts({ ends, order, since, until, where }: Asked): MaybePromise<number | null> {
    if (where.length > 0 || order.orders.length > 0 || since !== null || until !== null) return null;
    return orElse(
      () => perform(ends.sumOfCounts()),
      (error) => {
        if (error instanceof GraphError && error.code === 'LIMIT_EXCEEDED') return null;
        throw error;
      },
    );
  }

  forwards(length: number, after: Sorted<Position> | null): MaybePromise<Page<ThroughEdge>> {
    const search = after === null ? this.#findFromStart(length + 1) : this.#find(length + 1, after, 1);
    return this.#page(length, search, after !== null || typeof this.#args.until === 'number');
  }

  backwards(length: number, before: Sorted<Position> | null): MaybePromise<Page<ThroughEdge>> {
    return this.#page(length, this.#find(length + 1, before, -1), before !== null);
  }

  compare(left: Sorted<Position>, right: Sorted<Position>): number {
    return this.#order.compare(left, right);
  }

  positionOf(cursor: string, argument: string): Sorted<Position> {
    return this.#order.positionOf(cursor, argument);
  }

  #page(first: number, search: Waiting<Search>, hasPreviousPage: boolean): MaybePromise<Page<ThroughEdge>> {
    return andThen(perform(search), ({ asked, found, last, left }) => {
      const [stoppedAt, isFull] = [left < 0 ? last : null, found.length > first];
      return {
        edges: found.slice(0, first).map((entry) => new EntryEdge(entry, asked)),
        hasNextPage: isFull || stoppedAt !== null,
        hasPreviousPage,
        isCut: this.#walk.isCut,
        ...(!isFull && stoppedAt !== null && { lastChecked: new EntryEdge(stoppedAt, asked) }),
      };
    });
  }

  *#findFromStart(wanted: number): Waiting<Search> {
    const earlier = this.#fromStart;
    this.#fromStart = null;
    return (this.#fromStart = yield* earlier ? this.#findMore(wanted, earlier) : this.#find(wanted, null, 1));
  }

  *#find(wanted: number, start: Sorted<Position> | null, sign: 1 | -1): Waiting<Search> {
    const [walk, order, where, { since = null, until = null }] = [this.#walk, this.#order, this.#where, this.#args];
    const ends = yield* waitFor(walk.ends());
    const asked = { walk, ends, order, where, sign, since, until, isReadable: this.#seen?.isReadable ?? isTrue };
    const named = yield* allNamed(asked);
    const direct = named ? new SortedEntries(asked, named, start) : yield* this.#fromIndexes(asked, start, 1);
    const stream = this.#filtered(ends, direct ?? (yield* this.#fromLists(asked, start)));
    const isMerged = direct === null && order.orders.length === 0;
    return yield* this.#findMore(wanted, { asked, stream, isMerged, found: [], last: null, left: checkedMax });
  }

  /** Goes on until at least `wanted` entries of the list are found, or all. */
  *#findMore(wanted: number, earlier: Search): Waiting<Search> {
    const { asked } = earlier;
    let { stream, isMerged, found, last, left } = earlier;
    for (let round = 0; found.length < wanted && left >= 0; round++) {
      // Further entries probably match as often as the first ones did.
      const perMatch = found.length === 0 ? Infinity : Math.ceil((checkedMax - left) / found.length);
      const indexed =
        last !== null && isMerged ? yield* this.#fromIndexes(asked, last, Math.min(perMatch, checkedMax - left)) : null;
      if (indexed !== null) [stream, isMerged] = [this.#filtered(asked.ends, indexed), false];
      const factor = Math.min(growth ** round, Math.max(2 ** Math.max(0, round - 1), perMatch));
      const entries = yield* stream.next(Math.min(factor * (wanted - found.length), left + 1));
      if (entries === null) break;
      const checked = entries.length > left ? entries.slice(0, left) : entries;
      found = found.concat(checked.filter(({ isOut }) => !isOut));
      last = checked.at(-1) ?? last;
      left -= entries.length;
    }
    return { asked, stream, isMerged, found, last, left };
  }

  #filtered({ exceptions, reader }: Ends, source: Stream): Stream {
    const seen = this.#seen;
    const kept =
      exceptions === null ? source : new Condition(source, (entry) => exceptions.keeps(entry.to, entry), reader.work);
    return seen === null ? kept : new Condition(kept, ({ to }) => seen.holdsFor(to), reader.work);
  }

  /** Null if the indexes of the lists do not help. */
  *#fromIndexes(asked: Asked, start: Sorted<Position> | null, perMatch: number): Waiting<Stream | null> {
    if (asked.sign < 0 || (this.#seen === null && !asked.ends.field.checksEnds)) return null;
    const where = yield* waitFor(this.#seen?.where() ?? []);
    return yield* IndexedEntries.of(asked, { where, perMatch, start, orElse: this.#fromLists.bind(this, asked) });
  }

  *#fromLists(asked: Asked, start: Sorted<Position> | null): Waiting<Stream> {
    const { ends, order, sign, since, until, walk } = asked;
    if (order.orders.length === 0) return inOrderOfTime(ends, { sign, start, since, until }, () => (walk.isCut = true));
    return (
      (yield* EntriesOfType.of(asked, start, this.#wholeSorted.bind(this, asked))) ??
      (yield* this.#wholeSorted(asked, start))
    );
  }

  *#wholeSorted(asked: Asked, start: Sorted<Position> | null): Waiting<Stream> {
    return new SortedEntries(asked, yield* waitFor((this.#sorted ??= perform(allSorted(asked)))), start);
  }
}

function isTrue(): boolean {
  return true;
}
