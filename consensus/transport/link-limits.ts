import { growingPauseMs } from '#consensus/collections/retry.ts';

/** All limits of the links of one node. Sizes are those of encoded frames. */
export const defaultLinkLimits = {
  /**
   * The longest frame that is sent or accepted, including its header. A peer that announces a longer one is
   * disconnected.
   */
  frameBytesMax: 16 * 1024 * 1024,
  /** Data that may wait for one peer. Beyond it messages are dropped, so at most this plus one frame is held. */
  sendBufferBytesMax: 32 * 1024 * 1024,
  /** Time from connecting or accepting to the end of the handshake, including TLS. */
  handshakeTimeoutMs: 3_000,
  /**
   * Accepted sockets that are not authenticated yet. Beyond this the oldest socket of the address with the most sockets
   * is closed.
   */
  handshakesMax: 64,
  /** Authenticated connections from other nodes. */
  inboundPeersMax: 256,
  /** Requests of this node that are waiting for an answer, for all peers together. */
  pendingRequestsMax: 65_536,
  /** Requests of other nodes that are being handled, for all peers together. */
  servedRequestsMax: 16_384,
  pingIntervalMs: 1_000,
  /** A connection is closed after this many consecutive pings without any received data. */
  silentPingsMax: 10,
  /** The first pause before dialling again. It doubles up to `redialMsMax`. */
  redialMsMin: 20,
  redialMsMax: 500,
};
export type LinkLimits = Readonly<typeof defaultLinkLimits>;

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
