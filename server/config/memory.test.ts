import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { cacheBytesFor, heapGrowthPercent, heapMbFor, planMemory } from './memory.ts';

const mebibyte = 2 ** 20;

test.each([
  { memory: 512, threads: 0, cache: 128, heap: 448 },
  { memory: 1_024, threads: 0, cache: 128, heap: 448 },
  { memory: 4_096, threads: 0, cache: 512, heap: 1_216 },
  { memory: 16_384, threads: 8, cache: 512, heap: 1_216 },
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

const machines = fc.record({
  cores: fc.integer({ min: 1, max: 128 }),
  memoryBytes: fc.integer({ min: 2_900, max: 4_000 }).map((power) => Math.floor(2 ** (power / 100))),
});
const heaps = fc.constantFrom(500 * mebibyte, 4_144 * mebibyte, Infinity);

test('more cores or more memory never give a smaller cache, or fewer threads', () => {
  fc.assert(
    fc.property(machines, machines, heaps, (one, other, heap) => {
      const cores = Math.max(one.cores, other.cores);
      const larger = planMemory({ cores, memoryBytes: Math.max(one.memoryBytes, other.memoryBytes) }, {}, heap);
      const smaller = planMemory(one, {}, heap);
      expect(larger.cacheBytesMax).toBeGreaterThanOrEqual(smaller.cacheBytesMax);
      expect(larger.gatewayThreads).toBeGreaterThanOrEqual(smaller.gatewayThreads);
    }),
  );
});

test('from 1 GiB on, four cores get two threads, and all caches with their garbage leave a quarter of the memory', () => {
  fc.assert(
    fc.property(machines, heaps, (machine, heap) => {
      fc.pre(machine.memoryBytes >= 1_024 * mebibyte);
      const { cacheBytesMax, gatewayThreads } = planMemory(machine, {}, heap);
      expect(gatewayThreads >= 2).toBe(machine.cores >= 4);
      expect(2 * cacheBytesMax * (1 + gatewayThreads)).toBeLessThanOrEqual(0.75 * machine.memoryBytes);
    }),
  );
});

test.each([
  { given: {}, cache: 2_048, threads: 2 },
  { given: { gatewayThreads: 0 }, cache: 2_048, threads: 0 },
  { given: { gatewayThreads: 8 }, cache: 512, threads: 8 },
  { given: { cacheBytesMax: 256 * mebibyte }, cache: 256, threads: 6 },
  { given: { cacheBytesMax: 4_096 * mebibyte }, cache: 4_096, threads: 1 },
  { given: { cacheBytesMax: 4_096 * mebibyte, gatewayThreads: 20 }, cache: 4_096, threads: 20 },
])('what is set stays, and the rest adapts to it: $given', ({ given, cache, threads }) => {
  const plan = planMemory({ cores: 8, memoryBytes: 16_384 * mebibyte }, given, Infinity);
  expect(plan).toEqual({ cacheBytesMax: cache * mebibyte, gatewayThreads: threads });
});
