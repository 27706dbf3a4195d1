import { expect, test } from 'vitest';
import { growingPauseMs, retry } from './retry.ts';

const pauses = { firstMs: 100, maxMs: 1_000 };

/** Counts the attempts and the pauses. Each attempt takes as long as `tookMs` says, and fails unless that is null. */
async function run(tookMs: readonly (number | null)[], until = (): boolean => false) {
  let nowMs = 0;
  let attempts = 0;
  const paused: number[] = [];
  const operation = async (): Promise<string> => {
    const took = tookMs[attempts++] ?? null;
    if (took === null) return 'done';
    nowMs += took;
    throw new Error(`attempt ${attempts}`);
  };
  const result = await retry(operation, {
    ...pauses,
    until,
    pause: async (pauseMs) => void paused.push(pauseMs),
    clock: { monotonicMs: () => nowMs, after: () => () => undefined },
  }).catch((failure: Error) => failure.message);
  return { result, paused };
}

test('it repeats after pauses that double up to a limit', async () => {
  expect(await run([0, 0, 0, 0, 0, 0, null])).toEqual({ result: 'done', paused: [100, 200, 400, 800, 1_000, 1_000] });
  expect(growingPauseMs(1e9, pauses)).toBe(1_000);
});

test('it gives up with the last failure', async () => {
  // It is asked before and after each pause.
  for (const [looksMax, result, paused] of [
    [4, 'attempt 2', [100, 200]],
    [5, 'attempt 3', [100, 200]],
  ]) {
    let looks = 0;
    expect(await run([0, 0, 0, 0], () => ++looks === looksMax)).toEqual({ result, paused });
  }
});

test('after an attempt that lasted long the pauses are short again', async () => {
  expect((await run([0, 0, 5_000, 0, null])).paused).toEqual([100, 200, 100, 200]);
});
