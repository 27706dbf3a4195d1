/**
 * What the parts of a request take in memory. The budget counts these estimates, since V8 cannot tell who holds what.
 * `tests/integration/heap-estimates.test.ts` holds them against the heap.
 */
import type { IncomingMessage } from 'node:http';
import { inputValuesMax } from '../documents/input-limits.ts';

export const estimatedBytes = {
  /** The objects of any request or message. */
  request: 4 * 1024,
  /** The socket of an HTTP request, and its parser. */
  socket: 4 * 1024,
  /** A connection with the largest headers that are still arriving. */
  unfinishedHead: 32 * 1024,
  /** What Yoga adds to a request that it serves. */
  yoga: 20 * 1024,
  /** An open WebSocket, without its operations. */
  webSocket: 10 * 1024,
  /** What a subscription or a live query needs beyond its request. */
  stream: 4 * 1024,
  /** What a subscription to changes needs beyond a stream: the generators that follow the log. */
  changes: 4 * 1024,
  /** A change that a subscription has yet to send. */
  change: 96,
  /** The buffers of a file that is sent or received in parts. */
  transfer: 192 * 1024,
  /** A header, beside its text. */
  header: 160,
  /** V8 takes two bytes for each character of a string if one of them needs that. */
  perCharacter: 2,
  /** A body exists as bytes, and as the strings that are parsed from it. */
  perBodyByte: 3,
  /** What a run remembers of a look-up: its dependency, and the decisions of the rules. */
  lookup: 96,
  /** The promises of a look-up that waits for a fill. */
  miss: 512,
  /** A value that a live query watches, or an entity that a subscription follows. */
  watched: 64,
} as const;

/** What a document takes. The first three come with it, the others when an operation needs them. */
export const documentBytes = {
  itself: 1_024,
  /** A node of its syntax tree, with its location. */
  node: 320,
  /** A character of its text, and the copy in a name or a string. */
  character: 4,
  operation: 2_048,
  /** A selection set, compiled for one type. */
  selection: 400,
  /** A compiled field, with the misses that are predicted for it. */
  field: 1_200,
  /** A value in the arguments of a compiled field, or a variable of an operation. */
  value: 300,
  /** The plan of a list, and what it takes for each character of the JSON of its arguments. */
  plan: 2_048,
  planCharacter: 40,
} as const;

const [quote, backslash] = Buffer.from('"\\');
/** What each sign of JSON stands for: a value, a list, an object, and a name, which may give its object a shape of its own. */
const bytesOfSign = new Uint8Array(256);
for (const [sign, bytes] of Object.entries({ ',': 40, '[': 96, '{': 96, ':': 200 }))
  bytesOfSign[sign.charCodeAt(0)] = bytes;
/** JSON with more values is refused before it is parsed. */
const parsedBytesMax = 2 * inputValuesMax * 256;

/** The memory of the values in this JSON, apart from their text. Many small values take forty times as much as that. */
export function parsedJsonBytes(json: Buffer): number {
  let [bytes, isInString] = [0, false];
  for (let at = 0; at < json.length; at++) {
    const code = json[at] ?? 0;
    if (code === quote) isInString = !isInString;
    else if (!isInString) bytes += bytesOfSign[code] ?? 0;
    else if (code === backslash) at += 1;
  }
  return Math.min(bytes, parsedBytesMax);
}

/** The memory of an HTTP request without its body. A URL may hold variables, so it counts like the densest JSON. */
export function requestHeadBytes({ rawHeaders, url = '' }: Pick<IncomingMessage, 'rawHeaders' | 'url'>): number {
  const { header, perCharacter, request, socket } = estimatedBytes;
  let bytes = request + socket + (header * rawHeaders.length) / 2 + url.length * (url.includes('variables=') ? 48 : 4);
  for (const text of rawHeaders) bytes += perCharacter * text.length;
  return bytes;
}

/** The memory of a query while it waits for an index or the database. Each queue on its way knows it by its JSON. */
export function missedQueryBytes(json: string): number {
  return 6 * 1024 + 4 * json.length;
}

/** A longer text is sent as bytes. A socket that gets a string keeps it in the heap, and a copy of it outside. */
export const shortTextLengthMax = 16 * 1024;

/** The memory of a text while it waits at a socket. Measuring a short one would cost more than it is worth. */
export function sentBytes(text: string): number {
  return text.length <= shortTextLengthMax ? 2 * text.length : Buffer.byteLength(text);
}
