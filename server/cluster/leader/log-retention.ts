import { assert } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { EntryBytes } from '../read-view/applier.ts';
import type { InstafaceNodeOptions, NodeCore } from '../node-core.ts';
import { isMaterializedNotice, type MaterializedNotice } from '../protocol/fill-protocol.ts';

interface RetentionLimits {
  /** The most entries that may be applied and not yet in the database. At this bound or the next, new writes are refused. */
  readonly behindEntriesMax: number;
  /** The most memory that these entries may take. */
  readonly behindBytesMax: number;
  /** How much of the log is kept although the database already has it. */
  readonly retainedEntries: number;
  readonly retainedBytes: number;
}

/** A compaction writes to the log. So it waits until it drops one of these shares of what is retained. */
const compactedShare = { entries: 1 / 64, bytes: 1 / 8 };

/**
 * How much of the applied log the database lacks, and up to where the log may be dropped. Every node keeps track of it from the leader's
 * notices, so that the next leader continues from the same index.
 *
 * Invariant: compactTo <= materialized, unless the database went back; compactTo never does.
 */
export class LogRetention {
  readonly #limits: RetentionLimits;
  /** Logged and held bytes of the entries `#base` + 1 … applied. */
  #logged: number[] = [];
  #held: number[] = [];
  #base: LogIndex;
  #applied: LogIndex;
  #materialized: LogIndex;
  #compactTo: LogIndex;
  /** The last applied entry that has a time; null: none since the start. */
  #dated: LogIndex | null = null;
  /** Held bytes of the entries materialized + 1 … applied. */
  #behindBytes = 0;
  /** Logged bytes of the entries `#compactTo` + 1 … materialized. */
  #retainedBytes = 0;
  /** What the log still holds up to `#compactTo`. */
  #droppable = { entries: 0, bytes: 0 };

  /**
   * `start`: the index before the log's first entry. The database holds everything up to it, since the log is only dropped up to the
   * materialized index.
   */
  constructor(limits: RetentionLimits, start: LogIndex) {
    this.#limits = limits;
    this.#base = start;
    this.#applied = start;
    this.#materialized = start;
    this.#compactTo = start;
  }

  get materialized(): LogIndex {
    return this.#materialized;
  }

  get compactTo(): LogIndex {
    return this.#compactTo;
  }

