import { bound } from '#server/graph/bound.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { longTextsOf, wordsInEntity } from '#server/graph/query/counted-texts.ts';
import { stepsForTexts } from '#server/graph/query/steps.ts';
import { sectionsOf, WordCounts } from '#server/graph/query/word-counts.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import type { Document, DocumentSet } from './document-set.ts';
import { IdMap } from './id-map.ts';
import { gone, IndexedTexts, type LongText } from './indexed-texts.ts';
import { keptLists, keptNearWords, KeptValues } from './kept-values.ts';
import { NumberTable } from './number-table.ts';
import { rangeOfKey, SortedRows } from './sorted-rows.ts';
import { WordLists } from './word-lists.ts';

/** It gets a document once for each of its texts that has a word, if it wants the document. */
export interface Visitor {
  readonly isWanted: (document: Document) => boolean;
  readonly visit: (document: Document, count: number) => void;
}

/** `length`: the number of words in all of its texts. `position`: for the running search, see `Matches` in `rank-query.ts`. */
const ofDocument = { id: 0, length: 1, position: 2, firstText: 3, width: 4 };
/** Fewer postings of former texts are not worth a new build. */
const deadPostingsMin = bound(100_000, { small: 100 });
const keptConditionsMax = 16;
/** Enough for the sample of most searches. */
const newestMax = bound(2_048, { small: 2 });

/**
 * The counted words of all entities of a type, without their texts. The postings of a former text stay in their lists and are skipped, since its
 * words are not known. Queries may use the index only while no text is unread.
 */
export class InvertedIndex {
  /** By document, which ones meet the conditions that are the same for all clients: see `document-filter.ts`. */
  readonly outcomes = new KeptValues<Uint8Array>(keptConditionsMax);
  /** The documents of the lists that were searched last. */
  readonly ofLists = keptLists<DocumentSet>(({ bytes }) => bytes);
  /** By a word of a query, those here that differ from it by a typing error. Their version is `wordCount`. */
  readonly nearWords = keptNearWords<readonly string[]>(({ length }) => length);
  /** How many documents were removed so far. */
  removals = 0;
  readonly #searched: SearchedType;
  readonly #words = new WordLists();
  readonly #texts = new IndexedTexts();
  readonly #documents = new NumberTable(ofDocument.width);
  readonly #byId = new IdMap();
  /** A row for each document, with its negative id. */
  readonly #order = new SortedRows();
  /** The first documents of that order. Null until a search needs them. */
  #newest: Document[] | null = null;
  #allPostings = 0;
  #deadPostings = 0;

  constructor(searched: SearchedType) {
    this.#searched = searched;
  }

  get size(): number {
    return this.#byId.size;
  }

  /** Greater than any document. */
  get slots(): number {
    return this.#documents.size;
  }

  /** Words are only added. */
  get wordCount(): number {
    return this.#words.size;
  }

  get bytes(): number {
    return this.#words.bytes + this.#texts.bytes + this.#documents.bytes + this.#byId.bytes + this.#order.bytes;
  }

  get heapBytes(): number {
    const ofDocuments = this.#documents.heapBytes + this.#byId.heapBytes + this.#order.heapBytes;
    return this.#words.heapBytes + this.#texts.heapBytes + ofDocuments;
  }

  get postingBytes(): number {
    return this.#words.postings.bytes;
  }

  /** Whether most postings are those of former texts. */
  get isMostlyDead(): boolean {
    return this.#deadPostings > Math.max(deadPostingsMin, this.#allPostings / 2);
  }

  /** Whether the words of some long texts are still to be added with `read`. */
  get hasUnread(): boolean {
    return this.#texts.hasUnread;
  }

  unread(): Iterable<LongText> {
    return this.#texts.unread();
  }

  isUnread({ number }: LongText): boolean {
    return this.#texts.isUnread(number);
  }

  document(id: EntityId): Document | undefined {
    const slot = this.#byId.get(id);
    return slot === undefined ? undefined : ((slot | 0) as Document);
  }

  idOf(document: Document): EntityId {
    return this.#documents.get(document, ofDocument.id) as EntityId;
  }

  lengthOf(document: Document): number {
    return this.#documents.get(document, ofDocument.length);
  }

  positionOf(document: Document): number {
    return this.#documents.get(document, ofDocument.position) | 0;
  }

  setPosition(document: Document, position: number): void {
    this.#documents.set(document, ofDocument.position, position);
  }

