// Goal: a node that joined does not vote for a candidate that lacks entries which the node may have acknowledged on an
// earlier disk. It votes for all others.
import { describe, expect, test } from 'vitest';
import { encodeConfiguration } from '#consensus/core/state/configuration.ts';
import { entry, logOf, nodeId, TestNetwork } from '#consensus/core/testing/network.ts';
import type { Configuration, LogIndex, EntryId, SnapshotMark, Term } from '../core/types.ts';
import type { RecoveredLog } from '../storage/log-storage.ts';
import { type Joining } from './bootstrap.ts';
import { initialLog } from './initial-log.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const n3 = nodeId('n3');
const unnamed: SnapshotMark = { index: 0 as LogIndex, term: 0 as Term, configuration: { voters: [], learners: [] } };
const emptyLog: RecoveredLog = {
  hardState: { term: 0 as Term, votedFor: null },
  mark: unnamed,
  entries: [],
  tornBytes: 0,
};
const entryId = (index: number, term: number): EntryId => ({ index: index as LogIndex, term: term as Term });
const joined: Joining = {
  clusterId: 'c',
  term: 3 as Term,
  leader: n3,
  configuration: { voters: [n3], learners: [n1] },
  lastIndex: 4 as LogIndex,
};

describe('the log of a node that joined', () => {
  const lostOf = (recovered: Partial<RecoveredLog>) =>
    initialLog({ ...emptyLog, ...recovered }, { members: [n1], joined }).lost;

  test('begins with the configuration and term of the leader that admitted it', () => {
    const { hardState, mark } = initialLog(emptyLog, { members: [n1], joined });
    expect(hardState).toEqual({ term: 3, votedFor: 'n3' });
    expect(mark).toEqual({ ...unnamed, configuration: joined.configuration });
    const later = { term: 5 as Term, votedFor: null };
    expect(initialLog({ ...emptyLog, hardState: later }, { members: [n1], joined }).hardState).toEqual(later);
  });

  test('counts as incomplete until it reaches the end of that leader’s log, also after restarts', () => {
    expect(lostOf({})).toEqual(entryId(4, 3));
    expect(lostOf({ entries: logOf(1, 2, 3) })).toEqual(entryId(4, 3));
    expect(lostOf({ entries: logOf(1, 2, 3, 3) })).toBeUndefined();
    expect(lostOf({ entries: logOf(1, 2, 4) })).toBeUndefined();
    expect(lostOf({ mark: { ...unnamed, ...entryId(9, 3) } })).toBeUndefined();
  });

  test('counts as incomplete up to later damage, if that reaches further', () => {
    expect(lostOf({ entries: logOf(1), lost: entryId(2, 2) })).toEqual(entryId(4, 3));
    expect(lostOf({ entries: logOf(1), lost: entryId(8, 3) })).toEqual(entryId(8, 3));
  });
});

test('the log of an initial member begins with the initial members, and is otherwise as on disk', () => {
  const origin = { members: [n1, n2], joined: null };
  expect(initialLog(emptyLog, origin)).toEqual({
    ...emptyLog,
    mark: { ...unnamed, configuration: { voters: [n1, n2], learners: [] } },
  });
  const begun = { ...emptyLog, mark: { ...unnamed, configuration: joined.configuration }, entries: [entry(1, 1)] };
  expect(initialLog(begun, origin)).toEqual(begun);
});

test('a member that was removed, emptied and added again does not vote for a candidate that lacks committed entries', () => {
  const network = new TestNetwork({ voters: [n1, n2, n3] });
  const leader = network.elect(n3);
  const configure = (configuration: Configuration): void => {
    const data = encodeConfiguration(configuration);
    expect(network.act(leader, (core) => core.propose({ kind: 'configuration', data }))).toHaveProperty('index');
    network.pass(3);
  };
  // n2 is down and is removed. Then n1 gets a new disk.
  network.crash(n2);
  configure({ voters: [n1, n3], learners: [] });
  network.propose(n3, 'acknowledged');
  network.pass(3);
  configure({ voters: [n3], learners: [] });
  network.crash(n1);
  configure({ voters: [n3], learners: [n1] });

  const { term, configuration, lastIndex } = leader.status;
  const start = initialLog(emptyLog, {
    members: [n1, n2, n3],
    joined: { clusterId: 'c', term, leader: n3, configuration, lastIndex },
  });
  const { hardState, lost = null } = start;
  Object.assign(network.add(n1).disk, { hardState, lost, mark: start.mark });
  network.restart(n1);
  // Before n1 has copied any entry, the leader restarts and n2 is back. n2 still counts on the vote of n1.
  network.crash(n3);
  network.restart(n2);
  network.pass(60);
  expect(network.node(n2).status.role).not.toBe('leader');
  network.restart(n3);
  expect(network.waitForLeader().id).toBe(n3);
  network.pass(3);
  expect(network.node(n1).status.lost).toBeUndefined();
});
