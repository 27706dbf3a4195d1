import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { JsonValue } from './entity.ts';
import { canonicalJson, isSmallJson, jsonBytes, jsonEqual, mergeProperties } from './json.ts';
import { nestedJson } from './testing/arbitrary-json.ts';

test('what passes for small JSON never has more bytes', async () => {
  const text = fc.string({ unit: fc.constantFrom('\u0000', 'a', '€', '😀', '"') });
  const value = fc.oneof(nestedJson, fc.dictionary(text, fc.oneof(text, fc.double({ noNaN: true }), fc.array(text))));
  await fc.assert(
    fc.property(value, fc.nat(200), (given, bytesMax) => {
      const json = JSON.parse(JSON.stringify(given)) as JsonValue;
      if (isSmallJson(json, bytesMax)) expect(jsonBytes(json)).toBeLessThanOrEqual(bytesMax);
    }),
  );
  expect([isSmallJson({ text: 'hello' }, 100), isSmallJson({ text: 'x'.repeat(100) }, 100)]).toEqual([true, false]);
});

test('values are equal if their canonical forms are', async () => {
  const { json } = fc.letrec<{ json: JsonValue }>((tie) => ({
    json: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom(null, 0, -0, '0'),
      fc.array(tie('json'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('0', 'a', '__proto__'), tie('json'), { maxKeys: 2 }),
    ),
  }));
  const agrees = fc.property(fc.array(json, { minLength: 10 }), (values) => {
    for (const left of values)
      for (const right of [...values, JSON.parse(canonicalJson(left)) as JsonValue])
        expect(jsonEqual(left, right)).toBe(canonicalJson(left) === canonicalJson(right));
  });
  await fc.assert(agrees);
});

test('a merge removes nulls and the sign of zero, and takes any name as a member', () => {
  const odd = JSON.parse('{"__proto__":1}') as Record<string, JsonValue>;
  expect(JSON.stringify(mergeProperties({ a: 1, b: 2 }, { ...odd, a: 3 }))).toBe('{"a":3,"b":2,"__proto__":1}');
  expect(mergeProperties({ a: 1, b: 2 }, { a: null, c: [-0] })).toEqual({ b: 2, c: [0] });
});
