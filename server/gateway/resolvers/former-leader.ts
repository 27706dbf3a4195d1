/**
 * For mixed nodes of 0.4.0: such a leader cannot sort a filtered list by the time of its associations. So the list is read
 * in pages, and the leader is asked which entries of each meet the conditions. The read's deadline bounds that.
 */
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { ListPosition } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { hasAscendingIds, type IndexedList, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, numberOf } from '#server/graph/query/property-indexes.ts';
import { andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { readPage, readPageBackwards, type Page } from './pages.ts';

const pageLength = 500;

export function queryAnyLeader(reader: GraphReader, query: StoreQuery): MaybePromise<StoreResult> {
  return andThen(reader.query(query), (result) => {
    const isRefused = result.kind === 'index-missing' && result.property === edgeTime.name;
    return isRefused && query.kind === 'indexed' && query.within !== null
      ? perform(pageByPage(reader, query, query.within))
      : result;
  });
}

function* pageByPage(
  reader: GraphReader,
  query: IndexedQuery,
  { from, association: type }: IndexedList,
): Waiting<StoreResult> {
  const read = hasAscendingIds(query) ? readPageBackwards : readPage;
  const found: EntityId[] = [];
  let after: ListPosition | null = query.after && { time: numberOf(String(query.after.value)), to: query.after.id };
  do {
    const { edges, hasNextPage }: Page<ListPosition> = yield* waitFor(
      read(reader, { from, type, first: pageLength, after }),
    );
    const ids = edges.map(({ to }) => to);
    const where = [{ kind: 'ids', ids } as const, ...query.where];
    const result = yield* waitFor(reader.query({ ...query, where, order: null, after: null, length: pageLength }));
    if (result.kind !== 'ids') return result;
    const matches = new Set(result.ids);
    found.push(...ids.filter((id) => matches.has(id)));
    const last = hasNextPage ? edges.at(-1) : undefined;
    after = last === undefined ? null : { time: last.time, to: last.to };
  } while (after !== null && found.length < query.length);
  return { kind: 'ids', ids: found.slice(0, query.length) };
}
