import type { EntityId } from '#server/graph/identifiers.ts';

/** An entity in an inverted index: a small number that no other one has had there. */
export type Document = number & { readonly __brand: 'Document' };

interface Documents {
  /** Greater than any document. */
  readonly slots: number;
  idOf(document: Document): EntityId;
}

/** Some documents of an inverted index. It has a bit for each document of the index, so a search passes over the postings of others at once. */
export class DocumentSet {
  readonly newestFirst: readonly Document[];
  readonly #bits: Uint8Array;

  constructor(documents: readonly Document[], index: Documents) {
    const bits = (this.#bits = new Uint8Array(Math.ceil(index.slots / 8)));
    const distinct: Document[] = [];
    for (const document of documents) {
      if (!this.has(document)) distinct.push(document);
      bits[document >>> 3] = (bits[document >>> 3] ?? 0) | (1 << (document & 7));
    }
    this.newestFirst = distinct.sort((one, other) => index.idOf(other) - index.idOf(one));
  }

  get size(): number {
    return this.newestFirst.length;
  }

  get bytes(): number {
    return 8 * this.size + this.#bits.length;
  }

  has(document: Document): boolean {
    return ((this.#bits[document >>> 3] ?? 0) & (1 << (document & 7))) !== 0;
  }

  values(): Iterable<Document> {
    return this.newestFirst;
  }
}
