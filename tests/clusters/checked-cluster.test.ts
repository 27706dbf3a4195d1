// Goal: the checkers of the simulated cluster find no error in a real one. Method: see runChecked. No seed can replay a real cluster, so
// search for the cause of a failure in the simulation.
import { expect, test } from 'vitest';
import { runChecked } from './checked-cluster.ts';

test('the checkers accept all answers of a real cluster, even while its leader changes', async () => {
  const run = await runChecked({ seed: 1, clients: 8, steps: 60, handOvers: 3 });
  // Otherwise nothing was checked.
  expect(run.entries).toBeGreaterThan(20);
  expect(run.observed).toBeGreaterThan(100);
  expect(run.reads).toBeGreaterThan(100);
  expect(run.names).toBeGreaterThan(20);
  expect(run.leaders).toBeGreaterThan(1);
});
