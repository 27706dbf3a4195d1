import { hasFairShareLeft } from '#consensus/collections/fair-queue.ts';
import { GraphError } from '#server/graph/errors.ts';

/** Bounds the uploads or downloads that run at once. The fewer slots are free, the fewer one client may hold. */
export class TransferSlots {
  readonly #max: Readonly<Record<'all' | 'ofClient', number>>;
  readonly #held = new Map<string, number>();
  #used = 0;

  constructor(max: Readonly<Record<'all' | 'ofClient', number>>) {
    this.#max = max;
  }

  /** Rejects with OVERLOADED if the client gets no slot. */
  async hold<Result>(client: string, transfer: () => Promise<Result>): Promise<Result> {
    const own = this.#held.get(client) ?? 0;
    if (own >= this.#max.ofClient || !hasFairShareLeft({ max: this.#max.all, used: this.#used, own }))
      throw new GraphError('OVERLOADED', 'too many files are being sent at once');
    this.#count(client, 1);
    try {
      return await transfer();
    } finally {
      this.#count(client, -1);
    }
  }

  #count(client: string, change: 1 | -1): void {
    const own = (this.#held.get(client) ?? 0) + change;
    if (own === 0) this.#held.delete(client);
    else this.#held.set(client, own);
    this.#used += change;
  }
}
