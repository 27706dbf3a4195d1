/** Turns the order of a query, its cursor and some of its conditions into ranges of an index. */
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { ordersOf } from '#server/graph/query/indexed-query.ts';
import type { Condition, IndexCondition, IndexedQuery, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { operators } from '#server/graph/query/operators.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { rowValues, sortedShape, type Holders, type IndexShape } from './index-shapes.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { rangeOfPrefix, sortKey } from './sort-keys.ts';
import { compareRows, isWithin, narrowed, type Range, type Row, type Walk } from './sorted-rows.ts';
import { stepsToFold } from '#server/graph/query/steps.ts';

/** The rows of one range. Their keys can be compared with those of all other ranges of the query. */
export interface RowsOfRange {
  rows(keeps?: Walk['keeps']): IteratorObject<Row>;
  count(): number;
}

/** An entity, and the edge by which it is in the list of the query. */
export interface Listed {
  readonly id: EntityId;
  readonly edge: Association | null;
}

/** The rows that have the same values of the keyed conditions. */
export interface Group {
  readonly prefix: string;
  /** The conditions that choose the group. */
  readonly where: readonly IndexCondition[];
  readonly range: Range;
}

export class SortedRanges {
  readonly shape: IndexShape;
  readonly groups: readonly Group[];
  readonly #read: IndexRead;

  /** `keyed`: equalities, whose properties come first in the key. `bounds`: comparisons with the value of the first order. */
  constructor(
    read: IndexRead,
    holders: Holders,
    query: Pick<IndexedQuery, 'order' | 'isOldestFirst' | 'after'>,
    { keyed, bounds }: Readonly<Record<'keyed' | 'bounds', readonly IndexCondition[]>>,
  ) {
    const { after } = query;
    const orders = ordersOf(query);
    this.#read = read;
    this.shape = sortedShape(holders, keyed.map(ascending), query);
    this.groups = combinations(keyed).map((chosen) => {
      const prefix = sortKey(chosen.map(({ values: [value = ''] }) => value));
      let range = rangeOfPrefix(prefix);
      for (const each of bounds) range = narrowed(range, boundOf(each, prefix, orders));
      if (after !== null) {
        const key = prefix + sortKey([after.value ?? []].flat(), orders);
        range = narrowed(range, { from: { key, id: this.shape.sign * after.id } });
      }
      return { prefix, where: chosen, range };
    });
  }

  /** Sorts a few entities. It leaves out those that are gone, of another type, or outside of the ranges. */
  sorted(entries: readonly Listed[]): readonly Row[] {
    const { shape, groups } = this;
    const rows: Row[] = [];
    for (const { id, edge } of entries) {
      const values = rowValues(shape, this.#read.entity(id) ?? null, edge);
      const [key] = values !== null && this.#read.charge(stepsToFold(values)) ? shape.keysOf(values) : [];
      if (key === undefined) continue;
      const row = { key, id: shape.sign * id };
      const group = groups.find(({ range }) => isWithin(range, row));
      if (group !== undefined) rows.push(this.#comparable(row, group));
    }
    this.#read.charge((groups.length * entries.length) / 16);
    return rows.sort(compareRows);
  }

  /** The rows of each range in the index, which is undefined if it is missing. */
  ofIndex(index: OrderedIndex | undefined, groups = this.groups): readonly RowsOfRange[] {
    const read = this.#read;
    if (index === undefined || !read.charge(2 * groups.length)) return [];
    return groups.map((group) => {
      const { range } = group;
      const giveUp = (): number => read.giveUp(reasons.beyondHead) ?? 0;
      const rows: RowsOfRange['rows'] = (keeps) => {
        const held = index.within(range, read.note, { keeps });
        const all = index.covers(range) ? held : followedBy(held, giveUp);
        return this.groups.length === 1 ? all : all.map((row) => this.#comparable(row, group));
      };
      return { rows, count: index.covers(range) ? () => index.count(range, read.note) : giveUp };
    });
  }

  /** Rows of several groups are merged by the rest of their keys. */
  #comparable(row: Row, { prefix }: Group): Row {
    return this.groups.length === 1 ? row : { key: row.key.slice(prefix.length), id: row.id };
  }
}

export function isEquality(condition: Condition): condition is IndexCondition {
  return condition.kind === 'value' && operators[condition.operator].matches.kind === 'values';
}

export function isComparison(condition: Condition): condition is IndexCondition {
  return condition.kind === 'value' && operators[condition.operator].matches.kind === 'bound';
}

export function isAbout({ property, isOfAssociation = false }: IndexCondition, order: IndexOrder | undefined): boolean {
  return order?.property === property && (order.isOfAssociation ?? false) === isOfAssociation;
}

export function ascending({ property, isOfAssociation = false }: IndexCondition): IndexOrder {
  return { property, isOfAssociation, isDescending: false };
}

/** Each way to choose one value of every condition. */
function combinations([first, ...others]: readonly IndexCondition[]): readonly (readonly IndexCondition[])[] {
  if (first === undefined) return [[]];
  const values = [...new Set(first.values)];
  return combinations(others).flatMap((rest) => values.map((value) => [{ ...first, values: [value] }, ...rest]));
}

/** For a comparison with the value of the first order. */
function boundOf({ operator, values }: IndexCondition, prefix: string, orders: readonly IndexOrder[]): Partial<Range> {
  const { matches } = operators[operator];
  const equal = rangeOfPrefix(prefix + sortKey([values[0] ?? ''], orders));
  if (matches.kind !== 'bound') return equal;
  const { isLower, isInclusive } = matches;
  const isStart = isLower !== orders[0]?.isDescending;
  return isStart ? { from: isInclusive ? equal.from : equal.to } : { to: isInclusive ? equal.to : equal.from };
}

function* followedBy(rows: Iterable<Row>, atEnd: () => unknown): Generator<Row, void> {
  yield* rows;
  atEnd();
}
