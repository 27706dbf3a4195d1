import { delay } from '#consensus/collections/timer-clock.ts';
import { retry } from '#consensus/collections/retry.ts';
import type { RaftNode } from '#consensus/driver/raft-node.ts';
import { assert, AssertionFailed } from '#server/graph/errors.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex, Term } from '#server/graph/identifiers.ts';
import { sizeOfPayload, type AppliedEntry } from '#server/graph/payload/log-payload.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { recoverSteps } from '#server/graph/cluster-identity.ts';
import { DatabaseFull, StoreError, type GraphStore, type MaterializedMark } from '#server/graph/store-port.ts';
import type { InstafaceNodeOptions, NodeCore } from '../node-core.ts';
import { Signal } from '../signal.ts';

/** Bounds of one transaction: others wait for its locks, and after a crash it is repeated. */
const entriesPerTransactionMax = 1_024;
const effectsPerTransactionMax = 16_384;
/** A text that is searched takes a row for each of its words, so the bytes of the entries count too. */
const bytesPerTransactionMax = 1024 * 1024;
/**
 * After a transaction that failed, the next has half as many entries: a slow database would otherwise never finish one in
 * time, and an entry does not show how many rows it deletes. Each success adds this many, until the database has caught up.
 */
const entriesPerSuccess = 0.25;

/**
 * The database rests after each transaction. So a busy one gets fewer and larger transactions, and each row costs less: they share the statements,
 * the sync and many pages. Each transaction makes the rest longer by several times its own duration, up to `msMax`. Time without writes makes
 * it shorter again. An operation that waits for the database ends it.
 *
 * The bound is `shortMsMax` while the database is read, so that its results stay recent. It is also after a large entry: an import sends such
 * entries, and keeps pace with the database.
 */
const rest = { perWorkMs: 4, perIdleMs: 0.25, msMax: 1_000, shortMsMax: 200 };
const largeEntryEffects = 256;

/** After this time without leading, the store is prepared. The start of a node has more urgent work. */
const preparedAfterMs = 3_000;

const otherHistory = `they do not belong together, as after a restore of only one of them. To go on from the database: ${recoverSteps}`;

const retryPauses = { firstMs: 100, maxMs: 2_000 };
/** How often a database on a full disk is offered its entries again. */
const fullRetryMs = 500;
/** How often a database that is refused is tried again: an operator may have fixed the cause. */
const refusedRetryMs = 5_000;
/** The same for tables that this version needs and may not create. Reads wait during the attempt. */
const migrationRetryMs = 15_000;

/**
 * The database as the leader knows it. `claiming` passes by itself. `unavailable`: it does not answer. `refused`: it cannot be used until
 * an operator acts. `foreign`: it holds another graph than the log, so what is written now may never get into a database. Operations that
 * need the database fail; the `reason` is for operators.
 */
export type DatabaseState =
  | { readonly kind: 'not-leading' | 'claiming' | 'ready' }
  | { readonly kind: 'unavailable' | 'refused' | 'foreign'; readonly reason: string };

interface MaterializerOptions extends Pick<NodeCore, 'self' | 'cache' | 'clock' | 'log' | 'raftStatus' | 'ended'> {
  readonly archive?: InstafaceNodeOptions['archive'];
  readonly store: GraphStore;
  readonly raft: Pick<RaftNode, 'status' | 'entries'>;
  readonly cluster: string;
  /** How often the database has been read. */
  readonly reads: () => number;
  /** The database holds everything up to here. The index is smaller than before if the database went back. */
  readonly onMaterialized: (index: LogIndex) => void;
  /** The database has got entries from the archive, up to here. */
  readonly onReplayed?: (index: LogIndex) => void;
  readonly onState: (state: DatabaseState) => void;
  /**
   * The database needs the entry after `index`, and the log of this node begins later. Another node may still have it. Called at most once
   * a term.
   */
  readonly handOver: (index: LogIndex) => void;
}

interface KeepUpOptions {
  readonly term: Term;
  /** Aborts at the end of the term. */
  readonly over: AbortSignal;
  /** The last entry that the database has. */
  readonly from: LogIndex;
}

/**
 * Writes the applied log to the database while this node leads. Commits do not wait for this, but new writes are refused if the database is
 * too far behind the log. Failures are retried until the term ends.
 */
