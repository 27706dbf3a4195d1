import type { LogIndex } from '../core/types.ts';
import type { LogRecord } from './log-format.ts';

interface LedgerLine {
  readonly name: string;
  /** The highest index of an entry in the segment that the log still holds, or 0. */
  lastIndex: number;
}

/**
 * Tracks which segments still contain entries that the log needs. Only the oldest segments are removed, and never the
 * current one: its mark, term and vote are what makes the earlier segments unnecessary.
 */
export class SegmentLedger {
  readonly #lines: LedgerLine[] = [];

  /** Later records go to this segment. */
  begin(name: string): void {
    this.#lines.push({ name, lastIndex: 0 });
  }

  /** Updates the ledger with a record that is durable in the newest segment. */
  note(record: LogRecord): void {
    const newest = this.#lines.at(-1);
    if (record.kind === 'entry' && newest !== undefined) newest.lastIndex = record.entry.index;
    if (record.kind === 'truncate') this.#dropFrom(record.from);
    if (record.kind === 'reset') this.#dropFrom(0);
  }

  /**
   * Returns the oldest segment if none of its entries is beyond the mark, and drops it from the ledger. Null if none
   * can be removed.
   */
  takeRemovable(markIndex: LogIndex): string | null {
    const [oldest] = this.#lines;
    if (oldest === undefined || this.#lines.length < 2 || oldest.lastIndex > markIndex) return null;
    this.#lines.shift();
    return oldest.name;
  }

  #dropFrom(index: number): void {
    for (const line of this.#lines) line.lastIndex = Math.min(line.lastIndex, Math.max(0, index - 1));
  }
}
