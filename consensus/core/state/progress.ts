import type { LogIndex, NodeId, PeerProgress } from '../types.ts';
import { greater, lesser, plus, beforeFirst } from './log-index.ts';
import { InFlight } from './in-flight.ts';

interface ProgressOptions {
  readonly id: NodeId;
  readonly nextIndex: LogIndex;
  readonly nowTick: number;
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
}

/**
 * The progress of one peer, as its leader knows it, and the way in which the leader sends to it.
 *
 * - probe: it is not known where the logs agree. The leader sends one message, then waits for an answer.
 * - replicate: the logs agree up to `matchIndex`. Messages follow each other without waiting, within the window.
 * - snapshot: the entry that the peer needs next is compacted away. The snapshot mark was sent, and nothing else is
 *   sent until the peer answers.
 */
export class Progress {
  readonly id: NodeId;
  state: PeerProgress['state'] = 'probe';
  // Invariant: in this term the peer has acknowledged that its disk holds the leader's log up to here. Only `forget`
  // lowers it.
  matchIndex: LogIndex = beforeFirst;
  // Invariant: matchIndex < nextIndex.
  nextIndex: LogIndex;
  /** In probe and snapshot: a message was sent, and no other follows before the peer answers it or a heartbeat. */
  isWaiting = false;
  /** Appends were already under way at the last heartbeat response, and none was answered since, so they may be lost. */
  isStalled = false;
  /** The greatest commit index sent with an append in state `replicate`. */
  commitSent: LogIndex = beforeFirst;
  /** The newest read number that the peer has confirmed in a heartbeat response. */
  readConfirmed = 0;
  lastContactTick: number;
  /**
   * Index of the configuration that removed this peer, or null. The peer still receives entries up to there, so that it
   * learns of its removal.
   */
  leftAtIndex: LogIndex | null = null;
  readonly inFlight: InFlight;

  constructor(options: ProgressOptions) {
    this.id = options.id;
    this.nextIndex = options.nextIndex;
    this.lastContactTick = options.nowTick;
    this.inFlight = new InFlight({ messagesMax: options.inflightMessagesMax, bytesMax: options.inflightBytesMax });
  }

  /**
   * The peer's disk holds everything up to `index`. The first acknowledgement must cover at least the entry that the
   * leader asked about. A lower one is a late message from before the peer lost its log, or from before it was removed
   * and added again.
   */
  acknowledge(index: LogIndex): void {
    if (this.matchIndex === beforeFirst && index < this.nextIndex - 1) return;
    if (index > this.matchIndex) {
      this.matchIndex = index;
      this.nextIndex = greater(this.nextIndex, plus(index, 1));
      this.inFlight.releaseUpTo(index);
      this.isStalled = false;
    }
    if (this.state !== 'replicate') this.#enter('replicate', plus(this.matchIndex, 1));
  }

  /**
   * The peer refused an append that follows `refusedIndex`. `mayAgreeAt` is where the leader looks next, according to
   * the peer's hint and its own log. Returns false if the refusal belongs to an outdated message.
   */
  refuse(refusedIndex: LogIndex, mayAgreeAt: LogIndex): boolean {
    if (this.state === 'snapshot' || refusedIndex <= this.matchIndex) return false;
    const isAsked =
      refusedIndex === this.nextIndex - 1 || (this.state === 'replicate' && this.inFlight.follows(refusedIndex));
    if (!isAsked) return false;
    const next = greater(plus(this.matchIndex, 1), lesser(refusedIndex, plus(mayAgreeAt, 1)));
    this.#enter('probe', next);
    return true;
  }

  /** The peer lost entries that it had acknowledged, so the leader searches again for the last common entry. */
  forget(mayAgreeAt: LogIndex): void {
    this.matchIndex = beforeFirst;
    this.#enter('probe', plus(mayAgreeAt, 1));
  }

  /** The link closed, and messages under way are lost. Sending starts again when the peer answers. */
  disconnect(): void {
    if (this.state === 'replicate') this.#enter('probe', plus(this.matchIndex, 1));
    this.isWaiting = true;
  }

  /** Whether the peer holds the configuration that removed it, and was sent a commit index that covers it. */
  get knowsItLeft(): boolean {
    return this.leftAtIndex !== null && this.matchIndex >= this.leftAtIndex && this.commitSent >= this.leftAtIndex;
  }

  needSnapshot(): void {
    this.#enter('snapshot', this.nextIndex);
  }

  /** Records that entries from `nextIndex` to `lastIndex`, possibly none, were sent. */
  sent(lastIndex: LogIndex, bytes: number): void {
    if (this.state !== 'replicate') {
      this.isWaiting = true;
      return;
    }
    this.inFlight.add({ previousIndex: plus(this.nextIndex, -1), lastIndex, bytes });
    this.nextIndex = plus(lastIndex, 1);
  }

  #enter(state: PeerProgress['state'], nextIndex: LogIndex): void {
    this.state = state;
    this.nextIndex = nextIndex;
    this.isWaiting = false;
    this.isStalled = false;
    this.commitSent = beforeFirst;
    this.inFlight.clear();
  }
}
