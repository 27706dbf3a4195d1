import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, IncomingHttpHeaders } from 'node:http';
import type { GraphQLError } from 'graphql';
import { roundedNumber } from '#schema/exact-numbers.ts';
import type { LogIndex } from '#server/graph/identifiers.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import { badRequest } from '../execution/client-errors.ts';
import type { SentOperation } from '../execution/operation-engine.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { parseLogIndex, shown } from '../execution/scalars.ts';
import { refuseLarge, type Exchange } from './reply.ts';

/** Reads the operation from a request. `body`: that of a POST request; null: the operation is in the URL. Throws GraphQLError. */
export function sentOperation({ url = '', headers }: IncomingMessage, body: Buffer | null): SentOperation {
  const start = url.indexOf('?');
  const inUrl = start === -1 ? null : new URLSearchParams(url.slice(start + 1));
  if (body === null) return fromUrl(inUrl ?? new URLSearchParams());
  const text = textOf(body);
  if (/^application\/graphql *(;|$)/i.test(headers['content-type'] ?? '')) return { query: text };
  const sent = parsed(text, 'the body must be JSON');
  if (Array.isArray(sent))
    throw badRequest('a request holds one operation, not a list: send each by itself, or all over one WebSocket');
  if (typeof sent !== 'object' || sent === null) throw badRequest('the body must be a JSON object');
  const documentId = inUrl?.get('documentId');
  return documentId ? { documentId, ...sent } : sent;
}

/**
 * Text that is not UTF-8 is rejected, because a decoder would insert replacement characters. Whole numbers that are too long are rejected,
 * because JSON.parse would round them. Otherwise the graph would store values that the client did not send.
 */
function textOf(body: Buffer): string {
  if (!isUtf8(body)) throw badRequest('the body is not UTF-8');
  const text = body.toString('utf8');
  const tooLarge = jsonTextError(text);
  if (tooLarge !== null) throw tooLarge;
  const rounded = roundedNumber(text, 'variables');
  if (rounded !== null) throw badRequest(rounded);
  return text;
}

function fromUrl(parameters: URLSearchParams): SentOperation {
  const valueOf = (name: string): string | null => parameters.get(name) || null;
  const rounded = roundedNumber(valueOf('variables') ?? '');
  if (rounded !== null) throw badRequest(`variables: ${rounded}`);
  const objectOf = (name: string): unknown => parsed(valueOf(name) ?? 'null', `${name} must be JSON`);
  const [query, documentId, operationName] = [valueOf('query'), valueOf('documentId'), valueOf('operationName')];
  return { query, documentId, operationName, variables: objectOf('variables'), extensions: objectOf('extensions') };
}

function parsed(text: string, problem: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw badRequest(problem);
  }
}

/** The options that a request has beside its document: a header over HTTP, `extensions.instaface` over WebSocket. */

const none = 0 as LogIndex;

/** Reads the header `instaface-at-least`; 0 without one. Throws GraphQLError. */
export function atLeastOf(header: string | readonly string[] | undefined): LogIndex {
  return indexOf('instaface-at-least', header) ?? none;
}

/** Reads the options of an operation over WebSocket. Members that are null or unknown are ignored. Throws GraphQLError. */
export function optionsIn(extensions: unknown): Pick<OperationRequest, 'isLive' | 'atLeast' | 'fromCommit'> {
  const options = (extensions as { readonly instaface?: unknown } | null | undefined)?.instaface ?? {};
  if (typeof options !== 'object' || Array.isArray(options))
    throw badOption('extensions.instaface', 'an object', options);
  const { live, atLeast, fromCommit } = options as Readonly<Record<string, unknown>>;
  if (typeof (live ?? false) !== 'boolean') throw badOption('extensions.instaface.live', 'true or false', live);
  return {
    isLive: live === true,
    atLeast: indexOf('extensions.instaface.atLeast', atLeast) ?? none,
    fromCommit: indexOf('extensions.instaface.fromCommit', fromCommit),
  };
}

function indexOf(name: string, value: unknown): LogIndex | null {
  if (value === null || value === undefined) return null;
  try {
    return parseLogIndex(value) as LogIndex;
  } catch {
    throw badOption(name, 'a log index, a whole number', value);
  }
}

function badOption(name: string, allowed: string, value: unknown): GraphQLError {
  return badRequest(`${name} must be ${allowed}, not ${shown(value)}`);
}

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

/** Reads the body of a request. Null: the client has disconnected, or the body has more than `bytesMax`, and the request was refused. */
export function wholeBody(exchange: Exchange, bytesMax: number): MaybePromise<Buffer | null> {
  const { request } = exchange;
  // Most bodies have come with their headers. Taking them is much cheaper than listening for their parts.
  const isThere = request.readableLength > 0 && request.readableLength === Number(request.headers['content-length']);
  const body = isThere ? (request.read() as Buffer | null) : null;
  if (body === null) return bodyInParts(exchange, bytesMax);
  exchange.isRead = true;
  // Node.js notices the end of a request only if it is read to the end.
  request.resume();
  return body;
}

function bodyInParts(exchange: Exchange, bytesMax: number): Promise<Buffer | null> {
  const { request } = exchange;
  return new Promise((resolve) => {
    const parts: Buffer[] = [];
    let bytes = 0;
    const take = (part: Buffer): void => {
      parts.push(part);
      bytes += part.length;
      if (bytes <= bytesMax) return;
      // What still comes is read and dropped.
      request.off('data', take);
      request.resume();
      refuseLarge(exchange, bytesMax);
      resolve(null);
    };
    request.on('data', take);
    request.on('end', () => resolve(parts.length === 1 && parts[0] !== undefined ? parts[0] : Buffer.concat(parts)));
    request.on('error', () => resolve(null));
    request.on('close', () => resolve(null));
  });
}
