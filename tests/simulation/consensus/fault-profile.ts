export const profileKinds = ['any', 'succession', 'churn', 'new-disks', 'lag', 'late', 'product'] as const;
export type ProfileKind = (typeof profileKinds)[number];

/**
 * The conditions and fault rates of one seed. Drawn for each seed, so that it can be calm in one respect and extreme in
 * another.
 */
export interface FaultProfile {
  readonly kind: ProfileKind;
  /** Simulated microseconds between two ticks of a node with a correct clock. */
  readonly tickUs: number;
  /** Number of events in the phase with faults. */
  readonly stormEvents: number;
  readonly voters: number;
  readonly learners: number;
  /** Whether nodes are added, promoted and removed during the run. */
  readonly isMembershipChanging: boolean;
  /** How often a new leader changes members at once, and an isolated one removes several in a row. */
  readonly rashChangeProbability: number;
  /** How often a node is given an empty disk before an operator adds it. 0: members change without this procedure. */
  readonly newDiskProbability: number;
  readonly electionTimeoutTicks: number;
  readonly heartbeatTicks: number;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly inflightMessagesMax: number;
  readonly entriesBytesPerMessageMax: number;
  readonly segmentBytesMax: number;
  readonly lossProbability: number;
  readonly duplicationProbability: number;
  /** The minimum and maximum delay of a message. A wide range also reorders messages. */
  readonly delayUs: readonly [number, number];
  /**
   * How often a message takes up to `lateUs` longer. It may then reach its receiver after a restart, or in another
   * role.
   */
  readonly lateProbability: number;
  readonly lateUs: number;
  /** Whether a cut also drops messages under way. Otherwise they are delayed by up to `lateUs` and arrive. */
  readonly isCutAtOnce: boolean;
  readonly diskUs: readonly [number, number];
  /** Occasionally a disk operation takes this many times longer. */
  readonly slowDiskFactor: number;
  /** Relative speed of the nodes' clocks, from 1 / drift to drift. */
  readonly drift: number;
  readonly proposalEveryUs: number;
  /** After healing, clients are at least this busy. */
  readonly calmProposalEveryUs: number;
  /** How often a client operation includes a read, from any node. */
  readonly readProbability: number;
  /** How often a node compacts its log during a client operation. */
  readonly compactProbability: number;
  readonly faultEveryUs: number;
  readonly restartTicksMax: number;
  /** How often a new leader crashes or is isolated within a few ticks of its election. */
  readonly newLeaderFallsProbability: number;
  /** How often a new candidate soon loses power. */
  readonly newCandidateFallsProbability: number;
  /** Relative frequency of each kind of fault. 0: never in this seed. */
  readonly faults: Readonly<Record<FaultKind, number>>;
}

export const faultKinds = [
  'crash',
  'crash-leader',
  'crash-in-append',
  'lose-power-everywhere',
  'stop-in-good-order',
  'pause',
  'partition',
  'isolate-leader',
  'cut-one-way',
  'heal-links',
  'sync-fails',
  'append-fails',
  'disk-hangs',
  'disk-full',
  'bit-flips',
  'disk-wiped',
  'clock-jumps',
  'clock-stands',
  'halve',
] as const;
export type FaultKind = (typeof faultKinds)[number];

export function noFaults(): Record<FaultKind, number> {
  return Object.fromEntries(faultKinds.map((kind) => [kind, 0])) as Record<FaultKind, number>;
}
