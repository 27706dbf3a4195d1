/** How bulk work finds out how much fits into one commit. Only a refusal shows what the triggers of an app cost. */

/** After so many commits in a row, a size that has shrunk is doubled. Trying that too often would hold up the leader. */
const commitsBeforeGrowth = 32;

interface Refusal {
  readonly code?: string | undefined;
  readonly reason?: string | undefined;
  /** The position of the operation that is to blame. */
  readonly operation?: number | undefined;
}

/** Whether a smaller commit may succeed: this one has changed or read too much, or its functions were too slow. */
export function isTooHeavy({ code, operation, reason }: Refusal): boolean {
  if (code === 'FUNCTION_FAILED') return reason === 'TIMEOUT';
  return (code === 'TOO_LARGE' || code === 'LIMIT_EXCEEDED') && operation === undefined && reason === undefined;
}

/** The number of items to try after so many were too heavy. */
export function smallerLength(length: number): number {
  return Math.ceil(length / 4);
}

export class CommitSize {
  /** How many items the next commit may have. */
  length = Infinity;
  #commits = 0;

  /** Sends the items in order. `send` resolves to false if a part of several was too heavy, and has had no effect. */
  async inParts<Item>(items: readonly Item[], send: (part: readonly Item[]) => Promise<boolean>): Promise<void> {
    for (let done = 0; done < items.length;) {
      const part = items.slice(done, done + this.length);
      if (await send(part)) {
        done += part.length;
        this.onCommitted();
      } else this.onTooHeavy(part.length);
    }
  }

  onCommitted(): void {
    if (++this.#commits % commitsBeforeGrowth === 0) this.length *= 2;
  }

  onTooHeavy(length: number): void {
    this.length = Math.min(this.length, smallerLength(length));
    this.#commits = 0;
  }
}
