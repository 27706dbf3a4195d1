import { randomUUID } from 'node:crypto';
import { threadId } from 'node:worker_threads';
import type { ReadSession } from '#server/cluster/node-service.ts';
import type { Dependency } from '#server/graph/dependencies.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { ReadDependencies } from './reader.ts';

/** The dependencies that a value was read from. It stays true until an entry after `trueSince` touches one of them. */
export interface TrackedRead {
  /** When the value changes without a commit, by the wall clock. Undefined: never. */
  readonly outdatedAtMs?: number | undefined;
  /** What the value depends on. Null if it may change without an entry touching them, or if there are too many. */
  readonly dependencies: readonly Dependency[] | null;
  readonly trueSince: LogIndex;
}

/**
 * Names one run of a live query. The operations of its functions must be executed in its thread, because each thread
 * has its own indexes in memory, whose dependencies mean nothing to another one.
 */
export interface LiveRun {
  readonly id: string;
  readonly threadId: number;
}

/** Those of the runs that are under way in this thread. */
const open = new Map<string, CallReads>();

/**
 * What the async functions have read during one run of a live query.
 *
 * Their reads may be at different log indexes, and all are watched from the earliest one. Say a function reads A at 10,
 * commit 11 changes A, and it reads B at 12. Watching A and B from 10 then runs the query again at once.
 */
export class CallReads {
  readonly run: LiveRun = { id: randomUUID(), threadId };
  /** Whether something that the functions have read was changed before the answer was complete. */
  isOutdated = false;
  readonly #dependencies = new ReadDependencies();
  #trueSince: LogIndex | undefined;
  #outdatedAtMs: number | undefined;

  /** The reads of a run. Undefined if it has ended. */
  static of(run: LiveRun | undefined): CallReads | undefined {
    return run && open.get(run.id);
  }

  constructor() {
    open.set(this.run.id, this);
  }

  close(): void {
    open.delete(this.run.id);
  }

  readonly note = ({ dependencies, outdatedAtMs, trueSince }: TrackedRead): void => {
    if (outdatedAtMs !== undefined) this.outdateAt(outdatedAtMs);
    // An operation without look-ups may have no log index.
    if (dependencies?.length === 0) return;
    if (this.#dependencies.all !== null) this.#dependencies.addAll(dependencies);
    if (trueSince < (this.#trueSince ?? Infinity)) this.#trueSince = trueSince;
  };

  outdateAt(timeMs: number): void {
    this.#outdatedAtMs = Math.min(timeMs, this.#outdatedAtMs ?? timeMs);
  }

  /** Adds what the query itself has read in this session, and returns all reads as one. */
  completeWith(own: TrackedRead, session: ReadSession | null): TrackedRead {
    const { dependencies, trueSince } = this.#all(own);
    this.isOutdated =
      dependencies === null ? trueSince < own.trueSince : session?.isTouched(dependencies, trueSince) === true;
    this.note(own);
    return this.#all(own);
  }

  #all(own: TrackedRead): TrackedRead {
    const { all } = this.#dependencies;
    return {
      dependencies: all && [...all],
      outdatedAtMs: this.#outdatedAtMs,
      trueSince: this.#trueSince ?? own.trueSince,
    };
  }
}
