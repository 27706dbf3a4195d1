import { bound } from '#server/graph/bound.ts';
import { estimatedBytes } from './estimates.ts';
import { noMemory } from './memory-errors.ts';
import type { Reservation } from './reservation.ts';

/** An answer takes its memory in steps of at least this size. The first needs no permission. */
const stepBytes = { first: bound(8 * 1024, { small: 128 }), later: bound(32 * 1024, { small: 256 }) };
const uncountedCommandBytesMax = 128 * 1024;

/** The memory of one answer while it is built: its data, the work of its look-ups, and the values that it has loaded. */
export class AnswerMemory {
  readonly #reservation: Reservation;
  readonly #use: 'answer' | 'payload';
  #runBytes = 0;
  #loadedBytes = 0;
  #grantedBytes: number;
  /** What the next attempt should begin with. It is 0 while nothing was refused. */
  wantedBytes = 0;

  constructor(reservation: Reservation, use: 'answer' | 'payload') {
    this.#reservation = reservation;
    this.#use = use;
    this.#grantedBytes = Math.max(stepBytes.first, reservation.bytesOf(use));
  }

  /** What the last run has built is garbage from now on. */
  beginRun(): void {
    this.#runBytes = 0;
  }

  /** Counts memory that lasts for the present run. Throws `noMemory`. */
  add(bytes: number): void {
    if ((this.#runBytes += bytes) + this.#loadedBytes > this.#grantedBytes) this.#grow();
  }

  /** Counts memory that lasts for all runs. Throws `noMemory`. */
  addLoaded(bytes: number): void {
    this.#loadedBytes += bytes;
    try {
      this.add(0);
    } catch (error) {
      this.#loadedBytes -= bytes;
      throw error;
    }
  }

  /** Counts a command as the body that would spell it out: with `where`, a small request can make a large one. Rejects with `noMemory`. */
  reserveCommand(commandBytes: number): Promise<void> | undefined {
    const [reservation, bytes] = [this.#reservation, commandBytes * estimatedBytes.perBodyByte];
    if (bytes <= reservation.bytesOf('body') + uncountedCommandBytesMax || reservation.tryResize('body', bytes)) return;
    return reservation.waitToResize('body', bytes).then((isGranted) => {
      if (!isGranted) throw reservation.refusal();
    });
  }

  /** Keeps only the finished answer. Throws `noMemory`, but not for a mutation, whose client must learn of the commit. */
  finish(bytes: number): void {
    if (this.#use === 'payload') this.#reservation.resize(this.#use, bytes);
    else if (!this.#reservation.tryResize(this.#use, bytes)) this.#refuse(bytes);
  }

  /** Look-ups that are still under way when the answer has ended take no more memory. */
  end(): void {
    this.#grantedBytes = Infinity;
  }

  #grow(): void {
    const used = this.#runBytes + this.#loadedBytes;
    const asked = used + Math.max(stepBytes.later, used >> 3);
    if (!this.#reservation.tryResize(this.#use, asked)) this.#refuse(2 * used);
    this.#grantedBytes = asked;
  }

  #refuse(wantedBytes: number): never {
    this.wantedBytes = Math.max(this.wantedBytes, wantedBytes);
    throw noMemory;
  }
}
