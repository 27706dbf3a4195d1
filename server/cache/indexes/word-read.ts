import { assert } from '#server/graph/errors.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { DocumentFilter, type DocumentTest } from './document-filter.ts';
import type { IndexRead } from './index-read.ts';
import { documentsShape } from './index-shapes.ts';
import type { Document, InvertedIndex } from './inverted-index.ts';
import type { OrderedIndex } from './ordered-index.ts';
import { searchedAmong } from './planner.ts';

const postingsPerStep = 32;
/** For the arrays that a search makes. */
const slotsPerStep = 256;

/** The documents that a search may find. */
export interface Narrowed {
  /** All candidates. */
  readonly newestFirst: () => readonly Document[];
  /** False: it cannot meet the conditions. This takes no look-up, so it comes before any other work on a document. */
  readonly isCandidate: DocumentTest;
  /** Whether a document meets the conditions. */
  readonly meets: DocumentTest;
}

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

  /** What the conditions of the search leave. The candidates are found only when they are needed, since most searches for parts and typing errors find nothing. */
  narrowedBy(where: Conditions = []): Narrowed {
    let known: Narrowed | undefined;
    let unchecked = this.#read.limits.shortList;
    const narrowed = (): Narrowed => (known ??= this.#narrowed(where));
    return {
      newestFirst: () => narrowed().newestFirst(),
      isCandidate: (document) => unchecked-- > 0 || narrowed().isCandidate(document),
      meets: (document) =>
        known ? known.isCandidate(document) && known.meets(document) : this.#read.meets(document.id, where) !== false,
    };
  }

  #narrowed(where: Conditions): Narrowed {
    const { words } = this;
    const among = searchedAmong(this.#read, this.#index.definition.shape.type, where);
    const meets = this.#testOf(among?.where ?? where);
    if (among === null) return { newestFirst: () => words.newestFirst(), isCandidate: () => true, meets };
    const [documents, bySlot] = [new Array<Document>(), new Uint8Array(words.slots)];
    for (const id of among.ids) {
      const document = words.document(id);
      if (document !== undefined) bySlot[document.slot] = Math.sign(documents.push(document));
    }
    const newestFirst = () => documents.sort((one, other) => other.id - one.id);
    return { newestFirst, isCandidate: ({ slot }) => bySlot[slot] === 1, meets };
  }

  #testOf(where: Conditions): DocumentTest {
    if (where.length === 0) return () => true;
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
