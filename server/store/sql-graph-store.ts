import { setTimeout as pause } from 'node:timers/promises';
import type { Kysely } from 'kysely';
import { retry } from '#consensus/collections/retry.ts';
import { assert } from '#server/graph/errors.ts';
import type { StoreQuery } from '#server/graph/cache-key.ts';
import type { TimeMs, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { type AnyIndexedQuery, type IndexedQuery } from '#server/graph/query/indexed-query.ts';
import type { IndexedProperty } from '#server/graph/query/property-indexes.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { DatabaseFull, StoreError } from '#server/graph/store-port.ts';
import type { GraphStore, MaterializedMark, StoreAnswer, StoreRead } from '#server/graph/store-port.ts';
import { recoverSteps } from '#server/graph/cluster-identity.ts';
import { at, compileBranches, textAt, type BranchTemplates } from './branch-templates.ts';
import { ensureTables, hasTables, widenNames, type Tables } from './tables.ts';
import { CommitUnanswered, LockWait, type Engine, type Guard, type Statement } from './engine.ts';
import { EntityIndexes, missingIndex, usesIndex, EntitySearch } from './schema-indexes.ts';
import { conditionCounts, countsWithin, pageBranches } from './index-branches.ts';
import type { Migrations } from './migrations.ts';
import { rankCounts } from './rank-branch.ts';
import { ReadPlan, type ReadParts, type RowCounts } from './read-plan.ts';
import { ListsTooLong, ShortLists } from './short-lists.ts';
import { deleteExpired, compareAndSetOf, RowWrites } from './write-rows.ts';
import { rowChangesOf } from './row-changes.ts';
import { searchOf, wordCounts } from './find-branches.ts';
import { isOutdated, needsSplit, splitPage, type LastValue, type SplitPage } from './several-orders.ts';
import { endOfParts, isPartlyWritten, PartlyWritten, partsOfEntry, TooLarge } from './write-in-parts.ts';

type Materialization = Parameters<GraphStore['materialize']>[0];

/** How often a call waits for the lock of another session, a second each, before it fails. */
const lockWaitsMax = 4;
/** How often entries are written at most, if their COMMIT is not answered. */
const attemptsMax = 3;
/** How often a page with several orders is split while writes outdate that. After that the database sorts it whole, which is slower. */
const splitsMax = 3;
/** The most rows of forgotten mutations that one transaction deletes. They get fewer if they alone are too many for the server. */
const expiredRows = { min: 32, max: 2_000 };

/** Before a failed step of a migration is repeated. */
const stepPauses = { firstMs: 100, maxMs: 10_000 };

/** The disk of a database file. */
export interface StoreDisk {
  isFull(): boolean;
  /** Frees some space for a write that has found none. False: there is no more for this purpose. */
  makeRoom(purpose: 'claim' | 'entries'): boolean;
}

interface SqlGraphStoreOptions {
  readonly indexes: readonly IndexedProperty[];
  readonly searched: readonly SearchedType[];
  readonly disk?: StoreDisk | undefined;
}

/** The graph in SQL. The engine covers everything that differs between the databases. */
export class SqlGraphStore implements GraphStore {
  readonly #lengths: ShortLists;
  readonly #engine: Engine;
  readonly #disk: StoreDisk | undefined;
  readonly #branches: BranchTemplates;
  readonly #writes: RowWrites;
  readonly #compareAndSet: ReturnType<typeof compareAndSetOf>;
  #tablesEnsured = false;
  /** The owner of the last claim, for messages and checks. */
  #owner: Guard['owner'] | null = null;
  /** Rows of mutations recorded before this may still have to be deleted; null: none. */
  #expiredRows: TimeMs | null = null;
  #expiredRowsMax = expiredRows.max;
  /** The next entry is too large for one transaction. Some of its rows may be written already. */
  #needsParts = false;
  statements = 0;
  readonly #migrations: Migrations;
  readonly #indexes: EntityIndexes;
  readonly #search: EntitySearch;
  /** Writes are queued, so that steps of migrations run between the transactions of the log. */
  #lastWrite: Promise<unknown> = Promise.resolve();
  /** The last claim, as long as its migrations may go on. */
  #migrating: Guard | null = null;

  constructor(engine: Engine, migrations: Migrations, { disk, indexes, searched }: SqlGraphStoreOptions) {
    this.#disk = disk;
    this.#engine = engine;
    this.#lengths = new ShortLists(engine.flavour);
    this.#migrations = migrations;
    this.#branches = compileBranches(engine.db, engine.flavour);
    this.#indexes = new EntityIndexes(indexes, migrations);
    this.#search = new EntitySearch(searched, migrations);
    this.#writes = new RowWrites(engine.db, engine.flavour, this.#indexes, this.#search);
    this.#compareAndSet = compareAndSetOf(engine.db);
  }

  get kind(): string {
    return this.#engine.kind;
  }

  get refusal(): string | null {
    return this.#migrations.refusal;
  }

  get isBuildingIndexes(): boolean {
    return this.#migrations.isBackfilling;
  }

  prepare(): void {
    this.#engine.prepare?.();
  }

  async open(): Promise<void> {
    try {
      await this.#withRoom('claim', async () => {
        await this.#engine.open();
        await this.#ensureTables();
      });
    } catch (error) {
      // Another session holds a lock. The claim waits for it, and knows whether it may end that session.
      if (!(error instanceof LockWait)) throw error;
    }
  }

  async claim(claim: Guard): Promise<MaterializedMark> {
    this.#migrating = null;
    const mark = await this.#enqueue(() => this.#withRoom('claim', () => this.#claim(claim)));
    this.#migrating = claim;
    void this.#migrate(claim);
    return mark;
  }

  async #claim(claim: Guard): Promise<MaterializedMark> {
    this.#engine.unclaimed?.();
    await this.#engine.renewWriter?.();
    const { db } = this.#engine;
    const mayTake = async () => {
      if (this.#tablesEnsured) checkClaimable(await readMark(db), claim);
    };
    const mark = await this.#overLocks(mayTake, async () => {
      await this.#ensureTables();
      await claimMark(db, claim);
      return readMark(db);
    });
    checkOwned(mark, claim);
    await this.#engine.claimed?.(claim);
    this.#owner = claim.owner;
    this.#expiredRows = mark.expiredBefore === 0 ? null : mark.expiredBefore;
    // The mark is read again, because the sessions ended just now may have committed after the first look.
    const settled = await readMark(db);
    checkOwned(settled, claim);
    this.#needsParts = await isPartlyWritten(db);
    this.#expiredRowsMax = expiredRows.max;
    const { cluster, epoch, index, term, owner } = settled;
    await this.#overLocks(
      async () => checkOwned(await readMark(db), claim),
      async () => {
        await widenNames(db, this.#engine.flavour);
        await this.#migrations.prepare(index);
      },
    );
    return { cluster, epoch, index, term, owner };
  }

  /** Halves a transaction that is too large, down to one entry, and then writes that in parts. */
  async materialize(write: Materialization): Promise<void> {
    let entriesMax = write.entries.length;
    for (let done = 0; done < write.entries.length;) {
      // Together with later entries, a partly written one would have other rows, and leave some of its own behind.
      const entries = write.entries.slice(done, done + (this.#needsParts ? 1 : entriesMax));
      const after = (write.after + done) as LogIndex;
      try {
        await this.#enqueue(() => this.#withRoom('entries', () => this.#materialize({ ...write, after, entries })));
        this.#needsParts = false;
        done += entries.length;
      } catch (error) {
        if (!(error instanceof TooLarge)) throw error;
        const expired = this.#expiredRowsMax;
        if (entries.length > 1) entriesMax = Math.ceil(entries.length / 2);
        else if (!this.#needsParts) this.#needsParts = true;
        else if (expired > expiredRows.min) this.#expiredRowsMax = Math.ceil(expired / 4);
        else throw error;
      }
    }
  }

  /** Runs the migrations of a claim. A failed step is repeated: without writes, nobody else notices that the database was away. */
  async #migrate(claim: Guard): Promise<void> {
    const step = async (): Promise<boolean> => {
      // A new index would take the space that is left for the log's entries.
      if (this.#disk?.isFull() === true) throw new DatabaseFull('the disk is full');
      return this.#migrating === claim && (await this.#migrations.step(claim));
    };
    const steps = async (): Promise<void> => {
      while (await this.#enqueue(step));
    };
    // The next transaction of the log meets the same problem and reports it.
    await retry(steps, {
      ...stepPauses,
      until: () => this.#migrating !== claim,
      pause: (pauseMs) => pause(pauseMs, undefined, { ref: false }),
    }).catch(() => undefined);
  }

  async #withRoom<Result>(
    purpose: Parameters<StoreDisk['makeRoom']>[0],
    write: () => Promise<Result>,
  ): Promise<Result> {
    for (;;) {
      try {
        return await write();
      } catch (error) {
        if (!(error instanceof DatabaseFull) || this.#disk?.makeRoom(purpose) !== true) throw error;
      }
    }
  }

  async #enqueue<Result>(act: () => Promise<Result>): Promise<Result> {
    const write = this.#lastWrite.then(act);
    this.#lastWrite = write.catch(() => undefined);
    return write;
  }

  async #materialize(write: Materialization): Promise<void> {
    const owner = this.#owner;
    assert(owner !== null, 'the database is claimed before anything is written to it');
    const guard = { cluster: write.cluster, epoch: write.epoch, owner };
    let rest = write;
    for (let attempts = 1; rest.entries.length > 0; attempts++) {
      if (await this.#write(rest, guard)) return;
      if (attempts === attemptsMax) throw new StoreError('unavailable', `no commit was answered, ${attempts} times`);
      rest = await this.#unwritten(rest, guard);
    }
  }

  read(request: StoreRead): Promise<StoreAnswer> {
    return this.#readSplit(request).catch((error: unknown) => {
      // The queue puts the read between the end of this entry and the next one.
      if (error instanceof PartlyWritten) return this.#enqueue(() => this.#readSplit(request));
      throw error;
    });
  }

  async #readSplit(request: StoreRead): Promise<StoreAnswer> {
    const { queries } = request;
    for (let attempt = 0; attempt < splitsMax; attempt++) {
      const split = await this.#splitPages(queries, (page) => this.#lastValue(page));
      const answer = await this.#read(request, split);
      if (!queries.some((query, position) => isOutdated(query, split.get(query), answer.results[position])))
        return answer;
    }
    // Without a last value no page is cut, so the split cannot be outdated.
    return this.#read(request, await this.#splitPages(queries, () => Promise.resolve(null)));
  }

  async #read(request: StoreRead, split: ReadonlyMap<StoreQuery, SplitPage>): Promise<StoreAnswer> {
    const guessedLists = this.#lengths.guess(request.keys);
    try {
      return await this.#readAs(request, { split, guessedLists });
    } catch (error) {
      if (error instanceof ListsTooLong) return this.#readAs(request, { split, guessedLists: new Set() });
      throw error;
    }
  }

  async #readAs(
    request: StoreRead,
    { split, guessedLists }: Pick<ReadParts, 'split' | 'guessedLists'>,
  ): Promise<StoreAnswer> {
    const { queries, isShort = false } = request;
    const pages = [...split.values()].flatMap((each) => each.pages);
    const counts = await this.#countRows([...queries.filter((query) => !split.has(query)), ...pages]);
    const shortLists = await this.#lengths.count(request.keys, guessedLists, (keys) =>
      this.#read({ keys, queries: [], mutations: [] }, new Map()),
    );
    const plan = new ReadPlan({ ...this.#parts(), counts, split, shortLists, guessedLists, isShort }, request);
    const reads = plan.reads();
    this.statements += reads.length;
    const isLong = !isShort && queries.some((query) => usesIndex(query) || query.kind === 'rank');
    return plan.answer(await this.#engine.read(reads, { isLong }));
  }

  close(): Promise<void> {
    this.#migrating = null;
    return this.#engine.close();
  }

  #parts(): Omit<ReadParts, 'counts' | 'split' | 'shortLists' | 'guessedLists'> {
    const { db, flavour, kind } = this.#engine;
    return {
      db,
      flavour,
      kind,
      templates: this.#branches,
      indexes: this.#indexes,
      search: this.#search,
      lengths: this.#lengths,
    };
  }

  /**
   * Counts the rows for the words of searches and the conditions of other queries. The counts only decide with which word or condition the
   * database begins, and whether the answer of a search is marked as partial. So they need not come from the snapshot that the query reads.
   */
  async #countRows(queries: readonly StoreQuery[]): Promise<ReadonlyMap<StoreQuery, RowCounts>> {
    const counts = await this.#countsOfLists(queries);
    const wanted = queries.flatMap((query) => {
      const statement = counts.has(query) ? null : this.#countStatement(query);
      return statement === null ? [] : [{ query, statement }];
    });
    this.statements += wanted.length;
    const counted = wanted.length === 0 ? [] : await this.#engine.read(wanted.map(({ statement }) => [statement]));
    for (const [position, { query }] of wanted.entries()) counts.set(query, (counted[position]?.[0] ?? []).map(Number));
    return counts;
  }

  /** For the queries within lists whose stored lengths show that nothing else is worth counting. */
  async #countsOfLists(queries: readonly StoreQuery[]): Promise<Map<StoreQuery, RowCounts>> {
    const listed = queries.filter(usesIndex).flatMap((query) => (query.within ? { query, ...query.within } : []));
    const keys = listed.map(({ from, association: type }) => ({ kind: 'count', from, type }) as const);
    const values = keys.length === 0 ? [] : (await this.#read({ keys, queries: [], mutations: [] }, new Map())).values;
    const counts = new Map<StoreQuery, RowCounts>();
    for (const [nth, { query }] of listed.entries()) {
      const own = values[nth]?.kind === 'count' ? countsWithin(query, values[nth].count) : null;
      if (own !== null) counts.set(query, own);
    }
    return counts;
  }

  async #splitPages(queries: readonly StoreQuery[], lastValue: LastValue): Promise<ReadonlyMap<StoreQuery, SplitPage>> {
    const split = new Map<StoreQuery, SplitPage>();
    for (const query of queries)
      if (query.kind === 'indexed' && needsSplit(query) && this.#missing(query) === null)
        split.set(query, await splitPage(query, lastValue));
    return split;
  }

  async #lastValue(page: IndexedQuery): Promise<string | null> {
    const counts = (await this.#countRows([page])).get(page) ?? [];
    const branches = pageBranches(this.#parts(), page, counts).map(({ branch }) => branch);
    this.statements += branches.length;
    const rows = await this.#engine.read([
      branches.map(({ sql, parameters }) => ({ sql, parameters: [0, ...parameters] })),
    ]);
    const last = rows.flat()[page.length - 1];
    return last === undefined ? null : textAt(last, at.t1);
  }

  #countStatement(query: StoreQuery): Statement | null {
    const { db } = this.#engine;
    if ('text' in query) {
      const search = searchOf(query, this.#search);
      // Its table may be missing.
      if (search.isRanked && !this.#search.isComplete(search.type)) return null;
      if (search.among !== null && this.#indexes.missing(search.among) !== null) return null;
      return query.kind === 'rank' ? rankCounts(db, search) : wordCounts(db, search);
    }
    return usesIndex(query) && this.#missing(query) === null ? conditionCounts(db, query) : null;
  }

  #missing(query: AnyIndexedQuery): string | null {
    return missingIndex({ indexes: this.#indexes, search: this.#search }, query);
  }

  /** Creates the tables at the first call, and again if an empty database has replaced the old one. */
  async #ensureTables(): Promise<void> {
    const { db, flavour } = this.#engine;
    if (this.#tablesEnsured && (await hasTables(db, flavour))) return;
    this.#tablesEnsured = false;
    await ensureTables(db, flavour);
    this.#tablesEnsured = true;
  }

  /** Returns whether the entries were written. False if that is not known, or if the compare-and-set did not match the row. */
  async #write(write: Materialization, guard: Guard): Promise<boolean> {
    const { db, flavour } = this.#engine;
    const changes = rowChangesOf(write.entries);
    assert(
      changes.index === write.after + write.entries.length,
      `entries from ${write.after} on end at ${changes.index}`,
    );
    // Of a partly written entry, rows may be deleted and not yet inserted again.
    const rows = await this.#writes.of(changes, (id) =>
      this.#needsParts ? undefined : write.entityAt?.(id, write.after),
    );
    const before = changes.expiredBefore ?? this.#expiredRows;
    const transaction = {
      first: this.#compareAndSet(write, changes),
      rows,
      last: [
        ...(before === null ? [] : [deleteExpired(db, flavour, before, this.#expiredRowsMax)]),
        ...this.#migrations.follow(write.after, changes.index),
        ...(this.#needsParts ? [endOfParts] : []),
      ],
      ...(this.#needsParts ? { parts: partsOfEntry(guard, write.after) } : {}),
    };
    const mayEnd = async () => checkOwned(await readMark(db), guard);
    try {
      const changed = await this.#overLocks(mayEnd, () => this.#engine.write(transaction));
      if (changed === null) return false;
      this.#expiredRows = before !== null && changed[0] === this.#expiredRowsMax ? before : null;
      return true;
    } catch (error) {
      if (!(error instanceof CommitUnanswered)) throw error;
      // The new session ends the old one before it reads, so the old COMMIT cannot take effect afterwards.
      await this.#engine.renewWriter?.();
      return false;
    }
  }

  /**
   * The entries that still have to be written, after the compare-and-set failed or a COMMIT was not answered. While the epoch in the
   * database is ours, only this node has written, so entries that are already there need not be written again.
   */
  async #unwritten(write: Materialization, guard: Guard): Promise<Materialization> {
    const mark = await readMark(this.#engine.db);
    checkOwned(mark, guard);
    const last = write.after + write.entries.length;
    if (mark.index < write.after || mark.index > last) {
      throw new StoreError(
        'fenced',
        `the database is at ${mark.index}, not between ${write.after} and ${last}: it was restored or changed; claim it again`,
      );
    }
    return { ...write, after: mark.index, entries: write.entries.slice(mark.index - write.after) };
  }

  /** Repeats an action that the lock of another session stopped. Before that it ends the holder of the lock, unless `mayEnd` rejects. */
  async #overLocks<Result>(mayEnd: () => Promise<void>, act: () => Promise<Result>): Promise<Result> {
    for (let waits = 1; ; waits++) {
      try {
        return await act();
      } catch (error) {
        if (!(error instanceof LockWait)) throw error;
        if (waits === lockWaitsMax) throw new StoreError('unavailable', error.message, { cause: error });
        await mayEnd();
        await this.#engine.endRivals?.();
      }
    }
  }
}

interface StoredMark extends MaterializedMark {
  readonly expiredBefore: TimeMs;
}

/** Reads the row without a lock, so it returns the last commit even while another session holds the row locked. */
export async function readMark(db: Kysely<Tables>): Promise<StoredMark> {
  const row = await db.selectFrom('materialized').selectAll().where('id', '=', 1).executeTakeFirst();
  if (row === undefined)
    throw new StoreError('corrupt', 'the table "materialized" has lost its row: restore the database');
  return {
    cluster: row.cluster,
    epoch: row.epoch as Term,
    index: row.log_index as LogIndex,
    term: row.log_term as Term,
    owner: row.owner === '' ? null : (row.owner as NodeId),
    expiredBefore: row.expired_before,
  };
}

/** Throws unless the guard may claim the database, or owns it already. */
function checkClaimable(mark: StoredMark, guard: Guard): void {
  if (mark.cluster !== '' && mark.cluster !== guard.cluster) {
    throw new StoreError(
      'foreign-cluster',
      `the database belongs to cluster ${mark.cluster}, not to ${guard.cluster}. If it was restored from a backup: ${recoverSteps}. If another ` +
        'cluster uses it: give each cluster a database of its own (DATABASE_URL)',
    );
  }
  if (mark.epoch > guard.epoch || (mark.epoch === guard.epoch && mark.owner !== guard.owner)) {
    throw new StoreError(
      'fenced',
      `the database is owned by ${mark.owner} since term ${mark.epoch}; ${guard.owner} claims it for term ${guard.epoch}`,
    );
  }
}

/** Throws unless the database is the guard's. */
export function checkOwned(mark: StoredMark, guard: Guard): void {
  checkClaimable(mark, guard);
  if (mark.cluster === guard.cluster && mark.epoch === guard.epoch) return;
  throw new StoreError(
    'fenced',
    `the database is at term ${mark.epoch}, before the claim of ${guard.owner} for term ${guard.epoch}: it was restored; claim it again`,
  );
}

/** Raises the epoch. The first claim also writes the cluster's identity. If the claim is not allowed, no row changes. */
async function claimMark(db: Kysely<Tables>, guard: Guard): Promise<void> {
  await db
    .updateTable('materialized')
    .set({ cluster: guard.cluster, epoch: guard.epoch, owner: guard.owner })
    .where('id', '=', 1)
    .where('cluster', 'in', ['', guard.cluster])
    .where((where) =>
      where.or([
        where('epoch', '<', guard.epoch),
        where.and([where('epoch', '=', guard.epoch), where('owner', '=', guard.owner)]),
      ]),
    )
    .execute();
}

/** Gives the database to another cluster, at another index. False: the row differs from `old`, and nothing was changed. */
export async function replaceMark(
  db: Kysely<Tables>,
  old: MaterializedMark,
  mark: Omit<MaterializedMark, 'owner'>,
): Promise<boolean> {
  const { numUpdatedRows } = await db
    .updateTable('materialized')
    .set({ cluster: mark.cluster, epoch: mark.epoch, log_index: mark.index, log_term: mark.term, owner: '' })
    .where('id', '=', 1)
    .where('cluster', '=', old.cluster)
    .where('epoch', '=', old.epoch)
    .where('log_index', '=', old.index)
    .executeTakeFirstOrThrow();
  return numUpdatedRows === 1n;
}
