/** How a node divides its memory. `docs/scaling.md` has the same in a table. */
import { getHeapStatistics } from 'node:v8';
import { indexShare } from '#server/graph/limits.ts';
import type { MachineShare } from '#server/observability/machine.ts';
import { type Config } from './config.ts';
import { limitSettings } from './number-settings.ts';

const mebibyte = 2 ** 20;
/** The share of its memory that a node gives to all its caches together by default. Their heaps may take twice as much. */
const cachesShare = 1 / 8;
/** A larger cache makes the pauses of the garbage collector longer, and holds no more small values. So only an operator chooses it. */
const usualCacheBytes = { min: limitSettings.cacheBytesMax.fallback, max: 2_048 * mebibyte };
/** The heap has space for requests and the log, and for the garbage that a full cache leaves. */
const heap = { baseBytes: 192 * mebibyte, perCacheByte: 2, youngBytes: 48 * mebibyte };
/** Cached answers fill whatever they get, also for a small graph. So the rest of a large cache is for the graph. */
const answerBytesMax = 256 * mebibyte;
/** The memory of a gateway thread besides its cache. */
const threadBytes = 100 * mebibyte;
const verifiedTokens = { min: 10_000, cacheBytesEach: 16_384 };
const smallProcessBytes = 512 * mebibyte;
/** Garbage may fill the memory up to this share. The rest is for what comes during a collection. */
const plannedShare = 7 / 8;

/**
 * How many gateway threads a node should have. One core is left to its consensus and one to the database and garbage collection. With fewer
 * than four, threads would only take time from each other. They may use half of the memory.
 */
export function gatewayThreadsFor(
  machine: MachineShare,
  { cacheBytesMax, gatewayThreads }: Pick<Config['limits'], 'cacheBytesMax' | 'gatewayThreads'>,
): number {
  const inMemory = Math.floor(machine.memoryBytes / 2 / (cacheBytesMax + threadBytes));
  return machine.cores < 4 ? 0 : Math.min(gatewayThreads, Math.floor(machine.cores) - 2, inMemory);
}

/** The default size of a cache. A node has one, and one for each gateway thread. `heapBytes`: the limit of the heap, if it is set already. */
export function cacheBytesFor(
  { memoryBytes, gatewayThreads }: Pick<Config['limits'], 'memoryBytes' | 'gatewayThreads'>,
  heapBytes = getHeapStatistics().heap_size_limit,
): number {
  const inMemory = (memoryBytes * cachesShare) / (1 + gatewayThreads);
  const inHeap = (heapBytes - heap.youngBytes - heap.baseBytes) / heap.perCacheByte;
  return Math.floor(Math.max(usualCacheBytes.min, Math.min(inMemory, inHeap, usualCacheBytes.max)));
}

/** The size of the old generation, in MiB, for a process with a cache of this size. */
export function heapMbFor(cacheBytes: number): number {
  return Math.ceil((heap.baseBytes + heap.perCacheByte * Math.max(cacheBytes, usualCacheBytes.min)) / mebibyte);
}

/**
 * By how many percent the heap may grow after a collection, before the next one begins. At 40 %, collections take a sixth of the time of a
 * mutation. So a small process may triple and a large one double, as long as that fits into its memory.
 */
export function heapGrowthPercent(now: { readonly memoryBytes: number; readonly residentBytes: number }): number {
  const { memoryBytes, residentBytes } = now;
  const mostPercent = residentBytes < smallProcessBytes ? 200 : 100;
  const fits = (percent: number): boolean => residentBytes * (1 + percent / 100) <= memoryBytes * plannedShare;
  // The steps are few, because Node keeps compiled code apart for each value.
  return [mostPercent, 100, 50].find(fits) ?? 20;
}

/** How many verified tokens a gateway remembers, since verifying one takes as long as a page. Each takes about 500 bytes beside the cache. */
export function verifiedTokensFor(cacheBytes: number): number {
  return Math.max(verifiedTokens.min, Math.floor(cacheBytes / verifiedTokens.cacheBytesEach));
}

/**
 * The bytes of the parts of a cache.
 * - `answers`: answers and their parts, which the gateway keeps. They are all in the heap, which may be small beside a cache that was set.
 *   Beyond `min` they get only what the values leave free, since loading a value costs far more than making an answer again.
 * - `touched`: the table of the last entry that touched each part of the graph. It shows whether a cached response is outdated.
 * - `values`: the graph. The rest is for its indexes.
 */
export function cacheParts(cacheBytes: number) {
  const max = Math.min(cacheBytes / 4, answerBytesMax, getHeapStatistics().heap_size_limit / 7);
  const answers = { min: max / 4, max };
  const touched = Math.min(cacheBytes / 64, 8 * mebibyte);
  return { answers, touched, values: (cacheBytes - answers.min - touched) / (1 + indexShare) };
}
