import type { StoreResult } from '../cache-key.ts';
import { isOneOf } from '../declarations.ts';
import type { Association, Entity } from '../entity.ts';
import type { EntityId } from '../identifiers.ts';
import { ordersOf, touchedBy, type AnyIndexedQuery, type IndexedList } from './indexed-query.ts';
import { indexedProperties, type IndexDeclarations } from './property-indexes.ts';
import { compareLists, groupsOf, indexedValue, noOthers, Scan, type Scanned, type ScannedGraph } from './scan.ts';
import { sortInSteps, type Steps } from './steps.ts';

interface Surroundings {
  readonly associationTo?: (list: IndexedList, id: EntityId) => Association | null;
  readonly graph?: ScannedGraph;
}

/**
 * The answer that a database gives to a query by an index, found by checking every entity: for few entities, and to test databases. It has the
 * indexes that `declarations` asks for.
 */
export function* indexedSteps(
  entities: Iterable<Entity>,
  query: AnyIndexedQuery,
  declarations: IndexDeclarations,
  { associationTo = () => null, graph = noOthers }: Surroundings = {},
): Steps<StoreResult> {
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
    yield;
  }
  if (query.kind === 'count-indexed') return { kind: 'number', value: found.length };
  if (query.kind === 'groups') return { kind: 'groups', groups: yield* groupsOf(declarations, found, query) };
  const { after, length } = query;
  const orders = ordersOf(query);
  const directions = [...orders, orders.at(-1)].map((order) => (order?.isDescending === false ? 1 : -1));
  const compare = (left: Position, right: Position): number => {
    const position = left.values.findIndex((value, nth) => value !== right.values[nth]);
    const order = position < 0 ? left.id - right.id : compareLists(left.values, right.values);
    return (directions.at(position) ?? -1) * order;
  };
  const start = after === null ? null : { values: after.value === null ? [] : [after.value].flat(), id: after.id };
  const rest: Position[] = [];
  for (const each of found) {
    const position = {
      values: orders.map((order) => indexedValue(declarations, each, order) ?? ''),
      id: each.entity.id,
    };
    if (start === null || compare(position, start) > 0) rest.push(position);
    yield;
  }
  const sorted = yield* sortInSteps(rest, compare);
  return { kind: 'ids', ids: sorted.slice(0, length).map(({ id }) => id) };
}

interface Position {
  readonly values: readonly string[];
  readonly id: EntityId;
}
