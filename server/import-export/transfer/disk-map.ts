import { rmSync } from 'node:fs';
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { UsageError } from '#server/config/usage-error.ts';

/**
 * A map from texts to texts in a file. It needs little memory, and only the disk limits its size. After a crash it contains either all or
 * none of what one call of `atomically` set. No other process can use the file until the map is closed or this process ends.
 */
export class DiskMap {
  readonly #file: string;
  readonly #database: DatabaseSync;
  readonly #get: StatementSync;
  readonly #set: StatementSync;

  /**
   * Opens the map with the content that the file has. `''`: a temporary file, which the system removes. Throws UsageError with `whenTaken`
   * while another process uses it, otherwise the error of the file system or of SQLite.
   */
  constructor(file: string, whenTaken = `Another process uses ${file}.`) {
    this.#file = file;
    this.#database = new DatabaseSync(file);
    try {
      this.#database.exec('pragma locking_mode = exclusive');
      this.#database.exec('begin exclusive');
      this.#database.exec('create table if not exists map (key text primary key, value text not null) without rowid');
      // A temporary file need not survive a crash, and is faster without commits.
      if (file !== '') this.#database.exec('commit');
    } catch (error) {
      this.#database.close();
      // SQLITE_BUSY (https://sqlite.org/rescode.html#busy)
      if (error instanceof Error && 'errcode' in error && error.errcode === 5) throw new UsageError(whenTaken);
      throw error;
    }
    this.#get = this.#database.prepare('select value from map where key = ?');
    this.#set = this.#database.prepare(
      'insert into map values (?, ?) on conflict do update set value = excluded.value',
    );
  }

  get(key: string): string | null {
    const value = this.#get.get(key)?.['value'];
    return typeof value === 'string' ? value : null;
  }

  set(key: string, value: string): void {
    this.#set.run(key, value);
  }

  clear(): void {
    this.#database.exec('delete from map');
  }

  /** Only for a file with a name. */
  atomically(act: () => void): void {
    this.#database.exec('begin');
    try {
      act();
      this.#database.exec('commit');
    } catch (error) {
      this.#database.exec('rollback');
      throw error;
    }
  }

  close(): void {
    this.#database.close();
  }

  [Symbol.dispose](): void {
    this.close();
  }

  /** Closes the map and deletes its file. */
  remove(): void {
    this.close();
    for (const suffix of ['', '-journal']) rmSync(`${this.#file}${suffix}`, { force: true });
  }
}
