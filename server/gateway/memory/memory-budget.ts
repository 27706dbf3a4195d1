/** Counts the memory of the work in flight: requests, and their answers until the clients have taken them. */
import { ClientTally } from '#consensus/collections/fair-queue.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { MemoryBudgetStats } from '#server/observability/metrics.ts';

/** How long work waits for memory. */
export const memoryWaitMsMax = 10_000;
/** This share of the budget is kept free of large and lasting work, so that ordinary requests are always answered. */
const reserveShare = 1 / 4;
/** A body or an answer up to this size is ordinary. */
const ordinaryBytesMax = 128 * 1024;
/** Only a client whose other requests hold less than this share of the budget gets the overdraft. */
const besideOverdraftShare = 1 / 8;

export const noMemory = new GraphError(
  'OVERLOADED',
  'the requests and unread answers of this client have used up its share of memory: ask for less at once, and try again',
);

export const unanswered = new GraphError(
  'OUTCOME_UNKNOWN',
  'the request may have taken effect, but this client has no memory left for its answer: ask for less at once',
);

/** What a request holds memory for, and up to which size each may use the reserve. */
const bytesInReserveMax = {
  /** The objects that every request needs, and its parsed JSON. */
  request: Infinity,
  body: ordinaryBytesMax,
  /** From the first look-up until the client has taken it. */
  answer: ordinaryBytesMax,
  /** The same for a mutation. It has taken effect, so it cannot begin again later. */
  payload: Infinity,
  /** What a stream keeps between two answers. */
  kept: 0,
};

export type MemoryUse = keyof typeof bytesInReserveMax;

/** Something that many requests use at once, such as a document. The first of them pays until the last has ended. */
export interface SharedMemory {
  readonly bytes: number;
  users: number;
  payer: string;
}

/**
 * The budget of one gateway. A client may hold as much as stays free, so it gets half at most, and the next one half of
 * the rest. One request at a time may exceed that with the overdraft, so that each allowed query can be answered on a
 * small node. The total is thus bounded by the budget and the limits of one request.
 */
export class MemoryBudget {
  readonly #bytesMax: number;
  /** Without the overdraft. */
  readonly #held = new ClientTally();
  /** The part of that which belongs to requests that wait for memory. */
  readonly #queued = new ClientTally();
  #overdraft: Reservation | null = null;
  /** Each tries again to get its memory. Bounded by the budget, since a waiting request holds some of it. */
  readonly #waiting = new Set<() => void>();
  #isWaking = false;
  #waits = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** An empty reservation for one request. The caller must release it. */
  open(client: string): Reservation {
    return new Reservation(this, client);
  }

