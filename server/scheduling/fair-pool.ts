import { ClientTally, FairQueue, hasFairShareLeft } from './fair-queue.ts';

interface PoolBounds {
  /** How many tasks run at a time. */
  readonly all: number;
  /** How many of them may belong to one client. */
  readonly ofClient?: number;
  /** How many tasks may wait, and the error for one that finds no place. Without it, the pool's user bounds them. */
  readonly waiting?: { readonly max: number; readonly refusal: () => Error };
}

/**
 * A semaphore at which clients take turns. A client is refused once it holds its fair share of the places to wait.
 * If there are no such places, that holds for the places to run.
 */
export class FairPool {
  readonly #bounds: PoolBounds;
  readonly #waiting = new FairQueue<() => void>();
  readonly #running = new ClientTally();

  constructor(bounds: PoolBounds) {
    this.#bounds = bounds;
  }

  /** Runs the task in the client's turn. Resolves to null if the signal aborts before that. */
  run<Result>(client: string, task: () => Promise<Result>): Promise<Result>;
  run<Result>(client: string, task: () => Promise<Result>, signal: AbortSignal): Promise<Result | null>;
  run<Result>(client: string, task: () => Promise<Result>, signal?: AbortSignal): Promise<Result | null> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) return resolve(null);
      const { waiting } = this.#bounds;
      if (waiting !== undefined && !this.#hasPlaceFor(client, waiting.max)) return reject(waiting.refusal());
      const leave = (): void => {
        this.#waiting.remove(client, begin);
        resolve(null);
      };
      const begin = (): void => {
        signal?.removeEventListener('abort', leave);
        resolve(this.#counted(client, task));
      };
      signal?.addEventListener('abort', leave, { once: true });
      this.#waiting.add(client, begin);
      this.#beginNext();
    });
  }

  #hasPlaceFor(client: string, max: number): boolean {
    if (max > 0) return hasFairShareLeft({ max, used: this.#waiting.size, own: this.#waiting.sizeOf(client) });
    const [used, own] = [this.#running.total, this.#running.of(client)];
    return this.#mayRunMore(client) && hasFairShareLeft({ max: this.#bounds.all, used, own });
  }

  #mayRunMore(client: string): boolean {
    return this.#running.of(client) < (this.#bounds.ofClient ?? Infinity);
  }

  async #counted<Result>(client: string, task: () => Promise<Result>): Promise<Result> {
    this.#running.add(client, 1);
    try {
      return await task();
    } finally {
      this.#running.add(client, -1);
      this.#beginNext();
    }
  }

  #beginNext(): void {
    if (this.#running.total < this.#bounds.all) this.#waiting.take((client) => this.#mayRunMore(client))?.();
  }
}
