import type { Dice } from '#tests/simulation/dice.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * Logs are compacted early, and followers lag behind. They are isolated, restart, and receive snapshots twice, late, or
 * after they have already received more from another node.
 */
export function drawLag(dice: Dice): Partial<FaultProfile> {
  return {
    kind: 'lag',
    voters: dice.pick([3, 3, 5]),
    isMembershipChanging: dice.chance(0.3),
    electionTimeoutTicks: 8,
    heartbeatTicks: 1,
    compactProbability: 0.5 + 0.4 * dice.random(),
    inflightMessagesMax: dice.pick([1, 4]),
    entriesBytesPerMessageMax: dice.pick([1, 150]),
    lossProbability: 0.1 * dice.random(),
    duplicationProbability: 0.1 + 0.3 * dice.random(),
    delayUs: [50, dice.between(1, 8) * tickUs],
    diskUs: [10, dice.pick([200, 3 * tickUs, 6 * tickUs])],
    restartTicksMax: dice.between(1, 6),
    faultEveryUs: dice.between(2, 8) * tickUs,
    faults: {
      ...noFaults(),
      crash: 0.5 + dice.random(),
      'crash-in-append': dice.random() / 2,
      'crash-leader': dice.random() / 2,
      partition: 0.5 + dice.random(),
      'cut-one-way': dice.random(),
      pause: dice.random(),
      'heal-links': 1 + dice.random(),
    },
  };
}