  /** The next few documents, the newest first. None: there are no older ones. */
  olderThan(last: Document | undefined): readonly Document[] {
    if (last === undefined) return (this.#newest ??= this.#documentsAfter(-Infinity));
    return this.#documentsAfter(-1 * this.idOf(last));
  }

  has(word: string): boolean {
    return this.#words.listOf(word) !== undefined;
  }

  wordsBeginning(prefix: string): IteratorObject<string> {
    return this.#words.beginning(prefix);
  }

  firstFrom(text: string): string | undefined {
    return this.#words.firstFrom(text);
  }

  /** See `PostingLists.read`. */
  visit(word: string, max: number, { isWanted, visit }: Visitor): number {
    const [list, texts] = [this.#words.listOf(word), this.#texts];
    if (list === undefined) return 0;
    return this.#words.postings.read(list, max, (text, count) => {
      const document = texts.ownerOf(text);
      if (document !== gone && isWanted(document)) visit(document, count);
    });
  }

  /** Adds or replaces an entity. `added`: its new long texts, which are now unread. */
  put(entity: Entity): { readonly steps: number; readonly added: readonly LongText[] } {
    const texts = this.#texts;
    const document = this.document(entity.id) ?? this.#newDocument(entity.id);
    const references = longTextsOf(this.#searched, entity);
    const former = this.#textsOf(document);
    const kept = former.filter((text) => references.some((reference) => texts.isOf(text, reference)));
    let first = gone;
    for (const text of former) {
      if (kept.includes(text)) {
        texts.link(text, first);
        first = text;
      } else this.#retire(document, text);
    }
    const own = (first = texts.add(document, first, null));
    const added = references
      .filter((reference) => !kept.some((text) => texts.isOf(text, reference)))
      .map((reference) => ({ number: (first = texts.add(document, first, reference)), reference }));
    this.#documents.set(document, ofDocument.firstText, first);
    const words = wordsInEntity(this.#searched, entity);
    return { steps: this.#add(own, words).reduce((sum, steps) => sum + steps, words.length / 2), added };
  }

  remove(id: EntityId): void {
    const document = this.document(id);
    if (document === undefined) return;
    for (const text of this.#textsOf(document)) this.#retire(document, text);
    this.#byId.delete(id);
    this.#order.delete({ key: '', id: -1 * id });
    this.removals += 1;
    if (this.#newest?.includes(document) === true) this.#newest = null;
  }

  /** Adds the words of an unread text. It yields its steps, and the index may change at each yield. */
  *read({ number, reference }: LongText, content: string): Generator<number, void> {
    const words = new WordCounts(this.#searched);
    for (const section of sectionsOf(content)) {
      words.addSection(section, reference.weight);
      yield stepsForTexts([section]);
    }
    yield* this.#add(number, words);
    this.#texts.setRead(number);
  }

  *#add(text: number, { counts, length }: WordCounts): Generator<number, void> {
    const [texts, words] = [this.#texts, this.#words];
    const document = texts.ownerOf(text);
    if (document === gone) return;
    texts.setLength(text, length);
    this.#documents.set(document, ofDocument.length, this.lengthOf(document) + length);
    for (const [word, count] of counts) {
      if (texts.ownerOf(text) === gone) return;
      const known = words.size;
      words.postings.add(words.listToAdd(word), text, count);
      texts.countPosting(text);
      this.#allPostings += 1;
      yield words.size > known ? 2 : 1 / 4;
    }
  }

  #newDocument(id: EntityId): Document {
    const document = this.#documents.add() as Document;
    this.#documents.set(document, ofDocument.id, id);
    this.#documents.set(document, ofDocument.firstText, gone);
    this.#byId.set(id, document);
    this.#order.add({ key: '', id: -1 * id });
    const [newest] = this.#newest ?? [];
    if (newest === undefined || id < this.idOf(newest)) this.#newest = null;
    else if ((this.#newest?.unshift(document) ?? 0) > newestMax) this.#newest?.pop();
    return document;
  }

  #documentsAfter(negativeId: number): Document[] {
    const documents: Document[] = [];
    const keeps = (id: number): false | undefined => {
      const document = this.document(-id as EntityId);
      return document !== undefined && documents.push(document) === newestMax ? undefined : false;
    };
    this.#order.within({ ...rangeOfKey(''), from: { key: '', id: negativeId } }, undefined, { keeps }).next();
    return documents;
  }

  #textsOf(document: Document): readonly number[] {
    return this.#texts.from(this.#documents.get(document, ofDocument.firstText));
  }

  #retire(document: Document, text: number): void {
    const texts = this.#texts;
    texts.retire(text);
    this.#deadPostings += texts.count(text, 'postings');
    this.#documents.set(document, ofDocument.length, this.lengthOf(document) - texts.count(text, 'length'));
  }
}
