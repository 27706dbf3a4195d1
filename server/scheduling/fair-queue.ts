/** The rules by which clients share queues and pools, so that one who exceeds a bound pays for it alone. */

/** The waiting items of one client. Those before `next` have been taken. */
interface Line<Item> {
  readonly items: Item[];
  next: number;
}

/**
 * A queue that serves its clients in turn, and the items of each client in the order of their arrival. However many
 * items one client adds, the first item of another waits for only one of them. Its user bounds its size.
 */
export class FairQueue<Item> {
  /** In the order of their turns. Invariant: no line is empty. */
  readonly #lines = new Map<string, Line<Item>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  sizeOf(client: string): number {
    const line = this.#lines.get(client);
    return line === undefined ? 0 : line.items.length - line.next;
  }

  add(client: string, item: Item): void {
    const line = this.#lines.get(client);
    if (line === undefined) this.#lines.set(client, { items: [item], next: 0 });
    else line.items.push(item);
    this.#size += 1;
  }

  /** Removes an item, if it still waits. */
  remove(client: string, item: Item): void {
    const line = this.#lines.get(client);
    const position = line?.items.indexOf(item, line.next) ?? -1;
    if (line === undefined || position < 0) return;
    line.items.splice(position, 1);
    this.#size -= 1;
    if (line.items.length === line.next) this.#lines.delete(client);
  }

  /** Removes and returns the oldest item of the client whose turn it is. One that `mayTake` rejects keeps its place. */
  take(mayTake?: (client: string) => boolean): Item | undefined {
    for (const [client, line] of this.#lines) {
      if (mayTake?.(client) === false) continue;
      const item = line.items[line.next++];
      this.#size -= 1;
      // Removing each item at once would move all the others.
      if (2 * line.next >= line.items.length) {
        line.items.splice(0, line.next);
        line.next = 0;
      }
      this.#lines.delete(client);
      if (line.items.length > 0) this.#lines.set(client, line);
      return item;
    }
    return undefined;
  }
}

/**
 * Turns for a queue that is served in batches: it returns the waiting items, with those of the clients that were just
 * served at the end. A turn is then a whole batch, so many cheap items of one client weigh as much as a costly one of another.
 */
export function withServedLast<Item>(
  waiting: Item[],
  served: readonly Item[],
  clientOf: (item: Item) => string,
): Item[] {
  if (waiting.length < 2) return waiting;
  const clients = new Set(served.map(clientOf));
  const { first = [], last = [] } = Object.groupBy(waiting, (item) => (clients.has(clientOf(item)) ? 'last' : 'first'));
  return first.concat(last);
}

/** Counts how much of a pool each client holds. A client that holds nothing takes no memory. */
export class ClientTally {
  readonly #held = new Map<string, number>();
  #total = 0;

  get total(): number {
    return this.#total;
  }

  of(client: string): number {
    return this.#held.get(client) ?? 0;
  }

  /** A negative amount gives back. */
  add(client: string, amount: number): void {
    const held = this.of(client) + amount;
    if (held === 0) this.#held.delete(client);
    else this.#held.set(client, held);
    this.#total += amount;
  }

  /** Whether the client may take this amount of a pool of that size. The node's own work may fill all of it. */
  allows(client: string, { amount, max }: { readonly amount: number; readonly max: number }): boolean {
    const own = client === noClient ? 0 : this.of(client);
    return hasFairShareLeft({ max, used: this.#total + amount - 1, own });
  }
}

/** The name under which a node counts its own work. */
export const noClient = '';

interface PoolUse {
  /** The size of the pool. */
  readonly max: number;
  /** How much of it all clients hold. */
  readonly used: number;
  /** How much of it the asking client holds. */
  readonly own: number;
}

/**
 * Whether a client may take more of a shared pool: it must hold less than what is still free. So one client gets half of
 * the pool at most, the next one half of the rest, and a client that holds nothing is refused only by a full pool.
 */
export function hasFairShareLeft({ max, used, own }: PoolUse): boolean {
  return own < max - used;
}
