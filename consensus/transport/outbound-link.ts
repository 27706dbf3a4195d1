import type { Socket } from 'node:net';
import type { NodeId } from '../core/types.ts';
import { type LinkParts, Connection, type CloseReason, type ConnectionEvents } from './peer-connection.ts';
import { frameOf, type Frame } from './frame.ts';
import { redialDelayMs } from './link-limits.ts';
import { dial, type Address } from './sockets.ts';

export interface OutboundLinkOptions extends LinkParts {
  readonly to: NodeId;
  readonly address: Address;
  /** Called when an open connection closed, not when dialling failed. */
  readonly onClosed: (reason: CloseReason) => void;
}

/**
 * After a connection has been open for this long, its loss does not count as a repeated failure, and the first retry
 * comes soon.
 */
const settledMs = 2_000;

/** The connection from this node to one peer. It dials, retries, pings, and reports whether it is open. */
export class OutboundLink {
  readonly to: NodeId;
  readonly address: Address;
  roundTripMs: number | null = null;
  /** The connection if it is open, else null. */
  open: Connection | null = null;
  /** The code of the last failed attempt to open this link, which is logged only once. Null while it is open or if it was never tried. */
  failure: string | null = null;
  readonly #options: OutboundLinkOptions;
  #connection: Connection | null = null;
  #openedAtMs = 0;
  #attempt = 0;
  #timer: NodeJS.Timeout | undefined;
  #stopped = false;
  #pingNumber = 0;
  #pingSentAtMs = 0;

  constructor(options: OutboundLinkOptions) {
    this.to = options.to;
    this.address = options.address;
    this.#options = options;
    this.#dial();
  }

  /** The peer has just connected to this node, so it is reachable: dial now instead of after the pause. */
  hurry(): void {
    if (this.#connection !== null || this.#stopped) return;
    this.#dial();
  }

  /** Called every `pingIntervalMs`. Detects a peer whose machine vanished without closing its connection. */
  ping(): void {
    const connection = this.open;
    if (connection === null) return;
    if (connection.silentPings >= this.#options.limits.silentPingsMax) {
      connection.close({ code: 'SILENT', message: `no data after ${connection.silentPings} pings` });
      return;
    }
    connection.silentPings += 1;
    this.#pingNumber += 1;
    this.#pingSentAtMs = performance.now();
    const head = { kind: 'ping', channel: 'monitor', correlation: this.#pingNumber } as const;
    connection.writer.writeFrame(frameOf(head));
  }

  /** Stops permanently. */
  stop(reason: CloseReason): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    if (this.open !== null) this.open.closeAfterWrites(reason);
    else this.#connection?.close(reason);
  }

  #dial(): void {
    clearTimeout(this.#timer);
    const { limits, queue, self, tls } = this.#options;
    let socket: Socket;
    try {
      socket = dial(this.address, tls(), () => connection.begin());
    } catch (error) {
      // The address or certificate is invalid. Retry, since it may be corrected in the meantime.
      this.#redial({ code: 'BAD_ADDRESS', message: error instanceof Error ? error.message : String(error) });
      return;
    }
    const events: ConnectionEvents = {
      onOpen: () => this.#onOpen(connection),
      onFrame: (_, frame) => this.#onFrame(connection, frame),
      onClosed: (_, reason) => this.#onClosed(connection, reason),
    };
    const connection = new Connection(socket, this.to, { self: self(), limits, queue, events });
    this.#connection = connection;
    this.#timer = setTimeout(() => {
      connection.close({ code: 'HANDSHAKE_TIMEOUT', message: `no handshake within ${limits.handshakeTimeoutMs} ms` });
    }, limits.handshakeTimeoutMs);
  }

  #onOpen(connection: Connection): void {
    clearTimeout(this.#timer);
    this.open = connection;
    this.#openedAtMs = performance.now();
    this.failure = null;
    this.#options.log.info({ peer: this.to, address: this.address }, 'link to a peer is open');
    this.ping();
  }

  #onFrame(connection: Connection, frame: Frame): void {
    // Only pongs are expected here. The peer sends its messages and answers on the connection that it dials itself.
    if (frame.kind !== 'pong') {
      connection.refuse({ code: 'MALFORMED', message: `a dialler does not expect the frame "${frame.kind}"` });
      return;
    }
    connection.silentPings = 0;
    if (frame.correlation === this.#pingNumber) this.roundTripMs = performance.now() - this.#pingSentAtMs;
  }

  #onClosed(connection: Connection, reason: CloseReason): void {
    const wasOpen = this.open === connection;
    this.#connection = null;
    this.open = null;
    this.roundTripMs = null;
    if (wasOpen) {
      if (performance.now() - this.#openedAtMs >= settledMs) this.#attempt = 0;
      if (!this.#stopped) this.#options.log.info({ peer: this.to, code: reason.code }, 'link to a peer closed');
    }
    this.#redial(wasOpen ? null : reason);
    if (wasOpen) this.#options.onClosed(reason);
  }

  #redial(failure: CloseReason | null): void {
    clearTimeout(this.#timer);
    if (this.#stopped) return;
    if (failure !== null && failure.code !== this.failure) {
      this.failure = failure.code;
      const fields = { peer: this.to, address: this.address, code: failure.code, reason: failure.message };
      this.#options.log.warn(fields, 'a peer cannot be reached; trying again');
    }
    const delayMs = redialDelayMs(this.#attempt, this.#options.limits, Math.random());
    this.#attempt += 1;
    this.#timer = setTimeout(() => this.#dial(), delayMs);
  }
}
