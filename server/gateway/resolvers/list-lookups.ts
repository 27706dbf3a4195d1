/**
 * Answers a filtered or sorted list by a few look-ups instead of a query: if its conditions name the entities, as "liked by me" does, if they only
 * leave out named entities, or if the list is short. The edges come from the client's reader, so the rules apply as in any list.
 */
import { bound } from '#server/graph/bound.ts';
import { isOneOf } from '#server/graph/declarations.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { Condition, Conditions, IndexedList, IndexOrder } from '#server/graph/query/indexed-query.ts';
import { compareValues, Scan } from '#server/graph/query/scan.ts';
import { allOf, andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationContext } from '../context/operation-context.ts';
import type { ListPlan } from './list-plan.ts';
import { readPage, readPageBackwards, type Page, type PageRequest } from './pages.ts';

/** The most entries of one list that are checked and sorted here. */
const entriesMax = bound(32, { small: 3 });
/** After so many look-ups, a run leaves its lists to queries, which count as one each. */
const lookupsMax = 10_000;

export interface SortedPosition {
  readonly id: EntityId;
  /** One for each order. */
  readonly values: readonly string[];
}

export interface Match extends SortedPosition {
  readonly entity: Entity;
  readonly edge: Association;
}

/** The conditions that are decided here read nothing but an entity and its edge. */
const noGraph = { entity: () => undefined, list: () => undefined, association: () => undefined };

/** For all rows of one field in one run. Each method returns null if a query must answer. */
export class ListLookups {
  readonly #context: OperationContext;
  readonly #plan: ListPlan;
  readonly #isDecidedHere: boolean;
  /** No other entities can match. Null: the conditions do not name them. */
  readonly #named: readonly EntityId[] | null;
  /** All other entities match. Null: the conditions ask for more. */
  readonly #excluded: readonly EntityId[] | null;
  /** Null: there is none, or memory does not have its lists. */
  readonly #inverse: AssociationType | null;
  #scan: Scan | undefined;

  constructor(context: OperationContext, plan: ListPlan, inverse: AssociationType | null) {
    const { where, isGuarded } = plan;
    this.#context = context;
    this.#plan = plan;
    this.#isDecidedHere = !isGuarded && where.every(isAboutEntry);
    const named = where.find((each) => each.kind === 'ids');
    this.#named = named === undefined ? null : [...new Set(named.ids)];
    this.#excluded = isGuarded ? null : excludedBy(where);
    const isCached = (id: EntityId) => inverse !== null && context.unfiltered.cachedCount(id, inverse) !== undefined;
    this.#inverse = (this.#named ?? this.#excluded)?.every(isCached) === true ? inverse : null;
  }

