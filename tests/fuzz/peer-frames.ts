// Goal: no bytes on the port for links end a node or get past the handshake. No frames of a peer that has the secret, but sends invalid
// content, end the node or reach the graph. Method: valid frames are mutated at random and sent to a node process. Bodies of Raft messages
// are decoded in this process.
import assert from 'node:assert';
import { createHash } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { Packr } from 'msgpackr';
import type { Message, NodeId } from '#consensus/core/types.ts';
import { checkMessage } from '#consensus/driver/check-message.ts';
import { frameHeaderBytes, frameOf, FrameReader, decodePayload } from '#consensus/transport/frame.ts';
import type { Frame, FrameHead } from '#consensus/transport/frame.ts';
import { Handshake, HandshakeRefused } from '#consensus/transport/handshake.ts';
import { Random } from '../simulation/random.ts';
import { mutated } from './mutator.ts';
import { waitFor } from '#tests/support/wait.ts';

/** Not a member: nodes trust the terms in a member's messages, and Raft does not protect a cluster against its own members. */
const self = 'n9' as NodeId;
const target = 'n1' as NodeId;
const framesPerBatch = 32;
const strangersAtOnce = 16;
const openBoundMs = 10_000;
const quietMs = 20;

const packr = new Packr({ useRecords: false, variableMapSize: true });
const bodyOf = (value: unknown): Buffer => Buffer.from(packr.pack(value));

const voteRequest = {
  from: self,
  to: target,
  term: 1,
  kind: 'vote-request',
  lastIndex: 3,
  lastTerm: 1,
  transfer: false,
};
const raftBodies: readonly Buffer[] = [
  voteRequest,
  { ...voteRequest, kind: 'pre-vote-request' },
  {
    from: self,
    to: target,
    term: 1,
    kind: 'append-request',
    previousIndex: 1,
    previousTerm: 1,
    commit: 1,
    entries: [{ index: 2, term: 1, kind: 'command', data: Buffer.from('entry') }],
  },
  { from: self, to: target, term: 1, kind: 'append-response', success: true, index: 2, hintIndex: 0, hintTerm: 0 },
  { from: self, to: target, term: 1, kind: 'heartbeat-request', commit: 1, readNumber: 2 },
  {
    from: self,
    to: target,
    term: 1,
    kind: 'snapshot-request',
    mark: { index: 1, term: 1, configuration: { voters: ['n1'], learners: [] } },
  },
].map(bodyOf);

const frame = (kind: FrameHead['kind'], channel: FrameHead['channel'], value: unknown): Buffer =>
  frameOf({ kind, channel, correlation: 7 }, bodyOf(value));
/** Requests and messages that, as long as they are valid, change neither the graph nor the cluster. */
const memberFrames: readonly Buffer[] = [
  frame('request', 'forward', { kind: 'status', idempotencyKey: 'k', waitMs: 5 }),
  frame('request', 'forward', {
    kind: 'command',
    waitMs: 5,
    request: { idempotencyKey: 'k', hash: 'h', command: { kind: 'nothing' } },
  }),
  frame('request', 'fill', {
    keys: [
      { kind: 'entity', id: 4096 },
      { kind: 'count', from: 4096, type: 'friend' },
    ],
    queries: [],
    min: 0,
    waitMs: 5,
  }),
  frame('message', 'fill', { term: 1, materialized: 1, compactTo: 1 }),
  frame('message', 'monitor', { about: 'report', report: { id: self, role: 'FOLLOWER', term: 1 }, watching: true }),
  frame('request', 'monitor', { about: 'probe' }),
  frame('response', 'fill', { values: [], label: 1, results: [], resultsLabel: 1, statements: 0 }),
  frame('failure', 'forward', { code: 'BUSY', message: 'm', details: {} }),
  frameOf({ kind: 'ping', channel: 'monitor', correlation: 3 }, Buffer.alloc(0)),
];

export interface PeerTarget {
  readonly host: string;
  readonly port: number;
  readonly clusterId: string;
  readonly secret: string;
}

export interface FrameFuzz {
  readonly strangers: number;
  readonly frames: number;
  readonly bodies: number;
  /** Connections that the node closed because of what was sent. */
  readonly refused: number;
  readonly findings: readonly string[];
}

/**
 * Sends a fiftieth of the frames before the handshake, each on its own connection, and half of them after it. The rest are bodies of Raft
 * messages.
 */
