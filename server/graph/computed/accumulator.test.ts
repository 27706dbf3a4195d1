import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { emptyAccumulator, exchanged, type Accumulator } from './accumulator.ts';

const added = (accumulator: Accumulator, now: number): Accumulator => exchanged(accumulator, { before: null, now });
const removed = (accumulator: Accumulator, before: number): Accumulator =>
  exchanged(accumulator, { before, now: null });

test.each([
  [[0.1, 0.2], 0.3],
  [[1e21, 1, -1e21], 1],
  [[19.99, 0.01, -20], 0],
  [[5e-324, -0], 5e-324],
  [[-1.5, 1e-7], -1.4999999],
])('the sum of %j is %d', (values, sum) => {
  const [count, text] = values.reduce(added, emptyAccumulator);
  expect([count, Number(text)]).toEqual([values.length, sum]);
});

test('values that came and went leave no trace, in whatever order', async () => {
  const numbers = fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }));
  await fc.assert(
    fc.property(numbers, numbers, (staying, passing) => {
      const all = [...passing, ...staying.toReversed()].reduce(added, emptyAccumulator);
      expect(passing.reduce(removed, all)).toEqual(staying.reduce(added, emptyAccumulator));
    }),
  );
});
