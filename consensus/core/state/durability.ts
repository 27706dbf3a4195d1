import { impossible } from '../assert.ts';
import type { LogIndex, SnapshotMark, EntryId, HardState, Persist } from '../types.ts';
import { beforeFirst, plus, lesser, greater } from './log-index.ts';
import type { Log } from './raft-log.ts';

interface Submitted {
  readonly sequence: number;
  /** Once this write is durable, the current log is durable up to this index. */
  lastIndex: LogIndex;
  readonly hasHardState: boolean;
  /** Total size of the entries in this write. */
  readonly bytes: number;
}

/**
 * Tracks which part of the log in memory is known to be on disk while several writes are under way.
 *
 * An acknowledgement names a write, not an index. After a truncation, the same index may hold a different entry (the
 * append-ABA problem). A truncation therefore also lowers the index that earlier writes prove when they are
 * acknowledged.
 */
export class Durability {
  // Invariant: every entry of the current log up to this index is on disk exactly as it is in memory.
  #durableIndex: LogIndex;
  #sequence = 0;
  #acknowledged = 0;
  #submitted: Submitted[] = [];
  #hardStatesUnderWay = 0;
  // Invariant: the sum of `bytes` over the writes that are submitted and not yet acknowledged.
  #bytesUnderWay = 0;

  constructor(durableIndex: LogIndex) {
    this.#durableIndex = durableIndex;
  }

  get durableIndex(): LogIndex {
    return this.#durableIndex;
  }

  get isHardStateSettled(): boolean {
    return this.#hardStatesUnderWay === 0;
  }

  /** Size of the entries that were given to the disk and are not yet acknowledged. */
  get bytesUnderWay(): number {
    return this.#bytesUnderWay;
  }

  /** True if no write is under way. */
  get isIdle(): boolean {
    return this.#submitted.length === 0;
  }

  get acknowledgedSequence(): number {
    return this.#acknowledged;
  }

  /** Returns the sequence number of a write. When it is acknowledged, the disk holds the log up to `lastIndex`. */
  submit(write: Omit<Submitted, 'sequence'>): number {
    this.#sequence++;
    this.#bytesUnderWay += write.bytes;
    if (write.hasHardState) this.#hardStatesUnderWay++;
    this.#submitted.push({ sequence: this.#sequence, ...write });
    return this.#sequence;
  }

  acknowledge(sequence: number): void {
    if (sequence > this.#sequence) impossible(`write ${sequence} acknowledged, ${this.#sequence} was the last`);
    if (sequence <= this.#acknowledged) return;
    this.#acknowledged = sequence;
    let done = 0;
    for (const write of this.#submitted) {
      if (write.sequence > sequence) break;
      this.#durableIndex = greater(this.#durableIndex, write.lastIndex);
      if (write.hasHardState) this.#hardStatesUnderWay--;
      this.#bytesUnderWay -= write.bytes;
      done++;
    }
    this.#submitted.splice(0, done);
  }

  truncateFrom(index: LogIndex): void {
    const kept = plus(index, -1);
    this.#durableIndex = lesser(this.#durableIndex, kept);
    for (const write of this.#submitted) write.lastIndex = lesser(write.lastIndex, kept);
  }

  /** The whole log was replaced. None of the new log is durable until the write that contains the replacement is. */
  reset(): void {
    this.truncateFrom(plus(beforeFirst, 1));
  }
}

/** Collects all changes since the last write, to be put into one `Persist`. */
export class PendingWrite {
  readonly #log: Log;
  readonly #durability: Durability;
  // Invariant: log entries from this index on are not in any `Persist` yet.
  #unsubmittedFrom: LogIndex;
  #hasHardState = false;
  #reset: SnapshotMark | null = null;
  #truncateFrom: LogIndex | null = null;
  #compactTo: SnapshotMark | null = null;
  #hasRepair = false;

  constructor(log: Log, durability: Durability) {
    this.#log = log;
    this.#durability = durability;
    this.#unsubmittedFrom = plus(log.lastIndex, 1);
  }

  /** Index of the last entry that was handed to the disk. */
  get submittedIndex(): LogIndex {
    return plus(this.#unsubmittedFrom, -1);
  }

  /** Whether term and vote are durable: no change to them is waiting or being written. */
  get isHardStateDurable(): boolean {
    return !this.#hasHardState && this.#durability.isHardStateSettled;
  }

  hardStateChanged(): void {
    this.#hasHardState = true;
  }

  /** The log was truncated: the entry at `index` and all later ones are gone. */
  truncated(index: LogIndex): void {
    this.#durability.truncateFrom(index);
    if (index < this.#unsubmittedFrom) {
      this.#truncateFrom = lesser(this.#truncateFrom ?? index, index);
      this.#unsubmittedFrom = index;
    }
  }

  /** The log was replaced by a snapshot mark. */
  replaced(mark: SnapshotMark): void {
    this.#durability.reset();
    this.#reset = mark;
    this.#truncateFrom = null;
    this.#compactTo = null;
    this.#unsubmittedFrom = plus(mark.index, 1);
  }

  compacted(mark: SnapshotMark): void {
    this.#compactTo = mark;
  }

  /** `lost` changed: the log was found to lack entries, or it has them again. */
  repairChanged(): void {
    this.#hasRepair = true;
  }

  /** Returns null if there is nothing to write. */
  take({ term, votedFor, lost }: HardState & { readonly lost: EntryId | null }): Persist | null {
    const lastIndex = this.#log.lastIndex;
    const hasEntries = this.#unsubmittedFrom <= lastIndex;
    const hasLogChange =
      this.#reset !== null || this.#truncateFrom !== null || this.#compactTo !== null || this.#hasRepair;
    if (!this.#hasHardState && !hasEntries && !hasLogChange) return null;
    const entries = hasEntries ? this.#log.between(this.#unsubmittedFrom, lastIndex) : [];
    const bytes = this.#log.bytesBetween(this.#unsubmittedFrom, lastIndex);
    const persist: Persist = {
      sequence: this.#durability.submit({ lastIndex, hasHardState: this.#hasHardState, bytes }),
      hardState: this.#hasHardState ? { term, votedFor } : null,
      reset: this.#reset,
      truncateFrom: this.#truncateFrom,
      entries,
      compactTo: this.#compactTo,
      ...(this.#hasRepair ? { lost } : {}),
    };
    this.#hasRepair = false;
    this.#hasHardState = false;
    this.#reset = null;
    this.#truncateFrom = null;
    this.#compactTo = null;
    this.#unsubmittedFrom = plus(lastIndex, 1);
    return persist;
  }
}
