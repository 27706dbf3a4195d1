/** Lists with `where`, `orderBy` and `thenBy`: conditions on their entities, and the properties by which they are sorted. */
import { idsIn, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import { decodeIndexCursor, encodeCursor, encodeIndexCursor, type IndexCursor } from '#server/graph/opaque-text.ts';
import type { Entity } from '#server/graph/entity.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Condition, Conditions, IndexedList, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { extended } from '#server/graph/payload/large-properties.ts';
import { sortForm, valueForm, valueOfEntity } from '#server/graph/query/property-indexes.ts';
import { propertyName, valueIn } from '#server/graph/schema-names.ts';
import { conditionsOf, ordersIn, type Filterable, type FormOf, type ListProperty } from '#server/graph/query/where.ts';
import type { OrderBy, Where } from '#server/graph/query/where.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { cursorOf, declaredAssociation, declaredEntity, pageLength } from './arguments.ts';
import { allOfType, Connection, edgeTo, entitiesOf, isPartial, numberIn, type Edge } from './connections.ts';
import { filterableOf, type SchemaOfList } from './filterable.ts';

export interface ListArguments {
  readonly first?: number | null;
  readonly after?: string | null;
  readonly where?: Where | null;
  readonly orderBy?: OrderBy | null;
  readonly thenBy?: readonly OrderBy[] | null;
}

interface List {
  readonly type: string;
  readonly within: IndexedList | null;
  readonly asked: Filterable;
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
  const list = { type, within: null, asked: filterableOf(context, schema, { type, association: null }) };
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
  const list = { type, within: { from, association }, asked };
  const found = indexedList(context, args, list, ({ id }) => context.reader.association(from, association, id));
  if (found !== null && (typeof args.since === 'number' || typeof args.until === 'number'))
    throw new GraphError('BAD_INPUT', 'since and until do not work together with where and orderBy');
  return found;
}

function wantedOf({ where, orderBy, thenBy }: ListArguments, { asked }: List, formOf: FormOf): Wanted {
  return {
    where: conditionsOf(asked, where ?? {}, formOf),
    orders: ordersIn(asked, [orderBy ?? {}, ...(thenBy ?? [])], formOf),
    formOf,
  };
}

/** Null: there are neither conditions nor an order. `edgeOf`: null if the entity has left the list in the meantime. */
function indexedList(
  context: OperationContext,
  args: ListArguments,
  list: List,
  edgeOf: (entity: Entity) => MaybePromise<Edge | null>,
): Connection | null {
  const { type, within, asked } = list;
  const sorted = wantedOf(args, list, sortForm);
  if (sorted.where.length === 0 && sorted.orders.length === 0) return null;
  const first = pageLength(args.first);
  const after = positionOf(args.after, sorted.orders);
  /**
   * For stored data of 0.1.0: it sorts texts and enums by their values. So does this list while the index of their order is not built, and for a
   * cursor from before that.
   */
  const byValue = wantedOf(args, list, valueForm);
  const isOther = orderKey(byValue.orders) !== orderKey(sorted.orders);
  const begin = isOther && after !== null && after.order === undefined ? byValue : sorted;
  const ask = (queryOf: (wanted: Wanted) => StoreQuery, wanted = begin): MaybePromise<Answer> =>
    andThen(context.reader.query(queryOf(wanted)), (result) =>
      result.kind === 'index-missing' && wanted === sorted && after?.order === undefined
        ? ask(queryOf, byValue)
        : { result: available(result, asked), wanted },
    );
  const edgesOf = (entities: readonly (Entity | null)[], wanted: Wanted): MaybePromise<readonly Edge[]> => {
    const cursorAt = cursorsOf(asked, wanted);
    const present = entities.slice(0, first).filter((entity) => entity !== null);
    return andThen(allOf(present.map(edgeOf)), (edges) =>
      edges.flatMap((edge, position) => {
        const entity = present[position];
        return edge === null || entity === undefined ? [] : [extended(edge, { cursor: () => cursorAt(entity, edge) })];
      }),
    );
  };
  const pageOf = ({ where, orders }: Wanted): StoreQuery => {
    const position = after && { value: after.value, id: after.id };
    const order = orders.length > 1 ? orders : (orders[0] ?? null);
    return { kind: 'indexed', type, within, where, order, after: position, length: first + 1 };
  };
  return new Connection<Edge>({
    page: () =>
      andThen(ask(pageOf), ({ result, wanted }) => {
        if (result.kind === 'too-many') throw tooMany(result.checked, wanted.where);
        return andThen(entitiesOf(context, idsIn(result)), (entities) =>
          andThen(edgesOf(entities, wanted), (edges) => ({
            edges,
            hasNextPage: entities.length > first || isPartial(result),
            hasPreviousPage: after !== null,
          })),
        );
      }),
    count: () => {
      const countedBy = (wanted: Wanted): Conditions =>
        rightsOf(context.declarations).guardsOf(pageOf(wanted)).length > 0 ? readable(wanted) : wanted.where;
      if (countedBy(sorted).length === 0 && within !== null)
        return context.reader.count(within.from, within.association);
      const countOf = (wanted: Wanted): StoreQuery => {
        const where = countedBy(wanted);
        return where.length === 0 ? { kind: 'count-of-type', type } : { kind: 'count-indexed', type, within, where };
      };
      return andThen(ask(countOf), ({ result }) => (result.kind === 'too-many' ? null : numberIn(result)));
    },
    cursor: ({ cursor }) => cursor?.() ?? '',
  });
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
  if (orders.length === 0) return ({ id, createdAt }) => encodeCursor({ time: createdAt, to: id });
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
    [valueForm, sortForm].some((formOf) => formOf(property).key === result.property);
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
        ? ['no index finds what a text contains, but @search finds its words and their parts']
        : [];
    case 'ids':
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

function positionOf(after: string | null | undefined, orders: readonly IndexOrder[]): IndexCursor | null {
  if (orders.length === 0) {
    const position = cursorOf(after);
    return position && { value: null, id: position.to };
  }
  if (typeof after !== 'string') return null;
  const position = decodeIndexCursor(after);
  const isOfThisOrder = position.order === undefined ? orders.length === 1 : position.order === orderKey(orders);
  if (isOfThisOrder && [position.value].flat().length === orders.length) return position;
  throw new GraphError('BAD_INPUT', 'after is a cursor of a list with another order: begin with the first page');
}
