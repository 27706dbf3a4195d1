import { DatabaseSync, type StatementSync } from 'node:sqlite';
import type { ForeignKey } from '../declared-types.ts';
import type { EntityKeys } from '../import-batches.ts';
import type { AssociationRecord, EntityRecord } from '../import-records.ts';

/** Records that are written in one commit. */
export interface Group {
  readonly entities: readonly EntityRecord[];
  readonly associations: readonly AssociationRecord[];
  /** The keys of the entities without which rules would show too much of it. */
  readonly needs: readonly string[];
}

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
  readonly #foreignKeys = new Map<string, ForeignKey>();
  readonly #keys: EntityKeys;
  #places = 0;

  constructor(keys: EntityKeys) {
    this.#keys = keys;
    this.#database.exec(`pragma journal_mode = off; ${tables} begin`);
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

  addAssociation(association: AssociationRecord, storedType: string): void {
    const { foreignKey, ...record } = association;
    const { from, to } = this.#keys.keysOfEnds(association);
    if (foreignKey) this.#foreignKeys.set(foreignKey.field, foreignKey);
    const sql = 'insert into edges values (?, ?, ?, ?, ?, null)';
    this.#prepared(sql).run(from, storedType, to, foreignKey?.field ?? null, JSON.stringify(record));
  }

  entityTypes(): readonly string[] {
    return this.#texts('select type as text from entities group by type order by min(rowid)');
  }

  /** In the order of the file. */
  *keysOf(type: string, { isOldestFirst } = { isOldestFirst: false }): Generator<string> {
    const order = isOldestFirst ? "record ->> 'createdAt' nulls last, rowid" : 'rowid';
    for (const { key } of this.#prepared(`select key from entities where type = ? order by ${order}`).iterate(type))
      yield String(key);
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

  foreignKeysOf(source: string): readonly string[] {
    return this.#texts('select target as text from edges where source = ? and field is not null', source);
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
      returning rowid as text`;
    const edges = keys.flatMap((key) => this.#texts(sql, place, key, key));
    this.#prepared('insert into groups values (?, ?, ?)').run(
      ...[keys, edges, needs].map((list) => JSON.stringify(list)),
    );
    return this.#group(keys, edges, needs);
  }

  *groups(): Generator<Group> {
    const listIn = (json: unknown) => JSON.parse(String(json)) as readonly string[];
    for (const { keys, edges, needs } of this.#prepared('select * from groups order by rowid').iterate())
      yield this.#group(listIn(keys), listIn(edges), listIn(needs));
  }

  /** The associations with an end that the file only names. */
  *unplaced(): Generator<AssociationRecord> {
    for (const row of this.#prepared('select field, record from edges where place is null order by rowid').iterate())
      yield this.#associationIn(row);
  }

  close(): void {
    this.#database.close();
  }

  #group(keys: readonly string[], edges: readonly string[], needs: readonly string[]): Group {
    const edge = this.#prepared('select field, record from edges where rowid = ?');
    const associations = edges.map((id) => this.#associationIn(edge.get(id) ?? {})).sort(byLine);
    return { entities: keys.flatMap((key) => this.#entities(key)).sort(byLine), associations, needs };
  }

  #entities(key: string): readonly EntityRecord[] {
    const records = this.#texts('select record as text from entities where key = ?', key);
    return records.map((json) => JSON.parse(json) as EntityRecord);
  }

  #associationIn({ field, record }: Readonly<Record<string, unknown>>): AssociationRecord {
    const foreignKey = typeof field === 'string' && this.#foreignKeys.get(field);
    return { ...(JSON.parse(String(record)) as AssociationRecord), ...(foreignKey && { foreignKey }) };
  }

  #texts(sql: string, ...values: readonly (string | number)[]): readonly string[] {
    const rows = this.#prepared(sql).all(...values);
    return rows.map(({ text }) => String(text));
  }

  #prepared(sql: string): StatementSync {
    const statement = this.#statements.get(sql) ?? this.#database.prepare(sql);
    this.#statements.set(sql, statement);
    return statement;
  }
}

function byLine(a: { readonly line: number }, b: { readonly line: number }): number {
  return a.line - b.line;
}
