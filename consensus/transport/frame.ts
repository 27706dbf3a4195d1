import { Packr, RESERVE_START_SPACE, RESET_BUFFER_MODE } from 'msgpackr';
import { channels, type Channel, type Payload } from './links.ts';

/**
 * A frame on the wire. All numbers are big-endian:
 *
 *     0  u32  length of everything after this field
 *     4  u8   protocol version
 *     5  u8   kind
 *     6  u8   channel, an index into `channels`; 0 if the kind has none
 *     7  u48  correlation: the number of a request or ping; 0 if the kind has none
 *    13  …    body
 *
 * The body of kinds up to `failure` is a msgpackr value. `ping` and `pong` have no body. Bodies of the handshake are JSON,
 * so that data from an unauthenticated peer reaches no parser except `JSON.parse`.
 */
const frameVersion = 1;
export const frameHeaderBytes = 13;

const lengthBytes = 4;
const shortestLength = frameHeaderBytes - lengthBytes;

/** The wire format uses the index into this list, so only append to it. */
export const frameKinds = [
  'message',
  'request',
  'response',
  'failure',
  'ping',
  'pong',
  'founded',
  'hello',
  'challenge',
  'proof',
  'welcome',
  'refusal',
] as const;
export type FrameKind = (typeof frameKinds)[number];

const kindNumbers: ReadonlyMap<FrameKind, number> = new Map(frameKinds.map((kind, number) => [kind, number]));
const channelNumbers: ReadonlyMap<Channel, number> = new Map(channels.map((channel, number) => [channel, number]));

/** A frame that was read. The body is `bytes` from `start` to `end`, and is valid only until the handler returns. */
export interface Frame extends FrameHead {
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

export interface FrameHead {
  readonly kind: FrameKind;
  readonly channel: Channel;
  readonly correlation: number;
}

/**
 * The peer violated the protocol or uses another version of it. The connection must be closed, since it is unknown
 * where the next frame begins.
 */
export class FrameError extends Error {
  readonly code: 'FRAME_MALFORMED' | 'FRAME_TOO_LARGE' | 'WRONG_VERSION';

  constructor(code: FrameError['code'], message: string) {
    super(message);
    this.name = 'FrameError';
    this.code = code;
  }
}

/** Writes the header of a frame whose body is already in place. `frame` must consist of exactly header and body. */
function writeFrameHead(frame: Buffer, head: FrameHead): void {
  frame.writeUInt32BE(frame.length - lengthBytes, 0);
  frame[4] = frameVersion;
  frame[5] = kindNumbers.get(head.kind) ?? 0;
  frame[6] = channelNumbers.get(head.channel) ?? 0;
  frame.writeUIntBE(head.correlation, 7, 6);
}

/** A complete frame for a body that is already encoded. */
export function frameOf(head: FrameHead, body: Uint8Array = new Uint8Array()): Buffer {
  const frame = Buffer.allocUnsafe(frameHeaderBytes + body.length);
  frame.set(body, frameHeaderBytes);
  writeFrameHead(frame, head);
  return frame;
}

/**
 * Splits a stream of chunks into frames. A frame within one chunk is passed on in place. A frame that spans chunks is
 * collected in a buffer of exactly its size, so a large frame is copied only once.
 */
export class FrameReader {
  /** The longest frame that is accepted. Raised once, after the peer has authenticated. */
  frameBytesMax: number;
  readonly #onFrame: (frame: Frame) => void;
  readonly #lengthField = Buffer.alloc(lengthBytes);
  /** A frame that began in an earlier chunk. Its first `#partialBytes` bytes are present. */
  #partial = this.#lengthField;
  #partialBytes = 0;
  #stopped = false;

  constructor(options: { readonly frameBytesMax: number; readonly onFrame: (frame: Frame) => void }) {
    this.frameBytesMax = options.frameBytesMax;
    this.#onFrame = options.onFrame;
  }

  /** Stops delivering frames, including those in the current chunk. */
  stop(): void {
    this.#stopped = true;
    this.#partial = this.#lengthField;
  }

