import { LRUCache } from 'lru-cache';
import { FairQueue, hasFairShareLeft } from '#server/scheduling/fair-queue.ts';
import { bound } from '#server/graph/bound.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { JobStore } from './job-store.ts';

export interface DueJob {
  readonly id: string;
  /** The client whose mutation has asked for it. If this node has not seen that mutation, the function counts as one. */
  readonly client: string;
}

/** How many jobs run at the same time. One client gets half of them. */
const runningMax = 32;
/** How many due jobs are kept in memory. The others are found by a later pass. */
const waitingMax = bound(200_000, { small: 8 });
const clientsMax = 200_000;
const pageLength = bound(500, { small: 2 });
/** The pause between two passes while jobs wait. It grows with their number, so that reading them takes little of the leader. */
const passPause = { minMs: 1_000, msPerJob: 1 };

/**
 * Chooses the jobs that begin next. Clients take turns, so a job does not wait for the thousands that another client
 * has asked for. To find it behind those, the leader passes through all due jobs, and then follows the end of that
 * list. It passes again now and then, since a job can also get a time in the past.
 */
export class DueJobs {
  readonly #store: Pick<JobStore, 'duePage'>;
  readonly #clients = new LRUCache<string, string>({ maxSize: clientsMax, sizeCalculation: () => 1 });
  readonly #waiting = new FairQueue<DueJob>();
  readonly #running = new Set<DueJob>();
  /** The ids of the waiting and the running jobs. */
  readonly #known = new Set<string>();
  #cursor: string | null = null;
  #nextPassMs = 0;
  #hasMore = false;

  constructor(store: Pick<JobStore, 'duePage'>) {
    this.#store = store;
  }

  onAsked({ id, client }: DueJob): void {
    this.#clients.set(id, client);
  }

  /** Reads the next page of due jobs. Resolves to the milliseconds after which it should be called again. */
  async read(atLeast: LogIndex): Promise<number> {
    const nowMs = performance.now();
    if (!this.#hasMore && (this.#waiting.size === 0 || nowMs >= this.#nextPassMs)) {
      this.#cursor = null;
      this.#nextPassMs = nowMs + passPause.minMs;
    }
    const { due, next } = await this.#store.duePage({
      nowMs: Date.now(),
      first: pageLength,
      after: this.#cursor,
      atLeast,
    });
    for (const { id, function: name } of due.nodes) this.#add({ id, client: this.#clients.get(id) ?? `job ${name}` });
    this.#cursor = due.pageInfo.endCursor ?? this.#cursor;
    this.#hasMore = due.pageInfo.hasNextPage;
    if (this.#hasMore) {
      this.#nextPassMs += pageLength * passPause.msPerJob;
      return 0;
    }
    const untilPassMs = this.#waiting.size > 0 ? this.#nextPassMs - nowMs : Infinity;
    return Math.max(0, Math.min(untilPassMs, ...next.nodes.map(({ at }) => Date.parse(at) - Date.now())));
  }

  /** Returns a job that may begin now, and counts it as running. It may have been changed since it was read. */
  take(): DueJob | undefined {
    const running = [...this.#running];
    if (running.length >= runningMax) return undefined;
    const job = this.#waiting.take((client) => {
      const own = running.filter((each) => each.client === client).length;
      return hasFairShareLeft({ max: runningMax, used: running.length, own });
    });
    if (job !== undefined) this.#running.add(job);
    return job;
  }

  onEnded(job: DueJob): void {
    this.#running.delete(job);
    this.#known.delete(job.id);
  }

  /** Forgets the waiting jobs, which another leader does now. */
  clear(): void {
    for (let job = this.#waiting.take(); job !== undefined; job = this.#waiting.take()) this.#known.delete(job.id);
    this.#hasMore = false;
  }

  #add(job: DueJob): void {
    const use = { max: waitingMax, used: this.#waiting.size, own: this.#waiting.sizeOf(job.client) };
    if (this.#known.has(job.id) || !hasFairShareLeft(use)) return;
    this.#known.add(job.id);
    this.#waiting.add(job.client, job);
  }
}
