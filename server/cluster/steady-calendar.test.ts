import { describe, expect, test } from 'vitest';
import { SteadyCalendar } from './steady-calendar.ts';

const second = 1_000;
const day = 86_400_000;
const firstDay = Date.UTC(2026, 11, 20);

/** A machine that the test controls: it lets time pass, puts the machine to sleep, or sets its clock. */
class Machine {
  wallMs = firstDay;
  monotonicMs = 5_000;
  uptimeMs = 900_000;
  readonly calendar = new SteadyCalendar({
    wallMs: () => this.wallMs,
    monotonicMs: () => this.monotonicMs,
    uptimeMs: () => this.uptimeMs,
  });

  pass(ms: number): void {
    this.monotonicMs += ms;
    this.sleep(ms);
  }

  sleep(ms: number): void {
    this.wallMs += ms;
    this.uptimeMs += ms;
  }

  /** How much time has passed by the calendar since the test began. */
  get passedMs(): number {
    return this.calendar.nowMs() - firstDay;
  }
}

describe('the calendar of a process', () => {
  test('follows a clock that is corrected in small steps', () => {
    const machine = new Machine();
    for (let step = 1; step <= 100; step++) {
      machine.pass(second);
      machine.wallMs += 900;
      expect(machine.passedMs).toBe(step * 1_900);
    }
  });

  test.each([2 * day, -2 * day])('does not see a clock that is %d ms off for a moment', (off) => {
    const machine = new Machine();
    machine.wallMs += off;
    expect(machine.passedMs).toBe(0);
    machine.pass(59 * second);
    expect(machine.passedMs).toBe(59 * second);
    machine.wallMs -= off;
    machine.pass(second);
    expect(machine.passedMs).toBe(60 * second);
    // A second jump is doubted for as long as the first.
    machine.wallMs += off;
    expect(machine.passedMs).toBe(60 * second);
  });

  test.each([2 * day, -2 * day])('follows a clock that was set %d ms off and stays so for a minute', (off) => {
    const machine = new Machine();
    machine.wallMs += off;
    expect(machine.passedMs).toBe(0);
    machine.pass(60 * second);
    expect(machine.passedMs).toBe(60 * second + off);
  });

  test('is right at once when the machine wakes, also when its clock was set too', () => {
    const machine = new Machine();
    machine.sleep(day / 3);
    expect(machine.passedMs).toBe(day / 3);
    machine.sleep(day / 3);
    machine.wallMs += 5 * day;
    expect(machine.passedMs).toBe((2 * day) / 3);
  });
});
