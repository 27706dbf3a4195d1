import type { Mutant } from '#tests/simulation/mutant.ts';
import { copiesAndAnswersMutants } from './mutants/copies-and-answers.ts';
import { databaseMutants } from './mutants/database.ts';
import { preloadingMutants } from './mutants/preloading.ts';
import { readPathMutants } from './mutants/read-path.ts';
import { readsBetweenPartsMutants } from './mutants/reads-between-parts.ts';
import { takeoverMutants } from './mutants/takeovers.ts';
import { threadMutants } from './mutants/threads.ts';
import { writePathMutants } from './mutants/write-path.ts';

/** Bugs planted in the server. Each names the checker that must catch it, chosen before its first run. */
export const clusterMutants: readonly Mutant[] = [
  ...readPathMutants,
  ...writePathMutants,
  ...databaseMutants,
  ...copiesAndAnswersMutants,
  ...takeoverMutants,
  ...readsBetweenPartsMutants,
  ...threadMutants,
  ...preloadingMutants,
];
