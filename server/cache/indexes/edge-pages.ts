/** Reads a page of a list in its own order, at any depth and in both directions. */
import type { ListPrefix } from '#server/graph/cache-key.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import { pageInPrefix, spanOfPage, type PageQuery } from '#server/graph/query/page-of-list.ts';
import { edgesHeldAfterCut } from '../edge-lists.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { edgesShape, keyOfTime } from './index-shapes.ts';
import { defineIndex, idOf } from './ordered-index.ts';
import { rangeOfPrefix } from './sort-keys.ts';

/** The shortest prefix that is loaded for a later page. */
const loadedMin = 32;
/** Reading this many edges through an index is one step. */
const edgesPerStep = 4;

/** If it returns undefined, `read` says what is missing, or why the database must answer. */
export function pageOfEdges(read: IndexRead, query: PageQuery): ListPrefix | undefined {
  const page = read.seek(query);
  if (page !== undefined || read.reason !== null) return page;
  const isLong = read.graph.edges?.hasEdgeRecords(query.from, query.type) === true;
  return isLong ? pageInIndex(read, query) : pageInGrowingPrefix(read, query);
}

/** The edges of a list that is longer than a prefix have records of their own. An index has their order. */
function pageInIndex(read: IndexRead, query: PageQuery): ListPrefix | undefined {
  const { from, type, length, isOldestFirst } = query;
  const list = { from, association: type };
  const index = read.index(defineIndex(edgesShape, { kind: 'list', list, count: read.cachedCount(list) ?? 0 }));
  if (index === undefined) return undefined;
  const [{ older, newer }, all] = [spanOfPage(query), rangeOfPrefix('')];
  const range = {
    from: older === null ? all.from : { key: keyOfTime(older.time), id: older.to },
    to: newer === null ? all.to : { key: keyOfTime(newer.time), id: newer.to },
  };
  const rows = index.within(range, read.note, { step: isOldestFirst ? 1 : -1 });
  const ends = rows
    .take(length + 1)
    .map(idOf)
    .toArray();
  const edges = ends.slice(0, length).flatMap((to) => read.association(from, type, to, 1 / edgesPerStep) ?? []);
  return { edges, complete: ends.length <= length };
}

/** Loads longer prefixes while a client pages on. Beyond `limits.edges`, a prefix is only used if it is in memory. */
function pageInGrowingPrefix(read: IndexRead, query: PageQuery): ListPrefix | undefined {
  const [{ from, type }, { graph, limits }] = [query, read];
  const isAtHead = query.after === null && query.until === null && query.isOldestFirst !== true;
  let length = isAtHead ? query.length + 1 : Math.max(loadedMin, growth * query.length);
  for (; ; length *= growth) {
    const prefix = read.list(from, type, Math.min(length, limits.edges));
    const page = prefix && pageInPrefix(prefix, query);
    if (prefix === undefined || page !== undefined) return page;
    if (length >= limits.edges) break;
  }
  // A run at an earlier log index cannot seek in a list that has lost edges since.
  const isHeld = graph.edges !== undefined && graph.view.list(from, type, edgesHeldAfterCut) !== undefined;
  const longest = isHeld ? read.list(from, type, edgesHeldAfterCut) : undefined;
  return (longest && pageInPrefix(longest, query)) ?? read.giveUp(reasons.beyondHead);
}
