// Goal: the whole product does what its manual says, also where features meet. Method: random apps run beside a model (README.md).
import './small-bounds.ts';

import { vi } from 'vitest';
import type * as timeSlices from '#server/gateway/context/time-slices.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { testSeeds } from './seeds.ts';
import { refuseMemoryAtRandom } from './scarce-memory.ts';

// Time slices also end at random points, so that answers are interrupted although the graphs are small.
vi.mock('#server/gateway/context/time-slices.ts', async (original) => {
  const slices = await original<typeof timeSlices>();
  return { ...slices, isSliceOver: () => slices.isSliceOver() || Math.random() < 0.01 };
});

refuseMemoryAtRandom();

// These seeds have every kind between them. After a change of the draws, choose others by what a run of new seeds prints.
// Shorter runs take the first ones, so the second is the newest, which may draw every feature.
const seeds = [
  9, 14_001, 2, 3, 17, 468, 928, 1000, 1106, 2001, 2003, 3007, 4000, 4001, 6000, 7001, 8000, 9001, 10_000, 12_005,
  13_000,
];
testSeeds({ seeds: seeds.slice(0, scaled(seeds.length)), haveEveryKind: isFullLength });
