import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';

/** Request ids that are accepted from clients and proxies: short, and without characters that could break a line of a log. */
const given = /^[\w.:-]{1,64}$/;

/**
 * Gives each request an id. It appears in the response header `x-request-id`, in the logs of every node that handles the request, and in
 * traces. An id that comes with the request is kept, so that it is the same on both sides of a proxy.
 */
export class RequestIds {
  readonly #node: string;
  readonly #step: number;
  #count: number;

  /** Several gateways of a node begin with different numbers, and take steps that keep them apart. */
  constructor(
    node: string,
    { first, step }: { readonly first: number; readonly step: number } = { first: 0, step: 1 },
  ) {
    this.#node = node;
    this.#step = step;
    this.#count = first;
  }

  of({ headers }: Pick<IncomingMessage, 'headers'>): string {
    const name = headers['x-request-id'];
    return typeof name === 'string' && given.test(name) ? name : this.next();
  }

  /** An id for an operation without headers, such as one over WebSocket. */
  next(): string {
    this.#count += this.#step;
    return `${this.#node}-${this.#count.toString(36)}`;
  }
}

/** The trace that the client's request belongs to (W3C Trace Context). The tracing code validates the value. */
export function traceparentOf({ traceparent }: IncomingHttpHeaders): string | null {
  return typeof traceparent === 'string' ? traceparent : null;
}
