import type { DatabaseService } from './service.ts';
import { connectToMysql } from './mysql-connection.ts';

let schemas = 0;

/** A MySQL or MariaDB server at a URL. Schemas created for tests are dropped at the end. */
export async function mysqlService(options: {
  readonly url: string;
  readonly origin: 'private' | 'container' | 'given';
  readonly faults: DatabaseService['faults'];
  readonly pid?: () => number | null;
  readonly dataFolder?: string;
  readonly stop: () => Promise<void>;
}): Promise<DatabaseService> {
  const { url, faults } = options;
  const made: string[] = [];
  const version = await query(url, 'select version() as version');
  const kind = /mariadb/i.test(version) ? 'mariadb' : 'mysql';
  const fault = (name: keyof NonNullable<DatabaseService['faults']>) => async () => {
    if (faults === null) throw new Error(`${name} is not possible for a database given by its URL`);
    await faults[name]();
  };
  return {
    kind,
    name: `${kind === 'mariadb' ? 'MariaDB' : 'MySQL'} ${version.split('-')[0]} (${options.origin})`,
    url,
    freshUrl: () => {
      const fresh = new URL(url);
      schemas += 1;
      const schema = `instaface_test_${process.pid}_${schemas}`;
      made.push(schema);
      fresh.pathname = `/${schema}`;
      return fresh.href;
    },
    pid: options.pid ?? (() => null),
    dataFolder: options.dataFolder ?? null,
    faults,
    kill: fault('kill'),
    restart: fault('restart'),
    pause: fault('pause'),
    resume: fault('resume'),
    stop: async () => {
      // A private server is removed with its folder. On a given server, only the tests' schemas are dropped.
      if (options.origin === 'given') for (const schema of made) await query(url, `drop database if exists ${schema}`);
      await options.stop();
    },
  };
}

/** The first value of the first row as text. */
async function query(url: string, sql: string): Promise<string> {
  const { hostname, port, username, password } = new URL(url);
  const connection = await connectToMysql({
    host: hostname,
    port: Number(port || 3306),
    user: decodeURIComponent(username),
    password: decodeURIComponent(password),
    connectTimeout: 5_000,
  });
  try {
    const [rows] = await connection.query<never[]>({ sql, rowsAsArray: true });
    const [row] = Array.isArray(rows) ? (rows as unknown[]) : [];
    return Array.isArray(row) ? String(row[0]) : '';
  } finally {
    await connection.end();
  }
}
