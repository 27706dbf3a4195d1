import { randomBytes } from 'node:crypto';
import type { Socket } from 'node:net';
import type { NodeId } from '../core/types.ts';
import { type LinkTls, channelBindingOf } from './sockets.ts';
import type { LinkLog } from './links.ts';
import { FrameError, FrameReader, frameOf, type Frame } from './frame.ts';
import { FrameWriter, type FlushQueue } from './frame-writer.ts';
import { Handshake, HandshakeRefused, refusalFrame } from './handshake.ts';
import type { HandshakeFrame, HandshakeSettings, PeerIdentity } from './handshake.ts';
import { handshakeFrameBytesMax, type LinkLimits } from './link-limits.ts';

/** Why a connection closed. The code is stable; the message is for people. */
export interface CloseReason {
  readonly code: string;
  readonly message: string;
}

export interface ConnectionEvents {
  /** Both sides have authenticated. Frames may now be exchanged. */
  onOpen(connection: Connection, peer: PeerIdentity): void;
  onFrame(connection: Connection, frame: Frame): void;
  /** Called exactly once and immediately, whichever side closed the connection. */
  onClosed(connection: Connection, reason: CloseReason): void;
}

/**
 * This node's identity in a handshake. Read again for each handshake, because a node receives its cluster id at run
 * time.
 */
export type Self = Omit<HandshakeSettings, 'nonce' | 'channelBinding'>;

export interface ConnectionOptions {
  readonly self: Self;
  readonly limits: LinkLimits;
  readonly queue: FlushQueue;
  readonly events: ConnectionEvents;
}

/** What all links of a node share. */
export interface LinkParts extends Pick<ConnectionOptions, 'limits' | 'queue'> {
  readonly self: () => Self;
  /** Called for each connection, because certificates are renewed. */
  readonly tls: () => LinkTls | null;
  readonly log: LinkLog;
}

/** Time that a peer has to read the last data before this side closes the socket. */
const lastWordMs = 1_000;

/** One authenticated stream of frames over one socket, on either side. Errors of the socket are handled here. */
export class Connection {
  readonly writer: FrameWriter;
  /** This node's cluster id as the other side knows it. Changes once, from null, when this node is founded. */
  announcedClusterId: string | null;
  /** Number of consecutive pings without any received data. */
  silentPings = 0;
  #countedBytes = 0;
  readonly #socket: Socket;
  readonly #options: ConnectionOptions;
  readonly #reader: FrameReader;
  readonly #target: NodeId | null;
  #handshake: Handshake | null = null;
  #peer: PeerIdentity | null = null;
  #closed = false;

  /** `target` is the node that was dialled, or null on the accepting side. */
  constructor(socket: Socket, target: NodeId | null, options: ConnectionOptions) {
    this.#socket = socket;
    this.#options = options;
    this.#target = target;
    this.announcedClusterId = options.self.clusterId;
    const { frameBytesMax, sendBufferBytesMax } = options.limits;
    this.writer = new FrameWriter({ socket, queue: options.queue, frameBytesMax, sendBufferBytesMax });
    this.#reader = new FrameReader({
      frameBytesMax: handshakeFrameBytesMax,
      onFrame: (frame) => this.#onFrame(frame),
    });
    this.#watch(socket);
  }

  get peer(): PeerIdentity | null {
    return this.#peer;
  }

  /** Whether any data has arrived since the last call, including part of a frame. */
  hasReceivedMore(): boolean {
    const before = this.#countedBytes;
    this.#countedBytes = this.#socket.bytesRead;
    return this.#countedBytes > before;
  }

  /**
   * Called when the socket can carry data. The dialling side then sends its first frame; the accepting side waits for
   * it.
   */
  begin(): void {
    if (this.#closed) return;
    const binding = channelBindingOf(this.#socket);
    const settings = { ...this.#options.self, nonce: randomBytes(32), channelBinding: binding };
    this.#handshake = new Handshake(settings, this.#target);
    if (this.#handshake.hello) this.#sendNow(this.#handshake.hello);
  }

  /** The peer has announced that it is now a member of a cluster. */
  peerFounded(clusterId: string): void {
    if (this.#peer !== null) this.#peer = { ...this.#peer, clusterId };
  }

  /** Sends the reason to the other side, then closes. */
  refuse(reason: CloseReason): void {
    if (this.#closed) return;
    this.#sendNow(refusalFrame(reason));
    this.closeAfterWrites(reason);
  }

  close(reason: CloseReason): void {
    this.#end(reason, () => this.#socket.destroy());
  }

  /** Closes after sending the data already written, if the peer reads it. */
  closeAfterWrites(reason: CloseReason): void {
    this.writer.flush();
    this.#end(reason, () => {
      this.#socket.setTimeout(lastWordMs, () => this.#socket.destroy());
      this.#socket.destroySoon();
    });
  }

  #watch(socket: Socket): void {
    // Reported at once. The event `close` follows only after everything else that has arrived is handled.
    socket.on('error', (error: NodeJS.ErrnoException) =>
      this.close({ code: error.code ?? 'CLOSED', message: error.message }),
    );
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    // The other side will send nothing more. Waiting until our data is sent would only delay the report.
    socket.on('end', () => this.close({ code: 'ENDED', message: 'the other side closed the connection' }));
    socket.on('close', () => this.close({ code: 'CLOSED', message: 'the connection closed' }));
  }

  #onData(chunk: Buffer): void {
    if (this.#closed) return;
    // Catch only errors caused by the received bytes. An error in a frame handler is a bug or a failed assertion, which
    // must stop the node, so it is not caught.
    try {
      this.#reader.push(chunk);
    } catch (error) {
      if (error instanceof HandshakeRefused && error.byPeer) this.close(error);
      else if (error instanceof HandshakeRefused || error instanceof FrameError) this.refuse(error);
      else throw error;
    }
  }

  #onFrame(frame: Frame): void {
    if (this.#peer !== null) this.#options.events.onFrame(this, frame);
    else this.#onHandshakeFrame(frame);
  }

  #onHandshakeFrame(frame: Frame): void {
    const handshake = this.#handshake;
    if (handshake === null) return this.refuse({ code: 'MALFORMED', message: 'a frame before the handshake' });
    const step = handshake.receive(frame.kind, frame.bytes.subarray(frame.start, frame.end));
    if (step.send) this.#sendNow(step.send);
    if (step.peer === undefined) return;
    this.#handshake = null;
    this.#peer = step.peer;
    this.#reader.frameBytesMax = this.#options.limits.frameBytesMax;
    this.#options.events.onOpen(this, step.peer);
  }

  /** Frames of the handshake are sent without waiting for the end of the tick. */
  #sendNow(frame: HandshakeFrame): void {
    this.writer.writeFrame(frameOf({ kind: frame.kind, channel: 'raft', correlation: 0 }, frame.body));
    this.writer.flush();
  }

  #end(reason: CloseReason, release: () => void): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#reader.stop();
    release();
    this.#options.events.onClosed(this, reason);
  }
}