  get behindEntries(): number {
    return Math.max(0, this.#applied - this.#materialized);
  }

  /** Whether new writes must wait for the database. */
  get isFull(): boolean {
    return this.fullness >= 1;
  }

  /** How far the database is behind, as a share of the nearer bound. */
  get fullness(): number {
    const { behindEntriesMax, behindBytesMax } = this.#limits;
    return Math.max(this.behindEntries / behindEntriesMax, this.#behindBytes / behindBytesMax);
  }

  onApplied(index: LogIndex, { logged, held }: EntryBytes): void {
    assert(index === this.#applied + 1, `entry ${index} was applied after ${this.#applied}`);
    this.#logged.push(logged);
    this.#held.push(held);
    this.#applied = index;
    if (index > this.#materialized) this.#behindBytes += held;
    else this.#retainedBytes += logged;
  }

  /** The entry has a time. All entries have one, except leader starts and configurations. */
  onDated(index: LogIndex): void {
    this.#dated = index;
  }

  onRestart(mark: LogIndex): void {
    this.#dated = null;
    this.#logged = [];
    this.#held = [];
    this.#base = mark;
    this.#applied = mark;
    this.#compactTo = mark;
    this.#materialized = Math.max(this.#materialized, mark) as LogIndex;
    this.#behindBytes = 0;
    this.#retainedBytes = 0;
    this.#droppable = { entries: 0, bytes: 0 };
  }

  /**
   * The index comes from the database itself on the leader, and from the leader's notice elsewhere. A smaller index than before means that
   * the database went back.
   */
  onMaterialized(index: LogIndex): void {
    if (index === this.#materialized) return;
    const [low, high] = index < this.#materialized ? [index, this.#materialized] : [this.#materialized, index];
    const sign = index > this.#materialized ? 1 : -1;
    for (let position = Math.max(low, this.#base); position < Math.min(high, this.#applied); position++) {
      this.#behindBytes -= sign * (this.#held[position - this.#base] ?? 0);
      this.#retainedBytes += sign * (this.#logged[position - this.#base] ?? 0);
    }
    this.#materialized = index;
  }

  /**
   * The leader decides up to where the log may be dropped: further, as long as more is retained than configured. The last entry with a time
   * always stays. A restarted node knows the time of the log only from that entry; without it, the node would have only its own clock to
   * date the next entry.
   */
  moveCompactTo(): LogIndex {
    const { retainedEntries, retainedBytes } = this.#limits;
    const end = Math.min(this.#materialized, this.#applied);
    const last = Math.min(end, (this.#dated ?? 0) - 1);
    let to: number = this.#compactTo;
    let bytes = this.#retainedBytes;
    while (to < last && (end - to > retainedEntries || bytes > retainedBytes)) {
      bytes -= this.#loggedBytes(to + 1);
      to += 1;
    }
    this.onCompact(to as LogIndex);
    return this.#compactTo;
  }

  /** Entries up to `to` may be dropped. This never moves back, and never beyond the applied index. Returns whether it moved. */
  onCompact(to: LogIndex): boolean {
    const target = Math.min(to, this.#applied) as LogIndex;
    if (target <= this.#compactTo) return false;
    for (let i: number = this.#compactTo; i < target; i++) {
      const bytes = this.#loggedBytes(i + 1);
      if (i < this.#materialized) this.#retainedBytes -= bytes;
      this.#droppable.entries += 1;
      this.#droppable.bytes += bytes;
    }
    this.#compactTo = target;
    this.#dropSizes();
    return true;
  }

  /** Whether the caller should now compact the log up to `compactTo`. */
  takeCompaction(): boolean {
    const { retainedEntries, retainedBytes } = this.#limits;
    const { entries, bytes } = this.#droppable;
    const isDue = entries > retainedEntries * compactedShare.entries || bytes > retainedBytes * compactedShare.bytes;
    if (isDue) this.#droppable = { entries: 0, bytes: 0 };
    return isDue;
  }

  #loggedBytes(index: number): number {
    return this.#logged[index - this.#base - 1] ?? 0;
  }

  /** Copies the arrays only when at least half of their items can be dropped. */
  #dropSizes(): void {
    const dropped = Math.min(this.#compactTo, this.#materialized) - this.#base;
    if (dropped < 1_024 || dropped * 2 < this.#logged.length) return;
    this.#logged = this.#logged.slice(dropped);
    this.#held = this.#held.slice(dropped);
    this.#base = (this.#base + dropped) as LogIndex;
  }
}

interface MaterializedNoticesOptions extends Pick<
  NodeCore,
  'self' | 'links' | 'clock' | 'raftStatus' | 'cache' | 'members'
> {
  readonly archive?: InstafaceNodeOptions['archive'];
  readonly retention: LogRetention;
  readonly raft: Pick<RaftNode, 'compact'>;
  /**
   * The reads that the database is working on will be true at this index or later. The tail must reach back to it, to bring their results
   * forward.
   */
  readonly reads: { readonly readFrom: number };
  readonly trimTail: (keepAfter: LogIndex) => void;
}

/** The leader sends progress at most this often, and repeats the last notice every `repeatMs` for nodes that missed it. */
const noticeMs = 100;
const repeatMs = 2_000;

/**
 * Notices of how far the database is. The leader sends them; every node then drops the part of its log and tail that is no longer needed.
 */
export class MaterializedNotices {
  readonly #options: MaterializedNoticesOptions;
  #cancel: (() => void) | null = null;
  #due = 0;
  #stopped = false;

  constructor(options: MaterializedNoticesOptions) {
    this.#options = options;
  }

  /** At the leader: the database is at `index` now. */
  onMaterialized(index: LogIndex): void {
    const { retention } = this.#options;
    retention.onMaterialized(index);
    retention.moveCompactTo();
    this.#drop();
    this.#schedule(noticeMs);
  }

  onApplied(): void {
    this.#trimTail();
  }

  onMessage(from: NodeId, payload: unknown): void {
    const { retention, raftStatus } = this.#options;
    // Only the current leader knows. A deposed one may be wrong about what is kept.
    if (!isMaterializedNotice(payload) || raftStatus.now.leader !== from || raftStatus.now.term !== payload.term)
      return;
    retention.onMaterialized(payload.materialized);
    retention.onCompact(payload.compactTo);
    this.#drop();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  #drop(): void {
    if (this.#options.retention.takeCompaction()) this.#compact(this.#options.retention.compactTo);
    this.#trimTail();
  }

  /** The archive gets the entries first. Otherwise a crash would lose them for it. The database may go back meanwhile. */
  #compact(to: LogIndex): void {
    const { archive, raft, retention } = this.#options;
    if (!archive || archive.range.to >= to) return raft.compact(to);
    void archive.untilWritten().then(() => raft.compact(Math.min(to, retention.materialized) as LogIndex));
  }

  #trimTail(): void {
    const { reads, retention, trimTail } = this.#options;
    trimTail(Math.min(retention.materialized, reads.readFrom) as LogIndex);
  }

  #schedule(delayMs: number): void {
    const { clock, raftStatus } = this.#options;
    const due = clock.monotonicMs() + delayMs;
    if (this.#stopped || (this.#cancel !== null && this.#due <= due)) return;
    this.#cancel?.();
    this.#due = due;
    this.#cancel = clock.after(delayMs, () => {
      this.#cancel = null;
      if (raftStatus.now.role !== 'leader') return;
      this.#tell();
      this.#schedule(repeatMs);
    });
  }

  #tell(): void {
    const { links, members, retention, self, raftStatus } = this.#options;
    const notice: MaterializedNotice = {
      kind: 'materialized',
      term: raftStatus.now.term,
      materialized: retention.materialized,
      compactTo: retention.compactTo,
    };
    for (const member of members()) if (member !== self) links.send(member, 'fill', notice);
  }
}
