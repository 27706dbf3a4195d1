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

export function packValues(values: readonly JsonValue[]): string {
  const parts: string[] = [];
  for (const value of values) pack(value, parts);
  // `join` makes one flat text, where `+` would keep its parts.
  return parts.join('');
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
  return [headOf(kinds.wholeNumber, number), text.slice(end)].join('');
}

function pack(value: JsonValue, parts: string[]): void {
  if (typeof value === 'string') parts.push(headOf(kinds.string, value.length), value);
  else if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0)
    parts.push(headOf(kinds.wholeNumber, value));
  else if (Array.isArray(value) && value.length <= itemsMax) {
    parts.push(headOf(kinds.array, value.length));
    for (const item of value) pack(item, parts);
  } else {
    const json = JSON.stringify(value);
    parts.push(headOf(kinds.json, json.length), json);
  }
}

function headOf(kind: number, number: number): string {
  const firstRange = hasMore / kindCount;
  let head = '';
  let byte = kind + (number % firstRange) * kindCount;
  for (let rest = Math.floor(number / firstRange); rest > 0; rest = Math.floor(rest / hasMore)) {
    head += String.fromCharCode(byte + hasMore);
    byte = rest % hasMore;
  }
  return head + String.fromCharCode(byte);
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
    const kind = byte % kindCount;
    let number = (byte % hasMore) >> 2;
    for (let scale = hasMore / kindCount; byte >= hasMore; scale *= hasMore) {
      byte = text.charCodeAt(at++);
      number += (byte % hasMore) * scale;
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
