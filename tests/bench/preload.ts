// How long restarted nodes take until they hold their graph, and for how long that keeps them from their other work.
import { coolDown } from '#tests/support/cluster/cold-cluster.ts';
import { metricOf, untilPreloaded } from '#tests/support/cluster/preloading.ts';
import { withWatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { writeToNode } from './support/people-graph.ts';
import { atMost, type BenchRow } from './support/row.ts';

const shortLog = { INSTAFACE_RETAINED_ENTRIES: '0', INSTAFACE_RETAINED_BYTES: '0' };

export function run(): Promise<readonly BenchRow[]> {
  return withWatchedCluster(async (cluster) => {
    await writeToNode((await cluster.leader()).url);
    await coolDown(cluster);
    const readyMs = Date.now();
    for (const url of cluster.urls) await untilPreloaded(url);
    const seconds = (Date.now() - readyMs) / 1_000;
    const whole = await Promise.all(cluster.urls.map((url) => metricOf(url, 'instaface_cache_whole')));
    if (whole.includes(0)) throw new Error('a node does not hold the whole graph');
    const megabytes = (await metricOf(cluster.urls[0] ?? '', 'instaface_cache_bytes')) / 1e6;
    return [
      {
        name: 'three restarted nodes hold 10,000 people with 900,000 associations',
        measured: seconds,
        unit: 's',
        target: atMost({ goal: 10, bound: 25 }),
        note: `${megabytes.toFixed(0)} MB in each cache`,
      },
      {
        name: 'longest stall of a node meanwhile',
        measured: cluster.longestStallMs(readyMs),
        unit: 'ms',
        target: atMost({ goal: 50, bound: 150 }),
        note: 'stalls of less than 50 ms count as 0',
      },
    ];
  }, shortLog);
}
