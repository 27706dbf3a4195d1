/** The parts of a clock that timers need. Times are monotonic milliseconds. */
export interface TimerClock {
  monotonicMs(): number;
  /** Runs once after the delay. Returns a function that cancels it. */
  after(delayMs: number, run: () => void): () => void;
}

/** The clock of this process. */
export const processClock: TimerClock = {
  monotonicMs: () => performance.now(),
  after: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
};

/** Resolves after the delay, or when the signal aborts. */
export function delay(clock: Pick<TimerClock, 'after'>, delayMs: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted === true) return Promise.resolve();
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const cancel = clock.after(delayMs, end);
    signal?.addEventListener('abort', end, { once: true });
  });
}
