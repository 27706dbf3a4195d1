import type { Entry, HardState, EntryId, Persist, SnapshotMark, LogIndex, Term } from '../core/types.ts';

/** The contents of a log on disk when it was opened. */
export interface RecoveredLog {
  readonly hardState: HardState;
  readonly mark: SnapshotMark;
  readonly entries: readonly Entry[];
  /** Size of the torn tail that was removed. It was written but never acknowledged. */
  readonly tornBytes: number;
  /**
   * Entries up to this one were lost, at this start or an earlier one, and are not yet restored. Absent: nothing is
   * missing.
   */
  readonly lost?: EntryId;
  /** The parts of the log that could not be read at this start. The files are kept. Absent: everything was readable. */
  readonly damages?: readonly LogDamage[];
}

/**
 * The log on disk, as the driver uses it. `persist` calls `done` in the order of the calls, once this write and all
 * earlier ones are durable. A failed write or sync is never retried, because the page cache may contain data that is
 * not on disk: `onFailure` of the constructor must end the process. On a full disk, writes wait instead (`onFull`).
 */
export interface LogStorage {
  persist(write: Persist, done: () => void): void;
  /** Waits for writes under way, then releases the files. */
  close(done: () => void): void;
}

/** A part of the log on disk that was once durable and cannot be read. */
export interface LogDamage {
  readonly file: string;
  /** Offset in the file, in bytes, where the damage begins. */
  readonly offset: number;
  /** Offset in the file, in bytes, where the damage ends, or up to which the log is known to have been durable. */
  readonly durableTo: number;
  readonly reason: string;
}

/**
 * The log on disk has lost the node's own term and vote, which were once durable and which no other node can provide.
 * Such a log is never repaired by truncating it: a node that forgot a vote could vote again (Protocol-Aware Recovery,
 * FAST '18).
 */
export class LogDamaged extends Error {
  readonly code = 'LOG_DAMAGED';

  constructor(damage: LogDamage) {
    const { file, offset, durableTo, reason } = damage;
    super(`the log is damaged in ${file} at bytes ${offset} to ${durableTo}, which were durable: ${reason}`);
    this.name = 'LogDamaged';
  }
}

/** The segment was written by a newer version of this program. */
export class LogFormatUnknown extends Error {
  readonly code = 'LOG_FORMAT_UNKNOWN';

  constructor(options: { readonly file: string; readonly found: number; readonly known: number }) {
    super(
      `${options.file} has log format ${options.found}; this version reads up to ${options.known}: start the newer version`,
    );
    this.name = 'LogFormatUnknown';
  }
}

/**
 * The log of a node that writes nothing to disk. The core already holds the entries in memory, and this log is never
 * opened again, so `persist` only confirms the write. Do not use it for a node with peers: after a restart the node
 * would have forgotten its votes.
 */
export class MemoryLog implements LogStorage {
  /** An empty log, as at the first start of a node. */
  readonly recovered: RecoveredLog = {
    hardState: { term: 0 as Term, votedFor: null },
    mark: {
      index: 0 as LogIndex,
      term: 0 as Term,
      configuration: { voters: [], learners: [] },
    },
    entries: [],
    tornBytes: 0,
  };

  persist(_write: Persist, done: () => void): void {
    setImmediate(done);
  }

  close(done: () => void): void {
    setImmediate(done);
  }
}
