import { smallDeletionEdgesMax } from '#server/graph/limits.ts';
import type { Random } from '#tests/simulation/random.ts';
import { clusterFaultKinds, noClusterFaults, type ClusterFaultKind, type ClusterProfile } from '../cluster-profile.ts';

/** Faults that combine several conditions, those of threads, and full disks. */
const others: ReadonlySet<ClusterFaultKind> = new Set([
  'absent-one-leads',
  'leader-sleeps-alone',
  'thread-ends',
  'thread-hangs',
  'disk-full',
]);
const kindsDrawn = clusterFaultKinds.filter((kind) => !others.has(kind));

/** Each condition is drawn separately, so that a seed can be calm in one respect and extreme in another. */
export function drawAnyClusterProfile(random: Random): ClusterProfile {
  const slowNet = random.chance(0.3);
  const slowDatabase = random.chance(0.4);
  const drawn = Object.fromEntries(kindsDrawn.map((kind) => [kind, random.chance(0.6) ? random.next() : 0]));
  return {
    kind: 'any',
    nodes: random.pick([3, 3, 3, 5, 1]),
    threads: 0,
    tickMs: 25,
    electionTimeoutTicks: 14,
    heartbeatTicks: 4,
    stormSeconds: 20,
    clients: random.between(2, 6),
    thinkMs: random.pick([20, 80, 200]),
    readShare: random.pick([0.3, 0.6]),
    hubShare: random.pick([0.003, 0.003, 0.003, 0.03]),
    hubEdges: smallDeletionEdgesMax + 30,
    secondThoughtsShare: 0,
    repeatShare: 0.08,
    repeatableMax: 64,
    statusShare: 0,
    people: random.pick([3, 6, 20]),
    delayUs: slowNet ? [100, 40_000] : [50, 600],
    lossProbability: random.chance(0.3) ? 0.05 * random.next() : 0,
    macrotaskUsMax: random.pick([1, 1, 3_000, 20_000]),
    lookUs: 0,
    diskUs: random.chance(0.7) ? [50, 800] : [200, 20_000],
    slowDiskFactor: random.pick([1, 10, 40]),
    databaseUs: slowDatabase ? [500, 120_000] : [100, 1_500],
    databaseTimeoutMs: random.pick([300, 1_500]),
    lostAnswerProbability: random.chance(0.5) ? 0.03 : 0,
    cacheBytesMax: random.pick([6_000, 20_000, 1_000_000]),
    preloadPercent: 0,
    retainedEntries: random.pick([4, 32, 400]),
    behindEntriesMax: random.pick([16, 100, 2_000]),
    batchCommandsMax: random.pick([1, 4, 64]),
    segmentBytesMax: random.pick([2_000, 50_000]),
    idempotencyKeyHours: random.pick([24, 24, 0.002]),
    recentKeysMax: random.pick([8, 64, 4_096]),
    clientsAheadMs: random.pick([0, 59_000, 3_600_000]),
    mutationDeadlineMs: random.pick([600, 1_800]),
    readDeadlineMs: random.pick([400, 3_000]),
    operatorPauseMs: 0,
    faultEveryMs: random.pick([300, 900, 2_000]),
    pauseMsMax: 3_000,
    // If links are cut, they must sometimes be healed.
    faults: { ...noClusterFaults(), ...(drawn as Partial<Record<ClusterFaultKind, number>>), 'heal-links': 0.8 },
  };
}
