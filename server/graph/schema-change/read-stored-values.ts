/** `StoredValues` over the two reads that nodes and databases both have. Its results do not depend on which one answers. */
import { idsIn, type CacheKey, type CacheValue, type StoreQuery, type StoreResult } from '../cache-key.ts';
import { credentialsProperty, type Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { StoredValues } from './stored-values.ts';

export interface StoredReads {
  /** In the order of the keys. */
  values(keys: readonly CacheKey[]): Promise<readonly CacheValue[]>;
  result(query: StoreQuery): Promise<StoreResult | undefined>;
}

export function storedValuesOf(reads: StoredReads): StoredValues {
  const values = (keys: readonly CacheKey[]) => inHalves(keys, (part) => reads.values(part));
  return {
    async count(type) {
      const result = await reads.result({ kind: 'count-of-type', type });
      assert(result?.kind === 'number', 'a count was answered with something else');
      return result.value;
    },
    async ids(type, before, length) {
      const result = await reads.result({ kind: 'entities-of-type', type, before, length });
      assert(result !== undefined, 'a query was not answered');
      return idsIn(result);
    },
    async entities(ids) {
      return (await values(ids.map((id) => ({ kind: 'entity', id })))).map((value) => {
        assert(value.kind === 'entity', 'an entity was answered with something else');
        return value.entity && withoutSecrets(value.entity);
      });
    },
    async lists(starts, type, length) {
      // One more edge tells whether the list ends here.
      return (await values(starts.map((from) => ({ kind: 'list', from, type, length: length + 1 })))).map((value) => {
        assert(value.kind === 'list', 'a list was answered with something else');
        const { edges } = value.prefix;
        return { edges: edges.slice(0, length), complete: edges.length <= length };
      });
    },
  };
}

/** Reads the items at once, or in smaller parts if that is too large. */
export async function inHalves<Item, Value>(
  items: readonly Item[],
  read: (part: readonly Item[]) => Promise<readonly Value[]>,
): Promise<readonly Value[]> {
  try {
    return items.length === 0 ? [] : await read(items);
  } catch (error) {
    const isTooLarge = error instanceof Error && 'code' in error && error.code === 'TOO_LARGE';
    if (!isTooLarge || items.length < 2) throw error;
    const middle = items.length >>> 1;
    return [...(await inHalves(items.slice(0, middle), read)), ...(await inHalves(items.slice(middle), read))];
  }
}

/**
 * The cluster's own entities count as absent. Of the credentials, rules need only the confirmed address. The key of a
 * deletion belongs to the client that has sent it.
 */
function withoutSecrets(entity: Entity): Entity | null {
  if (entity.type.startsWith('__')) return null;
  const account = entity.properties[credentialsProperty];
  if (account === undefined && entity.deletingKey === null) return entity;
  const email = typeof account === 'object' && account !== null && 'email' in account ? account['email'] : null;
  const kept = account === undefined ? {} : { [credentialsProperty]: typeof email === 'string' ? { email } : {} };
  const deletingKey = entity.deletingKey === null ? null : 'deleting';
  return { ...entity, properties: { ...entity.properties, ...kept }, deletingKey };
}
