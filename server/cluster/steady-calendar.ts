import type { TimeMs } from '#server/graph/identifiers.ts';

/** Where a process reads time from, all in milliseconds. */
interface TimeSources {
  /** Since 1970. Jumps when the machine's clock is set. */
  readonly wallMs: () => number;
  /** Only grows, and stands still while the machine sleeps. */
  readonly monotonicMs: () => number;
  /** Since the machine was started, its sleep included. */
  readonly uptimeMs: () => number;
}

/** Smaller jumps are accepted at once: clocks are corrected in such steps all the time. */
const stepMsMax = 1_000;
/** A clock that was set is accepted once it has kept its new time for this long. */
const doubtMs = 60_000;

/**
 * The date, for a process whose clock may be set while it runs. After a machine has slept, the later date is accepted at once. Any other
 * jump is accepted after a minute, so a clock that is wrong for a moment dates nothing.
 */
export class SteadyCalendar {
  readonly #sources: TimeSources;
  /** The accepted date minus the monotonic time. */
  #offsetMs: number;
  /** The uptime minus the monotonic time. It grows by the time that the machine sleeps. */
  #sleptMs: number;
  #doubted: { readonly offsetMs: number; readonly sinceMs: number } | null = null;

  constructor(sources: TimeSources) {
    this.#sources = sources;
    const monotonicMs = sources.monotonicMs();
    this.#offsetMs = sources.wallMs() - monotonicMs;
    this.#sleptMs = sources.uptimeMs() - monotonicMs;
  }

  nowMs(): TimeMs {
    const monotonicMs = this.#sources.monotonicMs();
    const offsetMs = this.#sources.wallMs() - monotonicMs;
    if (isSame(offsetMs, this.#offsetMs) || this.#isBelieved(offsetMs, monotonicMs)) {
      this.#offsetMs = offsetMs;
      this.#doubted = null;
    }
    return monotonicMs + this.#offsetMs;
  }

  #isBelieved(offsetMs: number, monotonicMs: number): boolean {
    const sleptMs = this.#sources.uptimeMs() - monotonicMs;
    if (!isSame(sleptMs, this.#sleptMs)) {
      this.#offsetMs += sleptMs - this.#sleptMs;
      this.#sleptMs = sleptMs;
      if (isSame(offsetMs, this.#offsetMs)) return true;
    }
    if (this.#doubted === null || !isSame(offsetMs, this.#doubted.offsetMs))
      this.#doubted = { offsetMs, sinceMs: monotonicMs };
    return monotonicMs - this.#doubted.sinceMs >= doubtMs;
  }
}

function isSame(one: number, other: number): boolean {
  return Math.abs(one - other) <= stepMsMax;
}
