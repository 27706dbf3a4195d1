import { expect, test } from 'vitest';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { ManualClock } from './testing/manual-clock.ts';
import { behindMsMax, CommittedBefore } from './raft-status.ts';

test('the first index that a node hears of counts at once, and a later one when the node has had time to apply it', () => {
  const clock = new ManualClock();
  const committed = new CommittedBefore(clock);
  const note = (index: number): void => committed.note(index as LogIndex);
  note(0);
  expect(committed.index).toBe(0);
  note(64);
  expect(committed.index).toBe(64);
  clock.pause(behindMsMax / 2);
  note(70);
  clock.pause(behindMsMax - 1);
  expect(committed.index).toBe(64);
  clock.pause(1);
  expect(committed.index).toBe(70);
});

test('a node that hears of commits without a pause is compared with what was committed a moment ago', () => {
  const clock = new ManualClock();
  const committed = new CommittedBefore(clock);
  for (let index = 1; index <= 5 * behindMsMax; index++) {
    clock.pause(1);
    committed.note(index as LogIndex);
    if (index <= 2 * behindMsMax) continue;
    expect(committed.index).toBeLessThanOrEqual(index - behindMsMax);
    expect(committed.index).toBeGreaterThan(index - 1.5 * behindMsMax);
  }
});
