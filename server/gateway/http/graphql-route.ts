import type { IncomingMessage, ServerResponse, OutgoingHttpHeaders } from 'node:http';
import { createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { OperationTypeNode, type ExecutionResult } from 'graphql';
import { createYoga, type Plugin } from 'graphql-yoga';
import { cacheKeyOf, type CacheScope, type ResponseCacheKey } from '../execution/response-cache.ts';
import { isPromise } from '../context/maybe-promise.ts';
import { inSlice } from '../context/time-slices.ts';
import { badRequest } from '../execution/client-errors.ts';
import { JsonText } from '../execution/answer-parts.ts';
import type { OperationEngine } from '../execution/operation-engine.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { ResultStream } from '../execution/result-stream.ts';
import { eventStream, namesOneOf, takesOneOf, wholeAnswerType, memoized } from './accepted-types.ts';
import type { Access, Held } from './access.ts';
import type { KnownClient } from './client.ts';
import { clientAt } from './client-addresses.ts';
import { sentOperation } from './read-request.ts';
import { atLeastOf } from './request-options.ts';
import { traceparentOf } from './request-ids.ts';
import { nextStage } from './request-stages.ts';
import { commonHeaders, refuseStranger, type Exchange } from './reply.ts';

const isJson = memoized((type = '') => /^application\/json *(;|$)/i.test(type));

interface GraphqlRequest {
  /** The whole body of a POST request; null: the operation is in the URL. */
  readonly body: Buffer | null;
  readonly client: KnownClient;
  readonly token: string | undefined;
  readonly address: string | undefined;
  readonly requestId: string;
}

interface GraphqlRouteOptions {
  readonly engine: OperationEngine;
  readonly access: Access;
  /** Disconnects a client that has stopped reading its answer. */
  readonly watchPace: (response: ServerResponse) => void;
}

/**
 * Answers operations over HTTP, as one result, in parts, or as server-sent events. Yoga writes everything except one result without errors:
 * that is nearly every answer, and takes a third of the time without it.
 */
export class GraphqlRoute {
  readonly #options: GraphqlRouteOptions;
  readonly #writeByYoga = yogaWriter();
  /** The answers that may be sent in parts or as events, each with its open subscriptions. */
  readonly #streamed = new Map<ServerResponse, ReadonlySet<OperationRequest>>();

  constructor(options: GraphqlRouteOptions) {
    this.#options = options;
  }

  async serve(exchange: Exchange, asked: GraphqlRequest): Promise<void> {
    const { access, engine, watchPace } = this.#options;
    const { request, response } = exchange;
    // The client has disconnected. The event `close` has already been emitted, so a listener that is added now would never be called.
    if (response.destroyed) return;
    const { body, client, requestId } = asked;
    const type = wholeAnswerType(request.headers.accept);
    let result: ExecutionResult | AsyncIterable<ExecutionResult>;
    try {
      const atLeast = atLeastOf(request.headers['instaface-at-least']);
      const cacheScope = { role: client.role, actor: engine.actorOf(client) };
      const cacheKey = cacheKeyIn(request, body, cacheScope);
      const cached = type === null || !cacheKey ? null : engine.cachedResponse(cacheKey, atLeast);
      await nextStage;
      if (type !== null && cached !== null)
        return this.#writeWhole(exchange, asked, {
          data: cached.data,
          extensions: cached.extensions,
          type,
          encoding: 'latin1',
        });
      const prepared = await inSlice(() =>
        this.#prepare(exchange, asked, { actor: cacheScope.actor, cacheKey, atLeast, asText: type !== null }),
      );
      if (response.destroyed) return;
      const answer = 'errors' in prepared ? prepared : this.#answer(exchange, asked, prepared);
      result = await answer;
      // While a query waits, this node may learn that the session had ended before it.
      const hasWaited =
        isPromise(answer) && 'operation' in prepared && prepared.operation.type === OperationTypeNode.QUERY;
      const now =
        hasWaited && client.session && !(Symbol.asyncIterator in result)
          ? await access.clientOf(asked.token, asked.address)
          : client;
      if (now.role === null) return response.destroyed ? undefined : refuseStranger(exchange, now.problem);
    } catch (error) {
      result = engine.refused(error);
    }
    if (type !== null && !(Symbol.asyncIterator in result) && result.errors === undefined) {
      const [data, extensions] = [textOf(result.data ?? null), JSON.stringify(result.extensions)];
      await nextStage;
      return this.#writeWhole(exchange, asked, { data, extensions, type, encoding: 'utf8' });
    }
    if (response.destroyed) return;
    watchPace(response);
    await this.#writeByYoga(exchange, requestId, result);
  }

  /** Server-sent events must not end in good order: clients would take their subscription for complete, and not connect to another node. */
  cutOffStreams(): void {
    for (const [response, subscriptions] of this.#streamed) if (subscriptions.size > 0) response.destroy();
  }

  #prepare(
    { request }: Exchange,
    { address, body, client, requestId }: GraphqlRequest,
    { actor, asText, atLeast, cacheKey }: Required<Pick<OperationRequest, 'actor' | 'cacheKey' | 'atLeast' | 'asText'>>,
  ): ReturnType<OperationEngine['prepare']> {
    const { headers, socket } = request;
    return this.#options.engine.prepare(sentOperation(request, body), {
      client: client.name,
      address: clientAt(address),
      origin: headers.origin,
      subject: client.subject,
      session: client.session,
      owner: client.owner,
      idempotencyKey: headers['idempotency-key']?.toString() ?? null,
      requestId,
      traceparent: traceparentOf(headers),
      signal: closingOf(socket),
      role: client.role,
      actor,
      cacheKey,
      atLeast,
      asText,
    });
  }

  #writeWhole(
    exchange: Exchange,
    { requestId, body }: GraphqlRequest,
    { type, encoding, data, extensions }: Omit<WholeAnswer, 'requestId' | 'isQueryInUrl'>,
  ): void {
    const { response } = exchange;
    writeWhole(exchange, { type, encoding, data, extensions, requestId, isQueryInUrl: body === null });
    if (!response.destroyed && response.writableLength > 0) this.#options.watchPace(response);
  }

  #answer(
    { request, response }: Exchange,
    asked: GraphqlRequest,
    prepared: OperationRequest,
  ): ReturnType<OperationEngine['answer']> {
    const { engine } = this.#options;
    const { operation } = prepared;
    if (asked.body === null && operation.type === OperationTypeNode.MUTATION)
      throw badRequest('a mutation must be sent by POST', { status: 405, headers: { allow: 'POST' } });
    const takes = takenBy(request.headers.accept, operation);
    if (takes === 'one') return engine.answer(prepared, takes);
    // The answer to a mutation must arrive even if the mutation ends its own session.
    const held = operation.type === OperationTypeNode.MUTATION ? {} : this.#hold(response, asked);
    return engine.answer({ ...prepared, asText: false, ...held }, takes);
  }

  /** A streamed answer ends at the latest when the token of its request is no longer valid. */
  #hold(
    response: ServerResponse,
    { client, token, address }: GraphqlRequest,
  ): Pick<OperationRequest, 'subscriptions' | 'beforeResult'> {
    const { access, engine } = this.#options;
    const subscriptions = new Set<OperationRequest>();
    const held: Held = {
      client,
      token,
      address,
      end: () => response.destroy(),
      update: (now) => engine.mayKeep(subscriptions, now),
    };
    const letGo = access.hold(held);
    this.#streamed.set(response, subscriptions);
    response.once('close', () => {
      letGo();
      this.#streamed.delete(response);
    });
    return { subscriptions, beforeResult: client.session && (() => access.check(held)) };
  }
}

