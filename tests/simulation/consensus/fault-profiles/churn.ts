import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * Members change while leaders fail. Each new leader changes members at once, before it has committed anything, and an
 * isolated leader removes several in a row. The network splits into halves, and then into different ones. With an even
 * number of voters and nodes waiting to join, a single missing check would allow two majorities that do not overlap
 * (Ongaro, raft-dev, 10 July 2015).
 */
export function drawChurn(random: Random): Partial<FaultProfile> {
  return {
    kind: 'churn',
    voters: random.pick([2, 3, 4, 4, 4, 4, 5, 6]),
    learners: random.chance(0.3) ? 1 : 0,
    isMembershipChanging: true,
    rashChangeProbability: random.pick([0.4, 1, 1]),
    electionTimeoutTicks: 5,
    heartbeatTicks: random.between(1, 2),
    entriesBytesPerMessageMax: random.pick([1, 100_000]),
    lossProbability: random.chance(0.3) ? 0.1 * random.next() : 0,
    duplicationProbability: 0,
    delayUs: [50, random.pick([300, 900])],
    diskUs: [10, 200],
    slowDiskFactor: 1,
    drift: 1.3,
    proposalEveryUs: random.between(1, 4) * tickUs,
    compactProbability: random.pick([0.04, 0.4]),
    faultEveryUs: random.between(4, 14) * tickUs,
    restartTicksMax: random.between(2, 12),
    newLeaderFallsProbability: 0.4 + 0.6 * random.next(),
    faults: {
      ...noFaults(),
      halve: 1 + random.next(),
      'crash-leader': random.next() / 2,
      crash: random.next() / 4,
      'isolate-leader': random.next() / 2,
      'heal-links': random.next() / 2,
    },
  };
}
