import { setImmediate as nextTick } from 'node:timers/promises';
import { beforeEach } from 'vitest';

/**
 * No time slice ends in the tests of the present suite. For tests of what only an uninterrupted answer does, such as creating no promise: a busy
 * machine may suspend a test for longer than a slice.
 */
export function stopClock(): void {
  beforeEach(async () => {
    await nextTick();
    const nowMs = performance.now();
    // This hides the method of the prototype. A spy would record millions of calls.
    performance.now = () => nowMs;
    return () => Reflect.deleteProperty(performance, 'now');
  });
}
