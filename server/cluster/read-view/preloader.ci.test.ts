// Goal: a preloaded cache answers for every key without the database, and never wrongly. Method: a database that lags behind a log which grows
// with every read. The same holds for the other caches that are copied. The simulator of whole nodes adds failures; this adds what is too large
// for it: long lists, pictures, many deletions.
import { setImmediate as nextTick } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LinkError } from '#consensus/transport/links.ts';
import { CacheTransfer } from '#server/cache/cache-transfer.ts';
import { uncountedEdgesMax } from '#server/cache/coverage.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { edgesHeldMax } from '#server/cache/edge-lists.ts';
import { cacheKeyText, type CacheKey, type StoreQuery, type StoreResult } from '#server/graph/cache-key.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type Term } from '#server/graph/identifiers.ts';
import { pageOfList } from '#server/graph/query/page-of-list.ts';
import { changedKey, type Effect } from '#server/graph/payload/log-payload.ts';
import { fileEntityType } from '#server/modules/files/stored-files.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { ReplayedGraph } from '#server/graph/testing/replayed-graph.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { edgesIn, listsPage, rowsOfTable, tablePage } from '#server/graph/testing/table-rows.ts';
import { systemClock } from '../clock.ts';
import { RecentKeys } from '../leader/recent-keys.ts';
import { isTransferRequest, type TransferRequest } from '../protocol/transfer-protocol.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { AppliedProgress } from './applied-progress.ts';
import { Preloader } from './preloader.ts';
import { TransferSender } from './transfers.ts';

const quiet = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };
const type = 'follows';
/** No field shows the lists `followedby`. */
const associations = new Map(
  [...socialDeclarations.associations].map(([name, each]) => [
    name,
    name === 'followedby' ? each : { ...each, field: name },
  ]),
);

type Peer = (request: TransferRequest) => Promise<unknown>;

class Bench {
  readonly graph = new ReplayedGraph();
  readonly recentKeys = new RecentKeys(1_000, { seesAll: false });
  readonly keys = new Map<string, CacheKey>();
  /** Called after the database has read something, and before its answer arrives. */
  meanwhile: () => void = () => undefined;
  readonly #raftStatus = new RaftStatusWatch(systemClock, new RaftDouble().status());
  /** The keys that were loaded one by one. */
  readonly loaded: CacheKey[] = [];
  /** The nodes that a starting one can ask for their caches. */
  readonly peers = new Map<string, Peer>();
  /** The kinds of queries that the database was asked, or their tables. */
  readonly queried = new Set<string>();
  readonly #nodes: { readonly cache: GraphCache; readonly preloader: Preloader }[] = [];
  #index = 0 as LogIndex;
  #made = 0;

