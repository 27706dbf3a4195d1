import { type RaftNode } from '#consensus/driver/raft-node.ts';
import { assert } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { type Clock } from '../clock.ts';

/**
 * How long the next round waits for the answer to the last one. An answer usually takes a millisecond or two; one that is late or missing
 * must not delay other reads.
 */
const overdueMs = 20;

interface ReadIndexRoundsOptions {
  readonly raft: Pick<RaftNode, 'readIndex'>;
  readonly clock: Clock;
  /** The timeout of one read index. */
  readonly timeoutMs: number;
}

/**
 * Read indexes that many reads share. One is requested at a time, and the reads that come in the meantime share the next one. So under load
 * a node asks the leader once per round trip, not once for each tick of the event loop that has reads.
 */
export class ReadIndexRounds {
  readonly #options: ReadIndexRoundsOptions;
  #next: PromiseWithResolvers<LogIndex> | null = null;
  /** A request is unanswered, and was sent no longer than `overdueMs` ago. */
  #isUnderWay = false;

  constructor(options: ReadIndexRoundsOptions) {
    this.#options = options;
  }

  /** An index that includes everything acknowledged before this call. Rejects with ReadIndexFailed. */
  next(): Promise<LogIndex> {
    if (this.#next === null) {
      this.#next = Promise.withResolvers();
      if (!this.#isUnderWay) this.#startSoon();
    }
    return this.#next.promise;
  }

  /** Reads of one tick ask together. */
  #startSoon(): void {
    this.#isUnderWay = true;
    this.#options.clock.soon(() => {
      const round = this.#next;
      assert(round !== null, 'a round needs a waiting read');
      this.#next = null;
      this.#ask(round);
    });
  }

  #ask(round: PromiseWithResolvers<LogIndex>): void {
    const { raft, clock, timeoutMs } = this.#options;
    let isAwaited = true;
    const goOn = (): void => {
      if (!isAwaited) return;
      isAwaited = false;
      this.#goOn();
    };
    const cancel = clock.after(overdueMs, goOn);
    const settled = (): void => {
      cancel();
      goOn();
    };
    raft.readIndex({ timeoutMs }).then(round.resolve, round.reject).then(settled, settled);
  }

  #goOn(): void {
    this.#isUnderWay = false;
    if (this.#next !== null) this.#startSoon();
  }
}
