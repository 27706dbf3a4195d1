/** The queries about all entities of a type. Readers ask them as any other list, and the database has a cheaper kind for each. */
import type { StoreQuery } from '../cache-key.ts';
import type { EntityId, EntityType } from '../identifiers.ts';
import type { IndexedCountQuery, IndexedQuery } from './indexed-query.ts';

/** Newest first. */
export function pageOfType(type: EntityType, before: EntityId | null, length: number): IndexedQuery {
  const after = before === null ? null : { value: null, id: before };
  return { kind: 'indexed', type, within: null, where: [], order: null, after, length };
}

export function countOfType(type: EntityType): IndexedCountQuery {
  return { kind: 'count-indexed', type, within: null, where: [] };
}

/** The query as the database gets it. The results of the cheaper kinds can be brought forward with the log. */
export function forDatabase(query: StoreQuery): StoreQuery {
  if (query.kind !== 'indexed' && query.kind !== 'count-indexed') return query;
  const { type, within, where } = query;
  if (within !== null || where.length > 0) return query;
  if (query.kind === 'count-indexed') return { kind: 'count-of-type', type };
  const { order, isOldestFirst, after, length } = query;
  return order || isOldestFirst ? query : { kind: 'entities-of-type', type, before: after?.id ?? null, length };
}
