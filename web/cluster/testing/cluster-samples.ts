import type { ClusterState, NodeState, Telemetry } from '../telemetry/telemetry-store.ts';

/** A healthy node as a cluster would report it, with the changes that a test needs. */
export function nodeOf(id: string, change: Partial<NodeState> = {}): NodeState {
  return {
    id,
    publicUrl: `http://10.0.0.1/${id}`,
    role: 'FOLLOWER',
    voter: true,
    term: 3,
    votedFor: 'n1',
    knownLeader: 'n1',
    firstIndex: '1',
    lastIndex: '10',
    commitIndex: '10',
    appliedIndex: '10',
    plugged: true,
    repairing: false,
    reachable: true,
    uptimeSeconds: 1,
    cache: { entries: 0, hits: 0, misses: 0, hitRate: 0 },
    ...change,
  };
}

export function linkOf(from: string, to: string): ClusterState['links'][number] {
  return { from, to, connected: true, roundTripMs: 0.5, matchIndex: null };
}

/** Every direction of every link is open, unless a test says otherwise. */
export function clusterOf(change: Partial<ClusterState>): ClusterState {
  const { nodes = [nodeOf('n1', { role: 'LEADER' }), nodeOf('n2'), nodeOf('n3')] } = change;
  return {
    id: 'local',
    term: 3,
    hasQuorum: true,
    commitIndex: '10',
    leader: { id: 'n1' },
    nodes,
    links: nodes.flatMap(({ id }) => nodes.filter((other) => other.id !== id).map((other) => linkOf(id, other.id))),
    database: { kind: 'sqlite', available: true, materializedIndex: '10', behind: 0 },
    commits: { mutationsPerSecond: 0, p50Ms: null, p99Ms: null },
    ...change,
  };
}

export function telemetryOf(cluster: ClusterState | null, change: Partial<Telemetry> = {}): Telemetry {
  return {
    cluster,
    leaderlessSinceMs: null,
    differingSinceMs: null,
    databaseAwaySinceMs: null,
    wanted: new Map(),
    commitSamples: [],
    ...change,
  };
}
