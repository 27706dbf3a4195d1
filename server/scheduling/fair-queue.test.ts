import { expect, test } from 'vitest';
import { FairQueue, hasFairShareLeft } from './fair-queue.ts';

test('clients take turns, and each gets its items in order', () => {
  const queue = new FairQueue<string>();
  for (const item of ['a1', 'a2', 'a3', 'a4', 'a5', 'b1', 'c1', 'b2']) queue.add(item.charAt(0), item);
  expect([queue.take(), queue.size, queue.sizeOf('a'), queue.sizeOf('d')]).toEqual(['a1', 7, 4, 0]);
  expect(Array.from({ length: 7 }, () => queue.take())).toEqual(['b1', 'c1', 'a2', 'b2', 'a3', 'a4', 'a5']);
  expect([queue.take(), queue.size]).toEqual([undefined, 0]);
});

test('each client that takes all it can leaves half of the rest', () => {
  let used = 0;
  const takeAll = (): number => {
    let own = 0;
    for (; hasFairShareLeft({ max: 16, used, own }); own++) used += 1;
    return own;
  };
  expect(Array.from({ length: 6 }, takeAll)).toEqual([8, 4, 2, 1, 1, 0]);
});
