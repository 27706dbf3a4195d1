import type { EntityId } from '#server/graph/identifiers.ts';
import type { WeightedText } from '#server/graph/query/counted-texts.ts';
import type { Document } from './document-set.ts';
import { NumberTable } from './number-table.ts';

/** A long text whose words are still to be added. */
export interface LongText {
  readonly number: number;
  readonly reference: Pick<WeightedText, 'id' | 'bytes' | 'weight'>;
}

/** In place of the number of a text, or of its document. */
export const gone = -1;

/** `next`: the next text of its document. `reference`: its row among the references. */
const ofText = { length: 0, postings: 1, next: 2, reference: 3, width: 4 };
/** A reference keeps the first 18 characters of its hash, which are 108 bits. */
const ofReference = { text: 0, isUnread: 1, id: 2, bytes: 3, weight: 4, hash: 5, width: 8 };
const charactersPerNumber = 6;
const noWeight = -1;

/**
 * The texts of an inverted index, by their numbers. A text is one long text, or all texts that are stored in the entity itself. A text that changes
 * gets a new number. The texts of a document are a linked list.
 */
export class IndexedTexts {
  /** Each posting that is read needs the owner of its text, so they lie close together. */
  readonly #owners = new NumberTable(1);
  readonly #texts = new NumberTable(ofText.width);
  readonly #references = new NumberTable(ofReference.width);
  #unreadCount = 0;
  /** No earlier reference is unread. */
  #firstUnread = 0;

  get bytes(): number {
    return this.#owners.bytes + this.#texts.bytes + this.#references.bytes;
  }

  get heapBytes(): number {
    return this.#owners.heapBytes + this.#texts.heapBytes + this.#references.heapBytes;
  }

  get hasUnread(): boolean {
    return this.#unreadCount > 0;
  }

  /** A text with a reference is unread at first. */
  add(owner: Document, next: number, reference: WeightedText | null): number {
    const text = this.#texts.add();
    this.#owners.set(this.#owners.add(), 0, owner);
    this.link(text, next);
    this.#texts.set(text, ofText.reference, reference === null ? gone : this.#addReference(text, reference));
    return text;
  }

  /** `gone` for a former text. */
  ownerOf(text: number): Document {
    return (this.#owners.get(text, 0) | 0) as Document;
  }

  retire(text: number): void {
    this.#owners.set(text, 0, gone);
    this.setRead(text);
  }

  /** The text and those after it in its list. */
  from(first: number): readonly number[] {
    const texts: number[] = [];
    for (let text = first; text !== gone; text = this.#texts.get(text, ofText.next)) texts.push(text);
    return texts;
  }

  link(text: number, next: number): void {
    this.#texts.set(text, ofText.next, next);
  }

  /** How many words it has, or how many postings have been added for it. */
  count(text: number, what: 'length' | 'postings'): number {
    return this.#texts.get(text, ofText[what]);
  }

  setLength(text: number, length: number): void {
    this.#texts.set(text, ofText.length, length);
  }

  countPosting(text: number): void {
    this.#texts.set(text, ofText.postings, this.#texts.get(text, ofText.postings) + 1);
  }

  isOf(text: number, reference: WeightedText): boolean {
    const row = this.#texts.get(text, ofText.reference);
    const has = (value: number, nth: number) => this.#references.get(row, ofReference.id + nth) === value;
    return row !== gone && numbersOf(reference).every(has);
  }

  isUnread(text: number): boolean {
    const row = this.#texts.get(text, ofText.reference);
    return row !== gone && this.#references.get(row, ofReference.isUnread) === 1;
  }

  setRead(text: number): void {
    if (!this.isUnread(text)) return;
    this.#references.set(this.#texts.get(text, ofText.reference), ofReference.isUnread, 0);
    if (--this.#unreadCount === 0) this.#firstUnread = this.#references.size;
  }

  /** The oldest first. The texts must not change meanwhile. */
  *unread(): Generator<LongText, void> {
    const references = this.#references;
    for (let row = this.#firstUnread, left = this.#unreadCount; left > 0; row++) {
      if (references.get(row, ofReference.isUnread) === 0) continue;
      if (left-- === this.#unreadCount) this.#firstUnread = row;
      const get = (column: keyof typeof ofReference): number => references.get(row, ofReference[column]);
      const weight = get('weight') === noWeight ? undefined : get('weight');
      yield { number: get('text'), reference: { id: get('id') as EntityId, bytes: get('bytes'), weight } };
    }
  }

  #addReference(text: number, reference: WeightedText): number {
    const row = this.#references.add();
    [text, 1, ...numbersOf(reference)].forEach((value, column) => this.#references.set(row, column, value));
    this.#unreadCount += 1;
    return row;
  }
}

/** The columns of a reference from `id` on. */
function numbersOf({ id, bytes, weight = noWeight, hash }: WeightedText): readonly number[] {
  const numbers = [id, bytes, weight];
  for (let nth = 0; nth < ofReference.width - ofReference.hash; nth++) {
    let number = 0;
    for (let at = nth * charactersPerNumber; at < (nth + 1) * charactersPerNumber; at++)
      number = 256 * number + (hash.codePointAt(at) ?? 0);
    numbers.push(number);
  }
  return numbers;
}
