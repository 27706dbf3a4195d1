import { type Links, LinkError } from '#consensus/transport/links.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { noClient } from '#server/scheduling/fair-queue.ts';
import type { Demand } from '#server/cache/demand.ts';
import type { GraphCache } from '#server/cache/graph-cache.ts';
import { SingleFlight, type Loaded } from '#server/cache/single-flight.ts';
import type { Tail } from '#server/cache/tail.ts';
import {
  absentValue,
  portionsOf,
  weightOf,
  type CacheKey,
  type CacheValue,
  type StoreQuery,
  type StoreResult,
} from '#server/graph/cache-key.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import type { AssociationType, LogIndex, NodeId } from '#server/graph/identifiers.ts';
import type { NodeCore } from '../node-core.ts';
import { answeredError } from '../protocol/forward-protocol.ts';
import { withDeadline } from '../clock.ts';
import { readFillAnswer, tooLongRead, type FillAnswer, type FillRequest } from '../protocol/fill-protocol.ts';
import type { Leadership } from '../raft-status.ts';
import type { StoreReads } from '../leader/store-reads.ts';
import { EdgeMisses, firstTry } from './list-misses.ts';
import type { PinnedValues } from './pinned-values.ts';

/** The cost of an operation so far. Each fill adds to it. */
export interface FetchCost {
  leaderFetches: number;
  databaseFetches: number;
}

export interface FetchOptions extends Demand {
  /** Fetched values must be true at this index or later. */
  readonly min: LogIndex;
  /** Default: none is charged. */
  readonly cost?: FetchCost;
}

/** What a read view needs of the links between nodes. */
export type LinksToLeader = Pick<Links, 'self' | 'request' | 'isPlugged' | 'states'>;

interface FillsOptions extends Pick<NodeCore, 'self' | 'cache' | 'clock' | 'raftStatus' | 'progress'> {
  readonly links: LinksToLeader;
  readonly storeReads: Pick<StoreReads, 'read' | 'reached' | 'isUnavailable' | 'materialized' | 'statements'>;
  /** The longest that an election takes, if there is a majority. */
  readonly electionMsMax: number;
  /** Whether no list of this type has more than one edge. The database reads many such lists in one select. */
  readonly isSingle: (type: AssociationType) => boolean;
}

interface Fetched {
  readonly asOfIndex: LogIndex;
  readonly values: readonly CacheValue[];
}

type Wanted = Pick<FillRequest, 'keys' | 'queries' | 'min' | 'isBackground' | 'client'>;

/** Some of the keys of a fill, and the leader's answer to them. */
interface Part {
  readonly keys: readonly CacheKey[];
  readonly answer: FillAnswer;
}

/** The longest that a node waits for values that it needs for its own work, or for one round of a command. */
export const fetchMsMax = 10_000;
/** How often a fetch is tried in all, when its leader is lost and another one is found. */
const attemptsMax = 3;
/** The longest that one request for keys waits for the leader. The callers of a fill also have deadlines. */
const flightMsMax = 5_000;
/** How often a fetch that waits for the link to its leader checks whether it is open again. */
const linkPollMs = 20;

/**
 * Loads values that this node lacks. A follower asks the leader, the leader asks its database. However many callers wait for a key, it is
 * requested once at a time.
 */
export class Fills {
  readonly #options: FillsOptions;
  readonly #flights: SingleFlight;
  readonly #edgeMisses: EdgeMisses;
  /** Queries that the leader has been asked. Each function ends the wait for one with an error. */
  readonly #asked = new BriefMap<number, (error: Error) => void>();
  #lastAsked = 0;
  /** The operation that is charged for the flights that start during the current call. */
  #paying: FetchCost | null = null;
  /** When a fill first missed the leader; null once a leader has answered or another one is known. */
  #missedSinceMs: number | null = null;
  #leaderFetches = 0;

