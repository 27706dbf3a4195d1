import type { ListPrefix, StoreQuery } from '../cache-key.ts';
import type { Association } from '../entity.ts';
import { comparePositions } from '../opaque-text.ts';

/** Answers the query for a page as a database would. `edges`: the whole list. */
export function pageOfList(
  edges: readonly Association[],
  { after, since, until, length }: Extract<StoreQuery, { kind: 'page' }>,
): ListPrefix & { readonly kind: 'page' } {
  const found = edges
    .filter((edge) => after === null || comparePositions(edge, after) > 0)
    .filter((edge) => (since === null || edge.time >= since) && (until === null || edge.time < until));
  return { kind: 'page', edges: found.slice(0, length), complete: found.length <= length };
}
