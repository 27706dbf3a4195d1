/**
 * JSON values in a row, as one text. It is read about twice as fast as JSON, because a string is a slice of it and is neither scanned nor copied.
 *
 * Each value begins with a head: its kind, and a whole number. The head has one byte in each character. The highest bit says that another byte
 * follows. The first byte has the kind in its lowest two bits.
 */
import type { JsonValue } from '#server/graph/entity.ts';
import { assert } from '#server/graph/errors.ts';

/** The number in the head is the value itself, or the length of what follows: a string, the items of an array, or the JSON of any other value. */
const kinds = { wholeNumber: 0, string: 1, array: 2, json: 3 } as const;
const kindCount = 4;
const hasMore = 128;
/** Longer arrays are faster as JSON. */
const itemsMax = 4;
const headsMax = 1_000;

export function packValues(values: readonly JsonValue[]): string {
  const packer = new Packer();
  for (const value of values) packer.add(value);
  return packer.finish();
}

/** The first value, a whole number, of a text whose characters `byteAt` returns. */
export function firstNumber(byteAt: (nth: number) => number): number {
  let byte = byteAt(0);
  let number = (byte % hasMore) >> 2;
  for (let nth = 1, scale = hasMore / kindCount; byte >= hasMore; nth++, scale *= hasMore) {
    byte = byteAt(nth);
    number += (byte % hasMore) * scale;
  }
  return number;
}

/** The same values, with another whole number in place of the first. */
export function withFirstNumber(text: string, number: number): string {
  let end = 1;
  while (text.charCodeAt(end - 1) >= hasMore) end++;
  return packValues([number]) + text.slice(end);
}

class Packer {
  #text = '';
  /** The heads since the last string. One call turns them into characters much faster than one for each. */
  #heads: number[] = [];

  add(value: JsonValue): void {
    if (typeof value === 'string') this.#addText(kinds.string, value);
    else if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0)
      this.#addHead(kinds.wholeNumber, value);
    else if (Array.isArray(value) && value.length <= itemsMax) {
      this.#addHead(kinds.array, value.length);
      for (const item of value) this.add(item);
    } else this.#addText(kinds.json, JSON.stringify(value));
  }

  finish(): string {
    return this.#text + String.fromCharCode(...this.#heads);
  }

  #addText(kind: number, text: string): void {
    this.#addHead(kind, text.length);
    this.#text = this.finish() + text;
    this.#heads = [];
  }

  #addHead(kind: number, number: number): void {
    const firstRange = hasMore / kindCount;
    let byte = kind + (number & (firstRange - 1)) * kindCount;
    for (let rest = Math.floor(number / firstRange); rest > 0; rest = Math.floor(rest / hasMore)) {
      this.#heads.push(byte + hasMore);
      byte = rest & (hasMore - 1);
    }
    this.#heads.push(byte);
    // Each is an argument of a call, and the stack bounds those.
    if (this.#heads.length > headsMax) [this.#text, this.#heads] = [this.finish(), []];
  }
}

/** Reads the values of a text from `packValues`, one after the other. Its strings keep the whole text in memory. */
export class PackedValues {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  next(): JsonValue {
    const text = this.#text;
    let at = this.#at;
    let byte = text.charCodeAt(at++);
    const kind = byte & (kindCount - 1);
    let number = (byte & (hasMore - 1)) >> 2;
    for (let scale = hasMore / kindCount; byte >= hasMore; scale *= hasMore) {
      byte = text.charCodeAt(at++);
      number += (byte & (hasMore - 1)) * scale;
    }
    this.#at = at;
    if (kind === kinds.wholeNumber) return number;
    if (kind === kinds.array) return this.#items(number);
    const following = text.slice(at, (this.#at += number));
    return kind === kinds.string ? following : (JSON.parse(following) as JsonValue);
  }

  nextNumber(): number {
    const value = this.next();
    assert(typeof value === 'number', 'a number was packed here');
    return value;
  }

  nextString(): string {
    const value = this.next();
    assert(typeof value === 'string', 'a string was packed here');
    return value;
  }

  #items(length: number): JsonValue[] {
    // oxlint-disable-next-line unicorn/no-new-array -- `Array.from` is slow, and an array that grows by `push` has spare capacity.
    const items = new Array<JsonValue>(length);
    for (let nth = 0; nth < length; nth++) items[nth] = this.next();
    return items;
  }
}
