import { delay } from '#consensus/collections/timer-clock.ts';
import { encodeConfiguration, membersOf } from '#consensus/core/state/configuration.ts';
import type { Configuration, MemberAddress, RaftStatus } from '#consensus/core/types.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import type { Links } from '#consensus/transport/links.ts';
import { isNodeId, readAddress, readOrigin, writeAddress } from '#server/config/address.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import type { MembershipChange } from '../node-service.ts';
import type { AddressBook } from './address-book.ts';

interface MembershipOptions extends Pick<NodeCore, 'clock' | 'progress'> {
  readonly links: Pick<Links, 'states'>;
  readonly raft: Pick<RaftNode, 'status' | 'propose' | 'entries'>;
  readonly addresses: AddressBook;
  readonly electionTimeoutMs: number;
}

/** How long a new node may take to copy the log before it is made a voter. */
export const catchUpMsMax = 20_000;
/** How long a change waits for another one, or for a hand-over, to end. */
const queuedMsMax = 2_000;
/** How long a change waits for its commit. */
const commitMsMax = 5_000;
const lookMs = 10;
/** Far more than anybody runs. Each member costs a connection and a copy of every entry. */
const membersMax = 64;

/**
 * Changes of the membership, at the leader. One node is added or removed at a time (Ongaro's thesis, 4.1), and a new one is a learner until
 * it has caught up (thesis 4.2.1). Nothing is retried, since the operator sees the result. An addition that was interrupted continues when
 * it is asked for again.
 */
export class Membership {
  readonly #options: MembershipOptions;
  #isChanging = false;

  constructor(options: MembershipOptions) {
    this.#options = options;
  }

  /** Resolves to the index of the commit that holds the change. Rejects with a GraphError that says why there is none. */
  async change(change: MembershipChange): Promise<LogIndex> {
    switch (change.kind) {
      case 'add': {
        const address = readNewAddress(change);
        if (change.voter && this.#isLearnerAt(address)) return this.#promote(change.id);
        const index = await this.#addLearner(address);
        return change.voter ? this.#promote(change.id) : index;
      }
      case 'promote':
        return this.#promote(change.id);
      case 'remove':
        return this.#commit((status) => this.#without(status, change.id));
    }
  }

  /**
   * Whether an earlier addition got only as far as its first step, because the leader stopped leading or the node took too long to catch
   * up.
   */
  #isLearnerAt({ id, peer, publicUrl }: MemberAddress): boolean {
    const { learners, addresses } = leading(this.#options.raft).configuration;
    const known = addresses?.find((address) => address.id === id);
    return learners.includes(id) && known?.peer === peer && known.publicUrl === publicUrl;
  }

  async #addLearner(address: MemberAddress): Promise<LogIndex> {
    const { addresses, raft } = this.#options;
    // Throws if the node cannot be added, before an address is dialled that may be wrong.
    this.#withLearner(leading(raft), address);
    this.#dial(address);
    try {
      return await this.#commit((status) => this.#withLearner(status, address));
    } catch (error) {
      addresses.onNotAdded(address.id);
      throw error;
    }
  }

