/** Chooses how much of a list a miss loads. */
import type { GraphCache } from '#server/cache/graph-cache.ts';
import { bound } from '#server/graph/bound.ts';
import { cacheKeyText, fillWeightMax, type CacheKey } from '#server/graph/cache-key.ts';
import type { CacheValue, ListPrefix } from '#server/graph/cache-key.ts';
import type { AssociationType } from '#server/graph/identifiers.ts';

type ListKey = Extract<CacheKey, { kind: 'list' }>;
type EdgeKey = Extract<CacheKey, { kind: 'association' }>;

/** More edges than a page has. */
const longPrefix = bound(128, { small: 4 });
const firstTryLength = bound(32, { small: 2 });
/** A miss costs about as much as loading this many edges more. */
const edgesPerMiss = 16;
/** A missed edge loads its list instead, if that probably has at most this many edges. */
const shortListLength = bound(12, { small: 2 });
const listsTriedMax = 256;
/** The record of a type in such tries. Each one that is left out adds a little, so that a type is tried again. */
const trust = { max: 32, ofShort: 1, ofLong: -3, ofSkipped: 1 / 32 };
const listsMax = 10_000;

/**
 * A path or a rule asks for thousands of edges of a list that nearly always has a few. A read of the database has space for only one such key. So a short
 * prefix is tried first, unless the list is known to be longer.
 */
export function firstTry(key: CacheKey, cache: GraphCache): CacheKey {
  if (key.kind !== 'list' || key.length <= longPrefix || key.isShort !== undefined) return key;
  const short = { ...key, length: (cachedCount(key, cache) ?? firstTryLength) + 1 };
  return short.length < key.length && cache.valueAt(short) === undefined ? short : key;
}

/**
 * Each person asks for another edge of the same list, as in "am I a member?". The whole list answers for all of them. It is loaded once the misses
 * of its edges have cost as much as that will.
 */
export class EdgeMisses {
  readonly #cache: GraphCache;
  /** By their lists. */
  readonly #misses = new Map<string, number>();

  /** By their types, how short the lists have been that were tried. From 0 on, they are tried. */
  readonly #trust = new Map<AssociationType, number>();

  constructor(cache: GraphCache) {
    this.#cache = cache;
  }

  /** Replaces edges by their lists, where these are probably short. The database reads such lists in one select, and edges in one each. */
  withShortLists(keys: readonly CacheKey[]): readonly CacheKey[] {
    let left = listsTriedMax;
    return keys.map((key) => {
      if (key.kind !== 'association' || left === 0) return key;
      const { from, type } = key;
      const list = { kind: 'list', from, type, length: shortListLength } as const;
      if (this.#cache.holds(list) || (cachedCount(key, this.#cache) ?? 0) > shortListLength) return key;
      if ((this.#trust.get(type) ?? 0) < 0) {
        this.#addTrust(type, trust.ofSkipped);
        return key;
      }
      left -= 1;
      return list;
    });
  }

  /** The edge from the list that was loaded in its place. Undefined: the list is too long to tell. */
  edgeIn({ type, to }: EdgeKey, { edges, complete }: ListPrefix): CacheValue | undefined {
    this.#addTrust(type, complete ? trust.ofShort : trust.ofLong);
    const association = edges.find((edge) => edge.to === to) ?? null;
    return association !== null || complete ? { kind: 'association', association } : undefined;
  }

  #addTrust(type: AssociationType, more: number): void {
    if (this.#trust.size >= listsMax) this.#trust.clear();
    this.#trust.set(type, Math.max(-trust.max, Math.min(trust.max, (this.#trust.get(type) ?? 0) + more)));
  }

  /** Counts the missed edges among these keys. Returns the keys that are worth loading as well. */
  note(keys: readonly CacheKey[]): readonly CacheKey[] {
    const more: CacheKey[] = [];
    let space = fillWeightMax;
    if (this.#misses.size >= listsMax) this.#misses.clear();
    for (const key of keys) {
      if (key.kind !== 'association') continue;
      const { from, type } = key;
      const name = cacheKeyText({ kind: 'count', from, type });
      const before = this.#misses.get(name) ?? 0;
      this.#misses.set(name, before + 1);
      if (before === 0) continue;
      const count = cachedCount(key, this.#cache);
      if (count === undefined) more.push({ kind: 'count', from, type });
      else if (count < Math.min(before * edgesPerMiss, space)) {
        more.push({ kind: 'list', from, type, length: count + 1, isShort: true });
        this.#misses.delete(name);
        space -= count + 1;
      }
    }
    return more;
  }
}

function cachedCount({ from, type }: Pick<ListKey, 'from' | 'type'>, cache: GraphCache): number | undefined {
  const value = cache.valueAt({ kind: 'count', from, type })?.value;
  return value?.kind === 'count' ? value.count : undefined;
}
