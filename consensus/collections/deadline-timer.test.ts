import { expect, test } from 'vitest';
import type { TimerClock } from './timer-clock.ts';
import { DeadlineTimer } from './deadline-timer.ts';

/** Runs each planned call when its time comes. */
class TestClock implements TimerClock {
  planned: { readonly atMs: number; readonly run: () => void }[] = [];
  created = 0;
  #nowMs = 0;

  monotonicMs(): number {
    return this.#nowMs;
  }

  after(delayMs: number, run: () => void): () => void {
    const call = { atMs: this.#nowMs + delayMs, run };
    this.planned.push(call);
    this.created += 1;
    return () => {
      this.planned = this.planned.filter((other) => other !== call);
    };
  }

  moveTo(nowMs: number): void {
    for (;;) {
      const next = this.planned.filter(({ atMs }) => atMs <= nowMs).sort((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined) break;
      this.planned = this.planned.filter((other) => other !== next);
      this.#nowMs = next.atMs;
      next.run();
    }
    this.#nowMs = nowMs;
  }

  /** As if the process was paused until then: what is due runs only afterwards. */
  pauseUntil(nowMs: number): void {
    this.#nowMs = nowMs;
    const due = this.planned.filter(({ atMs }) => atMs <= nowMs);
    this.planned = this.planned.filter((other) => !due.includes(other));
    for (const { run } of due) run();
  }
}

function timerFor(deadlines: Set<number>) {
  const clock = new TestClock();
  const expired: { readonly deadlineMs: number; readonly atMs: number }[] = [];
  const timer = new DeadlineTimer(clock, (nowMs) => {
    for (const deadlineMs of deadlines) {
      if (deadlineMs > nowMs) continue;
      deadlines.delete(deadlineMs);
      expired.push({ deadlineMs, atMs: nowMs });
    }
    return Math.min(...deadlines);
  });
  for (const deadlineMs of deadlines) timer.watch(deadlineMs);
  return { clock, timer, expired };
}

test('each wait ends at its deadline, or at most 10 ms later', () => {
  const deadlines = [500, 100, 103, 107.5, 2_000];
  const { clock, expired } = timerFor(new Set(deadlines));
  clock.moveTo(10_000);
  expect(expired.map(({ deadlineMs }) => deadlineMs).toSorted((a, b) => a - b)).toEqual(
    deadlines.toSorted((a, b) => a - b),
  );
  for (const { deadlineMs, atMs } of expired) {
    expect(atMs).toBeGreaterThanOrEqual(deadlineMs);
    expect(atMs).toBeLessThanOrEqual(deadlineMs + 10);
  }
  expect(clock.planned).toEqual([]);
});

test('a thousand waits that end in time need one timer', () => {
  const deadlines = new Set<number>();
  const { clock, timer } = timerFor(deadlines);
  for (let nth = 0; nth < 1_000; nth += 1) timer.watch(5_000 + nth);
  expect(clock.created).toBe(1);
  clock.moveTo(10_000);
  expect(clock.planned).toEqual([]);
});

test('after a pause, waits end only when there was time to read what they wait for', () => {
  const deadlines = new Set([500, 600]);
  const { clock, expired } = timerFor(deadlines);
  clock.pauseUntil(5_000);
  expect(expired).toEqual([]);
  // The answer to one of them is read now.
  deadlines.delete(600);
  clock.moveTo(5_100);
  expect(expired).toEqual([{ deadlineMs: 500, atMs: 5_010 }]);
  expect(clock.planned).toEqual([]);
});

test('a stopped timer plans nothing', () => {
  const { clock, timer, expired } = timerFor(new Set([100]));
  timer.stop();
  clock.moveTo(1_000);
  expect(expired).toEqual([]);
});
