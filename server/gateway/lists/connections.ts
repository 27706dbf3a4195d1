/** Connections and edges as in the Relay specification, for lists of any kind, and the pages of these lists. */
import { idsIn, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Entity, ListPosition, Properties } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { comparePositions, decodeCursor, encodeCursor } from '#server/graph/opaque-text.ts';
import { reversed } from '#server/graph/query/indexed-query.ts';
import { countOfType, pageOfType } from '#server/graph/query/type-queries.ts';
import { planned, type ExplainedLists } from '../context/explain-lists.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { mapKeepingErrors, type GraphReader } from '../context/reader.ts';
import { answered } from '../rules/visible-queries.ts';
import { pageLength } from '../resolvers/arguments.ts';
import { readPage, readPageBackwards, type Page, type PageRequest } from './pages.ts';
import { Paging, type PagingArguments, type TwoWayList } from './paging.ts';
import type { FieldResolvers } from '../resolvers/resolver.ts';

/** An edge of a list, as clients see it. An Association is one. */
export interface Edge extends ListPosition {
  /** The type of its association, if it has one. */
  readonly type?: string | undefined;
  readonly properties: Properties;
  /** For a list that is not sorted by time. */
  readonly cursor?: () => string;
}

interface ConnectionOptions<Item> {
  readonly page: () => MaybePromise<Page<Item>>;
  /** Counts the entries, or returns null if they are too many. */
  readonly count?: (() => MaybePromise<number | null>) | undefined;
  readonly countBefore?: (cursor: string | null, max: number) => MaybePromise<number | null>;
  readonly cursor?: ((edge: Item) => string) | undefined;
}

const reads = {
  page: { wanted: 'page', list: 'parent' },
  search: { wanted: 'search', list: 'parent' },
  count: { wanted: 'count', list: 'parent' },
} as const;

/** A list, of which one page is requested. The page and the total count are read only if they are selected. */
export class Connection<Item extends ListPosition = Edge> {
  readonly #options: ConnectionOptions<Item>;
  #page: MaybePromise<Page<Item>> | undefined;
  #count: MaybePromise<number | null> | undefined;
  #isSearch = false;

  constructor(options: ConnectionOptions<Item>) {
    this.#options = options;
  }

  /** Makes its plan call it a search. */
  asSearch(): this {
    this.#isSearch = true;
    return this;
  }

