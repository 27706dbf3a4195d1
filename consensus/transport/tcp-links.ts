import type { Server } from 'node:net';
import type { NodeId } from '../core/types.ts';
import type { LinkParts, CloseReason, Connection } from './peer-connection.ts';
import { frameOf, decodePayload, type Frame, type FrameHead } from './frame.ts';
import { FlushQueue, type WriteOutcome } from './frame-writer.ts';
import { isForeignCluster } from './handshake.ts';
import { InboundLinks } from './inbound-links.ts';
import { requestFailed, type LinkLog, type Channel, type Links, type LinkState, type Payload } from './links.ts';
import { defaultLinkLimits, type LinkLimits } from './link-limits.ts';
import { OutboundLink } from './outbound-link.ts';
import { PendingRequests, readFailure, ServedRequests } from './requests.ts';
import { addressOf, listen, type Address, type LinkTls } from './sockets.ts';

export interface TcpLinksOptions {
  readonly self: NodeId;
  /** Read at each handshake and for each frame. Null until this node is founded, and then it never changes. */
  readonly clusterId: () => string | null;
  /** The cluster secret. May be empty only if every address is on this machine, or with TLS. */
  readonly secret: string;
  /** With port 0 the system chooses a port, which `address()` returns. */
  readonly listen: Address;
  readonly peers: ReadonlyMap<NodeId, Address>;
  /** Called for each connection, because certificates are renewed. Whether there are any never changes. Default: none. */
  readonly tls?: () => LinkTls | null;
  readonly limits?: Partial<LinkLimits>;
  readonly log: LinkLog;
  /** Called for each message that could not be sent. Requests that cannot be sent are rejected instead. */
  readonly onDropped?: (channel: Channel) => void;
}

/** The settings would let anyone who can reach this node connect. */
class InsecureLinks extends Error {
  readonly code = 'INSECURE_LINKS';
}

type MessageHandler = (from: NodeId, payload: Payload) => void;

const loopback = /^(localhost|127(\.\d{1,3}){3}|::1|::ffff:127(\.\d{1,3}){3})$/i;

/**
 * Starts listening and dialling every peer. Resolves once it listens; peers may connect later. Rejects with
 * `ListenFailed`, or with `InsecureLinks` if other machines could connect without a secret.
 */
export async function openLinks(options: TcpLinksOptions): Promise<TcpLinks> {
  for (const address of [options.listen, ...options.peers.values()]) checkSecrecy(options, address);
  const server = await listen(options.listen);
  try {
    return new TcpLinks(options, server);
  } catch (error) {
    // For example because of an invalid certificate.
    server.close();
    throw error;
  }
}

function checkSecrecy(options: Pick<TcpLinksOptions, 'secret' | 'tls'>, address: Address): void {
  if (options.secret !== '' || (options.tls?.() ?? null) !== null || loopback.test(address.host)) return;
  throw new InsecureLinks(
    `links to other machines (${address.host}:${address.port}) need a cluster secret or TLS certificates`,
  );
}

/** The links of one node over TCP or TLS. The README of this folder explains what is sent where. */
export class TcpLinks implements Links {
  readonly self: NodeId;
  readonly #options: TcpLinksOptions;
  readonly #limits: LinkLimits;
  readonly #server: Server;
  readonly #address: Address;
  readonly #queue = new FlushQueue();
  readonly #parts: LinkParts;
  readonly #inbound: InboundLinks;
  readonly #outbound = new Map<NodeId, OutboundLink>();
  readonly #cut = new Set<NodeId>();
  readonly #pending: PendingRequests;
  readonly #served: ServedRequests;
  readonly #messageHandlers = new Map<Channel, MessageHandler>();
  readonly #closedHandlers: ((peer: NodeId) => void)[] = [];
  readonly #pings: NodeJS.Timeout;
  #plugged = true;
  #stopped = false;

