import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * Single connections stall repeatedly, so that data on one connection overtakes data on another. A value may arrive
 * before the entries that created it, or long after them. There are few people, and all clients read them all the time.
 */
export function drawStalls(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'stalls',
    nodes: 3,
    clients: random.between(6, 10),
    thinkMs: random.pick([3, 6]),
    readShare: random.pick([0.4, 0.6]),
    hubShare: 0,
    people: 3,
    secondThoughtsShare: 0.7,
    delayUs: [50, random.pick([600, 20_000])],
    lossProbability: 0,
    macrotaskUsMax: 1,
    lookUs: random.pick([0, 0, 700]),
    diskUs: [50, 800],
    slowDiskFactor: 1,
    databaseUs: [100, random.pick([1_500, 30_000, 30_000])],
    cacheBytesMax: random.pick([1_000, 2_000, 4_000]),
    batchCommandsMax: random.pick([1, 4]),
    idempotencyKeyHours: 24,
    mutationDeadlineMs: 1_800,
    readDeadlineMs: 3_000,
    faultEveryMs: random.pick([60, 200]),
    faults: {
      ...noClusterFaults(),
      'connection-stalls': 1,
      transfer: random.next() / 20,
      'heal-links': 0,
    },
  };
}
