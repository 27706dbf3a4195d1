import { compareNodeNames, formatShare } from '../../parts/format.ts';
import type { ClusterState, NodeState, Telemetry } from './telemetry-store.ts';

type NodeStatus = 'follower' | 'leader' | 'unreachable';

/** A node as the page shows it: its own report and what is derived from it. */
export type NodeReading = ReturnType<typeof readNodes>[number];

const ROLE_WORDS: Record<NodeState['role'], string> = {
  FOLLOWER: 'follower',
  PRE_CANDIDATE: 'pre-candidate',
  CANDIDATE: 'candidate',
  LEADER: 'leader',
  LEARNER: 'learner',
};

export function readNodes(telemetry: Telemetry) {
  const { cluster } = telemetry;
  if (cluster === null) return [];
  const newest = newestCommit(cluster);
  return cluster.nodes
    .toSorted((a, b) => compareNodeNames(a.id, b.id))
    .map((node) => {
      const wanted = telemetry.wanted.get(node.id);
      const applied = BigInt(node.appliedIndex);
      return {
        node,
        status: statusOf(node, cluster),
        /** Its role or condition as displayed, such as `follower` or `unplugged`. */
        word: wordOf(node, cluster),
        /** Committed entries that it has not applied yet, counted up to the newest commit index that any node reports. */
        lag: newest > applied ? newest - applied : 0n,
        /** State of its plug switch: what the reader requested until the node confirms it, then what the node reports. */
        isPlugged: wanted ?? node.plugged,
        isConfirmed: wanted === undefined,
      };
    });
}

export function statusOf(node: NodeState, cluster: ClusterState): NodeStatus {
  if (!node.plugged || !node.reachable) return 'unreachable';
  // A replaced leader may still report itself as leader for a moment, so only the one with the newest term counts.
  const isNewest = cluster.nodes.every((other) => other.role !== 'LEADER' || !other.plugged || other.term <= node.term);
  return node.role === 'LEADER' && isNewest ? 'leader' : 'follower';
}

export function wordOf(node: NodeState, cluster: ClusterState): string {
  if (!node.plugged) return 'unplugged';
  if (!node.reachable) return 'unreachable';
  if (node.repairing) return 'repairing';
  return node.role === 'LEADER' && statusOf(node, cluster) !== 'leader' ? 'outdated leader' : ROLE_WORDS[node.role];
}

export function newestCommit(cluster: ClusterState): bigint {
  return cluster.nodes.reduce((newest, node) => {
    const commit = BigInt(node.commitIndex);
    return commit > newest ? commit : newest;
  }, BigInt(cluster.commitIndex));
}

/** The share of look-ups that the cache answered; a dash if there were none. */
export function hitRateOf(node: NodeState): string {
  return node.cache.hits + node.cache.misses === 0 ? '–' : formatShare(node.cache.hitRate);
}

/** How many voters are reachable and plugged in (`connected`), how many there are, and how many make a majority. */
export function quorumOf(cluster: ClusterState): {
  readonly connected: number;
  readonly voters: number;
  readonly needed: number;
} {
  const voters = cluster.nodes.filter((node) => node.voter);
  const connected = voters.filter((node) => node.plugged && node.reachable).length;
  return { connected, voters: voters.length, needed: Math.floor(voters.length / 2) + 1 };
}

/** Whether the cluster accepts changes (`well`), or the reason why it does not. */
export type Health = 'well' | 'no-quorum' | 'no-leader' | 'leader-alone';

export function healthOf(cluster: ClusterState): Health {
  const { connected, needed } = quorumOf(cluster);
  if (connected < needed) return 'no-quorum';
  if (cluster.leader === null) return 'no-leader';
  return cluster.hasQuorum ? 'well' : 'leader-alone';
}

/** Whether the connected node takes no part in the cluster. After each failure of a leader, this is true for a moment. */
export function isCutOff(cluster: ClusterState | null, answeringId: string | null): boolean {
  const own = cluster?.nodes.find(({ id }) => id === answeringId);
  if (cluster === null || own === undefined) return false;
  return !own.plugged || own.knownLeader === null || healthOf(cluster) !== 'well';
}
