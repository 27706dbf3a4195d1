import { expect, test } from 'vitest';
import type { CacheKey } from '#server/graph/cache-key.ts';
import type { Effect, AppliedEntry } from '#server/graph/payload/log-payload.ts';
import type { Association, Entity } from '#server/graph/entity.ts';
import { idsPerEntryMax, type EntityId, type LogIndex, type NodeId, type Term } from '#server/graph/identifiers.ts';
import { indexShare } from '#server/graph/limits.ts';
import { logged } from '#server/graph/testing/logged.ts';
import { GraphCache } from './graph-cache.ts';
import { wordsShape } from './indexes/index-shapes.ts';
import { defineIndex } from './indexes/ordered-index.ts';

const at = (index: number): LogIndex => index as LogIndex;
/** The id of an entity that entry 1 creates. */
const id = (number: number): EntityId => (idsPerEntryMax + number) as EntityId;
const ann = id(1);
const bob = id(2);

function cacheAt(index: number, bytesMax = 1_000_000): GraphCache {
  return new GraphCache({ bytesMax, horizon: at(index) });
}

function entry(index: number, ...effects: Effect[]): AppliedEntry {
  const record = { key: `${index}`, hash: '', outcome: { kind: 'done', results: [] }, effects } as const;
  const payload = { kind: 'mutations', time: 1, leader: 'n1' as NodeId, records: [record] } as const;
  return { index: at(index), term: 1 as Term, payload };
}

function apply(cache: GraphCache, entry: AppliedEntry): void {
  cache.apply(logged(entry));
}

function user(number: number): Entity {
  return {
    id: id(number),
    type: 'User',
    properties: { name: `${number}` },
    createdAt: 1,
    updatedAt: 1,
    version: at(1),
    deletingKey: null,
  };
}

function edge(from: number, to: number, time: number, type = 'friend'): Association {
  return { from: id(from), type, to: id(to), time, properties: {}, version: at(1) };
}

function put(association: Association): Effect {
  return { kind: 'association-put', association };
}

const friends: CacheKey = { kind: 'list', from: ann, type: 'friend', length: 2 };

test('absent and empty are values, not misses', () => {
  const cache = cacheAt(5);
  cache.fill({ kind: 'entity', id: ann }, { kind: 'entity', entity: null }, at(5));
  cache.fill({ kind: 'unique', type: 'User', key: 'ann' }, { kind: 'unique', id: null }, at(5));
  cache.fill(friends, { kind: 'list', prefix: { edges: [], complete: true } }, at(5));
  expect([cache.entity(ann), cache.unique('User', 'ann')]).toEqual([null, null]);
  expect(cache.list(ann, 'friend', 20)).toEqual({ edges: [], complete: true });
  expect([cache.entity(bob), cache.unique('Photo', 'ann')]).toEqual([undefined, undefined]);
  expect(cache.stats()).toMatchObject({ entries: 3, hits: 3, misses: 2 });
});

test('a list answers counts and single edges: present in it, absent from a complete one, unknown past the end of another', () => {
  const cache = cacheAt(5);
  cache.fill(friends, { kind: 'list', prefix: { edges: [edge(1, 3, 30), edge(1, 2, 20)], complete: true } }, at(5));
  const cut: CacheKey = { ...friends, from: bob };
  cache.fill(cut, { kind: 'list', prefix: { edges: [edge(2, 3, 30)], complete: false } }, at(5));
  expect([cache.count(ann, 'friend'), cache.count(bob, 'friend')]).toEqual([2, undefined]);
  expect(cache.association(ann, 'friend', bob)).toEqual(edge(1, 2, 20));
  expect([cache.association(ann, 'friend', id(9)), cache.association(bob, 'friend', id(9))]).toEqual([null, undefined]);
});

test('the time of the newest edge follows each change of its list, also when it is remembered', () => {
  const cache = cacheAt(5);
  const times = () => [undefined, { time: 30, to: id(3) }].map((after) => cache.newest(ann, 'friend', 'time', after));
  cache.fill(friends, { kind: 'list', prefix: { edges: [], complete: true } }, at(5));
  expect(times()).toEqual([null, null]);
  apply(cache, entry(6, put(edge(1, 2, 20))));
  expect(times()).toEqual([20, 20]);
  apply(cache, entry(7, put(edge(1, 3, 30))));
  expect(times()).toEqual([30, 20]);
  apply(cache, entry(8, { kind: 'association-removed', from: ann, type: 'friend', to: id(3) }));
  expect(times()).toEqual([20, 20]);
  cache.clear(at(20));
  expect(times()).toEqual([undefined, undefined]);
});