  /** Starts a node whose log begins after everything that was written so far. */
  async start(bytesMax: number): Promise<GraphCache> {
    const [clock, cache] = [systemClock, new GraphCache({ bytesMax, horizon: this.#index })];
    const late = async <Answer>(answer: Answer): Promise<Answer> => {
      this.meanwhile();
      await nextTick();
      return answer;
    };
    const preloader = new Preloader({
      cache,
      clock,
      declarations: { ...socialDeclarations, associations },
      log: quiet,
      raftStatus: this.#raftStatus,
      progress: new AppliedProgress(clock, Infinity as LogIndex),
      ended: (reason) => expect.unreachable(reason.message),
      readIndex: async () => this.#index,
      percent: 100,
      recentKeys: this.recentKeys,
      nodeId: 'own' as NodeId,
      links: {
        states: () =>
          [...this.peers.keys()].map((to) => ({
            to: to as NodeId,
            open: true,
            cut: false,
            roundTripMs: 0,
            failure: null,
          })),
        request: async (to, _, request) => late(isTransferRequest(request) && (await this.peers.get(to)?.(request))),
      },
      fills: {
        query: (queries) => late({ asOfIndex: this.#index, results: queries.map((query) => this.#result(query)) }),
        preload: async (keys) => {
          this.loaded.push(...keys);
          const [asOfIndex, values] = await late([
            this.#index,
            keys.map((key) => [key, this.graph.value(key)] as const),
          ] as const);
          for (const [key, value] of values) cache.fill(key, value, asOfIndex);
          return asOfIndex;
        },
      },
    });
    this.#nodes.push({ cache, preloader });
    onTestFinished(() => preloader.stop());
    // The cache must be complete at the very moment at which the loading ends.
    while (preloader.isLoading) await nextTick();
    return cache;
  }

  /** Starts a node, and returns how it answers. Afterwards nothing counts as loaded or queried. */
  async startPeer(bytesMax: number): Promise<Peer> {
    const [cache, clock] = [await this.start(bytesMax), systemClock];
    const progress = new AppliedProgress(clock, Infinity as LogIndex);
    const sender = new TransferSender({
      cache,
      clock,
      progress,
      incarnation: `${this.#nodes.length}`,
      isLoading: () => false,
    });
    this.loaded.length = 0;
    this.queried.clear();
    return (request) => sender.answer(request);
  }

  /** Default: the node leads. */
  setLeading(isLeading: boolean): void {
    this.#raftStatus.update({ ...new RaftDouble().status(), role: isLeading ? 'leader' : 'follower' });
  }

  write(effects: readonly Effect[]): void {
    const index = (this.#index = (this.#index + 1) as LogIndex);
    this.#made = 0;
    this.graph.apply(effects);
    for (const effect of effects) this.keys.set(cacheKeyText(changedKey(effect)), changedKey(effect));
    const record = { key: `key ${index}`, hash: '', outcome: { kind: 'done', results: [] }, effects } as const;
    const payload = { kind: 'mutations', time: 1, leader: 'n1' as NodeId, records: [record] } as const;
    for (const { cache, preloader } of this.#nodes) {
      cache.apply(logged({ index, term: 1 as Term, payload }));
      preloader.onApplied();
    }
  }

  /** Writes an entity. */
  create(entityType = 'User', text = '', hasHandle = false): EntityId {
    const version = (this.#index + 1) as LogIndex;
    const id = (version * idsPerEntryMax + this.#made++) as EntityId;
    const entity = {
      id,
      type: entityType,
      properties: hasHandle ? { handle: `${id}` } : { text },
      createdAt: 1,
      updatedAt: 1,
      version,
      deletingKey: null,
    };
    this.write([
      { kind: 'entity-put', entity, created: true },
      { kind: 'key-put', type: entityType, key: `${id}`, id },
    ]);
    return id;
  }

  /** Deletes a person. */
  remove(id: EntityId): void {
    this.write([
      { kind: 'key-removed', type: 'User', key: `${id}` },
      { kind: 'entity-removed', id, type: 'User' },
    ]);
  }

  /** Adds the edges that are missing, and removes those that exist. */
  toggle(from: EntityId, ends: readonly number[]): void {
    const version = (this.#index + 1) as LogIndex;
    let count = this.graph.count(from, type);
    const edges = (ends as readonly EntityId[]).map((to): Effect => {
      const exists = this.graph.association(from, type, to) !== null;
      count += exists ? -1 : 1;
      const association = { from, type, to, time: (to * 7_919) % 1_000, properties: {}, version };
      return exists
        ? { kind: 'association-removed', from, type, to }
        : { kind: 'association-put', association, created: true };
    });
    // As in an evaluation, the last count stands where the first one was put.
    this.write(edges.toSpliced(1, 0, { kind: 'count-put', from, type, count }));
  }

  /** Checks every key that ever existed, and returns those that the cache cannot answer. */
  misses(cache: GraphCache): readonly CacheKey[] {
    const keys = [...this.keys.values()];
    const lists = keys.flatMap((key): CacheKey[] =>
      key.kind === 'count' ? [{ ...key, kind: 'list', length: 20 }] : [],
    );
    return [...keys, ...lists].filter((key) => {
      const cached = cache.valueAt(key);
      if (cached !== undefined) expect(cached.value).toEqual(this.graph.value(key));
      return cached === undefined;
    });
  }

  #result(query: StoreQuery): StoreResult {
    this.queried.add(query.kind === 'table-page' ? query.table : query.kind);
    if (query.kind === 'page') return pageOfList(this.graph.list(query.from, type, Infinity).edges, query);
    if (query.kind === 'entities-of-type' || query.kind === 'count-of-type') {
      const ofType = [...this.graph.entities.values()].filter((entity) => entity.type === query.type);
      if (query.kind === 'count-of-type') return { kind: 'number', value: ofType.length };
      const ids = ofType.map(({ id }) => id).filter((id) => id < (query.before ?? Infinity));
      return { kind: 'ids', ids: ids.reverse().slice(0, query.length) };
    }
    const values = [...this.keys.values()].map((key) => ({ key, value: this.graph.value(key) }));
    if (query.kind === 'lists-page') return listsPage(edgesIn(values), query);
    if (query.kind !== 'table-page') throw new Error(`the preloader asks for ${query.kind}`);
    return tablePage(rowsOfTable(query.table, values, ['order-1', 'order-2']), query);
  }
}

const range = (length: number, first = 1): number[] => Array.from({ length }, (_, nth) => first + nth);

test.each([
  ['a leader', () => true],
  ['a follower', () => false],
  ['a node whose role changes', (tick: number) => tick % 3 === 0],
])('%s caches a graph as a whole that changes while it is loaded', async (_node, leadsAt) => {
  const bench = new Bench();
  const people = range(150).map(() => bench.create());
  people.forEach((id, nth) => nth % 3 > 0 && bench.toggle(id, range(nth % 3)));
  let tick = 0;
  bench.meanwhile = () => {
    bench.setLeading(leadsAt(++tick));
    if (tick > 100) return;
    for (const id of [bench.create(), ...people.filter((_, nth) => nth % 37 === tick % 37)]) bench.toggle(id, [1]);
  };
  const cache = await bench.start(160_000);
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache)).toEqual([]);
  const nobody = 5 as EntityId;
  const absent = [cache.entity(nobody), cache.unique('User', 'x'), cache.association(nobody, type, nobody)];
  expect([...absent, cache.count(nobody, type)]).toEqual([null, null, null, 0]);
  expect(cache.entity(((cache.appliedIndex + 1) * idsPerEntryMax) as EntityId), 'not applied yet').toBeUndefined();
  expect([bench.recentKeys.isWhole, ...['order-2', 'order-3'].map((key) => bench.recentKeys.mayHold(key))]).toEqual([
    true,
    true,
    false,
  ]);
});

test('a leader reads lists in pages of the table, and asks only for those that fill a page', async () => {
  const bench = new Bench();
  // A page of this cache has 78 edges.
  const lengths = [...range(30), 77, 78, 79, 200, ...range(20)];
  const people = lengths.map(() => bench.create());
  people.forEach((id, nth) => bench.toggle(id, range(lengths[nth] ?? 0)));
  const cache = await bench.start(160_000);
  expect(bench.misses(cache)).toEqual([]);
  expect(bench.loaded.flatMap((key) => (key.kind === 'list' ? key.from : []))).toEqual(people.slice(31, 34).reverse());
});

test('a list that changes while its page is under way keeps its count', async () => {
  const bench = new Bench();
  const [growing, shrinking] = [bench.create(), bench.create()];
  bench.toggle(growing, range(uncountedEdgesMax));
  bench.toggle(shrinking, range(uncountedEdgesMax + 1));
  let reads = 0;
  bench.meanwhile = () => {
    // The page of entities and their values come first.
    if (++reads !== 3) return;
    bench.toggle(growing, range(edgesHeldMax, 100));
    bench.toggle(shrinking, range(uncountedEdgesMax + 1));
  };
  const cache = await bench.start(8_000_000);
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache)).toEqual([]);
});

test('a follower reads lists in pages too', async () => {
  const bench = new Bench();
  const people = range(30).map(() => bench.create());
  for (const [nth, id] of people.entries()) bench.toggle(id, range(nth + 1));
  bench.setLeading(false);
  expect(bench.misses(await bench.start(160_000))).toEqual([]);
  expect(bench.loaded.filter(({ kind }) => kind === 'list')).toEqual([]);
});

test.each([true, false])(
  'a short list takes one record, whether it was loaded or written (leader: %s)',
  async (isLeading) => {
    const bench = new Bench();
    bench.setLeading(isLeading);
    const [loaded, written] = [bench.create(), bench.create()];
    bench.toggle(loaded, range(3));
    const cache = await bench.start(100_000);
    const kinds = () => Array.from(cache.cachedValues()).flatMap(({ key }) => ('from' in key ? key.kind : []));
    const toggleBoth = (ends: readonly number[]): void => {
      for (const id of [loaded, written]) bench.toggle(id, ends);
      cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
      expect(bench.misses(cache)).toEqual([]);
    };
    bench.toggle(written, range(3));
    toggleBoth([4]);
    expect(kinds()).toEqual(['list', 'list']);
    toggleBoth(range(uncountedEdgesMax, 5));
    expect(kinds().sort()).toEqual(['count', 'count', 'list', 'list']);
    toggleBoth(range(uncountedEdgesMax + 4));
    expect(kinds()).toEqual([]);
  },
);

test.each([
  { list: 'a prefix', length: 1, ahead: 0 },
  { list: 'a list from a later index', length: 3, ahead: 1 },
])('$list does not replace its count', ({ length, ahead }) => {
  const bench = new Bench();
  const from = bench.create();
  bench.toggle(from, range(2));
  const cache = new GraphCache({ bytesMax: 10_000, horizon: 2 as LogIndex });
  const [list, count] = [{ kind: 'list', from, type, length } as const, { kind: 'count', from, type } as const];
  cache.fill(list, bench.graph.value(list), (cache.appliedIndex + ahead) as LogIndex);
  cache.fill(count, bench.graph.value(count), cache.appliedIndex);
  expect(cache.count(from, type)).toBe(2);
});

test('every edge of a list is known that is longer than a prefix, or outgrows one', async () => {
  const bench = new Bench();
  const [long, growing] = [bench.create(), bench.create()];
  bench.toggle(long, range(edgesHeldMax + 500));
  bench.toggle(growing, range(edgesHeldMax - 1));
  let tick = 0;
  bench.meanwhile = () => bench.toggle(long, [++tick * 100, 10_000 + tick]);
  const cache = await bench.start(8_000_000);
  bench.meanwhile = () => undefined;
  for (const to of range(3, 20_000)) bench.toggle(growing, [to]);
  const stranger = 99_999 as EntityId;
  await expect.poll(() => [long, growing].map((id) => cache.association(id, type, stranger))).toEqual([null, null]);
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache)).toEqual([]);
});

test('pictures are cached only when they are read, and never displace the graph', async () => {
  const bench = new Bench();
  const pictures = (): EntityId[] => range(10).map(() => bench.create(fileEntityType, 'x'.repeat(20_000)));
  const older = pictures();
  const cache = await bench.start(100_000);
  const all = [...older, ...pictures()].map((id): CacheKey => ({ kind: 'entity', id }));
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache)).toEqual(all);
  for (const key of all) cache.fill(key, bench.graph.value(key), cache.appliedIndex);
  expect(bench.misses(cache)).toEqual(all.slice(0, 16));
  expect(cache.coverage.isWhole).toBe(true);
});

