// Goal: every node shows a picture as soon as one has answered that it has it, also one that joins when the log no longer has it, and a picture to
// which nothing refers is removed everywhere. Method: real nodes in one process, where leases end at once.
import { expect, onTestFinished, test, vi } from 'vitest';
import { addPicture, findPicture } from '#server/modules/pictures/picture-files.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { keyOfPicture } from '#server/modules/pictures/stored-pictures.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { createUser, mutate } from '#tests/support/graphs/graph-operations.ts';
import { waitFor } from '#tests/support/wait.ts';

vi.mock('#server/modules/pictures/stored-pictures.ts', async (importOriginal) => ({
  ...(await importOriginal()),
  unusedPictureMs: 0,
}));

const boundMs = 120_000;
const origin = { requestId: 'test', traceparent: null };
const picture = (name: string): Buffer => Buffer.concat([Buffer.from(`GIF89a${name}`), Buffer.alloc(200_000, name)]);

test('a picture is on every node while something refers to it', { timeout: boundMs }, async () => {
  const cluster = await InProcessCluster.start({ limits: { retainedEntries: 0, retainedBytes: 0 } });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const [first, second] = await cluster.followers();
  if (first === undefined || second === undefined) throw new Error('two nodes should follow');
  const [face, unused] = [picture('face'), picture('unused')];
  const address = await addPicture(first, face, origin);
  const user = { handle: 'ann', name: 'Ann', picture: address };
  await mutate(second, [{ kind: 'create-entity', type: 'User', properties: user }]);
  await addPicture(second, unused, origin);
  const has = async (node: InstafaceNode, file: Buffer): Promise<boolean> =>
    (await findPicture(node, keyOfPicture(file)))?.equals(file) ?? false;
  for (const node of cluster.running) expect(await has(node, face), node.nodeId).toBe(true);

  const isGone = async (): Promise<boolean> => !(await has(first, unused));
  await waitFor('the unused picture to be removed', isGone, boundMs / 2);
  for (const node of cluster.running) expect([await has(node, face), await has(node, unused)]).toEqual([true, false]);

  // The log of the others now begins after the picture.
  await createUser(first, 'bob');
  const leader = await cluster.leader();
  const firstIndex = (): number =>
    leader.clusterState().members.find(({ report }) => report.id === leader.nodeId)?.report.firstIndex ?? 0;
  await waitFor('the log to be shortened', () => firstIndex() > 5, boundMs / 2);
  const place = await cluster.reserveAddress('n4');
  const added = leader.changeMembers({ kind: 'add', id: 'n4' as NodeId, ...place, voter: true });
  const [joined] = await Promise.all([cluster.startNode('n4'), added]);
  expect(await has(joined, face)).toBe(true);
});
