import { expect, test } from 'vitest';
import { systemClock } from '../clock.ts';
import { BuildTurns } from './build-turns.ts';

test.each([
  { steps: 100, isUrgent: false, slices: 8 },
  { steps: 100, isUrgent: true, slices: 2 },
  { steps: 6_000, isUrgent: true, slices: 80 },
])('80 builds of $steps steps take $slices slices (urgent: $isUrgent)', async ({ steps, isUrgent, slices }) => {
  let slice = 0;
  const turns = new BuildTurns({ soon: (run) => systemClock.soon(() => (slice++, run())) }, () => isUrgent);
  const build = async (): Promise<number> => {
    await turns.next();
    turns.steps += steps;
    turns.passOn();
    return slice;
  };
  expect(Math.max(...(await Promise.all(Array.from({ length: 80 }, build))))).toBe(slices);
});
