/**
 * Reads msgpack value by value, in place, so that a caller who needs two numbers of an entry does not have to decode the rest. It supports
 * the formats that the payload codec writes (https://github.com/msgpack/msgpack/blob/master/spec.md), and throws on any other.
 */
export class PackedReader {
  /** Where the next value begins. */
  at: number;
  readonly bytes: Uint8Array;
  /** The same bytes, with the methods that decode texts; null until one is read. */
  #buffer: Buffer | null = null;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  /** The length of an array, whose values follow. */
  list(): number {
    const form = this.#byte();
    if (form >= 0x90 && form <= 0x9f) return form & 0x0f;
    if (form === 0xdc) return this.#unsigned(2);
    if (form === 0xdd) return this.#unsigned(4);
    throw new Error(`a list was expected, and form ${form} found`);
  }

  each<Value>(read: () => Value): Value[] {
    const values: Value[] = [];
    for (let left = this.list(); left > 0; left--) values.push(read());
    return values;
  }

  number(): number {
    const form = this.#byte();
    if (form <= 0x7f) return form;
    if (form >= 0xe0) return form - 0x100;
    switch (form) {
      case 0xcb:
        return this.#double();
      case 0xcc:
        return this.#unsigned(1);
      case 0xcd:
        return this.#unsigned(2);
      case 0xce:
        return this.#unsigned(4);
      case 0xd0:
        return (this.#unsigned(1) << 24) >> 24;
      case 0xd1:
        return (this.#unsigned(2) << 16) >> 16;
      case 0xd2:
        return this.#unsigned(4) | 0;
      default:
        throw new Error(`a number was expected, and form ${form} found`);
    }
  }

  /** The length of a text or of binary data, in bytes. The data begins at `at` and has to be skipped by the caller. */
  length(): number {
    const form = this.#byte();
    if (form >= 0xa0 && form <= 0xbf) return form & 0x1f;
    if (form === 0xc4 || form === 0xd9) return this.#unsigned(1);
    if (form === 0xc5 || form === 0xda) return this.#unsigned(2);
    if (form === 0xc6 || form === 0xdb) return this.#unsigned(4);
    throw new Error(`a string or bytes were expected, and form ${form} found`);
  }

  text(): string {
    return this.binary('utf8');
  }

  /** Binary data in the form of a text. */
  binary(encoding: 'utf8' | 'base64url'): string {
    const length = this.length();
    const start = this.#pass(length);
    const { bytes } = this;
    this.#buffer ??= Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    return this.#buffer.toString(encoding, start, this.at);
  }

  /** A UUID that is stored as its 16 bytes. */
  uuid(): string {
    const length = this.length();
    if (length !== 16) throw new Error(`a UUID of ${length} bytes`);
    return uuidAt(this.bytes, this.#pass(length));
  }

  flag(): boolean {
    const form = this.#byte();
    if (form !== 0xc2 && form !== 0xc3) throw new Error(`a boolean was expected, and form ${form} found`);
    return form === 0xc3;
  }

  /** Whether the next value is null. Passes it only then. */
  isNull(): boolean {
    if (this.bytes[this.at] !== 0xc0) return false;
    this.at += 1;
    return true;
  }

  isText(): boolean {
    const form = this.bytes[this.at] ?? 0;
    return (form >= 0xa0 && form <= 0xbf) || (form >= 0xd9 && form <= 0xdb);
  }

  /** Skips one value of any kind. */
  skip(): void {
    const form = this.bytes[this.at] ?? 0;
    if (form <= 0x7f || form >= 0xe0 || form === 0xc0 || form === 0xc2 || form === 0xc3) this.#pass(1);
    else if ((form >= 0x90 && form <= 0x9f) || form === 0xdc || form === 0xdd) this.skipMany(this.list());
    else if (form === 0xcb || (form >= 0xcc && form <= 0xce) || (form >= 0xd0 && form <= 0xd2)) this.number();
    else this.#pass(this.length());
  }

  skipMany(count: number): void {
    for (let passed = 0; passed < count; passed++) this.skip();
  }

  /** Skips the values of an array of `length` that the caller does not know: later versions may add some. Throws if it has read too many. */
  skipRest(length: number, read: number): void {
    if (length < read) throw new Error(`${read} values were expected in a list of ${length}`);
    this.skipMany(length - read);
  }

  /** Whether the next value is null or false; passes it. */
  isNothing(): boolean {
    const form = this.bytes[this.at];
    this.skip();
    return form === 0xc0 || form === 0xc2;
  }

  /** Skips bytes and returns where they begin. */
  #pass(length: number): number {
    const start = this.at;
    if (start + length > this.bytes.length) throw new Error(`the bytes end at ${this.bytes.length}`);
    this.at = start + length;
    return start;
  }

  #byte(): number {
    return this.bytes[this.#pass(1)] ?? 0;
  }

  #unsigned(length: number): number {
    const start = this.#pass(length);
    let value = 0;
    for (let offset = start; offset < this.at; offset++) value = value * 256 + (this.bytes[offset] ?? 0);
    return value;
  }

  #double(): number {
    const start = this.#pass(8);
    for (let offset = 0; offset < 8; offset++) eightBytes.setUint8(offset, this.bytes[start + offset] ?? 0);
    const value = eightBytes.getFloat64(0);
    if (!Number.isFinite(value)) throw new Error(`a number was expected, and ${value} found`);
    return value;
  }
}