  constructor(options: FillsOptions) {
    this.#options = options;
    this.#edgeMisses = new EdgeMisses(options.cache);
    this.#flights = new SingleFlight({ fetch: (keys, min, demand) => this.#fetch(keys, min, demand) });
    options.raftStatus.onChange((now, before) => {
      if (now.leader === before.leader && now.term === before.term && now.role === before.role) return;
      if (now.leader !== null) this.#missedSinceMs = null;
      const error = new GraphError('NO_LEADER', 'the leader changed while it was asked');
      this.#flights.failAll(error);
      for (const [, fail] of this.#asked) fail(error);
    });
  }

  /** What this read view has sent so far. A statement counts once, at the node that sent it, however many operations it served. */
  get totals(): Readonly<FetchCost> {
    return { leaderFetches: this.#leaderFetches, databaseFetches: this.#options.storeReads.statements };
  }

  /** Fetches the keys into `pinned` and the cache. Resolves to the latest `asOfIndex`: the values can be used here once P has reached it. */
  async load(pinned: PinnedValues, keys: readonly CacheKey[], options: FetchOptions): Promise<LogIndex> {
    if (keys.length === 0) return 0 as LogIndex;
    const { cache, raftStatus } = this.#options;
    const tried = this.#edgeMisses.withShortLists(keys);
    const first = raftStatus.now.role === 'leader' ? tried.map((key) => firstTry(key, cache)) : tried;
    let latest = 0;
    let wanted = keys;
    // A second round loads the values for which the first try was too short.
    for (let asked = first; wanted.length > 0; asked = wanted) {
      const loading = this.#joinFlights(asked, options);
      this.#prefetch(this.#edgeMisses.note(asked), options);
      const { values, asOfIndexes } = await loading;
      wanted = wanted.filter((key, position) => {
        const [loaded, asOfIndex] = [values[position], asOfIndexes[position]];
        assert(loaded !== undefined && asOfIndex !== undefined, 'a flight brought less than it was sent for');
        const value = asked[position] === key ? loaded : this.#afterTry(key, loaded);
        if (value === undefined) return true;
        pinned.pin(key, value, asOfIndex);
        latest = Math.max(latest, asOfIndex);
        return false;
      });
    }
    return latest as LogIndex;
  }

  /** The value of a key from the short prefix that was loaded in its place. Undefined: that was too short. */
  #afterTry(key: CacheKey, tried: CacheValue): CacheValue | undefined {
    assert(tried.kind === 'list', 'only lists are tried');
    if (key.kind === 'association') return this.#edgeMisses.edgeIn(key, tried.prefix);
    return tried.prefix.complete ? tried : undefined;
  }

  /** As `load`, only into the cache. Operations seldom miss these keys meanwhile, so they are not noted one by one for others to join. */
  async preload(keys: readonly CacheKey[], options: FetchOptions): Promise<LogIndex> {
    if (keys.length === 0) return 0 as LogIndex;
    const fetch = () => this.#fetch(keys, options.min, { deadline: options.deadline, isBackground: true });
    const { asOfIndex } = await this.#retrying(options, () => this.#untilLeaderChanges(fetch()));
    return asOfIndex;
  }

  /** Loads values into the cache for later operations. Nobody waits for them, so a failure does no harm. */
  #prefetch(keys: readonly CacheKey[], demand: Demand): void {
    if (keys.length > 0) this.#flights.load(keys, this.#options.cache.horizon, demand).catch(() => undefined);
  }

