/**
 * A thread with one connection to the file, because node:sqlite blocks the thread it runs in. A whole transaction is one message, so the
 * lock is held while SQLite works, and never while a message travels.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { createBirpc } from 'birpc';
import type { JoinedSelects, SqlValue, WriteTransaction } from '../engine.ts';
import { SqliteConnection } from './sqlite-connection.ts';

export type SqliteCalls = typeof calls;

/** An error as it is sent. A copy of an `Error` would lose its code. */
export interface SqliteFailure {
  readonly message: string;
  /** SQLite's extended result code; 0 if the error does not come from SQLite. */
  readonly resultCode: number;
}

let connection: SqliteConnection | undefined;
/** The first call opens the file. If that fails, the next call tries again. */
const opened = (): SqliteConnection => (connection ??= new SqliteConnection(workerData));

const calls = {
  execute: (sql: string, parameters: readonly SqlValue[]) => opened().execute(sql, parameters),
  write: (transaction: WriteTransaction) => opened().write(transaction),
  read: (reads: readonly JoinedSelects[]) => [...opened().read(reads)],
  close: () => connection?.close(),
};

function failureOf(error: unknown): SqliteFailure {
  const resultCode = error instanceof Error && 'errcode' in error ? Number(error.errcode) : 0;
  return { message: error instanceof Error ? error.message : String(error), resultCode };
}

const port = parentPort;
if (port === null) throw new Error('this module runs as a worker thread');
createBirpc(calls, {
  post: (message) => port.postMessage(message),
  on: (listener) => port.on('message', listener),
  serialize: (message: { readonly e?: unknown }) =>
    'e' in message ? { ...message, e: failureOf(message.e) } : message,
});