const closings = new WeakMap<Socket, AbortSignal>();

/** Aborts when the client has left. The requests of a connection share it, because a signal takes microseconds to make. */
function closingOf(socket: Socket): AbortSignal {
  const known = closings.get(socket);
  if (known !== undefined) return known;
  const closing = new AbortController();
  if (socket.destroyed) closing.abort();
  else socket.once('close', () => closing.abort());
  closings.set(socket, closing.signal);
  return closing.signal;
}

/** What the client can receive. A query is answered once if the client also takes that. */
function takenBy(
  accept: string | undefined,
  { type, document }: OperationRequest['operation'],
): 'one' | 'parts' | 'stream' {
  if (type === OperationTypeNode.SUBSCRIPTION) return takesOneOf([eventStream], accept) ? 'stream' : 'one';
  if (wholeAnswerType(accept) === null && namesOneOf([eventStream], accept)) return 'stream';
  return document.mayDefer && namesOneOf(['multipart/mixed', eventStream], accept) ? 'parts' : 'one';
}

/** The key of a kept answer, if the bytes of the request say all that is asked for. */
function cacheKeyIn(
  { url = '', headers }: IncomingMessage,
  body: Buffer | null,
  cacheScope: CacheScope,
): ResponseCacheKey | null | undefined {
  if (body === null) return cacheKeyOf('url', url, cacheScope);
  return url === '/graphql' && isJson(headers['content-type']) ? cacheKeyOf('body', body, cacheScope) : undefined;
}

