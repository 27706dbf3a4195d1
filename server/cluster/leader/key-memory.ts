/**
 * How a node decides whether an idempotency key is new, so that a command takes effect once.
 *
 * The outcome of a key is kept in the database's table, for a lifetime at least (`LogClock`), and in memory for the newest entries. A
 * look at the table is always right, but takes a query. Most keys are UUIDv7 and carry the time at which they were made, their stamp. The
 * stamp saves the query: a key that was made after the oldest entry in memory cannot be in an older one.
 *
 * Stamps are made by the clocks of clients, and entries are dated by those of leaders; any of them may be wrong. So a stamp is only relied
 * on together with an invariant of the log:
 *
 * Invariant: a UUIDv7 in an entry dated t is stamped `t + clockSkewMsMax` at the latest, or it is one of the keys from the future.
 *
 * Keys from the future come from clients whose clock is fast, or from all clients if the cluster's clock is slow. Each entry carries the latest
 * of their stamps (`KeyTimes.futureUntil`), so that a restarted node knows how far the exception reaches. A node also remembers each of
 * these keys that it has seen itself. So a wrong clock costs a query, and never a second execution.
 *
 * Keys stamped up to `KeyTimes.forgottenUntil` may have been deleted. A later key that is neither in memory nor in the table is new. This
 * time moves only when keys are really deleted, so a client whose clock is hours slow is still served.
 */
import type { LogIndex, TimeMs, NodeId } from '#server/graph/identifiers.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import type {
  CommandRecord,
  KeyedEntry,
  KeyTimes,
  RecordedMutation,
  LogPayload,
  UnseenTime,
} from '#server/graph/payload/log-payload.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import type { Clock } from '../clock.ts';
import { RecentKeys } from './recent-keys.ts';

/** A UUIDv7 can be judged by its stamp, without the table, if the clocks of the client and the leader differ by at most this. */
export const clockSkewMsMax = 60_000;
/** A stamp that is further ahead is refused. Until its time came, a restarted node could judge no key by its stamp. */
export const futureMsMax = 30 * 86_400_000;

const uuidV7 = /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/i;
/** Each key is judged several times in a row. */
let last: { readonly key: string; readonly time: TimeMs | null } = { key: '', time: null };

/** The time that a UUIDv7 carries (RFC 9562, 5.7); null for any other key. */
export function uuidV7TimeMs(key: string): TimeMs | null {
  if (last.key !== key) last = { key, time: readTime(key) };
  return last.time;
}

function readTime(key: string): TimeMs | null {
  return uuidV7.test(key) ? Number.parseInt(key.slice(0, 8) + key.slice(9, 13), 16) : null;
}

/** The stamp of a key that is from the future in an entry dated `time`; null for any other key. */
export function futureStamp(key: string, time: TimeMs): TimeMs | null {
  const stamped = uuidV7TimeMs(key);
  return stamped !== null && stamped > time + clockSkewMsMax ? stamped : null;
}

/** The part of the log that this node remembers. */
interface LogMemory {
  /** Every entry after this one is in memory. */
  readonly horizon: LogIndex;
  /** The time of the oldest dated entry in memory; null: there is none. */
  readonly oldestTime: TimeMs | null;
  /** Keys without their outcomes, from a longer part of the log than the one after `horizon`. */
  readonly recentKeys: Pick<RecentKeys, 'isWhole' | 'oldestTime' | 'mayHold'>;
  readonly futureKeys: Pick<FutureKeys, 'mayHold'>;
  /** The time that a new entry would get. */
  readonly now: TimeMs;
}

/**
 * Whether a key that is not in memory may be in an older entry. A key that is in no entry is new only if `KeyMemory.mayBeForgotten` returns
 * false for it.
 */
export function checkUnknownKey(key: string, memory: LogMemory): 'new' | 'ask-table' | 'too-far-ahead' {
  const stamped = uuidV7TimeMs(key);
  if (stamped !== null && stamped > memory.now + futureMsMax) return 'too-far-ahead';
  // The whole log, from its first entry, is in memory.
  if (memory.horizon === 0) return 'new';
  const { recentKeys } = memory;
  // All keys of the log are in memory. Without this check, the table would be asked for every key while the log is younger than
  // `clockSkewMsMax`.
  if (recentKeys.isWhole) return recentKeys.mayHold(key) ? 'ask-table' : 'new';
  // A key without a stamp, or from the future, may be of any age.
  if (stamped === null || memory.futureKeys.mayHold(key, stamped)) return 'ask-table';
  const recordedAt = stamped - clockSkewMsMax;
  if (memory.oldestTime !== null && recordedAt > memory.oldestTime) return 'new';
  const isRecent = recentKeys.oldestTime !== null && recordedAt > recentKeys.oldestTime;
  return isRecent && !recentKeys.mayHold(key) ? 'new' : 'ask-table';
}

/** Log time and the leader's clock differ by more only after a clock was wrong. */
const dateDifferenceMsMax = 1_000;

