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
  /** Only the strict one finds invalid bytes. Only the other one shows where they are. */
  #decoders: readonly [strict: InstanceType<typeof TextDecoder>, lenient: InstanceType<typeof TextDecoder>] | undefined;
  /** The first byte, until a second one tells whether it begins a mark. */
  #head: Uint8Array = new Uint8Array();

  /** `stream`: more pieces follow. Throws UndecodableBytes. */
  decode(piece: Uint8Array, { stream = false } = {}): string {
    let bytes = piece;
    if (this.#decoders === undefined) {
      bytes = this.#head = Buffer.concat([this.#head, piece]);
      if (stream && bytes.length < 2) return '';
      const encoding = getBOMEncoding(bytes) ?? 'utf-8';
      this.#decoders = [new TextDecoder(encoding, { fatal: true }), new TextDecoder(encoding)];
    }
    const [strict, lenient] = this.#decoders;
    const text = lenient.decode(bytes, { stream });
    try {
      strict.decode(bytes, { stream });
    } catch {
      throw new UndecodableBytes(text.slice(0, text.indexOf('\uFFFD')));
    }
    return withoutNul(text);
  }
}

/** Throws UndecodableBytes for a NUL. Archives and UTF-16 without a mark have some, and may still pass for UTF-8. */
export function withoutNul(text: string): string {
  if (text.includes('\0')) throw new UndecodableBytes(text.slice(0, text.indexOf('\0')), 'a NUL byte, so ');
  return text;
}
