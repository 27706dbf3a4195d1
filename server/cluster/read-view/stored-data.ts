/** Reads the graph for the comparison with a changed schema, page by page. It needs no record, and displaces nothing in the cache. */
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { storedValuesOf } from '#server/graph/schema-change/read-stored-values.ts';
import type { StoredValues } from '#server/graph/schema-change/stored-values.ts';
import type { NodeCore } from '../node-core.ts';
import { fetchMsMax, loadAndWait, type Fills } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

export interface StoredDataOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly fills: Pick<Fills, 'load' | 'query'>;
}

const roundsMax = 3;

/** `min`: the database must have this commit. The methods reject if the leader or the database does not answer. */
export function storedData(options: StoredDataOptions, min: LogIndex, signal: AbortSignal): StoredValues {
  const { clock, fills } = options;
  return storedValuesOf({
    async result(query) {
      signal.throwIfAborted();
      return (await fills.query([query], { min, deadline: clock.monotonicMs() + fetchMsMax })).results[0];
    },
    values: (keys) => load(options, keys, signal),
  });
}

async function load(options: StoredDataOptions, keys: readonly CacheKey[], signal: AbortSignal) {
  const found = new Map<CacheKey, CacheValue>();
  // Writes may shorten a list, or outrun the tail, between the load and the look-up.
  for (let [round, missing] = [0, keys]; round < roundsMax && missing.length > 0; round++) {
    signal.throwIfAborted();
    const pinned = new PinnedValues(options.cache);
    await loadAndWait(options, pinned, missing, { isScan: true });
    missing = missing.filter((key) => {
      const value = pinned.valueOf(key);
      if (value !== undefined) found.set(key, value);
      return value === undefined;
    });
  }
  return keys.map((key) => {
    const value = found.get(key);
    if (value === undefined) throw new GraphError('BUSY', 'a value was dropped before it was read');
    return value;
  });
}
