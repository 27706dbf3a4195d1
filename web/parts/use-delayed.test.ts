import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runHook } from '#server/client/testing/run-hook.ts';
import { useDelayed } from './use-delayed.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

it('a burst of calls runs once, as it is meant by then, and nothing runs once the component is gone', () => {
  const done: string[] = [];
  const hook = runHook<string, () => void>((name) => useDelayed(() => done.push(name), 100), 'first');
  for (let calls = 0; calls < 3; calls++) hook.result()();
  hook.rerun('second');
  vi.advanceTimersByTime(1_000);
  expect(done).toEqual(['second']);
  hook.result()();
  hook.stop();
  vi.advanceTimersByTime(1_000);
  expect(done).toEqual(['second']);
});