test('what is deleted makes space, and a cache stops being whole only when the graph outgrows it', async () => {
  const bench = new Bench();
  const cache = await bench.start(20_000);
  for (const _ of range(1_000)) {
    const id = bench.create();
    bench.toggle(id, [1, 2]);
    bench.toggle(id, [1, 2]);
    bench.remove(id);
  }
  cache.assertInvariants();
  expect([cache.coverage.isWhole, cache.stats().entries]).toEqual([true, 0]);
  for (const _ of range(300)) bench.create();
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(cache.coverage.isWhole).toBe(false);
  expect(bench.misses(cache).length).toBeGreaterThan(100);
});

test('of a graph that is larger than the cache, the newest entities are loaded with their lists', async () => {
  const bench = new Bench();
  const people = range(500).map(() => bench.create());
  for (const id of people) bench.toggle(id, range(3));
  const cache = await bench.start(28_000);
  const isCached = (id: EntityId): boolean => cache.entity(id) !== undefined && cache.list(id, type, 3) !== undefined;
  expect([cache.coverage.isWhole, cache.coverage.isPartial]).toEqual([false, true]);
  expect(people.slice(-150).every(isCached)).toBe(true);
  expect(people.slice(0, 330).some(isCached)).toBe(false);
});

test.each([
  ['is larger than the cache', 500, false],
  ['outgrows the cache', 80, false],
  ['is larger than the cache, unlike that of another node', 500, true],
  ['was copied and outgrows the cache', 80, true],
])('of a graph that %s, the newest entities are evicted last', async (_, count, hasPeer) => {
  const bench = new Bench();
  const people = range(count).map(() => bench.create());
  for (const id of people) bench.toggle(id, range(3));
  if (hasPeer) bench.peers.set('n2', await bench.startPeer(1_000_000));
  const cache = await bench.start(40_000);
  expect(cache.coverage.isWhole).toBe(count === 80);
  const held = (): EntityId[] => people.filter((id) => cache.holds({ kind: 'entity', id }));
  const loaded = held().length;
  while (held().length > loaded / 2) {
    const key = { kind: 'entity', id: bench.create() } as const;
    cache.fill(key, bench.graph.value(key), cache.appliedIndex);
  }
  expect(held()).toEqual(people.slice(-held().length));
  cache.assertInvariants();
});

