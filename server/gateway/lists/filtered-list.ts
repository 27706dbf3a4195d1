/** Lists with `where`, `orderBy` and `thenBy`: conditions on their entities, and the properties by which they are sorted. */
import { idsIn, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import {
  comparePositions,
  decodeCursor,
  decodeIndexCursor,
  encodeIndexCursor,
  type IndexCursor,
} from '#server/graph/opaque-text.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { Conditions, IndexedList, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { reversed, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { inTextOrderOf } from '#server/graph/query/former-texts.ts';
import { compareSorted } from '#server/graph/query/directions.ts';
import { isScattered } from '#server/graph/query/operators.ts';
import {
  edgeTime,
  formsOf,
  indexValue,
  isTextOrder,
  listOrder,
  numberOf,
  valueForm,
} from '#server/graph/query/property-indexes.ts';
import { propertyName } from '#server/graph/schema-names.ts';
import type { Filterable, ListProperty } from '#server/graph/query/where.ts';
import { andThen, allOf, type MaybePromise } from '../context/maybe-promise.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { OperationContext } from '../operation/operation-context.ts';
import { declaredEntity } from '../resolvers/arguments.ts';
import { conditionsForReader } from './caller-in-where.ts';
import { allOfType, edgeTo, entitiesOf, isPartial, numberIn, twoWayConnection } from './connections.ts';
import { associationConnection, cursorOfEdge, type Connection, type Edge } from './connections.ts';
import { presentCursor } from './former-cursors.ts';
import { listFieldOf, type ListField, type Row } from './list-field.ts';
import { countedConditions, planList, type ListArguments, type ListPlan } from './list-plan.ts';
import type { Page } from './pages.ts';
import type { TwoWayList } from './paging.ts';
import type { FieldInfo } from '../resolvers/resolver.ts';
import { StepMeter } from '../context/long-work.ts';

/** The list of associations of one row. */
export interface RowList extends Row {
  readonly field: ListField;
}

interface Answer {
  readonly result: StoreResult;
  readonly plan: ListPlan;
}

/** All entities of a type. */
export function listOfType(context: OperationContext, name: string, args: ListArguments, info: FieldInfo): Connection {
  const { type } = declaredEntity(context.declarations, name);
  const plan = planList(context, { type, association: null }, args, info);
  return plan.isPlain ? allOfType(context, type, args) : twoWayConnection(new FilteredList(context, plan, null), args);
}

/** The resolver of a list of associations. Only one with conditions, an order or a range of time needs a plan. */
export function associationList(type: string) {
  const fieldOf = listFieldOf(type);
  return ({ id: from }: Pick<Entity, 'id'>, args: ListArguments, context: OperationContext, info: FieldInfo) => {
    const isPlanned = args.where || args.orderBy || args.thenBy || (args.since ?? args.until ?? null) !== null;
    const field = isPlanned ? fieldOf(args, context, info) : null;
    if (field === null) return associationConnection(context, { from, type }, args);
    return filteredAssociations(context, { field, from }, args);
  };
}

function filteredAssociations(context: OperationContext, row: RowList, args: ListArguments): Connection {
  const { field, from } = row;
  if (field.plan.isPlain) {
    const count = field.plan.where.length === 0 ? undefined : () => new FilteredList(context, field.plan, row).count();
    return associationConnection(context, { from, type: field.listOf(from).association }, args, count);
  }
  // A cached part must note what it reads, and so must a plan.
  const made = context.unfiltered.isInPart || context.plans !== null ? null : field.connections;
  const connection = made?.get(from) ?? twoWayConnection(new FilteredList(context, field.plan, row), args);
  made?.set(from, connection);
  return connection;
}

class FilteredList implements TwoWayList<Edge, IndexCursor> {
  readonly #context: OperationContext;
  readonly #plan: ListPlan;
  /** The list of associations that it filters. Null if it lists a whole type. */
  readonly #row: RowList | null;

  constructor(context: OperationContext, plan: ListPlan, row: RowList | null) {
    this.#context = context;
    this.#plan = plan;
    this.#row = row;
  }

  get #within(): IndexedList | null {
    return this.#row && this.#row.field.listOf(this.#row.from);
  }

  readonly cursor = cursorOfEdge;

  positionOf(cursor: string, argument: string): IndexCursor {
    const { orders, isSearch } = this.#plan;
    if (orders.length === 0) {
      const { time, to } = decodeCursor(cursor);
      return { value: this.#within && indexValue(edgeTime, time), id: to };
    }
    const position = inTextOrderOf(orders, decodeIndexCursor(cursor));
    const isOfThisOrder =
      position.order === undefined ? orders.length === 1 && !isSearch : position.order === orderKey(orders);
    if (isOfThisOrder && [position.value].flat().length === orders.length) return position;
    throw ofAnotherOrder(argument);
  }

  presentCursor(cursor: string): MaybePromise<string> {
    const within = this.#plan.orders.length === 0 ? this.#within : null;
    return within === null ? cursor : presentCursor(this.#context, within, cursor);
  }

  compare(edge: Edge, position: IndexCursor): number {
    const { orders } = this.#plan;
    if (position.value === null) return position.id - edge.to;
    if (orders.length === 0) return comparePositions(edge, inListOrder(position));
    const own = decodeIndexCursor(this.cursor(edge));
    if (own.order !== position.order) throw ofAnotherOrder('the end of the page');
    return compareSorted(orders, own, position);
  }

  forwards(length: number, after: IndexCursor | null, end?: IndexCursor): MaybePromise<Page<Edge>> {
    return this.#page(this.#pageByLoop(length, after, false, end), length, after, false);
  }

  backwards(length: number, before: IndexCursor | null): MaybePromise<Page<Edge>> {
    return this.#page(this.#pageByLoop(length, before, true), length, before, true);
  }

  count(): MaybePromise<number | null> {
    const row = this.#row;
    if (row === null) return this.#countByQuery();
    const { where, isGuarded } = this.#plan;
    const whole = where.length === 0 && !isGuarded ? this.#within : null;
    if (whole?.isIntact === true && this.#context.unfiltered.isDeleting() === false)
      return this.#context.reader.count(whole.from, whole.association);
    const looped = row.field.count(row);
    return typeof looped === 'number' ? looped : this.#countAfter(looped);
  }

  #countAfter(looped: MaybePromise<number | undefined>): MaybePromise<number | null> {
    return andThen(looped, (count) => count ?? this.#countByQuery());
  }

  /** The page of the loop, or else that of a query. */
  #page(
    looped: MaybePromise<Page<Edge> | undefined>,
    length: number,
    start: IndexCursor | null,
    isBackwards: boolean,
  ): MaybePromise<Page<Edge>> {
    return andThen(looped, (page) => page ?? this.#pageByQuery(length, start, isBackwards));
  }

  #pageByLoop(
    length: number,
    start: IndexCursor | null,
    isBackwards: boolean,
    end?: IndexCursor,
  ): MaybePromise<Page<Edge> | undefined> {
    if (this.#row === null || this.#isByValue(start)) return undefined;
    const { field } = this.#row;
    const isInOwnOrder = this.#plan.orders.length === 0;
    const head =
      isInOwnOrder && !isBackwards
        ? { length: length + 1, after: start && inListOrder(start), end: end ? inListOrder(end) : null }
        : null;
    return field.withMatches(this.#row, head, (matches) => {
      const sign = isBackwards ? -1 : 1;
      const all =
        isInOwnOrder || matches.length === 0 ? beyond(matches, start, sign) : sortedBeyond(field, matches, start, sign);
      const hasNextPage = all.length > length;
      return { edges: hasNextPage ? all.slice(0, length) : all, hasNextPage, hasPreviousPage: start !== null };
    });
  }

  #countByQuery(): MaybePromise<number | null> {
    const within = this.#within;
    const countOf = (plan: ListPlan): StoreQuery => {
      return { kind: 'count-indexed', type: plan.type, within, where: countedConditions(plan) };
    };
    return andThen(this.#ask(countOf, null), ({ result }) => (result.kind === 'too-many' ? null : numberIn(result)));
  }

  #pageByQuery(length: number, start: IndexCursor | null, isBackwards: boolean): MaybePromise<Page<Edge>> {
    const within = this.#within;
    const after = start && { value: start.value, id: start.id };
    const queryOf = ({ type, where, orders }: ListPlan): IndexedQuery => {
      const order = orders.length > 1 ? orders : (orders[0] ?? (within && listOrder));
      const query: IndexedQuery = { kind: 'indexed', type, within, where, order, after, length: length + 1 };
      return isBackwards ? reversed(query) : query;
    };
    return andThen(this.#ask(queryOf, start), ({ result, plan }) => {
      if (result.kind === 'too-many') throw tooMany(result.checked, plan.where);
      return andThen(entitiesOf(this.#context, idsIn(result)), (entities) =>
        andThen(this.#edgesOf(entities.slice(0, length), plan), (edges) => ({
          edges,
          hasNextPage: entities.length > length || isPartial(result),
          hasPreviousPage: start !== null,
        })),
      );
    });
  }

  /**
   * An enum is sorted by its values while the index of its order is not built. A text is not, since comparisons would then heed its case. For clients
   * of 0.1.0: both are sorted by their values after a cursor of that release.
   */
  #ask(queryOf: (plan: ListPlan) => StoreQuery, start: IndexCursor | null): MaybePromise<Answer> {
    const sorted = this.#plan;
    const byValue = (): ListPlan => sorted.withForm(valueForm);
    const row = this.#row;
    const resultOf = (plan: ListPlan): MaybePromise<StoreResult> =>
      andThen(
        row?.field.conditionsAt(row.from, plan.where) ?? conditionsForReader(this.#context, plan.where),
        (where) => this.#context.reader.query(queryOf(where === plan.where ? plan : { ...plan, where })),
      );
    const ask = (plan: ListPlan): MaybePromise<Answer> =>
      andThen(resultOf(plan), (result) =>
        result.kind === 'index-missing' &&
        !isTextOrder(result.property) &&
        plan === sorted &&
        start?.order === undefined
          ? ask(byValue())
          : { result: available(result, plan.asked), plan },
      );
    return ask(this.#isByValue(start) ? byValue() : sorted);
  }

  #isByValue(start: IndexCursor | null): boolean {
    return start !== null && start.order === undefined && this.#plan.columns.some(({ isChanging }) => isChanging);
  }

  /** Without the entities that have left the list in the meantime. The query has applied the rules of the edges. */
  #edgesOf(entities: readonly (Entity | null)[], plan: ListPlan): MaybePromise<readonly Edge[]> {
    const list = this.#within;
    const edgeOf = (entity: Entity): MaybePromise<Edge | null> =>
      andThen<Edge | null, Edge | null>(
        list ? this.#context.unfiltered.association(list.from, list.association, entity.id) : edgeTo(entity),
        (edge) => edge && listedEdge(plan, entity, edge),
      );
    const edges = allOf(entities.map((entity) => entity && edgeOf(entity)));
    return andThen(edges, (all) => all.filter((edge) => edge !== null));
  }
}

