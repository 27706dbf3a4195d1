/** What the planner chooses for a list, and how the candidates of each source are read. */
import { isOneOf } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { growth } from '#server/graph/lists/page-fill.ts';
import type { Condition, Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { columnsFor, testOfAll, type ColumnRead, type SlotTest } from './column-read.ts';
import type { Cell } from './column-table.ts';
import { pageOfEdges } from './edge-pages.ts';
import type { IndexRead } from './index-read.ts';
import { cellReader, type ColumnName, type Holders } from './index-shapes.ts';
import { idOf } from './ordered-index.ts';
import type { Listed, RowsOfRange, SortedRanges } from './sorted-ranges.ts';
import type { Row } from './sorted-rows.ts';

/** Some candidates of a list. */
export type Source =
  /** A few entities, which are sorted one by one. */
  | { readonly kind: 'entries'; readonly entries: readonly Listed[] }
  /** The entities that meet `where`, of a list in its own order, from this page on. */
  | { readonly kind: 'edges'; readonly first: PageQuery; readonly where: Conditions }
  /** A range of an index. With a filter, it has only the entities that pass the tests of a table. */
  | { readonly kind: 'index'; readonly range: RowsOfRange; readonly filter?: Filter }
  /** The entities at some slots of a table. Only for an order are they read, so these should be few. */
  | { readonly kind: 'columns'; readonly columns: ColumnRead; readonly slots: Int32Array };

interface Filter {
  readonly columns: ColumnRead;
  readonly tests: readonly SlotTest[];
}

export interface Plan {
  readonly sources: readonly Source[];
  /** Several sources may have the same entity. */
  readonly mayOverlap: boolean;
  /** The conditions that the sources leave to be checked. */
  readonly where: Conditions;
  readonly holders: Holders;
  /** The list of the query. Conditions and orders may be about its edges. */
  readonly within: IndexedList | null;
  /** The order of the query, and where it begins. */
  readonly ranges: () => SortedRanges;
}

/** Passing over this many rows that a table excludes is one step. */
const skippedPerStep = 12;

/** In the order of the query, after its cursor. */
export function rowsOf(read: IndexRead, plan: Plan, source: Source): IteratorObject<Row> {
  switch (source.kind) {
    case 'entries':
      return (source.entries.length === 0 ? [] : plan.ranges().sorted(source.entries)).values();
    case 'edges':
      // It is the only source of its plan, so its rows need no key.
      return edgesFrom(read, source.first)
        .filter((edge) => hasType(read, plan, edge.to) && read.meets(edge.to, source.where, edge) !== false)
        .map(({ to }) => ({ key: '', id: to }));
    case 'index':
      return source.range.rows(source.filter && keeping(read, source.filter));
    case 'columns': {
      const ranges = plan.ranges();
      const within = ranges.shape.needsEdge ? plan.within : null;
      const entries = source.columns.idsAt(source.slots).map((id) => ({ id, edge: edgeIn(read, within, id) }));
      return ranges.sorted(entries).values();
    }
  }
}

/** In any order. */
export function idsOf(read: IndexRead, plan: Plan, source: Source): Iterable<EntityId> {
  if (source.kind === 'entries') return source.entries.map(({ id }) => id);
  return source.kind === 'columns' ? source.columns.idsAt(source.slots) : rowsOf(read, plan, source).map(idOf);
}

export function countOf(read: IndexRead, plan: Plan, source: Source): number {
  if (source.kind === 'entries') return source.entries.length;
  if (source.kind === 'columns') return source.slots.length;
  return source.kind === 'index' && !source.filter ? source.range.count() : rowsOf(read, plan, source).toArray().length;
}

/** Reads one column of the candidates. */
export function cellsOf(read: IndexRead, plan: Plan, source: Source, name: ColumnName): (id: EntityId) => Cell {
  if (source.kind === 'columns') {
    const [column, { table }] = [source.columns.column(name), source.columns];
    return (id) => column.cellAt(table.slotOf(id) ?? 0);
  }
  const cellOf = cellReader(plan.holders, name);
  const within = 'property' in name && name.isOfAssociation ? plan.within : null;
  return (id) => {
    const entity = read.entity(id);
    return (entity && cellOf(entity, edgeIn(read, within, id), read)) ?? '';
  };
}

/** Decides a condition for the candidates. A table must have the columns that the condition may use. */
export function testOf(read: IndexRead, plan: Plan, source: Source, condition: Condition): (id: EntityId) => boolean {
  const where = [condition];
  if (source.kind !== 'columns' || columnsFor(plan.holders, condition) === null)
    return (id) => read.meets(id, where) !== false;
  const [test, { table }] = [source.columns.testOf(condition), source.columns];
  return (id) => test(table.slotOf(id) ?? 0);
}

export function hasType(read: IndexRead, { holders, within }: Pick<Plan, 'holders' | 'within'>, id: EntityId): boolean {
  return within?.isIntact === true || isOneOf(holders.type, read.entity(id)?.type ?? '');
}

/** The edge by which an entity is in a list. */
export function edgeIn(read: IndexRead, within: IndexedList | null, id: EntityId): Association | null {
  return (within && read.association(within.from, within.association, id)) ?? null;
}

/** It reads only the pages that are taken, each longer than the last. The steps of `read` bound it. */
function* edgesFrom(read: IndexRead, first: PageQuery): Generator<Association, void> {
  for (let { after, length } = first; ; length *= growth) {
    const page = pageOfEdges(read, { ...first, after, length: Math.min(length, read.limits.edges) });
    yield* page?.edges ?? [];
    if (page?.complete !== false || !read.charge(1)) return;
    after = page.edges.at(-1) ?? after;
  }
}

function keeping(read: IndexRead, { columns: { table }, tests }: Filter): (id: number) => boolean | undefined {
  const passes = testOfAll(tests);
  return (id) => {
    if (!read.charge(1 / skippedPerStep)) return undefined;
    const slot = table.slotOf(idOf({ id }));
    return slot !== undefined && passes(slot);
  };
}
