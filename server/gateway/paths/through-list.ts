/** The connection of a field with `@through`: its arguments, cursors, pages and count. */
import type { PropertyDeclaration } from '#server/graph/declarations.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { decodeCursor, decodeIndexCursor, encodeCursor, encodeIndexCursor } from '#server/graph/opaque-text.ts';
import type { Conditions, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { touchedBy } from '#server/graph/query/touched-by.ts';
import { sortForm, valueForm } from '#server/graph/query/property-indexes.ts';
import { compareValues, indexedValue } from '#server/graph/query/scan.ts';
import { conditionsOf, ordersIn } from '#server/graph/query/where.ts';
import { edgeOrders, type ThroughField } from '#server/graph/through-fields.ts';
import { operatorName } from '#schema/logical-operators.ts';
import { andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { pageLength } from '../resolvers/arguments.ts';
import { Connection, edgeResolvers, type ConnectionArguments, type Edge } from '../resolvers/connections.ts';
import { filterableOf, type SchemaOfList } from '../resolvers/filterable.ts';
import type { ListArguments } from '../resolvers/filtered-list.ts';
import type { Page } from '../resolvers/pages.ts';
import type { FieldResolvers } from '../resolvers/resolver.ts';
import type { VisibleEntity } from '../rules/read-authorizer.ts';
import { VisibleConditions } from './visible-conditions.ts';
import { compareEntries, firstOf, positionAfter, type Entry, type Position, type Ways } from './entries.ts';
import { Merge } from './merge.ts';
import { growth, Walk } from './walk.ts';

/** How many entries are checked against `except` and `where`, for one page or count. */
const checkedMax = 10_000;
const countMax = 1_000;

export interface ThroughEdge extends Edge, Position {
  readonly path: string;
  readonly ways: () => MaybePromise<Ways>;
}

export const throughEdgeResolvers: FieldResolvers = {
  ...edgeResolvers,
  from: ({ from, type }: ThroughEdge, _args, { reader }) => (type === '' ? null : reader.entity(from)),
  pathCount: (edge: ThroughEdge) => andThen(edge.ways(), ({ pathCount }) => pathCount),
  distance: (edge: ThroughEdge) => andThen(edge.ways(), ({ distance }) => distance),
};

/** `values`: by which the list is sorted. Absent: it is newest first. */
type Sorted<Item> = Item & { readonly values?: readonly (string | number)[] };

/** The entries of a list in their order, a portion at a time. See `Merge`. */
interface Source {
  readonly mayOverlap: boolean;
  next(count: number): Waiting<readonly Sorted<Entry>[] | null>;
}

/** They are sorted by like properties, under names that no property can have. */
const edgeProperties = edgeOrders.map((field) => {
  const property = { name: `@${field}`, kind: 'Float', list: false, required: true, defaultValue: undefined };
  return { field, property: property satisfies PropertyDeclaration };
});

export class ThroughList {
  readonly #context: OperationContext;
  readonly #walk: Walk;
  readonly #args: ConnectionArguments;
  readonly #where: Conditions = [];
  readonly #orders: readonly IndexOrder[] = [];
  /** The stored names of the properties that the conditions and the orders are about. */
  readonly #properties: readonly string[] = [];
  #sorted: MaybePromise<readonly Sorted<Entry>[]> | undefined;

  constructor(
    context: OperationContext,
    { field, start }: { readonly field: ThroughField; readonly start: Entity },
    args: ConnectionArguments & ListArguments,
    schema: SchemaOfList,
  ) {
    this.#context = context;
    this.#walk = new Walk(context, field, start.id);
    this.#args = args;
    if (!args.where && !args.orderBy && !args.thenBy) return;
    const type = field.itemType;
    const asked = filterableOf(context, schema, { type, association: null });
    const properties = new Map(asked.properties);
    const isTaken = (name: string): boolean => asked.properties.get(name)?.property.isIndexed === true;
    for (const { field: name, property } of edgeProperties)
      properties.set(operatorName(name, isTaken), { property, isOfAssociation: false });
    const where = (this.#where = conditionsOf(asked, args.where ?? {}, sortForm));
    const orders = [args.orderBy ?? {}, ...(args.thenBy ?? [])];
    const order = (this.#orders = ordersIn({ ...asked, properties }, orders, sortForm));
    const touched = touchedBy({ kind: 'indexed', type, within: null, where, order, after: null, length: 0 });
    const keys = new Set(touched.flatMap((each) => (each.kind === 'property' && !each.isAway ? each.property : [])));
    this.#properties = [...asked.properties.values()].flatMap(({ property }) =>
      keys.has(valueForm(property).key) || keys.has(sortForm(property).key) ? property.name : [],
    );
  }

  connection(): Connection<ThroughEdge> {
    const first = pageLength(this.#args.first);
    const after = typeof this.#args.after === 'string' ? this.#decode(this.#args.after) : null;
    return new Connection({
      page: () => this.page(first, after),
      count: () =>
        andThen(perform(this.#find(countMax + 1, null)), ({ found, stoppedAt }) =>
          found.length > countMax || stoppedAt !== null ? null : found.length,
        ),
      cursor: ({ cursor }) => cursor?.() ?? '',
    });
  }

  page(first: number, after: Sorted<Position> | null): MaybePromise<Page<ThroughEdge>> {
    const walk = this.#walk;
    return andThen(perform(this.#find(first + 1, after)), ({ found, stoppedAt, mayOverlap }) => {
      const edgeOf = (entry: Sorted<Entry>): ThroughEdge => {
        const { time, to, from, type, properties } = entry;
        const path = walk.field.paths[entry.path]?.text ?? '';
        let ways: MaybePromise<Ways> | undefined = mayOverlap ? undefined : entry;
        const waysOf = () => (ways ??= perform(walk.withAllWays(entry)));
        return { time, to, from, type, properties, path, ways: waysOf, cursor: () => this.#encode(entry) };
      };
      const isFull = found.length > first;
      return {
        edges: found.slice(0, first).map(edgeOf),
        hasNextPage: isFull || stoppedAt !== null,
        hasPreviousPage: after !== null || typeof this.#args.until === 'number',
        isCut: walk.isCut,
        ...(!isFull && stoppedAt !== null && { lastChecked: edgeOf(stoppedAt) }),
      };
    });
  }

  /** At least `wanted` entries of the list, or all. `stoppedAt`: the last one that was checked, if `checkedMax` has ended the search. */
  *#find(wanted: number, after: Sorted<Position> | null) {
    const source = yield* this.#orders.length === 0 ? this.#newestFirst(after) : this.#inOrder(after);
    const conditions = new VisibleConditions(this.#context.declarations, this.#walk.reader, this.#walk.work);
    const { mayOverlap } = source;
    const found: Sorted<Entry>[] = [];
    let last: Sorted<Entry> | null = null;
    for (let factor = 1, left = checkedMax; found.length < wanted; factor *= growth) {
      const entries = yield* source.next(Math.min(factor * (wanted - found.length), checkedMax));
      if (entries === null) break;
      const checked = entries.slice(0, left);
      found.push(...(yield* this.#matching(yield* waitFor(this.#walk.kept(checked)), conditions)));
      last = checked.at(-1) ?? last;
      left -= entries.length;
      if (left < 0) return { found, stoppedAt: last, mayOverlap };
    }
    return { found, stoppedAt: null, mayOverlap };
  }

  /** As in other lists, an entity is left out if the client may not read a value by which it would be found or sorted. */
  *#matching<Item extends Entry>(entries: readonly Item[], conditions: VisibleConditions): Waiting<readonly Item[]> {
    if (this.#where.length === 0 && this.#properties.length === 0) return entries;
    const { reader, work } = this.#walk;
    const matches = (entity: VisibleEntity | null): MaybePromise<boolean> =>
      entity !== null &&
      !this.#properties.some((name) => entity.unreadable?.has(name)) &&
      conditions.meets({ entity, edge: null }, this.#where);
    const areMet = yield* waitFor(work.map(entries, ({ to }) => andThen(reader.entity(to), matches)));
    return entries.filter((_, index) => areMet[index]);
  }

  *#newestFirst(after: Position | null): Waiting<Source> {
    const { since = null, until = null } = this.#args;
    const start = until === null || (after !== null && after.time < until) ? after : positionAfter(until);
    return new Merge(this.#walk, yield* waitFor(this.#walk.ends()), { start, since });
  }

  *#inOrder(after: Sorted<Position> | null): Waiting<Source> {
    const { work } = this.#walk;
    const compare = (left: Sorted<Position>, right: Sorted<Position>): number => this.#compare(left, right);
    let rest = yield* waitFor((this.#sorted ??= perform(this.#withValues())));
    let last = after;
    return {
      mayOverlap: false,
      *next(count) {
        rest = rest.filter((entry) => last === null || compare(entry, last) > 0);
        const entries = yield* waitFor(work.finish(firstOf(rest, count, compare)));
        last = entries.at(-1) ?? null;
        return last === null ? null : entries;
      },
    };
  }

  /** All entries between `since` and `until`, with the values by which they are sorted. */
  *#withValues(): Waiting<readonly Sorted<Entry>[]> {
    const { reader, work } = this.#walk;
    const { since, until } = this.#args;
    const entries = (yield* this.#walk.all()).filter(
      ({ time }) => time >= (since ?? time) && time < (until ?? time + 1),
    );
    const fields = this.#orders.map(edgeFieldOf);
    const withValues = (entry: Entry, entity: Entity | null): Sorted<Entry> => ({
      ...entry,
      values: this.#orders.map((order, index) => {
        const field = fields[index];
        if (field !== undefined) return entry[field];
        return (entity && indexedValue(this.#context.declarations, { entity, edge: null }, order)) ?? '';
      }),
    });
    const needsEntity = fields.includes(undefined);
    return yield* waitFor(
      work.map(entries, (entry) =>
        andThen(needsEntity ? reader.entity(entry.to) : null, (entity) => withValues(entry, entity)),
      ),
    );
  }

  /** Entries with the same values are newest first. */
  #compare(left: Sorted<Position>, right: Sorted<Position>): number {
    for (let index = 0; index < this.#orders.length; index++) {
      const [one = '', other = ''] = [left.values?.[index], right.values?.[index]];
      const order = typeof one === 'number' ? one - Number(other) : compareValues(one, String(other));
      if (order !== 0) return this.#orders[index]?.isDescending === true ? -order : order;
    }
    return compareEntries(left, right);
  }

  /** Names the order in a cursor. Null: the time and the end are enough, so the cursor is that of a list of associations. */
  #cursorKind(): string | null {
    const orders = this.#orders.map(({ property, isDescending }) => `${isDescending ? '-' : '+'}${property}`);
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

  #decode(cursor: string): Sorted<Position> {
    const kind = this.#cursorKind();
    if (kind === null) {
      const { time, to } = decodeCursor(cursor);
      return positionAfter(time, to);
    }
    const { value, id, order } = decodeIndexCursor(cursor);
    const [time, from, type, ...texts] = [value ?? []].flat();
    const values = this.#orders.map((each, index) =>
      edgeFieldOf(each) ? Number(texts[index]) : (texts[index] ?? Number.NaN),
    );
    const isValid = [Number(time), Number(from), ...values].every(
      (each) => typeof each === 'string' || Number.isSafeInteger(each),
    );
    if (order === kind && type !== undefined && isValid)
      return { time: Number(time), to: id, from: Number(from) as EntityId, type, values };
    throw new GraphError('BAD_INPUT', 'after is a cursor of a list with another order: begin with the first page');
  }
}

function edgeFieldOf(order: IndexOrder): (typeof edgeOrders)[number] | undefined {
  return edgeProperties.find(({ property }) => property.name === order.property)?.field;
}
