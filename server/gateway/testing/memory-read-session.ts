import { noClient } from '#server/scheduling/fair-queue.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import type { CacheKey, CacheValue, ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { dependenciesOfQuery, dependencyOfAll, type OnDependencies } from '#server/graph/dependencies.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { changesValueOf, type Effect } from '#server/graph/payload/log-payload.ts';
import { Scan, type ScannedGraph } from '#server/graph/query/scan.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { searchedTypes } from '#server/graph/query/word-search.ts';
import { foundAnswer } from '#server/graph/testing/found-answer.ts';
import { indexedAnswer, unmetered } from '#server/graph/testing/indexed-answer.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import type { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import type { Commit, ReadCost, ReadSession } from '#server/cluster/node-service.ts';

/** The state that the sessions of one node share: the graph, and which parts of it are cached. */
export interface MemoryState {
  readonly graph: ReplayedGraph;
  readonly declarations: Declarations;
  appliedIndex: LogIndex;
  /** All commits, the oldest first. */
  readonly log: readonly { readonly commit: Commit; readonly effects: readonly Effect[] }[];
  /** The last commit that touched each dependency. */
  readonly touched: Map<number, LogIndex>;
  /** The cached keys as texts, each with the cached length if it is a list. Null: everything is cached. */
  known: Map<string, number> | null;
  /** Whether lists may be answered from memory while everything is cached. Otherwise each takes a query. */
  hasIndexes: boolean;
  /** The keys and queries of each fill. */
  readonly fills: { readonly keys: readonly CacheKey[]; readonly queries: readonly StoreQuery[] }[];
  /** Called before a fill answers: may throw, or change the graph under the reader. */
  beforeFill: (keys: readonly CacheKey[]) => void | Promise<void>;
}

export function isTouchedIn(
  { touched }: Pick<MemoryState, 'touched'>,
  dependencies: ArrayLike<number>,
  after: LogIndex,
): boolean {
  return [dependencyOfAll, ...Array.from(dependencies)].some((each) => (touched.get(each) ?? 0) > after);
}

/** A read session over the graph in memory. It only knows values that were filled, and counts the cost of its reads. */
export class MemoryReadSession implements ReadSession {
  readonly client = noClient;
  readonly #state: MemoryState;
  readonly #results = new Map<string, StoreResult>();
  #hits = 0;
  #misses = 0;
  #fetches = 0;
  #hasLeftIndex = false;
  #runIndex: LogIndex;
  closed = false;
  advanceError: GraphError | null = null;

  constructor(state: MemoryState) {
    this.#state = state;
    this.#runIndex = state.appliedIndex;
  }

  get declarations(): Declarations {
    return this.#state.declarations;
  }

  isDeleting(): boolean {
    return this.#state.graph.unique(deletionUnderWay.type, deletionUnderWay.key) !== null;
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#look(`entity ${id}`, 1, () => this.#state.graph.entity(id));
  }

  unique(type: string, key: string): EntityId | null | undefined {
    return this.#look(`unique ${type} ${key}`, 1, () => this.#state.graph.unique(type, key));
  }

  association(from: EntityId, type: string, to: EntityId): Association | null | undefined {
    return this.#look(`association ${from} ${type} ${to}`, 1, () => this.#state.graph.association(from, type, to));
  }

  count(from: EntityId, type: string): number | undefined {
    return this.#look(`count ${from} ${type}`, 1, () => this.#state.graph.count(from, type));
  }

  /** Returns no more than requested, even if more is cached. */
  list(from: EntityId, type: string, length: number): ListPrefix | undefined {
    return this.#look(`list ${from} ${type}`, length, () => this.#state.graph.list(from, type, length));
  }

  ends(): undefined {
    return undefined;
  }

  newest(): undefined {
    return undefined;
  }

  holdsAll(): boolean {
    return this.#state.known === null && this.#state.hasIndexes;
  }

  cachedCount(from: EntityId, type: string): number | undefined {
    return this.holdsAll() ? this.#state.graph.count(from, type) : undefined;
  }

  queryIfIndexed(): undefined {
    return undefined;
  }

  lastWork(): null {
    return null;
  }

  reasonFor(): string {
    return 'this node has no indexes';
  }

