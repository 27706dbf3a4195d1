// The database of a peer: MariaDB or PostgreSQL, each with its usual driver, a pool and prepared statements.
// Statements are written for MariaDB. The few forms that PostgreSQL spells differently are translated once.
import {
  createConnection,
  createPool,
  type Connection,
  type ResultSetHeader,
  type RowDataPacket,
} from 'mysql2/promise';
import { Client, Pool, types, type PoolClient, type QueryConfig } from 'pg';

export type Value = boolean | number | string | null;

export interface Statements {
  readonly rowsOf: <Row>(sql: string, values: readonly Value[]) => Promise<readonly Row[]>;
  /** Resolves to the number of rows that the statement has matched. Only MariaDB gives the id of a new row. */
  readonly execute: (sql: string, values: readonly Value[]) => Promise<{ affectedRows: number; insertId?: number }>;
}

export interface PeerDatabase extends Statements {
  readonly isPostgres: boolean;
  /** Runs a statement without preparing it. */
  readonly define: (sql: string) => Promise<unknown>;
  readonly inTransaction: (work: (session: Statements) => Promise<void>) => Promise<void>;
  readonly end: () => Promise<void>;
}

const connections = 32;

/** Creates the database that the URL names, if it is missing. */
export function openDatabase(url: string): Promise<PeerDatabase> {
  return url.startsWith('postgres:') ? openPostgres(new URL(url)) : openMysql(new URL(url));
}

/** The placeholders for these values. */
export function marksFor(values: readonly unknown[]): string {
  return values.map(() => '?').join(', ');
}

async function openMysql(url: URL): Promise<PeerDatabase> {
  const server = await createConnection({ uri: new URL('/', url).href, allowPublicKeyRetrieval: true });
  await server.query(`create database if not exists \`${url.pathname.slice(1)}\``);
  await server.end();
  const pool = createPool({ uri: url.href, connectionLimit: connections });
  const statementsOf = (session: Pick<Connection, 'execute'>): Statements => ({
    rowsOf: async <Row>(sql: string, values: readonly Value[]) =>
      (await session.execute<(Row & RowDataPacket)[]>(sql, [...values]))[0],
    execute: async (sql, values) => (await session.execute<ResultSetHeader>(sql, [...values]))[0],
  });
  return {
    ...statementsOf(pool),
    isPostgres: false,
    define: (sql) => pool.query(sql),
    inTransaction: async (work) => transact(await pool.getConnection(), statementsOf, work),
    end: () => pool.end(),
  };
}

async function openPostgres(url: URL): Promise<PeerDatabase> {
  const [server, name] = [new Client(new URL('/postgres', url).href), url.pathname.slice(1)];
  await server.connect();
  const { rowCount } = await server.query('select from pg_database where datname = $1', [name]);
  if (rowCount === 0) await server.query(`create database "${name}"`);
  await server.end();
  // Counts are small enough for numbers.
  types.setTypeParser(types.builtins.INT8, Number);
  // An idle connection stays open, so that it keeps its prepared statements.
  const pool = new Pool({ connectionString: url.href, max: connections, idleTimeoutMillis: 0 });
  const prepared = new Map<string, { readonly name: string; readonly text: string }>();
  const queryOf = (sql: string, values: readonly Value[]): QueryConfig => {
    const known = prepared.get(sql) ?? { name: `s${prepared.size}`, text: forPostgres(sql) };
    prepared.set(sql, known);
    return { ...known, values: [...values] };
  };
  const statementsOf = (session: Pool | PoolClient): Statements => ({
    rowsOf: async <Row>(sql: string, values: readonly Value[]) =>
      (await session.query(queryOf(sql, values))).rows as readonly Row[],
    execute: async (sql, values) => ({ affectedRows: (await session.query(queryOf(sql, values))).rowCount ?? 0 }),
  });
  return {
    ...statementsOf(pool),
    isPostgres: true,
    define: (sql) => pool.query(forPostgres(sql)),
    inTransaction: async (work) => transact(await pool.connect(), statementsOf, work),
    end: () => pool.end(),
  };
}

async function transact<Session extends { query(sql: string): Promise<unknown>; release(): void }>(
  session: Session,
  statementsOf: (session: Session) => Statements,
  work: (session: Statements) => Promise<void>,
): Promise<void> {
  try {
    await session.query('begin');
    await work(statementsOf(session));
    await session.query('commit');
  } catch (error) {
    await session.query('rollback');
    throw error;
  } finally {
    session.release();
  }
}

/**
 * PostgreSQL takes no hints, numbers its placeholders, and keeps capital letters only in quoted names. Its primary key
 * does not hold the other columns, so a comment names those to include.
 */
function forPostgres(sql: string): string {
  let placeholders = 0;
  return sql
    .replaceAll(/ force index \(\w+\)/g, '')
    .replaceAll('straight_join', 'join')
    .replace('int auto_increment', 'serial')
    .replace(/\/\* (include \(\w+\)) \*\//, '$1')
    .replace(/^insert ignore ([^]*)/, 'insert $1 on conflict do nothing')
    .replaceAll(/\b[a-z]+[A-Z]\w*/g, '"$&"')
    .replaceAll('?', () => `$${++placeholders}`);
}
