import { setTimeout as pause } from 'node:timers/promises';
import { LogPauses } from '#consensus/collections/log-pauses.ts';
import type { MemberAddress, NodeId } from '#consensus/core/types.ts';
import {
  decideBootstrap,
  sortedMembers,
  readBootstrapResponse,
  type BootstrapResponse,
  type BootstrapDecision,
  type BootstrapState,
  type Joining,
} from './bootstrap.ts';

export interface BootstrapperOptions {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  /** The state that `openIdentity` returned. */
  readonly state: BootstrapState;
  /** Asks another member. Rejects if it does not answer in time. */
  readonly ask: (member: NodeId) => Promise<unknown>;
  /** The state must be durable when this returns. */
  readonly persist: (state: BootstrapState, joined: Joining | null) => void;
  /** More nodes that can be asked, since the leader may not be an initial member. */
  readonly others?: () => readonly NodeId[];
  /** Called when a founded node has sent the addresses of the nodes. */
  readonly onAddresses?: (addresses: readonly MemberAddress[]) => void;
  readonly newClusterId: () => string;
  readonly log: {
    info(fields: object, message: string): void;
    warn(fields: object, message: string): void;
  };
  /** Ends the wait. */
  readonly signal: AbortSignal;
  /** Pause between two rounds. */
  readonly roundMs?: number;
}

/** Why a node does not take part yet. If there is a `code`, an operator has to do what the reason says. */
export interface BootstrapWait {
  readonly reason: string;
  readonly code?: 'QUARANTINED' | 'FOUNDING_CONFLICT';
}

/**
 * The bootstrap of one node. It answers with the node's state, and asks the other members in rounds until the node is
 * founded.
 */
export class Bootstrapper {
  readonly #options: BootstrapperOptions;
  #state: BootstrapState;
  #joined: Joining | null = null;
  #waitsFor: BootstrapWait | null = null;
  readonly #reports = new LogPauses();

  constructor(options: BootstrapperOptions) {
    this.#options = options;
    this.#state = options.state;
  }

  /** The answer for nodes that ask. It always equals the state on disk. */
  answer(): BootstrapResponse {
    return { state: this.#state, members: sortedMembers(this.#options.members) };
  }

  /** The cluster id for handshakes. Null until this node is founded. */
  clusterId(): string | null {
    return this.#state.kind === 'founded' ? this.#state.clusterId : null;
  }

  /** How this node joined its cluster, if it joined after the bootstrap and since this start. */
  get joined(): Joining | null {
    return this.#joined;
  }

  /** Why this node does not take part yet. Null before the first round and after the bootstrap. */
  get waitsFor(): BootstrapWait | null {
    return this.#state.kind === 'founded' ? null : this.#waitsFor;
  }

  /** Resolves with the cluster id. Waits as long as necessary and logs the reason. Rejects only if the signal aborts. */
  async untilBootstrapped(): Promise<string> {
    for (;;) {
      this.#options.signal.throwIfAborted();
      const decision = this.#decide(await this.#askAll());
      if (decision.kind === 'become') {
        this.#become(decision.state, null);
        continue;
      }
      if (decision.kind === 'join') {
        const { clusterId } = decision.joining;
        this.#become({ kind: 'founded', clusterId }, decision.joining);
        continue;
      }
      if (this.#state.kind === 'founded') return this.#state.clusterId;
      this.#report(decision);
      await pause(this.#options.roundMs ?? 100, undefined, { signal: this.#options.signal });
    }
  }

  #decide(responses: ReadonlyMap<NodeId, BootstrapResponse>): BootstrapDecision {
    const { self, members, newClusterId } = this.#options;
    return decideBootstrap({ self, members, state: this.#state, responses, newClusterId });
  }

  #become(state: BootstrapState, joined: Joining | null): void {
    this.#options.persist(state, joined);
    this.#state = state;
    this.#joined = joined;
    const message = joined === null ? 'bootstrap state changed' : 'joined the cluster as a learner';
    this.#options.log.info({ state }, message);
  }

  async #askAll(): Promise<ReadonlyMap<NodeId, BootstrapResponse>> {
    const responses = new Map<NodeId, BootstrapResponse>();
    if (this.#state.kind === 'founded') return responses;
    const { ask, members, onAddresses, others, self } = this.#options;
    const asked = sortedMembers([...members, ...(others?.() ?? [])]).filter((id) => id !== self);
    await Promise.all(
      asked.map(async (id) => {
        // A member that does not answer is left out of this round and asked again in the next one.
        const answer = readBootstrapResponse(await ask(id).catch(() => null));
        if (answer === null) return;
        responses.set(id, answer);
        if (answer.addresses !== undefined) onAddresses?.(answer.addresses);
      }),
    );
    return responses;
  }

  #report(decision: BootstrapDecision): void {
    this.#waitsFor = describe(decision);
    if (!this.#reports.isDue(JSON.stringify(decision), performance.now())) return;
    const { log } = this.#options;
    const { code, reason } = this.#waitsFor;
    if (code === undefined) log.info(decision, reason);
    else log.warn({ code, ...decision }, reason);
  }
}

function describe(decision: BootstrapDecision): BootstrapWait {
  switch (decision.kind) {
    case 'quarantined':
      return {
        code: 'QUARANTINED',
        reason:
          'this node has no data, but its cluster exists: it waits to be added (a node that lost its disk must be removed ' +
          'first, then added again)',
      };
    case 'conflict':
      return { code: 'FOUNDING_CONFLICT', reason: decision.reason };
    case 'wait':
      return { reason: `waiting for the other initial members: ${decision.for.join(', ')}` };
    case 'become':
    case 'join':
    case 'done':
      return { reason: 'about to join' };
  }
}
