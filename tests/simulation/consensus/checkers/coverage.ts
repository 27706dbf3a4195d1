import { eventsMin, proposalsMin } from '../run-seed.ts';
import type { SeedResult } from '../run-seed.ts';
import { profileKinds } from '../fault-profile.ts';

type Count = Exclude<keyof SeedResult, 'seed' | 'digest' | 'profile' | 'simulatedUs'>;

/** Events that must occur at least once for a run to count as a test. */
const mustOccur: readonly Count[] = [
  'elections',
  'truncations',
  'crashes',
  'crashesInAppend',
  'snapshots',
  'tornTails',
  'diskFailures',
  'partitions',
  'pauses',
  'hungDisks',
  'fullDisks',
  'startsWithoutSpace',
  'writesWithoutSpace',
  'bitFlips',
  'repairs',
  'wipes',
  'quarantines',
  'newDisks',
  'clockFaults',
  'reads',
  'transfers',
  'configurations',
  'acknowledged',
];

export function totalOf(results: readonly SeedResult[], count: Count): number {
  return results.reduce((sum, result) => sum + result[count], 0);
}

/** Expected events that did not occur. Empty if all did. */
export function coverageGaps(results: readonly SeedResult[]): readonly string[] {
  const gaps = mustOccur.filter((count) => totalOf(results, count) === 0).map((count) => `no ${count}`);
  for (const kind of profileKinds)
    if (!results.some(({ profile }) => profile === kind)) gaps.push(`no profile '${kind}'`);
  for (const { seed, events, proposals } of results) {
    if (events < eventsMin) gaps.push(`seed ${seed} had only ${events} events`);
    if (proposals < proposalsMin) gaps.push(`seed ${seed} had only ${proposals} proposals`);
  }
  return gaps;
}

export function coverageLine(results: readonly SeedResult[]): string {
  const counts = (['events', 'checks', 'proposals', 'faults', ...mustOccur] as const).map(
    (count) => `${totalOf(results, count).toLocaleString('en')} ${words[count]}`,
  );
  return `${results.length.toLocaleString('en')} seeds: ${counts.join(', ')}`;
}

const words: Readonly<Record<Count, string>> = {
  events: 'events',
  checks: 'checks',
  faults: 'faults',
  proposals: 'proposals',
  acknowledged: 'acknowledged',
  elections: 'elections',
  truncations: 'truncations',
  crashes: 'crashes',
  crashesInAppend: 'crashes in mid-append',
  snapshots: 'snapshots',
  tornTails: 'torn tails cut',
  diskFailures: 'disk failures',
  partitions: 'partitions',
  pauses: 'pauses',
  hungDisks: 'hung disks',
  fullDisks: 'full disks',
  startsWithoutSpace: 'starts without space',
  writesWithoutSpace: 'writes without space',
  bitFlips: 'flipped bits',
  repairs: 'damaged logs repaired',
  wipes: 'wiped disks',
  quarantines: 'quarantines',
  newDisks: 'members added again with an empty disk',
  clockFaults: 'clock faults',
  reads: 'reads',
  transfers: 'transfers',
  configurations: 'configuration changes',
};
