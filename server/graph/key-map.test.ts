import { expect, test } from 'vitest';
import type { CacheKey } from './cache-key.ts';
import { dependencyOnKey } from './dependencies.ts';
import type { EntityId } from './identifiers.ts';
import { KeyMap } from './key-map.ts';

const from = 1 as EntityId;

/** Two keys with the same hash. */
function collision(): readonly [CacheKey, CacheKey] {
  const seen = new Map<number, CacheKey>();
  for (let nth = 0; ; nth++) {
    const key = { kind: 'unique', type: 'User', key: (nth * 0x9e37_79b1).toString(36) } as const;
    const first = seen.getOrInsert(dependencyOnKey(key), key);
    if (first !== key) return [first, key];
  }
}

test('keys with one hash keep their own values, whichever is deleted', () => {
  const keys = collision();
  for (const deleted of [0, 1] as const) {
    const map = new KeyMap<number>();
    for (const [nth, key] of keys.entries()) map.set(key, nth);
    map.delete({ ...keys[deleted] });
    expect(keys.map((key) => map.get({ ...key }))).toEqual(deleted === 0 ? [undefined, 1] : [0, undefined]);
    expect(map.size).toBe(1);
  }
});

test('all prefixes of a list have one key, and its count has another', () => {
  const map = new KeyMap<number>();
  for (const length of [1, 2]) map.set({ kind: 'list', from, type: 'likes', length }, length);
  expect([map.size, map.get({ kind: 'list', from, type: 'likes', length: 3 })]).toEqual([1, 2]);
  expect(map.get({ kind: 'count', from, type: 'likes' })).toBeUndefined();
});
