import { comparePositions } from './opaque-text.ts';
import type { Association, Entity, ListPosition } from './entity.ts';
import type { AssociationType, EntityId, EntityType, TimeMs } from './identifiers.ts';
import { withGroupedWhen, type AnyIndexedQuery, type Conditions, type Group } from './query/indexed-query.ts';
import type { RankPosition, RankQuery } from './query/relevance.ts';
import type { ListsPageQuery, TablePageQuery, TableRow } from './query/table-page.ts';
import type { FindCountQuery, FindPosition, FindQuery } from './query/word-search.ts';

/** The key of a cached value. `list` asks for the newest `length` edges, or for all if there are fewer. */
export type CacheKey =
  | { readonly kind: 'entity'; readonly id: EntityId }
  | { readonly kind: 'unique'; readonly type: EntityType; readonly key: string }
  | { readonly kind: 'association'; readonly from: EntityId; readonly type: AssociationType; readonly to: EntityId }
  | { readonly kind: 'count'; readonly from: EntityId; readonly type: AssociationType }
  | {
      readonly kind: 'list';
      readonly from: EntityId;
      readonly type: AssociationType;
      readonly length: number;
      /** The list had no more edges a moment ago. This only helps the database to choose how it reads. */
      readonly isShort?: boolean;
    };

/** The newest edges of a list. Invariant: newest first, without duplicates. `complete`: the list has no older edges. */
export interface ListPrefix {
  readonly edges: readonly Association[];
  readonly complete: boolean;
}

/** The same as ids and times, for work on many edges of which few are shown. */
export interface ListEnds {
  readonly ids: readonly EntityId[];
  readonly times: readonly number[];
  readonly complete: boolean;
}

export function endsOfPrefix({ edges, complete }: ListPrefix): ListEnds {
  return { ids: edges.map(({ to }) => to), times: edges.map(({ time }) => time), complete };
}

/** One member of the newest edge, for a reader that has only edges. Null if there is none. */
export function newestOfPrefix<Name extends keyof ListPosition>(
  { edges }: ListPrefix,
  name: Name,
): ListPosition[Name] | null {
  return edges[0]?.[name] ?? null;
}

/** Reads cached lists without an object for each edge. Undefined is no miss: ask for the edges instead. `after`: only the edges beyond this position count. */
export interface CachedEnds {
  ends(from: EntityId, type: AssociationType, length: number, after?: ListPosition): ListEnds | undefined;
  /** One member of the newest edge. Null if the list is empty. */
  newest<Name extends keyof ListPosition>(
    from: EntityId,
    type: AssociationType,
    name: Name,
    after?: ListPosition,
  ): ListPosition[Name] | null | undefined;
}

/**
 * Applies changes to a list. `changes`: the edges that were put, by the entities to which they lead; null for removed ones. An edge past the
 * end of an incomplete prefix is left out, because the edges in between are not known. Such a prefix may become shorter, and even empty.
 */
export function withChanges(
  { edges, complete }: ListPrefix,
  changes: ReadonlyMap<EntityId, Association | null>,
): ListPrefix {
  const end = complete ? undefined : edges.at(-1);
  const changed = edges.filter((edge) => !changes.has(edge.to));
  for (const edge of changes.values())
    if (edge !== null && (complete || (end !== undefined && comparePositions(edge, end) <= 0))) changed.push(edge);
  return { edges: changed.sort(comparePositions), complete };
}

/** The value of a key of the same kind. Null: known to be absent. A count is never absent: it is 0. */
export type CacheValue =
  | { readonly kind: 'entity'; readonly entity: Entity | null }
  | { readonly kind: 'unique'; readonly id: EntityId | null }
  | { readonly kind: 'association'; readonly association: Association | null }
  | { readonly kind: 'count'; readonly count: number }
  | { readonly kind: 'list'; readonly prefix: ListPrefix };

/** The value of a key that no entry has ever mentioned. */
export function absentValue({ kind }: CacheKey): CacheValue {
  switch (kind) {
    case 'entity':
      return { kind, entity: null };
    case 'unique':
      return { kind, id: null };
    case 'association':
      return { kind, association: null };
    case 'count':
      return { kind, count: 0 };
    case 'list':
      return { kind, prefix: { edges: [], complete: true } };
  }
}

export function isAbsent(value: CacheValue): boolean {
  switch (value.kind) {
    case 'entity':
      return value.entity === null;
    case 'unique':
      return value.id === null;
    case 'association':
      return value.association === null;
    case 'count':
      return value.count === 0;
    case 'list':
      return value.prefix.complete && value.prefix.edges.length === 0;
  }
}

