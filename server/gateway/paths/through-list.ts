/** The connection of a field with `@through`: its arguments, cursors, pages and count. */
import { bound } from '#server/graph/bound.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import { PageFill } from '#server/graph/lists/page-fill.ts';
import { planOf, wholeLengths, type ListSource } from '#server/graph/lists/plan.ts';
import { noProperties } from '#server/graph/payload/large-properties.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { toSchemaNames } from '#server/graph/schema-names.ts';
import type { ThroughField } from '#server/graph/through-fields.ts';
import { quickItems } from '../context/long-work.ts';
import { andThen, orElse, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { edgeResolvers, readableOfEdge, type ConnectionArguments, type Edge } from '../lists/connections.ts';
import { countedConditions, planList, type ListArguments } from '../lists/list-plan.ts';
import type { Page } from '../lists/pages.ts';
import type { TwoWayList } from '../lists/paging.ts';
import type { FieldInfo, FieldResolvers } from '../resolvers/resolver.ts';
import { Distinct } from './distinct.ts';
import type { Entry, EntryStream, Position, Sorted, Ways } from './entries.ts';
import { EntryOrder, withEdgeOrders } from './order.ts';
import { PathReader } from './path-reader.ts';
import { countByQueries, QueriedEntries, queriesOf, type Queries } from './queried-entries.ts';
import { SeenConditions } from './seen-conditions.ts';
import { allNamed, allSorted, namingCondition, SortedEntries, type Asked } from './sorted-entries.ts';
import { Walk } from './walk.ts';

/** How many entries are checked against `except`, `where` and the conditions of last steps, for one page or count. */
const checkedMax = 10_000;
/** So many entries are counted at a time. */
const countedAtOnce = 1_000;
/** A longer list is counted without reading it, if that is possible. */
const countedFirst = bound(countedAtOnce, { small: 2 });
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

/** The search for the entries of a list, in one direction. */
interface Search {
  readonly asked: Asked;
  readonly start: Sorted<Position> | null;
  readonly fill: PageFill<Entry, Promise<unknown>>;
  /** The sources of the plan that have not been tried. */
  readonly sources: ListSource[];
  /** Undefined: they have not been looked for. */
  readonly queries: Queries | null | undefined;
}

/** A search begins with it, and so takes its first source as it takes a fallback. */
const noStream: EntryStream = { hasEnded: false, next: () => waitFor(null) };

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
  /** The same without the entries that an order leaves out. */
  readonly #counted: Conditions = [];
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
    info: FieldInfo,
  ) {
    this.#args = args;
    this.#order = ordersOfTime[field.repeats ? 'repeated' : 'once'];
    if (args.where || args.orderBy || args.thenBy) {
      const list = { type: field.itemType, association: null, withOrders: withEdgeOrders };
      const plan = planList(context, list, args, info);
      const { type, where, orders: order } = plan;
      this.#where = where;
      this.#counted = countedConditions(plan);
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
    for (let wanted = countedFirst + 1; ; wanted += countedAtOnce) {
      const { asked, fill } = yield* this.#findFromStart(wanted);
      if (fill.head.complete) return fill.found.length;
      const { ends, walk } = asked;
      // Beyond the bound of a repeated step, a count would tell of a part only.
      const isPart = walk.isCut && ends.lists.some(({ step }) => step.isRepeated);
      if (isPart && wanted > countedAtOnce) return null;
      const sum = isPart || wanted > countedFirst + 1 ? null : yield* waitFor(this.#countAtOnce(asked));
      if (sum !== null || fill.found.length < wanted || ends.reader.unfiltered.lookups > countLookupsMax) return sum;
    }
  }

  /** Counts a list without reading it: by the stored counts of its last lists, or by queries. */
  #countAtOnce(asked: Asked): MaybePromise<number | null> {
    const { ends, order, since, until, where } = asked;
    const isWhole = where.length === 0 && order.orders.length === 0 && since === null && until === null;
    const byQueries = () => perform(countByQueries({ ...asked, where: this.#counted }));
    return orElse(
      () => andThen(isWhole ? perform(ends.sumOfCounts()) : null, (sum) => sum ?? byQueries()),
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
    return andThen(perform(search), ({ asked, fill: { found, head, last } }) => {
      const [stoppedAt, isFull] = [head.complete ? null : last, found.length > first];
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
    const names = namingCondition(asked) === undefined ? null : 'entries';
    // Several lists are merged whatever their lengths are. A single one is read as an ordinary list is, unless its entries would have to be loaded for that.
    const isSingle = ends.listCount === 1 && ends.reader.unfiltered.holdsAll(ends.field.itemType);
    const selects = isSingle && (ends.field.checksEnds || where.some(({ kind }) => kind !== 'not'));
    const queries = names === null && (this.isSorted || selects) ? yield* queriesOf(asked) : undefined;
    const { length = 0, work = 'conditions' } = queries ?? {};
    const isDense = length <= wholeLengths[work];
    const plan = planOf({ wanted: this.isSorted ? 'all' : 'head', names, length, work, isDense });
    const fill = new PageFill(noStream, (entries) => waitFor(this.#passing(asked, entries)), checkedMax);
    return yield* this.#findMore(wanted, { asked, start, fill, sources: [...plan], queries });
  }

  /** Goes on until at least `wanted` entries of the list are found, or all. A fallback begins behind the last entry that was checked. */
  *#findMore(wanted: number, search: Search): Waiting<Search> {
    const { asked, fill, sources } = search;
    const isFiltered = this.#seen !== null || asked.ends.field.checksEnds;
    const hasFallback = () => isFiltered && sources.length > 0 && fill.stream instanceof Distinct;
    while (!(yield* fill.upTo(wanted, { hasFallback: hasFallback() })) && !fill.isAtBound) {
      const source = sources.shift();
      // If the last source fails, the lists themselves are read.
      const stream = yield* this.#streamOf(source ?? (this.isSorted ? 'all' : 'head'), search);
      fill.stream = stream ?? fill.stream;
    }
    return search;
  }

  /** Null if the source does not have this list. */
  *#streamOf(source: ListSource, { asked, fill, queries, start: first }: Search): Waiting<EntryStream | null> {
    const [{ ends, sign, since, until, walk }, start] = [asked, fill.last ?? first];
    ends.reader.context.plans?.current?.tried.add(source);
    if (source === 'head') return new Distinct(ends, { sign, start, since, until }, () => (walk.isCut = true));
    if (source === 'query') {
      const found = queries === undefined ? yield* queriesOf(asked) : queries;
      return found && found.length > wholeLengths[found.work] ? new QueriedEntries(asked, found, start) : null;
    }
    const named = source === 'named' ? namingCondition(asked) : undefined;
    const all = named ? yield* allNamed(asked, named) : yield* waitFor((this.#sorted ??= perform(allSorted(asked))));
    return all && new SortedEntries(asked, all, start);
  }

  /** The entries that `except` and `where` leave. */
  #passing({ ends: { exceptions, reader } }: Asked, entries: readonly Entry[]): MaybePromise<readonly Entry[]> {
    const seen = this.#seen;
    if (exceptions === null && seen === null) return entries.filter(({ isOut }) => !isOut);
    const passes = (entry: Entry): MaybePromise<boolean> => {
      const isKept = !entry.isOut && (exceptions?.keeps(entry.to, entry) ?? true);
      return seen === null ? isKept : andThen(isKept, (yes) => yes && seen.holdsFor(entry.to));
    };
    return andThen(reader.work.map(entries, passes, quickItems / 4), (areKept) =>
      entries.filter((_, nth) => areKept[nth]),
    );
  }
}

function isTrue(): boolean {
  return true;
}
