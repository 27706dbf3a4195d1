import { expect, test } from 'vitest';
import { cacheBytesFor, heapMbFor } from './memory.ts';

const mebibyte = 2 ** 20;

test.each([
  { memory: 512, threads: 0, cache: 128, heap: 448 },
  { memory: 1_024, threads: 0, cache: 128, heap: 448 },
  { memory: 4_096, threads: 0, cache: 512, heap: 1_216 },
  { memory: 16_384, threads: 3, cache: 512, heap: 1_216 },
  { memory: 24_576, threads: 0, cache: 1_024, heap: 2_240 },
])('a node with $memory MiB and $threads threads has caches of $cache MiB', ({ memory, threads, cache, heap }) => {
  const limits = { memoryBytes: memory * mebibyte, gatewayThreads: threads };
  expect(cacheBytesFor(limits, Infinity)).toBe(cache * mebibyte);
  expect(heapMbFor(cache * mebibyte)).toBe(heap);
  // V8 reports the old and the young generation together.
  expect(cacheBytesFor(limits, (heap + 48) * mebibyte)).toBe(cache * mebibyte);
});

test('a heap that was set small keeps the cache small on a large machine', () => {
  expect(cacheBytesFor({ memoryBytes: 65_536 * mebibyte, gatewayThreads: 0 }, 496 * mebibyte)).toBe(128 * mebibyte);
});
