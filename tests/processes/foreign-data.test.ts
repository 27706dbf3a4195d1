// Goal: a node that is started with the data of another cluster takes no part and says why. It has done no harm by the time it gets its own
// data back. Method: real processes. The foreign data was written by v0.1, whose nodes have the same names.
import { cpSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { startCluster } from '#tests/support/cluster/cluster-process.ts';
import { createUser } from '#tests/support/load/recording-client.ts';
import { waitFor } from '#tests/support/wait.ts';

const foreign = join(import.meta.dirname, '..', 'fixtures', 'v0.1', 'data');
const readyMsMax = 60_000;

test('a node with the data of another cluster reports this, and joins with its own', async () => {
  const cluster = await startCluster();
  onTestFinished(() => cluster.stop());
  const [node] = await cluster.followers();
  if (node === undefined) throw new Error('three nodes are needed');
  const others = cluster.urls.filter((url) => url !== node.url);
  await node.stop(10_000);
  renameSync(node.folder, `${node.folder}.own`);
  cpSync(join(foreign, node.options.id), node.folder, { recursive: true });
  node.start();
  const reasons = await waitFor(
    'the reasons',
    async () => {
      const said = String((await node.health(1_000))?.['reasons']);
      return said.includes('WRONG_CLUSTER') ? said : null;
    },
    readyMsMax,
  );
  expect(reasons).toMatch(/no link to n\d: WRONG_CLUSTER: the data folder of one of them belongs to another cluster/);
  await createUser(others, { handle: 'meanwhile', name: 'Meanwhile' });
  await node.stop(10_000);
  rmSync(node.folder, { recursive: true });
  renameSync(`${node.folder}.own`, node.folder);
  node.start();
  await cluster.waitUntilReady();
});
