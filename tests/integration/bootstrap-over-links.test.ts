import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { NodeId } from '#consensus/core/types.ts';
import { isBootstrapRequest } from '#consensus/driver/bootstrap.ts';
import { openIdentity, writeIdentity } from '#consensus/driver/identity.ts';
import { Bootstrapper } from '#consensus/driver/bootstrapper.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { openLinks, type TcpLinks } from '#consensus/transport/tcp-links.ts';
import { freePorts } from '#tests/support/free-ports.ts';
import { waitFor } from '#tests/support/wait.ts';

const members = ['n1', 'n2', 'n3'] as NodeId[];

interface Running {
  readonly links: TcpLinks;
  readonly founded: Promise<string>;
  readonly warned: string[];
  stop(): Promise<void>;
}

/** Starts the parts of a node that bootstrap a cluster: folder, links and bootstrapper, joined as in a real start. */
async function startNode(self: NodeId, root: string, ports: readonly number[]): Promise<Running> {
  const folder = join(root, self);
  const logFolder = join(folder, 'log');
  const identity = openIdentity({ folder, nodeId: self, members, clusterId: null, logFolder });
  mkdirSync(logFolder, { recursive: true });
  writeFileSync(join(logFolder, 'first'), '');
  const stopping = new AbortController();
  const warned: string[] = [];
  const log = {
    info: (): void => {},
    warn: (fields: object): void => void warned.push('code' in fields ? String(fields.code) : ''),
  };
  const addressOf = (id: NodeId) => ({ host: '127.0.0.1', port: ports[members.indexOf(id)] ?? 0 });
  const bootstrapper: Bootstrapper = new Bootstrapper({
    self,
    members,
    state: identity.state,
    ask: (member) => links.request(member, 'monitor', { about: 'founding' }, { timeoutMs: 500 }),
    persist: (state) => writeIdentity(folder, { ...identity, state }),
    newClusterId: () => `made by ${self}`,
    log,
    signal: stopping.signal,
    roundMs: 10,
  });
  const links = await openLinks({
    self,
    clusterId: () => bootstrapper.clusterId(),
    secret: 'the secret',
    listen: addressOf(self),
    peers: new Map(members.map((id) => [id, addressOf(id)])),
    log,
  });
  links.onRequest('monitor', async (_from, payload) => {
    if (!isBootstrapRequest(payload)) throw new Error('nobody asks anything else here');
    return bootstrapper.answer();
  });
  const founded = bootstrapper.untilBootstrapped();
  // If a test ends early, this promise rejects. Code that awaits it still gets the reason.
  founded.catch(() => {});
  const stop = async (): Promise<void> => {
    stopping.abort();
    await links.close();
  };
  onTestFinished(stop);
  return { links, founded, warned, stop };
}

it('three empty nodes found one cluster over their links, which then also carry Raft messages', async () => {
  const root = testFolder();
  const ports = await freePorts(3);
  const nodes = await Promise.all(members.map((id) => startNode(id, root, ports)));
  expect(await Promise.all(nodes.map(({ founded }) => founded))).toEqual(['made by n1', 'made by n1', 'made by n1']);
  await waitFor('all links to open', () => nodes.every(({ links }) => links.states().every(({ open }) => open)));
  const received: string[] = [];
  for (const { links } of nodes) links.onMessage('raft', (from) => received.push(`${from}>${links.self}`));
  for (const { links } of nodes) for (const to of members) if (to !== links.self) links.send(to, 'raft', 1);
  await waitFor('six messages', () => received.length === 6);
  const again = await startAgain(nodes, root, ports);
  expect(await Promise.all(again.map(({ founded }) => founded))).toEqual(['made by n1', 'made by n1', 'made by n1']);
});

it('a node whose folder was wiped is quarantined, and cannot send Raft messages', async () => {
  const root = testFolder();
  const ports = await freePorts(3);
  const nodes = await Promise.all(members.map((id) => startNode(id, root, ports)));
  await Promise.all(nodes.map(({ founded }) => founded));
  await nodes[1]?.stop();
  rmSync(join(root, 'n2'), { recursive: true, force: true });
  const wiped = await startNode('n2' as NodeId, root, ports);
  await waitFor('n2 to say that it is quarantined', () => wiped.warned.includes('QUARANTINED'));
  expect(wiped.links.send('n1' as NodeId, 'raft', 1)).toBe(false);
});

it('a process notices at once that a connected one was killed', async () => {
  const [port = 0, childPort = 0] = await freePorts(2);
  const links = await openLinks({
    self: 'n1' as NodeId,
    clusterId: () => 'c',
    secret: '',
    listen: { host: '127.0.0.1', port },
    peers: new Map([['n2' as NodeId, { host: '127.0.0.1', port: childPort }]]),
    log: { info: () => {}, warn: () => {} },
  });
  onTestFinished(() => links.close());
  const child = fork(join(import.meta.dirname, 'processes/link-peer.ts'), [String(childPort), String(port)]);
  onTestFinished(() => void child.kill('SIGKILL'));
  await waitFor('the link to open', () => links.states()[0]?.open === true);
  const missed = new Promise<number>((resolve) => links.onClosed(() => resolve(performance.now())));
  // On a busy machine, a process takes long to die, and its connections stay open meanwhile.
  const died = once(child, 'exit').then(() => performance.now());
  child.kill('SIGKILL');
  expect((await missed) - (await died)).toBeLessThan(500);
});

async function startAgain(nodes: readonly Running[], root: string, ports: readonly number[]): Promise<Running[]> {
  await Promise.all(nodes.map((node) => node.stop()));
  return Promise.all(members.map((id) => startNode(id, root, ports)));
}
