// Goal: the answers that a node keeps are the same as new ones, on the leader and on a follower. Method: as in
// server/gateway/execution/response-cache.test.ts, with real nodes, whose caches, logs and database take part.
// RESPONSE_CACHE_SEED repeats a run.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ResponseCache } from '#server/gateway/execution/response-cache.ts';
import { AnswerComparison, compareWhileChanging, drawer } from '#server/gateway/testing/answer-comparison.ts';
import { isFullLength, scaled } from '#consensus/collections/testing/scale.ts';
import { InProcessCluster } from '../support/cluster/in-process-cluster.ts';

const seed = Number(process.env['RESPONSE_CACHE_SEED'] ?? Date.now() % 2 ** 31);
console.log(`RESPONSE_CACHE_SEED=${seed}`);

let cluster: InProcessCluster;
beforeAll(async () => {
  cluster = await InProcessCluster.startSteady();
});
afterAll(async () => {
  await cluster.close();
  expect(cluster.ends).toEqual([]);
});

test('cached responses are the same as new ones on the leader and on a follower', async () => {
  const leader = await cluster.leader();
  const follower = cluster.running.find((node) => node !== leader) ?? leader;
  const nodes = [leader, follower].map((node) => new AnswerComparison(node, new ResponseCache(2 ** 24)));
  const options = { draw: drawer(seed), changes: scaled(80), queriesPerChange: 25 };
  expect(await compareWhileChanging(nodes, options)).toEqual([]);
  if (isFullLength) for (const { again } of nodes) expect(again).toBeGreaterThan(100);
});
