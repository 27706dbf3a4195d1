import { orderOfPage, type PageQuery } from '#server/graph/query/page-of-list.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';

export type PageResult = Extract<StoreResult, { kind: 'page' }>;
export type EntitiesQuery = Extract<StoreQuery, { kind: 'entities-of-type' }>;
export type RolledQuery = PageQuery | EntitiesQuery | Extract<StoreQuery, { kind: 'count-of-type' }>;

/** Whether effects are enough to bring the result up to date. They are not for searches, the most connected entities and random ones. */
export function canRoll(query: StoreQuery): query is RolledQuery {
  return query.kind === 'page' || query.kind === 'entities-of-type' || query.kind === 'count-of-type';
}

/** Brings a result of the database forward by the effects since. Undefined if the database must be asked again. */
export function rollResult(
  query: RolledQuery,
  result: StoreResult,
  effects: Iterable<Effect>,
): StoreResult | undefined {
  if (query.kind === 'page' && result.kind === 'page') return rollPage(query, result, effects);
  if (query.kind === 'entities-of-type' && result.kind === 'ids') {
    const ids = rollEntities(query, result.ids, effects);
    return ids === undefined ? undefined : { kind: 'ids', ids };
  }
  if (query.kind !== 'count-of-type' || result.kind !== 'number') return undefined;
  let { value } = result;
  for (const effect of effects) value += changeOf(effect, query.type);
  return { kind: 'number', value };
}

/** By how much the effect changes the number of entities of the type. */
function changeOf(effect: Effect, type: EntityType): number {
  if (effect.kind === 'entity-put') return effect.created && effect.entity.type === type ? 1 : 0;
  return effect.kind === 'entity-removed' && effect.type === type ? -1 : 0;
}

/** Newest first. Undefined if entities were removed from a page that others follow: it is not known which ones move up. */
export function rollEntities(
  { type, before, length }: EntitiesQuery,
  found: readonly EntityId[],
  effects: Iterable<Effect>,
): readonly EntityId[] | undefined {
  let ids = found;
  let complete = found.length < length;
  for (const effect of effects) {
    const change = changeOf(effect, type);
    if (change < 0 && effect.kind === 'entity-removed') ids = ids.filter((id) => id !== effect.id);
    if (change > 0 && effect.kind === 'entity-put' && (before === null || effect.entity.id < before))
      ids = [...ids, effect.entity.id].sort((a, b) => b - a);
    if (ids.length > length) {
      ids = ids.slice(0, length);
      complete = false;
    }
  }
  return complete || ids.length === length ? ids : undefined;
}

/** Brings a page of a list forward by the effects since. Undefined if so many edges are gone that the edges after the page must be read. */
export function rollPage(query: PageQuery, page: PageResult, effects: Iterable<Effect>): PageResult | undefined {
  const compare = orderOfPage(query);
  let { edges, complete } = page;
  for (const effect of effects) {
    if (effect.kind === 'association-removed') {
      if (effect.from !== query.from || effect.type !== query.type) continue;
      edges = edges.filter((edge) => edge.to !== effect.to);
    } else if (effect.kind === 'association-put') {
      const { association } = effect;
      if (association.from !== query.from || association.type !== query.type) continue;
      const end = complete ? null : (edges.at(-1) ?? null);
      edges = edges.filter((edge) => edge.to !== association.to);
      // An edge past the end of an incomplete page is left out: its position among the edges that follow is not known.
      const isWithin = complete || (end !== null && compare(association, end) <= 0);
      if (isWithin && isWanted(query, association)) edges = [...edges, association].sort(compare);
      if (edges.length > query.length) {
        edges = edges.slice(0, query.length);
        complete = false;
      }
    }
  }
  if (edges === page.edges) return page;
  if (edges.length < page.edges.length && !complete && edges.length === 0) return undefined;
  return { kind: 'page', edges, complete };
}

function isWanted(query: PageQuery, edge: Association): boolean {
  const { after, since, until } = query;
  if (after !== null && orderOfPage(query)(edge, after satisfies ListPosition) <= 0) return false;
  return (since === null || edge.time >= since) && (until === null || edge.time < until);
}
