import { describe, expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { LogIndex, Term } from '#server/graph/identifiers.ts';
import { PinnedValues } from '../read-view/pinned-values.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { SentKey } from './deduplicator.ts';
import { EntriesInFlight, type EntryInFlight } from './entries-in-flight.ts';
import { PendingCommand } from './pending-command.ts';

const request = {
  idempotencyKey: 'key',
  hash: '',
  command: { operations: [] },
} as const;
const pending = new PendingCommand({
  request,
  key: new SentKey(request.idempotencyKey),
  pinned: new PinnedValues(new GraphCache({ bytesMax: 1_000_000, horizon: 0 as LogIndex })),
  clock: new ManualClock(),
});

const entry = (index: number, commands: number, more: Partial<EntryInFlight> = {}): EntryInFlight => ({
  index: index as LogIndex,
  term: 1 as Term,
  commands: Array.from({ length: commands }, () => pending),
  changes: { records: [], time: 1_000, futureUntil: 0 },
  bytes: 100,
  appendedAt: 0,
  ...more,
});

/** Whether the next entry may be appended, long after the last one. */
const mayAdd = (entries: EntriesInFlight, commands: number): boolean => entries.waitMs(commands, 100) === 0;

describe('the next entry', () => {
  test('may follow fifteen others, and no small one a large one', () => {
    const entries = new EntriesInFlight();
    expect(mayAdd(entries, 0)).toBe(true);
    entries.add(entry(1, 10));
    expect([mayAdd(entries, 4), mayAdd(entries, 5)]).toEqual([false, true]);
    for (let index = 2; index <= 15; index++) entries.add(entry(index, 10));
    expect(mayAdd(entries, 10)).toBe(true);
    entries.add(entry(16, 10));
    expect(mayAdd(entries, 10)).toBe(false);
    expect(entries.take(2 as LogIndex)).toBeNull();
    expect(entries.take(1 as LogIndex)?.index).toBe(1);
    expect(mayAdd(entries, 10)).toBe(true);
  });

  test('waits a little, because the last one may be committed soon, and longer if there may be no majority', () => {
    const entries = new EntriesInFlight();
    entries.add(entry(1, 1, { appendedAt: 50 }));
    expect([50, 51, 60, 299, 300].map((nowMs) => entries.waitMs(1, nowMs))).toEqual([10, 9, 0, 0, Infinity]);
  });

  test('waits for an entry of the leader itself, for a large one, and now and then for all, so that the leader can make one', () => {
    const entries = new EntriesInFlight();
    entries.add(entry(1, 0, { changes: null }));
    expect(mayAdd(entries, 5)).toBe(false);
    entries.take(1 as LogIndex);
    entries.add(entry(1, 1, { bytes: 50_000 }));
    expect(mayAdd(entries, 5)).toBe(false);
    entries.take(1 as LogIndex);
    let index = 2;
    entries.add(entry(index, 1));
    for (; mayAdd(entries, 1); index += 1) {
      entries.add(entry(index + 1, 1));
      entries.take(index as LogIndex);
    }
    expect(index).toBeGreaterThan(50);
    expect(index).toBeLessThan(100);
    entries.take(index as LogIndex);
    expect(entries.isEmpty && mayAdd(entries, 1)).toBe(true);
  });

  test('is not dated before the last one, though the clock may have been set back, and knows its keys from the future', () => {
    const entries = new EntriesInFlight();
    const now = {
      time: 900,
      date: 900,
      keyTimes: { forgottenUntil: 5, futureUntil: 7, unseen: { since: 0, ms: 0, msBefore: 0 } },
    };
    expect(entries.follow(now)).toEqual(now);
    entries.add(entry(1, 1, { changes: { records: [], time: 1_000, futureUntil: 5_000 } }));
    expect(entries.follow(now)).toEqual({
      time: 1_000,
      date: 1_000,
      keyTimes: { ...now.keyTimes, futureUntil: 5_000 },
    });
  });
});