  #joinFlights(keys: readonly CacheKey[], options: FetchOptions): Promise<Loaded> {
    return this.#retrying(options, () => {
      const { cache, raftStatus } = this.#options;
      this.#paying = options.cost ?? null;
      try {
        // The leader can bring values from its database up to date, so any `asOfIndex` within the tail will do.
        return this.#flights.load(keys, raftStatus.now.role === 'leader' ? cache.tail.horizon : options.min, options);
      } finally {
        this.#paying = null;
      }
    });
  }

  /** Runs queries that only the database can answer. The leader waits until the database has reached `min`. */
  async query(
    queries: readonly StoreQuery[],
    options: FetchOptions,
  ): Promise<{ readonly asOfIndex: LogIndex; readonly results: readonly StoreResult[] }> {
    if (queries.length === 0) return { asOfIndex: 0 as LogIndex, results: [] };
    const isCounting = queries.some(({ kind }) => kind === 'groups' || kind === 'count-indexed');
    const { client = noClient, min, deadline, isBackground = queries.every(isPageOfTable) } = options;
    return this.#retrying({ ...options, late: isCounting ? tooLongRead : notArrived }, async () => {
      if (this.#options.raftStatus.now.role !== 'leader') {
        const asked = this.#ask({ keys: [], queries, min, isBackground, client }, options.cost ?? null, deadline);
        const answer = await this.#untilLeaderChanges(asked);
        return { asOfIndex: answer.resultsAsOfIndex, results: answer.results };
      }
      const { storeReads } = this.#options;
      await storeReads.reached(min, deadline);
      const answer = await storeReads.read({ keys: [], queries, mutations: [] }, { client, deadline, isBackground });
      this.#pay(options.cost ?? null, { leaderFetches: 0, databaseFetches: answer.statements });
      return answer;
    });
  }

  /** Rejects when the leader changes. A leader that was paused or cut off may keep its link and never answer. */
  #untilLeaderChanges<Value>(asked: Promise<Value>): Promise<Value> {
    const number = ++this.#lastAsked;
    return new Promise<Value>((resolve, reject) => {
      this.#asked.set(number, reject);
      asked.then(resolve, reject);
    }).finally(() => this.#asked.delete(number));
  }

  /** The only place in the read path that retries, and only if the leader was lost during a fetch and one can be asked again. */
  async #retrying<Value>(
    options: FetchOptions & { readonly late?: () => GraphError },
    fetch: () => Promise<Value>,
  ): Promise<Value> {
    const { clock, raftStatus } = this.#options;
    for (let attempt = 1; ; attempt++) {
      const before = raftStatus.now;
      try {
        return await withDeadline(fetch(), {
          clock,
          deadline: options.deadline,
          error: options.late ?? notArrived,
        });
      } catch (error) {
        const isLost = error instanceof GraphError && error.code === 'NO_LEADER' && attempt < attemptsMax;
        if (!isLost || !(await this.#leaderInReach(before, options.deadline))) throw error;
      }
    }
  }

  /**
   * Waits for another leader, or until the same one can be reached again, at most as long as an election takes. The time counts from the
   * first fill that missed the leader, so a node that has been cut off for longer fails at once.
   */
  async #leaderInReach({ leader, term }: Leadership, deadline: number): Promise<boolean> {
    const { clock, electionMsMax, links, raftStatus } = this.#options;
    this.#missedSinceMs ??= clock.monotonicMs();
    const end = Math.min(deadline, this.#missedSinceMs + electionMsMax);
    let wasOutOfReach = false;
    for (;;) {
      const { now } = raftStatus;
      if (now.leader !== null && (now.leader !== leader || now.term !== term)) return true;
      const leftMs = end - clock.monotonicMs();
      if (leftMs <= 0 || !links.isPlugged()) return false;
      const isInReach = now.leader !== null && links.states().some(({ open, to }) => open && to === now.leader);
      if (isInReach && wasOutOfReach) return true;
      wasOutOfReach ||= !isInReach;
      await raftStatus.changedWithin(Math.min(leftMs, linkPollMs));
    }
  }

  async #fetch(keys: readonly CacheKey[], min: LogIndex, demand: Demand): Promise<Fetched> {
    const { cache, clock, isSingle, raftStatus, storeReads } = this.#options;
    const cost = this.#paying;
    if (raftStatus.now.role === 'leader') {
      const remembered = storeReads.isUnavailable ? valuesOfWholeLog(cache, keys) : null;
      if (remembered !== null) {
        const answer = { asOfIndex: cache.appliedIndex, values: remembered };
        this.#remember(keys, answer, demand);
        return answer;
      }
      const wanted = keys.map((key) =>
        key.kind === 'list' && isSingle(key.type)
          ? { ...key, isShort: true }
          : withSpareEdges(key, cache.tail, storeReads.materialized),
      );
      const answer = await storeReads.read({ keys: wanted, queries: [], mutations: [] }, demand);
      this.#pay(cost, { leaderFetches: 0, databaseFetches: answer.statements });
      if (answer.asOfIndex < cache.tail.horizon) throw behind();
      this.#remember(keys, answer, demand);
      return answer;
    }
    const asked = portionsOf(keys, weightOf).map((part) =>
      this.#askInParts(
        { keys: part, queries: [], min, isBackground: demand.isBackground === true, client: demand.client ?? noClient },
        cost,
      ),
    );
    const parts = (await Promise.all(asked)).flat();
    for (const part of parts) this.#remember(part.keys, part.answer, demand);
    const [first] = parts;
    if (parts.length === 1 && first !== undefined) return first.answer;
    return this.#atOneIndex(parts, clock.monotonicMs() + flightMsMax);
  }

  /**
   * Splits the request in halves if the answer would be larger than a message may be. The values of two keys may differ a thousandfold in
   * size. Each half has the whole time of a request, so a larger answer may take longer.
   */
  async #askInParts(what: Wanted, cost: FetchCost | null): Promise<readonly Part[]> {
    const { keys } = what;
    try {
      return [{ keys, answer: await this.#ask(what, cost, this.#options.clock.monotonicMs() + flightMsMax) }];
    } catch (error) {
      if (!(error instanceof GraphError) || error.code !== 'TOO_LARGE' || keys.length < 2) throw error;
      const halves = [keys.slice(0, keys.length >>> 1), keys.slice(keys.length >>> 1)];
      const asked = halves.map((half) => this.#askInParts({ ...what, keys: half }, cost));
      return (await Promise.all(asked)).flat();
    }
  }

  /** The parts of a split fill may be true at different indexes. This brings all of them forward to the applied index. */
  async #atOneIndex(parts: readonly Part[], deadline: number): Promise<Fetched> {
    const { cache, progress } = this.#options;
    await progress.whenApplied(Math.max(...parts.map(({ answer }) => answer.asOfIndex)) as LogIndex, deadline);
    const values = parts.flatMap(({ keys, answer }) =>
      answer.values.map((value, position) => {
        const key = keys[position];
        const rolled = key === undefined ? undefined : cache.rollForward({ key, value, from: answer.asOfIndex });
        if (rolled === undefined) throw new GraphError('BUSY', 'the parts of the answer do not match');
        return rolled;
      }),
    );
    return { asOfIndex: cache.appliedIndex, values };
  }

  #remember(keys: readonly CacheKey[], answer: Fetched, { isScan = false }: Demand): void {
    const { cache } = this.#options;
    if (isScan && cache.hasBeenFull) return;
    keys.forEach((key, position) => {
      const value = answer.values[position];
      if (value !== undefined) cache.fill(key, value, answer.asOfIndex);
    });
  }

  async #ask(what: Wanted, cost: FetchCost | null, deadline: number): Promise<FillAnswer> {
    const { self, links, raftStatus, clock } = this.#options;
    const { leader } = raftStatus.now;
    if (leader === null || leader === self || !links.isPlugged())
      throw new GraphError('NO_LEADER', 'this node lacks values and knows no leader to ask for them');
    const waitMs = Math.max(1, deadline - clock.monotonicMs());
    const request = { ...what, waitMs };
    this.#pay(cost, { leaderFetches: 1, databaseFetches: 0 });
    let payload: unknown;
    try {
      payload = await links.request(leader, 'fill', request, { timeoutMs: waitMs + 50 });
    } catch (error) {
      throw fillFailure(error, leader);
    }
    this.#missedSinceMs = null;
    const answer = readFillAnswer(payload, request);
    this.#pay(cost, { leaderFetches: 0, databaseFetches: answer.statements });
    return answer;
  }

  #pay(cost: FetchCost | null, amount: Readonly<FetchCost>): void {
    this.#leaderFetches += amount.leaderFetches;
    if (cost === null) return;
    cost.leaderFetches += amount.leaderFetches;
    cost.databaseFetches += amount.databaseFetches;
  }
}

