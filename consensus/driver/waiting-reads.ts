import type { LogIndex, ReadReady } from '../core/types.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { ReadIndexFailed } from './raft-node.ts';

interface WaitingRead {
  readonly resolve: (index: LogIndex) => void;
  readonly reject: (error: ReadIndexFailed) => void;
  readonly deadlineTick: number;
  askAgainTick: number;
  /** All request numbers used for this read. Each request was made after the call, so an answer to any of them is valid. */
  readonly requests: number[];
}

/** Further reads are rejected at once. */
export const waitingReadsMax = 10_000;
/** A request may be lost with its link or its leader, so it is repeated after this many ticks until the deadline. */
const askAgainTicks = 8;

/** The callers of `readIndex` that are waiting for an answer. Time is measured in ticks. */
export class WaitingReads {
  readonly #ask: (request: number) => void;
  /** By the number of their first request. */
  readonly #waiting = new BriefMap<number, WaitingRead>();
  readonly #byRequest = new BriefMap<number, WaitingRead>();
  #lastRequest = 0;

  constructor(ask: (request: number) => void) {
    this.#ask = ask;
  }

  add(options: { readonly nowTick: number; readonly timeoutTicks: number }): Promise<LogIndex> {
    const { nowTick, timeoutTicks } = options;
    if (this.#waiting.size >= waitingReadsMax)
      return Promise.reject(new ReadIndexFailed(`${waitingReadsMax} reads are already waiting`));
    return new Promise((resolve, reject) => {
      const deadlineTick = nowTick + timeoutTicks;
      const read: WaitingRead = { resolve, reject, deadlineTick, askAgainTick: nowTick + askAgainTicks, requests: [] };
      this.#waiting.set(this.#lastRequest + 1, read);
      this.#put(read);
    });
  }

  /**
   * Handles an answer from the core. An answer without an index means that leadership changed, so the next tick asks
   * again.
   */
  answer(ready: ReadReady, nowTick: number): void {
    const read = this.#byRequest.get(ready.request);
    if (read === undefined) return;
    if (ready.index === null) {
      read.askAgainTick = Math.min(read.askAgainTick, nowTick + 1);
      return;
    }
    this.#forget(read);
    read.resolve(ready.index);
  }

  tick(nowTick: number): void {
    for (const [, read] of this.#waiting) {
      if (read.deadlineTick <= nowTick) {
        this.#forget(read);
        read.reject(new ReadIndexFailed('no leader confirmed it in time'));
      } else if (read.askAgainTick <= nowTick) {
        read.askAgainTick = nowTick + askAgainTicks;
        this.#put(read);
      }
    }
  }

  stop(): void {
    for (const [, read] of this.#waiting) {
      this.#forget(read);
      read.reject(new ReadIndexFailed('the node is stopping'));
    }
  }

  #put(read: WaitingRead): void {
    const request = ++this.#lastRequest;
    read.requests.push(request);
    this.#byRequest.set(request, read);
    this.#ask(request);
  }

  #forget(read: WaitingRead): void {
    this.#waiting.delete(read.requests[0] ?? 0);
    for (const request of read.requests) this.#byRequest.delete(request);
  }
}
