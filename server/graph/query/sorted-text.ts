/** How lists are sorted by texts: as people look names up, without regard to case and accents. Every node and database sorts alike. */
import { normalized } from '../key-text.ts';
import { encodeAlphabets } from './alphabets.ts';
import { apostrophe, foldingVersion, foldLetters, foldVariants } from './fold-letters.ts';

/** As many as fit into the column of an index. Texts that are the same so far are sorted by id. */
const bytesMax = 255;
/** After the folded text. It sorts before every character of one. */
export const lettersEnd = '\u0001';
const afterEnd = '\u0002';

const apostrophes = /['’‘`´ʹʻʼ′＇]/gu;
const punctuation = /[\p{P}\p{S}]/gu;
const spaces = /[\s\p{Cc}]/gu;
const encoder = new TextEncoder();

/** Unicode composes these of a letter and a mark, but they have their own place in their alphabets. */
const ownLetters = /([йЙآئ])/;

/** Returns the letters by which a text is sorted. `folded`: its `foldedForSorting`, if that is at hand. */
type Letters = (text: string, folded?: string) => string;

export class TextOrder {
  /** Raise it if `sortedText` changes for any text: the indexes are then built again. */
  readonly version: string;
  readonly #letters: Letters;

  constructor(version: number, letters: Letters) {
    this.version = `${foldingVersion}.${version}`;
    this.#letters = letters;
  }

  /** The whole text without case and accents, in which `contains` looks. */
  lettersOf(text: string): string {
    return this.#letters(text);
  }

  /**
   * A text whose UTF-8 sorts as the text does. Texts that differ only in case and accents follow each other: those
   * without accents first, and then small letters before capital ones.
   */
  sortedText(text: string): string {
    const [folded, accents] = [foldedForSorting(text), text.toLowerCase()];
    const letters = this.#letters(text, folded);
    return shortened(`${letters}${lettersEnd}${accents === folded ? '' : accents}${lettersEnd}${withSmallFirst(text)}`);
  }

  /** The bounds of all texts that are the same as this one, apart from case and accents. The second is exclusive. */
  sameTexts(text: string): readonly [from: string, to: string] {
    const from = shortened(this.lettersOf(text));
    return [from, from + afterEnd];
  }

  /** The beginning that `sortedText` has for all texts with this beginning. Null: it is too long to be looked for. */
  sortedBeginning(text: string): string | null {
    const beginning = this.lettersOf(text);
    return encoder.encode(beginning).length <= soughtBytesMax ? beginning : null;
  }
}

export const textOrder = new TextOrder(2, (text, folded) => {
  if (/^[ -~]*$/.test(text)) return folded ?? foldedForSorting(text);
  const parts = normalized(text, 'NFC').split(ownLetters);
  const foldPart = (part: string, nth: number) => (nth % 2 === 0 ? foldedForSorting(part) : part.toLowerCase());
  return encodeAlphabets(
    foldVariants(parts.length === 1 && folded !== undefined ? folded : parts.map(foldPart).join('')),
  );
});

/** For clients of 0.4.0: it sorted folded letters by their code points (`former-texts.ts`). */
export const formerTextOrder = new TextOrder(1, (text, folded) => folded ?? foldedForSorting(text));

/** Converts a `sortedText` of the former order. Where that was cut, its accents are lost, and its letters must do. */
export function fromFormerOrder(sorted: string): string {
  const [letters = '', accents = ''] = sorted.split(lettersEnd);
  const rest = letters.slice(formerTextOrder.lettersOf(accents).length);
  const text = accents + rest.replaceAll(/!(.)/gu, '$1');
  return shortened(textOrder.lettersOf(text) + sorted.slice(letters.length));
}

/** The most bytes of a folded text that is looked for. It then lies within two pieces of a long text. */
const soughtBytesMax = 250;
/** With the three digits that number it, a piece fits into the column of an index. */
const pieceBytesMax = 252;

/**
 * A folded text that does not fit into an index value, in numbered pieces that do. None if it fits. A piece is at most three bytes shorter than it may
 * be, since it ends with a whole character.
 */
export function piecesOf(whole: string): readonly string[] {
  if (shortened(whole) === whole) return [];
  const pieces: string[] = [];
  const bytes = new Uint8Array(pieceBytesMax);
  for (let rest = whole; rest !== '';) {
    const { read } = encoder.encodeInto(rest, bytes);
    pieces.push(pieces.length.toString(16).padStart(3, '0') + rest.slice(0, read));
    rest = rest.slice(read);
  }
  return pieces;
}

/** As for search, but with everything between the words: spaces come first, then punctuation, digits and letters. */
function foldedForSorting(text: string): string {
  // Most names are like that, and every write folds some.
  if (/^[a-zA-Z0-9 ]*$/.test(text)) return text.toLowerCase();
  return normalized(foldLetters(text.replaceAll(apostrophes, "'")).replaceAll(apostrophe, "'"), 'NFC')
    .replaceAll(spaces, ' ')
    .replaceAll(punctuation, '!$&');
}

/** The text with small and capital letters exchanged, because capital ones have the smaller codes. */
function withSmallFirst(text: string): string {
  const [small, capital] = [text.toLowerCase(), text.toUpperCase()];
  // Some letters have no counterpart of the same length, such as ß.
  if (small.length !== text.length || capital.length !== text.length) return text;
  if (text === small) return capital;
  let exchanged = '';
  for (let position = 0; position < text.length; position += 1)
    exchanged += text[position] === small[position] ? capital[position] : small[position];
  return exchanged;
}

/** Whether a bound of `sameTexts` may lack the end of its text. It ends with a whole character, of up to four bytes. */
export function mayBeShortened(bound: string): boolean {
  return 3 * bound.length > bytesMax - 4 && encoder.encode(bound).length > bytesMax - 4;
}

function shortened(text: string): string {
  if (3 * text.length <= bytesMax) return text;
  return text.slice(0, encoder.encodeInto(text, new Uint8Array(bytesMax)).read);
}
