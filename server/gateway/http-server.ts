import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import { plainPageDetour, plainPagePath } from '#schema/account-links.ts';
import { checkPortIsFree } from '#server/config/address.ts';
import { bound } from '#server/graph/bound.ts';
import type { FunctionRoute } from './context/async-functions.ts';
import { sessionsOf, type Route } from './context/module-services.ts';
import { unexpectedMessage } from './client-errors.ts';
import { OperationEngine } from './execution/operation-engine.ts';
import type { GatewayOptions } from './gateway-options.ts';
import { answerTypes, takesOneOf, wholeAnswerType, memoized } from './http/accepted-types.ts';
import { Access, type Credentials } from './http/access.ts';
import { Admission, isFromForeignLink, type Needs } from './http/admission.ts';
import { httpConnectionsFor, IdleConnections } from './http/idle-connections.ts';
import { FunctionRoutes, methodsOf, routesAt } from './http/function-routes.ts';
import { GraphqlRoute } from './http/graphql-route.ts';
import { AllowedOrigins } from './http/allowed-origins.ts';
import { compressIfAsked } from './http/compressed-answers.ts';
import { RateLimit } from './clients/rate-limit.ts';
import { ReadyPort } from './http/ready-port.ts';
import { newClientCounts } from './clients/client-counts.ts';
import { ClientAddresses, clientAt } from './http/client-addresses.ts';
import { SlowConsumers } from './http/slow-consumers.ts';
import { paceWatcher } from './http/slow-responses.ts';
import { endSocket, PublicPort, replyJson, waitingHandlers, type NotReady } from './http/public-port.ts';
import {
  refuse,
  refuseEncoding,
  refuseGraphqlMethod,
  refuseMethod,
  refuseOrigin,
  reply,
  replyPreflight,
  clientPolicy,
} from './http/reply.ts';
import type { Exchange } from './http/reply.ts';
import { RequestIds } from './http/request-ids.ts';
import { holdPipelined } from './http/request-memory.ts';
import { untilAllRead } from './http/request-stages.ts';
import { WebSocketEndpoint } from './http/web-socket-endpoint.ts';
import { openModules } from './open-modules.ts';
import { Site } from './pages/site.ts';

/** How long running requests may still take when the node stops. */
const drainMs = 3_000;
const closeIdleMs = 50;
/**
 * The times of a gateway that leaves. `quietMs`: busy connections end with their next answer, and none is closed before this time.
 * `runningMsMax`: how long it waits for running requests at the end.
 */
const leaving = { quietMs: bound(5_000, { small: 1_000 }), runningMsMax: 120_000, lookMs: 100 };

/** What the gateway's own routes need. Health needs nothing, so that it is answered whatever is full. */
const needsOf = {
  /** The operation states its role. Its answer is nearly always written at once. */
  queryInUrl: { client: 'read', operations: 1, body: 'none', answer: 'brief' },
  operationInBody: { client: 'read', operations: 1, body: 'whole', answer: 'brief' },
  metrics: { client: 'read', operations: 0, body: 'none', answer: 'brief', isVital: true },
  /** A page loads dozens of files at once, and a browser does not ask again. */
  file: { client: 'address', operations: 0, body: 'none', answer: 'download' },
  openRoute: { client: 'address', operations: 1, body: 'none', answer: 'download' },
} as const satisfies Record<string, Needs>;

/** Opens the public port before the node is ready. Until a gateway takes over, the port reports why the node is not ready. */
export async function openPublicPort(
  options: Pick<GatewayOptions, 'config' | 'log'> & {
    readonly node: string;
    readonly waiting: () => NotReady;
    readonly isShared?: boolean;
  },
): Promise<PublicPort> {
  const { config, isShared = false, log, node, waiting } = options;
  if (config.readyPort !== undefined && !isShared) await checkPortIsFree({ ...config.listen, port: config.readyPort });
  const timeouts = { keepAliveTimeout: config.timings.keepAliveMs };
  return PublicPort.open({ listen: config.listen, isShared, log, timeouts }, waitingHandlers(node, waiting));
}

/** Serves everything that clients see of a node, on its one public port. Rejects if the port is not available (EADDRINUSE). */
export async function startGateway(options: GatewayOptions, opened?: PublicPort): Promise<Gateway> {
  const { service } = options;
  const port =
    opened ?? (await openPublicPort({ ...options, node: service.nodeId, waiting: () => ({ reason: 'starting' }) }));
  return new Gateway(options, port);
}

