/** How a node divides its memory. `docs/scaling.md` has examples. */
import { getHeapStatistics } from 'node:v8';
import { indexShare } from '#server/graph/limits.ts';
import type { MachineShare } from '#server/observability/machine.ts';
import { type Config } from './config.ts';
import { limitSettings } from './number-settings.ts';

const mebibyte = 2 ** 20;
/** The memory of all caches together: half of the node's, so that a graph of a third fits with its indexes. Below 4 GiB, it is less. */
const allCaches = { share: 1 / 2, ofSmallNode: 2 / 3, afterBytes: 1_024 * mebibyte };
/**
 * The base size of a cache. The number of threads at the start follows from it, and so does whatever also fills up for a small graph, such as
 * cached answers. The rest of a default cache is only for the graph and its indexes, outside the heap.
 */
const base = { share: 1 / 8, bytesMin: limitSettings.cacheBytesMax.fallback, bytesMax: 2_048 * mebibyte };
/** The share for the caches of the gateway threads at their base size. */
const threadCachesShare = 1 / 4;
/** A node with less memory has no room for a second heap and a second cache. */
const threadsFromBytes = 1_024 * mebibyte;
/** The share for requests and their answers. A small node takes a larger one, up to the bytes that 1,000 live pages need. */
const inFlightShare = { usual: 1 / 8, ofSmallNode: 1 / 3, smallNodeBytesMax: 128 * mebibyte };
/** The bounds of that in each thread. The least has room for the largest document. */
const inFlight = { bytesMin: 16 * mebibyte, heapShareMax: 1 / 4 };
/** The cache of documents in each thread, as a share of its memory for requests. It comes on top of that. */
export const documentCacheBytes = { share: 1 / 8, min: 16 * mebibyte, max: 64 * mebibyte };
/** The limits of the heaps of all gateway threads, as a share. They only end a thread that runs away: `heapGrowthPercent` keeps heaps small. */
const threadHeapsShare = 1 / 2;
/** The limit of a heap: for the program, and twice the base size for requests, cached answers, small indexes and their garbage. */
const heap = { programBytes: 192 * mebibyte, perBaseByte: 2 };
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

type Limits = Config['limits'];
type MemoryPlan = Pick<Limits, 'cacheBytesMax' | 'cacheBaseBytes' | 'gatewayThreads' | 'gatewayThreadsMin'>;

/** Chooses the size of each cache and the number of gateway threads at the start, where the operator has not. */
export function planMemory(
  machine: MachineShare,
  given: { readonly [Name in 'cacheBytesMax' | 'gatewayThreads']?: number | null },
): Required<MemoryPlan> {
  const { memoryBytes } = machine;
  const cacheBaseBytes = given.cacheBytesMax ?? baseBytesFor(memoryBytes, given.gatewayThreads ?? 0);
  const gatewayThreads = given.gatewayThreads ?? gatewayThreadsFor(machine, cacheBaseBytes);
  const ofAll = Math.min(memoryBytes * allCaches.share, (memoryBytes - allCaches.afterBytes) * allCaches.ofSmallNode);
  const cacheBytesMax = given.cacheBytesMax ?? Math.max(cacheBaseBytes, Math.floor(ofAll / (gatewayThreads + 1)));
  const isSet = (given.cacheBytesMax ?? given.gatewayThreads ?? null) !== null;
  return { cacheBytesMax, cacheBaseBytes, gatewayThreads, gatewayThreadsMin: isSet ? gatewayThreads : 0 };
}

function baseBytesFor(memoryBytes: number, gatewayThreads: number): number {
  const inMemory = memoryBytes * Math.min(base.share, threadCachesShare / gatewayThreads);
  return Math.floor(Math.max(base.bytesMin, Math.min(inMemory, base.bytesMax)));
}

/**
 * As many threads as have space for such a cache. One core is left to the consensus, and one to the database and
 * garbage collection. With fewer than four, threads would only take time from each other.
 */
function gatewayThreadsFor({ cores, memoryBytes }: MachineShare, cacheBytes: number): number {
  if (cores < 4 || memoryBytes < threadsFromBytes) return 0;
  const inMemory = (memoryBytes * threadCachesShare) / Math.max(base.bytesMin, cacheBytes);
  return Math.floor(Math.min(limitSettings.gatewayThreads.fallback, cores - 2, inMemory));
}

/** The size of each cache once the node has only so many gateway threads. The thread of the consensus has a cache too. */
export function cacheBytesWith(plan: MemoryPlan, threads: number): number {
  const { cacheBytesMax, gatewayThreads, gatewayThreadsMin = gatewayThreads } = plan;
  const kept = Math.max(threads, Math.min(gatewayThreadsMin, gatewayThreads));
  return Math.floor((cacheBytesMax * (gatewayThreads + 1)) / (kept + 1));
}

/** The size of a cache, for all that is derived from it and is not the graph. See `base`. */
export function cacheBaseOf(limits: Pick<Limits, 'cacheBytesMax' | 'cacheBaseBytes'>): number {
  return Math.min(limits.cacheBytesMax, limits.cacheBaseBytes ?? Infinity);
}

/** The size of the old generation of each gateway thread, in MiB. */
export function threadHeapMbFor({ memoryBytes, gatewayThreads }: Limits): number {
  const share = Math.max(threadHeapBytesMin, (memoryBytes * threadHeapsShare) / gatewayThreads);
  return Math.floor(Math.min(getHeapStatistics().heap_size_limit, share) / mebibyte);
}

/** The size of the old generation of a node's process, in MiB. The graph is outside the heap, so the size of its cache does not count. */
export function heapMbFor(memoryBytes: number): number {
  return Math.ceil((heap.programBytes + heap.perBaseByte * baseBytesFor(memoryBytes, 0)) / mebibyte);
}

interface ProcessMemory {
  readonly memoryBytes: number;
  readonly residentBytes: number;
  /** The heaps of all threads. The graph is outside them, and does not grow with the garbage. */
  readonly heapBytes: number;
}

/**
 * By how many percent the heap may grow after a collection, before the next one begins. At 40 %, collections take a sixth of the time of a
 * mutation. So a small heap may triple and a large one double, as long as the process fits into its memory.
 */
export function heapGrowthPercent({ heapBytes, memoryBytes, residentBytes }: ProcessMemory): number {
  // Garbage also holds memory outside the heap, such as the buffers of requests.
  const growingBytes = Math.min(residentBytes, heapBytes + heap.programBytes);
  const mostPercent = growingBytes < smallProcessBytes ? 200 : 100;
  const fits = (percent: number) => residentBytes + (growingBytes * percent) / 100 <= memoryBytes * plannedShare;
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
