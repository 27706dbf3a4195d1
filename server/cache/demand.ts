/** How urgently the result of a read is needed. */
export interface Demand {
  /** Nobody waits beyond this time, in monotonic milliseconds. */
  readonly deadline: number;
  /** Only preloading waits, so clients go first. */
  readonly isPreload?: boolean | undefined;
}

export const withoutDeadline: Demand = { deadline: Infinity };

/** The demand of all callers that share a read. It grows as they join. */
export class SharedDemand implements Demand {
  deadline = -Infinity;
  isPreload = true;

  add({ deadline, isPreload = false }: Demand): this {
    this.deadline = Math.max(this.deadline, deadline);
    this.isPreload &&= isPreload;
    return this;
  }
}
