import { setFlagsFromString } from 'node:v8';

/**
 * Settles all promises that are ready. In a simulation each event, including its promises, must be complete before the
 * next one begins and checkers run. Node itself does this only between two macrotasks, which would cost one macrotask per
 * event. V8 ignores the call inside a promise, so call it from a macrotask, see `inMacrotask`.
 */
export const drainMicrotasks: () => void = makeDrain();

function makeDrain(): () => void {
  setFlagsFromString('--allow-natives-syntax');
  // This syntax is valid only for V8, after the flag above is set. So V8 must compile it at run time.
  // oxlint-disable-next-line no-new-func, no-implied-eval
  const drain: unknown = new Function('%PerformMicrotaskCheckpoint()');
  if (typeof drain !== 'function') throw new Error('V8 offers no microtask checkpoint');
  return () => void Reflect.apply(drain, undefined, []);
}

/** Runs the function in a macrotask, where promises can be settled. Rejects with the error that it throws. */
export function inMacrotask<Result>(run: () => Result): Promise<Result> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        assertDrains();
        resolve(run());
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    });
  });
}

function assertDrains(): void {
  let hasRun = false;
  void Promise.resolve().then(() => {
    hasRun = true;
  });
  drainMicrotasks();
  if (!hasRun) throw new Error('promises are not drained here: the simulation would not be one');
}
