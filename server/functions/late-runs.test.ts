import { expect, test } from 'vitest';
import { LateRuns, pauseMs } from './late-runs.ts';

/** Each letter is a late run of the command with that key. In the result, those that fail are capitals. */
function outcomes(keys: string, { runs = new LateRuns(), fromMs = 0, stepMs = 200, wasStarved = false } = {}): string {
  return keys.replaceAll(/./g, (key, nth: number) =>
    runs.add({ key, atMs: fromMs + nth * stepMs, wasStarved }) === 'failed' ? key.toUpperCase() : key,
  );
}

test('a command fails at its third late run, or at its sixth on a busy machine', () => {
  expect(outcomes('ababa')).toBe('ababA');
  expect(outcomes('aaaaaa', { wasStarved: true, stepMs: 4_000 })).toBe('aaaaaA');
});

test('commands that are late now and then never fail, but a flood of them does', () => {
  expect(outcomes('abcdefghijklmn', { stepMs: 1_000 })).toBe('abcdefghijklmn');
  expect(outcomes('abcdefghijklm')).toBe('abcdefghijkLM');
});

test('two failures pause a function, and right after the pause it has only one run', () => {
  const runs = new LateRuns();
  expect([outcomes('aaa', { runs }), runs.isPaused(500)]).toEqual(['aaA', false]);
  expect([outcomes('bbb', { runs, fromMs: 600 }), runs.isPaused(1_000)]).toEqual(['bbB', true]);
  const fromMs = 1_000 + pauseMs;
  expect([runs.isPaused(fromMs), outcomes('c', { runs, fromMs }), runs.isPaused(fromMs)]).toEqual([false, 'C', true]);
  expect(outcomes('d', { runs, fromMs: 30_000 })).toBe('d');
});
