import { growingPauseMs } from '#consensus/collections/retry.ts';

/** All limits of the links of one node. Sizes are those of encoded frames. */
export interface LinkLimits {
  /**
   * The longest frame that is sent or accepted, including its header. A peer that announces a longer one is
   * disconnected.
   */
  readonly frameBytesMax: number;
  /** Data that may wait for one peer. Beyond it messages are dropped, so at most this plus one frame is held. */
  readonly sendBufferBytesMax: number;
  /** Time from connecting or accepting to the end of the handshake, including TLS. */
  readonly handshakeTimeoutMs: number;
  /**
   * Accepted sockets that are not authenticated yet. Beyond this the oldest socket of the address with the most sockets
   * is closed.
   */
  readonly handshakesMax: number;
  /** Authenticated connections from other nodes. */
  readonly inboundPeersMax: number;
  /** Requests of this node that are waiting for an answer, for all peers together. */
  readonly pendingRequestsMax: number;
  /** Requests of other nodes that are being handled, for all peers together. */
  readonly servedRequestsMax: number;
  readonly pingIntervalMs: number;
  /** A connection is closed after this many consecutive pings without any received data. */
  readonly silentPingsMax: number;
  /** The first pause before dialling again. It doubles up to `redialMsMax`. */
  readonly redialMsMin: number;
  readonly redialMsMax: number;
}

export const defaultLinkLimits: LinkLimits = Object.freeze({
  frameBytesMax: 16 * 1024 * 1024,
  sendBufferBytesMax: 32 * 1024 * 1024,
  handshakeTimeoutMs: 3_000,
  handshakesMax: 64,
  inboundPeersMax: 256,
  pendingRequestsMax: 65_536,
  servedRequestsMax: 16_384,
  pingIntervalMs: 1_000,
  silentPingsMax: 10,
  redialMsMin: 20,
  redialMsMax: 500,
});

/** Limit until the handshake is complete: an unauthenticated peer needs no larger frames. */
export const handshakeFrameBytesMax = 4_096;

/**
 * The pause before retry number `attempt`, starting with 0. It grows exponentially and is random within its upper half,
 * so that nodes that lost the same peer do not reconnect at the same moments.
 */
export function redialDelayMs(
  attempt: number,
  limits: Pick<LinkLimits, 'redialMsMin' | 'redialMsMax'>,
  random: number,
): number {
  const pauseMs = growingPauseMs(attempt, { firstMs: limits.redialMsMin, maxMs: limits.redialMsMax });
  return pauseMs * (0.5 + 0.5 * random);
}
