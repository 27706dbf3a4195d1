import { createHmac, timingSafeEqual } from 'node:crypto';
import type { NodeId } from '../core/types.ts';
import type { FrameKind } from './frame.ts';

/**
 * How two nodes prove to each other that they know the cluster secret, before either accepts any other frame:
 *
 *     dialler                                   acceptor
 *     hello { from, to, cluster, nonce }  →
 *                            ←  challenge { from, to, cluster, nonce }
 *     proof  HMAC(secret, 'dial'   + transcript)  →
 *                            ←  welcome HMAC(secret, 'accept' + transcript)
 *
 * The transcript consists of hello and challenge exactly as sent and, with TLS, a value that both sides derive from
 * this TLS session. It protects against these attacks:
 *
 * - Replay: both nonces are new for each connection, so recorded frames are useless.
 * - Reflection: the two labels differ, so a proof cannot be sent back to its sender.
 * - Relay to another node: the transcript contains the intended target.
 * - Guessing the secret offline: the dialler proves itself first, so an unauthenticated peer that connects receives
 *   nothing that was computed from the secret.
 *
 * A side that refuses sends the reason in a `refusal { code, message }` and closes.
 *
 * The handshake authenticates the peer. Only TLS protects later data from being changed on the way.
 */
export interface HandshakeSettings {
  readonly self: NodeId;
  /** Null until the node is founded. Such a node may connect, but use only the channel `monitor`. */
  readonly clusterId: string | null;
  readonly secret: string;
  /** 32 random bytes, new for each connection. */
  readonly nonce: Buffer;
  /** A value that TLS derived for this session. Empty without TLS. */
  readonly channelBinding: Buffer;
}

/** The authenticated identity of the other side. */
export interface PeerIdentity {
  readonly id: NodeId;
  readonly clusterId: string | null;
}

const handshakeRefusals = ['MALFORMED', 'WRONG_TARGET', 'WRONG_CLUSTER', 'WRONG_SECRET', 'OWN_ID'] as const;

/** The handshake failed. `code` is one of `handshakeRefusals`, or the code that the other side sent. */
export class HandshakeRefused extends Error {
  readonly code: string;
  /** True if the other side refused. Then no refusal is sent back. */
  readonly byPeer: boolean;

  constructor(fields: { readonly code: string; readonly message: string; readonly byPeer: boolean }) {
    super(fields.message);
    this.name = 'HandshakeRefused';
    this.code = fields.code;
    this.byPeer = fields.byPeer;
  }
}

export interface HandshakeFrame {
  readonly kind: FrameKind;
  readonly body: Buffer;
}

/** The result of one received frame. The handshake is complete when `peer` is set. */
export interface HandshakeStep {
  readonly send: HandshakeFrame | null;
  readonly peer: PeerIdentity | null;
}

const proofBytes = 32;
const nonceBytes = 32;
const nameLengthMax = 256;
const nodeIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

interface Introduction {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly clusterId: string | null;
}

/** The side that opened the connection. Has no side effects; throws `HandshakeRefused`. */
export class DiallerHandshake {
  readonly #settings: HandshakeSettings;
  readonly #target: NodeId;
  readonly #hello: Buffer;
  #challenge: Buffer | null = null;
  #acceptor: PeerIdentity | null = null;

  constructor(settings: HandshakeSettings, target: NodeId) {
    this.#settings = settings;
    this.#target = target;
    this.#hello = introduce(settings, target);
  }