  page(plans: ExplainedLists | null = null): MaybePromise<Page<Item>> {
    const options = this.#options;
    if (plans === null) return (this.#page ??= options.page());
    return (this.#page ??= plans.read(this.#isSearch ? reads.search : reads.page, options.page.bind(options)));
  }

  count(plans: ExplainedLists | null = null): MaybePromise<number | null> {
    const options = this.#options;
    if (options.count === undefined) return null;
    return plans === null ? (this.#count ??= options.count()) : plans.read(reads.count, options.count.bind(options));
  }

  countBefore(cursor: string | null, max: number): MaybePromise<number | null> {
    if (this.#options.countBefore !== undefined) return this.#options.countBefore(cursor, pageLength(max, 'max'));
    throw new GraphError('BAD_INPUT', 'a search has no countBefore without sortBy: ask for its totalCount');
  }

  cursor(edge: Item | undefined): string | null {
    return edge === undefined ? null : (this.#options.cursor ?? encodeCursor)(edge);
  }
}

export function twoWayConnection<Item extends ListPosition, Position>(
  list: TwoWayList<Item, Position>,
  args: PagingArguments,
): Connection<Item> {
  return new Connection(new Paging(list, args));
}

export const connectionResolvers: FieldResolvers = {
  totalCount: (connection: Connection, _args, { plans }) => connection.count(plans),
  countBefore: (connection: Connection, args: { readonly cursor?: string | null; readonly max: number }, { plans }) =>
    planned(plans, reads.count, () => connection.countBefore(args.cursor ?? null, args.max)),
  isCut: (connection: Connection, _args, { plans }) => andThen(connection.page(plans), ({ isCut = false }) => isCut),
  edges: (connection: Connection, _args, { plans }) => andThen(connection.page(plans), ({ edges }) => edges),
  nodes: (connection: Connection, _args, { plans, reader }) =>
    andThen(connection.page(plans), ({ edges }) => mapKeepingErrors(edges, ({ to }) => reader.entity(to))),
  pageInfo: (connection: Connection, _args, { plans }) =>
    andThen(connection.page(plans), ({ edges, ...page }) => ({
      ...page,
      startCursor: connection.cursor(page.firstChecked ?? edges[0]),
      endCursor: connection.cursor(page.lastChecked ?? edges.at(-1)),
    })),
};

export function cursorOfEdge(edge: Edge): string {
  return edge.cursor?.() ?? encodeCursor(edge);
}

export const edgeResolvers: FieldResolvers = {
  cursor: cursorOfEdge,
  node: ({ to }: Edge, _args, { reader }) => reader.entity(to),
};

/** For edges whose properties are JSON. An object type needs no resolver, since it has only the declared ones. */
export const jsonEdgeResolvers: FieldResolvers = {
  properties: (edge: Edge, _args, context) => readableOfEdge(edge, context),
};

/** The properties of an edge that the client may read, under their stored names. */
export function readableOfEdge({ type = '', properties }: Edge, context: OperationContext): Properties {
  return context.readable(properties, context.declarations.associations.get(type)?.properties?.properties);
}

export interface ConnectionArguments extends PagingArguments {
  readonly since?: number | null;
  readonly until?: number | null;
}

/** `count`: for a list with `since` or `until`, which is shorter than the stored one. */
export function associationConnection(
  { reader }: OperationContext,
  { from, type }: { readonly from: EntityId; readonly type: string },
  args: ConnectionArguments,
  count?: () => MaybePromise<number | null>,
): Connection {
  const list: TwoWayList<Edge, ListPosition> = new AssociationList(reader, from, type, args);
  return twoWayConnection(count ? Object.assign(list, { count }) : list, args);
}

/** A class, because each row of an answer makes one, and closures would take several times the memory. */
class AssociationList implements TwoWayList<Edge, ListPosition> {
  readonly #reader: GraphReader;
  readonly #from: EntityId;
  readonly #type: string;
  readonly #args: ConnectionArguments;
  readonly positionOf = decodeCursor;
  readonly compare = comparePositions;

  constructor(reader: GraphReader, from: EntityId, type: string, args: ConnectionArguments) {
    this.#reader = reader;
    this.#from = from;
    this.#type = type;
    this.#args = args;
  }

  forwards(first: number, after: ListPosition | null, end?: ListPosition): MaybePromise<Page<Edge>> {
    const request = this.#request(first, after);
    const endsEarlier = end !== undefined && end.time > (request.since ?? -Infinity);
    return readPage(this.#reader, endsEarlier ? { ...request, since: end.time } : request);
  }

  backwards(first: number, after: ListPosition | null): MaybePromise<Page<Edge>> {
    return readPageBackwards(this.#reader, this.#request(first, after));
  }

  count(): MaybePromise<number> {
    return this.#reader.count(this.#from, this.#type);
  }

  #request(first: number, after: ListPosition | null): PageRequest {
    const { since = null, until = null } = this.#args;
    return { from: this.#from, type: this.#type, first, after, since, until };
  }
}

/** All entities of a type, newest first. */
export function allOfType(context: OperationContext, type: string, args: PagingArguments): Connection {
  const { reader } = context;
  const read = (query: StoreQuery, length: number, hasPreviousPage: boolean): MaybePromise<Page<Edge>> =>
    andThen(reader.query(query), (result) =>
      andThen(entitiesOf(context, idsIn(answered(result))), (entities) => ({
        edges: entities.slice(0, length).flatMap((entity) => (entity === null ? [] : [edgeTo(entity)])),
        hasNextPage: entities.length > length || isPartial(result),
        hasPreviousPage,
      })),
    );
  return twoWayConnection<Edge, EntityId>(
    {
      positionOf: (cursor) => decodeCursor(cursor).to,
      compare: ({ to }, id) => id - to,
      forwards: (length, id) => read(pageOfType(type, id, length + 1), length, id !== null),
      backwards: (length, id) => read(reversed(pageOfType(type, id, length + 1)), length, id !== null),
      count: () => andThen(andThen(reader.query(countOfType(type)), answered), numberIn),
    },
    args,
  );
}

/** The edge of an entity that is not listed by associations. */
export function edgeTo({ id, createdAt }: Entity): Edge {
  return { time: createdAt, to: id, properties: {} };
}

/** Entities by id, in order; null where one is gone. */
export function entitiesOf(
  { reader }: OperationContext,
  ids: readonly EntityId[],
): MaybePromise<readonly (Entity | null)[]> {
  return allOf(ids.map((id) => reader.entity(id)));
}

export function numberIn(result: StoreResult): number {
  return result.kind === 'number' ? result.value : 0;
}

/** Whether there may be more than the result has. */
export function isPartial(result: StoreResult): boolean {
  return result.kind === 'ids' && result.isPartial === true;
}
