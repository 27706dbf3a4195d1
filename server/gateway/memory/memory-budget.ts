/** Counts the memory of the work in flight: requests, streams, and answers until the clients have taken them. */
import { ClientTally } from '#server/scheduling/fair-queue.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { MemoryBudgetStats } from '#server/observability/metrics.ts';
import { Holders, type Holder } from './holders.ts';
import { nodeIsFull, noMemory } from './memory-errors.ts';
import { ordinaryBytesMax, Reservation, type Level } from './reservation.ts';

/** Up to which share of the budget each kind of work gets memory. So ordinary requests are always answered. */
const shareAt: Readonly<Record<Level, number>> = { large: 3 / 4, connection: 7 / 8, ordinary: 1 };
/** The share for the values that live queries watch. A query can poll without them, so they must leave room for others. */
const watchedShare = 1 / 6;
/** Only a client whose other requests hold less than this share of the budget gets the overdraft. */
const besideOverdraftShare = 1 / 8;
/** A refused client is told that it asks too much only if it has this share of what is held. */
const blamedShare = 1 / 8;

/** What the operator should learn. */
export interface Shortages {
  /** A client that holds little was refused. */
  onFull(): void;
  /** `bytes`: what the client held. */
  onEvicted(victim: { readonly address: string; readonly bytes: number }): void;
}

/**
 * The budget of one gateway. A client may hold as much as stays free, so it gets half at most, and the next one half of
 * the rest. If that is too little for a client, it takes memory from a much larger one (`holders.ts`).
 *
 * One request at a time may exceed its share with the overdraft, so that each allowed query can be answered on a small
 * node. The total is thus bounded by the budget and the limits of one request.
 */
export class MemoryBudget {
  readonly holders = new Holders();
  #bytesMax: number;
  readonly #shortages: Shortages | undefined;
  readonly #watched = new ClientTally();
  #overdraft: Reservation | null = null;
  /** Each tries again to get its memory. Bounded by the budget, since a waiting request holds some of it. */
  readonly #waiting = new Set<() => void>();
  #isWaking = false;
  readonly #totals = { waits: 0, evictions: 0, refusalsWhenFull: 0 };

  constructor(bytesMax: number, shortages?: Shortages) {
    this.#bytesMax = bytesMax;
    this.#shortages = shortages;
  }

  raise(bytesMax: number): void {
    this.#bytesMax = Math.max(this.#bytesMax, bytesMax);
  }

  /** An empty reservation for one request. The caller must release it. `address`: the key of the client's IP address. */
  open(client: string, address = client): Reservation {
    return new Reservation(this, this.holders.enter(client), address);
  }

  stats(): MemoryBudgetStats {
    const bytes = this.holders.totalBytes + (this.#overdraft?.bytes ?? 0);
    return { bytes, bytesMax: this.#bytesMax, ...this.#totals };
  }

  /** Whether a reservation may grow by this many bytes. It gets the overdraft if it needs that. */
  grants(asking: Reservation, bytes: number, level: Level): boolean {
    const { holder } = asking;
    const overdraft = this.#overdraft;
    if (overdraft === asking) return true;
    if (level !== 'ordinary' && overdraft?.holder === holder) return false;
    if (this.#fits(holder, bytes, level)) return true;
    const beside = holder.bytes - holder.queuedBytes - asking.bytes + asking.queuedBytes;
    if (overdraft !== null || beside > this.#bytesMax * besideOverdraftShare)
      return this.makesRoom(asking, bytes, level);
    this.#count(holder, -asking.bytes);
    this.#overdraft = asking;
    return true;
  }

  /** Whether the client stays within its share with this many more bytes. Larger holders lose memory until it does. */
  makesRoom(asking: Reservation, bytes: number, level: Level): boolean {
    while (!this.#fits(asking.holder, bytes, level)) {
      // A request that waits has tried that already, and asks again whenever memory has become free.
      const victim =
        asking.queuedBytes > 0 ? null : this.holders.victimFor(asking, { bytes, bytesMax: this.#bytesMax });
      if (victim === null) return false;
      this.#totals.evictions += 1;
      this.#shortages?.onEvicted({ address: victim.address, bytes: victim.holder.bytes });
      victim.evict();
    }
    return true;
  }

  #fits(holder: Holder, bytes: number, level: Level): boolean {
    return holder.bytes + bytes <= this.#bytesMax * shareAt[level] - this.holders.totalBytes - bytes;
  }

  mayWatch({ client }: Holder, amount: number): boolean {
    return this.#watched.allows(client, { amount, max: this.#bytesMax * watchedShare });
  }

  countWatched({ client }: Holder, change: number): void {
    this.#watched.add(client, change);
  }

  /** Why a client has got no memory. Call it once for each refusal. */
  refusalFor(holder: Holder): GraphError {
    if (this.#overdraft?.holder === holder || holder.bytes > this.holders.totalBytes * blamedShare) return noMemory;
    this.#totals.refusalsWhenFull += 1;
    this.#shortages?.onFull();
    return nodeIsFull;
  }

  hasOverdraft(reservation: Reservation): boolean {
    return this.#overdraft === reservation;
  }

  /** Call it after a reservation has changed by this many bytes. */
  onResized(reservation: Reservation, change: number): void {
    const { bytes, holder } = reservation;
    if (this.#overdraft !== reservation) return this.#count(holder, change);
    if (change > 0 || (bytes > ordinaryBytesMax && !this.#fits(holder, bytes, 'large'))) return;
    this.#overdraft = null;
    this.holders.count(holder, bytes);
    this.#wake();
  }

  #count(holder: Holder, change: number): void {
    this.holders.count(holder, change);
    if (change < 0) this.#wake();
  }

  countQueued(holder: Holder, change: number): void {
    holder.queuedBytes += change;
    if (change > 0) this.#wake();
  }

  /** Resolves when `isOver` returns true, or the signal aborts. `isOver` is called whenever memory has become free. */
  until(isOver: () => boolean, signal: AbortSignal): Promise<void> {
    this.#totals.waits += 1;
    return new Promise((resolve) => {
      const check = (): void => {
        if (!signal.aborted && !isOver()) return;
        this.#waiting.delete(check);
        signal.removeEventListener('abort', check);
        resolve();
      };
      this.#waiting.add(check);
      signal.addEventListener('abort', check);
      check();
    });
  }

  #wake(): void {
    if (this.#isWaking || this.#waiting.size === 0) return;
    this.#isWaking = true;
    setImmediate(() => {
      this.#isWaking = false;
      for (const check of this.#waiting) check();
    });
  }
}