export class Materializer {
  readonly #options: MaterializerOptions;
  #state: DatabaseState = { kind: 'not-leading' };
  #materialized = 0 as LogIndex;
  /** The term in which this node leads, from the commit of the term's first entry on; null: it does not lead. */
  #term: Term | null = null;
  /** Aborted at the end of that term. It ends every wait. */
  #termEnd = new AbortController();
  /** The work of the current term. That of the next begins when the store of the last is closed. */
  #running: Promise<void> = Promise.resolve();
  /** An entry that did not fit into the last transaction. It is kept, so that it need not be decoded again. */
  #leftOver: LoggedEntry | null = null;
  #entriesMax = entriesPerTransactionMax;
  #restMs = 0;
  #readsAtLastRest = 0;
  /** A read found that the database does not answer, or holds fewer entries than this node believes. */
  #isDoubted = false;
  /** The last term in which this node handed over, because its log begins after the entry that the database needs. */
  #handedOverIn: Term | null = null;
  /** More may have to be written. */
  readonly #applied: Signal;
  /** An operation waits for the database. */
  readonly #needed: Signal;
  /** Cancels the timer of `#prepareLater`. */
  #cancelPreparation: () => void = () => undefined;

  constructor(options: MaterializerOptions) {
    this.#options = options;
    this.#applied = new Signal(options.clock);
    this.#needed = new Signal(options.clock);
    this.#prepareLater();
    options.raftStatus.onChange(() => this.#onRaftStatus());
  }

  get state(): DatabaseState {
    return this.#state;
  }

  /** More is applied, so there may be more to write. */
  wake(): void {
    this.#applied.wakeAll();
  }

  /** Ends the rest, because an operation waits for the database. */
  hurry(): void {
    this.#restMs = 0;
    this.#needed.wakeAll();
  }

  /**
   * Called when a read found that the database does not answer, or holds fewer entries than before. Writes would notice this too, but there
   * may be none: commands may need the database before they can be evaluated.
   */
  claimAgain(): void {
    this.#isDoubted = true;
    this.wake();
    this.hurry();
  }

  async stop(): Promise<void> {
    this.#endTerm();
    await this.#running;
    this.#cancelPreparation();
  }

  #prepareLater(): void {
    const { clock, store } = this.#options;
    this.#cancelPreparation();
    this.#cancelPreparation = clock.after(preparedAfterMs, () => store.prepare?.());
  }

  #onRaftStatus(): void {
    const { role, term, ownTermCommitted } = this.#options.raftStatus.now;
    const leading = role === 'leader' && ownTermCommitted ? term : null;
    if (leading === null) {
      const kind = role === 'leader' ? 'claiming' : 'not-leading';
      if (this.#state.kind !== kind) this.#setState({ kind });
    }
    if (leading === this.#term) return;
    this.#endTerm();
    if (leading === null) return;
    this.#term = leading;
    this.#termEnd = new AbortController();
    this.#setState({ kind: 'claiming' });
    const { signal } = this.#termEnd;
    this.#running = this.#running.then(() => this.#lead(leading, signal));
  }

  #endTerm(): void {
    this.#term = null;
    this.#termEnd.abort();
  }

  /** Never rejects. */
  async #lead(term: Term, over: AbortSignal): Promise<void> {
    const { clock, store, log } = this.#options;
    const serve = async (): Promise<void> => {
      try {
        while (!over.aborted) await this.#serve(term, over);
      } catch (error) {
        if (!over.aborted) this.#onFailure(error);
        throw error;
      }
    };
    const pause = (pauseMs: number): Promise<void> =>
      delay(clock, this.#state.kind === 'unavailable' ? pauseMs : refusedRetryMs, over);
    await retry(serve, { ...retryPauses, clock, pause, until: () => over.aborted }).catch(() => undefined);
    await store
      .close()
      .catch((error: unknown) => log.warn({ error: String(error) }, 'the database could not be closed'));
    this.#prepareLater();
  }

