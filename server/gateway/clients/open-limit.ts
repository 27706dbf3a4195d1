import { openSlots, slotOf, type ClientCounts } from './client-counts.ts';

interface OpenLimitOptions {
  readonly max: number;
  readonly counts: ClientCounts;
  readonly kind: 'connections' | 'subscriptions';
  /** The row of this gateway. */
  readonly row: number;
}

/** Limits how many things each client keeps open, such as connections, so that no client can use up those of all. */
export class OpenLimit {
  readonly #options: OpenLimitOptions;

  constructor(options: OpenLimitOptions) {
    this.#options = options;
    // A gateway that was started again has closed what the one before it had counted.
    options.counts[options.kind][options.row]?.fill(0);
  }

  /** Returns false if the client already holds its maximum. Nothing is counted then. */
  take(client: string): boolean {
    const { counts, kind, max } = this.#options;
    const slot = slotOf(client, counts, { length: openSlots });
    const held = counts[kind].reduce((sum, row) => sum + (row[slot] ?? 0), 0);
    if (held >= max) return false;
    this.#add(slot, 1);
    return true;
  }

  giveBack(client: string): void {
    this.#add(slotOf(client, this.#options.counts, { length: openSlots }), -1);
  }

  #add(slot: number, change: 1 | -1): void {
    const { counts, kind, row } = this.#options;
    const own = counts[kind][row];
    if (own !== undefined) own[slot] = Math.max(0, (own[slot] ?? 0) + change);
  }
}
