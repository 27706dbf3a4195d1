// Goal: the whole product does what its manual says, also where features meet. Method: random apps run beside a model (README.md).
import { expect, test, vi } from 'vitest';
import type * as timeSlices from '#server/gateway/context/time-slices.ts';
import { shortOrLong } from '#tests/support/long-form.ts';
import { allKinds, play } from './play.ts';

// Time slices also end at random points, so that answers are interrupted although the graphs are small.
vi.mock('#server/gateway/context/time-slices.ts', async (original) => {
  const slices = await original<typeof timeSlices>();
  return { ...slices, isSliceOver: () => slices.isSliceOver() || Math.random() < 0.01 };
});

const { PRODUCT_MINUTES: minutes, PRODUCT_SEED: chosen } = process.env;
/** The seeds of the long form have every kind between them. After a change of the draws, choose others by what a run of new seeds prints. */
const { seeds, isLong } = shortOrLong({ seeds: [7, 8], isLong: false }, { seeds: [2, 3, 5, 10, 11, 33], isLong: true });
const seen = new Map<string, number>();
const timeout = 600_000;
/** A run of new seeds goes on after a failure, up to so many. */
const failuresMax = 5;

if (minutes !== undefined)
  test(`new seeds pass for ${minutes} minutes`, { timeout: Number(minutes) * 60_000 + timeout }, async () => {
    const [first, endMs] = [Number(chosen ?? Date.now() % 2 ** 30), Date.now() + Number(minutes) * 60_000];
    const failures: unknown[] = [];
    for (let seed = first; Date.now() < endMs && failures.length < failuresMax; seed++) {
      const ofSeed = new Map<string, number>();
      await play({ seed, seen: ofSeed }).catch((error: unknown) => failures.push(error));
      process.stdout.write(`seed ${seed}: ${JSON.stringify(Object.fromEntries(ofSeed))}\n`);
    }
    if (failures.length > 0) throw new AggregateError(failures);
  });
else test.for(chosen === undefined ? seeds : [Number(chosen)])('seed %i', { timeout }, (seed) => play({ seed, seen }));

if (isLong && chosen === undefined && minutes === undefined)
  test('each kind has occurred', () => {
    expect(allKinds.filter((kind) => !seen.has(kind))).toEqual([]);
  });
