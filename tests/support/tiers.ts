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
