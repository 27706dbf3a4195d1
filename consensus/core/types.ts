import { assert } from './assert.ts';

/**
 * The types of the consensus: what the log holds, which messages nodes exchange, and what the core asks its driver to
 * do.
 *
 * Sources: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014), and Ongaro's thesis
 * (2014).
 */

/** The name of a member of the cluster, such as `n1`. */
export type NodeId = string & { readonly __brand: 'NodeId' };
/** A period with at most one leader. 0 before the first election. */
export type Term = number & { readonly __brand: 'Term' };
/** A position in the replicated log. The first entry has index 1; 0 is the position before it. */
export type LogIndex = number & { readonly __brand: 'LogIndex' };

/** The kinds of entries. The core interprets only the data of `configuration` entries. */
export const entryKinds = ['command', 'configuration', 'leader-start'] as const;
export type EntryKind = (typeof entryKinds)[number];

export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  /**
   * Opaque to the core, except in a `configuration` entry: there it is a Configuration in the form of
   * `encodeConfiguration`.
   */
  readonly data: Uint8Array;
}

/** The members of the cluster. In force from the moment it is appended (thesis 4.1). */
export interface Configuration {
  readonly voters: readonly NodeId[];
  readonly learners: readonly NodeId[];
  /**
   * Addresses of the members that joined at run time, so that every node with the log can reach them. The core only
   * stores them. Absent if no member joined later, and in logs of v0.1.
   */
  readonly addresses?: readonly MemberAddress[];
}

/**
 * The addresses given when a node was added. Initial members are not listed: each node has their addresses from its
 * own settings.
 */
export interface MemberAddress {
  readonly id: NodeId;
  /** Address for the other nodes, as `host:port`. */
  readonly peer: string;
  readonly publicUrl: string;
}

/**
 * The state that a node must not forget. It is durable before any message that depends on it leaves the node (Raft
 * paper, figure 2).
 */
export interface HardState {
  readonly term: Term;
  readonly votedFor: NodeId | null;
}

/** Index and term of the entry just before the first one that the log still holds, and the configuration in force there. */
export interface SnapshotMark {
  readonly index: LogIndex;
  readonly term: Term;
  readonly configuration: Configuration;
}

/** Identifies an entry by index and term. Two logs that both contain it are equal up to it (Raft paper 5.3). */
export interface EntryId {
  readonly index: LogIndex;
  readonly term: Term;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The sender's term. In a pre-vote request, the term in which the sender would campaign. */
  readonly term: Term;
}

export type Message =
  | (Envelope & {
      readonly kind: 'pre-vote-request' | 'vote-request';
      readonly lastIndex: LogIndex;
      readonly lastTerm: Term;
      readonly transfer: boolean;
    })
  | (Envelope & { readonly kind: 'pre-vote-response' | 'vote-response'; readonly granted: boolean })
  | (Envelope & {
      readonly kind: 'append-request';
      readonly previousIndex: LogIndex;
      readonly previousTerm: Term;
      readonly entries: readonly Entry[];
      readonly commit: LogIndex;
    })
  | (Envelope & {
      readonly kind: 'append-response';
      readonly success: boolean;
      /**
       * On success: the last index that is known to be equal and durable. On refusal: the `previousIndex` of the
       * request.
       */
      readonly index: LogIndex;
      /** On refusal: where the leader may look next. Skips a whole term at a time (Raft paper 5.3). */
      readonly hintIndex: LogIndex;
      readonly hintTerm: Term;
      /**
       * On refusal: this log lost entries that it had acknowledged up to here, so the leader searches again for the
       * last common entry.
       */
      readonly lost?: EntryId;
    })
  | (Envelope & {
      readonly kind: 'heartbeat-request';
      readonly commit: LogIndex;
      /** The number of the newest read on the leader. */ readonly readNumber: number;
    })
  | (Envelope & {
      readonly kind: 'heartbeat-response';
      readonly readNumber: number;
      readonly lastIndex: LogIndex;
      /** See append-response. */ readonly lost?: true;
    })
  | (Envelope & { readonly kind: 'snapshot-request'; readonly mark: SnapshotMark })
  | (Envelope & { readonly kind: 'snapshot-response'; readonly index: LogIndex })
  | (Envelope & { readonly kind: 'read-index-request'; readonly request: number })
  | (Envelope & { readonly kind: 'read-index-response'; readonly request: number; readonly index: LogIndex | null })
  | (Envelope & { readonly kind: 'timeout-now' })
  /** Sent to a peer that refuses what it acknowledged in this term: at `index` the leader has an entry of `entryTerm`. */
  | (Envelope & { readonly kind: 'reminder'; readonly index: LogIndex; readonly entryTerm: Term });

