import { uptime } from 'node:os';
import { type TimerClock, processClock } from '#consensus/collections/timer-clock.ts';
import { callAt } from '#consensus/collections/pauses.ts';
import { SteadyCalendar } from './steady-calendar.ts';

/** The source of time for everything in this folder: the real clock in production, a manual one in tests. */
export interface Clock extends TimerClock {
  /**
   * Milliseconds since 1970; may jump. Use it only for dates: those of entries and of what they create (at the leader), and the time of
   * another node's last report.
   */
  nowMs(): number;
  /** Runs in a separate macrotask, after the current one and its promise callbacks. */
  soon(run: () => void): void;
}

const calendar = new SteadyCalendar({
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  uptimeMs: () => uptime() * 1_000,
});

export const systemClock: Clock = {
  ...processClock,
  nowMs: () => calendar.nowMs(),
  soon: (run) => {
    setImmediate(run);
  },
};

/**
 * Settles as the promise does, or rejects with the error at `deadline` (monotonic milliseconds). After that, the result of the promise is
 * ignored.
 */
export function withDeadline<Value>(
  promise: Promise<Value>,
  options: { readonly clock: Clock; readonly deadline: number; readonly error: () => Error },
): Promise<Value> {
  const { clock, deadline, error } = options;
  return new Promise((resolve, reject) => {
    const cancel = callAt(clock, deadline, () => reject(error()));
    void promise.then(resolve, reject).then(cancel);
  });
}

/** Resolves in a later tick of the event loop. */
export function nextTick(clock: Pick<Clock, 'soon'>): Promise<void> {
  return new Promise((resolve) => clock.soon(resolve));
}

/** Returns a function whose calls resolve one after the other, each in its own tick. So much waiting work never adds up in one. */
export function takingTurns(clock: Pick<Clock, 'soon'>): () => Promise<void> {
  let last = Promise.resolve();
  return () => (last = last.then(() => nextTick(clock)));
}