  query(query: StoreQuery, note?: OnDependencies): StoreResult | undefined {
    note?.(dependenciesOfQuery(query, this.#state.declarations));
    return this.#results.get(JSON.stringify(query));
  }

  async fetch(
    keys: readonly CacheKey[],
    queries: readonly StoreQuery[],
    ahead: readonly CacheKey[] = [],
  ): Promise<void> {
    this.#state.fills.push({ keys, queries });
    this.#fetches++;
    await this.#state.beforeFill(keys);
    await new Promise((resolve) => setImmediate(resolve));
    for (const key of [...keys, ...ahead]) this.#remember(key);
    for (const query of queries) this.#results.set(JSON.stringify(query), answer(this.#state, query));
  }

  advance(index: LogIndex): Promise<void> | null {
    if (this.advanceError !== null) return Promise.reject(this.advanceError);
    if (index > this.#state.appliedIndex) throw new Error(`${index} is not applied yet`);
    return null;
  }

  /** A run is the answer only if the graph has not changed during it. */
  willYield(): void {}

  leaveIndex(): void {
    this.#hasLeftIndex = true;
  }

  hasLeftIndex(): boolean {
    return this.#hasLeftIndex || this.#runIndex < this.#state.appliedIndex;
  }

  beginRun(): void {
    this.#hasLeftIndex = false;
    this.#runIndex = this.#state.appliedIndex;
  }

  endRun(): Promise<boolean> | boolean {
    if (!this.#hasLeftIndex && this.#runIndex === this.#state.appliedIndex) return true;
    return Promise.resolve(false);
  }

  index(): LogIndex {
    return this.#runIndex;
  }

  isTouched(dependencies: ArrayLike<number>, after: LogIndex): boolean {
    return isTouchedIn(this.#state, dependencies, after);
  }

  effectsAfter(key: CacheKey, after: LogIndex): readonly Effect[] {
    const later = this.#state.log.filter(({ commit }) => commit.index > after);
    return later.flatMap(({ effects }) => effects.filter((effect) => changesValueOf(effect, key)));
  }

  pastValue(key: CacheKey, index: LogIndex): CacheValue | undefined {
    const earlier = this.#state.log.filter(({ commit }) => commit.index <= index).flatMap(({ effects }) => effects);
    const last = earlier.findLast((effect) => changesValueOf(effect, key));
    if (last?.kind === 'entity-put') return { kind: 'entity', entity: last.entity };
    return last?.kind === 'association-put' ? { kind: 'association', association: last.association } : undefined;
  }

  /** The node in memory deletes everything in one commit. */
  deletionBegunAt(): null {
    return null;
  }

  cost(): ReadCost {
    const { fetches } = { fetches: this.#fetches };
    return {
      cacheHits: this.#hits,
      cacheMisses: this.#misses,
      leaderFetches: fetches,
      databaseFetches: 0,
      waitMs: 0,
      fetchMs: 0,
    };
  }

  close(): void {
    this.closed = true;
  }

  #look<Value>(text: string, length: number, find: () => Value): Value | undefined {
    const { known } = this.#state;
    if (known !== null && (known.get(text) ?? 0) < length) {
      this.#misses++;
      return undefined;
    }
    this.#hits++;
    return find();
  }

  #remember(key: CacheKey): void {
    const { known } = this.#state;
    if (known === null) return;
    switch (key.kind) {
      case 'entity':
        return void known.set(`entity ${key.id}`, 1);
      case 'unique':
        return void known.set(`unique ${key.type} ${key.key}`, 1);
      case 'association':
        return void known.set(`association ${key.from} ${key.type} ${key.to}`, 1);
      case 'count':
        return void known.set(`count ${key.from} ${key.type}`, 1);
      case 'list':
        return void known.set(
          `list ${key.from} ${key.type}`,
          Math.max(key.length, known.get(`list ${key.from} ${key.type}`) ?? 0),
        );
    }
  }
}

/** Answers a query as a database would. */
function answer({ graph, declarations }: MemoryState, query: StoreQuery): StoreResult {
  const ofType = (type: string): readonly EntityId[] =>
    [...graph.entities.values()]
      .filter((entity) => entity.type === type)
      .map((entity) => entity.id)
      .sort((left, right) => right - left);
  switch (query.kind) {
    case 'page':
      return pageOfList(graph.list(query.from, query.type, Number.MAX_SAFE_INTEGER).edges, query);
    case 'random': {
      const all = ofType(query.type);
      const start = Math.floor(query.seed * all.length);
      return { kind: 'ids', ids: [...all.slice(start), ...all.slice(0, start)].slice(0, query.length) };
    }
    case 'most-connected': {
      const all = ofType('User')
        .filter((id) => graph.count(id, query.type) > 0)
        .toSorted((left, right) => graph.count(right, query.type) - graph.count(left, query.type));
      return { kind: 'ids', ids: all.slice(0, query.length) };
    }
    case 'entities-of-type': {
      const ids = ofType(query.type).filter((id) => query.before === null || id < query.before);
      return { kind: 'ids', ids: ids.slice(0, query.length) };
    }
    case 'count-of-type':
      return { kind: 'number', value: ofType(query.type).length };
    case 'search':
    case 'deleting':
    case 'table-page':
    case 'lists-page':
      return { kind: 'ids', ids: [] };
    case 'rank':
      throw new Error('only a real store orders by relevance');
    case 'find':
    case 'count-found': {
      const scan = new Scan(declarations, withLists(graph));
      const isAsked = (entity: Entity): boolean => scan.meets({ entity, edge: null }, query.where ?? []) === true;
      const found = foundAnswer(graph.entities.values(), query, searchedTypes(declarations), isAsked);
      // Simulates a search with too many matches.
      return found.kind === 'found' && query.text === 'everybody' ? { ...found, isPartial: true } : found;
    }
    case 'indexed':
    case 'count-indexed':
    case 'groups':
      return indexedAnswer(graph.entities.values(), query, declarations, {
        associationTo: ({ from, association }, id) => graph.association(from, association, id),
        graph: withLists(graph),
      });
  }
}

/** The graph finds each list among all edges, which is too slow for conditions on thousands of entities. */
function withLists(graph: ReplayedGraph): ScannedGraph {
  const lists = Map.groupBy(
    [...graph.associations.values()].sort(comparePositions),
    ({ from, type }) => `${from} ${type}`,
  );
  return {
    ...unmetered,
    entity: (id) => graph.entity(id),
    association: (from, type, to) => graph.association(from, type, to),
    list: (from, type) => ({ edges: lists.get(`${from} ${type}`) ?? [], complete: true }),
    newest: (from, type) => lists.get(`${from} ${type}`)?.[0]?.to ?? null,
  };
}
