/** The files of large pictures are in a table that only backups have. */
import { DatabaseSync } from 'node:sqlite';

export function openBackupPictures(backup: string, { readOnly = true } = {}) {
  const database = new DatabaseSync(backup, { readOnly });
  return {
    get(name: string): Uint8Array | null {
      if (!hasPictures(database)) return null;
      const bytes = database.prepare('select bytes from picture_file where name = ?').get(name)?.['bytes'];
      return bytes instanceof Uint8Array ? bytes : null;
    },
    add(name: string, bytes: Uint8Array): void {
      database.exec('create table if not exists picture_file (name text primary key, bytes blob not null)');
      database.prepare('insert into picture_file values (?, ?)').run(name, bytes);
    },
    close: () => database.close(),
  };
}

/** For the copy of a backup that becomes a database. */
export function dropPictures(file: string): void {
  const database = new DatabaseSync(file);
  try {
    if (hasPictures(database)) database.exec('drop table picture_file; vacuum');
  } finally {
    database.close();
  }
}

function hasPictures(database: DatabaseSync): boolean {
  return database.prepare(`select 1 from sqlite_master where name = 'picture_file'`).get() !== undefined;
}
