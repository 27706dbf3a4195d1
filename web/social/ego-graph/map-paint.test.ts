import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { labelPx, LETTER_PX, shortened } from './map-paint.ts';

test.each([
  ['Ada Lovelace', 12, 'Ada Lovelace'],
  ['Ada Lovelace', 5, 'Ada…'],
  ['山田太郎', 8, '山田太郎'],
  ['山田太郎', 5, '山田…'],
  ['👩‍💻👩‍💻👩‍💻', 5, '👩‍💻👩‍💻…'],
])('%s in %i letters is %s', (name, letters, label) => {
  expect(shortened(name, letters * LETTER_PX)).toBe(label);
});

test('a label is never wider than its space', async () => {
  const names = fc.string({ unit: 'grapheme', minLength: 1, maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(names, fc.integer({ min: Math.ceil(3 * LETTER_PX), max: 400 }), (name, px) => {
      expect(labelPx(shortened(name, px))).toBeLessThanOrEqual(px);
    }),
  );
});
