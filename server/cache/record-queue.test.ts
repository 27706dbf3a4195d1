import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SortableQueue } from './record-queue.ts';

const ranks = 7;
const rankOf = (record: number): number => (record * 5) % ranks;

function queueOf(length: number): SortableQueue {
  const queue = new SortableQueue();
  for (let record = 0; record < length; record++) queue.push(record);
  return queue;
}

const drained = (queue: SortableQueue): number[] => Array.from({ length: queue.size }, () => queue.shift());

test('a long queue is sorted in short steps, and later records stay behind it', () => {
  const length = 100_000;
  const queue = queueOf(length);
  let [ranked, longestStep] = [0, 0];
  const steps = queue.sort(ranks, (record) => {
    longestStep = Math.max(longestStep, ++ranked);
    return rankOf(record);
  });
  const later: number[] = [];
  for (const _ of steps) {
    ranked = 0;
    queue.push(length + later.length);
    later.push(length + later.length);
  }
  expect(longestStep).toBeLessThan(length / 2);
  expect(drained(queue)).toEqual([
    ...[...queueOf(length)].sort((left, right) => rankOf(left) - rankOf(right)),
    ...later,
  ]);
});

test('no record is lost or doubled if the queue is used, cleared or sorted again during a sort', async () => {
  const action = fc.constantFrom('push', 'shift', 'step', 'sort', 'clear');
  const actions = fc.array(fc.tuple(action, fc.integer({ min: 1, max: 20_000 })), { maxLength: 8 });
  await fc.assert(
    fc.property(actions, (all) => {
      let next = 40_000;
      const queue = queueOf(next);
      const held = new Set(queue);
      let steps = queue.sort(ranks, rankOf);
      steps.next();
      for (const [kind, count] of all) {
        if (kind === 'push') for (const end = next + count; next < end; held.add(next++)) queue.push(next);
        else if (kind === 'shift')
          for (let left = Math.min(count, held.size); left > 0; left--) held.delete(queue.shift());
        else if (kind === 'step') steps.next();
        else if (kind === 'sort') steps = queue.sort(ranks, rankOf);
        else for (const each of [queue, held]) each.clear();
        expect(queue.size).toBe(held.size);
      }
      const listed = [...queue];
      expect(drained(queue).join()).toBe(listed.join());
      expect(held.symmetricDifference(new Set(listed)).size).toBe(0);
    }),
    { numRuns: 20 },
  );
});
