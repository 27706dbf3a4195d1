// Goal: every marked entity is deleted in the end, whichever node leads and however many there are. Method: a database that knows marks
// which this node has never seen, and that gets commits late.
import { describe, expect, test } from 'vitest';
import { isClient } from '#server/graph/rules/client-conditions.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { emptyStoredSchema } from '#server/graph/stored-schema.ts';
import type { Entity } from '#server/graph/entity.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { EntityId, LogIndex, Term } from '#server/graph/identifiers.ts';
import type { LogPayload, RecordedMutation } from '#server/graph/payload/log-payload.ts';
import { deletionUnderWay } from '#server/graph/deletion/under-way.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { createLogger } from '#server/observability/logger.ts';
import { AppliedProgress } from '../read-view/applied-progress.ts';
import type { Fills } from '../read-view/fills.ts';
import type { PinnedValues } from '../read-view/pinned-values.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { BackgroundWork } from './background-work.ts';
import { KeyMemory } from './key-memory.ts';
import type { Lookups, StoreReads } from './store-reads.ts';
import { LargeDeletions } from './large-deletions.ts';

const horizon = 7 as LogIndex;

class Bench {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly raftStatus = new RaftStatusWatch(this.clock, { ...this.raft.status(), role: 'follower', leader: null });
  readonly cache = new GraphCache({ bytesMax: 1_000_000, horizon });
  readonly keys = new KeyMemory({
    self,
    cache: this.cache,
    clock: this.clock,
    idempotencyKeyMs: 9_999,
    recentKeysMax: 9,
  });
  readonly progress = new AppliedProgress(this.clock, horizon);
  /** Marked entities, as the database has them. */
  readonly marked = new Set<EntityId>();
  isUnavailable = false;
  /** Marked entities whose values contradict each other, so that their step fails. */
  readonly broken = new Set<EntityId>();
  /** How many entries the database is ahead of this node. */
  aheadBy = 0;
  fetching = 0;
  mostFetching = 0;
  readonly log = createLogger({ level: 'silent', node: self, cluster: 'test' });
  readonly background: BackgroundWork = new BackgroundWork(this);
  readonly schema = { stored: emptyStoredSchema, declarations: socialDeclarations, isReadyFor: () => true };
  readonly deletions = new LargeDeletions({
    self,
    cache: this.cache,
    schema: this.schema,
    fills: { load: (...of: Parameters<Fills['load']>) => this.#load(of[0], of[1]), query: () => expect.unreachable() },
    storeReads: { read: (lookups: Lookups) => this.#read(lookups) },
    keys: this.keys,
    clock: this.clock,
    progress: this.progress,
    log: this.log,
    background: this.background,
  });
  #deleted = 0;
  /** Committed, and not yet in the database. */
  #unwritten: EntityId[] = [];

  constructor(count: number) {
    this.background.add(this.deletions);
    for (let nth = 1; nth <= count; nth++) this.marked.add((nth * 4_096) as EntityId);
  }

  lead(): void {
    this.raftStatus.update(this.raft.status());
  }

  follow(): void {
    this.raftStatus.update({ ...this.raft.status(), role: 'follower', leader: null });
  }

  get deleted(): number {
    return this.#deleted;
  }

  /** Applies an entry that changes nothing. */
  passEntry(): void {
    const index = (this.cache.appliedIndex + 1) as LogIndex;
    this.cache.apply(new LoggedEntry({ index, term: 3 as Term, data: null }));
    this.progress.advance(index);
  }

  /** Applies the next entry that the deletions make; if there is none yet, time passes. */
  async step(): Promise<void> {
    await this.clock.settle();
    const index = (this.cache.appliedIndex + 1) as LogIndex;
    const data = this.deletions.next({ ...this.keys.now, index, leader: self });
    if (data === null) return this.clock.advance(100);
    const entry = new LoggedEntry({ index, term: 3 as Term, data });
    this.cache.apply(entry);
    this.keys.onApplied(entry);
    this.deletions.onApplied(entry);
    this.progress.advance(index);
    this.#finish(entry.payload);
  }

  /** The database gets deletions only when fifty are waiting for it, or when they are the last ones. */
  #finish(payload: LogPayload | null): void {
    const effects = payload?.kind === 'mutations' ? payload.records.flatMap((record) => record.effects) : [];
    const removed = effects.flatMap((effect) => (effect.kind === 'entity-removed' ? effect.id : []));
    this.#deleted += removed.length;
    this.#unwritten.push(...removed);
    if (this.#unwritten.length < 50 && this.#unwritten.length < this.marked.size) return;
    for (const id of this.#unwritten) this.marked.delete(id);
    this.#unwritten = [];
  }

  async #load(pinned: PinnedValues, keys: Parameters<Fills['load']>[1]): Promise<LogIndex> {
    this.fetching += 1;
    this.mostFetching = Math.max(this.mostFetching, this.fetching);
    await Promise.resolve();
    this.fetching -= 1;
    if (this.isUnavailable) throw new GraphError('DATABASE_UNAVAILABLE', 'away');
    const asOfIndex = (this.cache.appliedIndex + this.aheadBy) as LogIndex;
    for (const key of keys) {
      if (key.kind === 'entity') pinned.pin(key, { kind: 'entity', entity: this.#entity(key.id) }, asOfIndex);
      if (key.kind === 'count') pinned.pin(key, { kind: 'count', count: this.broken.has(key.from) ? 1 : 0 }, asOfIndex);
      if (key.kind === 'list') pinned.pin(key, { kind: 'list', prefix: { edges: [], complete: true } }, asOfIndex);
      if (key.kind === 'unique')
        pinned.pin(
          key,
          {
            kind: 'unique',
            id: /^__Deletion(Jobs|Triggers)/.test(key.type) ? null : (Number(key.key.slice(1)) as EntityId),
          },
          asOfIndex,
        );
    }
    return asOfIndex;
  }

  #entity(id: EntityId): Entity | null {
    if (!this.marked.has(id)) return null;
    const properties = { handle: `u${id}`, name: 'x' };
    return { id, type: 'User', properties, createdAt: 1, updatedAt: 1, version: horizon, deletingKey: `delete ${id}` };
  }

  async #read({ queries, mutations }: Lookups): ReturnType<StoreReads['read']> {
    await Promise.resolve();
    if (this.isUnavailable) throw new GraphError('DATABASE_UNAVAILABLE', 'away');
    const results = queries.map((query) => {
      if (query.kind !== 'deleting') throw new Error(`only marks are asked for, not ${query.kind}`);
      return { kind: 'ids', ids: [...this.marked].slice(0, query.length) } as const;
    });
    const found = mutations.map((key) => ({ key, hash: 'h', outcome: { kind: 'pending' } }) as RecordedMutation);
    return { asOfIndex: this.cache.appliedIndex, values: [], results, mutations: found, statements: 1 };
  }
}

describe('a new leader', () => {
  test('goes on with every deletion, of more than it remembers at once', async () => {
    const bench = new Bench(2_500);
    bench.lead();
    for (let tick = 0; tick < 4_000 && bench.marked.size > 0; tick++) await bench.step();
    expect(bench.marked.size).toBe(0);
    expect(bench.mostFetching).toBeLessThanOrEqual(16);
  });

  test('does so in each of its terms, also when the database answers late', async () => {
    const bench = new Bench(30);
    for (const left of [20, 10, 0]) {
      bench.isUnavailable = true;
      bench.lead();
      for (let tick = 0; tick < 10; tick++) await bench.step();
      bench.isUnavailable = false;
      for (let tick = 0; tick < 100 && bench.deleted < 30 - left; tick++) await bench.step();
      expect(bench.deleted).toBe(30 - left);
      bench.follow();
      // Like a snapshot: the node forgets every mark.
      bench.deletions.onRestart();
    }
  });

  test('goes on with the other deletions if the step of one fails', async () => {
    const bench = new Bench(40);
    bench.broken.add(4_096 as EntityId);
    bench.lead();
    const errors: unknown[] = [];
    for (let tick = 0; tick < 300 && (bench.deleted < 39 || errors.length === 0); tick++)
      await bench.step().catch((error: unknown) => errors.push(error));
    expect([bench.deleted, String(errors[0])]).toEqual([39, expect.stringContaining('are counted and 0 found')]);
  });

  test.each([
    ['that no key announces yet', 3, null],
    ['whose key was left behind', 0, 4_096 as EntityId],
  ])('tells the rules about deletions %s, until the last one has ended', async (_, count, id) => {
    const bench = new Bench(count);
    const denials = [
      {
        text: 'friends',
        where: [
          { kind: 'associated', association: 'friend', inverse: 'friend', type: 'User', where: [isClient] } as const,
        ],
      },
    ];
    const lists = new Map([['User', new Map([['home', { grants: null, denials }]])]]);
    const rules = { subject: null, types: new Map(), properties: new Map(), associations: new Map(), lists };
    bench.schema.declarations = { ...socialDeclarations, rules };
    bench.cache.fill(deletionUnderWay, { kind: 'unique', id }, horizon);
    const isAnnounced = () => bench.cache.unique(deletionUnderWay.type, deletionUnderWay.key) !== null;
    bench.lead();
    for (let tick = 0; tick < 50 && bench.deleted < count; tick++) {
      await bench.step();
      expect(isAnnounced()).toBe(bench.deleted > 0);
    }
    for (let tick = 0; tick < 50 && isAnnounced(); tick++) await bench.step();
    expect([bench.deleted, isAnnounced()]).toEqual([count, false]);
  });

  test('waits for its own log where the database is ahead of it', async () => {
    const bench = new Bench(1);
    bench.aheadBy = 1;
    bench.lead();
    for (let tick = 0; tick < 5; tick++) await bench.step();
    expect(bench.marked.size).toBe(1);
    bench.passEntry();
    bench.aheadBy = 0;
    for (let tick = 0; tick < 20 && bench.marked.size > 0; tick++) await bench.step();
    expect(bench.marked.size).toBe(0);
  });
});
