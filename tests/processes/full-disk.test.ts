// Goal: a full disk ends a node in one clear way, while it serves and when it starts, but only if the consensus log needs the space.
// Method: real processes. The output of one goes to /dev/full; the folder of the other is a small file system that is filled.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ask, askForData, type NodeExit, startSteadyCluster } from '#tests/support/cluster/cluster-process.ts';
import { fill, mayMount, mountSmall } from '#tests/support/services/small-disk.ts';
import { waitFor } from '#tests/support/wait.ts';

/** On a machine that is busy with other tests. */
const processStartMsMax = 60_000;
const isLinux = existsSync('/dev/full');

/** A command that runs the node with its output in this file. */
const outputTo = (file: string): readonly string[] => ['sh', '-c', `exec "$@" >> '${file}' 2>&1`, 'sh'];

const create = 'mutation ($handle: String!) { createUser(input: { handle: $handle, name: "x" }) { user { id } } }';

const rename = 'mutation ($id: ID!, $name: String!) { updateUser(input: { id: $id, name: $name }) { user { id } } }';
type Created = { readonly createUser: { readonly user: { readonly id: string } } };

test.runIf(isLinux)('a node whose output cannot be written starts, serves and stops properly', async () => {
  const exits: NodeExit[] = [];
  const overrides = () => ({ under: outputTo('/dev/full') });
  const cluster = await startSteadyCluster({ nodes: 1, overrides, onExit: (_id, exit) => exits.push(exit) });
  onTestFinished(() => cluster.stop());
  const [node] = cluster.nodes;
  if (node === undefined) throw new Error('a node is needed');
  await askForData(node.url, create, { handle: 'unheard' });
  await node.stop(10_000);
  await expect.poll(() => exits).toEqual([{ code: 0, signal: null }]);
});

test.runIf(mayMount)(
  'a node reports a full disk and ends, while it serves or starts, and works again when there is space',
  async () => {
    let folder = '';
    let output = '';
    const exits: NodeExit[] = [];
    const cluster = await startSteadyCluster({
      nodes: 1,
      overrides: (planned) => {
        folder = planned.folder;
        output = `${folder}.output`;
        mountSmall(folder);
        // As by default: log and database on one disk.
        return { under: outputTo(output), env: { DATABASE_URL: `sqlite:${join(folder, 'graph.db')}` } };
      },
      cleanUp: () => void execFileSync('umount', ['--lazy', folder], { stdio: 'pipe' }),
      onExit: (_id, exit) => exits.push(exit),
    });
    onTestFinished(() => cluster.stop());
    const [node] = cluster.nodes;
    if (node === undefined) throw new Error('a node is needed');
    const { createUser } = await askForData<Created>(node.url, create, { handle: 'before' });
    const { user } = createUser;
    const saidSince = (at: number): readonly string[] => readFileSync(output, 'utf8').slice(at).trimEnd().split('\n');
    const endsOfDisk = async (bytesBefore: number): Promise<void> => {
      await waitFor('the node to end', () => exits.length > 0, processStartMsMax);
      const exitReport = { error: expect.stringContaining('the disk is full. Free some space'), isLasting: false };
      expect(exits.splice(0)).toEqual([{ code: 1, signal: null, exitReport }]);
      const last = JSON.parse(saidSince(bytesBefore).at(-1) ?? '') as object;
      expect(last).toMatchObject({ level: 'fatal', err: { code: 'ENOSPC' }, msg: 'this node has to stop' });
    };

    fill(folder);
    // Changes a cached entity, since the database is on the full disk too. Hundreds of writes still fit into the space that the log
    // has reserved.
    const write = (): Promise<unknown> =>
      ask(node.url, rename, { id: user.id, name: `Name ${performance.now()}` }).catch(() => null);
    const writeMany = (): Promise<unknown> => Promise.all(Array.from({ length: 50 }, write));
    await waitFor('the node to end', async () => !node.running || (await writeMany(), false), processStartMsMax);
    await endsOfDisk(0);
    const bytes = readFileSync(output, 'utf8').length;
    node.start();
    await endsOfDisk(bytes);

    rmSync(join(folder, 'ballast'));
    node.start();
    await cluster.waitUntilReady(processStartMsMax);
    const found = await askForData<{ user: object | null }>(node.url, '{ user(handle: "before") { id } }');
    expect(found.user).not.toBeNull();
  },
);
