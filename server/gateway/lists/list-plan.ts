/**
 * What `where`, `orderBy` and `thenBy` ask of a list. It is the same for all rows of a field, so it is planned once in each
 * run. The field keeps its last plan, so all operations with the same conditions and orders share it.
 */
import type { FieldNode } from 'graphql';
import type { FilteredList } from '#server/declarations/filterable.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';
import { oncePer } from '#server/graph/once-per.ts';
import type { Condition, Conditions, IndexOrder, WordsCondition } from '#server/graph/query/indexed-query.ts';
import { sortForm } from '#server/graph/query/property-indexes.ts';
import { conditionsOf, ordersIn } from '#server/graph/query/where.ts';
import type { Filterable, FormOf, OrderBy, Where } from '#server/graph/query/where.ts';
import { rightsOf } from '#server/graph/rules/read-rights.ts';
import type { StoredSchema } from '#server/graph/stored-schema.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { documentBytes } from '../memory/estimates.ts';
import { checkIsMe } from './caller-in-where.ts';
import type { ConnectionArguments } from './connections.ts';
import { filterableOf, hasShortenedBound } from './filterable.ts';
import { isForLoop, planLoop, type LoopPlan } from './loop-plan.ts';
import type { FieldInfo } from '../resolvers/resolver.ts';
import type { Meter } from '#server/graph/query/steps.ts';
import { meteredValue } from '#server/graph/query/scan.ts';

export interface ListArguments extends ConnectionArguments {
  readonly where?: Where | null;
  readonly orderBy?: OrderBy | null;
  readonly thenBy?: readonly OrderBy[] | null;
  /** Set by a search. */
  readonly words?: WordsCondition;
}

interface PlannedList extends FilteredList {
  /** Adds what else it can be sorted by. */
  readonly withOrders?: (own: Filterable['properties']) => Filterable['properties'];
}

/** A property by which a list is sorted. */
export interface Column {
  /** The order of its values may change with the schema, so a cursor must name it. */
  readonly isChanging: boolean;
  readonly valueOf: (entity: Entity, edge: Pick<Association, 'properties'>, meter: Meter) => string;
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
  /** For a list of associations. */
  readonly loop: LoopPlan | null;
  readonly isForLoop: boolean;
  /** The same plan with another form of the values. */
  readonly withForm: (formOf: FormOf) => ListPlan;
}

/** A plan that refers to nothing of an operation. */
interface SharedPlan {
  readonly plan: Omit<ListPlan, 'withForm'>;
  /** Its conditions compare with more of a text than an index holds. */
  readonly isPartial: boolean;
  /** What the document has counted for the plans of this field: the size of the largest. */
  readonly paidBytes: number;
  /** It holds while the following members stay the same. */
  readonly key: string;
  readonly association: FilteredList['association'];
  readonly inForce: Declarations;
  readonly stored: StoredSchema | null;
  readonly formOf: FormOf;
}

/** These plans count as memory of their documents. */
const sharedPlans = new WeakMap<FieldNode, SharedPlan>();
/** A plan is not kept if the JSON of its arguments is longer. */
const keyLengthMax = 2_000;

export function planList(context: OperationContext, list: PlannedList, args: ListArguments, info: FieldInfo): ListPlan {
  const key = Object.isFrozen(args) ? keyOfConstant(args) : keyOfArguments(args);
  const [node] = info.fieldNodes;
  const withForm = (formOf: FormOf): ListPlan => {
    let shared = node && sharedPlans.get(node);
    if (
      shared?.key !== key ||
      shared.association !== list.association ||
      shared.plan.type !== list.type ||
      shared.inForce !== context.inForce ||
      shared.stored !== context.storedSchema() ||
      shared.formOf !== formOf
    ) {
      const paidBytes = shared?.paidBytes ?? 0;
      const unpaidBytes = Math.max(0, documentBytes.plan + key.length * documentBytes.planCharacter - paidBytes);
      shared = {
        paidBytes: paidBytes + unpaidBytes,
        key,
        association: list.association,
        ...newPlan(context, filterableOf(context, info, list), list, args, formOf),
      };
      const isKept = key.length <= keyLengthMax && (unpaidBytes === 0 || info.keep?.(unpaidBytes) === true);
      if (node && isKept) sharedPlans.set(node, shared);
    }
    if (shared.isPartial) context.markPartial('where');
    return { withForm, ...shared.plan };
  };
  return withForm(sortForm);
}

/** The conditions for a count. A sorted list lacks the entities whose value the client may not read, and these hold for all others. */
export function countedConditions({ isGuarded, orders, where }: ListPlan): Conditions {
  const readable = ({ property, isOfAssociation = false }: IndexOrder): Condition => {
    return { kind: 'value', property, isOfAssociation, operator: '>=', values: [''] };
  };
  return isGuarded ? [...where, ...orders.map(readable)] : where;
}

function keyOfArguments({ where, orderBy, thenBy, since, until, words }: ListArguments): string {
  return JSON.stringify([where, orderBy, thenBy, since, until, words]);
}

const keyOfConstant = oncePer(keyOfArguments);

function newPlan(
  context: OperationContext,
  asked: Filterable,
  { type, association, withOrders }: PlannedList,
  args: ListArguments,
  formOf: FormOf,
): Omit<SharedPlan, 'paidBytes' | 'key' | 'association'> {
  const { inForce } = context;
  const { since = null, until = null } = args;
  const hasTimes = association !== null && (since !== null || until !== null);
  const filter = args.where ? conditionsOf(asked, args.where, formOf) : [];
  checkIsMe(context.declarations, type, filter);
  const stated = args.words ? [args.words, ...filter] : filter;
  const where: Conditions = hasTimes ? [{ kind: 'time', since, until }, ...stated] : stated;
  const sorted = withOrders ? { ...asked, properties: withOrders(asked.properties) } : asked;
  const orders =
    args.orderBy || args.thenBy ? ordersIn(sorted, [args.orderBy ?? {}, ...(args.thenBy ?? [])], formOf) : [];
  const query = { kind: 'indexed', type, within: null, where, order: orders, after: null, length: 0 } as const;
  const plan = {
    type,
    asked,
    where,
    orders,
    columns: orders.map((order) => columnOf(sorted, order, formOf)),
    isGuarded: rightsOf(inForce).guardsOf(query).length > 0,
    isPlain: stated.length === 0 && orders.length === 0,
    isSearch: args.words !== undefined,
    loop: association && planLoop(inForce, association, where),
    isForLoop: association !== null && isForLoop(inForce, query),
  };
  return { plan, isPartial: hasShortenedBound(filter), inForce, stored: context.storedSchema(), formOf };
}

function columnOf(asked: Filterable, order: IndexOrder, formOf: FormOf): Column {
  const { property: key, isOfAssociation = false } = order;
  const found = asked.properties
    .values()
    .find((each) => each.isOfAssociation === isOfAssociation && formOf(each.property).key === key);
  assert(found !== undefined, 'a list is sorted by one of its properties');
  const { property } = found;
  const index = { property, form: formOf(property) };
  return {
    isChanging: key !== property.name,
    valueOf: (entity, edge, meter) => meteredValue(index, entity, edge, order, meter) ?? '',
  };
}
