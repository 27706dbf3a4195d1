import type { GraphError } from '#server/graph/errors.ts';
import type { Holder } from './holders.ts';
import { noMemory } from './memory-errors.ts';
import type { SharedMemory } from './shared-memory.ts';

/** How long work waits for memory. */
export const memoryWaitMsMax = 10_000;
/** A body or an answer up to this size is ordinary. */
export const ordinaryBytesMax = 128 * 1024;

/** How much of the budget a kind of work may fill. Lasting work counts as large. */
export type Level = 'large' | 'connection' | 'ordinary';

/** What a request holds memory for, and up to which size that is ordinary. */
const ordinaryUpTo = {
  /** The objects that every request needs, its headers, and its parsed JSON. */
  request: Infinity,
  body: ordinaryBytesMax,
  /** From the first look-up until the client has taken it. */
  answer: ordinaryBytesMax,
  /** That of a mutation. It has taken effect, so it cannot begin again later. */
  payload: Infinity,
  /** Its part of a document. */
  shared: Infinity,
  /** What a stream keeps between two answers. */
  kept: 0,
  /** The values that a live query watches. */
  watched: 0,
  /** An open WebSocket. */
  connection: 0,
};

export type MemoryUse = keyof typeof ordinaryUpTo;
type LastingUse = Extract<MemoryUse, 'kept' | 'watched' | 'connection'>;

/** What a reservation needs of `MemoryBudget`. */
interface Budget {
  readonly holders: { addEvictable(reservation: Reservation): void; leave(reservation: Reservation): void };
  grants(asking: Reservation, bytes: number, level: Level): boolean;
  makesRoom(asking: Reservation, bytes: number, level: Level): boolean;
  mayWatch(holder: Holder, bytes: number): boolean;
  countWatched(holder: Holder, change: number): void;
  countQueued(holder: Holder, change: number): void;
  refusalFor(holder: Holder): GraphError;
  hasOverdraft(reservation: Reservation): boolean;
  onResized(reservation: Reservation, change: number): void;
  until(isOver: () => boolean, signal: AbortSignal): Promise<void>;
}

/** The memory of one request, stream or connection. Once it is released, it gets no more. */
export class Reservation {
  readonly holder: Holder;
  /** The key of the IP address that it came from. */
  readonly address: string;
  readonly #budget: Budget;
  readonly #uses: Record<MemoryUse, number> = {
    request: 0,
    body: 0,
    answer: 0,
    payload: 0,
    shared: 0,
    kept: 0,
    watched: 0,
    connection: 0,
  };
  #bytes = 0;
  #queuedBytes = 0;
  #shared: SharedMemory | null = null;
  #owners = 1;
  #disconnect: (() => void) | null = null;
  #stream: { evict(): void } | null = null;

  constructor(budget: Budget, holder: Holder, address: string) {
    this.#budget = budget;
    this.holder = holder;
    this.address = address;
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
    if (more > 0 && !this.#budget.grants(this, more, bytes <= ordinaryUpTo[use] ? 'ordinary' : 'large')) return false;
    this.resize(use, bytes);
    return true;
  }

  /** Sets the bytes of one use, and waits for them until the signal aborts. Resolves to whether they were granted. */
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
    if (use === 'watched') this.#budget.countWatched(this.holder, change);
    this.#budget.onResized(this, change);
  }

  /** Requests that wait for memory do not keep each other from the overdraft, or all of them would wait in vain. */
  setQueued(isQueued: boolean): void {
    const bytes = isQueued ? this.#bytes : 0;
    this.#budget.countQueued(this.holder, bytes - this.#queuedBytes);
    this.#queuedBytes = bytes;
  }

  /** Sets the bytes of a use that may last for days. It never gets the overdraft, and the present answer does not count. */
  tryKeep(use: LastingUse, bytes: number): boolean {
    if (this.#owners === 0) return false;
    const [budget, more] = [this.#budget, bytes - this.#uses[use]];
    if (more > 0) {
      if (use === 'watched' && !budget.mayWatch(this.holder, more)) return false;
      const uncounted = budget.hasOverdraft(this) ? this.#bytes : 0;
      const level = use === 'connection' ? use : 'large';
      if (!budget.makesRoom(this, uncounted - this.#uses.answer + more, level)) return false;
    }
    this.resize(use, bytes);
    return true;
  }

  /** Uses shared memory, in place of that which it used before. Returns false if it is the first user, and cannot pay. */
  tryShare(shared: SharedMemory): boolean {
    this.#leaveShared();
    if (!this.tryResize('shared', shared.hasUsers ? 0 : shared.bytes)) return false;
    this.#shared = shared;
    shared.join(this);
    return true;
  }

  /** The error for a client that has got no memory. It says whether the client or the node is at its limit. */
  refusal(): GraphError {
    return this.#owners === 0 ? noMemory : this.#budget.refusalFor(this.holder);
  }

  /** Lets a full node take the memory by ending the connection. Call it when the client decides how long it is held. */
  evictBy(disconnect: () => void): void {
    if (this.#owners === 0) return;
    this.#disconnect = disconnect;
    this.#budget.holders.addEvictable(this);
  }

  /** An eviction then ends only this stream, unless its last answer has yet to be sent. */
  belongsTo(stream: { evict(): void }): void {
    if (this.#owners > 0) this.#stream = stream;
  }

  /** Work that is being executed is never ended: its memory would stay in use. */
  get mayBeEvicted(): boolean {
    return this.#owners === 1 && !this.#budget.hasOverdraft(this);
  }

  /** The memory counts as free at once, although it takes a turn of the event loop to end its use. */
  evict(): void {
    const [disconnect, stream] = [this.#disconnect, this.#uses.answer === 0 ? this.#stream : null];
    this.release();
    if (stream === null) disconnect?.();
    else stream.evict();
  }

  /** Adds an owner, who must release it too. An operation still holds its memory when its client has left. */
  retain(): this {
    if (this.#owners > 0) this.#owners += 1;
    return this;
  }

  release(): void {
    if (this.#owners === 0) return;
    if (this.#owners > 1) return void (this.#owners -= 1);
    this.#leaveShared();
    this.resize('watched', 0);
    const bytes = this.#bytes;
    [this.#owners, this.#bytes, this.#disconnect, this.#stream] = [0, 0, null, null];
    this.#budget.onResized(this, -bytes);
    this.#budget.holders.leave(this);
  }

  #leaveShared(): void {
    this.#shared?.leave(this);
    this.#shared = null;
  }
}
