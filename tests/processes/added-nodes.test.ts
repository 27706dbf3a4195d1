// Goal: `up` starts the nodes that `add` added, and restarts them when they die and at its next start, until they are removed. It becomes
// ready even if one node takes no part. Method: the supervisor and the files of `up`, with real processes.
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import {
  followAdded,
  noteAdded,
  noteRemoved,
  planAdded,
  withoutRemoved,
} from '#server/command-line/start/added-nodes.ts';
import { planCluster, planNewNode } from '#server/command-line/start/cluster-plan.ts';
import { addNode, removeNode } from '#server/command-line/cluster-commands.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import { Supervisor } from '#server/command-line/start/supervisor.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';
import { steadyEnv } from '#tests/support/cluster/steady-timings.ts';

/** On a machine that is busy with other tests. */
const readyMsMax = 60_000;
const nodes = 3;

interface Health {
  readonly ready: boolean;
  readonly pid: number | null;
}

/** The pid that the node wrote itself; null if no node runs there, or not yet. */
function pidIn(folder: string): number | null {
  const file = join(folder, 'node.pid');
  return existsSync(file) ? Number(readFileSync(file, 'utf8')) : null;
}

test('a node that was added is run like the others, until it is removed', async () => {
  const dataFolder = testFolder();
  // n1 to n4 need consecutive ports; n4 is the node that is added.
  const { 0: port = 0, [nodes + 1]: peerPort = 0 } = await freePorts(2 * (nodes + 1));
  const plan = planCluster({ nodes, port, peerPort, dataFolder, databaseUrl: null, redisUrl: null }).map((node) => ({
    ...node,
    env: { ...node.env, ...steadyEnv },
  }));
  const said: string[] = [];
  onTestFinished(({ task }) => {
    if (task.result?.state === 'fail') {
      const exitReport = [...plan, ...planAdded(plan)].map((node) => new NodeProcess(node).lastLines(10));
      console.log([...said, ...exitReport].join('\n'));
    }
  });
  const up = async () => {
    const supervisor = new Supervisor(withoutRemoved(plan), {
      restart: true,
      say: (line) => said.push(line),
      onRemoved: (id) => noteRemoved(dataFolder, id),
    });
    supervisor.start();
    const stopFollowing = followAdded(supervisor, plan, (line) => said.push(line));
    const stop = async (): Promise<void> => {
      stopFollowing();
      await supervisor.stop();
    };
    onTestFinished(stop);
    await supervisor.waitUntilReady(readyMsMax);
    return stop;
  };
  const planned = planNewNode({ id: 'n4', dataFolder });
  const healthOf = async (url: string): Promise<Health | null> => {
    const response = await fetch(`${url}/health/ready`, { signal: AbortSignal.timeout(10_000) }).catch(() => null);
    return response === null ? null : { ready: response.ok, pid: pidIn(join(dataFolder, 'n4')) };
  };
  const untilReady = (formerPid: number | null = null): Promise<Health> =>
    waitFor(
      'n4 to be ready',
      async () => {
        const health = await healthOf(planned.publicUrl);
        return health?.ready && health.pid !== formerPid ? health : null;
      },
      readyMsMax,
    );
  /** The time that a new member has to catch up would otherwise include its start. */
  const untilStarted = (url: string) => waitFor(`${url} to answer`, () => healthOf(url), readyMsMax);

  let stop = await up();
  const target = { urls: [`http://127.0.0.1:${port}`], json: false };
  noteAdded(dataFolder, 'n4');
  await untilStarted(planned.publicUrl);
  await addNode(target, { id: 'n4', peerUrl: planned.peerUrl, publicUrl: planned.publicUrl, voter: true });
  const { pid } = await untilReady();
  if (pid === null) throw new Error('n4 left no word of its process');
  process.kill(pid, 'SIGKILL');
  await untilReady(pid);

  await stop();
  expect(await healthOf(planned.publicUrl)).toBeNull();
  // n2 can no longer take part. The other two and the added node are a majority of four.
  rmSync(join(dataFolder, 'n2', 'log'), { recursive: true });
  said.length = 0;
  stop = await up();
  await untilReady(pid);
  expect(said).toContainEqual(
    expect.stringMatching(/^n2 does not take part in the cluster: LOG_MISSING: .*instaface remove n2/),
  );

  await removeNode(target, 'n2');
  await removeNode(target, 'n4');
  noteRemoved(dataFolder, 'n4');
  await waitFor('n4 to end', async () => (await healthOf(planned.publicUrl)) === null, readyMsMax);
  expect(said.filter((line) => line.startsWith('n4 '))).toEqual([
    expect.stringContaining('was added'),
    'n4 was removed; ending its process',
  ]);

  // An initial member that was removed ends as well, and the next start does not wait for it: it could never be ready.
  const initialMember = `http://127.0.0.1:${port + 1}`;
  noteRemoved(dataFolder, 'n2');
  await waitFor('n2 to end', async () => (await healthOf(initialMember)) === null, readyMsMax);
  await stop();
  stop = await up();
  expect(await healthOf(initialMember)).toBeNull();
  expect(planAdded(plan).map(({ id }) => id)).toEqual([]);
  // It runs once it is added again with an empty folder.
  rmSync(join(dataFolder, 'n2'), { recursive: true });
  noteAdded(dataFolder, 'n2');
  await untilStarted(initialMember);
  await addNode(target, { id: 'n2', peerUrl: `127.0.0.1:${peerPort + 1}`, publicUrl: initialMember, voter: true });
  await waitFor('n2 to be ready', async () => (await healthOf(initialMember))?.ready === true, readyMsMax);

  // A node that lost its folder waits to be added, and the others do not wait for it.
  await stop();
  rmSync(join(dataFolder, 'n3'), { recursive: true });
  said.length = 0;
  stop = await up();
  expect(said).toEqual([
    expect.stringMatching(/^n3 does not take part in the cluster: QUARANTINED: /),
    expect.stringContaining('Run `add n3`'),
  ]);

  // The cluster page and commands on other machines remove a node without a note in the folder. The leader tells the next start.
  for (const id of ['n3', 'n2']) await removeNode(target, id);
  await stop();
  said.length = 0;
  stop = await up();
  await waitFor('n2 to be ended', () => said.includes('n2 was removed; ending its process'));
  await stop();
});
