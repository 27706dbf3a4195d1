import type { Kysely } from 'kysely';
import { serverUrls } from '#server/graph/server-urls.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import { CommitUnanswered, kyselyOn } from '../engine.ts';
import type {
  Engine,
  Guard,
  JoinedSelects,
  SqlRow,
  SqlValue,
  Statement,
  WriteTransaction,
  SessionResult,
} from '../engine.ts';
import { checkOwned, readMark } from '../sql-graph-store.ts';
import type { Tables } from '../tables.ts';
import { writeInParts } from '../write-in-parts.ts';
import { errorNumberOf, errorNumbers, storeErrorOf } from './mysql-errors.ts';
import { describeAddress, parseMysqlUrl, type MysqlAddress } from './mysql-address.ts';
import { MysqlLane, MysqlSession } from './mysql-session.ts';
import { multiRowTexts, withRowAlias, knowsRowAlias } from './multi-row.ts';
import { findPrimary } from './primary-server.ts';

/** The number of sessions that read. Reads hardly wait for each other; more sessions would only slow the server down. */
const readingLanes = 2;
const keepSessionEveryMs = 2_000;

/** MySQL or MariaDB: one session writes, two read, and another one takes long reads. */
export class MysqlEngine implements Engine {
  readonly flavour = 'mysql';
  readonly db: Kysely<Tables>;
  readonly #url: string;
  /** The server of the writing session. Reads go there too, since others may have old data. */
  #address: MysqlAddress;
  readonly #timeoutMs: number;
  readonly #log: Pick<Log, 'info' | 'warn'>;
  readonly #writer: MysqlLane;
  readonly #readers: readonly MysqlLane[];
  readonly #longReader: MysqlLane;
  /** Our sessions with their connection ids. The ids are text, because they have 64 bits. */
  readonly #own = new Map<MysqlSession, string>();
  kind = 'mysql';
  #hasRowAlias = false;
  /** The name of the schema as the server has it: some servers store all names in lower case. */
  #schema: string;
  #guard: Guard | null = null;
  #keepingSession: NodeJS.Timeout | undefined;
  #closed = false;
  /** Only one session is opened, or ends the sessions of others, at a time. Otherwise two new sessions of ours would end each other. */
  #settled: Promise<unknown> = Promise.resolve();

