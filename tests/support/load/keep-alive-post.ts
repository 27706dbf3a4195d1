import { connect, type Socket } from 'node:net';

/**
 * Sends JSON over persistent connections. Made for clients that send thousands of requests on the same processors as
 * the nodes that they measure, so it must use little CPU time. It supports only the parts of HTTP/1.1 that such
 * answers need, over plain sockets, with one request at a time on each. `node:http` takes more time in the client than
 * a node takes to answer.
 */
export class KeepAlivePost {
  readonly #options: KeepAliveOptions;
  readonly #hosts = new Map<string, Host>();

  constructor({ socketsPerHostMax = 1_024, headers = {} }: Partial<KeepAliveOptions> = {}) {
    this.#options = { socketsPerHostMax, headers };
  }

  /** Rejects if there is no complete answer in time. `headers`: further ones, for this request. */
  send(url: string, body: string, timeoutMs: number, headers?: KeepAliveOptions['headers']): Promise<unknown> {
    let host = this.#hosts.get(url);
    if (host === undefined) {
      host = new Host(new URL(url), this.#options);
      this.#hosts.set(url, host);
    }
    return host.send(
      `${headers ? linesOf(headers) : ''}content-length: ${Buffer.byteLength(body)}\r\n\r\n${body}`,
      timeoutMs,
    );
  }

  close(): void {
    for (const host of this.#hosts.values()) host.close();
  }
}

interface KeepAliveOptions {
  readonly socketsPerHostMax: number;
  /** Sent with each request. */
  readonly headers: Readonly<Record<string, string>>;
}

/**
 * Servers close connections after five idle seconds, possibly while a request is on its way, so the client closes them
 * earlier.
 */
const idleMsMax = 3_000;

interface Exchange {
  /** The request, after the headers that all have. */
  readonly rest: string;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: Error) => void;
  /** The connection in use, or null while the exchange waits for one. */
  connection: Connection | null;
  timer: NodeJS.Timeout | null;
  isOver: boolean;
}

function linesOf(headers: KeepAliveOptions['headers']): string {
  return Object.entries(headers)
    .map(([name, value]) => `${name}: ${value}\r\n`)
    .join('');
}

class Host {
  readonly #url: URL;
  readonly #socketsMax: number;
  readonly #head: string;
  readonly #idle: Connection[] = [];
  readonly #connections = new Set<Connection>();
  readonly #waiting: Exchange[] = [];

  constructor(url: URL, { socketsPerHostMax, headers }: KeepAliveOptions) {
    this.#url = url;
    this.#socketsMax = socketsPerHostMax;
    const head = linesOf({ host: url.host, 'content-type': 'application/json', ...headers });
    this.#head = `POST ${url.pathname} HTTP/1.1\r\n${head}`;
  }

  send(rest: string, timeoutMs: number): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const exchange: Exchange = { rest, resolve, reject, connection: null, timer: null, isOver: false };
      exchange.timer = setTimeout(() => this.#expire(exchange, timeoutMs), timeoutMs);
      this.#waiting.push(exchange);
      this.#serve();
    });
  }

  close(): void {
    for (const connection of this.#connections) connection.close(new Error('the client was closed'));
  }

  #serve(): void {
    while (this.#waiting.length > 0) {
      const connection = this.#takeIdle() ?? this.#open();
      if (connection === null) return;
      const exchange = this.#waiting.shift();
      if (exchange === undefined || exchange.isOver) {
        this.#idle.push(connection);
        continue;
      }
      exchange.connection = connection;
      connection.write(exchange, this.#head + exchange.rest);
    }
  }

  #takeIdle(): Connection | null {
    for (;;) {
      const connection = this.#idle.pop();
      if (connection === undefined) return null;
      if (performance.now() - connection.idleSinceMs < idleMsMax) return connection;
      this.#connections.delete(connection);
      connection.close(new Error('idle for too long'));
    }
  }

  #open(): Connection | null {
    if (this.#connections.size >= this.#socketsMax) return null;
    const connection = new Connection(connect(Number(this.#url.port), this.#url.hostname), {
      onIdle: () => {
        this.#idle.push(connection);
        this.#serve();
      },
      onClosed: () => {
        this.#connections.delete(connection);
        const nth = this.#idle.indexOf(connection);
        if (nth >= 0) this.#idle.splice(nth, 1);
        this.#serve();
      },
    });
    this.#connections.add(connection);
    return connection;
  }

  #expire(exchange: Exchange, timeoutMs: number): void {
    const error = new Error(`no answer within ${timeoutMs} ms`);
    if (exchange.connection === null) finish(exchange, error);
    else exchange.connection.close(error);
  }
}

