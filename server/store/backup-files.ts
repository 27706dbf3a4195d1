/** Files and large pictures are in a table that only backups have. Each is split into rows, so that none has to fit into memory. */
import { DatabaseSync } from 'node:sqlite';
import type { Properties } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { checkRoomFor } from './backup-room.ts';

/** For stored data of 0.5.0: `picture_file` has each picture in one row. */
const tables = ['picture_part', 'picture_file'] as const;

export function hasBackupFile(backup: string, name: string): boolean {
  using database = new DatabaseSync(backup, { readOnly: true });
  return tablesIn(database).some((table) => database.prepare(`select 1 from ${table} where name = ?`).get(name));
}

export async function* readBackupFile(backup: string, name: string): AsyncGenerator<Uint8Array> {
  using database = new DatabaseSync(backup, { readOnly: true });
  for (const table of tablesIn(database)) {
    const order = table === 'picture_part' ? 'order by position' : '';
    const rows = database.prepare(`select bytes from ${table} where name = ? ${order}`);
    for (const { bytes } of rows.iterate(name)) if (bytes instanceof Uint8Array) yield bytes;
  }
}

/** Adds all of a file, or nothing. Each part gets a row, so an empty file needs one empty part. */
export async function addBackupFile(backup: string, name: string, parts: AsyncIterable<Uint8Array>): Promise<void> {
  using database = new DatabaseSync(backup);
  database.exec(
    'begin; create table if not exists picture_part (name text, position integer, bytes blob, primary key (name, position))',
  );
  const insert = database.prepare('insert into picture_part values (?, ?, ?)');
  let position = 0;
  for await (const part of parts) {
    checkRoomFor(backup, part.length);
    insert.run(name, position++, part);
  }
  database.exec('commit');
}

/** Gives the entity of a file these properties, which name no object. */
export function emptyBackupFile(backup: string, id: EntityId, properties: Properties): void {
  using database = new DatabaseSync(backup);
  database.prepare('update entity set properties = ? where id = ?').run(JSON.stringify(properties), id);
}

/** For the copy of a backup that becomes a database. */
export function dropFiles(file: string): void {
  using database = new DatabaseSync(file);
  for (const table of tablesIn(database)) database.exec(`drop table ${table}; vacuum`);
}

function tablesIn(database: DatabaseSync): readonly (typeof tables)[number][] {
  return tables.filter((table) => database.prepare('select 1 from sqlite_master where name = ?').get(table));
}
