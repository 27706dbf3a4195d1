import { ClientTally, FairQueue } from '#consensus/collections/fair-queue.ts';

/** How many live queries call functions at a time. The threads of a node divide its number among them. */
const runsMax = { ofNode: 32, ofClient: 2 } as const;

/**
 * Lets the clients take turns at running their live queries with async fields. One commit may wake thousands of them,
 * which would otherwise take all the room for calls. The queue is bounded by the live queries that a node admits.
 */
export class CallTurns {
  readonly #max: number;
  readonly #waiting = new FairQueue<() => void>();
  readonly #running = new ClientTally();

  constructor(threads: number) {
    this.#max = Math.max(2 * runsMax.ofClient, Math.floor(runsMax.ofNode / threads));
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
    if (this.#running.total < this.#max)
      this.#waiting.take((client) => this.#running.of(client) < runsMax.ofClient)?.();
  }
}