/** Queries for the database. Indexes in memory answer some of them instead. Lists of entities are newest first, by id descending, unless they say otherwise. */
export type StoreQuery =
  /** Edges after a position (exclusive), `since` <= time < `until`. `length` edges at most. */
  | {
      readonly kind: 'page';
      readonly from: EntityId;
      readonly type: AssociationType;
      readonly after: ListPosition | null;
      readonly since: TimeMs | null;
      readonly until: TimeMs | null;
      /** The list is read from its end, so `after` leaves the newer edges. */
      readonly isOldestFirst?: boolean;
      readonly length: number;
    }
  /** This kind and `count-of-type` are only for the database (`forDatabase`). */
  | {
      readonly kind: 'entities-of-type';
      readonly type: EntityType;
      readonly before: EntityId | null;
      readonly length: number;
    }
  /** The ids of a `find` with `takesPartial`. Only nodes of 0.9.0 ask it. */
  | {
      readonly kind: 'search';
      readonly type: EntityType;
      readonly text: string;
      readonly length: number;
    }
  | {
      readonly kind: 'random';
      readonly type: EntityType;
      readonly length: number;
      /** In [0, 1): where to start in the shuffled order. */ readonly seed: number;
    }
  | { readonly kind: 'most-connected'; readonly type: AssociationType; readonly length: number }
  | { readonly kind: 'count-of-type'; readonly type: EntityType }
  | AnyIndexedQuery
  | FindQuery
  | FindCountQuery
  | RankQuery
  | TablePageQuery
  | ListsPageQuery
  /** Entities whose large deletion is not finished. */
  | { readonly kind: 'deleting'; readonly length: number };

export type StoreResult =
  | { readonly kind: 'page'; readonly edges: readonly Association[]; readonly complete: boolean }
  /** `isPartial`: the search may have missed matches, because there were too many candidates or because the index is not complete. */
  | { readonly kind: 'ids'; readonly ids: readonly EntityId[]; readonly isPartial?: boolean }
  | { readonly kind: 'found'; readonly places: readonly FindPosition[]; readonly isPartial: boolean }
  | { readonly kind: 'ranked'; readonly places: readonly RankPosition[] }
  | { readonly kind: 'number'; readonly value: number }
  | { readonly kind: 'rows'; readonly rows: readonly TableRow[] }
  | { readonly kind: 'groups'; readonly groups: readonly Group[] }
  /** None was found among this many entities, and there are more: no index narrows them down. */
  | { readonly kind: 'too-many'; readonly checked: number }
  /** The database has no complete index of this property yet. */
  | { readonly kind: 'index-missing'; readonly property: string };

/** The query, with each of its lists of conditions changed. */
export function withAllConditions(query: StoreQuery, change: (where: Conditions) => Conditions): StoreQuery {
  if (query.kind === 'groups') return withGroupedWhen({ ...query, where: change(query.where) }, change);
  return 'where' in query ? { ...query, where: change(query.where) } : query;
}

/** A page of entities with only these of them. It is not partial, since the caller has found all that it wants. */
export function withOnly(result: StoreResult, ids: readonly EntityId[]): StoreResult {
  const kept = new Set(ids);
  if (result.kind === 'ranked') return { ...result, places: result.places.filter(({ id }) => kept.has(id)) };
  if (result.kind !== 'found') return { kind: 'ids', ids };
  return { kind: 'found', places: result.places.filter(({ id }) => kept.has(id)), isPartial: false };
}

/** The entities to which the results lead. */
export function idsIn(result: StoreResult): readonly EntityId[] {
  if (result.kind === 'ids') return result.ids;
  if (result.kind === 'found' || result.kind === 'ranked') return result.places.map(({ id }) => id);
  if (result.kind === 'groups') return result.groups.map(({ example }) => example);
  return result.kind === 'page' ? result.edges.map(({ to }) => to) : [];
}

/** A key as text. The length of a list is left out, because a longer prefix includes a shorter one. */
export function cacheKeyText(key: CacheKey): string {
  switch (key.kind) {
    case 'entity':
      return `entity ${key.id}`;
    case 'unique':
      return `unique ${key.type} ${key.key}`;
    case 'association':
      return `association ${key.from} ${key.type} ${key.to}`;
    case 'count':
      return `count ${key.from} ${key.type}`;
    case 'list':
      return `list ${key.from} ${key.type}`;
  }
}

/**
 * The most keys and edges that are loaded at once. More are split into several portions, so that neither the leader nor the node that asks
 * is held up for longer than some 10 ms.
 */
export const fillWeightMax = 1_000;

/** How many edges a key asks for. */
export function lengthOfKey(key: CacheKey | undefined): number {
  return key?.kind === 'list' ? key.length : 0;
}

/** How large the answer to a key may be, in edges. */
export function weightOf(key: CacheKey): number {
  return 1 + lengthOfKey(key);
}

/**
 * What the text of a search adds to the weight of its query. For typing errors, the statements name about 50 words for each letter. So 200
 * searches of a dozen words would take hundreds of megabytes at once.
 */
export function weightOfText(query: StoreQuery): number {
  return 'text' in query ? 2 * query.text.length : 0;
}

/** Portions of at most `fillWeightMax`, in order. An item that is heavier is a portion by itself. */
export function portionsOf<Item>(items: readonly Item[], weigh: (item: Item) => number): readonly (readonly Item[])[] {
  const portions: Item[][] = [];
  let weight = Number.POSITIVE_INFINITY;
  for (const item of items) {
    weight += weigh(item);
    if (weight > fillWeightMax) {
      portions.push([]);
      weight = weigh(item);
    }
    portions.at(-1)?.push(item);
  }
  return portions;
}
