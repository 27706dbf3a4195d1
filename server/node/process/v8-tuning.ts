import { createHook } from 'node:async_hooks';
import { setTimeout as pause } from 'node:timers/promises';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { Worker } from 'node:worker_threads';
import { heapGrowthPercent } from '#server/config/memory.ts';

const paceEveryMs = 250;
/** How often the other threads are woken to tell the size of their heaps. */
const askEveryMs = 1_000;

/**
 * Lets the garbage collector run seldom while memory is left, and often when the process nears `memoryBytes`. V8 itself only knows the limit of
 * the heap. It reads the flag at the end of each collection, in every thread. For a process that is one node and nothing else.
 */
export function paceCollections(memoryBytes: number): void {
  let percent = 0;
  const ofThreads = followThreadHeaps();
  const pace = (): void => {
    const heapBytes = getHeapStatistics().total_physical_size + ofThreads();
    const wanted = heapGrowthPercent({ memoryBytes, residentBytes: process.memoryUsage.rss(), heapBytes });
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  };
  pace();
  setInterval(pace, paceEveryMs).unref();
}

/** Returns a function that tells how large the heaps of the other threads were lately. Each has one question open at most. */
function followThreadHeaps(): () => number {
  const bytesByThread = new Map<Worker, number>();
  const follow = async (worker: Worker): Promise<void> => {
    while (bytesByThread.has(worker)) {
      await pause(askEveryMs, null, { ref: false });
      const statistics = await worker.getHeapStatistics().catch(() => null);
      if (statistics !== null && bytesByThread.has(worker)) bytesByThread.set(worker, statistics.total_physical_size);
    }
  };
  process.on('worker', (worker) => {
    bytesByThread.set(
      worker.once('exit', () => bytesByThread.delete(worker)),
      0,
    );
    void follow(worker);
  });
  return () => bytesByThread.values().reduce((sum, bytes) => sum + bytes, 0);
}

/**
 * V8 applies the flags for the size of the heap to every thread, in place of its `resourceLimits`. The main thread has its heap by now, and
 * keeps its size. Call this before a thread is started, in a process that is one node and nothing else.
 */
export function letThreadsSetHeapLimits(): void {
  for (const flag of ['--max-old-space-size', '--max-semi-space-size']) setFlagsFromString(`${flag}=0`);
}

/**
 * V8 allocates in the old generation wherever most objects have once outlived a collection. One long query is enough for that. The short
 * queries that run the same code would from then on leave their garbage there. For a process that is one node and nothing else.
 */
export function allocateYoung(): void {
  setFlagsFromString('--no-allocation-site-pretenuring');
}

const kept: object[] = [];

/**
 * Keeps `process.nextTick` fast in this thread. Node.js makes an object for each call. If garbage is collected while none of them is alive,
 * V8 forgets their shape, and from then on a call takes four times as long. A request makes several calls, so one such object is kept.
 */
export function keepTicksFast(): void {
  const hook = createHook({ init: (_id, _type, _trigger, tick) => void kept.push(tick), trackPromises: false });
  hook.enable();
  process.nextTick(() => undefined);
  hook.disable();
}
