/** Turns a query into ranges of an index, and reads these from a type, from lists or from some entities. */
import { bound } from '#server/graph/bound.ts';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { ordersOf } from '#server/graph/query/indexed-query.ts';
import type { Condition, Conditions, IndexCondition, IndexedList } from '#server/graph/query/indexed-query.ts';
import type { IndexedQuery, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { reasons, type IndexRead } from './index-read.ts';
import { columnOf, keysIn, sortedShape, type IndexShape } from './index-shapes.ts';
import { defineIndex, type OrderedIndex } from './ordered-index.ts';
import { compareFromEnd, idValue, rangeOfPrefix, sortKey } from './sort-keys.ts';
import { compareRows, isWithin, narrowed, type Range, type Row } from './sorted-rows.ts';

/** A list with at most so many edges is sorted when it is read, and gets no index. */
export const shortList = bound(32, { small: 1 });
/** The entities that are loaded for the head of a list of a type. */
const headLength = bound(500, { small: 6 });
/** The most groups that one query reads, by `in`. */
const groupsMax = 128;
const groupedByMax = 3;
/** The most compared properties whose values the rows carry. */
const carriedMax = 2;

/** The rows of one range. */
export interface Source {
  rows(): IteratorObject<Row>;
  count(): number;
}

interface Group {
  readonly prefix: string;
  /** The conditions that choose the group. */
  readonly where: readonly IndexCondition[];
  readonly range: Range;
}

export class SortedRanges {
  /** Whether a row of the ranges meets the comparisons of the values that it carries. Null: there are none. */
  readonly accepts: ((row: Row) => boolean) | null;
  /** The conditions that neither the ranges nor `accepts` decide. */
  readonly rest: Conditions;
  readonly #read: IndexRead;
  readonly #query: IndexedQuery;
  readonly #shape: IndexShape;
  readonly #groups: readonly Group[];

  constructor(read: IndexRead, query: IndexedQuery) {
    const { type, within, where, after } = query;
    const holders = { declarations: read.graph.declarations, type, association: within?.association ?? '' };
    const orders = ordersOf(query);
    const equalities = groupingOf(where.filter(isEquality).filter((each) => columnOf(holders, each) !== undefined));
    const bounds = where.filter(isComparison).filter((each) => isAbout(each, orders[0]));
    const others = where.filter(isComparison).filter((each) => !bounds.includes(each) && columnOf(holders, each));
    const carried = carriedFor(others);
    const compared = others.filter((each) => carried.some((column) => isAbout(each, column)));
    const shape = sortedShape(holders, equalities.map(ascending), query, carried);
    const decided = new Set<Condition>([...equalities, ...bounds, ...compared]);
    const tests = compared.map((each) => testOfRow(each, carried));
    this.accepts = tests.length === 0 ? null : tests.reduce((one, other) => (row) => one(row) && other(row));
    this.rest = where.filter((condition) => !decided.has(condition));
    this.#read = read;
    this.#query = query;
    this.#shape = shape;
    this.#groups = combinations(equalities).map((chosen) => {
      const prefix = sortKey(chosen.map(({ values: [value = ''] }) => value));
      let range = rangeOfPrefix(prefix);
      for (const each of bounds) range = narrowed(range, boundOf(each, prefix, orders));
      if (after !== null) {
        const key = prefix + sortKey([after.value ?? []].flat(), orders);
        const from =
          carried.length === 0
            ? { key, id: shape.sign * after.id }
            : rangeOfPrefix(key + sortKey([idValue(after.id, shape.sign)])).to;
        range = narrowed(range, { from });
      }
      return { prefix, where: chosen, range };
    });
  }

  /** How many values come before those of the orders, in the keys that the sources yield. */
  get ordersAt(): number {
    return this.#groups.length === 1 ? this.#shape.groupedBy : 0;
  }

  ofType(): readonly Source[] {
    const [read, shape, query] = [this.#read, this.#shape, this.#query];
    const whole = defineIndex(shape, { kind: 'type' });
    if (read.graph.isWhole(query.type) || read.graph.indexes.find(whole)) return this.#ofIndex(read.index(whole));
    return this.#groups.flatMap((group) => {
      const { kind, type, order, isOldestFirst } = query;
      const sorted = { order, ...(isOldestFirst && { isOldestFirst }) };
      const head = { kind, type, ...sorted, within: null, where: group.where, after: null, length: headLength };
      return this.#ofIndex(read.index(defineIndex(shape, { kind: 'head', group: group.prefix, query: head })), [group]);
    });
  }

  ofList(list: IndexedList): readonly Source[] {
    const read = this.#read;
    const { from, association: type } = list;
    // The count only chooses the way, so the answer does not depend on it.
    const count = read.graph.view.count(from, type);
    if (count === undefined || count > shortList) {
      const definition = defineIndex(this.#shape, { kind: 'list', list, count: count ?? 0 });
      if (count !== undefined || read.graph.indexes.find(definition)) return this.#ofIndex(read.index(definition));
      read.missingKeys.push({ kind: 'count', from, type }, { kind: 'list', from, type, length: shortList + 1 });
      return [];
    }
    const edges = read.list(from, type, shortList + 1)?.edges ?? [];
    return this.#ofRows(edges.map((edge) => this.#rowOf(edge.to, edge)));
  }

  /** Those of the entities that are in the list of the query. */
  ofIds(ids: readonly EntityId[]): readonly Source[] {
    const { within } = this.#query;
    const rows = [...new Set(ids)].map((id) => {
      if (within === null) return this.#rowOf(id, null);
      const edge = this.#read.association(within.from, within.association, id);
      return edge ? this.#rowOf(id, edge) : null;
    });
    return this.#ofRows(rows);
  }

  #rowOf(id: EntityId, edge: Association | null): Row | null {
    const shape = this.#shape;
    const [key] = keysIn(shape, this.#read.entity(id) ?? null, edge);
    return key === undefined ? null : { key, id: shape.sign * id };
  }

  #ofRows(all: readonly (Row | null)[]): readonly Source[] {
    const sorted = all.filter((row) => row !== null).sort(compareRows);
    if (sorted.length === 0 || !this.#read.charge((this.#groups.length * sorted.length) / 16)) return [];
    return this.#groups.map((group) => {
      const rows = sorted.filter((row) => isWithin(group.range, row));
      return { rows: () => this.#comparable(rows.values(), group), count: () => rows.length };
    });
  }

  #ofIndex(index: OrderedIndex | undefined, groups = this.#groups): readonly Source[] {
    const read = this.#read;
    if (index === undefined || !read.charge(2 * groups.length)) return [];
    return groups.map((group) => {
      const { range } = group;
      const rows = () => index.within(range, read.note);
      if (index.covers(range))
        return { rows: () => this.#comparable(rows(), group), count: () => index.count(range, read.note) };
      const giveUp = (): number => read.giveUp(reasons.beyondHead) ?? 0;
      return { rows: () => this.#comparable(followedBy(rows(), giveUp), group), count: giveUp };
    });
  }

  /** Rows of several groups are merged by the rest of their keys. */
  #comparable(rows: IteratorObject<Row>, { prefix }: Group): IteratorObject<Row> {
    return this.#groups.length === 1 ? rows : rows.map(({ key, id }) => ({ key: key.slice(prefix.length), id }));
  }
}

