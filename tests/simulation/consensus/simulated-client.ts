import { Buffer } from 'node:buffer';
import { encodeConfiguration } from '#consensus/core/state/configuration.ts';
import type { Configuration, Entry, LogIndex, NodeId } from '#consensus/core/types.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from './simulated-node.ts';
import { SimulatedOperator } from './simulated-operator.ts';
import type { World } from './world.ts';

interface Proposed {
  readonly term: number;
  readonly life: number;
}

const proposalsAtOnceMax = 4;
const readTimeoutTicks = 40;
const readsWhileCutOffMax = 10;
/** In calm phases a leader with this many uncommitted entries gets no new ones, so that it can catch up. */
const uncommittedInCalmMax = 10;

/** Calls the nodes like the rest of the server does: proposals, reads, transfers, compaction and membership changes. */
export class SimulatedClient {
  proposals = 0;
  transfers = 0;
  configurations = 0;
  readonly #random: Random;
  /** By node and index: the entries that wait for their commit there. */
  readonly #waiting = new Map<SimulatedNode, Map<LogIndex, Proposed>>();

  readonly #operator: SimulatedOperator;

  constructor(random: Random) {
    this.#random = random;
    this.#operator = new SimulatedOperator(random);
  }

  /** Calls a node that considers itself leader, even if it is not. */
  act(world: World): void {
    const leaders = world.nodes.filter((node) => node.isUp && !node.isPaused && node.status?.role === 'leader');
    if (leaders.length > 0) {
      const leader = this.#random.pick(leaders);
      for (let count = this.#random.between(1, proposalsAtOnceMax); count > 0 && !isBehind(leader, world); count--)
        this.propose(leader);
      if (this.#random.chance(0.01)) this.#transfer(leader, world);
      if (world.profile.isMembershipChanging && !world.isCalm) this.#changeMembersSometimes(leader, world);
    }
    const node = this.#random.pick(world.nodes);
    if (!node.isUp) return;
    if (node.isPaused) return this.#readOncePaused(node, world);
    // Clients only know an earlier leader. Nodes that do not lead refuse.
    if (!world.isCalm && this.#random.chance(0.1)) this.propose(node);
    if (this.#random.chance(world.profile.readProbability)) this.#read(node, world);
    if (this.#random.chance(world.profile.compactProbability)) this.#compact(node);
  }

  /**
   * A leader without followers collects entries that only it has, and receives reads, even if the others have elected a
   * new one. A careless operator removes members that this leader cannot reach.
   */
  useWhileCutOff(node: SimulatedNode, world: World): void {
    if (this.#random.chance(world.profile.rashChangeProbability))
      for (let count = this.#random.between(2, 4); count > 0; count--) this.#removeOther(node);
    for (let count = this.#random.between(2, 20); count > 0; count--) this.propose(node);
    const { electionTimeoutTicks, tickUs } = world.profile;
    for (let count = this.#random.between(0, readsWhileCutOffMax); count > 0; count--) {
      const delayUs = this.#random.between(1, 10 * electionTimeoutTicks * tickUs);
      world.plan(delayUs, { node: world.nodes.indexOf(node), label: 'client of a node that was cut off' }, () => {
        if (node.isUp) this.#read(node, world);
      });
    }
  }

  propose(node: SimulatedNode): LogIndex | null {
    const length = this.#random.chance(0.05) ? 300 : this.#random.between(0, 40);
    const data = Buffer.alloc(8 + length, this.#random.below(256));
    data.writeDoubleBE(this.proposals);
    const answer = node.driver.propose({ kind: 'command', data });
    if ('refused' in answer) return null;
    this.proposals += 1;
    const waiting = this.#waiting.get(node) ?? new Map<LogIndex, Proposed>();
    waiting.set(answer.index, { term: answer.term, life: node.witness.life });
    this.#waiting.set(node, waiting);
    return answer.index;
  }

  /** Called when the node has applied these entries. Acknowledges them to the clients that proposed them there since its last start. */
  onApplied(world: World, node: SimulatedNode, entries: readonly Entry[]): void {
    const waiting = this.#waiting.get(node);
    if (waiting === undefined) return;
    for (const entry of entries) {
      const proposed = waiting.get(entry.index);
      if (proposed === undefined) continue;
      waiting.delete(entry.index);
      if (proposed.term === entry.term && proposed.life === node.witness.life)
        world.evidence.acknowledge({ entry, by: node.witness });
    }
  }

  #read(node: SimulatedNode, world: World): void {
    // The checker checks the core's answer directly, because the promise settles too late.
    node.driver.readIndex({ timeoutMs: readTimeoutTicks * (world.profile.tickUs / 1000) }).catch(() => undefined);
  }

  /** A client does not see that a process is suspended. Its request waits there. */
  #readOncePaused(node: SimulatedNode, world: World): void {
    world.plan(1, { node: world.nodes.indexOf(node), label: 'client of a paused node' }, () => {
      if (node.isUp) this.#read(node, world);
    });
  }

  #compact(node: SimulatedNode): void {
    const { appliedIndex } = node.witness;
    if (appliedIndex > 0)
      node.driver.compact((appliedIndex - this.#random.below(Math.min(20, appliedIndex))) as LogIndex);
  }

  #transfer(leader: SimulatedNode, world: World): void {
    this.transfers += 1;
    leader.driver.transferLeadership(this.#random.pick(world.nodes).id).catch(() => undefined);
  }

  #changeMembersSometimes(leader: SimulatedNode, world: World): void {
    const { newDiskProbability, rashChangeProbability } = world.profile;
    if (newDiskProbability > 0) this.configurations += this.#operator.act(leader, world);
    else if (this.#random.chance(0.2 + 0.4 * rashChangeProbability)) this.changeMembers(leader, world);
  }

  changeMembers(leader: SimulatedNode, world: World): void {
    const current = leader.status?.configuration;
    if (current === undefined) return;
    const next = nextConfiguration(current, this.#random.pick(world.nodes).id);
    // Changing two voters at once is refused, because old and new majorities need not overlap.
    const isRash = this.#random.chance(0.3 * world.profile.rashChangeProbability);
    this.#proposeMembers(leader, isRash ? nextConfiguration(next, this.#random.pick(world.nodes).id) : next);
  }

  #removeOther(leader: SimulatedNode): void {
    const current = leader.status?.configuration;
    const others = (current?.voters ?? []).filter((id) => id !== leader.id);
    if (current === undefined || others.length === 0) return;
    const removed = this.#random.pick(others);
    this.#proposeMembers(leader, { ...current, voters: current.voters.filter((id) => id !== removed) });
  }

  #proposeMembers(leader: SimulatedNode, configuration: Configuration): void {
    const answer = leader.driver.propose({ kind: 'configuration', data: encodeConfiguration(configuration) });
    if (!('refused' in answer)) this.configurations += 1;
  }
}

function isBehind(leader: SimulatedNode, world: World): boolean {
  if (!world.isCalm || leader.status === null) return false;
  return leader.status.lastIndex - leader.status.commitIndex >= uncommittedInCalmMax;
}

/** An outsider becomes a learner or a voter, a learner becomes a voter, and a voter leaves. The last voter stays. */
function nextConfiguration({ voters, learners }: Configuration, changed: NodeId): Configuration {
  const others = { voters: voters.filter((id) => id !== changed), learners: learners.filter((id) => id !== changed) };
  if (voters.includes(changed)) return voters.length > 1 ? others : { voters, learners };
  if (learners.includes(changed) || voters.length < 3) return { ...others, voters: [...others.voters, changed] };
  return { ...others, learners: [...others.learners, changed] };
}