export async function fuzzFrames(options: {
  readonly peerTarget: PeerTarget;
  readonly seed: number;
  readonly count: number;
  readonly onProgress?: () => void;
}): Promise<FrameFuzz> {
  const { peerTarget, seed, count, onProgress = () => {} } = options;
  const random = new Random(seed);
  const strangers = Math.ceil(count / 50);
  const frames = Math.ceil(count / 2);
  const bodies = count - strangers - frames;
  const findings: string[] = [];
  await fuzzAsStranger({ peerTarget, count: strangers, random, findings });
  onProgress();
  const refused = await fuzzAsPeer({ peerTarget, count: frames, random, findings, onProgress });
  fuzzBodies({ count: bodies, random, findings });
  return { strangers, frames, bodies, refused, findings };
}

interface Share {
  readonly peerTarget: PeerTarget;
  readonly count: number;
  readonly random: Random;
  readonly findings: string[];
}

async function fuzzAsStranger({ peerTarget, count, random, findings }: Share): Promise<void> {
  let begun = 0;
  const work = async (): Promise<void> => {
    while (begun < count) {
      begun += 1;
      const nonce = createHash('sha256').update(String(begun)).digest();
      const hello =
        new Handshake(settingsOf({ ...peerTarget, secret: 'a guess' }, nonce), target).hello ?? assert.fail();
      const truly = [
        frameOf({ kind: hello.kind, channel: 'raft', correlation: 0 }, hello.body),
        frameOf({ kind: 'proof', channel: 'raft', correlation: 0 }, nonce),
      ];
      // The first frame may stay valid, so that the second one reaches a node that waits for a proof.
      const bytes = Buffer.concat(
        truly.map((each, nth) =>
          nth === 0 && random.below(2) === 0 ? each : mutated(each, truly.concat(memberFrames), random),
        ),
      );
      const received = await strangerReceives(peerTarget, bytes);
      if (received.includes('welcome')) findings.push(`a stranger was let in with ${bytes.toString('hex')}`);
      if (received.includes('unreachable')) findings.push('the node no longer takes connections');
      if (findings.length > 10) return;
    }
  };
  await Promise.all(Array.from({ length: strangersAtOnce }, work));
}

/** Returns the kinds of the frames that the node sent back, until it was quiet or closed the connection. */
function strangerReceives(peerTarget: PeerTarget, bytes: Buffer): Promise<readonly string[]> {
  return new Promise((resolve) => {
    const received: string[] = [];
    const reader = new FrameReader({ frameBytesMax: 65_536, onFrame: ({ kind }) => received.push(kind) });
    const socket = connect({ host: peerTarget.host, port: peerTarget.port, allowHalfOpen: true });
    let isConnected = false;
    const end = (): void => {
      clearTimeout(deadline);
      clearTimeout(quiet);
      if (!isConnected) received.push('unreachable');
      resolve(received);
      // Closes with a reset, so that the local port is free again at once.
      socket.resetAndDestroy();
    };
    const deadline = setTimeout(end, openBoundMs);
    // After a truncated frame the node waits for the rest, for longer than a fuzzer can.
    let quiet: NodeJS.Timeout | undefined;
    socket.on('connect', () => {
      isConnected = true;
      quiet = setTimeout(end, quietMs);
      socket.write(bytes);
    });
    socket.on('data', (chunk: Buffer) => reader.push(chunk));
    socket.on('end', end);
    socket.on('error', end);
  });
}

async function fuzzAsPeer(share: Share & { readonly onProgress: () => void }): Promise<number> {
  const { peerTarget, count, random, findings, onProgress } = share;
  let refused = 0;
  let peer = await openAsPeer(peerTarget);
  for (let sent = 0; sent < count && findings.length === 0; sent += framesPerBatch) {
    const frames = Array.from({ length: framesPerBatch }, () => mutatedFrame(random));
    if (peer.isClosed()) {
      refused += 1;
      try {
        peer = await openAsPeer(peerTarget);
      } catch (error) {
        findings.push(`the node did not take its peer again: ${String(error)}`);
        return refused;
      }
    }
    await peer.write(Buffer.concat(frames));
    if (sent % (framesPerBatch * Math.ceil(count / framesPerBatch / 100)) === 0) onProgress();
  }
  // A node that had no processor meanwhile has read none of the frames yet.
  if (refused === 0) refused = Number(await waitFor('a refusal', peer.isClosed).catch(() => false));
  peer.close();
  return refused;
}

