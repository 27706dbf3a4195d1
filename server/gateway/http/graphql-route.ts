import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { OperationTypeNode, type ExecutionResult } from 'graphql';
import { processRegularResult } from 'graphql-yoga';
import type { ResponseText } from '../execution/operation-executor.ts';
import { cacheKeyOf, type CacheScope, type ResponseCacheKey } from '../execution/response-cache.ts';
import { isPromise, type MaybePromise, andThen } from '../context/maybe-promise.ts';
import { inSlice } from '../context/time-slices.ts';
import { dataJson } from '../execution/answer-parts.ts';
import type { OperationEngine, SentOperation, RequestOrigin } from '../execution/operation-engine.ts';
import type { OperationRequest } from '../execution/operation-plan.ts';
import { eventStream, namesOneOf, takesOneOf, wholeAnswerType, memoized } from './accepted-types.ts';
import type { Access, Held } from './access.ts';
import type { Admitted } from './admission.ts';
import { clientAt } from './client-addresses.ts';
import { tagAnswer } from './entity-tags.ts';
import { operationInBody } from './request-body.ts';
import { atLeastOf } from './request-options.ts';
import { traceparentOf } from './request-ids.ts';
import { nextStage } from './request-stages.ts';
import { commonHeaders, refuseStranger, type Exchange, reply } from './reply.ts';
import { yogaServer } from './yoga-server.ts';
import { memoryOf, reserve } from './request-memory.ts';
import { estimatedBytes, shortTextLengthMax } from '../memory/estimates.ts';
import { joinedBytes } from './result-text.ts';

const largeResultBytes = 256 * 1024;

const isJson = memoized((type = '') => /^application\/json *(;|$)/i.test(type));

/** Without a body, the operation is in the URL. */
interface GraphqlRequest extends Admitted {
  readonly requestId: string;
}

interface GraphqlRouteOptions {
  readonly engine: OperationEngine;
  readonly access: Access;
  /** Disconnects a client that has stopped reading its answer. */
  readonly watchPace: (exchange: Exchange) => void;
}

/**
 * Answers operations over HTTP. Yoga serves them (`yoga-server.ts`), except for those that take the fast path: POST requests in JSON that are
 * answered with one JSON result, and GET requests whose response is cached. These are nearly all, and through Yoga they take three times as long.
 */
export class GraphqlRoute {
  readonly #options: GraphqlRouteOptions;
  readonly #yoga: ReturnType<typeof yogaServer>;
  /** The answers that may be sent in parts or as events, each with its open subscriptions. */
  readonly #streamed = new Map<ServerResponse, ReadonlySet<OperationRequest>>();

  constructor(options: GraphqlRouteOptions) {
    this.#options = options;
    this.#yoga = yogaServer(options.engine);
  }

