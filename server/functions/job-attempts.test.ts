import { expect, test } from 'vitest';
import { afterFailure, attemptOf, jobRunKey, type Job } from './job-attempts.ts';
import { nextTime } from './open-functions.ts';

const at = (time: string): string => `2027-03-01T${time}.000Z`;
const ms = (time: string): number => Date.parse(at(time));
const job: Job = {
  id: 'job',
  function: 'poll',
  input: null,
  at: at('03:00:00'),
  schedule: null,
  firstAt: null,
  failures: null,
  error: null,
  receipts: null,
  updatedAt: at('02:00:00'),
};
const everyTenMinutes = '*/10 * * * *';

test('a job that fails is tried again for about three days, with the same key', () => {
  const pausesMs: number[] = [];
  const now = { ...job };
  for (;;) {
    const next = afterFailure(now, null, Date.parse(now.at));
    if (next.at === null) break;
    pausesMs.push(Date.parse(next.at) - Date.parse(now.at));
    Object.assign(now, next);
    expect(jobRunKey(attemptOf(now, null, Date.parse(now.at)))).toBe(jobRunKey(job));
  }
  expect([pausesMs.slice(0, 3), pausesMs.at(-1)]).toEqual([[1_000, 2_000, 4_000], 3_600_000]);
  expect(Math.round((Date.parse(now.at) - Date.parse(job.at)) / 86_400_000)).toBe(3);
});

test('the pause after a failure ends at the next time of the schedule, whose run has a key of its own', () => {
  expect(afterFailure(job, everyTenMinutes, ms('03:00:01'))).toEqual({
    at: at('03:00:02'),
    firstAt: job.at,
    failures: 1,
  });
  for (const failures of [10, 79, 500])
    expect(afterFailure({ ...job, firstAt: at('02:50:00'), failures }, everyTenMinutes, ms('03:00:01'))).toEqual({
      at: at('03:10:00'),
      firstAt: null,
      failures: failures + 1,
    });
});

test('a repetition that comes after the next time of the schedule is the run for that time', () => {
  // The run itself was late: the cluster was stopped at its time.
  const failed = { ...job, firstAt: at('01:00:00'), at: at('03:00:02'), updatedAt: at('03:00:01'), receipts: {} };
  expect(attemptOf(failed, everyTenMinutes, ms('03:00:02'))).toEqual(failed);
  const late = attemptOf(failed, everyTenMinutes, ms('03:10:00'));
  expect([jobRunKey(late) === jobRunKey(failed), late.receipts]).toEqual([false, null]);
});

test.each([
  ['0 3 1-7 * */7', [7]],
  ['0 0 3 1-7 * */7', [7]],
  ['0 3 */2 * 1', [1, 15, 29]],
  ['0 3 2,3 * 1', [1, 2, 3, 8, 15, 22, 29]],
  ['0 3 * * MON', [1, 8, 15, 22, 29]],
  ['0 3 15 * *', [15]],
  ['@weekly', [7, 14, 21, 28]],
])('the days of %s are those of a crontab', (times, expected) => {
  const days: number[] = [];
  for (let next = nextTime(times, new Date(at('00:00:00'))); next?.getUTCMonth() === 2; next = nextTime(times, next))
    days.push(next.getUTCDate());
  expect(days).toEqual(expected);
});