/** Loads values for a node's own work, and waits until they can be used: the database may be ahead of a node that has just started. */
export async function loadAndWait(
  {
    cache,
    clock,
    fills,
    progress,
  }: Pick<NodeCore, 'cache' | 'clock' | 'progress'> & { readonly fills: Pick<Fills, 'load'> },
  pinned: PinnedValues,
  keys: readonly CacheKey[],
  purpose: Omit<Demand, 'deadline'> = {},
): Promise<void> {
  const deadline = clock.monotonicMs() + fetchMsMax;
  await progress.whenApplied(
    await fills.load(pinned, keys, { min: cache.tail.horizon, deadline, ...purpose }),
    deadline,
  );
}

/**
 * Computes the values of the keys from the log in memory, so that a young cluster can do without its database. This is possible if the tail
 * reaches back to the first entry: a key that no entry mentions never existed. Otherwise null.
 */
function valuesOfWholeLog(cache: GraphCache, keys: readonly CacheKey[]): readonly CacheValue[] | null {
  const from = 0 as LogIndex;
  const values = keys.flatMap((key) => cache.rollForward({ key, value: absentValue(key), from }) ?? []);
  return values.length === keys.length ? values : null;
}

/**
 * Asks for more edges of a list from which the log has removed some. The database may still have them, and without them the prefix would be
 * too short, however often it is read. Twice as many are added, since more may be removed meanwhile.
 */
