import { statSync } from 'node:fs';
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { LRUCache } from 'lru-cache';
import { numberOf } from '#server/graph/query/property-indexes.ts';
import { measureDisk } from '#server/observability/disk-space.ts';
import type {
  JoinedSelects,
  RowWrite,
  SqlRow,
  SqlValue,
  Statement,
  WriteTransaction,
  SessionResult,
} from '../engine.ts';

const statementsMax = 200;
/** A prepared statement takes some 20 bytes for each character of its text. Longer ones are prepared each time. */
const preparedCharactersMax = 4_096;
const rememberedMax = 100_000;

/** 64 MiB of WAL. So a page that many commits change is written into the file once, not after every few of them. */
const checkpointPages = 16_384;
const walBytesMaxUsual = 256 * 1024 * 1024;
/** On a small disk, the WAL is emptied at this share of the free space, unless it is smaller than `walBytesMin`. */
const walShareOfFree = 1 / 4;
const walBytesMin = 256 * 1024;
/** To empty the WAL, SQLite waits at most this long for its readers. After a failed attempt, it tries again after `emptyingMs`. */
const readersWaitMs = 100;
const emptyingMs = 10_000;

/** One connection to a database. Every call blocks the thread it runs in. */
export class SqliteConnection {
  readonly #database: DatabaseSync;
  readonly #file: string;
  readonly #lockWaitMs: number;
  readonly #walBytesMax: number;
  /** When an attempt to empty the WAL failed, according to `performance.now()`. */
  #lastBusyMs = Number.NEGATIVE_INFINITY;
  readonly #prepared = new LRUCache<string, StatementSync>({ max: statementsMax });
  /** The results of searches in lists, for the statement that is running (`criteria.ts`). */
  readonly #remembered = new Map<string, number>();

  constructor(options: {
    readonly file: string;
    readonly use: 'write' | 'read';
    readonly lockWaitMs: number;
    readonly walBytesMax?: number;
  }) {
    const { file, use, lockWaitMs, walBytesMax = walBytesMaxUsual } = options;
    this.#file = file;
    this.#lockWaitMs = lockWaitMs;
    this.#walBytesMax = walBytesMax;
    // It closes the file if the rest fails.
    using opening = new DisposableStack();
    this.#database = opening.use(new DatabaseSync(file, { timeout: lockWaitMs }));
    this.#database.exec('pragma journal_mode = wal');
    // An acknowledged commit must be on disk, because the log is compacted up to it.
    this.#database.exec('pragma synchronous = full');
    // On macOS a plain fsync reaches only the cache of the disk. Elsewhere this changes nothing.
    this.#database.exec('pragma fullfsync = on');
    this.#database.exec('pragma cache_size = -16384');
    this.#database.exec(`pragma wal_autocheckpoint = ${checkpointPages}`);
    if (use === 'read') this.#database.exec('pragma query_only = true');
    // For sums of the values that an index holds as texts.
    this.#database.function('number_of', { deterministic: true }, (value) => numberOf(String(value)));
    const memoKey = (search: unknown, id: unknown): string => `${Number(search)} ${Number(id)}`;
    this.#database.function('recall', (search, id) => this.#remembered.get(memoKey(search, id)) ?? null);
    this.#database.function('remember', (search, id, result) => {
      if (this.#remembered.size === rememberedMax) this.#remembered.clear();
      this.#remembered.set(memoKey(search, id), Number(result));
      return result;
    });
    opening.move();
  }

  execute(sql: string, parameters: readonly SqlValue[]): SessionResult {
    const statement = this.#database.prepare(sql);
    if (statement.columns().length === 0) return { rows: [], changes: Number(statement.run(...parameters).changes) };
    return { rows: statement.all(...parameters) as Record<string, SqlValue>[], changes: 0 };
  }

  write({ first, rows, last }: WriteTransaction): readonly number[] | null {
    this.#boundWal();
    // Takes the lock at once, so that the transaction waits for it at its start and not halfway.
    this.#database.exec('begin immediate');
    try {
      const { changes } = this.#prepare(first.sql).run(...first.parameters);
      if (Number(changes) !== 1) {
        this.#database.exec('rollback');
        return null;
      }
      for (const write of rows) this.#writeRows(write);
      const changed = last.map(({ sql, parameters }) => Number(this.#prepare(sql).run(...parameters).changes));
      this.#database.exec('commit');
      return changed;
    } catch (error) {
      if (this.#database.isTransaction) this.#database.exec('rollback');
      throw error;
    }
  }

  /** In one snapshot. */
  read(reads: readonly JoinedSelects[]): readonly (readonly SqlRow[])[] {
    this.#database.exec('begin');
    try {
      return reads.map((selects) => this.rowsOf(selects));
    } finally {
      this.#database.exec('rollback');
    }
  }

  rowsOf(selects: JoinedSelects): readonly SqlRow[] {
    return selects.flatMap((select) => this.#rows(select));
  }

  /** Can be called again. */
  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }

  /**
   * Empties a large WAL. SQLite reuses the file from its beginning only when no connection reads from it. A long read, such as a backup,
   * lets the WAL grow, and a large WAL slows down other reads. If there are many, one is then always under way, and the file would grow
   * without end. On a small disk, it is also emptied before it takes the space that the database file needs for its pages.
   */
  #boundWal(): void {
    const bytes = statSync(`${this.#file}-wal`, { throwIfNoEntry: false })?.size ?? 0;
    if (performance.now() - this.#lastBusyMs < emptyingMs || !this.#shouldEmptyWal(bytes)) return;
    this.#database.exec(`pragma busy_timeout = ${readersWaitMs}`);
    const isBusy = this.#database.prepare('pragma wal_checkpoint(truncate)').get()?.['busy'] !== 0;
    this.#database.exec(`pragma busy_timeout = ${this.#lockWaitMs}`);
    if (isBusy) this.#lastBusyMs = performance.now();
  }

  #shouldEmptyWal(bytes: number): boolean {
    if (bytes < walBytesMin && bytes < this.#walBytesMax) return false;
    const freeBytes = measureDisk(this.#file)?.freeBytes ?? Infinity;
    if (bytes < this.#walBytesMax && bytes < freeBytes * walShareOfFree) return false;
    const all = this.#prepare('select page_count * page_size as bytes from pragma_page_count, pragma_page_size').get();
    // If the new pages do not fit into the database file, the attempt would only take the last free space.
    return Number(all?.['bytes']) - statSync(this.#file).size < freeBytes;
  }

  #writeRows({ head, row, tail, width, values }: RowWrite): void {
    const statement = this.#prepare(head + row + tail);
    for (let at = 0; at < values.length; at += width) statement.run(...values.slice(at, at + width));
  }

  #rows({ sql, parameters }: Statement): readonly SqlRow[] {
    const statement = this.#prepare(sql);
    if (this.#remembered.size > 0) this.#remembered.clear();
    statement.setReturnArrays(true);
    // With setReturnArrays each row is a list of the values of its columns, which are numbers, text and null.
    return statement.all(...parameters) as unknown as SqlRow[];
  }

  #prepare(sql: string): StatementSync {
    const known = this.#prepared.get(sql);
    if (known !== undefined) return known;
    const statement = this.#database.prepare(sql);
    if (sql.length <= preparedCharactersMax) this.#prepared.set(sql, statement);
    return statement;
  }
}
