import { impossible } from './assert.ts';
import { commitByCounting } from './replication.ts';
import * as elections from './elections.ts';
import * as follower from './follower.ts';
import { lesser, plus } from './state/log-index.ts';
import { configurationChanged, configurationRefusal, tellOfRemoval } from './membership.ts';
import { beginTransfer, leaveIfRemoved, onTimeoutNow } from './transfer.ts';
import {
  assertOptions,
  type RaftOptions,
  type Entry,
  type LogIndex,
  type Message,
  type NodeId,
  type Outbox,
  type Proposal,
  type ProposalRefusal,
  type RaftCore,
  type RaftStatus,
  type PeerProgress,
  type Role,
  type Term,
} from './types.ts';
import { RaftState } from './state/raft-state.ts';
import * as reads from './reads.ts';
import * as replication from './replication.ts';
import { becomeFollower } from './elections.ts';
import { isVoter } from './state/configuration.ts';

export type { RaftOptions } from './types.ts';

const none: readonly never[] = [];

/**
 * Raft as a pure state machine. It has no side effects: each public method changes the state and leaves the work to be
 * done for `takeOutbox`. After each call the invariants are checked. A broken one throws `AssertionFailed`, and the
 * node must stop.
 */
export class Raft implements RaftCore {
  readonly #raft: RaftState;
  #before: Checkpoint;
  #after: Checkpoint;
  #status: RaftStatus | null = null;

  constructor(options: RaftOptions) {
    assertOptions(options);
    this.#raft = new RaftState(options);
    this.#before = copyCheckpoint(this.#raft);
    this.#after = copyCheckpoint(this.#raft);
    this.#settle();
  }

  step(message: Message): void {
    const raft = this.#raft;
    if (message.to !== raft.id || message.from === raft.id) return;
    if (message.kind === 'pre-vote-request') tellOfRemoval(raft, message);
    if (message.term > raft.term) {
      // It would depose a leader that this node still hears. Not even its term is adopted (thesis 4.2.3).
      if (message.kind === 'vote-request' && elections.ignoreDisturbance(raft, message)) return;
      if (bringsTerm(message)) becomeFollower(raft, message.term, null);
      dispatch(raft, message);
    } else if (message.term < raft.term) {
      answerStale(raft, message);
    } else {
      dispatch(raft, message);
    }
    this.#settle();
  }

  tick(): void {
    const raft = this.#raft;
    raft.nowTick++;
    reads.expireReads(raft);
    if (raft.isLeader) replication.tickLeader(raft);
    else elections.tickElection(raft);
    this.#settle();
  }