function withSpareEdges(key: CacheKey, tail: Tail, materialized: LogIndex): CacheKey {
  if (key.kind !== 'list' || materialized < tail.horizon) return key;
  const changed = tail
    .touched(key, materialized)
    .filter((effect) => effect.kind !== 'association-put' || effect.created !== true);
  return changed.length === 0 ? key : { ...key, length: key.length + 2 * changed.length };
}

function isPageOfTable({ kind }: StoreQuery): boolean {
  return kind === 'table-page' || kind === 'lists-page';
}

function notArrived(): GraphError {
  return new GraphError('DEADLINE_EXCEEDED', 'missing values did not arrive in time');
}

/** The database is further behind than the tail reaches back, so its values cannot be brought up to date. */
export function behind(): GraphError {
  return new GraphError('DATABASE_BEHIND', 'the database has not caught up with the log yet, so it cannot answer this');
}

/** A failed link becomes NO_LEADER, as if the other node no longer led. Errors with which the leader answered keep their code. */
function fillFailure(error: unknown, leader: NodeId): Error {
  if (!(error instanceof LinkError)) return error instanceof Error ? error : new Error(String(error));
  if (error.kind === 'timeout') return new GraphError('DEADLINE_EXCEEDED', `${leader} did not answer in time`);
  if (error.kind !== 'answered') return new GraphError('NO_LEADER', `the link to ${leader} is down`);
  const answered = answeredError(error);
  // This node has made the request, so the client has made no mistake.
  if (answered?.code === 'BAD_INPUT')
    return new GraphError(
      'SCHEMA_DIFFERS',
      'the leader runs an earlier version, and cannot answer this until the upgrade is finished',
    );
  return answered ?? new Error(`${leader} failed to answer: ${error.message}`);
}
