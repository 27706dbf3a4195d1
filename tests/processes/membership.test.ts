// Goal: a cluster of real processes grows, loses its leader and a disk, and shrinks while a client writes. Everything that was acknowledged
// is kept, and nothing takes effect twice. Method: processes on loopback, the command line's own requests, and a client that keeps a
// journal.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { addNode, removeNode, status } from '#server/command-line/cluster-commands.ts';
import { NodeProcess } from '#server/command-line/start/node-process.ts';
import type { ClusterStatus } from '#server/command-line/status-table.ts';
import { startSteadyCluster, untilCurrent, type TestCluster } from '#tests/support/cluster/cluster-process.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import { waitFor } from '#tests/support/wait.ts';

/** On a machine that is busy with other tests. */
const processStartMsMax = 60_000;

let cluster: TestCluster;
const later: NodeProcess[] = [];

beforeAll(async () => {
  cluster = await startSteadyCluster();
});
afterAll(async () => {
  for (const node of later) await node.stop(5_000);
  await cluster?.stop();
});

/** A process that knows only n1, with an empty folder. It is not started yet. */
async function newProcess(id: string): Promise<NodeProcess> {
  const [port = 0, peerPort = 0] = await freePorts(2);
  const first = cluster.node('n1').options;
  const node = new NodeProcess({
    ...first,
    id,
    port,
    peerPort,
    peers: `n1=127.0.0.1:${first.peerPort},${id}=127.0.0.1:${peerPort}`,
    publicUrls: `${id}=http://127.0.0.1:${port}`,
  });
  later.push(node);
  return node;
}

function memberOf({ options, url }: NodeProcess) {
  return { id: options.id, peerUrl: `127.0.0.1:${options.peerPort}`, publicUrl: url, voter: true };
}

async function becomesLive(node: NodeProcess): Promise<void> {
  const isLive = async (): Promise<boolean> => (await fetch(`${node.url}/health/live`)).status === 200;
  await waitFor(`${node.options.id} to live`, isLive, processStartMsMax).catch((error: unknown) => {
    throw new Error(node.lastLines(5), { cause: error });
  });
}

async function statusOf(urls: readonly string[]): Promise<ClusterStatus> {
  return JSON.parse(await status({ urls, json: true })) as ClusterStatus;
}

async function leaderAmong(nodes: readonly NodeProcess[]): Promise<NodeProcess> {
  return waitFor('a leader', async () => {
    for (const node of nodes) if ((await node.health(500))?.['role'] === 'LEADER') return node;
    return null;
  });
}

test('nothing is lost while members are added, removed and given a new disk under load', async () => {
  const [n1, n2, n3] = cluster.nodes;
  if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error('three nodes are needed');
  const fourth = await newProcess('n4');
  const author = await createAuthor(n1.url);
  const journal = join(cluster.folder, 'journal');
  const urls = [n1, n2, n3, fourth].map(({ url }) => url);
  const client = new RecordingClient({ urls, author, journal, inFlight: 4, requestTimeoutMs: 5_000, pauseMs: 25 });
  client.start();
  const more = async (count = 40): Promise<void> => {
    const before = client.acknowledgedAtMs.length;
    await waitFor(`${count} acknowledgements`, () => client.acknowledgedAtMs.length >= before + count, 30_000);
  };
  await more();

  // n4 waits until it is added, and its health endpoint gives this reason.
  fourth.start();
  await becomesLive(fourth);
  const waiting = await waitFor('n4 to say what it waits for', async () => {
    const health = await fourth.health(500);
    return JSON.stringify(health?.['reasons']).includes('waits to be added') ? health : null;
  });
  expect(waiting.ready).toBe(false);
  await addNode({ urls: [n2.url], json: false }, memberOf(fourth));
  await waitFor('n4 to be ready', async () => (await fourth.health(500))?.ready === true, processStartMsMax);
  await more();

  // The leader is removed, whichever node it is.
  const leader = await leaderAmong([n1, n2, n3, fourth]);
  const rest = [n1, n2, n3, fourth].filter((node) => node !== leader);
  await removeNode({ urls: [leader.url], json: false }, leader.options.id);
  client.avoid(leader.url);
  await leader.stop(5_000);
  await more();

  // Another node loses its disk and comes back under its name. Then n4 is restarted: its settings name only n1, and it has learned the
  // other addresses.
  const wiped = rest.find((node) => node !== n1 && node !== fourth);
  if (wiped === undefined) throw new Error('a node is needed whose disk is lost');
  await wiped.kill();
  rmSync(wiped.folder, { recursive: true, force: true });
  const others = rest.filter((node) => node !== wiped);
  const target = { urls: others.map(({ url }) => url), json: false };
  wiped.start();
  await becomesLive(wiped);
  // It may have been the leader, and commands do not wait long for the next one.
  for (const { url } of others) await untilCurrent(url);
  await removeNode(target, wiped.options.id);
  await addNode(target, memberOf(wiped));
  await more();
  await fourth.kill();
  fourth.start();
  await waitFor('n4 to be ready again', async () => (await fourth.health(500))?.ready === true, processStartMsMax);
  await more();
  await client.stop();

  const { nodes } = await statusOf([fourth.url]);
  expect(nodes.map(({ id, voter }) => `${id} ${voter ? 'votes' : 'learns'}`).toSorted()).toEqual(
    rest.map(({ options }) => `${options.id} votes`).toSorted(),
  );
  for (const node of rest) {
    const check = await checkJournal(node.url, author, readJournal(journal));
    expect(check.acknowledged).toBeGreaterThan(150);
    expect([check.lost, check.doubled]).toEqual([[], []]);
  }
});
