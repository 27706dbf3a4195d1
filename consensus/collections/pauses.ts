import type { TimerClock } from './timer-clock.ts';

/**
 * Timers for processes that may be paused, as when their machine sleeps or moves to another host. The clock goes on
 * during a pause. Afterwards a plain timer runs out before the answers that have arrived in the meantime are read.
 */

/** A call that comes later than this was held up by a pause, or by too much work. */
const lateMs = 100;
/** After a pause, this is enough to read what has arrived. */
const readingMs = 10;

/** Whether this is noticed so late that the process must have been paused at that time. */
export function wasPausedAt(clock: Pick<TimerClock, 'monotonicMs'>, atMs: number): boolean {
  return clock.monotonicMs() > atMs + lateMs;
}

/**
 * Calls `run` at this time. If the process was paused then, it first reads what has arrived. Returns a function that
 * cancels the call.
 */
export function callAt(clock: TimerClock, atMs: number, run: () => void): () => void {
  let cancel = clock.after(Math.max(0, Math.ceil(atMs - clock.monotonicMs())), () => {
    if (wasPausedAt(clock, atMs)) cancel = clock.after(readingMs, run);
    else run();
  });
  return () => cancel();
}

const steps = 10;

/**
 * Calls `expire` after `ms` in which the process was running, and after twice that time at the latest. For work that
 * stops during a pause too, such as that of another thread. Returns a function that stops the timer.
 */
export function afterRunning(ms: number, expire: () => void): () => void {
  const stepMs = ms / steps;
  let lastMs = performance.now();
  let left = steps;
  let leftAtMost = 2 * steps;
  const timer = setInterval(() => {
    const nowMs = performance.now();
    // A step that took much longer was interrupted by a pause.
    if (nowMs - lastMs < 2 * stepMs) left -= 1;
    lastMs = nowMs;
    leftAtMost -= 1;
    if (left > 0 && leftAtMost > 0) return;
    clearInterval(timer);
    expire();
  }, stepMs);
  return () => clearInterval(timer);
}
