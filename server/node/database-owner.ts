import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { sqliteFileOf } from '#server/store/open-store.ts';
import { errorNumberOf, errorNumbers, storeErrorOf } from '#server/store/mysql/mysql-errors.ts';
import { parseMysqlUrl } from '#server/store/mysql/mysql-address.ts';
import { MysqlSession } from '#server/store/mysql/mysql-session.ts';

const timeoutMs = 5_000;
/** MySQL's error for a missing table: no cluster has written to the database yet. */
const noSuchTable = 1146;
const question = 'select cluster from materialized where id = 1';

/**
 * The id of the cluster whose graph a database outside the data folder holds; null if there is none. Rejects if that cannot be determined.
 */
export async function databaseOwner(place: {
  readonly databaseUrl: string;
  readonly dataFolder: string;
}): Promise<string | null> {
  const { databaseUrl, dataFolder } = place;
  const file = sqliteFileOf(databaseUrl);
  if (file !== null && !relative(dataFolder, resolve(file)).startsWith('..')) return null;
  const rows = file === null ? await askMysql(databaseUrl) : askSqlite(file);
  const owner = rows[0]?.['cluster'];
  return typeof owner === 'string' && owner !== '' ? owner : null;
}

function askSqlite(file: string): readonly Readonly<Record<string, unknown>>[] {
  if (!existsSync(file)) return [];
  const database = new DatabaseSync(file, { readOnly: true });
  try {
    const tables = database.prepare("select 1 from sqlite_schema where name = 'materialized'").all();
    return tables.length === 0 ? [] : database.prepare(question).all();
  } finally {
    database.close();
  }
}

async function askMysql(databaseUrl: string): Promise<readonly Readonly<Record<string, unknown>>[]> {
  const address = parseMysqlUrl(databaseUrl);
  let session: MysqlSession | null = null;
  try {
    session = await MysqlSession.connect(address, address.schema, timeoutMs);
    return (await session.query(question)).rows as readonly Readonly<Record<string, unknown>>[];
  } catch (error) {
    const number = errorNumberOf(error);
    if (number === noSuchTable || number === errorNumbers.unknownDatabase) return [];
    throw storeErrorOf(error, address);
  } finally {
    session?.destroy();
  }
}
