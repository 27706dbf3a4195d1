// Goal: an operation can be shared by URL, and an invalid URL does no harm. Method: any text is packed and unpacked; texts that were never
// packed are unpacked. Node has the same compression streams as browsers.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { packText, unpackText } from './operation-url.ts';

test('any text comes back, and needs no escape in an address', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'grapheme', maxLength: 2_000 }), async (text) => {
      const packed = await packText(text);
      expect(packed).toMatch(/^[\w-]+$/);
      expect(await unpackText(packed)).toBe(text);
    }),
    { numRuns: scaled(200) },
  );
});

test('what was not packed, or was cut short, is nothing', async () => {
  const whole = await packText('query Read { mostConnected(first: 3) { name } }');
  for (const packed of ['', 'AAAA', '%%%', whole.slice(0, -8)]) expect(await unpackText(packed)).toBeNull();
});

test('what would fill the memory is refused', async () => {
  const packed = await packText('a'.repeat(50_000_000));
  expect(packed.length).toBeLessThan(100_000);
  expect(await unpackText(packed)).toBeNull();
});