/** Judges idempotency keys by what this node remembers of the log. It knows their outcomes as far back as the tail reaches. */
export class KeyMemory {
  readonly #cache: GraphCache;
  readonly #keyMs: number;
  readonly recent: RecentKeys;
  readonly #futureKeys: FutureKeys;
  readonly #clock: LogClock;
  /** From the last expiry in the log: keys recorded before this time are forgotten, although the tail may still hold them. */
  #expiredBefore: TimeMs = 0;
  /** The latest stamp of keys that may be forgotten. Null: no entry with this stamp was seen here. */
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
   * Whether a key without a record may have had one that is forgotten. Only the stamp of a UUIDv7 can tell; for other keys the answer is
   * false.
   */
  mayBeForgotten(key: string): boolean {
    const stamped = uuidV7TimeMs(key);
    if (stamped === null || this.#forgottenUntil === 0) return false;
    const { date, keyTimes, time } = this.now;
    if (stamped <= keyTimes.forgottenUntil) return true;
    // A key from the future may be forgotten although its stamp is later.
    return stamped <= keyTimes.futureUntil && stamped <= Math.min(date, time) - this.#keyMs;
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
    // After a clock was wrong, log time says nothing about stamps. But every key that is forgotten was made at least a lifetime ago.
    const forgottenUntil = Math.min(before + clockSkewMsMax, date - this.#keyMs);
    return { ...keyTimes, forgottenUntil: Math.max(keyTimes.forgottenUntil, forgottenUntil) };
  }

  #onExpiry(before: TimeMs): void {
    this.#expiredBefore = Math.max(this.#expiredBefore, before);
    // An entry without `keyTimes`, as in logs of the first release, has only log time, which may have been days ahead. The date limits it, so
    // that keys made from now on still count as new.
    this.#forgottenUntil = Math.max(this.#forgottenUntil ?? 0, Math.min(before + clockSkewMsMax, this.#clock.date));
  }

  #onKeys(records: readonly Pick<CommandRecord, 'key'>[], time: TimeMs): void {
    for (const { key } of records) {
      this.recent.add(key, time);
      const stamped = futureStamp(key, time);
      if (stamped !== null) this.#futureKeys.add(key, stamped);
    }
  }
}

/** About 100 bytes each. */
const keysMax = 10_000;

/**
 * Keys from the future: their stamp is later than the date of their entry by more than `clockSkewMsMax`. `mayHold` may be true for a key that is
 * not one of them, and is never false for one that is.
 */
class FutureKeys {
  readonly #keys = new Set<string>();
  /** `#keys` is complete for stamps after this time. */
  #unnamedUntil: TimeMs = 0;
  #latest: TimeMs = 0;
  /** True once an entry has given the latest stamp of the keys before it, and every entry since was seen. */
  #isFollowed: boolean;

  /** `seesAll`: every entry is added, from the first one of the log on. */
  constructor(options: { readonly seesAll: boolean }) {
    this.#isFollowed = options.seesAll;
  }

  /** The latest stamp of any key from the future. */
  get latest(): TimeMs {
    return this.#latest;
  }

  add(key: string, stamped: TimeMs): void {
    if (this.#keys.size === keysMax) {
      this.#keys.clear();
      this.#unnamedUntil = this.#latest;
    }
    this.#keys.add(key);
    this.#latest = Math.max(this.#latest, stamped);
  }

  /** Call after `add`, with the latest stamp that the log has seen up to this entry. */
  reach(latest: TimeMs): void {
    this.#latest = Math.max(this.#latest, latest);
    if (!this.#isFollowed) this.#unnamedUntil = this.#latest;
    this.#isFollowed = true;
  }

  mayHold(key: string, stamped: TimeMs): boolean {
    return stamped <= this.#unnamedUntil || this.#keys.has(key);
  }

  /** The log has jumped: the next entry does not follow the last one. It will say how late the keys before it are stamped. */
  clear(): void {
    this.#keys.clear();
    this.#unnamedUntil = this.#latest;
    this.#isFollowed = false;
  }
}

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
    // Entries in logs of the first release do not carry it.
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

/** Each expiry entry forgets the idempotency keys of at least this much log time. */
const strideMs = 3_600_000;

/**
 * Proposes the entries that forget old idempotency keys. While nothing new is written it proposes none: log time then stands still, and the
 * remembered keys cost nothing.
 */
export class Expiry {
  /** Time passes with every mutation. */
  readonly isPolled = true;
  readonly #self: NodeId;
  readonly #keys: KeyMemory;
  readonly #idempotencyKeyMs: number;
  /** Log time of the first mutation seen since the start. */
  #firstTime: TimeMs | null = null;
  #lastTime: TimeMs = 0;

  constructor(options: { readonly self: NodeId; readonly keys: KeyMemory; readonly idempotencyKeyMs: number }) {
    this.#self = options.self;
    this.#keys = options.keys;
    this.#idempotencyKeyMs = options.idempotencyKeyMs;
  }

  onApplied({ payload }: Pick<KeyedEntry, 'payload'>): void {
    if (payload?.kind !== 'mutations') return;
    this.#firstTime ??= payload.time;
    this.#lastTime = payload.time;
  }

  next(entry: EntryHead): Uint8Array | null {
    const before = this.#keys.forgettableBefore(this.#lastTime);
    // The table may hold keys from before the start. So a node that does not know the last expiry proposes one after a stride.
    const since = Math.max(this.#keys.expiredBefore, (this.#firstTime ?? 0) - this.#idempotencyKeyMs);
    if (this.#firstTime === null || before < since + strideMs) return null;
    const keyTimes = this.#keys.keyTimesWithout(before, entry);
    return encodePayload({ kind: 'expiry', time: entry.time, leader: this.#self, before, keyTimes }, entry.index);
  }
}
