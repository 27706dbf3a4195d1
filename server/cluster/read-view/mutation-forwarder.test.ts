// Goal: a mutation is reported as failed only if no copy of it can take effect. Method: scripted answers of the leader, and a manual clock.
import { expect, test, vi } from 'vitest';
import { LinkError, type RequestFailure } from '#consensus/transport/links.ts';
import type { CommandRequest } from '#server/graph/evaluation/command.ts';
import { GraphError } from '#server/graph/errors.ts';
import type { LogIndex, NodeId } from '#server/graph/identifiers.ts';
import { socialDeclarations } from '#server/graph/testing/social-declarations.ts';
import { uuidV7TimeMs } from '../leader/idempotency-key.ts';
import type { MutationAnswer } from '../node-service.ts';
import { forOtherNode } from '../protocol/forward-protocol.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble, self } from '../testing/raft-double.ts';
import { AppliedProgress } from './applied-progress.ts';
import { MutationForwarder, TracedCommands, newKey } from './mutation-forwarder.ts';

const leader = 'n2' as NodeId;
const commit = { index: 7, term: 3, leader, time: 5, replayed: false };
const done = { kind: 'done', commit, results: [{ id: 1, changed: true }] };

type Reply = object | RequestFailure;

/** The payload of a command or of a request about one. */
interface Sent {
  readonly request?: CommandRequest;
  readonly idempotencyKey?: string;
  readonly waitMs: number;
}

