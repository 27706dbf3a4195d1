// Goal: every entry reaches the database once, whatever happens between. Method: a store in memory that fails, is fenced, or goes back.
import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { StoreError, type GraphStore, type MaterializedMark, type StoreErrorKind } from '#server/graph/store-port.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import type { CommandRecord } from '#server/graph/payload/log-payload.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { Materializer, type DatabaseState } from './materializer.ts';

const watched = 1 as EntityId;

class MemoryStore implements GraphStore {
  readonly kind = 'memory';
  readonly statements = 0;
  mark: MaterializedMark = { cluster: 'c', epoch: 0 as Term, index: 0 as LogIndex, term: 0 as Term, owner: null };
  /** Every entry that was ever written, in order. */
  readonly written: number[] = [];
  /** For each transaction, the version that the watched entity had before it. Undefined: it was not told. */
  readonly formerVersions: (number | undefined)[] = [];
  claims = 0;
  preparations = 0;
  isOpen = false;
  refusal: string | null = null;
  failures: StoreErrorKind[] = [];
  /** A transaction with more entries takes too long. */
  entriesMax = Number.POSITIVE_INFINITY;
  /** How long each transaction takes. */
  work: () => Promise<void> = async () => undefined;

  prepare(): void {
    this.preparations += 1;
  }

  async open(): Promise<void> {
    this.isOpen = true;
  }

  async claim(claim: { readonly epoch: Term; readonly owner: NodeId }): Promise<MaterializedMark> {
    this.claims += 1;
    this.mark = { ...this.mark, ...claim };
    return this.mark;
  }

  async materialize(write: Parameters<GraphStore['materialize']>[0]): Promise<void> {
    const failure = this.failures.shift();
    if (failure !== undefined) throw new StoreError(failure, 'the test said so');
    await this.work();
    if (write.entries.length > this.entriesMax) throw new StoreError('unavailable', 'no answer in time');
    if (write.after !== this.mark.index || write.epoch !== this.mark.epoch) throw new StoreError('fenced', 'not ours');
    this.formerVersions.push(write.entityAt?.(watched, write.after)?.version);
    for (const entry of write.entries) {
      this.written.push(entry.index);
      this.mark = { ...this.mark, index: entry.index, term: entry.term };
    }
  }

  read(): Promise<never> {
    return Promise.reject(new Error('nothing reads here'));
  }

  async close(): Promise<void> {
    this.isOpen = false;
  }
}

class Bench {
  readonly clock = new ManualClock();
  readonly raft = new RaftDouble();
  readonly store = new MemoryStore();
  readonly cache: GraphCache;
  readonly raftStatus = new RaftStatusWatch(this.clock, { ...this.raft.status(), role: 'follower' });
  readonly states: DatabaseState['kind'][] = [];
  readonly alarms: string[] = [];
  readonly handedOver: number[] = [];
  readonly materializer: Materializer;
  isRead = true;
  #reads = 0;

  constructor(firstIndex = 1) {
    this.raft.status_ = {
      ...this.raft.status_,
      firstIndex: firstIndex as LogIndex,
      lastIndex: (firstIndex - 1) as LogIndex,
      commitIndex: (firstIndex - 1) as LogIndex,
    };
    this.cache = new GraphCache({
      bytesMax: 1_000_000,
      horizon: (firstIndex - 1) as LogIndex,
    });
    const say = (): void => undefined;
    this.materializer = new Materializer({
      store: this.store,
      raft: this.raft,
      cache: this.cache,
      raftStatus: this.raftStatus,
      cluster: 'c',
      reads: () => (this.isRead ? ++this.#reads : this.#reads),
      self,
      clock: this.clock,
      log: { debug: say, info: say, warn: say, error: (_fields, message) => this.alarms.push(message) },
      onMaterialized: say,
      onState: ({ kind }) => this.states.push(kind),
      handOver: (index) => this.handedOver.push(index),
      ended: (reason) => {
        throw reason;
      },
    });
  }

  /** `bytes`: the least size of each entry. */
  async apply(count: number, bytes = 0): Promise<void> {
    const outcome = { kind: 'done', results: [] } as const;
    const records = bytes === 0 ? [] : [{ key: 'k'.repeat(bytes), hash: '', outcome, effects: [] }];
    for (let i = 0; i < count; i++) this.#append(() => records);
    await this.clock.settle();
  }

  /** Applies so many updates of the watched entity at once. */
  async update(count: number): Promise<void> {
    const fields = { id: watched, type: 'User', properties: {}, createdAt: 0, updatedAt: 0, deletingKey: null };
    for (let i = 0; i < count; i++)
      this.#append((version) => {
        const effects = [{ kind: 'entity-put', entity: { ...fields, version }, created: false }] as const;
        return [{ key: `k${version}`, hash: '', outcome: { kind: 'done', results: [] }, effects }];
      });
    await this.clock.settle();
  }

  #append(recordsAt: (index: LogIndex) => readonly CommandRecord[]): void {
    const index = (this.raft.status_.lastIndex + 1) as LogIndex;
    const data = encodePayload({ kind: 'mutations', time: index, leader: self, records: recordsAt(index) }, index);
    this.raft.propose({ kind: 'command', data });
    this.raft.status_ = { ...this.raft.status_, commitIndex: index };
    this.cache.apply(new LoggedEntry({ index, term: 3 as Term, data }));
    this.materializer.wake();
  }

  async lead(term: number): Promise<void> {
    this.raft.status_ = { ...this.raft.status_, role: 'leader', term: term as Term };
    this.raftStatus.update(this.raft.status_);
    await this.clock.settle();
  }

  async follow(): Promise<void> {
    this.raft.status_ = { ...this.raft.status_, role: 'follower' };
    this.raftStatus.update(this.raft.status_);
    await this.clock.settle();
  }
}

