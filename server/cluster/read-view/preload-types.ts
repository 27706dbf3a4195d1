/**
 * Loads the small types of a graph that does not fit into the cache. Its newest entities may all be comments, while every page shows people.
 * The stored counts tell which types are small, so nothing is loaded of the others, whose old entities would displace the newest.
 */
import type { GraphCache } from '#server/cache/graph-cache.ts';
import { keptShare } from '#server/cache/whole-types.ts';
import { bound } from '#server/graph/bound.ts';
import { portionsOf, weightOf, type CacheKey } from '#server/graph/cache-key.ts';
import { associationsFrom, type Declarations } from '#server/graph/declarations.ts';
import { heldKeys } from '#server/graph/evaluation/unique-keys.ts';
import type { EntityId, EntityType } from '#server/graph/identifiers.ts';
import { isPreloaded } from '#server/graph/query/table-page.ts';

interface PreloadTypesOptions {
  readonly cache: GraphCache;
  readonly declarations: Declarations;
  readonly pageLength: number;
  readonly countOf: (type: EntityType) => Promise<number>;
  readonly newestIds: (type: EntityType, before: EntityId | null, length: number) => Promise<readonly EntityId[]>;
  /** Resolves when the applied index has reached the values. */
  readonly load: (keys: readonly CacheKey[]) => Promise<void>;
}

/** The size of a type is estimated from this many of its newest entities. */
const sampleLength = 8;
/** The lists of the small types get up to this many edges each, and this share of the cache together. */
const lists = { lengthMax: bound(128, { small: 3 }), share: 1 / 3, edgeBytes: 16, listBytes: 70 };

/** Call it when the cache is full of the newest entities, and evicts the oldest of them first. */
export async function preloadTypes(options: PreloadTypesOptions): Promise<void> {
  const { cache, newestIds, pageLength } = options;
  const space = { bytes: cache.bytesMax * lists.share };
  for (const type of await smallTypes(options)) {
    let ids: readonly EntityId[] = [];
    do {
      ids = await newestIds(type, ids.at(-1) ?? null, pageLength);
      await loadEntities(options, type, ids);
      await loadLists(options, type, ids, space);
    } while (ids.length === pageLength && cache.coverage.keepsType(type));
    cache.coverage.coverType(type);
  }
}

/** The smallest types that the cache can keep whole together. It gives up the others if it lacks some of their entities. */
async function smallTypes(options: PreloadTypesOptions): Promise<readonly EntityType[]> {
  const { cache, countOf, declarations, newestIds } = options;
  const sizes = [];
  for (const type of [...declarations.entities.keys()].filter(isPreloaded)) {
    const [count, ids] = [await countOf(type), await newestIds(type, null, sampleLength)];
    await loadEntities(options, type, ids);
    const sampled = ids.reduce((sum, id) => sum + cache.bytesOfEntity(id), 0);
    sizes.push({ type, count, bytes: (count * sampled) / Math.max(1, ids.length) });
  }
  let left = cache.bytesMax * keptShare;
  return sizes
    .sort((one, other) => one.bytes - other.bytes)
    .flatMap(({ type, count, bytes }) => {
      if ((left -= bytes) >= 0) return type;
      if (cache.countOfType(type) < count) cache.coverage.giveUpType(type);
      return [];
    });
}

async function loadEntities(options: PreloadTypesOptions, type: EntityType, ids: readonly EntityId[]): Promise<void> {
  const { cache, declarations } = options;
  await loadMissing(
    options,
    ids.map((id) => ({ kind: 'entity', id })),
  );
  const [entities, declaration] = [ids.map((id) => cache.entity(id)), declarations.entities.get(type)];
  // It may have been evicted at once, or be cached as deleted by an entry that is not applied yet.
  if (entities.includes(undefined)) cache.coverage.giveUpType(type);
  await loadMissing(
    options,
    entities.flatMap((entity) => (entity && declaration ? heldKeys(declaration, entity) : [])),
  );
}

/** Of a list that no field shows, only the count is loaded: mutations need that. */
async function loadLists(
  options: PreloadTypesOptions,
  ofType: EntityType,
  ids: readonly EntityId[],
  space: { bytes: number },
): Promise<void> {
  for (const { type, field } of associationsFrom(options.declarations, ofType)) {
    if (space.bytes <= 0) return;
    await loadMissing(
      options,
      ids.map((from) => ({ kind: 'count', from, type })),
    );
    const keys = ids.flatMap((from): CacheKey[] => {
      const count = field === undefined ? 0 : (options.cache.count(from, type) ?? 0);
      const length = Math.min(count + 1, lists.lengthMax);
      space.bytes -= lists.listBytes + (length - 1) * lists.edgeBytes;
      return field === undefined ? [] : [{ kind: 'list', from, type, length, isShort: count < length }];
    });
    await loadMissing(options, keys);
  }
}

async function loadMissing({ cache, load }: PreloadTypesOptions, keys: readonly CacheKey[]): Promise<void> {
  const isMissing = (key: CacheKey): boolean =>
    !cache.holds(key) || cache.valueAt(key)?.asOfIndex !== cache.appliedIndex;
  for (const portion of portionsOf(keys.filter(isMissing), weightOf)) await load(portion);
}
