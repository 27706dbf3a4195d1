import { assert } from '#server/graph/errors.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { DocumentFilter, type DocumentTest } from './document-filter.ts';
import type { IndexRead } from './index-read.ts';
import { documentsShape } from './index-shapes.ts';
import type { Document, InvertedIndex } from './inverted-index.ts';
import type { OrderedIndex } from './ordered-index.ts';

const postingsPerStep = 32;
/** For the arrays that a search makes. */
const slotsPerStep = 256;

/** What one search reads of an inverted index. It charges the steps. */
export class WordRead {
  readonly words: InvertedIndex;
  readonly #read: IndexRead;
  readonly #index: OrderedIndex;

  /** Undefined: `read` says why the index cannot be used. */
  static of(read: IndexRead, searched: SearchedType): WordRead | undefined {
    const index = read.indexOfType(documentsShape(searched));
    return index && new WordRead(read, index);
  }

  private constructor(read: IndexRead, index: OrderedIndex) {
    assert(index.words !== null, 'an index of documents has their words');
    this.words = index.words;
    this.#read = read;
    this.#index = index;
    read.note(index.dependencyOnWords);
    read.charge(this.words.slots / slotsPerStep);
  }

  /** See `InvertedIndex.visit`. Returns whether the search may go on. */
  visit(word: string, visit: (document: Document, count: number) => void): boolean {
    const postings = this.words.visit(word, this.#read.stepsLeft * postingsPerStep, visit);
    return this.#read.charge(1 / 4 + postings / postingsPerStep);
  }

  testOf(where: Conditions = []): DocumentTest {
    const test = new DocumentFilter(this.#read, this.words, this.#index.definition.shape.type).testOf(where);
    const steps = leafCount(where) / 64;
    return (document) => this.#read.charge(steps) && test(document);
  }
}

function leafCount(where: Conditions): number {
  return where.reduce((sum, each) => {
    if (each.kind === 'any') return sum + leafCount(each.of.flat());
    return sum + ('where' in each ? Math.max(1, leafCount(each.where)) : 1);
  }, 0);
}
