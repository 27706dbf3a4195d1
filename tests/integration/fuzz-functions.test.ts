// Goal: no call of `graph`, result or thrown value of a function harms the node or the graph. Method: see tests/fuzz/function-calls.ts. Each run has a new
// seed. FUZZ_SEED repeats the calls of one, and FUZZ_COUNT makes it longer.
import { expect, test } from 'vitest';
import { fuzzCountOf } from '#tests/bench/support/parameters.ts';
import { fuzzFunctions } from '#tests/fuzz/function-calls.ts';

const count = fuzzCountOf(1_500);

test('a node takes no harm from functions that make random calls', { timeout: 120_000 + 50 * count }, async () => {
  const seed = Number(process.env['FUZZ_SEED'] ?? Date.now() % 1e9);
  console.log(`FUZZ_SEED=${seed}`);
  const { byCode, findings } = await fuzzFunctions({ seed, count });
  console.log(Object.fromEntries(byCode));
  expect(findings).toEqual([]);
  // Otherwise nothing was tested.
  expect([...byCode.keys()]).toEqual(expect.arrayContaining(['done', 'BAD_INPUT', 'REFUSED', 'FUNCTION_FAILED']));
});
