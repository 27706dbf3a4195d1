import { DatabaseSync, type StatementSync } from 'node:sqlite';
import type { EntityWriter } from '../entity-writers.ts';
import type { Group } from '../import-batches.ts';
import type { AssociationRecord, EntityRecord } from '../import-records.ts';

/** So many entries of lists are written together with an entity, for its trigger. The others follow it, each as a group of its own. */
export const entriesPerGroup = 10;

/** `field`: that of a foreign key. `place`: the number of the group. */
const tables = `
  create table entities (key text unique, type text, record text);
  create index entities_by_type on entities (type);
  create table places (key text primary key, place integer) without rowid;
  create table edges (source text, type text, target text, field text, record text, place integer);
  create index edges_by_source on edges (source, type);
  create index edges_by_target on edges (target, type);
  create table groups (keys text, edges text, needs text);`;

/** Entities and associations of a file, and the groups into which they are placed. All is in a temporary file, which the system removes. */
export class StagedGraph {
  readonly #database = new DatabaseSync('');
  readonly #statements = new Map<string, StatementSync>();
  readonly #keys: EntityWriter;
  #places = 0;

  constructor(keys: EntityWriter) {
    this.#keys = keys;
    this.#database.exec(`${tables} begin`);
  }

  /** A later record of the same entity replaces the values that it has. */
  addEntity(record: EntityRecord): void {
    const key = this.#keys.keyOf(record);
    const [earlier] = this.#entities(key);
    const merged = earlier
      ? { ...earlier, ...record, properties: { ...earlier.properties, ...record.properties } }
      : record;
    const sql = 'insert into entities values (?, ?, ?) on conflict do update set record = excluded.record';
    this.#prepared(sql).run(key, record.type, JSON.stringify(merged));
  }

  addAssociation(record: AssociationRecord, storedType: string): void {
    const { from, to } = this.#keys.keysOfEnds(record);
    const sql = 'insert into edges values (?, ?, ?, ?, ?, null)';
    this.#prepared(sql).run(from, storedType, to, record.foreignKey?.field ?? null, JSON.stringify(record));
  }

  entityTypes(): readonly string[] {
    return this.#texts('select type as text from entities group by type order by min(rowid)');
  }

  /** In the order of the file. `type` null: all types. */
  *keysOf(type: string | null, { isOldestFirst } = { isOldestFirst: false }): Generator<string> {
    const order = isOldestFirst ? "record ->> 'createdAt' nulls last, rowid" : 'rowid';
    const sql = `select key from entities where ${type === null ? '? is null' : 'type = ?'} order by ${order}`;
    for (const { key } of this.#prepared(sql).iterate(type)) yield String(key);
  }

  /** The type of an entity that waits for its place. Undefined if the file lacks the entity, or it is placed. */
  typeOfWaiting(key: string): string | undefined {
    const sql = 'select type as text from entities left join places using (key) where key = ? and place is null';
    return this.#texts(sql, key)[0];
  }

  targets(source: string, type: string): readonly string[] {
    return this.#texts('select target as text from edges where source = ? and type = ?', source, type);
  }

  sources(target: string, type: string): readonly string[] {
    return this.#texts('select source as text from edges where target = ? and type = ?', target, type);
  }

  /** The ends of its foreign keys, and what else its record waits for. */
  awaitedBy(key: string): readonly string[] {
    const sql = `select target as text from edges where source = ? and field is not null
      union all select value from entities, json_each(record, '$.waitsFor') where entities.key = ?`;
    return this.#texts(sql, key, key);
  }

  /** Whether an association joins two entities of the file. */
  hasInnerEdges(): boolean {
    return this.#texts('select key as text from edges join entities on key = target limit 1').length > 0;
  }

  /** Makes the next group. It gets the associations that have waited only for these entities. */
  place(keys: readonly string[], needs: readonly string[]): Group {
    const place = ++this.#places;
    for (const key of keys) this.#prepared('insert into places values (?, ?)').run(key, place);
    const sql = `update edges set place = ? where (source = ? or target = ?) and place is null
      and exists (select 1 from places where key = source)
      and (exists (select 1 from places where key = target)
        or field is not null and not exists (select 1 from entities where key = target))
      returning rowid, record ->> 'isEntry' as isEntry`;
    const rows = keys.flatMap((key) => this.#prepared(sql).all(place, key, key));
    const entries = rows.flatMap(({ rowid, isEntry }) => (isEntry ? Number(rowid) : []));
    const later = new Set(entries.sort((one, other) => one - other).slice(entriesPerGroup));
    const edges = rows.map(({ rowid }) => Number(rowid)).filter((edge) => !later.has(edge));
    for (const group of [[keys, edges, needs], ...[...later].map((edge) => [[], [edge], []])])
      this.#prepared('insert into groups values (?, ?, ?)').run(...group.map((list) => JSON.stringify(list)));
    return this.#group(keys, edges, needs);
  }

  *groups(): Generator<Group> {
    for (const { keys, edges, needs } of this.#prepared('select * from groups order by rowid').iterate())
      yield this.#group(JSON.parse(String(keys)), JSON.parse(String(edges)), JSON.parse(String(needs)));
  }

  /** The associations with an end that the file only names. */
  *unplaced(): Generator<AssociationRecord> {
    for (const { record } of this.#prepared('select record from edges where place is null order by rowid').iterate())
      yield JSON.parse(String(record)) as AssociationRecord;
  }

  [Symbol.dispose](): void {
    this.#database.close();
  }

  #group(keys: readonly string[], edges: readonly number[], needs: readonly string[]): Group {
    const records = edges.flatMap((id) => this.#texts('select record as text from edges where rowid = ?', id));
    const associations = records.map((json) => JSON.parse(json) as AssociationRecord).sort(byLine);
    return { entities: keys.flatMap((key) => this.#entities(key)).sort(byLine), associations, needs };
  }

  #entities(key: string): readonly EntityRecord[] {
    const records = this.#texts('select record as text from entities where key = ?', key);
    return records.map((json) => JSON.parse(json) as EntityRecord);
  }

  #texts(sql: string, ...values: readonly (string | number)[]): readonly string[] {
    const rows = this.#prepared(sql).all(...values);
    return rows.map(({ text }) => String(text));
  }

  #prepared(sql: string): StatementSync {
    return this.#statements.getOrInsertComputed(sql, () => this.#database.prepare(sql));
  }
}

function byLine(a: { readonly line: number }, b: { readonly line: number }): number {
  return a.line - b.line;
}
