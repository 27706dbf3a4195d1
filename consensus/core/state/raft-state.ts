import { impossible } from '../assert.ts';
import type {
  RaftOptions,
  Configuration,
  Entry,
  EntryKind,
  LogIndex,
  EntryId,
  Message,
  MessageOf,
  NodeId,
  Role,
  SnapshotMark,
  Term,
  ReadReady,
} from '../types.ts';
import { electionTicks, LeaderPauses } from './election-timer.ts';
import { isVoter } from './configuration.ts';
import { quorumReached, majorityOf } from './quorum.ts';
import { entryBytes, Log } from './raft-log.ts';
import { Durability, PendingWrite } from './durability.ts';
import { plus } from './log-index.ts';
import { Progress } from './progress.ts';

/** Leaves at least 2^52 numbers to count upwards before doubles lose precision. */
const forwardNumbersMax = 2 ** 52;
/** A merely slow disk must not count as hanging. */
const hungElectionTimeouts = 3;

/** A leadership transfer in progress (thesis 3.10). */
interface Transfer {
  readonly to: NodeId;
  readonly abortAtTick: number;
}

/**
 * The whole state of a node, and the few changes to it that several parts of the protocol share. How messages and ticks are handled
 * is decided in the file of each part: elections, replication, follower, reads, transfer, membership.
 */
export class RaftState {
  readonly options: RaftOptions;
  readonly id: NodeId;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly log: Log;
  readonly durability: Durability;
  readonly write: PendingWrite;
  readonly reads: ReadsState;

  // Invariant: never decreases.
  term: Term;
  // Invariant: changes at most once within a term, from null.
  votedFor: NodeId | null;
  role: Role = 'follower';
  // Invariant: the node that sent messages as leader of `term`. There is at most one per term.
  leader: NodeId | null = null;
  // Invariant: appliedIndex <= commitIndex <= last index of the log, and neither ever decreases.
  commitIndex: LogIndex;
  appliedIndex: LogIndex;

  /**
   * Null if the log is complete. Otherwise the last entry that it has lost. Invariant: a node with lost
   * entries is neither leader nor candidate.
   */
  lost: EntryId | null;

  nowTick = 0;
  leaderContactTick = 0;
  readonly leaderPauses: LeaderPauses;
  campaignAtTick = 0;
  heartbeatAtTick = 0;

  votes = new Map<NodeId, boolean>();
  /** The last pre-vote that this node refused. It is answered again if the link to the leader closes within a tick. */
  refusedPreVote: { readonly message: MessageOf<'pre-vote-request' | 'vote-request'>; readonly atTick: number } | null =
    null;
  /** Empty unless this node is the leader. */
  progress = new Map<NodeId, Progress>();
  /** On a leader: index of the `leader-start` entry of its term. */
  termStartIndex: LogIndex;
  uncommittedBytes = 0;
  transfer: Transfer | null = null;
  /** The tick at which the disk last acknowledged a write, or received one while it was idle. */
  diskProgressTick = 0;
  /** On a leader whose disk hangs: the node that was last asked to take over. */
  askedToSucceed: NodeId | null = null;
  /** On a leader whose own removal is committed: the tick at which it steps down at the latest. */
  leaveByTick: number | null = null;
  /** Peers may have to be sent something before the cycle ends. */
  isReplicationDue = false;

  sendNow: Message[] = [];
  sendAfterPersist: Message[] = [];
  restart: SnapshotMark | null = null;

  constructor(options: RaftOptions) {
    this.options = options;
    this.id = options.id;
    this.preVote = options.preVote ?? true;
    this.checkQuorum = options.checkQuorum ?? true;
    this.log = new Log(options.mark, options.entries);
    this.durability = new Durability(this.log.lastIndex);
    this.write = new PendingWrite(this.log, this.durability);
    this.term = options.hardState.term;
    this.votedFor = options.hardState.votedFor;
    if (this.log.lastTerm > this.term)
      impossible(`the log ends with term ${this.log.lastTerm}, but the stored term is ${this.term}`);
    this.commitIndex = options.mark.index;
    this.appliedIndex = options.mark.index;
    this.lost = options.lost ?? null;
    this.termStartIndex = this.log.lastIndex;
    this.reads = new ReadsState(Math.floor(options.random() * forwardNumbersMax));
    this.leaderPauses = new LeaderPauses(options.electionTimeoutTicks);
    this.settleRole();
    this.resetElectionTimer();
  }

  get configuration(): Configuration {
    return this.log.configuration;
  }

  get isLeader(): boolean {
    return this.role === 'leader';
  }

  /**
   * On a leader: whether an entry of its current term is committed. Until then it knows neither which earlier entries
   * are committed nor whether a configuration change is pending (Raft paper 8).
   */
  get isOwnTermCommitted(): boolean {
    return this.isLeader && this.commitIndex >= this.termStartIndex;
  }

