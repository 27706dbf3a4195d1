import type { RaftStatus, PeerProgress } from '#consensus/core/types.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { Clock } from './clock.ts';
import type { NodeRole } from './node-service.ts';
import { Signal } from './signal.ts';

export const nodeRoleOf: Readonly<Record<RaftStatus['role'], NodeRole>> = {
  follower: 'FOLLOWER',
  'pre-candidate': 'PRE_CANDIDATE',
  candidate: 'CANDIDATE',
  leader: 'LEADER',
  learner: 'LEARNER',
};

/** The parts of the Raft status that decide who leads and who votes, as this node knows them. */
export type Leadership = Pick<
  RaftStatus,
  | 'role'
  | 'term'
  | 'votedFor'
  | 'leader'
  | 'hasQuorum'
  | 'ownTermCommitted'
  | 'commitIndex'
  | 'transferringTo'
  | 'configuration'
  | 'lost'
>;

type Listener = (now: Leadership, before: Leadership) => void;

/** Keeps the last Raft status, and notifies the parts of this node when there is a new one. */
export class RaftStatusWatch {
  readonly #listeners: Listener[] = [];
  readonly #changed: Signal;
  #now: Leadership;
  #everLed: boolean;

  constructor(clock: Clock, status: RaftStatus) {
    this.#changed = new Signal(clock);
    this.#now = status;
    this.#everLed = status.leader !== null;
  }

  get now(): Leadership {
    return this.#now;
  }

  /** Whether this node has known a leader since its start. */
  get hasKnownLeader(): boolean {
    return this.#everLed;
  }

  /** Calls the listener when more than the commit index has changed. Listeners are called in the order of registration, and must not throw. */
  onChange(listener: Listener): void {
    this.#listeners.push(listener);
  }

  update(status: RaftStatus): void {
    const before = this.#now;
    this.#now = status;
    if (status.leader !== null) this.#everLed = true;
    const isSameLeader = status.leader === before.leader && status.term === before.term && status.role === before.role;
    const isSame =
      isSameLeader &&
      status.ownTermCommitted === before.ownTermCommitted &&
      status.transferringTo === before.transferringTo &&
      status.configuration === before.configuration &&
      status.lost === before.lost;
    if (!isSame) for (const listener of this.#listeners) listener(status, before);
    if (isSameLeader) return;
    this.#changed.wakeAll();
  }

  /** Resolves at the next change of role, term or leader, at the latest after `delayMs`. */
  changedWithin(delayMs: number, signal?: AbortSignal): Promise<void> {
    return this.#changed.wait({ withinMs: delayMs, signal });
  }
}

/** The nodes that could take over from this leader: the other voters that answer it. Warm ones come first, then those with most of the log. */
export function successors(
  { configuration, id: self, progress }: RaftStatus,
  isCold: (id: NodeId) => boolean,
): readonly PeerProgress[] {
  return progress
    .filter(({ id, active }) => id !== self && active && configuration.voters.includes(id))
    .toSorted(
      (left, right) => Number(isCold(left.id)) - Number(isCold(right.id)) || right.matchIndex - left.matchIndex,
    );
}

/** The node that should take over. Null if there is none, or if this node does not lead. */
export function bestSuccessor(status: RaftStatus, isCold: (id: NodeId) => boolean): NodeId | null {
  return status.role === 'leader' ? (successors(status, isCold)[0]?.id ?? null) : null;
}

/** How far a node that keeps up may be behind its leader. */
export const behindMsMax = 1_000;
const marksMax = 4;

interface Mark {
  readonly index: LogIndex;
  /** Monotonic milliseconds. */
  readonly sinceMs: number;
}

/**
 * Remembers how much of the log was committed a moment ago, as far as this node knows. A node that has applied as much is only that
 * moment behind, however large the entries are.
 */
export class CommittedBefore {
  readonly #clock: Clock;
  /** The oldest first. The first mark counts at once: until then this node knew nothing of the log of the others. */
  readonly #marks: Mark[] = [];

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `index` is committed, as this node has just learned. 0 says nothing: a leader sends it until it knows what this node has. */
  note(index: LogIndex): void {
    const { index: known, sinceMs } = this.#marks.at(-1) ?? { index: 0, sinceMs: Number.NEGATIVE_INFINITY };
    const nowMs = this.#clock.monotonicMs();
    if (index <= known || nowMs - sinceMs < behindMsMax / marksMax) return;
    this.#marks.push({ index, sinceMs: nowMs });
    if (this.#marks.length > 1 && this.#isDue(this.#marks[1])) this.#marks.shift();
  }

  /** 0: this node does not know how much is committed. */
  get index(): LogIndex {
    return (this.#marks.findLast((mark) => this.#isDue(mark)) ?? this.#marks[0])?.index ?? (0 as LogIndex);
  }

  #isDue(mark: Mark | undefined): boolean {
    return mark !== undefined && this.#clock.monotonicMs() - mark.sinceMs >= behindMsMax;
  }
}
