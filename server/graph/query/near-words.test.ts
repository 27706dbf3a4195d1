import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { nearWords } from './near-words.ts';
import { compareValues } from './operators.ts';

const asked = (text: string) => ({ text, otherSpelling: null, isUnspaced: false });

function vocabularyOf(sorted: readonly string[], compare: (one: string, other: string) => number) {
  const vocabulary = {
    lookups: 0,
    has: (word: string) => (vocabulary.lookups++, sorted.includes(word)),
    firstFrom: (text: string) => (vocabulary.lookups++, sorted.find((word) => compare(word, text) >= 0)),
  };
  return vocabulary;
}

test.each([
  ['UTF-8', compareValues],
  ['UTF-16', (one: string, other: string) => Number(one > other) - Number(one < other)],
])('a vocabulary in the order of %s gives exactly the near words that it has', async (_, compare) => {
  const word = fc.string({ unit: fc.constantFrom('a', 'z', '1', 'я', '𐐨', 'ﬞ'), minLength: 4, maxLength: 6 });
  await fc.assert(
    fc.property(word, fc.array(word), fc.array(fc.nat()), (text, others, picks) => {
      const all = nearWords(asked(text));
      const words = [...others, ...picks.flatMap((pick) => all[pick % all.length] ?? [])].sort(compare);
      const found = nearWords(asked(text), vocabularyOf(words, compare));
      expect(new Set(found)).toEqual(new Set(all.filter((each) => words.includes(each))));
    }),
  );
});

test('the words of other scripts take no look-ups', () => {
  const han = Array.from({ length: 1_000 }, (_, nth) => String.fromCodePoint(0x4e00 + nth));
  const vocabulary = vocabularyOf(['hammer', ...han], compareValues);
  expect(nearWords(asked('hamer'), vocabulary)).toEqual(['hammer']);
  expect(vocabulary.lookups).toBeLessThan(40);
});
