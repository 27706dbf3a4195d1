export interface Failure {
  /** The steps up to the one that failed. */
  readonly played: readonly number[];
}

/**
 * Leaves out ever smaller stretches of steps while the run still fails (Zeller's delta debugging). Each attempt starts a cluster, so it matters that
 * this takes fewer of them than the shrinking of an array in fast-check.
 */
export async function shrink<Found extends Failure>(
  first: Found,
  attempt: (steps: readonly number[]) => Promise<Found | null>,
  signal: AbortSignal,
): Promise<Found> {
  let smallest = first;
  for (let size = Math.ceil(first.played.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2))
    // The last step stays. Later steps go first, because fewer others depend on them.
    for (
      let end = smallest.played.length - 1;
      end > 0 && !signal.aborted;
      end = Math.min(end - size, smallest.played.length - 1)
    ) {
      const { played } = smallest;
      smallest = (await attempt([...played.slice(0, Math.max(end - size, 0)), ...played.slice(end)])) ?? smallest;
    }
  return smallest;
}
