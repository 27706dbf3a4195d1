/** How lists are sorted by texts: as people look names up, without regard to case and accents. Every node and database sorts alike. */
import { normalized } from '../key-text.ts';
import { apostrophe, foldingVersion, foldLetters } from './fold-letters.ts';

/** Raise it if `sortedText` changes for any text: the indexes are then built again. */
export const sortingVersion = `${foldingVersion}.1`;

/** As many as fit into the column of an index. Texts that are the same so far are sorted by id. */
const bytesMax = 255;
/** After the folded text. It sorts before every character of one. */
const end = '\u0001';
const afterEnd = '\u0002';

const apostrophes = /['’‘`´ʹʻʼ′＇]/gu;
const punctuation = /[\p{P}\p{S}]/gu;
const spaces = /[\s\p{Cc}]/gu;
const encoder = new TextEncoder();

/**
 * A text whose UTF-8 sorts as the text does. Texts that differ only in case and accents follow each other: those without accents first, and
 * then small letters before capital ones.
 */
export function sortedText(text: string): string {
  const letters = foldedForSorting(text);
  const accents = text.toLowerCase();
  return shortened(`${letters}${end}${accents === letters ? '' : accents}${end}${withSmallFirst(text)}`);
}

/** The bounds of all texts that are the same as this one, apart from case and accents. The second is exclusive. */
export function sameTexts(text: string): readonly [from: string, to: string] {
  const from = shortened(foldedForSorting(text));
  return [from, from + afterEnd];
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

/** The beginning that `sortedText` has for all texts with this beginning. Null: it is too long to be looked for. */
export function sortedBeginning(text: string): string | null {
  const beginning = foldedForSorting(text);
  return encoder.encode(beginning).length <= soughtBytesMax ? beginning : null;
}

/** As for search, but with everything between the words: spaces come first, then punctuation, digits and letters. */
export function foldedForSorting(text: string): string {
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
  let exchanged = '';
  for (let position = 0; position < text.length; position += 1)
    exchanged += text[position] === small[position] ? capital[position] : small[position];
  return exchanged;
}

function shortened(text: string): string {
  if (3 * text.length <= bytesMax) return text;
  return text.slice(0, encoder.encodeInto(text, new Uint8Array(bytesMax)).read);
}
