import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { createConnection } from 'mysql2/promise';
import { freePorts } from '../free-ports.ts';
import { findProgram, ServiceProcess } from './service-process.ts';
import type { DatabaseService } from './service.ts';
import { mysqlService } from './mysql-service.ts';

const user = 'instaface';
const password = 'private';

export interface PrivateDatabaseOptions {
  /** The size of the buffer pool. Default: 128M, as that of the server. */
  readonly bufferPool?: string;
  /**
   * With 1 a commit is on disk when it is answered, as in production. 0 and 2 are faster, but a power loss may undo
   * commits.
   */
  readonly flushLogAtCommit?: 0 | 1 | 2;
  /** Server id for replication. If set, the server writes a binary log that replicas can follow. */
  readonly serverId?: number;
}

/**
 * Starts `mariadbd`, or `mysqld` if it is missing, with a separate folder and port. With TEST_DATABASE=mysql, `mysqld` is preferred. Null
 * if neither is installed.
 */
export async function privateDatabaseServer(options: PrivateDatabaseOptions): Promise<DatabaseService | null> {
  const programs = process.env['TEST_DATABASE'] === 'mysql' ? ['mysqld', 'mariadbd'] : ['mariadbd', 'mysqld'];
  const program = programs.map((name) => findProgram([name])).find((found) => found !== null);
  if (program === undefined) return null;
  // MariaDB's packages install it as `mysqld` too.
  const isMariadb = execFileSync(program, ['--no-defaults', '--version'], { encoding: 'utf8' }).includes('MariaDB');
  const [port = 0] = await freePorts(1);
  const serverArguments = (folder: string): readonly string[] => [
    program,
    '--no-defaults',
    ...asRoot(),
    ...positionsIn(folder),
    `--socket=${join(folder, 'socket')}`,
    `--pid-file=${join(folder, 'pid')}`,
    `--port=${port}`,
    '--bind-address=127.0.0.1',
    '--skip-name-resolve',
    ...(options.serverId === undefined ? ['--skip-log-bin'] : ['--log-bin=binlog', `--server-id=${options.serverId}`]),
    '--performance-schema=off',
    `--innodb-buffer-pool-size=${options.bufferPool ?? '128M'}`,
    `--innodb-flush-log-at-trx-commit=${options.flushLogAtCommit ?? 1}`,
    '--max-connections=100',
    ...(isMariadb
      ? []
      : ['--mysqlx=off', '--secure-file-priv=NULL', '--gtid-mode=ON', '--enforce-gtid-consistency=ON']),
  ];
  const server = new ServiceProcess({
    command: serverArguments,
    answers: () => answers(join(server.folder, 'socket')),
  });
  try {
    initialize(program, { isMariadb, folder: server.folder });
    await server.start();
    await createUser(join(server.folder, 'socket'));
    const url = `mysql://${user}:${password}@127.0.0.1:${port}/instaface`;
    return await mysqlService({
      url,
      origin: 'private',
      pid: () => server.pid,
      dataFolder: join(server.folder, 'data'),
      faults: {
        kill: () => server.kill(),
        restart: () => server.start(),
        pause: () => server.pause(),
        resume: () => Promise.resolve(server.resume()),
      },
      stop: () => server.stop(),
    });
  } catch (error) {
    await server.stop();
    throw error;
  }
}

function initialize(program: string, { isMariadb, folder }: { isMariadb: boolean; folder: string }): void {
  mkdirSync(join(folder, 'tmp'));
  const [command, args] = isMariadb
    ? ['mariadb-install-db', ['--no-defaults', '--auth-root-authentication-method=normal', '--skip-test-db']]
    : [program, ['--no-defaults', '--initialize-insecure']];
  execFileSync(command, [...args, ...positionsIn(folder), ...asRoot()], { stdio: 'pipe', timeout: 60_000 });
}

/**
 * At its start a server deletes leftover files in its folder for temporary tables. In /tmp these could belong to other
 * servers.
 */
function positionsIn(folder: string): readonly string[] {
  return [`--datadir=${join(folder, 'data')}`, `--tmpdir=${join(folder, 'tmp')}`];
}

/** The servers run as root only with this option. */
function asRoot(): readonly string[] {
  return process.getuid?.() === 0 ? ['--user=root'] : [];
}

async function answers(socketPath: string): Promise<boolean> {
  try {
    const connection = await createConnection({ socketPath, user: 'root', connectTimeout: 1_000 });
    await connection.end();
    return true;
  } catch {
    return false;
  }
}

async function createUser(socketPath: string): Promise<void> {
  const connection = await createConnection({ socketPath, user: 'root' });
  await connection.query(`create user ?@'%' identified by ?`, [user, password]);
  await connection.query(`grant all on *.* to ?@'%' with grant option`, [user]);
  await connection.end();
}
