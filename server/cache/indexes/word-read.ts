import { assert } from '#server/graph/errors.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { nearWords } from '#server/graph/query/near-words.ts';
import type { QueryWord } from '#server/graph/query/search-words.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { DocumentFilter, type DocumentTest } from './document-filter.ts';
import { DocumentSet, type Document } from './document-set.ts';
import type { IndexRead } from './index-read.ts';
import { documentsShape } from './index-shapes.ts';
import type { InvertedIndex } from './inverted-index.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { SearchScope, type Members } from './search-scope.ts';

const postingsPerStep = 32;
const stepsPerWord = 1 / 4;
const stepsPerMistypedLetter = 3;

/** What one search reads of an inverted index. It charges the steps. */
export class WordRead implements Members<Document, DocumentSet> {
  readonly type: string;
  readonly ofLists: InvertedIndex['ofLists'];
  readonly generation: number;
  readonly words: InvertedIndex;
  readonly scope: SearchScope<Document, DocumentSet>;
  readonly #read: IndexRead;
  #postings = 0;

  /** Undefined: `read` says why the index cannot be used. */
  static of(read: IndexRead, searched: SearchedType, where?: Conditions): WordRead | undefined {
    const index = read.indexOfType(documentsShape(searched));
    return index && new WordRead(read, index, where);
  }

  private constructor(read: IndexRead, index: OrderedIndex, where: Conditions | undefined) {
    assert(index.words !== null, 'an index of documents has their words');
    this.type = index.definition.shape.type;
    this.ofLists = index.words.ofLists;
    this.generation = index.words.removals;
    this.words = index.words;
    this.scope = new SearchScope(read, this, where);
    this.#read = read;
    read.note(index.dependencyOnWords);
  }

  /** Visits the candidates that have the word: see `InvertedIndex.visit`. Returns the number of its postings, whoever has them. */
  visit(word: string, visit: (document: Document, count: number) => void): number {
    const [read, scope] = [this.#read, this.scope];
    let living = 0;
    const isCandidate = (slot: number): boolean => {
      // A few documents are checked sooner than the candidates are found.
      if (this.#postings + living++ === read.limits.shortList) scope.narrow();
      return scope.candidates === null || scope.candidates.hasSlot(slot);
    };
    const postings = this.words.visit(word, read.stepsLeft * postingsPerStep, isCandidate, visit);
    this.#postings += living;
    read.charge(postings / postingsPerStep);
    return living;
  }

  /** The list is cut if the search may not go on. */
  wordsBeginning(beginning: string): readonly string[] {
    const all: string[] = [];
    this.words.wordsBeginning(beginning).every((word) => all.push(word) > 0 && this.#read.charge(stepsPerWord));
    return all;
  }

  /** Visits the entities that have a word with this beginning, some of them several times. */
  visitIds(beginning: string, visit: (id: EntityId) => void): void {
    for (const word of this.wordsBeginning(beginning)) this.visit(word, ({ id }) => visit(id));
  }

  /** Those that may meet the conditions. Of many, some are checked first, so that the scope learns whether most of them fail. */
  candidatesAmong(documents: readonly Document[]): readonly Document[] {
    const { scope } = this;
    const stride = Math.floor(documents.length / (2 * this.#read.limits.failedChecks));
    if (scope.candidates === null && stride > 1)
      for (const document of documents.filter((_, nth) => nth % stride === 0)) scope.meets(document);
    return documents.filter((document) => scope.isCandidate(document));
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

  memberOf(id: EntityId): Document | undefined {
    return this.words.document(id);
  }

  setOf(documents: readonly Document[]): DocumentSet {
    return new DocumentSet(documents, this.words.slots);
  }

  testOf(where: Conditions): DocumentTest {
    if (where.length === 0) return () => true;
    const [read, steps] = [this.#read, leafCount(where) / 64];
    let filter: DocumentTest | undefined;
    return (document) => {
      if (!this.scope.hasNarrowed) return read.meets(document.id, where) !== false;
      filter ??= new DocumentFilter(read, this.words, this.type).testOf(where);
      return read.charge(steps) && filter(document);
    };
  }
}

function leafCount(where: Conditions): number {
  return where.reduce((sum, each) => {
    if (each.kind === 'any') return sum + leafCount(each.of.flat());
    return sum + ('where' in each ? Math.max(1, leafCount(each.where)) : 1);
  }, 0);
}
