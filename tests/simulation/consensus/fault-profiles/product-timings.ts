import type { Random } from '#tests/simulation/random.ts';
import { noFaults } from '../fault-profile.ts';
import type { FaultProfile } from '../fault-profile.ts';

const tickUs = 25_000;

/**
 * The product's timings: a tick of 25 ms, a heartbeat each 100 ms, elections after 400 to 800 ms, a network within one
 * data centre, and disks that sync in milliseconds, with more than 20 commands and more than one fault a second.
 */
export function drawProductTimings(random: Random): Partial<FaultProfile> {
  return {
    kind: 'product',
    tickUs,
    stormEvents: 10_000,
    voters: random.pick([3, 3, 3, 5]),
    learners: 0,
    isMembershipChanging: false,
    electionTimeoutTicks: 16,
    heartbeatTicks: 4,
    preVote: true,
    checkQuorum: true,
    inflightMessagesMax: 8,
    entriesBytesPerMessageMax: 100_000,
    segmentBytesMax: 100_000,
    lossProbability: random.chance(0.3) ? 0.02 * random.next() : 0,
    duplicationProbability: 0,
    delayUs: [100, random.pick([1000, 5000])],
    diskUs: [500, random.pick([3000, 10_000])],
    slowDiskFactor: random.pick([1, 10, 100]),
    drift: random.pick([1, 1.001, 1.1]),
    proposalEveryUs: 34_000,
    calmProposalEveryUs: 34_000,
    compactProbability: 0.2,
    faultEveryUs: 620_000,
    restartTicksMax: 40,
    newLeaderFallsProbability: 0,
    faults: {
      ...noFaults(),
      crash: random.next(),
      'crash-leader': random.next(),
      'crash-in-append': random.next(),
      'stop-in-good-order': random.next() / 2,
      pause: random.next(),
      partition: random.next() / 2,
      'isolate-leader': random.next() / 2,
      'cut-one-way': random.next() / 2,
      'sync-fails': random.next() / 4,
      'disk-hangs': random.next() / 4,
      'disk-full': random.next() / 4,
      'clock-jumps': random.next() / 4,
      'clock-stands': random.next() / 4,
      'heal-links': 1,
    },
  };
}
