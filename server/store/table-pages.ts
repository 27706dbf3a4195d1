import { sql } from 'kysely';
import type { StoreResult } from '#server/graph/cache-key.ts';
import type { Association } from '#server/graph/entity.ts';
import type { ListsPageQuery, PagedTable, TablePageQuery, TableRow } from '#server/graph/query/table-page.ts';
import { associationOf, asText, at, branchOf, columns, idAt, numberAt, textAt } from './branch-templates.ts';
import type { AddBranch, BranchTemplates } from './branch-templates.ts';
import type { SqlTarget, Statement } from './engine.ts';
import type { Tables } from './tables.ts';

interface Paged {
  readonly name: keyof Tables;
  /** The columns of the primary key, each with the field of a row that has its value. */
  readonly primaryKey: readonly (readonly [column: string, field: keyof TableRow])[];
  readonly selected: Parameters<typeof columns>[0];
}

const empty = { n1: sql`0`, n2: sql`0`, t1: sql`''`, t2: sql`''` };

const paged: Readonly<Record<PagedTable, Paged>> = {
  entities: { name: 'entity', primaryKey: [['id', 'id']], selected: { n1: 'id', t1: 'type' } },
  counts: {
    name: 'association_count',
    primaryKey: [
      ['from_id', 'id'],
      ['type', 'type'],
    ],
    selected: { n1: 'from_id', n2: 'count', t1: 'type' },
  },
  keys: {
    name: 'entity_key',
    primaryKey: [
      ['type', 'type'],
      ['unique_key', 'key'],
    ],
    selected: { n1: 'id', t1: 'type', t2: asText('unique_key') },
  },
  mutations: {
    name: 'applied_mutation',
    primaryKey: [['idempotency_key', 'key']],
    selected: { t2: asText('idempotency_key') },
  },
};

/**
 * Adds the branches for a page of a table, and returns a function that gives the result once all rows have been taken. After a cursor, there
 * is a branch for each column of the primary key, so that each is one range of it in every database.
 */
export function wantTablePage(target: SqlTarget, query: TablePageQuery, add: AddBranch): () => StoreResult {
  const { after, length, table } = query;
  const { name, primaryKey, selected } = paged[table];
  const ranges =
    after === null ? [sql`1 = 1`] : primaryKey.map((_, nth) => before(primaryKey.slice(0, nth + 1), after));
  const select = sql.join(columns({ ...empty, ...selected }));
  const order = sql.join(primaryKey.map(([column]) => sql`${sql.ref(column)} desc`));
  const found = ranges.toReversed().map((range) => {
    const rows: TableRow[] = [];
    const page = sql`select ${select} from ${sql.table(name)} where ${range} order by ${order} limit ${length}`;
    add(branchOf(target, page), (row) =>
      rows.push({
        id: idAt(row, at.n1),
        count: numberAt(row, at.n2),
        type: textAt(row, at.t1),
        key: textAt(row, at.t2),
      }),
    );
    return rows;
  });
  return () => ({ kind: 'rows', rows: found.flat().slice(0, length) });
}

/** The same for a page of all lists. */
export function wantListsPage(templates: BranchTemplates, query: ListsPageQuery, add: AddBranch): () => StoreResult {
  const { after, length } = query;
  const read = (branch: Statement): readonly Association[] => {
    const edges: Association[] = [];
    add(branch, (row) => edges.push(associationOf(row)));
    return edges;
  };
  const from = after?.from ?? Number.MAX_SAFE_INTEGER;
  const own = after ? read({ sql: templates.listsOfEarlierTypes, parameters: [from, after.type, length] }) : [];
  const others = read({ sql: templates.listsOfEarlierEntities, parameters: [from, length] });
  return () => {
    const edges = own.concat(others).slice(0, length);
    return { kind: 'page', edges, complete: edges.length < length };
  };
}

/** The rows that are less than this one in the last of these columns, and equal to it in the others. */
function before(key: Paged['primaryKey'], row: TableRow) {
  const conditions = key.map(
    ([column, field], nth) => sql`${sql.ref(column)} ${sql.raw(nth < key.length - 1 ? '=' : '<')} ${row[field]}`,
  );
  return sql.join(conditions, sql` and `);
}
