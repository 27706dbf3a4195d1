import type { LogIndex } from '../types.ts';

interface Sent {
  readonly previousIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly bytes: number;
}

/**
 * Appends that were sent to one peer and not answered yet: a window with a bound on messages and on bytes.
 *
 * The window starts at one message and doubles with each answer that acknowledges new entries (slow start). With a full
 * window from the start, each refusal after a lost or reordered message would cause the whole window to be sent again,
 * which causes the next refusals.
 */
export class InFlight {
  readonly #messagesMax: number;
  readonly #bytesMax: number;
  #messagesNow = 1;
  #sent: Sent[] = [];
  #bytes = 0;

  constructor(options: { readonly messagesMax: number; readonly bytesMax: number }) {
    this.#messagesMax = options.messagesMax;
    this.#bytesMax = options.bytesMax;
  }

  get isEmpty(): boolean {
    return this.#sent.length === 0;
  }

  /**
   * A message may be sent while at least one byte is free, so the window can be exceeded by one message. Otherwise a
   * message larger than the window could never be sent.
   */
  get isFull(): boolean {
    return this.#sent.length >= this.#messagesNow || this.#bytes >= this.#bytesMax;
  }

  /** Whether a message under way directly follows the entry at this index. */
  follows(previousIndex: LogIndex): boolean {
    return this.#sent.some((message) => message.previousIndex === previousIndex);
  }

  add(message: Sent): void {
    this.#sent.push(message);
    this.#bytes += message.bytes;
  }

  /** The peer has acknowledged everything up to `index` for the first time. */
  releaseUpTo(index: LogIndex): void {
    this.#messagesNow = Math.min(this.#messagesNow * 2, this.#messagesMax);
    let released = 0;
    for (const message of this.#sent) {
      if (message.lastIndex > index) break;
      this.#bytes -= message.bytes;
      released++;
    }
    if (released > 0) this.#sent.splice(0, released);
  }

  clear(): void {
    this.#messagesNow = 1;
    this.#sent = [];
    this.#bytes = 0;
  }
}
