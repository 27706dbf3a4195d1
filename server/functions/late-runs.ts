/** A function that failed twice by taking too long may not be called for this long, so that retries cannot hold up the leader again and again. */
export const pauseMs = 5_000;
/** How often one command may be late, and how many of these runs may have had the processor for all their time. */
const runsMax = 6;
const fullRunsMax = 3;
/** If so many runs of any commands are late within `latelyMs`, none is repeated. */
const keptMax = 12;
const latelyMs = 2 * pauseMs;
const keptMs = 60_000;

interface LateRun {
  /** The idempotency key of its command. */
  readonly key: string;
  readonly atMs: number;
  /** The process had to wait for a processor. */
  readonly wasStarved: boolean;
}

/**
 * Decides what follows when a function runs out of time. One late run says little: garbage collection, compilation and other threads count as its
 * time too, and the machine may have stalled. So its command is evaluated again, and only fails if it stays late.
 */
export class LateRuns {
  #runs: readonly LateRun[] = [];
  #failedAtMs = -Infinity;
  #pausedUntilMs = -Infinity;

  isPaused(nowMs: number): boolean {
    return nowMs < this.#pausedUntilMs;
  }

  add(run: LateRun): 'again' | 'failed' {
    const nowMs = run.atMs;
    this.#runs = [...this.#runs.filter(({ atMs }) => nowMs - atMs < keptMs), run].slice(-keptMax);
    const own = this.#runs.filter(({ key }) => key === run.key);
    const hasRunsLeft = own.length < runsMax && own.filter(({ wasStarved }) => !wasStarved).length < fullRunsMax;
    const isOftenLate = this.#runs.filter(({ atMs }) => nowMs - atMs < latelyMs).length === keptMax;
    if (hasRunsLeft && !isOftenLate && nowMs > this.#pausedUntilMs + pauseMs) return 'again';
    const first = own.find(({ atMs }) => atMs > this.#failedAtMs) ?? run;
    if (first.atMs - this.#failedAtMs < latelyMs) this.#pausedUntilMs = nowMs + pauseMs;
    this.#failedAtMs = nowMs;
    return 'failed';
  }
}
