// Goal: every node reports what is wrong with the database. A cluster that never had it, or has that of another one, is not ready; others
// continue to serve. Method: a MySQL server that refuses every login, a file of another cluster, and a store that begins to refuse while the
// cluster serves.
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { StoreError, type GraphStore } from '#server/graph/store-port.ts';
import { createUser } from '#tests/support/graphs/graph-operations.ts';
import { InProcessCluster, type ClusterOptions } from '#tests/support/cluster/in-process-cluster.ts';
import { waitFor } from '#tests/support/wait.ts';

async function start(options: ClusterOptions): Promise<InProcessCluster> {
  const cluster = await InProcessCluster.startSteady(options);
  onTestFinished(() => cluster.close());
  return cluster;
}

function untilAllSay(cluster: InProcessCluster, degraded: readonly unknown[]): Promise<boolean> {
  return waitFor(
    `all nodes to say ${JSON.stringify(degraded)}`,
    () => {
      for (const node of cluster.running) expect(node.health()).toMatchObject({ ready: true, degraded });
      return true;
    },
    90_000,
  );
}

/** Protocol 10, version 8.4.0, with support for protocol 4.1 and mysql_native_password. */
const greeting = Buffer.concat([
  Buffer.from('\x0a8.4.0\0'),
  Buffer.from([1, 0, 0, 0, ...Array<number>(8).fill(1), 0, 0x00, 0x82, 0xff, 2, 0, 0x08, 0x00, 21]),
  Buffer.alloc(10),
  Buffer.from([...Array<number>(12).fill(1), 0]),
  Buffer.from('mysql_native_password\0'),
]);
/** Error 1045, SQL state 28000. */
const refusal = Buffer.from(
  "\xff\x15\x04#28000Access denied for user 'instaface'@'localhost' (using password: YES)",
  'latin1',
);

/** Starts a server that sends MySQL 8's greeting and refuses every user. */
async function refusingServer(): Promise<number> {
  const packet = (content: Buffer, nth: number) => Buffer.concat([Buffer.from([content.length, 0, 0, nth]), content]);
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.write(packet(greeting, 0));
    socket.once('data', () => socket.end(packet(refusal, 2)));
  });
  await new Promise<void>((resolve) => void server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Starts a cluster with this database. Every node must give the reason, without having been ready before. */
async function expectNeverReady(databaseUrl: string, reason: RegExp): Promise<InProcessCluster> {
  const cluster = await start({ databaseUrl, isReadySoon: false });
  const expected = { ready: false, code: 'DATABASE_REFUSED', reasons: [expect.stringMatching(reason)] };
  await waitFor(
    'all nodes to give the reason',
    () => {
      const healths = cluster.running.map((node) => node.health());
      return healths.some(({ ready }) => ready) || healths.every(({ code }) => code !== undefined) ? healths : null;
    },
    90_000,
  ).then((healths) => expect(healths).toMatchObject([expected, expected, expected]));
  return cluster;
}

test('if the database refuses the password, no node is ready, and each says what to do', async () => {
  const url = `mysql://instaface:mistyped@127.0.0.1:${await refusingServer()}/graph`;
  const cluster = await expectNeverReady(url, /refuses the user or the password.*check DATABASE_URL/);
  expect(cluster.running.flatMap((node) => node.health().reasons).join()).not.toContain('mistyped');
  // Clients may only read. What the server says is for operators.
  const error: unknown = await createUser(cluster.node('n1'), 'ben').catch((failure: unknown) => failure);
  expect(error).toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  expect(String(error)).not.toMatch(/127\.0\.0\.1|localhost|password/);
});

test('a backup that was restored into a new cluster makes no node ready, and each names the remedy', async () => {
  const old = await start({});
  const leader = await old.leader();
  await createUser(leader, 'ada');
  await waitFor(
    'the database to have her',
    () => leader.databaseReport().available && leader.databaseReport().behind === 0,
  );
  for (const id of old.ids) await old.stopNode(id);
  await expectNeverReady(`sqlite:${join(old.folder, 'graph.db')}`, /restored from a backup: .*`instaface recover`/);
});

test('nodes report when they lose their rights on the database, and when they get them back', async () => {
  const state = { isRefused: false };
  const wrapStore = (store: GraphStore): GraphStore => ({
    kind: 'sqlite',
    statements: 0,
    open: () => store.open(),
    claim: (claim) => store.claim(claim),
    materialize: async (write) => {
      if (state.isRefused) throw new StoreError('refused', 'no rights: grant them');
      await store.materialize(write);
    },
    read: (request) => store.read(request),
    close: () => store.close(),
  });
  const cluster = await start({ wrapStore });
  await untilAllSay(cluster, []);
  state.isRefused = true;
  // If an earlier entry was waiting to be written, the database has refused it already. Then this mutation, which needs the database, fails
  // as well.
  await createUser(await cluster.leader(), 'ben').catch((error: unknown) => {
    expect(error).toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  });
  await untilAllSay(cluster, ['the database cannot be used: no rights: grant them']);
  state.isRefused = false;
  await untilAllSay(cluster, []);
});
