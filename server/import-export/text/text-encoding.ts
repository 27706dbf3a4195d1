import { isUtf8 } from 'node:buffer';

export type TextEncoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';

/** Bytes that are invalid in the encoding. `before`: the text before them. */
export class UndecodableBytes extends Error {
  readonly before: string;

  constructor(before: string, reason: string) {
    super(reason);
    this.name = 'UndecodableBytes';
    this.before = before;
  }
}

const saveAsUtf8 = 'save the file as UTF-8';
const marks: readonly (readonly [mark: readonly number[], encoding: TextEncoding])[] = [
  [[0xef, 0xbb, 0xbf], 'UTF-8'],
  [[0xff, 0xfe], 'UTF-16LE'],
  [[0xfe, 0xff], 'UTF-16BE'],
];

/**
 * Turns the bytes of a text into characters, piece by piece, whichever encoding it has: UTF-8 or UTF-16, with a byte order mark or without.
 * The first bytes determine the encoding, so the first piece should have a few hundred of them. Other encodings are refused, because they
 * cannot be distinguished reliably and a wrong guess would garble names.
 */
export class TextDecoding {
  #encoding: TextEncoding | null = null;
  /** The first bytes of a character that continues in the next piece. */
  #rest: Buffer = Buffer.alloc(0);

  /** Throws UndecodableBytes. */
  decode(piece: Uint8Array): string {
    const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.length);
    if (this.#encoding !== null)
      return this.#decode(this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes]));
    if (bytes.length === 0) return '';
    const { encoding, markBytes } = recognise(bytes);
    this.#encoding = encoding;
    return this.#decode(bytes.subarray(markBytes));
  }

  /** Throws UndecodableBytes if the text ends within a character. */
  end(): void {
    if (this.#rest.length === 0) return;
    if (this.#encoding === 'UTF-8') utf8Text(this.#rest);
    throw new UndecodableBytes('', `the file ends within a character of ${this.#encoding}`);
  }

  #decode(bytes: Buffer): string {
    const wholeBytes =
      bytes.length - (this.#encoding === 'UTF-8' ? openUtf8Bytes(bytes) : openUtf16Bytes(bytes, this.#encoding));
    const whole = bytes.subarray(0, wholeBytes);
    // A copy, since streams may use their buffers again.
    this.#rest = Buffer.from(bytes.subarray(wholeBytes));
    const text = this.#encoding === 'UTF-8' ? utf8Text(whole) : utf16Text(whole, this.#encoding);
    const nul = text.indexOf('\0');
    if (nul < 0) return text;
    throw new UndecodableBytes(text.slice(0, nul), 'a NUL byte: this is no text, or a part of it has another encoding');
  }
}

/** A whole text at once. Throws UndecodableBytes. */
export function decodeText(content: Uint8Array): string {
  const decoding = new TextDecoding();
  const text = decoding.decode(content);
  try {
    decoding.end();
  } catch (error) {
    throw error instanceof UndecodableBytes ? new UndecodableBytes(text, error.message) : error;
  }
  return text;
}

function recognise(head: Buffer): { readonly encoding: TextEncoding; readonly markBytes: number } {
  // The mark of UTF-32 begins with that of UTF-16.
  if (head.length >= 4 && ['fffe0000', '0000feff'].includes(head.toString('hex', 0, 4)))
    throw new UndecodableBytes('', `this is UTF-32; ${saveAsUtf8}`);
  for (const [mark, encoding] of marks)
    if (mark.every((byte, offset) => head[offset] === byte)) return { encoding, markBytes: mark.length };
  return { encoding: unmarkedEncoding(head), markBytes: 0 };
}

/** Recognises UTF-16 without a mark: the first character and most others must be ASCII, with a NUL byte each. UTF-8 has none. */
function unmarkedEncoding(head: Buffer): TextEncoding {
  const counts = [0, 0];
  const seen = head.subarray(0, 4_096);
  for (let nul = seen.indexOf(0); nul >= 0; nul = seen.indexOf(0, nul + 1))
    counts[nul % 2] = (counts[nul % 2] ?? 0) + 1;
  const [even = 0, odd = 0] = counts;
  const most = seen.length / 4;
  if (head[1] === 0 && even === 0 && odd > most) return 'UTF-16LE';
  if (head[0] === 0 && odd === 0 && even > most) return 'UTF-16BE';
  return 'UTF-8';
}

/** The number of bytes at the end that belong to an incomplete character. */
function openUtf8Bytes(bytes: Buffer): number {
  for (let back = 1; back <= Math.min(3, bytes.length); back += 1) {
    const byte = bytes[bytes.length - back] ?? 0;
    if (byte >= 0x80 && byte < 0xc0) continue;
    const length = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1;
    return length > back ? back : 0;
  }
  return 0;
}

function openUtf16Bytes(bytes: Buffer, encoding: TextEncoding | null): number {
  const odd = bytes.length % 2;
  // The first half of a character that takes four bytes.
  const last = bytes.length - odd - (encoding === 'UTF-16LE' ? 1 : 2);
  const isHalf = ((bytes[last] ?? 0) & 0xfc) === 0xd8;
  return odd + (isHalf ? 2 : 0);
}

function utf8Text(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString('utf8');
  // Characters that cannot be read become U+FFFD, which has other bytes.
  let offset = 0;
  let before = '';
  for (const character of bytes.toString('utf8')) {
    const length = Buffer.byteLength(character);
    if (bytes.toString('latin1', offset, offset + length) !== Buffer.from(character).toString('latin1')) break;
    offset += length;
    before += character;
  }
  const byte = bytes[offset] ?? 0;
  const meant = new TextDecoder('windows-1252').decode(bytes.subarray(offset, offset + 1));
  const shown = /\p{L}|\p{P}|\p{S}/u.test(meant) ? ` ("${meant}" in Windows-1252 and Latin-1)` : '';
  throw new UndecodableBytes(before, `the byte 0x${byte.toString(16)} is not UTF-8${shown}; ${saveAsUtf8}`);
}

function utf16Text(bytes: Buffer, encoding: TextEncoding | null): string {
  const text = (encoding === 'UTF-16LE' ? bytes : Buffer.from(bytes).swap16()).toString('utf16le');
  if (text.isWellFormed()) return text;
  const mended = text.toWellFormed();
  let offset = 0;
  while (text[offset] === mended[offset]) offset += 1;
  throw new UndecodableBytes(text.slice(0, offset), `half a character of ${encoding}`);
}
