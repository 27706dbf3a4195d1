import type { Duplex } from 'node:stream';
import type { RawData, WebSocket } from 'ws';
import type { Reservation } from '../memory/reservation.ts';
import type { WebSocketTransport } from './web-socket-transport.ts';

interface Options {
  readonly socket: WebSocket;
  readonly connection: Duplex;
  /** Opens a reservation for the client that has the connection now. */
  readonly open: () => Reservation;
  readonly transport: Pick<WebSocketTransport, 'evict' | 'refuseForMemory'>;
}

/** What a received chunk takes beside its bytes. */
const chunkBytes = 256;

/**
 * Counts the part of a message that has arrived, and stops reading while the client's share has no room for it. The
 * library collects these parts without telling, so they are what the connection has received beyond the whole frames.
 */
export function countUnfinishedMessages({ socket, connection, open, transport }: Options): void {
  let [unfinished, chunks, lastChunk] = [0, 0, 0];
  let memory: Reservation | null = null;
  const release = (): void => {
    memory?.release();
    [memory, chunks] = [null, 0];
  };
  const onFrame = (data: RawData): void => void (unfinished = Math.max(0, unfinished - frameBytes(data)));
  const waitFor = async (reservation: Reservation, bytes: number): Promise<void> => {
    socket.pause();
    if ((await reservation.waitToResize('body', bytes)) || reservation !== memory) socket.resume();
    else transport.refuseForMemory(reservation);
  };
  connection.prependListener('data', ({ length }: Buffer) => void (unfinished += lastChunk = length));
  socket.on('ping', onFrame).on('pong', onFrame).once('close', release);
  socket.prependListener('message', (data: RawData) => {
    onFrame(data);
    // A message in fragments has had more headers.
    unfinished = Math.min(unfinished, lastChunk);
    release();
  });
  // The library has read the chunk by now.
  connection.on('data', () => {
    if (socket.readyState !== socket.OPEN) return;
    if (unfinished === 0) return release();
    const bytes = unfinished + chunkBytes * ++chunks;
    (memory ??= open()).evictBy(transport.evict);
    if (!memory.tryResize('body', bytes)) void waitFor(memory, bytes);
  });
}

/** The size of a client's frame with this payload (RFC 6455, 5.2). */
function frameBytes(data: RawData): number {
  const length = Buffer.isBuffer(data) ? data.length : 0;
  if (length < 126) return length + 6;
  return length + (length < 65_536 ? 8 : 14);
}
