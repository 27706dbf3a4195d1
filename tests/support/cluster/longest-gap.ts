/**
 * The longest time within the window without an event. All times are in milliseconds of one clock, in ascending order.
 */
export function longestGap(
  times: readonly number[],
  window: { readonly fromMs: number; readonly endMs: number },
): number {
  const within = times.filter((atMs) => atMs >= window.fromMs && atMs <= window.endMs);
  const marks = [window.fromMs, ...within, window.endMs];
  return marks.reduce((longest, atMs, nth) => Math.max(longest, atMs - (marks[nth - 1] ?? atMs)), 0);
}
