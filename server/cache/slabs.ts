/**
 * Blocks of memory outside V8's heap, which the garbage collector neither traverses nor moves.
 *
 * As in memcached, a block is rounded up to a size class, and a page holds blocks of one class. Unlike there, a class has no holes: its last block
 * moves into the place of one that is freed. So each free compacts by one step, and a page that becomes empty can serve any other class.
 */
import { assert } from '#server/graph/errors.ts';
import { takeFromRegion } from './regions.ts';

export const wordBytes = 4;
/** An address is the number of a page and an offset in words. A full page has 1 MiB. */
const pageWords = 2 ** 18;
const firstPageWords = 256;
/** A new page adds up to this share to its class. So a class with few blocks has little to spare. */
const pageGrowth = 1 / 4;
const fewBlocks = 8;
/** Each doubling of the size has 16 classes, so rounding adds 3 % on average. */
const classBits = 4;
/** A loop is faster than a call of the runtime for up to this many words. */
const loopedWordsMax = 64;
/** Freed space is overwritten with this, so that a read of it does not go unnoticed. */
export const freedWord = -1;
export const noAddress = 0;

/** Where the block of each owner is, or `noAddress`. Only `Slabs` sets an address, which may need more than 32 bits. */
export interface Addresses {
  addressOf(owner: number): number;
  setAddress(owner: number, address: number): void;
}

interface SizeClass {
  /** With the word before each block, which holds its owner. */
  readonly blockWords: number;
  /** Their numbers. Invariant: all but the last are full, and the last is not empty. */
  readonly pages: number[];
  blocks: number;
  /** The words that are in use in the last page. */
  end: number;
}

const noWords = new Int32Array(0);
const noBytes = Buffer.alloc(0);

/**
 * Each block belongs to an _owner_, a whole number below 2³¹ that has one block at most. Its words begin at `offsetOf(address)` in `wordsAt(address)`.
 * `resize` and `free` move other blocks too, so ask for the address again after them, and hand out only copies.
 */
export class Slabs {
  readonly #addresses: Addresses;
  readonly #classes = new Map<number, SizeClass>();
  /** These three are by the number of the page. */
  #words: Int32Array[] = [];
  #bytes: Buffer[] = [];
  #classOfPage: SizeClass[] = [];
  #freePages: number[] = [];

  constructor(addresses: Addresses) {
    this.#addresses = addresses;
  }

  /** The bytes of all pages. */
  get reservedBytes(): number {
    return this.#words.reduce((sum, page) => sum + page.byteLength, 0);
  }

  wordsAt(address: number): Int32Array {
    return this.#words[pageOf(address)] ?? noWords;
  }

  /** The same page as bytes. */
  bytesAt(address: number): Buffer {
    return this.#bytes[pageOf(address)] ?? noBytes;
  }

  /** The words of a block, which may be more than were asked for. */
  capacityAt(address: number): number {
    return this.#classAt(address).blockWords - 1;
  }

  /** The memory that the block of an owner takes. 0: it has none. */
  bytesOf(owner: number): number {
    const address = this.#addresses.addressOf(owner);
    return address === noAddress ? 0 : this.#classAt(address).blockWords * wordBytes;
  }

  /** Gives the owner a block of at least this many words, and returns its address. It keeps the words that fit. Further ones have any value. */
  resize(owner: number, words: number): number {
    const before = this.#addresses.addressOf(owner);
    const blockWords = blockWordsFor(words + 1);
    if (before !== noAddress && this.#classAt(before).blockWords === blockWords) return before;
    const address = this.#append(blockWords);
    this.wordsAt(address)[offsetOf(address) - 1] = owner;
    if (before !== noAddress) {
      this.#copy(before, address, Math.min(words, this.capacityAt(before)));
      this.#vacate(owner, before);
    }
    this.#addresses.setAddress(owner, address);
    return address;
  }

  /** Does nothing if the owner has no block. */
  free(owner: number): void {
    const address = this.#addresses.addressOf(owner);
    if (address === noAddress) return;
    this.#vacate(owner, address);
    this.#addresses.setAddress(owner, noAddress);
  }

  /** Frees all blocks. The caller must forget their addresses. */
  clear(): void {
    for (const page of this.#words) if (page !== noWords) keepSpare(page);
    this.#classes.clear();
    this.#words = [];
    this.#bytes = [];
    this.#classOfPage = [];
    this.#freePages = [];
  }

  #classAt(address: number): SizeClass {
    const sizeClass = this.#classOfPage[pageOf(address)];
    assert(sizeClass !== undefined, 'there is no block at this address');
    return sizeClass;
  }

  #append(blockWords: number): number {
    let sizeClass = this.#classes.get(blockWords);
    if (sizeClass === undefined)
      this.#classes.set(blockWords, (sizeClass = { blockWords, pages: [], blocks: 0, end: 0 }));
    if (sizeClass.end + blockWords > this.#lastPage(sizeClass).length) this.#addPage(sizeClass);
    sizeClass.blocks += 1;
    sizeClass.end += blockWords;
    return lastAddressOf(sizeClass);
  }

  #vacate(owner: number, address: number): void {
    assert(this.wordsAt(address)[offsetOf(address) - 1] === owner, 'a block is freed that its owner does not have');
    const sizeClass = this.#classAt(address);
    const { blockWords, end } = sizeClass;
    const last = lastAddressOf(sizeClass);
    const page = this.wordsAt(last);
    const start = end - blockWords;
    if (last !== address) {
      this.#copy(last - 1, address - 1, blockWords);
      this.#addresses.setAddress(page[start] ?? 0, address);
    }
    if (blockWords > loopedWordsMax) page.fill(freedWord, start, end);
    else for (let offset = start; offset < end; offset++) page[offset] = freedWord;
    sizeClass.blocks -= 1;
    sizeClass.end = start;
    if (start === 0) this.#removePage(sizeClass);
  }

