import { expect, test } from 'vitest';
import { LogPauses } from './log-pauses.ts';

const hourMs = 3_600_000;

/** The seconds at which a cause is logged that is found every 500 ms. */
function loggedSeconds(pauses: LogPauses, message: string, { fromMs = 0, untilMs = 100_000 } = {}): number[] {
  const seconds: number[] = [];
  for (let nowMs = fromMs; nowMs < untilMs; nowMs += 500) if (pauses.isDue(message, nowMs)) seconds.push(nowMs / 1_000);
  return seconds;
}

test('an unchanged message is logged at once, and then after pauses that double up to an hour', () => {
  expect(loggedSeconds(new LogPauses(), 'a')).toEqual([0, 10, 30, 70]);
  expect(loggedSeconds(new LogPauses(), 'a', { untilMs: 24 * hourMs }).length).toBeLessThan(35);
});

test('another message is logged too, but no two within a second', () => {
  const pauses = new LogPauses();
  const due = [0, 400, 1_000, 1_400, 2_000, 2_400].filter((nowMs, nth) => pauses.isDue(`m${nth % 2}`, nowMs));
  expect(due).toEqual([0, 1_400]);
});

test('a cause that comes back after a while is logged at once', () => {
  const pauses = new LogPauses();
  loggedSeconds(pauses, 'a');
  expect(loggedSeconds(pauses, 'a', { fromMs: 200_000, untilMs: 215_000 })).toEqual([200, 210]);
});

test('it remembers a bounded number of messages', () => {
  const pauses = new LogPauses();
  for (let nth = 0; nth <= 64; nth += 1) pauses.isDue(`m${nth}`, nth * 1_000);
  expect(pauses.isDue('m64', 65_000)).toBe(false);
  expect(pauses.isDue('m0', 65_000)).toBe(true);
});