test('of a graph that is larger than the cache, a small type is loaded as a whole, and nothing old of the others', async () => {
  const bench = new Bench();
  const people = range(40).map(() => bench.create('User', '', true));
  for (const [nth, id] of people.entries()) bench.toggle(id, range(nth % 8 === 0 ? 50 : 2));
  // The statuses alone are more than the cache holds.
  const [photos = [], statuses = []] = ['Photo', 'Status'].map((each) => range(1_500).map(() => bench.create(each)));
  const cache = await bench.start(85_000);
  const keysOf = (id: EntityId): CacheKey[] => [
    { kind: 'entity', id },
    { kind: 'unique', type: 'User', key: `${id}` },
    { kind: 'list', from: id, type, length: 100 },
    { kind: 'list', from: id, type: 'likes', length: 100 },
    { kind: 'count', from: id, type: 'followedby' },
  ];
  expect(people.flatMap(keysOf).filter((key) => cache.valueAt(key) === undefined)).toEqual([]);
  expect(bench.loaded.filter((key) => key.kind === 'list' && key.type === 'followedby')).toEqual([]);
  const held = (ids: readonly EntityId[]): EntityId[] => ids.filter((id) => cache.holds({ kind: 'entity', id }));
  expect(held(statuses.slice(-900))).toHaveLength(900);
  // The newest ones show how large a photo is.
  expect(held(photos)).toEqual(photos.slice(-8));
  bench.misses(cache);
});

