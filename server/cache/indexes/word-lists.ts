import { bound } from '#server/graph/bound.ts';
import { ownCopy } from '#server/graph/heap-bytes.ts';
import { PostingLists } from './posting-lists.ts';
import { rangeOfPrefix, wordKey, wordOfKey } from './sort-keys.ts';
import { rangeOfKey, SortedRows } from './sorted-rows.ts';

/** Most words of a text are among so many, and a Map finds them ten times as fast. */
const recentWordsMax = bound(65_536, { small: 4 });
/** An entry of the Map, and a string of usual length. */
const recentWordBytes = 72;

/** The words of an inverted index, each with its posting list. Words are only added. */
export class WordLists {
  readonly postings = new PostingLists();
  /** The id of a row is the address of the word's list. */
  readonly #rows = new SortedRows();
  /** The lists of the words that were used last. It is emptied when it is full. */
  readonly #recent = new Map<string, number>();

  get size(): number {
    return this.#rows.size;
  }

  get bytes(): number {
    return this.postings.bytes + this.postings.heapBytes + this.#rows.bytes + this.#recent.size * recentWordBytes;
  }

  get heapBytes(): number {
    return this.postings.heapBytes + this.#rows.heapBytes + this.#recent.size * recentWordBytes;
  }

  listOf(word: string): number | undefined {
    return this.#recent.get(word) ?? this.#stored(word);
  }

  /** Creates the list if the word is new. */
  listToAdd(word: string): number {
    const recent = this.#recent.get(word);
    if (recent !== undefined) return recent;
    const stored = this.#stored(word);
    const list = stored ?? this.postings.create();
    if (stored === undefined) this.#rows.add({ key: wordKey(word), id: list });
    if (this.#recent.size === recentWordsMax) this.#recent.clear();
    this.#recent.set(ownCopy(word), list);
    return list;
  }

  beginning(prefix: string): IteratorObject<string> {
    return this.#rows.within(rangeOfPrefix(wordKey(prefix))).map(({ key }) => wordOfKey(key));
  }

  firstFrom(text: string): string | undefined {
    const key = this.#rows.firstKeyFrom(wordKey(text));
    return key && wordOfKey(key);
  }

  /** For a word that is not recent. */
  #stored(word: string): number | undefined {
    if (this.#recent.size === this.size) return undefined;
    return this.#rows.within(rangeOfKey(wordKey(word))).next().value?.id;
  }
}
