import { sql, type Kysely, type RawBuilder } from 'kysely';
import type { Entity, Association } from '#server/graph/entity.ts';
import { propertiesJson } from '#server/graph/payload/large-properties.ts';
import { assert } from '#server/graph/errors.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type { EntityId, LogIndex, Term, TimeMs } from '#server/graph/identifiers.ts';
import { countedWordWrites, leftoverWordRemovals } from './counted-words.ts';
import { statementOf, type Statement, type RowWrite, type SqlValue } from './engine.ts';
import { updatesOf, type EntityUpdate, type FormerEntities } from './entity-updates.ts';
import { rowsInSlices } from './rows-in-slices.ts';
import type { ChangedValues, EntityIndexes, EntitySearch } from './schema-indexes.ts';
import { shuffleOf, allTables, type Flavour, type Table, type Tables } from './tables.ts';
import type { RowChanges } from './row-changes.ts';

type TableName = keyof Tables;
type Row = Readonly<Record<string, SqlValue | undefined>>;
/** A statement for one row, without its values. `columns`: those whose values it takes, in order. */
type Template = Omit<RowWrite, 'values'> & { readonly columns: readonly string[] };

const upsertRowsMax = 1_000;
/** Most deletes select their rows by conditions joined with `or`. MySQL's planner handles only short chains of them well. */
const deleteRowsMax = 200;
/** The columns by which rows are removed, where that is not the primary key. */
const removedBy: Partial<Record<TableName, readonly string[]>> = {
  entity_word: ['id'],
  entity_value: ['id'],
  association_value: ['from_id', 'type', 'id'],
};

/**
 * Converts row changes to statements. Kysely compiles the statements for one row of each table, once. Their texts are then repeated for many
 * rows, because compiling thousands of values on every commit would cost several times what the database takes to write them.
 */
export class RowWrites {
  readonly #db: Kysely<Tables>;
  readonly #flavour: Flavour;
  readonly #indexes: EntityIndexes;
  readonly #search: EntitySearch;
  readonly #upserts: ReadonlyMap<string, Template>;
  readonly #removals: ReadonlyMap<string, Template>;

