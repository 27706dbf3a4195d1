import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, globSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { freePorts } from '../free-ports.ts';
import { findProgram, ServiceProcess } from './service-process.ts';

export interface PostgresService {
  /** Of a database that does not exist yet. */
  readonly url: string;
  /** The process that starts all others. */
  readonly pid: number;
  stop(): Promise<void>;
}

/** PostgreSQL refuses to run as root, so root runs it as this user. */
const nobody = 65_534;
const settings = [
  'listen_addresses=127.0.0.1',
  'unix_socket_directories=',
  'shared_buffers=1GB',
  'jit=off',
  // The usual value for SSDs. The default is for spinning disks, and makes the planner scan whole tables.
  'random_page_cost=1.1',
];

/** Starts PostgreSQL with its own folder and port, and with durable commits. Null if it is not installed. */
export async function privatePostgresServer(): Promise<PostgresService | null> {
  // Debian keeps the programs of a server off the path.
  const program = findProgram(['postgres']) ?? globSync('/usr/lib/postgresql/*/bin/postgres').toSorted().at(-1);
  if (program === undefined) return null;
  const [port = 0] = await freePorts(1);
  const isRoot = process.getuid?.() === 0;
  const asOwner = isRoot ? ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups'] : [];
  const beside = (name: string): string => join(dirname(realpathSync(program)), name);
  const server = new ServiceProcess({
    command: (folder) => [
      ...asOwner,
      program,
      '-D',
      folder,
      '-p',
      String(port),
      ...settings.flatMap((each) => ['-c', each]),
    ],
    answers: () => Promise.resolve(isReady(beside('pg_isready'), port)),
  });
  try {
    if (isRoot) chownSync(server.folder, nobody, nobody);
    const [command, ...words] = [...asOwner, beside('initdb'), '-D', server.folder];
    execFileSync(command, [...words, '--username=peer', '--auth=trust', '--locale=C', '--encoding=UTF8'], { cwd: '/' });
    await server.start();
  } catch (error) {
    await server.stop();
    throw error;
  }
  return { url: `postgres://peer@127.0.0.1:${port}/peer`, pid: server.pid ?? 0, stop: () => server.stop() };
}

function isReady(program: string, port: number): boolean {
  return (
    spawnSync(program, ['--host=127.0.0.1', `--port=${port}`, '--username=peer', '--dbname=postgres']).status === 0
  );
}
