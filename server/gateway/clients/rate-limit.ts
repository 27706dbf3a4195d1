import { assert } from '#server/graph/errors.ts';
import { moduleLimitsMax, newClientCounts, slotOf, type ClientCounts } from './client-counts.ts';

/** The burst: after a pause, a client may send as many operations at once as its rate allows in this time. */
const usualBurstMs = 5_000;
/** Monotonic milliseconds, the same in all threads. */
const threadBeganMs = Number(process.hrtime.bigint()) / 1e6 - performance.now();

interface RateLimitOptions {
  /** Operations per second; 0: unlimited. */
  readonly operationsPerSecondMax: number;
  readonly burstMs?: number;
  readonly counts?: Pick<ClientCounts, 'seed' | 'fullAtMs'>;
  /** A monotonic clock, in milliseconds. */
  readonly now?: () => number;
}

/**
 * Limits how many operations each client may send, by the generic cell rate algorithm. Only one time is stored for each client: when its
 * allowance will be full again.
 */
export class RateLimit {
  readonly #msPerOperation: number;
  readonly #burstMs: number;
  readonly #counts: Pick<ClientCounts, 'seed' | 'fullAtMs'>;
  readonly #now: () => number;

  constructor(options: RateLimitOptions) {
    const {
      burstMs = usualBurstMs,
      counts = newClientCounts(),
      now = () => threadBeganMs + performance.now(),
      operationsPerSecondMax,
    } = options;
    this.#msPerOperation = operationsPerSecondMax === 0 ? 0 : 1_000 / operationsPerSecondMax;
    this.#burstMs = Math.max(burstMs, this.#msPerOperation);
    this.#counts = counts;
    this.#now = now;
  }

  /**
   * Counts operations of the client, usually one. Returns 0 if it is allowed. Otherwise nothing is counted, and the result is the number of whole
   * seconds after which the client may try again.
   */
  take(client: string, operations = 1): number {
    if (this.#msPerOperation === 0) return 0;
    const nowMs = this.#now();
    const { fullAtMs: times } = this.#counts;
    const slot = slotOf(client, this.#counts, times);
    const ms = this.#msPerOperation * operations;
    const fullAtMs = Math.max(times[slot] ?? 0, nowMs) + ms;
    const overMs = fullAtMs - nowMs - Math.max(this.#burstMs, ms);
    // Less than a millisecond is ignored: it comes from rounding errors.
    if (overMs >= 1) return Math.ceil(Math.floor(overMs) / 1_000);
    times[slot] = fullAtMs;
    return 0;
  }
}

/** `ModuleHost.rateLimit`. All threads make their limits in the same order, and so get the same tables. */
export function rateLimitsOfModules({ ofModules, seed }: ClientCounts): (count: number, seconds: number) => RateLimit {
  const tables = [...ofModules];
  return (count, seconds) => {
    const fullAtMs = tables.shift();
    assert(fullAtMs !== undefined, `modules have at most ${moduleLimitsMax} rate limits`);
    return new RateLimit({
      operationsPerSecondMax: count / seconds,
      burstMs: seconds * 1_000,
      counts: { seed, fullAtMs },
    });
  };
}

export function rateLimitedMessage(retryAfterSeconds: number): string {
  return `too many operations of this client: try again in ${retryAfterSeconds} s`;
}
