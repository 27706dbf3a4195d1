import type { Dice } from '#tests/simulation/dice.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * Leaders fail one after the other. Each has a few entries that no other node has, and updates the logs of its peers
 * one entry at a time. Figure 8 of the Raft paper needs this, and so do other bugs in changes of leadership.
 */
export function drawQuickSuccession(dice: Dice): Partial<FaultProfile> {
  return {
    kind: 'succession',
    voters: dice.pick([3, 5, 5]),
    electionTimeoutTicks: 5,
    entriesBytesPerMessageMax: 1,
    inflightMessagesMax: dice.between(1, 2),
    delayUs: [50, dice.between(300, 900)],
    diskUs: [10, 200],
    drift: 1.3,
    heartbeatTicks: 2,
    proposalEveryUs: dice.between(1, 4) * tickUs,
    faultEveryUs: dice.between(5, 20) * tickUs,
    restartTicksMax: dice.between(2, 12),
    newLeaderFallsProbability: 0.5 + dice.random() / 2,
    faults: {
      ...noFaults(),
      'crash-leader': dice.random(),
      'isolate-leader': dice.random(),
      partition: dice.random(),
      'heal-links': 1,
    },
  };
}
