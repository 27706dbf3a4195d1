import type { IncomingMessage, ServerResponse } from 'node:http';
import { finished } from 'node:stream/promises';
import type { ErrorCode, GraphError } from '#server/graph/errors.ts';
import { rateLimitedMessage } from '../clients/rate-limit.ts';
import { originAdvice } from './refused-origins.ts';
import type { Reservation } from '../memory/reservation.ts';

const headerNamesCharactersMax = 1_000;
/** How long the sender of a refused body may pause before its connection is closed. */
const lingerIdleMsMax = 5_000;

/** Sends a complete answer. For HEAD, only the headers are sent. */
export function reply(
  exchange: Exchange,
  answer: {
    readonly status: number;
    readonly headers?: Readonly<Record<string, string>>;
    readonly body?: string | Buffer;
  },
): void {
  const { request, response } = exchange;
  const body = answer.body ?? '';
  const hasBody = answer.status !== 204 && answer.status !== 304;
  const bytes = Buffer.byteLength(body);
  const length = hasBody ? { 'content-length': String(bytes) } : {};
  exchange.memory?.resize('answer', bytes);
  response.writeHead(answer.status, { ...commonHeaders, ...length, ...answer.headers });
  if (exchange.dropping === undefined) return void response.end(request.method === 'HEAD' ? undefined : body);
  response.write(body);
  void exchange.dropping.then(() => response.end());
}

/** Rejects a request, in the form of a GraphQL answer. It does not wait for the rest of the request. */
export function refuse(
  exchange: Exchange,
  refusal: {
    readonly status: number;
    readonly code: ErrorCode;
    readonly message: string;
    readonly headers?: Readonly<Record<string, string>>;
    readonly details?: Readonly<Record<string, unknown>>;
  },
): void {
  const { status, code, message, headers, details } = refusal;
  exchange.onRefused?.(code);
  const isUnread = !exchange.request.complete && exchange.isRead !== true;
  if (isUnread) exchange.dropping ??= linger(exchange);
  reply(exchange, {
    status,
    headers: {
      'content-type': 'application/json; charset=utf-8',
      ...(isUnread ? { connection: 'close' } : {}),
      ...headers,
    },
    body: JSON.stringify({ errors: [{ message, extensions: { code, ...details } }] }),
  });
}

/**
 * Reads and drops the rest of a request, until the port's timeout of requests at most. If the connection closed now, its
 * sender could get EPIPE in place of the refusal.
 */
function linger({ memory, request }: Exchange): Promise<void> {
  memory?.resize('body', 0);
  request.socket.setTimeout(lingerIdleMsMax);
  return finished(request.resume()).catch(() => undefined);
}

/** All other errors may pass, and get 503. */
const statusOf: Partial<Record<ErrorCode, number>> = {
  BAD_INPUT: 400,
  LIMIT_EXCEEDED: 400,
  REFUSED: 400,
  UNAUTHENTICATED: 401,
  FORBIDDEN: 403,
  NOT_FOUND: 404,
  CONFLICT: 409,
  IDEMPOTENCY_MISMATCH: 409,
  KEY_EXPIRED: 409,
  TOO_LARGE: 413,
  RATE_LIMITED: 429,
  FUNCTION_FAILED: 500,
  INTERNAL_SERVER_ERROR: 500,
};

/** Rejects a request to a route with the status that fits the error. */
export function refuseWith(
  exchange: Exchange,
  { code, details, message }: Pick<GraphError, 'code' | 'details' | 'message'>,
  given: Readonly<Record<string, string>> = {},
  statuses = statusOf,
): void {
  const seconds = details['retryAfterSeconds'];
  const headers = typeof seconds === 'number' ? { ...given, 'retry-after': String(seconds) } : given;
  refuse(exchange, { status: statuses[code] ?? 503, code, message, details, headers });
}

/** One request and its answer. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The whole body was read, although Node.js may not have marked the request as complete yet. */
  isRead?: boolean;
  /** Resolves when the rest of a refused body has been dropped. The connection stays open until then. */
  dropping?: Promise<void>;
  /** What the request holds of its client's share. Set when the request is admitted. */
  memory?: Reservation;
  /** Called with the error code when the request is rejected, to count it. */
  readonly onRefused?: (code: string) => void;
}

export function refuseStranger(exchange: Exchange, reason: TokenProblem | GraphError): void {
  // The token may be valid, so the client must not drop it.
  if (typeof reason !== 'string') return refuse(exchange, { status: 503, code: reason.code, message: reason.message });
  const headers = { 'www-authenticate': 'Bearer' };
  const message = tokenProblems[reason];
  refuse(exchange, { status: 401, code: 'UNAUTHENTICATED', message, headers, details: { reason } });
}

export function refuseHaste(exchange: Exchange, retryAfterSeconds: number): void {
  const message = rateLimitedMessage(retryAfterSeconds);
  refuseWith(exchange, { code: 'RATE_LIMITED', message, details: { retryAfterSeconds } });
}

