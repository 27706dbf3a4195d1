import { expect, test } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { AppliedProgress } from './applied-progress.ts';

test('a caller that waits in vain learns how far the node is, in indexes as clients write them', async () => {
  const clock = new ManualClock();
  const failure = expect(new AppliedProgress(clock, 6 as LogIndex).whenApplied(9 as LogIndex, 100)).rejects;
  const told = failure.toMatchObject({
    code: 'DEADLINE_EXCEEDED',
    details: { wantedIndex: '9', appliedIndex: '6' },
  });
  await clock.advance(100);
  await told;
});

test('so many may wait at once, and those who gave up make space for others', async () => {
  const clock = new ManualClock();
  const progress = new AppliedProgress(clock, 6 as LogIndex);
  const wait = async (): Promise<void> => {
    await progress.whenApplied(9 as LogIndex, 100);
  };
  const crowd = Promise.allSettled(Array.from({ length: 65_536 }, wait));
  await expect(wait()).rejects.toMatchObject({ code: 'OVERLOADED' });
  await clock.advance(100);
  expect(new Set((await crowd).map(({ status }) => status))).toEqual(new Set(['rejected']));
  const next = wait();
  progress.advance(9 as LogIndex);
  await expect(next).resolves.toBeUndefined();
});
