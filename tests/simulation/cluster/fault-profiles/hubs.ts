import { deletionStepEffectsMax, smallDeletionEdgesMax } from '#server/graph/limits.ts';
import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/** Each has an inverse and a count. */
const stepEdgesMax = Math.floor(deletionStepEffectsMax / 3);

/**
 * People with many edges are created and deleted. Each deletion takes several commits, and often more than one leader.
 */
export function drawHubs(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'hubs',
    nodes: random.pick([3, 3, 5]),
    clients: random.between(2, 4),
    thinkMs: random.pick([20, 80]),
    readShare: 0.1,
    hubShare: 0.02 + 0.04 * random.next(),
    // One or two steps after the mark.
    hubEdges: random.pick([smallDeletionEdgesMax + 30, stepEdgesMax + 50]),
    people: 3,
    repeatShare: 0.2,
    statusShare: 0.4,
    delayUs: [50, 600],
    lossProbability: 0,
    macrotaskUsMax: random.pick([1, 20_000]),
    databaseUs: random.pick([
      [100, 1_500],
      [5_000, 60_000],
    ] as const),
    databaseTimeoutMs: 300,
    cacheBytesMax: random.pick([2_000, 6_000, 1_000_000]),
    retainedEntries: random.pick([1, 4, 32]),
    idempotencyKeyHours: 24,
    faultEveryMs: random.pick([300, 900]),
    faults: {
      ...noClusterFaults(),
      'crash-leader': 0.5 + random.next(),
      'pause-leader': random.next() / 2,
      partition: random.next(),
      'isolate-leader': random.next(),
      transfer: random.next(),
      'database-away': random.next() / 2,
      'database-hangs-for-leader': random.next() / 2,
      'heal-links': 1,
    },
  };
}
