import { expect, test } from 'vitest';
import { uuidV7TimeMs } from '../leader/key-memory.ts';
import { newKey } from './mutation-forwarder.ts';

test('keys carry the time at which they are made, and none comes twice', () => {
  const before = Date.now();
  const keys = Array.from({ length: 1_000 }, () => newKey());
  const after = Date.now();
  expect(new Set(keys).size).toBe(keys.length);
  for (const key of keys) {
    expect(uuidV7TimeMs(key)).toBeGreaterThanOrEqual(before);
    expect(uuidV7TimeMs(key)).toBeLessThanOrEqual(after);
  }
});

test('a key can be made for another time, such as that of the log', () => {
  expect(uuidV7TimeMs(newKey(1_790_000_000_000))).toBe(1_790_000_000_000);
});
