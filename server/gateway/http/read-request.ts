import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import { roundedNumber } from '#schema/exact-numbers.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import { badRequest } from '../execution/client-errors.ts';
import type { SentOperation } from '../execution/operation-engine.ts';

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
