// Goal: a leader without its database answers as much as it can. Method: a database that does not answer, hangs or was refused, and a log
// that is in memory completely or in part.
import { describe, expect, test } from 'vitest';
import type { Links } from '#consensus/transport/links.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import type { CacheKey, CacheValue } from '#server/graph/cache-key.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import type { EntityId, LogIndex, Term } from '#server/graph/identifiers.ts';
import type { LogPayload } from '#server/graph/payload/log-payload.ts';
import { logged } from '#server/graph/testing/logged.ts';
import type { StoreAnswer, StoreRead } from '#server/graph/store-port.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { StoreReads } from '../leader/store-reads.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { AppliedProgress } from './applied-progress.ts';
import { Fills } from './fills.ts';
import { PinnedValues } from './pinned-values.ts';

const ada = 4_096 as EntityId;
const keys: readonly CacheKey[] = [
  { kind: 'unique', type: 'User', key: 'ada' },
  { kind: 'unique', type: 'User', key: 'bob' },
  { kind: 'entity', id: ada },
  { kind: 'count', from: ada, type: 'friend' },
];

class Bench {
  readonly clock = new ManualClock();
  readonly cache: GraphCache;
  readonly storeReads: StoreReads;
  readonly #fills: Fills;

  /** `horizon`: the log begins after it. The database never answers. */
  constructor(horizon: number) {
    // So small that it keeps nothing: every look-up needs a fill.
    this.cache = new GraphCache({ bytesMax: 0, horizon: horizon as LogIndex });
    const store = { read: () => new Promise<never>(() => undefined), statements: 0 };
    const { cache, clock } = this;
    this.storeReads = new StoreReads({
      store,
      clock,
      log: { warn: () => undefined },
      timeoutMs: 100,
      materialized: () => 0 as LogIndex,
    });
    this.#fills = new Fills({
      self,
      // A leader asks no other node.
      links: {} as Links,
      cache,
      raftStatus: new RaftStatusWatch(clock, new RaftDouble().status()),
      progress: new AppliedProgress(clock, horizon as LogIndex),
      storeReads: this.storeReads,
      clock,
      electionMsMax: 1_000,
      isSingle: () => false,
    });
    const entity: Entity = {
      id: ada,
      type: 'User',
      properties: { handle: 'ada', name: 'Ada' },
      createdAt: 1,
      updatedAt: 1,
      version: (horizon + 1) as LogIndex,
      deletingKey: null,
    };
    const payload: LogPayload = {
      kind: 'mutations',
      time: 1,
      leader: self,
      records: [
        {
          key: 'k',
          hash: 'h',
          outcome: { kind: 'done', results: [] },
          effects: [
            { kind: 'entity-put', created: true, entity },
            { kind: 'key-put', type: 'User', key: 'ada', id: ada },
          ],
        },
      ],
    };
    const index = (horizon + 1) as LogIndex;
    cache.apply(logged({ index, term: 1 as Term, payload }));
  }

  /** The values of the keys, or the code of the error. */
  async load(): Promise<unknown> {
    const pinned = new PinnedValues(this.cache);
    const deadline = this.clock.monotonicMs() + 1_800;
    const cost = { leaderFetches: 0, databaseFetches: 0 };
    const loaded = this.#fills.load(pinned, keys, { min: 0 as LogIndex, deadline, cost }).then(
      () => [
        pinned.unique('User', 'ada'),
        pinned.unique('User', 'bob'),
        pinned.entity(ada)?.properties['name'],
        pinned.count(ada, 'friend'),
      ],
      (error: unknown) => (error instanceof Error && 'code' in error ? error.code : error),
    );
    await this.clock.advance(1_800);
    return loaded;
  }
}

