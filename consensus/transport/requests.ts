import { randomInt } from 'node:crypto';
import type { NodeId } from '../core/types.ts';
import { processClock } from '#consensus/collections/timer-clock.ts';
import { DeadlineTimer } from '#consensus/collections/deadline-timer.ts';
import { BriefMap } from '#consensus/collections/brief-map.ts';
import { LinkError, requestFailed, type Payload, type Channel } from './links.ts';
import type { FrameHead } from './frame.ts';

interface Pending {
  readonly to: NodeId;
  readonly timeoutMs: number;
  /** According to `performance.now()`. */
  readonly deadlineMs: number;
  readonly resolve: (payload: Payload) => void;
  readonly reject: (error: LinkError) => void;
}

const correlationBits = 2 ** 47;

/** This node's requests that are waiting for an answer, by correlation number. */
export class PendingRequests {
  readonly #countMax: number;
  readonly #pending = new BriefMap<number, Pending>();
  readonly #timer = new DeadlineTimer(processClock, (nowMs) => this.#expire(nowMs));
  /**
   * Starts at a random number, so that an answer for an earlier process with this node id matches no request of this
   * one. Invariant: below 2^48, the size of the field in a frame.
   */
  #next = randomInt(correlationBits);

  constructor(countMax: number) {
    this.#countMax = countMax;
  }

  get isFull(): boolean {
    return this.#pending.size >= this.#countMax;
  }

  nextCorrelation(): number {
    this.#next = (this.#next + 1) % correlationBits;
    return this.#next;
  }

  /** Waits for the answer to a request that was given to the connection. */
  wait(to: NodeId, correlation: number, timeoutMs: number): Promise<Payload> {
    return new Promise((resolve, reject) => {
      const deadlineMs = performance.now() + timeoutMs;
      this.#pending.set(correlation, { to, timeoutMs, deadlineMs, resolve, reject });
      this.#timer.watch(deadlineMs);
    });
  }

  /** A connection to or from this peer closed. It is unknown whether its requests arrived, and answers may be lost. */
  closeAll(peer: NodeId | null, reason: string): void {
    for (const [correlation, pending] of this.#pending) {
      if (peer !== null && pending.to !== peer) continue;
      this.#pending.delete(correlation);
      pending.reject(requestFailed('closed', pending.to, reason));
    }
    if (this.#pending.size === 0) this.#timer.stop();
  }

  /** Rejects the requests whose time is over, and returns the earliest of the other deadlines. */
  #expire(nowMs: number): number {
    let nextMs = Infinity;
    for (const [correlation, { to, timeoutMs, deadlineMs, reject }] of this.#pending) {
      if (deadlineMs > nowMs) nextMs = Math.min(nextMs, deadlineMs);
      else {
        this.#pending.delete(correlation);
        reject(requestFailed('timeout', to, `no answer within ${timeoutMs} ms`));
      }
    }
    return nextMs;
  }

  /** Gives the request that an answer is for, if it comes from the node that was asked. Late and unknown answers find none. */
  take(from: NodeId, correlation: number): Pending | undefined {
    const pending = this.#pending.get(correlation);
    if (pending === undefined || pending.to !== from) return undefined;
    this.#pending.delete(correlation);
    return pending;
  }
}

type RequestHandler = (from: NodeId, payload: Payload) => Promise<Payload>;
/** Sends an answer on the link to the asking node. If it cannot be sent it is lost, and the request times out. */
type SendAnswer = (to: NodeId, head: FrameHead, payload: Payload) => string;

interface ServedRequest {
  readonly from: NodeId;
  readonly channel: Channel;
  readonly correlation: number;
  readonly payload: Payload;
}

/** A failure as sent over the link. `details` is the field of that name in the thrown error. */
interface FailurePayload {
  readonly code: string;
  readonly message: string;
  readonly details: unknown;
}

/** Requests of other nodes that handlers of this node are working on. */
export class ServedRequests {
  readonly #countMax: number;
  readonly #sendAnswer: SendAnswer;
  readonly #handlers = new Map<Channel, RequestHandler>();
  #count = 0;

  constructor(countMax: number, sendAnswer: SendAnswer) {
    this.#countMax = countMax;
    this.#sendAnswer = sendAnswer;
  }

  setHandler(channel: Channel, handler: RequestHandler): void {
    this.#handlers.set(channel, handler);
  }

  async serve(request: ServedRequest): Promise<void> {
    const { channel, correlation, from, payload } = request;
    const handler = this.#handlers.get(channel);
    if (handler === undefined)
      return this.#fail(request, { code: 'NO_HANDLER', message: `this node has no handler for ${channel}` });
    if (this.#count >= this.#countMax) {
      const message = `${this.#count} requests of other nodes are already being handled`;
      return this.#fail(request, { code: 'OVERLOADED', message });
    }
    let answer: Payload;
    this.#count += 1;
    try {
      answer = await handler(from, payload);
    } catch (error) {
      // A failed assertion must stop the node. Sending it as an answer would hide it.
      if (error instanceof Error && error.name === 'AssertionFailed') throw error;
      return this.#fail(request, error);
    } finally {
      this.#count -= 1;
    }
    if (this.#sendAnswer(from, { kind: 'response', channel, correlation }, answer) === 'too-large')
      this.#fail(request, { code: 'TOO_LARGE', message: 'the answer is larger than a frame may be' });
  }

  #fail(request: ServedRequest, error: unknown): void {
    const head = { kind: 'failure', channel: request.channel, correlation: request.correlation } as const;
    this.#sendAnswer(request.from, head, failurePayload(error));
  }
}

function failurePayload(error: unknown): FailurePayload {
  if (typeof error !== 'object' || error === null) return { code: 'INTERNAL', message: String(error), details: null };
  const { code, message, details } = error as { code?: unknown; message?: unknown; details?: unknown };
  return {
    code: typeof code === 'string' ? code : 'INTERNAL',
    message: typeof message === 'string' ? message : 'the handler failed without a message',
    details: details ?? null,
  };
}

/** Turns the failure of the other side's handler into an error on this side. */
export function readFailure(from: NodeId, payload: Payload): LinkError {
  const { code, message, details } = failurePayload(payload);
  return new LinkError({ kind: 'answered', code, message: `${from} answered: ${message}`, details });
}
