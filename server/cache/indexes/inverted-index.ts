import { bound } from '#server/graph/bound.ts';
import type { Entity } from '#server/graph/entity.ts';
import type { EntityId } from '#server/graph/identifiers.ts';
import { longTextsOf, wordsInEntity, type WeightedText } from '#server/graph/query/counted-texts.ts';
import { sectionsOf, WordCounts } from '#server/graph/query/word-counts.ts';
import type { SearchedType } from '#server/graph/query/word-search.ts';
import { byNewest, type Document, type DocumentSet } from './document-set.ts';
import { keptLists, keptNearWords, KeptValues } from './kept-values.ts';
import { PostingLists } from './posting-lists.ts';
import { SortedRows } from './sorted-rows.ts';
import { stepsForTexts } from '#server/graph/query/steps.ts';

interface DocumentWithTexts extends Document {
  texts: readonly Text[];
}

/** One long text, or all texts that are stored in the entity itself. A text that changes gets a new number. */
interface Text {
  readonly number: number;
  readonly reference: WeightedText | null;
  length: number;
  postings: number;
}

export interface LongText extends Text {
  readonly reference: WeightedText;
}

/** It gets a document once for each of its texts that has a word, if it wants its slot. */
export interface Visitor {
  readonly isWanted: (slot: number) => boolean;
  readonly visit: (document: Document, count: number) => void;
}

const gone = -1;

/** Beside the rows and the postings. */
const bytesOf = { word: 48, document: 278, number: 10, longText: 220 };
/** Fewer postings of former texts are not worth a new build. */
const deadPostingsMin = bound(100_000, { small: 100 });
const keptConditionsMax = 16;

/**
 * The counted words of all entities of a type, without their texts. The postings of a former text stay in their lists and are skipped, since its
 * words are not known. Queries may use the index only while no text is `unread`.
 */
export class InvertedIndex {
  /** The long texts whose words are still to be added with `read`. */
  readonly unread = new Set<LongText>();
  /** By slot, which documents meet the conditions that are the same for all clients: see `document-filter.ts`. */
  readonly outcomes = new KeptValues<Uint8Array>(keptConditionsMax);
  /** The documents of the lists that were searched last. */
  readonly ofLists = keptLists<DocumentSet>(({ bytes }) => bytes);
  /** By a word of a query, those here that differ from it by a typing error. Their version is `wordCount`. */
  readonly nearWords = keptNearWords<readonly string[]>(({ length }) => length);
  /** How many documents were removed so far. */
  removals = 0;
  readonly #searched: SearchedType;
  readonly #postings = new PostingLists();
  /** By word. */
  readonly #lists = new Map<string, number>();
  readonly #sortedWords = new SortedRows();
  readonly #documents = new Map<EntityId, DocumentWithTexts>();
  /** The document in each slot, or null where it is gone. */
  readonly #bySlot: (Document | null)[] = [];
  /** By the number of a text, the slot of its document, or `gone`. */
  readonly #owners: number[] = [];
  /** The documents, newest first. Null if documents have come or gone since they were sorted. */
  #newestFirst: readonly Document[] | null = null;
  #longTexts = 0;
  #allPostings = 0;
  #deadPostings = 0;

  constructor(searched: SearchedType) {
    this.#searched = searched;
  }

  get size(): number {
    return this.#documents.size;
  }

  /** Greater than the slot of any document. */
  get slots(): number {
    return this.#bySlot.length;
  }

  /** Words are only added. */
  get wordCount(): number {
    return this.#lists.size;
  }

  /** An estimate. */
  get bytes(): number {
    const ofWords = this.#postings.bytes + this.#sortedWords.bytes + this.#lists.size * bytesOf.word;
    const ofTexts = this.#owners.length * bytesOf.number + this.#longTexts * bytesOf.longText;
    return ofWords + ofTexts + this.#documents.size * bytesOf.document;
  }

  /** Whether most postings are those of former texts. */
  get isMostlyDead(): boolean {
    return this.#deadPostings > Math.max(deadPostingsMin, this.#allPostings / 2);
  }

  document(id: EntityId): Document | undefined {
    return this.#documents.get(id);
  }

