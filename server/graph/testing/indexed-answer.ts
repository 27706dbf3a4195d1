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
  indexedProperties,
  indexValue,
  numberOf,
  type IndexDeclarations,
} from '../query/property-indexes.ts';
import { compareValues } from '../query/operators.ts';
import { indexedValue, Scan, type Scanned, type ScannedGraph } from '../query/scan.ts';

const noOthers: ScannedGraph = {
  entity: () => null,
  association: () => null,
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
  if (query.kind === 'groups') return { kind: 'groups', groups: groupsOf(declarations, found, query) };
  const { after, length } = query;
  const orders = ordersOf(query);
  const directions = [...orders.map(({ isDescending }) => (isDescending ? -1 : 1)), hasAscendingIds(query) ? 1 : -1];
  const compare = (left: Position, right: Position): number => {
    const position = left.values.findIndex((value, nth) => value !== right.values[nth]);
    const order = position < 0 ? left.id - right.id : compareLists(left.values, right.values);
    return (directions.at(position) ?? -1) * order;
  };
  const start = after === null ? null : { values: after.value === null ? [] : [after.value].flat(), id: after.id };
  const rest: Position[] = [];
  for (const each of found) {
    const position = {
      values: orders.map((order) =>
        order.property === edgeTime.name
          ? indexValue(edgeTime, each.edge?.time)
          : (indexedValue(declarations, each, order) ?? ''),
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

/** The groups of the entities, the largest ones first. */
function groupsOf(
  declarations: IndexDeclarations,
  members: readonly Scanned[],
  { by, of, length }: Pick<GroupsQuery, 'by' | 'of' | 'length'>,
): readonly Group[] {
  const valueOf = (each: Scanned, property: string): string => {
    const value = indexedValue(declarations, each, { property });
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
    if (id < group.example) group.example = id;
    const value = of === null ? absentValue : valueOf(member, of);
    if (value !== absentValue) {
      group.present += 1;
      group.sum += numberOf(value);
      if (group.least === null || compareValues(value, group.least) < 0) group.least = value;
      if (group.greatest === null || compareValues(value, group.greatest) > 0) group.greatest = value;
    }
  }
  const largestFirst = (left: Group, right: Group): number =>
    right.count - left.count || compareLists(left.values, right.values);
  return [...groups.values()].toSorted(largestFirst).slice(0, length);
}

/** Negative if the first list comes first, by its first different value. */
function compareLists(left: readonly string[], right: readonly string[]): number {
  for (const [position, value] of left.entries()) {
    const order = compareValues(value, right[position] ?? '');
    if (order !== 0) return order;
  }
  return 0;
}
