import { expect, test, vi } from 'vitest';
import * as fc from 'fast-check';
import type { Entity, Properties, Association } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import type { CacheValue, ListPrefix } from '#server/graph/cache-key.ts';
import type { Effect } from '#server/graph/payload/log-payload.ts';
import { PackedEntities, EdgeLists, edgesHeldMax } from './packed-values.ts';
import { rollForward } from './values-in-tail.ts';

function person(id: number, properties: Properties = { name: `Person ${id}` }): Entity {
  const times = { createdAt: 1_700_000_000_000 + id, updatedAt: 1_700_000_000_001 + id };
  return {
    id: id as EntityId,
    type: 'User',
    properties,
    ...times,
    version: id as LogIndex,
    deletingKey: null,
  };
}

test('each position returns its own entity, also where the objects of two positions exclude each other', () => {
  const entities = new PackedEntities();
  const positions = Array.from({ length: 40_000 }, (_, id) => entities.add(person(id)));
  // The second time, some are read from their objects.
  for (const [id, position] of [...positions.entries(), ...positions.entries()])
    expect(entities.get(position).id).toBe(id);
  expect(entities.get(positions[7] ?? -1)).toEqual(person(7));
});

test('a position that is used again returns the new entity', () => {
  const entities = new PackedEntities();
  const position = entities.add(person(1));
  expect(entities.get(position)).toEqual(person(1));
  entities.remove(position);
  expect(() => entities.get(position)).toThrow();
  expect(entities.add(person(2))).toBe(position);
  expect(entities.get(position)).toEqual(person(2));
});

test.each([
  ['of any JSON type', { flag: false, tags: ['a', 1, null], nested: { deep: { more: [] } }, price: 1.5e300 }],
  ['with unusual texts', { emoji: '👩🏽‍🚀', half: '\ud83d', quote: '"\\\u0000\u2028', long: 'ö'.repeat(5_000) }],
  ['with unusual names', JSON.parse('{ "__proto__": "a", "2": "b", "1": "c", "constructor": "d" }') as Properties],
])('properties %s come back as they were', (_what, properties) => {
  const entities = new PackedEntities();
  const position = entities.add(person(1, properties));
  for (const found of [entities.get(position), entities.get(position)])
    expect(found).toStrictEqual(person(1, properties));
});

test('the properties of a large entity are parsed once, when they are first read, even after its removal', () => {
  const entities = new PackedEntities();
  const large = { ...person(1, { text: 'line\n'.repeat(1_000) }), deletingKey: 'a\nb' };
  const position = entities.add(large);
  using parse = vi.spyOn(JSON, 'parse');
  const parsedCharacters = (): number => parse.mock.calls.reduce((sum, [text]) => sum + text.length, 0);
  const found = entities.get(position);
  expect([found.type, found.deletingKey]).toEqual(['User', 'a\nb']);
  expect(parsedCharacters()).toBeLessThan(100);
  entities.remove(position);
  for (const copy of [{ ...found }, structuredClone(found)]) expect(copy).toStrictEqual(large);
  expect(Math.floor(parsedCharacters() / JSON.stringify(large.properties).length)).toBe(1);
});

/** Goal: packed prefixes behave like the plain ones of `rollForward`. Method: the same random edges are put and removed in both. */

const from = 1 as EntityId;
const owner = { from, type: 'friend' };

function edge(to: number, time: number, properties: Association['properties'] = {}): Association {
  return { from, type: 'friend', to: to as EntityId, time, properties, version: time as LogIndex };
}

const change = fc.record({
  to: fc.integer({ min: 1, max: 100 }),
  time: fc.integer({ min: 1, max: 300 }),
  kind: fc.constantFrom('put', 'put', 'put', 'put with properties', 'remove'),
});

test('a packed prefix is rolled forward as a plain one is', () => {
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
    const lists = new EdgeLists();
    let list = lists.add(sorted);
    for (const step of steps) {
      const association = edge(step.to, step.time, step.kind === 'put' ? {} : { note: step.time });
      const effect: Effect =
        step.kind === 'remove'
          ? { kind: 'association-removed', from, type: 'friend', to: association.to }
          : { kind: 'association-put', association };
      plain = rollForward(plain, [effect]);
      // `isNew` may be false for a new edge: the list is then searched for it.
      const isNew = step.time % 2 === 0 && lists.edge(owner, list, association.to) === null;
      list =
        step.kind === 'remove'
          ? lists.remove(list, association.to)
          : lists.put(list, association, { complete, isNew }).position;
      expect(lists.newest(owner, list, 1000)).toEqual((plain as { prefix: ListPrefix }).prefix.edges);
    }
    // Edges that left the prefix take no memory any more.
    const fresh = new EdgeLists();
    expect(lists.bytes(list)).toBe(fresh.bytes(fresh.add((plain as { prefix: ListPrefix }).prefix.edges)));
    expect(lists.edge(owner, list, 50 as EntityId)).toEqual(
      (plain as { prefix: ListPrefix }).prefix.edges.find(({ to }) => to === 50) ?? null,
    );
  });
  fc.assert(property, { numRuns: 60 });
});

test('a complete list that outgrows its bound drops its oldest edges and is complete no more', () => {
  const lists = new EdgeLists();
  const edges = Array.from({ length: edgesHeldMax }, (_, position) =>
    edge(20_000 - position, 20_000 - position, { n: position }),
  );
  const list = lists.add(edges);
  expect(lists.put(list, edge(20_000, 20_001), { complete: true, isNew: false }).complete).toBe(true);
  expect(lists.put(list, edge(40_000, 40_000), { complete: true, isNew: false })).toEqual({
    position: list,
    complete: false,
  });
  const held = lists.newest(owner, list, edgesHeldMax);
  expect(held.length).toBeLessThan(edgesHeldMax);
  expect(held.length, 'a path follows up to 10,000').toBeGreaterThan(10_000);
  expect(held.slice(0, 3).map(({ to }) => to)).toEqual([40_000, 20_000, 19_999]);
  // A dropped edge loses its properties: when it is put again without any, it has none.
  const bytes = lists.bytes(list);
  lists.put(list, edge(20_000 - edgesHeldMax + 1, 50_000), { complete: false, isNew: false });
  expect(lists.newest(owner, list, 1)[0]?.properties).toEqual({});
  expect(lists.bytes(list) - bytes).toBeLessThan(60);
});

test('a change of a long list does not look at the properties of all its edges', () => {
  const lists = new EdgeLists();
  let looks = 0;
  const looked = {
    get note() {
      looks += 1;
      return 'x';
    },
  };
  const edges = Array.from({ length: 1_000 }, (_, position) => edge(10_000 - position, 10_000 - position, looked));
  const list = lists.add(edges);
  lists.bytes(list);
  looks = 0;
  lists.put(list, edge(20_000, 20_000, looked), { complete: true, isNew: true });
  lists.bytes(list);
  expect(looks).toBeLessThan(10);
});

test('more edges than are held at most are cut when they come', () => {
  const lists = new EdgeLists();
  const edges = Array.from({ length: edgesHeldMax + 5 }, (_, position) => edge(20_000 - position, 20_000 - position));
  expect(lists.length(lists.add(edges))).toBe(edgesHeldMax);
});

test('the empty list takes no memory', () => {
  const lists = new EdgeLists();
  const list = lists.add([]);
  expect([lists.bytes(list), lists.length(list), lists.newest(owner, list, 5)]).toEqual([0, 0, []]);
});
