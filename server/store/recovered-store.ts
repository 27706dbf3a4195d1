import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { serverUrls } from '#server/graph/server-urls.ts';
import { StoreError, type MaterializedMark } from '#server/graph/store-port.ts';
import { sqliteFileOf, engineAt, storeProbe, type OpenStoreOptions } from './open-store.ts';
import { FileHolders } from './sqlite/file-holders.ts';
import { ensureTables, presentTables } from './tables.ts';
import { LockWait, type Engine } from './engine.ts';
import { parseMysqlUrl } from './mysql/mysql-address.ts';
import { listSessions } from './mysql/mysql-engine.ts';
import { readMark, replaceMark } from './sql-graph-store.ts';
import { withSession } from './backup-store.ts';
import { isPartlyWritten } from './write-in-parts.ts';

/**
 * A database without a cluster, to be given to a new one. Every call rejects with a StoreError and is bounded in time. Does not create a missing
 * database, and ends no other session. Rejects if a process has the file open or has locked the database.
 */
export async function openRecoveredStore(url: string, options: OpenStoreOptions) {
  await checkPresent(url, options);
  const engine = engineAt(url, options);
  try {
    const mark: MaterializedMark = await withoutLocks(async () => {
      await engine.open();
      await ensureTables(engine.db, engine.flavour);
      if (await isPartlyWritten(engine.db))
        throw new StoreError(
          'refused',
          'the database holds only a part of a large commit: start its cluster, which writes the rest, or restore a backup',
        );
      return readMark(engine.db);
    });
    return {
      mark,
      /** If the database was written to since it was opened, this rejects with `fenced` and changes nothing. */
      giveTo: (next: Omit<MaterializedMark, 'owner'>) => giveTo(engine, mark, next),
      close: () => engine.close(),
    };
  } catch (error) {
    await engine.close();
    throw error;
  }
}

/** Rejects if the database is missing, or if a process has its file open. */
export async function checkPresent(url: string, { timeoutMs }: OpenStoreOptions): Promise<void> {
  const file = sqliteFileOf(url);
  if (file !== null) {
    if (!existsSync(file)) throw new StoreError('refused', `there is no database at ${file}`);
    const [holder] = new FileHolders(file).others();
    if (holder === undefined) return;
    throw new StoreError('refused', `process ${holder.pid} has ${file} open: stop the cluster first`);
  }
  const probe = storeProbe(url, timeoutMs);
  if (probe === null) return;
  await probe().catch((error: unknown) => {
    const reason = error instanceof Error ? error.message : String(error);
    throw new StoreError('refused', `the database holds no graph that could be read: ${reason}`, { cause: error });
  });
}

/** A server notices a moment later that a node has closed its connections. */
const sessionsEndMsMax = 3_000;
const sessionsPollMs = 100;

/**
 * Rejects with `fenced` while others have sessions in the schema of a MySQL database. A leader keeps its sessions open even if it has nothing to
 * write, so this finds a running cluster wherever its nodes are. It sees the sessions of other users only with the right PROCESS.
 */
export async function checkNoSessions(url: string, { timeoutMs }: OpenStoreOptions): Promise<void> {
  if (sqliteFileOf(url) !== null) return;
  // Each server lists only its own sessions. Those that are away are skipped, unless all are.
  const checks = await Promise.allSettled(serverUrls(url).map((server) => checkNoSessionsOn(server, timeoutMs)));
  const failures = checks.flatMap((check): unknown[] => (check.status === 'rejected' ? [check.reason] : []));
  for (const failure of failures) if (failure instanceof StoreError && failure.kind === 'fenced') throw failure;
  if (failures.length === checks.length) throw failures[0];
}

async function checkNoSessionsOn(url: string, timeoutMs: number): Promise<void> {
  const { schema } = parseMysqlUrl(url);
  await withSession(url, timeoutMs, async (session) => {
    const [[foldsNames] = []] = await session.rows('select @@lower_case_table_names', []);
    const folded = (name: string | null) => (Number(foldsNames) === 0 ? name : name?.toLowerCase());
    for (let waitedMs = 0; ; waitedMs += sessionsPollMs) {
      const sessions = await listSessions(session);
      const other = sessions.find(({ db }) => folded(db) === folded(schema));
      if (other === undefined) return;
      if (waitedMs >= sessionsEndMsMax)
        throw new StoreError(
          'fenced',
          `the database ${schema} is in use, by session ${other.Id} of ${other.User} from ${other.Host}. Stop its cluster, or name another ` +
            'database with --database. If the session is not that of a running node, add --ignore-sessions',
        );
      await pause(sessionsPollMs);
    }
  });
}

async function giveTo(engine: Engine, old: MaterializedMark, next: Omit<MaterializedMark, 'owner'>): Promise<void> {
  if (await withoutLocks(() => replaceMark(engine.db, old, next)))
    return withoutLocks(() => keepIndexes(engine, old.index, next.index));
  throw new StoreError(
    'fenced',
    `the database has changed since ${old.index} of term ${old.epoch}: a node is writing to it; stop the cluster first`,
  );
}

/** Migrations that were up to date stay so at the index of the new log. Otherwise its first leader would build all indexes again. */
async function keepIndexes({ db, flavour }: Engine, old: LogIndex, next: LogIndex): Promise<void> {
  if ((await presentTables(db, flavour)).has('migration'))
    await db.updateTable('migration').set({ log_index: next }).where('log_index', '=', old).execute();
}

async function withoutLocks<Result>(act: () => Promise<Result>): Promise<Result> {
  try {
    return await act();
  } catch (error) {
    if (!(error instanceof LockWait)) throw error;
    throw new StoreError(
      'refused',
      `another process has locked the database (${error.message}): stop the cluster first`,
      {
        cause: error,
      },
    );
  }
}
