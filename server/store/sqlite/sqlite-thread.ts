import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import { createBirpc, type BirpcReturn } from 'birpc';
import { afterRunning } from '#consensus/collections/pauses.ts';
import { DatabaseFull, StatementTooLarge, StoreError } from '#server/graph/store-port.ts';
import { LockWait } from '../engine.ts';
import type { JoinedSelects, SessionResult, SqlRow, SqlValue, WriteTransaction } from '../engine.ts';
import type { SqliteCalls, SqliteFailure } from './sqlite-worker.ts';

/** SQLite has no result code for these limits of a statement. */
export const exceededLimit =
  /^(?:Expression tree is too large|Recursion limit|too many (?:SQL variables|terms|columns)|at most \d+ tables)/;
/** A transaction is one request. For each 10,000 rows it gets the time of a request again, as a server gets it for each statement. */
const rowsPerTimeout = 10_000;
/** A longer timer would fire at once. */
const timerMsMax = 2 ** 31 - 1;
/** The rows of a transaction pass through the thread and are garbage afterwards. A small young generation makes V8 collect them soon. */
const threadLimits = { maxYoungGenerationSizeMb: 8 };
/** A source file, or a compiled one if this file is compiled. */
const workerFile = new URL(`sqlite-worker${extname(import.meta.url)}`, import.meta.url);

interface ThreadOptions {
  readonly file: string;
  readonly use: 'write' | 'read';
  readonly timeoutMs: number;
  readonly lockWaitMs: number;
}

type Calls = BirpcReturn<SqliteCalls>;

interface Started {
  readonly worker: Worker;
  readonly calls: Calls;
}

/** A worker thread with one connection. The first call opens the file. A thread that does not answer in time is terminated. */
export class SqliteThread {
  readonly #options: ThreadOptions;
  #started: Started | null = null;

  constructor(options: ThreadOptions) {
    this.#options = options;
  }

  /** Starts the thread, which takes as long as an election, unless it runs. */
  prepare(): void {
    this.#started ??= this.#start();
  }

  execute(sql: string, parameters: readonly SqlValue[]): Promise<SessionResult> {
    return this.#ask((calls) => calls.execute(sql, parameters));
  }

  write(transaction: WriteTransaction): Promise<readonly number[] | null> {
    return this.#ask((calls) => calls.write(transaction), timeFor(transaction, this.#options.timeoutMs));
  }

  async read(reads: readonly JoinedSelects[]): Promise<readonly (readonly SqlRow[])[]> {
    // The rows move out of the answer, which the plain Map of birpc may keep alive for long: see `BriefMap`.
    return (await this.#ask((calls) => calls.read(reads))).splice(0);
  }

  async close(): Promise<void> {
    const started = this.#started;
    if (started === null) return;
    // If closing fails or hangs, the end of the thread closes the connection.
    await this.#ask((calls) => calls.close()).catch(() => undefined);
    await this.#end(started, unavailable('the database was closed'));
  }

  #start(): Started {
    // A thread refuses the arguments that are for a whole process.
    const worker = new Worker(workerFile, { workerData: this.#options, resourceLimits: threadLimits, execArgv: [] });
    const calls = createBirpc<SqliteCalls>(
      {},
      {
        // oxlint-disable-next-line require-post-message-target-origin -- a thread has no origin
        post: (message) => worker.postMessage(message),
        on: (listener) => void worker.on('message', listener),
        deserialize: (message: { readonly e?: SqliteFailure }) =>
          message.e === undefined ? message : { ...message, e: errorOf(this.#options.file, message.e) },
        timeout: -1,
      },
    );
    const started = { worker, calls };
    worker.on(
      'error',
      (cause: Error) => void this.#end(started, new StoreError('unavailable', cause.message, { cause })),
    );
    worker.on('exit', () => void this.#end(started, unavailable('the thread of the database ended')));
    return started;
  }

  async #ask<Result>(call: (calls: Calls) => Promise<Result>, timeoutMs = this.#options.timeoutMs): Promise<Result> {
    const started = (this.#started ??= this.#start());
    const giveUp = () => this.#end(started, unavailable(`${this.#options.file} did not answer in ${timeoutMs} ms`));
    return call(started.calls).finally(afterRunning(timeoutMs, () => void giveUp()));
  }

  /** Ends a thread. All calls that wait for it fail, and the next call starts a new one. */
  async #end(started: Started, error: StoreError): Promise<void> {
    if (this.#started === started) {
      this.#started = null;
      void started.calls.$rejectPendingCalls(({ reject }) => reject(error));
    }
    await started.worker.terminate();
  }
}

function unavailable(message: string): StoreError {
  return new StoreError('unavailable', message);
}

/** The low byte of an extended result code is the primary one. */
const primaryCodeMask = 0xff;
/** SQLITE_IOERR_SHMSIZE: the index of the WAL, a file that is made when the database is opened, cannot grow. */
const sharedMemoryFull = 4_874;

/** Converts errors by SQLite's primary result codes (sqlite.org/rescode.html). */
function errorOf(file: string, { message, resultCode }: SqliteFailure): Error {
  const error = (kind: StoreError['kind'], what: string): StoreError => new StoreError(kind, `${file}${what}`);
  if (resultCode === sharedMemoryFull) return new DatabaseFull(`${file}: the disk is full (${message})`);
  switch (resultCode & primaryCodeMask) {
    case 5: // busy
    case 6: // locked
      return new LockWait(`${file} is locked: ${message}`);
    case 11: // corrupt
    case 26: // not a database
      return error('corrupt', ` is damaged or not a SQLite database (${message}): restore it or move it away`);
    case 3: // perm
    case 8: // read-only
    case 14: // cannot open
    case 23: // authorization
      return error('refused', ` cannot be opened for writing (${message}): check the path and its rights`);
    case 1: // SQL error, such as a table that is not there
      return exceededLimit.test(message)
        ? new StatementTooLarge(`${file}: ${message}`)
        : error('refused', `: ${message}`);
    case 13: // full
      return new DatabaseFull(`${file}: ${message}`);
    case 10: // input or output
      return error('unavailable', `: ${message}`);
    default:
      return error('unavailable', `: ${message} (code ${resultCode})`);
  }
}

/** `requestMs`: the time of a request without rows. */
export function timeFor({ rows }: WriteTransaction, requestMs: number): number {
  const count = rows.reduce((sum, { values, width, rowsEach = 1 }) => sum + (rowsEach * values.length) / width, 0);
  return Math.min(timerMsMax, requestMs * (1 + Math.floor(count / rowsPerTimeout)));
}
