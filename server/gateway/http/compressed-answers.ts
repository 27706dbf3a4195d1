/**
 * Compresses answers for a proxy that asks for it. A proxy that compresses keeps its compressor until the client has read the answer, which takes a
 * megabyte in Caddy. Here a compressor lives only during one call.
 */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import { gzipSync } from 'node:zlib';
import { acceptsCoding, isCompressible } from './content-codings.ts';

/** A smaller answer fits into a packet anyway, and a larger one would hold up the thread for more than 25 ms. */
const bodyBytes = { min: 1_024, max: 4 * 2 ** 20 };
/** JSON gets about a tenth larger than at the usual level, in half of the time. */
const level = 3;

/** Lets the response compress a body that it gets in one piece. A body in parts, such as a stream of events, stays as it is. */
export function compressIfAsked({ headers, method }: IncomingMessage, response: ServerResponse): void {
  if (headers['instaface-compress'] !== '1' || method === 'HEAD') return;
  const writeHead = response.writeHead.bind(response);
  const end = response.end.bind(response);
  Object.assign(response, {
    // Headers with a length wait for the body. Node calls this again when that begins.
    writeHead: (...given: Parameters<typeof writeHead>) => {
      const [status, own] = given;
      if (!hasLength(own)) return writeHead(...given);
      response.statusCode = status;
      for (const [name, value] of Object.entries(own)) if (value !== undefined) response.setHeader(name, value);
      return response;
    },
    end: (...given: Parameters<typeof end>) => {
      const [body, encoding]: readonly unknown[] = given;
      if (response.headersSent || !mayCompress(response)) return end(...given);
      const bytes = typeof body === 'string' ? Buffer.from(body, encoding === 'latin1' ? encoding : 'utf8') : body;
      if (!(bytes instanceof Uint8Array) || bytes.length < bodyBytes.min || bytes.length > bodyBytes.max)
        return end(...given);
      if (!/accept-encoding/i.test(String(response.getHeader('vary'))))
        response.appendHeader('vary', 'Accept-Encoding');
      return acceptsCoding(headers['accept-encoding'], 'gzip') ? end(compressed(response, bytes)) : end(...given);
    },
  });
}

function hasLength(headers: unknown): headers is OutgoingHttpHeaders {
  return typeof headers === 'object' && headers !== null && 'content-length' in headers;
}

function mayCompress(response: ServerResponse): boolean {
  return (
    isCompressible(String(response.getHeader('content-type'))) &&
    !response.hasHeader('content-encoding') &&
    !response.hasHeader('content-range') &&
    !/no-transform/i.test(String(response.getHeader('cache-control')))
  );
}

function compressed(response: ServerResponse, body: Uint8Array): Buffer {
  const bytes = gzipSync(body, { level });
  response.setHeader('content-encoding', 'gzip').setHeader('content-length', bytes.length);
  // The tag and the ranges are those of the plain bytes.
  const tag = response.getHeader('etag');
  if (typeof tag === 'string' && !tag.startsWith('W/')) response.setHeader('etag', `W/${tag}`);
  response.removeHeader('accept-ranges');
  return bytes;
}
