/**
 * The bytes of a chunk of sorted rows. Its header has the number of rows (1 byte), its serial number (4), and its _position_: a key and an id.
 *
 * A row is the difference from the id before it, as a varint. The key follows only in the first row and where it changes: as the number of bytes that it
 * shares with the key of the position, and the rest. So the row of a frequent word takes two or three bytes, and a row can be skipped without its key.
 */
import { assert } from '#server/graph/errors.ts';

/** Rows are sorted by key, then by id. A key is a string of bytes, and the ids of one set have the same sign. */
export interface Row {
  readonly key: string;
  readonly id: number;
}

const header = { serial: 1, key: 5 };
/** The first byte of a difference has three flags, and the five lowest bits. */
const flags = { more: 128, hasKey: 64, isNegative: 32 };
const firstByteRange = 32;
const numberBytesMax = 8;

/** Writes a chunk or some of its rows. */
export class ChunkWriter {
  bytes: Uint8Array = new Uint8Array(1_024);
  length = 0;

  /** The rows must be sorted. */
  chunk(serial: number, position: Row, rows: readonly Row[]): this {
    this.length = 0;
    this.bytes[this.length++] = rows.length;
    for (let shift = 0; shift < 32; shift += 8) this.bytes[this.length++] = serial >>> shift;
    this.#text(position.key, 0);
    this.difference(position.id, false);
    let [lastId, lastKey]: [number, string | null] = [position.id, null];
    for (const { key, id } of rows) {
      this.difference(id - lastId, key !== lastKey);
      if (key !== lastKey) this.key(key, sharedLength(key, position.key));
      lastId = id;
      lastKey = key;
    }
    return this;
  }

  difference(difference: number, hasKey: boolean): void {
    this.#reserve(1 + numberBytesMax);
    const size = Math.abs(difference);
    const rest = Math.floor(size / firstByteRange);
    const marks = (rest > 0 ? flags.more : 0) | (hasKey ? flags.hasKey : 0) | (difference < 0 ? flags.isNegative : 0);
    this.bytes[this.length++] = marks | (size - rest * firstByteRange);
    if (rest > 0) this.#number(rest);
  }

  /** `shared`: how many of its first bytes the key of the position has too. */
  key(key: string, shared: number): void {
    this.#reserve(numberBytesMax);
    this.#number(shared);
    this.#text(key, shared);
  }

  #text(text: string, start: number): void {
    this.#reserve(numberBytesMax + text.length);
    this.#number(text.length - start);
    let allBits = 0;
    for (let at = start; at < text.length; at++) allBits |= this.bytes[this.length++] = text.charCodeAt(at);
    assert(allBits < 256, 'the key of a row is a string of bytes');
  }

  #number(number: number): void {
    let left = number;
    while (left >= 128) {
      const rest = Math.floor(left / 128);
      this.bytes[this.length++] = 128 | (left - rest * 128);
      left = rest;
    }
    this.bytes[this.length++] = left;
  }

  #reserve(bytes: number): void {
    if (this.length + bytes <= this.bytes.length) return;
    const larger = new Uint8Array(2 * (this.length + bytes));
    larger.set(this.bytes);
    this.bytes = larger;
  }
}

const noBytes: Uint8Array = new Uint8Array(0);
/** Where a key is put together. It grows to the longest one. */
let keyBytes = Buffer.alloc(256);

/** Reads a chunk row by row. All offsets are those of the page. */
export class ChunkReader {
  /** Of the present row. Before the first one, of the position. */
  id = 0;
  /** The offset of the key of the present row, which an earlier row may have. */
  keyAt = 0;
  /** The offset after the id of the present row, and that after the whole row. */
  idEnd = 0;
  at = 0;
  /** What `seek` has found before the present row. `end` is its offset after that row, and `id` is that of the position if there is none. */
  readonly before = { rows: 0, end: 0, id: 0, hasKey: false };
  /** After `seek`: whether the present row has the key, and how many bytes the key shares with that of the position. */
  isAtKey = false;
  shared = 0;
  #bytes = noBytes;
  #start = 0;
  #positionAt = 0;
  #positionLength = 0;

  open(bytes: Uint8Array, start: number): this {
    this.#bytes = bytes;
    this.#start = start;
    this.at = start + header.key;
    this.#positionLength = this.#number();
    this.#positionAt = this.at;
    this.at += this.#positionLength;
    this.id = 0;
    this.next();
    return this;
  }

