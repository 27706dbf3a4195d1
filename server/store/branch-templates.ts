import { sql, type CompiledQuery, type Kysely, type RawBuilder, type AliasedSelectQueryBuilder } from 'kysely';
import * as is from '#consensus/collections/checks.ts';
import { assert } from '#server/graph/errors.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { StoreError } from '#server/graph/store-port.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { noProperties, withProperties } from '#server/graph/payload/large-properties.ts';
import type { Outcome, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { statementOf, type Engine, type SqlTarget, type SqlRow, type SqlValue, type Statement } from './engine.ts';
import type { Flavour, Tables } from './tables.ts';

/** The columns that every branch of a read statement has: the branch's number, four whole numbers and four texts. */
const branchColumns = ['tag', 'n1', 'n2', 'n3', 'n4', 't1', 't2', 't3', 't4'] as const;
type ValueColumn = Exclude<(typeof branchColumns)[number], 'tag'>;

/** Any select of the common columns. */
interface LimitedBranch {
  compile(): CompiledQuery;
  as(alias: 'branch'): AliasedSelectQueryBuilder<object, 'branch'>;
}

export type BranchTemplates = ReturnType<typeof compileBranches>;

/**
 * Compiles each branch once, with Kysely. A read then puts their texts together: compiling hundreds of branches for every read would take
 * longer than the database takes to execute them. The comments name the parameters in their order; the tag always comes first.
 */
export function compileBranches(db: Kysely<Tables>, flavour: Flavour) {
  return {
    ...compileKeys(db),
    ...compileLists(db, flavour),
    ...compileEntities(db, flavour),
    ...compileCounts(db, flavour),
  };
}

function compileKeys(db: Kysely<Tables>) {
  const mark = db.selectFrom('materialized').where('id', '=', sql<number>`1`);
  const entities = db.selectFrom('entity').where('id', 'in', [0]);
  const dates = { n2: 'created_at', n3: 'updated_at', n4: 'version' };
  const keys = db.selectFrom('entity_key').where('type', '=', '').where('unique_key', 'in', ['']);
  const mutations = db
    .selectFrom('applied_mutation')
    .where('idempotency_key', 'in', [''])
    .where('time', '>=', mark.select('expired_before'));
  const recorded = { n1: 'log_index', n2: 'log_term', n3: 'time', t2: 'outcome', t3: 'hash', t4: 'leader' };
  return {
    /** It has two rows with the same index while the next entry is partly written. */
    asOfIndex: whole(db.selectFrom('materialized').select(columns({ n1: 'log_index' }, sql`0`)), []),
    /** …ids */
    entities: whole(
      entities.select(columns({ n1: 'id', ...dates, t1: 'type', t2: 'properties', t3: 'deleting_key' })),
      [null, 0],
    ),
    /** type, …keys */
    keys: whole(keys.select(columns({ n1: 'id', t1: 'type', t2: asText('unique_key') })), [null, '', '']),
    /** …keys */
    mutations: whole(mutations.select(columns({ t1: asText('idempotency_key'), ...recorded })), [null, '']),
  };
}

function compileLists(db: Kysely<Tables>, flavour: Flavour) {
  const all = db
    .selectFrom('association')
    .select(columns({ n1: 'from_id', n2: 'to_id', n3: 'time', n4: 'version', t1: 'type', t2: 'properties' }));
  const ofType = all.where('type', '=', '');
  const edges = all.where('from_id', '=', 0).where('type', '=', '');
  const newest = edges.orderBy('time', 'desc').orderBy('to_id', 'desc').limit(1);
  const window = newest.where('time', '>=', 0).where('time', '<', 0);
  const ties = edges.where('time', '=', 0).where('to_id', '<', 0).orderBy('to_id', 'desc').limit(1);
  const oldest = newest.clearOrderBy().orderBy('time').orderBy('to_id');
  const risingWindow = window.clearOrderBy().orderBy('time').orderBy('to_id');
  const risingTies = edges.where('time', '=', 0).where('to_id', '>', 0).orderBy('to_id').limit(1);
  const descending = all.orderBy('from_id', 'desc').orderBy('type', 'desc').orderBy('to_id', 'desc').limit(1);
  const ofEarlierEntities = descending.where('from_id', '<', 0);
  const ofEarlierTypes = descending.where('from_id', '=', 0).where('type', '<', '');
  // To read a long list from its end, MySQL's planner would sort it, or scan other lists too.
  const byTime = forcingIndex(flavour, 'association', 'association_by_time');
  // Without it, the planner estimates each list in both indexes.
  const byKey = forcingIndex(flavour, 'association', 'primary');
  return {
    /** from, type, …to */
    edges: whole(edges.where('to_id', 'in', [0]), [null, 0, '', 0]),
    /** type, …from */
    wholeLists: byKey(whole(ofType.where('from_id', 'in', [0]), [null, '', 0])),
    /** It needs a condition: see `listsBranch`. */
    allEdges: byKey(whole(all, [null])),
    /** from (exclusive), length */
    listsOfEarlierEntities: byKey(checked(limited(db, flavour, ofEarlierEntities), [null, 0, 1])),
    /** from, type (exclusive), length */
    listsOfEarlierTypes: byKey(checked(limited(db, flavour, ofEarlierTypes), [null, 0, '', 1])),
    /** from, type, length */
    list: checked(limited(db, flavour, newest), [null, 0, '', 1]),
    /** from, type, since, until, length */
    window: checked(limited(db, flavour, window), [null, 0, '', 0, 0, 1]),
    /** from, type, time, to (exclusive), length */
    ties: checked(limited(db, flavour, ties), [null, 0, '', 0, 0, 1]),
    /** The same three, oldest first. */
    risingList: byTime(checked(limited(db, flavour, oldest), [null, 0, '', 1])),
    risingWindow: byTime(checked(limited(db, flavour, risingWindow), [null, 0, '', 0, 0, 1])),
    risingTies: checked(limited(db, flavour, risingTies), [null, 0, '', 0, 0, 1]),
  };
}

function compileEntities(db: Kysely<Tables>, flavour: Flavour) {
  const ids = db
    .selectFrom('entity')
    .where('type', '=', '')
    .select(columns({ n1: 'id' }));
  const older = ids.where('id', '<', 0).orderBy('id', 'desc').limit(1);
  const shuffled = ids.orderBy('shuffle').orderBy('id').limit(1);
  const deleting = db
    .selectFrom('entity_deleting')
    .select(columns({ n1: 'id' }))
    .orderBy('id')
    .limit(1);
  // MySQL's planner assumes that types are spread evenly over ids. To find the oldest users it would scan all statuses written since.
  const byType = forcingIndex(flavour, 'entity', 'entity_by_type');
  return {
    /** type, before, length */
    entitiesOfType: byType(checked(limited(db, flavour, older), [null, '', 0, 1])),
    /** type, at, length */
    shuffledFrom: checked(limited(db, flavour, shuffled.where('shuffle', '>=', 0)), [null, '', 0, 1]),
    /** type, at, length */
    shuffledBefore: checked(limited(db, flavour, shuffled.where('shuffle', '<', 0)), [null, '', 0, 1]),
    /** length */
    deleting: checked(limited(db, flavour, deleting), [null, 1]),
  };
}

/** Returns a function that makes a statement for MySQL read the table by this index. */
function forcingIndex(flavour: Flavour, table: keyof Tables, index: string): (text: string) => string {
  const from = `from \`${table}\``;
  return (text) => (flavour === 'sqlite' ? text : text.replace(from, `${from} force index (\`${index}\`)`));
}

/**
 * Changes the first select of a statement so that the planner does not count the rows for each value of a long `in` ("index dives"). For short
 * lists, that takes as long as reading them.
 */
export function withoutIndexDives(kind: Engine['kind'], select: string): string {
  const setting = 'eq_range_index_dive_limit = 8';
  if (kind === 'mariadb') return `set statement ${setting} for ${select}`;
  return kind === 'mysql' ? select.replace('select', `select /*+ SET_VAR(${setting}) */`) : select;
}

function compileCounts(db: Kysely<Tables>, flavour: Flavour) {
  const counts = db.selectFrom('association_count').where('type', '=', '');
  const most = counts
    .select(columns({ n1: 'from_id' }))
    .orderBy('count', 'desc')
    .orderBy('from_id', 'asc')
    .limit(1);
  const ofType = db.selectFrom('entity_type_count').where('type', '=', '');
  return {
    /** type, …from */
    counts: whole(counts.where('from_id', 'in', [0]).select(columns({ n1: 'from_id', n2: 'count', t1: 'type' })), [
      null,
      '',
      0,
    ]),
    /** type, length */
    mostConnected: checked(limited(db, flavour, most), [null, '', 1]),
    /** type */
    countOfType: whole(ofType.select(columns({ n1: 'count' })), [null, '']),
  };
}

/** Selects the common columns. The tag is a parameter unless it is given. */
export function columns(
  values: Partial<Record<ValueColumn, string | RawBuilder<unknown>>>,
  tag: RawBuilder<unknown> = sql`${null}`,
) {
  return branchColumns.map((column) => {
    const value = column === 'tag' ? tag : values[column];
    if (value === undefined) return sql`null`.as(column);
    return (typeof value === 'string' ? sql.ref(value) : value).as(column);
  });
}

/** Keys are binary in MySQL, which would return them as bytes. */
export function asText(column: string): RawBuilder<string> {
  return sql<string>`cast(${sql.ref(column)} as char)`;
}

/**
 * A branch with an order and a limit. SQLite needs a derived table for it. MySQL and MariaDB accept it in parentheses; there, a derived
 * table with JSON in it becomes a temporary table on disk, which is ten times as slow.
 */
function limited(db: Kysely<Tables>, flavour: Flavour, branch: LimitedBranch): CompiledQuery {
  if (flavour === 'sqlite') return db.selectFrom(branch.as('branch')).selectAll().compile();
  const compiled = branch.compile();
  return { ...compiled, sql: `(${compiled.sql})` };
}

/** The same for SQL that is made for one query. Its first parameter is the tag, which is added when the branches are joined. */
export function branchOf({ db, flavour }: SqlTarget, query: RawBuilder<unknown>): Statement {
  const { sql: text, parameters } = statementOf(db, query);
  const branch = flavour === 'sqlite' ? `select * from (${text}) as branch` : `(${text})`;
  return { sql: branch, parameters: parameters.slice(1) };
}

function whole(branch: { compile(): CompiledQuery }, parameters: readonly unknown[]): string {
  return checked(branch.compile(), parameters);
}

/** Checks that the parameters stand in the text in the order in which they will be given. */
function checked(compiled: CompiledQuery, parameters: readonly unknown[]): string {
  assert(
    JSON.stringify(compiled.parameters) === JSON.stringify(parameters),
    `${compiled.sql} takes ${JSON.stringify(compiled.parameters)}, not ${JSON.stringify(parameters)}`,
  );
  return compiled.sql;
}

/** Adds a branch to a read. Its SQL takes the tag before its parameters. `take` receives each of its rows, in order. */
export type AddBranch = (branch: Statement, take: (row: SqlRow) => void) => void;

/** The most values in one `in`. */
const valuesPerBranchMax = 500;

/**
 * Branches with `in (?)` for many values. For SQLite, the number of values is rounded up to a power of two by repeating the last one. So only a
 * few different texts occur, and the statements prepared for them are used again. MySQL gets no prepared statements.
 */
export function* inBranches(
  flavour: Flavour,
  { sql: template, parameters: before }: Statement,
  values: readonly (string | EntityId)[],
): Generator<Statement> {
  for (let at = 0; at < values.length; at += valuesPerBranchMax) {
    const some: SqlValue[] = values.slice(at, at + valuesPerBranchMax);
    if (flavour !== 'sqlite' && typeof some[0] === 'number') {
      yield { sql: template.replace('in (?)', `in (${some.join()})`), parameters: before };
      continue;
    }
    const length = flavour === 'sqlite' ? 2 ** Math.ceil(Math.log2(some.length)) : some.length;
    while (some.length < length) some.push(some.at(-1) ?? null);
    yield { sql: template.replace('in (?)', `in (?${', ?'.repeat(length - 1)})`), parameters: [...before, ...some] };
  }
}

/** One branch of a server for lists of several types. It has at most `rowsMax` rows, in any order. */
export function listsBranch(
  { allEdges }: BranchTemplates,
  ownersByType: ReadonlyMap<string, ReadonlyMap<EntityId, unknown>>,
  rowsMax: number,
): Statement {
  const ranges = [...ownersByType.values()].map((owners) => `type = ? and from_id in (${[...owners.keys()].join()})`);
  return { sql: `(${allEdges} where ${ranges.join(' or ')} limit ?)`, parameters: [...ownersByType.keys(), rowsMax] };
}

/** Positions of the columns n1… and t1… in a row. */
export const at = { n1: 1, n2: 2, n3: 3, n4: 4, t1: 5, t2: 6, t3: 7, t4: 8 } as const;

export function numberAt(row: SqlRow, column: number): number {
  const value = row[column];
  // MySQL may return a sum or a column of a union as text, even if it is a whole number.
  const number = typeof value === 'string' ? Number(value) : value;
  if (typeof number !== 'number' || !Number.isSafeInteger(number))
    throw corrupt(`a whole number, not ${String(value)}`);
  return number;
}

export function textAt(row: SqlRow, column: number): string {
  const value = row[column];
  if (typeof value !== 'string') throw corrupt(`a string, not ${String(value)}`);
  return value;
}

export function idAt(row: SqlRow, column: number): EntityId {
  return numberAt(row, column) as EntityId;
}

export function entityOf(row: SqlRow): Entity {
  return withPropertiesOf(row, {
    id: idAt(row, at.n1),
    type: textAt(row, at.t1),
    properties: noProperties,
    createdAt: numberAt(row, at.n2),
    updatedAt: numberAt(row, at.n3),
    version: numberAt(row, at.n4) as LogIndex,
    deletingKey: row[at.t3] === null ? null : textAt(row, at.t3),
  });
}

export function associationOf(row: SqlRow): Association {
  return withPropertiesOf(row, {
    from: idAt(row, at.n1),
    type: textAt(row, at.t1),
    to: idAt(row, at.n2),
    time: numberAt(row, at.n3),
    properties: noProperties,
    version: numberAt(row, at.n4) as LogIndex,
  });
}

export function mutationOf(row: SqlRow): RecordedMutation {
  return {
    key: textAt(row, at.t1),
    hash: textAt(row, at.t3),
    index: numberAt(row, at.n1) as LogIndex,
    term: numberAt(row, at.n2) as Term,
    leader: textAt(row, at.t4) as NodeId,
    time: numberAt(row, at.n3),
    outcome: jsonAt(row, at.t2) as Outcome,
  };
}

/** Databases keep the order of a derived table, though SQL does not promise it. So usually this only checks the order. */
export function newestFirst(edges: Association[]): Association[] {
  const before = (a: Association, b: Association) => b.time - a.time || b.to - a.to;
  const ordered = edges.every((edge, index) => {
    const previous = edges[index - 1];
    return previous === undefined || before(previous, edge) <= 0;
  });
  return ordered ? edges : edges.sort(before);
}

function withPropertiesOf<Made extends Entity | Association>(row: SqlRow, made: Made): Made {
  const json = textAt(row, at.t2);
  try {
    if (json.startsWith('{')) return withProperties(made, json);
  } catch {
    // The error is thrown below.
  }
  throw corrupt(`a JSON object, not ${json.slice(0, 80)}`);
}

/** Only this program writes these columns, and it always writes objects. Anything else is damage. */
function jsonAt(row: SqlRow, column: number): object {
  const json = textAt(row, column);
  const value = is.parsed(is.record, () => json);
  if (value !== null) return value;
  throw corrupt(`a JSON object, not ${json.slice(0, 80)}`);
}

function corrupt(wanted: string): StoreError {
  return new StoreError('corrupt', `the database contains invalid data: expected ${wanted}. Restore it from a backup`);
}
