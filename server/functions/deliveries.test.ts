import { expect, onTestFinished, test, vi } from 'vitest';
import { Deliveries } from './deliveries.ts';

test('100 deliveries of a client are under way at most, which leaves room for others, and each is tried four times', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const run = vi.fn(async () => ({ kind: 'failed', error: { message: 'no mail today' } }) as const);
  const say = vi.fn();
  const { deliver } = new Deliveries({ names: () => ['send'], run, say, log: { warn: () => undefined } });
  for (const calls of [404, 808]) {
    for (const client of [...Array.from({ length: 300 }, () => 'greedy'), 'other'])
      deliver({ function: 'send', client, input: {}, secret: 'secret', line: 'secret' });
    await vi.runAllTimersAsync();
    expect(run).toHaveBeenCalledTimes(calls);
  }
  expect(say).not.toHaveBeenCalled();
});
