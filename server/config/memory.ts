/** How a node divides its memory. `docs/scaling.md` has examples. */
import { getHeapStatistics } from 'node:v8';
import { indexShare } from '#server/graph/limits.ts';
import type { MachineShare } from '#server/observability/machine.ts';
import { type Config } from './config.ts';
import { limitSettings } from './number-settings.ts';

const mebibyte = 2 ** 20;
/** The share of its memory that a node gives to one cache by default. It has one, and one for each gateway thread. */
const cacheShare = 1 / 8;
/** The share for requests and their answers. A small node takes a larger one, up to the bytes that 1,000 live pages need. */
const inFlightShare = { usual: 1 / 8, ofSmallNode: 1 / 3, smallNodeBytesMax: 128 * mebibyte };
/** The bounds of that in each thread. The least has room for the largest document. */
const inFlight = { bytesMin: 16 * mebibyte, heapShareMax: 1 / 4 };
/** The cache of documents in each thread, as a share of its memory for requests. It comes on top of that. */
export const documentCacheBytes = { share: 1 / 8, min: 16 * mebibyte, max: 64 * mebibyte };
/** The share for the heaps of all gateway threads, so that none takes what the consensus needs. */
const threadsShare = 1 / 2;
/** A larger cache makes the pauses of the garbage collector longer, and holds no more small values. So only an operator chooses it. */
const usualCacheBytes = { min: limitSettings.cacheBytesMax.fallback, max: 2_048 * mebibyte };
/** The heap has space for requests and the log, and for the garbage that a full cache leaves. */
const heap = { baseBytes: 192 * mebibyte, perCacheByte: 2, youngBytes: 48 * mebibyte };
/** Cached answers fill whatever they get, also for a small graph. So the rest of a large cache is for the graph. */
const answerBytesMax = 256 * mebibyte;
/** What indexes keep in the heap, such as the values of their tables. More would make collections too long. */
const indexHeap = { share: 1 / 4, bytesMax: 512 * mebibyte };
/** The smallest heap of a gateway thread. It is enough for the largest query that the limits allow. */
const threadHeapBytesMin = 256 * mebibyte;
const verifiedTokens = { min: 10_000, cacheBytesEach: 16_384 };
const smallProcessBytes = 512 * mebibyte;
/** Garbage may fill the memory up to this share. The rest is for what comes during a collection. */
const plannedShare = 7 / 8;

type MemoryPlan = Pick<Config['limits'], 'cacheBytesMax' | 'gatewayThreads' | 'gatewayThreadsMin'>;

/**
 * Chooses the size of each cache and the number of gateway threads, where the operator has not. The cache comes first,
 * and does not depend on the cores: a graph that fits gains more than threads do. `heapBytes`: the limit of the heap.
 */
export function planMemory(
  machine: MachineShare,
  given: { readonly [Name in keyof MemoryPlan]?: number | null },
  heapBytes = getHeapStatistics().heap_size_limit,
): MemoryPlan {
  const cacheBytesMax =
    given.cacheBytesMax ?? cacheBytesFor({ ...machine, gatewayThreads: given.gatewayThreads ?? 0 }, heapBytes);
  const gatewayThreads = given.gatewayThreads ?? gatewayThreadsFor(machine, cacheBytesMax);
  const isSet = (given.cacheBytesMax ?? given.gatewayThreads ?? null) !== null;
  return { cacheBytesMax, gatewayThreads, gatewayThreadsMin: isSet ? gatewayThreads : 0 };
}

/** The size of each cache once the node has only so many gateway threads. The thread of the consensus has a cache too. */
export function cacheBytesWith(plan: MemoryPlan, threads: number): number {
  const { cacheBytesMax, gatewayThreads, gatewayThreadsMin = gatewayThreads } = plan;
  return Math.floor(
    (cacheBytesMax * (gatewayThreads + 1)) / (Math.max(threads, Math.min(gatewayThreadsMin, gatewayThreads)) + 1),
  );
}

/**
 * As many threads as have space for such a cache. One core is left to the consensus, and one to the database and
 * garbage collection. With fewer than four, threads would only take time from each other.
 */
function gatewayThreadsFor({ cores, memoryBytes }: MachineShare, cacheBytes: number): number {
  const inMemory = (memoryBytes * threadsShare) / Math.max(threadHeapBytesMin, heap.perCacheByte * cacheBytes);
  return cores < 4 ? 0 : Math.floor(Math.min(limitSettings.gatewayThreads.fallback, cores - 2, inMemory));
}

/** The default size of each cache of a node that must have this many threads. */
export function cacheBytesFor(
  { memoryBytes, gatewayThreads }: Pick<Config['limits'], 'memoryBytes' | 'gatewayThreads'>,
  heapBytes: number,
): number {
  const inMemory = memoryBytes * Math.min(cacheShare, threadsShare / gatewayThreads / heap.perCacheByte);
  const inHeap = (heapBytes - heap.youngBytes - heap.baseBytes) / heap.perCacheByte;
  return Math.floor(Math.max(usualCacheBytes.min, Math.min(inMemory, inHeap, usualCacheBytes.max)));
}

/** The size of the old generation of each gateway thread, in MiB. */
export function threadHeapMbFor({ memoryBytes, gatewayThreads }: Config['limits']): number {
  const share = Math.max(threadHeapBytesMin, (memoryBytes * threadsShare) / gatewayThreads);
  return Math.floor(Math.min(getHeapStatistics().heap_size_limit, share) / mebibyte);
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

/** The default memory of a node for work in flight. */
export function inFlightBytesFor(memoryBytes: number): number {
  const { ofSmallNode, smallNodeBytesMax, usual } = inFlightShare;
  return Math.floor(Math.max(memoryBytes * usual, Math.min(memoryBytes * ofSmallNode, smallNodeBytesMax)));
}

/** The size of the cache of documents in a thread with this much memory for work in flight. */
export function documentCacheBytesFor(inFlightBytes: number): number {
  const { max, min, share } = documentCacheBytes;
  return Math.floor(Math.min(max, Math.max(min, inFlightBytes * share)));
}

/** The part of a node's memory for work in flight that this thread gets. Its heap may be smaller than was planned. */
export function inFlightBytesOfThread(bytesOfNode: number, threads: number): number {
  const inHeap = getHeapStatistics().heap_size_limit * inFlight.heapShareMax;
  return Math.floor(Math.max(inFlight.bytesMin, Math.min(bytesOfNode / threads, inHeap)));
}

/** The most that the indexes of this thread may keep in its heap, however large its cache is. */
export function indexHeapBytesOfThread(): number {
  return Math.min(indexHeap.bytesMax, getHeapStatistics().heap_size_limit * indexHeap.share);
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
