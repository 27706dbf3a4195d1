import { encodeConfiguration } from '#consensus/core/state/configuration.ts';
import type { Configuration, LogIndex, RaftStatus, Term } from '#consensus/core/types.ts';
import type { Random } from '../random.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { World } from './world.ts';

interface Change {
  readonly index: LogIndex;
  readonly term: Term;
  readonly configuration: Configuration;
}

/**
 * Changes members like the product does (`server/cluster/membership/membership-changes.ts`), and gives some of them new disks. A removed
 * member is emptied once its removal is committed, is added as a learner, and votes when it has caught up. Other
 * members are down in the meantime and do not know of it.
 */
export class SimulatedOperator {
  readonly #random: Random;
  /** The members after the last committed change. Null before the first. */
  #members: Configuration | null = null;
  #pending: Change | null = null;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Makes the next change if the last one has ended, on a node that considers itself leader. Returns the number of
   * changes, 0 or 1.
   */
  act(leader: SimulatedNode, world: World): number {
    const { status } = leader;
    if (status === null || !this.#isSettled(world)) return 0;
    // A node that lags behind could cause a member to be emptied that was already added again.
    if (this.#members !== null && said(status.configuration) !== said(this.#members)) return 0;
    const node = this.#random.pick(world.nodes);
    const next = node === leader ? null : nextMembers(status, node);
    if (next === null) return 0;
    const isOutsider = !isMember(status.configuration, node);
    if (isOutsider && !node.isWiped && this.#random.chance(world.profile.newDiskProbability)) world.wipe(node);
    const answer = leader.driver.propose({ kind: 'configuration', data: encodeConfiguration(next) });
    if ('refused' in answer) return 0;
    this.#pending = { ...answer, configuration: next };
    return 1;
  }

  /** Whether the outcome of the last change is known. */
  #isSettled({ evidence }: World): boolean {
    if (this.#pending === null) return true;
    const { configuration, index, term } = this.#pending;
    const committed = evidence.committedAt(index);
    if (committed === undefined) return false;
    if (committed.entry.term === term) this.#members = configuration;
    this.#pending = null;
    return true;
  }
}

/**
 * Removes a voter if a majority of the others can be reached, adds an outsider as a learner, or promotes a learner that
 * has caught up.
 */
function nextMembers(
  { commitIndex, configuration, id, progress }: RaftStatus,
  node: SimulatedNode,
): Configuration | null {
  const { learners, voters } = configuration;
  if (voters.includes(node.id)) {
    const rest = voters.filter((voter) => voter !== node.id);
    const active = rest.filter((voter) => voter === id || progress.some((peer) => peer.id === voter && peer.active));
    return active.length > rest.length / 2 ? { voters: rest, learners } : null;
  }
  if (!learners.includes(node.id)) return { voters, learners: [...learners, node.id] };
  const matchIndex = progress.find((peer) => peer.id === node.id)?.matchIndex ?? 0;
  return matchIndex >= commitIndex && node.status?.lost === undefined
    ? { voters: [...voters, node.id], learners: learners.filter((learner) => learner !== node.id) }
    : null;
}

function isMember({ learners, voters }: Configuration, { id }: SimulatedNode): boolean {
  return voters.includes(id) || learners.includes(id);
}

function said({ voters, learners }: Configuration): string {
  return JSON.stringify([voters, learners]);
}
