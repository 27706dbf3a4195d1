// Goal: the whole product does what its manual says, also where features meet. Method: random apps run beside a model (README.md).
import { expect, test, vi } from 'vitest';
import type * as timeSlices from '#server/gateway/context/time-slices.ts';
import { shortOrLong } from '#tests/support/long-form.ts';
import { allKinds, play } from './play.ts';

// Time slices also end at random places, so that answers are interrupted although the graphs are small.
vi.mock('#server/gateway/context/time-slices.ts', async (original) => {
  const slices = await original<typeof timeSlices>();
  return { ...slices, isSliceOver: () => slices.isSliceOver() || Math.random() < 0.01 };
});

const { PRODUCT_MINUTES: minutes, PRODUCT_SEED: chosen } = process.env;
/** The short form plays the first two. A seed that has failed is added. */
const seeds = shortOrLong([1, 2], [3, 4, 5, 6, 7, 8, 9, 10, 11, 12]);
const isLong = seeds.length > 2;
const seen = new Map<string, number>();
const timeout = 600_000;

if (minutes !== undefined)
  test(`new seeds pass for ${minutes} minutes`, { timeout: Number(minutes) * 60_000 + timeout }, async () => {
    const [first, endMs] = [Number(chosen ?? Date.now() % 2 ** 30), Date.now() + Number(minutes) * 60_000];
    let seed = first;
    while (Date.now() < endMs) await play({ seed: seed++, seen });
    process.stdout.write(`seeds ${first} to ${seed - 1}: ${JSON.stringify(Object.fromEntries(seen))}\n`);
  });
else test.for(chosen === undefined ? seeds : [Number(chosen)])('seed %i', { timeout }, (seed) => play({ seed, seen }));

if (isLong && chosen === undefined)
  test('each kind has occurred', () => {
    expect(allKinds.filter((kind) => !seen.has(kind))).toEqual([]);
  });
