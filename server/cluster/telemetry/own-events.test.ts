// Goal: what happens at a node becomes few, true and ordered events. Method: a scripted consensus and a manual clock.
import { describe, expect, test } from 'vitest';
import type { Message, RaftStatus, EntryId, Entry } from '#consensus/core/types.ts';
import type { LinkState } from '#consensus/transport/links.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import { systemClock } from '../clock.ts';
import type { EventDetails } from '../node-service.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { EventFeed } from './event-feed.ts';
import { OwnEvents, logRepairs, roleReason } from './own-events.ts';

const n2 = 'n2' as NodeId;
const n3 = 'n3' as NodeId;

class TestNode {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly feed = new EventFeed({
    bounds: { eventsMax: 1_000, bytesMax: 1_000_000 },
    nowMicros: () => 0,
    clock: systemClock,
  });
  links: LinkState[] = [{ to: n2, open: true, cut: false, roundTripMs: null, failure: null }];
  isPlugged = true;
  looks = { hits: 0, misses: 0 };
  database = { kind: 'sqlite', available: true, materializedIndex: 1 as LogIndex, behind: 0, state: 'ready' };
  news = 0;
  readonly logged: string[] = [];
  readonly own: OwnEvents;
  #seen = 0;

  constructor(status: Partial<RaftStatus> = {}) {
    this.raft.status_ = { ...this.raft.status_, ...status };
    this.own = new OwnEvents({
      self,
      incarnation: 'a',
      feed: this.feed,
      clock: this.clock,
      raft: this.raft,
      links: { states: () => this.links, isPlugged: () => this.isPlugged },
      cache: { stats: () => ({ ...this.looks, entries: 0, bytes: 0 }) },
      database: () => this.database,
      log: { info: (_fields, message) => void this.logged.push(message) },
      onNews: () => (this.news += 1),
    });
    this.own.start();
  }

  status(status: Partial<RaftStatus>): void {
    this.raft.status_ = { ...this.raft.status_, ...status };
    this.own.onStatus(this.raft.status_);
  }

