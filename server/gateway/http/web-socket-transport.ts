/** Stands between a WebSocket and the protocol library: it counts the memory of messages, and names the operations. */
import type { ExecutionResult, GraphQLError, GraphQLFormattedError } from 'graphql';
import { CloseCode, MessageType, validateMessage, type Message, type WebSocket as LibrarySocket } from 'graphql-ws';
import type { WebSocket } from 'ws';
import { roundedNumber } from '#schema/exact-numbers.ts';
import type { GraphError } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import type { SentOperation } from '../execution/operation-engine.ts';
import { estimatedBytes, parsedJsonBytes, shortTextLengthMax } from '../memory/estimates.ts';
import { nodeIsFull } from '../memory/memory-errors.ts';
import type { Reservation } from '../memory/reservation.ts';
import { joinedBytes, resultPieces } from './result-text.ts';

/**
 * Close codes of RFC 6455 and IANA. Those from 4400 on belong to graphql-transport-ws. Its clients connect again after
 * 4403, with a new token if they have one, but never after 4401.
 */
export const closeCodes = {
  goingAway: 1001,
  tooLarge: 1009,
  tryAgainLater: 1013,
  forbidden: 4403,
  wrongSubprotocol: 4406,
  internalError: 4500,
} as const;

/** An operation as it has arrived. */
export interface Arrived {
  readonly sent: SentOperation;
  /** The error message if it contains a whole number that JSON.parse would round. */
  readonly roundedNumber: string | null;
  /** It is held until all answers have been sent. An error: there is no room for the operation. */
  readonly memory: Reservation | GraphError;
}