  /** Throws `FrameError` if the bytes are not valid frames. */
  push(chunk: Buffer): void {
    for (let offset = 0; offset < chunk.length && !this.#stopped;) {
      const hasLength = this.#partialBytes === 0 && offset + lengthBytes <= chunk.length;
      const end = hasLength ? offset + lengthBytes + this.#checkedLength(chunk, offset) : Infinity;
      if (end > chunk.length) offset += this.#collect(chunk, offset);
      else {
        this.#hand(chunk, offset, end);
        offset = end;
      }
    }
  }

  /** Adds to the partial frame, first its length field and then the rest. Returns the number of bytes used. */
  #collect(chunk: Buffer, offset: number): number {
    const partial = this.#partial;
    const taken = chunk.copy(partial, this.#partialBytes, offset);
    this.#partialBytes += taken;
    if (this.#partialBytes < partial.length) return taken;
    if (partial === this.#lengthField) {
      // Not allocated from Node's buffer pool, where a large frame would keep other data in memory.
      this.#partial = Buffer.allocUnsafeSlow(lengthBytes + this.#checkedLength(partial, 0));
      partial.copy(this.#partial);
    } else {
      this.#partial = this.#lengthField;
      this.#partialBytes = 0;
      this.#hand(partial, 0, partial.length);
    }
    return taken;
  }

  #checkedLength(bytes: Buffer, offset: number): number {
    const length = bytes.readUInt32BE(offset);
    if (length < shortestLength) {
      throw new FrameError('FRAME_MALFORMED', `the length of a frame is at least ${shortestLength}, got ${length}`);
    }
    if (length + lengthBytes > this.frameBytesMax) {
      throw new FrameError('FRAME_TOO_LARGE', `a frame of ${length} bytes exceeds the limit of ${this.frameBytesMax}`);
    }
    return length;
  }

  #hand(bytes: Buffer, start: number, end: number): void {
    const version = bytes[start + 4];
    if (version !== frameVersion) {
      throw new FrameError(
        'WRONG_VERSION',
        `this node uses protocol version ${frameVersion}, the peer version ${version}`,
      );
    }
    const kind = frameKinds[bytes[start + 5] ?? -1];
    const channel = channels[bytes[start + 6] ?? -1];
    if (kind === undefined || channel === undefined) {
      throw new FrameError(
        'FRAME_MALFORMED',
        `unknown kind ${bytes[start + 5]} or channel ${bytes[start + 6]} of a frame`,
      );
    }
    const correlation = bytes.readUIntBE(start + 7, 6);
    this.#onFrame({ kind, channel, correlation, bytes, start: start + frameHeaderBytes, end });
  }
}

/**
 * Plain msgpack, without msgpackr's records. Records shared across frames would break: if a frame is dropped after it
 * was encoded, later ones become unreadable, and property names chosen by users would fill the table. Records within
 * one frame gain too little. Small messages decode slower (1.4 µs instead of 0.5 for an append response). A fill of 20
 * entities encodes slower and decodes faster (23 + 13 µs instead of 18 + 27), in half the bytes.
 *
 * `copyBuffers`: a decoded Uint8Array has its own memory. Log entries are kept for hours, and as a slice each would
 * keep the 64 KiB chunk in memory in which it arrived.
 */
const packr = new Packr({ useRecords: false, variableMapSize: true, copyBuffers: true, useToJSON: false });

/** msgpackr keeps the largest buffer it ever needed. Above this size it is replaced by a small one. */
const scratchBytesMax = 1024 * 1024;

/**
 * Returns a view of a buffer that the next call overwrites, so copy it at once. Throws if the payload has a type that
 * msgpack does not support.
 */
export function encodeFrame(head: FrameHead, payload: Payload): Buffer {
  const frame = packr.pack(payload, (RESERVE_START_SPACE | RESET_BUFFER_MODE) + frameHeaderBytes);
  if (frame.length > scratchBytesMax) packr.useBuffer(Buffer.allocUnsafeSlow(8_192));
  writeFrameHead(frame, head);
  return frame;
}

/** Throws if the bytes are not exactly one msgpack value. */
export function decodePayload(frame: Frame): Payload {
  return packr.unpack(frame.bytes, { start: frame.start, end: frame.end });
}
