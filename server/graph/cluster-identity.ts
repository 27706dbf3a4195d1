/**
 * The identity of a cluster is a UUID. Each recovery from the database (`recover`) appends a dot and the log index of the database at that
 * time. Handshakes, claims and the data for a joining node carry the identity anyway. So every node knows the gaps in its history without a
 * separate message or table.
 */
import { assert, GraphError } from './errors.ts';
import type { LogIndex } from './identifiers.ts';

/**
 * How far a recovered log begins after the last index in the database. The old leader cannot have been that far ahead: the number of
 * entries that it may append beyond the database is bounded far below this.
 */
export const gapEntries = 2 ** 30;

/** How an operator bootstraps a new cluster from a database that the logs do not match. */
export const recoverSteps = 'stop all nodes, move the folder `log` of each away, and run `instaface recover`';

/** Keeps the identity within the lengths that handshakes and the database accept. */
const gapsKeptMax = 8;
/** Ids are index × 4096 + position. They are safe integers up to this index. */
const logIndexMax = 2 ** 41;

/** The indexes after `after` and before `until` belong to a log that is lost. Invariant: until = after + gapEntries. */
export interface HistoryGap {
  readonly after: LogIndex;
  readonly until: LogIndex;
}

/** Where the log of a recovered cluster begins if its database is at `index`. Null: there would be no ids left for it. */
export function recoveredStart(index: LogIndex): LogIndex | null {
  const start = index + gapEntries;
  return start + gapEntries < logIndexMax ? (start as LogIndex) : null;
}

/** The identity of a recovered cluster: the new UUID and all gaps. If there are too many, the oldest are dropped: see `checkHistory`. */
export function recoveredIdentity(old: {
  readonly identity: string;
  readonly index: LogIndex;
  readonly uuid: string;
}): string {
  assert(!old.uuid.includes('.'), `${old.uuid} is a name without a point`);
  const ends = [...historyGaps(old.identity).map(({ after }) => after), old.index];
  return [old.uuid, ...ends.slice(-gapsKeptMax)].join('.');
}

export function historyGaps(identity: string): readonly HistoryGap[] {
  return identity
    .split('.')
    .slice(1)
    .map((text) => {
      const after = Number(text);
      assert(/^\d+$/.test(text) && after < logIndexMax, `${identity} names the end of a log: ${text}`);
      return { after: after as LogIndex, until: (after + gapEntries) as LogIndex };
    });
}

/**
 * Throws HISTORY_GONE for an index whose commit may be lost. An identity with the maximum number of gaps may have dropped older ones, so
 * every index before its oldest gap is rejected as well.
 */
export function checkHistory(gaps: readonly HistoryGap[], index: LogIndex): void {
  const gap = gaps.find(
    ({ after, until }, position) => index < until && (index > after || (position === 0 && gaps.length === gapsKeptMax)),
  );
  if (gap === undefined || index === 0) return;
  throw new GraphError(
    'HISTORY_GONE',
    `commit ${index} belongs to a lost log: the cluster was recovered from its database at commit ${gap.after}. Read again without this commit`,
    { recoveredAt: String(gap.after), firstIndex: String(gap.until + 1) },
  );
}
