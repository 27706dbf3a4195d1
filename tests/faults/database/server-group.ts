// Three database servers that replicate as a group, each in its own namespace of a private network.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createConnection, type RowDataPacket } from 'mysql2/promise';
import { findProgram, ServiceProcess } from '#tests/support/services/service-process.ts';
import { waitFor } from '#tests/support/wait.ts';
import { PrivateNet } from '../private-net.ts';

const ids = ['db1', 'db2', 'db3'];
const joinMsMax = 120_000;

interface Place {
  readonly address: string;
  readonly addresses: readonly string[];
  /** The server founds the group. */
  readonly isFounder: boolean;
}

interface Replication {
  readonly program: string;
  readonly initialize: readonly [string, ...string[]];
  readonly flags: (place: Place) => readonly string[];
  /** Statements for a server that has started or was expelled. */
  readonly join: (place: Place) => readonly string[];
  /** Has a row if the server is a full member. */
  readonly isMember: string;
}

const replications: Readonly<Record<string, Replication>> = {
  galera: {
    program: 'mariadbd',
    initialize: ['mariadb-install-db', '--no-defaults', '--auth-root-authentication-method=normal', '--skip-test-db'],
    flags: ({ address, addresses, isFounder }) => [
      '--wsrep-on',
      '--wsrep-provider=/usr/lib/galera/libgalera_smm.so',
      `--wsrep-cluster-address=gcomm://${addresses.join()}`,
      `--wsrep-node-address=${address}`,
      `--wsrep-node-name=${address}`,
      '--binlog-format=row',
      ...(isFounder ? ['--wsrep-new-cluster'] : []),
    ],
    join: () => [],
    isMember: `select 1 from information_schema.global_status
      where (variable_name, variable_value) in (('wsrep_local_state_comment', 'Synced'), ('wsrep_cluster_status', 'Primary'))
      having count(*) = 2`,
  },
  'group-replication': {
    program: 'mysqld',
    initialize: ['mysqld', '--no-defaults', '--initialize-insecure'],
    flags: ({ address, addresses }) => [
      '--mysqlx=off',
      `--server-id=${addresses.indexOf(address) + 1}`,
      `--report-host=${address}`,
      '--gtid-mode=ON',
      '--enforce-gtid-consistency=ON',
      '--super-read-only',
      '--plugin-load-add=group_replication.so',
      '--group-replication-group-name=7b0f3c52-6a1d-4e0b-9c57-2f4d8a6e1b90',
      `--group-replication-local-address=${address}:33061`,
      `--group-replication-group-seeds=${addresses.map((each) => `${each}:33061`).join()}`,
      '--group-replication-member-expel-timeout=0',
      '--group-replication-start-on-boot=OFF',
      '--group-replication-recovery-get-public-key=ON',
    ],
    join: ({ isFounder }) => [
      'stop group_replication',
      `set global group_replication_bootstrap_group = ${isFounder}`,
      `start group_replication user = 'recovery', password = 'private'`,
      'set global group_replication_bootstrap_group = false',
    ],
    isMember: `select 1 from performance_schema.replication_group_members where member_id = @@server_uuid and member_state = 'ONLINE'`,
  },
};

/** The nodes have rights only in their own schema. */
const users = [
  `create user if not exists instaface identified by 'private', recovery identified by 'private'`,
  'grant all on instaface.* to instaface',
  'grant replication slave on *.* to recovery',
];

export class GroupServer {
  readonly id: string;
  readonly address: string;
  readonly process: ServiceProcess;
  readonly #replication: Replication;
  #place: Place;

  constructor(id: string, replication: Replication, place: Place) {
    this.id = id;
    this.address = place.address;
    this.#replication = replication;
    this.#place = place;
    const program = findProgram([replication.program]);
    if (program === null) throw new Error(`${replication.program} is not installed`);
    // Galera copies files with rsync, which would drop the rights of root.
    const files = (folder: string) => ['--user=nobody', `--datadir=${folder}/data`, `--tmpdir=${folder}/tmp`];
    const inNamespace = ['ip', 'netns', 'exec', id, program, '--no-defaults', '--skip-name-resolve'];
    this.process = new ServiceProcess({
      command: (folder) => [
        ...inNamespace,
        ...files(folder),
        `--socket=${folder}/socket`,
        ...replication.flags(this.#place),
      ],
      answers: () => this.rows('select 1').then(Boolean, () => false),
    });
    const { folder } = this.process;
    mkdirSync(join(folder, 'tmp'));
    execFileSync('chown', ['nobody', join(folder, '..'), folder, join(folder, 'tmp')]);
    const [command, ...flags] = replication.initialize;
    execFileSync(command, [...flags, ...files(folder)], { stdio: 'pipe', timeout: joinMsMax });
  }

  /** Starts the server unless it runs, and waits until it is a member. */
  async join(): Promise<void> {
    if (this.process.pid === null) await this.process.start();
    for (const statement of this.#replication.join(this.#place)) await this.rows(statement);
    this.#place = { ...this.#place, isFounder: false };
    const isMember = async () => (await this.rows(this.#replication.isMember)).length > 0;
    await waitFor(`${this.id} to be a member`, isMember, joinMsMax);
  }

  /** As root, and not through the network. */
  async rows(sql: string): Promise<readonly RowDataPacket[]> {
    const connection = await createConnection({ socketPath: join(this.process.folder, 'socket'), user: 'root' });
    try {
      return (await connection.query<RowDataPacket[]>(sql))[0];
    } finally {
      await connection.end();
    }
  }
}

export interface ServerGroup {
  readonly net: PrivateNet;
  readonly servers: readonly GroupServer[];
}

/** Must be called in namespaces of its own, with which the servers end. */
export async function startGroup(kind: string): Promise<ServerGroup> {
  const replication = replications[kind];
  if (replication === undefined) throw new Error(`--database is one of ${Object.keys(replications).join(', ')}`);
  const net = new PrivateNet(ids);
  const addresses = ids.map((id) => net.address(id));
  const servers: GroupServer[] = [];
  for (const id of ids) {
    const isFounder = servers.length === 0;
    const server = new GroupServer(id, replication, { address: net.address(id), addresses, isFounder });
    await server.join();
    if (isFounder)
      for (const statement of users) await waitFor('the founder to take writes', () => server.rows(statement));
    servers.push(server);
  }
  return { net, servers };
}

export function urlOf(servers: readonly GroupServer[]): string {
  return `mysql://instaface:private@${servers.map(({ address }) => `${address}:3306`).join()}/instaface?tls=off`;
}
