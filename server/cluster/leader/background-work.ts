import { randomUUID } from 'node:crypto';
import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { delay } from '#consensus/collections/timer-clock.ts';
import type { CacheKey, CacheValue, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Clock } from '../clock.ts';
import type { RaftStatusWatch } from '../raft-status.ts';
import type { EntryHead } from './log-clock.ts';

/** The pause before a node tries its own work again. */
export const retryMs = 500;

/** Work that reads and sends commands as a client would: jobs, and the tasks of modules. */
export interface LeaderTask {
  /** For the log. */
  readonly name: string;
  /** The pause before the first run of a new leader, and that after a run that failed. */
  readonly firstMs: number;
  readonly retryMs: number;
  /** Resolves to the pause before the next run. `signal` is aborted when the node no longer leads. */
  run(signal: AbortSignal): Promise<number>;
}

/** What the tasks of modules can do. The methods reject if the database or the cluster does not answer in time. */
export interface LeaderTools {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly declarations: Declarations;
  /** The result includes every entry that this node has applied. */
  query(query: StoreQuery): Promise<StoreResult | undefined>;
  /** It bypasses the cache, which should keep what clients ask for. */
  read(keys: readonly CacheKey[]): Promise<readonly CacheValue[]>;
  /** Commits an operation of the module. */
  commit(name: string, input: PropertyChanges): Promise<void>;
}

/** Lets a task sleep until it has work. */
export interface KeyWatch {
  /** Resolves when an entry that this node applies after the call may have changed the key, or when the signal aborts. */
  untilChanged(key: CacheKey, signal: AbortSignal): Promise<unknown>;
}

/** Work that makes log entries without a command: schema changes, steps of large deletions, the expiry of idempotency keys. */
export interface OwnEntries {
  /** Data of the next entry. Null: there is nothing to do now, and it is asked again after `schedule`. Must not wait. */
  next(entry: EntryHead): Uint8Array | null;
  /** It is asked each time, also after null. */
  readonly isPolled?: true;
  /** Called when this node begins or ceases to lead. */
  onLeadership?(): void;
}

interface BackgroundWorkOptions {
  readonly clock: Pick<Clock, 'after' | 'monotonicMs'>;
  readonly log: Pick<Log, 'debug' | 'error'>;
  readonly raftStatus: Pick<RaftStatusWatch, 'onChange'>;
  /** Called when `nextEntry` may have something to append. */
  readonly onDue?: () => void;
}

/** Everything that the leader does by itself. The work starts with its term, is tried again after a failure, and stops with the term. */
export class BackgroundWork {
  readonly #options: BackgroundWorkOptions;
  readonly #tasks: LeaderTask[] = [];
  /** In the order of their priority. */
  readonly #entries: OwnEntries[] = [];
  /** Those of them that may have something to append. */
  readonly #due = new Set<OwnEntries>();
  /** Aborted when this node stops leading. Null if this node does not lead. */
  #leading: AbortController | null = null;
  #cancelLater: () => void = () => undefined;
  readonly #pauses = new LogPauses();

  constructor(options: BackgroundWorkOptions) {
    this.#options = options;
    options.raftStatus.onChange((now, before) => {
      if (now.role === before.role && now.term === before.term) return;
      this.stop();
      for (const entries of this.#entries) entries.onLeadership?.();
      if (now.role !== 'leader') return;
      this.#leading = new AbortController();
      for (const task of this.#tasks) void this.#run(task, this.#leading.signal);
      this.schedule();
    });
  }

  stop(): void {
    this.#leading?.abort();
    this.#leading = null;
    this.#cancelLater();
  }

  /** Runs the task again and again whenever this node leads. */
  repeat(task: LeaderTask): void {
    this.#tasks.push(task);
    if (this.#leading !== null) void this.#run(task, this.#leading.signal);
  }

  async #run(task: LeaderTask, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#options;
    await delay(clock, task.firstMs, signal);
    while (!signal.aborted) {
      const pauseMs = await task.run(signal).catch((error: unknown) => {
        log.debug({ err: error, task: task.name }, 'background work of the leader is tried again later');
        return task.retryMs;
      });
      await delay(clock, pauseMs, signal);
    }
  }

  add(...entries: readonly OwnEntries[]): void {
    this.#entries.push(...entries);
  }

  /** Data of the next own entry; null if there is none now. The leader's queue calls this between its batches. */
  nextEntry(head: EntryHead): Uint8Array | null {
    for (const entries of this.#entries) {
      if (!this.#due.has(entries)) continue;
      // Before the call, during which `schedule` may ask for the next one.
      if (entries.isPolled !== true) this.#due.delete(entries);
      const data = this.#dataOf(entries, head);
      if (data === null) continue;
      this.#due.add(entries);
      return data;
    }
    return null;
  }

  #dataOf(entries: OwnEntries, head: EntryHead): Uint8Array | null {
    const { clock, log } = this.#options;
    try {
      return entries.next(head);
    } catch (error) {
      if (this.#pauses.isDue(String(error), clock.monotonicMs()))
        log.error(
          { errorId: randomUUID(), err: error },
          'background work of the leader has failed, and is tried again',
        );
      this.scheduleLater();
      return null;
    }
  }

  /** Asks for own entries again. */
  schedule(): void {
    for (const entries of this.#entries) this.#due.add(entries);
    this.#options.onDue?.();
  }

  scheduleLater(): void {
    this.#cancelLater();
    this.#cancelLater = this.#options.clock.after(retryMs, () => this.schedule());
  }

  /**
   * Sets `isLoading` until the data that an own entry lacks has arrived, and then asks for own entries again. A failure keeps it set for a pause:
   * without the database the work has to wait, and a later leader can continue it.
   */
  load(waiting: { isLoading: boolean }, loading: Promise<void>): void {
    waiting.isLoading = true;
    void loading
      .catch(() => this.pause())
      .then(() => {
        waiting.isLoading = false;
        this.schedule();
      });
  }

  /** Resolves after `retryMs`, or as soon as this node does not lead. */
  async pause(): Promise<void> {
    if (this.#leading !== null) await delay(this.#options.clock, retryMs, this.#leading.signal);
  }
}
