/**
 * What the archive costs mutations. Two clusters get the load at the same time, because the speed of a shared machine changes within seconds.
 * All three nodes of one of them archive, to the disk of their logs.
 */
import { statSync } from 'node:fs';
import { listSegments, pathOf } from '#consensus/storage/archive-format.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { startCluster, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { KeepAlivePost } from '#tests/support/load/keep-alive-post.ts';
import { createAuthor } from '#tests/support/load/recording-client.ts';
import { median } from '#tests/support/load/statistics.ts';
import { roundsOf, secondsOf } from './support/parameters.ts';
import { postStatuses } from './support/post-statuses.ts';
import { atMost, type BenchRow } from './support/row.ts';

const inFlight = 64;

export async function run(): Promise<readonly BenchRow[]> {
  const archive = testFolder();
  const posts = new KeepAlivePost();
  const clusters: TestCluster[] = [];
  try {
    for (const folder of ['off', archive]) clusters.push(await startCluster({ env: { INSTAFACE_ARCHIVE: folder } }));
    const costs: number[] = [];
    // In the first round the nodes still compile their code.
    for (let round = -1; round < roundsOf(7); round += 1) {
      const [plain = 0, archiving = 0] = await Promise.all(clusters.map((cluster) => rateOf(cluster, posts)));
      if (round >= 0) costs.push(100 * (1 - archiving / plain));
    }
    const bytes = (await listSegments(archive)).reduce((sum, segment) => sum + statSync(pathOf(segment)).size, 0);
    if (bytes === 0) throw new Error('nothing was archived');
    const note = `rounds: ${costs.map((cost) => cost.toFixed(1)).join(', ')}; ${(bytes / 1e6).toFixed(0)} MB archived`;
    return [
      {
        name: `fewer mutations with an archive, ${inFlight} in flight`,
        measured: median(costs),
        unit: '%',
        target: atMost({ goal: 3, bound: 10 }),
        note,
      },
    ];
  } finally {
    posts.close();
    for (const cluster of clusters) await cluster.stop();
  }
}

async function rateOf(cluster: TestCluster, posts: KeepAlivePost): Promise<number> {
  const urls = (await cluster.followers()).map(({ url }) => url);
  const target = { urls, author: await createAuthor(urls[0] ?? ''), pids: new Map() };
  return (await postStatuses(target, { posts, inFlight, measureMs: secondsOf(6) * 1_000 })).perSecond;
}
