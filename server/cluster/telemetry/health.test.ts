// Goal: a node is called ready when it can answer. Method: a follower's status, and how far its caches are.
import { expect, test } from 'vitest';
import { followerStatus } from '#consensus/driver/testing/scripted-core.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { databaseTrouble, healthOf, type DatabaseTrouble } from './health.ts';

interface Indexes {
  readonly startedWith?: number;
  readonly committedBefore?: number;
  readonly commitIndex: number;
  readonly lastIndex: number;
  readonly appliedIndex: number;
}

function reasonsAt(indexes: Indexes): readonly string[] {
  return healthAt(indexes, null).reasons;
}

function healthAt(
  { startedWith = 0, commitIndex, committedBefore = commitIndex, lastIndex, appliedIndex }: Indexes,
  database: DatabaseTrouble | null,
) {
  return healthOf({
    id: followerStatus.id,
    cluster: 'c',
    status: {
      ...followerStatus,
      leader: 'n2' as NodeId,
      commitIndex: commitIndex as LogIndex,
      lastIndex: lastIndex as LogIndex,
    },
    startedWith: startedWith as LogIndex,
    committedBefore: committedBefore as LogIndex,
    appliedIndex: appliedIndex as LogIndex,
    materializedIndex: appliedIndex as LogIndex,
    isPlugged: true,
    links: [],
    database,
    disks: { isFull: false, isLogWaiting: false },
    isAdaptingData: false,
    isComparingSchema: false,
    warming: null,
    warnings: [],
  });
}

test('a node that has applied nearly all it has is ready', () => {
  const indexes = { committedBefore: 8_990, commitIndex: 9_000, lastIndex: 9_001 };
  expect(reasonsAt({ ...indexes, appliedIndex: 8_990 })).toEqual([]);
  expect(reasonsAt({ ...indexes, appliedIndex: 8_989 })).toEqual([
    'catching up with the log: applied 8989 of 9001 entries',
  ]);
});

test('a node that was just added is not, though it has applied all that has arrived', () => {
  expect(reasonsAt({ committedBefore: 64, commitIndex: 2, lastIndex: 2, appliedIndex: 2 })).toEqual([
    'catching up with the log: applied 2 of 64 entries',
  ]);
});

test('a node that has just started is not, though it does not know yet how much of its log is committed', () => {
  const reason = 'catching up with the log: applied 0 of 9000 entries';
  expect(reasonsAt({ commitIndex: 0, lastIndex: 9_000, appliedIndex: 0 })).toEqual([reason]);
});

test('nor is one that lacks the end of what it started with, which may be a few large entries', () => {
  const indexes = { startedWith: 9_000, commitIndex: 9_000, lastIndex: 9_002 };
  expect(reasonsAt({ ...indexes, appliedIndex: 8_990 })).toEqual([
    'catching up with the log: applied 8990 of 9002 entries',
  ]);
  expect(reasonsAt({ ...indexes, appliedIndex: 9_000 })).toEqual([]);
});

test('the end of a log that no majority had is not waited for', () => {
  expect(reasonsAt({ startedWith: 9_000, commitIndex: 8_995, lastIndex: 8_995, appliedIndex: 8_995 })).toEqual([]);
});

const applied = { commitIndex: 1, lastIndex: 1, appliedIndex: 1 };
const leader = 'n2' as NodeId;
const refusal = { available: false, state: 'unavailable', trouble: 'root@db refuses the password: check DATABASE_URL' };
const foreign = { available: false, state: 'foreign', trouble: 'it belongs to cluster c1: run `instaface recover`' };

test.each([
  ['that has not been opened delays the first answers', { report: null }, ['n2 has not opened the database yet'], []],
  [
    'that is being opened does so too',
    { report: { available: false, state: 'not-leading', trouble: null } },
    ['n2 has not opened the database yet'],
    [],
  ],
  ['that is opened by a new leader delays nothing later', { report: null, hasBeenReady: true }, [], []],
  ['that does not answer is no reason', { report: refusal }, [], [refusal.trouble]],
  ['that refuses the first start is one', { report: { ...refusal, state: 'refused' } }, [refusal.trouble], []],
  [
    'that refuses later is not',
    { report: { ...refusal, state: 'refused' }, hasBeenReady: true },
    [],
    [refusal.trouble],
  ],
  [
    'whose tables lack something names the right',
    { report: { available: true, state: 'ready', trouble: 'CREATE denied' }, isOpen: false },
    [],
    ['CREATE and ALTER'],
  ],
  ['of another cluster always is one', { report: foreign, hasBeenReady: true }, [foreign.trouble], []],
  ['is described without its address where clients need tokens', { report: refusal, isOpen: false }, [], ['log of n2']],
  ['of another cluster has its remedy there too', { report: foreign, isOpen: false }, ['instaface recover'], []],
])('a database %s', (_what, given, reasons, degraded) => {
  const database = databaseTrouble({ leader, isOpen: true, hasBeenReady: false, ...given });
  const health = healthAt(applied, database);
  const holding = (texts: readonly string[]) => texts.map((text) => expect.stringContaining(text));
  expect(health).toMatchObject({
    ready: reasons.length === 0,
    reasons: holding(reasons),
    degraded: holding(degraded),
  });
});
