/**
 * A backup is one SQLite file with the tables of the graph as they were at one moment, whichever database it was made of. So it can be restored
 * into any database. Nodes may go on writing while it is made.
 */
import { existsSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as pause } from 'node:timers/promises';
import { sql } from 'kysely';
import { StoreError, type GraphMark } from '#server/graph/store-port.ts';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { sqliteFileOf, engineAt, type OpenStoreOptions } from './open-store.ts';
import { FileHolders } from './sqlite/file-holders.ts';
import { createTables, ensureTables, presentTables, allTables, type Table } from './tables.ts';
import { insertInto, kyselyOn, type RowWrite, type SqlRow, type SqlValue } from './engine.ts';
import { errorNumberOf, errorNumbers, storeErrorOf } from './mysql/mysql-errors.ts';
import { findPrimary } from './mysql/primary-server.ts';
import { MysqlSession } from './mysql/mysql-session.ts';
import { PartlyWritten, selectPartlyWritten, writeAnySize } from './write-in-parts.ts';
import { checkRoomFor } from './backup-room.ts';
import { dropFiles } from './backup-files.ts';

/** Null if the database is missing, or if no cluster has written to it. Changes nothing. */
export async function markAt(url: string, options: OpenStoreOptions): Promise<GraphMark | null> {
  const file = sqliteFileOf(url);
  if (file !== null && !existsSync(file)) return null;
  const mark = file === null ? await markOfServer(url, options) : markOfFile(file);
  return mark?.cluster === '' ? null : mark;
}

/** The properties of those of the entities that the database holds now. */
export async function propertiesAt(
  url: string,
  ids: readonly EntityId[],
  { timeoutMs }: OpenStoreOptions,
): Promise<ReadonlyMap<EntityId, Properties>> {
  const file = sqliteFileOf(url);
  const found = new Map<EntityId, Properties>();
  if (file === null)
    await withSession(url, timeoutMs, async (session, schema) => {
      for (const id of ids)
        for (const [json] of await session.rows(`select properties from ${schema}.entity where id = ?`, [id]))
          found.set(id, JSON.parse(String(json)));
    });
  else
    inFile(file, (database) => {
      const rows = database.prepare('select properties from entity where id = ?');
      for (const id of ids) for (const { properties } of rows.all(id)) found.set(id, JSON.parse(String(properties)));
    });
  return found;
}

/** Writes the backup into an empty or missing file, which is whole only when this resolves. */
export async function backUpStore(url: string, backup: string, options: OpenStoreOptions): Promise<GraphMark> {
  const file = sqliteFileOf(url);
  if (file === null) await copyFromServer(url, backup, options);
  else {
    checkRoomFor(backup, usedBytesOf(file));
    copyFile(file, backup);
  }
  removeOrphans(backup);
  return markOfBackup(backup);
}

/** Reads the whole file. Rejects an incomplete or damaged one, and one that is no backup, with a StoreError. */
export async function markOfBackup(backup: string): Promise<GraphMark> {
  checkFile(backup);
  const mark = markOfFile(backup);
  if (mark !== null && mark.cluster !== '') return mark;
  throw new StoreError('refused', `${backup} is a SQLite file, but holds no graph of Instaface`);
}

/**
 * Replaces the graph of a database by that of a backup. The new tables are complete before they replace the old ones, so a failure changes
 * nothing. `markOfBackup` must have accepted the backup before.
 */
export async function restoreStore(backup: string, url: string, options: OpenStoreOptions): Promise<void> {
  const file = sqliteFileOf(url);
  if (file === null) return copyToServer(backup, url, options);
  const [holder] = existsSync(file) ? new FileHolders(file).others() : [];
  if (holder !== undefined)
    throw new StoreError('refused', `process ${holder.pid} has ${file} open: stop the cluster first`);
  replaceFile(backup, file);
}

/** An index that has left the schema keeps its rows, also those of entities and associations that were deleted since. */
const orphans = {
  counted_word: 'id not in (select id from entity)',
  entity_value: 'id not in (select id from entity)',
  association_value: `not exists (select 1 from association a
    where a.from_id = association_value.from_id and a.type = association_value.type and a.to_id = association_value.id)`,
};