test('a list answers as far as it reaches', () => {
  const cache = cacheAt(5);
  const edges = [edge(1, 4, 40), edge(1, 3, 30), edge(1, 2, 20)];
  cache.fill(friends, { kind: 'list', prefix: { edges, complete: false } }, at(5));
  expect(cache.list(ann, 'friend', 2)).toEqual({ edges: edges.slice(0, 2), complete: false });
  expect(cache.list(ann, 'friend', 3)).toEqual({ edges, complete: false });
  expect(cache.list(ann, 'friend', 4)).toBeUndefined();
});

test('a new entity is known with its empty lists and counts, and its key', () => {
  const cache = cacheAt(0);
  apply(
    cache,
    entry(
      1,
      { kind: 'entity-put', entity: user(1), created: true },
      { kind: 'key-put', type: 'User', key: 'ann', id: ann },
    ),
  );
  expect([cache.entity(ann), cache.unique('User', 'ann'), cache.count(ann, 'friend')]).toEqual([user(1), ann, 0]);
  expect(cache.association(ann, 'likes', bob)).toBeNull();
  // A user has none of the lists that start at statuses.
  expect(cache.count(ann, 'likedby')).toBe(0);
  apply(cache, entry(2, put(edge(1, 2, 7)), { kind: 'count-put', from: ann, type: 'friend', count: 1 }));
  expect([cache.count(ann, 'friend'), cache.list(ann, 'friend', 5)]).toEqual([
    1,
    { edges: [edge(1, 2, 7)], complete: true },
  ]);
});

test('what an entry says is cached when it is asked for', () => {
  const cache = cacheAt(0);
  apply(cache, entry(1, { kind: 'entity-put', entity: user(1), created: true }));
  apply(cache, entry(2));
  expect(cache.stats().entries).toBe(0);
  expect(cache.entity(ann)).toEqual(user(1));
  cache.tail.trim({ keepAfter: at(2), bytesMax: 0, entriesMax: 0 });
  expect([cache.entity(ann), cache.count(ann, 'friend')]).toEqual([user(1), undefined]);
});

test('the request that creates an entity reads it, and it is not cached for that', () => {
  const cache = cacheAt(0);
  apply(cache, entry(1, { kind: 'entity-put', entity: user(1), created: true }));
  expect(cache.entity(ann)).toEqual(user(1));
  expect(cache.stats()).toMatchObject({ entries: 0, hits: 1, misses: 0 });
});

test('of several counts of one list in an entry, the last one is true', () => {
  const cache = cacheAt(5);
  const old = 1 as EntityId;
  const count = (count: number): Effect => ({ kind: 'count-put', from: old, type: 'friend', count });
  apply(cache, entry(6, count(1), count(2), count(3)));
  expect(cache.count(old, 'friend')).toBe(3);
  expect([...cache.cachedValues()]).toMatchObject([{ value: { count: 3 } }]);
});

test('the list of a new entity answers for all its edges after one was asked for', () => {
  const cache = cacheAt(0);
  apply(cache, entry(1, { kind: 'entity-put', entity: user(1), created: true }, put(edge(1, 2, 7))));
  expect([cache.association(ann, 'friend', bob), cache.association(ann, 'friend', id(3))]).toEqual([
    edge(1, 2, 7),
    null,
  ]);
  expect(cache.stats().entries).toBe(1);
});

test.each(['before', 'after'] as const)('what an entry makes has its edges, told of %s it', (order) => {
  const cache = cacheAt(0);
  const created: Effect = { kind: 'entity-put', entity: user(1), created: true };
  const edges: readonly Effect[] = [put(edge(1, 2, 7)), { kind: 'count-put', from: ann, type: 'friend', count: 1 }];
  apply(cache, entry(1, ...(order === 'before' ? [...edges, created] : [created, ...edges])));
  expect(cache.list(ann, 'friend', 5)).toMatchObject({ edges: [{ to: bob }], complete: true });
  expect([cache.entity(ann), cache.count(ann, 'friend'), cache.count(ann, 'posted')]).toEqual([user(1), 1, 0]);
});

test('what people write to stays, though nobody looks at it here: the next leader will', () => {
  const cache = cacheAt(0, 60_000);
  cache.fill({ kind: 'entity', id: ann }, { kind: 'entity', entity: user(1) }, at(0));
  cache.fill({ kind: 'entity', id: bob }, { kind: 'entity', entity: user(2) }, at(0));
  const posts = 2_000;
  for (let index = 1; index <= posts; index++) {
    const status = (index * idsPerEntryMax) as EntityId;
    const posted: Effect = { kind: 'count-put', from: ann, type: 'posted', count: index };
    const created: Effect = { kind: 'entity-put', entity: { ...user(1), id: status, type: 'Status' }, created: true };
    apply(cache, entry(index, created, put({ ...edge(1, 2, index, 'posted'), to: status }), posted));
    // Each status is read once, after the next one was posted.
    if (index > 1) expect(cache.entity((status - idsPerEntryMax) as EntityId)).toMatchObject({ type: 'Status' });
  }
  cache.tail.trim({ keepAfter: at(posts), bytesMax: 0, entriesMax: 0 });
  expect([cache.entity(ann), cache.count(ann, 'posted')]).toEqual([user(1), posts]);
  // There were no writes to bob or to the first status, so both were evicted.
  const firstStatus = idsPerEntryMax as EntityId;
  expect([cache.entity(bob), cache.entity(firstStatus)]).toEqual([undefined, undefined]);
});

