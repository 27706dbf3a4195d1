import { GraphError } from '#server/graph/errors.ts';

const waitingMax = 128;

/** Does one piece of work at a time, in the order of arrival. */
export class WorkQueue {
  #last: Promise<unknown> = Promise.resolve();
  #waiting = 0;

  async run<Result>(work: () => Promise<Result>): Promise<Result> {
    if (this.#waiting >= waitingMax) throw new GraphError('OVERLOADED', `${waitingMax} pictures are waiting already`);
    this.#waiting += 1;
    const result = this.#last.then(work);
    const onEnd = (): void => void (this.#waiting -= 1);
    this.#last = result.then(onEnd, onEnd);
    return result;
  }
}
