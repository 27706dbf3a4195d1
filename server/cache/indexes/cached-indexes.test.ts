import { expect, test } from 'vitest';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { CachedIndexes } from './cached-indexes.ts';
import { tableShape, wordsShape } from './index-shapes.ts';
import { defineIndex } from './ordered-index.ts';

const heapBytesMax = 100_000;
const holders = { declarations: { entities: new Map() }, type: 'Post', association: 'wrote' };
const shape = tableShape(holders, [{ association: 'in' }]);
const idsUpTo = (length: number) => Array.from({ length }, (_, nth) => (nth + 1) as EntityId);

/** The table of a list. Each entity has a value of its own, and values stay in the heap. */
function addTable(indexes: CachedIndexes, from: EntityId, count: number) {
  const index = indexes.begin(defineIndex(shape, { kind: 'list', list: { from, association: 'wrote' }, count }));
  for (const id of idsUpTo(count)) indexes.setCells(index, id, { cells: [id], isListed: true });
  indexes.finish(index, 1 as LogIndex);
  return index;
}

test('however large the cache is, indexes are evicted when they fill their share of the heap', () => {
  const indexes = new CachedIndexes(() => Infinity, heapBytesMax);
  for (const from of idsUpTo(30)) addTable(indexes, from, 100);
  expect(indexes.heapBytes).toBeGreaterThan(heapBytesMax / 2);
  expect(indexes.heapBytes).toBeLessThanOrEqual(heapBytesMax);
  expect(indexes.holds(addTable(indexes, 99 as EntityId, 1_000)), 'one that is too large by itself').toBe(false);
});

test('rows count for the cache and hardly for the heap, and dropped indexes give all back', () => {
  const indexes = new CachedIndexes(() => Infinity, heapBytesMax);
  const words = indexes.begin(defineIndex(wordsShape({ type: 'Post', properties: [] }), { kind: 'type' }));
  for (let word = 0; word < 200; word++) indexes.put(words, `word${word}`, idsUpTo(1_000));
  expect([words.size, indexes.bytes]).toEqual([200_000, words.bytes]);
  expect(indexes.bytes).toBeGreaterThan(2 * heapBytesMax);
  indexes.drop(addTable(indexes, 1 as EntityId, 100));
  expect([indexes.size, indexes.bytes, indexes.heapBytes]).toEqual([1, words.bytes, words.heapBytes]);
});
