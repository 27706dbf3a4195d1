/**
 * Runs the real core, driver and log with one seed at a time, with crashes, torn writes, message loss, reordering and
 * partitions. All safety properties are checked after every event. `npm run sim -- --seed S` replays a failed seed.
 */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { coverageGaps, coverageLine } from './consensus/checkers/coverage.ts';
import { mutantNamed, mutants } from './all-mutants.ts';
import { catchMutant, outcomeLine } from './catch-mutant.ts';
import { mutate } from './plant-mutant.ts';
import { runSeed } from './consensus/run-seed.ts';
import { runSeeds, seedsFrom } from './run-seeds.ts';
import { keptSeeds } from './kept-seeds.ts';

const threads = 2;
const seedCount = scaled(2000);
/** Time limit on two shared cores. The seeds take less than a minute on a quiet machine. */
const runMsMax = 600_000;

test(
  `no safety property breaks in ${seedCount} fresh seeds, nor in those that failed once`,
  { timeout: runMsMax },
  async () => {
    const first = Number(process.env['INSTAFACE_SIM_SEED'] ?? Math.floor(Math.random() * 2 ** 40));
    process.stdout.write(`simulation: seeds from ${first} on; again with INSTAFACE_SIM_SEED=${first}\n`);
    const seeds = [...keptSeeds('consensus'), ...seedsFrom(first, seedCount)];
    const { results, failures, elapsedMs } = await runSeeds({
      world: 'consensus',
      seeds,
      threads,
      mutant: null,
      stopAtFirstFailure: false,
    });
    process.stdout.write(`simulation: ${coverageLine(results)}; ${(elapsedMs / 1000).toFixed(1)} s\n`);
    expect(failures).toEqual([]);
    if (isFullLength) expect(coverageGaps(results)).toEqual([]);
  },
);

test('a seed replays exactly', () => {
  for (const seed of [1, 2, 3]) expect(runSeed(seed)).toEqual(runSeed(seed));
});

test('a leader of an earlier term may replace an entry that a later one has committed on other nodes', () => {
  // A checker was too strict in this situation. The seed does not draw this fault profile by itself.
  expect(() => runSeed(915, { profile: 'product' })).not.toThrow();
});

const caughtInEveryRun = [
  'commit of an old term by counting',
  'vote not persisted before the reply',
  'commit beyond the verified prefix',
  'fsync skipped',
  'leader counts itself before its own disk',
];

test.each(caughtInEveryRun)('the planted bug "%s" is caught', { timeout: runMsMax }, async (name) => {
  // Starts at seed 1, so that a mutant takes the same number of seeds in every run.
  const outcome = await catchMutant(mutantNamed(name), {
    world: 'consensus',
    first: 1,
    seedsMax: 4000,
    minutesMax: Infinity,
    threads,
  });
  process.stdout.write(`simulation: ${outcomeLine(outcome)}\n`);
  expect(outcome.checker).not.toBeNull();
});

test('planted bugs have different names, and each names its source', () => {
  expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  for (const { name, source } of mutants) expect(source, name).not.toBe('');
});

test('every planted bug still fits the source', () => {
  for (const mutant of mutants) {
    for (const { file } of mutant.edits) {
      const source = readFileSync(new URL(`../../${file}`, import.meta.url), 'utf8');
      expect(mutate(mutant, { file, source })).not.toBe(source);
    }
  }
});
