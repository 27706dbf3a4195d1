import type { CacheKey, CacheValue, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { PropertyChanges } from '#server/graph/evaluation/command.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Clock } from '../clock.ts';
import type { RaftStatusWatch } from '../raft-status.ts';

/** Work that the leader does again and again, as long as it leads. */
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

interface BackgroundWorkOptions {
  readonly clock: Pick<Clock, 'after'>;
  readonly log: Pick<Log, 'debug'>;
  readonly raftStatus: Pick<RaftStatusWatch, 'onChange'>;
}

/** Runs tasks while this node leads, and repeats a run that failed. */
export class BackgroundWork {
  readonly #options: BackgroundWorkOptions;
  #leading = new AbortController();

  constructor(tasks: readonly LeaderTask[], options: BackgroundWorkOptions) {
    this.#options = options;
    options.raftStatus.onChange((now, before) => {
      if (now.role === before.role) return;
      this.stop();
      if (now.role !== 'leader') return;
      this.#leading = new AbortController();
      for (const task of tasks) this.#runIn(task.firstMs, task, this.#leading.signal);
    });
  }

  stop(): void {
    this.#leading.abort();
  }

  #runIn(ms: number, task: LeaderTask, signal: AbortSignal): void {
    if (signal.aborted) return;
    const cancel = this.#options.clock.after(ms, () => {
      signal.removeEventListener('abort', cancel);
      task.run(signal).then(
        (pauseMs) => this.#runIn(pauseMs, task, signal),
        (error: unknown) => {
          this.#options.log.debug(
            { err: error, task: task.name },
            'background work of the leader is tried again later',
          );
          this.#runIn(task.retryMs, task, signal);
        },
      );
    });
    signal.addEventListener('abort', cancel);
  }
}
