/**
 * The words that differ from another by one typing error: a letter that is missing, additional or wrong, or two that are swapped. A search looks
 * all of them up, some hundred for a name. An index of such words would make writing an entity ten times as expensive.
 */
import { mistypedLettersMax, type QueryWord } from './search-words.ts';

/** In shorter words an error makes another word: `anna` may be meant by `ana`, but so may `ann`. */
const lettersMin = 4;
/** Unicode has the letters of most alphabets in blocks of this size. */
const blockSize = 128;
const alphabets = new Map<number, readonly string[]>();

/** The words of an index. */
export interface Vocabulary {
  has(word: string): boolean;
  /** The first word that does not sort before the text. */
  firstFrom(text: string): string | undefined;
}

/** With a `vocabulary`, only those that it has. That takes fewer look-ups, since only the letters are tried with which its words go on. */
export function nearWords(word: QueryWord, vocabulary?: Vocabulary): readonly string[] {
  const { text, otherSpelling } = word;
  const near = new Set<string>();
  const add = (each: string): void => {
    if (vocabulary?.has(each) !== false) near.add(each);
  };
  if (otherSpelling !== null) add(otherSpelling);
  const letters = Array.from(text);
  if (!mayBeMistyped(word, letters.length)) return [...near];
  const ownAlphabets = new Set(letters.map(alphabetOf));
  let before = '';
  for (const [position, letter] of letters.entries()) {
    const [next = '', after] = [letters[position + 1], text.slice(before.length + letter.length)];
    add(before + after);
    add(before + next + letter + after.slice(next.length));
    for (const alphabet of ownAlphabets)
      for (const other of vocabulary === undefined ? alphabet : lettersAfter(before, alphabet, vocabulary)) {
        add(before + other + after);
        add(before + other + letter + after);
      }
    before += letter;
  }
  // The search for beginnings has found those that begin with the word.
  return [...near].filter((each) => !each.startsWith(text));
}

/** A mark is the length of a word with its first two letters, or with its last two. */
export function marksOf(word: string): readonly string[] {
  const letters = Array.from(word);
  return marksWith(letters, letters.length);
}

/** Each of the `nearWords` has one of these few marks, since a typing error leaves one end of the word as it is. */
export function nearMarks(word: QueryWord): readonly string[] {
  const letters = Array.from(word.text);
  const ofSpelling = word.otherSpelling === null ? [] : marksOf(word.otherSpelling);
  if (!mayBeMistyped(word, letters.length)) return ofSpelling;
  // Only a swap in the middle of four letters changes both ends.
  const ofSwap = letters.length === 4 ? marksOf([0, 2, 1, 3].map((nth) => letters[nth]).join('')) : [];
  return [...ofSpelling, ...ofSwap, ...[-1, 0, 1].flatMap((more) => marksWith(letters, letters.length + more))];
}

function marksWith(letters: readonly string[], length: number): readonly string[] {
  return [`${length}<${letters.slice(0, 2).join('')}`, `${length}>${letters.slice(-2).join('')}`];
}

/** In a script without spaces no word is, since a single letter often is a whole word. Numbers must be right, too. */
function mayBeMistyped({ text, isUnspaced, isExact }: QueryWord, letters: number): boolean {
  const isLongEnough = letters >= lettersMin && letters <= mistypedLettersMax.ofWord;
  return isLongEnough && !isExact && !isUnspaced && !/^\p{N}+$/u.test(text);
}

/** The letters that follow a beginning in some word. One look-up passes over all letters before the next such one. */
function* lettersAfter(
  beginning: string,
  alphabet: readonly string[],
  vocabulary: Vocabulary,
): Generator<string, void> {
  let next = -1;
  for (const letter of alphabet) {
    const code = letter.codePointAt(0) ?? 0;
    if (next < code) {
      const word = vocabulary.firstFrom(beginning + letter);
      next = word?.startsWith(beginning) === true ? (word.codePointAt(beginning.length) ?? -1) : Infinity;
    }
    if (next === code) yield letter;
  }
}

/** The small letters of the block that holds the letter, in their order. */
function alphabetOf(letter: string): readonly string[] {
  const code = letter.codePointAt(0) ?? 0;
  const start = code - (code % blockSize);
  return alphabets.getOrInsertComputed(start, () => {
    const all = Array.from({ length: blockSize }, (_, nth) => String.fromCodePoint(start + nth));
    return all.filter((each) => /[\p{L}\p{M}]/u.test(each) && each === each.toLowerCase().normalize('NFKD'));
  });
}
