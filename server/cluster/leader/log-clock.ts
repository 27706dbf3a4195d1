/**
 * Log time: the dates of entries, by which idempotency keys are forgotten.
 *
 * Log time never goes back, and follows the clock of the leader. A clock may be wrong, or be set, on one node or on all of them, so it does
 * not decide when a key is old. Instead, the age of a key is the time that a node has seen pass on its monotonic clock. Log time may get
 * ahead of that, for instance when all nodes were down for a night, or when a leader's clock was wrong. The difference is called unseen
 * time. Every entry records how much unseen time there was lately, and keys are kept for that much longer.
 *
 * Invariant: an entry that is dated before `forgettableBefore` was recorded at least a lifetime ago in real time, whatever the clocks have
 * said since.
 *
 * While the leader's clock is behind log time, log time runs at half speed until the clock has caught up. If it stood still, a clock that
 * was once ten years ahead would keep all keys for ten years.
 */
import type { LogIndex, TimeMs, NodeId } from '#server/graph/identifiers.ts';
import type { KeyTimes, LogPayload, UnseenTime } from '#server/graph/payload/log-payload.ts';
import type { Clock } from '../clock.ts';

/**
 * A tolerance: an entry is applied a little after it was dated, and the clocks of two leaders differ a little. If the leader's clock is
 * ahead of the time seen by no more than this, log time does not jump to it, and no time counts as unseen.
 */
const lagMsMax = 1_000;

const nothingUnseen: UnseenTime = { since: 0, ms: 0, msBefore: 0 };

export class LogClock {
  readonly #self: NodeId;
  readonly #clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
  readonly #lifetimeMs: number;
  /** The time of the last entry that has one. */
  #time: TimeMs = 0;
  #unseen = nothingUnseen;
  /** A log time, and when the monotonic clock showed it. Null: no entry with a time is known. */
  #seen: { readonly time: TimeMs; readonly atMs: number } | null = null;

  /** `lifetimeMs`: how long an idempotency key is kept at least. */
  constructor(options: {
    readonly self: NodeId;
    readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
    readonly lifetimeMs: number;
  }) {
    this.#self = options.self;
    this.#clock = options.clock;
    this.#lifetimeMs = options.lifetimeMs;
  }

  /** The date by this node's clock, for values that people read. */
  get date(): TimeMs {
    return Math.floor(this.#clock.nowMs());
  }

  /** The time that a new entry gets. */
  next(): { readonly time: TimeMs; readonly unseen: UnseenTime } {
    const { date } = this;
    const elapsedMs = this.#seen === null ? 0 : this.#clock.monotonicMs() - this.#seen.atMs;
    const fastest = (this.#seen?.time ?? 0) + elapsedMs;
    if (date > fastest + lagMsMax) return { time: date, unseen: this.#unseenWith(date, Math.ceil(date - fastest)) };
    const slowest = fastest - elapsedMs / 2;
    const time = Math.max(this.#time, Math.floor(Math.max(slowest, Math.min(date, fastest))));
    return { time, unseen: this.#unseenWith(time, 0) };
  }

  onApplied({ time, leader, keyTimes }: Pick<LogPayload, 'time' | 'leader' | 'keyTimes'>): void {
    const nowMs = this.#clock.monotonicMs();
    const fastest = this.#seen === null ? 0 : this.#seen.time + nowMs - this.#seen.atMs;
    // For stored data of 0.1.0: its entries do not carry the unseen time.
    this.#unseen =
      keyTimes?.unseen ?? this.#unseenWith(time, time > fastest + lagMsMax ? Math.ceil(time - fastest) : 0);
    this.#time = time;
    // Entries are dated a little before they are applied. So the earlier measurement is the better one, as long as log time agrees with it.
    if (this.#seen === null || time > fastest || time < fastest - lagMsMax)
      this.#seen = { time, atMs: nowMs - this.#datedAgoMs(time, leader) };
  }

  /**
   * How long ago this node dated the entry; 0 if another node did, whose clock may differ. Without this, a first entry that takes long, as just
   * after a start, would keep log time behind the clock by that much for as long as this node leads.
   */
  #datedAgoMs(time: TimeMs, leader: NodeId): number {
    const agoMs = leader === this.#self ? this.date - time : 0;
    return agoMs > 0 && agoMs <= lagMsMax ? agoMs : 0;
  }

  /** Keys in entries that are dated before this may be forgotten. */
  forgettableBefore(time: TimeMs): TimeMs {
    const { ms, msBefore } = this.#unseen;
    return time - ms - msBefore - lagMsMax - this.#lifetimeMs;
  }

  /**
   * Adds to the count of unseen time. The count starts again once a lifetime has been seen to pass since it began; the old count then
   * applies for one more lifetime.
   */
  #unseenWith(time: TimeMs, unseenMs: number): UnseenTime {
    const { since, ms, msBefore } = this.#unseen;
    if (since === 0) return unseenMs === 0 ? nothingUnseen : { since: time, ms: 0, msBefore: unseenMs };
    const seenMs = time - unseenMs - since - ms;
    if (seenMs < this.#lifetimeMs) return { since, ms: ms + unseenMs, msBefore };
    return ms + unseenMs === 0 ? nothingUnseen : { since: time, ms: 0, msBefore: ms + unseenMs };
  }
}

/** The times that belong to an entry. */
export interface EntryMoment {
  /** Log time, which decides how long idempotency keys are kept. */
  readonly time: TimeMs;
  /** The date of what the entry creates and changes, by the leader's clock. It differs from log time after a clock was wrong. */
  readonly date: TimeMs;
  readonly keyTimes: KeyTimes;
}

/** The parts of an entry that are decided before its contents. */
export interface EntryHead extends EntryMoment {
  readonly index: LogIndex;
  readonly leader: NodeId;
}
