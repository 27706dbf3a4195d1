import { variableOf, type SettingName } from '#server/config/number-settings.ts';

/**
 * For tests whose subject is neither a deadline nor the election timeout: a node that stands still for two seconds keeps its role and fails no
 * request. A leader that ends is still replaced at once. The first election, and that after a leader is cut off, take about three seconds.
 */
export const steadyTimings = {
  electionTimeoutTicks: 100,
  mutationDeadlineMs: 15_000,
  readDeadlineMs: 15_000,
  callDeadlineMs: 60_000,
  databaseTimeoutMs: 15_000,
} as const;

/** The same as environment variables. */
export const steadyEnv: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(steadyTimings).map(([name, value]) => [variableOf(name as SettingName), String(value)]),
);
