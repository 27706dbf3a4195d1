import { decideBootstrap } from '#consensus/driver/bootstrap.ts';
import type { BootstrapResponse, BootstrapDecision, Joining } from '#consensus/driver/bootstrap.ts';
import type { NodeId } from '#consensus/core/types.ts';
import { joiningAt } from '#server/cluster/membership/joining.ts';
import type { SimulatedNode } from './simulated-node.ts';
import type { SimulatedNetwork } from './simulated-network.ts';

const clusterId = 'simulated';

interface Surroundings {
  readonly nodes: readonly SimulatedNode[];
  readonly network: Pick<SimulatedNetwork, 'isCut'>;
}

/**
 * Decides by the real rules of the bootstrap what a node with an empty disk may do. The node asks all others, and those
 * that it can reach answer that the cluster exists. It must not continue as the member that it was, because its
 * promises are forgotten. But a leader may admit it as a learner.
 */
export function decideOnWiped(wiped: SimulatedNode, world: Surroundings): BootstrapDecision {
  const members = world.nodes.map((node) => node.id);
  const responses = new Map<NodeId, BootstrapResponse>();
  for (const other of world.nodes) {
    if (other === wiped || !reaches(other, wiped, world)) continue;
    const joining = joiningFrom(other, wiped, world);
    responses.set(other.id, {
      state: { kind: 'founded', clusterId },
      members,
      ...(joining === null ? {} : { joining }),
    });
  }
  const newClusterId = (): string => clusterId;
  return decideBootstrap({ self: wiped.id, members, state: { kind: 'empty' }, responses, newClusterId });
}

/**
 * Same rules as `JoiningAnswers`. Instead of a read index, the simulation itself checks that a majority hears the
 * leader and is not in a later term.
 */
function joiningFrom(leader: SimulatedNode, wiped: SimulatedNode, world: Surroundings): Joining | null {
  const { status } = leader;
  if (status === null || !status.ownTermCommitted) return null;
  const { voters } = status.configuration;
  const following = world.nodes.filter(
    (node) =>
      voters.includes(node.id) &&
      (node === leader || reaches(node, leader, world)) &&
      (node.status?.term ?? Infinity) <= status.term,
  );
  return following.length > voters.length / 2 ? joiningAt(status, { asker: wiped.id, clusterId }) : null;
}

function reaches(node: SimulatedNode, by: SimulatedNode, { network }: Surroundings): boolean {
  return node.isUp && !node.isPaused && !network.isCut(by.id, node.id) && !network.isCut(node.id, by.id);
}