test('a value from behind is rolled forward, and refused where the tail does not reach back', () => {
  const cache = cacheAt(10);
  apply(cache, entry(11, put(edge(1, 2, 20))));
  apply(cache, entry(12, put(edge(1, 3, 30))));
  const old = { kind: 'list', prefix: { edges: [], complete: true } } as const;
  expect(cache.fill(friends, old, at(9))).toBe(false);
  expect(cache.fill(friends, old, at(11))).toBe(true);
  expect(cache.list(ann, 'friend', 5)?.edges.map(({ to }) => to)).toEqual([id(3)]);
  cache.tail.trim({ keepAfter: at(12), bytesMax: 0, entriesMax: 0 });
  expect(cache.fill({ ...friends, from: bob }, old, at(11))).toBe(false);
});

test('a value from ahead is a miss until its index is applied, and no earlier entry touches it', () => {
  const cache = cacheAt(10);
  cache.fill({ kind: 'count', from: ann, type: 'friend' }, { kind: 'count', count: 5 }, at(12));
  expect(cache.count(ann, 'friend')).toBeUndefined();
  expect(cache.valueAt({ kind: 'count', from: ann, type: 'friend' })?.asOfIndex).toBe(12);
  apply(cache, entry(11, { kind: 'count-put', from: ann, type: 'friend', count: 4 }));
  expect([...cache.cachedValues()]).toMatchObject([{ value: { kind: 'count', count: 5 }, asOfIndex: 12 }]);
  apply(cache, entry(12, { kind: 'count-put', from: ann, type: 'friend', count: 5 }));
  expect(cache.count(ann, 'friend')).toBe(5);
  apply(cache, entry(13, { kind: 'count-put', from: ann, type: 'friend', count: 6 }));
  expect([cache.count(ann, 'friend'), cache.valueAt({ kind: 'count', from: ann, type: 'friend' })?.asOfIndex]).toEqual([
    6, 13,
  ]);
});

test('a prefix that lost its last edge says nothing, unless it was complete', () => {
  const cache = cacheAt(10);
  cache.fill(friends, { kind: 'list', prefix: { edges: [edge(1, 2, 20)], complete: false } }, at(10));
  cache.fill({ ...friends, from: bob }, { kind: 'list', prefix: { edges: [edge(2, 1, 20)], complete: true } }, at(10));
  const gone = (from: number, to: number): Effect => ({
    kind: 'association-removed',
    from: id(from),
    type: 'friend',
    to: id(to),
  });
  apply(cache, entry(11, gone(1, 2), gone(2, 1)));
  cache.assertInvariants();
  expect([cache.list(ann, 'friend', 0), cache.list(bob, 'friend', 5)]).toEqual([
    undefined,
    { edges: [], complete: true },
  ]);
  expect(cache.fill(friends, { kind: 'list', prefix: { edges: [], complete: false } }, at(11))).toBe(false);
});

test('a shorter answer does not replace a longer one', () => {
  const cache = cacheAt(10);
  const edges = [edge(1, 3, 30), edge(1, 2, 20)];
  cache.fill(friends, { kind: 'list', prefix: { edges, complete: false } }, at(10));
  cache.fill(
    { ...friends, length: 1 },
    { kind: 'list', prefix: { edges: edges.slice(0, 1), complete: false } },
    at(10),
  );
  expect(cache.list(ann, 'friend', 2)?.edges).toEqual(edges);
});

test('the values that entries have replaced are known for earlier indexes, except for the oldest ones', () => {
  const cache = cacheAt(5, 20_000_000);
  const people = Array.from({ length: 1_200 }, (_, nth) => ({ ...user(nth), properties: { bio: 'x'.repeat(10_000) } }));
  for (const entity of people) cache.fill({ kind: 'entity', id: entity.id }, { kind: 'entity', entity }, at(5));
  const change = (nth: number): Effect => ({ kind: 'entity-put', entity: user(nth), created: false });
  for (let nth = 0; nth < people.length; nth += 3)
    apply(cache, entry(cache.appliedIndex + 1, ...[nth, nth + 1, nth, nth + 2].map(change)));
  const past = people.map((each) => cache.pastValue({ kind: 'entity', id: each.id }, at(5)));
  expect(past.slice(-400)).toEqual(people.slice(-400).map((entity) => ({ kind: 'entity', entity })));
  expect(past.slice(0, 300).filter((value) => value !== undefined)).toHaveLength(0);
});

