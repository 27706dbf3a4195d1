import type { ListPrefix, StoreQuery } from '../cache-key.ts';
import type { Association, ListPosition } from '../entity.ts';
import { comparePositions } from '../opaque-text.ts';

export type PageQuery = Extract<StoreQuery, { kind: 'page' }>;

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

/** The same from the newest edges of a list. Undefined: older edges may belong to the page. */
export function pageInPrefix(
  { edges, complete }: ListPrefix,
  query: PageQuery,
): ReturnType<typeof pageOfList> | undefined {
  const { after, since, isOldestFirst = false } = query;
  const oldest = edges.at(-1);
  if (complete || (oldest !== undefined && since !== null && oldest.time < since)) return pageOfList(edges, query);
  if (isOldestFirst)
    return oldest && after && comparePositions(oldest, after) >= 0 ? pageOfList(edges, query) : undefined;
  const page = pageOfList(edges, query);
  return page.complete ? undefined : page;
}
