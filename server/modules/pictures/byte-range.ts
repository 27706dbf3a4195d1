import type { IncomingMessage } from 'node:http';
import type { ByteRange } from './store/object-store.ts';

/**
 * The part of a file that a request asks for (RFC 9110, 14). Null: all of it. That is also the answer to several ranges and to an invalid one, which a server
 * may ignore. `If-Range` must be the strong tag: there is no `Last-Modified` that a date could match (13.1.5).
 */
export function askedRange(
  { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>,
  { bytes, etag }: { readonly bytes: number; readonly etag: string },
): ByteRange | 'unsatisfiable' | null {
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
