import type { Entry, SnapshotMark } from '#consensus/core/types.ts';
import { assert } from '#server/graph/errors.ts';
import type { LogIndex, TimeMs } from '#server/graph/identifiers.ts';
import type { AppliedEntry, ScannedEntry } from '#server/graph/payload/log-payload.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { LastTouched } from '#server/cache/last-touched.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import type { Clock } from '../clock.ts';
import { AppliedProgress } from './applied-progress.ts';

/** How long one macrotask may apply entries while the node catches up. */
const macrotaskMsMax = 2;
/**
 * If at least this many entries wait, one macrotask applies several. With fewer, the node is up to date, and each entry gets its own
 * macrotask. So a mutation is answered with the state that its entry left, before the next entry changes it.
 */
const behindMin = 8;
/** How long one macrotask may note entries after a start. No client is served yet; only heartbeats must be answered in time. */
const notingMsMax = 20;

interface ApplierOptions {
  readonly cache: GraphCache;
  /** Gets the dependencies of every entry together with the cache. */
  readonly touched: Pick<LastTouched, 'touch' | 'touchAll'>;
  readonly clock: Clock;
  /**
   * Called in the macrotask of the entry, after the cache has applied it and before the operations that wait for it run. Must not throw.
   */
  readonly onApplied: OnEntry;
  /** The same for an entry that was only added to the tail. */
  readonly onNoted: OnEntry;
  /** The end of the log at the start. Up to it, entries need only be noted while nothing is cached. */
  readonly noteUpTo: LogIndex;
  /** This node was further behind than the leader's log reaches back. It has dropped its cache and continues after `mark`. */
  readonly onRestart: (mark: LogIndex) => void;
  /** An entry cannot be applied. The node must end, since its answers would be wrong without the entry. */
  readonly ended: (reason: Error) => void;
}

/** The size of one entry. */
export interface EntryBytes {
  /** Its data in the log, on disk. */
  readonly logged: number;
  /** In memory, with everything that is kept to find it. */
  readonly held: number;
}

/** `entry`: is decoded when its payload is first read. Most entries are only scanned. */
export type OnEntry = (entry: AppliedEntry, scanned: ScannedEntry, bytes: EntryBytes) => void;

/** Whether the entry holds something that parts of the node must read as a whole: a new schema, or a large deletion. */
export function isReadByParts({ payload }: ScannedEntry): boolean {
  return payload?.kind === 'mutations' && payload.records.some((record) => record.reachesBeyondCache);
}

/**
 * Applies committed entries on this node: the cache first, then the applied index, then the operations that wait for it. This never happens
 * in the macrotask that reported the commit. So a query that does not wait runs at one index from its first look-up to its last.
 */
export class Applier {
  readonly progress: AppliedProgress;
  readonly #options: ApplierOptions;
  /** Committed, not yet applied. Bounded by the log itself. */
  #pending: Entry[] = [];
  #next = 0;
  #scheduled = false;
  #stopped = false;
  /** The time of the last dated entry: no later entry may be dated before it. */
  #logTime: TimeMs = 0;

  constructor(options: ApplierOptions) {
    this.#options = options;
    this.progress = new AppliedProgress(options.clock, options.cache.appliedIndex);
  }

  onCommitted(entries: readonly Entry[]): void {
    for (const entry of entries) this.#pending.push(entry);
    this.#schedule();
  }

  onRestart(mark: SnapshotMark): void {
    // Entries up to the mark are in the snapshot; later ones have not arrived yet.
    this.#pending = [];
    this.#next = 0;
    this.#options.cache.clear(mark.index);
    this.#options.touched.touchAll(mark.index);
    this.#options.onRestart(mark.index);
    this.progress.advance(mark.index);
  }

  stop(): void {
    this.#stopped = true;
    this.#pending = [];
    this.#next = 0;
    this.progress.stop();
  }

  #schedule(): void {
    if (this.#scheduled || this.#stopped || this.#next === this.#pending.length) return;
    this.#scheduled = true;
    this.#options.clock.soon(() => {
      this.#scheduled = false;
      try {
        this.#applySome();
      } catch (error) {
        this.stop();
        this.#options.ended(error instanceof Error ? error : new Error(String(error)));
      }
      this.#schedule();
    });
  }

  #applySome(): void {
    const { clock } = this.#options;
    const next = this.#pending[this.#next];
    const isNoting = next !== undefined && this.#mayNote(next);
    const end = clock.monotonicMs() + (isNoting ? notingMsMax : macrotaskMsMax);
    do {
      const entry = this.#pending[this.#next];
      if (entry === undefined) break;
      this.#next += 1;
      this.#apply(entry);
    } while (this.#pending.length - this.#next >= behindMin && clock.monotonicMs() < end);
    if (this.#next === this.#pending.length || this.#next > 1_024) {
      this.#pending = this.#pending.slice(this.#next);
      this.#next = 0;
    }
  }

  /** Whether it is enough to note the entry: decoding a long log would delay the start. */
  #mayNote({ index }: Entry): boolean {
    const { cache, noteUpTo } = this.#options;
    return index <= noteUpTo && cache.includes(index);
  }

  #apply(entry: Entry): void {
    const { cache, onApplied, onNoted, touched } = this.#options;
    const { index, term } = entry;
    const isNoted = this.#mayNote(entry);
    const applied = new LoggedEntry({ index, term, data: entry.kind === 'command' ? entry.data : null });
    const heldBefore = cache.tail.bytes;
    const touch = (dependency: Dependency): void => touched.touch(dependency, index);
    const payload = isNoted ? cache.note(applied) : cache.apply(applied, touch);
    if (payload !== null) this.#passTime(index, payload.time);
    if (isNoted) touched.touchAll(index);
    const bytes = { logged: entry.data.length, held: cache.tail.bytes - heldBefore };
    (isNoted ? onNoted : onApplied)(applied, { index, term, payload }, bytes);
    this.progress.advance(index);
  }

  #passTime(index: LogIndex, time: TimeMs): void {
    assert(time >= this.#logTime, `entry ${index} is dated ${time}, the one before it ${this.#logTime}`);
    this.#logTime = time;
  }
}
