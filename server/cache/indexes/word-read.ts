import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { nearWords } from '#server/graph/query/near-words.ts';
import type { QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { IndexRead } from './index-read.ts';
import { documentsShape } from './index-shapes.ts';
import type { InvertedIndex, Visitor } from './inverted-index.ts';
import type { OrderedIndex } from './ordered-index.ts';

const postingsPerStep = 32;
const stepsPerWord = 1 / 4;
const stepsPerMistypedLetter = 3;

/** What one search reads of an inverted index. It charges the steps. */
export class WordRead {
  readonly words: InvertedIndex;
  readonly #read: IndexRead;

  /** Begins a read of the type's words. If it returns undefined, `read` says why the index cannot be used. */
  static of(read: IndexRead, searched: SearchedType): WordRead | undefined {
    const index = read.indexOfType(documentsShape(searched));
    return index && new WordRead(read, index);
  }

  private constructor(read: IndexRead, index: OrderedIndex) {
    assert(index.words !== null, 'an index of documents has their words');
    this.words = index.words;
    this.#read = read;
    read.note(index.dependencyOnWords);
  }

  visit(word: string, visitor: Visitor): void {
    this.#read.charge(this.words.visit(word, this.#read.stepsLeft * postingsPerStep, visitor) / postingsPerStep);
  }

  /** Visits the entities that have a word with this beginning, some of them several times. */
  visitIds(beginning: string, visit: (id: EntityId) => void): void {
    const visitor: Visitor = { isWanted: () => true, visit: (document) => visit(this.words.idOf(document)) };
    for (const word of this.wordsBeginning(beginning)) this.visit(word, visitor);
  }

  /** The list is cut if the search may not go on. */
  wordsBeginning(beginning: string): readonly string[] {
    const all: string[] = [];
    this.words.wordsBeginning(beginning).every((word) => all.push(word) > 0 && this.#read.charge(stepsPerWord));
    return all;
  }

  /** Those that the index has. */
  nearWords(word: QueryWord): readonly string[] {
    const [{ words }, key] = [this, JSON.stringify(word)];
    const kept = words.nearWords.get(key, () => words.wordCount);
    if (kept !== undefined) return kept;
    const near = nearWords(word, words);
    words.nearWords.set(key, words.wordCount, near);
    this.#read.charge(word.text.length * stepsPerMistypedLetter);
    return near;
  }
}
