import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;
const electionTimeoutTicks = 5;

/**
 * Some responses take several election timeouts, and nodes restart within a tick or two. So a response to an earlier
 * process, term or campaign arrives later. Leaders fail, candidates lose power during writes, and disks are slow.
 * Usually without pre-vote, which would keep a node with a shortened log from campaigning.
 */
export function drawLateAnswers(random: Random): Partial<FaultProfile> {
  return {
    kind: 'late',
    voters: random.pick([3, 3, 3, 3, 5]),
    learners: 0,
    isMembershipChanging: false,
    electionTimeoutTicks,
    heartbeatTicks: random.between(1, 2),
    preVote: random.chance(0.2),
    checkQuorum: random.chance(0.3),
    inflightMessagesMax: random.pick([1, 4]),
    entriesBytesPerMessageMax: random.pick([1, 150]),
    lossProbability: random.chance(0.3) ? 0.1 * random.next() : 0,
    duplicationProbability: 0,
    delayUs: [50, random.pick([300, 900])],
    lateProbability: 0.3 * random.next(),
    lateUs: 10 * electionTimeoutTicks * tickUs,
    isCutAtOnce: random.chance(0.2),
    diskUs: [10, random.pick([0.2, 1, 4]) * tickUs],
    slowDiskFactor: 1,
    drift: 1.3,
    proposalEveryUs: random.between(1, 2) * tickUs,
    readProbability: 1,
    faultEveryUs: random.between(10, 40) * tickUs,
    restartTicksMax: random.between(1, 3),
    newLeaderFallsProbability: 0.3 * random.next(),
    newCandidateFallsProbability: 0.5 * random.next(),
    faults: {
      ...noFaults(),
      'crash-leader': random.next() / 2,
      crash: random.next() / 4,
      pause: random.next() / 2,
      'isolate-leader': 1 + random.next(),
      'heal-links': 0.5 + random.next() / 2,
    },
  };
}
