import { noClient } from '#server/scheduling/fair-queue.ts';
import { ReadIndexFailed, type RaftNode } from '#consensus/driver/raft-node.ts';
import { checkHistory, type HistoryGap } from '#server/graph/cluster-identity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex, AssociationType, EntityId, EntityType } from '#server/graph/identifiers.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import { sources, type SourceName } from '#server/cache/indexes/index-read.ts';
import type { LastTouched } from '#server/cache/last-touched.ts';
import type { CacheKey, CacheValue, ListEnds, ListPrefix, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import { dependenciesOfQuery, type Dependency, type OnDependencies } from '#server/graph/dependencies.ts';
import { isAbsent } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { forDatabase } from '#server/graph/query/type-queries.ts';
import type { Association, Entity, ListPosition } from '#server/graph/entity.ts';
import type { AnsweredCommits, NodeCore } from '../node-core.ts';
import { withDeadline } from '../clock.ts';
import type { ReadOptions, ReadSession, ReadCost } from '../node-service.ts';
import type { FetchCost, FetchOptions, Fills } from './fills.ts';
import { MemoryQueries, queryJson, type NodeIndexes } from './memory-queries.ts';
import { bytesOfResult, PinnedValues } from './pinned-values.ts';
import { ReadIndexRounds } from './read-index-rounds.ts';
import { canRoll, rollResult, type RolledQuery } from './result-roll.ts';

interface ReadGateOptions
  extends
    Pick<NodeCore, 'raftStatus'>,
    Omit<ReadSessionOptions, 'client' | 'memory' | 'floor' | 'isLocal' | 'deadline' | 'waitedMs'> {
  readonly raft: Pick<RaftNode, 'readIndex'>;
  /** The timeout of a read index, which several reads share. */
  readonly readDeadlineMs: number;
  /** The gaps in the history of a recovered cluster. Commits in them may be lost, although P is beyond them. */
  readonly gaps: readonly HistoryGap[];
  /** The latest commits since the start of the node. Earlier answers are covered by the first read index. Default: of this read view alone. */
  readonly answered?: AnsweredCommits | undefined;
}

/** A session that has to wait before it begins. Times are monotonic milliseconds. */
interface Opening {
  readonly client: string;
  readonly memory?: ReadOptions['memory'];
  readonly atLeast: LogIndex;
  readonly started: number;
  readonly deadline: number;
}

/** Opens the read session of a query, once this node is as fresh as the query's consistency asks for. */
export class ReadGate {
  readonly #options: ReadGateOptions;
  #hasFirstIndex = false;
  #firstIndex: Promise<LogIndex> | null = null;
  readonly #rounds: ReadIndexRounds;
  readonly #answeredBy: AnsweredCommits;

  constructor(options: ReadGateOptions) {
    this.#options = options;
    this.#answeredBy = options.answered ?? { all: new Float64Array(1), slot: 0 };
    this.#rounds = new ReadIndexRounds({ ...options, timeoutMs: options.readDeadlineMs });
  }

  /** This node has answered a client with this commit. */
  onAnswered(index: LogIndex): void {
    const { all, slot } = this.#answeredBy;
    if (index > (all[slot] ?? 0)) all[slot] = index;
  }

  #answered(): LogIndex {
    const { all } = this.#answeredBy;
    let latest = 0;
    for (let slot = 0; slot < all.length; slot++) latest = Math.max(latest, all[slot] ?? 0);
    return latest as LogIndex;
  }

  /** Throws HISTORY_GONE if `atLeast` is a commit that may be lost. */
  open(options: ReadOptions): Promise<ReadSession> | ReadSession {
    const { clock, progress, gaps, readDeadlineMs } = this.#options;
    if (options.consistency !== 'LOCAL') checkHistory(gaps, options.atLeast);
    const started = clock.monotonicMs();
    const deadline = started + (options.deadlineMs ?? readDeadlineMs);
    const { client = noClient, memory } = options;
    switch (options.consistency) {
      case 'LOCAL':
        return this.#session({ client, memory, floor: 0 as LogIndex, isLocal: true, deadline, waitedMs: 0 });
      case 'SESSION': {
        const floor = later(this.#answered(), options.atLeast);
        if (this.#hasFirstIndex && floor <= progress.applied)
          return this.#session({ client, memory, floor, isLocal: false, deadline, waitedMs: 0 });
        return this.#openSession({ client, memory, atLeast: options.atLeast, started, deadline });
      }
      case 'LINEARIZABLE':
        return this.#openLinearizable({ client, memory, atLeast: options.atLeast, started, deadline });
    }
  }

  async #openSession(options: Opening): Promise<ReadSession> {
    if (!this.#hasFirstIndex) await this.#withinDeadline(this.#first(), options.deadline);
    return this.#openOnceApplied(later(this.#answered(), options.atLeast), options);
  }

  async #openLinearizable(options: Opening): Promise<ReadSession> {
    const index = await this.#withinDeadline(this.readIndex(), options.deadline);
    return this.#openOnceApplied(later(index, options.atLeast), options);
  }

  async #openOnceApplied(floor: LogIndex, { client, memory, started, deadline }: Opening): Promise<ReadSession> {
    const { clock, raftStatus } = this.#options;
    try {
      await untilApplied(floor, deadline, this.#options);
    } catch (error) {
      if (error instanceof GraphError && error.code === 'DEADLINE_EXCEEDED' && raftStatus.now.leader === null)
        throw new GraphError('NO_LEADER', `${error.message}, and knows no leader`, error.details);
      throw error;
    }
    return this.#session({ client, memory, floor, isLocal: false, deadline, waitedMs: clock.monotonicMs() - started });
  }

  #session(
    options: Pick<ReadSessionOptions, 'client' | 'memory' | 'floor' | 'isLocal' | 'deadline' | 'waitedMs'>,
  ): ReadSession {
    const { cache, touched, fills, indexes, schema, progress, clock, willArrive } = this.#options;
    return new NodeReadSession({ cache, touched, fills, indexes, schema, progress, clock, willArrive, ...options });
  }

  /** The read index for the first SESSION read after a start. It covers everything that this node answered before the start. */
  #first(): Promise<LogIndex> {
    this.#firstIndex ??= this.readIndex().then(
      (index) => {
        this.onAnswered(index);
        this.#hasFirstIndex = true;
        return index;
      },
      (error: unknown) => {
        this.#firstIndex = null;
        throw error;
      },
    );
    return this.#firstIndex;
  }

  /** An index that includes everything acknowledged before this call. Rejects with ReadIndexFailed. */
  readIndex(): Promise<LogIndex> {
    return this.#rounds.next();
  }

  #withinDeadline(index: Promise<LogIndex>, deadline: number): Promise<LogIndex> {
    const { clock, raftStatus } = this.#options;
    const error = (): GraphError =>
      raftStatus.now.leader === null
        ? new GraphError('NO_LEADER', 'no leader confirmed how recent this read must be')
        : new GraphError('DEADLINE_EXCEEDED', 'the leader did not confirm in time how recent this read must be');
    const confirmed = index.catch((reason: unknown) => {
      if (reason instanceof ReadIndexFailed) throw error();
      throw reason;
    });
    return withDeadline(confirmed, { clock, deadline, error });
  }
}

