import { startTransition, useOptimistic } from 'react';

/** Shows a value while it is being saved. Like `runStrictly`, it keeps the types of React out of `tests/`. */
export function useOptimisticValue<Value>(
  saved: Value,
): readonly [Value, (next: Value, save: () => Promise<void>) => void] {
  const [value, setValue] = useOptimistic(saved);
  const change = (next: Value, save: () => Promise<void>): void =>
    startTransition(() => {
      setValue(next);
      return save();
    });
  return [value, change];
}
