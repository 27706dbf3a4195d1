import { idsIn, type CacheKey, type CacheValue, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import { StoreError, type StoreAnswer, type StoreRead } from '#server/graph/store-port.ts';
import type { LogIndex, EntityId } from '#server/graph/identifiers.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import type { Association } from '#server/graph/entity.ts';
import type { AnyIndexedQuery, Group, IndexedCountQuery, IndexedQuery } from '#server/graph/query/indexed-query.ts';
import { endValue, numberOf } from '#server/graph/query/property-indexes.ts';
import { compareRanks, type RankPosition, type RankQuery } from '#server/graph/query/relevance.ts';
import type { FindCountQuery, FindPosition, FindQuery } from '#server/graph/query/word-search.ts';
import { timeMsMax, timeMsMin } from '#server/graph/limits.ts';
import type { Engine, JoinedSelects, SqlRow, SqlValue, Statement } from './engine.ts';
import {
  inBranches,
  listsBranch,
  mutationOf,
  numberAt,
  associationOf,
  at,
  entityOf,
  idAt,
  newestFirst,
  textAt,
  withoutIndexDives,
} from './branch-templates.ts';
import type { AddBranch, BranchTemplates } from './branch-templates.ts';
import { missingIndex, type EntityIndexes, type EntitySearch } from './schema-indexes.ts';
import { checkedMax, countBranch, groupsBranch, isShortCount, pageBranches } from './index-branches.ts';
import type { BoundedBranch, ReadTarget } from './index-branches.ts';
import type { SplitPage } from './several-orders.ts';
import { edgesMaxOf, ListsTooLong, spareEdgesMax, type ListKey, type ShortLists } from './short-lists.ts';
import { countBranches, findBranches, isBounded, searchOf, type Search } from './find-branches.ts';
import { isShortRanking, rankBranch, rankPositionOf } from './rank-branch.ts';
import { wantListsPage, wantTablePage } from './table-pages.ts';
import { PartlyWritten } from './write-in-parts.ts';
import { shuffleRange, type Flavour } from './tables.ts';

/** From some hundred branches on, MySQL takes longer to plan a statement than to read its rows. */
const branchesPerStatementMax = 300;
/** Bounds the length of a statement whose branches have many values. */
const parametersPerStatementMax = 20_000;
interface Branch extends Statement {
  readonly take: (row: SqlRow) => void;
}

/** One read: builds its selects, and its answer from their rows. */
export class ReadPlan {
  readonly #first: Statement;
  readonly #branches: Branch[] = [];
  readonly #keys: KeyBranches;
  readonly #values: readonly (() => CacheValue)[];
  readonly #results: readonly (() => StoreResult)[];
  readonly #mutations: readonly (() => RecordedMutation | null)[];

  constructor(parts: ReadParts, request: StoreRead) {
    const { kind, shortLists, guessedLists, templates } = parts;
    // The plans of queries need the estimates.
    const hasFixedPlan = shortLists.size + guessedLists.size > 0 && request.queries.length === 0;
    const sql = hasFixedPlan ? withoutIndexDives(kind, templates.asOfIndex) : templates.asOfIndex;
    this.#first = { sql, parameters: [] };
    const add: AddBranch = (branch, take) => this.#branches.push({ ...branch, take });
    const keys = new KeyBranches(parts, add);
    this.#values = request.keys.map((key) => keys.want(key));
    this.#mutations = request.mutations.map((key) => keys.wantMutation(key));
    keys.finish();
    this.#keys = keys;
    const queries = new QueryBranches(parts, add);
    this.#results = request.queries.map((query) => queries.want(query));
  }

  /** The first one begins with the `asOfIndex`. */
  reads(): readonly JoinedSelects[] {
    let selects: Statement[] = [this.#first];
    const reads = [selects];
    let parameters = 0;
    for (const [at, branch] of this.#branches.entries()) {
      const isFull = parameters + branch.parameters.length >= parametersPerStatementMax;
      if (isFull || selects.length >= branchesPerStatementMax) {
        selects = [];
        reads.push(selects);
        parameters = 0;
      }
      selects.push({ sql: branch.sql, parameters: [at + 1, ...branch.parameters] });
      parameters += branch.parameters.length + 1;
    }
    return reads;
  }

  answer(rowsOfStatements: readonly (readonly SqlRow[])[]): StoreAnswer {
    const marks: number[] = [];
    for (const rows of rowsOfStatements) {
      for (const row of rows) {
        const tag = numberAt(row, 0);
        if (tag === 0) marks.push(numberAt(row, 1));
        else this.#branches[tag - 1]?.take(row);
      }
    }
    if (marks.length === 0)
      throw new StoreError('corrupt', 'the table "materialized" has lost its row: restore the database');
    if (marks[0] === marks[1]) throw new PartlyWritten();
    // The lengths of the lists are learned here, also from a wrong guess.
    const values = this.#values.map((value) => value());
    if (this.#keys.isCut) throw new ListsTooLong();
    return {
      asOfIndex: Math.max(...marks) as LogIndex,
      values,
      results: this.#results.map((result) => result()),
      mutations: this.#mutations.map((mutation) => mutation()),
    };
  }
}

/** The edges of lists that are read whole, by type and by the entity at which they begin. */
type WholeLists = Map<string, Map<EntityId, Association[]>>;

/** One branch that reads many keys. `found` has the value of each key, or null while no row for it has arrived. */
interface Shared<Read = unknown> {
  readonly template: string;
  readonly before: readonly SqlValue[];
  readonly found: Map<string | EntityId, Read | null>;
  readonly take: (row: SqlRow) => void;
}

/** The branches for the keys of the cache, and for mutations. Keys of one kind and type share a branch, except for lists that may be long. */
class KeyBranches {
  readonly #flavour: Flavour;
  readonly #templates: BranchTemplates;
  readonly #add: AddBranch;
  readonly #shared = new Map<string, Shared>();
  readonly #shortLists: ReadonlySet<ListKey>;
  readonly #guessedLists: ReadonlySet<ListKey>;
  readonly #lengths: ReadParts['lengths'];
  readonly #wholeLists: WholeLists = new Map();
  readonly #guessedEdges: WholeLists = new Map();
  #guessedEdgesLeft: number;

  constructor({ flavour, templates, shortLists, guessedLists, lengths }: ReadParts, add: AddBranch) {
    this.#flavour = flavour;
    this.#templates = templates;
    this.#shortLists = shortLists;
    this.#guessedLists = guessedLists;
    this.#guessedEdgesLeft = edgesMaxOf(guessedLists);
    this.#lengths = lengths;
    this.#add = add;
  }

  /** Whether guessed lists may lack edges. */
  get isCut(): boolean {
    return this.#guessedEdgesLeft < 0;
  }

  /** Returns a function that gives the value of the key once all rows have been taken. */
  want(key: CacheKey): () => CacheValue {
    switch (key.kind) {
      case 'entity': {
        const found = this.#share('entities', [], at.n1, entityOf).set(key.id, null);
        return () => ({ kind: 'entity', entity: found.get(key.id) ?? null });
      }
      case 'unique': {
        const found = this.#share('keys', [key.type], at.t2, (row) => idAt(row, at.n1)).set(key.key, null);
        return () => ({ kind: 'unique', id: found.get(key.key) ?? null });
      }
      case 'count': {
        const found = this.#share('counts', [key.type], at.n1, (row) => numberAt(row, at.n2)).set(key.from, null);
        return () => ({ kind: 'count', count: found.get(key.from) ?? 0 });
      }
      case 'association': {
        const found = this.#share('edges', [key.from, key.type], at.n2, associationOf).set(key.to, null);
        return () => ({ kind: 'association', association: found.get(key.to) ?? null });
      }
      case 'list':
        return this.#wantList(key);
    }
  }

  wantMutation(key: string): () => RecordedMutation | null {
    const found = this.#share('mutations', [], at.t1, mutationOf).set(key, null);
    return () => found.get(key) ?? null;
  }

  /** Adds the shared branches. To be called after the last `want`. */
  finish(): void {
    for (const { template, before, found, take } of this.#shared.values())
      this.#addIn({ sql: template, parameters: before }, found.keys(), take);
    for (const [type, lists] of this.#wholeLists)
      this.#addIn({ sql: this.#templates.wholeLists, parameters: [type] }, lists.keys(), (row) =>
        lists.get(idAt(row, at.n1))?.push(associationOf(row)),
      );
    if (this.#guessedLists.size > 0)
      this.#add(listsBranch(this.#templates, this.#guessedEdges, this.#guessedEdgesLeft + 1), (row) => {
        const edge = associationOf(row);
        this.#guessedEdges.get(edge.type)?.get(edge.from)?.push(edge);
        this.#guessedEdgesLeft -= 1;
      });
  }

  #addIn(template: Statement, values: Iterable<string | EntityId>, take: Branch['take']): void {
    for (const branch of inBranches(this.#flavour, template, [...values])) this.#add(branch, take);
  }

  /** `column`: where a row has the value that is wanted. */
  #share<Read>(
    name: 'entities' | 'keys' | 'counts' | 'edges' | 'mutations',
    before: readonly SqlValue[],
    column: number,
    read: (row: SqlRow) => Read,
  ): Shared<Read>['found'] {
    const shared = this.#shared.getOrInsertComputed(before.length === 0 ? name : `${name} ${before.join(' ')}`, () => {
      const found: Shared['found'] = new Map();
      const take = (row: SqlRow): void => void found.set((column < at.t1 ? idAt : textAt)(row, column), read(row));
      return { template: this.#templates[name], before, found, take };
    });
    // Everything in this map is read by the same function.
    return shared.found as Shared<Read>['found'];
  }

  #wantList(key: ListKey): () => CacheValue {
    const isGuessed = this.#guessedLists.has(key);
    const isWhole = isGuessed || this.#shortLists.has(key);
    const edges = isWhole
      ? this.#allEdges(key, isGuessed ? this.#guessedEdges : this.#wholeLists)
      : this.#newestEdges(key);
    return () => {
      const complete = edges.length <= key.length;
      if (this.isCut && edges.length > key.length + spareEdgesMax) this.#lengths.distrust(key);
      if (!this.isCut && key.isShort === undefined) this.#lengths.learn(key, edges.length, isWhole);
      return { kind: 'list', prefix: { edges: newestFirst(edges).slice(0, key.length), complete } };
    };
  }

  #allEdges({ from, type }: ListKey, byType: WholeLists): Association[] {
    return byType.getOrInsertComputed(type, () => new Map<EntityId, Association[]>()).getOrInsert(from, []);
  }

  /** Reads one edge more than wanted, to know whether the list goes on. */
  #newestEdges({ from, type, length }: ListKey): Association[] {
    const edges: Association[] = [];
    this.#add({ sql: this.#templates.list, parameters: [from, type, length + 1] }, (row) =>
      edges.push(associationOf(row)),
    );
    return edges;
  }
}

