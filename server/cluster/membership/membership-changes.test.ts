// Goal: one change at a time, no vote before a node has caught up, and a clear error for every request in between. Method: a log whose
// commits the test controls, and a manual clock. Tests that need a real cluster are in tests/clusters/membership.test.ts.
import { expect, test } from 'vitest';
import { decodeConfiguration } from '#consensus/core/state/configuration.ts';
import type { PeerProgress, RaftStatus, Term } from '#consensus/core/types.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { MembershipChange } from '../node-service.ts';
import { AppliedProgress } from '../read-view/applied-progress.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { AddressBook } from './address-book.ts';
import { Membership } from './membership-changes.ts';

const id = (name: string): NodeId => name as NodeId;
const newcomer = { kind: 'add', id: id('n4'), peer: '127.0.0.1:4104', publicUrl: 'http://127.0.0.1:4004' } as const;

class Bench {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly progress = new AppliedProgress(this.clock, 0 as LogIndex);
  readonly membership: Membership;
  /** The nodes that are dialled. */
  readonly dialled = new Set<NodeId>();

  constructor() {
    const setPeer = (node: NodeId, address: object | null): void => {
      if (address === null) this.dialled.delete(node);
      else this.dialled.add(node);
    };
    const links = { self: id('n1'), setPeer, states: () => [] };
    const log = { warn: () => undefined };
    const addresses = new AddressBook({ links, clock: this.clock, log, peers: new Map(), publicUrls: new Map() });
    const { clock, progress, raft } = this;
    this.membership = new Membership({ links, raft, progress, addresses, clock, electionTimeoutMs: 400 });
  }

  /** The answer, or the error. */
  change(change: MembershipChange): Promise<unknown> {
    return this.membership.change(change).catch((error: unknown) => error);
  }

  set(status: Partial<RaftStatus>): void {
    this.raft.status_ = { ...this.raft.status_, ...status };
  }

  /** Puts the last appended configuration in force, committed and applied. */
  async commit(): Promise<void> {
    await this.clock.settle();
    const entry = this.raft.log.at(-1);
    if (entry === undefined) throw new Error('nothing was appended');
    this.set({ commitIndex: entry.index, configuration: decodeConfiguration(entry.data) });
    this.progress.advance(entry.index);
    await this.clock.settle();
  }

  /** The new node has copied the log up to this index. */
  copied(matchIndex: number): void {
    const peer: PeerProgress = {
      id: newcomer.id,
      matchIndex: matchIndex as LogIndex,
      nextIndex: (matchIndex + 1) as LogIndex,
      state: 'replicate',
      active: true,
    };
    this.set({ progress: [peer] });
  }
}

test('a new voter is a learner first, and votes once it has caught up', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: true });
  await bench.commit();
  const address = { id: 'n4', peer: '127.0.0.1:4104', publicUrl: 'http://127.0.0.1:4004' };
  expect(bench.raft.status_.configuration).toEqual({ voters: ['n1'], learners: ['n4'], addresses: [address] });
  await bench.clock.advance(1_000);
  expect(bench.raft.log).toHaveLength(1);
  bench.copied(1);
  await bench.clock.advance(50);
  await bench.commit();
  expect(await answer).toBe(2);
  expect(bench.raft.status_.configuration).toEqual({ voters: ['n1', 'n4'], learners: [], addresses: [address] });
});

test('what the log held before the new node took part is not enough to vote', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: true });
  await bench.commit();
  bench.set({ lastIndex: 5 as LogIndex });
  bench.copied(3);
  await bench.clock.advance(50);
  expect(bench.raft.log).toHaveLength(1);
  bench.copied(5);
  await bench.clock.advance(50);
  await bench.commit();
  expect(await answer).toBe(6);
});

test('a node that takes longer than an election timeout for each round does not get a vote, and stays a learner', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: true });
  await bench.commit();
  for (let round = 1; round < 60; round++) {
    // The log grows, and what it held at the start of the round arrives half a second later.
    bench.set({ lastIndex: (round * 10) as LogIndex });
    await bench.clock.advance(500);
    bench.copied(round * 10);
  }
  expect(await answer).toMatchObject({
    code: 'DEADLINE_EXCEEDED',
    message: expect.stringContaining('stays a learner') as string,
  });
  expect(bench.raft.log).toHaveLength(1);
  expect(bench.raft.status_.configuration.learners).toEqual(['n4']);
});

