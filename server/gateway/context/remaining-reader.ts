/**
 * The graph as it will be when the large deletions have ended. While one is under way, every look-up of a `Reader` passes through here, below the rules.
 * So resolvers, rules and exports see no doomed entity, and need not know of deletions. Only counts may lag.
 *
 * Most results have no doomed entity. So a list or a page is first read as usual and checked, and only otherwise asked with a further condition.
 */
import { bound } from '#server/graph/bound.ts';
import { idsIn, withAllConditions, type ListPrefix } from '#server/graph/cache-key.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { amongStaying, areDoomed, cascadesFrom } from '#server/graph/deletion/doomed-conditions.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { HeadStream, PageFill } from '#server/graph/lists/page-fill.ts';
import type { Conditions, IndexedCountQuery, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { edgeTime, indexValue, listOrder } from '#server/graph/query/property-indexes.ts';
import { not } from '#server/graph/rules/logic.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from './maybe-promise.ts';
import type { LongWork } from './long-work.ts';
import { answerOf, QueryHead } from './query-head.ts';

/** This many doomed entries at the head of a list are skipped one by one. A query finds what follows more. */
const skippedMax = bound(256, { small: 1 });
/** A query misses doomed entities that are too far below their mark. Up to this many of them are skipped in its result. */
const missedMax = 10_000;

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { readonly kind: Kind }>;
type ListQuery = Extract<StoreQuery, { readonly length: number }>;

interface RemainingOptions {
  /** With the doomed entities. */
  readonly stored: Omit<RemainingReader, 'ifUnaffected'>;
  readonly reader: { readonly work: LongWork; charge(lookups: number): void };
  readonly declarations: Declarations;
}

/** For one run. */
export class RemainingReader {
  readonly #stored: RemainingOptions['stored'];
  readonly #reader: RemainingOptions['reader'];
  readonly #declarations: Declarations;
  /** Parts of an answer share it without its dependencies, since the commit that dooms an entity outdates all answers. */
  readonly #areDoomed = new Map<EntityId, boolean>();

  constructor({ stored, reader, declarations }: RemainingOptions) {
    this.#stored = stored;
    this.#reader = reader;
    this.#declarations = declarations;
  }

  entity(id: EntityId): MaybePromise<Entity | null> {
    return andThen(this.#stored.entity(id), (entity) => entity && this.#unlessDoomed([id], entity));
  }

  unique(type: EntityType, key: string): MaybePromise<EntityId | null> {
    return andThen(this.#stored.unique(type, key), (id) => (id === null ? null : this.#unlessDoomed([id], id)));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    const ends = this.#outlivesEnd(type) ? [from] : [from, to];
    return andThen(this.#stored.association(from, type, to), (edge) => edge && this.#unlessDoomed(ends, edge));
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    return andThen(this.#isDoomed(from), (isDoomed) => (isDoomed ? 0 : this.#stored.count(from, type)));
  }

  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    const page = { kind: 'page', from, type, after: null, since: null, until: null, length } as const;
    return perform(this.#edges(page, (wanted) => this.#stored.list(from, type, wanted)));
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    return perform(this.#query(this.#amongStaying(query)));
  }

  /** For a caller that can do without the result. Undefined: `ask` has none, or one that may have doomed entities. */
  ifUnaffected(query: StoreQuery, ask: (query: StoreQuery) => StoreResult | undefined): StoreResult | undefined {
    const result = 'length' in query && query.kind !== 'groups' ? ask(this.#amongStaying(query)) : undefined;
    return result && idsIn(result).every((id) => this.#isDoomed(id) === false) ? result : undefined;
  }

  *#query(query: StoreQuery): Waiting<StoreResult> {
    switch (query.kind) {
      case 'page': {
        const read = (length: number) =>
          andThen(this.#stored.query({ ...query, length }), (page) => (page.kind === 'page' ? page : noEdges));
        return { ...(yield* this.#edges(query, read)), kind: 'page' };
      }
      case 'indexed':
      case 'find':
      case 'rank':
        return (yield* this.#checked(query, { hasFallback: true })) ?? (yield* this.#filled(this.#ofStaying(query)));
      case 'random':
      case 'most-connected':
        return yield* this.#filled(query);
      case 'count-indexed':
        return yield* this.#count(query);
      case 'groups':
      case 'count-found':
        return yield* waitFor(this.#stored.query(this.#ofStaying(query)));
      default:
        return yield* waitFor(this.#stored.query(query));
    }
  }

  /** The doomed entities are subtracted, since the database finds those from their marks. */
  *#count(query: IndexedCountQuery): Waiting<StoreResult> {
    const { type, within, where } = query;
    const counts: MaybePromise<StoreResult>[] = [
      where.length === 0 && within?.isIntact === true
        ? andThen(this.#stored.count(within.from, within.association), (value) => ({ kind: 'number', value }))
        : this.#stored.query(query),
      this.#stored.query(withMore(query, areDoomed(this.#declarations, type))),
    ];
    const results = yield* waitFor(allOf(counts));
    const [all = 0, doomed = 0] = results.map((each) => (each.kind === 'number' ? each.value : 0));
    return results.find(({ kind }) => kind !== 'number') ?? { kind: 'number', value: all - doomed };
  }

  /** `read`: the first stored edges of the page. */
  *#edges(page: QueryOf<'page'>, read: (length: number) => MaybePromise<ListPrefix>): Waiting<ListPrefix> {
    const { from, type, length } = page;
    if (yield* waitFor(this.#isDoomed(from))) return noEdges;
    if (this.#outlivesEnd(type)) return yield* waitFor(read(length));
    const staying = (edges: readonly Association[]) => this.#staying(edges, ({ to }) => to);
    const fill = new PageFill(new HeadStream((wanted) => waitFor(read(wanted))), staying, length + skippedMax);
    const isFilled = (yield* fill.upTo(length)) || fill.found.length === fill.checked;
    if (isFilled)
      return { edges: fill.found.slice(0, length), complete: fill.head.complete && fill.found.length <= length };
    const toType = this.#declarations.associations.get(type)?.toType;
    const found = toType === undefined ? null : yield* this.#filled(this.#ofStaying(entriesOf(page, toType)));
    if (found?.kind !== 'ids') throw tooManyDoomed();
    const edges = yield* waitFor(this.#reader.work.map(found.ids, (to) => this.#stored.association(from, type, to)));
    return { edges: edges.filter((edge) => edge !== null), complete: found.ids.length < length && !found.isPartial };
  }

  *#filled(query: ListQuery): Waiting<StoreResult> {
    const result = yield* this.#checked(query, { hasFallback: false });
    if (result === null) throw tooManyDoomed();
    return result;
  }

  /** Leaves out the doomed entities. Null: too few are left. */
  *#checked(query: ListQuery, options: { readonly hasFallback: boolean }): Waiting<StoreResult | null> {
    const skipped = options.hasFallback ? skippedMax : missedMax;
    const ask = (length: number) => answerOf(this.#stored, { ...query, length });
    const head = new QueryHead(ask, (ids) => perform(this.#staying(ids, (id) => id)), query.length + skipped);
    return (yield* head.first(query.length, options)) ?? head.unchanged;
  }

  #amongStaying(query: StoreQuery): StoreQuery {
    return withAllConditions(query, (where) => amongStaying(this.#declarations, where));
  }

  #ofStaying<Query extends WithConditions>(query: Query): Query {
    return withMore(query, not(areDoomed(this.#declarations, query.type)));
  }

  /** An association without an inverse stays when its end is deleted. */
  #outlivesEnd(type: AssociationType): boolean {
    return this.#declarations.associations.get(type)?.inverse === null;
  }

  #unlessDoomed<Value>(ids: readonly EntityId[], value: Value): MaybePromise<Value | null> {
    return andThen(allOf(ids.map((id) => this.#isDoomed(id))), (are) => (are.includes(true) ? null : value));
  }

  *#staying<Item>(items: readonly Item[], idOf: (item: Item) => EntityId): Waiting<readonly Item[]> {
    const isDoomed = (item: Item) => this.#isDoomed(idOf(item));
    const are = yield* waitFor(
      items.length <= listLengthMax ? allOf(items.map(isDoomed)) : this.#reader.work.map(items, isDoomed),
    );
    return items.filter((_, position) => !are[position]);
  }

  #isDoomed(id: EntityId): MaybePromise<boolean> {
    return this.#areDoomed.get(id) ?? perform(this.#searchMark(id));
  }

  /** Goes up the cascades, which may be long or form a cycle. */
  *#searchMark(start: EntityId): Waiting<boolean> {
    const children = new Map<EntityId, EntityId | undefined>([[start, undefined]]);
    for (const id of children.keys()) {
      const known = this.#areDoomed.get(id);
      const entity = known === undefined ? yield* this.#discounted(this.#stored.entity(id)) : null;
      if (known === true || typeof entity?.deletingKey === 'string') {
        for (let each: EntityId | undefined = id; each !== undefined; each = children.get(each))
          this.#areDoomed.set(each, true);
        return true;
      }
      for (const { type, wasList } of entity === null ? [] : cascadesFrom(this.#declarations, entity.type)) {
        const { edges } = yield* this.#discounted(this.#stored.list(id, type, wasList ? listLengthMax : 1));
        for (const { to } of edges) if (!children.has(to)) children.set(to, id);
      }
    }
    for (const id of children.keys()) this.#areDoomed.set(id, false);
    return false;
  }

  /** These look-ups count a sixteenth. A query that is within its limit should stay so during a deletion, but still needs a bound. */
  #discounted<Value>(value: MaybePromise<Value>): ReturnType<typeof waitFor<Value>> {
    this.#reader.charge(1 / 16 - 1);
    return waitFor(value);
  }
}

const noEdges: ListPrefix = { edges: [], complete: true };

type WithConditions = QueryOf<'indexed' | 'count-indexed' | 'groups' | 'find' | 'count-found' | 'rank'>;

/** Like those of rules, these conditions are checked for any number of entities. */
function withMore<Query extends WithConditions>(query: Query, more: Conditions): Query {
  const counted = 'within' in query && { ruleConditions: (query.ruleConditions ?? 0) + more.length };
  return { ...query, where: [...(query.where ?? []), ...more], ...counted };
}

/** The query that finds the ends of a page of edges. */
function entriesOf(page: QueryOf<'page'>, type: string): IndexedQuery {
  const { from, after, since, until, isOldestFirst = false, length } = page;
  return {
    kind: 'indexed',
    type,
    within: { from, association: page.type },
    where: since === null && until === null ? [] : [{ kind: 'time', since, until }],
    order: { ...listOrder, isDescending: !isOldestFirst },
    after: after && { value: indexValue(edgeTime, after.time), id: after.to },
    length,
  };
}

function tooManyDoomed(): GraphError {
  return new GraphError('BUSY', 'too many entities of this list are still being deleted: try again');
}
