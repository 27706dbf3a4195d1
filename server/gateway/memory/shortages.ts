/** Tells the operator that the memory for requests is short. */
import type { Log } from '#server/observability/logger.ts';
import type { Shortages } from './memory-budget.ts';

/** A full node refuses hundreds of requests a second. Each kind of shortage is reported at most once in this time. */
const reportEveryMs = 10_000;
/** How long the node's health mentions that it was full. */
const mentionedMs = 60_000;

/** Collects what all gateways of a node report. */
export class FullNodeWarning {
  #untilMs = 0;

  readonly onFull = (): void => void (this.#untilMs = performance.now() + mentionedMs);

  warnings(): readonly string[] {
    if (performance.now() >= this.#untilMs) return [];
    return [
      'the memory for requests and live queries is full, so this node has turned clients away in the last minute: ' +
        'add a node, give this one more memory, or raise INSTAFACE_IN_FLIGHT_BYTES_MAX',
    ];
  }
}

/** The reports of one gateway. */
export function reportShortages(log: Pick<Log, 'warn'>, onFull: () => void = () => {}): Shortages {
  return {
    onFull: seldom(onFull),
    onEvicted: seldom((victim) =>
      log.warn(victim, 'the memory for requests is full, so the client with the most loses some'),
    ),
  };
}

function seldom<Details extends readonly unknown[]>(
  report: (...details: Details) => void,
): (...details: Details) => void {
  let nextAtMs = 0;
  return (...details) => {
    if (performance.now() < nextAtMs) return;
    nextAtMs = performance.now() + reportEveryMs;
    report(...details);
  };
}
