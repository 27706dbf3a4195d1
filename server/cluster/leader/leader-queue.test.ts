// Goal: what the leader appends, when, and how it answers commands. Method: a log whose commits the test controls, a real cache, and no
// database.
import { v7 } from 'uuid';
import { describe, expect, test, vi } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { absentValue } from '#server/graph/cache-key.ts';
import { FunctionFailed, type AppFunctions } from '#server/graph/evaluation/app-functions.ts';
import { KeysMissing } from '#server/graph/evaluation/graph-view.ts';
import type { CommandRequest } from '#server/graph/evaluation/command.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type Term } from '#server/graph/identifiers.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { AssertionFailed, GraphError } from '#server/graph/errors.ts';
import type { AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { CommandAnswer } from '../protocol/forward-protocol.ts';
import { AppliedProgress } from '../read-view/applied-progress.ts';
import type { Fills } from '../read-view/fills.ts';
import type { PinnedValues } from '../read-view/pinned-values.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { type OwnEntries, BackgroundWork } from './background-work.ts';
import { LogRetention } from './log-retention.ts';
import { Deduplicator } from './deduplicator.ts';
import { KeyMemory } from './key-memory.ts';
import { LeaderQueue } from './leader-queue.ts';
import { allChanges } from '#server/graph/evaluation/wanted-changes.ts';

class Bench {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly cache = new GraphCache({ bytesMax: 1_000_000, horizon: 0 as LogIndex });
  readonly raftStatus = new RaftStatusWatch(this.clock, { ...this.raft.status(), role: 'follower', leader: null });
  readonly keys = new KeyMemory({
    self,
    cache: this.cache,
    clock: this.clock,
    idempotencyKeyMs: 86_400_000,
    recentKeysMax: 100,
  });
  readonly retention = new LogRetention(
    { behindEntriesMax: 5, behindBytesMax: 1_000_000, retainedEntries: 10, retainedBytes: 1_000_000 },
    0 as LogIndex,
  );
  readonly fullDisks = { refusesWrites: false };
  readonly ends: Error[] = [];
  readonly errors: object[] = [];
  /** Whether the database answers, with nothing in it, or is away. */
  database: 'empty' | 'away' = 'empty';
  databaseIndex = 0 as LogIndex;
  readonly progress = new AppliedProgress(this.clock, 0 as LogIndex);
  readonly background: BackgroundWork;
  readonly queue: LeaderQueue;

  constructor(ownEntries: readonly OwnEntries[] = [], functions: AppFunctions | null = null) {
    const ignore = (): void => undefined;
    const log = { debug: ignore, info: ignore, warn: ignore, error: (fields: object) => this.errors.push(fields) };
    const { clock, raftStatus } = this;
    this.background = new BackgroundWork({ clock, log, raftStatus, onDue: () => this.queue.schedule() });
    this.background.add(...ownEntries);
    this.queue = new LeaderQueue({
      deletions: { isUnderWay: false, mayHave: () => false, noteSender: ignore },
      self,
      raft: this.raft,
      cache: this.cache,
      schema: {
        own: socialDeclarations,
        declarations: socialDeclarations,
        isReadyFor: () => true,
        changed: () => Promise.resolve(),
      },
      raftStatus: this.raftStatus,
      keys: this.keys,
      deduplicator: new Deduplicator({
        cache: this.cache,
        keys: this.keys,
        storeReads: { read: () => expect.unreachable() },
      }),
      retention: this.retention,
      fullDisks: this.fullDisks,
      // Every key is absent in an empty database.
      fills: { load: this.#load, query: () => Promise.reject(new Error('no command here needs a query')) },
      storeReads: { isUnavailable: false },
      clock: this.clock,
      progress: this.progress,
      limits: { batchCommandsMax: 100, batchBytesMax: 1_000_000, queueCommandsMax: 4 },
      background: this.background,
      functions,
      log,
      onCommitted: () => undefined,
      ended: (reason) => this.ends.push(reason),
    });
    this.raftStatus.update(this.raft.status());
  }

  readonly #load = async (pinned: PinnedValues, keys: Parameters<Fills['load']>[1]): Promise<LogIndex> => {
    await Promise.resolve();
    if (this.database === 'away' && keys.length > 0) throw new GraphError('DATABASE_UNAVAILABLE', 'away');
    for (const key of keys) pinned.pin(key, absentValue(key), this.databaseIndex);
    return this.databaseIndex;
  };

  /** Commits and applies everything that is appended. */
  async commit(): Promise<void> {
    for (const entry of this.raft.log.slice(this.cache.appliedIndex)) {
      const applied = new LoggedEntry(entry);
      this.cache.apply(applied);
      this.retention.onApplied(entry.index, { logged: entry.data.length, held: entry.data.length });
      this.keys.onApplied(applied);
      this.queue.onApplied(applied);
      this.progress.advance(entry.index);
    }
    await this.clock.settle();
  }

  /** Forgets keys, as an applied expiry entry does. */
  forgetBefore(before: number): void {
    const payload = { kind: 'expiry', time: this.clock.nowMs(), leader: self, before } as const;
    this.keys.onApplied({ payload });
  }

  handOver(to: string | null): void {
    this.raft.status_ = { ...this.raft.status_, transferringTo: to as NodeId | null };
    this.raftStatus.update(this.raft.status_);
  }

  depose(): void {
    this.raft.status_ = { ...this.raft.status_, role: 'follower', term: 4 as Term, leader: null };
    this.raftStatus.update(this.raft.status_);
  }
}

const create = (handle: string, key: string): CommandRequest => ({
  idempotencyKey: key,
  hash: `hash of ${handle}`,
  command: { operations: [{ kind: 'create-entity', type: 'User', properties: { handle, name: handle } }] },
});

function keysOf({ payload }: AppliedEntry): readonly string[] {
  return payload?.kind === 'mutations' ? payload.records.map(({ key }) => key) : [];
}

function kindsOf(answers: readonly CommandAnswer[]): readonly string[] {
  return answers.map(({ kind }) => kind);
}

describe('the leader queue', () => {
  test('appends what came together in one entry, and answers once it is applied', async () => {
    const bench = new Bench();
    const answers = Promise.all([
      bench.queue.submit(create('a', 'k1'), 1_000),
      bench.queue.submit(create('b', 'k2'), 1_000),
    ]);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(1);
    await bench.commit();
    expect(await answers).toMatchObject([
      { kind: 'done', commit: { index: 1, term: 3, replayed: false } },
      { kind: 'done', commit: { index: 1 } },
    ]);
  });

  test('asks again for entries of the leader that want another tick while they are asked', async () => {
    let ticks = 0;
    const next = (): null => {
      ticks += 1;
      if (ticks < 3) bench.background.schedule();
      return null;
    };
    const bench = new Bench([{ next }]);
    await bench.clock.settle();
    expect(ticks).toBe(3);
  });

  test('waits for what the database knows already, as after a restart, and does not call that busy', async () => {
    const bench = new Bench();
    const first = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    bench.databaseIndex = 1 as LogIndex;
    const second = bench.queue.submit(create('b', 'k2'), 1_000);
    await bench.clock.advance(500);
    await bench.commit();
    await bench.commit();
    expect(kindsOf([await first, await second])).toEqual(['done', 'done']);
  });

  test('does not wait for the commit: the next entry is evaluated on top of those in flight', async () => {
    const bench = new Bench();
    const first = bench.queue.submit(create('same', 'k1'), 1_000);
    await bench.clock.settle();
    const second = bench.queue.submit(create('same', 'k2'), 1_000);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(1);
    await bench.clock.advance(10);
    expect(bench.raft.log).toHaveLength(2);
    const again = bench.queue.submit(create('same', 'k1'), 1_000);
    await bench.commit();
    expect(kindsOf([await first, await second, await again])).toEqual(['done', 'refused', 'done']);
    expect(bench.raft.log).toHaveLength(2);
  });

  test('waits once an entry has been in flight for long, since there may be no majority', async () => {
    const bench = new Bench();
    const first = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.advance(300);
    const second = bench.queue.submit(create('b', 'k2'), 1_000);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(1);
    await bench.commit();
    await bench.commit();
    expect(kindsOf([await first, await second])).toEqual(['done', 'done']);
  });

  test('appends nothing while it hands over, and then tells whoever waits to ask the next leader', async () => {
    const bench = new Bench();
    bench.handOver('n2');
    const answer = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(0);
    bench.depose();
    expect(await answer).toEqual({ kind: 'moved', appended: false });
  });

  test('appends what has waited when nobody took over', async () => {
    const bench = new Bench();
    bench.handOver('n2');
    const answer = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    bench.handOver(null);
    await bench.clock.settle();
    await bench.commit();
    expect(await answer).toMatchObject({ kind: 'done', commit: { index: 1 } });
  });

  test('appends nothing before an entry of its own term is committed and applied', async () => {
    const bench = new Bench();
    bench.raft.status_ = { ...bench.raft.status_, ownTermCommitted: false };
    bench.raftStatus.update(bench.raft.status_);
    const answer = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(0);
    bench.raft.status_ = { ...bench.raft.status_, ownTermCommitted: true };
    bench.raftStatus.update(bench.raft.status_);
    await bench.clock.settle();
    await bench.commit();
    expect((await answer).kind).toBe('done');
  });

  test('answers copies with the first result, whether it is in flight or in memory, and other commands with a mismatch', async () => {
    const bench = new Bench();
    const first = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    const joined = bench.queue.submit(create('a', 'k1'), 1_000);
    expect(await bench.queue.submit(create('b', 'k1'), 1_000)).toMatchObject({ code: 'IDEMPOTENCY_MISMATCH' });
    await bench.commit();
    const later = bench.queue.submit(create('a', 'k1'), 1_000);
    const answers = await Promise.all([first, joined, later]);
    expect(answers.map((answer) => answer.kind === 'done' && answer.commit.replayed)).toEqual([false, true, true]);
    expect(await bench.queue.submit(create('c', 'k1'), 1_000)).toMatchObject({ code: 'IDEMPOTENCY_MISMATCH' });
    expect(bench.raft.log).toHaveLength(1);
  });

  test('gives the key to the client whose mutation is logged first, and every other client one of its own', async () => {
    const bench = new Bench();
    const send = (client: string, handle: string): Promise<CommandAnswer> =>
      bench.queue.submit({ ...create(handle, 'order'), client }, 1_000);
    const answers = Promise.all([send('ada', 'a'), send('bob', 'b'), send('ada', 'a')]);
    await bench.clock.settle();
    expect(bench.raft.log).toHaveLength(1);
    // Bob's waits until it is known who has the key.
    await bench.commit();
    await bench.commit();
    expect((await answers).map((answer) => 'commit' in answer && answer.commit)).toMatchObject([
      { index: 1, replayed: false },
      { index: 2, replayed: false },
      { index: 1, replayed: true },
    ]);
    expect(bench.cache.tail.since(0 as LogIndex)?.flatMap(keysOf)).toEqual(['order', 'order (bob)']);
    expect(await send('bob', 'b')).toMatchObject({ kind: 'done', commit: { index: 2, replayed: true } });
    expect(await send('ada', 'b')).toMatchObject({ code: 'IDEMPOTENCY_MISMATCH' });
  });

  test('says at the end of its term what is in a log and what is not', async () => {
    const bench = new Bench();
    const appended = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    bench.handOver('n2');
    const waiting = bench.queue.submit(create('b', 'k2'), 1_000);
    await bench.clock.settle();
    bench.depose();
    expect(await Promise.all([appended, waiting])).toEqual([
      { kind: 'moved', appended: true },
      { kind: 'moved', appended: false },
    ]);
    expect(await bench.queue.submit(create('c', 'k3'), 1_000)).toEqual({ kind: 'moved', appended: false });
  });

  test('knows that a command is lost when another entry stands where its own was', async () => {
    const bench = new Bench();
    const answer = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    const payload = { kind: 'mutations', time: 1, leader: self, records: [] } as const;
    const data = encodePayload(payload, 1 as LogIndex);
    bench.raft.log[0] = { index: 1 as LogIndex, term: 4 as Term, kind: 'command', data };
    await bench.commit();
    expect(await answer).toEqual({ kind: 'moved', appended: false });
  });

  test('tells at the deadline whether a command may still take effect', async () => {
    const bench = new Bench();
    const appended = bench.queue.submit(create('a', 'k1'), 100);
    await bench.clock.settle();
    bench.handOver('n2');
    const waiting = bench.queue.submit(create('b', 'k2'), 100);
    await bench.clock.advance(200);
    expect(await appended).toEqual({ kind: 'unknown' });
    expect(await waiting).toMatchObject({ kind: 'rejected', code: 'DEADLINE_EXCEEDED' });
    bench.handOver(null);
    await bench.commit();
    await bench.commit();
    // The command without a waiting request was not appended.
    expect(bench.raft.log).toHaveLength(1);
  });

  test('says what time a key should have, where it refuses one for its own', async () => {
    const bench = new Bench();
    const logTimeMs = bench.clock.nowMs();
    const day = 86_400_000;
    bench.forgetBefore(logTimeMs - day);
    const answers = [logTimeMs - 2 * day, logTimeMs + 31 * day].map((msecs) =>
      bench.queue.submit(create('a', v7({ msecs })), 1_000),
    );
    expect(await Promise.all(answers)).toMatchObject([
      { kind: 'rejected', code: 'KEY_EXPIRED', details: { logTimeMs } },
      { kind: 'rejected', code: 'BAD_INPUT', details: { logTimeMs } },
    ]);
  });

  test('takes keys of clients whose clocks are hours off, and dates what they create by its own', async () => {
    const bench = new Bench();
    const hour = 3_600_000;
    const keys = [-25, -5, 5, 25].map((hours) => v7({ msecs: bench.clock.nowMs() + hours * hour }));
    const answers = keys.map((key, nth) => bench.queue.submit(create(`u${nth}`, key), 1_000));
    await bench.clock.settle();
    await bench.commit();
    expect(kindsOf(await Promise.all(answers))).toEqual(['done', 'done', 'done', 'done']);
    const effects = bench.cache.tail.since(0 as LogIndex)?.flatMap(({ payload }) => {
      return payload?.kind === 'mutations' ? payload.records.flatMap((record) => record.effects) : [];
    });
    const dates = effects?.flatMap((effect) => (effect.kind === 'entity-put' ? effect.entity.createdAt : []));
    expect(new Set(dates)).toEqual(new Set([bench.clock.nowMs()]));
  });

  test('refuses more than it may hold', async () => {
    const bench = new Bench();
    const answers = Promise.all([1, 2, 3, 4, 5].map((i) => bench.queue.submit(create(`u${i}`, `k${i}`), 1_000)));
    await bench.clock.settle();
    await bench.commit();
    expect((await answers).map((answer) => (answer.kind === 'rejected' ? answer.code : answer.kind))).toEqual([
      'done',
      'done',
      'done',
      'done',
      'OVERLOADED',
    ]);
  });

  test('lets no command wait for many that change the same entity, which take one entry each', async () => {
    const bench = new Bench();
    const created = bench.queue.submit(create('hot', 'k0'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    const answer = await created;
    const id = answer.kind === 'done' ? answer.results[0]?.id : null;
    if (typeof id !== 'number') throw new Error('nothing was created');
    const rename = (name: string): CommandRequest => ({
      ...create(name, name),
      command: {
        operations: [{ kind: 'update-entity', id, expectedType: null, properties: { name }, ifVersion: null }],
      },
    });
    const renamed = ['first', 'second', 'third'].map((name) => bench.queue.submit(rename(name), 1_000));
    const other = bench.queue.submit(create('other', 'k4'), 1_000);
    for (let entry = 2; entry <= 4; entry++) {
      await bench.clock.advance(10);
      await bench.commit();
    }
    expect(await Promise.all([other, ...renamed])).toMatchObject(
      [2, 2, 3, 4].map((index) => ({ kind: 'done', commit: { index } })),
    );
    expect(bench.cache.entity(id)?.properties['name']).toBe('third');
  });

  test('takes no writes while the database is behind by its bound, and takes them again after', async () => {
    const bench = new Bench();
    for (let i = 0; i < 5; i++) {
      const answer = bench.queue.submit(create(`u${i}`, `k${i}`), 1_000);
      await bench.clock.settle();
      await bench.commit();
      expect((await answer).kind).toBe('done');
    }
    expect(await Promise.all([bench.queue.submit(create('late', 'late'), 1_000), bench.clock.settle()])).toMatchObject([
      { kind: 'rejected', code: 'DATABASE_BEHIND' },
      undefined,
    ]);
    bench.retention.onMaterialized(4 as LogIndex);
    const answer = bench.queue.submit(create('late', 'late'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    expect((await answer).kind).toBe('done');
  });

  test('on full disks refuses new commands at once, but none that is in the log', async () => {
    const bench = new Bench();
    const appended = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    bench.fullDisks.refusesWrites = true;
    const copy = bench.queue.submit(create('a', 'k1'), 1_000);
    const refused = bench.queue.submit(create('b', 'k2'), 1_000);
    await bench.clock.settle();
    expect(await refused).toMatchObject({ kind: 'rejected', details: { reason: 'DISK_FULL' } });
    await bench.commit();
    const late = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    expect(kindsOf(await Promise.all([appended, copy, late]))).toEqual(['done', 'done', 'done']);
    expect(bench.raft.log).toHaveLength(1);
  });

  test('lets commands that need the database fail alone', async () => {
    const bench = new Bench();
    const user = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    const answer = await user;
    const id = answer.kind === 'done' ? answer.results[0]?.id : null;
    if (id === null || id === undefined) throw new Error('nobody was created');
    bench.database = 'away';
    const rename = {
      kind: 'update-entity',
      id,
      expectedType: null,
      properties: { name: 'A' },
      ifVersion: null,
    } as const;
    const cached = bench.queue.submit({ idempotencyKey: 'k3', hash: 'h', command: { operations: [rename] } }, 1_000);
    const cold = bench.queue.submit(create('b', 'k2'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    expect(await Promise.all([cached, cold])).toMatchObject([
      { kind: 'done' },
      { kind: 'rejected', code: 'DATABASE_UNAVAILABLE' },
    ]);
    expect(bench.ends).toEqual([]);
  });
});

describe('an error before the append', () => {
  const called = (key: string): CommandRequest => ({
    idempotencyKey: key,
    hash: 'hash',
    command: { operations: [{ kind: 'call', name: 'act', input: {} }] },
  });
  const appWith = (call: AppFunctions['call']): AppFunctions => ({
    loading: null,
    has: () => true,
    triggerOf: () => undefined,
    runTriggers: () => undefined,
    call,
  });
  const post = { kind: 'create-entity', type: 'Status', properties: { text: 'a' } } as const;
  const failed = { kind: 'rejected', code: 'INTERNAL_SERVER_ERROR' };

  test.each<readonly [string, AppFunctions['call']]>([
    ['a result of the wrong type', () => undefined as never],
    [
      'a failed assertion',
      () => {
        throw new AssertionFailed('impossible');
      },
    ],
    ['a result that cannot be encoded', (_, { draft }) => (draft.putKey('User', null as never, 1 as EntityId), [])],
  ])('fails only its command, which leaves no trace in the batch: %s', async (_, fail) => {
    const bench = new Bench(
      [],
      appWith((mutation, position) => (position.execute([post]), fail(mutation, position))),
    );
    const posted = (key: string): CommandRequest => ({ ...called(key), command: { operations: [post] } });
    const answers = Promise.all([posted('k1'), called('k2'), posted('k3')].map((each) => bench.queue.submit(each, 99)));
    await bench.clock.settle();
    await bench.commit();
    const [{ errorId } = {}] = bench.errors as readonly { readonly errorId?: string }[];
    expect(await answers).toMatchObject([
      { kind: 'done', results: [{ id: idsPerEntryMax }] },
      { ...failed, details: { errorId: errorId ?? 'not logged' } },
      { kind: 'done', results: [{ id: idsPerEntryMax + 1 }] },
    ]);
    expect(bench.raft.log.map((entry) => keysOf(new LoggedEntry(entry)))).toEqual([['k1', 'k3']]);
    expect([bench.ends, bench.queue.size]).toEqual([[], 0]);
  });

  test('fails a command that cannot be checked, or whose values cannot be looked up', async () => {
    const bench = new Bench();
    const unchecked = bench.queue.submit({ ...called('k1'), command: null as never }, 1_000);
    vi.spyOn(bench.progress, 'whenApplied').mockImplementationOnce(() => {
      throw new TypeError('a bug');
    });
    const unprepared = bench.queue.submit(create('a', 'k2'), 1_000);
    expect(await Promise.all([unchecked, unprepared])).toMatchObject([failed, failed]);
    const again = bench.queue.submit(create('a', 'k2'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    expect([(await again).kind, bench.errors.length, bench.ends]).toEqual(['done', 2, []]);
  });

  test('in an own entry delays no command, is logged once, and the entry is tried again', async () => {
    let tries = 0;
    const next = (): null => {
      if (++tries < 5) throw new TypeError('a bug');
      return null;
    };
    const bench = new Bench([{ next }]);
    await bench.clock.settle();
    const answer = bench.queue.submit(create('a', 'k1'), 1_000);
    await bench.clock.settle();
    await bench.commit();
    expect(await answer).toMatchObject({ kind: 'done' });
    await bench.clock.advance(9_000);
    expect([tries, bench.errors.length, bench.ends]).toEqual([5, 1, []]);
  });

  test('counts towards the time of the batch, so that slow commands that fail do not share a tick', async () => {
    const ticks = new Set<number>();
    const bench: Bench = new Bench(
      [],
      appWith(() => {
        ticks.add(soon.mock.calls.length);
        bench.clock.pause(60);
        throw new FunctionFailed('it has a bug');
      }),
    );
    const soon = vi.spyOn(bench.clock, 'soon');
    const answers = Promise.all(['k1', 'k2', 'k3'].map((key) => bench.queue.submit(called(key), 1_000)));
    await bench.clock.settle();
    expect([kindsOf(await answers), ticks.size]).toEqual([['rejected', 'rejected', 'rejected'], 3]);
  });
});

test('only the commands that need functions wait while these are loaded again', async () => {
  const loaded = Promise.withResolvers<void>();
  const functions = {
    loading: loaded.promise as Promise<void> | null,
    has: () => true,
    triggerOf: () => undefined,
    runTriggers: () => undefined,
    call: (): readonly EntityId[] => {
      if (functions.loading !== null) throw new KeysMissing([]);
      return [];
    },
  };
  const bench = new Bench([], functions);
  const command = { operations: [{ kind: 'call', name: 'act', input: {} }] } as const;
  const called = bench.queue.submit({ idempotencyKey: 'k1', hash: 'hash', command }, 1_000);
  const plain = bench.queue.submit(create('a', 'k2'), 1_000);
  await bench.clock.settle();
  await bench.commit();
  expect([(await plain).kind, bench.queue.size]).toEqual(['done', 1]);
  functions.loading = null;
  loaded.resolve();
  await bench.clock.settle();
  await bench.commit();
  expect(await called).toMatchObject({ kind: 'done' });
});

test('one client cannot take all places of the checks that go on after their deadline', async () => {
  const bench = new Bench([], {
    loading: null,
    has: () => false,
    call: () => [],
    triggerOf: () => allChanges,
    runTriggers: (_, { now: { progress } }) => {
      progress.done += 1;
      return progress.pause({ kind: 'deletions' });
    },
  });
  const answers: CommandAnswer[] = [];
  for (const [nth, sender] of ['ada', 'ada', 'ada', 'ada', 'bob'].entries()) {
    const answer = bench.queue.submit({ ...create(`user${nth}`, `k${nth}`), sender }, 100);
    await bench.clock.settle();
    await bench.clock.advance(100);
    answers.push(await answer);
  }
  expect(kindsOf(answers)).toEqual(['unknown', 'unknown', 'rejected', 'rejected', 'unknown']);
});
