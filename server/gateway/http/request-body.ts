import type { MaybePromise } from '../context/maybe-promise.ts';
import { refuseLarge, type Exchange } from './reply.ts';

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