  constructor(options: { url: string; timeoutMs: number; log: Pick<Log, 'info' | 'warn'> }) {
    this.#url = options.url;
    this.#address = parseMysqlUrl(serverUrls(options.url)[0]);
    this.#schema = this.#address.schema;
    this.#timeoutMs = options.timeoutMs;
    this.#log = options.log;
    const lane = () => new MysqlLane(() => this.#alone(() => this.#connect()), options.timeoutMs);
    this.#writer = new MysqlLane(() => this.#connectWriter(), options.timeoutMs);
    this.#readers = Array.from({ length: readingLanes }, lane);
    this.#longReader = lane();
    this.db = dbOf((act) => this.#on(this.#writer, act));
  }

  async open(): Promise<void> {
    this.#closed = false;
    // The server may hang, or have been replaced by one that lacks our last claim.
    this.unclaimed();
    this.#writer.drop();
    await this.#on(this.#writer, (session) => session.query('select 1'));
  }

  async renewWriter(): Promise<void> {
    this.#writer.drop();
  }

  unclaimed(): void {
    clearInterval(this.#keepingSession);
    this.#guard = null;
  }

  async claimed(guard: Guard): Promise<void> {
    this.unclaimed();
    this.#guard = guard;
    if (!this.#closed) this.#keepingSession = setInterval(() => this.#keepSession(), keepSessionEveryMs).unref();
    // A new connection may lead to another server than before. Open reading sessions would stay with the old one.
    for (const lane of [...this.#readers, this.#longReader]) lane.drop();
    await this.endRivals();
  }

  async endRivals(): Promise<void> {
    await this.#on(this.#writer, (session) => this.#alone(() => this.#endOthers(session)));
  }

  write(transaction: WriteTransaction): Promise<readonly number[] | null> {
    return this.#on(this.#writer, (session) => {
      const transact = (each: WriteTransaction) =>
        this.#transact(session, each).catch(async (error: unknown) => {
          if (!session.dead) await session.query('rollback').catch(() => session.destroy());
          throw error instanceof CommitUnanswered ? error : storeErrorOf(error, this.#address);
        });
      const { parts } = transaction;
      return parts === undefined ? transact(transaction) : writeInParts(transaction, parts, transact);
    });
  }

  read(reads: readonly JoinedSelects[], { isLong } = { isLong: false }): Promise<readonly (readonly SqlRow[])[]> {
    const statements = reads.map(joined);
    const [lane] = isLong ? [this.#longReader] : this.#readers.toSorted((a, b) => a.users - b.users);
    return this.#on(lane ?? this.#writer, async (session) => {
      const [only] = statements;
      if (only !== undefined && statements.length === 1) return [await session.rows(only.sql, only.parameters)];
      const answers: (readonly SqlRow[])[] = [];
      // The first statement begins with the `asOfIndex`. It creates the snapshot that all of them read.
      await session.query('start transaction');
      try {
        for (const { sql, parameters } of statements) answers.push(await session.rows(sql, parameters));
      } finally {
        if (!session.dead) await session.query('rollback').catch(() => session.destroy());
      }
      return answers;
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.unclaimed();
    for (const lane of [this.#writer, ...this.#readers, this.#longReader]) lane.drop();
  }

  /**
   * Uses the owner's session, or opens it again. `recover` and `restore` tell by it that the database is in use, but
   * servers and proxies close idle ones. The next write reports a failure.
   */
  #keepSession(): void {
    if (this.#writer.users === 0) void this.#writer.use((session) => session.query('select 1')).catch(() => undefined);
  }

  async #transact(session: MysqlSession, { first, rows, last }: WriteTransaction): Promise<readonly number[] | null> {
    await session.query('start transaction');
    const matched = await session.query(first.sql, first.parameters).catch((error: unknown) => {
      if (errorNumberOf(error) === errorNumbers.rowChanged) return { changes: 0 };
      throw error;
    });
    if (matched.changes !== 1) {
      await session.query('rollback');
      return null;
    }
    // The text of each statement is built while the server executes the one before.
    let before: Promise<unknown> = Promise.resolve();
    for (const write of rows) {
      const tail = this.#hasRowAlias ? withRowAlias(write.tail) : write.tail;
      for (const text of multiRowTexts({ ...write, tail }, session.escape)) {
        await before;
        before = session.query(text);
      }
    }
    await before;
    const changed: number[] = [];
    for (const { sql, parameters } of last) changed.push((await session.query(sql, parameters)).changes);
    await session.query('commit').catch((error: unknown) => {
      if (session.dead) throw new CommitUnanswered('the session ended during its COMMIT', { cause: error });
      throw error;
    });
    return changed;
  }

  /** Uses the session of a lane, and converts its errors to those of the store. */
  async #on<Result>(lane: MysqlLane, act: (session: MysqlSession) => Promise<Result>): Promise<Result> {
    try {
      return await lane.use(act);
    } catch (error) {
      if (error instanceof CommitUnanswered) throw error;
      throw storeErrorOf(error, this.#address);
    }
  }

  async #alone<Result>(act: () => Promise<Result>): Promise<Result> {
    const result = this.#settled.then(act);
    this.#settled = result.catch(() => {});
    return result;
  }

  async #connectWriter(): Promise<MysqlSession> {
    const primary = await findPrimary(this.#url, this.#timeoutMs);
    return this.#alone(() => {
      const server = describeAddress(primary);
      if (server !== describeAddress(this.#address)) {
        this.#log.info({ server }, 'another server of the database takes the writes');
        this.#address = primary;
        // Reading sessions would stay with the former server.
        for (const session of this.#own.keys()) session.destroy();
      }
      return this.#connect();
    });
  }

  async #connect(): Promise<MysqlSession> {
    if (this.#closed) throw new StoreError('unavailable', 'the database was closed');
    const session = await this.#connectToSchema();
    try {
      const [row] = await session.rows('select version(), cast(connection_id() as char), database()', []);
      const version = String(row?.[0]);
      checkVersion(version);
      this.kind = serverKind(version);
      this.#hasRowAlias = knowsRowAlias(version);
      this.#schema = String(row?.[2]);
      for (const known of this.#own.keys()) if (known.dead) this.#own.delete(known);
      this.#own.set(session, String(row?.[1]));
      if (this.#guard !== null) {
        // The session of a vanished client can keep rows locked for hours, so it is ended. Sessions of a newer owner must not be, so the
        // owner is checked first.
        checkOwned(await readMark(dbOf((act) => act(session))), this.#guard);
        await this.#endOthers(session);
      }
      return session;
    } catch (error) {
      session.destroy();
      this.#own.delete(session);
      throw error;
    }
  }

  async #connectToSchema(): Promise<MysqlSession> {
    const { schema } = this.#address;
    try {
      return await MysqlSession.connect(this.#address, schema, this.#timeoutMs);
    } catch (error) {
      if (errorNumberOf(error) !== errorNumbers.unknownDatabase) throw error;
    }
    const name = `\`${schema.replaceAll('`', '``')}\``;
    const create = `create database if not exists ${name} character set utf8mb4 collate utf8mb4_bin`;
    const options = { schema: null, timeoutMs: this.#timeoutMs };
    await MysqlSession.during(this.#address, options, (session) => session.query(create));
    this.#log.info({ schema }, 'made the database');
    return MysqlSession.connect(this.#address, schema, this.#timeoutMs);
  }

  async #endOthers(session: MysqlSession): Promise<void> {
    const own = new Set(this.#own.values());
    const ended = await killOthers(session, { user: this.#address.user, schema: this.#schema, own });
    if (ended.length > 0) this.#log.warn({ sessions: ended }, 'ended sessions of former leaders in the database');
  }
}

/** Kysely on the session that `use` provides. */
function dbOf(use: (act: (session: MysqlSession) => Promise<SessionResult>) => Promise<SessionResult>): Kysely<Tables> {
  const execute = (sql: string, parameters: readonly SqlValue[]) =>
    use(async (session) => {
      const { rows, changes } = await session.query(sql, parameters);
      // Without rowsAsArray every row is a record of our columns' values.
      return { rows: rows as SessionResult['rows'], changes };
    });
  return kyselyOn('mysql', execute);
}

function joined(selects: JoinedSelects): Statement {
  return {
    sql: selects.map(({ sql }) => sql).join(' union all '),
    parameters: selects.flatMap(({ parameters }) => parameters),
  };
}

const mariadbVersionMin = [10, 6] as const;
const mysqlVersionMin = [8, 0] as const;

/** The kind of server. `version`: its answer to `select version()`, such as `8.4.3` or `10.11.6-MariaDB-log`. */
export function serverKind(version: string): 'mysql' | 'mariadb' {
  return /mariadb/i.test(version) ? 'mariadb' : 'mysql';
}

/** Refuses servers that are too old for the statements used here. MySQL 8.4 and MariaDB 10.11 are the oldest versions that are tested. */
export function checkVersion(version: string): void {
  const kind = serverKind(version);
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [majorMin, minorMin] = kind === 'mariadb' ? mariadbVersionMin : mysqlVersionMin;
  if (major > majorMin || (major === majorMin && minor >= minorMin)) return;
  throw new StoreError('refused', `the database is ${kind} ${version}: use MySQL 8.4, MariaDB 10.11, or newer`);
}

/** As `show processlist` names its columns. */
interface ListedSession {
  readonly Id: number | string;
  readonly User: string;
  readonly Host: string;
  readonly db: string | null;
}

/**
 * Ends the sessions of this user in this schema that are not our own, and returns their ids. Every user may see and end its own sessions
 * without further rights. A session that is rolling back may hold its locks for a while yet.
 */
async function killOthers(
  session: MysqlSession,
  options: { readonly user: string; readonly schema: string; readonly own: ReadonlySet<string> },
): Promise<readonly string[]> {
  const ids = (await listSessions(session))
    .filter(({ User, db }) => User === options.user && db === options.schema)
    .map(({ Id }) => String(Id))
    .filter((id) => !options.own.has(id));
  for (const id of ids) {
    await session.query(`kill ${id}`).catch((error: unknown) => {
      if (errorNumberOf(error) !== errorNumbers.noSuchThread) throw error;
    });
  }
  return ids;
}

/** The sessions that the user of this one may see. */
export async function listSessions(session: MysqlSession): Promise<readonly ListedSession[]> {
  const rows: readonly unknown[] = (await session.query('show processlist')).rows;
  return rows as readonly ListedSession[];
}
