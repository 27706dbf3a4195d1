import type { NodeId } from '../core/types.ts';

/** The kind of traffic that a frame belongs to. Unplugged nodes and cut links drop all channels except `monitor`. */
export const channels = ['raft', 'forward', 'fill', 'monitor'] as const;
export type Channel = (typeof channels)[number];

/** Anything that msgpackr can encode: plain objects, arrays, strings, numbers, booleans, null, Uint8Array. */
export type Payload = unknown;

/**
 * After how many ticks of the event loop messages are sent. A leader tells its followers of a commit, applies the entry
 * and answers its commands, and appends the next entry, each in the tick after the last step. All of this is sent with
 * one write call, and wakes each follower once. That saves 3 % of the CPU time of a mutation. A tick of an idle
 * node takes some 10 µs.
 */
export const gatheredTicks = 3;

export interface LinkState {
  readonly to: NodeId;
  /** The connection is up and authenticated. */
  readonly open: boolean;
  /** True if an operator cut this direction. */
  readonly cut: boolean;
  readonly roundTripMs: number | null;
  /**
   * Why the last attempt to open the link failed, as a code such as ECONNREFUSED, WRONG_SECRET or WRONG_CLUSTER. Null
   * if it is open or was never tried.
   */
  readonly failure: string | null;
}

/**
 * Why a request got no answer. `unsent`: it never left, so it had no effect. For the other kinds it may have had an
 * effect.
 */
export type RequestFailure = 'unsent' | 'timeout' | 'closed';

/**
 * One long-lived connection per pair of nodes and direction. Messages are sent in the order of `send`. If a connection
 * is down or its buffer is full (`sendBufferBytesMax`), messages are dropped, like in a network. Callers must retry or
 * time out.
 */
export interface Links {
  readonly self: NodeId;
  /** Returns false if the message was dropped at once. */
  send(to: NodeId, channel: Channel, payload: Payload): boolean;
  /** Rejects with a `LinkError`: either a `RequestFailure`, or the error with which the other side answered. */
  request(to: NodeId, channel: Channel, payload: Payload, options: { readonly timeoutMs: number }): Promise<Payload>;
  onMessage(channel: Channel, handler: (from: NodeId, payload: Payload) => void): void;
  /** The handler's result, or the code and message of its error, is sent as the answer. One handler per channel. */
  onRequest(channel: Channel, handler: (from: NodeId, payload: Payload) => Promise<Payload>): void;
  /** The handler is called when an open connection to or from this node closes. */
  onClosed(handler: (peer: NodeId) => void): void;
  /** Adds a peer or changes its address. Null removes the peer. */
  setPeer(id: NodeId, address: { readonly host: string; readonly port: number } | null): void;
  setCut(to: NodeId, cut: boolean): void;
  setPlugged(plugged: boolean): void;
  isPlugged(): boolean;
  states(): readonly LinkState[];
  close(): Promise<void>;
}

/**
 * Why a request over a link failed. With kind `answered`, the handler on the other side failed, and `code`, message and
 * `details` come from it. All other kinds are a `RequestFailure`. Only `unsent` guarantees that the request had no
 * effect.
 */
export class LinkError extends Error {
  readonly kind: RequestFailure | 'answered';
  readonly code: string;
  /** The field `details` of the other side's error. Undefined for all other kinds. */
  readonly details: unknown;

  constructor(fields: { kind: LinkError['kind']; code: string; message: string; details?: unknown }) {
    super(fields.message);
    this.name = 'LinkError';
    this.kind = fields.kind;
    this.code = fields.code;
    this.details = fields.details;
  }
}

/** Codes of requests that no handler answered. An error thrown by a handler keeps its own code. */
const linkErrorCodes = { unsent: 'LINK_UNSENT', timeout: 'LINK_TIMEOUT', closed: 'LINK_CLOSED' } as const;

/** An error for a request without an answer. `reason` completes the text "request to n2: …". */
export function requestFailed(kind: RequestFailure, to: string, reason: string): LinkError {
  return new LinkError({ kind, code: linkErrorCodes[kind], message: `request to ${to}: ${reason}` });
}

/** Receives log messages of the links. A pino logger fits. */
export interface LinkLog {
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
}

/** The links of a node that is alone in its cluster. They use no socket, and nothing arrives over them. */
export class NoLinks implements Links {
  readonly self: NodeId;
  #isPlugged = true;

  constructor(self: NodeId) {
    this.self = self;
  }

  send(): boolean {
    return false;
  }

  request(to: NodeId): Promise<Payload> {
    return Promise.reject(requestFailed('unsent', to, 'this node has no links to others'));
  }

  onMessage(): void {}

  onRequest(): void {}

  onClosed(): void {}

  setPeer(): void {}

  setCut(): void {}

  setPlugged(plugged: boolean): void {
    this.#isPlugged = plugged;
  }

  isPlugged(): boolean {
    return this.#isPlugged;
  }

  states(): readonly LinkState[] {
    return [];
  }

  close(): Promise<void> {
    return Promise.resolve();
  }
}