  /** Use `openLinks` instead. */
  constructor(options: TcpLinksOptions, server: Server) {
    this.self = options.self;
    this.#options = options;
    this.#server = server;
    this.#address = addressOf(server);
    this.#limits = { ...defaultLinkLimits, ...options.limits };
    this.#pending = new PendingRequests(this.#limits.pendingRequestsMax);
    this.#served = new ServedRequests(this.#limits.servedRequestsMax, (to, head, payload) =>
      this.#write(to, head, payload),
    );
    this.#parts = {
      self: () => ({ self: options.self, clusterId: options.clusterId(), secret: options.secret }),
      tls: options.tls ?? (() => null),
      limits: this.#limits,
      queue: this.#queue,
      log: options.log,
    };
    this.#inbound = new InboundLinks({
      ...this.#parts,
      server,
      onOpen: (from) => this.#onInboundOpen(from),
      onFrame: (from, connection, frame) => this.#onFrame(from, connection, frame),
      onClosed: (from, reason) => this.#onClosed(from, reason),
    });
    this.#pings = setInterval(() => this.#ping(), this.#limits.pingIntervalMs);
    for (const [id, address] of options.peers) this.setPeer(id, address);
  }

  /** The address on which this node listens, with the actual port if port 0 was requested. */
  address(): Address {
    return this.#address;
  }

  send(to: NodeId, channel: Channel, payload: Payload): boolean {
    const isQueued = this.#write(to, { kind: 'message', channel, correlation: 0 }, payload) === 'queued';
    if (!isQueued) this.#options.onDropped?.(channel);
    return isQueued;
  }

  request(to: NodeId, channel: Channel, payload: Payload, options: { readonly timeoutMs: number }): Promise<Payload> {
    if (this.#pending.isFull) {
      return Promise.reject(
        requestFailed('unsent', to, `${this.#limits.pendingRequestsMax} requests are already waiting`),
      );
    }
    const correlation = this.#pending.nextCorrelation();
    const outcome = this.#write(to, { kind: 'request', channel, correlation }, payload);
    if (outcome !== 'queued') return Promise.reject(requestFailed('unsent', to, unsentReasons[outcome]));
    return this.#pending.wait(to, correlation, options.timeoutMs);
  }

  /** One handler per channel; a later one replaces an earlier one. An exception in it is a bug and is not caught. */
  onMessage(channel: Channel, handler: MessageHandler): void {
    this.#messageHandlers.set(channel, handler);
  }

  /** One handler per channel; a later one replaces an earlier one. */
  onRequest(channel: Channel, handler: (from: NodeId, payload: Payload) => Promise<Payload>): void {
    this.#served.setHandler(channel, handler);
  }

  /** All handlers are called. They are called twice if both connections of a pair close, as when a process ends. */
  onClosed(handler: (peer: NodeId) => void): void {
    this.#closedHandlers.push(handler);
  }

  /**
   * Does nothing if the address is unchanged. Throws `InsecureLinks` for an address on another machine without a secret
   * or TLS.
   */
  setPeer(id: NodeId, address: Address | null): void {
    if (id === this.self || this.#stopped) return;
    if (address !== null) checkSecrecy(this.#options, address);
    const present = this.#outbound.get(id);
    if (address !== null && present?.address.host === address.host && present.address.port === address.port) return;
    this.#outbound.delete(id);
    present?.stop({ code: 'ADDRESS_CHANGED', message: 'the peer was removed or its address changed' });
    const onClosed = (reason: CloseReason): void => this.#onClosed(id, reason);
    if (address !== null) this.#outbound.set(id, new OutboundLink({ ...this.#parts, to: id, address, onClosed }));
  }

  setCut(to: NodeId, cut: boolean): void {
    if (cut) this.#cut.add(to);
    else this.#cut.delete(to);
  }

  setPlugged(plugged: boolean): void {
    this.#plugged = plugged;
  }

  isPlugged(): boolean {
    return this.#plugged;
  }

  states(): readonly LinkState[] {
    return [...this.#outbound.values()].map((link) => ({
      to: link.to,
      open: link.open !== null,
      cut: this.#cut.has(link.to),
      roundTripMs: link.roundTripMs,
      failure: link.failure,
    }));
  }

  /**
   * Messages that were already sent are still delivered if the peers read them within a second. No handler is called
   * any more.
   */
  async close(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    clearInterval(this.#pings);
    this.#queue.flush();
    const closed = new Promise<void>((resolve) => this.#server.once('close', () => resolve()));
    for (const link of this.#outbound.values()) link.stop({ code: 'STOPPED', message: 'this node is stopping' });
    this.#inbound.stop();
    this.#pending.closeAll(null, 'this node is stopping');
    await closed;
  }

  #ping(): void {
    for (const link of this.#outbound.values()) link.ping();
    this.#inbound.countSilence();
  }

  /** All frames leave through this method, so cuts and unplugging are applied here. */
  #write(to: NodeId, head: FrameHead, payload: Payload): WriteOutcome | 'down' | 'cut' | 'not-founded' {
    const clusterId = this.#options.clusterId();
    if (head.channel !== 'monitor') {
      if (!this.#plugged || this.#cut.has(to)) return 'cut';
      if (clusterId === null) return 'not-founded';
    }
    const connection = this.#outbound.get(to)?.open ?? null;
    if (connection === null) return 'down';
    if (clusterId !== null && connection.announcedClusterId === null) {
      // The handshake happened before this node was founded. The peer must learn the cluster id before it receives
      // such a frame.
      const announcement = frameOf({ kind: 'founded', channel: 'monitor', correlation: 0 }, Buffer.from(clusterId));
      if (connection.writer.writeFrame(announcement) !== 'queued') return 'full';
      connection.announcedClusterId = clusterId;
    }
    return connection.writer.write(head, payload);
  }

  #onInboundOpen(from: NodeId): void {
    this.#options.log.info({ peer: from }, 'link from a peer is open');
    this.#outbound.get(from)?.hurry();
  }

  #onFrame(from: NodeId, connection: Connection, frame: Frame): void {
    switch (frame.kind) {
      case 'ping':
        connection.silentPings = 0;
        connection.writer.writeFrame(frameOf({ kind: 'pong', channel: 'monitor', correlation: frame.correlation }));
        return;
      case 'founded':
        this.#onFounded(connection, frame.bytes.toString('utf8', frame.start, Math.min(frame.end, frame.start + 256)));
        return;
      case 'message':
      case 'request':
      case 'response':
      case 'failure':
        if (this.#mayEnter(connection, frame.channel)) this.#onPayload(from, connection, frame);
        return;
      default:
        connection.refuse({ code: 'MALFORMED', message: `unexpected frame "${frame.kind}"` });
    }
  }

  #onFounded(connection: Connection, clusterId: string): void {
    const known = connection.peer?.clusterId ?? null;
    if (isForeignCluster(known, clusterId) || isForeignCluster(this.#options.clusterId(), clusterId)) {
      connection.refuse({ code: 'WRONG_CLUSTER', message: `the peer belongs to cluster ${clusterId}` });
      return;
    }
    connection.peerFounded(clusterId);
  }

  /** Only `monitor` is allowed between nodes that are not in the same cluster, and on an unplugged node. */
  #mayEnter(connection: Connection, channel: Channel): boolean {
    if (channel === 'monitor') return true;
    const clusterId = this.#options.clusterId();
    return this.#plugged && clusterId !== null && connection.peer?.clusterId === clusterId;
  }

  #onPayload(from: NodeId, connection: Connection, frame: Frame): void {
    let payload: Payload;
    try {
      payload = decodePayload(frame);
    } catch (error) {
      const reason = error instanceof Error ? error.message : String(error);
      connection.refuse({ code: 'MALFORMED', message: `the body is not a valid msgpack value: ${reason}` });
      return;
    }
    if (frame.kind === 'message') this.#messageHandlers.get(frame.channel)?.(from, payload);
    else if (frame.kind === 'request')
      void this.#served.serve({ from, channel: frame.channel, correlation: frame.correlation, payload });
    else if (frame.kind === 'response') this.#pending.take(from, frame.correlation)?.resolve(payload);
    else this.#pending.take(from, frame.correlation)?.reject(readFailure(from, payload));
  }

  #onClosed(peer: NodeId, reason: CloseReason): void {
    if (this.#stopped) return;
    this.#pending.closeAll(peer, `the connection closed (${reason.code})`);
    for (const handler of this.#closedHandlers) handler(peer);
  }
}

const unsentReasons = {
  down: 'not connected',
  cut: 'unplugged or cut by an operator',
  'not-founded': 'this node is not a member of a cluster yet',
  full: 'the buffer for this peer is full',
  'too-large': 'the request is larger than a frame may be',
} as const;