  start(): HandshakeFrame {
    return { kind: 'hello', body: this.#hello };
  }

  receive(kind: FrameKind, body: Buffer): HandshakeStep {
    if (kind === 'refusal') throw refusedByPeer(body);
    if (kind === 'challenge' && this.#challenge === null) return this.#onChallenge(body);
    if (kind === 'welcome' && this.#challenge !== null) return this.#onWelcome(body, this.#challenge);
    throw refuse('MALFORMED', `a dialler does not expect the frame "${kind}" now`);
  }

  #onChallenge(body: Buffer): HandshakeStep {
    const introduction = readIntroduction(body);
    if (introduction.from !== this.#target || introduction.to !== this.#settings.self) {
      throw refuse('WRONG_TARGET', `dialled ${this.#target}, but ${introduction.from} answered`);
    }
    checkCluster(this.#settings, introduction);
    this.#challenge = Buffer.from(body);
    this.#acceptor = identityOf(introduction);
    return { send: { kind: 'proof', body: prove('dial', this.#settings, this.#hello, this.#challenge) }, peer: null };
  }

  #onWelcome(body: Buffer, challenge: Buffer): HandshakeStep {
    checkProof(body, prove('accept', this.#settings, this.#hello, challenge));
    return { send: null, peer: this.#acceptor };
  }
}

/** The side that accepted the connection. Has no side effects; throws `HandshakeRefused`. */
export class AcceptorHandshake {
  readonly #settings: HandshakeSettings;
  #hello: Buffer | null = null;
  #challenge: Buffer | null = null;
  #dialler: PeerIdentity | null = null;

  constructor(settings: HandshakeSettings) {
    this.#settings = settings;
  }

  receive(kind: FrameKind, body: Buffer): HandshakeStep {
    if (kind === 'refusal') throw refusedByPeer(body);
    if (kind === 'hello' && this.#hello === null) return this.#onHello(body);
    if (kind === 'proof' && this.#hello !== null && this.#challenge !== null) {
      return this.#onProof(body, this.#hello, this.#challenge);
    }
    throw refuse('MALFORMED', `an acceptor does not expect the frame "${kind}" now`);
  }

  #onHello(body: Buffer): HandshakeStep {
    const introduction = readIntroduction(body);
    const { self } = this.#settings;
    if (introduction.to !== self)
      throw refuse('WRONG_TARGET', `the peer dialled ${introduction.to}, but this is ${self}`);
    if (introduction.from === self) throw refuse('OWN_ID', `another node has the same id ${self}`);
    checkCluster(this.#settings, introduction);
    this.#hello = Buffer.from(body);
    this.#dialler = identityOf(introduction);
    this.#challenge = introduce(this.#settings, introduction.from);
    return { send: { kind: 'challenge', body: this.#challenge }, peer: null };
  }

  #onProof(body: Buffer, hello: Buffer, challenge: Buffer): HandshakeStep {
    checkProof(body, prove('dial', this.#settings, hello, challenge));
    return { send: { kind: 'welcome', body: prove('accept', this.#settings, hello, challenge) }, peer: this.#dialler };
  }
}

/** Tells the other side why it was refused. Contains only the code and its explanation. */
export function refusalFrame(refusal: { readonly code: string; readonly message: string }): HandshakeFrame {
  const body = JSON.stringify({ code: refusal.code, message: refusal.message.slice(0, nameLengthMax) });
  return { kind: 'refusal', body: Buffer.from(body) };
}

/** Two founded nodes must be members of the same cluster. A node without a cluster may still connect and ask. */
export function isForeignCluster(own: string | null, theirs: string | null): boolean {
  return own !== null && theirs !== null && own !== theirs;
}

function refuse(code: (typeof handshakeRefusals)[number], message: string): HandshakeRefused {
  return new HandshakeRefused({ code, message, byPeer: false });
}

function introduce(settings: HandshakeSettings, to: NodeId): Buffer {
  return Buffer.from(
    JSON.stringify({
      from: settings.self,
      to,
      cluster: settings.clusterId,
      nonce: settings.nonce.toString('base64'),
    }),
  );
}

function checkCluster(settings: HandshakeSettings, introduction: Introduction): void {
  if (!isForeignCluster(settings.clusterId, introduction.clusterId)) return;
  throw refuse(
    'WRONG_CLUSTER',
    `${introduction.from} belongs to cluster ${introduction.clusterId}, but ${settings.self} to cluster ${settings.clusterId}`,
  );
}

function prove(label: 'dial' | 'accept', settings: HandshakeSettings, hello: Buffer, challenge: Buffer): Buffer {
  const hmac = createHmac('sha256', settings.secret);
  // Each part is preceded by its length, so that different transcripts cannot produce the same bytes.
  for (const part of [Buffer.from(`instaface ${label}`), hello, challenge, settings.channelBinding]) {
    const length = Buffer.alloc(4);
    length.writeUInt32BE(part.length);
    hmac.update(length).update(part);
  }
  return hmac.digest();
}

function checkProof(given: Buffer, expected: Buffer): void {
  if (given.length === proofBytes && timingSafeEqual(given, expected)) return;
  throw refuse('WRONG_SECRET', 'the other side does not prove that it holds the cluster secret');
}

function identityOf(introduction: Introduction): PeerIdentity {
  return { id: introduction.from, clusterId: introduction.clusterId };
}

function refusedByPeer(body: Buffer): HandshakeRefused {
  const fields = readFields(body);
  const code = isName(fields['code']) ? fields['code'] : 'MALFORMED';
  const message = isName(fields['message']) ? fields['message'] : 'the other side gave no reason';
  return new HandshakeRefused({ code, message: `refused by the other side: ${message}`, byPeer: true });
}

function readIntroduction(body: Buffer): Introduction {
  const { from, to, cluster, nonce } = readFields(body);
  if (!isNodeId(from) || !isNodeId(to))
    throw refuse('MALFORMED', 'node ids are 1 to 64 letters, digits, ".", "_", "-"');
  if (cluster !== null && !isName(cluster)) throw refuse('MALFORMED', 'a cluster id is a short text or null');
  if (typeof nonce !== 'string' || Buffer.from(nonce, 'base64').length !== nonceBytes) {
    throw refuse('MALFORMED', `a nonce is ${nonceBytes} bytes in base64`);
  }
  return { from, to, clusterId: cluster };
}

function readFields(body: Buffer): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(body.toString('utf8'));
  } catch {
    throw refuse('MALFORMED', 'the body is not valid JSON');
  }
  if (typeof value !== 'object' || value === null) throw refuse('MALFORMED', 'the body is not an object');
  return value as Record<string, unknown>;
}

function isNodeId(value: unknown): value is NodeId {
  return typeof value === 'string' && nodeIdPattern.test(value);
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.length > 0 && value.length <= nameLengthMax;
}