  /** The details of the events since the last call. */
  since(): readonly EventDetails[] {
    const events = this.feed.eventsAfter({ source: self, incarnation: 'a', sequence: this.#seen }, 1_000);
    expect(events.map(({ sequence }) => sequence)).toEqual(events.map((_, position) => this.#seen + position + 1));
    this.#seen = this.own.sequence;
    return events.map(({ details }) => details);
  }
}

const follower = { role: 'follower', leader: n2, votedFor: n2, term: 3 as Term } as const;

function message(kind: 'heartbeat-request', to: NodeId, term?: number): Message;
function message(kind: 'vote-request' | 'vote-response' | 'pre-vote-response', to: NodeId, term?: number): Message;
function message(kind: Message['kind'], to: NodeId, term = 3): Message {
  const body = {
    granted: true,
    commit: 0 as LogIndex,
    readNumber: 0,
    lastIndex: 0 as LogIndex,
    lastTerm: 0 as Term,
    transfer: false,
  };
  return { kind, from: self, to, term: term as Term, ...body } as Message;
}

function append(to: NodeId, count: number): Message {
  const entries: readonly Entry[] = Array.from({ length: count }, () => ({}) as Entry);
  return { kind: 'append-request', from: self, to, term: 3 as Term, entries: entries } as Message;
}

function applied(index: number): AppliedEntry {
  return { index: index as LogIndex, term: 3 as Term, payload: null };
}

describe('roles and votes', () => {
  test('an election is reported in the order in which one understands it, its messages after the candidate', () => {
    const node = new TestNode(follower);
    expect(node.since()).toEqual([{ kind: 'ROLE', role: 'FOLLOWER', leader: n2, reason: 'the node was started' }]);
    // The consensus sends the messages of a step before it reports its status.
    const candidate = {
      ...node.raft.status_,
      role: 'candidate',
      leader: null,
      votedFor: self,
      term: 4 as Term,
    } as const;
    node.raft.status_ = candidate;
    node.own.onMessage(message('vote-request', n2, 4), true);
    node.own.onStatus(candidate);
    const leader = { ...candidate, role: 'leader', leader: self } as const;
    node.raft.status_ = leader;
    node.own.onMessage(message('heartbeat-request', n2, 4), true);
    node.own.onStatus(leader);
    expect(node.since()).toMatchObject([
      { kind: 'ROLE', role: 'CANDIDATE', leader: null, reason: 'asks for the votes of term 4' },
      { kind: 'VOTE', candidate: self, granted: true, preVote: false },
      { kind: 'MESSAGE', message: 'vote-request', to: n2, messages: 1 },
      { kind: 'ROLE', role: 'LEADER', leader: self, reason: 'won the election of term 4' },
      { kind: 'MESSAGE', message: 'heartbeat-request' },
    ]);
    expect(node.news).toBe(2);
    expect(node.logged).toEqual(['asks for the votes of term 4', 'won the election of term 4']);
  });

  test('a vote is reported when it leaves, and the others are notified at once', () => {
    const node = new TestNode(follower);
    node.since();
    node.own.onMessage(message('pre-vote-response', n3), true);
    node.status({ term: 4 as Term, leader: null, votedFor: n3 });
    node.own.onMessage(message('vote-response', n3, 4), true);
    expect(node.since()).toMatchObject([
      { kind: 'VOTE', candidate: n3, granted: true, preVote: true },
      { kind: 'MESSAGE' },
      { kind: 'ROLE', reason: 'term 4 began' },
      { kind: 'VOTE', candidate: n3, granted: true, preVote: false },
      { kind: 'MESSAGE' },
    ]);
    expect(node.news).toBe(3);
  });

  test('members, hand-overs and a log that begins anew are reported; a commit alone changes no role', () => {
    const node = new TestNode();
    node.since();
    node.status({ commitIndex: 7 as LogIndex });
    node.status({ configuration: { voters: [self, n2], learners: [n3] } });
    node.status({ transferringTo: n2 });
    node.status({ transferringTo: null, role: 'follower', leader: n2, term: 4 as Term, votedFor: n2 });
    node.own.onRestart(9 as LogIndex);
    expect(node.since().map((details) => (details.kind === 'ROLE' ? details.reason : details.kind))).toEqual([
      'n1, n2 vote, n3 learn',
      'transfers leadership to n2',
      'n2 leads',
      'the log was too old: starts again after 9',
    ]);
  });
});

describe('what comes often', () => {
  test('is reported at once after a quiet time, then once a second with its sum, for each peer and kind', async () => {
    const node = new TestNode();
    node.since();
    for (let position = 0; position < 10; position++) {
      node.own.onMessage(append(n2, 3), true);
      node.own.onMessage(append(n3, 1), true);
      await node.clock.advance(50);
    }
    node.own.onMessage(append(n2, 5), false);
    const first = { kind: 'MESSAGE', message: 'append-request', messages: 1, dropped: false };
    expect(node.since()).toMatchObject([
      { ...first, to: n2, entries: 3 },
      { ...first, to: n3, entries: 1 },
      { ...first, to: n2, entries: 5, dropped: true },
    ]);
    await node.clock.advance(500);
    const emitted = node.since().filter(({ kind }) => kind === 'MESSAGE');
    expect(emitted).toMatchObject([
      { to: n2, messages: 9, entries: 27, dropped: false, sentAtMicros: 450_000 },
      { to: n3, messages: 9, entries: 9, dropped: false },
    ]);
    await node.clock.advance(3_000);
    expect(node.since()).toEqual([]);
    node.own.onMessage(append(n2, 2), true);
    expect(node.since()).toMatchObject([{ messages: 1, entries: 2 }]);
  });

  test('commits are reported with the newest index; an hour of load makes an event a second', async () => {
    const node = new TestNode();
    await node.clock.advance(1_000);
    node.since();
    for (let second = 0; second < 20; second++) {
      for (let index = 1; index <= 100; index++) node.own.onApplied(applied(second * 100 + index));
      await node.clock.advance(1_000);
    }
    const commits = node.since();
    expect(commits).toHaveLength(21);
    expect(commits.at(-1)).toMatchObject({ kind: 'COMMIT', index: 2_000 });
  });

  test('look-ups and the database are reported where something changed, the database by the leader alone', async () => {
    const node = new TestNode();
    await node.clock.advance(1_000);
    node.since();
    node.looks = { hits: 10, misses: 2 };
    node.database = { ...node.database, materializedIndex: 5 as LogIndex };
    await node.clock.advance(1_000);
    node.looks = { hits: 11, misses: 2 };
    await node.clock.advance(2_000);
    node.status(follower);
    node.database = { ...node.database, available: false };
    await node.clock.advance(2_000);
    expect(node.since()).toMatchObject([
      { kind: 'CACHE', hits: 10, misses: 2 },
      { kind: 'DATABASE', available: true, materializedIndex: 5 },
      { kind: 'CACHE', hits: 1, misses: 0 },
      { kind: 'ROLE' },
    ]);
    node.own.stop();
    node.looks = { hits: 50, misses: 2 };
    await node.clock.advance(5_000);
    expect(node.since()).toEqual([]);
  });
});

describe('links', () => {
  test('are reported when they come up, go down or are cut, and the plug as a link to oneself', async () => {
    const node = new TestNode();
    node.since();
    node.own.lookAtLinks();
    node.own.lookAtLinks();
    const [link] = node.links;
    if (link === undefined) throw new Error('there is a link');
    node.links = [{ ...link, cut: true }];
    node.isPlugged = false;
    node.own.lookAtLinks();
    expect(node.news).toBe(2);
    node.isPlugged = true;
    node.links = [];
    await node.clock.advance(1_000);
    node.links = [link];
    await node.clock.advance(1_000);
    expect(node.since().filter(({ kind }) => kind === 'LINK')).toEqual([
      { kind: 'LINK', to: n2, connected: true },
      { kind: 'LINK', to: self, connected: false },
      { kind: 'LINK', to: n2, connected: false },
      { kind: 'LINK', to: self, connected: true },
      { kind: 'LINK', to: n2, connected: true },
    ]);
  });
});

test('a loss that shows while the node runs is reported once, and so is the end of its repair', () => {
  const lines: [string, object, string][] = [];
  const log = {
    debug: () => expect.fail('nothing is emitted here'),
    info: (fields: object, message: string) => void lines.push(['info', fields, message]),
    warn: () => expect.fail('nothing is emitted here'),
    error: (fields: object, message: string) => void lines.push(['error', fields, message]),
  };
  const whole: RaftStatus = new RaftDouble().status();
  const raftStatus = new RaftStatusWatch(new ManualClock(), whole);
  logRepairs(raftStatus, log);
  const losing = (lost: EntryId): RaftStatus => ({ ...whole, lost });
  const position = { index: 9 as LogIndex, term: 2 as Term };
  raftStatus.update(whole);
  raftStatus.update(losing(position));
  raftStatus.update(losing({ ...position }));
  raftStatus.update(whole);
  raftStatus.update(whole);
  expect(lines.map(([level, fields]) => [level, fields])).toEqual([
    ['error', { code: 'LOG_REPAIR', lostUpTo: 9, lostTerm: 2 }],
    ['info', { lostUpTo: 9 }],
  ]);
});

type RoleFacts = Parameters<typeof roleReason>[0];

const following: RoleFacts = {
  role: 'follower',
  term: 4 as Term,
  leader: n2,
  transferringTo: null,
  configuration: { voters: [n2], learners: [] },
};

const lost = { index: 7 as LogIndex, term: 2 as Term };

test.each<[string | null, Partial<RoleFacts>, Partial<RoleFacts>]>([
  [null, {}, {}],
  ['no messages from a leader; checks whether it could win an election', {}, { role: 'pre-candidate', leader: null }],
  ['asks for the votes of term 5', { role: 'pre-candidate' }, { role: 'candidate', term: 5 as Term }],
  ['won the election of term 4', { role: 'candidate' }, { role: 'leader' }],
  ['lost the election', { role: 'candidate', leader: null }, { leader: null }],
  ['n2 leads', { role: 'candidate', leader: null }, {}],
  ['lost contact with the majority', { role: 'leader' }, { leader: null }],
  ['term 5 began', { role: 'leader' }, { leader: null, term: 5 as Term }],
  ['is now a voter', { role: 'learner' }, {}],
  ['is no longer a voter', {}, { role: 'learner' }],
  ['n2 leads', { leader: null }, {}],
  ['n2 is no longer leader', {}, { leader: null }],
  ['term 5 began', {}, { leader: null, term: 5 as Term }],
  ['transfers leadership to n2', {}, { transferringTo: n2 }],
  ['the leadership transfer has ended', { transferringTo: n2 }, {}],
  ['its log lost entries up to 7 and is repaired', {}, { lost }],
  ['its log is complete again', { lost }, {}],
  ['n2 vote, n3 learn', {}, { configuration: { voters: [n2], learners: ['n3' as NodeId] } }],
  [null, {}, { configuration: { voters: [n2], learners: [] } }],
])('%s', (reason, before, now) => {
  expect(roleReason({ ...following, ...now }, { ...following, ...before })).toBe(reason);
});

test('is a line, however many members there are', () => {
  const voters = Array.from({ length: 100 }, (_, position) => `node-${position}` as NodeId);
  expect(roleReason({ ...following, configuration: { voters, learners: [] } }, following)).toHaveLength(200);
});