/** The share of 1,000 absent values of each kind that the cache answers. */
function knownAbsent(cache: GraphCache, ids: readonly EntityId[]): number {
  const answers = range(1_000).flatMap((nth) => {
    const id = ids[nth % ids.length] ?? (0 as EntityId);
    return [
      cache.entity((id + nth) as EntityId) === null,
      cache.unique('User', `nobody ${nth}`) === null,
      cache.count(id, `unused ${nth}`) === 0,
    ];
  });
  return answers.filter(Boolean).length / answers.length;
}

test.each([
  ['is larger than the cache', true],
  ['outgrows the cache', false],
])('of a graph that %s, absent values stay known, and a small type stays whole', async (_, isLoaded) => {
  const bench = new Bench();
  const people = range(40).map(() => bench.create('User', '', true));
  const grow = (length: number): EntityId[] =>
    range(length).map((nth) => {
      const id = bench.create('Status', 'x'.repeat(100));
      bench.toggle(nth % 2 === 0 ? id : (people[nth % people.length] ?? id), [nth % 7]);
      return id;
    });
  const older = isLoaded ? grow(1_500) : [];
  bench.meanwhile = () => {
    if (isLoaded) bench.toggle(older[(bench.keys.size * 7) % older.length] ?? bench.create(), [1]);
  };
  const cache = await bench.start(100_000);
  const all = [...people, ...older, ...grow(isLoaded ? 300 : 1_800)];
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache).length).toBeGreaterThan(3_000);
  expect(knownAbsent(cache, all)).toBeGreaterThan(0.85);
  expect(['User', 'Status', 'Status|User'].map((each) => cache.coverage.coversType(each))).toEqual([
    true,
    false,
    false,
  ]);
  expect(people.filter((id) => !cache.entity(id))).toEqual([]);
  cache.assertInvariants();
});

