// Goal: requests and background work do not starve each other. Method: a clock that only the tasks move.
import { setImmediate as nextTurn } from 'node:timers/promises';
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { inBackground, inLaterSlice, inSlice } from './time-slices.ts';

let nowMs = 0;
beforeEach(async () => {
  await nextTurn();
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => now.mockRestore());
});

/** Begins 100 tasks of 4 ms each. `done` gets their numbers. */
function flood(schedule: typeof inSlice): { readonly done: readonly number[]; readonly all: Promise<unknown> } {
  const done: number[] = [];
  const tasks = Array.from({ length: 100 }, async (_, nth) =>
    schedule('ada', () => {
      nowMs += 4;
      done.push(nth);
    }),
  );
  return { done, all: Promise.all(tasks) };
}

test('background work waits for its turn, and is done in the order of the calls', async () => {
  const { done, all } = flood(inBackground);
  expect(done).toEqual([]);
  await all;
  expect(done).toEqual([...Array(100).keys()]);
});

test('background work takes its next step before the next such work begins, although the slice is over', async () => {
  const done: string[] = [];
  const first = inBackground('ada', () => {
    nowMs += 20;
    return inSlice('ada', () => done.push('first'));
  });
  await Promise.all([first, inBackground('ada', () => done.push('second'))]);
  expect(done).toEqual(['first', 'second']);
});

test.each([
  { what: 'a request waits for background work', others: inBackground, own: inSlice },
  { what: 'interrupted work waits for background work', others: inBackground, own: inLaterSlice },
  { what: 'background work waits for requests', others: inSlice, own: inBackground },
])('$what for at most one more slice', async ({ others, own }) => {
  const { all } = flood(others);
  for (let step = 0; step < 5; step++) {
    const sinceMs = nowMs;
    expect(await own('ada', () => (nowMs += 10) - 10 - sinceMs)).toBeLessThanOrEqual(12);
  }
  await all;
});

test('a task that throws rejects only its own promise', async () => {
  const { done, all } = flood(inBackground);
  const failure = new Error('failed');
  const failing = inBackground('ada', () => {
    throw failure;
  });
  await expect(failing).rejects.toBe(failure);
  await all;
  expect(done).toHaveLength(100);
});

test.each([inSlice, inLaterSlice, inBackground])(
  'a client waits at most two slices for the tasks of another',
  async (schedule) => {
    const { all } = flood(schedule);
    for (let step = 0; step < 5; step++) {
      const sinceMs = nowMs;
      expect(await schedule('bob', () => nowMs - sinceMs)).toBeLessThanOrEqual(24);
    }
    await all;
  },
);