describe('a leader whose database is away', () => {
  const known = [ada, null, 'Ada', 0];

  test.each([{ kind: 'claiming' }, { kind: 'unavailable', reason: 'the test said so' }] as const)(
    'knows everything while it remembers the whole log ($kind)',
    async (state) => {
      const bench = new Bench(0);
      bench.storeReads.onState(state);
      await bench.clock.advance(1_001);
      expect(await bench.load()).toEqual(known);
    },
  );

  test('waits for a claim that has just begun, which may find another graph there', async () => {
    const bench = new Bench(0);
    bench.storeReads.onState({ kind: 'claiming' });
    const loaded = bench.load();
    bench.storeReads.onState({ kind: 'refused', reason: 'it belongs to another cluster' });
    expect(await loaded).toBe('DATABASE_UNAVAILABLE');
  });

  test('notices by itself that the database hangs', async () => {
    const bench = new Bench(0);
    bench.storeReads.onState({ kind: 'ready' });
    expect(await bench.load()).toBe('DEADLINE_EXCEEDED');
    expect(bench.storeReads.isUnavailable).toBe(true);
  });

  test('says so at once where its log begins later', async () => {
    const bench = new Bench(7);
    bench.storeReads.onState({ kind: 'unavailable', reason: 'the test said so' });
    expect(await bench.load()).toBe('DATABASE_UNAVAILABLE');
  });

  test('does not go by the log alone where the database was refused: it may hold more', async () => {
    const bench = new Bench(0);
    bench.storeReads.onState({ kind: 'refused', reason: 'it belongs to another cluster' });
    expect(await bench.load()).toBe('DATABASE_UNAVAILABLE');
  });
});

/** A leader whose database has so many friends in every list. `reads`: the keys of each read. */
function withFriends(count: number) {
  const clock = new ManualClock();
  const cache = new GraphCache({ bytesMax: 100_000, horizon: 1 as LogIndex });
  const friend = (to: number): Association => ({
    from: ada,
    type: 'friend',
    to: (ada + to) as EntityId,
    time: 100 - to,
    properties: {},
    version: 1 as LogIndex,
  });
  const friends = Array.from({ length: count }, (_, nth) => friend(nth + 1));
  const reads: (readonly CacheKey[])[] = [];
  const read = async ({ keys: asked }: StoreRead): Promise<StoreAnswer> => {
    reads.push(asked);
    const values = asked.map((key): CacheValue => {
      if (key.kind === 'count') return { kind: 'count', count };
      if (key.kind === 'association')
        return { kind: key.kind, association: friends.find(({ to }) => to === key.to) ?? null };
      if (key.kind !== 'list') throw new Error(`a key of the kind ${key.kind} is not expected`);
      return { kind: 'list', prefix: { edges: friends.slice(0, key.length), complete: key.length >= friends.length } };
    });
    return { asOfIndex: 1 as LogIndex, values, results: [], mutations: [] };
  };
  const store = { read, statements: 0 };
  const storeReads = new StoreReads({
    store,
    clock,
    log: { warn: () => undefined },
    timeoutMs: 100,
    materialized: () => 1 as LogIndex,
  });
  storeReads.onState({ kind: 'ready' });
  const fills = new Fills({
    self,
    links: {} as Links,
    cache,
    raftStatus: new RaftStatusWatch(clock, new RaftDouble().status()),
    progress: new AppliedProgress(clock, 1 as LogIndex),
    storeReads,
    clock,
    electionMsMax: 1_000,
    isSingle: (type) => type === 'spouse',
  });
  const load = async (key: CacheKey, isScan = false): Promise<PinnedValues> => {
    const pinned = new PinnedValues(cache);
    await Promise.all([fills.load(pinned, [key], { min: 0 as LogIndex, deadline: 1_000, isScan }), clock.settle()]);
    return pinned;
  };
  return { cache, friends, reads, load };
}

test('a run at an earlier index gets the ids of the lists that have not changed since', () => {
  const { cache, friends } = withFriends(3);
  for (const type of ['friend', 'follows']) {
    const prefix = { edges: friends.map((edge) => ({ ...edge, type })), complete: true };
    cache.fill({ kind: 'list', from: ada, type, length: 4 }, { kind: 'list', prefix }, 1 as LogIndex);
  }
  const effects = friends
    .slice(0, 1)
    .map(({ from, type, to }) => ({ kind: 'association-removed', from, type, to }) as const);
  const records = [{ key: 'k', hash: 'h', outcome: { kind: 'done', results: [] }, effects }] as const;
  cache.apply(
    logged({ index: 2 as LogIndex, term: 1 as Term, payload: { kind: 'mutations', time: 1, leader: self, records } }),
  );
  const pinned = new PinnedValues(cache);
  pinned.readAt(1 as LogIndex);
  expect(pinned.ends(ada, 'follows', 4)?.ids).toEqual(friends.map(({ to }) => to));
  expect(pinned.newest(ada, 'follows', 'to')).toBe(friends[0]?.to);
  expect([pinned.ends(ada, 'friend', 4), pinned.newest(ada, 'friend', 'to')]).toEqual([undefined, undefined]);
});

