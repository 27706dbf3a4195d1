import type { StoreResult } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, TimeMs } from '#server/graph/identifiers.ts';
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
 * Reads a page of an association list. The head of the list answers first pages and short lists. Any other page is a
 * query, for which memory seeks in the cached edges (`server/cache/indexes/edge-pages.ts`).
 *
 * A cursor holds the time and id of an edge, so it stays valid while the list changes.
 */
export function readPage(reader: GraphReader, request: PageRequest): MaybePromise<Page<Association>> {
  const { from, type, first, after, since = null, until = null } = request;
  // A later page also needs the older edges, to tell whether there is a previous one.
  const oldest = after === null && until === null ? since : null;
  return andThen(reader.list(from, type, first + 1, oldest), ({ edges, complete }) => {
    const { start, end } = rangeOfPage(edges, request);
    const hasNextPage = start + first < end;
    if (complete || hasNextPage || end < edges.length)
      return { edges: edges.slice(start, Math.min(start + first, end)), hasNextPage, hasPreviousPage: start > 0 };
    const found = reader.query({ kind: 'page', from, type, after, since, until, length: first + 1 });
    // Rules may hide the whole head.
    const hasPreviousPage = edges.length === 0 ? after !== null || until !== null : start > 0;
    return andThen(found, (result) => pageIn(result, first, hasPreviousPage));
  });
}

/** Reads a page of the reversed list: `after` leaves the newer edges. */
export function readPageBackwards(reader: GraphReader, request: PageRequest): MaybePromise<Page<Association>> {
  const { from, type, first, after, since = null, until = null } = request;
  const query = { kind: 'page', from, type, after, since, until, length: first + 1, isOldestFirst: true } as const;
  const found = andThen(reader.list(from, type, first + 1), (head) => pageInPrefix(head, query) ?? reader.query(query));
  return andThen(found, (result) => pageIn(result, first, after !== null));
}

function pageIn(result: StoreResult, first: number, hasPreviousPage: boolean): Page<Association> {
  const { edges, complete } = result.kind === 'page' ? result : { edges: [], complete: true };
  // A page from the database is brought up to date with newer entries of the log, which may remove edges. It is then shorter than
  // requested, but not the last one.
  return { edges: edges.slice(0, first), hasNextPage: edges.length > first || !complete, hasPreviousPage };
}
