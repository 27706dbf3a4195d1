/** Counts the words of texts of any length, for types whose searches can be ordered by relevance. */
import { occurrencesIn, wordEnd, type WordOptions } from './search-words.ts';

/** An index holds the number of words in a text as the count of this word. It sorts after the range of every real word. */
export const lengthWord = '\u{10ffff}';

/** A section has up to twice as many characters. Splitting it into words takes a millisecond or two. */
const sectionCharacters = 2_000;
/** Where no word ends, sections overlap. So the letters around the cut are still found together. */
const overlapCharacters = 64;

export class WordCounts {
  /** How often each word occurs, multiplied by the weight of its text. In the order of their first occurrence. */
  readonly counts = new Map<string, number>();
  /** The number of words, without weights. */
  length = 0;
  readonly #options: WordOptions;

  constructor(options: WordOptions) {
    this.#options = options;
  }

  add(text: string, weight = 1): void {
    for (const section of sectionsOf(text)) this.addSection(section, weight);
  }

  /** For callers that pause between the sections of a long text. */
  addSection(section: string, weight = 1): void {
    const { words, uncounted, length } = occurrencesIn(section, this.#options);
    for (const word of words) this.counts.set(word, (this.counts.get(word) ?? 0) + weight);
    for (const word of uncounted) {
      const count = this.counts.get(word) ?? 0;
      if (count >= weight) this.counts.set(word, count - weight);
    }
    this.length += length;
  }
}

export function* sectionsOf(text: string): Generator<string, void> {
  let start = 0;
  while (text.length - start > 2 * sectionCharacters) {
    const middle = start + sectionCharacters;
    const rest = wordEnd(text.slice(middle, middle + sectionCharacters));
    yield text.slice(start, middle + (rest ?? overlapCharacters));
    start = middle + (rest ?? 0);
  }
  yield text.slice(start);
}