/** What `parsedJsonBytes` counts for the members around the variables. They are garbage once the operation has begun. */
const envelopeBytes = 2_400;
/** How the message of an empty result ends. Such a message is dropped. */
const emptyResult = '"type":"next","payload":{}}';
const startOfAnswer = /^\{"id":"(o\d+)"/;

/**
 * A connection as the protocol library sees it.
 *
 * The library gets each operation under a key of its own, without its payload. A client may use an id again as soon as
 * it has sent `complete`, and the library would then end the new operation with the old one. It would also keep the
 * whole message for as long as a stream lasts.
 */
export class WebSocketTransport implements LibrarySocket {
  readonly protocol: string;
  /** The library passes an operation on in the same call in which it gets it. During that call, this is the operation. */
  arrived: Arrived | null = null;
  readonly #socket: WebSocket;
  readonly #open: () => Reservation;
  readonly #log: Log;
  /** The operations that neither side has ended: the key of each id, and the reverse. */
  readonly #keys = new Map<string, string>();
  readonly #ids = new Map<string, string>();
  #lastKey = 0;
  #ofConnection: Reservation | null = null;

  /** `open`: opens a reservation for the client that has the connection now. */
  constructor(socket: WebSocket, open: () => Reservation, log: Log) {
    this.protocol = socket.protocol;
    this.#socket = socket;
    this.#open = open;
    this.#log = log;
    socket.once('close', () => this.#ofConnection?.release());
  }

  get operations(): number {
    return this.#ids.size;
  }

  close(code?: number, reason?: string): void {
    this.#socket.close(code, reason);
  }

  /** Frees what the connection has not sent, since a full node needs the memory. */
  readonly evict = (): void => {
    this.#socket.close(closeCodes.tryAgainLater, 'this node is full, and this client held the most memory');
    this.#socket.terminate();
  };

  /** Counts the connection itself, with the strings that it keeps, in this reservation. Closes it, and returns false, if there is no room. */
  countConnection(memory: Reservation, kept: readonly (string | undefined)[]): boolean {
    this.#ofConnection?.release();
    this.#ofConnection = memory;
    const bytes = estimatedBytes.webSocket + kept.join('').length * estimatedBytes.perCharacter;
    const hasRoom = memory.tryKeep('connection', bytes);
    if (hasRoom) memory.evictBy(this.evict);
    else this.refuseForMemory(memory);
    return hasRoom;
  }

  refuseForMemory(memory: Reservation): void {
    const isFull = memory.refusal() === nodeIsFull;
    end(this.#socket, closeCodes.tryAgainLater, isFull ? 'this node is full' : 'no memory left for this client');
  }

  /** Disconnects a client that does not read. */
  cutOff(): void {
    this.#log.warn(
      { unsentBytes: this.#socket.bufferedAmount },
      'a WebSocket client that did not read was disconnected',
    );
    end(this.#socket, closeCodes.tryAgainLater, 'too slow');
  }

  /** Sends a message of the library. One about an operation is `error` or `complete`, so the id is free again. */
  send(text: string): Promise<void> | undefined {
    if (text.endsWith(emptyResult)) return undefined;
    const [start, key] = startOfAnswer.exec(text) ?? [];
    if (start === undefined || key === undefined) return this.#sendCounted(text);
    const id = this.#forget(key);
    return id === undefined ? undefined : this.#sendCounted(`{"id":${JSON.stringify(id)}${text.slice(start.length)}`);
  }

  /**
   * Sends a result, unless the client has ended its operation. The library gets empty results: it takes no JSON text,
   * and would keep each result of a stream in memory until the next one.
   */
  sendResult(key: string, result: ExecutionResult): Promise<void> {
    const id = this.#ids.get(key);
    if (id === undefined) return Promise.resolve();
    const [before, data, after] = resultPieces(result) ?? [
      '',
      JSON.stringify({ ...result, errors: result.errors?.map(withoutHttp) }),
      '',
    ];
    const head = `{"id":${JSON.stringify(id)},"type":"next","payload":${before}`;
    const isLong = data.length + id.length > shortTextLengthMax;
    return this.#send(isLong ? joinedBytes([head, data, after, '}'], 'utf8') : `${head}${data}${after}}`);
  }

  onMessage(take: (text: string) => Promise<void>): void {
    this.#socket.on('message', (data) => {
      // Messages on a connection that is being closed are ignored.
      if (this.#socket.readyState !== this.#socket.OPEN) return;
      // `ws` delivers text and binary messages as Buffers by default.
      this.#receive(Buffer.isBuffer(data) ? data : Buffer.alloc(0), take);
    });
  }

  #receive(bytes: Buffer, take: (text: string) => Promise<void>): void {
    const text = bytes.toString('utf8');
    const tooLarge = jsonTextError(text);
    if (tooLarge !== null) return this.close(closeCodes.tooLarge, tooLarge.message);
    const memory = this.#open();
    const hasRoom =
      memory.tryResize('body', bytes.length * estimatedBytes.perBodyByte) &&
      memory.tryResize('request', estimatedBytes.request + Math.max(0, parsedJsonBytes(bytes) - envelopeBytes));
    const message = parsed(text);
    const isOperation = message?.type === MessageType.Subscribe;
    if (isOperation) {
      const rounded = roundedNumber(text, 'payload', 'variables');
      this.arrived = { sent: message.payload, roundedNumber: rounded, memory: hasRoom ? memory : memory.refusal() };
    }
    if (!hasRoom) memory.release();
    // Even the refusals would pile up.
    const isPilingUp = !hasRoom && this.#socket.bufferedAmount > 0;
    if (isPilingUp) this.cutOff();
    const passed = isPilingUp ? null : message === null ? text : this.#forLibrary(message, text);
    this.#untilHandled(passed === null ? Promise.resolve() : take(passed), memory);
    this.arrived = null;
    if (!isOperation) return;
    memory.evictBy(this.evict);
    // The bytes are garbage now, and the document is counted by itself.
    memory.resize('body', (text.length - (message.payload.query?.length ?? 0)) * estimatedBytes.perCharacter);
  }

  #untilHandled(handling: Promise<void>, memory: Reservation): void {
    handling.then(
      () => memory.release(),
      (error: unknown) => {
        memory.release();
        this.#log.error({ err: error }, 'a WebSocket message could not be handled');
        this.close(closeCodes.internalError, 'Internal server error');
      },
    );
  }

  /** The text that the library gets in place of a message. Null: there is nothing for it to do. */
  #forLibrary(message: Message, text: string): string | null {
    if (message.type === MessageType.Complete) {
      const key = this.#keys.get(message.id);
      if (key === undefined) return null;
      this.#forget(key);
      return `{"id":"${key}","type":"complete"}`;
    }
    if (message.type !== MessageType.Subscribe) return text;
    const { id } = message;
    if (this.#keys.has(id)) {
      // The reason of a close frame has at most 123 bytes.
      const named = Buffer.byteLength(id) <= 64 ? id : 'this id';
      this.close(CloseCode.SubscriberAlreadyExists, `Subscriber for ${named} already exists`);
      return null;
    }
    const key = `o${++this.#lastKey}`;
    this.#keys.set(id, key);
    this.#ids.set(key, id);
    return `{"id":"${key}","type":"subscribe","payload":{"query":""}}`;
  }

  /** Returns the client's id of the operation. Undefined if it had ended before. */
  #forget(key: string): string | undefined {
    const id = this.#ids.get(key);
    this.#ids.delete(key);
    if (id !== undefined) this.#keys.delete(id);
    return id;
  }

  /** Resolves when the operating system has accepted the data. So the next result of a stream waits for a client that reads slowly. */
  #send(text: string | Buffer): Promise<void> {
    const socket = this.#socket;
    return new Promise((resolve) => {
      if (socket.readyState !== socket.OPEN) return resolve();
      // An error closes the connection, which ends its operations.
      return socket.send(text, { binary: false }, () => resolve());
    });
  }

  /** Sends a message that is no result, and counts it while it waits. The errors of a document may be far longer than the document. */
  #sendCounted(text: string): Promise<void> {
    const sending = this.#send(text);
    if (this.#socket.bufferedAmount === 0) return sending;
    const memory = this.#open();
    memory.resize('answer', text.length * estimatedBytes.perBodyByte);
    memory.evictBy(this.evict);
    return sending.finally(() => memory.release());
  }
}

/** Null if the text is no message of the protocol. The library then closes the connection. */
function parsed(text: string): Message | null {
  try {
    return validateMessage(JSON.parse(text));
  } catch {
    return null;
  }
}

/** An error as clients see it. The HTTP status does not exist over WebSocket. */
export function withoutHttp(error: GraphQLError): GraphQLFormattedError {
  const { http: _http, ...extensions } = error.extensions;
  return { ...error.toJSON(), extensions };
}

/** The close frame with the reason is queued behind unsent data, so the connection ends without the client's response. */
export function end(socket: WebSocket, code: number, reason: string): void {
  socket.close(code, reason);
  setTimeout(() => socket.terminate(), 1_000).unref();
}
