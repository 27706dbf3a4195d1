// Goal: a node that was removed while it was down says so when it is started again, and leaves the others alone. Method: processes on
// loopback. The node was added later, so the others know its address only from the log, and forget it with the removal.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { addNode, removeNode } from '#server/command-line/cluster-commands.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { healthOf, startSteadyCluster, untilCurrent } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

test('a removed node that is started again logs its removal once, and stops campaigning', async () => {
  const cluster = await startSteadyCluster();
  onTestFinished(() => cluster.stop());
  const first = cluster.node('n1').options;
  const [port = 0, peerPort = 0] = await freePorts(2);
  const peers = `n1=127.0.0.1:${first.peerPort},n4=127.0.0.1:${peerPort}`;
  // It learns of its removal when it campaigns, so it has the usual timeout.
  const env = { ...first.env, INSTAFACE_ELECTION_TIMEOUT_TICKS: '14' };
  const n4 = new NodeProcess({ ...first, env, id: 'n4', port, peerPort, peers, publicUrls: '' });
  onTestFinished(() => n4.stop(5_000));
  const target = { urls: cluster.urls, json: false };
  n4.start();
  await healthOf(n4);
  await addNode(target, { id: 'n4', peerUrl: `127.0.0.1:${peerPort}`, publicUrl: n4.url, voter: true });
  // The others can commit its promotion without it.
  await untilCurrent(n4.url);
  await n4.stop(5_000);
  await removeNode(target, 'n4');
  const term = (await healthOf(await cluster.leader()))['term'];

  const logged = (text: string): number => readFileSync(join(n4.folder, 'node.log'), 'utf8').split(text).length - 1;
  for (const starts of [1, 2]) {
    n4.start();
    await waitFor('n4 to log its removal', () => logged('"code":"REMOVED"') === starts, 60_000);
    await waitFor('its health to give the reason', async () =>
      JSON.stringify((await n4.health(1_000))?.['reasons']).includes('was removed'),
    );
    await n4.stop(5_000);
  }
  expect(logged('"code":"REMOVED"')).toBe(2);
  expect((await healthOf(await cluster.leader()))['term']).toBe(term);
});
