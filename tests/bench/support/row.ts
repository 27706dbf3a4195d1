/** One result of a benchmark. A figure that only explains another one belongs in the note of that row. */
export interface BenchRow {
  readonly name: string;
  readonly measured: number;
  readonly unit: string;
  readonly target: Target;
  readonly note?: string;
}

export interface Limits {
  /** What the figure should be. A goal is never lowered, and missing it fails nothing. Absent: the figure must only not get worse. */
  readonly goal?: number;
  /**
   * Beyond this, the figure is a regression. It is the measured figure with a margin for noise: at most a quarter for memory, a half for ratios,
   * a factor of two for times and rates, and of three for a p99. So it may be stricter than the goal. Without a goal, it is just below the measured range.
   */
  readonly bound: number;
}

export interface Target extends Limits {
  readonly direction: 'at most' | 'at least';
}

export const atMost = (limits: Limits): Target => ({ direction: 'at most', ...limits });
export const atLeast = (limits: Limits): Target => ({ direction: 'at least', ...limits });

/** For a count of things that must not happen. */
export const zero = atMost({ goal: 0, bound: 0 });

/** A figure that is not a number meets nothing. */
export function meets({ measured, target }: BenchRow, limit: keyof Limits): boolean {
  const wanted = target[limit] ?? target.bound;
  return target.direction === 'at most' ? measured <= wanted : measured >= wanted;
}
