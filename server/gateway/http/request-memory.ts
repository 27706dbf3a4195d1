/** Ties the memory of an HTTP request to its response. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { assert } from '#server/graph/errors.ts';
import type { MaybePromise } from '../context/maybe-promise.ts';
import { requestHeadBytes, shortTextLengthMax } from '../memory/estimates.ts';
import type { MemoryUse, Reservation } from '../memory/reservation.ts';
import { dropBody } from './dropped-body.ts';
import { refuseWith, type Exchange } from './reply.ts';

/** Counts a request in a new reservation of its client. Returns false if the client has left, or the request was refused. */
export function openMemory(exchange: Exchange, memory: Reservation): boolean {
  if (!releaseWithResponse(exchange, memory)) return false;
  exchange.memory = memory;
  return memory.tryResize('request', requestHeadBytes(exchange.request)) || refuseForMemory(exchange);
}

/**
 * Counts a request that waits behind another on its connection, whatever its route. Even refusals would pile up there,
 * so without room it ends the connection, and returns false.
 */
export function holdPipelined(exchange: Exchange, memory: Reservation): boolean {
  const { request } = exchange;
  const hasRoom = releaseWithResponse(exchange, memory) && memory.tryResize('request', requestHeadBytes(request));
  if (hasRoom) memory.evictBy(() => request.socket.destroy());
  else request.socket.destroy();
  return hasRoom;
}

/** Releases the memory when the response has been sent, or the connection is closed. False: it is closed already. */
function releaseWithResponse({ request: { socket }, response }: Exchange, memory: Reservation): boolean {
  if (socket.destroyed) memory.release();
  else if (response.socket === null) {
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
  return !socket.destroyed;
}

/** Lets a full node end the connection. Call it when the request begins to wait for its client, or for memory. */
export function allowEviction({ memory, request }: Exchange): void {
  memory?.evictBy(() => request.socket.destroy());
}

/** Sets the memory of one use, and waits for it if need be. False: it has not come, and the request was refused. */
export function reserve(exchange: Exchange, use: MemoryUse, bytes: number): MaybePromise<boolean> {
  const memory = memoryOf(exchange);
  if (memory.tryResize(use, bytes)) return true;
  allowEviction(exchange);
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
  const error = memoryOf(exchange).refusal();
  void dropBody(exchange).then(() => refuseWith(exchange, error, { 'retry-after': '1' }));
  return false;
}
