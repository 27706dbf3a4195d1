/**
 * The loop that fills a page: it takes a portion from a stream, filters it, and goes on until the page is full. Rules, conditions, `except` and doomed
 * entities are filters of it. Queries and functions share it, and differ only in how they wait (`Pause`).
 */
import { bound } from '../bound.ts';

/** Entries in their order, a portion at a time. A stream reads only what the portions need. */
export interface Stream<Item, Pause> {
  /** About `count` entries, or fewer, even none. Null: the stream cannot go on, although the list may. */
  next(count: number): Iterable<Pause, readonly Item[] | null>;
  /** Whether it has returned the last entry of the list. */
  readonly hasEnded: boolean;
}

/** Returns the entries that pass, in their order. */
export type Filter<Item, Pause> = (items: readonly Item[]) => Iterable<Pause, readonly Item[]>;

/** The first entries of a list. `complete`: nothing follows them. */
export interface Head<Item> {
  readonly edges: readonly Item[];
  readonly complete: boolean;
}

/** If more is needed of a list, up to this many times as much is read. */
export const growth = 4;
/** If fewer than one in this many entries pass, another source is cheaper. */
const sparseness = 10;
/** A head grows by at least this many entries, since each read may need the database. */
const furtherMin = bound(16, { small: 1 });

export class PageFill<Item, Pause> {
  /** The entries that have passed. */
  found: readonly Item[] = [];
  /** The last entry that was checked. Another stream can take over behind it. */
  last: Item | null = null;
  checked = 0;
  /** Whether `checkedMax` has ended the search. */
  isAtBound = false;
  stream: Stream<Item, Pause>;
  readonly #filter: Filter<Item, Pause>;
  readonly #checkedMax: number;

  constructor(stream: Stream<Item, Pause>, filter: Filter<Item, Pause>, checkedMax: number) {
    this.stream = stream;
    this.#filter = filter;
    this.#checkedMax = checkedMax;
  }

  get head(): Head<Item> {
    return { edges: this.found, complete: this.stream.hasEnded && !this.isAtBound };
  }

  /**
   * Goes on until at least `wanted` entries have passed, or the list ends. Returns false if it has given up before. With `hasFallback`, it does so
   * as soon as few entries pass. It can be called again, to go on.
   */
  *upTo(wanted: number, { hasFallback = false } = {}): Generator<Pause, boolean> {
    for (let round = 0; this.found.length < wanted && !this.stream.hasEnded && !this.isAtBound; round++) {
      if (hasFallback && this.#isSparse(wanted)) return false;
      const left = this.#checkedMax - this.checked;
      // One more shows whether the list ends at the bound.
      const portion = yield* this.stream.next(Math.min(this.#portionOf(wanted, round), left + 1));
      if (portion === null) return false;
      this.isAtBound = portion.length > left;
      const items = this.isAtBound ? portion.slice(0, left) : portion;
      const passed = yield* this.#filter(items);
      this.found = this.found.length === 0 ? passed : this.found.concat(passed);
      this.last = items.at(-1) ?? this.last;
      this.checked += items.length;
    }
    return this.found.length >= wanted || !this.isAtBound;
  }

  /** Further entries probably pass as often as the first ones did. Each time that fails, the portion doubles. */
  #portionOf(wanted: number, round: number): number {
    const missing = wanted - this.found.length;
    if (round === 0) return missing;
    const perMatch = this.found.length === 0 ? Infinity : this.checked / this.found.length;
    return Math.min(growth ** round * wanted, 2 ** (round - 1) * Math.ceil(missing * perMatch + 1));
  }

  /** It counts the next entry as a match, so that a short page does not give up after its first few entries. */
  #isSparse(wanted: number): boolean {
    const perMatch = this.checked / (this.found.length + 1);
    return perMatch > sparseness || perMatch * wanted > this.#checkedMax;
  }
}

/** The stream of a list that can only be read from its beginning. */
export class HeadStream<Item, Pause> implements Stream<Item, Pause> {
  readonly #read: (length: number) => Iterable<Pause, Head<Item>>;
  #head: Head<Item> | null = null;
  #at = 0;

  /** `read`: at least this many of the first entries, or all that can be read. */
  constructor(read: (length: number) => Iterable<Pause, Head<Item>>) {
    this.#read = read;
  }

  get hasEnded(): boolean {
    return this.#head?.complete === true && this.#at >= this.#head.edges.length;
  }

  *next(count: number): Generator<Pause, readonly Item[] | null> {
    const [known, start] = [this.#head, this.#at];
    const isEnough = known !== null && (known.complete || start < known.edges.length);
    const length = known === null ? count : start + Math.max(count, furtherMin);
    const { edges, complete } = (this.#head = isEnough ? known : yield* this.#read(length));
    // More than requested is left for later, because checking it would take time.
    const items = start === 0 && edges.length <= count ? edges : edges.slice(start, start + count);
    this.#at += items.length;
    return items.length === 0 && !complete ? null : items;
  }
}