  constructor(db: Kysely<Tables>, flavour: Flavour, indexes: EntityIndexes, search: EntitySearch) {
    this.#db = db;
    this.#flavour = flavour;
    this.#indexes = indexes;
    this.#search = search;
    const all = Object.entries<Table>(allTables);
    this.#upserts = new Map(all.map(([name, table]) => [name, upsertInto(db, flavour, { name, table })]));
    this.#removals = new Map(
      all.map(([name, table]) => [name, removalFrom(db, name, removedBy[name as TableName] ?? table.primaryKey)]),
    );
  }

  /** In the order in which they must run. */
  async of(changes: RowChanges, formerOf: FormerEntities): Promise<readonly RowWrite[]> {
    const updates = await updatesOf(changes, formerOf);
    return [
      ...this.#ofGraph(changes),
      ...(await this.#ofEntityValues(changes, updates)),
      ...(await this.#ofAssociationValues(changes)),
      ...(await this.#ofWords(changes, updates)),
    ];
  }

  #ofGraph(changes: RowChanges): readonly RowWrite[] {
    const removed = changes.entitiesRemoved.map((id) => ({ id }));
    const entities = changes.entitiesPut.map(({ entity }) => entity);
    return [
      ...filled(this.#removals, {
        entity: removed,
        entity_deleting: removed,
        entity_key: changes.keysRemoved.map(({ type, key }) => ({ type, unique_key: key })),
        association: changes.associationsRemoved.map(({ from, type, to }) => ({ from_id: from, type, to_id: to })),
        association_count: changes.countsRemoved.map(({ from, type }) => ({ from_id: from, type })),
      }),
      ...filled(this.#upserts, {
        entity: entities.map(entityRow),
        entity_deleting: entities.filter(({ deletingKey }) => deletingKey !== null),
        entity_key: changes.keysPut.map(({ type, key, id }) => ({ type, unique_key: key, id })),
        association: changes.associationsPut.map(associationRow),
        association_count: changes.countsPut.map(({ from, type, count }) => ({ from_id: from, type, count })),
        entity_type_count: [...changes.typeCounts].map(([type, count]) => ({ type, count })),
        applied_mutation: changes.mutationsPut.map(mutationRow),
      } satisfies { [Name in TableName]?: readonly Tables[Name][] }),
    ];
  }

  async #ofEntityValues(changes: RowChanges, updates: readonly EntityUpdate[]): Promise<readonly RowWrite[]> {
    const indexes = this.#indexes;
    if (!indexes.areWritten) return [];
    const { whole = [], partial = [] } = Object.groupBy(updates, ({ names }) => (names === null ? 'whole' : 'partial'));
    const rewritten = whole.map(({ entity }) => entity);
    const changed = [
      ...(await rowsInSlices(partial, (update) => indexes.changedValuesOf(update))),
      // A vote changes the score of a post, and leaves its other values as they are.
      ...entitiesWith('computed', changes).flatMap((entity) => indexes.computedValuesOf(entity)),
    ];
    const rows = await rowsInSlices([...rewritten, ...entitiesWith('created', changes)], (entity) =>
      indexes.rowsOf(entity),
    );
    return [
      ...filled(this.#removals, { entity_value: [...changes.entitiesRemoved.map((id) => ({ id })), ...rewritten] }),
      ...this.#removalsOf(changed),
      ...(indexes.leftovers.ofEntities ? this.#leftoverRemovalsOf(partial) : []),
      ...filled(this.#upserts, { entity_value: [...changed.flatMap((each) => each.rows), ...rows] }),
    ];
  }

  /**
   * Removes rows by their index and not by their value, so that an outdated one goes too. Indexes in which the same
   * entities have changed share a statement: these rows lie side by side, so that takes half the time.
   */
  #removalsOf(changed: readonly ChangedValues[]): readonly RowWrite[] {
    const indexes = [...Map.groupBy(changed, ({ key }) => key)].map(([key, some]) => ({
      key,
      ids: some.map(({ id }) => id),
    }));
    return [...Map.groupBy(indexes, ({ ids }) => ids.join()).values()].map((alike) => {
      const keys = sql.join(alike.map(({ key }) => sql.lit(key)));
      return this.#valueRemoval(sql`property in (${keys})`, alike[0]?.ids ?? []);
    });
  }

  /** Removes the values of these entities from the indexes that are no longer written (`leftover-rows.ts`). */
  #leftoverRemovalsOf(updates: readonly EntityUpdate[]): readonly RowWrite[] {
    return [...Map.groupBy(updates, ({ entity }) => entity.type)].map(([type, some]) => {
      // A type may have no index, and a list must not be empty.
      const kept = sql.join(['', ...this.#indexes.keysOf(type)].map((key) => sql.lit(key)));
      const ids = some.map(({ entity }) => entity.id);
      // With the plain column, a planner would make a range of each gap between the keys.
      return this.#valueRemoval(sql`concat(property, '') not in (${kept})`, ids);
    });
  }

  #valueRemoval(only: RawBuilder<unknown>, ids: readonly EntityId[]): RowWrite {
    return { ...removalFrom(this.#db, 'entity_value', ['id'], only), values: ids };
  }

  async #ofAssociationValues(changes: RowChanges): Promise<readonly RowWrite[]> {
    const indexes = this.#indexes;
    const { associationsPut, associationsRemoved, associationsChanged } = changes;
    const edges = [...associationsRemoved, ...associationsPut].filter(({ type }) => indexes.hasAssociation(type));
    const leftoverEdges = indexes.leftovers.ofAssociations
      ? [...associationsRemoved, ...associationsChanged].filter(({ type }) => !indexes.hasAssociation(type))
      : [];
    const removed = [...edges, ...leftoverEdges].map(({ from, type, to }) => ({ from_id: from, type, id: to }));
    const rows = await rowsInSlices(associationsPut, (association) => indexes.rowsOfAssociation(association));
    return [
      ...filled(this.#removals, { association_value: removed }),
      ...filled(this.#upserts, { association_value: rows }),
    ];
  }

  async #ofWords(changes: RowChanges, updates: readonly EntityUpdate[]): Promise<readonly RowWrite[]> {
    const search = this.#search;
    const reworded = updates.flatMap((update) => (search.keepsWords(update) ? [] : update.entity));
    const rows = await rowsInSlices([...reworded, ...entitiesWith('created', changes)], (entity) =>
      search.rowsOf(entity),
    );
    const writes = [
      ...filled(this.#removals, { entity_word: [...changes.entitiesRemoved.map((id) => ({ id })), ...reworded] }),
      ...filled(this.#upserts, { entity_word: rows }),
      ...this.#indexes.leftovers.countedTypes.flatMap((type) =>
        search.isRanked(type) ? [] : leftoverWordRemovals(type, changes),
      ),
    ];
    for (const searched of search.counted)
      writes.push(...(await countedWordWrites(this.#flavour, searched, changes, reworded)));
    return writes;
  }
}

function entitiesWith(wanted: 'created' | 'computed', { entitiesPut }: RowChanges): readonly Entity[] {
  return entitiesPut.filter(({ change }) => change === wanted).map(({ entity }) => entity);
}

/** The statements for these rows, in the order of the tables. */
function filled(
  templates: ReadonlyMap<string, Template>,
  rowsOf: { readonly [Name in TableName]?: readonly Partial<Tables[Name]>[] },
): readonly RowWrite[] {
  return Object.entries<readonly Row[]>(rowsOf).flatMap(([name, rows]) => {
    const template = templates.get(name);
    assert(template !== undefined, 'every table has its statements');
    return withRows(template, rows);
  });
}

function withRows(template: Template, rows: readonly Row[]): readonly RowWrite[] {
  const values: SqlValue[] = [];
  for (const row of rows) for (const column of template.columns) values.push(row[column] ?? null);
  return rows.length === 0 ? [] : [{ ...template, values }];
}

interface NamedTable {
  readonly name: string;
  readonly table: Table;
}

/** An existing row gets the values of the new one. A number of entities is a change, which is added to the number that is there. */
function upsertInto(db: Kysely<Tables>, flavour: Flavour, { name, table }: NamedTable): Template {
  const columns = Object.keys(table.columns);
  const others = columns.filter((column) => !table.primaryKey.includes(column));
  const kind = name === 'entity_type_count' ? 'sum' : undefined;
  // A row that consists of its key stays as it is.
  const assignments = (others.length === 0 ? columns.slice(-1) : others).map((column) => {
    const offered = flavour === 'sqlite' ? sql.ref(`excluded.${column}`) : sql`values(${sql.ref(column)})`;
    const before = kind === 'sum' ? sql`${sql.ref(`${name}.${column}`)} + ` : sql``;
    return sql`${sql.ref(column)} = ${before}${offered}`;
  });
  const keys = sql.join(table.primaryKey.map((key) => sql.ref(key)));
  const conflict = flavour === 'sqlite' ? sql`on conflict (${keys}) do update set` : sql`on duplicate key update`;
  const names = sql.join(columns.map((column) => sql.ref(column)));
  const row = `(${columns.map(() => '?').join(', ')})`;
  const insert = sql`insert into ${sql.table(name)} (${names}) values ${sql.raw(row)} ${conflict} ${sql.join(assignments)}`;
  return cut(insert.compile(db).sql, { kind, columns, row, joiner: ', ', rowsMax: upsertRowsMax });
}

/** `only`: a further condition, without parameters. */
function removalFrom(db: Kysely<Tables>, name: string, columns: readonly string[], only = sql`1 = 1`): Template {
  const conditions = columns.map((column) => sql`${sql.ref(column)} = ?`);
  const [first = '', ...others] = columns;
  // MySQL checks each row against the whole chain of `or`, but finds it in the list of `in` by a binary search.
  const { start, row, joiner } =
    others.length === 0
      ? { start: sql`${sql.ref(first)} in`, row: '?', joiner: ', ' }
      : { start: sql``, row: sql`(${sql.join(conditions, sql` and `)})`.compile(db).sql, joiner: ' or ' };
  const removal = sql`delete from ${sql.table(name)} where ${only} and ${start} (${sql.raw(row)})`;
  return cut(removal.compile(db).sql, { kind: 'removal', columns, row, joiner, rowsMax: deleteRowsMax });
}

function cut(text: string, form: Pick<Template, 'kind' | 'columns' | 'row' | 'joiner' | 'rowsMax'>): Template {
  const [head, tail, ...more] = text.split(form.row);
  assert(head !== undefined && tail !== undefined && more.length === 0, `one row stands in ${text}`);
  return { ...form, head, tail, width: form.columns.length };
}

function entityRow(entity: Entity): Tables['entity'] {
  const { id, type, createdAt, updatedAt, version, deletingKey } = entity;
  const dates = { created_at: createdAt, updated_at: updatedAt, version };
  return { id, type, properties: propertiesJson(entity), ...dates, deleting_key: deletingKey, shuffle: shuffleOf(id) };
}

function associationRow(association: Association): Tables['association'] {
  const { from, type, to, time, version } = association;
  return { from_id: from, type, to_id: to, time, properties: propertiesJson(association), version };
}

function mutationRow({ key, hash, index, term, leader, time, outcome }: RecordedMutation): Tables['applied_mutation'] {
  const entry = { log_index: index, log_term: term };
  return { idempotency_key: key, hash, ...entry, leader, time, outcome: JSON.stringify(outcome) };
}

type MarkWrite = { readonly cluster: string; readonly epoch: Term; readonly after: LogIndex };

/**
 * Makes the first statement of every write. If it does not match exactly one row, the writer is fenced, and has taken no lock. Its text is
 * compiled once: compiling it for each transaction took longer than all of its rows.
 */
export function compareAndSetOf(db: Kysely<Tables>): (write: MarkWrite, changes: RowChanges) => Statement {
  const column = (name: keyof Tables['materialized']) => sql.ref(name);
  const value = sql.raw('?');
  const { sql: text } = sql`update ${sql.table('materialized')}
    set ${column('log_index')} = ${value}, ${column('log_term')} = ${value}, ${column('expired_before')} =
      case when ${column('expired_before')} < ${value} then ${value} else ${column('expired_before')} end
    where ${column('id')} = 1 and ${column('cluster')} = ${value} and ${column('epoch')} = ${value}
      and ${column('log_index')} = ${value}`.compile(db);
  return ({ cluster, epoch, after }, { index, term, expiredBefore }) => {
    const before = expiredBefore ?? 0;
    return { sql: text, parameters: [index, term, before, before, cluster, epoch, after] };
  };
}

/** Deletes rows of forgotten mutations. Their number is bounded, so that a transaction does not grow with all that expired in a day. */
export function deleteExpired(db: Kysely<Tables>, flavour: Flavour, before: TimeMs, rowsMax: number): Statement {
  const expired = db.selectFrom('applied_mutation').select('idempotency_key').where('time', '<', before).limit(rowsMax);
  const query =
    flavour === 'sqlite'
      ? db.deleteFrom('applied_mutation').where('idempotency_key', 'in', expired)
      : db.deleteFrom('applied_mutation').where('time', '<', before).orderBy('time').limit(rowsMax);
  return statementOf(db, query);
}