  propose(proposal: Proposal): ReturnType<RaftCore['propose']> {
    const refused = this.#refusal(proposal);
    if (refused !== null) return { refused };
    const { index, term } = this.#raft.appendOwn(proposal.kind, proposal.data);
    if (proposal.kind === 'configuration') configurationChanged(this.#raft);
    this.#settle();
    return { index, term };
  }

  readIndex(request: number): void {
    reads.askReadIndex(this.#raft, request);
    this.#settle();
  }

  transferLeadership(to: NodeId): boolean {
    const begun = beginTransfer(this.#raft, to);
    this.#settle();
    return begun;
  }

  peerClosed(id: NodeId): void {
    const raft = this.#raft;
    if (raft.isLeader) raft.progress.get(id)?.disconnect();
    else if (raft.leader === id) elections.onLeaderLost(raft);
    this.#settle();
  }

  /**
   * Keeps entries that were not yet handed out for applying or not yet given to the disk, so a caller may pass a larger
   * index.
   */
  compact(upTo: LogIndex): void {
    const raft = this.#raft;
    const index = lesser(upTo, lesser(raft.appliedIndex, raft.write.submittedIndex));
    if (index > raft.log.mark.index) raft.write.compacted(raft.log.compactTo(index));
    this.#settle();
  }

  persisted(sequence: number): void {
    const raft = this.#raft;
    raft.durability.acknowledge(sequence);
    raft.diskProgressTick = raft.nowTick;
    if (raft.isLeader) commitByCounting(raft);
    else elections.countOwnVote(raft);
    this.#settle();
  }

  takeOutbox(): Outbox {
    const raft = this.#raft;
    if (raft.isLeader) {
      reads.startReadRound(raft);
      replication.replicate(raft);
      leaveIfRemoved(raft);
    }
    const { term, votedFor, lost, sendNow, sendAfterPersist, restart } = raft;
    if (raft.durability.isIdle) raft.diskProgressTick = raft.nowTick;
    const persist = raft.write.take({ term, votedFor, lost });
    const apply =
      raft.appliedIndex < raft.commitIndex ? raft.log.between(plus(raft.appliedIndex, 1), raft.commitIndex) : none;
    const readsReady = raft.reads.ready;
    raft.appliedIndex = raft.commitIndex;
    raft.restart = null;
    if (sendNow.length > 0) raft.sendNow = [];
    if (sendAfterPersist.length > 0) raft.sendAfterPersist = [];
    if (readsReady.length > 0) raft.reads.ready = [];
    this.#settle();
    return {
      persist,
      sendNow: sendNow.length > 0 ? sendNow : none,
      sendAfterPersist: sendAfterPersist.length > 0 ? sendAfterPersist : none,
      restart,
      apply,
      readsReady: readsReady.length > 0 ? readsReady : none,
    };
  }

  status(): RaftStatus {
    this.#status ??= statusOf(this.#raft);
    return this.#status;
  }

  entries(from: LogIndex, count: number): readonly Entry[] {
    const { log } = this.#raft;
    const first = from < log.firstIndex ? log.firstIndex : from;
    const last = lesser(log.lastIndex, plus(first, Math.floor(count) - 1));
    return last < first ? none : log.between(first, last);
  }

  #refusal(proposal: Proposal): ProposalRefusal | null {
    const raft = this.#raft;
    if (!raft.isLeader) return 'not-leader';
    if (raft.isTransferring) return 'transferring';
    // Two fast followers can commit entries that a slow disk here has not written, so the entries waiting for the disk
    // are bounded separately.
    const { uncommittedBytesMax } = raft.options;
    const isFull = raft.uncommittedBytes >= uncommittedBytesMax || raft.durability.bytesUnderWay >= uncommittedBytesMax;
    if (isFull) return 'tail-full';
    return proposal.kind === 'configuration' ? configurationRefusal(raft, proposal.data) : null;
  }

  #settle(): void {
    const raft = this.#raft;
    const after = this.#after;
    copyCheckpoint(raft, after);
    assertInvariants(this.#before, after);
    assertConsistent(raft);
    this.#after = this.#before;
    this.#before = after;
    this.#status = null;
  }
}

/**
 * Whether a message's term is adopted. The term of a pre-vote request, and of a granted pre-vote, belongs to a campaign
 * that may never start.
 */
function bringsTerm(message: Message): boolean {
  if (message.kind === 'pre-vote-request') return false;
  return !(message.kind === 'pre-vote-response' && message.granted);
}

/**
 * Answers a message from an older term. Senders of requests learn the newer term, so that they catch up. Late responses
 * are ignored.
 */
function answerStale(raft: RaftState, message: Message): void {
  const { id: from, term } = raft;
  const to = message.from;
  switch (message.kind) {
    case 'pre-vote-request':
      raft.reply({ kind: 'pre-vote-response', from, to, term, granted: false });
      break;
    case 'vote-request':
      raft.reply({ kind: 'vote-response', from, to, term, granted: false });
      break;
    case 'append-request':
    case 'heartbeat-request':
    case 'snapshot-request': {
      const { lastIndex: hintIndex, lastTerm: hintTerm } = raft.log;
      raft.reply({ kind: 'append-response', from, to, term, success: false, index: hintIndex, hintIndex, hintTerm });
      break;
    }
    case 'read-index-request':
      raft.reply({ kind: 'read-index-response', from, to, term, request: message.request, index: null });
      break;
    case 'pre-vote-response':
      // A voter with an older term refuses in its own term.
      if (!message.granted) elections.onPreVoteResponse(raft, message);
      break;
    case 'vote-response':
    case 'append-response':
    case 'heartbeat-response':
    case 'snapshot-response':
    case 'read-index-response':
    case 'timeout-now':
    case 'reminder':
      break;
    default:
      impossible(`message of an unknown kind: ${JSON.stringify(message satisfies never)}`);
  }
}

function dispatch(raft: RaftState, message: Message): void {
  switch (message.kind) {
    case 'pre-vote-request':
      return elections.onPreVoteRequest(raft, message);
    case 'vote-request':
      return elections.onVoteRequest(raft, message);
    case 'pre-vote-response':
      return elections.onPreVoteResponse(raft, message);
    case 'vote-response':
      return elections.onVoteResponse(raft, message);
    case 'append-request':
      return follower.onAppendRequest(raft, message);
    case 'heartbeat-request':
      return follower.onHeartbeatRequest(raft, message);
    case 'snapshot-request':
      return follower.onSnapshotRequest(raft, message);
    case 'read-index-request':
      return reads.onReadIndexRequest(raft, message);
    case 'read-index-response':
      return reads.onReadIndexResponse(raft, message);
    case 'timeout-now':
      return onTimeoutNow(raft, message);
    case 'reminder':
      return follower.onReminder(raft, message);
    case 'append-response':
    case 'heartbeat-response':
    case 'snapshot-response': {
      // Undefined if the sender is no longer a member, or if this node is no longer leader.
      const peer = raft.progress.get(message.from);
      return peer === undefined ? undefined : replication.onPeerResponse(raft, peer, message);
    }
    default:
      return impossible(`message of an unknown kind: ${JSON.stringify(message satisfies never)}`);
  }
}

function statusOf(raft: RaftState): RaftStatus {
  const { id, role, term, votedFor, leader, commitIndex, configuration, log } = raft;
  const ticksSinceLeader = raft.isLeader ? 0 : raft.nowTick - raft.leaderContactTick;
  const progress: PeerProgress[] = [];
  for (const peer of raft.progress.values()) {
    if (peer.leftAtIndex !== null) continue;
    const { matchIndex, nextIndex, state } = peer;
    progress.push({ id: peer.id, matchIndex, nextIndex, state, active: raft.isActive(peer) });
  }
  return {
    id,
    role,
    term,
    votedFor,
    leader,
    firstIndex: log.firstIndex,
    lastIndex: log.lastIndex,
    commitIndex,
    ticksSinceLeader,
    ownTermCommitted: raft.isOwnTermCommitted,
    hasQuorum: raft.isLeader ? raft.hearsQuorum() : elections.hearsLeader(raft),
    transferringTo: raft.transfer?.to ?? null,
    configuration,
    ...(raft.lost === null ? {} : { lost: raft.lost }),
    progress,
  };
}

/** The values that `assertInvariants` compares. Copied field by field, so that a check allocates nothing. */
export interface Checkpoint {
  term: Term;
  votedFor: NodeId | null;
  role: Role;
  leader: NodeId | null;
  markIndex: LogIndex;
  lastIndex: LogIndex;
  lastTerm: Term;
  commitIndex: LogIndex;
  appliedIndex: LogIndex;
  durableIndex: LogIndex;
  acknowledgedSequence: number;
}

/** Fills a checkpoint, by default a new one. */
function copyCheckpoint(raft: RaftState, into = {} as Checkpoint): Checkpoint {
  into.term = raft.term;
  into.votedFor = raft.votedFor;
  into.role = raft.role;
  into.leader = raft.leader;
  into.markIndex = raft.log.mark.index;
  into.lastIndex = raft.log.lastIndex;
  into.lastTerm = raft.log.lastTerm;
  into.commitIndex = raft.commitIndex;
  into.appliedIndex = raft.appliedIndex;
  into.durableIndex = raft.durability.durableIndex;
  into.acknowledgedSequence = raft.durability.acknowledgedSequence;
  return into;
}

/**
 * Compares the state before and after each call, in production too, and throws if the change is one that no sequence of
 * messages may cause.
 */
export function assertInvariants(before: Checkpoint, after: Checkpoint): void {
  const changed = (what: string): never =>
    impossible(`${what}: ${JSON.stringify(before)} became ${JSON.stringify(after)}`);
  // Values that never decrease, and votes that never change.
  if (after.term < before.term) changed('the term decreased');
  if (after.term === before.term && before.votedFor !== null && after.votedFor !== before.votedFor)
    changed('the vote changed within a term');
  if (after.commitIndex < before.commitIndex) changed('the commit index decreased');
  if (after.appliedIndex < before.appliedIndex) changed('the applied index decreased');
  if (after.markIndex < before.markIndex) changed('the snapshot index decreased');
  if (after.acknowledgedSequence < before.acknowledgedSequence) changed('the acknowledged sequence decreased');
  // Invariant: mark <= applied <= committed <= last.
  if (after.markIndex > after.appliedIndex) changed('compacted beyond the applied index');
  if (after.appliedIndex > after.commitIndex) changed('applied beyond the commit index');
  if (after.commitIndex > after.lastIndex) changed('committed beyond the end of the log');
  if (after.durableIndex > after.lastIndex) changed('durable beyond the end of the log');
  if (after.lastTerm > after.term) changed('the log has an entry of a later term than the node');
  // Rules for each role.
  if (
    after.role === 'leader' &&
    after.term === before.term &&
    before.role === 'leader' &&
    after.lastIndex < before.lastIndex
  ) {
    changed('a leader truncated its log');
  }
  if (after.role === 'leader' && before.role !== 'leader' && before.role !== 'candidate')
    changed('became leader without an election');
  if (after.role === 'leader' && after.leader !== null && after.votedFor === null)
    changed('a leader without its own vote');
  if ((after.role === 'pre-candidate' || after.role === 'candidate') && after.leader !== null)
    changed('a candidate that still follows a leader');
}

/** Checks that the parts of one state fit together. Cheap enough to run after every call. */
function assertConsistent(raft: RaftState): void {
  const mayVote = isVoter(raft.configuration, raft.id);
  if (raft.role === 'learner' && mayVote) impossible('a learner that is a voter');
  if (raft.role === 'follower' && !mayVote) impossible('a follower that is not a voter');
  if ((raft.role === 'leader') !== (raft.leader === raft.id)) impossible(`${raft.role} with leader ${raft.leader}`);
  if (raft.role === 'candidate' && raft.votedFor !== raft.id) impossible(`candidate that voted for ${raft.votedFor}`);
  if (raft.isLeader && raft.votedFor !== raft.id) impossible(`leader that voted for ${raft.votedFor}`);
  if (!raft.isLeader && (raft.progress.size > 0 || raft.transfer !== null))
    impossible(`${raft.role} with state that only a leader has`);
  const isRunning = raft.isLeader || raft.role === 'candidate' || raft.role === 'pre-candidate';
  if (raft.lost !== null && isRunning) impossible(`${raft.role} with a log that lost entries up to ${raft.lost.index}`);
  if (raft.isLeader && raft.uncommittedBytes < 0)
    impossible(`uncommitted bytes are negative: ${raft.uncommittedBytes}`);
}
