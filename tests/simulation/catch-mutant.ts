import type { Mutant } from './mutant.ts';
import { runSeeds, seedsFrom } from './run-seeds.ts';
import type { WorldName } from './seed-thread.ts';

export interface CatchOptions {
  readonly world: WorldName;
  readonly first: number;
  /** A mutant that survives this many seeds counts as not caught. */
  readonly seedsMax: number;
  /** No seed starts after this much CPU time on one core. Wall-clock time would mean little on a busy machine. */
  readonly minutesMax: number;
  readonly threads: number;
}

export interface MutantOutcome {
  readonly mutant: Mutant;
  /** The violated property, or null if the mutant survived. */
  readonly checker: string | null;
  readonly seeds: number;
  /** CPU time on one core. */
  readonly cpuS: number;
  readonly message: string;
}

/** Runs seeds with the planted bug until one fails. A seed that also fails without the bug does not count. */
export async function catchMutant(mutant: Mutant, options: CatchOptions): Promise<MutantOutcome> {
  const { results, failures, cpuMs } = await runSeeds({
    world: options.world,
    cpuMsMax: 60_000 * options.minutesMax,
    seeds: seedsFrom(options.first, options.seedsMax),
    threads: options.threads,
    mutant: mutant.name,
    stopAtFirstFailure: true,
  });
  const [caught] = failures;
  const seeds = results.length + failures.length;
  const cpuS = cpuMs / 1000;
  if (caught !== undefined) {
    const order = {
      world: options.world,
      seeds: [caught.seed],
      threads: 1,
      mutant: null,
      stopAtFirstFailure: true,
    } as const;
    const [alsoWithout] = (await runSeeds(order)).failures;
    if (alsoWithout !== undefined)
      return { mutant, checker: null, seeds, cpuS, message: `fails without it too: ${alsoWithout.message}` };
  }
  return { mutant, checker: caught?.checker ?? null, seeds, cpuS, message: caught?.message ?? '' };
}

export function outcomeLine({ mutant, checker, seeds, cpuS, message }: MutantOutcome): string {
  const cost = `${seeds.toLocaleString('en')} seeds, ${cpuS.toFixed(1)} s on one core`;
  if (checker === null)
    return `SURVIVED ${mutant.name}: ${cost}; wanted: ${mutant.checker}${message === '' ? '' : `; ${message}`}`;
  const by =
    checker === mutant.checker ? `by '${checker}' as named` : `by '${checker}', not '${mutant.checker}' as named`;
  return `caught ${mutant.name} ${by}: ${cost}: ${message.slice(0, messageCharactersMax)}`;
}

const messageCharactersMax = 160;
