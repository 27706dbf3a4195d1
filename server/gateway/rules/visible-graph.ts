/**
 * The graph as seen by a client that is bound by rules: entities and associations that it may not read do not exist, and properties that it may not
 * read have no value. All look-ups of the resolvers pass through here, so a new resolver is safe without checking rules.
 *
 * What the cache has, and the head of a list in the database, is checked one by one. For everything else, the database applies the rules.
 */
import { idsIn, type ListPrefix, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import type { IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import type { FindQuery } from '#server/graph/query/word-search.ts';
import { isOpen, noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { allOf, andThen, isPromise, type MaybePromise } from '../context/maybe-promise.ts';
import type { GraphReader } from '../context/reader.ts';
import { RunMemo } from '../context/run-memo.ts';
import { checkedMax, firstVisible, longList } from './first-visible.ts';
import {
  ReadAuthorizer,
  type AuthorizerOptions,
  type UnfilteredReader,
  type VisibleEntity,
} from './read-authorizer.ts';
import { answered, nothingFor, tooManyHidden, VisibleQueries } from './visible-queries.ts';

/** For a page, so many times its length is read without rules. That is enough unless most entities are hidden. */
const headFactor = 4;
/** Checking this many entries of a list counts as one look-up. Their decisions may all be known, and then take none. */
const edgesPerLookup = 16;

const emptyPrefix: ListPrefix = { edges: [], complete: true };

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { readonly kind: Kind }>;

/** A list whose owner the client may read. */
interface List extends IndexedList {
  /** What the rule of its associations asks of each listed entity. */
  readonly ofEdges: Rule;
  /** The client may read all of it, so nothing needs to be checked one by one. */
  readonly isWhole: boolean;
}

/** The graph as the client sees it. This is the reader itself if the rules hide nothing. */
export function visibleGraph<Read extends UnfilteredReader>(options: AuthorizerOptions<Read>): Read | GraphReader {
  return rightsOf(options.declarations).hidesAny ? new VisibleGraph(options) : options.reader;
}

export class VisibleGraph implements GraphReader {
  readonly #reader: UnfilteredReader;
  readonly #rights: ReadRights;
  readonly #authorizer: ReadAuthorizer;
  readonly #queries: VisibleQueries;
  readonly #isPaired: (type: AssociationType) => boolean;
  /** Many entities of an answer may lead to the same list. */
  readonly #counts: RunMemo<string, number>;

  constructor(options: AuthorizerOptions) {
    const { reader, declarations } = options;
    this.#reader = reader;
    this.#rights = rightsOf(declarations);
    this.#authorizer = new ReadAuthorizer(options);
    this.#queries = new VisibleQueries(reader, declarations, this.#authorizer);
    this.#isPaired = options.isPaired;
    this.#counts = new RunMemo(reader);
  }

  entity(id: EntityId): MaybePromise<VisibleEntity | null> {
    const found = this.#reader.entity(id);
    return isPromise(found) ? andThen(found, (entity) => this.#visible(entity)) : this.#visible(found);
  }

  /** A property that the client may not read finds nothing. */
  unique(space: string, key: string): MaybePromise<EntityId | null> {
    return andThen(this.#reader.unique(space, key), (id) => {
      if (id === null) return null;
      return andThen(this.entity(id), (entity) =>
        entity !== null && this.#rights.isFoundBy(entity, space, key) ? id : null,
      );
    });
  }

  association(from: EntityId, type: AssociationType, to: EntityId): MaybePromise<Association | null> {
    return andThen(
      this.#reader.association(from, type, to),
      (edge) => edge && andThen(this.sees(edge), (isVisible) => (isVisible ? edge : null)),
    );
  }

  /** Whether the client may read an association and both of its ends. */
  sees(edge: Pick<Association, 'from' | 'type' | 'to'>): MaybePromise<boolean> {
    const { fromType, toType } = this.#rights.listOf(edge.type);
    const seesEnd = andThen(this.#authorizer.seesAll(toType), (seesAll) => seesAll || this.#isVisible(edge.to, toType));
    const checks = [this.#isVisible(edge.from, fromType), seesEnd, this.allowsEdge(edge)];
    return andThen(allOf(checks), (results) => results.every(Boolean));
  }

  allows(rule: Rule, id: EntityId): MaybePromise<boolean> {
    return this.#authorizer.allows(rule, id);
  }

  /** Whether the rule of an association lets the client read it. It need not exist, and its ends are not checked. */
  allowsEdge({ from, type, to }: Pick<Association, 'from' | 'type' | 'to'>): MaybePromise<boolean> {
    const { ofEdges } = this.#rights.listOf(type);
    return (
      ofEdges === null || andThen(this.#authorizer.ofListed(from, ofEdges), (rule) => this.#authorizer.allows(rule, to))
    );
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    if (this.#isOpenList(from, type)) return this.#reader.count(from, type);
    return this.#inList({ from, association: type }, 0, (list) =>
      list.isWhole ? this.#reader.count(from, type) : this.#counts.get(`${from} ${type}`, () => this.#countOf(list)),
    );
  }

  /** An incomplete list has fewer than `length` edges only if `checkedMax` edges were checked. */
  list(from: EntityId, type: AssociationType, length: number): MaybePromise<ListPrefix> {
    if (this.#isOpenList(from, type)) return this.#reader.list(from, type, length);
    return this.#inList({ from, association: type }, emptyPrefix, (list) => {
      const read = (wanted: number): MaybePromise<ListPrefix> => this.#reader.list(from, type, wanted);
      if (!list.isWhole) return this.#firstEdges(list, length, read, (edges) => edges);
      return andThen(read(length), (prefix) => this.#allowed(prefix, list, length));
    });
  }

  query(query: StoreQuery): MaybePromise<StoreResult> {
    switch (query.kind) {
      case 'page':
        return this.#inList({ from: query.from, association: query.type }, nothingFor(query), (list) =>
          list.isWhole ? this.#reader.query(query) : this.#pageOf(list, query),
        );
      case 'entities-of-type': {
        const { type, before, length } = query;
        const after = before === null ? null : { value: null, id: before };
        return andThen(this.#page(query, { ...allOfType(type), after, length }), answered);
      }
      case 'search': {
        const found = this.#page(query, { ...query, kind: 'find', isNear: false, after: null });
        return andThen(andThen(found, answered), (result) =>
          result.kind === 'found' ? { kind: 'ids', ids: idsIn(result), isPartial: result.isPartial } : result,
        );
      }
      case 'find':
        return this.#page(query, query);
      case 'count-found':
        return this.#queries.answer(query);
      case 'count-of-type':
        return andThen(this.#queries.answer({ ...query, kind: 'count-indexed', within: null, where: [] }), answered);
      case 'indexed':
      case 'count-indexed':
      case 'groups':
        if (query.within === null)
          return query.kind === 'indexed' ? this.#page(query, query) : this.#queries.answer(query);
        return this.#inList(query.within, nothingFor(query), ({ ofEdges }) =>
          query.kind === 'indexed' && isOpen(ofEdges) ? this.#page(query, query) : this.#queries.answer(query, ofEdges),
        );
      case 'random':
        return this.#ranked(query, query.type, (ids) => {
          const start = Math.floor(query.seed * ids.length);
          return [...ids.slice(start), ...ids.slice(0, start)];
        });
      case 'most-connected':
        return this.#ranked(query, this.#rights.listOf(query.type).fromType, (ids) => this.#byCount(ids, query.type));
      // Not for clients.
      case 'deleting':
      case 'table-page':
        return nothingFor(query);
    }
  }

  /** Whether it is already known that the client may read the whole list. Called for every list, and true for most of them. */
  #isOpenList(from: EntityId, type: AssociationType): boolean {
    const { isFromOpen, isToOpen, ofEdges } = this.#rights.listOf(type);
    return isToOpen && ofEdges === null && (isFromOpen || this.#authorizer.known(from) === true);
  }

  /** Reads a list, unless the client may read neither its owner nor any entry. */
  #inList<Value>(
    { from, association }: IndexedList,
    otherwise: Value,
    read: (list: List) => MaybePromise<Value>,
  ): MaybePromise<Value> {
    const { fromType, ofEdges: stated } = this.#rights.listOf(association);
    return andThen(this.#isVisible(from, fromType), (isVisible) => {
      if (!isVisible) return otherwise;
      return andThen(stated === null ? noRule : this.#authorizer.ofListed(from, stated), (ofEdges) => {
        if (ofEdges.grants?.length === 0) return otherwise;
        return andThen(isOpen(ofEdges) && this.#seesAllListed(from, association), (isWhole) =>
          andThen(isWhole || this.#maySeeSomeListed(from, association), (maySee) =>
            maySee ? read({ from, association, ofEdges, isWhole }) : otherwise,
          ),
        );
      });
    });
  }

  #seesAllListed(from: EntityId, type: AssociationType): MaybePromise<boolean> {
    const { toType, ofOwner } = this.#rights.listOf(type);
    return andThen(
      this.#authorizer.seesAll(toType),
      (seesAll) => seesAll || (ofOwner !== null && this.#isPaired(type) && this.#authorizer.allows(ofOwner, from)),
    );
  }

  /** False: no entry needs to be checked, as for the posts of somebody who has blocked the client. */
  #maySeeSomeListed(from: EntityId, type: AssociationType): MaybePromise<boolean> {
    const { toType, ofAny } = this.#rights.listOf(type);
    return andThen(
      this.#authorizer.maySeeSome(toType),
      (maySee) => maySee && (!this.#isPaired(type) || this.#authorizer.allows(ofAny, from)),
    );
  }

  /** Remembers that the client may read the listed entities, so that they are not checked again. */
  #allowed(prefix: ListPrefix, { from, association }: List, length: number): ListPrefix {
    if (this.#rights.listOf(association).isToOpen) return prefix;
    const { edges } = prefix;
    this.#authorizer.allow(edges.length > length ? edges.slice(0, length) : edges, () =>
      andThen(this.#reader.list(from, association, length), () => this.#seesAllListed(from, association)),
    );
    return prefix;
  }

  #countOf(list: List): MaybePromise<number> {
    const { from, association, ofEdges } = list;
    return andThen(this.#reader.count(from, association), (count) => {
      if (count === 0) return 0;
      if (count <= longList) {
        const visible = andThen(this.#reader.list(from, association, count + 1), ({ edges }) =>
          this.#edgesOf(list, edges),
        );
        return andThen(visible, ({ length }) => length);
      }
      const { type, within } = this.#allOfList(list);
      const counted = andThen(
        this.#queries.answer({ kind: 'count-indexed', type, within, where: [] }, ofEdges),
        answered,
      );
      return andThen(counted, (result) => (result.kind === 'number' ? result.value : 0));
    });
  }

  #pageOf(list: List, query: QueryOf<'page'>): MaybePromise<StoreResult> {
    const read = (length: number): MaybePromise<ListPrefix> =>
      andThen(this.#reader.query({ ...query, length }), (result) => (result.kind === 'page' ? result : emptyPrefix));
    const found = this.#firstEdges(
      list,
      query.length,
      read,
      (all) => pageOfList(all, { ...query, length: checkedMax }).edges,
    );
    return andThen(found, ({ edges, complete }) => {
      if (edges.length === 0 && !complete) throw tooManyHidden();
      return { kind: 'page', edges: edges.slice(0, query.length), complete: complete && edges.length <= query.length };
    });
  }

  /** `read`: the edges that are checked. `partOf`: the same part of all visible edges. */
  #firstEdges(
    list: List,
    wanted: number,
    read: (length: number) => MaybePromise<ListPrefix>,
    partOf: (all: readonly Association[]) => readonly Association[],
  ): MaybePromise<ListPrefix> {
    const found = firstVisible<Association>(wanted, {
      read: (length) => andThen(read(length), ({ edges, complete }) => ({ items: edges, isAll: complete })),
      visible: (edges) => this.#edgesOf(list, edges),
      allVisible: () => andThen(this.#allEdges(list), (all) => all && partOf(all)),
    });
    return andThen(found, ({ items, isAll }) => ({ edges: items, complete: isAll }));
  }

  /** All visible edges of a list, as the database finds them. Null: they are many, or the list is short. */
  #allEdges(list: List): MaybePromise<readonly Association[] | null> {
    const { from, association, ofEdges } = list;
    const ids = andThen(this.#reader.count(from, association), (count) =>
      count > longList ? this.#allIds(this.#allOfList(list), ofEdges) : null,
    );
    const edges = andThen(
      ids,
      (all) => all && this.#reader.work.map(all, (to) => this.#reader.association(from, association, to)),
    );
    return andThen(edges, (all) => all && all.filter((edge) => edge !== null).sort(comparePositions));
  }

  #allOfList({ from, association }: IndexedList): IndexedQuery {
    return { ...allOfType(this.#rights.listOf(association).toType), within: { from, association } };
  }

  /** Null: there are too many. */
  #allIds(query: IndexedQuery, ofEdges = noRule): MaybePromise<readonly EntityId[] | null> {
    return andThen(this.#queries.answer(query, ofEdges), (result) =>
      result.kind === 'ids' && result.isPartial !== true && result.ids.length <= checkedMax ? result.ids : null,
    );
  }

  /**
   * A page of entities. The head of the list is tried first: such an answer depends only on the entities that were checked, and not on all
   * associations that the rules name. `indexed`: the same query in a form that takes conditions.
   */
  #page(
    query: QueryOf<'entities-of-type' | 'search' | 'find' | 'indexed'>,
    indexed: IndexedQuery | FindQuery,
  ): MaybePromise<StoreResult> {
    const { type, length } = query;
    const checks = [this.#authorizer.seesAll(type), this.#authorizer.maySeeSome(type), this.#queries.isPlain(indexed)];
    return andThen(allOf(checks), ([seesAll, maySeeSome, isPlain]) => {
      if (seesAll && isPlain) return this.#reader.query(query);
      // The order of a search for several words would depend on hidden entities.
      const hasWords = 'text' in indexed && queryWords(indexed.text, indexed).length > 1;
      if (!maySeeSome || !isPlain || hasWords) return this.#queries.answer(indexed);
      const headLength = Math.max(length, Math.min(headFactor * length, longList));
      return andThen(this.#reader.query({ ...query, length: headLength }), (head) => {
        if (head.kind !== 'ids' && head.kind !== 'found') return this.#queries.answer(indexed);
        const ids = idsIn(head);
        const read = () => ({ items: ids, isAll: ids.length < headLength && head.isPartial !== true });
        const found = firstVisible(length, { read, visible: (some) => this.#idsOf(some, type), lengthMax: headLength });
        return andThen(found, ({ items, isAll }) =>
          isAll || items.length >= length ? only(head, items.slice(0, length)) : this.#queries.answer(indexed),
        );
      });
    });
  }

  /** Entities in an order that takes no conditions. `inOrder`: puts all visible ones into it. */
  #ranked(
    query: QueryOf<'random' | 'most-connected'>,
    type: EntityType,
    inOrder: (ids: readonly EntityId[]) => MaybePromise<readonly EntityId[]>,
  ): MaybePromise<StoreResult> {
    const read = (length: number) =>
      andThen(andThen(this.#reader.query({ ...query, length }), idsIn), (items) => ({
        items,
        isAll: items.length < length,
      }));
    const found = firstVisible(query.length, {
      read,
      visible: (ids) => this.#idsOf(ids, type),
      allVisible: () => andThen(this.#allIds(allOfType(type)), (ids) => ids && inOrder(ids)),
    });
    return andThen(found, ({ items, isAll }) => {
      return { kind: 'ids', ids: items.slice(0, query.length), isPartial: !isAll && items.length < query.length };
    });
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

  #edgesOf({ association, ofEdges }: List, edges: readonly Association[]): MaybePromise<readonly Association[]> {
    const { toType } = this.#rights.listOf(association);
    this.#reader.charge(Math.floor(edges.length / edgesPerLookup));
    if (isOpen(ofEdges)) return this.#kept(edges, ({ to }) => this.#isVisible(to, toType));
    return this.#kept(edges, ({ to }) =>
      andThen(this.#authorizer.allows(ofEdges, to), (isAllowed) => isAllowed && this.#isVisible(to, toType)),
    );
  }

  #idsOf(ids: readonly EntityId[], type: EntityType): MaybePromise<readonly EntityId[]> {
    return this.#kept(ids, (id) => this.#isVisible(id, type));
  }

  #kept<Item>(items: readonly Item[], isKept: (item: Item) => MaybePromise<boolean>): MaybePromise<readonly Item[]> {
    return andThen(this.#reader.work.map(items, isKept), (results) =>
      results.includes(false) ? items.filter((_, position) => results[position]) : items,
    );
  }

  /** `types`: there are several if the exact one is unknown. The rules then follow from the entity. */
  #isVisible(id: EntityId, types: string): MaybePromise<boolean> {
    if (this.#rights.isOpen(types)) return true;
    return this.#authorizer.known(id) ?? andThen(this.entity(id), (entity) => entity !== null);
  }

  #visible(entity: Entity | null): MaybePromise<VisibleEntity | null> {
    if (entity === null) return null;
    // Usually the entity was checked before, as part of a list.
    const isVisible = this.#authorizer.known(entity.id) ?? this.#authorizer.mayRead(entity);
    if (isPromise(isVisible)) return andThen(isVisible, (yes) => (yes ? this.#authorizer.readable(entity) : null));
    return isVisible ? this.#authorizer.readable(entity) : null;
  }
}

/** Finds one more entity than is ever checked. */
function allOfType(type: EntityType): IndexedQuery {
  return { kind: 'indexed', type, within: null, where: [], order: null, after: null, length: checkedMax + 1 };
}

/** The result with only these of its entities. */
function only(result: Extract<StoreResult, { kind: 'ids' | 'found' }>, ids: readonly EntityId[]): StoreResult {
  if (result.kind === 'ids') return { kind: 'ids', ids };
  const kept = new Set(ids);
  return { kind: 'found', places: result.places.filter(({ id }) => kept.has(id)), isPartial: false };
}
