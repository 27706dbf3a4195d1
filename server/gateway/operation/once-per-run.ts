import { andThen, isPromise } from '../context/maybe-promise.ts';
import type { OperationContext } from './operation-context.ts';

/**
 * Makes a function that prepares something once for all rows of a run, such as the plan for the arguments of a field. A cached part of the answer
 * does not learn what was read for it before the part began.
 */
export function oncePerRun<Key, Value, Detail = void>(
  prepare: (key: Key, context: OperationContext, detail: Detail) => Value,
): (key: Key, context: OperationContext, detail: Detail) => Value {
  return (key, context, detail) => {
    const { prepared } = context.run;
    let values = prepared.get(prepare);
    if (values === undefined) prepared.set(prepare, (values = new Map()));
    // Only this function adds values under `prepare`.
    return (values.get(key) as Value | undefined) ?? kept(values, key, prepare(key, context, detail));
  };
}

/** A promise is replaced by its result, so that later rows need not wait. */
function kept<Value>(values: Map<unknown, unknown>, key: unknown, value: Value): Value {
  values.set(key, value);
  if (isPromise(value)) void andThen(value, values.set.bind(values, key));
  return value;
}
