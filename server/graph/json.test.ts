import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { JsonValue } from './entity.ts';
import { isSmallJson, jsonBytes } from './json.ts';

test('what passes for small JSON never has more bytes', () => {
  const text = fc.string({ unit: fc.constantFrom('\u0000', 'a', '€', '😀', '"') });
  const value = fc.oneof(
    fc.jsonValue(),
    fc.dictionary(text, fc.oneof(text, fc.double({ noNaN: true }), fc.array(text))),
  );
  fc.assert(
    fc.property(value, fc.nat(200), (given, bytesMax) => {
      const json = JSON.parse(JSON.stringify(given)) as JsonValue;
      if (isSmallJson(json, bytesMax)) expect(jsonBytes(json)).toBeLessThanOrEqual(bytesMax);
    }),
  );
  expect([isSmallJson({ text: 'hello' }, 100), isSmallJson({ text: 'x'.repeat(100) }, 100)]).toEqual([true, false]);
});
