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

/** Whether the text consists of ASCII characters alone, without apostrophes. */
function isPlain(text: string): boolean {
  return /^[ -&(-_a-~\n]*$/.test(text);
}
