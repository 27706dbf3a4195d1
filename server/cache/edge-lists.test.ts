import { expect, test } from 'vitest';
import * as fc from 'fast-check';
import type { Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { CacheValue, ListPrefix } from '#server/graph/cache-key.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { timeMsMax, timeMsMin } from '#server/graph/limits.ts';
import { comparePositions } from '#server/graph/opaque-text.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { EdgeLists, edgesHeldMax } from './edge-lists.ts';
import { Handles } from './slabs.ts';
import { rollForward } from './values-in-tail.ts';

/** Goal: packed prefixes behave like the plain ones of `rollForward`. Method: the same random edges are put and removed in both. */

const from = 1 as EntityId;
const owner = { from, type: 'friend' };

class Lists extends EdgeLists {
  readonly #handles: Handles;

  constructor(handles = new Handles()) {
    super(handles);
    this.#handles = handles;
  }

  create(edges: readonly Association[]): number {
    const list = this.#handles.add();
    this.add(list, edges);
    return list;
  }
}

function edge(to: number, time: number, properties: Association['properties'] = {}): Association {
  return { from, type: 'friend', to: to as EntityId, time, properties, version: time as LogIndex };
}

const change = fc.record({
  to: fc.integer({ min: 1, max: 100 }),
  time: fc.integer({ min: 1, max: 300 }),
  kind: fc.constantFrom('put', 'put', 'put', 'put with properties', 'remove'),
});

test('a packed prefix is rolled forward as a plain one is', async () => {
  const edges = fc.uniqueArray(fc.tuple(fc.integer({ min: 1, max: 100 }), fc.integer({ min: 100, max: 200 })), {
    selector: ([to]) => to,
    maxLength: 80,
    size: 'max',
  });
  const changes = fc.array(change, { maxLength: 100, size: 'max' });
  const property = fc.property(edges, changes, fc.boolean(), (pairs, steps, complete) => {
    const sorted = pairs
      .map(([to, time]) => edge(to, time))
      .sort((left, right) => right.time - left.time || right.to - left.to);
    let plain: CacheValue = { kind: 'list', prefix: { edges: sorted, complete } };
    const lists = new Lists();
    const list = lists.create(sorted);
    for (const step of steps) {
      const association = edge(step.to, step.time, step.kind === 'put' ? {} : { note: step.time });
      const effect: Effect =
        step.kind === 'remove'
          ? { kind: 'association-removed', from, type: 'friend', to: association.to }
          : { kind: 'association-put', association };
      plain = rollForward(plain, [effect]);
      // `isNew` may be false for a new edge: the list is then searched for it.
      const isNew = step.time % 2 === 0 && lists.edge(owner, list, association.to) === null;
      if (step.kind === 'remove') lists.remove(list, association.to);
      else lists.put(list, association, { complete, isNew });
      expect(lists.head(owner, list, 1000)).toEqual((plain as { prefix: ListPrefix }).prefix.edges);
    }
    // Edges that left the prefix take no memory any more.
    expect(lists.bytes(list)).toBe(lists.bytes(lists.create((plain as { prefix: ListPrefix }).prefix.edges)));
    expect(lists.edge(owner, list, 50 as EntityId)).toEqual(
      (plain as { prefix: ListPrefix }).prefix.edges.find(({ to }) => to === 50) ?? null,
    );
  });
  await fc.assert(property, { numRuns: scaled(60) });
});

test('every edge of a long list is found after each change', async () => {
  const step = fc.record({
    to: fc.integer({ min: 1, max: 200 }),
    kind: fc.constantFrom('append', 'insert', 'keep the time', 'remove', 'load another list'),
  });
  const ends = Array.from({ length: 200 }, (_, nth) => (nth + 1) as EntityId);
  const edgesFrom = (first: number) => ends.slice(0, 135).map((nth) => edge(1 + ((first + nth) % 200), 200 - nth));
  const property = fc.property(fc.array(step, { maxLength: 20, size: 'max' }), fc.boolean(), (steps, complete) => {
    const lists = new Lists();
    let list = lists.create(edgesFrom(0));
    for (const [nth, { to, kind }] of steps.entries()) {
      if (kind === 'load another list') {
        lists.drop(list);
        list = lists.create(edgesFrom(to));
      } else if (kind === 'remove') lists.remove(list, to as EntityId);
      else {
        const times = {
          append: 1_000 + nth,
          insert: to,
          'keep the time': lists.edge(owner, list, to as EntityId)?.time,
        };
        lists.put(list, edge(to, times[kind] ?? 1), { complete, isNew: false });
      }
      const held = new Map(lists.head(owner, list, Infinity).map((each) => [each.to, each.time]));
      expect(ends.filter((end) => lists.edge(owner, list, end)?.time !== held.get(end))).toEqual([]);
    }
  });
  await fc.assert(property);
});

test('a complete list that outgrows its bound drops its oldest edges and is complete no more', () => {
  const lists = new Lists();
  const edges = Array.from({ length: edgesHeldMax }, (_, position) =>
    edge(20_000 - position, 20_000 - position, { n: position }),
  );
  const list = lists.create(edges);
  expect(lists.put(list, edge(20_000, 20_001), { complete: true, isNew: false })).toBe(true);
  const found = () => edges.slice(5_000, 5_100).map(({ to }) => lists.edge(owner, list, to));
  expect(found()).toEqual(edges.slice(5_000, 5_100));
  expect(lists.put(list, edge(40_000, 40_000), { complete: true, isNew: false })).toBe(false);
  expect(found()).toEqual(edges.slice(5_000, 5_100));
  const held = lists.head(owner, list, edgesHeldMax);
  expect(held.length).toBeLessThan(edgesHeldMax);
  expect(held.length, 'a path follows up to 10,000').toBeGreaterThan(10_000);
  expect(held.slice(0, 3).map(({ to }) => to)).toEqual([40_000, 20_000, 19_999]);
  // A dropped edge loses its properties: when it is put again without any, it has none.
  const bytes = lists.bytes(list);
  lists.put(list, edge(20_000 - edgesHeldMax + 1, 50_000), { complete: false, isNew: false });
  expect(lists.head(owner, list, 1)[0]?.properties).toEqual({});
  expect(lists.bytes(list) - bytes).toBeLessThan(60);
});

test('a change of a long list does not look at the properties of all its edges', () => {
  const lists = new Lists();
  let looks = 0;
  const looked = {
    get note() {
      looks += 1;
      return 'x'.repeat(200);
    },
  };
  const edges = Array.from({ length: 1_000 }, (_, position) => edge(10_000 - position, 10_000 - position, looked));
  const list = lists.create(edges);
  lists.bytes(list);
  looks = 0;
  lists.put(list, edge(20_000, 20_000, looked), { complete: true, isNew: true });
  lists.bytes(list);
  expect(looks).toBeLessThan(10);
});

test('more edges than are held at most are cut when they come', () => {
  const lists = new Lists();
  const edges = Array.from({ length: edgesHeldMax + 5 }, (_, position) => edge(20_000 - position, 20_000 - position));
  expect(lists.length(lists.create(edges))).toBe(edgesHeldMax);
});

test('the empty list takes no memory', () => {
  const lists = new Lists();
  const list = lists.create([]);
  expect([lists.bytes(list), lists.length(list), lists.head(owner, list, 5)]).toEqual([0, 0, []]);
});

test('lists that shrink to one edge and grow again stay apart, with shared and with own properties', async () => {
  const step = fc.record({
    nth: fc.nat(5),
    to: fc.integer({ min: 1, max: 3 }),
    properties: fc.option(fc.constantFrom({}, { value: 1 }, { value: -1 }, { note: 'x'.repeat(200) }), { freq: 2 }),
  });
  const lastVersion = (2 ** 41 - 1) as LogIndex;
  const property = fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
    const lists = new Lists();
    const held = new Map<number, { readonly list: number; readonly edges: readonly Association[] }>();
    for (const [time, { nth, to, properties }] of steps.entries()) {
      const { list, edges } = held.get(nth) ?? { list: lists.create([]), edges: [] };
      const others = edges.filter((each) => each.to !== to);
      const put = properties && { ...edge(to, time, properties), version: lastVersion };
      if (put === null) lists.remove(list, to as EntityId);
      else lists.put(list, put, { complete: true, isNew: false });
      held.set(nth, { list, edges: put === null ? others : [put, ...others] });
    }
    for (const { list, edges } of held.values()) expect(lists.head(owner, list, 5)).toEqual(edges);
  });
  await fc.assert(property);
});

