import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * Event loops that take tens or hundreds of milliseconds to run planned work. Committed entries are applied much later,
 * and the leader may change between a request and its answer. Heartbeats continue.
 */
export function drawBusyLoops(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'busy-loops',
    nodes: random.pick([3, 3, 5]),
    clients: random.between(4, 8),
    thinkMs: random.pick([5, 20, 80]),
    readShare: random.pick([0.3, 0.6]),
    hubShare: 0,
    people: random.pick([3, 6, 20]),
    secondThoughtsShare: random.pick([0, 0.5]),
    repeatShare: 0.2,
    statusShare: 0.4,
    delayUs: [50, 600],
    macrotaskUsMax: random.pick([30_000, 100_000, 400_000]),
    lookUs: random.pick([0, 700]),
    cacheBytesMax: random.pick([2_000, 20_000, 1_000_000]),
    clientsAheadMs: random.pick([0, 59_000, 3_600_000]),
    mutationDeadlineMs: random.pick([600, 1_800]),
    readDeadlineMs: 3_000,
    faultEveryMs: random.pick([300, 900]),
    pauseMsMax: 1_500,
    faults: {
      ...noClusterFaults(),
      'crash-leader': random.next() / 2,
      crash: random.next() / 2,
      'isolate-leader': random.next(),
      'connection-stalls': random.next(),
      'pause-leader': random.next(),
      'database-goes-back': random.next() / 2,
      'leader-sleeps-alone': random.next(),
      transfer: random.next(),
      'heal-links': 1,
    },
  };
}
