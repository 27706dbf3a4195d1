import { setTimeout as pause } from 'node:timers/promises';
import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Kysely } from 'kysely';
import { StatementTooLarge, StoreError } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import { afterRunning } from '#consensus/collections/pauses.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { LockWait, kyselyOn } from '../engine.ts';
import type { Engine, JoinedSelects, SqlRow, Statement, WriteTransaction, SqlValue, SessionResult } from '../engine.ts';
import type { Tables } from '../tables.ts';
import { FileHolders, isAlive } from './file-holders.ts';
import { SqliteConnection } from './sqlite-connection.ts';

/** If a lock is held for longer, it is taken for that of a stopped process. */
const lockWaitMs = 1_000;
const endingMs = 2_000;
const endingPollMs = 10;
/** SQLite has no result code for these limits of a statement. */
const exceededLimit =
  /^(?:Expression tree is too large|Recursion limit|too many (?:SQL variables|terms|columns)|at most \d+ tables)/;

/**
 * SQLite in two threads of this process: one writes, and the other reads snapshots of the WAL at the same time. A claim ends no process, although
 * others may have the file open: the compare-and-set fences an idle predecessor.
 */
export class SqliteEngine implements Engine {
  readonly kind = 'sqlite';
  readonly flavour = 'sqlite';
  readonly db: Kysely<Tables>;
  readonly #file: string;
  readonly #log: Pick<Log, 'info' | 'warn'>;
  readonly #writer: SqliteThread;
  readonly #reader: SqliteThread;
  /** Starts with the first long read. */
  readonly #longReader: SqliteThread;
  readonly #holders: FileHolders;
  #isClosed = false;

  constructor(options: { file: string; timeoutMs: number; log: Pick<Log, 'info' | 'warn'> }) {
    const { file, timeoutMs } = options;
    this.#file = file;
    this.#log = options.log;
    this.#writer = new SqliteThread({ file, use: 'write', timeoutMs, lockWaitMs });
    this.#reader = new SqliteThread({ file, use: 'read', timeoutMs, lockWaitMs });
    this.#longReader = new SqliteThread({ file, use: 'read', timeoutMs, lockWaitMs });
    this.#holders = new FileHolders(file);
    const execute = (sql: string, parameters: Statement['parameters']) =>
      this.#writer.call({ kind: 'execute', sql, parameters });
    this.db = kyselyOn('sqlite', execute);
  }

  prepare(): void {
    this.#writer.prepare();
    this.#reader.prepare();
  }

  async open(): Promise<void> {
    this.#isClosed = false;
    // Both threads start at the same time: the first read follows soon.
    this.prepare();
    try {
      this.#holders.enter();
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      // A full disk is a temporary error here too, as it is when SQLite reports it.
      if (error instanceof Error && 'code' in error && error.code === 'ENOSPC')
        throw new StoreError('unavailable', `${this.#file}: ${reason}`, { cause: error });
      throw new StoreError('refused', `${this.#file} cannot be written (${reason}): check the path and its rights`, {
        cause: error,
      });
    }
    const nothing = { kind: 'execute', sql: 'select 1', parameters: [] } as const;
    await this.#writer.call(nothing);
    // The first read need not wait until the file is open. If this fails, that read reports it.
    this.#reader.call(nothing).catch(() => undefined);
  }

  async endRivals(): Promise<void> {
    const ended = this.#holders.end();
    for (const { pid } of ended) {
      this.#log.warn({ pid, file: this.#file }, 'ended a process that kept the database locked');
    }
    const end = performance.now() + endingMs;
    while (ended.some(isAlive) && performance.now() < end) {
      await pause(endingPollMs);
    }
  }

  write(transaction: WriteTransaction): Promise<readonly number[] | null> {
    return this.#writer.call({ kind: 'write', transaction });
  }

