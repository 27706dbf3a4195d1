import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * A few people whose changes are soon undone, while leaders change. An outdated value or a repeated effect becomes
 * visible at once.
 */
export function drawSecondThoughts(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'second-thoughts',
    nodes: random.pick([3, 3, 5, 1]),
    clients: random.between(4, 8),
    thinkMs: random.pick([5, 20]),
    readShare: random.pick([0.1, 0.4]),
    hubShare: 0,
    people: 3,
    secondThoughtsShare: 0.7,
    repeatShare: 0.15,
    statusShare: 0.5,
    lookUs: random.pick([0, 700]),
    cacheBytesMax: random.pick([2_000, 6_000, 20_000]),
    idempotencyKeyHours: 24,
    clientsAheadMs: random.pick([0, 59_000, -3_600_000]),
    faultEveryMs: random.pick([300, 900, 2_000]),
    pauseMsMax: 1_500,
    faults: {
      ...noClusterFaults(),
      crash: random.next() / 2,
      'crash-leader': random.next(),
      'isolate-leader': random.next(),
      'cut-one-way': random.next(),
      unplug: random.next() / 2,
      'connection-stalls': random.next(),
      'pause-leader': random.next() / 2,
      'leader-sleeps-alone': random.next(),
      transfer: random.next() / 2,
      'heal-links': 1,
    },
  };
}
