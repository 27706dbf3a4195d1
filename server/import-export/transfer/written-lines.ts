import { GraphError } from '#server/client/client.ts';
import { UsageError } from '#server/config/usage-error.ts';
import type { SentRecord } from './import-records.ts';
import { BatchRefused } from './send-lines.ts';

/** What the cluster has acknowledged in this run. Batches are sent in parallel, so it is not simply the beginning of the file. */
export class WrittenLines {
  #entities = 0;
  #associations = 0;
  #first = Infinity;
  #last = 0;

  add({ kind, line }: SentRecord): void {
    if (kind === 'node') this.#entities += 1;
    else this.#associations += 1;
    this.#first = Math.min(this.#first, line);
    this.#last = Math.max(this.#last, line);
  }

  /** Adds it to the message of the error that has ended the run, and returns that error. */
  reportIn(error: unknown): unknown {
    if (!(error instanceof GraphError || error instanceof UsageError)) return error;
    const outcome = this.#outcome(error);
    if (outcome !== null) error.message += `${/[.!?]$/.test(error.message) ? '' : '.'} ${outcome}`;
    return error;
  }

  #outcome(error: Error): string | null {
    // After another failure, such as a lost answer, a batch may have been committed.
    if (this.#last === 0) return error instanceof BatchRefused && error.isCertain ? 'This run wrote nothing.' : null;
    const lines =
      this.#first === this.#last ? `line ${this.#first}` : `among the lines ${this.#first} to ${this.#last}`;
    return `This run wrote ${this.#entities} entities and ${this.#associations} associations from ${lines}, and they stay.`;
  }
}
