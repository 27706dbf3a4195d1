import type { ClusterSeedResult } from './run-cluster-seed.ts';
import { clusterFaultKinds, clusterProfileKinds } from './cluster-profile.ts';

/** Events that must occur at least once for a run to count as a test, in addition to each kind of fault and of fault profile. */
const mustOccur = [
  'done',
  'refused',
  'unknown',
  'unknown resolved',
  'LOCAL reads',
  'SESSION reads',
  'LINEARIZABLE reads',
  'sorted lists',
  'hubs',
  'leader crashes',
  'snapshots',
  'database went back',
  'transfers done',
  'locks broken',
  'crowds',
  'status COMMITTED',
  'status UNKNOWN',
  'new disks',
  'changes observed',
  'threads left behind',
  'graphs preloaded',
  'caches copied',
  'graphs larger than the cache',
] as const;

/** Expected events that did not occur. Empty if all did. */
export function clusterCoverageGaps(results: readonly ClusterSeedResult[]): readonly string[] {
  const gaps = [...mustOccur, ...clusterFaultKinds].filter((what) => totalSeen(results, what) === 0);
  const still = results.filter(({ mutations, checks }) => mutations === 0 || checks === 0);
  const kinds = new Set(results.map(({ profile }) => profile.kind));
  const missing = clusterProfileKinds.filter((kind) => !kinds.has(kind));
  return [...[...gaps, ...missing].map((what) => `no ${what}`), ...still.map(({ seed }) => `seed ${seed} did nothing`)];
}

export function clusterCoverageLine(results: readonly ClusterSeedResult[]): string {
  const sum = (of: (result: ClusterSeedResult) => number): number =>
    results.reduce((total, result) => total + of(result), 0);
  const counts = [
    [sum(({ simulatedMs }) => Math.round(simulatedMs / 1000)), 's simulated'],
    [sum(({ events }) => events), 'events'],
    [sum(({ checks }) => checks), 'checks'],
    [sum(({ values }) => values), 'values compared'],
    [sum(({ mutations }) => mutations), 'commands'],
    [sum(({ faults }) => faults), 'faults'],
    ...mustOccur.map((what) => [totalSeen(results, what), what] as const),
  ] as const;
  const observed = counts.map(([count, what]) => `${count.toLocaleString('en')} ${what}`).join(', ');
  return `${results.length.toLocaleString('en')} seeds of whole nodes: ${observed}`;
}

function totalSeen(results: readonly ClusterSeedResult[], what: string): number {
  return results.reduce((total, { seen }) => total + (seen[what] ?? 0), 0);
}
