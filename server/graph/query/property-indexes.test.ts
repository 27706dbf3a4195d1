import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { Computation, PropertyDeclaration, PropertyKind } from '../declarations.ts';
import type { Entity } from '../entity.ts';
import type { EntityId, LogIndex } from '../identifiers.ts';
import { changedNames, entityTimes, indexValue, namesInEntity } from './property-indexes.ts';
import { sortedCharactersMax, valueOfEntity } from './property-indexes.ts';

const propertyOf = (kind: PropertyKind): PropertyDeclaration => ({
  name: 'p',
  kind,
  list: false,
  required: false,
  defaultValue: undefined,
});

/** Negative if the index sorts the first value before the second. */
function orderOf(kind: PropertyKind, one: string | number | null, other: string | number | null): number {
  const [left = '', right = ''] = [one, other].map((value) => indexValue(propertyOf(kind), value));
  return Math.sign(Buffer.compare(Buffer.from(left), Buffer.from(right)));
}

test('numbers are sorted as numbers', async () => {
  await fc.assert(
    fc.property(fc.double({ noNaN: true }), fc.double({ noNaN: true }), (one, other) => {
      expect(orderOf('Float', one, other)).toBe(one === other ? 0 : Math.sign(one < other ? -1 : 1));
    }),
  );
  expect(orderOf('Float', -0, 0)).toBe(0);
});

test('times are sorted as instants, in whatever form they are written', () => {
  expect(orderOf('DateTime', '2026-12-20T10:00:00+02:00', '2026-12-20T08:00:00.000Z')).toBe(0);
  expect(orderOf('DateTime', Date.parse('2026-12-20T08:00:00Z'), '2026-12-20T08:00:00.000Z')).toBe(0);
  expect(orderOf('DateTime', '1969-12-31T23:59:59.999Z', '1970-01-01T00:00:00.000Z')).toBe(-1);
});

test('texts are sorted by their beginning, and long ones are the same only if all of them is', () => {
  const long = 'x'.repeat(sortedCharactersMax);
  expect(orderOf('String', 'a', 'b')).toBe(-1);
  expect(orderOf('String', 'Z', 'a')).toBe(-1);
  expect(orderOf('String', `${long}a`, `${long}a`)).toBe(0);
  expect(orderOf('String', `${long}a`, `${long}b`)).not.toBe(0);
  expect(orderOf('String', `${long}a`, 'y')).toBe(-1);
  const longest = indexValue(propertyOf('String'), '\u{1f600}'.repeat(1_000));
  expect(Buffer.byteLength(longest)).toBeLessThanOrEqual(256);
});

test('no value comes before every value, and a default counts as the value', () => {
  for (const [kind, least] of [
    ['String', ''],
    ['Float', Number.NEGATIVE_INFINITY],
  ] as const)
    expect(orderOf(kind, null, least)).toBe(-1);
  expect(indexValue({ ...propertyOf('Int'), defaultValue: 3 }, undefined)).toBe(indexValue(propertyOf('Int'), 3));
});

const tool: Entity = {
  id: 1 as EntityId,
  type: 'Tool',
  properties: {},
  createdAt: 1,
  updatedAt: 1,
  version: 1 as LogIndex,
  deletingKey: null,
};

test('an update that changes the value of a property changes one of its names', async () => {
  const computed = { kind: 'sum', key: '__tally stars' } as Computation;
  const plain = propertyOf('Int');
  const declared = [plain, { ...plain, renamed: 'q' }, { ...plain, computed }, ...Object.values(entityTimes)];
  const [number, sum] = [fc.nat(1), fc.constantFrom('1', '2')];
  const properties = fc.record({ p: number, q: number, '__tally stars': fc.tuple(number, sum) }, { requiredKeys: [] });
  const entities = fc.record({ properties, createdAt: number, updatedAt: number }).map((own) => ({ ...tool, ...own }));
  const property = fc.property(entities, entities, (before, after) => {
    const changed = changedNames(before, after);
    for (const each of declared)
      if (valueOfEntity(each, before) !== valueOfEntity(each, after))
        expect(namesInEntity(each).filter((name) => changed?.includes(name))).not.toEqual([]);
    expect(changedNames(before, structuredClone(before))).toEqual([]);
  });
  await fc.assert(property, { numRuns: scaled(1_000) });
});

test('the beginning of a large deletion changes more than properties', () => {
  expect(changedNames(tool, { ...tool, deletingKey: 'k' })).toBeNull();
});
