import { expect, onTestFinished, test, vi } from 'vitest';
import { Deliveries } from './deliveries.ts';

test('100 deliveries are under way at most, and each is tried four times', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const run = vi.fn(async () => ({ kind: 'failed', error: { message: 'no mail today' } }) as const);
  const say = vi.fn();
  const { deliver } = new Deliveries({ names: ['send'], run, say, log: { warn: () => undefined } });
  for (const calls of [400, 800]) {
    for (let nth = 0; nth < 101; nth++) deliver({ function: 'send', input: {}, secret: 'secret', line: 'secret' });
    await vi.runAllTimersAsync();
    expect(run).toHaveBeenCalledTimes(calls);
  }
  expect(say).not.toHaveBeenCalled();
});
