import type { Machine } from './machine.ts';

/** Starts an empty database server on the machine, at its default port and socket. `mysql` connects to it as root. */
export async function startMariadb(machine: Machine, serverOptions = ''): Promise<void> {
  const options = '--no-defaults --user=root --datadir=/run/mysqld/data --tmpdir=/run/mysqld --innodb-log-file-size=8M';
  const server = machine.start(`mkdir /run/mysqld
    mariadb-install-db ${options} --auth-root-authentication-method=normal --skip-test-db > /dev/null
    mariadbd ${options} --socket=/run/mysqld/mysqld.sock --skip-name-resolve ${serverOptions}`);
  await server.prints('ready for connections');
}
