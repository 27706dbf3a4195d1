/** What the parts of a request take in memory. The budget counts these estimates, since V8 cannot tell who holds what. */
import { inputValuesMax } from '../documents/input-limits.ts';

export const estimatedBytes = {
  /** The objects of any request or message. */
  request: 4 * 1024,
  /** What a subscription or a live query needs beyond that. */
  stream: 2 * 1024,
  /** The buffers of a file that is sent or received in parts. */
  transfer: 192 * 1024,
  /** A body exists as bytes, as text, and as the strings that are parsed from it. */
  perBodyByte: 3,
  jsonValue: 40,
  /** A token of a document, with its compiled program. */
  token: 400,
  /** What a run remembers of a look-up: its dependency, and the decisions of the rules. */
  lookup: 96,
  /** The promises of a look-up that waits for a fill. */
  miss: 512,
  /** A dependency that a live query keeps. */
  dependency: 8,
} as const;

const [comma, openList, openObject] = Buffer.from(',[{');

/** The memory of a request with this body, apart from the text. Many small values take twenty times as much as theirs. */
export function parsedRequestBytes(json: Buffer): number {
  let values = 0;
  for (let at = 0; at < json.length; at++) {
    const code = json[at];
    if (code === comma || code === openList || code === openObject) values += 1;
  }
  return estimatedBytes.request + estimatedBytes.jsonValue * Math.min(values, 2 * inputValuesMax);
}

/** A longer text is sent as bytes. A socket that gets a string keeps it in the heap, and a copy of it outside. */
export const shortTextLengthMax = 16 * 1024;

/** The memory of a text while it waits at a socket. Measuring a short one would cost more than it is worth. */
export function sentBytes(text: string): number {
  return text.length <= shortTextLengthMax ? 2 * text.length : Buffer.byteLength(text);
}
