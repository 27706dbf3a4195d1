import { FairQueue, hasFairShareLeft } from '#consensus/collections/fair-queue.ts';
import { GraphError } from '#server/graph/errors.ts';

const waitingMax = 256;

/** Does one piece of work at a time, for its clients in turn. One client gets at most half of the places to wait. */
export class WorkQueue {
  readonly #waiting = new FairQueue<() => void>();
  #isBusy = false;

  async run<Result>(client: string, work: () => Promise<Result>): Promise<Result> {
    if (!hasFairShareLeft({ max: waitingMax, used: this.#waiting.size, own: this.#waiting.sizeOf(client) }))
      throw new GraphError('OVERLOADED', 'too many pictures are waiting already');
    if (this.#isBusy) await new Promise<void>((begin) => this.#waiting.add(client, begin));
    this.#isBusy = true;
    try {
      return await work();
    } finally {
      const beginNext = this.#waiting.take();
      this.#isBusy = beginNext !== undefined;
      beginNext?.();
    }
  }
}
