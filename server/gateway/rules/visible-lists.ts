/**
 * The lists of a client that rules restrict. `ListRestrictions` decides what it can for a list as a whole. If no rule is left, the list is read as for an
 * operator. Otherwise `planOf` chooses:
 *
 * - The entries at its head, all of a short list, or those that a rule names, are checked one by one. Such an answer depends only on these, so people can share it.
 * - The rules become conditions of a query (`visible-queries.ts`).
 *
 * The conditions of a query may name the client, if that is an exclusion (`exclusions.ts`). It counts as one more rule.
 */
import { endsOfPrefix, idsIn, type ListEnds, type ListPrefix } from '#server/graph/cache-key.ts';
import type { StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { bound } from '#server/graph/bound.ts';
import { typesIn } from '#server/graph/declarations.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AssociationType, EntityId, EntityType, TimeMs } from '#server/graph/identifiers.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { HeadStream, PageFill } from '#server/graph/lists/page-fill.ts';
import { planOf, wholeLengths } from '#server/graph/lists/plan.ts';
import { withClient } from '#server/graph/query/id-parameters.ts';
import type { IndexedCountQuery, IndexedList, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { pageOfList, rangeOfPage } from '#server/graph/query/page-of-list.ts';
import { listOrder } from '#server/graph/query/property-indexes.ts';
import { queryWords } from '#server/graph/query/search-words.ts';
import type { FindQuery } from '#server/graph/query/word-search.ts';
import { isOpen, noRule, type Rule } from '#server/graph/rules/access-rules.ts';
import { variantsOf } from '#server/graph/rules/compiled-rules.ts';
import { exclusionIn, type Exclusion } from '#server/graph/rules/exclusions.ts';
import { namedIds } from '#server/graph/rules/logic.ts';
import { rightsOf, type ReadRights } from '#server/graph/rules/read-rights.ts';
import { askedList, isPlain } from '#server/graph/rules/restricted-list.ts';
import type { AskedList, Place, Restriction } from '#server/graph/rules/restricted-list.ts';
import { andThen, perform, waitFor, type MaybePromise, type Waiting } from '../context/maybe-promise.ts';
import { answerOf, QueryHead, type Answer } from '../context/query-head.ts';
import type { ReadAuthorizer, AuthorizerOptions } from './read-authorizer.ts';
import type { UnfilteredReader } from './scanned-reader.ts';
import { isIntact } from './schema-history.ts';
import { answered, nothingFor, tooManyHidden, VisibleQueries, type QueryWithConditions } from './visible-queries.ts';

/** Checking this many entries of a list counts as one look-up. Their decisions may all be known, and then take none. */
const edgesPerLookup = 16;
/** The most entries of a list that are checked, unless more are asked for. */
const checkedMax = wholeLengths.rules;
/** In shorter lists, no query looks for the visible entries. */
const longList = wholeLengths.loadingAndRules;
/** A list of up to this many edges is read even if a rule names the visible ones. Once it is cached, it answers for all clients. */
const namedHead = bound(16, { small: 1 });
/** A list of up to this many entries gets no index for its count. */
const unindexedCount = bound(64, { small: 1 });
/** The checks for the counts of one operation may take about this many look-ups. */
const countLookupsMax = 50_000;
/** For a page of a query, this many times its length is checked at most. That is enough unless most entities are hidden. */
const headFactor = 4;
/** An index in memory is cheap to ask again, so it is asked for only this many times as much as is needed. */
const spareFactor = 1.4;

const emptyPrefix: ListPrefix = { edges: [], complete: true };

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { readonly kind: Kind }>;

interface Listed {
  readonly type: string;
  readonly within?: IndexedList | null;
}

/** All that lists ask about their client. `VisibleGraph` answers, and a cached part records the answers. */
interface ClientGraph {
  isVisible(id: EntityId, types: string): MaybePromise<boolean>;
  allows(rule: Rule, at: Place): MaybePromise<boolean>;
  allowedAmong<Item>(rule: Rule, items: readonly Item[], idOf: (item: Item) => EntityId): MaybePromise<readonly Item[]>;
  restrictionOf(list: AskedList): MaybePromise<Restriction | null>;
  restrictionOfEdges(from: EntityId, type: AssociationType): MaybePromise<Restriction | null>;
  noteReadable(ids: readonly EntityId[], type: EntityType): void;
  withRules(query: QueryWithConditions): MaybePromise<StoreResult>;
  countUnderRules(from: EntityId, type: AssociationType): MaybePromise<number>;
  namedEdges(from: EntityId, type: AssociationType): MaybePromise<readonly Association[] | null>;
}

export class VisibleLists {
  readonly #graph: ClientGraph;
  readonly #options: AuthorizerOptions;
  readonly #reader: UnfilteredReader;
  readonly #rights: ReadRights;
  readonly #authorizer: ReadAuthorizer;
  readonly #queries: VisibleQueries;
  /** By their lists, whether counts check each entry. All runs of the operation must choose alike, or each would miss other values. */
  #areChecked: Map<string, boolean> | undefined;
  #countLookups = 0;

  constructor(graph: ClientGraph, options: AuthorizerOptions, authorizer: ReadAuthorizer) {
    this.#graph = graph;
    this.#options = options;
    this.#reader = options.reader;
    this.#rights = rightsOf(options.declarations);
    this.#authorizer = authorizer;
    this.#queries = new VisibleQueries(options, authorizer);
  }

  count(from: EntityId, type: AssociationType): MaybePromise<number> {
    const cached = this.#reader.cachedCount(from, type) ?? Infinity;
    if (cached === 0) return this.#reader.count(from, type);
    return andThen(this.#graph.restrictionOfEdges(from, type), (left) => {
      if (left === null) return 0;
      const isStored = isPlain(left) && this.takesStoredCount(type);
      if (isStored) return this.#reader.count(from, type);
      const { toType } = this.#rights.listOf(type);
      // Most callers skip mere denials for the whole list.
      const isLoop =
        cached <= wholeLengths.conditions &&
        left.ofEntries === null &&
        this.#rights.ruleOf(toType).grants !== null &&
        isOpen(left.ofEdges) &&
        this.#reader.holdsAll(toType);
      if (!isLoop || !this.#affords(cached * this.#lookupsOfEntry(toType, left)))
        return this.#graph.countUnderRules(from, type);
      return andThen(this.#allVisible({ from, association: type }, left, cached, null), ({ length }) => length);
    });
  }

  /** A stored count lags during a deletion. It must not tell of entries that were hidden until then. */
  takesStoredCount(type: AssociationType): boolean {
    return !this.#rights.listOf(type).opensByRemoval || this.#reader.isDeleting() === false;
  }

  list(from: EntityId, association: AssociationType, length: number, since: TimeMs | null): MaybePromise<ListPrefix> {
    return andThen(this.#graph.restrictionOfEdges(from, association), (left) => {
      if (left === null) return emptyPrefix;
      if (!isPlain(left)) {
        const [within, cached] = [{ from, association }, this.#reader.cachedCount(from, association) ?? Infinity];
        if (cached <= length && left.ofEdges.grants === null)
          return andThen(this.#allVisible(within, left, cached, since), (edges) => ({ edges, complete: true }));
        const page = { kind: 'page', from, type: association, after: null, since, until: null, length } as const;
        return perform(this.#edges(page, left, (wanted) => this.#storedSince(within, wanted, since)));
      }
      return andThen(this.#storedSince({ from, association }, length, since), (prefix) => {
        if (prefix.edges.length === 0) return prefix;
        const ends = prefix.edges.slice(0, length).map(endOf);
        this.#graph.noteReadable(ends, this.#rights.listOf(association).toType);
        return prefix;
      });
    });
  }

  ends(from: EntityId, type: AssociationType, length: number): MaybePromise<ListEnds> {
    const cached = this.#reader.cachedCount(from, type);
    if (cached === undefined || cached > length || this.#rights.listOf(type).ofEdges !== null)
      return andThen(this.list(from, type, length, null), endsOfPrefix);
    return andThen(this.#reader.ends(from, type, cached + 1), (stored) =>
      andThen(this.endsAmong(from, type, stored.ids), (ids) => withOnlyEnds(stored, ids)),
    );
  }

  /** Most of these entities are not shown. So they are not read, nor remembered as readable. */
  endsAmong(from: EntityId, association: AssociationType, ids: readonly EntityId[]): MaybePromise<readonly EntityId[]> {
    return andThen(this.#graph.restrictionOfEdges(from, association), (left) => {
      if (left === null || isPlain(left)) return left === null ? [] : ids;
      const list = { type: this.#rights.listOf(association).toType, within: { from, association } };
      const ofEntries = this.ruleOfEntries(list, left.ofEntries ?? this.#rights.ruleOf(list.type));
      return this.#passing(list, left.ofEdges, ofEntries, ids, itself);
    });
  }

  among(from: EntityId, association: AssociationType, edges: readonly Association[]) {
    const list = { type: this.#rights.listOf(association).toType, within: { from, association } };
    return andThen(this.#graph.restrictionOfEdges(from, association), (left): MaybePromise<readonly Association[]> => {
      if (left === null) return [];
      if (!isPlain(left)) return this.#visible(list, left, edges, endOf);
      this.#graph.noteReadable(edges.map(endOf), list.type);
      return edges;
    });
  }

  /** Checks each entry of a list that has this length. */
  #allVisible(
    within: IndexedList,
    left: Restriction,
    length: number,
    since: TimeMs | null,
  ): MaybePromise<readonly Association[]> {
    const { toType: type } = this.#rights.listOf(within.association);
    this.#options.plans?.current?.tried.add('all');
    return andThen(this.#storedSince(within, Math.max(1, length), since), ({ edges }) =>
      this.#visible({ type, within }, left, edges, endOf),
    );
  }

  /** The head of a list, with hidden edges. It ends at `since`, so that no rule is decided for older ones. */
  #storedSince({ from, association }: IndexedList, length: number, since: TimeMs | null): MaybePromise<ListPrefix> {
    const head = this.#reader.list(from, association, length);
    if (since === null) return head;
    return andThen(head, (prefix) => {
      const { end } = rangeOfPage(prefix.edges, { after: null, since });
      return end < prefix.edges.length ? { edges: prefix.edges.slice(0, end), complete: true } : prefix;
    });
  }

  *query(query: StoreQuery): Waiting<StoreResult> {
    switch (query.kind) {
      case 'page':
        return yield* this.#pageOfEdges(query);
      case 'indexed':
      case 'count-indexed':
      case 'groups':
      case 'find':
      case 'count-found':
      case 'rank':
        return yield* this.#answer(query);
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
      default:
        return nothingFor(query);
    }
  }

  *#answer(query: QueryWithConditions): Waiting<StoreResult> {
    const exclusion = query.where === undefined ? null : exclusionIn(query.where);
    const list = askedList(this.#rights, query);
    const left = yield* waitFor(this.#graph.restrictionOf(exclusion ? { ...list, where: exclusion.shared } : list));
    if (left === null) return nothingFor(query);
    if (isPlain(left) && exclusion === null) {
      const result = yield* this.#queries.plain(query, left);
      this.#graph.noteReadable(idsIn(result), query.type);
      return result;
    }
    const isPage = (query.kind === 'indexed' || query.kind === 'find') && hasCheckableHead(query, left);
    const page = isPage ? yield* this.#fromHead(query, left, exclusion) : null;
    return page ?? (yield* waitFor(this.#graph.withRules(query)));
  }

  /** Takes the page from the head of the query's result without rules. Null if that has too few visible entities. */
  *#fromHead(query: IndexedQuery | FindQuery, left: Restriction, exclusion: Exclusion | null) {
    const wanted = query.length;
    const lengthMax = Math.max(wanted, Math.min(headFactor * wanted, longList));
    const asked = yield* this.#queries.withoutRules(exclusion ? { ...query, where: exclusion.shared } : query, left);
    if (asked === null) return nothingFor(query);
    const ask = (needed: number): MaybePromise<Answer> => {
      // Denials seldom hide anything.
      if (needed === wanted && left.ofEntries?.grants === null)
        return answerOf(this.#reader, { ...asked, length: wanted });
      const length = Math.min(Math.ceil(spareFactor * needed), lengthMax);
      const result = this.#reader.queryIfIndexed({ ...asked, length }, lengthMax - length);
      return result === undefined ? answerOf(this.#reader, { ...asked, length: lengthMax }) : { result, length };
    };
    const notExcluded = (ids: readonly EntityId[]) => this.#graph.allowedAmong(exclusion?.rule ?? noRule, ids, itself);
    const visible = (ids: readonly EntityId[]) => andThen(this.#visible(query, left, ids, itself), notExcluded);
    return yield* new QueryHead(ask, visible, lengthMax).first(wanted, { hasFallback: true });
  }

  /** The result of a query that depends on who the client is. */
  *withRules(stated: QueryWithConditions): Waiting<StoreResult> {
    const exclusion = stated.where === undefined ? null : exclusionIn(stated.where);
    const { query, restriction } = exclusion
      ? yield* this.#withExclusion(stated, exclusion)
      : { query: stated, restriction: this.#graph.restrictionOf(askedList(this.#rights, stated)) };
    const left = yield* this.#leftForClient(restriction);
    if (left === null) return nothingFor(query);
    if (isPlain(left)) return yield* this.#queries.plain(query, left);
    if (query.kind !== 'count-indexed' || !isCheckable(left)) return yield* this.#queries.withRules(query, left);
    const { within, where } = query;
    return yield* this.#count(query, left, where.length === 0 && within?.isIntact === true ? within : null);
  }

  /** Puts the client into the query. If the exclusion would need rules at each entry, it takes its shortened form. */
  *#withExclusion(stated: QueryWithConditions, { shared, where }: Exclusion) {
    const own = withClient(where, yield* waitFor(this.#authorizer.subject()));
    const query = { ...stated, where: [...shared, ...own] };
    const left = yield* waitFor(this.#graph.restrictionOf(askedList(this.#rights, query)));
    if (left === null || !own.every((each) => left.unseen.includes(each))) return { query, restriction: left };
    const shortened = yield* waitFor(this.#authorizer.asSeen(where));
    const unseen = left.unseen.filter((each) => !own.includes(each));
    return { query, restriction: { ...left, where: [...left.where, ...shortened], unseen, hidesOthers: true } };
  }

  /** The number of visible edges of a list that is not plain. */
  *countUnderRules(from: EntityId, association: AssociationType): Waiting<number> {
    const [within, { toType: type }] = [{ from, association }, this.#rights.listOf(association)];
    const left = yield* this.#leftForClient(this.#graph.restrictionOfEdges(from, association));
    if (left === null) return 0;
    if (isPlain(left) && this.takesStoredCount(association)) return yield* waitFor(this.#lengthOf(within));
    const result = answered(yield* this.#count({ kind: 'count-indexed', type, within, where: [] }, left, within));
    return result.kind === 'number' ? result.value : 0;
  }

  /** Counts under rules. `whole`: the list of the query, if each of its visible edges counts. */
  *#count(query: IndexedCountQuery, left: Restriction, whole: IndexedList | null): Waiting<StoreResult> {
    const { type, within } = query;
    const named = whole && (yield* this.#namedEdges(whole, left));
    if (named !== null) return { kind: 'number', value: named.length };
    const length = namedIds(left.where)?.length ?? (within && (yield* waitFor(this.#lengthOf(within)))) ?? Infinity;
    if (length === 0) return nothingFor(query);
    const mayHaveTotal = whole !== null && length > unindexedCount && this.#hasOneType(query);
    const total = mayHaveTotal ? yield* this.#queries.byPublicTotal(query, left, length) : undefined;
    if (total !== undefined) return total;
    const work = whole === null ? 'conditions' : this.#reader.holdsAll(type) ? 'rules' : 'loadingAndRules';
    const [source] = planOf({ wanted: 'all', names: null, length, work, isDense: true });
    if (source === 'query' || !this.#affordsChecks(query, left, length))
      return yield* this.#queries.withRules(query, left);
    this.#options.plans?.current?.tried.add('all');
    const all = { ...query, kind: 'indexed', order: within && listOrder, after: null, length: length + 1 } as const;
    const found = whole
      ? { kind: 'page' as const, ...(yield* waitFor(this.#reader.list(whole.from, whole.association, length + 1))) }
      : yield* this.#queries.plain(all, left);
    if (found.kind !== 'ids' && found.kind !== 'page') return found;
    // The entries of a list are not shown, so they need not be read.
    const ofEntries = left.ofEntries ?? (whole && this.#rights.ruleOf(type));
    const visible = yield* waitFor(this.#visible(query, { ...left, ofEntries }, idsIn(found), itself));
    return { kind: 'number', value: visible.length };
  }

  /** Most people are concerned by no denial, and nothing is then left of it. */
  *#leftForClient(restriction: MaybePromise<Restriction | null>): Waiting<Restriction | null> {
    const left = yield* waitFor(restriction);
    const rule = left?.ofEntries;
    return left && rule && (yield* waitFor(this.#graph.allows(rule, 'everywhere')))
      ? { ...left, ofEntries: noRule }
      : left;
  }

  #lengthOf({ from, association }: IndexedList): MaybePromise<number> {
    return this.#reader.count(from, association);
  }

  #affordsChecks({ type, within, where }: IndexedCountQuery, left: Restriction, length: number): boolean {
    if (length <= 1) return true;
    const key = `${within?.from} ${within?.association ?? type} ${where.length}`;
    const chosen = (this.#areChecked ??= new Map<string, boolean>()).get(key);
    if (chosen !== undefined) return chosen;
    const fits = this.#affords(length * this.#lookupsOfEntry(type, left));
    this.#areChecked.set(key, fits);
    return fits;
  }

  #affords(lookups: number): boolean {
    const fits = this.#countLookups + lookups <= countLookupsMax;
    if (fits) this.#countLookups += lookups;
    return fits;
  }

  #lookupsOfEntry(type: string, { ofEdges }: Restriction): number {
    const rules = [ofEdges, ...typesIn(type).map((each) => this.#rights.ruleOf(each))];
    return rules.reduce((sum, rule) => sum + variantsOf(this.#options.declarations, rule).lookups, 1);
  }

  *#pageOfEdges(query: QueryOf<'page'>): Waiting<StoreResult> {
    const list = { from: query.from, association: query.type };
    const left = yield* waitFor(this.#graph.restrictionOfEdges(list.from, list.association));
    if (left === null) return nothingFor(query);
    if (isPlain(left)) {
      const page = yield* waitFor(this.#reader.query(query));
      this.#graph.noteReadable(idsIn(page), this.#rights.listOf(query.type).toType);
      return page;
    }
    const read = (length: number): MaybePromise<ListPrefix> =>
      andThen(this.#reader.query({ ...query, length }), (result) => (result.kind === 'page' ? result : emptyPrefix));
    const { edges, complete } = yield* this.#edges(query, left, read);
    if (edges.length === 0 && !complete) throw tooManyHidden();
    return { kind: 'page', edges: edges.slice(0, query.length), complete: complete && edges.length <= query.length };
  }

  /** At least the visible edges of a page, unless too many are hidden. `read`: its first stored edges. */
  *#edges(page: QueryOf<'page'>, left: Restriction, read: (length: number) => MaybePromise<ListPrefix>) {
    const { from, type: association, length } = page;
    const list = { type: this.#rights.listOf(association).toType, within: { from, association } };
    const visible = (edges: readonly Association[]) => waitFor(this.#visible(list, left, edges, endOf));
    const fill = new PageFill(new HeadStream((wanted) => waitFor(read(wanted))), visible, Math.max(length, checkedMax));
    const names = left.ofEdges.grants === null ? null : 'entries';
    for (const source of planOf({ wanted: 'head', names, length: Infinity, work: 'rules', isDense: true })) {
      this.#options.plans?.current?.tried.add(source);
      if (source === 'head' && (yield* fill.upTo(length, { hasFallback: true }))) return fill.head;
      const all =
        source === 'head' ? null : yield* source === 'named' ? this.#sharedOrNamed(list.within) : this.#allEdges(list);
      if (all !== null) return { edges: pageOfList(all, { ...page, length: all.length }).edges, complete: true };
    }
    yield* fill.upTo(length);
    return fill.head;
  }

  /** A list without any edges is the same for all clients, so it needs no decision. */
  *#sharedOrNamed({ from, association }: IndexedList): Waiting<readonly Association[] | null> {
    const { edges, complete } = yield* waitFor(this.#reader.list(from, association, namedHead));
    return complete && edges.length === 0 ? [] : yield* waitFor(this.#graph.namedEdges(from, association));
  }

  /** All visible edges of a list, if its rule names their ends, as `read: ["target"]` does. Null: it does not. */
  *namedEdges(from: EntityId, association: AssociationType): Waiting<readonly Association[] | null> {
    const left = yield* waitFor(this.#graph.restrictionOfEdges(from, association));
    return left === null ? [] : yield* this.#namedEdges({ from, association }, left);
  }

  *#namedEdges(within: IndexedList, left: Restriction): Waiting<readonly Association[] | null> {
    const ends = left.ofEdges.grants && (yield* waitFor(this.#authorizer.namedBy(left.ofEdges)));
    if (ends === null || ends.length === 0) return ends && [];
    const head = yield* waitFor(this.#reader.list(within.from, within.association, namedHead));
    const found = head.complete ? head.edges.filter(({ to }) => ends.includes(to)) : this.#lookedUp(within, ends);
    const { toType: type } = this.#rights.listOf(within.association);
    return yield* waitFor(this.#visible({ type, within }, left, yield* waitFor(found), endOf));
  }

  /** The visible edges of a list, as a query finds them. Null: they are many, or the list is short. */
  *#allEdges({ type, within }: Listed & { readonly within: IndexedList }): Waiting<readonly Association[] | null> {
    const ids = (yield* waitFor(this.#lengthOf(within))) > longList ? yield* this.#allIds(type, within) : null;
    return ids && (yield* waitFor(this.#lookedUp(within, ids)));
  }

  /** Null if there are too many. */
  *#allIds(type: string, within: IndexedList | null): Waiting<readonly EntityId[] | null> {
    const length = checkedMax + 1;
    const query: IndexedQuery = { kind: 'indexed', type, within, where: [], order: null, after: null, length };
    const result = yield* waitFor(this.#graph.withRules(query));
    return result.kind === 'ids' && result.isPartial !== true && result.ids.length < length ? result.ids : null;
  }

  /** The edges to these entities, hidden ones too, in the order of the list. */
  #lookedUp({ from, association }: IndexedList, ends: readonly EntityId[]): MaybePromise<readonly Association[]> {
    const found = this.#reader.work.map(ends, (to) => this.#reader.association(from, association, to));
    return andThen(found, (edges) => edges.filter((edge) => edge !== null).sort(comparePositions));
  }

  /** Entities in an order that takes no conditions. `inOrder`: puts all visible ones into it. */
  *#ranked(
    query: QueryOf<'random' | 'most-connected'>,
    type: EntityType,
    inOrder: (ids: readonly EntityId[]) => MaybePromise<readonly EntityId[]>,
  ): Waiting<StoreResult> {
    const ask = (length: number) => answerOf(this.#reader, { ...query, length });
    const visible = (ids: readonly EntityId[]) => {
      if (!this.#rights.isOpen(type)) this.#options.plans?.current?.noteChecked(ids);
      return this.#reader.work.filter(ids, (id) => this.#graph.isVisible(id, type));
    };
    const head = new QueryHead(ask, visible, Math.max(query.length, checkedMax));
    const all = (yield* head.upTo(query.length, { hasFallback: true })) ? null : yield* this.#allIds(type, null);
    const isPartial = all === null && !(yield* head.upTo(query.length));
    const ids = all === null ? head.found : yield* waitFor(inOrder(all));
    return { kind: 'ids', ids: ids.slice(0, query.length), isPartial };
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

  /** The entries of a list that pass what is left of its rules. */
  #visible<Item>(
    list: Listed,
    { ofEdges, ofEntries }: Restriction,
    items: readonly Item[],
    idOf: (item: Item) => EntityId,
  ): MaybePromise<readonly Item[]> {
    const rule = this.ruleOfEntries(list, ofEntries);
    const kept = this.#passing(list, ofEdges, rule, items, idOf);
    if (rule === null) return kept;
    return andThen(kept, (visible) => (this.#graph.noteReadable(visible.map(idOf), list.type), visible));
  }

  /** `ofEntries`: see `ruleOfEntries`. */
  #passing<Item>(
    { type }: Listed,
    ofEdges: Rule,
    ofEntries: Rule | null,
    items: readonly Item[],
    idOf: (item: Item) => EntityId,
  ): MaybePromise<readonly Item[]> {
    const graph = this.#graph;
    this.#reader.charge(Math.floor(items.length / edgesPerLookup));
    this.#options.plans?.current?.noteChecked(items.map(idOf));
    return andThen(graph.allowedAmong(ofEdges, items, idOf), (allowed) =>
      ofEntries === null
        ? this.#reader.work.filter(allowed, (item) => graph.isVisible(idOf(item), type))
        : graph.allowedAmong(ofEntries, allowed, idOf),
    );
  }

  /** The rule that is enough for an entry, without reading it. Null: it must be read, and checked by the rule of its own type. */
  ruleOfEntries(list: Listed, left: Rule | null): Rule | null {
    return left !== null && (isOpen(left) || this.#hasOneType(list)) ? left : null;
  }

  /** Whether the list shows that its entries exist and have its type, so that they need not be read. */
  #hasOneType({ type, within = null }: Listed): boolean {
    const { declarations, history } = this.#options;
    if (within === null || !declarations.entities.has(type)) return within === null;
    const { inverse } = this.#rights.listOf(within.association);
    return isIntact(history, { type: within.association, inverse, toType: type });
  }
}

/** Whether the rules that are left are only about the entries themselves. */
function isCheckable({ unseen, guards }: Restriction): boolean {
  return unseen.length + guards.length === 0;
}

/** The order of a search for several words would depend on hidden entities. */
function hasCheckableHead(query: IndexedQuery | FindQuery, left: Restriction): boolean {
  const hasWords = 'text' in query && queryWords(query.text, query).length > 1;
  return isCheckable(left) && left.ofEdges.grants === null && !hasWords;
}

function endOf({ to }: Association): EntityId {
  return to;
}

function itself(id: EntityId): EntityId {
  return id;
}

/** `ids` are in the order of the list. */
function withOnlyEnds(ends: ListEnds, ids: readonly EntityId[]): ListEnds {
  if (ids.length === ends.ids.length) return ends;
  let next = 0;
  return {
    ids,
    times: ends.times.filter((_, nth) => ends.ids[nth] === ids[next] && ++next > 0),
    complete: ends.complete,
  };
}
