/** TEST_SCALE multiplies the length of every random test. `tests/run.ts` sets it for each tier, unless it is given. */
const given = process.env['TEST_SCALE'] ?? '1';
const scale = Number(given);
if (!(scale > 0 && Number.isFinite(scale))) throw new Error(`TEST_SCALE must be a number above 0, but is "${given}"`);

/** A shorter run may miss rare cases. So a test checks what its draws have covered only if this is true. */
export const isFullLength = scale >= 1;

/** The number of runs, seeds or steps of a random test, which has `full` of them at its full length. */
export function scaled(full: number): number {
  return Math.ceil(full * scale);
}