/** The edges beyond a position in the list's own order, the nearest first. The sign is negative for reading backwards. */
function beyond(edges: readonly Association[], start: IndexCursor | null, sign: number): readonly Edge[] {
  const position = start && inListOrder(start);
  const rest = position === null ? edges : edges.filter((edge) => sign * comparePositions(edge, position) > 0);
  return sign < 0 ? rest.toReversed() : rest;
}

/** The same in the order of the field. */
function sortedBeyond(
  field: ListField,
  edges: readonly Association[],
  start: IndexCursor | null,
  sign: number,
): readonly Edge[] {
  const { plan } = field;
  const rows = edges.map((edge) => {
    const entity = field.entityOf(edge);
    return { id: edge.to, value: plan.columns.map(({ valueOf }) => valueOf(entity, edge, field.meter)), entity, edge };
  });
  return (start === null ? rows : rows.filter((row) => sign * compareSorted(plan.orders, row, start) > 0))
    .sort((one, other) => sign * compareSorted(plan.orders, one, other))
    .map(({ entity, edge }) => new SortedEdge(plan, entity, edge));
}

function inListOrder({ value, id }: IndexCursor): ListPosition {
  return { time: numberOf(String(value)), to: id };
}

function listedEdge(plan: ListPlan, entity: Entity, edge: Edge): Edge {
  return plan.orders.length === 0 ? edge : new SortedEdge(plan, entity, edge);
}