  /** Leadership is being handed over, so nothing more may be appended. */
  get isTransferring(): boolean {
    return this.transfer !== null || this.leaveByTick !== null;
  }

  /** Becomes follower or learner, depending on the configuration in force. */
  settleRole(): void {
    this.role = isVoter(this.configuration, this.id) ? 'follower' : 'learner';
  }

  advanceTerm(term: Term): void {
    if (term <= this.term) impossible(`term ${this.term} would become ${term}`);
    this.term = term;
    this.votedFor = null;
    this.write.hardStateChanged();
  }

  vote(candidate: NodeId): void {
    if (this.votedFor === candidate) return;
    if (this.votedFor !== null)
      impossible(`vote in term ${this.term} would move from ${this.votedFor} to ${candidate}`);
    this.votedFor = candidate;
    this.write.hardStateChanged();
  }

  resetElectionTimer(): void {
    this.campaignAtTick = this.nowTick + electionTicks(this);
  }

  /**
   * Whether the disk hangs while the rest of the node works: writes are under way, and none was acknowledged for
   * `hungElectionTimeouts` election timeouts. Heartbeats are answered then, but neither entries nor votes become durable.
   */
  get isDiskHung(): boolean {
    const silentTicks = this.nowTick - this.diskProgressTick;
    return !this.durability.isIdle && silentTicks > hungElectionTimeouts * this.options.electionTimeoutTicks;
  }

  /** Appends an entry on the leader. */
  appendOwn(kind: EntryKind, data: Uint8Array): Entry {
    const entry: Entry = { index: plus(this.log.lastIndex, 1), term: this.term, kind, data };
    this.log.append(entry);
    this.uncommittedBytes += entryBytes(entry);
    this.isReplicationDue = true;
    return entry;
  }

  /**
   * Sends a reply once term and vote are durable: a node must not forget them after it has answered (Raft paper, figure
   * 2).
   */
  reply(message: Message): void {
    if (this.write.isHardStateDurable) this.sendNow.push(message);
    else this.sendAfterPersist.push(message);
  }

  newProgress(id: NodeId): Progress {
    const { inflightMessagesMax, inflightBytesMax } = this.options;
    const nextIndex = plus(this.log.lastIndex, 1);
    return new Progress({ id, nextIndex, nowTick: this.nowTick, inflightMessagesMax, inflightBytesMax });
  }

  isActive(peer: Progress): boolean {
    return this.nowTick - peer.lastContactTick < this.options.electionTimeoutTicks;
  }

  /**
   * On a leader: whether it heard a majority of the voters within the last election timeout. It counts itself if it is
   * a voter.
   */
  hearsQuorum(): boolean {
    let active = 0;
    for (const voter of this.configuration.voters) {
      const peer = this.progress.get(voter);
      if (voter === this.id || (peer !== undefined && this.isActive(peer))) active++;
    }
    return active >= majorityOf(this.configuration.voters.length);
  }

  /** The greatest value that a majority of the voters has reached. The leader counts itself only if it is a voter. */
  quorumReached(own: number, of: (peer: Progress) => number): number {
    return quorumReached(this.configuration.voters, (voter) => {
      if (voter === this.id) return own;
      const peer = this.progress.get(voter);
      return peer === undefined ? 0 : of(peer);
    });
  }
}

/** The node that asked for a read, and the request number that it used. */
export interface AskedRead {
  readonly from: NodeId;
  readonly request: number;
}

/**
 * A read on the leader. The leader assigns its own number, because a caller's request number may repeat or date from
 * before a restart.
 */
interface NumberedRead extends AskedRead {
  readonly number: number;
  readonly index: LogIndex;
}

/** A read of this node that was forwarded to the leader. */
interface ForwardedRead {
  readonly request: number;
  readonly expiresAtTick: number;
}

/** Reads in progress, on a leader or on a follower. */
class ReadsState {
  /** Reads on a leader that has not yet committed an entry of its term. */
  early: AskedRead[] = [];
  // Invariant: ascending by number.
  numbered: NumberedRead[] = [];
  /** The read number that heartbeats carry. A round is under way while it is greater than `confirmedNumber`. */
  newestNumber = 0;
  confirmedNumber = 0;
  /** On a follower: forwarded reads by the number under which they were sent, oldest first. */
  readonly forwarded = new Map<number, ForwardedRead>();
  forwardNumber: number;
  /** Answers for callers on this node. */
  ready: ReadReady[] = [];

  /** The first forward number is random, so that a late answer from before a restart matches no read. */
  constructor(firstForwardNumber: number) {
    this.forwardNumber = firstForwardNumber;
  }

  get waitingCount(): number {
    return this.early.length + this.numbered.length + this.forwarded.size;
  }

  /** Whether a read is waiting for a round that has not started. */
  get wantsRound(): boolean {
    const last = this.numbered.at(-1);
    return last !== undefined && last.number > this.newestNumber;
  }
}