interface ConnectionEvents {
  readonly onIdle: () => void;
  readonly onClosed: () => void;
}

class Connection {
  readonly #socket: Socket;
  readonly #events: ConnectionEvents;
  #exchange: Exchange | null = null;
  #received: Buffer | null = null;
  /** According to `performance.now()`. */
  idleSinceMs = performance.now();

  constructor(socket: Socket, events: ConnectionEvents) {
    this.#socket = socket;
    this.#events = events;
    socket.setNoDelay(true);
    socket.on('data', (part: Buffer) => this.#onData(part));
    socket.on('error', (error) => this.close(error));
    socket.on('close', () => {
      this.close(new Error('the connection was closed'));
      events.onClosed();
    });
  }

  write(exchange: Exchange, request: string): void {
    this.#exchange = exchange;
    this.#socket.write(request);
  }

  close(reason: Error): void {
    const exchange = this.#exchange;
    this.#exchange = null;
    if (exchange !== null) finish(exchange, reason);
    this.#socket.destroy();
  }

  #onData(part: Buffer): void {
    const bytes = this.#received === null ? part : Buffer.concat([this.#received, part]);
    const exchange = this.#exchange;
    if (exchange === null) return this.close(new Error('an answer without a request'));
    const answer = readAnswer(bytes);
    if (answer === null) {
      this.#received = bytes;
      return;
    }
    this.#received = null;
    if (answer instanceof Error) return this.close(answer);
    this.#exchange = null;
    finish(exchange, answer.json);
    // The server announced that it will close the connection. A request sent now would be lost.
    if (!answer.mayStay) return void this.#socket.destroy();
    this.idleSinceMs = performance.now();
    this.#events.onIdle();
  }
}

function finish(exchange: Exchange, outcome: unknown): void {
  if (exchange.isOver) return;
  exchange.isOver = true;
  if (exchange.timer !== null) clearTimeout(exchange.timer);
  if (outcome instanceof Error) exchange.reject(outcome);
  else exchange.resolve(outcome);
}

/** Null if the answer is incomplete. */
function readAnswer(bytes: Buffer): { readonly json: unknown; readonly mayStay: boolean } | Error | null {
  const headEnd = bytes.indexOf('\r\n\r\n');
  if (headEnd < 0) return null;
  const head = bytes.toString('latin1', 0, headEnd);
  const length = /\r\ncontent-length: *(\d+)/i.exec(head)?.[1];
  const bodyAt = headEnd + 4;
  const isChunked = length === undefined && /\r\ntransfer-encoding: *chunked/i.test(head);
  if (length === undefined && !isChunked) return new Error(`an answer of unknown length: ${head}`);
  if (length !== undefined && bytes.length < bodyAt + Number(length)) return null;
  const text = isChunked ? joinChunks(bytes, bodyAt) : bytes.toString('utf8', bodyAt, bodyAt + Number(length));
  if (text === null) return null;
  try {
    return { json: JSON.parse(text), mayStay: !/\r\nconnection: *close/i.test(head) };
  } catch (error) {
    return error instanceof Error ? error : new Error(String(error));
  }
}

/** Null if the body is incomplete. */
function joinChunks(bytes: Buffer, from: number): string | null {
  const parts: Buffer[] = [];
  for (let at = from; ;) {
    const lineEnd = bytes.indexOf('\r\n', at);
    if (lineEnd < 0) return null;
    const size = Number.parseInt(bytes.toString('latin1', at, lineEnd), 16);
    const next = lineEnd + 2 + size;
    if (bytes.length < next + 2) return null;
    if (size === 0) return Buffer.concat(parts).toString('utf8');
    parts.push(bytes.subarray(lineEnd + 2, next));
    at = next + 2;
  }
}