test('an addition that was broken off goes on when it is asked for again, at the same address alone', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: true });
  await bench.commit();
  bench.set({ role: 'follower' });
  await bench.clock.advance(50);
  expect(await answer).toMatchObject({ code: 'NO_LEADER' });

  bench.set({ role: 'leader' });
  const elsewhere = { ...newcomer, peer: '127.0.0.1:4105', voter: true };
  expect(await bench.change(elsewhere)).toMatchObject({ code: 'CONFLICT' });
  expect(await bench.change({ ...newcomer, voter: false })).toMatchObject({ code: 'CONFLICT' });
  const again = bench.change({ ...newcomer, voter: true });
  bench.copied(1);
  await bench.clock.advance(50);
  await bench.commit();
  expect(await again).toBe(2);
  expect(bench.raft.status_.configuration).toMatchObject({ voters: ['n1', 'n4'], learners: [] });
});

test('a second change waits for the first, and is refused when that takes long', async () => {
  const bench = new Bench();
  const learner = { ...newcomer, voter: false };
  const first = bench.change(learner);
  const second = bench.change({ ...learner, id: id('n5'), peer: '127.0.0.1:4105', publicUrl: 'http://127.0.0.1:4005' });
  await bench.clock.advance(1_000);
  expect(bench.raft.log).toHaveLength(1);
  await bench.commit();
  await bench.clock.advance(50);
  await bench.commit();
  expect([await first, await second]).toEqual([1, 2]);

  const third = bench.change({ kind: 'remove', id: id('n4') });
  const fourth = bench.change({ kind: 'remove', id: id('n5') });
  await bench.clock.advance(2_500);
  expect(await fourth).toMatchObject({ code: 'CONFLICT', message: expect.stringContaining('in progress') as string });
  await bench.commit();
  expect(await third).toBe(3);
});

test('a node that was not added is not dialled', async () => {
  const bench = new Bench();
  const first = bench.change({ ...newcomer, voter: false });
  await bench.commit();
  await first;
  const taken = { ...newcomer, id: id('n5'), voter: false };
  expect(await bench.change(taken)).toMatchObject({ code: 'CONFLICT' });
  const pending = bench.change({ kind: 'remove', id: id('n4') });
  const late = bench.change({ ...taken, peer: '127.0.0.1:4105', publicUrl: 'http://127.0.0.1:4005' });
  expect(bench.dialled).toEqual(new Set(['n4', 'n5']));
  await bench.clock.advance(2_500);
  expect(await late).toMatchObject({ code: 'CONFLICT', message: expect.stringContaining('in progress') as string });
  expect(bench.dialled).toEqual(new Set(['n4']));
  await bench.commit();
  await pending;
});

test('without a majority it is said that the outcome is unknown, and not before five seconds', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: false });
  await bench.clock.advance(4_900);
  await bench.clock.advance(200);
  expect(await answer).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
});

test('a change that another leader cut away has not been made', async () => {
  const bench = new Bench();
  const answer = bench.change({ ...newcomer, voter: false });
  await bench.clock.settle();
  const [entry] = bench.raft.log;
  if (entry === undefined) throw new Error('nothing was appended');
  bench.raft.log[0] = { ...entry, kind: 'leader-start', term: 4 as Term };
  bench.progress.advance(entry.index);
  expect(await answer).toMatchObject({
    code: 'CONFLICT',
    message: expect.stringContaining('nothing was changed') as string,
  });
});

test('the last voter stays, and a node that does not lead changes nothing', async () => {
  const bench = new Bench();
  expect(await bench.change({ kind: 'remove', id: id('n1') })).toMatchObject({ code: 'CONFLICT' });
  bench.set({ role: 'follower' });
  expect(await bench.change({ ...newcomer, voter: false })).toMatchObject({ code: 'NO_LEADER' });
  expect(bench.raft.log).toHaveLength(0);
});

test('a cluster has at most 64 members', async () => {
  const bench = new Bench();
  const learners = Array.from({ length: 62 }, (_, nth) => id(`learner${nth}`));
  bench.set({ configuration: { ...bench.raft.status_.configuration, learners } });
  const last = bench.change({ ...newcomer, voter: false });
  await bench.commit();
  expect(await last).toBe(1);
  expect(await bench.change({ ...newcomer, id: id('n5'), voter: false })).toMatchObject({ code: 'LIMIT_EXCEEDED' });
});
