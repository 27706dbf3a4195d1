import { JsonText } from '../execution/answer-parts.ts';

interface Result {
  readonly data?: unknown;
  readonly errors?: unknown;
  readonly extensions?: unknown;
}

/**
 * The pieces of the result as JSON, without parsing its data. Null: the data is no text yet, or there are errors, which
 * each protocol writes in its own way.
 */
export function resultPieces({ data, errors, extensions = {} }: Result): readonly [string, string, string] | null {
  if (!(data instanceof JsonText) || errors !== undefined) return null;
  return ['{"data":', data.text, `,"extensions":${JSON.stringify(extensions)}}`];
}

/** The bytes of these texts. Joining them as strings would copy a long one within the heap. */
export function joinedBytes(texts: readonly string[], encoding: 'utf8' | 'latin1'): Buffer {
  const bytes = Buffer.allocUnsafe(texts.reduce((length, text) => length + Buffer.byteLength(text, encoding), 0));
  texts.reduce((offset, text) => offset + bytes.write(text, offset, encoding), 0);
  return bytes;
}
