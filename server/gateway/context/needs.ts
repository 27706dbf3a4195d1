import { cacheKeyText, lengthOfKey, weightOf, weightOfText } from '#server/graph/cache-key.ts';
import type { CacheKey, StoreQuery } from '#server/graph/cache-key.ts';
import { KeyMap } from '#server/graph/key-map.ts';

/** A look-up. The cache answers keys, and the database answers queries. */
export type Need = { readonly key: CacheKey } | { readonly query: StoreQuery };

/** What DataLoader remembers of the needs. A text for each key would cost more than the rest of its work. */
export class NeedMap<Value> {
  #keys = new KeyMap<{ readonly length: number; readonly value: Value }>();
  readonly #queries = new Map<string, Value>();

  get(need: Need): Value | undefined {
    if ('query' in need) return this.#queries.get(needText(need));
    const known = this.#keys.get(need.key);
    return known?.length === lengthOfKey(need.key) ? known.value : undefined;
  }

  set(need: Need, value: Value): void {
    if ('query' in need) this.#queries.set(needText(need), value);
    else this.#keys.set(need.key, { length: lengthOfKey(need.key), value });
  }

  delete(need: Need): void {
    if ('query' in need) this.#queries.delete(needText(need));
    else this.#keys.delete(need.key);
  }

  clear(): void {
    this.#keys = new KeyMap();
    this.#queries.clear();
  }
}

export function weightOfNeed(need: Need): number {
  if ('key' in need) return weightOf(need.key);
  return 1 + ('length' in need.query ? need.query.length : 0) + weightOfText(need.query);
}

export function needText(need: Need): string {
  return 'query' in need ? JSON.stringify(need.query) : `${cacheKeyText(need.key)} ${lengthOfKey(need.key)}`;
}
