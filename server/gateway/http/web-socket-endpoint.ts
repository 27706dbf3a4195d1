import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setImmediate as nextTick, setTimeout as pause } from 'node:timers/promises';
import { GraphQLError, OperationTypeNode } from 'graphql';
import type { ExecutionArgs, ExecutionResult, GraphQLErrorExtensions } from 'graphql';
import { GRAPHQL_TRANSPORT_WS_PROTOCOL, handleProtocols, makeServer, type Server } from 'graphql-ws';
import { WebSocketServer, type WebSocket } from 'ws';
import * as is from '#consensus/collections/checks.ts';
import { assert, GraphError } from '#server/graph/errors.ts';
import { ownCopy } from '#server/graph/heap-bytes.ts';
import type { Log } from '#server/observability/logger.ts';
import { andThen, type MaybePromise } from '../context/maybe-promise.ts';
import type { OperationEngine } from '../execution/operation-engine.ts';
import type { RequestErrorResult } from '../execution/operation-executor.ts';
import type { LiveProgress, OperationRequest } from '../execution/operation-plan.ts';
import { takenWith, type Results } from '../result-stream.ts';
import type { Reservation } from '../memory/reservation.ts';
import { bearerToken, type Access, type Held } from './access.ts';
import type { KnownClient } from '../clients/client.ts';
import { rateLimitedMessage, type RateLimit } from '../clients/rate-limit.ts';
import { clientAt } from './client-addresses.ts';
import { OpenLimit } from '../clients/open-limit.ts';
import { takenBytes, type Consumer, type SlowConsumers } from './slow-consumers.ts';
import { optionsIn } from './request-options.ts';
import { endSocket } from './public-port.ts';
import { tokenProblems, type TokenProblem } from './reply.ts';
import { countUnfinishedMessages } from './unfinished-messages.ts';
import { closeCodes, end, WebSocketTransport, withoutHttp, type Arrived } from './web-socket-transport.ts';

const connectionsMax = 10_000;
/** How long running queries and mutations may still take when the node stops. */
const answersMs = 2_000;
/** The interval of pings. A client that disappears without closing its connection is noticed after twice this time. */
const keepAliveMs = 12_000;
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
  readonly transport: WebSocketTransport;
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
}

/** The context that the protocol library passes on with an operation. */
interface Prepared {
  /** The transport's name for the operation. */
  readonly key: string;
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
      onSubscribe: ({ extra }, key) => {
        const { client, transport } = extra;
        const { arrived } = transport;
        assert(client !== null && arrived !== null, 'an operation before the connection was acknowledged');
        const retryAfterSeconds = rate.take(client.name);
        if (retryAfterSeconds > 0)
          return refused(rateLimitedMessage(retryAfterSeconds), { code: 'RATE_LIMITED', retryAfterSeconds });
        if (arrived.roundedNumber !== null) return refused(arrived.roundedNumber, { code: 'BAD_INPUT' });
        const { operationsPerConnectionMax } = options;
        if (transport.operations > operationsPerConnectionMax)
          return refused(`a connection may have at most ${operationsPerConnectionMax} operations at once`, {
            code: 'LIMIT_EXCEEDED',
          });
        return this.#prepare(arrived, { key, extra }, client);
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
  async dismiss(reason: string, msMax = answersMs): Promise<void> {
    const sockets = [...this.#sockets.clients];
    // Whatever comes from now on is for the next connection.
    for (const socket of sockets) socket.removeAllListeners('message');
    await untilAnswered(this.#running, msMax);
    for (const socket of sockets) socket.close(closeCodes.goingAway, reason);
  }

  async close(): Promise<void> {
    await this.dismiss('the node stops');
    this.#sockets.close();
  }

  terminate(): void {
    for (const socket of this.#sockets.clients) socket.terminate();
  }

  #answer({ contextValue }: ExecutionArgs): Promise<ExecutionResult | Results> {
    // `#prepare` has created it.
    const { extra, key, request } = contextValue as Prepared;
    const { type } = request.operation;
    const execution = Promise.resolve(this.#options.engine.answer(request, 'stream'));
    if (type !== OperationTypeNode.SUBSCRIPTION) track(execution, this.#running);
    if (type === OperationTypeNode.MUTATION) track(execution, extra.mutations);
    const sent = (result: ExecutionResult) => extra.transport.sendResult(key, result).then(empty);
    return execution.then((answer): MaybePromise<ExecutionResult | Results> =>
      Symbol.asyncIterator in answer
        ? takenWith(answer, (take) => take().then((result) => result && sent(result)))
        : sent(answer),
    );
  }

  /** Returns the arguments for `execute` and `subscribe`, or the errors of the operation. */
  #prepare(
    { sent, memory }: Arrived,
    message: Omit<Prepared, 'request'>,
    client: KnownClient,
  ): ExecutionArgs | readonly GraphQLError[] {
    const { access, engine, nextRequestId } = this.#options;
    const { extra } = message;
    const { name, owner, role, session, subject } = client;
    const { address, beforeResult, liveQueries, origin, signal, subscriptions } = extra;
    if (memory instanceof GraphError) return engine.refused(memory).errors;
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
    let holder = clientAt(address);
    const open = (): Reservation => engine.budget.open(holder, clientAt(address));
    const transport = new WebSocketTransport(socket, open, log);
    const consumer: Consumer = {
      isBehind: () => socket.bufferedAmount > 0,
      taken: () => takenBytes(connection),
      cutOff: () => transport.cutOff(),
    };
    const token = new HeldToken({ access, engine, socket });
    const extra: Extra = {
      ...from,
      transport,
      client: null,
      signal: left.signal,
      subscriptions: new Set(),
      liveQueries: new Set(),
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
        extra.token = given;
        if (!transport.countConnection(open(), [from.headerToken, from.origin, given])) return false;
        extra.client = client;
        token.hold(extra, client, given);
        return true;
      },
    };
    // What the visitors at its address hold must not keep a person from saying who they are.
    transport.countConnection(engine.budget.open(`connecting ${holder}`, holder), [from.headerToken, from.origin]);
    countUnfinishedMessages({ socket, connection, open, transport });
    // A subscription on a node that is cut off from the cluster is silent, as if nothing happened. The pong shows the difference.
    const onPing = (payload: unknown = pongOf(engine, extra)) =>
      transport.send(JSON.stringify({ type: 'pong', payload }));
    const closed = this.#protocol.opened(Object.assign(transport, { onPing }), extra);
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

/** Resolves when the results of these executions are sent, or after `msMax`. */
async function untilAnswered(running: ReadonlySet<Promise<unknown>>, msMax = answersMs): Promise<void> {
  if (running.size > 0) await Promise.race([Promise.all(running), pause(msMax, undefined, { ref: false })]);
  // The protocol library sends the last results in the present tick of the event loop.
  await nextTick();
}

function track(execution: Promise<unknown>, running: Set<Promise<unknown>>): void {
  running.add(execution);
  void execution.finally(() => running.delete(execution));
}

const empty = (): ExecutionResult => ({});

function refuse(socket: WebSocket, problem: TokenProblem | GraphError): void {
  if (typeof problem === 'string') end(socket, closeCodes.forbidden, tokenProblems[problem]);
  else end(socket, closeCodes.tryAgainLater, `the token could not be checked: ${problem.code}`);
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
  const sources = is.record(headers) ? [parameters, headers] : [parameters];
  const given = sources
    .flatMap((source) => tokenNames.map((name) => source[name]))
    .find((value) => typeof value === 'string');
  return typeof given === 'string' ? ownCopy(given.replace(/^Bearer +/i, '').trim()) : undefined;
}
