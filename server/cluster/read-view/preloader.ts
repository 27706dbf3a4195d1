import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { delay } from '#consensus/collections/timer-clock.ts';
import { retry } from '#consensus/collections/retry.ts';
import { ReadIndexFailed } from '#consensus/driver/raft-node.ts';
import { uncountedEdgesMax, type UnloadedList } from '#server/cache/coverage.ts';
import { edgesHeldMax } from '#server/cache/edge-lists.ts';
import { fillWeightMax, type CacheKey, type CacheValue, type StoreQuery } from '#server/graph/cache-key.ts';
import type { Association, ListPosition } from '#server/graph/entity.ts';
import { assert, AssertionFailed, GraphError } from '#server/graph/errors.ts';
import type { EntityId, LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { listLengthMax } from '#server/graph/limits.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { isPreloaded, type PagedTable, type TableRow } from '#server/graph/query/table-page.ts';
import type { RecentKeys } from '../leader/recent-keys.ts';
import { nextTick } from '../clock.ts';
import type { NodeCore } from '../node-core.ts';
import { Signal } from '../signal.ts';
import { behind, type Fills } from './fills.ts';
import { preloadTypes } from './preload-types.ts';
import { TransferReceiver, type ReceiverOptions } from './transfers.ts';

export interface PreloaderOptions
  extends Pick<NodeCore, 'declarations' | 'ended'>, Omit<ReceiverOptions, 'signal' | 'space' | 'rest'> {
  readonly fills: Pick<Fills, 'preload' | 'query'>;
  readonly readIndex: () => Promise<LogIndex>;
  /** The share of the time in which a step may be under way. */
  readonly percent: number;
  /** Gets the idempotency keys that the database has. Null: this read view never checks keys. */
  readonly recentKeys: Pick<RecentKeys, 'isWhole' | 'addOlder' | 'setOlderWhole'> | null;
}

/** A cursor over a table, which begins with the newest entities. */
interface Pages {
  readonly isDone: boolean;
  /** All rows with a greater id have been read. */
  readonly unreadId: number;
  next(): Promise<void>;
}

interface LoadedPage<Position> {
  readonly last: Position | undefined;
  readonly isDone: boolean;
}

/** It is called again with the same page, or a newer one, if it fails. */
type TakePage = (rows: readonly TableRow[], asOfIndex: LogIndex, deadline: number) => Promise<void> | void;

/** The greatest ids of which entities and lists may not have been loaded. */
type Unread = Readonly<Record<'entitiesUpTo' | 'listsUpTo', number>>;

/** Names a list by its owner and its type. */
type ListRow = Pick<TableRow, 'id' | 'type'>;

/** The share of the cache that is preloaded at most. The rest is left for what is written and read meanwhile. */
export const filledShare = 0.9;
/** A page has a row for this many bytes of the cache, so that it does not fill a small one. */
const cacheBytesPerRow = 4_096;
const pageLength = { min: 2, max: 500 };
/** Edges take less memory than entities, so their pages are longer. */
const edgesPerRow = 2;
/** The memory of an edge with a record of its own. */
const singleEdgeBytes = 140;
/** A list may grow while it is loaded. */
const spareEdges = 1;
const lastListRoundsMax = 8;
const stepMsMax = 10_000;
const retryPauses = { firstMs: 100, maxMs: 10_000 };
/** Shorter rests add up, since a timer cannot keep them. */
const restMsMin = 4;

/**
 * Loads the graph into the cache in the background. It copies a whole cache if there is one (`transfers.ts`). Otherwise it reads the database page
 * by page, the newest entities first, until the cache is whole or nearly full. `server/cache/coverage.ts` has the invariant. If the graph does
 * not fit, `preload-types.ts` loads the small types, and then the keys of the rest are read.
 *
 * Every page is read at an index between the beginning of the tracking and P. So whatever exists at P is either in a page or was changed by
 * a tracked entry.
 */
export class Preloader {
  readonly #options: PreloaderOptions;
  readonly #over = new AbortController();
  /** Woken when a list is to be loaded. */
  readonly #unloaded: Signal;
  readonly #length: number;
  readonly #failures = new LogPauses();
  readonly #loaded = Promise.withResolvers<void>();
  /** The applied index at which the tracking began. */
  #since = 0 as LogIndex;
  #restMs = 0;
  #isLoading = true;
  #mayBecomeWhole = true;
  #isStalled = false;

  constructor(options: PreloaderOptions) {
    const { cache, clock, ended } = options;
    this.#options = options;
    this.#unloaded = new Signal(clock);
    this.#length = Math.min(pageLength.max, Math.max(pageLength.min, Math.floor(cache.bytesMax / cacheBytesPerRow)));
    this.#run().catch((error: unknown) => {
      if (!this.#over.signal.aborted) ended(error instanceof Error ? error : new Error(String(error)));
    });
  }

  /** False once the cache is whole or as full as it gets, the idempotency keys are loaded, and what does not fit is noted. */
  get isLoading(): boolean {
    return this.#isLoading;
  }

  /** Whether it is worth waiting for this cache to become whole. */
  get mayBecomeWhole(): boolean {
    return this.#mayBecomeWhole && !this.#isStalled;
  }

  /** Resolves when the cache is whole, or as full as it gets. Reads do not need the idempotency keys, which come afterwards. */
  get loaded(): Promise<void> {
    return this.#loaded.promise;
  }

  /** Whether the present step has been failing for a long time. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  onApplied(): void {
    if (this.#options.cache.coverage.hasUnloaded) this.#unloaded.wakeAll();
  }

  /** Also call it when the cache is cleared. */
  stop(): void {
    this.#over.abort();
  }

  async #run(): Promise<void> {
    const { cache, clock, log, progress, raftStatus, readIndex } = this.#options;
    const { signal } = this.#over;
    // Old entries are only noted after a start, which is faster than tracking them.
    await this.#step(async (deadline) => {
      if (raftStatus.now.leader === null) throw new GraphError('NO_LEADER', 'this node knows no leader yet');
      await progress.whenApplied(await readIndex(), deadline);
    });
    const beganMs = clock.monotonicMs();
    this.#since = cache.appliedIndex;
    cache.coverage.track(this.#since);
    const { from, unread } = await this.#loadGraph();
    this.#mayBecomeWhole = false;
    const { isWhole } = cache.coverage;
    log.info(
      {
        isWhole,
        from: from ?? 'the database',
        ms: Math.round(clock.monotonicMs() - beganMs),
        bytes: cache.stats().bytes,
      },
      isWhole ? 'the cache holds the whole graph' : 'the graph is larger than the cache, which holds a part of it',
    );
    if (!isWhole) await this.#loadTypes();
    // A list that has grown too much on its way must be loaded again.
    for (let round = 0; round < lastListRoundsMax && cache.coverage.hasUnloaded; round++) await this.#loadLists();
    this.#loaded.resolve();
    await this.#loadIdempotencyKeys();
    if (unread !== null) await this.#noteUncached(unread);
    this.#isLoading = false;
    // Lists that outgrow a prefix.
    while (cache.coverage.isWhole && this.#hasSpace()) {
      await this.#loadLists();
      if (!cache.coverage.hasUnloaded) await this.#unloaded.wait({ signal });
      signal.throwIfAborted();
    }
  }

  /** Resolves to the node that has sent the graph, if one has, and to what has not fitted. */
  async #loadGraph(): Promise<{ readonly from: NodeId | null; readonly unread: Unread | null }> {
    const { cache, clock } = this.#options;
    const from = await new TransferReceiver({
      ...this.#options,
      signal: this.#over.signal,
      space: () => this.#space(),
      rest: (beganMs) => this.#rest(beganMs),
    }).run();
    const unread = from === null ? await this.#readDatabase() : null;
    if (unread === null) cache.coverage.coverAll();
    else cache.coverage.setPartial();
    // The newest entities are the most likely to be read.
    for (const _ of cache.evictOldestFirst()) {
      await nextTick(clock);
      this.#over.signal.throwIfAborted();
    }
    return { from, unread };
  }

  /** Resolves to null if all of it has fitted. */
  async #readDatabase(): Promise<Unread | null> {
    const entities = this.#pages('entities', (rows, _, deadline) => this.#loadEntities(rows, deadline));
    const lists = this.#cursor<ListRow>((after, deadline) => this.#scanLists(after, deadline));
    const keys = this.#pages('keys', (rows, asOfIndex) => {
      for (const { type, key, id } of rows)
        this.#fill({ kind: 'unique', type, key }, { kind: 'unique', id }, asOfIndex);
    });
    while (!(entities.isDone && lists.isDone) && this.#hasSpace()) {
      // Entities and their lists keep pace, in case only the newest fit.
      if (!entities.isDone && (lists.isDone || entities.unreadId >= lists.unreadId)) await entities.next();
      else await lists.next();
      await this.#loadLists();
    }
    while (entities.isDone && lists.isDone && !keys.isDone && this.#hasSpace()) await keys.next();
    return keys.isDone ? null : { entitiesUpTo: entities.unreadId, listsUpTo: lists.unreadId };
  }

  /**
   * Reads the keys of what has not fitted, from the newest entities to the oldest, until the filter of the cache is full. The cache then knows that
   * their other values are absent. Most lists that a page asks for are empty, so this saves most misses.
   */
  async #noteUncached({ entitiesUpTo, listsUpTo }: Unread): Promise<void> {
    const { coverage } = this.#options.cache;
    const pagesUpTo = (table: PagedTable, id: number, note: (row: TableRow) => void): Pages =>
      this.#pages(
        table,
        (rows) => rows.forEach(note),
        id === Infinity ? null : { id: (id + 1) as EntityId, type: '', key: '', count: 0 },
      );
    const entities = pagesUpTo('entities', entitiesUpTo, ({ id, type }) => {
      if (!coverage.coversType(type)) coverage.noteUncached({ kind: 'entity', id }, type);
    });
    const lists = pagesUpTo('counts', listsUpTo, ({ id, type }) =>
      coverage.noteUncached({ kind: 'count', from: id, type }),
    );
    while (!(entities.isDone && lists.isDone) && coverage.takesUncached) {
      await (entities.isDone || (!lists.isDone && lists.unreadId > entities.unreadId) ? lists : entities).next();
      coverage.coverFrom(Math.max(entities.unreadId, lists.unreadId) + 1);
    }
    const keys = pagesUpTo('keys', Infinity, ({ type, key }) => coverage.noteUncached({ kind: 'unique', type, key }));
    while (!keys.isDone && coverage.takesUncached) await keys.next();
    if (keys.isDone) coverage.coverAll();
  }

  #loadTypes(): Promise<void> {
    const ask = (query: StoreQuery) =>
      this.#step(async (deadline) => (await this.#query(query, this.#since, deadline)).result);
    return preloadTypes({
      ...this.#options,
      pageLength: this.#length,
      countOf: async (type) => {
        const result = await ask({ kind: 'count-of-type', type });
        assert(result?.kind === 'number', 'a type has a count');
        return result.value;
      },
      newestIds: async (type, before, length) => {
        const result = await ask({ kind: 'entities-of-type', type, before, length });
        assert(result?.kind === 'ids', 'a page of a type has ids');
        return result.ids;
      },
      load: (keys) => this.#step((deadline) => this.#load(keys, deadline)),
    });
  }

  async #loadIdempotencyKeys(): Promise<void> {
    const { recentKeys } = this.#options;
    if (recentKeys === null || recentKeys.isWhole) return;
    const filter = { hasSpace: true };
    const mutations = this.#pages('mutations', (rows) => {
      filter.hasSpace = rows.every(({ key }) => recentKeys.addOlder(key));
    });
    while (!mutations.isDone && filter.hasSpace) await mutations.next();
    if (filter.hasSpace) recentKeys.setOlderWhole();
  }

  #pages(table: PagedTable, take: TakePage, first: TableRow | null = null): Pages {
    return this.#cursor<TableRow>(async (after, deadline) => {
      const query = { kind: 'table-page', table, after, length: this.#length } as const;
      const { asOfIndex, result } = await this.#query(query, this.#since, deadline);
      assert(result?.kind === 'rows', 'a page of a table has rows');
      await take(result.rows, asOfIndex, deadline);
      return { last: result.rows.at(-1), isDone: result.rows.length < this.#length };
    }, first);
  }

  #cursor<Position extends Pick<TableRow, 'id'>>(
    loadPage: (after: Position | null, deadline: number) => Promise<LoadedPage<Position>>,
    first: Position | null = null,
  ): Pages {
    let after = first;
    const pages = {
      isDone: false,
      unreadId: first?.id ?? Infinity,
      next: async () => {
        const { last, isDone } = await this.#step((deadline) => loadPage(after, deadline));
        after = last ?? after;
        pages.unreadId = isDone ? -1 : (after?.id ?? 0);
        pages.isDone = isDone;
      },
    };
    return pages;
  }

  #loadEntities(rows: readonly TableRow[], deadline: number): Promise<void> {
    const { cache } = this.#options;
    const keys: CacheKey[] = [];
    for (const { id, type } of rows)
      if (isPreloaded(type)) keys.push({ kind: 'entity', id });
      else if (cache.coverage.isTracking) cache.coverage.setNotPreloaded(id, true);
    return this.#load(
      keys.filter((key) => !cache.holds(key)),
      deadline,
    );
  }

  async #scanLists(row: ListRow | null, deadline: number): Promise<LoadedPage<ListRow>> {
    const after = row && { from: row.id, type: row.type };
    // Edges may have large properties, and a follower gets its page in one message.
    const length = (this.#options.raftStatus.now.role === 'leader' ? edgesPerRow : 1) * this.#length;
    const query = { kind: 'lists-page', after, length } as const;
    const { asOfIndex, result } = await this.#query(query, this.#since, deadline);
    assert(result?.kind === 'page', 'a page of lists has edges');
    const lists = listsIn(result.edges);
    // The next page begins with a list that may be cut, unless that has filled this one.
    const cut = result.complete ? undefined : lists.pop();
    for (const list of lists) this.#fillList(list, asOfIndex);
    if (cut !== undefined && lists.length === 0) await this.#loadCount(cut, deadline);
    const last = lists.at(-1) ?? cut;
    return { last: last && { id: last.from, type: last.type }, isDone: result.complete };
  }

  /** If a short list has grown since it was read, the tracking has cached its count. */
  #fillList({ from, type, edges }: List, asOfIndex: LogIndex): void {
    const count = edges.length;
    const prefix = { edges: edges.sort(comparePositions), complete: true };
    this.#fill({ kind: 'list', from, type, length: count }, { kind: 'list', prefix }, asOfIndex);
    if (count > uncountedEdgesMax) this.#fill({ kind: 'count', from, type }, { kind: 'count', count }, asOfIndex);
  }

  /** For a list that is longer than a page. `#loadLists` brings its edges. */
  async #loadCount({ from, type }: List, deadline: number): Promise<void> {
    const { cache } = this.#options;
    const key = { kind: 'count', from, type } as const;
    await this.#load([key], deadline);
    if (!cache.coverage.isTracking || cache.coverage.mayBeUncached(key)) return;
    if (cache.valueAt(key) === undefined) throw behind();
    cache.coverage.noteList(from, type);
  }

  async #loadLists(): Promise<void> {
    const { coverage } = this.#options.cache;
    let keys: CacheKey[] = [];
    let weight = 0;
    const load = async (): Promise<void> => {
      if (keys.length > 0) await this.#step((deadline) => this.#load(keys, deadline));
      [keys, weight] = [[], 0];
    };
    for (const list of coverage.takeUnloaded()) {
      const key = keyOfList(list);
      const isLong = !key.isShort;
      if (weight + list.count > fillWeightMax) await load();
      if (!this.#hasSpace()) return;
      if (isLong) await this.#loadSingleEdges(list);
      if (isLong && this.#options.cache.holds(key)) continue;
      keys.push(key);
      weight += key.length;
    }
    await load();
  }

  /** A prefix of a long list cannot tell that an edge is missing. So each edge gets a record, if they take at most half of the space left. */
  async #loadSingleEdges({ from, type, count }: UnloadedList): Promise<void> {
    const { cache } = this.#options;
    if (2 * count * singleEdgeBytes > this.#space()) return;
    const since = cache.appliedIndex;
    cache.coverage.trackEdges(from, type);
    const list = { kind: 'page', from, type, since: null, until: null, length: this.#length } as const;
    let after: ListPosition | null = null;
    for (let isDone = false; !isDone;) {
      if (!this.#hasSpace()) return;
      isDone = await this.#step(async (deadline) => {
        const { asOfIndex, result } = await this.#query({ ...list, after }, since, deadline);
        assert(result?.kind === 'page', 'a page of a list has edges');
        for (const association of result.edges) {
          const { time, to } = association;
          this.#fill({ kind: 'association', from, type, to }, { kind: 'association', association }, asOfIndex);
          after = { time, to };
        }
        return result.complete;
      });
    }
    cache.coverage.setEdgesWhole(from, type);
  }

  /** The result is true at an index between `since` and P. */
  async #query(query: StoreQuery, since: LogIndex, deadline: number) {
    const { cache, fills, progress } = this.#options;
    const min = Math.max(since, cache.horizon) as LogIndex;
    const { asOfIndex, results } = await fills.query([query], { min, deadline });
    await progress.whenApplied(asOfIndex, deadline);
    this.#over.signal.throwIfAborted();
    // The database may have gone back.
    if (asOfIndex < since) throw behind();
    return { asOfIndex, result: results[0] };
  }

  async #load(keys: readonly CacheKey[], deadline: number): Promise<void> {
    const { cache, fills, progress } = this.#options;
    const asOfIndex = await fills.preload(keys, { min: cache.horizon, deadline });
    await progress.whenApplied(asOfIndex, deadline);
    this.#over.signal.throwIfAborted();
    // The cache refuses values that have become older than its tail on their way.
    const isLost = (key: CacheKey): boolean =>
      key.kind === 'entity' && !cache.holds(key) && !cache.coverage.mayBeUncached(key);
    if (cache.coverage.isTracking && keys.some(isLost)) throw behind();
  }

  #fill(key: CacheKey, value: CacheValue, asOfIndex: LogIndex): void {
    if (!this.#options.cache.fill(key, value, asOfIndex)) throw behind();
  }

  #space(): number {
    const { cache } = this.#options;
    return cache.bytesMax * filledShare - cache.stats().bytes;
  }

  #hasSpace(): boolean {
    const { coverage } = this.#options.cache;
    return coverage.isTracking && !coverage.isPartial && this.#space() > 0;
  }

  /**
   * Repeats a step until it succeeds, and then rests. It fails while the leader or the database is away, and while a node of an earlier
   * version leads.
   */
  async #step<Result>(step: (deadline: number) => Promise<Result>): Promise<Result> {
    const { clock, log, raftStatus } = this.#options;
    const { signal } = this.#over;
    let beganMs = 0;
    let failingSinceMs: number | undefined;
    const result = await retry(() => step((beganMs = clock.monotonicMs()) + stepMsMax), {
      ...retryPauses,
      clock,
      until: (failure) => {
        failingSinceMs ??= clock.monotonicMs();
        // The first step only waits for the log, which may take long.
        this.#isStalled = this.#since > 0 && clock.monotonicMs() - failingSinceMs >= stepMsMax;
        const isExpected = signal.aborted || failure instanceof GraphError || failure instanceof ReadIndexFailed;
        if (!isExpected && this.#failures.isDue(String(failure), clock.monotonicMs()))
          log.warn({ err: failure }, 'preloading the cache has failed, and is tried again');
        return signal.aborted || failure instanceof AssertionFailed;
      },
      pause: (pauseMs) => raftStatus.changedWithin(pauseMs, signal),
    });
    this.#isStalled = false;
    await this.#rest(beganMs);
    return result;
  }

  /** The time of a step at the database includes its waits, so the rests grow when this node, the leader or the database is busy. */
  async #rest(beganMs: number): Promise<void> {
    const { clock, percent } = this.#options;
    const { signal } = this.#over;
    this.#restMs += (clock.monotonicMs() - beganMs) * (100 / percent - 1);
    if (this.#restMs >= restMsMin) {
      await delay(clock, this.#restMs, signal);
      this.#restMs = 0;
    }
    signal.throwIfAborted();
  }
}

interface List extends Pick<Association, 'from' | 'type'> {
  readonly edges: Association[];
}

/** The edges of each list must follow each other. */
function listsIn(edges: readonly Association[]): List[] {
  const lists: List[] = [];
  for (const edge of edges) {
    const last = lists.at(-1);
    if (last?.from === edge.from && last.type === edge.type) last.edges.push(edge);
    else lists.push({ from: edge.from, type: edge.type, edges: [edge] });
  }
  return lists;
}

/** Asks for the whole list, or for its first page if it is longer than the cache holds. */
function keyOfList({ from, type, count }: UnloadedList) {
  const isShort = count <= edgesHeldMax;
  return { kind: 'list', from, type, length: isShort ? count + spareEdges : listLengthMax + 1, isShort } as const;
}
