import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * Small caches with many reads. Values are fetched all the time over slow connections that stall, while they change and
 * are changed back.
 */
export function drawSmallCaches(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'small-caches',
    nodes: random.pick([3, 3, 5, 1]),
    clients: random.between(4, 8),
    thinkMs: random.pick([5, 20, 80]),
    readShare: random.pick([0.5, 0.7]),
    hubShare: 0,
    people: random.pick([6, 20]),
    secondThoughtsShare: random.pick([0, 0.5]),
    macrotaskUsMax: random.pick([1, 3_000, 20_000]),
    databaseUs: random.pick([
      [1_000, 30_000],
      [5_000, 120_000],
    ] as const),
    cacheBytesMax: random.pick([1_000, 2_000, 6_000]),
    readDeadlineMs: 3_000,
    faultEveryMs: random.pick([300, 900]),
    faults: {
      ...noClusterFaults(),
      'connection-stalls': 1 + random.next(),
      pause: random.next() / 2,
      'cut-one-way': random.next() / 2,
      crash: random.next() / 4,
      transfer: random.next() / 2,
      'heal-links': 1,
    },
  };
}