type QueryOf<Kind extends StoreQuery['kind']> = Extract<StoreQuery, { kind: Kind }>;
type ResultOf<Kind extends StoreResult['kind']> = Extract<StoreResult, { kind: Kind }>;

/** The number of rows for each word or condition of a query, in order. They decide with which of them the database begins. */
export type RowCounts = readonly number[];

export interface ReadParts extends ReadTarget {
  readonly kind: Engine['kind'];
  readonly templates: BranchTemplates;
  readonly indexes: Pick<EntityIndexes, 'missing' | 'hasFewValues'>;
  readonly search: Pick<EntitySearch, 'isComplete' | 'isRanked'>;
  /** For the queries whose words or conditions were counted. */
  readonly counts: ReadonlyMap<StoreQuery, RowCounts>;
  /** The lists that are read whole, in a branch that they share. */
  readonly shortLists: ReadonlySet<ListKey>;
  /** The lists that are only probably short. The answer throws ListsTooLong if they are not. */
  readonly guessedLists: ReadonlySet<ListKey>;
  readonly lengths: ShortLists;
  /** The pages of queries whose order no index has. */
  readonly split: ReadonlyMap<StoreQuery, SplitPage>;
}

const searchMissing: StoreResult = { kind: 'index-missing', property: '@search' };
const needsLongRead: StoreResult = { kind: 'too-many', checked: 0 };

