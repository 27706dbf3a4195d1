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

  /** Removes and returns the oldest item of the client whose turn it is. */
  take(): Item | undefined {
    for (const [client, line] of this.#lines) {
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
