import { createHook } from 'node:async_hooks';
import { setFlagsFromString } from 'node:v8';

/**
 * By how many percent the old generation may grow after a collection before the next one begins. The default depends on the largest heap
 * that is allowed, and is about 40 % for a node. It then traverses its caches every few seconds, which took a sixth of the processor time
 * of a mutation. V8 also begins halfway to the limit of the heap (`--max-old-space-size`), so a node with full caches takes at most 40 MB
 * more than by default.
 */
const growthPercent = 200;

/** For a process that is one node and nothing else. V8 reads the flag at the end of each collection, so it can be set at any time. */
export function collectLessOften(): void {
  setFlagsFromString(`--heap-growing-percent=${growthPercent}`);
}

/**
 * V8 applies the flags for the size of the heap to every thread, in place of its `resourceLimits`. The main thread has its heap by now, and
 * keeps its size. Call this before a thread is started, in a process that is one node and nothing else.
 */
export function letThreadsSetHeapLimits(): void {
  for (const flag of ['--max-old-space-size', '--max-semi-space-size']) setFlagsFromString(`${flag}=0`);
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