const eightBytes = new DataView(new ArrayBuffer(8));

const bytesAtFirst = 1_024;

/**
 * Writes msgpack value by value, as the counterpart of `PackedReader`. The bytes are the same as msgpackr's for arrays of these values, but
 * no arrays have to be created.
 */
export class PackedWriter {
  #bytes = Buffer.allocUnsafe(bytesAtFirst);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** Takes back everything after the first `length` bytes. */
  cut(length: number): void {
    this.#length = length;
  }

  copyTo(target: Uint8Array, offset: number): void {
    target.set(this.#bytes.subarray(0, this.#length), offset);
  }

  /** The head of an array. Its values follow. */
  list(length: number): void {
    this.#reserve(5);
    if (length < 0x10) this.#byte(0x90 | length);
    else this.#sized(length, 0, 0xdc, 0xdd);
  }

  /** The head of an array that begins with its kind, a small number. */
  tagged(length: number, kind: number): void {
    this.list(length);
    this.number(kind);
  }

  number(value: number): void {
    this.#reserve(9);
    if (value >>> 0 === value) {
      if (value < 0x80) this.#byte(value);
      else this.#sized(value, 0xcc, 0xcd, 0xce);
    } else if (value >> 0 === value) this.#negative(value);
    else {
      this.#byte(0xcb);
      this.#length = this.#bytes.writeDoubleBE(value, this.#length);
    }
  }

  text(value: string): void {
    // The longest head, and three bytes for each character.
    this.#reserve(5 + 3 * value.length);
    // Nearly all texts have one byte for each character, so the length of the head is known before they are written.
    const head = headOfText(value.length);
    const size = this.#bytes.write(value, this.#length + head);
    const needed = headOfText(size);
    if (needed !== head) this.#move(this.#length + head, this.#length + needed, size);
    if (size < 0x20) this.#byte(0xa0 | size);
    else this.#sized(size, 0xd9, 0xda, 0xdb);
    this.#length += size;
  }

  /** The text of a UUID as its 16 bytes. False: it is none, and nothing was written. */
  uuid(text: string): boolean {
    this.#reserve(18);
    if (!writeUuid(text, this.#bytes, this.#length + 2)) return false;
    this.#sized(16, 0xc4, 0, 0);
    this.#length += 16;
    return true;
  }

  /** Binary data that is given in base64url. */
  base64url(text: string): void {
    this.#reserve(5 + text.length);
    const head = headOfBinary(Math.floor((text.length * 3) / 4));
    const size = this.#bytes.write(text, this.#length + head, 'base64url');
    this.#sized(size, 0xc4, 0xc5, 0xc6);
    this.#length += size;
  }

  /** Writes the output of `write` as binary data. */
  enclosed(write: () => void): void {
    const start = this.#length;
    this.#reserve(2);
    // The length of the head for up to 255 bytes.
    this.#length += 2;
    write();
    const size = this.#length - start - 2;
    const head = headOfBinary(size);
    this.#reserve(head);
    if (head !== 2) this.#move(start + 2, start + head, size);
    this.#length = start;
    this.#sized(size, 0xc4, 0xc5, 0xc6);
    this.#length += size;
  }

  flag(value: boolean): void {
    this.#reserve(1);
    this.#byte(value ? 0xc3 : 0xc2);
  }

  null(): void {
    this.#reserve(1);
    this.#byte(0xc0);
  }

  #negative(value: number): void {
    if (value >= -0x20) this.#byte(0x100 + value);
    else if (value >= -0x80) {
      this.#byte(0xd0);
      this.#byte(value + 0x100);
    } else if (value >= -0x8000) {
      this.#byte(0xd1);
      this.#length = this.#bytes.writeInt16BE(value, this.#length);
    } else {
      this.#byte(0xd2);
      this.#length = this.#bytes.writeInt32BE(value, this.#length);
    }
  }

  /** Writes a number in one, two or four bytes, after the type byte for that size. `one` is 0 if there is no form with one byte. */
  #sized(value: number, one: number, two: number, four: number): void {
    if (value < 0x100 && one !== 0) {
      this.#byte(one);
      this.#byte(value);
    } else if (value < 0x1_0000) {
      this.#byte(two);
      this.#length = this.#bytes.writeUInt16BE(value, this.#length);
    } else {
      this.#byte(four);
      this.#length = this.#bytes.writeUInt32BE(value, this.#length);
    }
  }

  #byte(value: number): void {
    this.#bytes[this.#length] = value;
    this.#length += 1;
  }