export function refuseOrigin(exchange: Exchange): void {
  const headers = { vary: 'Origin' };
  const message = originAdvice(exchange.request.headers.origin);
  refuse(exchange, { status: 403, code: 'FORBIDDEN', message, headers });
}

export function refuseLarge(exchange: Exchange, bytesMax: number): void {
  refuse(exchange, { status: 413, code: 'TOO_LARGE', message: `a request may have at most ${bytesMax} bytes` });
}

/** `allow`: the methods of the route. */
export function refuseMethod(exchange: Exchange, allow: string): void {
  refuse(exchange, { status: 405, code: 'BAD_INPUT', message: `only ${allow} is allowed here`, headers: { allow } });
}

export function refuseGraphqlMethod(exchange: Exchange): void {
  const { request, response } = exchange;
  // With `singleConnection: true`, the library graphql-sse uses PUT to reserve one stream for all subscriptions.
  const isReservation = request.method === 'PUT';
  const message = isReservation
    ? 'No reserved streams: set singleConnection to false'
    : 'GraphQL only supports GET and POST requests.';
  // The library reports the status line and not the body.
  if (isReservation) response.statusMessage = message;
  refuse(exchange, { status: 405, code: 'BAD_INPUT', message, headers: { allow: 'GET, POST' } });
}

export function refuseEncoding(exchange: Exchange, encoding: string): void {
  const message = `the body is encoded as ${encoding.slice(0, 50)}: send it without content-encoding`;
  refuse(exchange, { status: 415, code: 'BAD_INPUT', message, headers: { 'accept-encoding': 'identity' } });
}

/**
 * Answers the preflight request of an allowed origin. Client libraries add various headers, so all requested headers are allowed. Some
 * libraries also send cookies, which are ignored here.
 */
export function replyPreflight(exchange: Exchange, methods = 'GET, POST'): void {
  const asked = exchange.request.headers['access-control-request-headers'] ?? '';
  const isList = /^[\w-]+(?: *, *[\w-]+)*$/.test(asked) && asked.length <= headerNamesCharactersMax;
  const headers = {
    allow: methods,
    'access-control-allow-methods': methods,
    'access-control-allow-headers': isList
      ? asked
      : 'content-type, accept, authorization, idempotency-key, instaface-at-least, x-request-id, traceparent, tracestate',
    'access-control-max-age': '600',
  };
  reply(exchange, { status: 204, headers });
}

/**
 * The reasons why a token is missing or invalid: a stable code for programs (`errors[].extensions.reason`) and a sentence for people. The
 * sentences reveal nothing about the token or the configuration. They are at most 123 bytes long, so that the close frame of a WebSocket
 * can carry them.
 */
export const tokenProblems = {
  TOKEN_MISSING: 'this node requires a token: send one as `Authorization: Bearer …`',
  TOKEN_UNKNOWN: 'the token that was sent is not one of this node',
  TOKEN_TOO_LONG: 'the token that was sent has more than 8,192 characters',
  TOKEN_KEY_UNKNOWN: 'the token that was sent is signed with a key that this node does not have',
  TOKEN_SIGNATURE_INVALID: 'the signature of the token that was sent is not valid',
  TOKEN_ISSUER_WRONG: 'the token that was sent has another issuer (iss) than this node expects',
  TOKEN_AUDIENCE_WRONG: 'the token that was sent is meant for another audience (aud) than this node',
  TOKEN_EXPIRED: 'the token that was sent has expired',
  TOKEN_NOT_YET_VALID:
    'the token that was sent is not valid yet (nbf): check the clocks of this node and of the issuer',
  TOKEN_INCOMPLETE: 'the token that was sent lacks a valid claim `iss` or `exp`',
  TOKEN_NOT_OPERATOR: 'only an operator can act as another person',
  TOKEN_ROLE_MISSING:
    'the token that was sent has none of the roles read, write and operate where this node looks for them',
} as const;

export type TokenProblem = keyof typeof tokenProblems;

/** Headers of every answer. Browsers must not guess another type, nor tell the sites that a page links to the URL of the page. */
export const commonHeaders = {
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
} as const;

/**
 * The content security policy of the console: pages run only code from their own files, and connect only to cluster members. These also have the
 * images, if the node of the page has ended.
 */
export function clientPolicy(connectSources: readonly string[]): string {
  return [
    "default-src 'self'",
    "script-src 'self'",
    "style-src 'self' 'unsafe-inline'",
    `img-src 'self' data: blob: ${connectSources.filter((source) => source.startsWith('http')).join(' ')}`,
    "font-src 'self' data:",
    "worker-src 'self' blob:",
    `connect-src 'self' ${connectSources.join(' ')}`,
    "object-src 'none'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'self'",
  ].join('; ');
}
