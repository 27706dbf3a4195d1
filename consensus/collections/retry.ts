import { type TimerClock, processClock, delay } from './timer-clock.ts';

interface GrowingPauses {
  readonly firstMs: number;
  readonly maxMs: number;
}

interface RetryOptions extends GrowingPauses {
  /** Whether to give up after this failure, which is then thrown. Asked before and after each pause. */
  readonly until: (failure: unknown) => boolean;
  /** Waits before the next attempt. It may end early if that has become worthwhile. */
  readonly pause?: (pauseMs: number) => Promise<unknown>;
  readonly clock?: TimerClock;
}

/** The pause before repetition `nth`, counted from 0: each is twice as long as the one before, up to `maxMs`. */
export function growingPauseMs(nth: number, { firstMs, maxMs }: GrowingPauses): number {
  return Math.min(maxMs, firstMs * 2 ** Math.min(nth, 30));
}

/**
 * Repeats the operation after growing pauses until it succeeds. An attempt that went well for longer than the longest pause counts as a new
 * beginning: the pause after it is short again.
 */
export async function retry<Result>(operation: () => Promise<Result>, options: RetryOptions): Promise<Result> {
  const { clock = processClock, until, pause = (pauseMs) => delay(clock, pauseMs) } = options;
  for (let nth = 0; ; nth += 1) {
    const beganMs = clock.monotonicMs();
    try {
      return await operation();
    } catch (failure) {
      if (until(failure)) throw failure;
      if (clock.monotonicMs() - beganMs > options.maxMs) nth = 0;
      await pause(growingPauseMs(nth, options));
      if (until(failure)) throw failure;
    }
  }
}