test('of a graph that is far larger than the cache, absent values are known for the newest entities', async () => {
  const bench = new Bench();
  const people = range(3_000).map(() => bench.create());
  for (const id of people) bench.toggle(id, [1]);
  const cache = await bench.start(30_000);
  const isKnown = (id: EntityId): boolean => cache.count(id, 'likes') === 0;
  expect(people.slice(-500).filter(isKnown).length).toBeGreaterThan(400);
  expect(people.slice(0, 1_000).filter(isKnown)).toEqual([]);
  expect(cache.coverage.coversType('User')).toBe(false);
  expect(bench.misses(cache).length).toBeGreaterThan(5_000);
});

/** The oldest entities are `count` people. The filter of a cache of 20,000 bytes is full long before it reaches them. */
function withOldPeople(count: number) {
  const bench = new Bench();
  const people = range(count).map(() => bench.create());
  for (const _ of range(3_000)) bench.create('Status');
  return { bench, people };
}

/** Whether the cache takes people to be whole. If so, it must have exactly those that exist. */
function hasAllPeople({ graph }: Bench, cache: GraphCache): boolean {
  if (!cache.coverage.coversType('User')) return false;
  const ids = [...cache.idsOfType('User')].filter((id) => id !== null);
  const people = [...graph.entities.values()].filter((entity) => entity.type === 'User');
  expect(ids.sort((one, other) => one - other).map((id) => cache.entity(id))).toEqual(people);
  return true;
}

test.each([
  ['alone', null],
  ['beside a node that holds the graph', (peer: Peer) => peer],
  [
    'beside a node with another format',
    (peer: Peer): Peer =>
      (request) =>
        peer({ ...request, format: 0 }),
  ],
])('a small type that changes is whole although the filter does not reach it, %s', async (_, changed) => {
  const { bench, people } = withOldPeople(20);
  if (changed !== null) bench.peers.set('n2', changed(await bench.startPeer(4_000_000)));
  let tick = 0;
  bench.meanwhile = () => {
    // Some are deleted while their page is under way, and others while their values are.
    const [id] = people.splice((++tick * 7) % people.length, 1, bench.create());
    if (id !== undefined) bench.remove(id);
  };
  const oldest = people.splice(0, 10);
  const cache = await bench.start(20_000);
  expect(oldest.filter((id) => cache.coverage.coversCount(id, type))).toEqual([]);
  expect(hasAllPeople(bench, cache)).toBe(true);
  expect(['Status', 'Status|User', 'Photo|User'].map((each) => cache.coverage.coversType(each))).toEqual([
    false,
    false,
    true,
  ]);
  bench.misses(cache);
  cache.clear(cache.appliedIndex);
  expect(cache.coverage.coversType('User')).toBe(false);
});

