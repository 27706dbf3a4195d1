import { sql, type Kysely, type RawBuilder } from 'kysely';
import { mysqlNameCharactersMax } from '#server/graph/limits.ts';
import { mix } from '#server/graph/mix.ts';
import { StoreError } from '#server/graph/store-port.ts';

/** The tables of the graph. Ids, log indexes and times (milliseconds) are numbers; properties and outcomes are JSON. */

/** MySQL and MariaDB share one. */
export type Flavour = 'sqlite' | 'mysql';

type ColumnKind = 'number' | 'name' | 'key' | 'word' | 'text' | 'json';

export interface Table {
  readonly columns: Readonly<Record<string, ColumnKind | `${ColumnKind} or null`>>;
  readonly primaryKey: readonly string[];
  /** Columns by the name of the index, in ascending order unless `desc` follows. */
  readonly indexes: Readonly<Record<string, readonly string[]>>;
}
export type NamedTables = Readonly<Record<string, Table>>;

const tables = {
  entity: {
    columns: {
      id: 'number',
      type: 'name',
      properties: 'json',
      created_at: 'number',
      updated_at: 'number',
      version: 'number',
      // The idempotency key of the large deletion that is under way.
      deleting_key: 'text or null',
      // See `shuffleOf`.
      shuffle: 'number',
    },
    primaryKey: ['id'],
    indexes: { entity_by_type: ['type', 'id'], entity_by_shuffle: ['type', 'shuffle', 'id'] },
  },
  association: {
    columns: {
      from_id: 'number',
      type: 'name',
      to_id: 'number',
      time: 'number',
      properties: 'json',
      version: 'number',
    },
    primaryKey: ['from_id', 'type', 'to_id'],
    indexes: { association_by_time: ['from_id', 'type', 'time desc', 'to_id desc'] },
  },
  // Lists of length 0 have no row.
  association_count: {
    columns: { from_id: 'number', type: 'name', count: 'number' },
    primaryKey: ['from_id', 'type'],
    indexes: { association_count_by_count: ['type', 'count desc', 'from_id'] },
  },
  entity_key: {
    columns: { type: 'name', unique_key: 'key', id: 'number' },
    primaryKey: ['type', 'unique_key'],
    indexes: {},
  },
  applied_mutation: {
    columns: {
      idempotency_key: 'key',
      hash: 'name',
      log_index: 'number',
      log_term: 'number',
      leader: 'text',
      time: 'number',
      outcome: 'json',
    },
    primaryKey: ['idempotency_key'],
    indexes: { applied_mutation_by_time: ['time'] },
  },
  // Words by which entities are found, folded (`search-words.ts`).
  entity_word: {
    columns: { type: 'name', word: 'word', id: 'number' },
    primaryKey: ['type', 'word', 'id'],
    indexes: { entity_word_by_id: ['id'] },
  },
  // Entities whose large deletion is not finished. It is nearly always empty, and saves an index on `entity`.
  entity_deleting: { columns: { id: 'number' }, primaryKey: ['id'], indexes: {} },
  entity_type_count: { columns: { type: 'name', count: 'number' }, primaryKey: ['type'], indexes: {} },
  // One row, id 1. `cluster` is empty until the first claim.
  materialized: {
    columns: {
      id: 'number',
      cluster: 'text',
      epoch: 'number',
      log_index: 'number',
      log_term: 'number',
      owner: 'text',
      // Mutations recorded before this log time are forgotten, whether or not their rows are deleted yet.
      expired_before: 'number',
    },
    primaryKey: ['id'],
    indexes: {},
  },
  // One row, id 1: the version of the tables.
  schema_version: { columns: { id: 'number', version: 'number' }, primaryKey: ['id'], indexes: {} },
} as const satisfies NamedTables;

