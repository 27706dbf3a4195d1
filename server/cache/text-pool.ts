import { assert } from '#server/graph/errors.ts';
import { isWide } from '#server/graph/heap-bytes.ts';
import { Handles, handleBytes, offsetOf, Slabs, wordBytes } from './slabs.ts';

/**
 * Texts outside the heap, each found by a number, its position. A block begins with twice the length, plus 1 if each character takes two bytes.
 * That is how V8 holds strings, so reading one is a plain copy. Unlike UTF-8, it also keeps half of a surrogate pair.
 */
export class TextPool {
  readonly #handles = new Handles();
  readonly #slabs = new Slabs(this.#handles);

  add(text: string): number {
    const wide = Number(isWide(text));
    const position = this.#handles.add();
    const address = this.#slabs.resize(position, 1 + Math.ceil((text.length << wide) / wordBytes));
    this.#slabs.wordsAt(address)[offsetOf(address)] = 2 * text.length + wide;
    this.#slabs.bytesAt(address).write(text, startOf(address), text.length << wide, wide ? 'utf16le' : 'latin1');
    return position;
  }

  /** A copy of the text, or of its first characters. */
  get(position: number, lengthMax = 2 ** 29): string {
    const address = this.#handles.addressOf(position);
    const head = this.#headAt(address);
    const start = startOf(address);
    const end = start + (Math.min(head >> 1, lengthMax) << (head & 1));
    return this.#slabs.bytesAt(address).toString(head & 1 ? 'utf16le' : 'latin1', start, end);
  }

  /** One character of a text, which must be below 256. */
  byteAt(position: number, nth: number): number {
    const address = this.#handles.addressOf(position);
    return this.#slabs.bytesAt(address)[startOf(address) + (nth << (this.#headAt(address) & 1))] ?? 0;
  }

  bytes(position: number): number {
    return handleBytes + this.#slabs.bytesOf(position);
  }

  remove(position: number): void {
    this.#slabs.free(position);
    this.#handles.remove(position);
  }

  clear(): void {
    this.#slabs.clear();
    this.#handles.clear();
  }

  #headAt(address: number): number {
    const head = this.#slabs.wordsAt(address)[offsetOf(address)] ?? -1;
    assert(address > 0 && head >= 0, 'a freed text is read');
    return head;
  }
}

/** Where the characters begin in their page, in bytes. */
function startOf(address: number): number {
  return (offsetOf(address) + 1) * wordBytes;
}
