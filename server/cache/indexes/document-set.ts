import type { EntityId } from '#server/graph/identifiers.ts';

/** An entity in an inverted index. */
export interface Document {
  readonly id: EntityId;
  /** A small number that no other document has. */
  readonly slot: number;
  /** The number of words in all of its texts. */
  length: number;
  /** For the running search: see `Matches` in `rank-query.ts`. */
  position: number;
}

export function byNewest(one: Document, other: Document): number {
  return other.id - one.id;
}

/** Some documents of an inverted index. It has a bit for each slot, so a search passes over the postings of others without reading these. */
export class DocumentSet {
  readonly newestFirst: readonly Document[];
  readonly #bits: Uint8Array;

  /** `slots`: of the index. */
  constructor(documents: readonly Document[], slots: number) {
    const bits = (this.#bits = new Uint8Array(Math.ceil(slots / 8)));
    const distinct: Document[] = [];
    for (const document of documents) {
      const { slot } = document;
      if (!this.hasSlot(slot)) distinct.push(document);
      bits[slot >>> 3] = (bits[slot >>> 3] ?? 0) | (1 << (slot & 7));
    }
    this.newestFirst = distinct.sort(byNewest);
  }

  get size(): number {
    return this.newestFirst.length;
  }

  get bytes(): number {
    return 8 * this.size + this.#bits.length;
  }

  has({ slot }: Document): boolean {
    return this.hasSlot(slot);
  }

  hasSlot(slot: number): boolean {
    return ((this.#bits[slot >>> 3] ?? 0) & (1 << (slot & 7))) !== 0;
  }

  values(): Iterable<Document> {
    return this.newestFirst;
  }
}
