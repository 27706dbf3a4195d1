import { expect, test } from 'vitest';
import { bound } from '#server/graph/bound.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { mix } from '#server/graph/mix.ts';
import { IdMap } from './id-map.ts';

const idOf = (nth: number) => (1 + nth * 4_096 * (nth % 3 === 0 ? 2 ** 20 : 1)) as EntityId;

test.each([20, bound(30_000, { small: 1_000 })])('it agrees with a Map for %i ids', (ids) => {
  const map = new IdMap();
  const model = new Map<EntityId, number>();
  for (let change = 0; change < 90_000; change++) {
    const id = idOf((mix(change) >>> 0) % ids);
    for (const each of [map, model]) {
      if (change % 3 === 0) each.delete(id);
      else each.set(id, change);
    }
  }
  const all = Array.from({ length: ids }, (_, nth) => idOf(nth));
  expect(map.size).toBe(model.size);
  expect(all.filter((id) => map.get(id) !== model.get(id))).toEqual([]);
  for (const id of all) map.delete(id);
  expect([map.size, map.bytes]).toEqual([0, 0]);
});

test('it grows by small steps, and keeps nearly nothing in the heap', () => {
  const map = new IdMap();
  let largestStep = 0;
  for (let nth = 0; nth < 200_000; nth++) {
    const before = map.bytes;
    map.set(idOf(nth), nth);
    largestStep = Math.max(largestStep, map.bytes - before);
  }
  expect(largestStep).toBeLessThan(70_000);
  expect(map.bytes / map.size).toBeLessThan(44);
  expect(map.heapBytes / map.size).toBeLessThan(0.2);
});
