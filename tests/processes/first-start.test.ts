// Goal: a node that is started for the first time with a mistake reports the mistake. Method: real processes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { NodeProcess, type NodeProcessOptions } from '#server/command-line/start/node-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const startMsMax = 60_000;

/** Starts two initial members that have no data yet. */
async function startInitialMembers(
  options: (id: string) => Partial<NodeProcessOptions>,
): Promise<readonly NodeProcess[]> {
  const dataFolder = testFolder();
  const [port1 = 0, port2 = 0, peerPort1 = 0, peerPort2 = 0] = await freePorts(4);
  const members = [
    { id: 'n1', port: port1, peerPort: peerPort1 },
    { id: 'n2', port: port2, peerPort: peerPort2 },
  ];
  const nodes = members.map(
    (member) =>
      new NodeProcess({
        ...member,
        peers: members.map(({ id, peerPort }) => `${id}=127.0.0.1:${peerPort}`).join(','),
        publicUrls: members.map(({ id, port }) => `${id}=http://127.0.0.1:${port}`).join(','),
        dataFolder,
        databaseUrl: `sqlite:${join(dataFolder, 'graph.db')}`,
        redisUrl: null,
        secret: 'a secret of this test alone',
        ...options(member.id),
      }),
  );
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.stop(10_000)));
  });
  for (const node of nodes) node.start();
  return nodes;
}

test(
  'initial members with different secrets report this as their reason to wait',
  { timeout: 2 * startMsMax },
  async () => {
    for (const node of await startInitialMembers((id) => ({ secret: `the secret of ${id} alone` })))
      await waitFor(
        `the reason of ${node.options.id}`,
        async () =>
          /waiting for .*; no link to n\d: WRONG_SECRET/.test(String((await node.health(1_000))?.['reasons'])),
        startMsMax,
      );
  },
);

test(
  'every log line, from the very first one, names the node and its cluster',
  { timeout: 2 * startMsMax },
  async () => {
    const [closed = 0] = await freePorts(1);
    const redisUrl = `redis://127.0.0.1:${closed}`;
    const [node] = await startInitialMembers(() => ({ redisUrl, env: { INSTAFACE_CLUSTER: 'ours' } }));
    const lines = await waitFor(
      'a line about Redis',
      () => {
        const text = readFileSync(join(node?.folder ?? '', 'node.log'), 'utf8');
        return text.includes('Redis') && text.split('\n').filter((line) => line.startsWith('{'));
      },
      startMsMax,
    );
    expect(lines.length).toBeGreaterThan(0);
    for (const line of lines) expect(JSON.parse(line)).toMatchObject({ node: 'n1', cluster: 'ours' });
  },
);
