import type { EntityId } from '#server/graph/identifiers.ts';
import type { Conditions } from '#server/graph/query/indexed-query.ts';
import { DocumentFilter, type DocumentTest } from './document-filter.ts';
import { DocumentSet, type Document } from './document-set.ts';
import type { IndexRead } from './index-read.ts';
import type { Visitor } from './inverted-index.ts';
import { SearchScope } from './search-scope.ts';
import type { WordRead } from './word-read.ts';

/** The scope of a search in an inverted index. It finds its candidates only when it has read some postings, since a few documents are checked sooner. */
export class DocumentScope extends SearchScope<Document, DocumentSet> {
  readonly index: WordRead;
  #postings = 0;

  constructor(read: IndexRead, index: WordRead, query: { readonly type: string; readonly where?: Conditions }) {
    super(read, query, { ofLists: index.words.ofLists, generation: index.words.removals });
    this.index = index;
  }

  /** Visits the candidates that have the word. Returns the number of texts that have it, whoever they belong to. */
  visit(word: string, visit: Visitor['visit']): number {
    const before = this.#postings;
    const isWanted = (document: Document): boolean => {
      if (this.#postings++ === this.read.limits.shortList) this.narrow();
      return this.candidates === null || this.candidates.has(document);
    };
    this.index.visit(word, { isWanted, visit });
    return this.#postings - before;
  }

  /** Of many documents, some are checked first. That shows whether most of them fail. */
  candidatesAmong(documents: readonly Document[]): readonly Document[] {
    const stride = Math.floor(documents.length / (2 * this.read.limits.few));
    if (this.candidates === null && stride > 1)
      for (const document of documents.filter((_, nth) => nth % stride === 0)) this.meets(document);
    return documents.filter((document) => this.isCandidate(document));
  }

  protected memberOf(id: EntityId): Document | undefined {
    return this.index.words.document(id);
  }

  protected setOf(documents: readonly Document[]): DocumentSet {
    return new DocumentSet(documents, this.index.words);
  }

  protected testOf(where: Conditions): DocumentTest {
    if (where.length === 0) return () => true;
    const [{ read }, steps] = [this, leafCount(where) / 64];
    let filter: DocumentTest | undefined;
    return (document) => {
      if (!this.hasNarrowed) return read.meets(this.index.words.idOf(document), where) !== false;
      filter ??= new DocumentFilter(read, this.index.words, this.type).testOf(where);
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
