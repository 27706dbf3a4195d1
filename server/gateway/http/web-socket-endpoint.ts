import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setImmediate as nextTick, setTimeout as pause } from 'node:timers/promises';
import { GraphQLError, OperationTypeNode } from 'graphql';
import type { ExecutionArgs, ExecutionResult, GraphQLErrorExtensions, GraphQLFormattedError } from 'graphql';
import { GRAPHQL_TRANSPORT_WS_PROTOCOL, handleProtocols, makeServer, type Server } from 'graphql-ws';
import { WebSocketServer, type WebSocket } from 'ws';
import { roundedNumber } from '#schema/exact-numbers.ts';
import { assert, type GraphError } from '#server/graph/errors.ts';
import type { Log } from '#server/observability/logger.ts';
import { jsonTextError } from '../documents/input-limits.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationEngine, SentOperation } from '../execution/operation-engine.ts';
import type { RequestErrorResult } from '../execution/operation-executor.ts';
import type { LiveProgress, OperationRequest } from '../execution/operation-plan.ts';
import { takenWith, type Results } from '../execution/result-stream.ts';
import { bearerToken, type Access, type Held } from './access.ts';
import type { KnownClient } from './client.ts';
import { rateLimitedMessage, type RateLimit } from './rate-limit.ts';
import { clientAt } from './client-addresses.ts';
import { OpenLimit } from './open-limit.ts';
import { takenBytes, type Consumer, type SlowConsumers } from './slow-consumers.ts';
import { optionsIn } from './request-options.ts';
import { joinedBytes, resultPieces } from './result-text.ts';
import { endSocket } from './public-port.ts';
import { tokenProblems, type TokenProblem } from './reply.ts';
import { countUnfinishedMessages } from './unfinished-messages.ts';
import { estimatedBytes, parsedRequestBytes, shortTextLengthMax } from '../memory/estimates.ts';
import { noMemory, type Reservation } from '../memory/memory-budget.ts';

const connectionsMax = 10_000;
/** How long running queries and mutations may still take when the node stops. */
const answersMs = 2_000;
/** The interval of pings. A client that disappears without closing its connection is noticed after twice this time. */
const keepAliveMs = 12_000;
/**
 * Close codes of RFC 6455 and IANA. Those from 4400 on belong to graphql-transport-ws. Its clients connect again after 4403, with a new
 * token if they have one, but never after 4401.
 */
const closeCodes = {
  goingAway: 1001,
  tooLarge: 1009,
  tryAgainLater: 1013,
  forbidden: 4403,
  wrongSubprotocol: 4406,
  internalError: 4500,
} as const;
/** The subprotocol of subscriptions-transport-ws, which Apollo's clients spoke before graphql-transport-ws. */
const formerProtocol = 'graphql-ws';

export interface WebSocketOptions {
  readonly engine: OperationEngine;
  readonly log: Log;
  readonly access: Access;
  readonly rate: RateLimit;
  readonly slowConsumers: SlowConsumers;
  readonly messageBytesMax: number;
  readonly operationsPerConnectionMax: number;
  readonly connections: ConstructorParameters<typeof OpenLimit>[0];
  /** Creates a request id for an operation, for logs. */
  readonly nextRequestId: () => string;
}

interface Extra {
  readonly socket: WebSocket;
  /** Null until the client has identified itself. */
  client: KnownClient | null;
  /** Assigns the connection to a client. Returns false if the connection is closed, for example because the client has too many. */
  become(client: KnownClient, token: string | undefined): boolean;
  /** Closes the connection with a code after which clients connect again, and the reason. */
  refuse(problem: TokenProblem | GraphError): void;
  /** The token that the client was identified by. */
  token?: string | undefined;
  /** See `OperationRequest`. */
  readonly beforeResult: () => MaybePromise<void>;
  /** The mutations that are being executed. */
  readonly mutations: Set<Promise<unknown>>;
  readonly address: string | undefined;
  readonly origin: string | undefined;
  /** The token of the upgrade request. Only programs outside a browser can send one there. */
  readonly headerToken: string | undefined;
  /** Aborted when the connection is closed. */
  readonly signal: AbortSignal;
  readonly subscriptions: Set<OperationRequest>;
  readonly liveQueries: Set<LiveProgress>;
  /**
   * The error message if the current message contains a whole number that JSON.parse would round. The protocol library passes an operation
   * on in the same tick of the event loop in which it arrived, so this value belongs to it.
   */
  roundedNumber: string | null;
  /** The memory of the current message, likewise. Null if the client's share has no room for it. */
  memory: Reservation | null;
}