/** Tables that are added to a database when they are first needed (`migrations.ts`). */
export const addedTables = {
  // `place`: the position that the backfill has reached; -1: it is complete. `log_index`: up to this index, versions that know the migration wrote the
  // database.
  migration: {
    columns: { name: 'name', place: 'number', log_index: 'number' },
    primaryKey: ['name'],
    indexes: {},
  },
  // A row for each entity and each property with an index, also for entities without a value.
  entity_value: {
    columns: { type: 'name', property: 'name', value: 'word', id: 'number' },
    primaryKey: ['type', 'property', 'value', 'id'],
    indexes: { entity_value_by_id: ['id', 'property'] },
  },
  // The same for associations. `id`: the entity to which the association leads.
  association_value: {
    columns: { from_id: 'number', type: 'name', property: 'name', value: 'word', id: 'number' },
    primaryKey: ['from_id', 'type', 'property', 'value', 'id'],
    indexes: { association_value_by_id: ['from_id', 'type', 'id'] },
  },
  // Instead of `entity_word`, for types that are ranked (`counted-words.ts`). `text_id`: the long text that has the word, or 0.
  counted_word: {
    columns: { type: 'name', word: 'word', id: 'number', text_id: 'number', count: 'number' },
    primaryKey: ['type', 'word', 'id', 'text_id'],
    indexes: { counted_word_by_id: ['id', 'type', 'word', 'text_id', 'count'] },
  },
} as const satisfies NamedTables;

export const allTables = { ...tables, ...addedTables };

type ValueOf<Kind> = Kind extends 'number' ? number : Kind extends `${string} or null` ? string | null : string;

/** The tables as Kysely sees them. */
export type Tables = {
  -readonly [Name in keyof typeof allTables]: {
    -readonly [Column in keyof (typeof allTables)[Name]['columns']]: ValueOf<
      (typeof allTables)[Name]['columns'][Column]
    >;
  };
};

/** The values of `shuffle` are whole numbers below this. */
export const shuffleRange = 2 ** 32;

/** Spreads ids evenly over [0, 2³²), by a hash of both halves of the id. It is stored, so it must never change. */
export function shuffleOf(id: number): number {
  return mix(mix(id % shuffleRange) ^ Math.floor(id / shuffleRange)) >>> 0;
}

/**
 * The version of the tables that this program writes. A program refuses tables of any other version, so this number stays the same as long
 * as old and new programs can share a database: see `migrations.ts`.
 */
const schemaVersion = 1;

/** For stored data of 0.1.0: the longest name in its tables. */
const formerNameCharactersMax = 64;

/**
 * Keys are `varbinary` in MySQL, because every character collation that MySQL and MariaDB share, even a binary one, takes `k` and
 * `k ` for the same key. Names (types, hashes) have no spaces, so they can be text.
 */
const mysqlTypes: Readonly<Record<ColumnKind, string>> = {
  number: 'bigint',
  name: `varchar(${mysqlNameCharactersMax})`,
  key: 'varbinary(2048)',
  word: 'varbinary(256)',
  text: 'varchar(255)',
  json: 'mediumtext',
};

/** Creates missing tables, and refuses tables of another version. The right to create tables is needed only if some are missing. */
export async function ensureTables(db: Kysely<Tables>, flavour: Flavour): Promise<void> {
  await createTables(db, flavour, tables);
  const row = await db.selectFrom('schema_version').select('version').where('id', '=', 1).executeTakeFirst();
  const mark = await db.selectFrom('materialized').select('id').where('id', '=', 1).executeTakeFirst();
  if (row === undefined || mark === undefined) {
    // The tables are new, an administrator created them with our statements, or their creation was interrupted before the rows were written.
    await createRows(db, flavour);
    return;
  }
  if (row.version === schemaVersion) return;
  throw new StoreError(
    'refused',
    `the tables of the database have version ${row.version}, but this program needs ${schemaVersion}: run the version of Instaface that created them`,
  );
}

/** For a database that once had all tables. Returns false if none is left, and refuses the database if only some are. */
export async function hasTables(db: Kysely<Tables>, flavour: Flavour): Promise<boolean> {
  const present = await presentTables(db, flavour);
  const names = Object.keys(tables);
  const lost = names.filter((name) => !present.has(name));
  if (lost.length === 0 || lost.length === names.length) return lost.length === 0;
  throw new StoreError('refused', `the database has lost tables (${lost.join(', ')}): restore it`);
}

/** For SQLite, the indexes are among them. */
export async function presentTables(db: Kysely<Tables>, flavour: Flavour): Promise<ReadonlySet<string>> {
  const names =
    flavour === 'sqlite'
      ? sql<{ name: string }>`select name from sqlite_master`
      : sql<{ name: string }>`select table_name as name from information_schema.tables where table_schema = database()`;
  const { rows } = await names.execute(db);
  return new Set(rows.map(({ name }) => name.toLowerCase()));
}