/** The branches for queries that only the database can answer. Each reads a bounded range of an index. */
class QueryBranches {
  readonly #parts: ReadParts;
  readonly #add: AddBranch;

  constructor(parts: ReadParts, add: AddBranch) {
    this.#parts = parts;
    this.#add = add;
  }

  /** Returns a function that gives the result of the query once all rows have been taken. */
  want(query: StoreQuery): () => StoreResult {
    const { templates } = this.#parts;
    switch (query.kind) {
      case 'page':
        return this.#wantPage(query);
      case 'entities-of-type': {
        const before = query.before ?? Number.MAX_SAFE_INTEGER;
        return this.#wantIds(query.length, [
          { sql: templates.entitiesOfType, parameters: [query.type, before, query.length] },
        ]);
      }
      case 'search':
        return this.#wantSearch(query);
      case 'find':
      case 'count-found':
      case 'rank':
        return this.#wantFound(query, this.#countsOf(query));
      case 'random': {
        const parameters = [query.type, Math.floor(query.seed * shuffleRange), query.length];
        return this.#wantIds(query.length, [
          { sql: templates.shuffledFrom, parameters },
          { sql: templates.shuffledBefore, parameters },
        ]);
      }
      case 'most-connected':
        return this.#wantIds(query.length, [{ sql: templates.mostConnected, parameters: [query.type, query.length] }]);
      case 'count-of-type':
        return this.#wantNumber([{ sql: templates.countOfType, parameters: [query.type] }]);
      case 'indexed':
      case 'count-indexed':
      case 'groups':
        return this.#wantIndexed(query);
      case 'table-page':
        return wantTablePage(this.#parts, query, this.#add);
      case 'lists-page':
        return wantListsPage(templates, query, this.#add);
      case 'deleting':
        return this.#wantIds(query.length, [{ sql: templates.deleting, parameters: [query.length] }]);
    }
  }

  #countsOf(query: StoreQuery): RowCounts {
    return this.#parts.counts.get(query) ?? [];
  }

  #isSearchable(type: string): boolean {
    return this.#parts.search.isComplete(type);
  }

  #wantIndexed(query: AnyIndexedQuery): () => StoreResult {
    const property = missingIndex(this.#parts, query);
    if (property !== null) return () => ({ kind: 'index-missing', property });
    if (query.kind === 'indexed') return this.#wantIndexedPage(query);
    if (this.#parts.isShort === true && !isShortCount(query, this.#countsOf(query))) return () => needsLongRead;
    return query.kind === 'groups' ? this.#wantGroups(query) : this.#wantCount(query);
  }

  #wantCount(query: IndexedCountQuery): () => StoreResult {
    let value = 0;
    let checked = 0;
    this.#add(countBranch(this.#parts, query, this.#countsOf(query)), (row) => {
      value = numberAt(row, at.n1);
      checked = row[at.n2] === null ? 0 : numberAt(row, at.n2);
    });
    return () => (checked > checkedMax ? { kind: 'too-many', checked: checkedMax } : { kind: 'number', value });
  }

  #wantIndexedPage(query: IndexedQuery): () => StoreResult {
    const pages = this.#parts.split.get(query)?.pages ?? [query];
    const found = pages
      .flatMap((page) => pageBranches(this.#parts, page, this.#countsOf(page)))
      .map((branch) => {
        const ids: EntityId[] = [];
        return { ids, ...this.#addBounded(branch, (row) => ids.push(idAt(row, at.n1))) };
      });
    return () => {
      // After a position from which on entities were not checked, nothing is known.
      const end = found.findIndex(({ ids, isBeyond }) => isBeyond() && ids.length < query.length);
      const known = end < 0 ? found : found.slice(0, end + 1);
      const ids = [...new Set(known.flatMap((each) => each.ids))].slice(0, query.length);
      const isPartial = ids.length < query.length && end >= 0;
      if (end >= 0 && ids.length < query.length && this.#parts.isShort === true) return needsLongRead;
      if (end >= 0 && ids.length === 0) return { kind: 'too-many', checked: checkedMax };
      return { kind: 'ids', ids, ...(isPartial ? { isPartial } : {}) };
    };
  }

  #wantGroups(query: QueryOf<'groups'>): () => StoreResult {
    const groups: Group[] = [];
    const { isBeyond } = this.#addBounded(groupsBranch(this.#parts, query, this.#countsOf(query)), (row) => {
      // Without any entities, the only group is empty.
      if (row[at.n1] !== null) groups.push(groupOf(row, query));
    });
    return () => (isBeyond() ? { kind: 'too-many', checked: checkedMax } : { kind: 'groups', groups });
  }

  /** `isBeyond`: whether there are more rows than were checked. */
  #addBounded({ branch, beyond }: BoundedBranch, take: (row: SqlRow) => void): { readonly isBeyond: () => boolean } {
    let isBeyond = false;
    this.#add(branch, take);
    if (beyond !== null)
      this.#add(beyond, () => {
        isBeyond = true;
      });
    return { isBeyond: () => isBeyond };
  }

  #wantFound(query: FindQuery | FindCountQuery | RankQuery, counts: RowCounts): () => StoreResult {
    const search = searchOf(query, this.#parts.search);
    const isBuilt = this.#isSearchable(query.type);
    if (!isBuilt && (query.kind !== 'find' || query.takesPartial !== true)) return () => searchMissing;
    if (!isBuilt && search.isRanked) return () => ({ kind: 'found', places: [], isPartial: true });
    const property = search.among && this.#parts.indexes.missing(search.among);
    if (property !== null) return () => ({ kind: 'index-missing', property });
    if (query.kind === 'rank') return this.#wantRanked(query, search);
    if (query.kind === 'count-found') return this.#wantNumber(countBranches(this.#parts, search, counts));
    const page = this.#wantPositions({ ...search, after: query.after, length: query.length }, counts);
    return isBuilt ? page : () => ({ ...page(), isPartial: true });
  }

  #wantRanked(query: RankQuery, search: Search): () => StoreResult {
    // The node that asks has a newer schema.
    if (!search.isRanked) return () => searchMissing;
    const counts = this.#countsOf(query);
    const branch = rankBranch(this.#parts, { ...search, after: query.after, length: query.length }, counts);
    if (branch !== null && this.#parts.isShort === true && !isShortRanking(search, counts)) return () => needsLongRead;
    const places: RankPosition[] = [];
    if (branch !== null) this.#add(branch, (row) => places.push(rankPositionOf(row)));
    return () => ({ kind: 'ranked', places: places.sort(compareRanks) });
  }

  #wantSearch(query: QueryOf<'search'>): () => StoreResult {
    const find = { ...query, kind: 'find', isNear: false, after: null, takesPartial: true } as const;
    const page = this.#wantFound(find, this.#countsOf(query));
    return () => {
      const found = page();
      return found.kind === 'found' ? { kind: 'ids', ids: idsIn(found), isPartial: found.isPartial } : found;
    };
  }

  #wantPositions(
    query: Search & { readonly after: FindPosition | null; readonly length: number },
    counts: RowCounts,
  ): () => ResultOf<'found'> {
    const found = findBranches(this.#parts, query, counts).map((branch) => {
      const { stage, by } = branch;
      const places: FindPosition[] = [];
      this.#add(branch, (row) => places.push({ stage, by, word: textAt(row, at.t1), id: idAt(row, at.n1) }));
      return places;
    });
    return () => {
      const places = found.flat().slice(0, query.length);
      return { kind: 'found', places, isPartial: places.length < query.length && isBounded(query, counts) };
    };
  }

  /** The sum of the numbers that the branches select. */
  #wantNumber(branches: readonly Statement[]): () => StoreResult {
    let value = 0;
    for (const branch of branches)
      this.#add(branch, (row) => {
        value += numberAt(row, at.n1);
      });
    return () => ({ kind: 'number', value });
  }

  /** The first ids of the branches, in the order of the branches, without duplicates. */
  #wantIds(length: number, branches: readonly Statement[]): () => StoreResult {
    const found = branches.map((branch) => {
      const ids: EntityId[] = [];
      this.#add(branch, (row) => ids.push(idAt(row, at.n1)));
      return ids;
    });
    return () => ({ kind: 'ids', ids: [...new Set(found.flat())].slice(0, length) });
  }

  /**
   * Reads the edges after a position in two branches: those of the same time with a smaller `to`, then those of earlier times. Each is one
   * range of the index. A single condition, with `or` or a comparison of pairs, would be a range of the index in one database and a scan in
   * another. Oldest first, both are mirrored.
   */
  #wantPage({ from, type, after, since, until, length, isOldestFirst }: QueryOf<'page'>): () => StoreResult {
    const { ties, window, risingTies, risingList, risingWindow } = this.#parts.templates;
    const edges: Association[] = [];
    const take = (row: SqlRow) => edges.push(associationOf(row));
    const low = since ?? timeMsMin;
    const high = until ?? timeMsMax + 1;
    if (after !== null && after.time >= low && after.time < high) {
      const parameters = [from, type, after.time, after.to, length + 1];
      this.#add({ sql: isOldestFirst ? risingTies : ties, parameters }, take);
    }
    const start = after !== null && isOldestFirst ? Math.max(low, after.time + 1) : low;
    const end = after !== null && !isOldestFirst ? Math.min(high, after.time) : high;
    // MySQL cannot read a range of a descending column backwards. It sorts the range, so a whole list is asked for without one.
    if (isOldestFirst && after === null && since === null && until === null)
      this.#add({ sql: risingList, parameters: [from, type, length + 1] }, take);
    else if (end > start)
      this.#add({ sql: isOldestFirst ? risingWindow : window, parameters: [from, type, start, end, length + 1] }, take);
    return () => ({
      kind: 'page',
      edges: (isOldestFirst ? newestFirst(edges).toReversed() : newestFirst(edges)).slice(0, length),
      complete: edges.length <= length,
    });
  }
}

function groupOf(row: SqlRow, { by }: QueryOf<'groups'>): Group {
  const text = (column: number): string | null => (row[column] === null ? null : textAt(row, column));
  const [present, least, greatest] = [numberAt(row, at.n3), text(at.t3), text(at.t4)];
  // MySQL answers 0 for a sum beyond the range of a double.
  const mayOverflow = [least, greatest].some((bound) => bound !== null && !Number.isFinite(present * numberOf(bound)));
  return {
    values: by.map((key, nth) =>
      typeof key === 'string'
        ? textAt(row, at.t1 + nth)
        : endValue(row[at.t1 + nth] === null ? null : idAt(row, at.t1 + nth)),
    ),
    example: idAt(row, at.n1),
    count: numberAt(row, at.n2),
    present,
    sum: mayOverflow ? Number.POSITIVE_INFINITY : Number(row[at.n4] ?? 0),
    least,
    greatest,
  };
}