test('all legal ends, times and versions come back, and a list is only as wide as its edges need', async () => {
  const around = (...bits: number[]) => bits.flatMap((each) => [2 ** each - 1, 2 ** each]);
  const drawn = fc.record({
    to: fc.oneof(fc.constantFrom(...around(31, 32, 42, 52), 2 ** 53 - 1), fc.integer({ min: 1, max: 2 ** 53 - 1 })),
    time: fc.oneof(
      fc.constantFrom(timeMsMin, -1, timeMsMax, ...around(0, 31, 32, 42)),
      fc.integer({ min: timeMsMin, max: timeMsMax }),
    ),
    version: fc.constantFrom(...around(0, 31, 32), 2 ** 41 - 1),
    properties: fc.constantFrom({}, {}, { value: 1 }, { half: '\ud83d', note: 'é😀'.repeat(50) }),
  });
  const property = fc.property(fc.uniqueArray(drawn, { selector: ({ to }) => to }), (all) => {
    const edges = all.map(({ to, time, version, properties }) => ({
      ...edge(to, time, properties),
      version: version as LogIndex,
    }));
    const lists = new Lists();
    const list = lists.create([]);
    for (const each of edges) lists.put(list, each, { complete: true, isNew: false });
    for (const [nth, each] of edges.entries()) {
      const left = edges.slice(nth).sort(comparePositions);
      const loaded = lists.create(left);
      for (const held of [list, loaded]) expect(lists.head(owner, held, Infinity)).toEqual(left);
      expect([lists.edge(owner, list, each.to), lists.bytes(list)]).toEqual([each, lists.bytes(loaded)]);
      lists.remove(list, each.to);
    }
  });
  await fc.assert(property, { numRuns: scaled(200) });
});

test('a list with one vote takes less than 32 bytes, whatever edges of other types have', () => {
  const lists = new Lists();
  lists.create(Array.from({ length: 5_000 }, (_, nth) => edge(9_000 - nth, 1, { nth })));
  expect(lists.bytes(lists.create([{ ...edge(1, 1, { value: 1 }), type: 'vote' }]))).toBeLessThan(32);
});
