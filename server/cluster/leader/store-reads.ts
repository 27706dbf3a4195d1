import { BriefMap } from '#consensus/collections/brief-map.ts';
import { ClientTally, noClient, withServedLast } from '#server/scheduling/fair-queue.ts';
import { LogPauses } from '#consensus/collections/log-pauses.ts';
import { SharedDemand, withoutDeadline, type Demand } from '#server/cache/demand.ts';
import {
  fillWeightMax,
  weightOf,
  weightOfText,
  type CacheKey,
  type CacheValue,
  type StoreQuery,
  type StoreResult,
} from '#server/graph/cache-key.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { StatementTooLarge, StoreError, type GraphStore, type StoreAnswer } from '#server/graph/store-port.ts';
import type { Log } from '#server/observability/logger.ts';
import type { Clock } from '../clock.ts';
import { tooLongRead } from '../protocol/fill-protocol.ts';
import { Signal } from '../signal.ts';
import type { DatabaseState } from './materializer.ts';

/** How many look-ups may wait. A client is refused beyond its share of them. */
const lookupsWaitingMax = 100_000;

/** If a claim or a look-up by key takes longer, the database counts as hanging. */
const answerMsMax = 1_000;

/** The longest that a read waits for more callers. */
const gatherMsMax = 20;

/** Background work gives way to this many reads in a row. It must go on, since it ends the misses. */
const overtakingMax = 3;

/** How many queries of one client a read takes along. All callers of a read wait for all of its queries. */
const queriesOfClientMax = 64;

/** The queries that read one short range of an index. */
const quickKinds: ReadonlySet<StoreQuery['kind']> = new Set(['page', 'deleting', 'table-page', 'lists-page']);

/** Keys, queries and idempotency keys to look up in the database. */
export interface Lookups {
  readonly keys: readonly CacheKey[];
  readonly queries: readonly StoreQuery[];
  readonly mutations: readonly string[];
}

/** A read that only shows whether the database answers. */
const probe: Lookups = { keys: [], queries: [], mutations: ['probe'] };

/** The answers, in the order of the look-ups, all true at `asOfIndex`. */
interface LookedUp {
  readonly asOfIndex: LogIndex;
  readonly values: readonly CacheValue[];
  readonly results: readonly StoreResult[];
  readonly mutations: readonly (RecordedMutation | null)[];
  /** SQL statements that this took, shared with the other callers of the same read. */
  readonly statements: number;
}

/** The look-ups of one caller, or of several who ask for the same. */
interface Waiting extends PromiseWithResolvers<LookedUp> {
  readonly lookups: Lookups;
  /** The first who has asked. */
  readonly client: string;
  demand: Demand;
  /** When the last of them asked. */
  sinceMs: number;
  /** The answer is true at this index or later. Null: the read has not begun. */
  readFrom: LogIndex | null;
}

interface StoreReadsOptions {
  readonly store: Pick<GraphStore, 'read' | 'statements'>;
  readonly clock: Clock;
  readonly log: Pick<Log, 'warn'>;
  /** That of a statement. A read waits as long for the claim of a new leader, and in the queue of long reads. */
  readonly timeoutMs: number;
  /** The last entry that is known to be in the database. */
  readonly materialized: () => LogIndex;
}

/**
 * The leader's reads from the database. There are three queues, each with one read at a time for many callers. Quick look-ups (by key) do not
 * wait behind searches and sorted lists. These do not wait behind long reads, such as a sum over a million entities, which take seconds. Only the
 * database can tell that a read is long, so each one is tried in the slow queue first. Equal queries are sent once.
 * In each queue, clients take turns and go before background work. Nothing is read for callers that have given up.
 */