function later(left: LogIndex, right: LogIndex): LogIndex {
  return left > right ? left : right;
}

interface ReadSessionOptions extends Pick<NodeCore, 'cache' | 'clock' | 'progress'> {
  readonly client: string;
  readonly memory?: ReadOptions['memory'];
  readonly touched: LastTouched;
  readonly fills: Pick<Fills, 'load' | 'query'>;
  readonly indexes: NodeIndexes;
  readonly schema: { readonly declarations: Declarations; checkUsable(): void };
  /** Whether this node has the entry in its log or will receive it. It receives none after its removal from the cluster. */
  readonly willArrive: (index: LogIndex) => boolean;
  /** The index that the answer must include; 0 for `LOCAL`, which has no such bound. */
  readonly floor: LogIndex;
  readonly isLocal: boolean;
  /** Monotonic milliseconds. */
  readonly deadline: number;
  /** Time that was spent waiting before the session could begin. */
  readonly waitedMs: number;
}

interface PinnedResult {
  readonly query: StoreQuery;
  readonly result: StoreResult;
  /** The index that the result is true at. */
  readonly asOfIndex: LogIndex;
}

/**
 * Where a run reads. It begins in one of the first two states, and can move once to one of the others.
 *
 * - `at-start`: at what was P when it began. It stays there after a miss, and loads the value.
 * - `at-results`: at the older index of results of the database. A miss makes it leave, since it must lead to newer results.
 * - `left`: it will not be the answer. It reads at P, to find out what else is missing.
 * - `left-past`: the same, but P had passed its index. What it has missed may be known at P.
 */
