import type { TimerClock } from './timer-clock.ts';
import { callAt } from './pauses.ts';

/**
 * After deadlines have passed, the next ones wait for at least this long. So thousands of them, each a little later than
 * the last, are not searched through again for each one.
 */
const restMs = 10;

/**
 * One timer for the deadlines of many waiting requests. Nearly all requests end in time, and a timer for each would cost
 * more than the rest of the wait.
 */
export class DeadlineTimer {
  readonly #clock: TimerClock;
  readonly #expire: (nowMs: number) => number;
  #atMs = Infinity;
  #cancel: (() => void) | null = null;

  /** `expire` ends every wait whose deadline has passed, and returns the earliest of the others, or Infinity. */
  constructor(clock: TimerClock, expire: (nowMs: number) => number) {
    this.#clock = clock;
    this.#expire = expire;
  }

  /** Plans a call of `expire` for this time, or shortly after it. */
  watch(deadlineMs: number): void {
    if (deadlineMs >= this.#atMs) return;
    this.#cancel?.();
    this.#atMs = deadlineMs;
    this.#cancel = callAt(this.#clock, deadlineMs, () => this.#end());
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = null;
    this.#atMs = Infinity;
  }

  #end(): void {
    this.#atMs = Infinity;
    this.#cancel = null;
    const nowMs = this.#clock.monotonicMs();
    const nextMs = this.#expire(nowMs);
    if (nextMs < Infinity) this.watch(Math.max(nextMs, nowMs + restMs));
  }
}