/** An edge whose cursor holds the values by which its list is sorted. */
class SortedEdge implements Edge {
  readonly time: number;
  readonly to: EntityId;
  readonly #plan: ListPlan;
  readonly #entity: Entity;
  readonly #edge: Edge;
  #cursor: string | undefined;

  constructor(plan: ListPlan, entity: Entity, edge: Edge) {
    this.time = edge.time;
    this.to = edge.to;
    this.#plan = plan;
    this.#entity = entity;
    this.#edge = edge;
  }

  get type(): Edge['type'] {
    return this.#edge.type;
  }

  /** Large properties are parsed only when they are read. */
  get properties(): Edge['properties'] {
    return this.#edge.properties;
  }

  /** It is kept, since each alias would fold the texts again. */
  cursor(): string {
    return (this.#cursor ??= this.#encode(new StepMeter()));
  }

  #encode(meter: StepMeter): string {
    const { columns, orders, isSearch } = this.#plan;
    const [value = '', ...others] = columns.map(({ valueOf }) => valueOf(this.#entity, this.#edge, meter));
    const order = isSearch || others.length > 0 || columns[0]?.isChanging === true ? orderKey(orders) : undefined;
    return encodeIndexCursor({ value: others.length === 0 ? value : [value, ...others], id: this.to, order });
  }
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
  const unnamed = result.property === '@search' ? 'the searched words' : 'a property';
  const name = property === undefined ? unnamed : propertyName(property);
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
    case 'value':
      return isScattered(condition)
        ? ['no index finds what a string contains, but @search finds its words and their parts']
        : [];
    case 'ids':
    case 'time':
    case 'type':
    case 'deleting':
    case 'words':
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