export class StoreReads {
  readonly #options: StoreReadsOptions;
  #state: DatabaseState = { kind: 'not-leading' };
  #stateSinceMs = 0;
  /** The claim of a new leader has ended. */
  readonly #claimed: Signal;
  /** The database is further than before, or its state has changed. */
  readonly #moved: Signal;
  readonly #queues = { quick: new ReadQueue(), slow: new ReadQueue(), long: new ReadQueue() };
  #reads = 0;
  /** The reads under way are true at this index or later; infinite if there are none. */
  readFrom = Number.POSITIVE_INFINITY;
  readonly #failures = new LogPauses();
  #onDoubt: () => void = () => undefined;
  #onWait: () => void = () => undefined;

  constructor(options: StoreReadsOptions) {
    this.#options = options;
    this.#claimed = new Signal(options.clock);
    this.#moved = new Signal(options.clock);
  }

  get reads(): number {
    return this.#reads;
  }

  /** The SQL statements of all reads so far. */
  get statements(): number {
    return this.#options.store.statements;
  }

  /**
   * Whether the database does not answer. It is false during the first moments of a claim, which may still find that the database holds
   * another graph than the log. It is also false after a claim has found that: the database is then refused.
   */
  get isUnavailable(): boolean {
    switch (this.#state.kind) {
      case 'not-leading':
      case 'refused':
      case 'foreign':
        return false;
      case 'unavailable':
        return true;
      case 'claiming':
        return this.#isLate(this.#stateSinceMs);
      case 'ready':
        return this.#isLate(this.#queues.quick.busySinceMs);
    }
  }

  /** The next read is true at this index or later. */
  get materialized(): LogIndex {
    return this.#options.materialized();
  }

  /** Sets what is called when the database does not answer, or holds less than before because a lagging replica or a backup replaced it. */
  whenInDoubt(handler: () => void): void {
    this.#onDoubt = handler;
  }

  /** Sets what is called when an operation has to wait for the database to get further. */
  whenWaitedFor(handler: () => void): void {
    this.#onWait = handler;
  }

  onMaterialized(): void {
    this.#moved.wakeAll();
  }

