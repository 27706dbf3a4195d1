// Goal: learners only add capacity for reads. Any number of them serves the whole graph, and no commit or election waits for them or counts
// them. Method: five voters and ten learners in one process, with writers that post through all of them.
import { expect, onTestFinished, test } from 'vitest';
import type { NodeId } from '#server/graph/identifiers.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { mutate } from '#tests/support/graphs/graph-operations.ts';
import { waitFor } from '#tests/support/wait.ts';
import { Writers } from '#tests/support/load/writers.ts';

const voters = ['n1', 'n2', 'n3', 'n4', 'n5'];
const learners = Array.from({ length: 10 }, (_, nth) => `n${nth + 6}`);
const changeBoundMs = 60_000;

async function join(cluster: InProcessCluster, name: string, { voter }: { readonly voter: boolean }): Promise<void> {
  const place = await cluster.reserveAddress(name);
  const added = cluster.node('n1').changeMembers({ kind: 'add', id: name as NodeId, ...place, voter });
  await Promise.all([cluster.startNode(name), added]);
}

test('ten learners serve requests, and commits wait only for the five voters', async () => {
  const cluster = await InProcessCluster.startSteady();
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  for (const name of voters.slice(3)) await join(cluster, name, { voter: true });
  for (const name of learners) await join(cluster, name, { voter: false });
  const wanted = [...voters.map((name) => `${name} votes`), ...learners.map((name) => `${name} learns`)].toSorted();
  for (const node of cluster.running) {
    const seen = (): readonly string[] =>
      node
        .clusterState()
        .members.map(({ report }) => `${report.id} ${report.voter ? 'votes' : 'learns'}`)
        .toSorted();
    await waitFor(`${node.nodeId} to know them all`, () => seen().join() === wanted.join(), changeBoundMs);
  }
  // The writers use learners too, and send each mutation once.
  const writers = await Writers.start(cluster);
  await writers.progress(2 * (voters.length + learners.length));

  // Twelve of fifteen nodes are stopped. Three of five voters are still a majority.
  const leader = (await cluster.leader()).nodeId;
  const gone = [...learners, ...voters.filter((name) => name !== leader).slice(0, 2)];
  for (const name of gone) {
    await writers.leave(name);
    await cluster.stopNode(name);
  }
  await writers.progress();
  await Promise.all(gone.map((name) => cluster.startNode(name)));
  await writers.progress();
  await writers.stop();
  expect(cluster.running).toHaveLength(voters.length + learners.length);
  for (const node of cluster.running) await writers.check(node);
});

test('a node that was added is ready once it has what the leader had committed before', async () => {
  const cluster = await InProcessCluster.startSteady();
  onTestFinished(() => cluster.close());
  // Few entries, but large ones.
  const text = 'x'.repeat(200);
  const statuses = Array.from(
    { length: 1_000 },
    () => ({ kind: 'create-entity', type: 'Status', properties: { text } }) as const,
  );
  for (let entry = 0; entry < 20; entry++) await mutate(cluster.node('n1'), statuses);
  const { appliedIndex: committed } = (await cluster.leader()).health();
  await join(cluster, 'n4', { voter: false });
  const node = cluster.node('n4');
  const ready = await waitFor('n4 to be ready', () => {
    const health = node.health();
    return health.ready ? health : null;
  });
  expect(ready.appliedIndex).toBeGreaterThanOrEqual(committed);
});