/** The pages of a database that are in use. A copy of its rows takes no more. */
function usedBytesOf(file: string): number {
  const query = `select (page_count - freelist_count) * page_size as bytes
    from pragma_page_count, pragma_freelist_count, pragma_page_size`;
  return inFile(file, (database) => Number(database.prepare(query).get()?.['bytes']));
}

function removeOrphans(backup: string): void {
  // SQLite looks in this order for a folder of temporary files (sqlite.org/tempfiles.html).
  const temporary = process.env['SQLITE_TMPDIR'] ?? process.env['TMPDIR'] ?? '/var/tmp';
  // A defensive connection ignores the pragma. A journal would need the size of the backup once more.
  using database = new DatabaseSync(backup, { defensive: false });
  try {
    database.exec('pragma journal_mode = off');
    const removed = Object.entries(orphans)
      .filter(([table]) => database.prepare('select 1 from sqlite_master where name = ?').get(table) !== undefined)
      .map(([table, isOrphan]) => database.prepare(`delete from ${table} where ${isOrphan}`).run().changes);
    if (removed.every((rows) => rows === 0)) return;
    checkRoomFor(join(temporary, 'vacuum'), statSync(backup).size);
    database.exec('vacuum');
  } catch (error) {
    throw new StoreError('unavailable', `${backup} cannot be written: ${messageOf(error)}`, { cause: error });
  }
}

/** Readers wait only while a node opens the database. */
const lockWaitMs = 10_000;

/** Copies a database as it is at one moment, also while another process writes to it, into an empty or missing file. */
function copyFile(from: string, to: string): void {
  using source = openFile(from);
  try {
    // This copies rows. A copy of the pages would also have what is left of deleted rows.
    source.prepare('vacuum into ?').run(resolve(to));
  } catch (error) {
    throw new StoreError('unavailable', `${from} could not be copied to ${to}: ${messageOf(error)}`, { cause: error });
  }
}

/** Null if the file is a database without our tables. */
function markOfFile(file: string): GraphMark | null {
  return inFile(file, (database) => {
    const isOurs = database.prepare(`select 1 from sqlite_master where name = 'materialized'`).get() !== undefined;
    const row = isOurs ? database.prepare('select cluster, log_index from materialized where id = 1').get() : undefined;
    return row === undefined ? null : { cluster: String(row['cluster']), index: Number(row['log_index']) as LogIndex };
  });
}

/** Throws unless all pages of the file are there and fit together. SQLite itself opens some files that were cut off. */
function checkFile(file: string): void {
  const found = inFile(file, (database) => database.prepare('pragma quick_check(1)').get()?.['quick_check']);
  if (found !== 'ok') throw damaged(file, String(found));
}

function inFile<Result>(file: string, read: (database: DatabaseSync) => Result): Result {
  using database = openFile(file);
  try {
    return read(database);
  } catch (error) {
    // The low byte of the code says what failed: 11, a damaged file; 26, a file that is no database (sqlite.org/rescode.html).
    const code = error instanceof Error && 'errcode' in error ? Number(error.errcode) & 0xff : 0;
    if (code === 11 || code === 26) throw damaged(file, messageOf(error));
    throw new StoreError('unavailable', `${file} cannot be read: ${messageOf(error)}`, { cause: error });
  }
}

function damaged(file: string, reason: string): StoreError {
  return new StoreError('corrupt', `${file} is incomplete, damaged, compressed, or no SQLite file (${reason})`);
}

/** Replaces a database that no process has open. */
function replaceFile(from: string, file: string): void {
  const whole = `${file}.restored`;
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  for (const suffix of ['', '-journal']) rmSync(`${whole}${suffix}`, { force: true });
  copyFile(from, whole);
  dropFiles(whole);
  try {
    // Closing the last connection writes the WAL into the old file. After a crash before the renaming, the old graph is then still whole.
    const old = new DatabaseSync(file);
    old.exec('pragma wal_checkpoint(truncate)');
    old.close();
  } catch {
    // The old file is damaged, which may be why it is replaced.
  }
  // SQLite would take the WAL of the old file for that of the new one.
  for (const suffix of ['-wal', '-shm']) rmSync(`${file}${suffix}`, { force: true });
  renameSync(whole, file);
}

