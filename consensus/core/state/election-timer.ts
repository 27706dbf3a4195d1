import type { RaftOptions, Configuration, NodeId, Role } from '../types.ts';

/** Ticks within which a vote is normally requested, written and answered, unless the machine is badly overloaded. */
const slotTicksMax = 3;

/** The state that determines the wait. */
interface Candidacy {
  readonly options: Pick<RaftOptions, 'electionTimeoutTicks' | 'random'>;
  readonly id: NodeId;
  readonly role: Role;
  readonly preVote: boolean;
  readonly leader: NodeId | null;
  readonly configuration: Configuration;
  readonly leaderPauses: Pick<LeaderPauses, 'graceTicks'>;
}

/**
 * How long a node waits before it campaigns (Raft paper 5.2), in ticks. With an election timeout of n, always less than
 * 2n + n/4, and n more for a leader that has paused before.
 *
 * The paper draws every wait at random, so that two candidates rarely collide. They still do: in a cluster of three,
 * the two survivors campaign within each other's round trip about once in ten times, and then both wait for another
 * timeout. So the followers of a lost leader get staggered slots, ordered by their position after it in the list of
 * voters. One can win before the next one begins. Only the moment within its slot is random.
 *
 * A pre-candidate that got no answer waits for less than a full timeout: its pre-vote has shown that there is no
 * leader. This wait is drawn at random, since the slots did not help. A node that is the only voter does not wait for
 * others at all, only for its own disk.
 */
export function electionTicks(raft: Candidacy): number {
  const { electionTimeoutTicks, random } = raft.options;
  const isAsking = raft.role === 'pre-candidate' || raft.role === 'candidate';
  const drawn = Math.floor(random() * electionTimeoutTicks);
  if (isAsking && raft.preVote) return Math.max(2, Math.floor(electionTimeoutTicks / 4)) + drawn;
  if (!isAsking && isOnlyVoter(raft)) return 1;
  if (raft.leader === null || isAsking) return electionTimeoutTicks + drawn;
  return electionTimeoutTicks + raft.leaderPauses.graceTicks + slotTicks(raft);
}

function isOnlyVoter({ id, configuration }: Candidacy): boolean {
  return configuration.voters.length === 1 && configuration.voters[0] === id;
}

/**
 * The slot begins after the others have waited for a full election timeout too, because before that they would refuse
 * their vote (thesis 4.2.3). They may have heard the leader up to a tick later than this node. Invariant: less than the
 * election timeout.
 */
function slotTicks(raft: Candidacy): number {
  const { electionTimeoutTicks, random } = raft.options;
  const { voters } = raft.configuration;
  const leaderPosition = raft.leader === null ? 0 : Math.max(0, voters.indexOf(raft.leader));
  const position = Math.max(0, voters.indexOf(raft.id));
  const slot = (position - leaderPosition - 1 + voters.length) % Math.max(1, voters.length);
  const length = Math.max(
    1,
    Math.min(slotTicksMax, Math.floor((electionTimeoutTicks - 1) / Math.max(1, voters.length))),
  );
  return Math.min(electionTimeoutTicks - 1, 1 + slot * length + Math.floor(random() * (length - 1)));
}

/** For how many election timeouts a pause is remembered: half a minute with the default settings. */
const memoryTimeouts = 100;

/**
 * Remembers the longest recent pause of a leader, in which it sent nothing although it was alive. Garbage collection or
 * a busy machine pauses a leader for a moment, and usually does so again. A follower that has seen such a pause waits
 * up to twice as long before it campaigns, because replacing a leader that is about to continue would only interrupt
 * writes. A dead leader is detected by its closed connections, without any timeout.
 */
export class LeaderPauses {
  readonly #electionTimeoutTicks: number;
  /** 0: no pause was long enough to matter. */
  #longestTicks = 0;
  #seenAtTick = 0;

  constructor(electionTimeoutTicks: number) {
    this.#electionTimeoutTicks = electionTimeoutTicks;
  }

  /** Called for each message of the leader. `silentTicks`: ticks since the previous message. */
  onMessage(silentTicks: number, nowTick: number): void {
    if (this.#longestTicks > 0 && nowTick - this.#seenAtTick > memoryTimeouts * this.#electionTimeoutTicks)
      this.#longestTicks = 0;
    if (2 * silentTicks <= this.#electionTimeoutTicks || silentTicks < this.#longestTicks) return;
    this.#longestTicks = silentTicks;
    this.#seenAtTick = nowTick;
  }

  /** Ticks to wait for the leader in addition to the election timeout; at most one more election timeout. */
  get graceTicks(): number {
    const timeout = this.#electionTimeoutTicks;
    return Math.min(timeout, Math.max(0, 2 * this.#longestTicks - timeout));
  }
}
