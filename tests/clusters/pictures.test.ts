// Goal: every node shows a picture as soon as one has answered that it has it, also one that joins when the log no longer has it, and a picture to
// which nothing refers is removed everywhere. Method: real nodes in one process, where leases end at once.
import { expect, onTestFinished, test, vi } from 'vitest';
import { socialDeclarations as declarations } from '#server/graph/testing/social-declarations.ts';
import type { fileExpiry } from '#server/modules/files/file-expiry.ts';
import { FileServer } from '#server/modules/files/file-server.ts';
import { storageOf } from '#server/modules/files/file-storage.ts';
import { FileUploads } from '#server/modules/files/file-uploads.ts';
import type { InstafaceNode } from '#server/cluster/instaface-node.ts';
import type { NodeId } from '#server/graph/identifiers.ts';
import { keyOfPicture } from '#server/modules/files/stored-files.ts';
import { InProcessCluster } from '#tests/support/cluster/in-process-cluster.ts';
import { createUser, mutate } from '#tests/support/graphs/graph-operations.ts';
import { waitFor } from '#tests/support/wait.ts';

vi.mock('#server/modules/files/stored-files.ts', async (importOriginal) => ({
  ...(await importOriginal()),
  unusedFileMs: 0,
}));

// A leader looks for ended leases ten seconds after its election, and then every hour. Here it looks again and again, once the test allows it.
let mayExpire = false;
vi.mock('#server/modules/files/file-expiry.ts', async (importOriginal) => {
  const original = await importOriginal<{ fileExpiry: typeof fileExpiry }>();
  const lookMs = 500;
  const whenAllowed: typeof fileExpiry = (leader) => {
    const task = original.fileExpiry(leader);
    const run = async (signal: AbortSignal): Promise<number> => {
      if (mayExpire) await task.run(signal);
      return lookMs;
    };
    return { ...task, firstMs: lookMs, run };
  };
  return { ...original, fileExpiry: whenAllowed };
});

const boundMs = 120_000;
const upload = {
  file: null,
  isPrivate: false,
  bytes: 0,
  payer: 'test',
  client: 'test',
  actor: undefined,
  requestId: 'test',
  traceparent: null,
};
const storage = (service: InstafaceNode) => ({
  service,
  declarations,
  unusedBytesMax: 2 ** 30,
  ...storageOf({ limits: { gatewayThreads: 0, memoryBytes: 2 ** 30 } }, { warn: () => undefined }),
});
const addPicture = (node: InstafaceNode, file: Buffer): Promise<string> =>
  new FileUploads(storage(node)).add(ReadableStream.from([file]).values(), upload);
const picture = (name: string): Buffer => Buffer.concat([Buffer.from(`GIF89a${name}`), Buffer.alloc(200_000, name)]);

test('a picture is on every node while something refers to it', async () => {
  const cluster = await InProcessCluster.startSteady({ limits: { retainedEntries: 0, retainedBytes: 0 } });
  onTestFinished(async () => {
    await cluster.close();
    expect(cluster.ends).toEqual([]);
  });
  const [first, second] = await cluster.followers();
  if (first === undefined || second === undefined) throw new Error('two nodes should follow');
  const [face, unused] = [picture('face'), picture('unused')];
  const address = await addPicture(first, face);
  const user = { handle: 'ann', name: 'Ann', picture: address };
  await mutate(second, [{ kind: 'create-entity', type: 'User', properties: user }]);
  await addPicture(second, unused);
  const has = async (node: InstafaceNode, file: Buffer): Promise<boolean> => {
    const found = await new FileServer(storage(node)).find(keyOfPicture(file), null);
    return found?.kind === 'small' && found.data === file.toString('base64');
  };
  for (const node of cluster.running) expect(await has(node, face), node.nodeId).toBe(true);

  mayExpire = true;
  const isGone = async (): Promise<boolean> =>
    !(await Promise.all(cluster.running.map((node) => has(node, unused)))).includes(true);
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