/**
 * Creates the tables that are missing. Can be repeated, and several nodes can do it at the same time. First it asks which are there: MySQL
 * demands the right to create even for `if not exists`, and a new leader saves a statement for each. In SQLite a table may have been created
 * without its indexes.
 */
export async function createTables(db: Kysely<Tables>, flavour: Flavour, wanted: NamedTables): Promise<void> {
  const present = await presentTables(db, flavour);
  for (const [name, table] of Object.entries(wanted))
    if (flavour === 'sqlite') await createSqliteTable(db, name, table, present);
    else if (!present.has(name)) await createMysqlTable(db, name, table);
}

/**
 * For stored data of 0.1.0: widens the columns for names. MySQL only changes the description of a table for this, so it takes no longer
 * for many rows. Without the right to alter tables, they stay as they are, which is enough for most names.
 */
export async function widenNames(db: Kysely<Tables>, flavour: Flavour): Promise<void> {
  if (flavour === 'sqlite') return;
  const narrow = sql<{ tableName: string; name: string }>`select table_name as tableName, column_name as name
    from information_schema.columns where table_schema = database() and table_name in (${sql.join(Object.keys(tables))})
      and data_type = 'varchar' and character_maximum_length = ${formerNameCharactersMax}`;
  try {
    for (const { tableName, name } of (await narrow.execute(db)).rows)
      await sql`alter table ${sql.table(tableName)} modify ${sql.ref(name)} ${sql.raw(mysqlTypes.name)} not null`.execute(
        db,
      );
  } catch (error) {
    if (!(error instanceof StoreError && error.kind === 'refused')) throw error;
  }
}

async function createRows(db: Kysely<Tables>, flavour: Flavour): Promise<void> {
  const ignore = sql.raw(flavour === 'sqlite' ? 'insert or ignore into' : 'insert ignore into');
  await sql`${ignore} materialized (id, cluster, epoch, log_index, log_term, owner, expired_before) values (1, '', 0, 0, 0, '', 0)`.execute(
    db,
  );
  // The version is written last: if it is there, everything before it is there too.
  await sql`${ignore} schema_version (id, version) values (1, ${schemaVersion})`.execute(db);
}

function sqliteType(kind: ColumnKind): string {
  return kind === 'number' ? 'integer' : 'text';
}

/** `without rowid` stores rows in the order of the primary key. Otherwise SQLite would keep the key twice. */
async function createSqliteTable(
  db: Kysely<Tables>,
  name: string,
  declaration: Table,
  present: ReadonlySet<string>,
): Promise<void> {
  const parts = sql.join(tableParts(declaration, sqliteType));
  if (!present.has(name))
    await sql`create table if not exists ${sql.ref(name)} (${parts}) without rowid, strict`.execute(db);
  for (const [index, columns] of Object.entries(declaration.indexes).filter(([key]) => !present.has(key)))
    await sql`create index if not exists ${sql.ref(index)} on ${sql.ref(name)} (${indexColumns(columns)})`.execute(db);
}

async function createMysqlTable(db: Kysely<Tables>, name: string, declaration: Table): Promise<void> {
  const indexes = Object.entries(declaration.indexes);
  const parts = sql.join([
    ...tableParts(declaration, (kind) => mysqlTypes[kind]),
    ...indexes.map(([index, columns]) => sql`index ${sql.ref(index)} (${indexColumns(columns)})`),
  ]);
  const options = sql.raw('engine = InnoDB row_format = dynamic default character set utf8mb4 collate utf8mb4_bin');
  await sql`create table if not exists ${sql.ref(name)} (${parts}) ${options}`.execute(db);
}

function tableParts(declaration: Table, type: (kind: ColumnKind) => string): RawBuilder<unknown>[] {
  const columns = Object.entries(declaration.columns).map(([column, declared]) => {
    const [kind, nullable] = declared.split(' or ');
    return sql`${sql.ref(column)} ${sql.raw(type(kind as ColumnKind))} ${sql.raw(nullable ?? 'not null')}`;
  });
  return [...columns, sql`primary key (${indexColumns(declaration.primaryKey)})`];
}

function indexColumns(columns: readonly string[]): RawBuilder<unknown> {
  return sql.join(
    columns.map((column) => {
      const [name = '', order] = column.split(' ');
      return order === undefined ? sql.ref(name) : sql`${sql.ref(name)} ${sql.raw(order)}`;
    }),
  );
}
