import { once } from 'node:events';
import type { Server as HttpServer } from 'node:http';
import { createServer, type ListenOptions, type Server } from 'node:net';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { proxyDrainMsMax } from '#server/config/ready-port.ts';
import type { PublicPortOptions } from './public-port.ts';

const pollMs = 100;
/** The port stays open for this long after the node was last ready. During an election no node is ready, and requests wait for its end. */
const graceMs = 3_000;
const acceptMsMax = 250;

interface ReadyPortOptions extends Pick<PublicPortOptions, 'log'> {
  readonly listen: ListenOptions;
  /** Serves the connections. */
  readonly server: HttpServer;
  readonly isReady: () => boolean;
}

/**
 * A second port for clients, which is open only while the node is ready. It is for proxies without health checks. A refused connection is the
 * only failure after which a proxy knows that a POST has not run, and so may send it to the next node.
 */
export class ReadyPort {
  readonly #options: ReadyPortOptions;
  readonly #listener: Server;
  readonly #sockets = new WeakSet<object>();
  readonly #ending = new AbortController();
  readonly #closed: Promise<void>;
  #accepted = 0;
  #ended = 0;

  constructor(options: ReadyPortOptions) {
    this.#options = options;
    // The sockets get the options of an HTTP server.
    this.#listener = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
      this.#accepted += 1;
      this.#sockets.add(socket.once('close', () => (this.#ended += 1)));
      options.server.emit('connection', socket);
    });
    this.#listener.on('error', (error) => options.log.error({ err: error }, 'the ready port failed'));
    options.server.prependListener('request', (request, response) => {
      if (!this.#listener.listening && this.#sockets.has(request.socket)) response.setHeader('connection', 'close');
    });
    this.#closed = this.#followReadiness();
  }

  /** Closes the port for good, and waits until the proxy has left. An idle connection stays open, since a request may be on its way. */
  async drain(): Promise<void> {
    if (this.#ending.signal.aborted) return;
    const untilMs = performance.now() + proxyDrainMsMax;
    this.#ending.abort();
    await this.#closed;
    while (this.#ended < this.#accepted && performance.now() < untilMs) await pause(pollMs);
  }

  async #followReadiness(): Promise<void> {
    const { signal } = this.#ending;
    let readyAtMs = -Infinity;
    while (!signal.aborted) {
      if (this.#options.isReady()) readyAtMs = performance.now();
      const isWanted = performance.now() - readyAtMs < graceMs;
      if (isWanted !== this.#listener.listening) await (isWanted ? this.#open() : this.#close());
      const hasFailed = isWanted !== this.#listener.listening;
      await pause(hasFailed ? graceMs : pollMs, null, { signal }).catch(() => null);
    }
    await this.#close();
  }

  /** A failure is logged by the listener. */
  async #open(): Promise<void> {
    await once(this.#listener.listen(this.#options.listen), 'listening').catch(() => null);
  }

  /** Closing resets the connections that wait to be accepted. So it follows a turn of the event loop in which none has come. */
  async #close(): Promise<void> {
    const untilMs = performance.now() + acceptMsMax;
    await nextTurn();
    let before: number;
    do {
      before = this.#accepted;
      await nextTurn();
    } while (this.#accepted > before && performance.now() < untilMs);
    this.#listener.close();
  }
}
