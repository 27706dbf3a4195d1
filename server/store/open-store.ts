import { assert } from '#server/graph/errors.ts';
import { StoreError, type GraphStore } from '#server/graph/store-port.ts';
import type { IndexedProperty } from '#server/graph/query/property-indexes.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Engine } from './engine.ts';
import { loadDriver, MysqlSession } from './mysql/mysql-session.ts';
import { MysqlEngine } from './mysql/mysql-engine.ts';
import { impliedMigrations, indexMigration, searchMigration, storedIndexes } from './schema-indexes.ts';
import { Migrations, type Migration } from './migrations.ts';
import { SqlGraphStore, type StoreDisk } from './sql-graph-store.ts';
import { MemoryEngine, SqliteEngine } from './sqlite/sqlite-engine.ts';
import { findPrimary } from './mysql/primary-server.ts';

/** The URL of a database that ends with its store. No setting accepts it: the nodes of a cluster need one that all can read. */
export const memoryDatabaseUrl = 'memory:';

export interface OpenStoreOptions {
  readonly timeoutMs: number;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly indexes?: readonly IndexedProperty[];
  readonly searched?: readonly SearchedType[];
  readonly migrations?: readonly Migration[];
  readonly disk?: StoreDisk | undefined;
}

/** How a command opens the database. */
export const commandOptions = { timeoutMs: 10_000, log: { info: () => undefined, warn: () => undefined } };

/** Loads a database's code before the node joins its cluster: it blocks the event loop for longer than a new leader may be silent. */
export async function loadStore(url: string): Promise<void> {
  if (url.startsWith('mysql:')) await loadDriver();
}

/** The store at a URL: `sqlite:/path/to/file`, `mysql://user:password@host:port/schema` or `memory:`. It connects when `open` is called. */
export function openStore(url: string, options: OpenStoreOptions): GraphStore {
  const engine = engineAt(url, options);
  const { indexes = [], searched = [], disk, log } = options;
  const all = [
    ...(options.migrations ?? []),
    ...searched.map(searchMigration),
    ...storedIndexes(indexes).map(indexMigration),
    ...searched.flatMap(impliedMigrations),
  ];
  return new SqlGraphStore(engine, new Migrations(engine, all, log), { disk, indexes, searched });
}

export function engineAt(url: string, { timeoutMs, log }: OpenStoreOptions): Engine {
  assert(timeoutMs > 0, `timeoutMs ${timeoutMs} is a time`);
  if (url === memoryDatabaseUrl) return new MemoryEngine();
  const file = sqliteFileOf(url);
  if (file !== null) return new SqliteEngine({ file, timeoutMs, log });
  if (url.startsWith('mysql:')) return new MysqlEngine({ url, timeoutMs, log });
  throw new StoreError(
    'refused',
    `DATABASE_URL begins with ${url.split(':')[0]}: but must be sqlite:/path/to/file or mysql://user:password@host:port/schema`,
  );
}

export function sqliteFileOf(url: string): string | null {
  if (!url.startsWith('sqlite:')) return null;
  const file = decodeURIComponent(url.slice('sqlite:'.length).replace(/^\/\/(?=\/)/, ''));
  if (file === '') throw new StoreError('refused', 'DATABASE_URL sqlite: has no file: write sqlite:/path/to/graph.db');
  return file;
}

/**
 * Returns a function that checks whether the database at a URL answers this machine. It opens a separate session and reads one row, and
 * does not become the writer. Null for SQLite, where there is nothing to check: the file is on one machine, and only the leader opens it.
 */
export function storeProbe(url: string, timeoutMs: number): (() => Promise<void>) | null {
  if (!url.startsWith('mysql:')) return null;
  return async () => {
    const address = await findPrimary(url, timeoutMs);
    const mark = 'select log_index from materialized where id = 1';
    await MysqlSession.during(address, { schema: address.schema, timeoutMs }, (session) => session.query(mark));
  };
}