test('an old type is whole although its entities are deleted while they are loaded', async () => {
  const { bench, people } = withOldPeople(20);
  const deleted: EntityId[] = [];
  bench.meanwhile = () => {
    const last = bench.loaded.at(-1);
    if (last?.kind !== 'entity' || !people.includes(last.id) || deleted.includes(last.id)) return;
    deleted.push(last.id);
    bench.remove(last.id);
  };
  expect(hasAllPeople(bench, await bench.start(20_000))).toBe(true);
  expect(deleted.length).toBeGreaterThan(2);
});

test('an old type is not whole if it is too large, or once it has grown too much', async () => {
  const large = withOldPeople(200).bench;
  expect(hasAllPeople(large, await large.start(20_000))).toBe(false);
  const { bench } = withOldPeople(20);
  const cache = await bench.start(20_000);
  // A type is judged when one of its entities is about to be evicted, so the cache must turn over.
  const states = range(400).map(() => (bench.create(), hasAllPeople(bench, cache)));
  expect([states[0], states.at(-1)]).toEqual([true, false]);
});

test('a long list that loses the record of an edge no longer tells which edges are absent', async () => {
  const bench = new Bench();
  const long = bench.create();
  bench.toggle(long, range(edgesHeldMax + 500));
  const cache = await bench.start(5_000_000);
  expect(cache.association(long, type, 99_999 as EntityId)).toBeNull();
  while (cache.coverage.hasEdgeRecords(long, type)) {
    bench.create('Status', 'x'.repeat(10_000));
    expect(cache.count(long, type)).toBe(edgesHeldMax + 500);
  }
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(bench.misses(cache).some(({ kind }) => kind === 'association')).toBe(true);
});

/** A graph with a node that holds it. Each answer is followed by a write. */
async function withPeer(): Promise<{ readonly bench: Bench; readonly peer: Peer }> {
  const bench = new Bench();
  const people = range(150).map(() => bench.create());
  people.forEach((id, nth) => bench.toggle(id, range(1 + (nth % 20))));
  const peer = await bench.startPeer(400_000);
  let tick = 0;
  bench.meanwhile = () => bench.toggle(people[(++tick * 7) % people.length] ?? bench.create(), [1, 30]);
  return { bench, peer };
}

function expectWhole(bench: Bench, cache: GraphCache, source: 'a node' | 'the database'): void {
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  cache.assertInvariants();
  expect([cache.coverage.isWhole, bench.misses(cache)]).toEqual([true, []]);
  expect(bench.queried.has('entities')).toBe(source === 'the database');
}

test('a cache is copied with its long lists and the ids of its pictures, while all of them change', async () => {
  const bench = new Bench();
  const long = bench.create();
  bench.toggle(long, range(edgesHeldMax + 500));
  const pictures = range(5_000).map(() => bench.create(fileEntityType));
  bench.peers.set('n2', await bench.startPeer(8_000_000));
  let tick = 0;
  bench.meanwhile = () => {
    bench.toggle(long, [++tick * 100, 20_000 + tick]);
    bench.write(pictures.splice(tick * 100, 1).map((id) => ({ kind: 'entity-removed', id, type: fileEntityType })));
    pictures.push(bench.create(fileEntityType));
  };
  const cache = await bench.start(8_000_000);
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect(tick).toBeGreaterThan(5);
  expect([bench.loaded, [...bench.queried], cache.association(long, type, 99_999 as EntityId)]).toEqual([[], [], null]);
  expect(bench.misses(cache)).toEqual(pictures.map((id) => ({ kind: 'entity', id })));
});

