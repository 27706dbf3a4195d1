import { Buffer } from 'node:buffer';
import { assert } from '../core/assert.ts';
import type { HardState, EntryId, Persist, SnapshotMark, Entry, LogIndex, Term } from '../core/types.ts';
import { isNoSpace, type Disk } from './disk.ts';
import type { LogStorage, RecoveredLog } from './log-storage.ts';
import { recoverLog, type OpenedLog } from './recovery.ts';
import { recordLength, writeRecord, newSegment, segmentName, type LogRecord } from './log-format.ts';
import { type SegmentLedger } from './segment-ledger.ts';

interface FileLogOptions {
  readonly disk: Disk;
  /**
   * Called when a write, sync or removal failed. Nothing is retried and no `done` is called after that: end the
   * process.
   */
  readonly onFailure: (error: Error) => void;
  /**
   * Called in its place when a write has found no space. Writes wait until `retry` is called, and if that finds no space
   * either, this is called again. Absent: a full disk is a failure.
   */
  readonly onFull?: ((retry: () => void) => void) | undefined;
  /** A segment that has reached this size is followed by a new one. Disk space is only freed by whole segments. */
  readonly segmentBytesMax: number;
  /** Called after each group commit, with the time that its append and sync took. */
  readonly onSynced?: ((ms: number) => void) | undefined;
}

/**
 * Opens the log in this folder, or creates an empty one. Blocks until the log is read. If durable entries cannot be
 * read, the earlier ones are kept, and `recovered.lost` is the last of those that must come from other nodes.
 * Throws `LogDamaged` if term and vote cannot be read, and `LogFormatUnknown` for a log of a newer version.
 */
export function openFileLog(options: FileLogOptions): {
  readonly recovered: RecoveredLog;
  readonly storage: LogStorage;
} {
  const opened = recoverLog(options.disk);
  return { recovered: opened.recovered, storage: new FileLog(options, opened) };
}

interface Waiting {
  readonly records: readonly LogRecord[];
  readonly done: () => void;
}

/** Approximate size of one write at most, so that a long queue does not take twice its size in memory. */
const batchBytesMax = 8 * 1024 * 1024;

/**
 * Group commit: while one write and sync is under way, further persists are collected. One write and one sync then
 * serve all of them.
 */
class FileLog implements LogStorage {
  readonly #options: FileLogOptions;
  readonly #ledger: SegmentLedger;
  // Writes that wait for the current one. The core bounds them: at most `uncommittedBytesMax` of proposed entries and
  // one append per peer are under way.
  readonly #waiting: Waiting[] = [];
  #number: number;
  #segmentBytes: number;
  /** The position of the next record in the whole log. Invariant: durable <= position. */
  #position: number;
  #durable: number;
  /** The state according to the durable records. */
  #hardState: HardState;
  #mark: SnapshotMark;
  readonly #terms: TermStarts;
  #lost: EntryId | null;
  #writing = false;
  /** A write has found no space, and waits for its next attempt. `#writing` is false meanwhile. */
  #waitsForSpace = false;
  #removing = false;
  #failed = false;
  #closing: (() => void) | null = null;
  #closed = false;

  constructor(options: FileLogOptions, opened: OpenedLog) {
    this.#options = options;
    this.#ledger = opened.ledger;
    this.#number = opened.newest.number;
    this.#segmentBytes = opened.newest.length;
    this.#position = opened.newest.position;
    this.#durable = opened.newest.position;
    this.#hardState = opened.recovered.hardState;
    this.#mark = opened.recovered.mark;
    this.#terms = new TermStarts(opened.recovered);
    this.#lost = opened.recovered.lost ?? null;
  }

