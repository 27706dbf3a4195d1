import { delay } from '#consensus/collections/timer-clock.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { refuses } from '#server/graph/schema-change/findings.ts';
import { judgeChange, needsStoredData, SchemaRefused } from '#server/graph/schema-change/judge-change.ts';
import type { StoredSchema } from '#server/graph/stored-schema.ts';
import { retryMs } from '../leader/background-work.ts';
import type { NodeCore } from '../node-core.ts';
import { fetchMsMax } from './fills.ts';
import { storedData, type StoredDataOptions } from './stored-data.ts';

export interface SchemaAdmissionOptions extends StoredDataOptions, Pick<NodeCore, 'declarations' | 'log' | 'ended'> {
  readonly readIndex: () => Promise<LogIndex>;
}

/** After this many failures, nothing waits for the decision any more. */
const awaitedTriesMax = 3;

/**
 * Decides once after a start whether the node may use its schema (`judge-change.ts`), and ends the node if not. A node that
 * replays its log passes the records of earlier schemas, so only the record at a read index decides.
 */
export class SchemaAdmission {
  readonly #options: SchemaAdmissionOptions;
  readonly #onAdmitted: () => void;
  readonly #stop = new AbortController();
  #isAdmitted = false;
  #record: StoredSchema | null = null;
  #hasBegun = false;
  #failures = 0;

  constructor(options: SchemaAdmissionOptions, onAdmitted: () => void) {
    this.#options = options;
    this.#onAdmitted = onAdmitted;
  }

  get isAdmitted(): boolean {
    return this.#isAdmitted;
  }

  /** Whether the leader or the database keeps failing. The comparison is still tried again. */
  get hasFailed(): boolean {
    return this.#failures >= awaitedTriesMax;
  }

  /** Takes the newest record, and returns whether the node may work with it before the decision. */
  allows(record: StoredSchema): boolean {
    if (this.#isAdmitted) return true;
    this.#record = record;
    if (!this.#hasBegun) void this.#decide();
    this.#hasBegun = true;
    return !needsStoredData(this.#options.declarations, record);
  }

  /** The log has jumped, so the last record may be outdated. */
  forget(): void {
    this.#record = null;
  }

  stop(): void {
    this.#stop.abort();
  }

  async #decide(): Promise<void> {
    const { clock, ended, log } = this.#options;
    const { signal } = this.#stop;
    // The entry with the record is still being applied.
    await Promise.resolve();
    while (!signal.aborted && !this.#isAdmitted) {
      const refusal = await this.#compare().catch((error: unknown) => {
        const level = ++this.#failures === awaitedTriesMax ? 'warn' : 'debug';
        log[level]({ err: error }, 'the schema cannot be compared with the stored data yet');
        return undefined;
      });
      if (signal.aborted) return;
      if (refusal) return ended(refusal);
      this.#isAdmitted = refusal === null;
      if (this.#isAdmitted) this.#onAdmitted();
      else await delay(clock, retryMs, signal);
    }
  }

  async #compare(): Promise<SchemaRefused | null> {
    const { clock, declarations, log, progress, readIndex } = this.#options;
    const index = await readIndex();
    await progress.whenApplied(index, clock.monotonicMs() + fetchMsMax);
    const record = this.#record;
    if (record === null) throw new Error('the record of the schema is not known');
    const { signal } = this.#stop;
    const budget = { nowMs: () => clock.monotonicMs(), pause: () => delay(clock, 0, signal), withNotes: false };
    const findings = await judgeChange(declarations, record, storedData(this.#options, index, signal), budget);
    if (findings.some(refuses)) return new SchemaRefused(findings.filter(refuses), record);
    for (const { code, subject, message } of findings) log.warn({ code, right: subject }, message);
    return null;
  }
}
