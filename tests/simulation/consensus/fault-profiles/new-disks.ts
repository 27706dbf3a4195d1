import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * There are few members. Some are down for long, while others are removed, emptied and added again. A node that returns
 * counts on the votes of members that have forgotten what they acknowledged.
 */
export function drawNewDisks(random: Random): Partial<FaultProfile> {
  return {
    kind: 'new-disks',
    voters: random.pick([2, 3, 3, 3, 4]),
    learners: 0,
    isMembershipChanging: true,
    newDiskProbability: 0.8,
    electionTimeoutTicks: 5,
    heartbeatTicks: 1,
    preVote: true,
    checkQuorum: true,
    inflightMessagesMax: random.pick([1, 4]),
    entriesBytesPerMessageMax: 1,
    compactProbability: random.pick([0, 0, 0.04]),
    lossProbability: 0,
    duplicationProbability: 0,
    delayUs: [50, random.pick([300, 900])],
    diskUs: [10, 200],
    slowDiskFactor: 1,
    drift: 1.3,
    proposalEveryUs: random.between(1, 2) * tickUs,
    faultEveryUs: random.between(10, 30) * tickUs,
    restartTicksMax: random.pick([20, 80]),
    faults: {
      ...noFaults(),
      crash: 1,
      'crash-leader': 0.3 + random.next() / 2,
      halve: random.next() / 2,
      'heal-links': 0.5,
    },
  };
}
