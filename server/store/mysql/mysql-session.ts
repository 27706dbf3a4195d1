import type { Connection } from 'mysql2';
import type * as Driver from 'mysql2';
import { afterRunning } from '#consensus/collections/pauses.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { SqlRow, SqlValue } from '../engine.ts';
import { describeAddress, type MysqlAddress } from './mysql-address.ts';

/** How long the server waits for a lock. MySQL accepts only whole seconds. */
const lockWaitSeconds = 1;
/** Some networks drop silent connections without notice, Azure's after four minutes. */
const keepAliveAfterMs = 30_000;

interface Answer {
  /** Lists of values if the query asked for them, else records by column. */
  readonly rows: readonly unknown[];
  /** Rows that an update matched, or that were written or deleted. */
  readonly changes: number;
}

/** One connection. Every request is answered in time, or the session is dead. */
export class MysqlSession {
  readonly #connection: Connection;
  readonly #address: MysqlAddress;
  readonly #timeoutMs: number;
  dead = false;
  /** Writes a string as a literal of SQL. */
  readonly escape = (text: string): string => this.#connection.escape(text);
  /** Functions that reject the requests that wait for an answer. */
  readonly #waiting = new Set<(error: Error) => void>();

  private constructor(connection: Connection, address: MysqlAddress, timeoutMs: number) {
    this.#connection = connection;
    this.#address = address;
    this.#timeoutMs = timeoutMs;
  }

