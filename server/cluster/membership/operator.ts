import { TransferFailed, type RaftNode } from '#consensus/driver/raft-node.ts';
import { LinkError } from '#consensus/transport/links.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import { answeredError } from '../protocol/forward-protocol.ts';
import type { MembershipChange } from '../node-service.ts';
import {
  readOperatorAnswer,
  readOperatorRequest,
  type OperatorAnswer,
  type OperatorRequest,
} from '../protocol/monitor-protocol.ts';
import { bestSuccessor } from '../raft-status.ts';
import { catchUpMsMax, type Membership } from './membership-changes.ts';

export interface OperatorOptions extends Pick<
  NodeCore,
  'self' | 'links' | 'clock' | 'log' | 'raftStatus' | 'progress' | 'members'
> {
  readonly raft: Pick<RaftNode, 'transferLeadership' | 'status'>;
  readonly membership: Membership;
  readonly isCold: (id: NodeId) => boolean;
  /**
   * Reports a change that the cluster view shows. When this returns, the other nodes have been sent the report, and so before the answer.
   */
  readonly changed: () => void;
}

const requestMsMax = 1_500;
/** A transfer takes up to an election timeout, and is known to have failed after that. */
const transferMsMax = 4_000;
/** The time for a change of the members, beyond the time that a new one may take to catch up. */
const membershipMsMax = 10_000;
/** How long a change of the members waits for another leader, if the former one stopped leading before it made the change. */
const successorMsMax = 2_000;
/** How long the answer waits until this node shows the change. */
const shownMsMax = 1_000;

/**
 * Commands of an operator to the running cluster. The node that a command is about executes it. It gets the command over the `monitor`
 * channel, even while it is unplugged. Commands are not retried, since the operator sees the result. The exception is a change of the
 * members, which is sent to the next leader if the former one stopped leading.
 */
export class Operator {
  readonly #options: OperatorOptions;

  constructor(options: OperatorOptions) {
    this.#options = options;
  }

  async setPlugged(node: NodeId, plugged: boolean): Promise<void> {
    await this.#at(node, { about: 'plug', plugged }, requestMsMax);
  }

  async setLink(from: NodeId, to: NodeId, connected: boolean): Promise<void> {
    this.#checkMember(to);
    if (from === to) throw new GraphError('BAD_INPUT', `${from} has no link to itself: name two nodes`);
    await this.#at(from, { about: 'link', to, connected }, requestMsMax);
  }

  async transferLeadership(to: NodeId): Promise<void> {
    this.#checkMember(to);
    const { leader } = this.#options.raftStatus.now;
    if (leader === null) throw new GraphError('NO_LEADER', 'there is no leader that could transfer leadership');
    if (leader === to) return;
    await this.#at(leader, { about: 'transfer', to }, transferMsMax);
    // The transfer is done. Ask the new leader once: its report arrives before its answer, so this node then shows the right leader.
    await this.#at(to, { about: 'transfer', to }, shownMsMax).catch(() => undefined);
  }

  /** Resolves when the change is committed and this node shows it. A node that lags far behind does not delay it further. */
  async changeMembers(change: MembershipChange): Promise<void> {
    const { clock, progress, raftStatus } = this.#options;
    const deadline = clock.monotonicMs() + catchUpMsMax + membershipMsMax;
    let { leader } = raftStatus.now;
    if (leader === null) throw new GraphError('NO_LEADER', 'there is no leader to change the members');
    let answer: OperatorAnswer | null = null;
    while (answer === null) {
      try {
        answer = await this.#at(leader, { about: 'member', change }, deadline - clock.monotonicMs());
      } catch (error) {
        // After NO_LEADER no proposal is left without an answer. If the first step of an addition is done, the next leader continues with
        // the second.
        if (!(error instanceof GraphError) || error.code !== 'NO_LEADER') throw error;
        leader = await this.#successorOf(leader, Math.min(deadline, clock.monotonicMs() + successorMsMax));
        if (leader === null) throw error;
      }
    }
    await progress.whenApplied(answer.index, clock.monotonicMs() + shownMsMax)?.catch(() => undefined);
  }

  /** Another node that leads before the deadline; null if none does. */
  async #successorOf(former: NodeId, deadlineMs: number): Promise<NodeId | null> {
    const { clock, raftStatus } = this.#options;
    for (;;) {
      const { leader } = raftStatus.now;
      if (leader !== null && leader !== former) return leader;
      const leftMs = deadlineMs - clock.monotonicMs();
      if (leftMs <= 0) return null;
      await raftStatus.changedWithin(leftMs);
    }
  }

  /** Executes a request that came from another node. */
  async onRequest(payload: unknown): Promise<OperatorAnswer> {
    return this.#execute(readOperatorRequest(payload));
  }

  async #at(node: NodeId, request: OperatorRequest, timeoutMs: number): Promise<OperatorAnswer> {
    const { self, links } = this.#options;
    if (request.about !== 'member') this.#checkMember(node);
    if (node === self) return this.#execute(request);
    try {
      return readOperatorAnswer(await links.request(node, 'monitor', request, { timeoutMs }));
    } catch (error) {
      throw operatorFailure(error, node);
    }
  }

  async #execute(request: OperatorRequest): Promise<OperatorAnswer> {
    const { changed, links, log, raft, self } = this.#options;
    log.info({ request }, 'an operator asked for this');
    switch (request.about) {
      case 'plug':
        links.setPlugged(request.plugged);
        changed();
        return inNoCommit;
      case 'link':
        links.setCut(request.to, !request.connected);
        changed();
        return inNoCommit;
      case 'transfer':
        if (!raft.status().configuration.voters.includes(request.to))
          throw new GraphError('CONFLICT', `${request.to} is not a voter, so it cannot become the leader`);
        if (request.to !== self) await this.#handOver(request.to);
        changed();
        return inNoCommit;
      case 'member':
        return this.#changeMembers(request.change);
    }
  }

  async #changeMembers(change: MembershipChange): Promise<OperatorAnswer> {
    const { changed, isCold, membership, raft, self } = this.#options;
    const successor = change.kind === 'remove' && change.id === self ? bestSuccessor(raft.status(), isCold) : null;
    if (successor !== null) {
      // A leader that is to be removed hands over first, so that writes continue without a pause. If no other node takes over, it leads
      // until its removal is committed.
      const isHandedOver = await this.#handOver(successor).then(
        () => true,
        () => false,
      );
      if (isHandedOver) return this.#at(successor, { about: 'member', change }, membershipMsMax);
    }
    const index = await membership.change(change);
    changed();
    return { index };
  }

  async #handOver(to: NodeId): Promise<void> {
    try {
      await this.#options.raft.transferLeadership(to);
    } catch (error) {
      if (error instanceof TransferFailed) throw new GraphError('CONFLICT', error.message);
      throw error;
    }
  }

  #checkMember(node: NodeId): void {
    if (!this.#options.members().includes(node)) throw new GraphError('NOT_FOUND', `the cluster has no node ${node}`);
  }
}

const inNoCommit: OperatorAnswer = { index: 0 as LogIndex };

function operatorFailure(error: unknown, node: NodeId): Error {
  const answered = answeredError(error);
  if (answered !== null) return answered;
  if (!(error instanceof LinkError)) return error instanceof Error ? error : new Error(String(error));
  const message = `${node} did not answer: ${error.message}`;
  if (error.kind === 'unsent') return new GraphError('NO_LEADER', message);
  return new GraphError('OUTCOME_UNKNOWN', `it is unknown whether this took effect (${message}): check the cluster`);
}
