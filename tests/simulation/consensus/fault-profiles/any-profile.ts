import type { Random } from '#tests/simulation/random.ts';
import { faultKinds } from '../fault-profile.ts';
import type { FaultKind, FaultProfile } from '../fault-profile.ts';

const tickUs = 1000;

/** Each condition is drawn separately, so that a seed can be calm in one respect and extreme in another. */
export function drawAnyProfile(random: Random): FaultProfile {
  const electionTimeoutTicks = random.pick([5, 8, 10]);
  return {
    kind: 'any',
    tickUs,
    stormEvents: 1600,
    voters: random.pick([3, 3, 3, 3, 3, 5, 5, 5, 4, 2, 1]),
    learners: random.chance(0.25) ? 1 : 0,
    isMembershipChanging: random.chance(0.15),
    rashChangeProbability: 0,
    newDiskProbability: 0,
    electionTimeoutTicks,
    heartbeatTicks: random.between(1, 3),
    preVote: random.chance(0.7),
    checkQuorum: random.chance(0.7),
    inflightMessagesMax: random.pick([1, 2, 4, 8]),
    entriesBytesPerMessageMax: random.pick([1, 1, 150, 100_000]),
    segmentBytesMax: random.pick([400, 2000, 100_000]),
    lossProbability: random.chance(0.5) ? random.next() * 0.2 : 0,
    duplicationProbability: random.chance(0.5) ? random.next() * 0.2 : 0,
    delayUs: random.chance(0.5) ? [50, 300] : [50, random.between(300, 6 * tickUs)],
    lateProbability: 0,
    lateUs: 0,
    isCutAtOnce: true,
    diskUs: random.chance(0.6) ? [10, 200] : [10, random.between(200, 4 * tickUs)],
    slowDiskFactor: random.pick([1, 1, 10, 30]),
    drift: random.pick([1, 1.05, 1.3]),
    proposalEveryUs: random.between(300, 900),
    calmProposalEveryUs: 600,
    readProbability: 0.2,
    compactProbability: 0.04,
    faultEveryUs: random.between(2, 16) * tickUs,
    restartTicksMax: random.pick([10, 40]),
    newLeaderFallsProbability: 0,
    newCandidateFallsProbability: 0,
    faults: drawFaults(random),
  };
}

function drawFaults(random: Random): FaultProfile['faults'] {
  const faults = Object.fromEntries(faultKinds.map((kind) => [kind, random.chance(shareOf(kind)) ? random.next() : 0]));
  // If links are cut, they must sometimes be healed.
  return { ...(faults as Record<FaultKind, number>), 'heal-links': 0.3 + random.next() };
}

/** The fraction of seeds with this kind of fault. Faults that remove a node permanently or for long are rarer. */
function shareOf(kind: FaultKind): number {
  switch (kind) {
    case 'disk-hangs':
    case 'disk-full':
    case 'bit-flips':
    case 'disk-wiped':
    case 'clock-jumps':
    case 'clock-stands':
      return 0.25;
    case 'halve':
      return 0.1;
    default:
      return 0.6;
  }
}
