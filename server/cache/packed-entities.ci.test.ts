import { expect, test, vi } from 'vitest';
import * as fc from 'fast-check';
import type { Entity, Properties } from '#server/graph/entity.ts';
import type { EntityId, LogIndex } from '#server/graph/identifiers.ts';
import { StoredJson } from '#server/graph/payload/large-properties.ts';
import { stepsFor } from '#server/graph/query/steps.ts';
import { PackedEntities } from './packed-entities.ts';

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

test('an entity that is read again and again stays an object, also during a scan', () => {
  const entities = new PackedEntities();
  const [position = -1, ...others] = Array.from({ length: 40_000 }, (_, id) => entities.add(person(id)));
  entities.get(position);
  for (const other of others.slice(0, 2_000)) entities.get(other);
  const kept = entities.get(position);
  for (const other of others.slice(2_000)) entities.get(other);
  expect(entities.get(position)).toBe(kept);
  entities.remove(position);
  expect(entities.get(entities.add(person(-1))).id).toBe(-1);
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

test('an entity with a long text is not copied when it is read, and stays true after its removal', () => {
  const entities = new PackedEntities();
  const long = person(1, { text: `é😀\ud83d${'line\n'.repeat(20_000)}` });
  const position = entities.add(long);
  using toString = vi.spyOn(StoredJson.prototype, 'toString');
  const found = entities.get(position);
  expect([stepsFor(found) > 500, entities.bytes(position) > 200_000, toString.mock.calls]).toEqual([true, true, []]);
  entities.remove(position);
  expect(entities.get(entities.add(person(2, { text: 'x'.repeat(2_000) }))).properties['text']).toHaveLength(2_000);
  expect({ ...found }).toStrictEqual(long);
});

test('any entity comes back from its text, also when there are more sets of names than layouts', async () => {
  const name = fc.oneof(fc.constantFrom('__proto__', 'constructor', '1', 'a', ']', '\n'), fc.string());
  const drawn = fc.record({
    type: fc.constantFrom('User', 'Status'),
    deletingKey: fc.option(fc.string()),
    json: fc.dictionary(name, fc.jsonValue({ maxDepth: 1 }), { maxKeys: 4 }).map((each) => JSON.stringify(each)),
  });
  const entities = new PackedEntities();
  const added = (await fc.sample(drawn, { numRuns: 2_000 })).map(({ json, ...rest }, id) => {
    const entity = { ...person(id, JSON.parse(json) as Properties), ...rest };
    return { entity, position: entities.add(entity) };
  });
  // These displace the objects.
  for (let id = 0; id < 20_000; id++) entities.add(person(id));
  for (const { entity, position } of added) {
    expect(entities.typeAt(position)).toBe(entity.type);
    expect(entities.get(position)).not.toBe(entity);
    expect(JSON.stringify(entities.get(position))).toBe(JSON.stringify(entity));
  }
});

test('the names of properties take no memory in each entity', () => {
  const entities = new PackedEntities();
  const bytesWith = (name: string): number => entities.bytes(entities.add(person(1, { [name]: 1 })));
  expect(bytesWith('a'.repeat(60))).toBe(bytesWith('a'));
});
