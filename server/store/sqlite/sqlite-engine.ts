import { setTimeout as pause } from 'node:timers/promises';
import type { Kysely } from 'kysely';
import { DatabaseFull, StatementTooLarge, StoreError } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import { LockWait, kyselyOn } from '../engine.ts';
import type { Engine, JoinedSelects, SqlRow, Statement, WriteTransaction } from '../engine.ts';
import type { Tables } from '../tables.ts';
import { FileHolders, isAlive } from './file-holders.ts';
import { SqliteConnection } from './sqlite-connection.ts';
import { exceededLimit, SqliteThread } from './sqlite-thread.ts';

/** If a lock is held for longer, it is taken for that of a stopped process. */
const lockWaitMs = 1_000;
const endingMs = 2_000;
const endingPollMs = 10;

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
    this.db = kyselyOn('sqlite', (sql, parameters) => this.#writer.execute(sql, parameters));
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
      if (error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT'))
        throw new DatabaseFull(`${this.#file}: ${reason}`, { cause: error });
      throw new StoreError('refused', `${this.#file} cannot be written (${reason}): check the path and its rights`, {
        cause: error,
      });
    }
    await this.#writer.execute('select 1', []);
    // The first read need not wait until the file is open. If this fails, that read reports it.
    this.#reader.execute('select 1', []).catch(() => undefined);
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
    return this.#writer.write(transaction);
  }

  async read(reads: readonly JoinedSelects[], { isLong } = { isLong: false }): Promise<readonly (readonly SqlRow[])[]> {
    // A late read would start a new thread, which would create the file again and never end.
    if (this.#isClosed) throw new StoreError('unavailable', 'the database was closed');
    try {
      return await (isLong ? this.#longReader : this.#reader).read(reads);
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
