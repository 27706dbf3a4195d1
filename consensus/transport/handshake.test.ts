import assert from 'node:assert';
import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../core/types.ts';
import { Handshake, HandshakeRefused } from './handshake.ts';
import type { HandshakeFrame, HandshakeSettings, PeerIdentity } from './handshake.ts';

const n1 = 'n1' as NodeId;
const n2 = 'n2' as NodeId;
const n3 = 'n3' as NodeId;

function settings(self: NodeId, changes: Partial<HandshakeSettings> = {}): HandshakeSettings {
  return {
    self,
    clusterId: 'cluster-a',
    secret: 'the secret',
    nonce: randomBytes(32),
    channelBinding: Buffer.alloc(0),
    ...changes,
  };
}

interface Outcome {
  readonly dialled: PeerIdentity | string;
  readonly accepted: PeerIdentity | string;
  readonly sentByDialler: readonly HandshakeFrame[];
}

/** Exchanges frames until both sides are done or one refuses. A refusal is returned as its code. */
function converse(dialler: Handshake, acceptor: Handshake): Outcome {
  const sentByDialler = [dialler.hello ?? assert.fail()];
  let accepted: PeerIdentity | string = 'waiting';
  let dialled: PeerIdentity | string = 'waiting';
  try {
    for (let round = 0; round < 2; round += 1) {
      const frame = sentByDialler[round];
      if (frame === undefined) break;
      const answer = acceptor.receive(frame.kind, frame.body);
      accepted = answer.peer ?? accepted;
      if (answer.send === undefined) break;
      try {
        const step = dialler.receive(answer.send.kind, answer.send.body);
        dialled = step.peer ?? dialled;
        if (step.send !== undefined) sentByDialler.push(step.send);
      } catch (error) {
        dialled = codeOf(error);
      }
    }
  } catch (error) {
    accepted = codeOf(error);
  }
  return { dialled, accepted, sentByDialler };
}

function codeOf(error: unknown): string {
  if (error instanceof HandshakeRefused) return error.code;
  throw error;
}

describe('the handshake', () => {
  it('tells each side who the other is', () => {
    const outcome = converse(new Handshake(settings(n1), n2), new Handshake(settings(n2), null));
    expect(outcome.dialled).toEqual({ id: n2, clusterId: 'cluster-a' });
    expect(outcome.accepted).toEqual({ id: n1, clusterId: 'cluster-a' });
  });

  it('accepts a node that has no cluster yet, on either side', () => {
    const empty = { clusterId: null };
    const dials = converse(new Handshake(settings(n1, empty), n2), new Handshake(settings(n2), null));
    expect(dials.accepted).toMatchObject({ id: n1, clusterId: null });
    const isDialled = converse(new Handshake(settings(n1), n2), new Handshake(settings(n2, empty), null));
    expect(isDialled.dialled).toMatchObject({ id: n2, clusterId: null });
  });

  it('is refused by the acceptor if the dialler does not know the secret', () => {
    const wrong = settings(n1, { secret: 'a guess' });
    expect(converse(new Handshake(wrong, n2), new Handshake(settings(n2), null)).accepted).toBe('WRONG_SECRET');
  });

  it('is refused by the dialler if the acceptor does not know the secret', () => {
    const dialler = new Handshake(settings(n1), n2);
    const acceptor = new Handshake(settings(n2), null);
    const hello = dialler.hello ?? assert.fail();
    const challenge = acceptor.receive(hello.kind, hello.body).send;
    dialler.receive('challenge', challenge?.body ?? Buffer.alloc(0));
    expect(() => dialler.receive('welcome', Buffer.alloc(32, 9))).toThrow(HandshakeRefused);
  });

  it('sends an unauthenticated peer nothing that was computed from the secret', () => {
    const nonce = randomBytes(32);
    const acceptor = new Handshake(settings(n2, { nonce }), null);
    const same = new Handshake(settings(n2, { nonce, secret: 'another' }), null);
    const hello = new Handshake(settings(n1), n2).hello ?? assert.fail();
    expect(acceptor.receive('hello', hello.body)).toEqual(same.receive('hello', hello.body));
  });

  it('is refused between nodes of different clusters', () => {
    const other = settings(n1, { clusterId: 'cluster-b' });
    expect(converse(new Handshake(other, n2), new Handshake(settings(n2), null)).accepted).toBe('WRONG_CLUSTER');
  });

  it('is refused if another node was meant, or if both have the same id', () => {
    const meant = converse(new Handshake(settings(n1), n3), new Handshake(settings(n2), null));
    expect(meant.accepted).toBe('WRONG_TARGET');
    const own = converse(new Handshake(settings(n2), n2), new Handshake(settings(n2), null));
    expect(own.accepted).toBe('OWN_ID');
  });

  it('rejects recorded frames of an earlier handshake', () => {
    const recorded = converse(new Handshake(settings(n1), n2), new Handshake(settings(n2), null));
    const acceptor = new Handshake(settings(n2), null);
    const [hello, proof] = recorded.sentByDialler;
    acceptor.receive('hello', hello?.body ?? Buffer.alloc(0));
    expect(() => acceptor.receive('proof', proof?.body ?? Buffer.alloc(0))).toThrow(/does not prove/);
  });

  it('rejects its own proof if it is sent back', () => {
    const dialler = new Handshake(settings(n1), n2);
    const hello = dialler.hello ?? assert.fail();
    const challenge = new Handshake(settings(n2), null).receive('hello', hello.body).send;
    const proof = dialler.receive('challenge', challenge?.body ?? Buffer.alloc(0)).send;
    expect(() => dialler.receive('welcome', proof?.body ?? Buffer.alloc(0))).toThrow(/does not prove/);
  });

  it('is refused if the two sides have different TLS sessions, as with a man in the middle', () => {
    const near = settings(n1, { channelBinding: Buffer.from('session 1') });
    const far = settings(n2, { channelBinding: Buffer.from('session 2') });
    expect(converse(new Handshake(near, n2), new Handshake(far, null)).accepted).toBe('WRONG_SECRET');
  });

  it('is refused after frames in the wrong order or with invalid bodies', () => {
    const bodies = [
      '',
      '{',
      '7',
      'null',
      '{}',
      '{"from":"n1","to":"n2","cluster":7,"schema":"s","nonce":""}',
      '{"from":"../n1"}',
    ];
    for (const body of bodies) {
      const acceptor = new Handshake(settings(n2), null);
      expect(() => acceptor.receive('hello', Buffer.from(body)), body).toThrow(HandshakeRefused);
    }
    expect(() => new Handshake(settings(n2), null).receive('proof', Buffer.alloc(32))).toThrow(/does not expect/);
    expect(() => new Handshake(settings(n2), null).receive('message', Buffer.alloc(1))).toThrow(/does not expect/);
    expect(() => new Handshake(settings(n1), n2).receive('welcome', Buffer.alloc(32))).toThrow(/does not expect/);
  });
});
