import { useCallback, useEffect, useEffectEvent, useRef } from 'react';

/** A function that runs `act` once, `delayMs` after the first of a burst of calls. */
export function useDelayed(act: () => void, delayMs: number): () => void {
  const timer = useRef<ReturnType<typeof setTimeout>>(undefined);
  const run = useEffectEvent(() => {
    timer.current = undefined;
    act();
  });
  useEffect(
    () => () => {
      clearTimeout(timer.current);
      timer.current = undefined;
    },
    [],
  );
  return useCallback(() => {
    timer.current ??= setTimeout(run, delayMs);
  }, [delayMs]);
}
