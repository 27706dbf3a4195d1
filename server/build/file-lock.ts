import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

/**
 * Waits until no other process holds the lock, and throws if that takes too long. SQLite locks the file through the system,
 * which frees it when the process ends, however it ends.
 */
export function lockFile(file: string, waitMsMax: number, onWait?: () => void): DatabaseSync {
  mkdirSync(dirname(file), { recursive: true });
  const database = new DatabaseSync(file);
  try {
    database.exec('BEGIN EXCLUSIVE');
  } catch {
    onWait?.();
    database.exec(`PRAGMA busy_timeout = ${waitMsMax}; BEGIN EXCLUSIVE`);
  }
  return database;
}
