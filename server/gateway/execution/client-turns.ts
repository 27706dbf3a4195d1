import { ClientTally, FairQueue } from '#consensus/collections/fair-queue.ts';

/** How much work runs at a time. */
type RunsMax = Readonly<Record<'all' | 'ofClient', number>>;

/** Lets clients take turns at work of which only some may run at a time. Its user bounds how much may wait. */
export class ClientTurns {
  readonly #max: RunsMax;
  readonly #waiting = new FairQueue<() => void>();
  readonly #running = new ClientTally();

  constructor(max: RunsMax) {
    this.#max = max;
  }

  /** Does the work in the client's turn. Resolves to null if the signal aborts before that. */
  run<Result>(client: string, signal: AbortSignal, work: () => Promise<Result>): Promise<Result | null> {
    return new Promise((resolve) => {
      if (signal.aborted) return resolve(null);
      const leave = (): void => {
        this.#waiting.remove(client, begin);
        resolve(null);
      };
      const begin = (): void => {
        signal.removeEventListener('abort', leave);
        resolve(this.#counted(client, work));
      };
      signal.addEventListener('abort', leave, { once: true });
      this.#waiting.add(client, begin);
      this.#beginNext();
    });
  }

  async #counted<Result>(client: string, work: () => Promise<Result>): Promise<Result> {
    this.#running.add(client, 1);
    try {
      return await work();
    } finally {
      this.#running.add(client, -1);
      this.#beginNext();
    }
  }

  #beginNext(): void {
    if (this.#running.total < this.#max.all)
      this.#waiting.take((client) => this.#running.of(client) < this.#max.ofClient)?.();
  }
}