  onState(state: DatabaseState): void {
    if (state.kind !== this.#state.kind) this.#stateSinceMs = this.#options.clock.monotonicMs();
    this.#state = state;
    if (state.kind !== 'claiming') this.#claimed.wakeAll();
    this.#moved.wakeAll();
    if (state.kind === 'not-leading') {
      for (const queue of Object.values(this.#queues)) queue.failWaiting(notLeading);
    }
  }

  /** Rejects with DATABASE_UNAVAILABLE, OVERLOADED, DEADLINE_EXCEEDED, or NO_LEADER when this node does not lead. */
  async read(lookups: Lookups, demand = withoutDeadline): Promise<LookedUp> {
    // The claim of a new leader usually takes milliseconds.
    if (this.#state.kind === 'claiming') await this.#claimed.wait({ withinMs: this.#options.timeoutMs });
    switch (this.#state.kind) {
      case 'not-leading':
        throw notLeading();
      case 'claiming':
        throw new GraphError('DATABASE_UNAVAILABLE', 'the database has not answered the new leader yet');
      case 'unavailable':
      case 'refused':
      case 'foreign':
        throw databaseUnavailable();
      case 'ready':
        return lookups.queries.some(({ kind }) => !quickKinds.has(kind))
          ? this.#readAtAnyLength(lookups, demand)
          : this.#enqueue(this.#queues.quick, lookups, demand);
    }
  }

  /**
   * Resolves when the database has the log up to this index. Rejects with DATABASE_BEHIND at the deadline, with DATABASE_UNAVAILABLE or
   * NO_LEADER as soon as there is nothing to wait for.
   */
  async reached(index: LogIndex, deadline: number): Promise<void> {
    for (;;) {
      if (this.#state.kind === 'not-leading') throw notLeading();
      if ('reason' in this.#state) throw databaseUnavailable();
      if (this.#state.kind === 'ready' && this.materialized >= index) return;
      const leftMs = deadline - this.#options.clock.monotonicMs();
      if (leftMs <= 0)
        throw new GraphError(
          'DATABASE_BEHIND',
          `commit ${index} is not in the database yet, which is at ${this.materialized}`,
        );
      this.#onWait();
      await this.#moved.wait({ withinMs: leftMs });
    }
  }

  #isLate(sinceMs: number | null): boolean {
    return sinceMs !== null && this.#options.clock.monotonicMs() - sinceMs > answerMsMax;
  }

  async #readAtAnyLength(lookups: Lookups, demand: Demand): Promise<LookedUp> {
    const { slow, long } = this.#queues;
    const short = await this.#enqueue(slow, lookups, demand);
    if (!short.results.some(({ kind }) => kind === 'too-many')) return short;
    if (this.#state.kind === 'not-leading') throw notLeading();
    const whole = await this.#enqueue(long, lookups, demand);
    return { ...whole, statements: short.statements + whole.statements };
  }

  #enqueue(queue: ReadQueue, lookups: Lookups, demand = withoutDeadline): Promise<LookedUp> {
    if (!queue.lookups.allows(demand.client ?? noClient, { amount: sizeOf(lookups), max: lookupsWaitingMax }))
      return Promise.reject(new GraphError('OVERLOADED', `${queue.size} look-ups are waiting for the database`));
    const answer = queue.add(lookups, demand, { nowMs: this.#options.clock.monotonicMs(), least: this.materialized });
    this.#schedule(queue);
    return answer;
  }

  #schedule(queue: ReadQueue): void {
    if (queue.busySinceMs !== null || queue.size === 0) return;
    queue.busySinceMs = this.#options.clock.monotonicMs();
    this.#whenGathered(queue, queue.busySinceMs + gatherMsMax, () => {
      this.#readOnce(queue).then(
        () => {
          queue.busySinceMs = null;
          this.#schedule(queue);
        },
        () => undefined, // It never rejects.
      );
    });
  }

  /** A statement costs as much as dozens of its keys. So a read waits while each turn of the event loop brings more callers. */
  #whenGathered(queue: ReadQueue, deadline: number, read: () => void, sizeBefore = 0): void {
    const { clock } = this.#options;
    clock.soon(() => {
      const { size } = queue;
      const isGrowing = size > sizeBefore && size < fillWeightMax && clock.monotonicMs() < deadline;
      if (isGrowing) this.#whenGathered(queue, deadline, read, size);
      else read();
    });
  }

  async #readOnce(queue: ReadQueue): Promise<void> {
    const { timeoutMs, clock } = this.#options;
    const isLong = queue === this.#queues.long;
    const nowMs = clock.monotonicMs();
    // If these were read, later ones would wait too long as well.
    if (isLong) queue.failWaiting(tooBusy, ({ sinceMs }) => sinceMs < nowMs - timeoutMs);
    queue.failWaiting(tooLate, ({ demand }) => demand.deadline < nowMs);
    const asked = isLong ? queue.takeFirst() : queue.take();
    if (asked.length > 0) await this.#readFor(asked, queue);
  }

  /** Never rejects. */
  async #readFor(asked: readonly Waiting[], queue: ReadQueue): Promise<void> {
    const { timeoutMs, clock, store, materialized } = this.#options;
    const isLong = queue === this.#queues.long;
    const { queries, positions } = distinctQueries(asked);
    const [before, beganMs] = [store.statements, clock.monotonicMs()];
    const least = materialized();
    this.#readsFrom(queue, least);
    for (const waiting of asked) waiting.readFrom = least;
    try {
      this.#reads += 1;
      const answer = await store.read({
        keys: asked.flatMap(({ lookups }) => lookups.keys),
        queries,
        mutations: asked.flatMap(({ lookups }) => lookups.mutations),
        isShort: !isLong,
      });
      if (answer.asOfIndex < least && this.#state.kind === 'ready') this.#onDoubt();
      const statements = Math.max(1, store.statements - before);
      const results = positions.flatMap((position) => answer.results[position] ?? []);
      handOut(asked, { ...answer, results }, statements);
    } catch (error) {
      // One query that the database refuses must not fail those of other clients.
      const isOfStatement = !(error instanceof StoreError) || error.kind === 'refused';
      const isTooLarge = error instanceof StatementTooLarge;
      if ((isTooLarge || (isOfStatement && queue === this.#queues.slow)) && asked.length > 1) {
        for (const one of asked) await this.#readFor([one], queue);
        return;
      }
      const isLate = clock.monotonicMs() - beganMs >= timeoutMs;
      // The database has just answered the short read of these callers, so it is their query that takes too long.
      const isTooLong = isLong && isLate;
      if (error instanceof StoreError && !isTooLong && !isTooLarge) this.#checkDatabase(queue, isLate);
      const failure = isTooLong ? tooLongRead() : this.#readFailure(error);
      for (const { reject } of asked) reject(failure);
    } finally {
      this.#readsFrom(queue, Number.POSITIVE_INFINITY);
    }
  }

  /**
   * After a failed read the database may be away, or its tables may be gone. A claim finds out, and creates the tables again if nothing is left.
   * But it also ends the reads of all other callers. So after a slow query that timed out, a quick read must fail too.
   */
  #checkDatabase(failed: ReadQueue, isLate: boolean): void {
    if (this.#state.kind !== 'ready') return;
    if (isLate && failed === this.#queues.slow) this.#enqueue(this.#queues.quick, probe).catch(() => undefined);
    else this.#onDoubt();
  }

  #readsFrom(queue: ReadQueue, index: number): void {
    queue.readFrom = index;
    this.readFrom = Math.min(this.#queues.quick.readFrom, this.#queues.slow.readFrom, this.#queues.long.readFrom);
  }

  /** The error for clients. The message of the database is only logged. */
  #readFailure(error: unknown): Error {
    if (!(error instanceof StoreError)) return error instanceof Error ? error : new Error(String(error));
    const { clock, log } = this.#options;
    const { kind, message: reason } = error;
    if (this.#failures.isDue(reason, clock.monotonicMs()))
      log.warn({ kind, reason }, 'a read from the database failed');
    if (error instanceof StatementTooLarge)
      return new GraphError('TOO_LARGE', 'the query is too large for the database: use fewer conditions');
    return databaseUnavailable();
  }
}

class ReadQueue {
  /** When the read under way began; null: there is none. */
  busySinceMs: number | null = null;
  /** The last entry in the database when the read under way began. */
  readFrom: number = Number.POSITIVE_INFINITY;
  #waiting: Waiting[] = [];
  readonly lookups = new ClientTally();
  /** How many reads in a row have gone before waiting background work. */
  #overtaking = 0;
  /** The latest read of queries that waits or runs, by the text of its look-ups. */
  readonly #unanswered = new BriefMap<string, Waiting>();

  get size(): number {
    return this.lookups.total;
  }

  /** A caller shares an equal read that waits, and also one that runs if the database was at `least` when it began. */
  add(
    lookups: Lookups,
    demand: Demand,
    { nowMs, least }: { readonly nowMs: number; readonly least: LogIndex },
  ): Promise<LookedUp> {
    // Equal keys are joined before they get here.
    const text = lookups.queries.length === 0 ? null : JSON.stringify(lookups);
    const equal = text === null ? undefined : this.#unanswered.get(text);
    if (equal !== undefined && (equal.readFrom ?? least) === least) {
      equal.sinceMs = nowMs;
      equal.demand = new SharedDemand().add(equal.demand).add(demand);
      return equal.promise;
    }
    const { client = noClient } = demand;
    const waiting: Waiting = {
      lookups,
      client,
      demand,
      sinceMs: nowMs,
      readFrom: null,
      ...Promise.withResolvers<LookedUp>(),
    };
    this.#waiting.push(waiting);
    this.lookups.add(client, sizeOf(lookups));
    if (text !== null) {
      const forget = () => this.#unanswered.get(text) === waiting && this.#unanswered.delete(text);
      this.#unanswered.set(text, waiting);
      waiting.promise.then(forget, forget);
    }
    return waiting.promise;
  }

  /** Takes the waiting callers whose look-ups fit into one read (`fillWeightMax`), but at least one. The rest waits for the next read. */
  take(): readonly Waiting[] {
    let weight = 0;
    const taken = new Set<Waiting>();
    const queries = new ClientTally();
    for (const waiting of this.#nextInTurn()) {
      const { client, lookups } = waiting;
      if (client !== noClient && queries.of(client) >= queriesOfClientMax) continue;
      queries.add(client, lookups.queries.length);
      weight += lookups.queries.length + lookups.mutations.length;
      for (const key of lookups.keys) weight += weightOf(key);
      for (const query of lookups.queries)
        weight += query.kind === 'table-page' || query.kind === 'lists-page' ? query.length : weightOfText(query);
      if (taken.size > 0 && weight > fillWeightMax) break;
      taken.add(waiting);
    }
    return this.#remove((waiting) => taken.has(waiting));
  }

  /** Either the clients or the background work. In a shared read, clients would wait for the rows of a whole page. */
  #nextInTurn(): readonly Waiting[] {
    const { clients, background } = Object.groupBy(this.#waiting, ({ demand }) =>
      demand.isBackground === true ? 'background' : 'clients',
    );
    const overtakes = clients !== undefined && background !== undefined && this.#overtaking < overtakingMax;
    this.#overtaking = overtakes ? this.#overtaking + 1 : 0;
    return overtakes ? clients : (background ?? clients ?? []);
  }

  takeFirst(): readonly Waiting[] {
    return this.#remove((_, position) => position === 0);
  }

  failWaiting(error: () => Error, isFailed: (waiting: Waiting) => boolean = () => true): void {
    for (const { reject } of this.#remove(isFailed)) reject(error());
  }

  #remove(isTaken: (waiting: Waiting, position: number) => boolean): readonly Waiting[] {
    const { taken = [], left = [] } = Object.groupBy(this.#waiting, (each, position) =>
      isTaken(each, position) ? 'taken' : 'left',
    );
    this.#waiting = withServedLast(left, taken, ({ client }) => client);
    for (const { client, lookups } of taken) this.lookups.add(client, -sizeOf(lookups));
    return taken;
  }
}

function sizeOf({ keys, queries, mutations }: Lookups): number {
  return keys.length + queries.length + mutations.length;
}

/** The queries of all callers, each once. `positions`: where each query of each caller is among them. */
function distinctQueries(asked: readonly Waiting[]) {
  const queries: StoreQuery[] = [];
  const known = new Map<string, number>();
  const positionOf = (query: StoreQuery): number => {
    const text = JSON.stringify(query);
    return known.getOrInsertComputed(text, () => queries.push(query) - 1);
  };
  return { queries, positions: asked.flatMap(({ lookups }) => lookups.queries.map(positionOf)) };
}

function handOut(asked: readonly Waiting[], answer: StoreAnswer, statements: number): void {
  let [key, query, mutation] = [0, 0, 0];
  for (const { lookups, resolve } of asked) {
    resolve({
      asOfIndex: answer.asOfIndex,
      values: answer.values.slice(key, (key += lookups.keys.length)),
      results: answer.results.slice(query, (query += lookups.queries.length)),
      mutations: answer.mutations.slice(mutation, (mutation += lookups.mutations.length)),
      statements,
    });
  }
}

function tooBusy(): GraphError {
  return new GraphError('OVERLOADED', 'the database is busy with other queries about many entities');
}

function tooLate(): GraphError {
  return new GraphError('DEADLINE_EXCEEDED', 'the database was busy with other reads for too long');
}

function notLeading(): GraphError {
  return new GraphError('NO_LEADER', 'this node is no longer the leader');
}

/** Clients with any role see this error. So it must not contain the address, user or schema of the database. */
function databaseUnavailable(): GraphError {
  return new GraphError(
    'DATABASE_UNAVAILABLE',
    'this needs the database, which cannot be used now; `instaface status` and the log of the leader have the reason',
  );
}
