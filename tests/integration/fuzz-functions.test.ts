// Goal: no call of `graph`, result or thrown value of a function harms the node or the graph. Method: see tests/fuzz/function-calls.ts. Each run has a new
// seed. FUZZ_SEED repeats the calls of one.
import { expect, test } from 'vitest';
import { fuzzFunctions } from '#tests/fuzz/function-calls.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';

const count = scaled(1_500);

test('a node takes no harm from functions that make random calls', { timeout: 120_000 + 50 * count }, async () => {
  const seed = Number(process.env['FUZZ_SEED'] ?? Date.now() % 1e9);
  console.log(`FUZZ_SEED=${seed}`);
  const { byCode, findings } = await fuzzFunctions({ seed, count });
  console.log(Object.fromEntries(byCode));
  expect(findings).toEqual([]);
  if (!isFullLength) return;
  // Otherwise nothing was tested.
  expect([...byCode.keys()]).toEqual(expect.arrayContaining(['done', 'BAD_INPUT', 'REFUSED', 'FUNCTION_FAILED']));
});