export type MessageKind = Message['kind'];
export type MessageOf<Kind extends MessageKind> = Extract<Message, { readonly kind: Kind }>;

/** One write to the log on disk. Its parts are executed in the order of the fields. */
export interface Persist {
  /** Increases by one with each write. `persisted(sequence)` reports that this write and all earlier ones are durable. */
  readonly sequence: number;
  readonly hardState: HardState | null;
  /** Discard the whole log and continue after this mark, because the leader sent a snapshot. */
  readonly reset: SnapshotMark | null;
  /** Remove this entry and all later ones. A leader never truncates entries of its current term. */
  readonly truncateFrom: LogIndex | null;
  /** Consecutive entries, without a gap. */
  readonly entries: readonly Entry[];
  /** Entries up to this mark may be deleted from the disk at any later time. */
  readonly compactTo: SnapshotMark | null;
  /**
   * The last entry that the log had acknowledged and now lacks, or null if it is complete again. Absent: no
   * change.
   */
  readonly lost?: EntryId | null;
}

/** The answer to `readIndex`. Serve the read once `index` is applied. Null: leadership changed, ask again. */
export interface ReadReady {
  readonly request: number;
  readonly index: LogIndex | null;
}

/** The work that the core requests from its driver. `consensus/README.md` defines its order. */
export interface Outbox {
  /** At most one per cycle. Give it to the log, and call `persisted(sequence)` when it is durable. */
  readonly persist: Persist | null;
  /** May be sent at once. */
  readonly sendNow: readonly Message[];
  /**
   * May be sent only when `persist` of this cycle and of all earlier cycles is durable, even if this cycle has none. A
   * repeated response may refer to a write that is still under way.
   */
  readonly sendAfterPersist: readonly Message[];
  /**
   * A snapshot replaced the log. The state machine must discard its state and continue after this mark. Handled before
   * `apply`.
   */
  readonly restart: SnapshotMark | null;
  /** Newly committed entries, in order, without a gap, each exactly once. */
  readonly apply: readonly Entry[];
  readonly readsReady: readonly ReadReady[];
}

/** A learner is a node that is not a voter in the configuration that it knows. */
export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'learner';

/** The progress of another member, as the leader knows it. */
export interface PeerProgress {
  readonly id: NodeId;
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /** Whether the leader heard from it within the last election timeout. */
  readonly active: boolean;
}

export interface RaftStatus {
  readonly id: NodeId;
  readonly role: Role;
  readonly term: Term;
  readonly votedFor: NodeId | null;
  readonly leader: NodeId | null;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly commitIndex: LogIndex;
  /** Ticks since this node last heard from a leader of its term. 0 on the leader itself. */
  readonly ticksSinceLeader: number;
  /**
   * On a leader: whether an entry of its current term is committed. Only then may it answer reads and change the
   * configuration.
   */
  readonly ownTermCommitted: boolean;
  /** Whether this node has contact with a majority of the voters, as far as it knows. */
  readonly hasQuorum: boolean;
  /** The node to which leadership is being transferred. Proposals are refused during a transfer. */
  readonly transferringTo: NodeId | null;
  readonly configuration: Configuration;
  /**
   * The end of this log before it lost entries. The node neither votes nor campaigns until it has them again. Absent:
   * nothing is missing.
   */
  readonly lost?: EntryId;
  /** Empty unless this node is the leader. */
  readonly progress: readonly PeerProgress[];
}

