/** Lists with `where`, `orderBy` and `thenBy`: conditions on their entities, and the properties by which they are sorted. */
import { idsIn, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import {
  comparePositions,
  decodeCursor,
  decodeIndexCursor,
  encodeCursor,
  encodeIndexCursor,
  type IndexCursor,
} from '#server/graph/opaque-text.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Condition, Conditions, IndexedList, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { hasAscendingIds, reversed, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { inTextOrderOf } from '#server/graph/query/former-texts.ts';
import { compareValues } from '#server/graph/query/scan.ts';
import { extended } from '#server/graph/payload/large-properties.ts';
import { edgeTime, indexValue, listOrder, numberOf } from '#server/graph/query/property-indexes.ts';
import { formsOf, valueForm, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import { propertyName, valueIn } from '#server/graph/schema-names.ts';
import { conditionsOf, ordersIn, type Filterable, type FormOf, type ListProperty } from '#server/graph/query/where.ts';
import type { OrderBy, Where } from '#server/graph/query/where.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { declaredAssociation, declaredEntity } from './arguments.ts';
import { allOfType, edgeTo, entitiesOf, isPartial, numberIn, twoWayConnection } from './connections.ts';
import type { Connection, Edge } from './connections.ts';
import { filterableOf, indexedListOf, type SchemaOfList } from './filterable.ts';
import { withFormerCursors } from './former-cursors.ts';
import { queryAnyLeader } from './former-leader.ts';
import type { Page } from './pages.ts';
import type { PagingArguments, TwoWayList } from './paging.ts';

export interface ListArguments extends PagingArguments {
  readonly where?: Where | null;
  readonly orderBy?: OrderBy | null;
  readonly thenBy?: readonly OrderBy[] | null;
}

interface List {
  readonly type: string;
  readonly within: IndexedList | null;
  readonly asked: Filterable;
  /** The condition of `since` and `until`, if one of them is given. */
  readonly inTime: Conditions;
}

/** What the database is asked for. */
interface Wanted {
  readonly where: Conditions;
  readonly orders: readonly IndexOrder[];
  readonly formOf: FormOf;
}

interface Answer {
  readonly result: StoreResult;
  readonly wanted: Wanted;
}

/** All entities of a type. */
export function listOfType(
  context: OperationContext,
  name: string,
  args: ListArguments,
  schema: SchemaOfList,
): Connection {
  const declaration = declaredEntity(context.declarations, name);
  const { type } = declaration;
  const list = { type, within: null, asked: filterableOf(context, schema, { type, association: null }), inTime: [] };
  return indexedList(context, args, list, edgeTo) ?? allOfType(context, type, args);
}

/** A list of associations. Null: there are neither conditions nor an order. */
export function filteredAssociations(
  context: OperationContext,
  source: { readonly from: EntityId; readonly type: string },
  args: ListArguments & { readonly since?: number | null; readonly until?: number | null },
  schema: SchemaOfList,
): Connection | null {
  const { from, type: association } = source;
  const declaration = declaredAssociation(context.declarations, association);
  const { toType: type } = declaration;
  const asked = filterableOf(context, schema, { type, association: declaration });
  const { since = null, until = null } = args;
  const inTime: Conditions = since === null && until === null ? [] : [{ kind: 'time', since, until }];
  const list = { type, within: indexedListOf(context, from, declaration), asked, inTime };
  return indexedList(context, args, list, ({ id }) => context.reader.association(from, association, id));
}

function wantedOf({ where, orderBy, thenBy }: ListArguments, { asked, inTime }: List, formOf: FormOf): Wanted {
  return {
    where: [...inTime, ...conditionsOf(asked, where ?? {}, formOf)],
    orders: ordersIn(asked, [orderBy ?? {}, ...(thenBy ?? [])], formOf),
    formOf,
  };
}

/** Null: the entity has left the list in the meantime. */
type EdgeOf = (entity: Entity) => MaybePromise<Edge | null>;

/** Null: there are neither conditions nor an order. */
function indexedList(context: OperationContext, args: ListArguments, list: List, edgeOf: EdgeOf): Connection | null {
  const sorted = wantedOf(args, list, context.sortForm);
  if (sorted.where.length === list.inTime.length && sorted.orders.length === 0) return null;
  const filtered = new FilteredList(context, args, list, { sorted, edgeOf });
  const connect = (paging: PagingArguments): Connection => twoWayConnection(filtered, paging);
  if (list.within === null || sorted.orders.length > 0) return connect(args);
  return withFormerCursors(context, list.within, args, connect);
}

class FilteredList implements TwoWayList<Edge, IndexCursor> {
  readonly #context: OperationContext;
  readonly #args: ListArguments;
  readonly #list: List;
  readonly #sorted: Wanted;
  readonly #edgeOf: EdgeOf;

  constructor(
    context: OperationContext,
    args: ListArguments,
    list: List,
    { sorted, edgeOf }: { readonly sorted: Wanted; readonly edgeOf: EdgeOf },
  ) {
    this.#context = context;
    this.#args = args;
    this.#list = list;
    this.#sorted = sorted;
    this.#edgeOf = edgeOf;
  }

  readonly cursor = ({ cursor }: Edge): string => cursor?.() ?? '';

  positionOf(cursor: string, argument: string): IndexCursor {
    const { orders } = this.#sorted;
    if (orders.length === 0) {
      const { time, to } = decodeCursor(cursor);
      return { value: this.#list.within && indexValue(edgeTime, time), id: to };
    }
    const position = inTextOrderOf(orders, decodeIndexCursor(cursor));
    const isOfThisOrder = position.order === undefined ? orders.length === 1 : position.order === orderKey(orders);
    if (isOfThisOrder && [position.value].flat().length === orders.length) return position;
    throw ofAnotherOrder(argument);
  }

  compare(edge: Edge, position: IndexCursor): number {
    const { orders } = this.#sorted;
    if (position.value === null) return position.id - edge.to;
    if (orders.length === 0) return comparePositions(edge, { time: numberOf(String(position.value)), to: position.id });
    const own = decodeIndexCursor(this.cursor(edge));
    if (own.order !== position.order) throw ofAnotherOrder('the end of the page');
    const [values, others] = [[own.value].flat(), [position.value].flat()];
    for (const [nth, { isDescending }] of orders.entries()) {
      const order = compareValues(values[nth] ?? '', others[nth] ?? '');
      if (order !== 0) return isDescending ? -order : order;
    }
    return hasAscendingIds({ order: orders }) ? own.id - position.id : position.id - own.id;
  }

  forwards(length: number, after: IndexCursor | null): MaybePromise<Page<Edge>> {
    return this.#page(length, after, (wanted) => this.#query(wanted, after, length + 1));
  }

  backwards(length: number, before: IndexCursor | null): MaybePromise<Page<Edge>> {
    return this.#page(length, before, (wanted) => reversed(this.#query(wanted, before, length + 1)));
  }

  readonly count = (): MaybePromise<number | null> => {
    const { declarations, reader } = this.#context;
    const { type, within } = this.#list;
    const countedBy = (wanted: Wanted): Conditions =>
      rightsOf(declarations).guardsOf(this.#query(wanted, null, 0)).length > 0 ? readable(wanted) : wanted.where;
    if (countedBy(this.#sorted).length === 0 && within?.isIntact === true)
      return reader.count(within.from, within.association);
    const countOf = (wanted: Wanted): StoreQuery => {
      const where = countedBy(wanted);
      return where.length === 0 && within === null
        ? { kind: 'count-of-type', type }
        : { kind: 'count-indexed', type, within, where };
    };
    return andThen(this.#ask(countOf, null), ({ result }) => (result.kind === 'too-many' ? null : numberIn(result)));
  };

  #query({ where, orders }: Wanted, start: IndexCursor | null, length: number): IndexedQuery {
    const { type, within } = this.#list;
    const order = orders.length > 1 ? orders : (orders[0] ?? (within && listOrder));
    return {
      kind: 'indexed',
      type,
      within,
      where,
      order,
      after: start && { value: start.value, id: start.id },
      length,
    };
  }

  #page(length: number, start: IndexCursor | null, queryOf: (wanted: Wanted) => StoreQuery): MaybePromise<Page<Edge>> {
    return andThen(this.#ask(queryOf, start), ({ result, wanted }) => {
      if (result.kind === 'too-many') throw tooMany(result.checked, wanted.where);
      return andThen(entitiesOf(this.#context, idsIn(result)), (entities) =>
        andThen(this.#edgesOf(entities.slice(0, length), wanted), (edges) => ({
          edges,
          hasNextPage: entities.length > length || isPartial(result),
          hasPreviousPage: start !== null,
        })),
      );
    });
  }

  /**
   * For stored data of 0.1.0: it sorts texts and enums by their values. So does this list while the index of their order is not built, and for a
   * cursor from before that.
   */
  #ask(queryOf: (wanted: Wanted) => StoreQuery, start: IndexCursor | null): MaybePromise<Answer> {
    const sorted = this.#sorted;
    const byValue = (): Wanted => wantedOf(this.#args, this.#list, valueForm);
    const ask = (wanted: Wanted): MaybePromise<Answer> =>
      andThen(queryAnyLeader(this.#context.reader, queryOf(wanted)), (result) =>
        result.kind === 'index-missing' && wanted === sorted && start?.order === undefined
          ? ask(byValue())
          : { result: available(result, this.#list.asked), wanted },
      );
    const isByValue =
      start !== null && start.order === undefined && orderKey(byValue().orders) !== orderKey(sorted.orders);
    return ask(isByValue ? byValue() : sorted);
  }

  #edgesOf(entities: readonly (Entity | null)[], wanted: Wanted): MaybePromise<readonly Edge[]> {
    const { asked } = this.#list;
    let cursorAt: ReturnType<typeof cursorsOf> | undefined;
    const withCursor = (entity: Entity): MaybePromise<Edge | null> =>
      andThen(
        this.#edgeOf(entity),
        (edge) => edge && extended(edge, { cursor: () => (cursorAt ??= cursorsOf(asked, wanted))(entity, edge) }),
      );
    const edges = allOf(entities.map((entity) => entity && withCursor(entity)));
    return andThen(edges, (all) => all.filter((edge) => edge !== null));
  }
}

/** A sorted list lacks entities whose value the client may not read. These conditions hold for all others. */
function readable({ where, orders }: Wanted): Conditions {
  const conditions = orders.map(({ property, isOfAssociation = false }): Condition => {
    return { property, isOfAssociation, operator: '>=', values: [''] };
  });
  return [...where, ...conditions];
}

/** Returns the cursor of an entity in the list. */
function cursorsOf(asked: Filterable, { orders, formOf }: Wanted): (entity: Entity, edge: Edge) => string {
  if (orders.length === 0) return (_, edge) => encodeCursor(edge);
  const valuesOf = orders.map(({ property: key, isOfAssociation = false }) => {
    const found = [...asked.properties.values()].find(
      (each) => formOf(each.property).key === key && each.isOfAssociation === isOfAssociation,
    );
    assert(found !== undefined, `the list is sorted by ${key}, which is one of its properties`);
    const { property } = found;
    const { valueOf } = formOf(property);
    return {
      isChanging: key !== property.name,
      valueOf: (entity: Entity, edge: Edge) =>
        valueOf(isOfAssociation ? valueIn(property, edge.properties) : valueOfEntity(property, entity)),
    };
  });
  const [only] = valuesOf;
  const separate = valuesOf.length > 1 || only?.isChanging === true ? { order: orderKey(orders) } : {};
  return (entity, edge) => {
    const [value = '', ...others] = valuesOf.map(({ valueOf }) => valueOf(entity, edge));
    return encodeIndexCursor({ value: others.length === 0 ? value : [value, ...others], id: entity.id, ...separate });
  };
}

function orderKey(orders: readonly IndexOrder[]): string {
  return orders.map(({ property }) => property).join(' ');
}

/** Throws while an index is not complete that the query needs. */
export function available(result: StoreResult, asked: Filterable): StoreResult {
  if (result.kind !== 'index-missing') return result;
  const isMissing = ({ property }: ListProperty): boolean =>
    formsOf(property).some(({ key }) => key === result.property);
  const property = [...asked.properties.values()].find(isMissing)?.property;
  const name = property === undefined ? 'a property' : propertyName(property);
  throw new GraphError('DATABASE_BEHIND', `the database is still building the index of ${name}: try again`);
}

/** The error for conditions that too many entities would have to be checked for. It says what keeps an index from finding them. */
export function tooMany(checked: number, where: Conditions): GraphError {
  const reasons = new Set(where.flatMap(reasonsOf));
  return new GraphError(
    'LIMIT_EXCEEDED',
    `${checked} entities were checked, and there are more: ${[...reasons].join('; ')}. Add a condition that few entities meet, with eq, in or a range`,
  );
}

function reasonsOf(condition: Conditions[number]): readonly string[] {
  switch (condition.kind) {
    case undefined:
      return condition.operator === 'contains'
        ? ['no index finds what a string contains, but @search finds its words and their parts']
        : [];
    case 'ids':
    case 'time':
    case 'type':
      return [];
    case 'any':
      return condition.of.flat().flatMap(reasonsOf);
    case 'not':
      return ['no index finds what does not meet a condition'];
    case 'associated':
      return condition.inverse === null
        ? [`no index leads back by ${condition.association}, since it has no inverse`]
        : condition.where.flatMap(reasonsOf);
  }
}

export function ofAnotherOrder(argument: string): GraphError {
  return new GraphError('BAD_INPUT', `${argument} is a cursor of a list with another order: begin with the first page`);
}
