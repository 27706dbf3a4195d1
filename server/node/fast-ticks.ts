import { createHook } from 'node:async_hooks';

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