/** The context that the protocol library passes on with an operation. */
interface Prepared {
  readonly id: string;
  /** False once the client has ended the operation. */
  readonly isWanted: () => boolean;
  readonly request: OperationRequest;
  readonly extra: Extra;
}

/** GraphQL over WebSocket (graphql-transport-ws): many operations of any kind at once, with results at the pace of the client. */
export class WebSocketEndpoint {
  readonly #options: WebSocketOptions;
  readonly #sockets: WebSocketServer;
  readonly #protocol: Server<Extra>;
  /** Connections of each client, counted by IP address until the client has identified itself. */
  readonly #connected: OpenLimit;
  /** Queries and mutations that are being executed. */
  readonly #running = new Set<Promise<unknown>>();

  constructor(options: WebSocketOptions) {
    this.#options = options;
    this.#sockets = new WebSocketServer({
      noServer: true,
      autoPong: false,
      maxPayload: options.messageBytesMax,
      // Without an accepted subprotocol, clients would report a failed handshake and not what is wrong.
      handleProtocols: (offered) => handleProtocols(offered) || (offered.has(formerProtocol) && formerProtocol),
    });
    this.#connected = new OpenLimit(options.connections);
    const { engine, access, rate } = options;
    const refused = (message: string, extensions: GraphQLErrorExtensions): readonly GraphQLError[] =>
      engine.refused(new GraphQLError(message, { extensions })).errors;
    this.#protocol = makeServer<Record<string, unknown>, Extra>({
      // Returning false closes the connection with 4403, as the protocol requires.
      onConnect: async (context) => {
        const { connectionParams, extra } = context;
        // The library would keep them for as long as the connection is open.
        Object.assign(context, { connectionParams: {} });
        const token = socketToken(connectionParams) ?? extra.headerToken;
        const client = await access.clientOf(token, extra.address);
        // The payload of the acknowledgement: what the token allows, and whether another node is a better choice.
        if (client.role !== null)
          return (
            extra.become(client, token) && {
              role: client.role,
              ...access.sessions?.greeting,
              instaface: engine.standing(),
            }
          );
        extra.refuse(client.problem);
        return false;
      },
      onSubscribe: (context, id, payload) => {
        const { client, roundedNumber: rounded } = context.extra;
        assert(client !== null, 'an operation before the connection was acknowledged');
        const retryAfterSeconds = rate.take(client.name);
        if (retryAfterSeconds > 0)
          return refused(rateLimitedMessage(retryAfterSeconds), { code: 'RATE_LIMITED', retryAfterSeconds });
        if (rounded !== null) return refused(rounded, { code: 'BAD_INPUT' });
        const { operationsPerConnectionMax } = options;
        if (Object.keys(context.subscriptions).length > operationsPerConnectionMax)
          return refused(`a connection may have at most ${operationsPerConnectionMax} operations at once`, {
            code: 'LIMIT_EXCEEDED',
          });
        return this.#prepare(
          payload,
          { id, isWanted: () => id in context.subscriptions, extra: context.extra },
          client,
        );
      },
      execute: (args) => this.#answer(args),
      subscribe: (args) => this.#answer(args),
      onError: (_context, _id, _payload, errors) => errors.map(withoutHttp),
    });
  }

  get connections(): number {
    return this.#sockets.clients.size;
  }

  /** Accepts an upgrade request whose host and origin were checked. `address`: the IP address of the client. */
  accept(
    request: IncomingMessage,
    { socket, head, address }: { readonly socket: Duplex; readonly head: Buffer; readonly address: string | undefined },
  ): void {
    if (this.connections >= connectionsMax) return endSocket(socket, '503 Service Unavailable');
    if (!this.#connected.take(clientAt(address))) return endSocket(socket, '429 Too Many Requests');
    const abandoned = (): void => this.#connected.giveBack(clientAt(address));
    socket.once('close', abandoned);
    this.#sockets.handleUpgrade(request, socket, head, (webSocket) => {
      if (webSocket.protocol !== GRAPHQL_TRANSPORT_WS_PROTOCOL) return refuseProtocol(webSocket);
      socket.off('close', abandoned);
      this.#serve(webSocket, socket, { address, origin: request.headers.origin, headerToken: bearerToken(request) });
    });
  }

  /**
   * Answers the running queries and mutations, then asks every client to close its connection. A client sends what was not answered again,
   * so a mutation without an idempotency key would take effect twice. Clients that do not respond are disconnected by `terminate`.
   */
  async close(): Promise<void> {
    // Whatever comes from now on is for another node.
    for (const socket of this.#sockets.clients) socket.removeAllListeners('message');
    await untilAnswered(this.#running);
    for (const socket of this.#sockets.clients) socket.close(closeCodes.goingAway, 'the node stops');
    this.#sockets.close();
  }

  terminate(): void {
    for (const socket of this.#sockets.clients) socket.terminate();
  }

  #answer({ contextValue }: ExecutionArgs): Promise<ExecutionResult | Results> {
    // `#prepare` has created it.
    const { extra, id, isWanted, request } = contextValue as Prepared;
    const { type } = request.operation;
    const execution = Promise.resolve(this.#options.engine.answer(request, 'stream'));
    if (type !== OperationTypeNode.SUBSCRIPTION) track(execution, this.#running);
    if (type === OperationTypeNode.MUTATION) track(execution, extra.mutations);
    const sent = (result: ExecutionResult): MaybePromise<ExecutionResult> =>
      isWanted() ? sendResult(result, id, extra.socket).then(empty) : {};
    return execution.then((answer): MaybePromise<ExecutionResult | Results> =>
      Symbol.asyncIterator in answer
        ? takenWith(answer, (take) => take().then((result) => result && sent(result)))
        : sent(answer),
    );
  }

  /** Returns the arguments for `execute` and `subscribe`, or the errors of the operation. */
  #prepare(
    sent: SentOperation,
    message: Omit<Prepared, 'request'>,
    client: KnownClient,
  ): ExecutionArgs | readonly GraphQLError[] {
    const { access, engine, nextRequestId } = this.#options;
    const { extra } = message;
    const { name, owner, role, session, subject } = client;
    const { address, beforeResult, liveQueries, memory, origin, signal, subscriptions } = extra;
    if (memory === null) return engine.refused(noMemory).errors;
    let prepared: OperationRequest | RequestErrorResult;
    try {
      prepared = engine.prepare(sent, {
        ...optionsIn(sent.extensions),
        client: name,
        memory,
        address: clientAt(address),
        origin,
        subject,
        session,
        owner,
        role,
        isOfOperator: client.isOfOperator,
        token: extra.token,
        access,
        actor: engine.actorOf(client),
        requestId: nextRequestId(),
        signal,
        subscriptions,
        liveQueries,
        beforeResult,
        asText: true,
      });
    } catch (error) {
      prepared = engine.refused(error);
    }
    if ('errors' in prepared) return prepared.errors;
    const { document, definition } = prepared.operation;
    const operationName = definition.name?.value ?? null;
    const contextValue: Prepared = { ...message, request: prepared };
    return { schema: document.schema, document: document.node, operationName, contextValue };
  }

  #serve(socket: WebSocket, connection: Duplex, from: Pick<Extra, 'address' | 'origin' | 'headerToken'>): void {
    const { address } = from;
    const { engine, log, access, slowConsumers } = this.#options;
    const left = new AbortController();
    const consumer: Consumer = {
      isBehind: () => socket.bufferedAmount > 0,
      taken: () => takenBytes(connection),
      cutOff: () => cutOff(socket, log),
    };
    const token = new HeldToken({ access, engine, socket });
    let holder = clientAt(address);
    const extra: Extra = {
      ...from,
      socket,
      client: null,
      signal: left.signal,
      subscriptions: new Set(),
      liveQueries: new Set(),
      roundedNumber: null,
      memory: null,
      mutations: new Set(),
      beforeResult: () => token.beforeResult(),
      refuse: (problem) => refuse(socket, problem),
      become: (client, given) => {
        if (left.signal.aborted) return false;
        if (client.name !== holder) {
          if (!this.#connected.take(client.name)) {
            end(socket, closeCodes.tryAgainLater, 'too many connections');
            return false;
          }
          this.#connected.giveBack(holder);
          holder = client.name;
        }
        extra.client = client;
        extra.token = given;
        token.hold(extra, client, given);
        return true;
      },
    };
    const open = (): Reservation => engine.budget.open(holder);
    countUnfinishedMessages({
      socket,
      connection,
      open,
      onRefused: () => end(socket, closeCodes.tryAgainLater, 'no memory left for this client'),
    });
    const transport = transportOf(extra, open, log);
    // A subscription on a node that is cut off from the cluster is silent, as if nothing happened. The pong shows the difference.
    const onPing = (payload: unknown = pongOf(engine, extra)): Promise<void> =>
      transport.send(JSON.stringify({ type: 'pong', payload })) as Promise<void>;
    const closed = this.#protocol.opened({ ...transport, onPing }, extra);
    const stopPinging = keepAlive(socket);
    slowConsumers.watch(consumer);
    socket.on('error', (error) => log.debug({ err: error }, 'a WebSocket connection broke'));
    socket.once('close', (code, reason) => {
      stopPinging();
      token.letGo();
      slowConsumers.forget(consumer);
      this.#connected.giveBack(holder);
      left.abort();
      closed(code, String(reason)).catch((error: unknown) =>
        log.error({ err: error }, 'a WebSocket connection did not end cleanly'),
      );
    });
  }
}

/** A commit that leaves an answer as it is sends nothing. `shown` tells the client that no answer is still to come for it. */
function pongOf(engine: OperationEngine, { liveQueries }: Extra): object {
  const standing = engine.standing();
  if (liveQueries.size === 0) return { instaface: standing };
  const shown = liveQueries.values().reduce((least, each) => Math.min(least, each.shownIndex), Number(standing.index));
  return { instaface: { ...standing, shown: String(shown) } };
}

/** Closes a connection when its token is no longer valid. */
class HeldToken {
  readonly #options: Pick<WebSocketOptions, 'access' | 'engine'> & { readonly socket: WebSocket };
  #held: Held | null = null;
  /** Resolves when the connection is closed. Null: the token is valid. */
  #ending: Promise<void> | null = null;
  letGo = (): void => {};

  constructor(options: Pick<WebSocketOptions, 'access' | 'engine'> & { readonly socket: WebSocket }) {
    this.#options = options;
  }

  hold(extra: Extra, client: KnownClient, token: string | undefined): void {
    const { access, engine } = this.#options;
    this.#held = {
      client,
      token,
      address: extra.address,
      end: () => void (this.#ending ??= this.#end(extra.mutations)),
      update: (now) => {
        extra.client = now;
        return engine.mayKeep(extra.subscriptions, now);
      },
    };
    this.letGo = access.hold(this.#held);
  }

  beforeResult(): MaybePromise<void> {
    const held = this.#held;
    const checked = held?.client.session && this.#options.access.check(held);
    return andThen(checked, () => this.#ending ?? undefined);
  }

  /** Running mutations are answered first. One of them may have ended the session, and have the next token in its answer. */
  async #end(mutations: ReadonlySet<Promise<unknown>>): Promise<void> {
    const { socket } = this.#options;
    if (mutations.size > 0) {
      socket.removeAllListeners('message');
      await untilAnswered(mutations);
    }
    end(socket, closeCodes.forbidden, 'the token is no longer valid');
  }
}

/** Resolves when the results of these executions are sent, or after `answersMs`. */
async function untilAnswered(running: ReadonlySet<Promise<unknown>>): Promise<void> {
  if (running.size > 0) await Promise.race([Promise.all(running), pause(answersMs, undefined, { ref: false })]);
  // The protocol library sends the last results in the present tick of the event loop.
  await nextTick();
}

function track(execution: Promise<unknown>, running: Set<Promise<unknown>>): void {
  running.add(execution);
  void execution.finally(() => running.delete(execution));
}

/** How the message of an empty result ends. Such a message is dropped. */
const emptyResult = '"type":"next","payload":{}}';

const empty = (): ExecutionResult => ({});

/**
 * Results are sent from here, and the protocol library gets empty ones. It takes no JSON text, and would keep each result
 * of a stream in memory until the next one.
 */
function sendResult(result: ExecutionResult, id: string, socket: WebSocket): Promise<void> {
  const [before, data, after] = resultPieces(result) ?? [
    '',
    JSON.stringify({ ...result, errors: result.errors?.map(withoutHttp) }),
    '',
  ];
  const head = `{"id":${JSON.stringify(id)},"type":"next","payload":${before}`;
  return send(
    socket,
    data.length > shortTextLengthMax ? joinedBytes([head, data, after, '}'], 'utf8') : `${head}${data}${after}}`,
  );
}

/** A connection as the protocol library sees it. Each message holds its memory until all answers to it have been sent. */
function transportOf(extra: Extra, open: () => Reservation, log: Log): Parameters<Server<Extra>['opened']>[0] {
  const { socket } = extra;
  return {
    protocol: socket.protocol,
    send: (text) => (text.endsWith(emptyResult) ? undefined : sendCounted(socket, text, open)),
    close: (code, reason) => socket.close(code, reason),
    onMessage: (take) => {
      socket.on('message', (data) => {
        // Messages on a connection that is being closed are ignored.
        if (socket.readyState !== socket.OPEN) return;
        // `ws` delivers text and binary messages as Buffers by default.
        const bytes = Buffer.isBuffer(data) ? data : Buffer.alloc(0);
        const text = bytes.toString('utf8');
        const tooLarge = jsonTextError(text);
        if (tooLarge !== null) return socket.close(closeCodes.tooLarge, tooLarge.message);
        extra.roundedNumber = roundedNumber(text, 'payload', 'variables');
        const memory = open();
        const hasRoom =
          memory.tryResize('body', bytes.length * estimatedBytes.perBodyByte) &&
          memory.tryResize('request', parsedRequestBytes(bytes));
        extra.memory = hasRoom ? memory : null;
        if (!hasRoom) memory.release();
        // Even the refusals would pile up.
        if (!hasRoom && socket.bufferedAmount > 0) return cutOff(socket, log);
        void take(text)
          .catch((error: unknown) => {
            log.error({ err: error }, 'a WebSocket message could not be handled');
            socket.close(closeCodes.internalError, 'Internal server error');
          })
          .finally(() => memory.release());
      });
    },
  };
}

/** An error as clients see it. The HTTP status does not exist over WebSocket. */
function withoutHttp(error: GraphQLError): GraphQLFormattedError {
  const { http: _http, ...extensions } = error.extensions;
  return { ...error.toJSON(), extensions };
}

/** Resolves when the operating system has accepted the data. So the next result of a stream waits for a client that reads slowly. */
function send(socket: WebSocket, text: string | Buffer): Promise<void> {
  return new Promise((resolve) => {
    if (socket.readyState !== socket.OPEN) return resolve();
    // An error closes the connection, which ends its operations.
    return socket.send(text, { binary: false }, () => resolve());
  });
}

/** The same for a message that is no result. The errors of a document may be far longer than the document. */
function sendCounted(socket: WebSocket, text: string, open: () => Reservation): Promise<void> {
  const sending = send(socket, text);
  if (socket.bufferedAmount === 0) return sending;
  const memory = open();
  memory.resize('answer', text.length * estimatedBytes.perBodyByte);
  return sending.finally(() => memory.release());
}

/**
 * Disconnects a client that does not read. The close frame with the reason is queued behind the unsent data, so the connection is ended
 * without waiting for the client's response.
 */
function cutOff(socket: WebSocket, log: Log): void {
  log.warn({ unsentBytes: socket.bufferedAmount }, 'a WebSocket client that did not read was disconnected');
  end(socket, closeCodes.tryAgainLater, 'too slow');
}

function refuse(socket: WebSocket, problem: TokenProblem | GraphError): void {
  if (typeof problem === 'string') end(socket, closeCodes.forbidden, tokenProblems[problem]);
  else end(socket, closeCodes.tryAgainLater, `the token could not be checked: ${problem.code}`);
}

function end(socket: WebSocket, code: number, reason: string): void {
  socket.close(code, reason);
  setTimeout(() => socket.terminate(), 1_000).unref();
}

/** Tells a client that speaks another subprotocol, or none, which one to use. */
function refuseProtocol(socket: WebSocket): void {
  socket.on('error', () => socket.terminate());
  const message = `use the subprotocol ${GRAPHQL_TRANSPORT_WS_PROTOCOL}, for example with the library graphql-ws`;
  if (socket.protocol === formerProtocol)
    socket.send(JSON.stringify({ type: 'connection_error', payload: { message } }));
  end(socket, closeCodes.wrongSubprotocol, message);
}

function keepAlive(socket: WebSocket): () => void {
  let isAnswered = true;
  socket.on('pong', () => (isAnswered = true));
  answerPings(socket);
  const timer = setInterval(() => {
    // A ping would wait behind the unsent data. `SlowConsumers` decides about a client that is behind.
    if (socket.bufferedAmount > 0) return void (isAnswered = true);
    if (!isAnswered) return socket.terminate();
    isAnswered = false;
    return socket.ping();
  }, keepAliveMs);
  return () => clearInterval(timer);
}

/** While a pong is unsent, only the latest ping waits for its own (RFC 6455, 5.5.3). So pongs cannot pile up. */
function answerPings(socket: WebSocket): void {
  let latest: Buffer | null = null;
  const answer = (ping: Buffer): void =>
    socket.pong(ping, false, () => {
      if (latest === ping || latest === null) latest = null;
      else answer(latest);
    });
  socket.on('ping', (ping) => {
    if (latest === null) answer(ping);
    latest = ping;
  });
}

/** Names under which client libraries and their manuals send a token in `connectionParams`. `token` is the documented one. */
const tokenNames = ['token', 'authToken', 'Authorization', 'authorization'] as const;

/** The token in `connectionParams`, bare or after `Bearer`. Some clients put the headers that they would send over HTTP into `headers`. */
function socketToken(parameters: Readonly<Record<string, unknown>> = {}): string | undefined {
  const { headers } = parameters;
  const sources = [parameters, typeof headers === 'object' && headers !== null ? headers : {}] as readonly Readonly<
    Record<string, unknown>
  >[];
  const given = sources
    .flatMap((source) => tokenNames.map((name) => source[name]))
    .find((value) => typeof value === 'string');
  return typeof given === 'string' ? given.replace(/^Bearer +/i, '').trim() : undefined;
}
