import type { CacheKey, CacheValue, StoreQuery, StoreResult } from '#server/graph/cache-key.ts';
import type { Declarations } from '#server/graph/declarations.ts';
import type { LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import type { AppliedEntry, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { indexedAnswer } from '#server/graph/testing/indexed-answer.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import { StoreError, type MaterializedMark } from '#server/graph/store-port.ts';
import { edgesIn, listsPage, rowsOfTable, tablePage } from '#server/graph/testing/table-rows.ts';
import { CommittedGraph } from './checkers/committed-graph.ts';
import type { DatabaseView, DatabaseWrite, Fill } from './checkers/cluster-observation.ts';

interface Transaction {
  readonly mark: MaterializedMark;
  readonly entries: readonly AppliedEntry[];
}

const noTerm = 0 as Term;
const beginning = 0 as LogIndex;

/** One connection of one process. After it is killed, it does nothing more. */
export interface DatabaseSession {
  readonly node: NodeId;
  isAlive: boolean;
}

interface MarkWrite {
  readonly epoch: Term;
  readonly after: LogIndex;
  readonly entries: readonly AppliedEntry[];
}

/**
 * The database that all nodes share, as the result of its committed transactions. Each statement runs atomically, so a
 * read sees the current state. Delays, losses and hangs are simulated in the clients. A writer locks the row with the
 * materialized index from its compare-and-set to its commit. If the client vanishes in between, the lock stays until
 * its session is ended.
 */
export class SimulatedDatabase implements DatabaseView {
  mark: MaterializedMark | null = null;
  /** Since the last check. */
  writes: DatabaseWrite[] = [];
  reads: Fill[] = [];
  #markChecked: MaterializedMark | null = null;
  /** The highest index that it ever had. If the database loses data, the log must still have it. */
  highest: LogIndex = beginning;
  readonly #transactions: Transaction[] = [];
  readonly #sessions = new Set<DatabaseSession>();
  /** The session that holds the lock. */
  #writing: DatabaseSession | null = null;
  /** Number of claims that ended a session which held the lock. */
  locksBroken = 0;
  readonly #declarations: Declarations;
  #graph = new CommittedGraph();
  #mutations = new Map<string, RecordedMutation>();

  constructor(declarations: Declarations) {
    this.#declarations = declarations;
  }

  /** Whether it was written, read, claimed or reset since the last check. */
  get hasNews(): boolean {
    return this.mark !== this.#markChecked || this.writes.length + this.reads.length > 0;
  }

  onChecked(): void {
    this.writes = [];
    this.reads = [];
    this.#markChecked = this.mark;
  }

  connect(node: NodeId): DatabaseSession {
    const session = { node, isAlive: true };
    this.#sessions.add(session);
    return session;
  }

  kill(session: DatabaseSession): void {
    session.isAlive = false;
    this.#sessions.delete(session);
    if (this.#writing === session) this.#writing = null;
  }

  /** The server notices that the client's process has ended. */
  hangUp(sessions: readonly DatabaseSession[]): void {
    for (const session of sessions) this.kill(session);
  }

  sessionsOf(node: NodeId): readonly DatabaseSession[] {
    return [...this.#sessions].filter((session) => session.node === node);
  }

  value(key: CacheKey): CacheValue {
    return this.#graph.valueAt(key, this.#graph.index);
  }

  mutation(key: string): RecordedMutation | null {
    return this.#mutations.get(key) ?? null;
  }

  claim(session: DatabaseSession, claim: { cluster: string; epoch: Term; owner: NodeId }): MaterializedMark {
    const { cluster, epoch, owner } = claim;
    const before = this.mark ?? { cluster, epoch: noTerm, index: beginning, term: noTerm, owner: null };
    if (before.epoch > epoch || (before.epoch === epoch && before.owner !== owner))
      throw new StoreError('fenced', `epoch ${before.epoch} of ${before.owner} owns it`);
    if (this.#writing !== null && this.#writing !== session) this.locksBroken += 1;
    for (const other of this.#sessions) if (other !== session) this.kill(other);
    this.#lock(session);
    this.#writing = null;
    this.#commit({ mark: { ...before, epoch, owner }, entries: [] });
    return { ...before, epoch, owner };
  }

  /** The first statement of a transaction. It locks the row for the session. */
  compareAndSet(session: DatabaseSession, { epoch, after }: MarkWrite): void {
    if (this.mark === null || this.mark.epoch !== epoch || this.mark.index !== after)
      throw new StoreError('fenced', `at ${after} in epoch ${epoch} was wanted, it is at ${this.mark?.index}`);
    this.#lock(session);
  }

  /** The rest of the transaction, including its rows. */
  commit(session: DatabaseSession, { epoch, after, entries }: MarkWrite): void {
    const last = entries.at(-1);
    if (this.#writing !== session || this.mark === null || last === undefined)
      throw new StoreError('unavailable', 'the transaction ended with its session');
    this.#writing = null;
    this.#commit({ mark: { ...this.mark, index: last.index, term: last.term }, entries });
    this.writes.push({ by: session.node, epoch, after, entries });
  }

  read(request: {
    readonly keys: readonly CacheKey[];
    readonly queries: readonly StoreQuery[];
    readonly mutations: readonly string[];
  }): {
    readonly asOfIndex: LogIndex;
    readonly values: readonly CacheValue[];
    readonly results: readonly StoreResult[];
    readonly mutations: readonly (RecordedMutation | null)[];
  } {
    const asOfIndex = this.mark?.index ?? beginning;
    const values = request.keys.map((key) => this.value(key));
    this.reads.push({ from: 'database', asOfIndex, keys: request.keys, values });
    const results = request.queries.map((query) => this.#query(query));
    return { asOfIndex, values, results, mutations: request.mutations.map((key) => this.mutation(key)) };
  }

  /** A replica that lagged is promoted: the last transactions and all connections are lost. */
  goBack(transactions: number): void {
    for (const session of this.#sessions) this.kill(session);
    const kept = this.#transactions.slice(0, Math.max(1, this.#transactions.length - transactions));
    this.#transactions.length = 0;
    this.#graph = new CommittedGraph();
    this.#mutations = new Map();
    for (const transaction of kept) this.#commit(transaction);
  }

  /** The state without the last transactions. */
  indexBefore(transactions: number): LogIndex {
    return this.#transactions.at(-1 - transactions)?.mark.index ?? beginning;
  }

  get transactions(): number {
    return this.#transactions.length;
  }

  #lock(session: DatabaseSession): void {
    if (this.#writing !== null && this.#writing !== session)
      throw new StoreError('unavailable', `a session of ${this.#writing.node} has the row locked`);
    this.#writing = session;
  }

  #commit(transaction: Transaction): void {
    this.#transactions.push(transaction);
    this.mark = transaction.mark;
    if (transaction.mark.index > this.highest) this.highest = transaction.mark.index;
    for (const entry of transaction.entries) {
      this.#graph.append(entry);
      this.#record(entry);
    }
  }

  #record({ index, term, payload }: AppliedEntry): void {
    if (payload === null) return;
    const { time, leader } = payload;
    if (payload.kind === 'expiry') {
      for (const [key, recorded] of this.#mutations) if (recorded.time < payload.before) this.#mutations.delete(key);
      return;
    }
    for (const { key, hash, outcome } of payload.records)
      this.#mutations.set(key, { key, hash, index, term, leader, time, outcome });
  }

  #values() {
    return [...this.#graph.keys()].map((key) => ({ key, value: this.#graph.valueAt(key, this.#graph.index) }));
  }

  #query(query: StoreQuery): StoreResult {
    if (query.kind === 'indexed')
      return indexedAnswer(this.#graph.entitiesAt(this.#graph.index), query, this.#declarations);
    if (query.kind === 'entities-of-type') {
      const after = query.before === null ? null : { value: null, id: query.before };
      return this.#query({ ...query, kind: 'indexed', within: null, where: [], order: null, after });
    }
    if (query.kind === 'page') return pageOfList(this.#graph.edgesAt(query.from, query.type, this.#graph.index), query);
    if (query.kind === 'table-page')
      return tablePage(rowsOfTable(query.table, this.#values(), this.#mutations.keys()), query);
    if (query.kind === 'lists-page') return listsPage(edgesIn(this.#values()), query);
    if (query.kind !== 'deleting') throw new Error(`nobody in this simulation asks for ${query.kind}`);
    const ids = [...this.#graph.keys()].flatMap((key) => {
      const entity = key.kind === 'entity' ? this.#graph.entityAt(key.id, this.#graph.index) : null;
      return entity !== null && entity.deletingKey !== null ? [entity.id] : [];
    });
    return { kind: 'ids', ids: ids.slice(0, query.length) };
  }
}
