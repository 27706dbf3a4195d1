/** Further forms by which a folded word is found. None of them needs a dictionary. */

/**
 * Arabic and Hebrew join the article, «and» and some prepositions to the next word. Each pattern matches prefixes that
 * leave enough letters for a word: two after the article, otherwise three.
 */
const prefixes = [
  /^و(?=.{3})/,
  /^[وف]?[بك]?(?=ال.{2})/,
  /^[وف]?(?:[بك]?ال|لل)(?=.{2})/,
  /^ו(?=.{3})/,
  /^ו?כ?ש(?=.{3})/,
  /^ו?(?:כ?ש)?[בכלמ](?=.{3})/,
  /^ו?(?:כ?ש)?[בכלמ]?ה(?=.{2})/,
];
const hebrewOrArabic = /^[\u05d0-\u06ff]/;

/** The word without each of its possible prefixes: «and-the-book» is also «the-book» and «book». */
export function withoutPrefixes(word: string): readonly string[] {
  if (!hebrewOrArabic.test(word)) return [];
  return prefixes.map((prefix) => word.replace(prefix, '')).filter((rest) => rest !== word);
}

export function withoutArticle(word: string): string {
  return word.replace(/^(?:ال|ה)(?=.{3})/, '');
}

/** A letter or a digit of a script with spaces. Next to one, signs are only punctuation. */
const inWord = String.raw`[[\p{L}\p{M}\p{N}]&&[\0-\u0dff]]`;
/** Names that differ from another word only by their signs: C++, C#, F#, .NET. */
const signedName = new RegExp(
  String.raw`(?<!${inWord})(?:[a-z]{1,30}\+\+|[a-z][#♯])(?![a-z+#])|\.net(?!${inWord})`,
  'gv',
);

export function signedNamesIn(folded: string): readonly string[] {
  // Most texts have none, and every write asks.
  if (!/[+#♯]|\.net/.test(folded)) return [];
  return folded.match(signedName)?.map((name) => name.replace('♯', '#')) ?? [];
}

export function withoutSignedNames(folded: string): string {
  return folded.replaceAll(signedName, ' ');
}

/** Hebrew has quotation marks within abbreviations and foreign names. Returns these words without the marks. */
export function abbreviationsIn(folded: string): readonly string[] {
  const found = folded.match(/(?<![\u05d0-\u05ea])[\u05d0-\u05ea]+(?:["”\u05f3\u05f4][\u05d0-\u05ea]+)+/g);
  return found?.map((word) => word.replaceAll(/\P{L}/gu, '')) ?? [];
}
