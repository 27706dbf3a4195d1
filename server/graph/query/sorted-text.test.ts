import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { formerTextOrder, fromFormerOrder, textOrder } from './sorted-text.ts';
import { alphabets } from './alphabets.ts';

const compare = (one: string, other: string): number =>
  Buffer.compare(Buffer.from(textOrder.sortedText(one)), Buffer.from(textOrder.sortedText(other)));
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
  'й',
  'Є',
  'آ',
  'پ',
  'ـ',
  '٢',
  'ם',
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

test('only equal texts have the same position, unless they are long', async () => {
  await fc.assert(
    fc.property(text, text, (one, other) => {
      expect(compare(one, other) === 0).toBe(one === other);
    }),
  );
});

test('a text is found by each of its beginnings', async () => {
  await fc.assert(
    fc.property(text, text, (beginning, rest) => {
      // Where a mark or another letter is added to the last one, it becomes another letter.
      fc.pre(!/^\p{M}/u.test(rest));
      expect(textOrder.sortedText(beginning + rest).startsWith(textOrder.sortedBeginning(beginning) ?? '?')).toBe(true);
    }),
  );
});

test('texts that differ only in case and accents are between the same bounds, and no others', () => {
  const isSame = (one: string, other: string): boolean => {
    const [from, to] = textOrder.sameTexts(one);
    const position = textOrder.sortedText(other);
    return position >= from && position < to;
  };
  expect(['Spade', 'SPÄDE', 'spade'].every((each) => isSame('spade', each))).toBe(true);
  expect(['spad', 'spades', 'spade ', 'spaden'].some((each) => isSame('spade', each))).toBe(false);
  const long = 'x'.repeat(300);
  expect(isSame(long, `${long}y`)).toBe(true);
});

test('long texts fit into the column of an index', () => {
  for (const each of ['x', 'ä', '한', '👍', '–', '﷽'])
    expect(Buffer.byteLength(`1${textOrder.sortedText(each.repeat(500))}`)).toBeLessThanOrEqual(256);
});

const collator = new Intl.Collator('en');

test.each(
  Object.entries({
    Russian: 'абвгдеёжзийклмнопрстуфхцчшщъыьэюя',
    Ukrainian: 'абвгґдеєжзиіїйклмнопрстуфхцчшщьюя',
    Belarusian: 'абвгдеёжзійклмнопрстуўфхцчшыьэюя',
    Serbian: 'абвгдђежзијклљмнњопрстћуфхцчџш',
    Macedonian: 'абвгдѓежзѕијклљмнњопрстќуфхцчџш',
    Kazakh: 'аәбвгғдеёжзийкқлмнңоөпрстуұүфхһцчшщъыіьэюя',
    Persian: 'آابپتثجچحخدذرزژسشصضطظعغفقکگلمنوهی',
    Urdu: 'آابپتٹثجچحخدڈذرڑزژسشصضطظعغفقکگلمنںوہھءیے',
    Pashto: 'ابپتټثجځچڅحخدډذرړزژږسشښصضطظعغفقکګلمنڼوهيېۍئ',
    Kurdish: 'ئابپتجچحخدرڕزژسشعغفڤقکگلڵمنهەوۆیێ',
    Hebrew: 'אבגדהוזחטיכךלמםנןסעפףצץקרשת',
    Punjabi: 'ੳਅੲਸਹਕਖਗਘਙਚਛਜਝਞਟਠਡਢਣਤਥਦਧਨਪਫਬਭਮਯਰਲਵੜ',
    Tamil: 'அஆஇஈஉஊஎஏஐஒஓஔகஙசஞடணதநபமயரலவழளறனஜஷஸஹ',
    digits: '19٢٨۳۷४๕a',
  }),
)('words are sorted as by the default collation of Unicode: %s', (_, alphabet) => {
  const letters = Array.from(alphabet);
  const words = sorted(letters.flatMap((first) => [0, -1].map((nth) => first.toUpperCase() + letters.at(nth))));
  expect(words).toEqual(words.toSorted(new Intl.Collator('en', { sensitivity: 'base' }).compare));
});

test('the letters of each listed alphabet are in the default order, and have one length in UTF-8', () => {
  for (const letters of alphabets.map((alphabet) => Array.from(alphabet))) {
    expect(sorted(letters)).toEqual(letters);
    expect(letters.toSorted(collator.compare)).toEqual(letters);
    expect(new Set(letters.map((letter) => Buffer.byteLength(letter))).size).toBe(1);
  }
});

test('Latin letters that Unicode does not decompose are sorted with their plain letter', () => {
  const names = ['Zara', 'Ɲama', 'Ʋeta', 'Ɨsa', 'Ɓala', 'Omar', 'Musa', 'Ʉta', 'Wale', 'Ǥela'];
  expect(sorted(names)).toEqual(names.toSorted(collator.compare));
});

test('a position is converted from the order of 0.4.0 to the present one', async () => {
  const long = fc.constantFrom('z!'.repeat(200), 'Ärmel, '.repeat(20), 'Євген '.repeat(50), 'Андрій '.repeat(8));
  await fc.assert(
    fc.property(fc.oneof(text, long), (each) => {
      expect(fromFormerOrder(formerTextOrder.sortedText(each))).toBe(textOrder.sortedText(each));
    }),
  );
});
