import { createHook } from 'node:async_hooks';
import { setFlagsFromString } from 'node:v8';
import { heapGrowthPercent } from '#server/config/memory.ts';

const paceEveryMs = 250;

/**
 * Lets the garbage collector run seldom while memory is left, and often when the process nears `memoryBytes`. V8 itself only knows the limit of
 * the heap. It reads the flag at the end of each collection, in every thread. For a process that is one node and nothing else.
 */
export function paceCollections(memoryBytes: number): void {
  let percent = 0;
  const pace = (): void => {
    const wanted = heapGrowthPercent({ memoryBytes, residentBytes: process.memoryUsage.rss() });
    if (wanted !== percent) setFlagsFromString(`--heap-growing-percent=${wanted}`);
    percent = wanted;
  };
  pace();
  setInterval(pace, paceEveryMs).unref();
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
