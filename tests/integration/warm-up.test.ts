// Goal: a cold node leaves clients and leadership to warm nodes, as long as there are any. Method: no node sends its cache, and the database holds
// back the pages of preloading.
import { expect, onTestFinished, test, vi } from 'vitest';
import { IndexBuilds } from '#server/cluster/read-view/index-builds.ts';
import { IndexCopies } from '#server/cluster/read-view/index-copies.ts';
import { TransferSender } from '#server/cluster/read-view/transfers.ts';
import type { GraphStore } from '#server/graph/store-port.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

const waitMsMax = 30_000;

async function withColdNode() {
  let held = Promise.resolve();
  const wrapStore = (store: GraphStore): GraphStore => {
    const read = store.read.bind(store);
    vi.spyOn(store, 'read').mockImplementation(async (...given) => {
      if (given[0].queries.some(({ kind }) => kind === 'table-page')) await held;
      return read(...given);
    });
    return store;
  };
  const cluster = await InProcessCluster.startSteady({ wrapStore });
  const { promise, resolve: release } = Promise.withResolvers<void>();
  const refusing = vi
    .spyOn(TransferSender.prototype, 'answer')
    .mockResolvedValue({ kind: 'refusal', isLoading: false });
  onTestFinished(() => {
    release();
    refusing.mockRestore();
    return cluster.close();
  });
  await waitFor('warm nodes', () => cluster.running.every((node) => node.report().isWarm), waitMsMax);
  held = promise;
  const leader = await cluster.leader();
  // Of two equal nodes, the first would take over.
  const [first = '', second = ''] = cluster.ids.filter((id) => id !== leader.nodeId);
  await cluster.stopNode(first);
  const cold = await cluster.startNode(first);
  const problems = () => leader.clusterState().members.flatMap(({ report }) => report.problems);
  await expect
    .poll(problems, { timeout: waitMsMax })
    .toEqual(['warming up while other nodes serve: loaded 0 MiB of the graph']);
  return { cluster, cold, leader, warm: cluster.node(second), release };
}

test('a cold node does not take over, and is ready when it has preloaded', async () => {
  const { cluster, cold, leader, release, warm } = await withColdNode();
  expect(cold.health()).toMatchObject({ ready: false, warming: true });
  expect(cold.raftStatus().isWarming).toBe(true);
  await cluster.stopNode(leader.nodeId);
  expect((await cluster.leader()).nodeId).toBe(warm.nodeId);
  release();
  await waitFor('a warm node', () => cold.report().isWarm, waitMsMax);
  expect([cold.health().ready, cold.cacheStats().whole, cold.raftStatus().isWarming]).toEqual([true, 1, false]);
});

test('cold nodes serve once the warm ones are gone, and go on when one comes back', async () => {
  const { cluster, cold, leader, warm } = await withColdNode();
  await warm.setPlugged(warm.nodeId, false);
  await cluster.stopNode(leader.nodeId);
  const restarted = await cluster.startNode(leader.nodeId);
  await waitFor('ready nodes', () => cold.health().ready && restarted.health().ready, waitMsMax);
  await warm.setPlugged(warm.nodeId, true);
  const isBack = () => cold.clusterState().members.every(({ report }) => report.plugged && report.knownLeader !== null);
  await waitFor('the warm node', isBack, waitMsMax);
  expect([cold.health().ready, cold.cacheStats().loading]).toEqual([true, 1]);
});

test('a cluster that starts as a whole builds the indexes of its searches before anybody asks', async () => {
  const cluster = await InProcessCluster.startSteady();
  onTestFinished(() => cluster.close());
  for (const id of cluster.ids) await cluster.stopNode(id);
  using requested = vi.spyOn(IndexBuilds.prototype, 'build');
  const nodes = await Promise.all(cluster.ids.map((id) => cluster.startNode(id)));
  await waitFor('warm nodes', () => nodes.every((node) => node.report().isWarm), waitMsMax);
  expect(requested.mock.calls.flat(2).map(({ shape }) => shape.recipe)).toContainEqual({ kind: 'words', type: 'User' });
  for (const node of nodes) expect(node.cacheStats()).toMatchObject({ loading: 0, whole: 1 });
});

test('a restarted node copies the indexes of its searches', async () => {
  const cluster = await InProcessCluster.startSteady();
  onTestFinished(() => cluster.close());
  await waitFor('warm nodes', () => cluster.running.every((node) => node.report().isWarm), waitMsMax);
  const leader = await cluster.leader();
  const follower = cluster.ids.find((id) => id !== leader.nodeId) ?? '';
  await cluster.stopNode(follower);
  using built = vi.spyOn(IndexBuilds.prototype, 'build');
  using answered = vi.spyOn(IndexCopies.prototype, 'answer');
  const node = await cluster.startNode(follower);
  await waitFor('a warm node', () => node.report().isWarm, waitMsMax);
  expect(answered.mock.calls.map(([{ name }]) => name)).toContain('User words, type ');
  expect(built.mock.calls.flat(2).map(({ shape }) => shape.name)).not.toContain('User words');
  expect(node.cacheStats().indexBytes).toBeGreaterThan(0);
});
