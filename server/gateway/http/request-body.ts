import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import { refuseLarge, type Exchange } from './reply.ts';
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { roundedNumber } from '#schema/exact-numbers.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import { badRequest } from '../client-errors.ts';
import type { SentOperation } from '../execution/operation-engine.ts';
import { estimatedBytes, parsedJsonBytes } from '../memory/estimates.ts';
import { allowEviction, memoryOf, refuseForMemory, reserve } from './request-memory.ts';

/** Node.js reads this much of a body before anybody asks for it. */
const readAheadBytes = 128 * 1024;

/**
 * Reads the body of a request, once its client's share of memory has room for it. Null: the client has disconnected, or
 * the request was refused.
 */
export function wholeBody(exchange: Exchange, bytesMax: number): MaybePromise<Buffer | null> {
  const length = Math.min(Number(exchange.request.headers['content-length'] ?? 0), bytesMax);
  const bytes = length * estimatedBytes.perBodyByte;
  const mayWait = memoryOf(exchange).tryResize('body', Math.min(bytes, readAheadBytes)) || refuseForMemory(exchange);
  const read = andThen(mayWait && reserve(exchange, 'body', bytes), (hasRoom) =>
    hasRoom ? readBody(exchange, bytesMax) : null,
  );
  return andThen(read, (body) => {
    if (body === null) return null;
    const parsedBytes = memoryOf(exchange).bytesOf('request') + parsedJsonBytes(body);
    return andThen(reserve(exchange, 'request', parsedBytes), (hasRoom) => (hasRoom ? body : null));
  });
}

function readBody(exchange: Exchange, bytesMax: number): MaybePromise<Buffer | null> {
  const { request } = exchange;
  if (request.destroyed) return null;
  // Most bodies have come with their headers. Taking them is much cheaper than listening for their parts.
  // Without a length, `read` returns only the first part.
  const isThere = request.readableLength > 0 && request.readableLength === Number(request.headers['content-length']);
  const body = isThere ? (request.read(request.readableLength) as Buffer | null) : null;
  if (body === null) return bodyInParts(exchange, bytesMax);
  exchange.isRead = true;
  // Node.js notices the end of a request only if it is read to the end.
  request.resume();
  return body;
}

/** A body without a stated length gets its memory while it arrives. It is not read on while it waits for that. */
async function bodyInParts(exchange: Exchange, bytesMax: number): Promise<Buffer | null> {
  const { request } = exchange;
  allowEviction(exchange);
  // The parts are copied at once, since each takes a hundred bytes, however short it is.
  let body = Buffer.allocUnsafe(Math.min(Number(request.headers['content-length'] ?? 0), bytesMax));
  let bytes = 0;
  try {
    for await (const part of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
      const needed = bytes + part.length;
      if (needed > bytesMax) break;
      if (needed > body.length) {
        const length = Math.min(2 * needed, bytesMax);
        if (!(await reserve(exchange, 'body', length * estimatedBytes.perBodyByte))) return null;
        body = Buffer.concat([body], length);
      }
      bytes += part.copy(body, bytes);
    }
  } catch {
    // The client has disconnected.
    return null;
  } finally {
    // What still comes is read and dropped.
    request.resume();
  }
  if (request.readableEnded) return body.subarray(0, bytes);
  refuseLarge(exchange, bytesMax);
  return null;
}

/** Reads the operation from the body of a POST request. Throws GraphQLError. */
export function operationInBody({ headers }: IncomingMessage, body: Buffer): SentOperation {
  const text = bodyText(body);
  if (/^application\/graphql *(;|$)/i.test(headers['content-type'] ?? '')) return { query: text };
  const sent = parsed(text);
  if (Array.isArray(sent))
    throw badRequest('a request holds one operation, not a list: send each by itself, or all over one WebSocket');
  if (typeof sent !== 'object' || sent === null) throw badRequest('the body must be a JSON object');
  return sent;
}

/**
 * Text that is not UTF-8 is rejected, because a decoder would insert replacement characters. Whole numbers that are too long are rejected,
 * because JSON.parse would round them. Otherwise the graph would store values that the client did not send.
 */
function bodyText(body: Buffer): string {
  if (!isUtf8(body)) throw badRequest('the body is not UTF-8');
  const text = body.toString('utf8');
  const tooLarge = jsonTextError(text);
  if (tooLarge !== null) throw tooLarge;
  const rounded = roundedNumber(text, 'variables');
  if (rounded !== null) throw badRequest(rounded);
  return text;
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw badRequest('the body must be JSON');
  }
}
