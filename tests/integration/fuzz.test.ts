// Goal: see tests/fuzz. This is a short run with a new seed each time; FUZZ_SEED replays one. `npm run bench -- fuzz` is the long run.
import { expect, test } from 'vitest';
import { fuzzNode } from '#tests/fuzz/fuzz-node.ts';
import { fuzzTypedRequests } from '#tests/fuzz/typed-requests.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';

const seed = Number(process.env['FUZZ_SEED'] ?? Date.now() % 1e9);
console.log(`FUZZ_SEED=${seed}`);

test('a node takes no harm from mutated requests and frames', { timeout: 600_000 }, async () => {
  const { reading, writing, frames, graphs, crashes } = await fuzzNode({
    seed,
    requests: scaled(3_000),
    frames: scaled(20_000),
  });
  expect([reading.findings, frames.findings, writing.findings]).toEqual([[], [], []]);
  expect(graphs[1]).toBe(graphs[0]);
  expect(crashes).toBe(0);
  // Otherwise nothing was tested.
  expect(reading.sent + writing.sent).toBe(scaled(3_000));
  expect(reading.byStatus.size).toBeGreaterThan(1);
  expect(frames.refused).toBeGreaterThan(0);
});

test('a cluster takes no harm from random values in valid operations', { timeout: 600_000 }, async () => {
  const { byCode, findings } = await fuzzTypedRequests({ seed, count: scaled(1_500) });
  expect(findings).toEqual([]);
  if (!isFullLength) return;
  // Otherwise nothing was tested.
  for (const code of ['done', 'BAD_INPUT', 'FORBIDDEN']) expect(byCode.get(code), code).toBeGreaterThan(50);
});
