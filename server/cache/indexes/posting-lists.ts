import { bound } from '#server/graph/bound.ts';
import { assert } from '#server/graph/errors.ts';

/** Addresses have 32 bits. */
export const postingBytesMax = 2 ** 31;

const pageBits = bound(14, { small: 6 });
const pageBytes = 2 ** pageBits;
/** A view and its buffer. */
const pageHeapBytes = 200;
/** A block ends with the address of the next one. */
const blockBytes = 32;
const linkOffset = blockBytes - 4;
/** The first block of a list begins with the address after its last byte, and with the number of its last text. */
const header = { end: 0, lastText: 4, bytes: 8 };

/**
 * Posting lists: for each word, the numbers of the texts that have it, and how often. A list only grows. It is a chain of blocks, and is known by
 * the address of the first one. A posting is two varints, the difference from the text before and the count. That takes about three bytes.
 */
export class PostingLists {
  readonly #pages: DataView[] = [];
  #free = 0;
  /** The address of the next byte to read or write. */
  #at = 0;

  get bytes(): number {
    return this.#pages.length * pageBytes;
  }

  /** Beside `bytes`. */
  get heapBytes(): number {
    return this.#pages.length * pageHeapBytes;
  }

  create(): number {
    const list = this.#allocate();
    this.#set(list + header.end, list + header.bytes);
    return list;
  }

  /** Texts may come in any order. */
  add(list: number, text: number, count: number): void {
    const difference = text - this.#get(list + header.lastText);
    this.#at = this.#get(list + header.end);
    // Zigzag encoding keeps negative differences short.
    this.#write((difference << 1) ^ (difference >> 31));
    this.#write(count);
    this.#set(list + header.end, this.#at);
    this.#set(list + header.lastText, text);
  }

  /** Stops after `max` postings, and returns how many it has read. `visit` must not use these lists. */
  read(list: number, max: number, visit: (text: number, count: number) => void): number {
    const end = this.#get(list + header.end);
    this.#at = list + header.bytes;
    let postings = 0;
    for (let text = 0; this.#at !== end && postings < max; postings++) {
      const zigzag = this.#read();
      text += (zigzag >>> 1) ^ -(zigzag & 1);
      visit(text, this.#read());
    }
    return postings;
  }

  #write(number: number): void {
    let rest = number;
    do {
      if (this.#at % blockBytes === linkOffset) {
        const block = this.#allocate();
        this.#set(this.#at, block);
        this.#at = block;
      }
      this.#page(this.#at).setUint8(this.#at++ & (pageBytes - 1), rest < 128 ? rest : rest | 128);
      rest >>>= 7;
    } while (rest > 0);
  }

  #read(): number {
    for (let number = 0, shift = 0; ; shift += 7) {
      if (this.#at % blockBytes === linkOffset) this.#at = this.#get(this.#at);
      const byte = this.#page(this.#at).getUint8(this.#at++ & (pageBytes - 1));
      number |= (byte & 127) << shift;
      if (byte < 128) return number;
    }
  }

  #allocate(): number {
    if (this.#free === this.bytes) this.#pages.push(new DataView(new ArrayBuffer(pageBytes)));
    this.#free += blockBytes;
    return this.#free - blockBytes;
  }

  #get(address: number): number {
    return this.#page(address).getUint32(address & (pageBytes - 1));
  }

  #set(address: number, value: number): void {
    this.#page(address).setUint32(address & (pageBytes - 1), value);
  }

  #page(address: number): DataView {
    const page = this.#pages[address >>> pageBits];
    assert(page !== undefined, 'each address was allocated');
    return page;
  }
}