  count(list: IndexedList): MaybePromise<number | null> {
    const excluded = this.#excludedFrom(list);
    if (excluded === null) return andThen(this.matches(list), lengthOf);
    const all = this.#context.reader.count(list.from, list.association);
    return andThen(this.#edgesTo(list, excluded), ({ length }) => andThen(all, (count) => count - length));
  }

  /** A page in the list's own order, if the conditions only leave out named entities. */
  pageOfOthers(
    list: IndexedList,
    { first, after }: Pick<PageRequest, 'first' | 'after'>,
    isBackwards: boolean,
  ): MaybePromise<Page<Association>> | null {
    const excluded = this.#excludedFrom(list);
    if (excluded === null) return null;
    const request = { from: list.from, type: list.association, first: first + excluded.length + 1, after };
    return andThen((isBackwards ? readPageBackwards : readPage)(this.#context.reader, request), (page) => {
      const edges = page.edges.filter(({ to }) => !excluded.includes(to));
      const hasNextPage = page.hasNextPage || edges.length > first;
      return { edges: edges.slice(0, first), hasNextPage, hasPreviousPage: after !== null };
    });
  }

  /** All entries that meet the conditions, in the order that is asked for. */
  matches(list: IndexedList): MaybePromise<readonly Match[] | null> {
    return this.#isDecidedHere ? andThen(this.#candidates(list), this.#matching) : null;
  }

  #candidates(list: IndexedList): MaybePromise<readonly Association[] | null> {
    if (this.#named !== null && this.#affords(this.#named.length)) return this.#edgesTo(list, this.#named);
    const { reader, unfiltered } = this.#context;
    if (!this.#affords(unfiltered.cachedCount(list.from, list.association) ?? Infinity)) return null;
    const prefix = reader.list(list.from, list.association, entriesMax + 1);
    return andThen(prefix, ({ edges, complete }) => (complete && edges.length <= entriesMax ? edges : null));
  }

  readonly #matching = (edges: readonly Association[] | null): MaybePromise<readonly Match[] | null> => {
    if (edges === null || edges.length === 0) return edges && [];
    const { unfiltered } = this.#context;
    return andThen(allOf(edges.map(({ to }) => unfiltered.entity(to))), (entities) =>
      edges
        .map((edge, nth) => this.#matchOf(edge, entities[nth] ?? null))
        .filter((match) => match !== null)
        .sort(this.#compare),
    );
  };

  #matchOf(edge: Association, entity: Entity | null): Match | null {
    const { type, where, columns } = this.#plan;
    if (entity === null || !isOneOf(type, entity.type)) return null;
    const isMet =
      where.length === 0 ||
      (this.#scan ??= new Scan(this.#context.declarations, noGraph)).meets({ entity, edge }, where);
    return isMet === true
      ? { id: edge.to, entity, edge, values: columns.map(({ valueOf }) => valueOf(entity, edge)) }
      : null;
  }

  readonly #compare = (left: Match, right: Match): number => {
    const { orders } = this.#plan;
    return orders.length === 0 ? comparePositions(left.edge, right.edge) : compareSorted(orders, left, right);
  };

  #edgesTo(list: IndexedList, ids: readonly EntityId[]): MaybePromise<readonly Association[]> {
    return andThen(allOf(ids.map((to) => this.#edgeTo(list, to))), existing);
  }

  /** Most rows have no such edge. The list that leads back shows that faster, since it is the same for all rows. */
  #edgeTo({ from, association, isIntact }: IndexedList, to: EntityId): MaybePromise<Association | null> {
    const { reader, unfiltered } = this.#context;
    const inverse = isIntact === true && this.#isWarm ? this.#inverse : null;
    if (inverse === null) return reader.association(from, association, to);
    return andThen(
      unfiltered.association(to, inverse, from),
      (back) => back && reader.association(from, association, to),
    );
  }

  /** The other entities are not read, so each edge must be known to lead to one. */
  #excludedFrom({ isIntact }: IndexedList): readonly EntityId[] | null {
    return isIntact === true && this.#excluded !== null && this.#affords(this.#excluded.length) ? this.#excluded : null;
  }

  #affords(entries: number): boolean {
    return entries <= 1 || (entries <= entriesMax && this.#isWarm);
  }

  /** Once values are missing, no more is read than needed: queries bound what is loaded, and all further runs must choose alike. */
  get #isWarm(): boolean {
    const { run, hasMissed, lookups } = this.#context.unfiltered;
    return run === 1 && !hasMissed && lookups < lookupsMax;
  }
}

/** Entities with the same values are sorted by id, in the direction of the last order. */
export function compareSorted(orders: readonly IndexOrder[], left: SortedPosition, right: SortedPosition): number {
  let sign = 1;
  for (let nth = 0; nth < orders.length; nth++) {
    sign = orders[nth]?.isDescending === true ? -1 : 1;
    const order = compareValues(left.values[nth] ?? '', right.values[nth] ?? '');
    if (order !== 0) return sign * order;
  }
  return sign * (left.id - right.id);
}

/** Whether an entity and its edge decide the condition quickly. `contains` folds a whole text. */
function isAboutEntry(condition: Condition): boolean {
  if (condition.kind === 'any') return condition.of.every((where) => where.every(isAboutEntry));
  if (condition.kind === 'not') return condition.where.every(isAboutEntry);
  return condition.kind === 'value' ? condition.operator !== 'contains' : condition.kind !== 'associated';
}

function excludedBy(where: Conditions): readonly EntityId[] | null {
  const ids: EntityId[] = [];
  for (const condition of where) {
    const negated = condition.kind === 'not' && condition.where.length === 1 ? condition.where[0] : undefined;
    if (negated?.kind !== 'ids') return null;
    ids.push(...negated.ids);
  }
  return [...new Set(ids)];
}

function existing(edges: readonly (Association | null)[]): readonly Association[] {
  return edges.filter((edge) => edge !== null);
}

function lengthOf(matches: readonly Match[] | null): number | null {
  return matches && matches.length;
}
