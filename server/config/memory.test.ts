import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { indexShare } from '#server/graph/limits.ts';
import {
  cacheBaseOf,
  cacheBytesWith,
  cacheParts,
  heapGrowthPercent,
  heapMbFor,
  inFlightBytesFor,
  planMemory,
} from './memory.ts';

const mebibyte = 2 ** 20;

test.each([
  { memory: 512, cache: 128, base: 128, heap: 448 },
  { memory: 1_024, cache: 128, base: 128, heap: 448 },
  { memory: 2_560, cache: 1_024, base: 320, heap: 832 },
  { memory: 4_096, cache: 2_048, base: 512, heap: 1_216 },
  { memory: 12_288, cache: 6_144, base: 1_536, heap: 3_264 },
  { memory: 131_072, cache: 65_536, base: 2_048, heap: 4_288 },
])('a node with $memory MiB and two cores has a cache of $cache MiB', ({ memory, cache, base, heap }) => {
  const plan = planMemory({ cores: 2, memoryBytes: memory * mebibyte }, {});
  expect([plan.cacheBytesMax, cacheBaseOf(plan)]).toEqual([cache * mebibyte, base * mebibyte]);
  expect(heapMbFor(memory * mebibyte)).toBe(heap);
});

test.each([
  { memory: 24_576, resident: 200, heap: 60, percent: 200 },
  { memory: 24_576, resident: 2_000, heap: 1_800, percent: 100 },
  { memory: 512, resident: 200, heap: 60, percent: 100 },
  { memory: 512, resident: 280, heap: 100, percent: 50 },
  { memory: 512, resident: 600, heap: 400, percent: 20 },
  { memory: 65_536, resident: 40_000, heap: 2_000, percent: 100 },
  { memory: 8_192, resident: 4_800, heap: 200, percent: 200 },
  { memory: 8_192, resident: 6_800, heap: 2_200, percent: 20 },
])('with $resident of $memory MiB taken, $heap by the heap, that may grow by $percent %', (each) => {
  const [memoryBytes = 0, residentBytes = 0, heapBytes = 0] = [each.memory, each.resident, each.heap].map(
    (size) => size * mebibyte,
  );
  expect(heapGrowthPercent({ memoryBytes, residentBytes, heapBytes })).toBe(each.percent);
});

const machinesFrom = (power: number) =>
  fc.record({
    cores: fc.integer({ min: 1, max: 128 }),
    memoryBytes: fc.integer({ min: 100 * power, max: 4_000 }).map((each) => Math.floor(2 ** (each / 100))),
  });

test('more cores or more memory never hold a smaller graph, or start fewer threads', async () => {
  await fc.assert(
    fc.property(machinesFrom(29), machinesFrom(29), (one, other) => {
      const cores = Math.max(one.cores, other.cores);
      const larger = planMemory({ cores, memoryBytes: Math.max(one.memoryBytes, other.memoryBytes) }, {});
      const smaller = planMemory(one, {});
      // Each cache is rounded down to a byte.
      expect(cacheBytesWith(larger, 0) + larger.gatewayThreads).toBeGreaterThanOrEqual(cacheBytesWith(smaller, 0));
      expect(larger.gatewayThreads).toBeGreaterThanOrEqual(smaller.gatewayThreads);
    }),
  );
});

test('from 4 GiB on, a graph of a third of the memory fits, with indexes of 44 % of its size', async () => {
  await fc.assert(
    fc.property(machinesFrom(32), (machine) => {
      const { values } = cacheParts(cacheBytesWith(planMemory(machine, {}), 0));
      expect(values * 0.9).toBeGreaterThan(machine.memoryBytes / 3);
      expect(values * (1 + indexShare)).toBeGreaterThan((1.44 * machine.memoryBytes) / 3);
    }),
    { examples: [[{ cores: 4, memoryBytes: 2 ** 32 }]] },
  );
});

test.each([512 * mebibyte, 1e9])('a node with %d bytes starts no gateway thread, unless that is set', (memoryBytes) => {
  expect(planMemory({ cores: 8, memoryBytes }, {}).gatewayThreads).toBe(0);
  expect(planMemory({ cores: 8, memoryBytes }, { gatewayThreads: 1 }).gatewayThreads).toBe(1);
});

test('from 1 GiB on, four cores get two threads, and full caches, requests and threads fit into the memory', async () => {
  await fc.assert(
    fc.property(machinesFrom(30), fc.nat(), (machine, draw) => {
      const plan = planMemory(machine, {});
      const threads = draw % (plan.gatewayThreads + 1);
      // `docs/scaling.md` has these sizes. Free space in a cache's buffers adds up to 30 %.
      const caches = 1.3 * cacheBytesWith(plan, threads) * (1 + threads);
      const bytes = caches + inFlightBytesFor(machine.memoryBytes) + (160 + 100 * threads) * 1e6;
      expect(plan.gatewayThreads >= 2).toBe(machine.cores >= 4);
      expect(bytes / machine.memoryBytes).toBeLessThan(machine.memoryBytes < 2 ** 31 ? 1 : 7 / 8);
    }),
  );
});

test.each([
  { given: {}, cache: 2_730, threads: 2, withoutThreads: 8_191 },
  { given: { gatewayThreads: 0 }, cache: 8_192, threads: 0, withoutThreads: 8_192 },
  { given: { gatewayThreads: 8 }, cache: 910, threads: 8, withoutThreads: 910 },
  { given: { cacheBytesMax: 256 * mebibyte }, cache: 256, threads: 6, withoutThreads: 256 },
  { given: { cacheBytesMax: 4_096 * mebibyte }, cache: 4_096, threads: 1, withoutThreads: 4_096 },
  { given: { cacheBytesMax: 4_096 * mebibyte, gatewayThreads: 20 }, cache: 4_096, threads: 20, withoutThreads: 4_096 },
])('what is set stays, and the rest adapts to it: $given', ({ given, cache, threads, withoutThreads }) => {
  const plan = planMemory({ cores: 8, memoryBytes: 16_384 * mebibyte }, given);
  const sizes = [plan.cacheBytesMax, cacheBytesWith(plan, 0)].map((bytes) => Math.floor(bytes / mebibyte));
  expect([...sizes, plan.gatewayThreads]).toEqual([cache, withoutThreads, threads]);
  expect(plan.gatewayThreadsMin).toBe(Object.keys(given).length === 0 ? 0 : threads);
});