type RunState = 'at-start' | 'at-results' | 'left' | 'left-past';

/**
 * See ReadSession. All look-ups of a run return what is true at its index. That is P, unless a result of the database has changed since it was
 * read, and cannot be brought forward. Then the run is at the index of that result, and everything else is looked up as it was there. Fetched
 * values and results are pinned until the session is closed.
 */
export class NodeReadSession implements ReadSession {
  readonly #options: ReadSessionOptions;
  readonly #pinned: PinnedValues;
  /** The results that the database has given. Null if the database was not asked. */
  #results: Map<string, PinnedResult> | null = null;
  /** Answers queries from the indexes in memory. Null if the operation has no query. */
  #memoryQueries: MemoryQueries | null = null;
  #floor: LogIndex;
  /** Results must be true at this index or later: with an older one, the answer could not be completed. */
  #askFrom = 0 as LogIndex;
  /** The latest `asOfIndex` of the fetched values. They can be used once P has reached it. */
  #latestAsOfIndex = 0 as LogIndex;
  #runIndex: LogIndex;
  #state: RunState = 'at-results';
  /** A pinned result belongs to another index than the run. All results are then asked again together, so that they have the same one. */
  #areResultsTorn = false;
  readonly #fetches: FetchCost = { leaderFetches: 0, databaseFetches: 0 };
  #hits = 0;
  #misses = 0;
  #waitMs: number;
  #fetchMs = 0;
  readonly #readMs: number;
  /** Monotonic milliseconds. */
  #deadline: number;

  constructor(options: ReadSessionOptions) {
    this.#options = options;
    this.#pinned = new PinnedValues(options.cache, options.memory);
    this.#floor = options.floor;
    this.#runIndex = options.cache.appliedIndex;
    this.#waitMs = options.waitedMs;
    this.#deadline = options.deadline;
    this.#readMs = options.deadline - options.clock.monotonicMs();
  }

  get client(): string {
    return this.#options.client;
  }

  get declarations(): Declarations {
    return this.#options.schema.declarations;
  }

  isDeleting(): boolean | undefined {
    const { cache } = this.#options;
    const known = this.#pastIndex === null ? cache.valueAt(deletionUnderWay) : undefined;
    return known && known.asOfIndex <= cache.appliedIndex ? !isAbsent(known.value) : undefined;
  }

  entity(id: EntityId): Entity | null | undefined {
    return this.#seen(this.#pinned.entity(id));
  }

  unique(type: EntityType, key: string): EntityId | null | undefined {
    return this.#seen(this.#pinned.unique(type, key));
  }

  association(from: EntityId, type: AssociationType, to: EntityId): Association | null | undefined {
    return this.#seen(this.#pinned.association(from, type, to));
  }

  count(from: EntityId, type: AssociationType): number | undefined {
    return this.#seen(this.#pinned.count(from, type));
  }

  list(from: EntityId, type: AssociationType, length: number): ListPrefix | undefined {
    return this.#seen(this.#pinned.list(from, type, length));
  }

  ends(from: EntityId, type: AssociationType, length: number, after?: ListPosition): ListEnds | undefined {
    const ends = this.#pinned.ends(from, type, length, after);
    return ends && this.#seen(ends);
  }

  newest<Name extends keyof ListPosition>(from: EntityId, type: AssociationType, name: Name, after?: ListPosition) {
    const value = this.#pinned.newest(from, type, name, after);
    return value === undefined ? undefined : this.#seen(value);
  }

