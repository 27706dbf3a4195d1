import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { Server as NetServer, type AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { copyListeners, descriptorOf } from './copied-listeners.ts';
import { refuse, reply, type Exchange } from './reply.ts';

/** Timeouts for the headers, for the whole request and for idle connections, and how often they are checked. In milliseconds. */
const timeouts = {
  headersTimeout: 10_000,
  requestTimeout: 30_000,
  keepAliveTimeout: 620_000,
  connectionsCheckingInterval: 5_000,
};

/** Each header is two strings while a request is still arriving. Proxies and other servers allow about 100. */
export const headersMax = 200;
const tooManyHeaders = { status: 431, code: 'TOO_LARGE', message: `a request may have ${headersMax} headers` } as const;

export interface PortHandlers {
  onRequest(exchange: Exchange): void;
  onUpgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
}

/** A listening socket. Its copies in other threads have the same name. */
export interface Listener {
  readonly name: string;
  readonly descriptor: number;
}

export interface PublicPortOptions {
  /** Port 0: any free one. */
  readonly listen: { readonly host: string; readonly port: number };
  readonly log: { error(details: object, message: string): void };
  /** Timeouts that differ from the defaults, in milliseconds: the configured `keepAliveMs`, and shorter ones in tests. */
  readonly timeouts?: Partial<typeof timeouts>;
  /** Other threads listen on the port too. The system divides new connections between them. */
  readonly isShared?: boolean;
}

/**
 * The one port that clients see. It opens before the node takes part in its cluster, which may take long. Until a gateway serves, the port
 * reports that the process is running and what it waits for.
 */
export class PublicPort {
  readonly server: Server;
  /** Also those that another listener has accepted, which the server does not count. */
  readonly #connections = new Set<Duplex>();
  /** Its own, and those of threads that have left, by their names. */
  readonly #listeners = new Map<string, NetServer>();
  #handlers: PortHandlers;

  private constructor(handlers: PortHandlers, changes: Partial<typeof timeouts>) {
    this.#handlers = handlers;
    /** The latest response on each socket, until both it and its request are complete. */
    const answers = new WeakMap<Duplex, ServerResponse>();
    // An idle connection would keep the whole last request in memory.
    function forget(this: ServerResponse): void {
      const { complete, socket } = this.req;
      if (complete && answers.get(socket) === this) answers.delete(socket);
    }
    this.server = createServer(
      { ...timeouts, ...changes, shouldUpgradeCallback: isWebSocket },
      (request, response: ServerResponse) => {
        answers.set(request.socket, response);
        response.on('finish', forget);
        if (request.rawHeaders.length > 2 * headersMax) refuse({ request, response }, tooManyHeaders);
        else this.#handlers.onRequest({ request, response });
      },
    );
    this.#listeners.set(randomUUID(), this.server);
    this.server.on('connection', (socket) => {
      if (!this.#connections.has(socket))
        this.#connections.add(socket.once('close', () => this.#connections.delete(socket)));
    });
    // Node drops further headers without a word.
    this.server.maxHeadersCount = headersMax + 1;
    this.server.on('clientError', (error: Error & { readonly code?: string }, socket) => {
      const answer = answers.get(socket);
      const hasMoreTime = answer !== undefined && slowBodies.has(answer.req) && !answer.req.complete;
      if (error.code !== 'ERR_HTTP_REQUEST_TIMEOUT' || !hasMoreTime) endUnreadable(error.code, socket, answer);
    });
    this.server.on('upgrade', (request, socket, head) => this.#handlers.onUpgrade(request, socket, head));
  }

  /** Rejects if the port is not available (EADDRINUSE). */
  static async open(options: PublicPortOptions, handlers: PortHandlers): Promise<PublicPort> {
    const port = new PublicPort(handlers, options.timeouts ?? {});
    const { server } = port;
    server.listen({ ...options.listen, reusePort: options.isShared === true });
    await once(server, 'listening');
    server.on('error', (error) => options.log.error({ err: error }, 'the public port failed'));
    return port;
  }

  get number(): number {
    const address: string | AddressInfo | null = this.server.address();
    if (address === null || typeof address === 'string') throw new Error('The public port has no number.');
    return address.port;
  }

  get hasConnections(): boolean {
    return this.#connections.size > 0;
  }

  /** Resolves when all connections are closed. */
  async untilUnused(): Promise<void> {
    for (const socket of this.#connections) await new Promise((resolve) => socket.once('close', resolve));
  }

  /** The sockets on which this port accepts connections. */
  get listeners(): readonly Listener[] {
    const all = [...this.#listeners].filter(([, server]) => server.listening);
    return all.map(([name, server]) => ({ name, descriptor: descriptorOf(server) }));
  }

  /** Also accepts on the listeners of another thread. That one can then close them without resetting the connections in their queues. */
  async adopt(listeners: readonly Listener[]): Promise<void> {
    const wanted = listeners.filter(({ name }) => !this.#listeners.has(name));
    if (wanted.length === 0) return;
    await copyListeners(
      wanted.map(({ descriptor }) => descriptor),
      (handle, nth) => {
        // The sockets get the options of an HTTP server.
        const listener = new NetServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
          this.server.emit('connection', socket),
        );
        listener.on('error', (error) => this.server.emit('error', error)).listen(handle);
        this.#listeners.set(wanted[nth]?.name ?? '', listener);
        if (!this.server.listening) listener.close();
      },
    );
  }

  /** Open connections stay, also idle ones, which `close` of an HTTP server would end. */
  stopAccepting(): void {
    for (const listener of this.#listeners.values()) if (listener.listening) NetServer.prototype.close.call(listener);
  }

  /** From now on these handlers get all requests. */
  serve(handlers: PortHandlers): void {
    this.#handlers = handlers;
  }

  /** Closes the port after a failed start. No running request is worth waiting for. */
  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }
}

/** Java's HttpClient and others offer HTTP/2 with their first request (`Upgrade: h2c`). A server may ignore such an offer (RFC 9110, 7.8). */
function isWebSocket({ headers }: IncomingMessage): boolean {
  return headers.upgrade?.toLowerCase() === 'websocket';
}

/** Why a node does not take part in its cluster yet. With a `code`, this will not change until an operator does what the reason says. */
export interface NotReady {
  readonly reason: string;
  readonly code?: string;
}

/** Handlers for the time before a node takes part in its cluster: they report that it runs, and why it is not ready (`waiting()`). */
export function waitingHandlers(node: string, waiting: () => NotReady): PortHandlers {
  return {
    onRequest: (exchange) => {
      exchange.response.setHeader('connection', 'close');
      const [path] = (exchange.request.url ?? '/').split('?');
      if (path === '/health/live') return replyJson(exchange, 200, { live: true, node });
      const { reason, ...code } = waiting();
      if (path === '/health/ready') return replyJson(exchange, 503, { ready: false, node, ...code, reasons: [reason] });
      const message = `${node} does not take part in the cluster yet: ${reason}`;
      if (isForPage(exchange.request)) return replyWaitingPage(exchange, message);
      return refuse(exchange, { status: 503, code: 'NO_LEADER', message });
    },
    onUpgrade: (_request, socket) => {
      socket.on('error', () => socket.destroy());
      endSocket(socket, '503 Service Unavailable');
    },
  };
}

/** Whether a browser opens a page. Programs accept anything, or JSON. */
function isForPage({ method, headers }: IncomingMessage): boolean {
  return method === 'GET' && /\btext\/html\b/.test(headers.accept ?? '');
}

/** Also while the port is closed, because the process restarts. */
const reloading =
  'setInterval(() => fetch(location.href).then(({ status }) => status === 503 || location.reload(), () => {}), 1000)';
const reloadingHash = createHash('sha256').update(reloading).digest('base64');
const waitingPageHeaders = {
  'content-type': 'text/html; charset=utf-8',
  'cache-control': 'no-store',
  'content-security-policy': `default-src 'none'; script-src 'sha256-${reloadingHash}'; connect-src 'self'; frame-ancestors 'self'`,
};

/** A page that loads itself again when the node serves the one that was wanted. */
function replyWaitingPage(exchange: Exchange, message: string): void {
  const text = message.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  const head = '<!doctype html><html lang="en"><title>Starting</title><meta name="color-scheme" content="light dark">';
  const body = `${head}<p>This page opens as soon as the node serves it.<p>${text}<script>${reloading}</script>\n`;
  reply(exchange, { status: 503, headers: waitingPageHeaders, body });
}

/** Answers a request that is malformed or arrives too slowly. The answer has an error code like all others. */
function endUnreadable(cause: string | undefined, socket: Duplex, answer: ServerResponse | undefined): void {
  // A second answer cannot be sent in the middle of another one.
  const isAnswering = answer !== undefined && answer.headersSent && !answer.writableFinished;
  if (!socket.writable || isAnswering || cause === 'ECONNRESET') return void socket.destroy();
  const { status, code, message } = unreadable.get(cause) ?? malformed;
  const body = JSON.stringify({ errors: [{ message, extensions: { code } }] });
  const type = 'content-type: application/json; charset=utf-8';
  socket.end(
    `HTTP/1.1 ${status}\r\n${type}\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
  );
}

const malformed = { status: '400 Bad Request', code: 'BAD_INPUT', message: 'this is not an HTTP request' };
const unreadable: ReadonlyMap<string | undefined, typeof malformed> = new Map([
  [
    'ERR_HTTP_REQUEST_TIMEOUT',
    { status: '408 Request Timeout', code: 'DEADLINE_EXCEEDED', message: 'the request did not arrive in time' },
  ],
  [
    'HPE_HEADER_OVERFLOW',
    { status: '431 Request Header Fields Too Large', code: 'TOO_LARGE', message: 'the headers are too large' },
  ],
]);

/**
 * Refuses a WebSocket. The HTTP server no longer knows its connection. If the client kept its side open, the node could not stop, so the
 * connection is closed without waiting for the client.
 */
export function endSocket(socket: Duplex, status: string): void {
  socket.end(`HTTP/1.1 ${status}\r\nconnection: close\r\n\r\n`, () => socket.destroy());
}

export function replyJson(exchange: Exchange, status: number, value: unknown): void {
  const headers = { 'content-type': 'application/json; charset=utf-8', 'cache-control': 'no-store' };
  reply(exchange, { status, headers, body: `${JSON.stringify(value)}\n` });
}

const slowBodies = new WeakSet<IncomingMessage>();

/** A slow body has stalled if fewer than `bytes` of it arrive within `withinMs`. */
export const bodyPaceMin = { bytes: 1_000, withinMs: 30_000 } as const;
const paceCheckMs = 1_000;

/** Lets the body of a request take longer than `requestTimeout`, until it stalls. The caller must limit its size. */
export function allowSlowBody({ request, response }: Exchange): void {
  if (request.complete || slowBodies.has(request)) return;
  slowBodies.add(request);
  const { socket } = request;
  let [bytes, stalledMs] = [socket.bytesRead, 0];
  const timer = setInterval(() => {
    if (request.complete || socket.destroyed) return clearInterval(timer);
    stalledMs += paceCheckMs;
    if (socket.bytesRead - bytes >= bodyPaceMin.bytes) [bytes, stalledMs] = [socket.bytesRead, 0];
    // The first call sends the reason. The next one destroys the socket if the client has not closed it.
    if (stalledMs >= bodyPaceMin.withinMs) endUnreadable('ERR_HTTP_REQUEST_TIMEOUT', socket, response);
  }, paceCheckMs).unref();
}
