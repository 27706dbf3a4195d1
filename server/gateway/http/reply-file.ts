import type { IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { commonHeaders, refuse, reply, type Exchange } from './reply.ts';
import { estimatedBytes } from '../memory/estimates.ts';
import { reserve } from './request-memory.ts';

/** Both ends are included. */
interface AskedRange {
  readonly start: number;
  readonly end: number;
}

export interface FileContent {
  readonly bytes: number;
  read(range?: AskedRange): Promise<Buffer | Readable>;
}

/** Sends a file, or the part of it that the request asks for. An error page has no parts. */
export async function replyFile(
  exchange: Exchange,
  file: FileContent,
  own: Readonly<Record<string, string>> & { readonly etag: string },
  wholeStatus = 200,
): Promise<void> {
  const { bytes } = file;
  const range = wholeStatus === 200 ? askedRange(exchange.request, { bytes, etag: own.etag }) : null;
  if (range === 'unsatisfiable') {
    const headers = { 'content-range': `bytes */${bytes}`, 'cache-control': 'no-store' };
    return refuse(exchange, { status: 416, code: 'BAD_INPUT', message: `the file has ${bytes} bytes`, headers });
  }
  const headers = {
    'content-length': String(range ? range.end - range.start + 1 : bytes),
    ...(range && { 'content-range': `bytes ${range.start}-${range.end}/${bytes}` }),
    ...own,
  };
  if (!(await reserve(exchange, 'answer', Math.min(bytes, estimatedBytes.transfer)))) return;
  const [status, body] = [range ? 206 : wholeStatus, await file.read(range ?? undefined)];
  if (Buffer.isBuffer(body)) return reply(exchange, { status, headers, body });
  exchange.response.writeHead(status, { ...commonHeaders, ...headers });
  await sendBody(exchange, body);
}

async function sendBody({ request, response }: Exchange, body: Readable): Promise<void> {
  // A response that waits behind another on its connection is not told when that closes.
  const { socket } = request;
  const closed = Promise.withResolvers<unknown>();
  socket.setMaxListeners(0).once('close', closed.resolve);
  try {
    if (request.method === 'HEAD' || socket.destroyed) response.end();
    else await Promise.race([pipeline(body, response), closed.promise]);
  } catch {
    // The client has left, or sees by the length that the file is incomplete.
    response.destroy();
  } finally {
    socket.off('close', closed.resolve);
    body.destroy();
  }
}

/**
 * The part of a file that a request asks for (RFC 9110, 14). Null: all of it. That is also the answer to several ranges and to an invalid one, which a server
 * may ignore. `If-Range` must be the strong tag: there is no `Last-Modified` that a date could match (13.1.5).
 */
function askedRange(
  { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>,
  { bytes, etag }: { readonly bytes: number; readonly etag: string },
): AskedRange | 'unsatisfiable' | null {
  if (method !== 'GET' || (headers['if-range'] ?? etag) !== etag) return null;
  const [, first = '', last = ''] = /^bytes=(\d*)-(\d*)$/i.exec(headers.range ?? '') ?? [];
  if (first === '') {
    if (last === '' || bytes === 0) return null;
    return Number(last) === 0 ? 'unsatisfiable' : { start: Math.max(0, bytes - Number(last)), end: bytes - 1 };
  }
  const [start, end] = [Number(first), last === '' ? Infinity : Number(last)];
  if (end < start) return null;
  return start >= bytes ? 'unsatisfiable' : { start, end: Math.min(end, bytes - 1) };
}