test('a prefix is long enough although the database still has edges that the log has removed', async () => {
  const { cache, friends, reads, load } = withFriends(30);
  const effects = friends
    .slice(0, 3)
    .map(({ from, type, to }) => ({ kind: 'association-removed', from, type, to }) as const);
  const records = [{ key: 'k', hash: 'h', outcome: { kind: 'done', results: [] }, effects }] as const;
  cache.apply(
    logged({ index: 2 as LogIndex, term: 1 as Term, payload: { kind: 'mutations', time: 1, leader: self, records } }),
  );
  const pinned = await load({ kind: 'list', from: ada, type: 'friend', length: 21 });
  expect(pinned.list(ada, 'friend', 21)?.edges.slice(0, 21)).toEqual(friends.slice(3, 24));
  expect(reads).toHaveLength(1);
});

test('the database learns which lists have at most one edge', async () => {
  const { reads, load } = withFriends(1);
  for (const type of ['spouse', 'friend']) await load({ kind: 'list', from: ada, type, length: 1 });
  expect(reads.flat().map((key) => key.kind === 'list' && key.isShort)).toEqual([true, undefined]);
});

test('operations that ask for all of a short list share one read', async () => {
  const { reads, load } = withFriends(5);
  const owners = Array.from({ length: 10 }, (_, nth) => (ada + nth) as EntityId);
  const all = await Promise.all(owners.map((from) => load({ kind: 'list', from, type: 'friend', length: 10_001 })));
  expect(owners.map((from, nth) => all[nth]?.list(from, 'friend', 10_001)?.edges.length)).toEqual(owners.map(() => 5));
  expect(reads).toHaveLength(1);
});

test('a long list takes a second read, unless its count is known', async () => {
  for (const isCounted of [false, true]) {
    const { cache, friends, reads, load } = withFriends(500);
    if (isCounted)
      cache.fill({ kind: 'count', from: ada, type: 'friend' }, { kind: 'count', count: 500 }, cache.appliedIndex);
    const pinned = await load({ kind: 'list', from: ada, type: 'friend', length: 10_001 });
    expect(pinned.list(ada, 'friend', 10_001)).toEqual({ edges: friends, complete: true });
    expect(reads).toHaveLength(isCounted ? 1 : 2);
  }
});

test.each([
  { count: 10, misses: 1 },
  { count: 200, misses: 15 },
  { count: 2_000, misses: 89 },
])('up to 100 edges of a list of $count take $misses reads', async ({ count, misses }) => {
  const { cache, friends, reads, load } = withFriends(count);
  for (const edge of friends.slice(0, 100)) {
    const { from, type, to } = edge;
    if (cache.association(from, type, to) === undefined) await load({ kind: 'association', from, type, to });
    expect(cache.association(from, type, to)).toEqual(edge);
  }
  expect(reads).toHaveLength(misses);
});

test.each([
  { count: 5, kinds: ['list'] },
  { count: 50, kinds: ['list', 'association'] },
])('an absent edge of a list of $count is loaded as $kinds', async ({ count, kinds }) => {
  const { reads, load } = withFriends(count);
  const pinned = await load({ kind: 'association', from: ada, type: 'friend', to: ada });
  expect(pinned.association(ada, 'friend', ada)).toBeNull();
  expect(reads.flat().map(({ kind }) => kind)).toEqual(kinds);
});

test('a scan is cached only while it displaces nothing, or if an operation wants the same value', async () => {
  const { cache, load } = withFriends(5);
  const countOf = (nth: number): CacheKey => ({ kind: 'count', from: (ada + nth) as EntityId, type: 'friend' });
  await load(countOf(0), true);
  expect(cache.holds(countOf(0))).toBe(true);
  for (let nth = 3; !cache.hasBeenFull; nth++)
    cache.fill(countOf(nth), { kind: 'count', count: 5 }, cache.appliedIndex);
  const [pinned] = await Promise.all([load(countOf(1), true), load(countOf(2), true), load(countOf(2))]);
  expect(pinned.valueOf(countOf(1))).toEqual({ kind: 'count', count: 5 });
  expect([cache.holds(countOf(1)), cache.holds(countOf(2))]).toEqual([false, true]);
});