  /** They were added nearly in order, so sorting them takes linear time. */
  newestFirst(): readonly Document[] {
    return (this.#newestFirst ??= [...this.#documents.values()].sort(byNewest));
  }

  has(word: string): boolean {
    return this.#lists.has(word);
  }

  wordsBeginning(prefix: string): IteratorObject<string> {
    const range = { from: { key: prefix, id: -1 }, to: { key: `${prefix}\uffff`, id: -1 } };
    return this.#sortedWords.within(range).map(({ key }) => key);
  }

  firstFrom(text: string): string | undefined {
    return this.#sortedWords.firstKeyFrom(text);
  }

  /** See `PostingLists.read`. */
  visit(word: string, max: number, { isWanted, visit }: Visitor): number {
    const list = this.#lists.get(word);
    if (list === undefined) return 0;
    return this.#postings.read(list, max, (text, count) => {
      const slot = this.#owners[text] ?? gone;
      const document = slot !== gone && isWanted(slot) && this.#bySlot[slot];
      if (document) visit(document, count);
    });
  }

  /** Adds or replaces an entity. `added`: its new long texts, which are now `unread`. */
  put(entity: Entity): { readonly steps: number; readonly added: readonly LongText[] } {
    const { id } = entity;
    const document = this.#documents.get(id) ?? { id, slot: this.slots, length: 0, texts: [], position: 0 };
    this.#bySlot[document.slot] = document;
    const references = longTextsOf(this.#searched, entity);
    const kept = document.texts.filter((text) => references.some((reference) => isText(text, reference)));
    for (const text of document.texts) if (!kept.includes(text)) this.#retire(document, text);
    const own = this.#newText(document, null);
    const added = references
      .filter((reference) => !kept.some((text) => isText(text, reference)))
      .map((reference) => this.#newText(document, reference));
    document.texts = kept.concat(own, added);
    if (!this.#documents.has(id)) this.#newestFirst = null;
    this.#documents.set(id, document);
    for (const text of added) this.unread.add(text);
    this.#longTexts += added.length;
    const words = wordsInEntity(this.#searched, entity);
    return { steps: this.#add(own, words).reduce((sum, steps) => sum + steps, words.length / 2), added };
  }

  remove(id: EntityId): void {
    const document = this.#documents.get(id);
    if (document === undefined) return;
    for (const text of document.texts) this.#retire(document, text);
    this.#documents.delete(id);
    this.#bySlot[document.slot] = null;
    this.removals += 1;
    this.#newestFirst = null;
  }

  /** Adds the words of an unread text. It yields its steps, and the index may change at each yield. */
  *read(text: LongText, content: string): Generator<number, void> {
    const words = new WordCounts(this.#searched);
    for (const section of sectionsOf(content)) {
      words.addSection(section, text.reference.weight);
      yield stepsForTexts([section]);
    }
    yield* this.#add(text, words);
    this.unread.delete(text);
  }

  *#add(text: Text, { counts, length }: WordCounts): Generator<number, void> {
    const slot = this.#owners[text.number] ?? gone;
    const document = slot !== gone && this.#bySlot[slot];
    if (!document) return;
    text.length = length;
    document.length += length;
    for (const [word, count] of counts) {
      if (this.#owners[text.number] === gone) return;
      const list = this.#lists.get(word);
      this.#postings.add(list ?? this.#newList(word), text.number, count);
      text.postings += 1;
      this.#allPostings += 1;
      yield list === undefined ? 2 : 1 / 4;
    }
  }

  #newList(word: string): number {
    // Without a copy, V8 would keep the whole text that the word was cut from.
    const [key, list] = [structuredClone(word), this.#postings.create()];
    this.#lists.set(key, list);
    this.#sortedWords.add({ key, id: 0 });
    return list;
  }

  #newText<Reference>(document: Document, reference: Reference) {
    return { number: this.#owners.push(document.slot) - 1, reference, length: 0, postings: 0 };
  }

  #retire(document: Document, text: Text): void {
    this.#owners[text.number] = gone;
    this.#deadPostings += text.postings;
    document.length -= text.length;
    if (!isLong(text)) return;
    this.unread.delete(text);
    this.#longTexts -= 1;
  }
}

function isLong(text: Text): text is LongText {
  return text.reference !== null;
}

function isText({ reference }: Text, { id, hash, weight }: WeightedText): boolean {
  return reference?.id === id && reference.hash === hash && reference.weight === weight;
}
