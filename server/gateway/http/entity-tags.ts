import { createHash } from 'node:crypto';
import type { Exchange } from './reply.ts';

/** 128 bits. */
const etagCharacters = 22;

/**
 * Sets the headers with which a client can keep an answer, and ask whether it is still the same. `known`: it has this answer, and gets 304. The
 * tag identifies the data. The extensions differ each time, so it is weak (RFC 9110, 8.8.1).
 */
export function tagAnswer({ request, response }: Exchange, type: string, data: string | Buffer): 'known' | 'new' {
  const etag = `W/"${createHash('sha256').update(type).update(data).digest('base64url').slice(0, etagCharacters)}"`;
  response.setHeader('etag', etag).setHeader('cache-control', 'private, no-cache');
  return hasEntityTag(request, etag) || request.headers['if-none-match'] === '*' ? 'known' : 'new';
}

/** Whether `If-None-Match` names the tag. Proxies may have made it weak, which does not count (RFC 9110, 13.1.2). */
export function hasEntityTag({ headers }: Exchange['request'], etag: string): boolean {
  const strong = (tag: string): string => tag.trim().replace(/^W\//, '');
  return (headers['if-none-match']?.split(',') ?? []).some((each) => strong(each) === strong(etag));
}
