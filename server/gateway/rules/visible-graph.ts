/**
 * The graph as seen by a client that is restricted by rules: entities and associations that it may not read do not exist, and properties that it may not
 * read have no value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 *
 * What the cache has, and the head of a list in the database, is checked one by one. For everything else, the database applies the rules.
 */
import { bound } from '#server/graph/bound.ts';
import { idsIn, withOnly, type ListPrefix, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { asFind, asIndexed, asIndexedCount } from '#server/graph/query/general-queries.ts';
import type { AnyIndexedQuery, Conditions, IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import type { FindQuery } from '#server/graph/query/word-search.ts';
import { isOpen, noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { followsAssociation } from '#server/graph/rules/logic.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { allOf, andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { RunMemo } from '../context/run-memo.ts';
import { checkedMax, firstVisible, longList } from './first-visible.ts';
import {
  ReadAuthorizer,
  type Authorizer,
  type AuthorizerOptions,
  type Share,
  type VisibleEntity,
} from './read-authorizer.ts';
import type { UnfilteredReader } from './scanned-reader.ts';
import { VisibleCounts, type EntityCheck, type VisibleList } from './visible-counts.ts';
import { VisibleEntities } from './visible-entities.ts';
import { answered, nothingFor, tooManyHidden, VisibleQueries } from './visible-queries.ts';

/** For a page, so many times its length is read without rules. That is enough unless most entities are hidden. */
const headFactor = 4;
const shortHeadFactors = [1.4, 2];
/** Checking this many entries of a list counts as one look-up. Their decisions may all be known, and then take none. */
const edgesPerLookup = 16;
/** A list of up to so many edges is read even if a rule names the visible ones. Once it is cached, it answers for all clients. */
const shortList = bound(16, { small: 1 });

const emptyPrefix: ListPrefix = { edges: [], complete: true };
/** A list without any edges, visible or hidden. It is the same for all clients, so a cached part needs no decision about it. */
export const emptyForAll: ListPrefix = { edges: [], complete: true };

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { readonly kind: Kind }>;
type PageQuery = QueryOf<'entities-of-type' | 'search' | 'find' | 'indexed'>;

/** How a page is found: without any check, by checking the head of its list, or with the rules as further conditions. */
export type PagePlan = 'unchecked' | 'head' | 'with-rules';

export class VisibleGraph implements GraphReader {
  readonly #reader: UnfilteredReader;
  readonly #rights: ReadRights;
  readonly #authorizer: Authorizer;
  readonly #queries: VisibleQueries;
  readonly #entities: VisibleEntities;
  readonly #counts: VisibleCounts;
  /** By the type and the owner of a list. */
  readonly #shares = new Map<AssociationType, RunMemo<EntityId, Share>>();

  constructor(options: AuthorizerOptions, authorizer: Authorizer = new ReadAuthorizer(options)) {
    const { reader, declarations } = options;
    this.#reader = reader;
    this.#rights = rightsOf(declarations);
    this.#authorizer = authorizer;
    this.#queries = new VisibleQueries(options, this.#authorizer);
    this.#entities = new VisibleEntities(reader, this.#rights, authorizer);
    this.#counts = new VisibleCounts(options, authorizer, this.#queries, (list, edges, sees) =>
      this.#edgesOf(list, edges, sees),
    );
  }

  entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    return andThen(this.#reader.entity(id), this.#entities.visible);
  }

  /** A property that the client may not read finds nothing. */
  unique(space: string, key: string): MaybePromise<EntityId | null> {
    const found = andThen(this.#reader.unique(space, key), (id) => (id === null ? null : this.entity(id)));
    return andThen(found, (entity) =>
      entity !== null && this.#rights.isFoundBy(entity, space, key) ? entity.id : null,
    );
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return andThen(this.#reader.association(from, type, to), (edge) => edge && this.#visibleEdge(edge));
  }

  #visibleEdge(edge: Association): MaybePromise<Association | null> {
    return andThen(this.sees(edge), (isVisible) => (isVisible ? edge : null));
  }

  /** Whether the client may read an association and both of its ends. It must exist. */
  sees(edge: Pick<Association, 'from' | 'type' | 'to'>): MaybePromise<boolean> {
    const { from, type, to } = edge;
    const { fromType, toType, isToOpen } = this.#rights.listOf(type);
    const seesEnd =
      isToOpen ||
      andThen(this.#shareOf(from, type), (share) => {
        if (share === 'all') this.#entities.allow(to, toType);
        return share === 'all' || (share !== 'none' && this.#seesListed({ association: type, share }, to));
      });
    const seesOwner = this.isVisible(from, fromType);
    const seesEdge = this.allowsEdge(edge);
    if (seesOwner === true && seesEdge === true) return seesEnd;
    return andThen(allOf([seesOwner, seesEnd, seesEdge]), (results) => results.every(Boolean));
  }

  allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return this.#authorizer.allows(rule, id);
  }

  /** The conditions of the client, as they hold in the graph that it sees. */
  asSeen(where: Conditions): MaybePromise<Conditions> {
    return this.#authorizer.asSeen(where);
  }

  /** Whether the rule of an association lets the client read it. It need not exist, and its ends are not checked. */
  allowsEdge({ from, type, to }: Pick<Association, 'from' | 'type' | 'to'>): MaybePromise<boolean> {
    const { ofEdges } = this.#rights.listOf(type);
    return (
      ofEdges === null || andThen(this.#authorizer.ofListed(from, type), (rule) => this.#authorizer.allows(rule, to))
    );
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    // A stored count lags during a deletion. It must not tell of entries that were hidden until then.
    const takesStored = !this.#rights.listOf(type).opensByRemoval || this.#reader.isDeleting() === false;
    if (takesStored && this.#isOpenList(from, type)) return this.#reader.count(from, type);
    return andThen(this.#visibleList(from, type), (list) => {
      if (list === null) return 0;
      if (takesStored && list.isWhole) return this.#reader.count(from, type);
      if (list.named !== null) return andThen(this.#edgesTo(list, list.named), ({ edges }) => edges.length);
      return this.#counts.of(list);
    });
  }

  /** An incomplete list has fewer than `length` edges only if `checkedMax` edges were checked. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    if (this.#isOpenList(from, type)) return this.#reader.list(from, type, length);
    return andThen(this.#visibleList(from, type), (list) => {
      if (list === null) return emptyPrefix;
      if (list.named !== null) return this.#edgesTo(list, list.named);
      const read = (wanted: number): MaybePromise<ListPrefix> => this.#reader.list(from, type, wanted);
      if (list.isWhole) return andThen(read(length), (prefix) => this.#allowed(prefix, list, length));
      return perform(this.#firstEdges(list, length, read, (edges) => edges));
    });
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    return perform(this.#query(query));
  }

  *#query(query: StoreQuery): Waiting<StoreResult> {
    switch (query.kind) {
      case 'page':
        return yield* this.#pageOfEdges(query);
      case 'entities-of-type':
        return answered(yield* this.#page(query, asIndexed(query)));
      case 'search': {
        const result = answered(yield* this.#page(query, asFind(query)));
        return result.kind === 'found' ? { kind: 'ids', ids: idsIn(result), isPartial: result.isPartial } : result;
      }
      case 'find':
        return yield* this.#page(query, query);
      case 'count-found':
      case 'rank':
        return yield* this.#queries.answer(query);
      case 'count-of-type':
        return answered(yield* this.#queries.answer(asIndexedCount(query)));
      case 'indexed':
      case 'count-indexed':
      case 'groups':
        return yield* query.within === null ? this.#indexed(query) : this.#within(query.within, query);
      case 'random':
        return yield* this.#ranked(query, query.type, (ids) => {
          const start = Math.floor(query.seed * ids.length);
          return [...ids.slice(start), ...ids.slice(0, start)];
        });
      case 'most-connected':
        return yield* this.#ranked(query, this.#rights.listOf(query.type).fromType, (ids) =>
          this.#byCount(ids, query.type),
        );
      // Not for clients.
      case 'deleting':
      case 'table-page':
      case 'lists-page':
        return nothingFor(query);
    }
  }

  /** Whether the client may read the whole list, as far as that is known at once. Called for every list, and true for most of them. */
  #isOpenList(from: EntityId, type: AssociationType): boolean {
    const { isFromOpen, fromType, hasOpenEntries } = this.#rights.listOf(type);
    return hasOpenEntries && (isFromOpen || this.isVisible(from, fromType) === true);
  }

  /** What the rules leave of a list. Null if its owner is hidden, or all of its entries are. */
  #visibleList(from: EntityId, association: AssociationType): MaybePromise<VisibleList | null> {
    const { fromType, ofEdges: stated } = this.#rights.listOf(association);
    return andThen(this.isVisible(from, fromType), (seesOwner) => {
      if (!seesOwner) return null;
      if (stated === null) return this.#listUnder(noRule, from, association);
      return andThen(this.#authorizer.ofListed(from, association), (rule) => this.#listUnder(rule, from, association));
    });
  }

  /** The client must be able to read the owner. */
  #listUnder(ofEdges: Rule, from: EntityId, association: AssociationType): MaybePromise<VisibleList | null> {
    if (ofEdges.grants?.length === 0) return null;
    return andThen(this.#shareOf(from, association, true), (share) => {
      if (share === 'none') return null;
      const isWhole = share === 'all' && isOpen(ofEdges);
      const ends = ofEdges.grants && this.#authorizer.namedBy(ofEdges);
      return andThen(ends, (named) => ({ from, association, ofEdges, share, isWhole, named }));
    });
  }

  #shareOf(from: EntityId, type: AssociationType, seesOwner = false): MaybePromise<Share> {
    if (this.#rights.listOf(type).isToOpen) return 'all';
    let shares = this.#shares.get(type);
    if (shares === undefined) this.#shares.set(type, (shares = new RunMemo(this.#reader)));
    return shares.known(from) ?? shares.set(from, this.#authorizer.shareOf(from, type, seesOwner));
  }

  /** Remembers that the client may read the listed entities, so that they are not checked again. */
  #allowed(prefix: ListPrefix, { association }: VisibleList, length: number): ListPrefix {
    const { isToOpen, toType } = this.#rights.listOf(association);
    if (!isToOpen) for (const { to } of prefix.edges.slice(0, length)) this.#entities.allow(to, toType);
    return prefix;
  }

  /** The visible edges to these entities. */
  #edgesTo(list: VisibleList, ends: readonly EntityId[]): MaybePromise<ListPrefix> {
    if (ends.length === 0) return emptyPrefix;
    return andThen(this.#reader.list(list.from, list.association, shortList), (head) => {
      if (head.complete && head.edges.length === 0) return emptyForAll;
      const found = head.complete ? head.edges.filter(({ to }) => ends.includes(to)) : this.#lookedUp(list, ends);
      return andThen(found, (all) =>
        all.length === 0 ? emptyPrefix : andThen(this.#edgesOf(list, all), (edges) => ({ edges, complete: true })),
      );
    });
  }

  /** The edges to these entities, hidden ones too, in the order of the list. */
  #lookedUp({ from, association }: VisibleList, ends: readonly EntityId[]): MaybePromise<readonly Association[]> {
    const found = this.#reader.work.map(ends, (to) => this.#reader.association(from, association, to));
    return andThen(found, (edges) => edges.filter((edge) => edge !== null).sort(comparePositions));
  }

  *#pageOfEdges(query: QueryOf<'page'>): Waiting<StoreResult> {
    const list = yield* waitFor(this.#visibleList(query.from, query.type));
    if (list === null) return nothingFor(query);
    if (list.isWhole) return yield* waitFor(this.#reader.query(query));
    if (list.named !== null) return pageOfList((yield* waitFor(this.#edgesTo(list, list.named))).edges, query);
    const read = (length: number): MaybePromise<ListPrefix> =>
      andThen(this.#reader.query({ ...query, length }), (result) => (result.kind === 'page' ? result : emptyPrefix));
    const partOf = (all: readonly Association[]) => pageOfList(all, { ...query, length: checkedMax }).edges;
    const { edges, complete } = yield* this.#firstEdges(list, query.length, read, partOf);
    if (edges.length === 0 && !complete) throw tooManyHidden();
    return { kind: 'page', edges: edges.slice(0, query.length), complete: complete && edges.length <= query.length };
  }

  /** `read`: the edges that are checked. `partOf`: the same part of all visible edges. */
  *#firstEdges(
    list: VisibleList,
    wanted: number,
    read: (length: number) => MaybePromise<ListPrefix>,
    partOf: (all: readonly Association[]) => readonly Association[],
  ): Waiting<ListPrefix> {
    const { items, isAll } = yield* firstVisible<Association>(wanted, {
      read: (length) => andThen(read(length), ({ edges, complete }) => ({ items: edges, isAll: complete })),
      visible: (edges) => this.#edgesOf(list, edges),
      allVisible: () => andThen(perform(this.#allEdges(list)), (all) => all && partOf(all)),
    });
    return { edges: items, complete: isAll };
  }

  /** All visible edges of a list, as the database finds them. Null: they are many, or the list is short. */
  *#allEdges(list: VisibleList): Waiting<readonly Association[] | null> {
    const count = yield* waitFor(this.#reader.count(list.from, list.association));
    const ids = count > longList ? yield* this.#allIds(this.#allOfList(list), list.ofEdges) : null;
    return ids && (yield* waitFor(this.#lookedUp(list, ids)));
  }

  *#within({ from, association }: IndexedList, query: AnyIndexedQuery): Waiting<StoreResult> {
    const list = yield* waitFor(this.#visibleList(from, association));
    if (list === null) return nothingFor(query);
    if (!isOpen(list.ofEdges)) return yield* this.#queries.answer(query, list.ofEdges);
    const needsNoRule = list.isWhole && (yield* waitFor(this.#queries.isPlain(query)));
    if (!needsNoRule) return yield* this.#indexed(query, list);
    const result = yield* followsAssociation(query.where)
      ? this.#queries.withoutRules(query)
      : waitFor(this.#reader.query(query));
    const { toType, isToOpen } = this.#rights.listOf(association);
    if (!isToOpen) for (const id of idsIn(result)) this.#entities.allow(id, toType);
    return result;
  }

  #indexed(query: AnyIndexedQuery, list?: VisibleList): Waiting<StoreResult> {
    return query.kind === 'indexed' ? this.#page(query, query, list) : this.#queries.answer(query);
  }

  #allOfList({ from, association }: IndexedList): IndexedQuery {
    return { ...allOfType(this.#rights.listOf(association).toType), within: { from, association } };
  }

  /** All visible entities that the query finds. Null if there are too many. */
  *#allIds(query: IndexedQuery, ofEdges = noRule): Waiting<readonly EntityId[] | null> {
    const result = yield* this.#queries.answer(query, ofEdges);
    return result.kind === 'ids' && result.isPartial !== true && result.ids.length <= checkedMax ? result.ids : null;
  }

  /**
   * A page of entities. The head of the list is tried first: such an answer depends only on the entities that were checked, and not on all
   * associations that the rules name. `indexed`: the same query in a form that takes conditions. `list`: the one that it is within.
   */
  *#page(query: PageQuery, indexed: IndexedQuery | FindQuery, list?: VisibleList): Waiting<StoreResult> {
    const plan = yield* waitFor(this.planOf(indexed));
    if (plan === 'unchecked') return yield* waitFor(this.#reader.query(query));
    const page = plan === 'head' ? yield* this.#fromHead(query, list) : null;
    return page ?? (yield* waitFor(this.withRules(indexed)));
  }

  planOf(query: IndexedQuery | FindQuery): MaybePromise<PagePlan> {
    return perform(this.#planOf(query));
  }

  *#planOf(query: IndexedQuery | FindQuery): Waiting<PagePlan> {
    const seesAll = yield* waitFor(this.#authorizer.seesAll(query.type));
    const isPlain = yield* waitFor(this.#queries.isPlain(query));
    if (seesAll && isPlain) return 'unchecked';
    const maySeeSome = yield* waitFor(this.#authorizer.maySeeSome(query.type));
    // The order of a search for several words would depend on hidden entities.
    const hasWords = 'text' in query && queryWords(query.text, query).length > 1;
    return maySeeSome && isPlain && !hasWords ? 'head' : 'with-rules';
  }

  /** The result of a query to whose conditions the rules are added. */
  withRules(query: IndexedQuery | FindQuery): MaybePromise<StoreResult> {
    return perform(this.#queries.answer(query));
  }

  /**
   * The page, taken from the head of the list. Null if the head has too few visible entities. An index in memory is
   * cheap to ask again, so shorter heads are tried there first.
   */
  *#fromHead(query: PageQuery, list?: VisibleList): Waiting<StoreResult | null> {
    const long = Math.max(query.length, Math.min(headFactor * query.length, longList));
    for (const factor of shortHeadFactors) {
      const short = Math.ceil(factor * query.length);
      const known = short < long ? this.#reader.queryIfIndexed({ ...query, length: short }, long - short) : undefined;
      if (known === undefined) break;
      const page = yield* this.#pageIn(known, short, query, list);
      if (page !== null) return page;
    }
    const head = yield* waitFor(this.#reader.query({ ...query, length: long }));
    return yield* this.#pageIn(head, long, query, list);
  }

  *#pageIn(
    head: StoreResult,
    headLength: number,
    { type, length }: PageQuery,
    list?: VisibleList,
  ): Waiting<StoreResult | null> {
    if (head.kind !== 'ids' && head.kind !== 'found') return null;
    const ids = idsIn(head);
    const read = () => ({ items: ids, isAll: ids.length < headLength && head.isPartial !== true });
    const visible = (some: readonly EntityId[]) =>
      list === undefined ? this.#idsOf(some, type) : this.#kept(some, (id) => this.#seesListed(list, id));
    const { items, isAll } = yield* firstVisible(length, { read, visible, lengthMax: headLength });
    return isAll || items.length >= length ? withOnly(head, items.slice(0, length)) : null;
  }

  /** Entities in an order that takes no conditions. `inOrder`: puts all visible ones into it. */
  *#ranked(
    query: QueryOf<'random' | 'most-connected'>,
    type: EntityType,
    inOrder: (ids: readonly EntityId[]) => MaybePromise<readonly EntityId[]>,
  ): Waiting<StoreResult> {
    const firstIds = (length: number) => andThen(this.#reader.query({ ...query, length }), idsIn);
    const { items, isAll } = yield* firstVisible(query.length, {
      read: (length) => andThen(firstIds(length), (ids) => ({ items: ids, isAll: ids.length < length })),
      visible: (ids) => this.#idsOf(ids, type),
      allVisible: () => andThen(perform(this.#allIds(allOfType(type))), (ids) => ids && inOrder(ids)),
    });
    return { kind: 'ids', ids: items.slice(0, query.length), isPartial: !isAll && items.length < query.length };
  }

  /** Those with associations of the type, the one with the most first. */
  #byCount(ids: readonly EntityId[], type: AssociationType): MaybePromise<readonly EntityId[]> {
    const counted = this.#reader.work.map(ids, (id) =>
      andThen(this.#reader.count(id, type), (count) => ({ id, count })),
    );
    return andThen(counted, (all) =>
      all
        .filter(({ count }) => count > 0)
        .sort((one, other) => other.count - one.count || one.id - other.id)
        .map(({ id }) => id),
    );
  }

  #edgesOf(
    list: VisibleList,
    edges: readonly Association[],
    sees: EntityCheck = (id) => this.#seesListed(list, id),
  ): MaybePromise<readonly Association[]> {
    const { ofEdges } = list;
    this.#reader.charge(Math.floor(edges.length / edgesPerLookup));
    if (isOpen(ofEdges)) return this.#kept(edges, ({ to }) => sees(to));
    return this.#kept(edges, ({ to }) =>
      andThen(this.#authorizer.allows(ofEdges, to), (isAllowed) => isAllowed && sees(to)),
    );
  }

  /** Whether the client may read an entity. It must be in the list. */
  #seesListed({ association, share }: Pick<VisibleList, 'association' | 'share'>, id: EntityId): MaybePromise<boolean> {
    const rules = this.#rights.listOf(association);
    if (share === 'unless-denied') this.#entities.allowUnlessDenied(id, rules);
    return this.isVisible(id, rules.toType);
  }

  #idsOf(ids: readonly EntityId[], type: EntityType): MaybePromise<readonly EntityId[]> {
    return this.#kept(ids, (id) => this.isVisible(id, type));
  }

  #kept<Item>(items: readonly Item[], isKept: (item: Item) => MaybePromise<boolean>): MaybePromise<readonly Item[]> {
    return andThen(this.#reader.work.map(items, isKept), (results) =>
      results.includes(false) ? items.filter((_, position) => results[position]) : items,
    );
  }

  /** `types`: there are several if the exact one is unknown. The rules then follow from the entity. */
  isVisible(id: EntityId, types: string): MaybePromise<boolean> {
    if (this.#rights.isOpen(types)) return true;
    return this.#entities.known(id, types) ?? andThen(this.entity(id), exists);
  }

  /** The same for an entity that exists, has this type, and is public. It is only read if a denial may concern the client. */
  isPublicVisible(id: EntityId, type: EntityType): MaybePromise<boolean> {
    const seesPublic = this.#authorizer.seesPublic(this.#rights.ruleOf(type));
    return andThen(seesPublic, (yes) => yes || this.isVisible(id, type));
  }
}

function exists(entity: Entity | null): boolean {
  return entity !== null;
}

/** Finds one more entity than is ever checked. */
function allOfType(type: EntityType): IndexedQuery {
  return { kind: 'indexed', type, within: null, where: [], order: null, after: null, length: checkedMax + 1 };
}
