/** What `where`, `orderBy` and `thenBy` ask of a list. It is the same for all rows of a field, so it is planned once in each run. */
import type { FilteredList } from '#server/declarations/filterable.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import type { Conditions, IndexOrder, WordsCondition } from '#server/graph/query/indexed-query.ts';
import { valueOfEntity } from '#server/graph/query/property-indexes.ts';
import { ordersIn } from '#server/graph/query/where.ts';
import type { Filterable, FormOf, OrderBy, Where } from '#server/graph/query/where.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import { valueIn } from '#server/graph/schema-names.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { ConnectionArguments } from './connections.ts';
import { filterableOf, statedConditions, type SchemaOfList } from './filterable.ts';

export interface ListArguments extends ConnectionArguments {
  readonly where?: Where | null;
  readonly orderBy?: OrderBy | null;
  readonly thenBy?: readonly OrderBy[] | null;
  /** Set by a search. */
  readonly words?: WordsCondition;
}

/** A property by which a list is sorted. */
export interface Column {
  /** The order of its values may change with the schema, so a cursor must name it. */
  readonly isChanging: boolean;
  readonly valueOf: (entity: Entity, edge: Pick<Association, 'properties'>) => string;
}

export interface ListPlan {
  readonly type: string;
  readonly asked: Filterable;
  readonly where: Conditions;
  readonly orders: readonly IndexOrder[];
  /** One for each order. */
  readonly columns: readonly Column[];
  /** Whether it finds or sorts by a property that not everybody may read. */
  readonly isGuarded: boolean;
  /** There is no order, and no condition but `since` and `until`. */
  readonly isPlain: boolean;
  /** Its cursors must name their order, since they would look like those of a search that is not sorted. */
  readonly isSearch: boolean;
  /** The same plan with another form of the values. */
  readonly withForm: (formOf: FormOf) => ListPlan;
}

export function planList(
  context: OperationContext,
  list: FilteredList,
  args: ListArguments,
  schema: SchemaOfList,
): ListPlan {
  const { type, association } = list;
  const asked = filterableOf(context, schema, list);
  const { since = null, until = null } = args;
  const hasTimes = association !== null && (since !== null || until !== null);
  const withForm = (formOf: FormOf): ListPlan => {
    const filter = args.where ? statedConditions(context, asked, args.where, formOf) : [];
    const stated = args.words ? [args.words, ...filter] : filter;
    const where: Conditions = hasTimes ? [{ kind: 'time', since, until }, ...stated] : stated;
    const orders =
      args.orderBy || args.thenBy ? ordersIn(asked, [args.orderBy ?? {}, ...(args.thenBy ?? [])], formOf) : [];
    const query = { kind: 'indexed', type, within: null, where, order: orders, after: null, length: 0 } as const;
    return {
      type,
      asked,
      where,
      orders,
      columns: orders.map((order) => columnOf(asked, order, formOf)),
      isGuarded: rightsOf(context.inForce).guardsOf(query).length > 0,
      isPlain: stated.length === 0 && orders.length === 0,
      isSearch: args.words !== undefined,
      withForm,
    };
  };
  return withForm(context.sortForm);
}

function columnOf(asked: Filterable, { property: key, isOfAssociation = false }: IndexOrder, formOf: FormOf): Column {
  const found = asked.properties
    .values()
    .find((each) => each.isOfAssociation === isOfAssociation && formOf(each.property).key === key);
  assert(found !== undefined, 'a list is sorted by one of its properties');
  const { property } = found;
  const { valueOf } = formOf(property);
  return {
    isChanging: key !== property.name,
    valueOf: (entity, edge) =>
      valueOf(isOfAssociation ? valueIn(property, edge.properties) : valueOfEntity(property, entity)),
  };
}