  persist(write: Persist, done: () => void): void {
    assert(this.#closing === null, `persist ${write.sequence} was called after close`);
    this.#waiting.push({ records: recordsOf(write), done });
    this.#advance();
  }

  close(done: () => void): void {
    assert(this.#closing === null, 'the log was closed twice');
    this.#closing = done;
    this.#advance();
  }

  /** Starts the next operation if none is under way. */
  #advance(): void {
    if (this.#writing) return;
    // The writes that wait for space were never acknowledged, so closing may drop them.
    if (this.#failed || this.#waitsForSpace) return this.#finishClose();
    if (this.#waiting.length === 0) {
      if (this.#closing !== null && !this.#removing) this.#writeLastMark();
      return;
    }
    this.#writing = true;
    if (this.#segmentBytes >= this.#options.segmentBytesMax) this.#roll([], () => this.#writeBatch());
    else this.#writeBatch();
  }

  /**
   * Starts a new segment where the log is durable, and writes these records into it. Whatever the former segment has
   * beyond that position no longer counts.
   */
  #roll(tail: readonly LogRecord[], next: () => void): void {
    const { content, header } = newSegment({
      number: this.#number + 1,
      base: this.#durable,
      hardState: this.#hardState,
      mark: this.#mark,
      promised: this.#promised,
      lost: this.#lost,
      isBeginning: false,
      tail,
    });
    const startedMs = performance.now();
    this.#options.disk.install(segmentName(header.number), content, (error) => {
      if (error !== null) return this.#onWriteFailed(error, tail, next);
      if (tail.length > 0) this.#options.onSynced?.(performance.now() - startedMs);
      this.#ledger.begin(segmentName(header.number));
      this.#number = header.number;
      this.#segmentBytes = content.length;
      this.#position = header.synced;
      this.#durable = header.synced;
      for (const record of tail) this.#note(record);
      next();
    });
  }

  #writeBatch(): void {
    const batch = this.#takeBatch();
    const records = batch.flatMap((waiting) => waiting.records);
    this.#append(records, () => {
      this.#writing = false;
      // Start the next write before the callbacks run, so that the disk stays busy. Whatever the callbacks persist
      // joins the batch after that.
      this.#advance();
      for (const waiting of batch) waiting.done();
      this.#removeOld();
    });
  }

  #takeBatch(): readonly Waiting[] {
    let bytes = 0;
    let count = 0;
    for (const waiting of this.#waiting) {
      count += 1;
      for (const record of waiting.records) bytes += recordLength(record);
      if (bytes >= batchBytesMax) break;
    }
    return this.#waiting.splice(0, count);
  }

  /** The last entry that others may rely on, according to the durable records. */
  get #promised(): EntryId {
    return this.#lost ?? this.#terms.last;
  }

  /**
   * One write and one sync. The first record contains the state so far, which confirms that everything written before
   * it was durable.
   */
  #append(batch: readonly LogRecord[], next: () => void): void {
    const isWhole = this.#lost === null;
    const records: readonly LogRecord[] = [
      { kind: 'durable-state', hardState: this.#hardState, promised: this.#promised, isWhole },
      ...batch,
    ];
    const content = Buffer.allocUnsafe(records.reduce((sum, record) => sum + recordLength(record), 0));
    let offset = 0;
    for (const record of records) {
      const location = { position: this.#position + offset, synced: this.#durable };
      offset = writeRecord(content, offset, record, location);
    }
    assert(offset === content.length, `a batch of ${content.length} bytes was encoded as ${offset}`);
    this.#segmentBytes += offset;
    this.#position += offset;
    const position = this.#position;
    const name = segmentName(this.#number);
    const { disk, onSynced } = this.#options;
    const startedMs = performance.now();
    disk.append(name, content, (appendError) => {
      if (appendError !== null) return this.#onWriteFailed(appendError, batch, next);
      disk.sync(name, (syncError) => {
        if (syncError !== null) return this.#onWriteFailed(syncError, batch, next);
        onSynced?.(performance.now() - startedMs);
        this.#durable = position;
        for (const record of records) this.#note(record);
        next();
      });
    });
  }

  /**
   * After a failed write or sync, nothing is known about the end of the file, and another sync would prove nothing. So the
   * file is never written again: once there is space, the records go from memory into a new segment.
   */
  #onWriteFailed(error: Error, records: readonly LogRecord[], next: () => void): void {
    const { onFull } = this.#options;
    if (onFull === undefined || !isNoSpace(error)) return this.#fail(error);
    this.#writing = false;
    this.#waitsForSpace = true;
    if (this.#closing !== null) return this.#finishClose();
    onFull(() => {
      if (this.#closed || this.#failed) return;
      this.#waitsForSpace = false;
      this.#writing = true;
      this.#roll(records, next);
    });
  }

  /**
   * Called only when the record is durable. If a segment were removed because of a truncation that is not durable yet,
   * a crash would leave a hole.
   */
  #note(record: LogRecord): void {
    this.#ledger.note(record);
    if (record.kind === 'hard-state') this.#hardState = record.hardState;
    if (record.kind === 'reset' || record.kind === 'compact') this.#mark = record.mark;
    if (record.kind === 'repair') this.#lost = record.lost;
    if (record.kind === 'repaired') this.#lost = null;
    this.#terms.note(record);
  }

  /** Removes one segment at a time, the oldest first, so that a crash in between leaves no hole. */
  #removeOld(): void {
    if (this.#removing || this.#failed) return;
    const name = this.#ledger.takeRemovable(this.#mark.index);
    if (name === null) return;
    this.#removing = true;
    this.#options.disk.remove(name, (error) => {
      this.#removing = false;
      if (error !== null) return this.#fail(error);
      this.#removeOld();
      this.#advance();
    });
  }

  /**
   * Writes a record that confirms the last batch as durable. Without it, damage to that batch would look like a torn
   * tail.
   */
  #writeLastMark(): void {
    if (this.#closed) return;
    this.#writing = true;
    this.#append([], () => {
      this.#writing = false;
      this.#finishClose();
    });
  }

  #finishClose(): void {
    const done = this.#closing;
    if (done === null || this.#closed || this.#writing) return;
    this.#closed = true;
    this.#options.disk.close((error) => {
      if (error !== null && !this.#failed && !this.#waitsForSpace) this.#options.onFailure(error);
      done();
    });
  }

  #fail(error: Error): void {
    this.#writing = false;
    if (!this.#failed) {
      this.#failed = true;
      this.#waiting.length = 0;
      this.#options.onFailure(error);
    }
    this.#finishClose();
  }
}

