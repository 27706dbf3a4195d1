/**
 * Preloads a cache that the graph does not fit into. Its newest entities may all be comments, while every page shows people. So each type gets the
 * same number of its newest entities, and a small type is cached as a whole.
 */
import type { GraphCache } from '#server/cache/graph-cache.ts';
import { bound } from '#server/graph/bound.ts';
import { portionsOf, weightOf, type CacheKey } from '#server/graph/cache-key.ts';
import { associationsFrom, type Declarations } from '#server/graph/declarations.ts';
import { heldKeys } from '#server/graph/evaluation/unique-keys.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';

interface PreloadTypesOptions {
  readonly cache: GraphCache;
  readonly declarations: Declarations;
  /** The most entities in one round, of all types together. */
  readonly roundLength: number;
  readonly newestIds: (type: EntityType, before: EntityId | null, length: number) => Promise<readonly EntityId[]>;
  readonly load: (keys: readonly CacheKey[]) => Promise<void>;
}

interface Page {
  readonly type: EntityType;
  readonly ids: readonly EntityId[];
}

/** A fill is limited by the edges that it asks for, and most lists are short. So these lengths are tried in turn. */
const listLengths = [bound(4, { small: 1 }), bound(32, { small: 2 }), bound(128, { small: 3 })];

/**
 * Call it when the cache is full of the newest entities, and evicts the oldest of them first. Each round loads the next page of every type. That ends
 * when none of these pages is cached already: then no type has more in the cache than the others.
 */
export async function preloadTypes(options: PreloadTypesOptions): Promise<void> {
  const { cache, declarations, roundLength, newestIds } = options;
  const isCached = ({ ids }: Page): boolean => ids.length > 0 && ids.every((id) => cache.holds({ kind: 'entity', id }));
  const types = [...declarations.entities.keys()].filter(isPreloaded);
  /** The pages that were cached already, the newest first. */
  const skipped = new Map(types.map((type): [EntityType, Page[]] => [type, []]));
  const loadedTypes = new Set<EntityType>();
  let open = types.map((type): Page => ({ type, ids: [] }));
  while (open.length > 0) {
    const length = Math.ceil(roundLength / open.length);
    const pages: Page[] = [];
    for (const { type, ids } of open) pages.push({ type, ids: await newestIds(type, ids.at(-1) ?? null, length) });
    const lacking = pages.filter((page) => !isCached(page));
    if (lacking.length === pages.length) break;
    for (const page of pages) if (!lacking.includes(page)) skipped.get(page.type)?.push(page);
    for (const page of lacking) {
      loadedTypes.add(page.type);
      await loadPage(options, page);
    }
    // The newest entities of a type that had few in the cache may be among the oldest there.
    for (const type of loadedTypes) {
      const own = skipped.get(type) ?? [];
      for (const page of own.splice(own.findLastIndex(isCached) + 1)) await loadPage(options, page);
    }
    open = pages.filter(({ ids }) => ids.length === length);
  }
}

/** The entities, their keys, and the heads of their lists. Of a list that no field shows, only the count is loaded: mutations need that. */
async function loadPage({ cache, declarations, load }: PreloadTypesOptions, { type, ids }: Page): Promise<void> {
  const loadMissing = async <Key extends CacheKey>(keys: readonly Key[]): Promise<Key[]> => {
    const missing = keys.filter((key) => cache.valueAt(key) === undefined);
    for (const portion of portionsOf(missing, weightOf)) await load(portion);
    return missing;
  };
  await loadMissing(ids.map((id) => ({ kind: 'entity', id })));
  const declaration = declarations.entities.get(type);
  const entities = ids.flatMap((id) => cache.entity(id) ?? []);
  if (declaration !== undefined) await loadMissing(entities.flatMap((entity) => heldKeys(declaration, entity)));
  for (const association of associationsFrom(declarations, type)) {
    if (association.field === undefined) {
      await loadMissing(ids.map((from) => ({ kind: 'count', from, type: association.type })));
      continue;
    }
    // Each look-up counts as a use, so a list is not asked for again once it is complete.
    let lists = ids.map((from) => ({ kind: 'list' as const, from, type: association.type }));
    for (const length of listLengths) lists = await loadMissing(lists.map((list) => ({ ...list, length })));
  }
}
