import type { LogIndex, TimeMs, NodeId } from '#server/graph/identifiers.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type { CommandRecord, KeyedEntry, KeyTimes, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type { Clock } from '../clock.ts';
import { FutureKeys, clockSkewMsMax, uuidV7TimeMs, checkUnknownKey, futureTimestamp } from './idempotency-key.ts';
import { LogClock, type EntryMoment } from './log-clock.ts';
import { RecentKeys } from './recent-keys.ts';

/** Log time and the leader's clock differ by more only after a clock was wrong. */
const dateDifferenceMsMax = 1_000;

/** Checks idempotency keys by what this node remembers of the log. It knows their outcomes as far back as the tail reaches. */
export class KeyMemory {
  readonly #cache: GraphCache;
  readonly #keyMs: number;
  readonly recent: RecentKeys;
  readonly #futureKeys: FutureKeys;
  readonly #clock: LogClock;
  /** From the last expiry in the log: keys recorded before this time are forgotten, although the tail may still hold them. */
  #expiredBefore: TimeMs = 0;
  /** The latest timestamp of keys that may be forgotten. Null: no entry with this timestamp was seen here. */
  #forgottenUntil: TimeMs | null;

  constructor(options: {
    readonly self: NodeId;
    readonly cache: GraphCache;
    readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>;
    readonly idempotencyKeyMs: number;
    readonly recentKeysMax: number;
  }) {
    this.#cache = options.cache;
    this.#keyMs = options.idempotencyKeyMs;
    this.#clock = new LogClock({ self: options.self, clock: options.clock, lifetimeMs: options.idempotencyKeyMs });
    // A node that sees every entry from the first one also sees every expiry.
    const seesAll = options.cache.appliedIndex === 0;
    this.#forgottenUntil = seesAll ? 0 : null;
    this.recent = new RecentKeys(options.recentKeysMax, { seesAll });
    this.#futureKeys = new FutureKeys({ seesAll });
  }

  get expiredBefore(): TimeMs {
    return this.#expiredBefore;
  }

  /** The times for the next entry. If the entry contains keys from the future, `Batch` raises `keyTimes.futureUntil`. */
  get now(): EntryMoment {
    const { time, unseen } = this.#clock.next();
    const { date } = this.#clock;
    const forgottenUntil = this.#forgottenUntil ?? Math.min(time, date) - this.#keyMs + clockSkewMsMax;
    return {
      time,
      date: Math.abs(date - time) > dateDifferenceMsMax ? date : time,
      keyTimes: { forgottenUntil, futureUntil: this.#futureKeys.latest, unseen },
    };
  }

  onApplied({ payload }: Pick<KeyedEntry, 'payload'>): void {
    if (payload === null) return;
    this.#clock.onApplied(payload);
    if (payload.kind === 'expiry') this.#onExpiry(payload.before);
    else this.#onKeys(payload.records, payload.time);
    if (payload.keyTimes === undefined) return;
    this.#forgottenUntil = payload.keyTimes.forgottenUntil;
    this.#futureKeys.reach(payload.keyTimes.futureUntil);
  }

  /** The log has jumped: the next entries do not follow those that were applied. */
  onRestart(): void {
    this.recent.clear();
    this.#futureKeys.clear();
  }

  /**
   * The record of the key in memory. Null if there is none; an entry older than the tail may still hold the key. `after`: the entries up to
   * this one are known not to have it.
   */
  recorded(key: string, after = 0 as LogIndex): RecordedMutation | null {
    const { tail } = this.#cache;
    if (after === tail.lastIndex || !this.#mayBeInTail(key)) return null;
    const recorded = tail.outcome(key, after) ?? null;
    return recorded === null || this.isForgotten(recorded) ? null : recorded;
  }

  /** Nearly every key is new, and the filters of the recent keys find that out faster than the tail. */
  #mayBeInTail(key: string): boolean {
    const { isWhole, oldestTime } = this.recent;
    const tailTime = this.#cache.tail.oldestTime;
    const isCovered = isWhole || (oldestTime !== null && tailTime !== null && oldestTime < tailTime);
    return !isCovered || this.recent.mayHold(key);
  }

  isForgotten(recorded: RecordedMutation): boolean {
    return recorded.time < this.#expiredBefore;
  }

  /**
   * Whether a key without a record may have had one that is forgotten. Only the timestamp of a UUIDv7 can tell; for other keys the answer is
   * false.
   */
  mayBeForgotten(key: string): boolean {
    const madeAt = uuidV7TimeMs(key);
    if (madeAt === null || this.#forgottenUntil === 0) return false;
    const { date, keyTimes, time } = this.now;
    if (madeAt <= keyTimes.forgottenUntil) return true;
    // A key from the future may be forgotten although its timestamp is later.
    return madeAt <= keyTimes.futureUntil && madeAt <= Math.min(date, time) - this.#keyMs;
  }

  check(key: string): ReturnType<typeof checkUnknownKey> {
    return checkUnknownKey(key, {
      horizon: this.#cache.tail.horizon,
      oldestTime: this.#cache.tail.oldestTime,
      recentKeys: this.recent,
      futureKeys: this.#futureKeys,
      now: this.#clock.next().time,
    });
  }

  /** Keys recorded before this time can be forgotten if the last entry with keys is dated `lastTime`. */
  forgettableBefore(lastTime: TimeMs): TimeMs {
    return this.#clock.forgettableBefore(lastTime);
  }

  /** The `keyTimes` of an expiry entry that forgets the keys before `before`. */
  keyTimesWithout(before: TimeMs, { date, keyTimes }: EntryMoment): KeyTimes {
    // After a clock was wrong, log time says nothing about timestamps. But every key that is forgotten was made at least a lifetime ago.
    const forgottenUntil = Math.min(before + clockSkewMsMax, date - this.#keyMs);
    return { ...keyTimes, forgottenUntil: Math.max(keyTimes.forgottenUntil, forgottenUntil) };
  }

  #onExpiry(before: TimeMs): void {
    this.#expiredBefore = Math.max(this.#expiredBefore, before);
    // For stored data of 0.1.0: an entry without `keyTimes` has only log time, which may have been days ahead. The date limits it, so that
    // keys made from now on still count as new.
    this.#forgottenUntil = Math.max(this.#forgottenUntil ?? 0, Math.min(before + clockSkewMsMax, this.#clock.date));
  }

  #onKeys(records: readonly Pick<CommandRecord, 'key'>[], time: TimeMs): void {
    for (const { key } of records) {
      this.recent.add(key, time);
      const madeAt = futureTimestamp(key, time);
      if (madeAt !== null) this.#futureKeys.add(key, madeAt);
    }
  }
}