function openFile(file: string): DatabaseSync {
  try {
    return new DatabaseSync(file, { readOnly: true, timeout: lockWaitMs });
  } catch (error) {
    throw new StoreError('refused', `${file} cannot be read: ${messageOf(error)}`, { cause: error });
  }
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Those of migrations as well. A database has those of its own version and schema. */
const everyTable = Object.entries<Table>(allTables);

const rowsPerPage = 2_000;
const rowsPerStatementMax = 1_000;
/** How much text of rows a restore collects before it writes them. */
const collectedCharactersMax = 4_000_000;

interface NamedTable {
  readonly name: string;
  readonly declaration: Table;
}

/** Null if the database or its tables are missing. */
function markOfServer(url: string, { timeoutMs }: OpenStoreOptions): Promise<GraphMark | null> {
  return withSession(url, timeoutMs, async (session, schema) => {
    const mark = `select cluster, log_index from ${schema}.materialized where id = 1`;
    const [row] = await session.rows(mark, []).catch((error: unknown) => {
      const number = errorNumberOf(error);
      if (number === errorNumbers.unknownDatabase || number === errorNumbers.noSuchTable) return [];
      throw error;
    });
    return row === undefined ? null : { cluster: String(row[0]), index: Number(row[1]) as LogIndex };
  });
}

/** Reads all tables in one snapshot, page by page, and writes them into an empty or missing SQLite file. */
/** The size of a server's graph is not known beforehand, so the free space is checked while the copy grows. */
const rowsPerCheck = 100;

async function copyFromServer(url: string, backup: string, { timeoutMs }: OpenStoreOptions): Promise<void> {
  using target = new DatabaseSync(backup, { defensive: false });
  let rowCount = 0;
  // Nobody uses the file before it is complete.
  target.exec('pragma journal_mode = off; pragma synchronous = off; begin');
  const execute = async (text: string, parameters: readonly SqlValue[]) => ({
    rows: [],
    changes: Number(target.prepare(text).run(...parameters).changes),
  });
  const db = kyselyOn('sqlite', execute);
  await withSession(url, timeoutMs, async (session, schema) => {
    await beginSnapshot(session, schema);
    const present = new Set((await session.rows(`show tables from ${schema}`, [])).map(([name]) => String(name)));
    for (const [name, declaration] of everyTable) {
      if (!present.has(name)) continue;
      await createTables(db, 'sqlite', { [name]: declaration });
      const columns = Object.keys(declaration.columns);
      const insert = target.prepare(
        `insert into ${name} (${columns.join()}) values (${columns.map(() => '?').join()})`,
      );
      await session.query('savepoint done');
      await eachRowOf(session, { name: `${schema}.${name}`, declaration }, (row) => {
        if (rowCount++ % rowsPerCheck === 0) checkRoomFor(backup, 0);
        try {
          insert.run(...row);
        } catch (error) {
          throw new StoreError('unavailable', `${backup} cannot be written: ${messageOf(error)}`, { cause: error });
        }
      });
      // Releases the table: until then, no node could change its columns.
      await session.query('rollback to savepoint done');
    }
  });
  target.exec('commit; pragma synchronous = full; pragma journal_mode = delete');
}

const wholeEntryAttemptsMax = 600;
const wholeEntryPauseMs = 100;

/** Begins a transaction whose snapshot has no partly written entry. */
async function beginSnapshot(session: MysqlSession, schema: string): Promise<void> {
  for (let attempts = 0; attempts < wholeEntryAttemptsMax; attempts++) {
    await session.query('start transaction with consistent snapshot, read only');
    if ((await session.rows(selectPartlyWritten(`${schema}.materialized`), [])).length === 0) return;
    await pause(wholeEntryPauseMs);
  }
  throw new PartlyWritten();
}

/**
 * The rows in the order of the primary key, which MySQL reads without sorting. They are read in pages, since servers limit how long a statement
 * may take. A page is never in memory: with pictures, it has up to 800 MB.
 */
async function eachRowOf(
  session: MysqlSession,
  { name, declaration }: NamedTable,
  onRow: (row: SqlRow) => void,
): Promise<void> {
  const columns = Object.keys(declaration.columns);
  const key = declaration.primaryKey;
  // (a, b) > (?, ?), written so that all servers use the index: a > ? or (a = ? and b > ?).
  const after = key.map((column, nth) =>
    [...key.slice(0, nth).map((equal) => `${equal} = ?`), `${column} > ?`].join(' and '),
  );
  const select = `select ${columns.join()} from ${name}`;
  const order = `order by ${key.join()} limit ${rowsPerPage}`;
  let last: SqlRow = [];
  for (let count = rowsPerPage; count === rowsPerPage;) {
    const statement = last.length === 0 ? `${select} ${order}` : `${select} where (${after.join(') or (')}) ${order}`;
    const lastKey = last.length === 0 ? [] : key.map((column) => last[columns.indexOf(column)] ?? null);
    count = 0;
    await session.eachRow(
      statement,
      lastKey.flatMap((_, nth) => lastKey.slice(0, nth + 1)),
      (row) => {
        last = row.map(textOfBytes);
        count += 1;
        onRow(last);
      },
    );
  }
}

/** Keys and words are binary columns on a server, which the driver returns as bytes, and texts in SQLite. */
function textOfBytes(value: unknown): SqlValue {
  return value instanceof Uint8Array ? Buffer.from(value).toString() : (value as SqlValue);
}

/** No node writes the tables of a restore, so the first statement of its transactions always matches. */
const unfenced = {
  first: { sql: 'update schema_version set version = version where id = 1', parameters: [] },
  last: [],
};

/** Loads the tables beside those of the graph, and then exchanges all of them in one statement. */
async function copyToServer(backup: string, url: string, options: OpenStoreOptions): Promise<void> {
  const source = new DatabaseSync(backup, { readOnly: true });
  const engine = engineAt(url, options);
  try {
    await engine.open();
    await ensureTables(engine.db, engine.flavour);
    const run = (text: string): Promise<unknown> => sql.raw(text).execute(engine.db);
    const drop = `drop table if exists ${everyTable.flatMap(([name]) => [`restored_${name}`, `replaced_${name}`]).join()}`;
    // A restore that was interrupted may have left some.
    await run(drop);
    const present = await presentTables(engine.db, engine.flavour);
    const renamed: string[] = [];
    for (const [name, declaration] of everyTable) {
      if (present.has(name)) renamed.push(`${name} to replaced_${name}`);
      if (source.prepare(`select 1 from sqlite_master where type = 'table' and name = ?`).get(name) === undefined)
        continue;
      await createTables(engine.db, engine.flavour, { [`restored_${name}`]: declaration });
      for (const write of insertsOf(source, name, declaration))
        await writeAnySize(engine, { ...unfenced, rows: [write] }, unfenced);
      renamed.push(`restored_${name} to ${name}`);
    }
    await run(`rename table ${renamed.join()}`);
    await run(drop);
  } finally {
    source.close();
    await engine.close();
  }
}

function* insertsOf(source: DatabaseSync, name: string, { columns }: Table): Generator<RowWrite> {
  const names = Object.keys(columns);
  const select = source.prepare(`select ${names.join()} from ${name}`);
  select.setReturnArrays(true);
  let values: SqlValue[] = [];
  let characters = 0;
  for (const row of select.iterate()) {
    for (const value of row as unknown as SqlRow) {
      values.push(value);
      if (typeof value === 'string') characters += value.length;
    }
    if (values.length < rowsPerStatementMax * names.length && characters < collectedCharactersMax) continue;
    characters = 0;
    yield insertInto(`restored_${name}`, names, values);
    values = [];
  }
  yield insertInto(`restored_${name}`, names, values);
}

/**
 * A session that only reads. It has no schema of its own, since a new leader ends all other sessions of its user in its schema
 * (`killOthers`). `act` gets the name of the schema as SQL.
 */
export async function withSession<Result>(
  url: string,
  timeoutMs: number,
  act: (session: MysqlSession, schema: string) => Promise<Result>,
): Promise<Result> {
  const address = await findPrimary(url, timeoutMs);
  const schema = `\`${address.schema.replaceAll('`', '``')}\``;
  return MysqlSession.during(address, { schema: null, timeoutMs }, (session) => act(session, schema)).catch(
    (error: unknown) => {
      throw storeErrorOf(error, address);
    },
  );
}
