import { createHmac, timingSafeEqual } from 'node:crypto';
import * as is from '../collections/checks.ts';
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

/** What one side does next. The handshake is complete when `peer` is set. */
export interface HandshakeStep {
  readonly send?: HandshakeFrame;
  readonly expects?: FrameKind;
  readonly peer?: PeerIdentity;
}

/** The steps of one side. Each `yield` gives the body of the frame that it expects. */
type Steps = Generator<HandshakeStep, HandshakeStep, Buffer>;

const proofBytes = 32;
const nonceBytes = 32;
const nameLengthMax = 256;
const nodeIdPattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

/** One side of a handshake. Has no side effects; throws `HandshakeRefused`. */
export class Handshake {
  /** The frame with which the dialling side begins. */
  readonly hello: HandshakeFrame | undefined;
  readonly #steps: Steps;
  #step: HandshakeStep;

  /** `target` is the node that was dialled, or null on the accepting side. */
  constructor(settings: HandshakeSettings, target: NodeId | null) {
    this.#steps = target === null ? accepting(settings) : dialling(settings, target);
    this.#step = this.#steps.next().value;
    this.hello = this.#step.send;
  }

  receive(kind: FrameKind, body: Buffer): HandshakeStep {
    if (kind === 'refusal') throw refusedByPeer(body);
    if (kind !== this.#step.expects) throw refuse('MALFORMED', `this node does not expect the frame "${kind}" now`);
    return (this.#step = this.#steps.next(Buffer.from(body)).value);
  }
}

function* dialling(settings: HandshakeSettings, target: NodeId): Steps {
  const hello = introduce(settings, target);
  const challenge = yield { send: { kind: 'hello', body: hello }, expects: 'challenge' };
  const { peer, to } = readIntroduction(challenge);
  if (peer.id !== target || to !== settings.self)
    throw refuse('WRONG_TARGET', `dialled ${target}, but ${peer.id} answered`);
  checkCluster(settings, peer);
  const welcome = yield {
    send: { kind: 'proof', body: prove('dial', settings, hello, challenge) },
    expects: 'welcome',
  };
  checkProof(welcome, prove('accept', settings, hello, challenge));
  return { peer };
}

function* accepting(settings: HandshakeSettings): Steps {
  const { self } = settings;
  const hello = yield { expects: 'hello' };
  const { peer, to } = readIntroduction(hello);
  if (to !== self) throw refuse('WRONG_TARGET', `the peer dialled ${to}, but this is ${self}`);
  if (peer.id === self) throw refuse('OWN_ID', `another node has the same id ${self}`);
  checkCluster(settings, peer);
  const challenge = introduce(settings, peer.id);
  const proof = yield { send: { kind: 'challenge', body: challenge }, expects: 'proof' };
  checkProof(proof, prove('dial', settings, hello, challenge));
  return { send: { kind: 'welcome', body: prove('accept', settings, hello, challenge) }, peer };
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

function introduce({ clusterId, nonce, self }: HandshakeSettings, to: NodeId): Buffer {
  return Buffer.from(JSON.stringify({ from: self, to, cluster: clusterId, nonce: nonce.toString('base64') }));
}

function checkCluster({ clusterId, self }: HandshakeSettings, peer: PeerIdentity): void {
  if (!isForeignCluster(clusterId, peer.clusterId)) return;
  throw refuse('WRONG_CLUSTER', `${peer.id} belongs to cluster ${peer.clusterId}, but ${self} to cluster ${clusterId}`);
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

function refusedByPeer(body: Buffer): HandshakeRefused {
  const fields = readFields(body);
  const code = isName(fields['code']) ? fields['code'] : 'MALFORMED';
  const message = isName(fields['message']) ? fields['message'] : 'the other side gave no reason';
  return new HandshakeRefused({ code, message: `refused by the other side: ${message}`, byPeer: true });
}

function readIntroduction(body: Buffer): { readonly peer: PeerIdentity; readonly to: NodeId } {
  const { from, to, cluster, nonce } = readFields(body);
  if (!isNodeId(from) || !isNodeId(to))
    throw refuse('MALFORMED', 'node ids are 1 to 64 letters, digits, ".", "_", "-"');
  if (cluster !== null && !isName(cluster)) throw refuse('MALFORMED', 'a cluster id is a short text or null');
  if (typeof nonce !== 'string' || Buffer.from(nonce, 'base64').length !== nonceBytes) {
    throw refuse('MALFORMED', `a nonce is ${nonceBytes} bytes in base64`);
  }
  return { peer: { id: from, clusterId: cluster }, to };
}

function readFields(body: Buffer): Readonly<Record<string, unknown>> {
  const fields = is.parsed(is.record, () => body.toString('utf8'));
  if (fields === null) throw refuse('MALFORMED', 'the body is not a JSON object');
  return fields;
}

function isNodeId(value: unknown): value is NodeId {
  return typeof value === 'string' && nodeIdPattern.test(value);
}

function isName(value: unknown): value is string {
  return typeof value === 'string' && value.length > 0 && value.length <= nameLengthMax;
}
