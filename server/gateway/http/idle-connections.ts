import type { Duplex } from 'node:stream';
import { estimatedBytes } from '../memory/estimates.ts';
import type { Reservation } from '../memory/reservation.ts';

/** Even the smallest node keeps this many connections open, so that a pool of a load balancer fits. */
const connectionsMin = 2_048;
/** The share of the memory for requests that these connections may take on top of it. */
const budgetShare = 1 / 2;
/** For each new connection, this many are looked at. */
const looksMax = 64;

export function httpConnectionsFor(budgetBytes: number): number {
  return Math.max(connectionsMin, Math.floor((budgetBytes * budgetShare) / estimatedBytes.unfinishedHead));
}

/**
 * Bounds the HTTP connections that no budget counts: those that are idle, still send their headers, or were refused.
 * Beyond the bound, the oldest of them is closed. A client then opens another.
 */
export class IdleConnections {
  readonly #max: () => number;
  /** The oldest first, each with the memory of its last admitted request. */
  readonly #sockets = new Map<Duplex, Reservation | null>();

  constructor(max: () => number) {
    this.#max = max;
  }

  add(socket: Duplex): void {
    if (this.#sockets.has(socket)) return;
    this.#makeRoom();
    this.#sockets.set(socket, null);
    socket.once('close', () => this.remove(socket));
  }

  /** Call it when a connection becomes a WebSocket, which the budget counts. */
  remove(socket: Duplex): void {
    this.#sockets.delete(socket);
  }

  onAdmitted(socket: Duplex, memory: Reservation): void {
    if (this.#sockets.has(socket)) this.#sockets.set(socket, memory);
  }

  #makeRoom(): void {
    let looks = 0;
    for (const [socket, memory] of this.#sockets) {
      if (this.#sockets.size < this.#max() || ++looks > looksMax) return;
      this.#sockets.delete(socket);
      if ((memory?.bytes ?? 0) > 0) this.#sockets.set(socket, memory);
      else socket.destroy();
    }
  }
}
