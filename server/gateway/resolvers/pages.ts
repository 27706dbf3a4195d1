import type { StoreResult } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, TimeMs } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { pageInPrefix, rangeOfPage } from '#server/graph/query/page-of-list.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';

export interface Page<Item> {
  readonly edges: readonly Item[];
  readonly hasNextPage: boolean;
  readonly hasPreviousPage: boolean;
  /** Entries may be missing, because a list on a path was too long. */
  readonly isCut?: boolean;
  /** If the search for the edges was given up: the next page begins after this one. */
  readonly lastChecked?: Item | undefined;
  /** The same for a search backwards: the previous page ends before this one. */
  readonly firstChecked?: Item | undefined;
}

/** The longest prefix, from the head of a list, that is loaded to answer a page. */
export const prefixLengthMax = 2_000;
/** By what factor a longer prefix is requested if the page begins at an unknown distance after the end of the prefix. */
const growth = 4;

export interface PageRequest {
  readonly from: EntityId;
  readonly type: AssociationType;
  readonly first: number;
  /** Exclusive. */
  readonly after: ListPosition | null;
  /** `since` <= time < `until`. */
  readonly since?: TimeMs | null;
  readonly until?: TimeMs | null;
}

/**
 * Reads a page of an association list. If the cached prefix at the head of the list covers the page, it is answered from there. If the
 * page begins just after the end of the prefix, a longer prefix is loaded. A page far beyond it is a query, which
 * goes to the database unless the cache holds that much of the list.
 *
 * A cursor holds the time and id of an edge, so it stays valid while the list changes.
 */
export function readPage(reader: GraphReader, request: PageRequest): MaybePromise<Page<Association>> {
  const needed = request.first + 1;
  const length = hasStart(request) ? Math.min(growth * needed, Math.max(needed, prefixLengthMax)) : needed;
  return pageWithin(reader, request, length);
}

/** Reads a page of the reversed list: `after` leaves the newer edges. The cached prefix answers if it can reach down to where the page begins. */
export function readPageBackwards(reader: GraphReader, request: PageRequest): MaybePromise<Page<Association>> {
  const { from, type, first, after, since = null, until = null } = request;
  const query = { kind: 'page', from, type, after, since, until, length: first + 1, isOldestFirst: true } as const;
  const within = (length: number): MaybePromise<StoreResult> =>
    andThen(reader.list(from, type, length), (prefix) => {
      const page = pageInPrefix(prefix, query);
      if (page !== undefined) return page;
      return length < prefixLengthMax ? within(Math.min(growth * length, prefixLengthMax)) : reader.query(query);
    });
  return andThen(within(first + 1), (result) => pageIn(result, first, after !== null));
}

/** Reads the page from the newest `length` edges, or from more if these do not cover it: the prefix grows while a client pages on. */
function pageWithin(reader: GraphReader, request: PageRequest, length: number): MaybePromise<Page<Association>> {
  const { from, type, first, after, since = null, until = null } = request;
  return andThen(reader.list(from, type, length), ({ edges, complete }) => {
    const { start, end } = rangeOfPage(edges, request);
    const hasNextPage = start + first < end;
    if (complete || hasNextPage || end < edges.length)
      return { edges: edges.slice(start, Math.min(start + first, end)), hasNextPage, hasPreviousPage: start > 0 };
    // If the page begins within the prefix or right after it, it is known how much longer the prefix must be.
    const last = edges.at(-1);
    const isReached =
      !hasStart(request) || start < edges.length || (last && after && comparePositions(last, after) === 0);
    const longer = isReached ? start + first + 1 : Math.min(growth * length, prefixLengthMax);
    if (longer > length && longer <= prefixLengthMax) return pageWithin(reader, request, longer);
    const found = reader.query({ kind: 'page', from, type, after, since, until, length: first + 1 });
    return andThen(found, (result) => pageIn(result, first, hasStart(request)));
  });
}

function hasStart({ after, until = null }: PageRequest): boolean {
  return after !== null || until !== null;
}

function pageIn(result: StoreResult, first: number, hasPreviousPage: boolean): Page<Association> {
  const { edges, complete } = result.kind === 'page' ? result : { edges: [], complete: true };
  // A page from the database is brought up to date with newer entries of the log, which may remove edges. It is then shorter than
  // requested, but not the last one.
  return { edges: edges.slice(0, first), hasNextPage: edges.length > first || !complete, hasPreviousPage };
}
