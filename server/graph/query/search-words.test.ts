// Goal: people find a text even if they type it differently. A query finds an entity if each word of the query is the beginning of one of
// the entity's words. With a typing error, one of the entity's words must be among the near words.
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { foldingVersion, foldLetters } from './fold-letters.ts';
import { indexWords, queryWords } from './search-words.ts';
import { nearWords } from './near-words.ts';
import { WordCounts } from './word-counts.ts';

function finds(text: string, name: string): boolean {
  const words = indexWords([name]);
  const asked = queryWords(text);
  return asked.length > 0 && asked.every((each) => words.some((word) => word.startsWith(each.text)));
}

function findsNear(text: string, name: string): boolean {
  const words = new Set(indexWords([name]));
  return queryWords(text).some((each) => nearWords(each).some((word) => words.has(word)));
}

test.each([
  ['ostergaard', 'Kåre Østergaard'],
  ['ØSTER', 'Østergaard'],
  ['oestergaard', 'Østergaard'],
  ['obrien', 'Conan O’Brien'],
  ["o'brien", 'O’Brien'],
  ['O`Brien', "O'Brien"],
  ['brien', 'O’Brien'],
  ['o brien', 'O’Brien'],
  ['hopital', 'L’Hôpital'],
  ['strasse', 'Lange Straße'],
  ['STRAẞE', 'Strasse'],
  ['lukasz', 'Łukasz'],
  ['istanbul', 'İstanbul'],
  ['ISIK', 'Işık'],
  ['aesir oeuvre', 'Æsir, Œuvre'],
  ['thor', 'Þór'],
  ['gudrun', 'Guðrún'],
  ['jose', 'José'],
  ['muller', 'Müller'],
  ['mueller', 'Müller'],
  ['djokovic', 'Đoković'],
  ['abc12', 'ＡＢＣ１２'],
  ['たろう', 'ﾀﾛｳ'],
  ['タロウ', 'たろう'],
  ['太郎', '山田太郎'],
  ['山田太郎', '山田 太郎'],
  ['太郎 山田', '山田太郎'],
  ['スミス', 'ジョン・スミス'],
  ['千代田区丸の内', '東京都千代田区丸の内一丁目'],
  ['東京都千代田区丸の内一丁目', '東京都千代田区丸の内一丁目'],
  ['ใจดี', 'สมชายใจดี'],
  ['ສະບາຍ', 'ຂໍສະບາຍດີ'],
  ['ភ្នំ', 'រាជធានីភ្នំពេញ'],
  ['မြန်မာ', 'ကျွန်တော်မြန်မာ'],
  ['철수', '김철수'],
  ['기', '김철수'],
  ['иванов', 'ИВАНОВ'],
  ['елкин', 'Ёлкин'],
  ['παπαδοπουλοσ', 'Παπαδόπουλος'],
  ['احمد', 'أحمد'],
  ['علی', 'علي'],
  ['שלום', 'שָׁלוֹם'],
  ['जफर', 'ज़फ़र'],
  ['كتاب', 'قرأت الكتاب'],
  ['مدرسة', 'وبالمدرسة'],
  ['المدرسة', 'بالمدرسة'],
  ['طلاب', 'للطلاب'],
  ['قلم', 'كتاب وقلم'],
  ['جميلة', 'جمـــيلة'],
  ['جمـيلة', 'جميلة'],
  ['2024', 'سنة ٢٠٢٤'],
  ['۲۰۲۴', '٢٠٢٤'],
  ['२०२४', '2024'],
  ['2567', 'ปี๒๕๖๗'],
  ['๒๕๖๗', '2567'],
  ['الرحمن', 'ٱلرحمن'],
  ['لاهور', 'لاہور'],
  ['ספר', 'הספר'],
  ['ירושלים', 'ובירושלים'],
  ['מלך', 'מלכים'],
  ['צהל', 'בצה"ל'],
  ['галаган', 'Ґалаґан'],
  ['C++', 'Templates in C++17'],
  ['c', 'C++'],
  ['C#', 'C++/C#'],
  ['f#', 'F♯ minor'],
  ['.NET', 'ASP.NET Core'],
  ['net', '.NET'],
  ['c#', 'C#で書く'],
  ['Disney+', 'Disney'],
])('%s finds %s', (text, name) => {
  expect(finds(text, name)).toBe(true);
  expect(finds(text.normalize('NFD'), name.normalize('NFC'))).toBe(true);
});

test.each([
  ['michal', 'Michael'],
  ['manul', 'Manuel'],
  ['か', 'が'],
  ['का', 'कि'],
  ['郎太', '山田太郎'],
  ['ergaard', 'Østergaard'],
  ['’', 'O’Brien'],
  ['C++', 'Cheap C and C#'],
  ['C#', 'C++'],
  ['.NET', 'A fishing net'],
  ['لد', 'ولد'],
  ['ـــ', 'كتاب'],
])('%s does not find %s', (text, name) => expect(finds(text, name)).toBe(false));

