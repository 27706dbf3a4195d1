import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * Logs are compacted early, and followers lag behind. They are isolated, restart, and receive snapshots twice, late, or
 * after they have already received more from another node.
 */
export function drawLag(random: Random): Partial<FaultProfile> {
  return {
    kind: 'lag',
    voters: random.pick([3, 3, 5]),
    isMembershipChanging: random.chance(0.3),
    electionTimeoutTicks: 8,
    heartbeatTicks: 1,
    compactProbability: 0.5 + 0.4 * random.next(),
    inflightMessagesMax: random.pick([1, 4]),
    entriesBytesPerMessageMax: random.pick([1, 150]),
    lossProbability: 0.1 * random.next(),
    duplicationProbability: 0.1 + 0.3 * random.next(),
    delayUs: [50, random.between(1, 8) * tickUs],
    diskUs: [10, random.pick([200, 3 * tickUs, 6 * tickUs])],
    restartTicksMax: random.between(1, 6),
    faultEveryUs: random.between(2, 8) * tickUs,
    faults: {
      ...noFaults(),
      crash: 0.5 + random.next(),
      'crash-in-append': random.next() / 2,
      'crash-leader': random.next() / 2,
      partition: 0.5 + random.next(),
      'cut-one-way': random.next(),
      pause: random.next(),
      'heal-links': 1 + random.next(),
    },
  };
}
