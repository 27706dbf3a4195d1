// Goal: no query costs a leader its leadership, and no follower's query stops the leader. Method: real processes whose caches hold almost nothing
// of the graph, and a query that needs tens of thousands of values. No node may stand still for as long as an election takes.
import { expect, test } from 'vitest';
import { timingSettings } from '#server/config/number-settings.ts';
import { sendHeavyRequests } from '#tests/fuzz/heavy-requests.ts';
import { ask } from '#tests/support/cluster/cluster-process.ts';
import { circleAnswers, circleQuery, writeCircle } from '#tests/support/graphs/circle-of-people.ts';
import { withWatchedCluster } from '#tests/support/cluster/watched-cluster.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

const answeredMsMax = 60_000;
const testBoundMs = 300_000;
const electionMs = timingSettings.tickMs.fallback * timingSettings.electionTimeoutTicks.fallback;
/** The cache has the smallest size. Everybody together is a few times as large. */
const env = {
  ...steadyEnv,
  INSTAFACE_CACHE_BYTES_MAX: String(1024 * 1024),
  INSTAFACE_READ_DEADLINE_MS: String(answeredMsMax),
};

test(
  'a query for tens of thousands of values leaves every node time for its heartbeats',
  async () => {
    await withWatchedCluster(async (cluster) => {
      const leader = await cluster.leader();
      const [ada] = await writeCircle(leader.url);
      const beganAtMs = Date.now();
      for (const node of [...(await cluster.followers()), leader]) {
        const { data, errors } = await ask<object>(node.url, circleQuery, { id: ada }, { timeoutMs: answeredMsMax });
        expect(errors).toBeUndefined();
        expect(JSON.stringify(data).match(/handle/g)).toHaveLength(circleAnswers);
      }
      expect(cluster.longestStallMs(beganAtMs)).toBeLessThanOrEqual(electionMs / 2);
    }, env);
  },
  testBoundMs,
);

test(
  'the heaviest requests are answered or refused, and none stops a node for as long as an election takes',
  { timeout: 600_000 },
  async () => {
    const results = await sendHeavyRequests();
    expect(results.filter(({ findings, stallMs }) => findings.length > 0 || stallMs >= electionMs)).toEqual([]);
  },
);
