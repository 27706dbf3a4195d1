import type { MaybePromise } from '../context/maybe-promise.ts';
import { allowSlowBody } from './public-port.ts';
import { refuseLarge, type Exchange } from './reply.ts';
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import { roundedNumber } from '#schema/exact-numbers.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import { badRequest } from '../execution/client-errors.ts';
import type { SentOperation } from '../execution/operation-engine.ts';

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

/** A body that is dropped has no limit of its size, so its time is limited. */
const dropMsMax = 600_000;

/**
 * Reads and drops the rest of an upload. Call it before a refusal: a client that is still sending would otherwise see a
 * broken connection. It resolves at once, so that a client that listens can stop. Behind a proxy it waits for the end of
 * the body, since the proxy would close the connection soon after the answer.
 */
export async function dropBody(exchange: Exchange): Promise<void> {
  const { request } = exchange;
  allowSlowBody(exchange);
  if (request.complete) return;
  exchange.dropping = finished(request.resume(), { signal: AbortSignal.timeout(dropMsMax) }).catch(() => undefined);
  if (request.headers['x-forwarded-for'] !== undefined) await exchange.dropping;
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