export interface Proposal {
  readonly kind: 'command' | 'configuration';
  readonly data: Uint8Array;
}

/** Why a proposal was refused. Nothing was appended. */
export type ProposalRefusal =
  | 'not-leader'
  | 'transferring'
  | 'tail-full'
  | 'configuration-pending'
  | 'configuration-invalid';

/** The pure state machine. It never waits. Time is passed in as ticks, and randomness as an option of the constructor. */
export interface RaftCore {
  /** Handles one message from another node. */
  step(message: Message): void;
  /** Advances time by one unit. */
  tick(): void;
  /** Appends an entry on the leader. Its index is `status().lastIndex + 1` as read before the call. */
  propose(
    proposal: Proposal,
  ): { readonly index: LogIndex; readonly term: Term } | { readonly refused: ProposalRefusal };
  /**
   * Asks for an index that covers everything acknowledged before this call (thesis 6.4). The answer comes in
   * `readsReady`.
   */
  readIndex(request: number): void;
  /**
   * Transfers leadership to another voter (thesis 3.10). Returns false if this node does not lead, or if `to` is not
   * another voter.
   */
  transferLeadership(to: NodeId): boolean;
  /**
   * The link to this node closed. If it was the leader, this node campaigns within a few ticks, starting with a
   * pre-vote.
   */
  peerClosed(id: NodeId): void;
  /** Entries up to this index are no longer needed here. The core never compacts beyond the applied index. */
  compact(upTo: LogIndex): void;
  /** The disk holds every `Persist` up to this sequence. */
  persisted(sequence: number): void;
  /** Returns the work that was requested since the last call. The driver calls it after every other call. */
  takeOutbox(): Outbox;
  status(): RaftStatus;
  /** At most `count` entries starting at `from`, for tools that display the log. */
  entries(from: LogIndex, count: number): readonly Entry[];
}

export interface RaftOptions {
  readonly id: NodeId;
  /** The state on disk when the node started: `hardState`, `mark` and `entries`. */
  readonly hardState: HardState;
  readonly mark: SnapshotMark;
  readonly entries: readonly Entry[];
  /**
   * Set if the log has lost entries: the last entry that it may have held before. The node does not vote until the log
   * is repaired. Default null: nothing is missing.
   */
  readonly lost?: EntryId | null;
  /**
   * After this many ticks without a message from a leader, a follower waits for its slot, which begins within the same
   * time again. Then it campaigns (`election-timer.ts`).
   */
  readonly electionTimeoutTicks: number;
  readonly heartbeatTicks: number;
  /** Source of randomness: returns a number in [0, 1). */
  readonly random: () => number;
  /** Most appends sent to one peer and not answered yet. */
  readonly inflightMessagesMax: number;
  readonly inflightBytesMax: number;
  /** An append carries at least one entry, and further ones only as long as their total size stays within this. */
  readonly entriesBytesPerMessageMax: number;
  /**
   * A leader refuses proposals while its uncommitted entries, or the entries that its own disk has yet to write, reach
   * this size.
   */
  readonly uncommittedBytesMax: number;
  /** Whether a node asks for pre-votes before it campaigns, which does not raise the term (thesis 9.6). Default true. */
  readonly preVote?: boolean;
  /**
   * Whether a leader that does not hear a majority steps down, and nodes that hear a leader refuse votes (thesis 6.2,
   * 4.2.3). Default true.
   */
  readonly checkQuorum?: boolean;
}

export function assertOptions(options: RaftOptions): void {
  const { electionTimeoutTicks, heartbeatTicks } = options;
  assert(heartbeatTicks >= 1, 'heartbeatTicks must be at least 1');
  assert(electionTimeoutTicks > heartbeatTicks, 'electionTimeoutTicks must be greater than heartbeatTicks');
  const bounds = [
    'inflightMessagesMax',
    'inflightBytesMax',
    'entriesBytesPerMessageMax',
    'uncommittedBytesMax',
  ] as const;
  for (const name of bounds) assert(options[name] >= 1, `${name} must be at least 1`);
}
