/** Each test file has one tier, which follows from its path. */
export const tiers = ['static', 'quick', 'ci', 'full'] as const;
export type Tier = (typeof tiers)[number];

const foldersOfCi = /^(server\/embedded|tests\/(functions|indexes|integration|product|releases|simulation))\//;

/** `path`: from the root of the project, with forward slashes. */
export function tierOf(path: string): Tier {
  if (path.startsWith('tests/tidy/')) return 'static';
  if (path.includes('.ci.test.') || foldersOfCi.test(path)) return 'ci';
  return !path.startsWith('tests/') || path.startsWith('tests/smoke/') ? 'quick' : 'full';
}

/** Whether this run is the whole tier of CI. A run that names its files is not. */
export const isTierOfCi = process.env['TEST_TIERS'] === 'ci';

/**
 * The rows of a table whose rows take seconds each. The tier of CI takes one of every `step` rows, counted from the last,
 * which is the newest. Every other run takes all.
 */
export function fewerInCi<Row>(step: number, rows: readonly Row[]): readonly Row[] {
  return isTierOfCi ? rows.filter((_, nth) => (rows.length - 1 - nth) % step === 0) : rows;
}
