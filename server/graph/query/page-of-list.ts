import type { ListPrefix, StoreQuery } from '../cache-key.ts';
import type { Association, ListPosition } from '../entity.ts';
import { comparePositions } from '../opaque-text.ts';

type PageQuery = Extract<StoreQuery, { kind: 'page' }>;

/** Compares positions in the direction in which a page is read. */
export function orderOfPage({
  isOldestFirst,
}: Pick<PageQuery, 'isOldestFirst'>): (left: ListPosition, right: ListPosition) => number {
  return isOldestFirst === true ? (left, right) => comparePositions(right, left) : comparePositions;
}

/** Answers the query for a page as a database would. `edges`: the whole list, newest first. */
export function pageOfList(edges: readonly Association[], query: PageQuery): ListPrefix & { readonly kind: 'page' } {
  const { after, since, until, length, isOldestFirst = false } = query;
  const compare = orderOfPage(query);
  const found = (isOldestFirst ? edges.toReversed() : edges)
    .filter((edge) => after === null || compare(edge, after) > 0)
    .filter((edge) => (since === null || edge.time >= since) && (until === null || edge.time < until));
  return { kind: 'page', edges: found.slice(0, length), complete: found.length <= length };
}