/**
 * The records in the order in which the parts of a `Persist` are executed. If the write is cut anywhere, the rest is
 * a valid earlier state.
 */
function recordsOf(write: Persist): readonly LogRecord[] {
  const records: LogRecord[] = [];
  if (write.hardState !== null) records.push({ kind: 'hard-state', hardState: write.hardState });
  if (write.reset !== null) records.push({ kind: 'reset', mark: write.reset });
  if (write.truncateFrom !== null) records.push({ kind: 'truncate', from: write.truncateFrom });
  for (const entry of write.entries) records.push({ kind: 'entry', entry });
  if (write.compactTo !== null) records.push({ kind: 'compact', mark: write.compactTo });
  if (write.lost !== undefined)
    records.push(write.lost === null ? { kind: 'repaired' } : { kind: 'repair', lost: write.lost });
  return records;
}

/**
 * Knows the index and term of the last entry, also after a truncation, without a copy of the log. Stores one item per
 * term.
 */
class TermStarts {
  // Invariant: ascending by index and term, never empty.
  #starts: { readonly index: LogIndex; readonly term: Term }[];
  #lastIndex: LogIndex;

  constructor(log: { readonly mark: SnapshotMark; readonly entries: readonly Entry[] }) {
    const { index, term } = log.mark;
    this.#starts = [{ index, term }];
    this.#lastIndex = index;
    for (const entry of log.entries) this.#append(entry);
  }

  get last(): EntryId {
    return { index: this.#lastIndex, term: this.#lastTerm };
  }

  /** Updates the last entry with a durable record. */
  note(record: LogRecord): void {
    if (record.kind === 'entry') this.#append(record.entry);
    if (record.kind === 'truncate') this.#truncate(record.from);
    if (record.kind === 'reset') {
      this.#starts = [{ index: record.mark.index, term: record.mark.term }];
      this.#lastIndex = record.mark.index;
    }
  }

  get #lastTerm(): Term {
    return this.#starts.at(-1)?.term ?? (0 as Term);
  }

  #append({ index, term }: Entry): void {
    if (term !== this.#lastTerm) this.#starts.push({ index, term });
    this.#lastIndex = index;
  }

  #truncate(from: LogIndex): void {
    const lastIndex = (from - 1) as LogIndex;
    const [oldest] = this.#starts;
    const kept = this.#starts.filter(({ index }) => index <= lastIndex);
    this.#starts = kept.length > 0 || oldest === undefined ? kept : [{ index: lastIndex, term: oldest.term }];
    this.#lastIndex = lastIndex;
  }
}
