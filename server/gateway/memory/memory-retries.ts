import { FairPool } from '#server/scheduling/fair-pool.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { endedWith } from '../result-stream.ts';
import { AnswerMemory } from './answer-memory.ts';
import { noMemory } from './memory-errors.ts';
import { memoryWaitMsMax, type Reservation } from './reservation.ts';

interface Attempts<Result> {
  readonly reservation: Reservation;
  /** What the first attempt has asked for in vain. */
  readonly wantedBytes: number;
  /** Aborts when the client no longer waits. */
  readonly signal: AbortSignal;
  /** Makes the answer from the beginning. Throws `noMemory`. */
  readonly attempt: (memory: AnswerMemory) => MaybePromise<Result>;
}

/**
 * Repeats the queries that have run out of memory. Each gives back all that it has built, since half-built answers would
 * wait for each other. Those of one client are repeated one at a time: together they would run out again.
 */
export class MemoryRetries {
  readonly #turns = new FairPool({ all: Infinity, ofClient: 1 });

  /** Resolves to null if the memory has not come in time. */
  async run<Result>({ reservation, wantedBytes, signal, attempt }: Attempts<Result>): Promise<Result | null> {
    const ended = endedWith(signal);
    const timer = setTimeout(() => ended.abort(), memoryWaitMsMax);
    const repeat = async (bytes: number): Promise<Result | null> => {
      if (!(await reservation.waitToResize('answer', bytes, ended.signal))) return null;
      const memory = new AnswerMemory(reservation, 'answer');
      try {
        return await attempt(memory);
      } catch (error) {
        if (error !== noMemory) throw error;
      }
      reservation.resize('answer', 0);
      return repeat(memory.wantedBytes);
    };
    reservation.setQueued(true);
    try {
      return await this.#turns.run(reservation.holder.client, () => repeat(wantedBytes), ended.signal);
    } finally {
      reservation.setQueued(false);
      clearTimeout(timer);
      ended.abort();
    }
  }
}