export function isEquality(condition: Condition): condition is IndexCondition {
  return condition.kind === 'value' && condition.operator === '=';
}

export function isComparison(condition: Condition): condition is IndexCondition {
  return condition.kind === 'value' && condition.operator !== '=' && condition.operator !== 'contains';
}

export function isAbout({ property, isOfAssociation = false }: IndexCondition, order: IndexOrder | undefined): boolean {
  return order?.property === property && (order.isOfAssociation ?? false) === isOfAssociation;
}

export function ascending({ property, isOfAssociation = false }: IndexCondition): IndexOrder {
  return { property, isOfAssociation, isDescending: false };
}

/** The columns for these comparisons. They are sorted as the equalities are. */
function carriedFor(comparisons: readonly IndexCondition[]): readonly IndexOrder[] {
  const columns: IndexOrder[] = [];
  for (const each of comparisons.toSorted(byProperty))
    if (columns.length < carriedMax && !columns.some((column) => isAbout(each, column))) columns.push(ascending(each));
  return columns;
}

function testOfRow(comparison: IndexCondition, carried: readonly IndexOrder[]): (row: Row) => boolean {
  const { operator, values } = comparison;
  const later = carried.length - 1 - carried.findIndex((column) => isAbout(comparison, column));
  const limit = sortKey([values[0] ?? '']);
  const sign = operator === '>' || operator === '>=' ? 1 : -1;
  const least = operator === '<=' || operator === '>=' ? 0 : 1;
  return ({ key }) => sign * compareFromEnd(key, later, limit) >= least;
}

function byProperty(one: IndexCondition, other: IndexCondition): number {
  return one.property < other.property ? -1 : 1;
}

/** The equalities that become the first columns. They are sorted, so that queries share an index however they are written. */
function groupingOf(equalities: readonly IndexCondition[]): readonly IndexCondition[] {
  const taken: IndexCondition[] = [];
  let groups = 1;
  for (const each of equalities.toSorted(byProperty)) {
    if (taken.length === groupedByMax || groups * each.values.length > groupsMax) continue;
    groups *= each.values.length;
    taken.push(each);
  }
  return taken;
}

/** Each way to choose one value of every condition. */
function combinations([first, ...others]: readonly IndexCondition[]): readonly (readonly IndexCondition[])[] {
  if (first === undefined) return [[]];
  const values = [...new Set(first.values)];
  return combinations(others).flatMap((rest) => values.map((value) => [{ ...first, values: [value] }, ...rest]));
}

/** For a comparison with the value of the first order. */
function boundOf({ operator, values }: IndexCondition, prefix: string, orders: readonly IndexOrder[]): Partial<Range> {
  const equal = rangeOfPrefix(prefix + sortKey([values[0] ?? ''], orders));
  const isInclusive = operator.endsWith('=');
  const isStart = operator.startsWith('>') !== orders[0]?.isDescending;
  return isStart ? { from: isInclusive ? equal.from : equal.to } : { to: isInclusive ? equal.to : equal.from };
}

function* followedBy(rows: Iterable<Row>, atEnd: () => unknown): Generator<Row, void> {
  yield* rows;
  atEnd();
}
