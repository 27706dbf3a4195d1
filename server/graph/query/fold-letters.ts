import { normalized } from '../key-text.ts';

/**
 * Folds letters so that a text is found however people type it: without accents, on another keyboard, in another width or case. Stored
 * texts and queries are folded by the same function. If its result changes for any text, `foldingVersion` must be raised: the search words
 * of all entities are then built again.
 */
export const foldingVersion = 1;

/**
 * Letters that Unicode does not decompose, as its collation and the transform Latin-ASCII of CLDR read them; and letters that differ only by
 * the keyboard with which they were typed. `ı` is `i`, because few keyboards have it.
 */
const plainLetters: Readonly<Record<string, string>> = {
  ß: 'ss',
  æ: 'ae',
  œ: 'oe',
  ø: 'o',
  ł: 'l',
  đ: 'd',
  ð: 'd',
  þ: 'th',
  ħ: 'h',
  ŧ: 't',
  ŋ: 'n',
  ı: 'i',
  ĸ: 'k',
  // Azerbaijani, and languages of Africa.
  ə: 'e',
  ǝ: 'e',
  ɛ: 'e',
  ɔ: 'o',
  ɓ: 'b',
  ɗ: 'd',
  ɖ: 'd',
  ƙ: 'k',
  ƴ: 'y',
  ƒ: 'f',
  ɣ: 'g',
  ς: 'σ',
  // Persian and Arabic keyboards have different letters for the same sounds.
  ک: 'ك',
  ی: 'ي',
  ى: 'ي',
  ة: 'ه',
};
const plainLetter = new RegExp(`[${Object.keys(plainLetters).join('')}]`, 'gu');

/** Letters that people also write as two, or as another one, where their keyboard lacks them: Müller, Mueller; Đoković, Djokovic. */
const otherSpellings: Readonly<Record<string, string>> = {
  ä: 'ae',
  ö: 'oe',
  ü: 'ue',
  ø: 'oe',
  å: 'aa',
  đ: 'dj',
  ə: 'a',
};
const otherSpelling = new RegExp(`[${Object.keys(otherSpellings).join('')}]`, 'gu');

/**
 * Marks that people leave out: accents, the vowel points of Arabic and Hebrew, and the dot below letters of India. The vowel signs of other
 * scripts stay, and so do the sound marks of Japanese, because words differ by them.
 */
const optionalMarks =
  /[[\p{M}&&[\p{Script=Inherited}\p{Script=Hebrew}\p{Script=Arabic}]]--[\u3099\u309a]]|[\u093c\u09bc\u0a3c\u0abc\u0b3c\u0cbc]/gv;
const invisible = /\p{Default_Ignorable_Code_Point}/gu;
/** An apostrophe within a word, in the forms that keyboards, phones and word processors give it. */
const apostrophes = /(?<=\p{L}\p{M}*)['’‘`´ʹʻ′＇](?=\p{L})/gu;
/** Japanese letters with a sound mark, which are other letters. */
const voiced = /[\u3041-\u30ff][\u3099\u309a]/g;
const katakana = /[\u30a1-\u30f6]/g;
const fromKatakanaToHiragana = 0x60;

/** In the folded text, an apostrophe within a word is this letter. */
export const apostrophe = 'ʼ';

export function foldLetters(text: string): string {
  // Most names are like that, and every write folds some.
  if (isPlain(text)) return text.toLowerCase();
  return normalized(text.replaceAll(apostrophes, apostrophe), 'NFKD')
    .toLowerCase()
    .replaceAll(invisible, '')
    .replaceAll(optionalMarks, '')
    .replaceAll(plainLetter, (letter) => plainLetters[letter] ?? letter)
    .replaceAll(voiced, (letter) => letter.normalize('NFC'))
    .replaceAll(katakana, (letter) => String.fromCodePoint(letter.charCodeAt(0) - fromKatakanaToHiragana));
}

/** The text in the other spelling of its letters, folded; null if there is none. It has the same number of words. */
export function foldOtherSpelling(text: string): string | null {
  if (isPlain(text)) return null;
  const composed = normalized(text, 'NFC').toLowerCase();
  const spelled = composed.replaceAll(otherSpelling, (letter) => otherSpellings[letter] ?? letter);
  return spelled === composed ? null : foldLetters(spelled);
}

/** Letters that are another shape of a more common one, or that keyboards lack. */
const variantLetters: Readonly<Record<string, string>> = {
  // Latin letters with a hook or a stroke, and others that languages of Africa and the Americas use.
  ...lettersFor('ɑƀƈɠǥɦɨɩɉƚɲƥɍɽʃƭʈʉʊʋʌⱳɏƶȥ', 'abcgghiijlnprrsttuuvvwyzz'),
  // The shapes of Hebrew letters at the end of a word, and the ligatures of Yiddish.
  ...lettersFor('ךםןףץ', 'כמנפצ'),
  װ: 'וו',
  ױ: 'וי',
  ײ: 'יי',
  ґ: 'г',
  ٱ: 'ا',
  // The tatweel only stretches a word.
  '\u0640': '',
};
/** Letters of Urdu, Kurdish, Pashto and Sindhi, and what people type for them on an Arabic or a Persian keyboard. */
const keyboardLetters = lettersFor('ہھۃەےېۍڪګں', 'ههههيييكگن');
/** The zero of each script with decimal digits of its own. The other nine follow it. */
const zeros = [
  0x660, 0x6f0, 0x7c0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xde6, 0xe50, 0xed0, 0xf20,
  0x1040, 0x1090, 0x17e0, 0x1810, 0x1b50, 0x1c50, 0xa9d0, 0xabf0, 0x1e950,
];
const digits = Object.fromEntries(
  zeros.flatMap((zero) => Array.from('0123456789', (digit, nth) => [String.fromCodePoint(zero + nth), digit] as const)),
);

/** Folds a result of `foldLetters` further. It is a step of its own because cursors of 0.4.0 lack it (`former-texts.ts`). */
export const foldVariants = replacing({ ...variantLetters, ...digits });
/** The same for a search, which also joins some letters that are sorted apart. */
export const foldSearchVariants = replacing({ ...variantLetters, ...digits, ...keyboardLetters });

function lettersFor(variants: string, plain: string): Readonly<Record<string, string>> {
  return Object.fromEntries(Array.from(variants, (variant, nth) => [variant, plain.charAt(nth)]));
}

function replacing(letters: Readonly<Record<string, string>>): (text: string) => string {
  const pattern = new RegExp(`[${Object.keys(letters).join('')}]`, 'gu');
  return (text) => text.replaceAll(pattern, (letter) => letters[letter] ?? letter);
}

/** Whether the text consists of ASCII characters alone, without apostrophes. */
function isPlain(text: string): boolean {
  return /^[ -&(-_a-~\n]*$/.test(text);
}
