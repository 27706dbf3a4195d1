/** Connections and edges as in the Relay specification, for lists of any kind, and the pages of these lists. */
import { idsIn, type StoreResult } from '#server/graph/cache-key.ts';
import type { Entity, ListPosition, Properties } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { encodeCursor } from '#server/graph/opaque-text.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { mapKeepingErrors } from '../context/reader.ts';
import { cursorOf, pageLength } from './arguments.ts';
import { readPage, type Page } from './pages.ts';
import type { FieldResolvers } from './resolver.ts';

/** An edge of a list, as clients see it. An Association is one. */
export interface Edge extends ListPosition {
  readonly properties: Properties;
  /** For a list that is not sorted by time. */
  readonly cursor?: () => string;
}

interface ConnectionOptions<Item> {
  readonly page: () => MaybePromise<Page<Item>>;
  /** Null: too many to be counted. */
  readonly count?: () => MaybePromise<number | null>;
  readonly cursor?: (edge: Item) => string;
}

/** A list, of which one page is requested. The page and the total count are read only if they are selected. */
export class Connection<Item extends ListPosition = Edge> {
  readonly #options: ConnectionOptions<Item>;
  #page: MaybePromise<Page<Item>> | undefined;

  constructor(options: ConnectionOptions<Item>) {
    this.#options = options;
  }

  page(): MaybePromise<Page<Item>> {
    return (this.#page ??= this.#options.page());
  }

  count(): MaybePromise<number | null> {
    return this.#options.count?.() ?? null;
  }

  cursor(edge: Item | undefined): string | null {
    return edge === undefined ? null : (this.#options.cursor ?? encodeCursor)(edge);
  }
}

export const connectionResolvers: FieldResolvers = {
  totalCount: (connection: Connection) => connection.count(),
  isCut: (connection: Connection) => andThen(connection.page(), ({ isCut = false }) => isCut),
  edges: (connection: Connection) => andThen(connection.page(), ({ edges }) => edges),
  nodes: (connection: Connection, _args, { reader }) =>
    andThen(connection.page(), ({ edges }) => mapKeepingErrors(edges, ({ to }) => reader.entity(to))),
  pageInfo: (connection: Connection) =>
    andThen(connection.page(), ({ edges, ...page }) => ({
      ...page,
      startCursor: connection.cursor(edges[0]),
      endCursor: connection.cursor(page.lastChecked ?? edges.at(-1)),
    })),
};

export const edgeResolvers: FieldResolvers = {
  cursor: (edge: Edge) => edge.cursor?.() ?? encodeCursor(edge),
  node: ({ to }: Edge, _args, { reader }) => reader.entity(to),
};

export interface ConnectionArguments {
  readonly first?: number | null;
  readonly after?: string | null;
  readonly since?: number | null;
  readonly until?: number | null;
}

export function associationConnection(
  { reader }: OperationContext,
  list: { readonly from: EntityId; readonly type: string },
  { first, after, since = null, until = null }: ConnectionArguments,
): Connection {
  const request = { ...list, first: pageLength(first), after: cursorOf(after), since, until };
  return new Connection<Edge>({
    page: () => readPage(reader, request),
    count: () => reader.count(list.from, list.type),
  });
}

/** All entities of a type, newest first. */
export function allOfType(
  context: OperationContext,
  type: string,
  args: { readonly first?: number | null; readonly after?: string | null },
): Connection {
  const { reader } = context;
  const first = pageLength(args.first);
  const before = cursorOf(args.after)?.to ?? null;
  return new Connection({
    page: () =>
      andThen(reader.query({ kind: 'entities-of-type', type, before, length: first + 1 }), (result) =>
        andThen(entitiesOf(context, idsIn(result)), (entities) => ({
          edges: entities.slice(0, first).flatMap((entity) => (entity === null ? [] : [edgeTo(entity)])),
          hasNextPage: entities.length > first || isPartial(result),
          hasPreviousPage: before !== null,
        })),
      ),
    count: () => andThen(reader.query({ kind: 'count-of-type', type }), numberIn),
  });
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
