/** Reads the `Response` that a route has returned, in the process that runs the route. */
import type { Transform } from 'node:stream';
import { createBrotliDecompress, createInflate, createInflateRaw, type Zlib } from 'node:zlib';
import type { SentResponse } from '#server/gateway/context/async-functions.ts';
import { describe } from './given-values.ts';

const responseBytesMax = 4 * 1_048_576;

export async function sentResponse(response: unknown): Promise<SentResponse> {
  if (!(response instanceof Response) || response.type === 'error')
    throw new TypeError(`a route must return a Response, not ${describe(response)}`);
  const parts: Uint8Array[] = [];
  let bytes = 0;
  const stream: AsyncIterable<Uint8Array> | null = response.body;
  for await (const part of stream ?? []) {
    if ((bytes += part.length) > responseBytesMax)
      throw new RangeError(`the response has more than ${responseBytesMax} bytes`);
    parts.push(part);
  }
  const [headers, body] = [new Headers(response.headers), Buffer.concat(parts)];
  if (await wasDecoded(response, body)) headers.delete('content-encoding');
  return { status: response.status, headers: [...headers], body };
}

/**
 * Whether the body no longer has the encoding that its header names. `fetch` decodes a body and leaves the header.
 * After `new Response(fetched.body, fetched)`, only the bytes tell that from a body which the route has compressed.
 */
async function wasDecoded({ headers, type }: Response, body: Buffer): Promise<boolean> {
  const isFetched = type !== 'default';
  switch (headers.get('content-encoding')?.split(',').at(-1)?.trim().toLowerCase() ?? 'identity') {
    case 'gzip':
    case 'x-gzip':
      return isFetched || body.toString('hex', 0, 2) !== '1f8b';
    case 'br':
      return isFetched || !(await decodes(createBrotliDecompress(), body));
    case 'deflate':
      return isFetched || !((await decodes(createInflate(), body)) || (await decodes(createInflateRaw(), body)));
    // Only newer versions of `fetch` decode it.
    case 'zstd':
      return body.toString('hex', 0, 4) !== '28b52ffd';
    default:
      return false;
  }
}

/** Whether the decoder takes the whole body. It is for encodings without a magic number. */
async function decodes(decoder: Transform & Zlib, body: Buffer): Promise<boolean> {
  const parts: AsyncIterable<Buffer> = decoder.end(body);
  let bytes = 0;
  try {
    for await (const part of parts) if ((bytes += part.length) > responseBytesMax) return true;
    return bytes > 0 && decoder.bytesWritten === body.length;
  } catch {
    return false;
  }
}
