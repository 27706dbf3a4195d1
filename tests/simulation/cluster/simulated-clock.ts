import type { Clock } from '#server/cluster/clock.ts';

/** An arbitrary date, the same in every run. */
const firstDayMs = Date.UTC(2026, 0, 1);

export interface SimulatedClockOptions {
  /** Simulated microseconds since the start. */
  readonly nowUs: () => number;
  /** Runs in this process only. Planned calls never happen after it has ended. */
  readonly plan: (delayUs: number, label: string, run: () => void) => void;
  /** Change of this machine's calendar time by an operator or NTP, in milliseconds. */
  readonly calendarOffsetMs: () => number;
  /** Simulated cost of reading the monotonic clock. */
  readonly lookUs: () => number;
  /** Delay until the event loop runs the next macrotask. */
  readonly macrotaskUs: () => number;
}

export function simulatedClock({ nowUs, plan, calendarOffsetMs, lookUs, macrotaskUs }: SimulatedClockOptions): Clock {
  let lastMacrotaskUs = 0;
  let lookedUs = 0;
  return {
    nowMs: () => firstDayMs + Math.floor(nowUs() / 1000) + calendarOffsetMs(),
    monotonicMs: () => (lookedUs = Math.max(nowUs(), lookedUs + lookUs())) / 1000,
    after: (delayMs, run) => {
      let isOff = false;
      plan(Math.max(1, Math.round(delayMs * 1000)), 'timer', () => {
        if (!isOff) run();
      });
      return () => {
        isOff = true;
      };
    },
    // In the order in which they were requested.
    soon: (run) => {
      lastMacrotaskUs = Math.max(nowUs() + macrotaskUs(), lastMacrotaskUs + 1);
      plan(lastMacrotaskUs - nowUs(), 'macrotask', run);
    },
  };
}
