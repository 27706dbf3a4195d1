import type { ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import { pageInPrefix } from '#server/graph/query/page-of-list.ts';
import { andThen, type MaybePromise } from './maybe-promise.ts';

/** The longest prefix, from the head of a list, that a path reads at once. Beyond it, the path reads pages. */
export const prefixLengthMax = 2_000;

interface Lists {
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix>;
  query(query: StoreQuery): MaybePromise<StoreResult>;
}

export interface WantedEdges {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly length: number;
  readonly after: ListPosition | undefined;
}

/** The newest edges beyond a position. Near the head it loads a prefix, since that is cached for all clients, and a page is not. */
export function edgesAfter(
  reader: Lists,
  wanted: WantedEdges,
  prefixLength = growth * wanted.length,
): MaybePromise<ListPrefix> {
  const { from, type, length, after } = wanted;
  if (after === undefined) return reader.list(from, type, length);
  const query = { kind: 'page', from, type, after, since: null, until: null, length } as const;
  const orPage = (prefix: ListPrefix): MaybePromise<ListPrefix> => {
    if (prefixLength < prefixLengthMax)
      return edgesAfter(reader, wanted, growth * Math.max(prefixLength, prefix.edges.length));
    return andThen(reader.query(query), (page) => (page.kind === 'page' ? page : { edges: [], complete: true }));
  };
  return andThen(
    reader.list(from, type, Math.min(prefixLength, prefixLengthMax)),
    (prefix) => pageInPrefix(prefix, query) ?? orPage(prefix),
  );
}
