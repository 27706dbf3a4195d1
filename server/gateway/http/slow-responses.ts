/** Disconnects HTTP clients that have stopped reading their answers. */
import type { ServerResponse } from 'node:http';
import type { Log } from '#server/observability/logger.ts';
import type { Exchange } from './reply.ts';
import { allowEviction } from './request-memory.ts';
import { downloadBehindMsMax, takenBytes, type SlowConsumers } from './slow-consumers.ts';

/** A client that reads too slowly is disconnected. For this long it can still read the reason. */
const farewellMs = 1_000;

export class SlowResponses {
  readonly #consumers: SlowConsumers;
  readonly #log: Log;
  readonly #watched = new WeakSet<ServerResponse>();

  constructor(consumers: SlowConsumers, log: Log) {
    this.#consumers = consumers;
    this.#log = log;
  }

  /** A full node may end the response even earlier. `patienceMs`: how long its client may take nothing. */
  watch(exchange: Exchange, patienceMs?: number): void {
    const { request, response } = exchange;
    if (response.destroyed || this.#watched.has(response)) return;
    this.#watched.add(response);
    allowEviction(exchange);
    const { socket } = request;
    const consumer = {
      patienceMs,
      isBehind: () => response.writableLength > 0 || socket.destroyed,
      taken: () => takenBytes(socket),
      cutOff: () => {
        this.#log.warn({}, 'a client that did not read its answer was disconnected');
        endSlow(response);
      },
    };
    this.#consumers.watch(consumer);
    response.once('close', () => this.#consumers.forget(consumer));
  }

  watchDownload(exchange: Exchange): void {
    this.watch(exchange, downloadBehindMsMax);
  }
}

/**
 * Server-sent events end with the reason, queued behind the unread data. The connection is then closed without waiting
 * for the client.
 */
function endSlow(response: ServerResponse): void {
  if (!response.writableEnded && String(response.getHeader('content-type')).startsWith('text/event-stream')) {
    const errors = [{ message: 'the client reads too slowly', extensions: { code: 'OVERLOADED' } }];
    response.write(`event: next\ndata: ${JSON.stringify({ errors })}\n\nevent: complete\ndata:\n\n`);
  }
  // If the client reads again, it has this long to read the rest.
  setTimeout(() => response.destroy(), farewellMs).unref();
}
