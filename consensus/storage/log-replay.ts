import { isAtLeast } from '#consensus/core/state/log-index.ts';
import type { Entry, HardState, LogIndex, EntryId, SnapshotMark, Term } from '../core/types.ts';
import type { LogRecord } from './log-format.ts';

/** Stands for an unknown end of the log: greater than any real index, and the greatest that a record can hold. */
const unknownIndex = (2 ** 48 - 1) as LogIndex;

interface AfterGap {
  /** Entries read after the gap. */
  entries: Entry[];
  /** The end of the log according to the records after the gap. Null if they do not tell. */
  end: EntryId | null;
}

/**
 * Rebuilds a log by applying its records one by one, in the order in which they were written. If records are unreadable
 * (`gap`), the entries before the gap are kept, and those after it are collected separately until it is certain how both
 * fit together:
 *
 * - A mark or a reset shows that everything before it is no longer needed.
 * - A `durable-state` record names the last entry. If the log holds that entry, it holds all earlier ones too (log matching,
 *   Raft paper 5.3).
 *
 * If neither follows, entries are lost, and the log must be repaired up to its former end.
 */
export class LogReplay {
  hardState: HardState = { term: 0 as Term, votedFor: null };
  /** False if a newer term or vote may have been in unreadable records. */
  isVoteKnown = true;
  mark: SnapshotMark = { index: 0 as LogIndex, term: 0 as Term, configuration: { voters: [], learners: [] } };
  entries: Entry[] = [];
  /** The end of the log before it lost entries, or null if none are missing. */
  lost: EntryId | null = null;
  #after: AfterGap | null = null;

  /** The last entry that others may rely on: the end of the log, or its end before it lost entries. */
  get promised(): EntryId {
    return this.lost ?? this.#after?.end ?? this.#last;
  }

  /** Marks a gap with an unknown number of unreadable records. */
  gap(): void {
    this.isVoteKnown = false;
    this.#after = { entries: [], end: null };
  }

  /** Returns null, or why the record cannot follow the earlier ones. */
  apply(record: LogRecord): string | null {
    switch (record.kind) {
      case 'entry':
        return this.#append(record.entry);
      case 'hard-state':
        return this.#vote(record.hardState);
      case 'durable-state':
        this.#stand(record);
        return this.#vote(record.hardState);
      case 'truncate':
        return this.#truncate(record.from);
      case 'reset':
        this.mark = record.mark;
        this.entries = [];
        this.#after = null;
        return null;
      case 'compact':
        this.#compact(record.mark);
        return null;
      case 'repair':
        if (this.lost === null || isAtLeast(record.lost, this.lost)) this.lost = record.lost;
        return null;
      case 'repaired':
        this.lost = null;
        return null;
      case 'synced':
        return null;
    }
  }

  /** Called after the last record. Parts that could not be joined are lost. */
  finish(): void {
    const end = this.#after?.end ?? null;
    if (end !== null) this.#healAt(end);
    if (this.#after !== null) this.#lose(end ?? { index: unknownIndex, term: this.hardState.term });
    this.#after = null;
    const [first] = this.entries;
    // If the oldest segments are removed, the first entries do not follow the mark until the later mark that replaced
    // those segments is read.
    if (first === undefined || first.index === this.mark.index + 1) return;
    const last = this.#last;
    this.entries = [];
    this.#lose(last);
  }

  get #last(): EntryId {
    return this.entries.at(-1) ?? this.mark;
  }

  #lose(end: EntryId): void {
    if (this.lost === null || !isAtLeast(this.lost, end)) this.lost = { index: end.index, term: end.term };
  }

  /**
   * If nothing was unreadable but the log should end elsewhere, earlier files are missing. They were lost, or a later
   * mark replaces them.
   */
  #stand({ promised, isWhole }: Extract<LogRecord, { kind: 'durable-state' }>): void {
    this.lost = isWhole ? null : promised;
    // While a log is being repaired it ends earlier, and others rely on nothing beyond the lost end.
    if (!isWhole) return this.#endAt(promised);
    const { index, term } = this.#last;
    if (this.#after === null && (promised.index !== index || promised.term !== term))
      this.#after = { entries: [], end: null };
    this.#endAt(promised);
    this.#healAt(promised);
  }

  #vote(hardState: HardState): string | null {
    if (hardState.term < this.hardState.term) return `term ${hardState.term} follows term ${this.hardState.term}`;
    this.hardState = hardState;
    this.isVoteKnown = true;
    return null;
  }

  #append(entry: Entry): string | null {
    const held = this.#after?.entries ?? this.entries;
    const last = held.at(-1);
    if (last !== undefined && entry.index !== last.index + 1) return `entry ${entry.index} follows entry ${last.index}`;
    if (this.#after === null && entry.index <= this.mark.index)
      return `entry ${entry.index} follows the mark ${this.mark.index}`;
    held.push(entry);
    this.#endAt(entry);
    this.#join();
    return null;
  }

  #truncate(from: LogIndex): string | null {
    if (this.#after === null && from <= this.mark.index)
      return `entries from ${from} are dropped, but the log begins after ${this.mark.index}`;
    this.entries = kept(this.entries, (entry) => entry.index < from);
    if (this.#after === null) return null;
    this.#after.entries = kept(this.#after.entries, (entry) => entry.index < from);
    const index = (from - 1) as LogIndex;
    // If this is the mark, no entry is left and the term is known. Otherwise the term is unknown, but at most the
    // node's own.
    this.#endAt({ index, term: index === this.mark.index ? this.mark.term : this.hardState.term });
    return null;
  }

  #compact(mark: SnapshotMark): void {
    // Each segment begins with the mark of its time, so an older mark may be read again.
    if (mark.index < this.mark.index) return;
    // Everything up to the mark is committed. Entries that contradict it were truncated in the gap, or end before it.
    if (this.#after !== null && this.#termAt(mark.index) !== mark.term) this.entries = [];
    this.mark = mark;
    this.entries = kept(this.entries, (entry) => entry.index > mark.index);
    this.#join();
  }

  /** Joins both parts if the entries after the gap directly follow the mark, so that none is missing in between. */
  #join(): void {
    const first = this.#after?.entries[0];
    if (this.#after === null || first === undefined || first.index > this.mark.index + 1) return;
    this.entries = this.#after.entries.filter((entry) => entry.index > this.mark.index);
    this.#after = null;
  }

  /** If the log holds the entry at which it should end, it holds all earlier ones, and none follows. */
  #healAt(end: EntryId): void {
    if (this.#after === null || this.#after.entries.length > 0 || this.#termAt(end.index) !== end.term) return;
    this.entries = kept(this.entries, (entry) => entry.index <= end.index);
    this.#after = null;
  }

  #endAt({ index, term }: EntryId): void {
    if (this.#after !== null) this.#after.end = { index, term };
  }

  #termAt(index: LogIndex): Term | null {
    if (index === this.mark.index) return this.mark.term;
    return this.entries[index - this.mark.index - 1]?.term ?? null;
  }
}

/** Usually nothing has to be removed during replay. Checking the first and the last entry is enough to know that. */
function kept(entries: Entry[], needed: (entry: Entry) => boolean): Entry[] {
  const first = entries[0];
  const last = entries.at(-1);
  return first === undefined || last === undefined || (needed(first) && needed(last))
    ? entries
    : entries.filter(needed);
}
