/**
 * How a node decides whether an idempotency key is new, so that a command takes effect once.
 *
 * The outcome of a key is kept in the database's table, for a lifetime at least (`LogClock`), and in memory for the newest entries. A
 * look at the table is always right, but takes a query. Most keys are UUIDv7 and carry the time at which they were made, their timestamp. The
 * timestamp saves the query: a key that was made after the oldest entry in memory cannot be in an older one.
 *
 * Timestamps are made by the clocks of clients, and entries are dated by those of leaders; any of them may be wrong. So a timestamp is only relied
 * on together with an invariant of the log:
 *
 * Invariant: a UUIDv7 in an entry dated t is stamped `t + clockSkewMsMax` at the latest, or it is one of the keys from the future.
 *
 * Keys from the future come from clients whose clock is fast, or from all clients if the cluster's clock is slow. Each entry carries the latest
 * of their timestamps (`KeyTimes.futureUntil`), so that a restarted node knows how far the exception reaches. A node also remembers each of
 * these keys that it has seen itself. So a wrong clock costs a query, and never a second execution.
 *
 * Keys stamped up to `KeyTimes.forgottenUntil` may have been deleted. A later key that is neither in memory nor in the table is new. This
 * time moves only when keys are really deleted, so a client whose clock is hours slow is still served.
 */
import type { LogIndex, TimeMs } from '#server/graph/identifiers.ts';
import type { RecentKeys } from './recent-keys.ts';

/** A UUIDv7 can be checked by its timestamp, without the table, if the clocks of the client and the leader differ by at most this. */
export const clockSkewMsMax = 60_000;
/** A timestamp that is further ahead is refused. Until its time came, a restarted node could check no key by its timestamp. */
export const futureMsMax = 30 * 86_400_000;

const uuidV7 = /^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/i;
/** Each key is checked several times in a row. */
let last: { readonly key: string; readonly time: TimeMs | null } = { key: '', time: null };

/** The time that a UUIDv7 carries (RFC 9562, 5.7); null for any other key. */
export function uuidV7TimeMs(key: string): TimeMs | null {
  if (last.key !== key) last = { key, time: readTime(key) };
  return last.time;
}

function readTime(key: string): TimeMs | null {
  if (!uuidV7.test(key)) return null;
  let time = 0;
  for (let at = 0; at < 13; at++) if (key[at] !== '-') time = time * 16 + hexDigit(key.charCodeAt(at));
  return time;
}

/** `parseInt` takes several times as long. Letters of both cases have the bit 64, and count from 1. */
function hexDigit(code: number): number {
  return (code & 15) + (code & 64 ? 9 : 0);
}

/** The timestamp of a key that is from the future in an entry dated `time`; null for any other key. */
export function futureTimestamp(key: string, time: TimeMs): TimeMs | null {
  const madeAt = uuidV7TimeMs(key);
  return madeAt !== null && madeAt > time + clockSkewMsMax ? madeAt : null;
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
  const madeAt = uuidV7TimeMs(key);
  if (madeAt !== null && madeAt > memory.now + futureMsMax) return 'too-far-ahead';
  // The whole log, from its first entry, is in memory.
  if (memory.horizon === 0) return 'new';
  const { recentKeys } = memory;
  // All keys of the log are in memory. Without this check, the table would be asked for every key while the log is younger than
  // `clockSkewMsMax`.
  if (recentKeys.isWhole) return recentKeys.mayHold(key) ? 'ask-table' : 'new';
  // A key without a timestamp, or from the future, may be of any age.
  if (madeAt === null || memory.futureKeys.mayHold(key, madeAt)) return 'ask-table';
  const recordedAt = madeAt - clockSkewMsMax;
  if (memory.oldestTime !== null && recordedAt > memory.oldestTime) return 'new';
  const isRecent = recentKeys.oldestTime !== null && recordedAt > recentKeys.oldestTime;
  return isRecent && !recentKeys.mayHold(key) ? 'new' : 'ask-table';
}

/** About 100 bytes each. */
const keysMax = 10_000;

/**
 * Keys from the future: their timestamp is later than the date of their entry by more than `clockSkewMsMax`. `mayHold` may be true for a key that is
 * not one of them, and is never false for one that is.
 */
export class FutureKeys {
  readonly #keys = new Set<string>();
  /** `#keys` is complete for timestamps after this time. */
  #unnamedUntil: TimeMs = 0;
  #latest: TimeMs = 0;
  /** True once an entry has given the latest timestamp of the keys before it, and every entry since was seen. */
  #isFollowed: boolean;

  /** `seesAll`: every entry is added, from the first one of the log on. */
  constructor(options: { readonly seesAll: boolean }) {
    this.#isFollowed = options.seesAll;
  }

  /** The latest timestamp of any key from the future. */
  get latest(): TimeMs {
    return this.#latest;
  }

  add(key: string, madeAt: TimeMs): void {
    if (this.#keys.size === keysMax) {
      this.#keys.clear();
      this.#unnamedUntil = this.#latest;
    }
    this.#keys.add(key);
    this.#latest = Math.max(this.#latest, madeAt);
  }

  /** Call after `add`, with the latest timestamp that the log has seen up to this entry. */
  reach(latest: TimeMs): void {
    this.#latest = Math.max(this.#latest, latest);
    if (!this.#isFollowed) this.#unnamedUntil = this.#latest;
    this.#isFollowed = true;
  }

  mayHold(key: string, madeAt: TimeMs): boolean {
    return madeAt <= this.#unnamedUntil || this.#keys.has(key);
  }

  /** The log has jumped: the next entry does not follow the last one. It will say how late the keys before it are stamped. */
  clear(): void {
    this.#keys.clear();
    this.#unnamedUntil = this.#latest;
    this.#isFollowed = false;
  }
}