  stats(): MemoryBudgetStats {
    return { bytes: this.#held.total + (this.#overdraft?.bytes ?? 0), bytesMax: this.#bytesMax, waits: this.#waits };
  }

  /** Whether the client stays within its share with this many more bytes. */
  fits(client: string, bytes: number, usesReserve: boolean): boolean {
    const max = usesReserve ? this.#bytesMax : this.#bytesMax * (1 - reserveShare);
    return this.#held.of(client) + bytes <= max - this.#held.total - bytes;
  }

  /** Whether a reservation may grow by this many bytes. It gets the overdraft if it needs that. */
  grants(asking: Reservation, bytes: number, usesReserve: boolean): boolean {
    const { client } = asking;
    const overdraft = this.#overdraft;
    if (overdraft === asking) return true;
    if (this.fits(client, bytes, usesReserve)) return usesReserve || overdraft?.client !== client;
    const beside = this.#held.of(client) - this.#queued.of(client) - asking.bytes + asking.queuedBytes;
    if (overdraft !== null || beside > this.#bytesMax * besideOverdraftShare) return false;
    this.count(client, -asking.bytes);
    this.#overdraft = asking;
    return true;
  }

  hasOverdraft(reservation: Reservation): boolean {
    return this.#overdraft === reservation;
  }

  /** Call it after a reservation has changed by this many bytes. */
  onResized(reservation: Reservation, change: number): void {
    const { bytes, client } = reservation;
    if (this.#overdraft !== reservation) return this.count(client, change);
    if (change > 0 || (bytes > ordinaryBytesMax && !this.fits(client, bytes, false))) return;
    this.#overdraft = null;
    this.#held.add(client, bytes);
    this.#wake();
  }

  count(client: string, change: number): void {
    this.#held.add(client, change);
    if (change < 0) this.#wake();
  }

  countQueued(client: string, change: number): void {
    this.#queued.add(client, change);
    if (change > 0) this.#wake();
  }

  /** Resolves when `isOver` returns true, or the signal aborts. `isOver` is called whenever memory has become free. */
  until(isOver: () => boolean, signal: AbortSignal): Promise<void> {
    this.#waits += 1;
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

/** The memory of one request. Once it is released, it gets no more. */
export class Reservation {
  readonly client: string;
  readonly #budget: MemoryBudget;
  readonly #uses: Record<MemoryUse, number> = { request: 0, body: 0, answer: 0, payload: 0, kept: 0 };
  #bytes = 0;
  #queuedBytes = 0;
  #shared: SharedMemory | null = null;
  #owners = 1;

  constructor(budget: MemoryBudget, client: string) {
    this.#budget = budget;
    this.client = client;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  bytesOf(use: MemoryUse): number {
    return this.#uses[use];
  }

  /** Sets the bytes of one use. Returns false, and changes nothing, if the client's share does not allow that. */
  tryResize(use: MemoryUse, bytes: number): boolean {
    if (this.#owners === 0) return false;
    const more = bytes - this.#uses[use];
    if (more > 0 && !this.#budget.grants(this, more, bytes <= bytesInReserveMax[use])) return false;
    this.resize(use, bytes);
    return true;
  }

  /** The same, but it waits for the memory until the signal aborts. */
  async waitToResize(use: MemoryUse, bytes: number, signal = AbortSignal.timeout(memoryWaitMsMax)): Promise<boolean> {
    let isGranted = false;
    this.setQueued(true);
    await this.#budget.until(() => (isGranted = this.tryResize(use, bytes)) || this.#owners === 0, signal);
    this.setQueued(false);
    return isGranted;
  }

  /** Gives memory back, or counts memory that is in use already. */
  resize(use: MemoryUse, bytes: number): void {
    const change = bytes - this.#uses[use];
    if (change === 0 || this.#owners === 0) return;
    this.#uses[use] = bytes;
    this.#bytes += change;
    this.#budget.onResized(this, change);
  }

  /** Requests that wait for memory do not keep each other from the overdraft, or all of them would wait in vain. */
  setQueued(isQueued: boolean): void {
    const bytes = isQueued ? this.#bytes : 0;
    this.#budget.countQueued(this.client, bytes - this.#queuedBytes);
    this.#queuedBytes = bytes;
  }

  /** Sets what a stream keeps between answers. It may last for days, so it gets neither the reserve nor the overdraft. */
  tryKeep(bytes: number): boolean {
    const { answer, kept } = this.#uses;
    const uncounted = this.#budget.hasOverdraft(this) ? this.#bytes : 0;
    if (bytes > kept && !this.#budget.fits(this.client, uncounted - answer + bytes - kept, false)) return false;
    this.resize('kept', bytes);
    return true;
  }

  /** Uses shared memory, in place of that which it used before. Returns false if nobody can pay for it. */
  tryShare(shared: SharedMemory): boolean {
    this.#leaveShared();
    if (this.#owners === 0) return false;
    if (shared.users === 0) {
      if (!this.#budget.fits(this.client, shared.bytes, true)) return false;
      shared.payer = this.client;
      this.#budget.count(this.client, shared.bytes);
    }
    shared.users += 1;
    this.#shared = shared;
    return true;
  }

  /** Adds an owner, who must release it too. An operation still holds its memory when its client has left. */
  retain(): this {
    if (this.#owners > 0) this.#owners += 1;
    return this;
  }

  release(): void {
    if (this.#owners === 0 || --this.#owners > 0) return;
    const bytes = this.#bytes;
    this.#bytes = 0;
    this.#budget.onResized(this, -bytes);
    this.#leaveShared();
  }

  #leaveShared(): void {
    const shared = this.#shared;
    this.#shared = null;
    if (shared !== null && --shared.users === 0) this.#budget.count(shared.payer, -shared.bytes);
  }
}
