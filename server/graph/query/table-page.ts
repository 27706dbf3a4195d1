/** Reading a whole table, page by page. Nodes preload their caches by it. */
import { schemaEntityType, type AssociationType, type EntityId, type EntityType } from '../identifiers.ts';

/** Entities, the counts of lists that are not empty, unique keys, and idempotency keys. */
export const pagedTables = ['entities', 'counts', 'keys', 'mutations'] as const;
export type PagedTable = (typeof pagedTables)[number];

/**
 * The fields that a table does not have are 0 or empty.
 * - entities: `id`, `type`
 * - counts: `id` and `type` of the list, `count`
 * - keys: `type`, `key`, `id`
 * - mutations: `key`
 */
export interface TableRow {
  readonly id: EntityId;
  readonly type: string;
  readonly key: string;
  readonly count: number;
}

/** The rows after one, in descending order of the primary key. So entities and counts begin with the newest entities. */
export interface TablePageQuery {
  readonly kind: 'table-page';
  readonly table: PagedTable;
  readonly after: TableRow | null;
  readonly length: number;
}

/**
 * The associations of the lists after one, in descending order of `from`, `type` and `to`. The result is a `page`, whose last list may be cut. It is
 * `complete` if it has fewer than `length` edges.
 */
export interface ListsPageQuery {
  readonly kind: 'lists-page';
  readonly after: { readonly from: EntityId; readonly type: AssociationType } | null;
  readonly length: number;
}

/** Hidden entities hold pictures, which are large and seldom needed. So they are cached only when they are read, and evicted first. */
export function isPreloaded(type: EntityType): boolean {
  return !type.startsWith('__') || type === schemaEntityType;
}
