import { Ready } from '#server/graph/ready.ts';

/**
 * A value that may not be available yet. A value in memory is returned without a promise. So a run of a query without cache misses ends
 * within one tick of the event loop, unless its answer is long.
 */
export type MaybePromise<Value> = Value | Promise<Value>;

export function isPromise<Value>(value: MaybePromise<Value>): value is Promise<Value> {
  return value instanceof Promise;
}

/** Calls `step` with the value: immediately if it is available. */
export function andThen<Value, Result>(
  value: MaybePromise<Value>,
  step: (value: Value) => MaybePromise<Result>,
): MaybePromise<Result> {
  return isPromise(value) ? handled(value.then(step)) : step(value);
}

/** The value, or what `recover` makes of the error with which looking for it fails. */
export function orElse<Value>(
  look: () => MaybePromise<Value>,
  recover: (error: unknown) => MaybePromise<Value>,
): MaybePromise<Value> {
  try {
    const value = look();
    return isPromise(value) ? handled(value.catch(recover)) : value;
  } catch (error) {
    return recover(error);
  }
}

/** Like `try` and `finally`: calls `end` when the work has ended in any way, also if it had to wait. */
export function withEnd<Value>(work: () => MaybePromise<Value>, end: () => void): MaybePromise<Value> {
  let value: MaybePromise<Value> | undefined;
  try {
    value = work();
    // `Promise.finally` would create four promises. `end` is registered first, so it runs before the handlers of the caller.
    if (isPromise(value)) void value.then(end, end);
    return value;
  } finally {
    if (!isPromise(value)) end();
  }
}

/** All values, in order: immediately if all of them are available. */
export function allOf<Value>(values: readonly MaybePromise<Value>[]): MaybePromise<readonly Value[]> {
  return values.every(isReady) ? values : handled(Promise.all(values));
}

function isReady<Value>(value: MaybePromise<Value>): value is Value {
  return !isPromise(value);
}

/**
 * Returns the same promise, and allows that its failure is never handled. Several look-ups are often started together. If one fails
 * immediately, its error is the answer, and no code ever waits for the others. Node.js would end the process when one of those fails later.
 * Code that does wait for the promise still gets the failure.
 */
export function handled<Value>(promise: Promise<Value>): Promise<Value> {
  promise.catch(() => undefined);
  return promise;
}

/** Like an async function, but one that creates no promise while its values are available. `perform` runs it. */
export type Waiting<Result> = Generator<Promise<unknown>, Result, unknown>;

/** `yield* waitFor(value)` is the `await` of such a function. */
export function waitFor<Value>(value: MaybePromise<Value>): Iterable<Promise<unknown>, Value, unknown> {
  return isPromise(value) ? suspended(value) : new Ready(value);
}

function* suspended<Value>(promise: Promise<Value>): Waiting<Value> {
  // `perform` sends back the value of the promise that it was given.
  return (yield promise) as Value;
}

/** The result of such a function. If a promise fails, so does the result: the function cannot catch that. */
export function perform<Result>(waiting: Waiting<Result>, sent?: unknown): MaybePromise<Result> {
  const step = waiting.next(sent);
  return step.done === true ? step.value : andThen(step.value, (value) => perform(waiting, value));
}