  async read(reads: readonly JoinedSelects[], { isLong } = { isLong: false }): Promise<readonly (readonly SqlRow[])[]> {
    // A late read would start a new thread, which would create the file again and never end.
    if (this.#isClosed) throw new StoreError('unavailable', 'the database was closed');
    try {
      return await (isLong ? this.#longReader : this.#reader).call({ kind: 'read', reads });
    } catch (error) {
      // Readers of a WAL wait only for a connection that recovers it.
      if (error instanceof LockWait) throw new StoreError('unavailable', error.message, { cause: error });
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all([this.#writer.close(), this.#reader.close(), this.#longReader.close()]);
    this.#holders.leave();
  }
}

/**
 * SQLite in memory, in this thread: nothing waits for a disk, and a thread would take longer to start than all that a test asks for. No
 * other session can have this database, so there are neither locks nor rivals.
 */
export class MemoryEngine implements Engine {
  readonly kind = 'sqlite';
  readonly flavour = 'sqlite';
  readonly db: Kysely<Tables>;
  readonly #connection = new SqliteConnection({ file: ':memory:', use: 'write', lockWaitMs: 0 });

  constructor() {
    const execute = async (sql: string, parameters: Statement['parameters']) =>
      answered(() => this.#connection.execute(sql, parameters));
    this.db = kyselyOn('sqlite', execute);
  }

  async open(): Promise<void> {}

  async write(transaction: WriteTransaction): Promise<readonly number[] | null> {
    return answered(() => this.#connection.write(transaction));
  }

  /** Nothing can change between the statements, since all of them run within one call. */
  async read(reads: readonly JoinedSelects[]): Promise<readonly (readonly SqlRow[])[]> {
    return answered(() => reads.map((selects) => this.#connection.rowsOf(selects)));
  }

  async close(): Promise<void> {
    this.#connection.close();
  }
}

function answered<Result>(ask: () => Result): Result {
  try {
    return ask();
  } catch (error) {
    const message = error instanceof Error ? error.message : String(error);
    if (exceededLimit.test(message)) throw new StatementTooLarge(message, { cause: error });
    throw new StoreError('unavailable', `the database in memory: ${message}`, { cause: error });
  }
}

interface Waiting {
  readonly resolve: (result: WorkerResults[keyof WorkerResults]) => void;
  readonly reject: (error: Error) => void;
  readonly stopTimer: () => void;
}

/** A transaction is one request. For each so many rows it gets the time of a request again, as a server gets it for each statement. */
const rowsPerTimeout = 10_000;
/** A longer timer would fire at once. */
const timerMsMax = 2 ** 31 - 1;
/** The rows of a transaction pass through the thread and are garbage afterwards. A small young generation makes V8 collect them soon. */
const threadLimits = { maxYoungGenerationSizeMb: 8 };
/** Node 22 warns in each thread that SQLite is experimental. Arguments for a whole process are refused here, and left out. */
const threadArguments = ['--disable-warning=ExperimentalWarning'];
/** A source file, or a compiled one if this file is compiled. */
const workerFile = new URL(`sqlite-worker${extname(import.meta.url)}`, import.meta.url);

interface ThreadOptions {
  readonly file: string;
  readonly use: 'write' | 'read';
  readonly timeoutMs: number;
  readonly lockWaitMs: number;
}

/** A worker thread with one connection. The first call opens the file. A thread that does not answer in time is terminated. */
export class SqliteThread {
  readonly #options: ThreadOptions;
  #worker: Worker | null = null;
  /** Resolves when the file is open. Null if the thread has not opened the file. */
  #opened: Promise<unknown> | null = null;
  #lastId = 0;
  /** `birpc` would keep the calls in a plain Map, and with it the rows of past answers: see `BriefMap`. */
  readonly #waiting = new BriefMap<number, Waiting>();

  constructor(options: ThreadOptions) {
    this.#options = options;
  }

  /** Starts the thread, which takes as long as an election, unless it runs. */
  prepare(): void {
    this.#worker ??= this.#start();
  }

  async call<Kind extends Exclude<WorkerRequest['kind'], 'open' | 'close'>>(
    request: Extract<WorkerRequest, { kind: Kind }>,
  ): Promise<WorkerResults[Kind]> {
    const worker = (this.#worker ??= this.#start());
    await (this.#opened ??= this.#open(worker));
    // The worker answers each kind with the result that the protocol names for it.
    return (await this.#ask(worker, request)) as WorkerResults[Kind];
  }

  async close(): Promise<void> {
    const worker = this.#worker;
    if (worker === null) return;
    try {
      if (this.#opened !== null) {
        await this.#opened;
        await this.#ask(worker, { kind: 'close' });
      }
    } catch {
      // If closing fails or hangs, the end of the thread closes the connection.
    }
    this.#giveUp(worker, new StoreError('unavailable', 'the database was closed'));
    await worker.terminate();
  }

  #start(): Worker {
    const worker = new Worker(workerFile, { resourceLimits: threadLimits, execArgv: threadArguments });
    worker.on('message', (answer: WorkerAnswer) => this.#onAnswer(answer));
    worker.on('error', (error) => this.#giveUp(worker, new StoreError('unavailable', error.message, { cause: error })));
    worker.on('exit', () => this.#giveUp(worker, new StoreError('unavailable', 'the thread of the database ended')));
    return worker;
  }

  #open(worker: Worker): Promise<unknown> {
    const { file, use, lockWaitMs: waitMs } = this.#options;
    const opened = this.#ask(worker, { kind: 'open', file, use, lockWaitMs: waitMs });
    opened.catch((error: unknown) => {
      this.#giveUp(worker, error instanceof Error ? error : new Error(String(error)));
      void worker.terminate();
    });
    return opened;
  }

  #ask(worker: Worker, request: WorkerRequest): Promise<WorkerResults[keyof WorkerResults]> {
    if (this.#worker !== worker)
      return Promise.reject(new StoreError('unavailable', 'the thread of the database ended'));
    const id = ++this.#lastId;
    const timeoutMs = timeFor(request, this.#options.timeoutMs);
    return new Promise((resolve, reject) => {
      const stopTimer = afterRunning(timeoutMs, () => {
        this.#giveUp(worker, new StoreError('unavailable', `${this.#options.file} did not answer in ${timeoutMs} ms`));
        void worker.terminate();
      });
      this.#waiting.set(id, { resolve, reject, stopTimer });
      // oxlint-disable-next-line require-post-message-target-origin -- a thread has no origin
      worker.postMessage({ id, request });
    });
  }

  #onAnswer(answer: WorkerAnswer): void {
    const waiting = this.#waiting.delete(answer.id);
    if (waiting === undefined) return;
    waiting.stopTimer();
    if ('failure' in answer) waiting.reject(this.#errorOf(answer.failure));
    else waiting.resolve(answer.result);
  }

  /** Stops using a thread. All calls that wait for it fail, and the next call starts a new one. */
  #giveUp(worker: Worker, error: Error): void {
    if (this.#worker !== worker) return;
    this.#worker = null;
    this.#opened = null;
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const [, { reject, stopTimer }] of waiting) {
      stopTimer();
      reject(error);
    }
  }

  /** Converts errors by SQLite's primary result codes (sqlite.org/rescode.html). */
  #errorOf({ message, resultCode }: WorkerFailure): Error {
    const { file } = this.#options;
    const error = (kind: StoreError['kind'], what: string): StoreError => new StoreError(kind, `${file}${what}`);
    switch (resultCode) {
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
      case 10: // input or output
      case 13: // full
        return error('unavailable', `: ${message}`);
      default:
        return error('unavailable', `: ${message} (code ${resultCode})`);
    }
  }
}

/** `requestMs`: the time of a request without rows. */
export function timeFor(request: WorkerRequest, requestMs: number): number {
  if (request.kind !== 'write') return requestMs;
  const rows = request.transaction.rows.reduce(
    (sum, { values, width, rowsEach = 1 }) => sum + (rowsEach * values.length) / width,
    0,
  );
  return Math.min(timerMsMax, requestMs * (1 + Math.floor(rows / rowsPerTimeout)));
}

/** Requests to a thread with one connection. Each is answered once, in order. */
export type WorkerRequest =
  | { readonly kind: 'open'; readonly file: string; readonly use: 'write' | 'read'; readonly lockWaitMs: number }
  | { readonly kind: 'execute'; readonly sql: string; readonly parameters: readonly SqlValue[] }
  | { readonly kind: 'write'; readonly transaction: WriteTransaction }
  | { readonly kind: 'read'; readonly reads: readonly JoinedSelects[] }
  | { readonly kind: 'close' };

export interface WorkerResults {
  readonly open: null;
  readonly execute: SessionResult;
  readonly write: readonly number[] | null;
  readonly read: readonly (readonly SqlRow[])[];
  readonly close: null;
}

export interface WorkerFailure {
  readonly message: string;
  /** SQLite's primary result code; 0 if the error does not come from SQLite. */
  readonly resultCode: number;
}

export type WorkerAnswer =
  | { readonly id: number; readonly result: WorkerResults[keyof WorkerResults] }
  | { readonly id: number; readonly failure: WorkerFailure };
