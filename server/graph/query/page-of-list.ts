import type { ListPrefix, StoreQuery } from '../cache-key.ts';
import type { Association, ListPosition } from '../entity.ts';
import { comparePositions } from '../opaque-text.ts';

export type PageQuery = Extract<StoreQuery, { kind: 'page' }>;
type PageBounds = Pick<PageQuery, 'after'> & Partial<Pick<PageQuery, 'since' | 'until' | 'isOldestFirst'>>;

/** Compares positions in the direction in which a page is read. */
export function orderOfPage({
  isOldestFirst,
}: Pick<PageQuery, 'isOldestFirst'>): (left: ListPosition, right: ListPosition) => number {
  return isOldestFirst === true ? (left, right) => comparePositions(right, left) : comparePositions;
}

/** The edges within the bounds of a page are `edges.slice(start, end)`. `edges`: newest first. */
export function rangeOfPage(edges: readonly Association[], bounds: PageBounds) {
  const { after, since = null, until = null, isOldestFirst = false } = bounds;
  const isBeforeStart = (edge: Association): boolean =>
    (until !== null && edge.time >= until) || (after !== null && !isOldestFirst && comparePositions(edge, after) <= 0);
  const isBeforeEnd = (edge: Association): boolean =>
    (since === null || edge.time >= since) && (after === null || !isOldestFirst || comparePositions(edge, after) < 0);
  return {
    start: after === null && until === null ? 0 : countWhile(edges, isBeforeStart),
    end: since === null && !isOldestFirst ? edges.length : countWhile(edges, isBeforeEnd),
  };
}

/** A position in a list. It need not be that of an edge. */
export type Between = Readonly<Record<keyof ListPosition, number>>;

/** The edges within the bounds of a page lie between these positions. Null: up to that end of the list. */
export function spanOfPage({
  after,
  since,
  until,
  isOldestFirst,
}: PageQuery): Record<'older' | 'newer', Between | null> {
  const older = since === null ? null : { time: since, to: -Infinity };
  const newer = until === null ? null : { time: until, to: -Infinity };
  if (after === null) return { older, newer };
  if (isOldestFirst) return { older: since === null || after.time >= since ? after : older, newer };
  return { older, newer: until === null || after.time < until ? after : newer };
}

/** Answers the query for a page as a database would. `edges`: the whole list, newest first. */
export function pageOfList(edges: readonly Association[], query: PageQuery): ListPrefix & { readonly kind: 'page' } {
  const [{ start, end }, { length, isOldestFirst }] = [rangeOfPage(edges, query), query];
  const found = isOldestFirst
    ? edges.slice(Math.max(start, end - length), end).reverse()
    : edges.slice(start, Math.min(start + length, end));
  return { kind: 'page', edges: found, complete: end - start <= length };
}

/** The same from the newest edges of a list. Undefined: older edges may belong to the page. */
export function pageInPrefix(
  { edges, complete }: ListPrefix,
  query: PageQuery,
): ReturnType<typeof pageOfList> | undefined {
  const page = pageOfList(edges, query);
  const isEnough = complete || rangeOfPage(edges, query).end < edges.length;
  return isEnough || (!page.complete && query.isOldestFirst !== true) ? page : undefined;
}

/** The number of first edges that pass a test, by bisection. None may pass after one has failed. */
function countWhile(edges: readonly Association[], passes: (edge: Association) => boolean): number {
  let [low, high] = [0, edges.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    const edge = edges[middle];
    if (edge !== undefined && passes(edge)) low = middle + 1;
    else high = middle;
  }
  return low;
}