/** Most frames keep a valid header. Otherwise the first of them would close the connection, and the rest would not be read. */
function mutatedFrame(random: Random): Buffer {
  const original = random.pick(memberFrames);
  if (random.below(200) === 0) return mutated(original, memberFrames, random);
  const body = mutated(original.subarray(frameHeaderBytes), memberFrames, random);
  const whole = Buffer.concat([original.subarray(0, frameHeaderBytes), body]);
  whole.writeUInt32BE(whole.length - 4, 0);
  return whole;
}

interface OpenPeer {
  readonly isClosed: () => boolean;
  /** Resolves when the bytes are sent, or the connection is closed. */
  write(bytes: Buffer): Promise<void>;
  close(): void;
}

function openAsPeer(peerTarget: PeerTarget): Promise<OpenPeer> {
  return new Promise((resolve, reject) => {
    const socket: Socket = connect(peerTarget.port, peerTarget.host);
    const handshake = new Handshake(
      settingsOf(peerTarget, createHash('sha256').update(String(Math.random())).digest()),
      target,
    );
    let isOpen = false;
    const deadline = setTimeout(() => socket.destroy(new Error('no handshake in time')), openBoundMs);
    const send = (head: FrameHead['kind'], body: Buffer): void => {
      socket.write(frameOf({ kind: head, channel: 'raft', correlation: 0 }, body));
    };
    const onFrame = (received: Frame): void => {
      if (isOpen) return;
      const step = handshake.receive(received.kind, received.bytes.subarray(received.start, received.end));
      if (step.send !== undefined) send(step.send.kind, step.send.body);
      if (step.peer === undefined) return;
      isOpen = true;
      clearTimeout(deadline);
      resolve({
        isClosed: () => socket.destroyed || socket.readableEnded,
        write: (bytes) =>
          new Promise((done) => {
            if (socket.destroyed || socket.write(bytes)) setImmediate(done);
            else socket.once('drain', done).once('close', done);
          }),
        close: () => socket.destroy(),
      });
    };
    const reader = new FrameReader({ frameBytesMax: 32 * 1024 * 1024, onFrame });
    socket.on('connect', () => send('hello', (handshake.hello ?? assert.fail()).body));
    socket.on('data', (chunk: Buffer) => {
      try {
        reader.push(chunk);
      } catch (error) {
        socket.destroy(error instanceof HandshakeRefused ? error : new Error(String(error)));
      }
    });
    socket.on('error', reject);
    socket.on('close', () => {
      clearTimeout(deadline);
      reject(new Error('the node closed the connection'));
    });
  });
}

function settingsOf({ clusterId, secret }: PeerTarget, nonce: Buffer): ConstructorParameters<typeof Handshake>[0] {
  return { self, clusterId, secret, nonce, channelBinding: Buffer.alloc(0) };
}

/** Checks that only complete messages reach Raft, whatever was sent. */
function fuzzBodies({ count, random, findings }: Omit<Share, 'peerTarget'>): void {
  for (let nth = 0; nth < count && findings.length === 0; nth += 1) {
    const bytes = mutated(random.pick(raftBodies), raftBodies, random);
    const payload = payloadOf(bytes);
    try {
      const message = checkMessage(payload, { from: self, to: target });
      if (message !== null && !isWhole(message)) findings.push(`taken for a message: ${bytes.toString('hex')}`);
    } catch (error) {
      findings.push(`${String(error)} at ${bytes.toString('hex')}`);
    }
  }
}

/** Returns undefined if the bytes are not valid msgpack. A node then closes the link. */
function payloadOf(bytes: Buffer): unknown {
  try {
    return decodePayload({ kind: 'message', channel: 'raft', correlation: 0, bytes, start: 0, end: bytes.length });
  } catch {
    return undefined;
  }
}

function isWhole(message: Message): boolean {
  const { from, to, term } = message;
  const entries = message.kind === 'append-request' ? message.entries : [];
  return (
    from === self &&
    to === target &&
    Number.isSafeInteger(term) &&
    entries.every(({ index, data }) => Number.isSafeInteger(index) && data instanceof Uint8Array)
  );
}
