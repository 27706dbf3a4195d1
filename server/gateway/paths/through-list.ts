/** The connection of a field with `@through`: its arguments, cursors, pages and count. */
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { oncePer } from '#server/graph/once-per.ts';
import { decodeCursor, decodeIndexCursor, encodeCursor, encodeIndexCursor } from '#server/graph/opaque-text.ts';
import type { Conditions, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { compareInDirection, directionMark, directions } from '#server/graph/query/directions.ts';
import { indexedValue } from '#server/graph/query/scan.ts';
import { ordersIn, type Filterable } from '#server/graph/query/where.ts';
import { edgeOrders, type ThroughField } from '#server/graph/through-fields.ts';
import { operatorName } from '#schema/logical-operators.ts';
import { andThen, orElse, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { GraphReader } from '../context/reader.ts';
import { edgeResolvers, type ConnectionArguments, type Edge } from '../resolvers/connections.ts';
import { filterableOf, statedConditions, type SchemaOfList } from '../resolvers/filterable.ts';
import { ofAnotherOrder } from '../resolvers/filtered-list.ts';
import type { ListArguments } from '../resolvers/list-plan.ts';
import type { Page } from '../resolvers/pages.ts';
import type { TwoWayList } from '../resolvers/paging.ts';
import type { FieldResolvers } from '../resolvers/resolver.ts';
import { BackwardMerge } from './backward-merge.ts';
import { distinct, firstOf, positionAfter, type Entry, type Position, type Sorted, type Ways } from './entries.ts';
import { IndexedEntries } from './indexed-entries.ts';
import { Merge } from './merge.ts';
import { SeenConditions } from './seen-conditions.ts';
import { growth, Walk } from './walk.ts';
import { inTextOrderOf } from '#server/graph/query/former-texts.ts';
import { StepMeter } from '../context/long-work.ts';
import { noProperties } from '#server/graph/payload/large-properties.ts';

/** How many entries are checked against `except`, `where` and the conditions of last steps, for one page or count. */
const checkedMax = 10_000;
const countMax = 1_000;
const hiddenInRowMax = 16;

export interface ThroughEdge extends Omit<Edge, 'type'>, Sorted<Position> {
  readonly path: string;
  readonly ways: () => MaybePromise<Ways>;
}

export const throughEdgeResolvers: FieldResolvers = {
  ...edgeResolvers,
  from: ({ from, type }: ThroughEdge, _args, { reader }) => (type === '' ? null : reader.entity(from)),
  pathCount: (edge: ThroughEdge) => andThen(edge.ways(), ({ pathCount }) => pathCount),
  distance: (edge: ThroughEdge) => andThen(edge.ways(), ({ distance }) => distance),
};

/** The entries of a list in their order, a portion at a time. See `Merge`. */
interface Source {
  readonly mayOverlap: boolean;
  next(count: number): Waiting<readonly Sorted<Entry>[] | null>;
}

/** How far the entries of a source have been checked. */
interface Search {
  readonly source: Source;
  readonly found: readonly Sorted<Entry>[];
  /** The last entry that was checked. */
  readonly last: Sorted<Entry> | null;
  /** How many more may be checked. Negative: `checkedMax` has ended the search. */
  readonly left: number;
}

interface SortedProgress {
  /** -1: the list is read backwards. */
  readonly sign: 1 | -1;
  rest: readonly Sorted<Entry>[];
  /** The last entry that was returned. */
  last: Sorted<Position> | null;
}

interface IndexedProgress {
  readonly indexed: IndexedEntries;
  /** The last entry that was read. It may be hidden. */
  last: Sorted<Position> | null;
  /** The lists that take over from the indexes. Null if the indexes have not failed. */
  lists: Source | null;
}

/** They are sorted by like properties, under names that no property can have. */
const edgeProperties = edgeOrders.map((field) => {
  const property = { name: `@${field}`, kind: 'Float', list: false, required: true, defaultValue: undefined };
  return { field, property: property satisfies PropertyDeclaration };
});

const withEdgeOrders = oncePer((own: Filterable['properties']): Filterable['properties'] => {
  const properties = new Map(own);
  const isTaken = (name: string): boolean => own.get(name)?.property.isIndexed === true;
  for (const { field, property } of edgeProperties)
    properties.set(operatorName(field, isTaken), { property, isOfAssociation: false });
  return properties;
});

export class ThroughList implements TwoWayList<ThroughEdge, Sorted<Position>> {
  readonly #context: OperationContext;
  readonly #walk: Walk;
  readonly #args: ConnectionArguments;
  readonly #where: Conditions = [];
  readonly #orders: readonly IndexOrder[] = [];
  /** For each order, the field of the edge that it is about, if it is not about the entity. */
  readonly #edgeFields: readonly ReturnType<typeof edgeFieldOf>[] = [];
  /** The conditions and the order that are about the entities, if there are any. */
  readonly #asked: SeenConditions | null = null;
  /** The search from the start of the list, which its page and its counts share. Null: there is none, or it is in use. */
  #fromStart: Search | null = null;
  #sorted: MaybePromise<readonly Sorted<Entry>[]> | undefined;

  constructor(
    context: OperationContext,
    { field, start }: { readonly field: ThroughField; readonly start: Entity },
    args: ListArguments,
    schema: SchemaOfList,
  ) {
    this.#context = context;
    this.#walk = new Walk(context, field, start.id);
    this.#args = args;
    if (!args.where && !args.orderBy && !args.thenBy) return;
    const type = field.itemType;
    const asked = filterableOf(context, schema, { type, association: null });
    const properties = withEdgeOrders(asked.properties);
    this.#where = statedConditions(context, asked, args.where ?? {});
    this.#orders = ordersIn({ ...asked, properties }, [args.orderBy ?? {}, ...(args.thenBy ?? [])], sortForm);
    this.#edgeFields = this.#orders.map(edgeFieldOf);
    if (this.#where.length > 0 || this.#edgeFields.includes(undefined))
      this.#asked = new SeenConditions(context, { type, where: this.#where, order: this.#orders });
  }

  readonly cursor = ({ cursor }: ThroughEdge): string => cursor?.() ?? '';

  readonly count = (): MaybePromise<number | null> =>
    andThen(perform(this.#findFromStart(countMax + 1)), ({ found, left }) =>
      found.length > countMax || left < 0 ? this.#countOfLong() : found.length,
    );

  /** Counts a list without reading it. An order can leave entries out, as a condition does. */
  #countOfLong(): MaybePromise<number | null> {
    const { since = null, until = null } = this.#args;
    if (this.#where.length > 0 || this.#orders.length > 0 || since !== null || until !== null) return null;
    return orElse(
      () => perform(this.#walk.sumOfCounts()),
      (error) => {
        if (error instanceof GraphError && error.code === 'LIMIT_EXCEEDED') return null;
        throw error;
      },
    );
  }

  forwards(length: number, after: Sorted<Position> | null): MaybePromise<Page<ThroughEdge>> {
    const search = after === null ? this.#findFromStart(length + 1) : this.#find(length + 1, this.#after(after));
    return this.#page(length, search, after !== null || typeof this.#args.until === 'number');
  }

  backwards(length: number, before: Sorted<Position> | null): MaybePromise<Page<ThroughEdge>> {
    const source = this.#orders.length === 0 ? this.#oldestFirst(before) : this.#inOrder(before, -1);
    return this.#page(length, this.#find(length + 1, source), before !== null);
  }

  #page(first: number, search: Waiting<Search>, hasPreviousPage: boolean): MaybePromise<Page<ThroughEdge>> {
    const walk = this.#walk;
    return andThen(perform(search), ({ source: { mayOverlap }, found, last, left }) => {
      const stoppedAt = left < 0 ? last : null;
      const edgeOf = (entry: Sorted<Entry>): ThroughEdge => {
        const { time, to, from, type } = entry;
        const values = entry.values ?? this.#edgeFields.map((_, nth) => this.#valueAt(entry, nth));
        const path = walk.field.paths[entry.path]?.text ?? '';
        let ways: MaybePromise<Ways> | undefined = mayOverlap ? undefined : entry;
        const waysOf = () => (ways ??= perform(walk.withAllWays(entry)));
        return {
          time,
          to,
          from,
          type,
          properties: noProperties,
          unreadAt: from,
          values,
          path,
          ways: waysOf,
          cursor: () => this.#encode({ ...entry, values }),
        };
      };
      const isFull = found.length > first;
      return {
        edges: found.slice(0, first).map(edgeOf),
        hasNextPage: isFull || stoppedAt !== null,
        hasPreviousPage,
        isCut: walk.isCut,
        ...(!isFull && stoppedAt !== null && { lastChecked: edgeOf(stoppedAt) }),
      };
    });
  }

  *#findFromStart(wanted: number): Waiting<Search> {
    const earlier = this.#fromStart;
    this.#fromStart = null;
    return (this.#fromStart = yield* earlier ? this.#findMore(wanted, earlier) : this.#find(wanted, this.#after(null)));
  }

  *#find(wanted: number, opening: Waiting<Source>): Waiting<Search> {
    return yield* this.#findMore(wanted, { source: yield* opening, found: [], last: null, left: checkedMax });
  }

  /** Goes on until at least `wanted` entries of the list are found, or all. */
  *#findMore(wanted: number, earlier: Search): Waiting<Search> {
    let { source, found, last, left } = earlier;
    for (let round = 0; found.length < wanted && left >= 0; round++) {
      // Further entries probably match as often as the first ones did.
      const perMatch = found.length === 0 ? Infinity : Math.ceil((checkedMax - left) / found.length);
      if (last !== null && source instanceof Merge)
        source = (yield* this.#fromIndexes(last, Math.min(perMatch, checkedMax - left))) ?? source;
      const factor = Math.min(growth ** round, Math.max(2 ** round, perMatch));
      const entries = yield* source.next(Math.min(factor * (wanted - found.length), checkedMax));
      if (entries === null) break;
      const checked = entries.slice(0, left);
      found = found.concat(yield* this.#matching(yield* waitFor(this.#walk.kept(checked)), this.#asked?.holdsFor));
      last = checked.at(-1) ?? last;
      left -= entries.length;
    }
    return { source, found, last, left };
  }

  *#matching<Item extends Entry>(
    entries: readonly Item[],
    passes: ((id: EntityId) => MaybePromise<boolean>) | undefined,
  ): Waiting<readonly Item[]> {
    if (passes === undefined || entries.length === 0) return entries;
    const areMet = yield* waitFor(this.#walk.work.map(entries, ({ to }) => passes(to)));
    return entries.filter((_, index) => areMet[index]);
  }

  *#after(after: Sorted<Position> | null): Waiting<Source> {
    return (yield* this.#fromIndexes(after)) ?? (yield* this.#fromLists(after));
  }

  /** The entries from indexes. Null if the lists must be read. They also take over if the indexes fail later. */
  *#fromIndexes(after: Sorted<Position> | null, perMatch = 1): Waiting<Source | null> {
    if ((this.#asked === null && !this.#walk.field.checksEnds) || this.#orders.some(edgeFieldOf)) return null;
    const { since = null, until = null } = this.#args;
    const wanted = { where: yield* waitFor(this.#asked?.where() ?? []), perMatch, orders: this.#orders, since, until };
    const indexed = yield* IndexedEntries.of(this.#walk, this.#context.unfiltered, wanted);
    const progress: IndexedProgress | null = indexed && { indexed, last: after, lists: null };
    return progress && { mayOverlap: false, next: (count) => this.#nextIndexed(progress, count) };
  }

  *#nextIndexed(progress: IndexedProgress, count: number): Waiting<readonly Sorted<Entry>[] | null> {
    const heads = progress.lists === null ? yield* progress.indexed.after(progress.last, count) : null;
    if (heads === null) return yield* (progress.lists ??= yield* this.#fromLists(progress.last)).next(count);
    // Several paths may end in the same list.
    const different = yield* waitFor(this.#walk.work.finish(distinct(heads, false)));
    const all = yield* waitFor(this.#withValues(different, this.#context.unfiltered));
    const entries = all.toSorted((left, right) => this.compare(left, right)).slice(0, count);
    if (entries.length === 0) return null;
    progress.last = entries.at(-1) ?? null;
    const visible = yield* waitFor(this.#walk.visible(entries));
    // The lists know how to skip many hidden entries.
    if (visible.length === 0 && entries.length >= hiddenInRowMax)
      progress.lists = yield* this.#fromLists(progress.last);
    // An entry may become a cursor even if it fails a condition, so none with a hidden value is returned.
    return yield* this.#matching(yield* waitFor(this.#walk.admitted(visible)), this.#asked?.isReadable);
  }

  #fromLists(after: Sorted<Position> | null): Waiting<Source> {
    return this.#orders.length === 0 ? this.#newestFirst(after) : this.#inOrder(after, 1);
  }

  *#newestFirst(after: Position | null): Waiting<Source> {
    const { since = null, until = null } = this.#args;
    const start = until === null || (after !== null && after.time < until) ? after : positionAfter(until);
    return new Merge(this.#walk, yield* waitFor(this.#walk.ends()), { start, since });
  }

  *#oldestFirst(start: Position | null): Waiting<Source> {
    const { since = null, until = null } = this.#args;
    return new BackwardMerge(this.#walk, yield* waitFor(this.#walk.ends()), { start, since }, until);
  }

  *#inOrder(after: Sorted<Position> | null, sign: 1 | -1): Waiting<Source> {
    const progress = { rest: yield* waitFor((this.#sorted ??= perform(this.#allWithValues()))), last: after, sign };
    // A generator function that is made here would keep the whole operation in memory until a full garbage collection.
    return { mayOverlap: false, next: (count) => this.#nextInOrder(progress, count) };
  }

  *#nextInOrder(progress: SortedProgress, count: number): Waiting<readonly Sorted<Entry>[] | null> {
    const compare = (left: Sorted<Position>, right: Sorted<Position>): number =>
      progress.sign * this.compare(left, right);
    const { rest, last } = progress;
    if (last !== null) progress.rest = rest.filter((entry) => compare(entry, last) > 0);
    if (progress.rest.length === 0) return null;
    const entries = yield* waitFor(this.#walk.work.finish(firstOf(progress.rest, count, compare)));
    progress.last = entries.at(-1) ?? null;
    return entries;
  }

  /** All entries between `since` and `until`, with the values by which they are sorted. */
  *#allWithValues(): Waiting<readonly Sorted<Entry>[]> {
    const { since, until } = this.#args;
    const all = yield* this.#walk.all();
    const entries =
      (since ?? until ?? null) === null
        ? all
        : all.filter(({ time }) => time >= (since ?? time) && time < (until ?? time + 1));
    if (this.#asked !== null) this.#walk.noteVisible(entries);
    return yield* waitFor(this.#withValues(entries, this.#walk.reader));
  }

  #withValues(entries: readonly Entry[], reader: GraphReader): MaybePromise<readonly Sorted<Entry>[]> {
    const fields = this.#edgeFields;
    if (!fields.includes(undefined)) return entries;
    const withValues = (entry: Entry, entity: Entity | null): Sorted<Entry> => {
      const { time, to, from, type, path, pathCount, distance } = entry;
      const values = this.#orders.map((order, index) => {
        const field = fields[index];
        if (field !== undefined) return entry[field];
        return (
          (entity && indexedValue(this.#context.declarations, { entity, edge: null }, order, new StepMeter())) ?? ''
        );
      });
      // Several times faster than a spread.
      return { time, to, from, type, path, pathCount, distance, values };
    };
    return this.#walk.work.map(entries, (entry) =>
      andThen(reader.entity(entry.to), (entity) => withValues(entry, entity)),
    );
  }

  /** Entries with the same values are newest first. */
  compare(left: Sorted<Position>, right: Sorted<Position>): number {
    for (let index = 0; index < this.#orders.length; index++) {
      const one = this.#valueAt(left, index);
      const other = this.#valueAt(right, index);
      const direction = this.#orders[index] ?? directions.ASC;
      const order =
        typeof one === 'number'
          ? (direction.isDescending ? -1 : 1) * (one - Number(other))
          : compareInDirection(direction, one, String(other));
      if (order !== 0) return order;
    }
    return this.#walk.compare(left, right);
  }

  /** An entry has `values` only if some are those of its entity. */
  #valueAt(position: Sorted<Position & Partial<Pick<Ways, 'pathCount' | 'distance'>>>, nth: number): string | number {
    const field = this.#edgeFields[nth];
    return position.values?.[nth] ?? (field && position[field]) ?? '';
  }

  /** Names the order in a cursor. Null: the time and the end are enough, so the cursor is that of a list of associations. */
  #cursorKind(): string | null {
    const orders = this.#orders.map((order) => directionMark(order) + order.property);
    return orders.length === 0 && !this.#walk.field.repeats ? null : orders.join('');
  }

  #encode(entry: Sorted<Entry>): string {
    const order = this.#cursorKind();
    if (order === null) return encodeCursor(entry);
    const { from, type } = this.#walk.field.repeats ? entry : positionAfter(entry.time);
    return encodeIndexCursor({
      value: [entry.time, from, type, ...(entry.values ?? [])].map(String),
      id: entry.to,
      order,
    });
  }

  positionOf(cursor: string, argument: string): Sorted<Position> {
    const kind = this.#cursorKind();
    if (kind === null) {
      const { time, to } = decodeCursor(cursor);
      return positionAfter(time, to);
    }
    const { value, id, order } = inTextOrderOf(this.#orders, decodeIndexCursor(cursor));
    const [time, from, type, ...texts] = typeof value === 'string' ? [] : (value ?? []);
    const values = this.#orders.map((each, index) =>
      edgeFieldOf(each) ? Number(texts[index]) : (texts[index] ?? Number.NaN),
    );
    const isValid = [Number(time), Number(from), ...values].every(
      (each) => typeof each === 'string' || Number.isSafeInteger(each),
    );
    if (order === kind && type !== undefined && isValid)
      return { time: Number(time), to: id, from: Number(from) as EntityId, type, values };
    throw ofAnotherOrder(argument);
  }
}

function edgeFieldOf(order: IndexOrder): (typeof edgeOrders)[number] | undefined {
  return edgeProperties.find(({ property }) => property.name === order.property)?.field;
}
