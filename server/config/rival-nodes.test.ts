import type { Redis } from 'ioredis';
import { expect, onTestFinished, test, vi } from 'vitest';
import { readConfig } from './read-config.ts';
import { refuseRivals } from './rival-nodes.ts';
import { sharedKeys } from './shared-config.ts';

test('a registration that expires while the starting node stands still is no rival', async () => {
  let nowMs = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  const lifetimesMs = [2, 1, -2];
  const redis = {
    smembers: async () => ['n1'],
    pttl: async () => lifetimesMs.shift(),
    get: async () => {
      if (lifetimesMs.length === 0) return null;
      nowMs += 1_000;
      return JSON.stringify({ peer: '127.0.0.1:5100', publicUrl: 'http://127.0.0.1:5000' });
    },
  } as unknown as Redis;
  const config = readConfig({ flags: { id: 'n1' }, env: {} });
  await refuseRivals({ redis, keys: sharedKeys('test'), config, log: { info: () => {}, warn: () => {} } });
  expect(lifetimesMs).toEqual([]);
});