const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, i) => i + 1);

test('a leader claims the database, writes what is applied, and lets go of it when it no longer leads', async () => {
  const bench = new Bench();
  await bench.apply(3);
  expect(bench.store.isOpen).toBe(false);
  await bench.lead(3);
  await bench.apply(2);
  expect(bench.store.written).toEqual(upTo(5));
  await bench.follow();
  await bench.apply(1);
  expect(bench.store.isOpen).toBe(false);
  expect(bench.store.written).toEqual(upTo(5));
  expect(bench.states).toEqual(['claiming', 'ready', 'not-leading']);
});

test('a node that does not lead prepares its store, which a new leader needs at once', async () => {
  const bench = new Bench();
  await bench.clock.advance(10_000);
  expect([bench.store.preparations, bench.store.isOpen]).toEqual([1, false]);
  await bench.lead(3);
  await bench.follow();
  await bench.clock.advance(10_000);
  expect([bench.store.preparations, bench.store.isOpen]).toEqual([2, false]);
  await bench.materializer.stop();
  await bench.clock.advance(10_000);
  expect(bench.store.preparations).toBe(2);
});

test('a database that is away is tried again until it is back, and misses nothing', async () => {
  const bench = new Bench();
  await bench.lead(3);
  bench.store.failures = Array.from({ length: 6 }, () => 'unavailable' as const);
  await bench.apply(4);
  expect(bench.materializer.state.kind).toBe('unavailable');
  await bench.clock.advance(20_000);
  expect(bench.store.written).toEqual(upTo(4));
  expect(bench.materializer.state.kind).toBe('ready');
});

test.each([0, 100_000])('a database that is too slow for entries of %i bytes gets fewer at once', async (bytes) => {
  const bench = new Bench();
  bench.store.entriesMax = 3;
  await bench.apply(40, bytes);
  await bench.lead(3);
  await bench.clock.advance(60_000);
  expect(bench.store.written).toEqual(upTo(40));
});

test('a busy database rests between transactions, unless it is behind or somebody waits for it', async () => {
  const bench = new Bench();
  const { clock, materializer, store } = bench;
  const [workMs, restMs] = [30, 4 * 30];
  await bench.lead(3);
  store.work = () => new Promise((resolve) => void clock.after(workMs, resolve));
  await bench.apply(1);
  await clock.advance(workMs);
  expect(store.written).toEqual(upTo(1));
  await bench.apply(2);
  // Both entries wait for one transaction.
  await clock.advance(restMs + workMs - 1);
  expect(store.written).toEqual(upTo(1));
  await clock.advance(1);
  expect(store.written).toEqual(upTo(3));
  await bench.apply(1);
  materializer.hurry();
  await clock.settle();
  await bench.apply(1);
  await clock.advance(workMs);
  expect(store.written).toEqual(upTo(4));
  await clock.advance(restMs + workMs);
  expect(store.written).toEqual(upTo(5));
  // The second rest in a row is the longest.
  await clock.advance(200);
  // More than one transaction takes.
  await bench.apply(1_030);
  await clock.advance(2 * workMs);
  expect(store.written).toEqual(upTo(1_035));
});

test('a steady trickle of writes takes few transactions, and after a quiet time the rests are short again', async () => {
  const bench = new Bench();
  const { clock, store } = bench;
  await bench.lead(3);
  let transactions = 0;
  store.work = () => {
    transactions += 1;
    return new Promise((resolve) => void clock.after(2, resolve));
  };
  const write = async (count: number): Promise<void> => {
    for (let done = 0; done < count; done++) await bench.apply(1).then(() => clock.advance(20));
  };
  await write(200);
  expect(transactions).toBeLessThan(40);
  await clock.advance(2_000);
  await write(2);
  expect(store.written).toEqual(upTo(202));
});

