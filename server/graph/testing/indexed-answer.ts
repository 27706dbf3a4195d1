import type { StoreResult } from '../cache-key.ts';
import { isOneOf } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import { assert } from '../errors.ts';
import type { EntityId } from '../identifiers.ts';
import {
  hasAscendingIds,
  ordersOf,
  type AnyIndexedQuery,
  type Group,
  type GroupsQuery,
  type IndexedList,
} from '../query/indexed-query.ts';
import { touchedBy } from '../query/touched-by.ts';
import {
  absentValue,
  edgeTime,
  endValue,
  indexedProperties,
  indexValue,
  numberOf,
  type IndexDeclarations,
} from '../query/property-indexes.ts';
import { compareValues } from '../query/operators.ts';
import { indexedValue, Scan, type Scanned, type ScannedGraph } from '../query/scan.ts';
import type { Meter } from '../query/steps.ts';

/** For tests, whose work has no bound. */
export const unmetered: Meter = { charge: () => true };

const noOthers: ScannedGraph = {
  ...unmetered,
  entity: () => null,
  association: () => null,
  newest: () => null,
  list: () => ({ edges: [], complete: true }),
};

interface Surroundings {
  readonly associationTo?: (list: IndexedList, id: EntityId) => Association | null;
  readonly graph?: ScannedGraph;
}

/**
 * The answer that a database gives to a query by an index, found by checking every entity: to test databases. It has the
 * indexes that `declarations` asks for.
 */
export function indexedAnswer(
  entities: Iterable<Entity>,
  query: AnyIndexedQuery,
  declarations: IndexDeclarations,
  { associationTo = () => null, graph = noOthers }: Surroundings = {},
): StoreResult {
  const { type, where, within } = query;
  const known = new Set(indexedProperties(declarations).map(({ type: of, form }) => `${of} ${form.key}`));
  for (const each of touchedBy(query))
    if (each.kind === 'property' && !known.has(`${each.type} ${each.property}`))
      return { kind: 'index-missing', property: each.property };
  const scan = new Scan(declarations, graph);
  const found: Scanned[] = [];
  for (const entity of entities) {
    const edge = within === null ? null : associationTo(within, entity.id);
    const isListed = isOneOf(type, entity.type) && (within === null || edge !== null);
    if (isListed && scan.meets({ entity, edge }, where) === true) found.push({ entity, edge });
  }
  if (query.kind === 'count-indexed') return { kind: 'number', value: found.length };
  if (query.kind === 'groups') return { kind: 'groups', groups: groupsOf({ declarations, graph }, found, query) };
  const { after, length } = query;
  const orders = ordersOf(query);
  const directions = [...orders.map(({ isDescending }) => (isDescending ? -1 : 1)), hasAscendingIds(query) ? 1 : -1];
  const compare = (left: Position, right: Position): number => {
    const position = left.values.findIndex((value, nth) => value !== right.values[nth]);
    const isMissing = [left, right].some(({ values }) => values[position] === absentValue);
    const turn = isMissing && orders[position]?.isMissingGreatest === true ? -1 : 1;
    const order = position < 0 ? left.id - right.id : turn * compareLists(left.values, right.values);
    return (directions.at(position) ?? -1) * order;
  };
  const start = after === null ? null : { values: after.value === null ? [] : [after.value].flat(), id: after.id };
  const rest: Position[] = [];
  for (const each of found) {
    const position = {
      values: orders.map((order) =>
        order.property === edgeTime.name
          ? indexValue(edgeTime, each.edge?.time)
          : (indexedValue(declarations, each, order, unmetered) ?? ''),
      ),
      id: each.entity.id,
    };
    if (start === null || compare(position, start) > 0) rest.push(position);
  }
  const sorted = rest.toSorted(compare);
  return { kind: 'ids', ids: sorted.slice(0, length).map(({ id }) => id) };
}

interface Position {
  readonly values: readonly string[];
  readonly id: EntityId;
}

function groupsOf(
  { declarations, graph }: { readonly declarations: IndexDeclarations; readonly graph: ScannedGraph },
  members: readonly Scanned[],
  { by, of, order = { sumOf: null, isDescending: true }, length }: GroupsQuery,
): readonly Group[] {
  const scan = new Scan(declarations, graph);
  const sums = new Map<string, number>();
  const valueOf = (each: Scanned, property: GroupsQuery['by'][number]): string => {
    if (typeof property !== 'string') {
      const end = graph.list(each.entity.id, property.association, 1)?.edges[0]?.to;
      return endValue(end !== undefined && scan.meets(each, property.when) === true ? end : null);
    }
    const value = indexedValue(declarations, each, { property }, unmetered);
    assert(value !== undefined, `${property} has an index`);
    return value;
  };
  const groups = new Map<string, { -readonly [Field in keyof Group]: Group[Field] }>();
  for (const member of members) {
    const { id } = member.entity;
    const values = by.map((property) => valueOf(member, property));
    const key = JSON.stringify(values);
    const group = groups.get(key) ?? { values, example: id, count: 0, present: 0, sum: 0, least: null, greatest: null };
    groups.set(key, group);
    group.count += 1;
    const added = order.sumOf === null ? null : valueOf(member, order.sumOf);
    if (added !== absentValue) sums.set(key, (sums.get(key) ?? 0) + (added === null ? 1 : numberOf(added)));
    if (id < group.example) group.example = id;
    const value = of === null ? absentValue : valueOf(member, of);
    if (value !== absentValue) {
      group.present += 1;
      group.sum += numberOf(value);
      if (group.least === null || compareValues(value, group.least) < 0) group.least = value;
      if (group.greatest === null || compareValues(value, group.greatest) > 0) group.greatest = value;
    }
  }
  const measureOf = ({ values }: Group): number =>
    sums.get(JSON.stringify(values)) ?? (order.isMissingGreatest === true ? Infinity : -Infinity);
  const compare = (left: Group, right: Group): number =>
    (order.isDescending ? -1 : 1) * (measureOf(left) - measureOf(right)) || compareLists(left.values, right.values);
  return [...groups.values()].toSorted(compare).slice(0, length);
}

/** Negative if the first list comes first, by its first different value. */
function compareLists(left: readonly string[], right: readonly string[]): number {
  for (const [position, value] of left.entries()) {
    const order = compareValues(value, right[position] ?? '');
    if (order !== 0) return order;
  }
  return 0;
}
