import { isDeepStrictEqual } from 'node:util';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { assert } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { ValueAsOf } from '../graph-cache.ts';

interface CheckedCache {
  readonly appliedIndex: LogIndex;
  cachedValues(): Iterable<ValueAsOf & { readonly key: CacheKey }>;
}

/** The value of a key after replaying the log up to an index. */
export type Truth = (key: CacheKey, index: LogIndex) => CacheValue;

/**
 * Asserts the invariant of the cache: every value equals replay(log up to max(asOfIndex, P)) of its key. How the value got there plays no part.
 */
export function checkTruth(cache: CheckedCache, truth: Truth): number {
  let checked = 0;
  for (const { key, value, asOfIndex } of cache.cachedValues()) {
    const index = Math.max(asOfIndex, cache.appliedIndex) as LogIndex;
    assertTrue(key, value, truth(key, index), index);
    checked += 1;
  }
  return checked;
}

/** An incomplete prefix may hold the whole list by chance. A complete one must hold it. */
export function assertTrue(key: CacheKey, value: CacheValue, expected: CacheValue, index: LogIndex): void {
  const said = `${JSON.stringify(key)} is cached as ${JSON.stringify(value)} and was ${JSON.stringify(expected)} at ${index}`;
  if (value.kind === 'list' && expected.kind === 'list' && !value.prefix.complete) {
    assert(isDeepStrictEqual(value.prefix.edges, expected.prefix.edges) && value.prefix.edges.length > 0, said);
  } else {
    assert(isDeepStrictEqual(value, expected), said);
  }
}
