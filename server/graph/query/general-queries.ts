/**
 * Three kinds of queries are special cases of others, which memory and the rules answer in their place. The database gets them as they are: `search`
 * also answers while its index is built, and the results of the other two can be brought forward with the log.
 */
import type { StoreQuery } from '../cache-key.ts';
import type { IndexedCountQuery, IndexedQuery } from './indexed-query.ts';
import type { FindQuery } from './word-search.ts';

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { readonly kind: Kind }>;

export function asIndexed({ type, before, length }: QueryOf<'entities-of-type'>): IndexedQuery {
  const after = before === null ? null : { value: null, id: before };
  return { kind: 'indexed', type, within: null, where: [], order: null, after, length };
}

export function asIndexedCount({ type }: QueryOf<'count-of-type'>): IndexedCountQuery {
  return { kind: 'count-indexed', type, within: null, where: [] };
}

export function asFind(query: QueryOf<'search'>): FindQuery {
  return { ...query, kind: 'find', isNear: false, after: null };
}
