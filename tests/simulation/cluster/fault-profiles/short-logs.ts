import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * Logs and memories with only a few entries, and a database that is hardly behind. Nodes that were down get a snapshot,
 * and become leader soon after, because leaders fail one after the other.
 */
export function drawShortLogs(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'short-logs',
    nodes: random.pick([3, 3, 5]),
    clients: random.between(3, 8),
    thinkMs: random.pick([10, 60, 200]),
    readShare: random.pick([0.1, 0.4]),
    hubShare: random.pick([0, 0.01]),
    people: random.pick([3, 10]),
    secondThoughtsShare: random.pick([0, 0.5]),
    repeatShare: 0.3,
    statusShare: 0.3,
    delayUs: [50, 600],
    lossProbability: 0,
    macrotaskUsMax: random.pick([1, 3_000]),
    lookUs: random.pick([0, 700]),
    databaseUs: [100, random.pick([1_500, 10_000])],
    lostAnswerProbability: 0,
    cacheBytesMax: random.pick([2_000, 6_000, 20_000]),
    retainedEntries: random.pick([1, 2, 4, 16]),
    batchCommandsMax: random.pick([1, 4]),
    segmentBytesMax: 2_000,
    idempotencyKeyHours: 24,
    // Otherwise the run would be too short for a key to expire.
    clientsAheadMs: random.pick([0, 59_000, 3_600_000]),
    recentKeysMax: random.pick([64, 4_096]),
    faultEveryMs: random.pick([300, 900]),
    faults: {
      ...noClusterFaults(),
      crash: random.next(),
      'crash-leader': random.next(),
      'pause-leader': random.next(),
      pause: random.next(),
      'absent-one-leads': 1 + random.next(),
      partition: 0.5 + random.next(),
      'isolate-leader': random.next(),
      'cut-one-way': random.next() / 2,
      transfer: random.next(),
      'calendar-jumps': random.next() / 2,
      'heal-links': 1 + random.next(),
    },
  };
}
