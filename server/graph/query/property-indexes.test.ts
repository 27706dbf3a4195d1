import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PropertyDeclaration, PropertyKind } from '../declarations.ts';
import { indexValue, sortedCharactersMax } from './property-indexes.ts';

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

test('numbers are sorted as numbers', () => {
  fc.assert(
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