test('a database rests for up to a second, but only while nobody reads it', async () => {
  const bench = new Bench();
  const { clock, store } = bench;
  await bench.lead(3);
  const workMs = 50;
  const begunMs: number[] = [];
  store.work = () => {
    begunMs.push(clock.monotonicMs());
    return new Promise((resolve) => void clock.after(workMs, resolve));
  };
  const restUnderWrites = async (): Promise<number> => {
    for (let done = 0; done < 120; done++) await bench.apply(1).then(() => clock.advance(workMs));
    const [before = 0, last = 0] = begunMs.slice(-2);
    return last - before - workMs;
  };
  bench.isRead = false;
  expect(await restUnderWrites()).toBe(1_000);
  bench.isRead = true;
  expect(await restUnderWrites()).toBe(200);
});

test('a fence is answered with a new claim of the same term', async () => {
  const bench = new Bench();
  await bench.lead(3);
  bench.store.failures = ['fenced'];
  await bench.apply(2);
  await bench.clock.advance(1_000);
  expect(bench.store.claims).toBe(2);
  expect(bench.store.written).toEqual(upTo(2));
});

test('a database that went back is brought forward again, from the log where memory does not reach', async () => {
  const bench = new Bench();
  await bench.lead(3);
  await bench.apply(6);
  bench.cache.tail.trim({ keepAfter: 5 as LogIndex, bytesMax: 0, entriesMax: 0 });
  bench.store.mark = { ...bench.store.mark, index: 2 as LogIndex, term: 3 as Term };
  await bench.apply(1);
  await bench.clock.advance(1_000);
  expect(bench.store.written).toEqual([...upTo(6), 3, 4, 5, 6, 7]);
});

test('a database that a read found further back is claimed again, though there is nothing to write', async () => {
  const bench = new Bench();
  await bench.lead(3);
  await bench.apply(6);
  bench.store.mark = { ...bench.store.mark, index: 2 as LogIndex, term: 3 as Term };
  bench.materializer.claimAgain();
  await bench.clock.advance(1_000);
  expect(bench.store.claims).toBe(2);
  expect(bench.store.written).toEqual([...upTo(6), 3, 4, 5, 6]);
  expect(bench.states).toEqual(['claiming', 'ready', 'claiming', 'ready']);
});

test('a database whose tables lack something is claimed again until an operator has granted the right', async () => {
  const bench = new Bench();
  bench.store.refusal = 'CREATE command denied';
  await bench.lead(3);
  await bench.clock.advance(20_000);
  expect(bench.store.claims).toBe(2);
  bench.store.refusal = null;
  await bench.clock.advance(60_000);
  expect(bench.store.claims).toBe(3);
  expect(bench.materializer.state.kind).toBe('ready');
});

test('a database that needs more of the log than this node has is refused, and handed over once', async () => {
  const bench = new Bench(100);
  bench.store.mark = { ...bench.store.mark, index: 40 as LogIndex };
  await bench.lead(3);
  await bench.apply(1);
  await bench.clock.advance(30_000);
  expect(bench.handedOver).toEqual([40]);
  expect(bench.alarms).toHaveLength(1);
  expect(bench.store.written).toEqual([]);
  expect(bench.materializer.state).toMatchObject({
    kind: 'foreign',
    reason: expect.stringMatching(/begins at 100.*instaface recover/),
  });
});

test.each([
  ['ahead of what is committed', { index: 9, term: 3 }, 'do not belong together.*instaface recover'],
  ['of another term at the same index', { index: 2, term: 2 }, 'do not belong together.*instaface recover'],
])('a database that is %s is refused', async (_what, mark, reason) => {
  const bench = new Bench();
  await bench.apply(4);
  bench.store.mark = { ...bench.store.mark, index: mark.index as LogIndex, term: mark.term as Term };
  await bench.lead(3);
  expect(bench.materializer.state).toMatchObject({ kind: 'foreign', reason: expect.stringMatching(reason) });
  expect(bench.handedOver).toEqual([]);
  expect(bench.store.written).toEqual([]);
});

test('the store is told an entity as the database has it, also if that went back, and never a guess', async () => {
  const bench = new Bench();
  await bench.lead(3);
  await bench.update(2);
  await bench.update(2);
  bench.store.mark = { ...bench.store.mark, index: 1 as LogIndex };
  bench.materializer.claimAgain();
  await bench.clock.settle();
  expect(bench.store.formerVersions).toEqual([undefined, 2, 1]);
});