  #move(from: number, to: number, size: number): void {
    this.#bytes.copyWithin(to, from, from + size);
  }

  #reserve(size: number): void {
    if (this.#length + size <= this.#bytes.length) return;
    const bytes = Buffer.allocUnsafe(Math.max(this.#length + size, 2 * this.#bytes.length));
    this.copyTo(bytes, 0);
    this.#bytes = bytes;
  }
}

function headOfText(size: number): number {
  return size < 0x20 ? 1 : headOfBinary(size);
}

function headOfBinary(size: number): number {
  if (size < 0x100) return 2;
  return size < 0x1_0000 ? 3 : 5;
}

/** The value of each hexadecimal digit by its character code; -1 for any other character. UUIDs in upper case are stored as text. */
const digits = new Int8Array(128).fill(-1);
for (const [value, digit] of Array.from('0123456789abcdef').entries()) digits[digit.charCodeAt(0)] = value;

const uuidLength = 36;
const dash = '-'.charCodeAt(0);
const isDashAt = (offset: number): boolean => offset === 8 || offset === 13 || offset === 18 || offset === 23;

/** Writes the 16 bytes of a UUID at `at`. Returns false if the text is not a UUID in lower case. The bytes there are then undefined. */
export function writeUuid(text: string, bytes: Uint8Array, at: number): boolean {
  if (text.length !== uuidLength) return false;
  let length = at;
  for (let offset = 0; offset < uuidLength; offset += 2) {
    if (isDashAt(offset)) {
      if (text.charCodeAt(offset) !== dash) return false;
      offset += 1;
    }
    const high = digits[text.charCodeAt(offset)] ?? -1;
    const low = digits[text.charCodeAt(offset + 1)] ?? -1;
    if (high < 0 || low < 0) return false;
    bytes[length] = high * 16 + low;
    length += 1;
  }
  return true;
}

/** The text of the UUID whose 16 bytes begin at `offset`. */
export function uuidAt(bytes: Uint8Array, offset: number): string {
  let written = 0;
  for (let at = offset; at < offset + 16; at++) {
    if (isDashAt(written)) written += 1;
    const byte = bytes[at] ?? 0;
    uuidText[written] = digitCodes[byte >>> 4] ?? 0;
    uuidText[written + 1] = digitCodes[byte & 15] ?? 0;
    written += 2;
  }
  return uuidText.toString('latin1');
}

const digitCodes = Buffer.from('0123456789abcdef');
/** Overwritten for each text, except for its dashes. */
const uuidText = Buffer.alloc(uuidLength, '-');
