import { handOverAgainAndAgain } from '#tests/support/scenarios/hand-overs.ts';
import { median, quantile } from '#tests/support/load/statistics.ts';
import { withWatchedCluster, type NodeStall, type WatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { lostAndDoubled } from './support/lost-and-doubled.ts';
import { roundsOf } from './support/parameters.ts';
import { atMost, zero, type BenchRow } from './support/row.ts';

const inFlight = 64;

/**
 * Planned leadership transfers under load. Nothing may fail, and clients should hardly notice. Takes about two minutes.
 * Since the clients never pause, nodes also wait for CPU time. So the gaps without a transfer, and the stalls of
 * event loops, are reported too.
 */
export function run(): Promise<readonly BenchRow[]> {
  return withWatchedCluster((cluster) => measure(cluster, roundsOf(100)));
}

async function measure(cluster: WatchedCluster, rounds: number): Promise<readonly BenchRow[]> {
  const startedAtMs = Date.now();
  const result = await handOverAgainAndAgain(cluster, { rounds, inFlight });
  const gap = quantile(result.gapsMs, 0.99);
  const failed = [...result.failedTransfers, ...result.failedAttempts];
  const calm = `without hand-over median ${median(result.calmGapsMs).toFixed(1)}, p99 ${quantile(result.calmGapsMs, 0.99).toFixed(1)} ms`;
  const stalls = describeStalls(cluster.stalls().filter(({ endedAtMs }) => endedAtMs >= startedAtMs));
  return [
    {
      name: `longest gap of each of ${rounds} hand-overs, p99`,
      measured: gap,
      unit: 'ms',
      target: atMost({ goal: 30, bound: 130 }),
      note: `median ${median(result.gapsMs).toFixed(1)}, longest ${Math.max(...result.gapsMs).toFixed(1)} ms; ${calm}; ${stalls}`,
    },
    {
      name: 'failed mutations and transfers',
      measured: failed.length,
      unit: 'requests',
      target: zero,
      note: `${Math.round(result.perSecond)} mutations/s of ${inFlight} clients; ${[...new Set(failed)].slice(0, 3).join(' | ')}`,
    },
    {
      name: 'a transfer, from request to answer, median',
      measured: median(result.transfersMs),
      unit: 'ms',
      target: atMost({ goal: 40, bound: 80 }),
      note: `longest ${Math.max(...result.transfersMs).toFixed(0)} ms`,
    },
    ...lostAndDoubled('hand-over', result.checks),
  ];
}

function describeStalls(stalls: readonly NodeStall[]): string {
  const sum = (of: (stall: NodeStall) => number): number => stalls.reduce((total, stall) => total + of(stall), 0);
  const waited =
    sum(({ waitedForCpuMs }) => waitedForCpuMs) /
    Math.max(
      sum(({ loopMs }) => loopMs),
      1,
    );
  const longest = stalls.reduce((longestMs, { loopMs }) => Math.max(longestMs, loopMs), 0);
  return `${stalls.length} stalls of 50 ms or more, longest ${longest.toFixed(0)} ms, ${(100 * waited).toFixed(0)} % of their time without a free processor`;
}
