import { expect, test } from 'vitest';
import type { Term } from '#server/graph/identifiers.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { BackgroundWork, retryMs } from './background-work.ts';

function bench() {
  const clock = new ManualClock();
  const status = new RaftDouble().status();
  const raftStatus = new RaftStatusWatch(clock, { ...status, role: 'follower' });
  const log = { debug: () => undefined, error: () => undefined };
  const become = (role: 'leader' | 'follower', term: number): void =>
    raftStatus.update({ ...status, role, term: term as Term });
  return { become, clock, work: new BackgroundWork({ clock, log, raftStatus }) };
}

test('a task that is added during a term starts at once, is tried again, and starts anew in the next term', async () => {
  const { become, clock, work } = bench();
  const signals: AbortSignal[] = [];
  const run = async (signal: AbortSignal): Promise<number> => {
    if (signals.push(signal) === 1) throw new Error('away');
    return 1_000;
  };
  become('leader', 5);
  work.repeat({ name: 'test', firstMs: 0, retryMs: 100, run });
  await clock.advance(50);
  expect(signals).toHaveLength(1);
  await clock.advance(100);
  become('follower', 6);
  await clock.advance(5_000);
  become('leader', 7);
  await clock.advance(50);
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, false]);
});

test('a load that failed is over after a pause, or when the term ends', async () => {
  const { become, clock, work } = bench();
  const waiting = { isLoading: false };
  become('leader', 5);
  work.load(waiting, Promise.reject(new Error('away')));
  await clock.advance(retryMs - 1);
  expect(waiting.isLoading).toBe(true);
  await clock.advance(2);
  expect(waiting.isLoading).toBe(false);
  work.load(waiting, Promise.reject(new Error('away')));
  await clock.settle();
  become('follower', 6);
  await clock.settle();
  expect(waiting.isLoading).toBe(false);
});