  query(query: StoreQuery, note?: OnDependencies): StoreResult | undefined {
    const inMemory = this.#inMemory.answer(query, this.#pastIndex, note, this.#state === 'at-start');
    if (inMemory !== undefined) return this.#seen(inMemory);
    const pinned = this.#results?.get(queryJson(query));
    const isUsable =
      pinned !== undefined && pinned.asOfIndex >= this.#floor && pinned.asOfIndex <= this.#options.cache.appliedIndex;
    if (!isUsable) return this.#seen<StoreResult>(undefined);
    note?.(this.#dependenciesOf(query));
    if (this.hasLeftIndex()) return this.#seen(pinned.result);
    const result = this.#resultAt(pinned, this.#runIndex);
    this.#areResultsTorn ||= result === undefined && this.#state === 'at-results';
    return this.#seen(result);
  }

  queryIfIndexed(query: StoreQuery, missRows: number, note?: OnDependencies): StoreResult | undefined {
    return this.#inMemory.answerIfIndexed(query, missRows, this.#pastIndex, note);
  }

  holdsAll(type: EntityType): boolean {
    return this.#options.indexes.isWhole(type);
  }

  get evicts(): boolean {
    return this.#options.cache.hasBeenFull;
  }

  lacksEdge(from: EntityId, type: AssociationType, to: EntityId): boolean {
    return this.evicts && this.#pinned.association(from, type, to) === undefined;
  }

  get hasCachedCounts(): boolean {
    return this.#options.indexes.isOff !== true;
  }

  cachedCount(from: EntityId, type: AssociationType): number | undefined {
    return this.hasCachedCounts ? this.#pinned.count(from, type) : undefined;
  }

  /** Where the result of the last query came from. Null: from the database. */
  lastSource(): SourceName | null {
    return this.#inMemory.lastSource;
  }

  lastWork(): ReturnType<ReadSession['lastWork']> {
    const { lastSource, lastSteps: steps } = this.#inMemory;
    return lastSource && { source: sources[lastSource], steps };
  }

  reasonFor(query: StoreQuery): string | null {
    return this.#inMemory.reasonFor(query);
  }

  async fetch(
    keys: readonly CacheKey[],
    queries: readonly StoreQuery[],
    ahead: readonly CacheKey[] = [],
  ): Promise<void> {
    const { cache, clock } = this.#options;
    const started = clock.monotonicMs();
    const isForDatabase = (query: StoreQuery): boolean => this.reasonFor(query) !== null;
    // The keys go with the first request to the leader.
    const unsent = keys.concat(ahead.filter((key) => !cache.holds(key)));
    try {
      if (!queries.every(isForDatabase)) {
        const prepared = this.#inMemory.prepare(queries, async (more) => {
          await this.#fetch([...unsent.splice(0), ...more], []);
          await untilApplied(this.#latestAsOfIndex, this.#deadline, this.#options);
        });
        // A busy node may take long to get here. That fails no query whose index is built, so only waits count.
        const deadline = Math.max(this.#deadline, started + this.#readMs - this.#fetchMs - this.#waitMs);
        await withDeadline(prepared, { clock, deadline, error: notPrepared });
      }
      await this.#fetch(unsent, queries.filter(isForDatabase));
    } finally {
      this.#fetchMs += clock.monotonicMs() - started;
    }
    // A follower may be behind the values that it has got. If it does not catch up, `endRun` fails.
    await this.#waitFor(this.#latestAsOfIndex).catch(() => undefined);
  }

  get #inMemory(): MemoryQueries {
    return (this.#memoryQueries ??= new MemoryQueries(this.#options.indexes, this.#pinned, this.#options.touched));
  }

  /** The index at which look-ups answer. Null: P. */
  get #pastIndex(): LogIndex | null {
    return !this.hasLeftIndex() && this.#runIndex < this.#options.cache.appliedIndex ? this.#runIndex : null;
  }

