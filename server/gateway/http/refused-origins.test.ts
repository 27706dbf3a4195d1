import { expect, onTestFinished, test, vi } from 'vitest';
import { originReporter } from './refused-origins.ts';

function reporting() {
  const [say, warn] = [vi.fn(), vi.fn()];
  return { say, warn, report: originReporter({ say, log: { warn } }) };
}

test('an origin is reported once, with the flag and without control characters', () => {
  const { say, warn, report } = reporting();
  for (const origin of ['http://localhost:5174', 'http://localhost:5174', 'http://a\u009b2J', 'null']) report(origin);
  expect(say.mock.calls.flat()).toEqual([
    expect.stringMatching(/localhost:5174 .* --allowed-origins/),
    expect.stringContaining('http://a?2J'),
    expect.stringContaining('opened as a file'),
  ]);
  expect(warn).toHaveBeenCalledTimes(3);
});

test('a flood of origins gives ten lines in ten minutes', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { say, report } = reporting();
  for (let port = 1; port <= 100; port++) report(`http://localhost:${port}`);
  expect(say).toHaveBeenCalledTimes(10);
  vi.advanceTimersByTime(600_000);
  report('http://localhost:100');
  expect(say).toHaveBeenCalledTimes(11);
});
