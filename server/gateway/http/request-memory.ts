/** Ties the memory of an HTTP request to its response. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { assert } from '#server/graph/errors.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { estimatedBytes, shortTextLengthMax } from '../memory/estimates.ts';
import { noMemory, type MemoryBudget, type MemoryUse, type Reservation } from '../memory/memory-budget.ts';
import { dropBody } from './dropped-body.ts';
import { refuseWith, type Exchange } from './reply.ts';

/**
 * Counts a request for its client until the response has been sent, or the connection is closed. Returns false if the
 * client has left, or the request was refused.
 */
export function openMemory(exchange: Exchange, budget: MemoryBudget, client: string): boolean {
  const { request, response } = exchange;
  const { socket } = request;
  if (socket.destroyed) return false;
  const memory = (exchange.memory = budget.open(client));
  if (response.socket === null) {
    // A response that waits behind another on its connection is not told when that closes.
    let isReleased = false;
    const release = (): void => {
      socket.off('close', release);
      if (!isReleased) memory.release();
      isReleased = true;
    };
    socket.setMaxListeners(0).on('close', release);
    response.on('close', release);
  } else response.on('close', () => memory.release());
  return memory.tryResize('request', estimatedBytes.request) || refuseForMemory(exchange);
}

/** Sets the memory of one use, and waits for it if need be. False: it has not come, and the request was refused. */
export function reserve(exchange: Exchange, use: MemoryUse, bytes: number): MaybePromise<boolean> {
  const memory = memoryOf(exchange);
  if (memory.tryResize(use, bytes)) return true;
  return memory.waitToResize(use, bytes).then((isGranted) => isGranted || refuseForMemory(exchange));
}

/** Waits until a streamed response takes more. Its last result counts until then, and no other is made ahead. */
export async function untilSent(exchange: Exchange): Promise<void> {
  const { response } = exchange;
  const memory = memoryOf(exchange);
  // A stream asks for more before it has passed the last result on.
  if (memory.bytesOf('answer') > shortTextLengthMax) await nextTurn();
  while (response.writableNeedDrain) {
    memory.resize('answer', Math.max(memory.bytesOf('answer'), response.writableLength));
    const { promise, resolve } = Promise.withResolvers<void>();
    response.on('drain', resolve).on('close', resolve);
    await promise;
    response.off('drain', resolve).off('close', resolve);
  }
}

export function memoryOf({ memory }: Exchange): Reservation {
  assert(memory !== undefined, 'a request is served that was not admitted');
  return memory;
}

export function refuseForMemory(exchange: Exchange): false {
  void dropBody(exchange).then(() => refuseWith(exchange, noMemory, { 'retry-after': '1' }));
  return false;
}
