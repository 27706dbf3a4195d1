import { expect, test } from 'vitest';
import { cacheBytesFor, heapGrowthPercent, heapMbFor } from './memory.ts';

const mebibyte = 2 ** 20;

test.each([
  { memory: 512, threads: 0, cache: 128, heap: 448 },
  { memory: 1_024, threads: 0, cache: 128, heap: 448 },
  { memory: 4_096, threads: 0, cache: 512, heap: 1_216 },
  { memory: 16_384, threads: 3, cache: 512, heap: 1_216 },
  { memory: 12_288, threads: 0, cache: 1_536, heap: 3_264 },
  { memory: 131_072, threads: 0, cache: 2_048, heap: 4_288 },
])('a node with $memory MiB and $threads threads has caches of $cache MiB', ({ memory, threads, cache, heap }) => {
  const limits = { memoryBytes: memory * mebibyte, gatewayThreads: threads };
  expect(cacheBytesFor(limits, Infinity)).toBe(cache * mebibyte);
  expect(heapMbFor(cache * mebibyte)).toBe(heap);
  // V8 reports the old and the young generation together.
  expect(cacheBytesFor(limits, (heap + 48) * mebibyte)).toBe(cache * mebibyte);
});

test.each([
  { memory: 24_576, resident: 200, percent: 200 },
  { memory: 24_576, resident: 2_000, percent: 100 },
  { memory: 512, resident: 200, percent: 100 },
  { memory: 512, resident: 280, percent: 50 },
  { memory: 512, resident: 600, percent: 20 },
])('with $resident of $memory MiB taken, the heap may grow by $percent %', ({ memory, resident, percent }) => {
  expect(heapGrowthPercent({ memoryBytes: memory * mebibyte, residentBytes: resident * mebibyte })).toBe(percent);
});

test('a heap that was set small keeps the cache small on a large machine', () => {
  expect(cacheBytesFor({ memoryBytes: 65_536 * mebibyte, gatewayThreads: 0 }, 496 * mebibyte)).toBe(128 * mebibyte);
});