  get size(): number {
    return this.#bytes[this.#start] ?? 0;
  }

  get serial(): number {
    let serial = 0;
    for (let nth = 3; nth >= 0; nth--) serial = (serial << 8) | (this.#bytes[this.#start + header.serial + nth] ?? 0);
    return serial >>> 0;
  }

  /** Only before the first row. */
  position(): Row {
    return { key: this.#joined(this.#positionLength, 0, 0), id: this.id };
  }

  /** Negative if the position is before the row. Only before the first row. */
  comparePosition({ key, id }: Row): number {
    return this.#compare(this.#positionAt, this.#positionLength, key, 0) || this.id - id;
  }

  /** Goes to the next row, which must exist. Returns whether it has another key. */
  next(): boolean {
    const first = this.#bytes[this.at++] ?? 0;
    const size = (first & (firstByteRange - 1)) + (first < flags.more ? 0 : firstByteRange * this.#number());
    this.id += (first & flags.isNegative) === 0 ? size : -size;
    this.idEnd = this.at;
    if ((first & flags.hasKey) === 0) return false;
    this.keyAt = this.at;
    this.#number();
    const length = this.#number();
    this.at += length;
    return true;
  }

  /** Goes from the position to the first row that is not before this one. Returns false if there is none. */
  seek({ key, id }: Row): boolean {
    const { before, size } = this;
    const [bytes, positionAt] = [this.#bytes, this.#positionAt];
    const sharedMax = Math.min(key.length, this.#positionLength);
    let shared = 0;
    while (shared < sharedMax && bytes[positionAt + shared] === key.charCodeAt(shared)) shared++;
    this.shared = shared;
    const ofPosition = this.#compare(positionAt + shared, this.#positionLength - shared, key, shared);
    for (let rows = 0, order = -1; ; rows++) {
      before.rows = rows;
      before.end = this.at;
      before.id = this.id;
      before.hasKey = order === 0;
      if (rows === size) return (this.isAtKey = false);
      if (this.next()) order = this.#compareKey(key, ofPosition);
      this.isAtKey = order === 0;
      if (order > 0 || (order === 0 && this.id >= id)) return true;
    }
  }

  /** The key at an offset that `keyAt` has had. */
  key(keyAt = this.keyAt): string {
    const { at } = this;
    this.at = keyAt;
    const shared = this.#number();
    const length = this.#number();
    const key = this.#joined(shared, this.at, length);
    this.at = at;
    return key;
  }

  /** A key that shares more with the position than `key` does compares as the position does. */
  #compareKey(key: string, ofPosition: number): number {
    const end = this.at;
    this.at = this.keyAt;
    const shared = this.#number();
    const length = this.#number();
    this.at = end;
    return shared > this.shared ? ofPosition : this.#compare(end - length, length, key, shared);
  }

  /** Compares bytes with the rest of a key. */
  #compare(at: number, length: number, key: string, start: number): number {
    const bytes = this.#bytes;
    const common = Math.min(length, key.length - start);
    for (let nth = 0; nth < common; nth++) {
      const difference = (bytes[at + nth] ?? 0) - key.charCodeAt(start + nth);
      if (difference !== 0) return difference;
    }
    return length - (key.length - start);
  }

  #joined(shared: number, restAt: number, restLength: number): string {
    if (shared + restLength > keyBytes.length) keyBytes = Buffer.alloc(shared + restLength);
    const [bytes, into, positionAt] = [this.#bytes, keyBytes, this.#positionAt];
    for (let nth = 0; nth < shared; nth++) into[nth] = bytes[positionAt + nth] ?? 0;
    for (let nth = 0; nth < restLength; nth++) into[shared + nth] = bytes[restAt + nth] ?? 0;
    return into.toString('latin1', 0, shared + restLength);
  }

  #number(): number {
    const bytes = this.#bytes;
    let byte = bytes[this.at++] ?? 0;
    if (byte < 128) return byte;
    let number = byte & 127;
    for (let scale = 128; byte >= 128; scale *= 128) {
      byte = bytes[this.at++] ?? 0;
      number += (byte & 127) * scale;
    }
    return number;
  }
}

function sharedLength(one: string, other: string): number {
  let length = 0;
  while (length < one.length && one.charCodeAt(length) === other.charCodeAt(length)) length++;
  return length;
}
