import { expect, test } from 'vitest';
import { TransferSlots } from './transfer-slots.ts';

test('each client that takes all it can leaves slots to the next, and gives its own back', async () => {
  const slots = new TransferSlots({ all: 64, ofClient: 16 });
  const takeAll = async (client: string): Promise<number> => {
    const held = await Promise.allSettled(Array.from({ length: 64 }, () => slots.hold(client, async () => undefined)));
    return held.filter(({ status }) => status === 'fulfilled').length;
  };
  expect(await Promise.all(['a', 'b', 'c', 'd', 'e'].map(takeAll))).toEqual([16, 16, 16, 8, 4]);
  expect(await takeAll('e')).toBe(16);
});