/** 128 bits. */
const etagCharacters = 22;

/** One result without errors. */
interface WholeAnswer {
  /** The content type. */
  readonly type: string;
  readonly requestId: string;
  /** The client may keep the answer, and ask whether it is still the same. */
  readonly isQueryInUrl: boolean;
  /** `data` and `extensions` are JSON. With `latin1`, each of their characters stands for one byte of the UTF-8 text. */
  readonly encoding: 'utf8' | 'latin1';
  readonly data: string;
  readonly extensions: string;
}

export function writeWhole({ request, response }: Exchange, answer: WholeAnswer): void {
  const { type, requestId, isQueryInUrl, encoding, data, extensions } = answer;
  const headers: OutgoingHttpHeaders = { ...commonHeaders, 'content-type': type, 'x-request-id': requestId };
  if (isQueryInUrl) {
    const etag = etagOf(type, Buffer.from(data, encoding));
    Object.assign(headers, { etag, 'cache-control': 'private, no-cache' });
    if (isAmong(etag, request.headers['if-none-match'])) {
      response.writeHead(304, headers);
      return void response.end();
    }
  }
  const text = `{"data":${data},"extensions":${extensions}}`;
  const length = encoding === 'latin1' ? text.length : Buffer.byteLength(text);
  headers['content-length'] = length;
  response.writeHead(200, headers);
  // If each character is one byte, both encodings give the same bytes. `latin1` is faster, since it need not look for longer characters.
  response.end(text, length === text.length ? 'latin1' : encoding);
}

function textOf(data: object | null): string {
  return data instanceof JsonText ? data.text : JSON.stringify(data);
}

/** Identifies the data of an answer. The extensions differ each time, so the tag is weak (RFC 9110, 8.8.1). */
function etagOf(type: string, data: Buffer): string {
  return `W/"${createHash('sha256').update(type).update(data).digest('base64url').slice(0, etagCharacters)}"`;
}

/** Whether the client has an answer with this tag. */
function isAmong(etag: string, known: string | undefined): boolean {
  return known !== undefined && known.split(',').some((each) => each.trim() === etag || each.trim() === '*');
}

type Result = ExecutionResult | AsyncIterable<ExecutionResult>;

/**
 * Writes any result. Yoga chooses the content type, derives the status from the errors, and writes server-sent events and the parts of an
 * answer. It gets the result of an operation, and neither reads nor executes anything itself.
 */
export function yogaWriter(): (exchange: Exchange, requestId: string, result: Result) => Promise<void> {
  const plugin: Plugin<object, { readonly result: Result }> = {
    onRequestParse: ({ setRequestParser }) => setRequestParser(() => ({ query: 'answered' })),
    onParams: ({ context, setResult }) => setResult(context.result),
    onResponse: ({ response }) => describeStream(response.headers),
  };
  const yoga = createYoga<{ readonly result: Result }>({
    graphqlEndpoint: '/graphql',
    plugins: [plugin],
    maskedErrors: false,
    logging: false,
    parserAndValidationCache: false,
    maxRequestBodySize: false,
    cors: false,
    graphiql: false,
    landingPage: false,
    multipart: false,
  });
  return async ({ request, response }, requestId, result) => {
    for (const [header, value] of Object.entries(commonHeaders)) response.setHeader(header, value);
    response.setHeader('x-request-id', requestId);
    // Yoga would write a subscription in parts if the client takes that, too.
    const accept = result instanceof ResultStream ? eventStream : request.headers.accept;
    const { url, socket } = request;
    const answered = { method: 'GET', url, socket, headers: { ...request.headers, accept } };
    await yoga.handle(Object.assign(Readable.from([]), answered) as unknown as IncomingMessage, response, { result });
  };
}

/** Completes the headers of an answer that is sent in parts. */
function describeStream(headers: Headers): void {
  const type = headers.get('content-type') ?? '';
  const isInParts = type.startsWith('multipart/mixed');
  // Apollo's clients for iOS read the parts only if the type names the draft of `@defer` that they follow.
  if (isInParts) headers.set('content-type', `${type}; deferSpec=20220824`);
  // nginx would otherwise collect the parts before it passes them on.
  if (isInParts || type.startsWith(eventStream)) headers.set('x-accel-buffering', 'no');
}
