import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { JsonValue } from '#server/graph/entity.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { nestedJson } from '#server/graph/testing/arbitrary-json.ts';
import { PackedValues, packValues } from './packed-values.ts';

function unpacked(values: readonly JsonValue[]): readonly JsonValue[] {
  const packed = new PackedValues(packValues(values));
  return values.map(() => packed.next());
}

test('any values come back as they do from JSON', async () => {
  const anyText = fc.string({
    unit: fc.nat(0xffff).map((code) => String.fromCharCode(code)),
    maxLength: 200,
    size: 'max',
  });
  const value = fc.oneof(nestedJson, anyText, fc.array(anyText), fc.maxSafeInteger());
  const property = fc.property(fc.array(value), (drawn) => {
    const values = JSON.parse(JSON.stringify(drawn)) as JsonValue[];
    expect(unpacked(values)).toStrictEqual(values);
  });
  await fc.assert(property, { numRuns: scaled(500) });
});

test('numbers come back on both sides of each power of two', () => {
  const numbers = Array.from({ length: 56 }, (_, bits) => [2 ** bits - 1, 2 ** bits, -(2 ** bits)]).flat();
  expect(unpacked(numbers)).toStrictEqual(numbers);
});

test('a time takes seven bytes, and a short string one more than its characters', () => {
  const text = packValues([Date.UTC(2030, 0), 'Ada "Lovelace"']);
  expect(text).toHaveLength(7 + 1 + 14);
  expect(Buffer.from(text, 'latin1').toString('latin1')).toBe(text);
});