test('a cache that has been full uses the memory of indexes, until they need it', () => {
  const cache = cacheAt(5, 100_000);
  const allBytes = cache.bytesMax * (1 + indexShare);
  cache.coverage.track(at(5));
  let filled = 0;
  const fill = () => cache.fill({ kind: 'entity', id: id(++filled) }, { kind: 'entity', entity: user(filled) }, at(5));
  for (; !cache.hasBeenFull; fill())
    expect(cache.stats().bytes, 'a whole cache could not give that memory back').toBeLessThanOrEqual(cache.bytesMax);
  for (let nth = 0; nth < 3_000; nth++) fill();
  expect(cache.stats().bytes).toBeGreaterThan(allBytes - 200);
  expect(cache.freeBytes).toBe(0);

  const index = cache.indexes.begin(defineIndex(wordsShape({ type: 'User', properties: [] }), { kind: 'type' }));
  for (let nth = 1; nth < 200; nth++) cache.indexes.put(index, `${nth}`.padEnd(50), [id(nth)]);
  cache.makeSpace();
  expect(cache.indexes.bytes).toBeGreaterThan(10_000);
  expect(cache.stats().bytes + cache.indexes.bytes).toBeLessThanOrEqual(allBytes);

  for (let nth = 200; nth < 600; nth++) cache.indexes.put(index, `${nth}`.padEnd(50), [id(nth)]);
  cache.makeSpace();
  expect(cache.indexes.bytes, 'indexes now displace values').toBeGreaterThan(1.5 * indexShare * cache.bytesMax);
  expect(cache.stats().bytes + cache.indexes.bytes).toBeLessThanOrEqual(allBytes);
  expect(cache.freeBytes).toBeLessThan(200);
});

test('a cache whose owner raises its size stays whole', () => {
  const cache: GraphCache = new GraphCache({
    bytesMax: 10_000,
    horizon: at(5),
    onNearlyFull: (graphBytes) => cache.raiseBytesMax(Math.min(2 * graphBytes, 100_000)),
  });
  cache.coverage.track(at(5));
  for (let nth = 1; !cache.hasBeenFull; nth++)
    cache.fill({ kind: 'entity', id: id(nth) }, { kind: 'entity', entity: user(nth) }, at(5));
  expect(cache.bytesMax).toBe(100_000);
  expect(cache.stats().bytes).toBeGreaterThan(99_000);
});

test('indexes take the memory that the graph leaves free, and give it back', () => {
  const cache = cacheAt(5, 1_000_000);
  cache.coverage.track(at(5));
  for (let type = 0; cache.indexes.bytes < 2 * indexShare * cache.bytesMax; type++) {
    const index = cache.indexes.begin(defineIndex(wordsShape({ type: `T${type}`, properties: [] }), { kind: 'type' }));
    for (let nth = 1; nth < 500; nth++) cache.indexes.put(index, `word${nth}`, [id(nth)]);
    cache.makeSpace();
    expect(cache.indexes.size).toBe(type + 1);
  }
  for (let nth = 1; cache.filledShare < 0.95; nth++)
    cache.fill({ kind: 'entity', id: id(nth) }, { kind: 'entity', entity: user(nth) }, at(5));
  cache.makeSpace();
  expect(cache.hasBeenFull).toBe(false);
  expect(cache.stats().bytes + cache.indexes.bytes).toBeLessThanOrEqual(cache.bytesMax * (1 + indexShare));
});

test('a snapshot empties everything and moves on', () => {
  const cache = cacheAt(3);
  cache.fill({ kind: 'entity', id: ann }, { kind: 'entity', entity: user(1) }, at(3));
  cache.clear(at(50));
  expect([cache.appliedIndex, cache.horizon, cache.stats().entries, cache.entity(ann)]).toEqual([50, 50, 0, undefined]);
  cache.fill({ kind: 'entity', id: bob }, { kind: 'entity', entity: user(2) }, at(50));
});

test('types that no schema declares are cached like all others', () => {
  const cache = cacheAt(0);
  const count: CacheKey = { kind: 'count', from: ann, type: 'enemy' };
  expect(cache.count(ann, 'enemy')).toBeUndefined();
  expect(cache.fill(count, { kind: 'count', count: 1 }, at(0))).toBe(true);
  apply(cache, entry(1, { kind: 'count-put', from: ann, type: 'enemy', count: 2 }, put(edge(1, 2, 3, 'enemy'))));
  expect([cache.count(ann, 'enemy'), cache.count(ann, 'friend')]).toEqual([2, undefined]);
});

test('an entry out of its order is refused', () => {
  expect(() => apply(cacheAt(3), entry(5))).toThrow('entry 5 applied after 3');
});