test('a long list whose transfer breaks off is loaded from the database', async () => {
  const bench = new Bench();
  const long = bench.create();
  bench.toggle(long, range(edgesHeldMax + 500));
  const peer = await bench.startPeer(8_000_000);
  let requests = 0;
  bench.peers.set('n2', (request) => peer(++requests < 4 ? request : { ...request, format: 0 }));
  const cache = await bench.start(8_000_000);
  expectWhole(bench, cache, 'the database');
  expect(cache.association(long, type, 99_999 as EntityId)).toBeNull();
});

test('the next page is asked for before the last one is taken', async () => {
  const { bench, peer } = await withPeer();
  using take = vi.spyOn(CacheTransfer.prototype, 'take');
  const takenAtRequest: number[] = [];
  bench.peers.set('n2', (request) => {
    if (request.page !== null) takenAtRequest.push(take.mock.calls.length);
    return peer(request);
  });
  expectWhole(bench, await bench.start(400_000), 'a node');
  expect(takenAtRequest.slice(0, 4)).toEqual([0, 0, 1, 2]);
});

test('a page that fails is asked for again', async () => {
  const { bench, peer } = await withPeer();
  let requests = 0;
  bench.peers.set('n2', (request) => (++requests === 3 ? Promise.reject(new Error('lost')) : peer(request)));
  expectWhole(bench, await bench.start(400_000), 'a node');
});

test('if a sender restarts, the transfer begins again at another node', async () => {
  const { bench, peer } = await withPeer();
  bench.peers.set('n2', peer);
  // This cache has the same values in another order.
  const restarted = await bench.startPeer(400_000);
  let requests = 0;
  bench.peers.set('n2', (request) => (++requests < 5 ? peer : restarted)(request)).set('n3', peer);
  expectWhole(bench, await bench.start(400_000), 'a node');
  expect(requests).toBe(5);
});

test.each<[string, (peer: Peer) => Peer]>([
  ['has another format', (peer) => (request) => peer({ ...request, format: request.format + 1 })],
  ['refuses it', () => () => Promise.reject(new LinkError({ kind: 'answered', code: 'BAD_INPUT', message: '' }))],
  [
    'does not answer',
    () => () => Promise.reject(new LinkError({ kind: 'timeout', code: 'LINK_TIMEOUT', message: '' })),
  ],
  ['is loading, and does not lead', () => async () => ({ kind: 'refusal', isLoading: true })],
])('if the other node %s, the database is read', async (_, changed) => {
  const { bench, peer } = await withPeer();
  bench.peers.set('n2', changed(peer));
  expectWhole(bench, await bench.start(400_000), 'the database');
});

test('a thread waits for the cache of its member', async () => {
  const { bench, peer } = await withPeer();
  let requests = 0;
  bench.peers.set('n2', () => expect.unreachable('another node is asked'));
  bench.peers.set('own', async (request) => (++requests < 4 ? { kind: 'refusal', isLoading: true } : peer(request)));
  expectWhole(bench, await bench.start(400_000), 'a node');
});

test('a cache that fills up during a transfer is not whole', async () => {
  const { bench, peer } = await withPeer();
  bench.peers.set('n2', (request) => {
    if (request.page !== null) bench.create('User', 'x'.repeat(5_000));
    return peer(request);
  });
  const cache = await bench.start(160_000);
  cache.tail.trim({ keepAfter: cache.appliedIndex, bytesMax: 0, entriesMax: 0 });
  expect([cache.coverage.isWhole, cache.coverage.isPartial]).toEqual([false, true]);
  expect(bench.misses(cache).length).toBeGreaterThan(0);
});
