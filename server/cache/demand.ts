/** How urgently the result of a read is needed, and for what. */
export interface Demand {
  /** Nobody waits beyond this time, in monotonic milliseconds. */
  readonly deadline: number;
  /** Whose turn at the database the read takes. Default: that of the node itself. */
  readonly client?: string | undefined;
  /** It is for preloading or for building an index, so clients go first. */
  readonly isBackground?: boolean | undefined;
  /** The values are read once, so they should not displace others in the cache. */
  readonly isScan?: boolean;
}

export const withoutDeadline: Demand = { deadline: Infinity };

/** The demand of all callers that share a read. It grows as they join. */
export class SharedDemand implements Demand {
  /** The first one pays. */
  client: string | undefined;
  deadline = -Infinity;
  isBackground = true;
  isScan = true;

  add({ client, deadline, isBackground = false, isScan = false }: Demand): this {
    this.client ??= client;
    this.deadline = Math.max(this.deadline, deadline);
    this.isBackground &&= isBackground;
    this.isScan &&= isScan;
    return this;
  }
}