  /** Rejects with the error of the server or the network. `schema` null: connects without a schema. */
  static async connect(address: MysqlAddress, schema: string | null, timeoutMs: number): Promise<MysqlSession> {
    const { host, port, user, password, tls } = address;
    const { createConnection, format } = await loadDriver();
    const connection = createConnection({
      host,
      port,
      user,
      password,
      ...(schema === null ? {} : { database: schema }),
      ...(tls === 'off' ? {} : { ssl: { rejectUnauthorized: tls !== 'unverified', verifyIdentity: tls === 'on' } }),
      // Without TLS, MySQL 8 takes a password only if it is encrypted with the key that the server sends.
      allowPublicKeyRetrieval: true,
      charset: 'UTF8MB4_BIN',
      connectTimeout: timeoutMs,
      enableKeepAlive: true,
      keepAliveInitialDelay: keepAliveAfterMs,
      // Whole numbers beyond the range of a number arrive as text. Our columns have none, but the ids of sessions have 64 bits.
      supportBigNumbers: true,
      // An update reports the rows that it matched, not only those that it changed: the compare-and-set counts them.
      flags: ['FOUND_ROWS'],
      multipleStatements: false,
      // The driver would scan a text without parameters for placeholders too, and those of many rows are long.
      queryFormat: (sql, values) => (Array.isArray(values) && values.length > 0 ? format(sql, values) : sql),
    });
    const session = new MysqlSession(connection, address, timeoutMs);
    // Requests that wait for an answer get this error. Without a listener it would end the process.
    connection.on('error', (error) => session.destroy(error));
    try {
      await session.#bounded<void>('the connection', (done, fail) => {
        connection.once('connect', () => done());
        connection.once('error', fail);
      });
      // Servers with `skip-character-set-client-handshake` or `init_connect` do not keep to the charset of the connection.
      await session.query('set names utf8mb4 collate utf8mb4_bin');
      // With this mode, backslashes escape and backquotes enclose identifiers, as the escaped texts assume. Shared servers often have a
      // `max_join_size`. Searches seem to exceed it, because it counts the rows that each of their conditions might examine.
      await session.query(
        `set session innodb_lock_wait_timeout = ${lockWaitSeconds}, sql_mode = 'STRICT_TRANS_TABLES,NO_ENGINE_SUBSTITUTION', autocommit = 1, sql_big_selects = 1`,
      );
      await session.query('set session transaction isolation level repeatable read');
      return session;
    } catch (error) {
      session.destroy();
      throw error;
    }
  }

  /** Connects for one task. */
  static async during<Result>(
    address: MysqlAddress,
    options: { readonly schema: string | null; readonly timeoutMs: number },
    act: (session: MysqlSession) => Promise<Result>,
  ): Promise<Result> {
    const session = await MysqlSession.connect(address, options.schema, options.timeoutMs);
    try {
      return await act(session);
    } finally {
      session.destroy();
    }
  }

  /** Rejects with the server's error if the session can still be used, or with another error if it is dead. */
  query(sql: string, parameters: readonly SqlValue[] = []): Promise<Answer> {
    return this.#query({ sql, values: [...parameters], rowsAsArray: false });
  }

  async rows(sql: string, parameters: readonly SqlValue[]): Promise<readonly SqlRow[]> {
    const { rows } = await this.#query({ sql, values: [...parameters], rowsAsArray: true });
    // With rowsAsArray every row is a list; our columns are numbers, text and null.
    return rows as readonly SqlRow[];
  }

  /**
   * Passes each row to `onRow` as it arrives, so that only one is in memory. The time limit holds for each row, not for all. If `onRow` throws, the
   * session ends.
   */
  eachRow(sql: string, parameters: readonly SqlValue[], onRow: (row: readonly unknown[]) => void): Promise<void> {
    return this.#bounded('a statement', (done, fail, restartTimer) => {
      const query = this.#connection.query({ sql, values: [...parameters], rowsAsArray: true });
      query.on('error', fail).on('end', () => done());
      query.on('result', (row) => {
        if (this.dead || !Array.isArray(row)) return;
        try {
          onRow(row);
          restartTimer();
        } catch (error) {
          this.destroy(error instanceof Error ? error : new Error(String(error)));
        }
      });
    });
  }

  /** Closes the connection at once. Requests that wait for an answer reject with the cause. */
  destroy(cause: Error = new StoreError('unavailable', 'the connection to the database was lost')): void {
    this.dead = true;
    this.#connection.destroy();
    const waiting = [...this.#waiting];
    this.#waiting.clear();
    for (const fail of waiting) fail(cause);
  }

  #query(options: { sql: string; values: SqlValue[]; rowsAsArray: boolean }): Promise<Answer> {
    return this.#bounded('a statement', (done, fail) => {
      this.#connection.query(options, (error, result) => {
        if (error !== null) fail(error);
        else if (Array.isArray(result)) done({ rows: result, changes: 0 });
        else done({ rows: [], changes: result.affectedRows });
      });
    });
  }

  #bounded<Result>(
    what: string,
    act: (done: (result: Result) => void, fail: (error: Error) => void, restartTimer: () => void) => void,
  ): Promise<Result> {
    if (this.dead) return Promise.reject(new StoreError('unavailable', 'the connection to the database was lost'));
    return new Promise((resolve, reject) => {
      const settle = (): void => {
        stopTimer();
        this.#waiting.delete(fail);
      };
      const fail = (error: Error): void => {
        settle();
        // The server closed the connection, or its answers cannot be understood any more.
        if ('fatal' in error && error.fatal === true) this.destroy();
        reject(error);
      };
      const onLate = (): void => {
        const where = describeAddress(this.#address);
        fail(new StoreError('unavailable', `the database at ${where} did not answer ${what} in ${this.#timeoutMs} ms`));
        this.destroy();
      };
      let stopTimer = afterRunning(this.#timeoutMs, onLate);
      const restartTimer = (): void => {
        stopTimer();
        stopTimer = afterRunning(this.#timeoutMs, onLate);
      };
      this.#waiting.add(fail);
      const done = (result: Result): void => {
        settle();
        resolve(result);
      };
      act(done, fail, restartTimer);
    });
  }
}

/** A session that callers use one at a time. It connects when it is first needed, and again after it died. */
export class MysqlLane {
  readonly #connect: () => Promise<MysqlSession>;
  readonly #waitMs: number;
  #session: MysqlSession | null = null;
  /** How many callers use the session or wait for it. */
  users = 0;
  #free: Promise<void> = Promise.resolve();

  /** `waitMs`: the longest time that a caller waits in the queue. */
  constructor(connect: () => Promise<MysqlSession>, waitMs: number) {
    this.#connect = connect;
    this.#waitMs = waitMs;
  }

  async use<Result>(act: (session: MysqlSession) => Promise<Result>): Promise<Result> {
    const before = this.#free;
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#free = before.then(() => promise);
    this.users += 1;
    try {
      await this.#waitInQueue(before);
      if (this.#session === null || this.#session.dead) this.#session = await this.#connect();
      return await act(this.#session);
    } finally {
      this.users -= 1;
      resolve();
    }
  }

  drop(): void {
    this.#session?.destroy();
    this.#session = null;
  }

  async #waitInQueue(before: Promise<void>): Promise<void> {
    if (this.users === 1) return;
    const { promise: late, reject } = Promise.withResolvers<never>();
    const stopTimer = afterRunning(this.#waitMs, () =>
      reject(new StoreError('unavailable', `the database was busy for ${this.#waitMs} ms`)),
    );
    try {
      await Promise.race([before, late]);
    } finally {
      stopTimer();
    }
  }
}

/** Loads the driver. Nodes without a MySQL server never do: it would take a quarter of the time of their start. */
export const loadDriver = (): Promise<typeof Driver> => import('mysql2');
