/** The sources from which the planner takes the candidates of a list. */
import { isOneOf } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Condition, Conditions, IndexedList } from '#server/graph/query/indexed-query.ts';
import type { PageQuery } from '#server/graph/query/page-of-list.ts';
import { columnsFor, testOfAll, type ColumnRead, type SlotTest } from './column-read.ts';
import type { Cell } from './column-table.ts';
import { pageOfEdges } from './edge-pages.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { cellReader, type ColumnName, type Holders } from './index-shapes.ts';
import { idOf } from './ordered-index.ts';
import type { Listed, RowsOfRange, SortedRanges } from './sorted-ranges.ts';
import type { Row } from './sorted-rows.ts';

/** Some candidates of a list. */
export interface Source {
  /** In the order of the query, after its cursor. */
  rows(): IteratorObject<Row>;
  /** In any order. */
  ids(): Iterable<EntityId>;
  count(): number;
  /** Reads one column of its candidates. */
  readonly cellsOf: (column: ColumnName) => (id: EntityId) => Cell;
  /** Decides a condition for its candidates. A table must have the columns that the condition may use. */
  readonly testOf: (condition: Condition) => (id: EntityId) => boolean;
}

/** What the sources of one list share. */
export interface SourceContext {
  readonly read: IndexRead;
  readonly holders: Holders;
  /** The list of the query. Conditions and orders may be about its edges. */
  readonly within: IndexedList | null;
  readonly ranges: () => SortedRanges;
}

/** Passing over this many rows that a table excludes is one step. */
const skippedPerStep = 12;
/** If the head of a list has too few matches, this many times as much is read. */
const growth = 4;

/** A few entities, each of which is read. `edge`: by which it is in the list of the query. It yields those that meet `where`. */
export function entriesSource(context: SourceContext, entries: readonly Listed[], where: Conditions): Source {
  const { read } = context;
  const met = where.length === 0 ? entries : entries.filter(({ id, edge }) => read.meets(id, where, edge) !== false);
  let typed: readonly EntityId[] | undefined;
  const ids = () => (typed ??= met.map(({ id }) => id).filter((id) => hasType(context, id)));
  return {
    rows: () => (met.length === 0 ? [] : context.ranges().sorted(met)).values(),
    ids,
    count: () => ids().length,
    cellsOf: cellsOfEntities(context),
    testOf: testOfEntities(context),
  };
}

/** A list in its own order, from this page on. It yields the entities that meet `where`. */
export function edgesSource(context: SourceContext, first: PageQuery, where: Conditions): Source {
  const rows = () => rowsOfEdges(context, first, where);
  return sourceOfRows(context, { rows, count: () => rows().toArray().length });
}

/** It is the only source of its query, so its rows need no key. It gives up after `limits.edges`. */
function* rowsOfEdges(context: SourceContext, first: PageQuery, where: Conditions): Generator<Row, void> {
  const { read } = context;
  let { after, length } = first;
  for (let left = read.limits.edges; left > 0; left -= length, length *= growth) {
    const page = pageOfEdges(read, { ...first, after, length: Math.min(length, left) });
    for (const edge of page?.edges ?? []) {
      if (hasType(context, edge.to) && read.meets(edge.to, where, edge) !== false) yield { key: '', id: edge.to };
      after = edge;
    }
    if (page?.complete !== false) return;
  }
  read.giveUp(reasons.tooMany);
}

function hasType({ read, holders, within }: SourceContext, id: EntityId): boolean {
  return within?.isIntact === true || isOneOf(holders.type, read.entity(id)?.type ?? '');
}

/** A range of an index. With a table, it yields only the entities that pass its tests. */
export function rangeSource(
  context: SourceContext,
  range: RowsOfRange,
  filter?: { readonly columns: ColumnRead; readonly tests: readonly SlotTest[] },
): Source {
  if (filter === undefined) return sourceOfRows(context, range);
  const [{ read }, { table }, passes] = [context, filter.columns, testOfAll(filter.tests)];
  const keeps = (id: number): boolean | undefined => {
    if (!read.charge(1 / skippedPerStep)) return undefined;
    const slot = table.slotOf(idOf({ id }));
    return slot !== undefined && passes(slot);
  };
  const rows = () => range.rows(keeps);
  return sourceOfRows(context, { rows, count: () => rows().toArray().length });
}

/** The entities of a table that pass its tests. Only for `rows` are they read, so these should be few. */
export function columnsSource(context: SourceContext, columns: ColumnRead, tests: readonly SlotTest[]): Source {
  const { table } = columns;
  const slots = columns.slotsPassing(tests);
  const ids = () => columns.idsAt(slots);
  return {
    rows: () => {
      const ranges = context.ranges();
      const edgeTo = ranges.shape.needsEdge ? edgesIn(context) : () => null;
      return ranges.sorted(ids().map((id) => ({ id, edge: edgeTo(id) }))).values();
    },
    ids,
    count: () => slots.length,
    cellsOf: (name) => {
      const column = columns.column(name);
      return (id) => column.cellAt(table.slotOf(id) ?? 0);
    },
    testOf: (condition) => {
      if (columnsFor(context.holders, condition) === null) return testOfEntities(context)(condition);
      const test = columns.testOf(condition);
      return (id) => test(table.slotOf(id) ?? 0);
    },
  };
}

function sourceOfRows(context: SourceContext, range: RowsOfRange): Source {
  return {
    ...range,
    ids: () => range.rows().map(idOf),
    cellsOf: cellsOfEntities(context),
    testOf: testOfEntities(context),
  };
}

/** Finds the edge by which an entity is in the list of the query. */
export function edgesIn({ read, within }: Pick<SourceContext, 'read' | 'within'>) {
  return (id: EntityId): Association | null =>
    (within && read.association(within.from, within.association, id)) ?? null;
}

function testOfEntities({ read }: SourceContext): Source['testOf'] {
  return (condition) => {
    const where = [condition];
    return (id) => read.meets(id, where) !== false;
  };
}

function cellsOfEntities(context: SourceContext): Source['cellsOf'] {
  const { read, holders } = context;
  return (name) => {
    const cellOf = cellReader(holders, name);
    const edgeTo = 'property' in name && name.isOfAssociation ? edgesIn(context) : () => null;
    return (id) => {
      const entity = read.entity(id);
      return (entity && cellOf(entity, edgeTo(id), read)) ?? '';
    };
  };
}
