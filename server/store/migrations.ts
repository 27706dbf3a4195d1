import { sql, type Kysely, type RawBuilder } from 'kysely';
import type { LogIndex } from '#server/graph/identifiers.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import { createTables, addedTables, type Flavour, type NamedTables, type Tables } from './tables.ts';
import { statementOf, type Engine, type Guard, type RowWrite, type Statement } from './engine.ts';
import { findLeftoverRows, noLeftoverRows, type LeftoverRows } from './leftover-rows.ts';
import { asOwner, writeAnySize } from './write-in-parts.ts';

/**
 * An addition to the tables of existing databases. Versions that do not know it continue to read and write their own tables, so a migration
 * never renames, removes or requires anything. That allows old and new versions to run together during an upgrade, and `schema_version`
 * stays as it is.
 */
export interface Migration {
  /** Recorded in the database, so it must never change. */
  readonly name: string;
  readonly tables: NamedTables;
  /** Called after each claim and each failed step: what `backfill` remembers of earlier steps may not be in the database. */
  readonly begin?: () => void;
  /** Statements for the next rows after a position (0: all), and the position that they reach; null: none are left. They can be repeated. */
  readonly backfill: (
    db: Kysely<Tables>,
    options: { readonly after: number; readonly flavour: Flavour },
  ) => Promise<{ readonly rows: readonly RowWrite[]; readonly position: number | null }>;
}

/**
 * Executes migrations for the owner of the database, while it serves. MySQL commits each change of a table separately, so every step can
 * be repeated, after a kill and by another node. Rows that an older version has written since lack the additions. If there may be any,
 * the backfill starts again.
 */
export class Migrations {
  readonly #engine: Engine;
  readonly #all: readonly Migration[];
  readonly #log: Pick<Log, 'info' | 'warn'>;
  /** The names of those whose tables are there and are kept up to date. */
  readonly #added = new Set<string>();
  readonly #tables = new Set<string>();
  /** The names of those that are executed completely. */
  readonly #done = new Set<string>();

  #refusal: string | null = null;
  #leftovers = noLeftoverRows;

  constructor(engine: Engine, all: readonly Migration[], log: Pick<Log, 'info' | 'warn'>) {
    this.#engine = engine;
    this.#all = all;
    this.#log = log;
  }

  hasTable(name: string): boolean {
    return this.#tables.has(name);
  }

  /** Why tables or columns are missing; null: none are. */
  get refusal(): string | null {
    return this.#refusal;
  }

  get leftovers(): LeftoverRows {
    return this.#leftovers;
  }

  get isBackfilling(): boolean {
    return this.#done.size < this.#added.size;
  }

  isDone(name: string): boolean {
    return this.#done.has(name);
  }

  /**
   * To be called after each claim. `index`: the log index of the database. Without the right to change tables, migrations whose tables are
   * missing are left out. Rejects if the database does not answer, or if a lock is in the way: then the claim must be repeated.
   */
  async prepare(index: LogIndex): Promise<void> {
    for (const names of [this.#added, this.#tables, this.#done]) names.clear();
    for (const { begin } of this.#all) begin?.();
    if (this.#all.length === 0) return;
    const { db, flavour } = this.#engine;
    const refusals = new Set<string>();
    const isAllowed = async (act: () => Promise<void>): Promise<boolean> => {
      try {
        await act();
        return true;
      } catch (error) {
        if (!(error instanceof StoreError && error.kind === 'refused')) throw error;
        refusals.add(error.message);
        return false;
      }
    };
    if (await isAllowed(() => createTables(db, flavour, { migration: addedTables.migration })))
      for (const migration of this.#all) {
        if (!(await isAllowed(() => this.#add(migration, index)))) continue;
        this.#added.add(migration.name);
        for (const table of Object.keys(migration.tables)) this.#tables.add(table);
      }
    const before = this.#refusal;
    this.#refusal = refusals.size === 0 ? null : [...refusals].join('; ');
    if (this.#refusal !== null && this.#refusal !== before)
      this.#log.warn({ reason: this.#refusal }, 'the tables of the database could not be migrated; trying again');
    if (this.#added.size === 0) return;
    await sql`update migration set place = 0, log_index = ${index} where log_index <> ${index} and ${this.#areKnown()}`.execute(
      db,
    );
    const rows = await db.selectFrom('migration').select(['name', 'place']).execute();
    for (const { name, place } of rows) if (place < 0 && this.#added.has(name)) this.#done.add(name);
    const hasOthers = rows.some(({ name }) => !this.#added.has(name));
    this.#leftovers = hasOthers ? await findLeftoverRows(db, flavour) : noLeftoverRows;
  }

  /** Statements for the transaction that takes the database from `after` to `index`. */
  follow(after: LogIndex, index: LogIndex): readonly Statement[] {
    if (this.#added.size === 0) return [];
    return [
      statementOf(
        this.#engine.db,
        sql`update migration set log_index = ${index} where log_index = ${after} and ${this.#areKnown()}`,
      ),
    ];
  }

  /** Backfills some rows. Only the owner can. False: nothing is left, or another node owns the database. A failed step can be repeated. */
  async step(guard: Guard): Promise<boolean> {
    if (this.#added.size === 0) return false;
    const { db } = this.#engine;
    const rows = await db.selectFrom('migration').selectAll().where('place', '>=', 0).execute();
    const positions = new Map(rows.map(({ name, place }) => [name, place]));
    const next = this.#all.find(({ name }) => positions.has(name) && this.#added.has(name));
    if (next === undefined) return false;
    try {
      return await this.#backfill(guard, next, positions.get(next.name) ?? 0);
    } catch (error) {
      next.begin?.();
      throw error;
    }
  }

  async #backfill(guard: Guard, { name, backfill }: Migration, after: number): Promise<boolean> {
    const { db, flavour } = this.#engine;
    const { rows, position } = await backfill(db, { after, flavour });
    const owned = asOwner(guard);
    const record = sql`update migration set place = ${position ?? -1} where name = ${name} and place = ${after}`;
    const last = [statementOf(db, record), ...owned.last];
    const changed = await writeAnySize(this.#engine, { first: owned.first, rows, last }, owned);
    if (changed !== null && position === null) {
      this.#done.add(name);
      this.#log.info({ migration: name }, 'the tables of the database were migrated');
    }
    return changed !== null;
  }

  /** Another version, or another schema, may have more of them. Their rows must not look as if this node had kept them up to date. */
  #areKnown(): RawBuilder<unknown> {
    return sql`name in (${sql.join([...this.#added])})`;
  }

  async #add({ name, tables }: Migration, index: LogIndex): Promise<void> {
    const { db, flavour } = this.#engine;
    await createTables(db, flavour, tables);
    const ignore = sql.raw(flavour === 'sqlite' ? 'insert or ignore into' : 'insert ignore into');
    // A database that holds nothing yet needs no backfill.
    const position = index === 0 ? -1 : 0;
    await sql`${ignore} migration (name, place, log_index) values (${name}, ${position}, ${index})`.execute(db);
  }
}