export class Gateway {
  readonly port: number;
  /** Replaces the accepted tokens, and closes connections whose role has changed. */
  readonly renewCredentials = (credentials: Credentials): void => this.access.renew(credentials);
  readonly #options: GatewayOptions;
  readonly #addresses: ClientAddresses;
  readonly #origins: AllowedOrigins;
  readonly access: Access;
  readonly #rate: RateLimit;
  readonly engine: OperationEngine;
  readonly #graphql: GraphqlRoute;
  readonly #routes: readonly Route[];
  readonly #functionRoutes: FunctionRoutes | undefined;
  readonly #site: Site;
  readonly #webSockets: WebSocketEndpoint;
  readonly #connections: IdleConnections;
  readonly #admission: Admission;
  readonly #requestIds: RequestIds;
  readonly #port: PublicPort;
  readonly #readyPort: ReadyPort | undefined;
  #routesOfApp: readonly FunctionRoute[];
  #isLeaving = false;
  #isClosing = false;

  constructor(options: GatewayOptions, port: PublicPort) {
    this.port = port.number;
    this.#port = port;
    this.#options = options;
    const { log, config, service } = options;
    this.#addresses = new ClientAddresses(config.trustedProxies);
    const { position, clients: counts } = options.thread ?? { position: 0, clients: newClientCounts() };
    const services = openModules(options, (origin) => this.#origins.isNamed(origin));
    const storedName = async (name: string) => (await this.engine.actingAs(name)).subject ?? name;
    this.access = new Access(config, log, sessionsOf(services), storedName);
    this.#origins = new AllowedOrigins(options, { hasAccounts: this.access.sessions !== null });
    this.#rate = new RateLimit({ ...config.limits, counts });
    this.engine = new OperationEngine(options, services);
    this.#requestIds = new RequestIds(service.nodeId, { first: position, step: counts.connections.length });
    const { access, engine } = this;
    const slowConsumers = new SlowConsumers();
    const watchPace = paceWatcher(slowConsumers, log);
    this.#connections = new IdleConnections(() => httpConnectionsFor(engine.budget.stats().bytesMax));
    const admission = (this.#admission = new Admission({
      access,
      addresses: this.#addresses,
      rate: this.#rate,
      budget: engine.budget,
      connections: this.#connections,
      watchPace,
      bodyBytesMax: config.limits.requestBodyBytesMax,
    }));
    this.#graphql = new GraphqlRoute({ engine, access, watchPace });
    this.#routes = services.flatMap(({ routes = [] }) => routes);
    const { asyncFunctions } = options;
    this.#routesOfApp = options.routes ?? [];
    this.#functionRoutes = asyncFunctions && new FunctionRoutes({ ...options, asyncFunctions, access, admission });
    this.#site = new Site({
      ...config,
      routes: this.#routes,
      clientFolder: options.clientFolder,
      clientPolicy: () => clientPolicy(this.#origins.connectSources()),
    });
    this.#webSockets = new WebSocketEndpoint({
      engine,
      log,
      access,
      rate: this.#rate,
      slowConsumers,
      messageBytesMax: config.limits.requestBodyBytesMax,
      operationsPerConnectionMax: config.limits.subscriptionsPerConnectionMax,
      connections: { max: config.limits.connectionsPerClientMax, counts, kind: 'connections', row: position },
      nextRequestId: () => this.#requestIds.next(),
    });
    // A proxy bounds its own connections, and would fail a request if one were closed at the wrong moment.
    port.server.on('connection', (socket) => {
      if (!this.#addresses.isProxy(socket.remoteAddress)) this.#connections.add(socket);
    });
    port.serve({
      onRequest: (exchange) => this.#onRequest(exchange),
      onUpgrade: (request, socket, head) => this.#onUpgrade(request, socket, head),
    });
    if (config.readyPort === undefined) return;
    const listen = { ...config.listen, port: config.readyPort, reusePort: counts.connections.length > 1 };
    this.#readyPort = new ReadyPort({ listen, log, server: port.server, isReady: () => service.health().ready });
  }

  /** Call it when the functions of the app have been replaced. */
  renewFunctions(routes: readonly FunctionRoute[]): void {
    this.#routesOfApp = routes;
    this.engine.renewFunctions();
  }

  /** Makes a proxy turn to the other nodes. All requests are still served. */
  async drain(): Promise<void> {
    await this.#readyPort?.drain();
  }

  /**
   * Sends the clients to the other threads of the node, and resolves when they have gone. Call it once they have adopted the listeners.
   * A request may be on its way over an idle connection. So that stays until its usual timeout, unless the memory is needed (`isUrgent`).
   */
  async leave(isUrgent: () => boolean): Promise<void> {
    const { lookMs, quietMs, runningMsMax } = leaving;
    this.#isLeaving = true;
    this.#port.stopAccepting();
    const beganMs = performance.now();
    let idleUntilMs = beganMs + this.#options.config.timings.keepAliveMs;
    await this.drain();
    while (this.#port.hasConnections && performance.now() < idleUntilMs + runningMsMax) {
      await pause(lookMs);
      if (performance.now() < beganMs + quietMs) continue;
      await this.#webSockets.dismiss('this thread of the node stops', runningMsMax);
      this.#graphql.cutOffStreams();
      if (isUrgent()) idleUntilMs = Math.min(idleUntilMs, performance.now());
      if (performance.now() >= idleUntilMs) this.#port.server.closeIdleConnections();
    }
  }

  /** Accepts nothing new, lets running requests finish, then closes every connection. */
  async close(): Promise<void> {
    if (this.#readyPort) await this.drain();
    if (this.#isClosing) return;
    this.#isClosing = true;
    const { server } = this.#port;
    this.#port.stopAccepting();
    server.close();
    await this.#webSockets.close();
    this.#graphql.cutOffStreams();
    await this.engine.close();
    // Connections become idle one by one, as their last answers end.
    const closeIdle = setInterval(() => server.closeIdleConnections(), closeIdleMs);
    server.closeIdleConnections();
    const cutOff = setTimeout(() => {
      this.#webSockets.terminate();
      server.closeAllConnections();
    }, drainMs);
    await this.#port.untilUnused();
    clearInterval(closeIdle);
    clearTimeout(cutOff);
  }

  #onRequest({ request, response }: Exchange): void {
    const onRefused = (code: string): void => this.#options.counters.error(code);
    compressIfAsked(request, response);
    const exchange: Exchange = { request, response, isRead: false, onRefused };
    try {
      this.#route(exchange)?.catch((error: unknown) => this.#fail(exchange, error));
    } catch (error) {
      this.#fail(exchange, error);
    }
  }

  #fail(exchange: Exchange, error: unknown): void {
    const { request, response } = exchange;
    // The client disconnected before it had sent the whole request, so it does not wait for an answer.
    if (request.destroyed && !request.complete) return void response.destroy();
    const errorId = randomUUID();
    this.#options.log.error({ errorId, err: error, url: request.url }, 'a request failed');
    if (response.headersSent) return void response.destroy();
    refuse(exchange, { status: 500, code: 'INTERNAL_SERVER_ERROR', message: unexpectedMessage, details: { errorId } });
  }

  /** Passes a request to its route. Null if the request is refused. */
  #route(exchange: Exchange): Promise<void> | null {
    const { request, response } = exchange;
    const isPipelined = response.socket === null;
    if (isPipelined && !holdPipelined(exchange, this.engine.budget.open(clientAt(this.#addresses.of(request)))))
      return null;
    if (this.#isClosing || this.#isLeaving) response.setHeader('connection', 'close');
    const refusal = this.#origins.refusalOf(request);
    if (refusal !== null) {
      refuse(exchange, { status: 403, code: 'FORBIDDEN', message: refusal });
      return null;
    }
    const root = request.url?.startsWith('/graphql/') ? '../' : './';
    const path = pathOf(request);
    switch (path) {
      case '/graphql':
        return this.#onGraphql(exchange, root);
      case '/health/live':
        return this.#onRead(exchange, () =>
          replyJson(exchange, 200, { live: true, node: this.#options.service.nodeId }),
        );
      case '/health/ready':
        return this.#onRead(exchange, () => this.#onReady(exchange));
      case '/metrics':
        return this.#onRead(exchange, () => this.#onMetrics(exchange));
      default: {
        const ofApp = routesAt(path, this.#routesOfApp);
        if (ofApp.length > 0) return this.#onFunctionRoute(exchange, ofApp);
        const route = this.#routes.find((each) =>
          'prefix' in each ? path.startsWith(each.prefix) : path === each.path,
        );
        if (route && 'path' in route) return this.#onModuleRoute(exchange, route);
        if (route?.isForAllPages && answerForAllPages(exchange)) return null;
        if (route && route.method === request.method) return this.#onOpenRoute(exchange, route, path);
        return this.#onRead(exchange, () =>
          route?.method === 'GET' ? this.#onOpenRoute(exchange, route, path) : this.#onFile(exchange, path),
        );
      }
    }
  }

  /** `root`: the way to `/`, relative because a proxy may serve the node below a path. */
  async #onGraphql(exchange: Exchange, root: string): Promise<void> {
    const { request } = exchange;
    const { headers, method } = request;
    await untilAllRead();
    if (this.#isOfPage(exchange)) return;
    if (request.url === plainPageDetour && method === 'GET') {
      const { publicUrl, siteUrl = publicUrl } = this.#options.config;
      return reply(exchange, { status: 302, headers: { location: siteUrl + plainPagePath } });
    }
    if (isPageVisit(request))
      return reply(exchange, { status: 302, headers: { location: root + this.#site.playground } });
    if (isForgeable(request)) {
      const message =
        'send POST requests with content-type application/json; some other types could come from a foreign page without a preflight';
      return refuse(exchange, { status: 415, code: 'BAD_INPUT', message });
    }
    if (method !== 'GET' && method !== 'POST') return refuseGraphqlMethod(exchange);
    if (wholeAnswerType(headers.accept) === null && !takesOneOf(answerTypes, headers.accept)) {
      const message = `this URL answers only with the types ${answerTypes.join(', ')}`;
      return refuse(exchange, { status: 406, code: 'BAD_INPUT', message });
    }
    const encoding = headers['content-encoding'];
    if (encoding !== undefined && encoding !== 'identity') return refuseEncoding(exchange, encoding);
    const admitted = await this.#admission.admit(
      exchange,
      method === 'POST' ? needsOf.operationInBody : needsOf.queryInUrl,
    );
    if (admitted !== null)
      await this.#graphql.serve(exchange, { ...admitted, requestId: this.#requestIds.of(request) });
  }

  /** Answers requests of foreign pages, and preflight requests. Returns false for others, whose answer the page may read. */
  #isOfPage(exchange: Exchange, methods?: string): boolean {
    const { request, response } = exchange;
    const { headers, method } = request;
    const isAllowed = this.#origins.isAllowed(headers);
    // A cache must not give a page the answer to a request without an origin, which lacks the headers below.
    if (method !== 'POST' || headers.origin !== undefined) response.setHeader('vary', 'Origin');
    if (isAllowed && headers.origin !== undefined && headers.origin !== 'null') {
      response.setHeader('access-control-allow-origin', headers.origin);
      response.setHeader('access-control-allow-credentials', 'true');
      response.setHeader('access-control-expose-headers', 'x-request-id');
    }
    if (!isAllowed) refuseOrigin(exchange);
    else if (method === 'OPTIONS') replyPreflight(exchange, methods);
    else return false;
    return true;
  }

  async #onModuleRoute(exchange: Exchange, route: Extract<Route, { path: string }>): Promise<void> {
    const { request } = exchange;
    if (this.#isOfPage(exchange, route.method)) return;
    if (request.method !== route.method) return refuseMethod(exchange, route.method);
    const { operations } = route;
    const needs =
      route.method === 'GET'
        ? ({ client: 'read', body: 'none' } as const)
        : ({ client: 'write', body: 'streamed' } as const);
    const admitted = await this.#admission.admit(exchange, { ...needs, operations, answer: 'download' });
    if (admitted === null) return;
    const { client, token } = admitted;
    const requestId = this.#requestIds.of(request);
    if (route.method === 'POST') return route.serve(exchange, client, requestId);
    await route.serve(exchange, { client, requestId, refusal: this.access.checkOfDownload(client, token) });
  }

  async #onFunctionRoute(exchange: Exchange, routes: readonly FunctionRoute[]): Promise<void> {
    if (this.#isOfPage(exchange, methodsOf(routes))) return;
    await this.#functionRoutes?.serve(exchange, { routes, requestId: this.#requestIds.of(exchange.request) });
  }

  async #onOpenRoute(exchange: Exchange, route: Extract<Route, { prefix: string }>, path: string): Promise<void> {
    const admitted = await this.#admission.admit(exchange, needsOf.openRoute);
    if (admitted !== null) await route.serve(exchange, path, admitted.client.name);
  }

  async #onRead(exchange: Exchange, answer: () => void | Promise<void>): Promise<void> {
    const { method } = exchange.request;
    return method === 'GET' || method === 'HEAD' ? answer() : refuseMethod(exchange, 'GET, HEAD');
  }

  #onReady(exchange: Exchange): void {
    const health = this.#options.service.health();
    const reasons = this.#isClosing ? [...health.reasons, 'the node stops'] : health.reasons;
    const ready = health.ready && !this.#isClosing;
    replyJson(exchange, ready ? 200 : 503, { ...health, ready, reasons });
  }

  async #onMetrics(exchange: Exchange): Promise<void> {
    const admitted = await this.#admission.admit(exchange, needsOf.metrics);
    if (admitted === null) return;
    const hasSubject = Boolean(this.#options.declarations.rules?.subject);
    if (this.access.isPerson(admitted.client, { hasSubject }))
      return refuse(exchange, { status: 403, code: 'FORBIDDEN', message: 'metrics are for operators' });
    const { metrics } = this.#options;
    reply(exchange, { status: 200, headers: { 'content-type': metrics.contentType }, body: await metrics.metrics() });
  }

  async #onFile(exchange: Exchange, path: string): Promise<void> {
    const { response } = exchange;
    if ((await this.#admission.admit(exchange, needsOf.file)) === null) return;
    // A pipelined request waits for its turn, so a connection holds one file at a time.
    if (response.socket === null) await once(response, 'socket');
    await this.#site.serve(exchange, path);
  }

  #onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    socket.on('error', () => socket.destroy());
    this.#connections.remove(socket);
    const isOurs = this.#origins.refusalOf(request) === null && this.#origins.isAllowed(request.headers);
    if (this.#isClosing) return endSocket(socket, '503 Service Unavailable');
    if (!isOurs) return endSocket(socket, '403 Forbidden');
    if (pathOf(request) !== '/graphql') return endSocket(socket, '404 Not Found');
    // A client sends its token only after it has connected, so the connection is counted by IP address.
    const address = this.#addresses.of(request);
    if (this.#rate.take(clientAt(address)) > 0) return endSocket(socket, '429 Too Many Requests');
    return this.#webSockets.accept(request, { socket, head, address });
  }
}

/** Lets any page read the answer, so caches need not tell origins apart. Returns true if it has answered a preflight request. */
function answerForAllPages(exchange: Exchange): boolean {
  const { request, response } = exchange;
  response.setHeader('access-control-allow-origin', '*');
  response.setHeader('access-control-expose-headers', '*');
  if (request.method === 'OPTIONS') replyPreflight(exchange, 'GET, HEAD');
  return request.method === 'OPTIONS';
}

/** The path of the request line. It is not percent-decoded. */
function pathOf(request: IncomingMessage): string {
  // Some clients and proxies end every path with a slash.
  if (request.url?.startsWith('/graphql/')) request.url = request.url.replace(/^\/graphql\/(?=$|\?)/, '/graphql');
  const url = request.url ?? '/';
  const end = url.indexOf('?');
  return end === -1 ? url : url.slice(0, end);
}

/** Whether a person has opened the URL in a browser, as opposed to a program that sends a query. */
function isPageVisit({ method, headers, url }: IncomingMessage): boolean {
  const wantsPage = (headers.accept ?? '').includes('text/html');
  return (method === 'GET' || method === 'HEAD') && wantsPage && !/[?&](query|documentId|extensions)=/.test(url ?? '');
}

/** Whether the request has a foreign type, or a browser would send it for any page without a preflight request (CSRF). */
function isForgeable({ method, headers }: IncomingMessage): boolean {
  if (method !== 'POST') return isFromForeignLink({ headers });
  return isForeign(headers['content-type']);
}

/** Whether a body of this type is not a GraphQL request. This includes all types that an HTML form can send. */
const isForeign = memoized((type = '') => {
  const name = type.split(';')[0]?.trim().toLowerCase() ?? '';
  return !['application/json', 'application/graphql+json', 'application/graphql'].includes(name);
});
