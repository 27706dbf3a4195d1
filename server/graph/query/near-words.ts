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

/** In a script without spaces there are none, since a single letter often is a whole word. Numbers must be right, too. */
export function nearWords({ text, otherSpelling, isUnspaced, isExact }: QueryWord): readonly string[] {
  const letters = Array.from(text);
  const near = new Set(otherSpelling === null ? [] : [otherSpelling]);
  if (
    isExact ||
    isUnspaced ||
    letters.length < lettersMin ||
    letters.length > mistypedLettersMax.ofWord ||
    /^\p{N}+$/u.test(text)
  )
    return [...near];
  const alphabet = new Set(letters.flatMap(alphabetOf));
  for (let position = 0; position <= letters.length; position += 1) {
    const before = letters.slice(0, position).join('');
    const [letter = '', next = ''] = letters.slice(position, position + 2);
    const after = letters.slice(position + 1).join('');
    near.add(before + after);
    near.add(before + next + letter + letters.slice(position + 2).join(''));
    for (const other of alphabet) {
      near.add(before + other + after);
      near.add(before + other + letter + after);
    }
  }
  // The search for beginnings has found those that begin with the word.
  return [...near].filter((word) => !word.startsWith(text));
}

/** The small letters of the block that holds the letter. */
function alphabetOf(letter: string): readonly string[] {
  const code = letter.codePointAt(0) ?? 0;
  const start = code - (code % blockSize);
  let alphabet = alphabets.get(start);
  if (alphabet === undefined) {
    const all = Array.from({ length: blockSize }, (_, nth) => String.fromCodePoint(start + nth));
    alphabet = all.filter((each) => /[\p{L}\p{M}]/u.test(each) && each === each.toLowerCase().normalize('NFKD'));
    alphabets.set(start, alphabet);
  }
  return alphabet;
}
