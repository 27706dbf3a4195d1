/** Disconnects HTTP clients that have stopped reading their answers. */
import type { ServerResponse } from 'node:http';
import type { Log } from '#server/observability/logger.ts';
import type { Exchange } from './reply.ts';
import { allowEviction } from './request-memory.ts';
import { takenBytes, type SlowConsumers } from './slow-consumers.ts';

/** A client that reads too slowly is disconnected. For this long it can still read the reason. */
const farewellMs = 1_000;

/** Watches a response, which a full node may end even earlier. `patienceMs`: how long its client may take nothing. */
export type WatchPace = (exchange: Exchange, patienceMs?: number) => void;

export function paceWatcher(consumers: SlowConsumers, log: Log): WatchPace {
  const watched = new WeakSet<ServerResponse>();
  return (exchange, patienceMs) => {
    const { request, response } = exchange;
    if (response.destroyed || watched.has(response)) return;
    watched.add(response);
    allowEviction(exchange);
    const { socket } = request;
    const consumer = {
      patienceMs,
      isBehind: () => response.writableLength > 0 || socket.destroyed,
      taken: () => takenBytes(socket),
      cutOff: () => {
        log.warn({}, 'a client that did not read its answer was disconnected');
        endSlow(response);
      },
    };
    consumers.watch(consumer);
    response.once('close', () => consumers.forget(consumer));
  };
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
