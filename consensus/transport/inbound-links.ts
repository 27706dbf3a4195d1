import type { Server, Socket } from 'node:net';
import { LogPauses } from '../collections/log-pauses.ts';
import type { NodeId } from '../core/types.ts';
import { type LinkParts, Connection, type CloseReason, type ConnectionEvents } from './peer-connection.ts';
import { frameOf, type Frame } from './frame.ts';
import type { PeerIdentity } from './handshake.ts';
import { acceptorFor } from './sockets.ts';

export interface InboundLinksOptions extends LinkParts {
  readonly server: Server;
  readonly onOpen: (from: NodeId, connection: Connection) => void;
  readonly onFrame: (from: NodeId, connection: Connection, frame: Frame) => void;
  readonly onClosed: (from: NodeId, reason: CloseReason) => void;
}

const unaskedPong = frameOf({ kind: 'pong', channel: 'monitor', correlation: 0 });

/** Connections that other nodes dialled: at most one per node, and a bounded number that are not authenticated yet. */
export class InboundLinks {
  readonly #options: InboundLinksOptions;
  readonly #accept: ReturnType<typeof acceptorFor>;
  /** Sockets that are not authenticated yet, oldest first, each with its deadline. */
  readonly #strangers = new Map<Socket, NodeJS.Timeout>();
  readonly #peers = new Map<NodeId, Connection>();
  /** A node that is refused dials again about every second. */
  readonly #refusals = new LogPauses();
  #stopped = false;

  constructor(options: InboundLinksOptions) {
    this.#options = options;
    this.#accept = acceptorFor(options.tls, (remote, code) =>
      this.#logRefusal(remote, { code, message: 'the certificate of the peer is refused' }),
    );
    options.server.on('connection', (raw) => this.#onSocket(raw));
  }

  #onSocket(raw: Socket): void {
    if (this.#stopped) return void raw.destroy();
    // With TLS, errors of the raw socket appear here too. They can be ignored, because the close event follows.
    raw.on('error', () => {});
    this.#admit(raw);
    // Read it now, because a closed socket no longer knows its remote address.
    const remote = raw.remoteAddress ?? 'unknown';
    this.#accept(raw, (socket) => {
      const { limits, queue, self } = this.#options;
      const events: ConnectionEvents = {
        onOpen: (connection, peer) => this.#onOpen(connection, peer, raw),
        onFrame: (connection, frame) => connection.peer && this.#options.onFrame(connection.peer.id, connection, frame),
        onClosed: (connection, reason) => this.#onClosed(connection, reason, remote),
      };
      new Connection(socket, null, { self: self(), limits, queue, events }).begin();
    });
  }

  /**
   * Called every `pingIntervalMs`. Closes connections on which no data, not even a ping, has arrived for too long. On a
   * slow connection, pings may wait behind large frames. The peer then gets an unrequested pong as soon as data
   * arrives, so that it does not close the connection either.
   */
  countSilence(): void {
    for (const connection of this.#peers.values()) {
      if (connection.hasReceivedMore() && connection.silentPings > 0) {
        connection.silentPings = 0;
        connection.writer.writeFrame(unaskedPong);
      }
      connection.silentPings += 1;
      if (connection.silentPings > this.#options.limits.silentPingsMax) {
        connection.close({ code: 'SILENT', message: `no data for ${connection.silentPings} ping intervals` });
      }
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#options.server.close();
    for (const socket of this.#strangers.keys()) this.#dismiss(socket);
    for (const connection of this.#peers.values()) {
      connection.close({ code: 'STOPPED', message: 'this node is stopping' });
    }
  }

  #admit(raw: Socket): void {
    const { handshakesMax, handshakeTimeoutMs } = this.#options.limits;
    if (this.#strangers.size >= handshakesMax) this.#evictStranger();
    this.#strangers.set(
      raw,
      setTimeout(() => this.#dismiss(raw), handshakeTimeoutMs),
    );
    raw.once('close', () => this.#forget(raw));
  }

  /**
   * Drops the oldest socket of the address with the most sockets. So a host that connects again and again only blocks
   * itself.
   */
  #evictStranger(): void {
    const crowds = [...Map.groupBy(this.#strangers.keys(), ({ remoteAddress }) => remoteAddress).values()];
    const [oldest] = crowds.reduce((largest, crowd) => (crowd.length > largest.length ? crowd : largest), []);
    if (oldest !== undefined) this.#dismiss(oldest);
  }

  #dismiss(raw: Socket): void {
    this.#forget(raw);
    raw.destroy();
  }

  #forget(raw: Socket): void {
    clearTimeout(this.#strangers.get(raw));
    this.#strangers.delete(raw);
  }

  #onOpen(connection: Connection, peer: PeerIdentity, raw: Socket): void {
    this.#forget(raw);
    const earlier = this.#peers.get(peer.id);
    if (earlier === undefined && this.#peers.size >= this.#options.limits.inboundPeersMax) {
      connection.refuse({ code: 'TOO_MANY_PEERS', message: `${this.#peers.size} other nodes are already connected` });
      return;
    }
    // The peer has dialled again, so it no longer uses its earlier connection. Data left on that one must not be read
    // after newer messages.
    earlier?.close({ code: 'REPLACED', message: `${peer.id} has connected again` });
    this.#peers.set(peer.id, connection);
    this.#options.onOpen(peer.id, connection);
  }

  #onClosed(connection: Connection, reason: CloseReason, remote: string): void {
    const { peer } = connection;
    if (peer === null) return this.#logRefusal(remote, reason);
    if (this.#peers.get(peer.id) !== connection) return;
    this.#peers.delete(peer.id);
    if (!this.#stopped) this.#options.log.info({ peer: peer.id, code: reason.code }, 'link from a peer closed');
    this.#options.onClosed(peer.id, reason);
  }

  #logRefusal(remote: string, reason: CloseReason): void {
    if (this.#stopped || !this.#refusals.isDue(`${remote} ${reason.code}`, performance.now())) return;
    const fields = { remote, code: reason.code, reason: reason.message };
    this.#options.log.warn(fields, 'a connection failed the handshake');
  }
}