  #copy(from: number, to: number, words: number): void {
    const source = this.wordsAt(from);
    const target = this.wordsAt(to);
    const sourceStart = offsetOf(from);
    const targetStart = offsetOf(to);
    if (words > loopedWordsMax) target.set(source.subarray(sourceStart, sourceStart + words), targetStart);
    else for (let nth = 0; nth < words; nth++) target[targetStart + nth] = source[sourceStart + nth] ?? 0;
  }

  #lastPage({ pages }: SizeClass): Int32Array {
    return pages.length === 0 ? noWords : (this.#words[pages.at(-1) ?? 0] ?? noWords);
  }

  #addPage(sizeClass: SizeClass): void {
    const { blocks, blockWords } = sizeClass;
    const words = takePage(pageWordsFor(blockWords, blocks));
    const page = this.#freePages.pop() ?? this.#words.length;
    this.#words[page] = words;
    this.#bytes[page] = Buffer.from(words.buffer, words.byteOffset, words.byteLength);
    this.#classOfPage[page] = sizeClass;
    sizeClass.pages.push(page);
    sizeClass.end = 0;
  }

  #removePage(sizeClass: SizeClass): void {
    keepSpare(this.#lastPage(sizeClass));
    const page = sizeClass.pages.pop() ?? 0;
    this.#words[page] = noWords;
    this.#bytes[page] = noBytes;
    this.#freePages.push(page);
    const { length } = this.#lastPage(sizeClass);
    sizeClass.end = length - (length % sizeClass.blockWords);
  }
}

/** Where a block begins in its page, in words. */
export function offsetOf(address: number): number {
  return address & (pageWords - 1);
}

function pageOf(address: number): number {
  return (address / pageWords) | 0;
}

function lastAddressOf({ pages, end, blockWords }: SizeClass): number {
  return (pages.at(-1) ?? 0) * pageWords + end - blockWords + 1;
}

/** Most pages have a power of two, so that other classes can use them again. One for only a few blocks fits those exactly. */
function pageWordsFor(blockWords: number, blocks: number): number {
  const wanted = Math.min(pageWords, Math.max(firstPageWords, blocks * blockWords * pageGrowth));
  const rounded = 2 ** Math.floor(Math.log2(wanted));
  if (rounded >= blockWords * (rounded === pageWords ? 1 : fewBlocks)) return rounded;
  return Math.ceil(rounded / blockWords) * blockWords;
}

/** A block also gets its share of what would be left over at the end of a full page. A block that is larger than that has a page of its own. */
function blockWordsFor(words: number): number {
  const shift = Math.max(0, 31 - classBits - Math.clz32(words - 1));
  const rounded = (((words - 1) >> shift) + 1) << shift;
  return rounded > pageWords ? rounded : Math.floor(pageWords / Math.floor(pageWords / rounded));
}

/**
 * The empty pages of this thread by their lengths, which the classes bound. Only a full collection gives a page back to the system, and that may be
 * long in coming. Until then the page can be used again.
 */
const spares = new Map<number, WeakRef<Int32Array>[]>();

function keepSpare(page: Int32Array): void {
  spares.getOrInsert(page.length, []).push(new WeakRef(page));
}

function takePage(words: number): Int32Array {
  const candidates = spares.get(words) ?? [];
  while (candidates.length > 0) {
    const page = candidates.pop()?.deref();
    if (page !== undefined) return page;
  }
  if (words === pageWords) return takeFromRegion(words);
  // It is not zeroed, so its end takes no memory until it is used.
  return new Int32Array(Buffer.allocUnsafeSlow(words * wordBytes).buffer);
}

export const handleBytes = 8;
const handlesPerChunk = 1_024;

/** Owners with their addresses, for blocks that have no number of their own. The numbers of removed handles are used again. */
export class Handles implements Addresses {
  /** A free handle holds the next free one, as -2 minus its number, so that it is never taken for an address. */
  #chunks: Float64Array[] = [];
  #end = 0;
  /** The first of the chain of free handles; -1: none. */
  #free = -1;

  /** A handle without a block. */
  add(): number {
    const handle = this.#free < 0 ? this.#end++ : this.#free;
    if (handle === this.#free) this.#free = -2 - this.addressOf(handle);
    if (handle === this.#chunks.length * handlesPerChunk) this.#chunks.push(new Float64Array(handlesPerChunk));
    this.setAddress(handle, noAddress);
    return handle;
  }

  /** Free its block first. */
  remove(handle: number): void {
    this.setAddress(handle, -2 - this.#free);
    this.#free = handle;
  }

  addressOf(handle: number): number {
    return this.#chunks[(handle / handlesPerChunk) | 0]?.[handle % handlesPerChunk] ?? noAddress;
  }

  setAddress(handle: number, address: number): void {
    const chunk = this.#chunks[(handle / handlesPerChunk) | 0];
    assert(chunk !== undefined, 'there is no such handle');
    chunk[handle % handlesPerChunk] = address;
  }

  clear(): void {
    this.#chunks = [];
    this.#end = 0;
    this.#free = -1;
  }
}
