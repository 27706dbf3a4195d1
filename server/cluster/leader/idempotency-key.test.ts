import { describe, expect, test } from 'vitest';
import { v7 } from 'uuid';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { futureMsMax, clockSkewMsMax, checkUnknownKey, futureTimestamp, uuidV7TimeMs } from './idempotency-key.ts';

const hour = 3_600_000;
const now = 1_790_000_000_000;
const memory = {
  horizon: 500 as LogIndex,
  oldestTime: now - hour,
  recentKeys: { isWhole: false, oldestTime: null, mayHold: () => true },
  futureKeys: { mayHold: () => false },
  now,
};
const keyAt = (msecs: number): string => v7({ msecs });

describe('the time of a UUIDv7', () => {
  test('is read from its first 48 bits', () => expect(uuidV7TimeMs(keyAt(now))).toBe(now));
  test('is read whatever the case of its letters', () => expect(uuidV7TimeMs(keyAt(now).toUpperCase())).toBe(now));
  test.each(['', 'order-17', '6f2c1e0a-7b1d-4c55-9a10-0d9b2f5b8a11', `${keyAt(now)}0`])('is not seen in %j', (key) =>
    expect(uuidV7TimeMs(key)).toBeNull(),
  );
});

describe('a key that is not in memory', () => {
  test('is new when it was stamped well after the oldest entry in memory', () =>
    expect(checkUnknownKey(keyAt(now - hour / 2), memory)).toBe('new'));

  test('is looked for in the table when it was stamped within a minute of the oldest entry', () => {
    expect(checkUnknownKey(keyAt(now - hour + clockSkewMsMax), memory)).toBe('ask-table');
    expect(checkUnknownKey(keyAt(now - hour + clockSkewMsMax + 1), memory)).toBe('new');
  });

  test('is new where only the recent keys reach back to it, and it is none of them', () => {
    const used = keyAt(now - 2 * hour);
    const recentKeys = { isWhole: false, oldestTime: now - 3 * hour, mayHold: (key: string) => key === used };
    expect(checkUnknownKey(keyAt(now - 2 * hour), { ...memory, recentKeys })).toBe('new');
    expect(checkUnknownKey(used, { ...memory, recentKeys })).toBe('ask-table');
    expect(checkUnknownKey(keyAt(now - 3 * hour + clockSkewMsMax), { ...memory, recentKeys })).toBe('ask-table');
    expect(checkUnknownKey(keyAt(now - 3 * hour + clockSkewMsMax + 1), { ...memory, recentKeys })).toBe('new');
    expect(checkUnknownKey('order-17', { ...memory, recentKeys })).toBe('ask-table');
  });

  test('is looked for in the table when nothing in memory is dated', () =>
    expect(checkUnknownKey(keyAt(now), { ...memory, oldestTime: null })).toBe('ask-table'));

  test('is looked for in the table when it has no time of its own', () =>
    expect(checkUnknownKey('order-17', memory)).toBe('ask-table'));

  test('is new, whatever it is, while memory holds the whole log', () => {
    expect(checkUnknownKey('order-17', { ...memory, horizon: 0 as LogIndex })).toBe('new');
    expect(checkUnknownKey(keyAt(now - 2 * hour), { ...memory, horizon: 0 as LogIndex })).toBe('new');
  });

  test('is new, whatever it is, while every key of the log is remembered and it is none of them', () => {
    const used = ['order-17', keyAt(now)];
    const recentKeys = { isWhole: true, oldestTime: now, mayHold: (key: string) => used.includes(key) };
    for (const key of used) expect(checkUnknownKey(key, { ...memory, recentKeys })).toBe('ask-table');
    for (const key of ['order-18', keyAt(now + 1), keyAt(now - 2 * hour)])
      expect(checkUnknownKey(key, { ...memory, recentKeys })).toBe('new');
  });

  test('is looked for in the table when it may be one of those from ahead of their entry', () => {
    const ahead = keyAt(now - hour / 2);
    const futureKeys = { mayHold: (key: string) => key === ahead };
    expect(checkUnknownKey(ahead, { ...memory, futureKeys })).toBe('ask-table');
    expect(checkUnknownKey(keyAt(now - hour / 2), { ...memory, futureKeys })).toBe('new');
  });

  test('is refused only when it is from more than 30 days ahead', () => {
    expect(checkUnknownKey(keyAt(now + futureMsMax), memory)).toBe('new');
    expect(checkUnknownKey(keyAt(now + futureMsMax + 1), memory)).toBe('too-far-ahead');
  });
});

test('a key is from ahead when its timestamp is later than its entry by more than clocks may differ', () => {
  expect(futureTimestamp(keyAt(now + clockSkewMsMax), now)).toBeNull();
  expect(futureTimestamp(keyAt(now + clockSkewMsMax + 1), now)).toBe(now + clockSkewMsMax + 1);
  expect(futureTimestamp('order-17', now)).toBeNull();
});