  async serve(exchange: Exchange, asked: GraphqlRequest): Promise<void> {
    const { access, engine } = this.#options;
    const { request, response } = exchange;
    // The client has disconnected. The event `close` has already been emitted, so a listener that is added now would never be called.
    if (response.destroyed) return;
    const { body, client } = asked;
    const { accept } = request.headers;
    const type = wholeAnswerType(accept);
    if (type === null || (body !== null && !isPlain(request))) return this.#serveByYoga(exchange, asked);
    let result: ExecutionResult;
    try {
      const atLeast = atLeastOf(request.headers['instaface-at-least']);
      const actor = engine.actorOf(client);
      const cacheKey = cacheKeyIn(request, body, { role: client.role, actor });
      const cached = cacheKey === null ? null : engine.cachedResponse(cacheKey, atLeast);
      await nextStage;
      if (cached !== null && memoryOf(exchange).tryResize('answer', cached.data.length))
        return this.#write(exchange, asked, {
          data: cached.data,
          extensions: cached.extensions,
          type,
          encoding: 'latin1',
        });
      if (body === null) return await this.#serveByYoga(exchange, asked);
      const prepared = await inSlice(client.name, () =>
        response.destroyed
          ? null
          : engine.prepare(
              operationInBody(request, body),
              originOf(exchange, asked, { access, actor, cacheKey, atLeast, asText: true }),
            ),
      );
      if (prepared === null || response.destroyed) return;
      // Only the document shows whether it is a subscription, or has deferred parts.
      if ('operation' in prepared && takenBy(accept, prepared.operation) !== 'one')
        return await this.#serveByYoga(exchange, asked);
      result = await ('errors' in prepared ? prepared : this.#answerOnce(exchange, asked, prepared));
    } catch (error) {
      result = engine.refused(error);
    }
    return this.#writeResult(exchange, asked, { result, type });
  }

  async #writeResult(exchange: Exchange, asked: GraphqlRequest, { result, type }: TypedResult): Promise<void> {
    if (exchange.response.writableEnded) return;
    if (result.errors !== undefined) return this.#writeErrors(exchange, asked, { result, type });
    const [data, extensions] = [dataJson(result.data ?? null), JSON.stringify(result.extensions)];
    await nextStage;
    return this.#write(exchange, asked, { data, extensions, type, encoding: 'utf8' });
  }

  async #serveByYoga(exchange: Exchange, asked: GraphqlRequest): Promise<void> {
    const { access, engine, watchPace } = this.#options;
    const { request, response } = exchange;
    const { body, client, requestId } = asked;
    const { accept } = request.headers;
    if (!(await reserve(exchange, 'request', memoryOf(exchange).bytesOf('request') + estimatedBytes.yoga))) return;
    const prepare = (sent: SentOperation): ReturnType<OperationEngine['prepare']> => {
      const atLeast = atLeastOf(request.headers['instaface-at-least']);
      const actor = engine.actorOf(client);
      const cacheKey = body === null ? cacheKeyIn(request, body, { role: client.role, actor }) : undefined;
      const asText = wholeAnswerType(accept) !== null;
      return engine.prepare(sent, originOf(exchange, asked, { access, actor, cacheKey, atLeast, asText }));
    };
    const execute = (prepared: OperationRequest): ReturnType<OperationEngine['answer']> => {
      if (response.destroyed) return {};
      const takes = takenBy(accept, prepared.operation);
      if (takes === 'one')
        return andThen(this.#answerOnce(exchange, asked, prepared), (result) =>
          this.#unlessLarge(exchange, asked, result),
        );
      // The answer to a mutation must arrive even if the mutation ends its own session.
      const held = prepared.operation.type === OperationTypeNode.MUTATION ? {} : this.#hold(response, asked);
      return engine.answer({ ...prepared, asText: true, ...held }, takes);
    };
    response.setHeaders(new Map(Object.entries({ ...commonHeaders, 'x-request-id': requestId })));
    watchPace(exchange);
    await this.#yoga.handle(request, response, { exchange, client: client.name, body, prepare, execute });
  }

  /** Writes a large result, and leaves Yoga an empty one. Yoga would keep several copies until the client has read it. */
  #unlessLarge(exchange: Exchange, asked: GraphqlRequest, result: ExecutionResult): MaybePromise<ExecutionResult> {
    const type = wholeAnswerType(exchange.request.headers.accept);
    if (type === null || memoryOf(exchange).bytes < largeResultBytes) return result;
    return this.#writeResult(exchange, asked, { result, type }).then(() => ({}));
  }

  /** Server-sent events must not end in good order: clients would take their subscription for complete, and not connect to another node. */
  cutOffStreams(): void {
    for (const [response, subscriptions] of this.#streamed) if (subscriptions.size > 0) response.destroy();
  }

  /** While a query waits, this node may learn that the session had ended before it. The request is then refused, and the result is empty. */
  #answerOnce(exchange: Exchange, asked: GraphqlRequest, prepared: OperationRequest): MaybePromise<ExecutionResult> {
    const { access, engine } = this.#options;
    const answer = engine.answer(prepared, 'one');
    if (!asked.client.session || !isPromise(answer) || prepared.operation.type !== OperationTypeNode.QUERY)
      return answer;
    return answer.then((result) =>
      andThen(access.clientOf(asked.token, asked.address), (now) => {
        if (now.role !== null) return result;
        if (!exchange.response.destroyed) refuseStranger(exchange, now.problem);
        return {};
      }),
    );
  }

  #write(
    exchange: Exchange,
    { requestId, body }: GraphqlRequest,
    { type, encoding, data, extensions }: WholeAnswer,
  ): void {
    const { response } = exchange;
    const headers: OutgoingHttpHeaders = { ...commonHeaders, 'content-type': type, 'x-request-id': requestId };
    if (body === null && tagAnswer(exchange, type, Buffer.from(data, encoding)) === 'known')
      return void response.writeHead(304, headers).end();
    if (data.length > shortTextLengthMax) {
      const bytes = joinedBytes(['{"data":', data, `,"extensions":${extensions}}`], encoding);
      headers['content-length'] = bytes.length;
      response.writeHead(200, headers).end(bytes);
    } else {
      const text = `{"data":${data},"extensions":${extensions}}`;
      const length = encoding === 'latin1' ? text.length : Buffer.byteLength(text);
      headers['content-length'] = length;
      // If each character is one byte, both encodings give the same bytes. `latin1` is faster, since it need not look for longer characters.
      response.writeHead(200, headers).end(text, length === text.length ? 'latin1' : encoding);
    }
    if (!response.destroyed && response.writableLength > 0) this.#options.watchPace(exchange);
  }

  /** The status follows from the errors, by Yoga's rules. */
  async #writeErrors(exchange: Exchange, { requestId }: GraphqlRequest, { result, type }: TypedResult): Promise<void> {
    const answer = processRegularResult(result, this.#yoga.fetchAPI, type.slice(0, type.indexOf(';')));
    const body = Buffer.from(await answer.text());
    if (exchange.response.destroyed) return;
    this.#options.watchPace(exchange);
    reply(exchange, { status: answer.status, headers: { 'content-type': type, 'x-request-id': requestId }, body });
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

function originOf(
  exchange: Exchange,
  { address, client, requestId, token }: GraphqlRequest,
  {
    access,
    actor,
    asText,
    atLeast,
    cacheKey,
  }: Required<Pick<OperationRequest, 'access' | 'actor' | 'cacheKey' | 'atLeast' | 'asText'>>,
): RequestOrigin {
  const { headers, socket } = exchange.request;
  return {
    memory: memoryOf(exchange),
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
    isOfOperator: client.isOfOperator,
    token,
    access,
    actor,
    cacheKey,
    atLeast,
    asText,
  };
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

function isPlain({ url, headers }: IncomingMessage): boolean {
  return url === '/graphql' && isJson(headers['content-type']);
}

/** The cache key of a GET request or a plain POST request, whose bytes say all that is asked for. */
function cacheKeyIn({ url = '' }: IncomingMessage, body: Buffer | null, scope: CacheScope): ResponseCacheKey | null {
  return body === null ? cacheKeyOf('url', url, scope) : cacheKeyOf('body', body, scope);
}

interface TypedResult {
  readonly result: ExecutionResult;
  /** The content type. */
  readonly type: string;
}

/** `data` and `extensions` are JSON. With `latin1`, each of their characters stands for one byte of the UTF-8 text. */
interface WholeAnswer extends ResponseText {
  /** The content type. */
  readonly type: string;
  readonly encoding: 'utf8' | 'latin1';
}
