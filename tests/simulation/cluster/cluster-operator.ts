import { decideBootstrap, readBootstrapResponse, type BootstrapResponse } from '#consensus/driver/bootstrap.ts';
import type { MembershipChange } from '#server/cluster/node-service.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import type { Random } from '../random.ts';
import { ClusterCalls } from './cluster-calls.ts';
import type { ClusterNode } from './cluster-node.ts';
import type { ClusterWorld } from './cluster-world.ts';

/** Two members can be changed at the same time: one is down and removed, while another gets a new disk. */
const hands = 2;
const newDiskShare = 0.7;
/** Commands may take long. If a node does not answer, the operator checks the result through another one. */
const timeoutMs = 8_000;
const askAgainMs = 100;

/** Removes members, gives most of them a new disk, and adds them again, as described in `server/cluster/README.md`. */
export class ClusterOperator {
  readonly #world: ClusterWorld;
  readonly #random: Random;
  readonly #calls: ClusterCalls;
  readonly #inWork = new Set<ClusterNode>();
  #busy = 0;
  #isOver = false;

  constructor(world: ClusterWorld, random: Random) {
    this.#world = world;
    this.#random = random;
    this.#calls = new ClusterCalls(world, random.fork());
  }

  begin(): void {
    if (this.#world.profile.operatorPauseMs === 0) return;
    for (let hand = 0; hand < hands; hand++) {
      this.#busy += 1;
      void this.#work().then(() => (this.#busy -= 1));
    }
  }

  /** Starts nothing new. `isQuiet` tells when the current change has ended. */
  end(): void {
    this.#isOver = true;
  }

  get isQuiet(): boolean {
    return this.#busy === 0;
  }

  async #work(): Promise<void> {
    while (!this.#isOver) {
      await this.#pause();
      await this.#alone(this.#random.pick(this.#world.nodes), async (node) => {
        if (await this.#change({ kind: 'remove', id: node.id })) await this.#bringBack(node);
      });
    }
    // A removal without an answer may have taken effect.
    for (const each of this.#world.nodes) await this.#alone(each, (node) => this.#add(node));
  }

  /**
   * Skips a node that the other operator is changing. Otherwise one could add a node that the other has removed and is
   * about to empty.
   */
  async #alone(node: ClusterNode, run: (node: ClusterNode) => Promise<void>): Promise<void> {
    if (this.#inWork.has(node)) return;
    this.#inWork.add(node);
    await run(node);
    this.#inWork.delete(node);
  }

  async #bringBack(node: ClusterNode): Promise<void> {
    await this.#pause();
    if (this.#random.chance(newDiskShare)) {
      this.#world.crash(node, 'process');
      node.empty();
      void this.#letIn(node);
    }
    await this.#add(node);
  }

  async #add({ id }: ClusterNode): Promise<void> {
    const addition = { kind: 'add', id, peer: `${id}:1`, publicUrl: `http://${id}`, voter: true } as const;
    while (!(await this.#change(addition))) await this.#pause();
  }

  /** Whether the change is in force, through this command or an earlier one without an answer. */
  async #change(change: MembershipChange): Promise<boolean> {
    const asked = this.#random.pick(this.#world.nodes);
    if (!asked.isUp || asked.isPaused) return false;
    const outcome = asked.service.changeMembers(change).then(
      () => true,
      (error: unknown) => isSoAlready(error, change),
    );
    return Promise.race([outcome, this.#calls.pause(timeoutMs).then(() => false)]);
  }

  /** Asks the other nodes in rounds with the same rules as `bootstrapper.ts`. */
  async #letIn(node: ClusterNode): Promise<void> {
    const members = this.#world.nodes.map(({ id }) => id);
    while (node.isEmptied) {
      await this.#calls.pause(askAgainMs);
      const received = new Map<NodeId, BootstrapResponse>();
      for (const other of this.#world.nodes) {
        const answer = await this.#ask(other, node);
        if (answer !== null) received.set(other.id, answer);
      }
      const state = { kind: 'empty' } as const;
      const decision = decideBootstrap({
        self: node.id,
        members,
        state,
        responses: received,
        newClusterId: () => 'another',
      });
      if (decision.kind !== 'join') continue;
      this.#world.count('new disks');
      node.join(decision.joining);
    }
  }

  async #ask(other: ClusterNode, asker: ClusterNode): Promise<BootstrapResponse | null> {
    const { network } = this.#world;
    if (!other.isUp || other.isPaused || network.isCut(asker.id, other.id) || network.isCut(other.id, asker.id))
      return null;
    const answer = other.links.answer(asker.id, 'monitor', { about: 'founding' });
    return readBootstrapResponse(await Promise.race([answer, this.#calls.pause(askAgainMs)]));
  }

  #pause(): Promise<void> {
    return this.#calls.pause(2 * this.#world.profile.operatorPauseMs * this.#random.next());
  }
}

function isSoAlready(error: unknown, { kind }: MembershipChange): boolean {
  if (!(error instanceof GraphError)) throw error;
  return kind === 'remove' ? error.code === 'NOT_FOUND' : error.message.endsWith('it votes');
}
