import {
  Kysely,
  DummyDriver,
  MysqlAdapter,
  MysqlIntrospector,
  MysqlQueryCompiler,
  SqliteAdapter,
  SqliteIntrospector,
  SqliteQueryCompiler,
} from 'kysely';
import type { CompiledQuery, DatabaseConnection, Dialect, QueryResult } from 'kysely';
import type { NodeId, Term } from '#server/graph/identifiers.ts';
import type { Flavour, Tables } from './tables.ts';

export type SqlValue = string | number | null;
export type SqlRow = readonly SqlValue[];

export interface Statement {
  readonly sql: string;
  readonly parameters: readonly SqlValue[];
}

/**
 * Selects of the same columns, whose rows are wanted one after the other. A server gets them as one statement, joined by `union all`, which
 * saves round trips. SQLite runs in this process and executes each on its own: its text comes again, so it is prepared once. A joined text
 * hardly ever comes again.
 */
export type JoinedSelects = readonly Statement[];

/** One statement for rows of `width` values each: `head row tail`, or `head row joiner row joiner row tail` for several. */
export interface RowWrite {
  readonly head: string;
  readonly row: string;
  readonly joiner: string;
  readonly tail: string;
  readonly width: number;
  readonly values: readonly SqlValue[];
  /** The most rows in one statement, for engines that join rows. */
  readonly rowsMax: number;
  /** About how many rows of the table each of these rows changes. Absent: one, or few. */
  readonly rowsEach?: number;
  /** `removal`: each row is a condition of a delete. `sum`: it adds to stored numbers, so it cannot be repeated. Absent: it puts rows. */
  readonly kind?: 'removal' | 'sum' | undefined;
}

export function insertInto(table: string, columns: readonly string[], values: readonly SqlValue[]): RowWrite {
  const [head, row] = [`insert into ${table} (${columns.join()}) values `, `(${columns.map(() => '?').join()})`];
  return { head, row, joiner: ',', tail: '', width: columns.length, values, rowsMax: 1_000 };
}

export function removalBy({ sql: row, parameters: values }: Statement): RowWrite {
  return { kind: 'removal', head: '', row, joiner: '', tail: '', width: values.length, values, rowsMax: 1 };
}

export interface WriteTransaction {
  readonly first: Statement;
  readonly rows: readonly RowWrite[];
  readonly last: readonly Statement[];
  /** With this, the rows are written before the rest, in as many transactions as a server needs (`write-in-parts.ts`). */
  readonly parts?: Parts;
}

/** The statements that begin and end each of these transactions. */
export type Parts = Pick<WriteTransaction, 'first' | 'last'>;

/** The owner that the database must have whenever a session is opened. */
export interface Guard {
  readonly cluster: string;
  readonly epoch: Term;
  readonly owner: NodeId;
}

/** What differs between the databases. Each call is bounded in time, and rejects with a StoreError or one of the two errors below. */
export interface Engine {
  /** `sqlite`, `mysql` or `mariadb`. Only the first connection shows which of the last two it is. */
  readonly kind: string;
  readonly flavour: Flavour;
  /** Runs on the writing session, statement by statement. */
  readonly db: Kysely<Tables>;
  /** See `GraphStore.prepare`. */
  prepare?(): void;
  /** Makes sure that the server answers and that the database exists. Its tables may still be missing. */
  open(): Promise<void>;
  /** The next statement will use a new writing session. */
  renewWriter?(): Promise<void>;
  /** Until `claimed` is called, new sessions do not check the owner. */
  unclaimed?(): void;
  /** The claim succeeded. Ends the sessions of others, now and at each new connection. Reads go to the server that took the claim. */
  claimed?(guard: Guard): Promise<void>;
  /** Ends the sessions or processes whose locks block us. Call it only when it is certain that we own the database. */
  endRivals?(): Promise<void>;
  /** Writes a transaction, and returns how many rows each of the `last` changed. Null if `first` did not match exactly one row, so that nothing was changed. */
  write(transaction: WriteTransaction): Promise<readonly number[] | null>;
  /** Runs everything in order, in one snapshot. Returns the rows of each of the joined selects. `isLong`: other reads must not wait for it. */
  read(
    reads: readonly JoinedSelects[],
    options?: { readonly isLong: boolean },
  ): Promise<readonly (readonly SqlRow[])[]>;
  close(): Promise<void>;
}

/** The database for which a statement is written. */
export type SqlTarget = Pick<Engine, 'db' | 'flavour'>;

/** The lock of another session blocked us for a second. Nothing was changed. */
export class LockWait extends Error {
  override readonly name = 'LockWait';
}

/** The session ended while a COMMIT was under way: it may have taken effect, now or later. */
export class CommitUnanswered extends Error {
  override readonly name = 'CommitUnanswered';
}

export interface SessionResult {
  readonly rows: readonly Readonly<Record<string, SqlValue>>[];
  /** Rows matched by an update, or written. */
  readonly changes: number;
}

type Execute = (sql: string, parameters: readonly SqlValue[]) => Promise<SessionResult>;

/** Kysely on a single session, for statements outside of transactions. A transaction is one call of the engine (`Engine.write`). */
export function kyselyOn(flavour: Flavour, execute: Execute): Kysely<Tables> {
  const [Compiler, Adapter, Introspector] =
    flavour === 'sqlite'
      ? [SqliteQueryCompiler, SqliteAdapter, SqliteIntrospector]
      : [MysqlQueryCompiler, MysqlAdapter, MysqlIntrospector];
  const dialect: Dialect = {
    createDriver: () => new SessionDriver(execute),
    createQueryCompiler: () => new Compiler(),
    createAdapter: () => new Adapter(),
    createIntrospector: (db) => new Introspector(db),
  };
  return new Kysely<Tables>({ dialect });
}

class SessionDriver extends DummyDriver implements DatabaseConnection {
  readonly #execute: Execute;

  constructor(execute: Execute) {
    super();
    this.#execute = execute;
  }

  override async acquireConnection(): Promise<DatabaseConnection> {
    return this;
  }

  override async beginTransaction(): Promise<void> {
    throw new Error('a transaction is one call of the engine');
  }

  async executeQuery<Row>(query: CompiledQuery): Promise<QueryResult<Row>> {
    // The values are our own columns: numbers, strings and null.
    const { rows, changes } = await this.#execute(query.sql, query.parameters as readonly SqlValue[]);
    return { rows: rows as Row[], numAffectedRows: BigInt(changes) };
  }

  // oxlint-disable-next-line require-yield -- Kysely asks for the method; nothing here reads so much that it would stream.
  async *streamQuery(): AsyncIterableIterator<never> {
    throw new Error('the store reads whole answers, it does not stream');
  }
}

/** What Kysely's query builders and `sql` have in common. */
export interface Query {
  compile(db: Kysely<Tables>): { readonly sql: string; readonly parameters: readonly unknown[] };
}

export function statementOf(db: Kysely<Tables>, query: Query): Statement {
  const { sql, parameters } = query.compile(db);
  return { sql, parameters: parameters as Statement['parameters'] };
}