  /** Dials the node before it becomes a member: a node that may not be dialled should not become one. */
  #dial(address: MemberAddress): void {
    try {
      this.#options.addresses.onReceived(address);
    } catch (error) {
      throw new GraphError('BAD_INPUT', error instanceof Error ? error.message : String(error));
    }
  }

  async #promote(id: NodeId): Promise<LogIndex> {
    await this.#caughtUp(id);
    return this.#commit((status) => withVoter(status, id));
  }

  /** Waits until the changes before it are done, proposes the configuration that `next` makes of the one in force, and waits for the commit. */
  async #commit(next: (status: RaftStatus) => Configuration): Promise<LogIndex> {
    const { clock, raft } = this.#options;
    const deadline = clock.monotonicMs() + queuedMsMax;
    let reason = 'another change of the members is in progress';
    for (;;) {
      if (!this.#isChanging) {
        // In one tick, so that the configuration cannot change before the proposal.
        const data = encodeConfiguration(next(leading(raft)));
        const proposed = raft.propose({ kind: 'configuration', data });
        if (!('refused' in proposed)) return this.#committed(proposed);
        assert(proposed.refused !== 'configuration-invalid', 'a change of one member yields a configuration');
        if (proposed.refused === 'transferring') reason = 'leadership is being transferred';
        if (proposed.refused === 'tail-full') reason = 'the log is full of entries that wait for a majority';
      }
      if (clock.monotonicMs() >= deadline) throw new GraphError('CONFLICT', `${reason}; nothing was changed`);
      await delay(clock, lookMs);
    }
  }

  async #committed(proposed: { readonly index: LogIndex; readonly term: number }): Promise<LogIndex> {
    const { clock, progress, raft } = this.#options;
    const { index, term } = proposed;
    this.#isChanging = true;
    try {
      await progress.whenApplied(index, clock.monotonicMs() + commitMsMax);
    } catch {
      const message =
        'it is unknown whether the members were changed, because no majority has confirmed it yet: check the members';
      throw new GraphError('OUTCOME_UNKNOWN', message);
    } finally {
      this.#isChanging = false;
    }
    const entry = raft.entries(index, 1)[0];
    if (entry?.index === index && entry.term !== term)
      throw new GraphError('CONFLICT', 'another node became the leader first; nothing was changed');
    return index;
  }

  #withLearner({ configuration }: RaftStatus, address: MemberAddress): Configuration {
    const { id } = address;
    const members = membersOf(configuration);
    if (members.includes(id)) {
      const role = configuration.voters.includes(id) ? 'votes' : 'is a learner';
      throw new GraphError('CONFLICT', `${id} is already a member: it ${role}`);
    }
    if (members.length >= membersMax)
      throw new GraphError('LIMIT_EXCEEDED', `a cluster has at most ${membersMax} members`);
    for (const member of members) {
      const known = this.#options.addresses.of(member);
      if (known === null) continue;
      if (known.peer === address.peer || known.publicUrl === address.publicUrl) {
        const taken = known.peer === address.peer ? address.peer : address.publicUrl;
        throw new GraphError('CONFLICT', `${member} already has the address ${taken}`);
      }
    }
    const { voters, learners, addresses } = configuration;
    return { voters, learners: [...learners, id], addresses: [...(addresses ?? []), address] };
  }

  #without({ configuration, id: self, progress }: RaftStatus, id: NodeId): Configuration {
    const states = this.#options.links.states();
    const { addresses, learners } = configuration;
    if (!membersOf(configuration).includes(id)) throw notMember(id);
    const voters = configuration.voters.filter((voter) => voter !== id);
    if (voters.length === 0) throw new GraphError('CONFLICT', `${id} is the last voter, and a cluster needs one`);
    const hasAnswered = (voter: NodeId): boolean =>
      states.some(({ to, open }) => to === voter && open) && progress.some((peer) => peer.id === voter && peer.active);
    const active = voters.filter((voter) => voter === self || hasAnswered(voter));
    if (configuration.voters.includes(id) && active.length <= voters.length / 2) {
      const rest = `of the voters ${voters.join(', ')} only ${active.join(', ') || 'none'} can be reached`;
      throw new GraphError('CONFLICT', `without ${id} the cluster would have no majority: ${rest}`);
    }
    return {
      voters,
      learners: learners.filter((learner) => learner !== id),
      ...(addresses === undefined ? {} : { addresses: addresses.filter((address) => address.id !== id) }),
    };
  }

  /**
   * Waits until the node has caught up, in rounds (thesis 4.2.1). Each round copies what the log held when the round began. A node that
   * completes a round within an election timeout keeps up, and will hold nothing up as a voter. The first round begins when the node has
   * acknowledged an entry. Only then is it known how far its log must reach before it may vote (`consensus/driver/bootstrap.ts`).
   */
  async #caughtUp(id: NodeId): Promise<void> {
    const { clock, electionTimeoutMs, raft } = this.#options;
    const deadline = clock.monotonicMs() + catchUpMsMax;
    let round: { readonly target: LogIndex; readonly startedMs: number } | null = null;
    for (;;) {
      const status = leading(raft);
      const { configuration, lastIndex, progress } = status;
      if (configuration.voters.includes(id)) throw new GraphError('CONFLICT', `${id} votes already`);
      if (!configuration.learners.includes(id)) throw notMember(id);
      const nowMs = clock.monotonicMs();
      const peer = progress.find((each) => each.id === id);
      if (peer !== undefined && peer.matchIndex >= (round?.target ?? 1)) {
        if (round !== null && peer.active && nowMs - round.startedMs <= electionTimeoutMs) return;
        round = { target: lastIndex, startedMs: nowMs };
      }
      if (nowMs >= deadline) {
        const has =
          peer === undefined || peer.matchIndex === 0
            ? 'has not answered'
            : `has ${peer.matchIndex} of ${lastIndex} entries`;
        const message = `${id} did not catch up within ${Math.round(catchUpMsMax / 1_000)} s (it ${has}). It stays a learner; promote it when it has caught up`;
        throw new GraphError('DEADLINE_EXCEEDED', message);
      }
      await delay(clock, lookMs);
    }
  }
}

function leading(raft: Pick<RaftNode, 'status'>): RaftStatus {
  const status = raft.status();
  if (status.role !== 'leader')
    throw new GraphError('NO_LEADER', `${status.id} is no longer the leader: check the members`);
  return status;
}

function withVoter({ configuration }: RaftStatus, id: NodeId): Configuration {
  const { voters, learners } = configuration;
  if (!learners.includes(id)) throw notMember(id);
  return { ...configuration, voters: [...voters, id], learners: learners.filter((learner) => learner !== id) };
}

function readNewAddress({ id, peer, publicUrl }: Extract<MembershipChange, { kind: 'add' }>): MemberAddress {
  if (!isNodeId(id))
    throw new GraphError(
      'BAD_INPUT',
      `${JSON.stringify(id)} is not a valid node id: use 1 to 64 letters, digits, ".", "_" and "-"`,
    );
  const address = readAddress(peer.replace(/^tcp:\/\//, ''));
  if (address === null || address.port === 0)
    throw new GraphError(
      'BAD_INPUT',
      `${JSON.stringify(peer)} is not a valid peerUrl: give host:port, where the other nodes reach ${id}`,
    );
  const origin = readOrigin(publicUrl);
  if (origin === null)
    throw new GraphError(
      'BAD_INPUT',
      `${JSON.stringify(publicUrl)} is not a valid publicUrl: give an http or https URL without a path`,
    );
  return { id, peer: writeAddress(address), publicUrl: origin };
}

function notMember(id: NodeId): GraphError {
  return new GraphError('NOT_FOUND', `the cluster has no node ${id}`);
}
