import { expect, test } from 'vitest';
import { allKinds, play } from './play.ts';

const { PRODUCT_MINUTES: minutes, PRODUCT_SEED: chosen } = process.env;
const timeout = 1_200_000;
/** A run of new seeds goes on after a failure, up to so many. */
const failuresMax = 5;

/** Declares a test for each of these seeds, unless the environment asks for others. */
export function testSeeds({
  seeds,
  haveEveryKind,
}: {
  readonly seeds: readonly number[];
  readonly haveEveryKind: boolean;
}): void {
  const seen = new Map<string, number>();
  if (minutes !== undefined)
    test(`new seeds pass for ${minutes} minutes`, { timeout: Number(minutes) * 60_000 + timeout }, async () => {
      const [first, endMs] = [Number(chosen ?? Date.now() % 2 ** 30), Date.now() + Number(minutes) * 60_000];
      const failures: unknown[] = [];
      for (let seed = first; Date.now() < endMs && failures.length < failuresMax; seed++) {
        const ofSeed = new Map<string, number>();
        await play({ seed, seen: ofSeed }).catch((error: unknown) => {
          // The end of the run may be an hour away.
          process.stdout.write(`${String(error)}\n`);
          failures.push(error);
        });
        process.stdout.write(`seed ${seed}: ${JSON.stringify(Object.fromEntries(ofSeed))}\n`);
      }
      if (failures.length > 0) throw new AggregateError(failures);
    });
  else
    test.for(chosen === undefined ? seeds : [Number(chosen)])('seed %i', { timeout }, (seed) => play({ seed, seen }));

  if (haveEveryKind && chosen === undefined && minutes === undefined)
    test('each kind has occurred', () => {
      expect(allKinds.filter((kind) => !seen.has(kind))).toEqual([]);
    });
}