  async #fetch(missing: readonly CacheKey[], unanswered: readonly StoreQuery[]): Promise<void> {
    const { cache, fills, isLocal } = this.#options;
    const deadline = this.#deadline;
    if (this.#pastIndex !== null && missing.some((key) => this.#isOnlyKnownNow(key))) this.leaveIndex();
    const keys = this.#state === 'left-past' ? this.#unknownNow(missing) : missing;
    // The other values are known, but no longer what they were at the index of the results. So the results must be newer.
    const isTooOld = keys.length < missing.length;
    if (isTooOld) this.#askFrom = cache.appliedIndex;
    const queries = isTooOld || unanswered.length > 0 ? [...unanswered, ...this.#toAskAgain(unanswered, isTooOld)] : [];
    if (queries.length > 0) cache.expectPastReads();
    // Values older than the tail could not be brought forward. LOCAL reads have no lower bound, so the leader may answer at a later
    // index than this node has applied. The node then waits for that index, because all values of an answer must belong to one.
    const min = Math.max(this.#floor, this.#askFrom, isLocal ? 0 : cache.tail.horizon) as LogIndex;
    const options = { client: this.client, min, deadline, cost: this.#fetches };
    const [asOfIndex, answer] = await Promise.all([
      fills.load(this.#pinned, keys, options),
      this.#askDatabase(queries, options),
    ]);
    const results = (this.#results ??= new Map());
    queries.forEach((query, slot) => {
      const result = answer.results[slot];
      if (result === undefined) return;
      this.#options.memory?.addLoaded(bytesOfResult(result));
      results.set(queryJson(query), { query, result, asOfIndex: answer.asOfIndex });
    });
    this.#latestAsOfIndex = Math.max(this.#latestAsOfIndex, asOfIndex, answer.asOfIndex) as LogIndex;
  }

  /**
   * The database need not have the entries that touch none of the queries. Waiting for them would cost a transaction for each query, and fail while
   * the database lags.
   */
  async #askDatabase(queries: readonly StoreQuery[], options: FetchOptions): ReturnType<Fills['query']> {
    const { cache, fills, touched } = this.#options;
    const lastTouches = queries.map((query) => {
      const dependencies = this.#dependenciesOf(query);
      return dependencies === null || options.min > cache.appliedIndex ? Infinity : touched.lastTouch(dependencies);
    });
    const min = Math.min(options.min, Math.max(cache.horizon, ...lastTouches)) as LogIndex;
    const { asOfIndex, results } = await fills.query(queries.map(forDatabase), { ...options, min });
    return { asOfIndex: asOfIndex < min ? asOfIndex : later(asOfIndex, options.min), results };
  }

  #dependenciesOf(query: StoreQuery): readonly Dependency[] | null {
    return dependenciesOfQuery(forDatabase(query), this.#options.indexes.declarations);
  }

  advance(index: LogIndex): Promise<void> | null {
    this.#floor = Math.max(this.#floor, index) as LogIndex;
    // The time of the mutation does not count: reading its result gets the whole time of a read again.
    this.#deadline = Math.max(this.#deadline, this.#options.clock.monotonicMs() + this.#readMs);
    return index <= this.#options.progress.applied ? null : this.#waitFor(index);
  }

  beginRun({ retriesIndexes = false, retriesInMemory = false } = {}): void {
    this.#options.schema.checkUsable();
    this.#runIndex = this.#indexForRun();
    this.#state = this.#runIndex === this.#options.cache.appliedIndex ? 'at-start' : 'at-results';
    this.#pinned.readAt(this.#runIndex);
    const hasFetched = this.#pinned.size + (this.#results?.size ?? 0) > 0;
    this.#memoryQueries?.beginRun(hasFetched ? retriesIndexes : retriesInMemory);
    if (this.#state === 'at-start') this.#memoryQueries?.answerAhead();
  }

  leaveIndex(): void {
    if (this.hasLeftIndex()) return;
    this.#state = this.#pastIndex === null ? 'left' : 'left-past';
    this.#pinned.readAt(null);
  }

  hasLeftIndex(): boolean {
    return this.#state === 'left' || this.#state === 'left-past';
  }

  willYield(): void {
    this.#options.cache.expectPastReads();
  }

  endRun(): Promise<boolean> | boolean {
    if (!this.hasLeftIndex() && this.#runIndex >= this.#floor) return true;
    const wanted = Math.max(this.#latestAsOfIndex, this.#floor) as LogIndex;
    return this.#waitFor(wanted).then(() => false);
  }

  index(): LogIndex {
    return this.#runIndex;
  }

  isTouched(dependencies: ArrayLike<number>, after: LogIndex): boolean {
    return this.#options.touched.isTouched(dependencies, after);
  }

  effectsAfter(key: CacheKey, after: LogIndex): readonly Effect[] | undefined {
    const { tail } = this.#options.cache;
    return after < tail.horizon ? undefined : tail.touched(key, after);
  }

  pastValue(key: CacheKey, index: LogIndex): CacheValue | undefined {
    return this.#options.cache.pastValue(key, index);
  }

  deletionBegunAt(commit: LogIndex): LogIndex | null {
    return this.#options.cache.tail.deletionBegunAt(commit);
  }

  cost(): ReadCost {
    return {
      cacheHits: this.#hits,
      cacheMisses: this.#misses,
      leaderFetches: this.#fetches.leaderFetches,
      databaseFetches: this.#fetches.databaseFetches,
      waitMs: this.#waitMs,
      fetchMs: this.#fetchMs,
    };
  }

  close(): void {
    this.#results = null;
    this.#pinned.clear();
  }

  async #waitFor(index: LogIndex): Promise<void> {
    const { clock, progress } = this.#options;
    if (index <= progress.applied) return;
    const started = clock.monotonicMs();
    try {
      await untilApplied(index, this.#deadline, this.#options);
    } finally {
      this.#waitMs += clock.monotonicMs() - started;
    }
  }

  #seen<Value>(value: Value | undefined): Value | undefined {
    if (value === undefined) {
      this.#misses += 1;
      if (this.#state === 'at-start') this.willYield();
      else this.leaveIndex();
    } else this.#hits += 1;
    return value;
  }

  /** P, or the latest index of a pinned result if one of them is no longer true at P. */
  #indexForRun(): LogIndex {
    const { appliedIndex } = this.#options.cache;
    if (this.#results === null) return appliedIndex;
    const usable = [...this.#results.values()].filter(
      ({ asOfIndex }) => asOfIndex >= this.#floor && asOfIndex <= appliedIndex,
    );
    if (usable.every((pinned) => this.#resultAt(pinned, appliedIndex) !== undefined)) return appliedIndex;
    return Math.max(...usable.map(({ asOfIndex }) => asOfIndex)) as LogIndex;
  }

  /** No fill would bring what the value was at the index of the run. */
  #isOnlyKnownNow(key: CacheKey): boolean {
    const { cache } = this.#options;
    const mayDiffer = this.#runIndex < cache.horizon || cache.tail.mayHaveChanged(key, this.#runIndex);
    return mayDiffer && cache.valueAt(key) !== undefined && this.#pinned.valueOf(key) === undefined;
  }

  #unknownNow(keys: readonly CacheKey[]): readonly CacheKey[] {
    return keys.filter((key) => this.#pinned.valueOf(key) === undefined);
  }

  /**
   * The queries of pinned results that cannot be used with new ones, because they have changed since. `isAll`: or may change until then. Only
   * results that can be brought forward are kept.
   */
  #toAskAgain(except: readonly StoreQuery[], isAll: boolean): readonly StoreQuery[] {
    const { appliedIndex } = this.#options.cache;
    const asked = new Set(except.map(queryJson));
    const isWhole = isAll || this.#areResultsTorn;
    this.#areResultsTorn = false;
    return [...(this.#results ?? [])].flatMap(([text, pinned]) => {
      if (asked.has(text)) return [];
      const isKept =
        (!isWhole || canRoll(forDatabase(pinned.query))) && this.#resultAt(pinned, appliedIndex) !== undefined;
      return isKept ? [] : [pinned.query];
    });
  }

  /** The result as it was at an index. Undefined if it was another one there, or may have been. */
  #resultAt({ query: asked, result, asOfIndex }: PinnedResult, index: LogIndex): StoreResult | undefined {
    const [{ cache }, query] = [this.#options, forDatabase(asked)];
    if (asOfIndex === index) return result;
    if (asOfIndex > index) return undefined;
    if (canRoll(query))
      return asOfIndex < cache.tail.horizon
        ? undefined
        : rollResult(query, result, effectsBetween(cache, query, asOfIndex, index));
    const dependencies = this.#dependenciesOf(query);
    return dependencies === null || this.isTouched(dependencies, asOfIndex) ? undefined : result;
  }
}

/** Waits until this node has applied the entry. Rejects at once if the node was removed, because the entry will never arrive. */
async function untilApplied(
  index: LogIndex,
  deadline: number,
  { progress, willArrive }: Pick<ReadSessionOptions, 'progress' | 'willArrive'>,
): Promise<void> {
  if (index > progress.applied && !willArrive(index))
    throw new GraphError(
      'NO_LEADER',
      `this node was removed from the cluster and does not receive commit ${index}: ask another node`,
    );
  await progress.whenApplied(index, deadline);
}

/** The effects after an index, up to another one, that may change the result. */
function effectsBetween({ tail }: GraphCache, query: RolledQuery, after: LogIndex, upTo: LogIndex): readonly Effect[] {
  if (query.kind !== 'page') return tail.madeOrRemoved(query.type, after, upTo);
  const { from, type, length } = query;
  return tail.touched({ kind: 'list', from, type, length }, after, upTo);
}

function notPrepared(): GraphError {
  return new GraphError('DEADLINE_EXCEEDED', 'an index in memory was not ready in time');
}
