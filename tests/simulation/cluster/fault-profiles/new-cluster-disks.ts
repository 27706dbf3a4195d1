import type { Random } from '#tests/simulation/random.ts';
import { noClusterFaults, type ClusterProfile } from '../cluster-profile.ts';

/**
 * Members are removed, emptied and added again with the product's own commands, while leaders fail and other members
 * are down.
 */
export function drawNewClusterDisks(random: Random): Partial<ClusterProfile> {
  return {
    kind: 'new-disks',
    nodes: random.pick([3, 3, 3, 5]),
    clients: random.between(2, 6),
    hubShare: 0,
    delayUs: [50, random.pick([600, 20_000])],
    lossProbability: 0,
    macrotaskUsMax: 1,
    databaseUs: [100, 1_500],
    retainedEntries: random.pick([32, 400]),
    operatorPauseMs: random.pick([100, 400]),
    faultEveryMs: random.pick([300, 900]),
    faults: {
      ...noClusterFaults(),
      crash: 1,
      'crash-leader': 1,
      'isolate-leader': random.next(),
      partition: random.next(),
      'heal-links': 1.5,
    },
  };
}
