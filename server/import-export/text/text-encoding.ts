import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-lite.js';

/** Bytes that are no text. `before`: the text before them. */
export class UndecodableBytes extends Error {
  override readonly name = 'UndecodableBytes';
  readonly before: string;

  constructor(before: string, sign = '') {
    super(`${sign}this is no text in UTF-8: save it as UTF-8, in a spreadsheet as "CSV UTF-8", or unpack it`);
    this.before = before;
  }
}

/** Turns bytes into text, piece by piece. They are UTF-8, unless a byte order mark says UTF-16. */
export class TextDecoding {
  #decoder: InstanceType<typeof TextDecoder> | undefined;
  /** The first byte, until a second one tells whether it begins a mark. */
  #head: Uint8Array = new Uint8Array();

  /** The last three or four bytes, in which a character may have begun. In UTF-16 they begin with a whole unit. */
  #tail: Uint8Array = new Uint8Array();

  /** `stream`: more pieces follow. Throws UndecodableBytes. */
  decode(piece: Uint8Array, { stream = false } = {}): string {
    let bytes = piece;
    if (this.#decoder === undefined) {
      bytes = this.#head = Buffer.concat([this.#head, piece]);
      if (stream && bytes.length < 2) return '';
      this.#decoder = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true });
    }
    const tail = this.#tail;
    this.#tail = Buffer.concat([tail, bytes.subarray(-4)]).subarray(((tail.length + bytes.length) % 2) - 4);
    try {
      return withoutNul(this.#decoder.decode(bytes, { stream }));
    } catch (error) {
      if (error instanceof UndecodableBytes) throw error;
      // Only a lenient decoder shows where the invalid bytes are.
      const lenient = new TextDecoder(this.#decoder.encoding);
      lenient.decode(tail, { stream: true });
      const text = lenient.decode(bytes);
      throw new UndecodableBytes(text.slice(0, text.indexOf('\uFFFD')));
    }
  }
}

/** Throws UndecodableBytes for a NUL. Archives and UTF-16 without a mark have some, and may still pass for UTF-8. */
export function withoutNul(text: string): string {
  if (text.includes('\0')) throw new UndecodableBytes(text.slice(0, text.indexOf('\0')), 'a NUL byte, so ');
  return text;
}
