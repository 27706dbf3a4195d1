import type { CacheKey, CacheValue, StoreResult } from '../cache-key.ts';
import type { Association } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import type { ListsPageQuery, PagedTable, TablePageQuery, TableRow } from '../query/table-page.ts';

const empty: TableRow = { id: 0 as EntityId, type: '', key: '', count: 0 };

/** The rows that a database has for these values and idempotency keys. */
export function rowsOfTable(
  table: PagedTable,
  values: readonly { readonly key: CacheKey; readonly value: CacheValue }[],
  mutations: Iterable<string>,
): readonly TableRow[] {
  if (table === 'mutations') return Array.from(mutations, (key) => ({ ...empty, key }));
  return values.flatMap(({ key, value }) => {
    if (table === 'entities' && value.kind === 'entity' && value.entity !== null)
      return { ...empty, id: value.entity.id, type: value.entity.type };
    if (table === 'counts' && key.kind === 'count' && value.kind === 'count' && value.count > 0)
      return { ...empty, id: key.from, type: key.type, count: value.count };
    if (table === 'keys' && key.kind === 'unique' && value.kind === 'unique' && value.id !== null)
      return { ...empty, id: value.id, type: key.type, key: key.key };
    return [];
  });
}

export function tablePage(rows: readonly TableRow[], { table, after, length }: TablePageQuery): StoreResult {
  const compare = (left: TableRow, right: TableRow): number =>
    (table === 'keys' ? 0 : left.id - right.id) || text(left.type, right.type) || text(left.key, right.key);
  const rest = rows.filter((row) => after === null || compare(row, after) < 0);
  return { kind: 'rows', rows: rest.sort((left, right) => compare(right, left)).slice(0, length) };
}

export function listsPage(all: Iterable<Association>, { after, length }: ListsPageQuery): StoreResult {
  type List = Pick<Association, 'from' | 'type'>;
  const compare = (left: List, right: List): number => left.from - right.from || text(left.type, right.type);
  const rest = [...all].filter((edge) => after === null || compare(edge, after) < 0);
  const edges = rest.sort((left, right) => compare(right, left) || right.to - left.to).slice(0, length);
  return { kind: 'page', edges, complete: edges.length < length };
}

/** The associations among these values. */
export function edgesIn(values: readonly { readonly value: CacheValue }[]): readonly Association[] {
  return values.flatMap(({ value }) => (value.kind === 'association' && value.association) || []);
}

function text(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}
