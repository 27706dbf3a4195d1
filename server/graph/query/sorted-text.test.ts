import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sameTexts, sortedBeginning, sortedText } from './sorted-text.ts';

const compare = (one: string, other: string): number =>
  Buffer.compare(Buffer.from(sortedText(one)), Buffer.from(sortedText(other)));
const sorted = (texts: readonly string[]): readonly string[] => texts.toSorted(compare);

/** Letters with and without accents, of several scripts, and what stands between words. */
const latin = "a A ä Ä é ß ø Œ z Z 7 . - – „ ' ’ ´".split(' ');
const others = [
  ' ',
  'a\u0308',
  '\u00a0',
  '\n',
  'σ',
  'Σ',
  'Ж',
  'か',
  'が',
  'カ',
  '山',
  '한',
  '하',
  'ا',
  'ﬁ',
  '½',
  '👍🏽',
  '\u200d',
  '\0',
];
const piece = fc.constantFrom(...latin, ...others);
const text = fc.array(piece, { maxLength: 12, size: 'max' }).map((pieces) => pieces.join(''));

test('texts are sorted as people sort them, whatever their case and accents', () => {
  const names = [
    'Zange',
    'angle grinder',
    'Ärmel',
    'Bohrer',
    'Angle',
    'angle',
    'Łódź',
    'Lodge',
    'lot',
    "O'Brien",
    'Obama',
  ];
  expect(sorted(names)).toEqual(names.toSorted(new Intl.Collator('en').compare));
  const signs = ['„Zange“', '(a)', '1st', '10', 'a b', 'ab', 'a-b', ' a', '–'];
  expect(sorted(signs)).toEqual([' a', '(a)', '–', '„Zange“', '10', '1st', 'a b', 'a-b', 'ab']);
  expect(sorted(['résumé', 'Resume', 'resume', 'Résumé', 'résumé'])).toEqual([
    'resume',
    'Resume',
    'résumé',
    'résumé',
    'Résumé',
  ]);
});

test('only equal texts have the same position, unless they are long', () => {
  fc.assert(
    fc.property(text, text, (one, other) => {
      expect(compare(one, other) === 0).toBe(one === other);
    }),
  );
});

test('a text is found by each of its beginnings', () => {
  fc.assert(
    fc.property(text, text, (beginning, rest) => {
      // Where a mark or another letter is added to the last one, it becomes another letter.
      fc.pre(!/^\p{M}/u.test(rest));
      expect(sortedText(beginning + rest).startsWith(sortedBeginning(beginning) ?? '?')).toBe(true);
    }),
  );
});

test('texts that differ only in case and accents are between the same bounds, and no others', () => {
  const isSame = (one: string, other: string): boolean => {
    const [from, to] = sameTexts(one);
    const position = sortedText(other);
    return position >= from && position < to;
  };
  expect(['Spade', 'SPÄDE', 'spade'].every((each) => isSame('spade', each))).toBe(true);
  expect(['spad', 'spades', 'spade ', 'spaden'].some((each) => isSame('spade', each))).toBe(false);
  const long = 'x'.repeat(300);
  expect(isSame(long, `${long}y`)).toBe(true);
});

test('long texts fit into the column of an index', () => {
  for (const each of ['x', 'ä', '한', '👍', '–', '﷽'])
    expect(Buffer.byteLength(`1${sortedText(each.repeat(500))}`)).toBeLessThanOrEqual(256);
});
