// Goal: if the primary dies, nothing is lost although its replica lagged behind. Method: start two private servers, and
// keep the last writes from the second. Promote it and restart the nodes with it one by one. It must then contain every
// acknowledged mutation.
import { expect, onTestFinished, test } from 'vitest';
import { askForData, startCluster } from '#tests/support/cluster/cluster-process.ts';
import { privateDatabaseServer } from '#tests/support/services/private-database.ts';
import { RollingCluster } from '#tests/support/scenarios/replace-nodes.ts';
import { createAuthor, checkJournal, readJournal, RecordingClient } from '#tests/support/load/recording-client.ts';
import type { DatabaseService } from '#tests/support/services/service.ts';
import { waitFor } from '#tests/support/wait.ts';
import { connectToMysql } from '#tests/support/services/mysql-connection.ts';

const stepMsMax = 60_000;

async function startServer(serverId: number): Promise<DatabaseService> {
  const server = await privateDatabaseServer({ serverId });
  if (server === null) throw new Error('this needs mariadbd or mysqld; the compose suite does it in containers');
  onTestFinished(() => server.stop());
  return server;
}

async function run(server: DatabaseService, ...statements: readonly string[]): Promise<readonly unknown[]> {
  const connection = await connectToMysql(server.url.replace(/\/instaface$/, ''));
  try {
    let rows: unknown = [];
    for (const statement of statements) [rows] = await connection.query(statement);
    return Array.isArray(rows) ? rows : [];
  } finally {
    await connection.end();
  }
}

/** The replica copies everything that the source writes from now on. Earlier writes, from the setup of both servers, are left out. */
async function follow(replica: DatabaseService, source: DatabaseService): Promise<void> {
  const { port, username: user, password } = new URL(source.url);
  const position = source.kind === 'mysql' ? '@@global.gtid_executed' : '@@global.gtid_binlog_pos';
  const [row] = await run(source, `select ${position} as position`);
  const from = (row as { readonly position: string }).position;
  const statements =
    source.kind === 'mysql'
      ? [
          'reset binary logs and gtids',
          `set global gtid_purged = '${from}'`,
          `change replication source to source_host='127.0.0.1', source_port=${port}, source_user='${user}', source_password='${password}',
            source_auto_position=1, get_source_public_key=1`,
        ]
      : [
          'reset master',
          `set global gtid_slave_pos = '${from}'`,
          `change master to master_host='127.0.0.1', master_port=${port}, master_user='${user}', master_password='${password}',
            master_use_gtid=slave_pos`,
        ];
  await run(replica, ...statements, 'start replica');
}

test(
  'a replica that lagged is promoted and receives the missing writes from the log',
  { timeout: 600_000 },
  async () => {
    const [primary, replica] = [await startServer(1), await startServer(2)];
    await follow(replica, primary);
    const cluster = new RollingCluster(await startCluster({ databaseUrl: primary.url }));
    onTestFinished(() => cluster.stop());
    const { urls, folder } = cluster;
    const author = await createAuthor((await cluster.leader()).url);
    const journal = `${folder}/journal.jsonl`;
    const client = new RecordingClient({ urls, author, journal, inFlight: 4, requestTimeoutMs: 5_000, pauseMs: 10 });
    client.start();
    const progress = async (count = 50): Promise<void> => {
      const acknowledged = client.acknowledgedAtMs.length;
      await waitFor('writes to continue', () => client.acknowledgedAtMs.length > acknowledged + count, stepMsMax);
    };
    const materialized = async (server: DatabaseService): Promise<number> => {
      const [row] = await run(server, 'select log_index as logIndex from instaface.materialized');
      return (row as { readonly logIndex: number } | undefined)?.logIndex ?? 0;
    };

    await progress();
    await waitFor('the replica to follow', async () => (await materialized(replica)) > 0, stepMsMax);
    await run(replica, 'stop replica');
    const known = await materialized(replica);
    await progress(200);
    await waitFor('the primary to be ahead', async () => (await materialized(primary)) > known, stepMsMax);
    const lost = await materialized(primary);
    await primary.kill();
    await progress();
    await run(replica, 'reset replica all');
    await cluster.replaceEach(
      (options) => ({ ...options, databaseUrl: replica.url }),
      () => progress(),
    );
    await client.stop();
    const { cluster: state } = await askForData<{ cluster: { commitIndex: string } }>(
      urls[0] ?? '',
      '{ cluster { commitIndex } }',
    );
    await waitFor(
      'the replica to have every write',
      async () => (await materialized(replica)) >= Number(state.commitIndex),
      stepMsMax,
    );
    expect(Number(state.commitIndex)).toBeGreaterThan(lost);
    const written = readJournal(journal);
    for (const url of urls) expect(await checkJournal(url, author, written)).toMatchObject({ lost: [], doubled: [] });
    // The node that named the commit index may not have known the last commits yet.
    const statuses = async (): Promise<number> => {
      const [row] = await run(replica, `select count(*) as statuses from instaface.entity where type = 'Status'`);
      return (row as { readonly statuses: number }).statuses;
    };
    await expect.poll(statuses).toBeGreaterThanOrEqual(written.acknowledged);
  },
);
