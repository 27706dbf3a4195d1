import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/**
 * Leaders fail one after the other. Each has a few entries that no other node has, and updates the logs of its peers
 * one entry at a time. Figure 8 of the Raft paper needs this, and so do other bugs in changes of leadership.
 */
export function drawQuickSuccession(random: Random): Partial<FaultProfile> {
  return {
    kind: 'succession',
    voters: random.pick([3, 5, 5]),
    electionTimeoutTicks: 5,
    entriesBytesPerMessageMax: 1,
    inflightMessagesMax: random.between(1, 2),
    delayUs: [50, random.between(300, 900)],
    diskUs: [10, 200],
    drift: 1.3,
    heartbeatTicks: 2,
    proposalEveryUs: random.between(1, 4) * tickUs,
    faultEveryUs: random.between(5, 20) * tickUs,
    restartTicksMax: random.between(2, 12),
    newLeaderFallsProbability: 0.5 + random.next() / 2,
    faults: {
      ...noFaults(),
      'crash-leader': random.next(),
      'isolate-leader': random.next(),
      partition: random.next(),
      'heal-links': 1,
    },
  };
}