class Bench {
  readonly clock = new ManualClock();
  readonly #status = { ...new RaftDouble().status(), role: 'follower' as const, leader };
  readonly raftStatus = new RaftStatusWatch(this.clock, this.#status);
  readonly progress = new AppliedProgress(this.clock, 6 as LogIndex);
  isMember = true;
  /** The answer of this node while it leads. */
  readonly statusHere = vi.fn(() => Promise.reject(new Error('this node is not the leader')));
  readonly keysSent: string[] = [];
  /** How long leaders were asked to work on each request. */
  readonly waitsMs: number[] = [];
  readonly answered: number[] = [];
  readonly #forwarder: MutationForwarder;

  /** The last reply is repeated for all further requests. */
  constructor(replies: Reply[]) {
    const request = async (_to: NodeId, _channel: string, payload: unknown): Promise<unknown> => {
      const { request: command, idempotencyKey, waitMs } = payload as Sent;
      this.waitsMs.push(waitMs);
      this.keysSent.push(command?.idempotencyKey ?? idempotencyKey ?? '');
      const reply = replies.length > 1 ? replies.shift() : replies[0];
      if (reply instanceof Error) throw reply;
      if (typeof reply === 'object') return reply;
      throw new LinkError({ kind: reply ?? 'unsent', code: 'LINK', message: 'the test said so' });
    };
    this.#forwarder = new MutationForwarder({
      log: { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} },
      self,
      links: { self, request, isPlugged: () => true, states: () => [] },
      declarations: socialDeclarations,
      raftStatus: this.raftStatus,
      progress: this.progress,
      clock: this.clock,
      mutationDeadlineMs: 1_800,
      isMember: () => this.isMember,
      traced: new TracedCommands(null),
      submit: () => Promise.reject(new Error('this node is not the leader')),
      status: this.statusHere,
      onAnswered: (index) => this.answered.push(index),
    });
  }

  mutate(idempotencyKey: string | null = null, operations = 1): Promise<MutationAnswer | GraphError> {
    const operation = { kind: 'create-entity', type: 'User', properties: { handle: 'ada', name: 'Ada' } } as const;
    const request = {
      command: { operations: Array.from({ length: operations }, () => operation) },
      idempotencyKey,
      requestId: 'test',
      traceparent: null,
    };
    return this.#forwarder.mutate(request).catch((error: unknown) => error as GraphError);
  }

  status(): Promise<unknown> {
    return this.#forwarder.mutationStatus('a key').catch((error: unknown) => error);
  }

  lead(): void {
    this.raftStatus.update({ ...this.#status, role: 'leader', leader: self });
  }

  follow(other: NodeId): void {
    this.raftStatus.update({ ...this.#status, leader: other });
  }

  loseLeader(hasQuorum: boolean): void {
    this.raftStatus.update({ ...this.#status, leader: null, hasQuorum });
  }
}

test('a mutation is sent again under its key until a leader answers', async () => {
  const bench = new Bench(['closed', { kind: 'moved', appended: true }, 'unsent', done]);
  const answer = bench.mutate();
  await bench.clock.advance(500);
  bench.progress.advance(7 as LogIndex);
  expect(await answer).toMatchObject({ commit: { index: 7 } });
  expect(bench.keysSent).toHaveLength(4);
  expect(new Set(bench.keysSent).size).toBe(1);
});

test('a new leader that is known by the time the former one is out is asked at once', async () => {
  const bench = new Bench(['timeout', done]);
  const answer = bench.mutate();
  // The new leader becomes known while the former one is being asked. That request is abandoned, and the next one goes out without a wait.
  bench.follow('n3' as NodeId);
  await bench.clock.settle();
  bench.progress.advance(7 as LogIndex);
  expect(await answer).toMatchObject({ commit: { index: 7 } });
  expect(bench.clock.monotonicMs()).toBe(0);
});

test('a node that was paused asks once more, although the deadline has passed', async () => {
  const bench = new Bench(['closed', done]);
  const answer = bench.mutate();
  bench.clock.pause(6_000);
  bench.progress.advance(7 as LogIndex);
  await bench.clock.settle();
  expect(await answer).toMatchObject({ commit: { index: 7 } });
  const lost = new Bench(['closed']);
  const unknown = lost.mutate();
  lost.clock.pause(6_000);
  await lost.clock.advance(1_000);
  expect(await unknown).toMatchObject({ code: 'OUTCOME_UNKNOWN' });
});

test('it is answered when this node has applied it, so that it can be read here', async () => {
  const bench = new Bench([done]);
  let answer: unknown = null;
  void bench.mutate().then((value) => {
    answer = value;
  });
  await bench.clock.advance(100);
  expect(answer).toBeNull();
  bench.progress.advance(7 as LogIndex);
  await bench.clock.settle();
  expect(answer).toMatchObject({ commit: { index: 7 } });
  expect(bench.answered).toEqual([7]);
});

test('it is answered without that by a node that was removed meanwhile: it is committed', async () => {
  const bench = new Bench([done]);
  const answer = bench.mutate();
  await bench.clock.advance(100);
  bench.isMember = false;
  await bench.clock.advance(200);
  expect(await answer).toMatchObject({ commit: { index: 7 } });
  expect(bench.clock.monotonicMs()).toBe(300);
});

test('it is answered at its deadline although this node is behind: it is committed', async () => {
  const bench = new Bench([done]);
  const answer = bench.mutate();
  await bench.clock.advance(2_000);
  expect(await answer).toMatchObject({ commit: { index: 7 } });
});

test.each([
  ['unsent', 'unsent', 'NO_LEADER'],
  ['turned away by one that does not lead', { kind: 'moved', appended: false }, 'NO_LEADER'],
  ['lost on a closed link', 'closed', 'OUTCOME_UNKNOWN'],
  ['without an answer in time', 'timeout', 'OUTCOME_UNKNOWN'],
  ['appended by a leader that was deposed', { kind: 'moved', appended: true }, 'OUTCOME_UNKNOWN'],
  ['appended and not committed in time', { kind: 'unknown' }, 'OUTCOME_UNKNOWN'],
  ['rejected for good', { kind: 'rejected', code: 'DATABASE_BEHIND', message: 'full' }, 'DATABASE_BEHIND'],
  [
    'that only the leader finds invalid',
    forOtherNode({ kind: 'rejected', code: 'BAD_INPUT', message: 'operation 1 is of no known kind' }),
    'SCHEMA_DIFFERS',
  ],
  ['refused by the graph', { kind: 'refused', commit, code: 'CONFLICT', message: 'taken' }, 'CONFLICT'],
] as const)('a mutation that is %s fails with its own code', async (_what, reply, code) => {
  const bench = new Bench([reply]);
  const answer = bench.mutate();
  await bench.clock.advance(2_100);
  expect(await answer).toMatchObject({ code, details: { idempotencyKey: bench.keysSent[0] } });
});

test('one lost copy makes every later rejection uncertain', async () => {
  const message = 'the mutation was not written to the log in time; it did not take effect';
  const bench = new Bench(['closed', { kind: 'rejected', code: 'DEADLINE_EXCEEDED', message }]);
  const answer = bench.mutate();
  await bench.clock.advance(500);
  const error = await answer;
  expect(error).toMatchObject({ code: 'OUTCOME_UNKNOWN', message: expect.stringContaining('DEADLINE_EXCEEDED') });
  // What holds for one attempt would contradict the code.
  expect(error).not.toMatchObject({ message: expect.stringContaining('did not take effect') });
});

test.each([
  ['appended', 'answers so'],
  ['was asked for', 'says nothing'],
] as const)(
  'what a leader %s before it was deposed may have happened, whatever the next one says',
  async (_what, how) => {
    const rejected = { kind: 'rejected', code: 'OVERLOADED', message: 'full' };
    const silence = new Promise(() => undefined);
    const bench = new Bench([how === 'answers so' ? { kind: 'moved', appended: true } : silence, rejected]);
    const answer = bench.mutate('a key');
    await bench.clock.settle();
    bench.follow('n3' as NodeId);
    await bench.clock.advance(500);
    expect(await answer).toMatchObject({ code: 'OUTCOME_UNKNOWN', details: { idempotencyKey: 'a key' } });
    expect(bench.keysSent).toEqual(['a key', 'a key']);
  },
);

test('a large command is waited for longer once a leader has it', async () => {
  const replies: Reply[] = [];
  const bench = new Bench(replies);
  replies.push(new Promise((resolve) => bench.clock.after(15_000, () => resolve(done))));
  bench.progress.advance(7 as LogIndex);
  const answer = bench.mutate(null, 1_000);
  await bench.clock.advance(15_000);
  expect(await answer).toMatchObject({ commit: { index: 7 } });
  replies[0] = done;
  await bench.mutate();
  const [large = 0, small = 0] = bench.waitsMs;
  expect(large).toBeGreaterThan(15_000);
  expect(large).toBeLessThan(60_000);
  expect(small).toBeLessThan(1_800);
});

test('a large command that no leader takes fails as soon as a small one', async () => {
  const bench = new Bench(['unsent']);
  const answer = bench.mutate(null, 1_000);
  await bench.clock.advance(1_900);
  expect(await answer).toMatchObject({ code: 'NO_LEADER' });
});

test.each(['KEY_EXPIRED', 'BAD_INPUT'])(
  'a key that this node made by a wrong clock (%s) is made again by the time of the log, once; one of the client is not',
  async (code) => {
    const logTimeMs = 1_790_000_000_000;
    const refusal = { kind: 'rejected', code, message: 'out of time', details: { logTimeMs } };
    const bench = new Bench([refusal, done]);
    bench.progress.advance(7 as LogIndex);
    expect(await bench.mutate()).toMatchObject({ commit: { index: 7 } });
    expect(bench.keysSent.map(uuidV7TimeMs)).toEqual([expect.any(Number), logTimeMs]);

    const stubborn = new Bench([refusal]);
    expect(await stubborn.mutate()).toMatchObject({ code });
    expect(stubborn.keysSent).toHaveLength(2);
    expect(await stubborn.mutate('of the client')).toMatchObject({ code, details: { logTimeMs } });
    expect(stubborn.keysSent.slice(2)).toEqual(['of the client']);
  },
);

test('without a majority in sight it says so, at its deadline and not later', async () => {
  const bench = new Bench(['unsent']);
  bench.loseLeader(false);
  const answer = bench.mutate();
  let isOver = false;
  void answer.then(() => {
    isOver = true;
  });
  await bench.clock.advance(1_700);
  expect(isOver).toBe(false);
  await bench.clock.advance(200);
  expect(await answer).toMatchObject({ code: 'NO_QUORUM' });
});

test('what became of a mutation is asked once where the leader says why it cannot tell', async () => {
  const away = new LinkError({ kind: 'answered', code: 'DATABASE_UNAVAILABLE', message: 'the database is away' });
  const bench = new Bench([away]);
  expect(await bench.status()).toMatchObject({ code: 'DATABASE_UNAVAILABLE' });
  expect(bench.keysSent).toEqual(['a key']);
});

test('a node that stops leading while it looks a mutation up asks the next leader', async () => {
  const answer = { status: 'UNKNOWN', recorded: null };
  const bench = new Bench([{ kind: 'status', answer }]);
  bench.lead();
  bench.statusHere.mockImplementation(() => {
    bench.follow(leader);
    return Promise.reject(new GraphError('NO_LEADER', 'this node is no longer the leader'));
  });
  expect(await bench.status()).toEqual(answer);
  expect(bench.keysSent).toEqual(['a key']);
});

test('a mutation is answered at once where so many wait for the log that nobody else may', async () => {
  const bench = new Bench([done]);
  const waiting = 65_536;
  for (let nth = 0; nth < waiting; nth += 1) void bench.progress.whenApplied(9 as LogIndex, 1e9);
  const answer = bench.mutate();
  await bench.clock.settle();
  expect(await answer).toMatchObject({ commit: { index: 7 } });
});

test('a committed mutation is answered at once by a node that stops, and applies nothing any more', async () => {
  const bench = new Bench([done]);
  bench.progress.stop();
  const answer = bench.mutate();
  await bench.clock.settle();
  expect(await answer).toMatchObject({ commit: { index: 7 } });
});

test('keys carry the time at which they are made, and none comes twice', () => {
  const before = Date.now();
  const keys = Array.from({ length: 1_000 }, () => newKey());
  const after = Date.now();
  expect(new Set(keys).size).toBe(keys.length);
  for (const key of keys) {
    expect(uuidV7TimeMs(key)).toBeGreaterThanOrEqual(before);
    expect(uuidV7TimeMs(key)).toBeLessThanOrEqual(after);
  }
});

test('a key can be made for another time, such as that of the log', () => {
  expect(uuidV7TimeMs(newKey(1_790_000_000_000))).toBe(1_790_000_000_000);
});
