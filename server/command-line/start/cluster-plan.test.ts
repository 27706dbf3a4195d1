import { mkdirSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { NodeId } from '#consensus/core/types.ts';
import { writeIdentity } from '#consensus/driver/identity.ts';
import { describeOn } from '#consensus/storage/testing/requirements.ts';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { describeNotPlanned, noteAdded, noteRemoved, planAdded, planStart } from './added-nodes.ts';
import {
  foundingSizeOf,
  isClusterAt,
  signingSecretOf,
  isPlannedAddress,
  planCluster,
  planNewNode,
  refuseTakenPorts,
} from './cluster-plan.ts';

const folder = testFolder();
const options = { nodes: 3, port: 4000, peerPort: 4100, dataFolder: folder, databaseUrl: null, redisUrl: null };

test('a folder tells with how many nodes of `up` it began', () => {
  const data = testFolder();
  const sizeWith = (...ids: string[]) => {
    const state = { kind: 'founded', clusterId: 'c' } as const;
    writeIdentity(join(data, 'n1'), { nodeId: 'n1' as NodeId, state, members: ids as NodeId[] });
    return foundingSizeOf(data);
  };
  expect([foundingSizeOf(data), sizeWith('n1'), sizeWith('n1', 'n2'), sizeWith('n1', 'n4')]).toEqual([
    null,
    1,
    2,
    null,
  ]);
});

test('nodes take consecutive ports and know each other', () => {
  const [first, second] = planCluster(options);
  expect(first).toMatchObject({ id: 'n1', port: 4000, peerPort: 4100 });
  expect(second).toMatchObject({ id: 'n2', port: 4001, peerPort: 4101, peers: first?.peers });
  expect(first?.peers).toBe('n1=127.0.0.1:4100,n2=127.0.0.1:4101,n3=127.0.0.1:4102');
  expect(first?.databaseUrl).toBe(`sqlite:${join(folder, 'graph.db')}`);
});

test('a folder may have a percent sign in its name', () => {
  const [first] = planCluster({ ...options, dataFolder: join(folder, '50%') });
  expect(first?.databaseUrl).toBe(`sqlite:${join(folder, '50%25', 'graph.db')}`);
});

describeOn('Unix', 'the secret of a cluster and its permissions', () => {
  test('the secret is made once and is nobody else’s to read', () => {
    expect(planCluster(options)[0]?.secret).toBe(planCluster(options)[2]?.secret);
    expect(statSync(join(folder, 'secret')).mode & 0o077).toBe(0);
  });
});

async function listen(): Promise<{ readonly port: number; readonly close: () => Promise<unknown> }> {
  const server = createServer();
  await new Promise<void>((listening) => {
    server.listen({ host: '127.0.0.1', port: 0 }, listening);
  });
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { port, close: () => new Promise((closed) => server.close(closed)) };
}

test('a port that is taken is named, with what to do, before anything starts', async () => {
  const [clients, peers] = [await listen(), await listen()];
  const plan = planCluster({ ...options, nodes: 1, port: clients.port, peerPort: peers.port });
  await expect(refuseTakenPorts(plan)).rejects.toThrow(new RegExp(`Port ${clients.port}, which node n1 needs.*--port`));
  await clients.close();
  await peers.close();
  await expect(refuseTakenPorts(plan)).resolves.toBeUndefined();
  const meeting = planCluster({ ...options, nodes: 1, port: clients.port, peerPort: clients.port });
  await expect(refuseTakenPorts(meeting)).rejects.toThrow(
    `Port ${clients.port}, which node n1 needs for its peers, is needed twice`,
  );
});

test('a further node goes where `up` would have it, and how to start it is said for a shell', () => {
  planCluster({ ...options, port: 4900, peerPort: 4950 });
  const plan = planNewNode({ id: 'n4', dataFolder: folder });
  expect(plan).toMatchObject({ peerUrl: '127.0.0.1:4953', publicUrl: 'http://127.0.0.1:4903' });
  expect(plan.command).toContain(`INSTAFACE_CLUSTER_SECRET_FILE=${join(folder, 'secret')}`);
  expect(plan.command).toContain(`--peers n1=127.0.0.1:4950 `);
  expect(plan.command).toContain(`--data ${join(folder, 'n4')} `);
  const first = planNewNode({ id: 'n1', dataFolder: folder });
  expect(first).toMatchObject({ peerUrl: '127.0.0.1:4950', publicUrl: 'http://127.0.0.1:4900' });
  expect(first.command).toContain(`--peers n2=127.0.0.1:4951 `);
});

test('the command that starts a new node has no password among its arguments', () => {
  const data = join(folder, 'mysql');
  planCluster({ ...options, dataFolder: data, databaseUrl: 'mysql://graph:pass%21word@127.0.0.1:3306/graph' });
  const [variables, words] = planNewNode({ id: 'n4', dataFolder: data }).command.split(' node --id n4 ');
  expect(variables).toContain("DATABASE_URL='mysql://graph:pass%21word@127.0.0.1:3306/graph' ");
  expect(words).not.toContain('pass');
});

test('addresses that are given may be those that `up` would give', () => {
  planCluster({ ...options, port: 4900, peerPort: 4950 });
  expect(isPlannedAddress({ id: 'n4', dataFolder: folder }, '127.0.0.1:4953')).toBe(true);
  expect(isPlannedAddress({ id: 'n4', dataFolder: folder }, '10.0.0.9:4953')).toBe(false);
  expect(isPlannedAddress({ id: 'n4', dataFolder: join(folder, 'elsewhere') }, '127.0.0.1:4953')).toBe(false);
  expect(isPlannedAddress({ id: 'reader', dataFolder: folder }, '127.0.0.1:4953')).toBe(false);
});

test('nodes that were added are planned from then on, where they were added, until they are removed', () => {
  const data = join(folder, 'grows');
  const grown = { ...options, dataFolder: data };
  expect(planAdded(planCluster(grown))).toEqual([]);
  for (const id of ['n5', 'n2', 'n5']) noteAdded(data, id);
  const plan = planCluster(grown);
  expect(planAdded(plan)).toHaveLength(1);
  expect(planAdded(plan)[0]).toMatchObject({
    id: 'n5',
    port: 4004,
    peerPort: 4104,
    dataFolder: data,
    secret: plan[0]?.secret,
    peers: 'n1=127.0.0.1:4100,n5=127.0.0.1:4104',
  });
  expect(planAdded(planCluster({ ...grown, nodes: 5 }))).toEqual([]);
  noteRemoved(data, 'n5');
  expect(planAdded(plan)).toEqual([]);
  writeFileSync(join(data, 'added.json'), '{}');
  expect(() => planAdded(plan)).toThrow('added.json');
});

test('a cluster whose first nodes were all replaced starts with the others', () => {
  const data = join(folder, 'replaced');
  const plan = planCluster({ ...options, dataFolder: data, nodes: 1 });
  noteAdded(data, 'n2');
  expect(planStart(plan).map(({ id }) => id)).toEqual(['n1']);
  noteRemoved(data, 'n1');
  expect(planStart(plan).map(({ id }) => id)).toEqual(['n2']);
});

test('a start with fewer nodes than before names those that it leaves out, but not removed ones', () => {
  const data = join(folder, 'shrinks');
  const shrunk = { ...options, dataFolder: data, nodes: 2 };
  expect(describeNotPlanned(planCluster(shrunk))).toBeNull();
  for (const id of ['n1', 'n2', 'n3', 'n4', 'n5']) {
    mkdirSync(join(data, id));
    writeFileSync(join(data, id, 'identity.json'), '{}');
  }
  noteRemoved(data, 'n5');
  expect(describeNotPlanned(planCluster(shrunk))).toMatch(/^Not started: n3, n4, .* --nodes 4 starts all of them\.$/);
  noteAdded(data, 'n3');
  expect(describeNotPlanned(planCluster({ ...shrunk, nodes: 4 }))).toBeNull();
});

test('a cluster is known by where its nodes answer', () => {
  planCluster({ ...options, port: 4900, peerPort: 4950 });
  expect(isClusterAt(folder, ['http://10.0.0.9:4900', 'http://localhost:4902'])).toBe(true);
  expect(isClusterAt(folder, ['http://10.0.0.9:4900', 'http://127.0.0.1:4000'])).toBe(false);
  expect(isClusterAt(join(folder, 'elsewhere'), ['http://127.0.0.1:4900'])).toBe(false);
});

test('the secret of a cluster with accounts is used only for its own nodes', () => {
  const dataFolder = join(folder, 'accounts');
  const [first] = planCluster({ ...options, dataFolder, ownSchema: { path: null, social: true, accounts: true } });
  mkdirSync(join(dataFolder, 'n1'));
  expect(signingSecretOf(dataFolder, ['http://localhost:4000', 'http://127.0.0.1:4001'])).toBe(first?.secret);
  expect(signingSecretOf(dataFolder, ['http://127.0.0.1:4000', 'https://graph.example.org'])).toBeNull();
  expect(signingSecretOf(dataFolder, ['http://127.0.0.1:4010'])).toBeNull();
  planCluster({ ...options, dataFolder });
  expect(signingSecretOf(dataFolder, ['http://127.0.0.1:4000'])).toBeNull();
});

test('a name without a number, or a folder that is no cluster’s, needs addresses', () => {
  expect(() => planNewNode({ id: 'reader', dataFolder: folder })).toThrow('--peer-url');
  expect(() => planNewNode({ id: 'n4', dataFolder: join(folder, 'elsewhere') })).toThrow('--data');
});
