import type { Log } from '#server/observability/logger.ts';
import { rootFields } from '../documents/root-fields.ts';
import type { OperationRequest } from './operation-plan.ts';
import type { ResponseReport } from '#schema/response-report.ts';

/** On an overloaded node every operation is slow, and a line for each would make it worse. */
export const linesPerMinuteMax = 30;
const minuteMs = 60_000;
const nameCharactersMax = 100;

/** Writes slow operations to the log of the node. Their documents and variables are left out, since both may hold values of users. */
export class SlowOperations {
  readonly #log: Pick<Log, 'info'>;
  readonly #slowMs: number;
  /** Monotonic milliseconds. */
  #minuteEndsAtMs = 0;
  #lines = 0;
  /** Slow operations since the last line. */
  #leftOut = 0;

  /** `slowMs` 0: none is logged. */
  constructor(log: Pick<Log, 'info'>, slowMs: number) {
    this.#log = log;
    this.#slowMs = slowMs === 0 ? Infinity : slowMs;
  }

  isSlow(totalMs: number): boolean {
    return totalMs >= this.#slowMs;
  }

  /** `report`: as an operator would get it. */
  write(
    { operation, requestId }: OperationRequest,
    { ms, runs, cacheHits, misses = [], notShared }: ResponseReport,
  ): void {
    const nowMs = performance.now();
    if (nowMs >= this.#minuteEndsAtMs) {
      this.#minuteEndsAtMs = nowMs + minuteMs;
      this.#lines = 0;
    }
    if (++this.#lines > linesPerMinuteMax) return void (this.#leftOut += 1);
    const { type, definition, document } = operation;
    const fields = [...rootFields(definition.selectionSet, document.node)].map(({ name }) => name.value);
    const operationName = definition.name?.value.slice(0, nameCharactersMax);
    const named = { requestId, type, operationName, fields: [...new Set(fields)] };
    this.#log.info(
      { ...named, ms, runs, cacheHits, misses, notShared, leftOut: this.#leftOut },
      'an operation was slow',
    );
    this.#leftOut = 0;
  }
}
