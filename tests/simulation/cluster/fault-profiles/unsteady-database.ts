import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * A database that becomes unavailable, loses data or hangs, for all nodes or only for the leader, while leaders fail
 * and others take over.
 */
export function drawUnsteadyDatabase(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'unsteady-database',
    nodes: random.pick([3, 3, 5, 1]),
    clients: random.between(3, 6),
    thinkMs: random.pick([20, 80, 200]),
    readShare: random.pick([0.2, 0.5]),
    hubShare: random.pick([0, 0.02]),
    people: random.pick([3, 10]),
    repeatShare: 0.2,
    repeatableMax: random.pick([6, 64]),
    statusShare: 0.4,
    delayUs: [50, 600],
    macrotaskUsMax: random.pick([1, 20_000, 100_000]),
    databaseUs: random.pick([
      [100, 1_500],
      [500, 40_000],
      [10_000, 120_000],
    ] as const),
    databaseTimeoutMs: 300,
    lostAnswerProbability: random.pick([0, 0.03, 0.1]),
    cacheBytesMax: random.pick([2_000, 6_000, 20_000]),
    retainedEntries: random.pick([4, 16, 64]),
    behindEntriesMax: random.pick([16, 100]),
    idempotencyKeyHours: 24,
    clientsAheadMs: random.pick([0, 59_000, 3_600_000]),
    recentKeysMax: random.pick([8, 64, 4_096]),
    faultEveryMs: random.pick([300, 900]),
    pauseMsMax: 1_500,
    faults: {
      ...noClusterFaults(),
      'database-away': random.next(),
      'database-hangs': random.next() / 2,
      'database-hangs-for-leader': random.next(),
      'database-goes-back': 0.5 + random.next(),
      'crash-leader': random.next(),
      'isolate-leader': random.next() / 2,
      'pause-leader': 2 * random.next(),
      'leader-sleeps-alone': random.next(),
      transfer: random.next(),
      'heal-links': 1,
    },
  };
}