describe('one typing error', () => {
  test.each([
    ['ostegaard', 'Østergaard'],
    ['obrein', 'O’Brien'],
    ['oostergaard', 'Østergaard'],
    ['istergaard', 'Østergaard'],
    ['иванво', 'Иванов'],
    ['müller', 'Mueller'],
    ['الكتاب', 'كتاب'],
  ])('%s finds %s', (text, name) => expect(findsNear(text, name)).toBe(true));

  test.each([
    ['ann', 'Anna Ane'],
    ['2024', '2025'],
    ['太田', '太郎'],
    ['ostegard', 'Østergaard'],
  ])('%s does not find %s: it is too short, a number, or has two errors', (text, name) =>
    expect(findsNear(text, name)).toBe(false),
  );

  test('is found wherever it is', async () => {
    const letter = fc.constantFrom('a', 'b', 'c', 'x', 'y', 'z');
    const word = fc.string({ unit: letter, minLength: 5, maxLength: 24, size: 'max' });
    const change = fc.record({
      word,
      at: fc.nat(23),
      letter,
      kind: fc.constantFrom('less', 'more', 'other', 'swapped'),
    });
    await fc.assert(
      fc.property(change, ({ word: right, at, letter: other, kind }) => {
        const position = at % (right.length - 1);
        const [before, one, next, after] = [
          right.slice(0, position),
          right[position],
          right[position + 1],
          right.slice(position + 2),
        ];
        const changed = {
          less: `${next}`,
          more: `${other}${one}${next}`,
          other: `${other}${next}`,
          swapped: `${next}${one}`,
        };
        const wrong = `${before}${changed[kind]}${after}`;
        if (wrong.length > 24) return;
        const near = queryWords(wrong).flatMap((each) => nearWords(each));
        expect(right.startsWith(wrong) || near.includes(right), `${wrong} for ${right}`).toBe(true);
      }),
    );
  });
});

test('every text has a bounded number of words, which fit into the database', async () => {
  const texts = fc.array(
    fc.oneof(fc.string({ unit: 'binary' }), fc.constant('山'.repeat(3_000)), fc.constant('x'.repeat(999))),
  );
  await fc.assert(
    fc.property(texts, (some) => {
      const words = indexWords(some);
      expect(new Set(words).size).toBe(words.length);
      expect(words.length).toBeLessThanOrEqual(2 * Buffer.byteLength(some.join('').normalize('NFKD')));
      for (const word of words) {
        expect(word).not.toBe('');
        expect(Buffer.byteLength(word)).toBeLessThanOrEqual(256);
      }
    }),
  );
});

test('a changed folding has another version, because stored words must then be built again', () => {
  const hash = createHash('sha256');
  // Letters that later versions of Unicode add are in none of these blocks.
  for (let code = 0x20; code < 0x590; code += 1) hash.update(`${foldLetters(`a${String.fromCodePoint(code)}a`)}\n`);
  for (let code = 0x3040; code < 0x3100; code += 1) hash.update(`${foldLetters(String.fromCodePoint(code))}\n`);
  expect([foldingVersion, hash.digest('hex').slice(0, 16)]).toEqual([1, '0de3660a6c499b2f']);
});

test.each([
  ['#boat', 'A #Boat!', true],
  ['#boat', '(＃boat)', true],
  ['#boat', 'A boat', false],
  ['#boat', '#boathouse', false],
  ['boat', 'A #boat', true],
  ['#sør sea', 'The sea at #Sør', true],
  ['#boat', 'https://example.com/#boat', false],
  ['@ada', 'Thanks, @Ada.', true],
  ['#عيد2024', '#عيد٢٠٢٤', true],
  ['C# #boat', 'A #boat in C#', true],
  ['@ada', '@adam', false],
  ['@ada', 'mail to bob@ada.example', false],
  ['@ada.l', '@ada.l: hello', true],
  ['@ada', '@ada.l', false],
])('in posts, %j finds %j: %s', (text, post, isFound) => {
  const words = indexWords([post], { ofPosts: true });
  const asked = queryWords(text, { ofPosts: true });
  expect(asked.length > 0 && asked.every((each) => words.some((word) => word.startsWith(each.text)))).toBe(isFound);
});

test('a text finds itself', async () => {
  const unit = fc.constantFrom(...'c é + ++ # .net 7 ال و كتاب ـ ٢ ۀ ה שלום " ’ ü ปี ๒ 山'.split(' '), ' ');
  await fc.assert(
    fc.property(fc.string({ unit }), (text) => {
      const counted = new WordCounts({});
      counted.add(text);
      for (const words of [indexWords([text]), [...counted.counts.keys()]])
        for (const asked of queryWords(text)) expect(words.some((word) => word.startsWith(asked.text))).toBe(true);
    }),
  );
});

test('C++ does not count as C for the relevance', () => {
  const words = new WordCounts({});
  words.add('C++, C# and C++', 2);
  expect(Object.fromEntries(words.counts)).toEqual({ c: 0, 'c++': 4, 'c#': 2, and: 2 });
  expect(words.length).toBe(4);
});