  /** Resolves when the term is over, or when the database has to be claimed again. Rejects with errors of the store. */
  async #serve(term: Term, over: AbortSignal): Promise<void> {
    const { clock, cluster, handOver, raft, self, store } = this.#options;
    await store.open();
    if (over.aborted) return;
    const mark = await store.claim({ cluster, epoch: term, owner: self });
    if (over.aborted) return;
    if (mark.index + 1 < raft.status().firstIndex && (await this.#writeArchived(mark, term, over))) return;
    const complaint = this.#checkMark(mark);
    if (complaint === null) {
      // Rights that were granted in the meantime count only in a new session, which a new claim opens.
      const isComplete = (store.refusal ?? null) === null;
      const cancel = isComplete ? null : clock.after(migrationRetryMs, () => this.claimAgain());
      return this.#keepUp({ term, over, from: mark.index }).finally(() => cancel?.());
    }
    const mayHandOver = this.#handedOverIn !== term && mark.index + 1 < raft.status().firstIndex;
    if (!mayHandOver) throw new StoreError('foreign-cluster', complaint);
    this.#handedOverIn = term;
    handOver(mark.index);
    throw new StoreError('refused', complaint);
  }

  /** Gives a restored database the entries that have left the log. Resolves to false if the archive has none of them. */
  async #writeArchived(mark: MaterializedMark, term: Term, over: AbortSignal): Promise<boolean> {
    const { archive, cluster, log, onReplayed, raft, store } = this.#options;
    const entries: LoggedEntry[] = [];
    let [after, bytes] = [mark.index, 0];
    const write = async (last: LogIndex): Promise<void> => {
      if (after === mark.index) log.info({ after }, 'adding commits from the archive to the database');
      if (this.#state.kind !== 'claiming') this.#setState({ kind: 'claiming' });
      await store.materialize({ cluster, epoch: term, after, entries }).catch((error: unknown) => {
        this.#entriesMax = Math.ceil(entries.length / 2);
        throw error;
      });
      this.#entriesMax = Math.min(this.#entriesMax + entriesPerSuccess, entriesPerTransactionMax);
      onReplayed?.(last);
      [after, bytes, entries.length] = [last, 0, 0];
    };
    for await (const entry of archive?.entriesAfter(mark) ?? []) {
      if (over.aborted) return true;
      if (entry.index >= raft.status().firstIndex) break;
      entries.push(LoggedEntry.of(entry));
      bytes += entry.data.length;
      if (entries.length >= this.#entriesMax || bytes >= bytesPerTransactionMax) await write(entry.index);
    }
    const last = entries.at(-1);
    if (last !== undefined && !over.aborted) await write(last.index);
    return after > mark.index || over.aborted;
  }

  /** Null if the database and this log share one history; otherwise a message for the operator: the problem and the remedy. */
  #checkMark(mark: MaterializedMark): string | null {
    const { raft } = this.#options;
    const { firstIndex, commitIndex } = raft.status();
    if (mark.index + 1 < firstIndex)
      return (
        `the database contains the log up to ${mark.index}, but the log of this node begins at ${firstIndex}, and its archive ` +
        `lacks the rest: restore a newer backup of the database, or add another archive to the restore with --archive. If there is neither: ${recoverSteps}`
      );
    if (mark.index > commitIndex)
      return `the database contains the log up to ${mark.index}, but this cluster has committed only ${commitIndex}: ${otherHistory}`;
    const own = mark.index >= firstIndex ? raft.entries(mark.index, 1)[0] : undefined;
    if (own !== undefined && own.term !== mark.term)
      return `the database contains entry ${mark.index} of term ${mark.term}, but in the log this entry has term ${own.term}: ${otherHistory}`;
    return null;
  }

  async #keepUp({ term, over, from }: KeepUpOptions): Promise<void> {
    const { store, cluster, cache, clock, log } = this.#options;
    this.#isDoubted = false;
    this.#advance(from);
    if (this.#state.kind !== 'ready')
      log.info({ index: from, database: store.kind }, 'this leader has claimed the database');
    this.#setState({ kind: 'ready' });
    while (!over.aborted) {
      if (this.#isDoubted) return this.#setState({ kind: 'claiming' });
      const entries = this.#nextEntries();
      const last = entries.at(-1);
      const beganMs = clock.monotonicMs();
      if (last === undefined) {
        await this.#applied.wait({ signal: over });
        this.#restMs = Math.max(0, this.#restMs - (clock.monotonicMs() - beganMs) * rest.perIdleMs);
        continue;
      }
      const isAll = last.index === cache.appliedIndex;
      try {
        await store.materialize({ cluster, epoch: term, after: this.#materialized, entries, entityAt: this.#entityAt });
      } catch (error) {
        this.#entriesMax = Math.ceil(entries.length / 2);
        if (!(error instanceof DatabaseFull)) throw error;
        // The claim stays, so that the database can still be read.
        await delay(clock, fullRetryMs, over);
        continue;
      }
      if (over.aborted) return;
      this.#advance(last.index);
      this.#entriesMax = Math.min(isAll ? Infinity : this.#entriesMax + entriesPerSuccess, entriesPerTransactionMax);
      // There is no rest while the database is behind.
      this.#restMs = isAll ? this.#restAfter(entries, clock.monotonicMs() - beganMs) : 0;
      if (this.#restMs >= 1) await this.#needed.wait({ withinMs: this.#restMs, signal: over });
    }
  }

  readonly #entityAt = (id: EntityId, index: LogIndex): Entity | undefined => {
    const value = this.#options.cache.pastValue({ kind: 'entity', id }, index);
    return (value?.kind === 'entity' ? value.entity : null) ?? undefined;
  };

  #restAfter(entries: readonly AppliedEntry[], workMs: number): number {
    const reads = this.#options.reads();
    const isShort =
      reads !== this.#readsAtLastRest || entries.some(({ payload }) => sizeOfPayload(payload) >= largeEntryEffects);
    this.#readsAtLastRest = reads;
    return Math.min(this.#restMs + workMs * rest.perWorkMs, isShort ? rest.shortMsMax : rest.msMax);
  }

  #nextEntries(): readonly AppliedEntry[] {
    const entries: AppliedEntry[] = [];
    let [effects, bytes] = [0, 0];
    for (let index = this.#materialized + 1; index <= this.#options.cache.appliedIndex; index++) {
      const entry = this.#entryAt(index as LogIndex);
      effects += sizeOfPayload(entry.payload);
      bytes += entry.data?.length ?? 0;
      if (entries.length > 0 && (effects > effectsPerTransactionMax || bytes > bytesPerTransactionMax)) {
        this.#leftOver = entry;
        break;
      }
      entries.push(entry);
      if (entries.length === Math.floor(this.#entriesMax)) break;
    }
    return entries;
  }

  /** From the tail, or from the log if the database went back further than the tail reaches. */
  #entryAt(index: LogIndex): LoggedEntry {
    const { cache, raft } = this.#options;
    const known = this.#leftOver?.index === index ? this.#leftOver : cache.tail.at(index);
    this.#leftOver = null;
    if (known !== undefined) return known;
    const entry = raft.entries(index, 1)[0];
    assert(entry?.index === index, `entry ${index} is applied, but neither in the database nor in the log`);
    return LoggedEntry.of(entry);
  }

  #advance(index: LogIndex): void {
    this.#materialized = index;
    this.#options.onMaterialized(index);
  }

  #onFailure(error: unknown): void {
    const { log, ended } = this.#options;
    if (error instanceof AssertionFailed) {
      this.#endTerm();
      ended(error);
      return;
    }
    const reason = error instanceof Error ? error.message : String(error);
    const kind = error instanceof StoreError ? error.kind : 'unavailable';
    if (kind === 'unavailable' || kind === 'fenced') {
      const isNew = this.#state.kind !== 'unavailable' || this.#state.reason !== reason;
      this.#setState({ kind: 'unavailable', reason });
      if (isNew) log.warn({ reason, kind }, 'the database is unavailable; mutations are kept in the log meanwhile');
      return;
    }
    this.#refuse(kind === 'foreign-cluster' ? 'foreign' : 'refused', reason);
  }

  /** Logs the reason as an alarm. The alarm is repeated only when the reason changes. */
  #refuse(kind: 'refused' | 'foreign', reason: string): void {
    if (!('reason' in this.#state) || this.#state.reason !== reason)
      this.#options.log.error(
        { reason },
        'ALARM: the database cannot be used; requests that need it fail until this is fixed',
      );
    this.#setState({ kind, reason });
  }

  #setState(state: DatabaseState): void {
    this.#state = state;
    this.#options.onState(state);
  }
}
