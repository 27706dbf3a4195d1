import { expect, test } from 'vitest';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { LastTouched } from '#server/cache/last-touched.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { logged } from '#server/graph/testing/logged.ts';
import type { ReadSession } from '../node-service.ts';
import { RaftStatusWatch } from '../raft-status.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { RaftDouble } from '../testing/raft-double.ts';
import { AppliedProgress } from './applied-progress.ts';
import type { FetchOptions, Fills } from './fills.ts';
import type { NodeIndexes } from './memory-queries.ts';
import { NodeReadSession, ReadGate } from './read-session.ts';

const zero = 0 as LogIndex;
const schema = { declarations: { entities: new Map(), associations: new Map(), digest: '' }, checkUsable() {} };

function sessionOver(cache: GraphCache, clock: ManualClock, fills: object = {}): NodeReadSession {
  return new NodeReadSession({
    client: 'ada',
    cache,
    touched: new LastTouched(1_000),
    indexes: {} as NodeIndexes,
    schema,
    // Only the given ones are used.
    fills: fills as Fills,
    progress: new AppliedProgress(clock, zero),
    clock,
    willArrive: () => true,
    floor: zero,
    isLocal: false,
    deadline: clock.monotonicMs() + 5_000,
    waitedMs: 0,
  });
}

test('what a mutation took is not missing for the look at what it did', async () => {
  const clock = new ManualClock();
  const deadlines: number[] = [];
  const answered = (options: FetchOptions): void => void deadlines.push(options.deadline);
  const fills = {
    load: async (_held: unknown, _keys: unknown, options: FetchOptions) => (answered(options), zero),
    query: async () => ({ asOfIndex: zero, results: [] }),
  };
  const cache = new GraphCache({ bytesMax: 1_000, horizon: zero });
  const session = sessionOver(cache, clock, fills);
  await clock.advance(20_000);
  await session.advance(zero);
  await session.fetch([], []);
  expect(deadlines).toEqual([25_000]);
});

test('a fill takes along only those keys of the read-ahead that are not in memory', async () => {
  const loaded: unknown[] = [];
  const fills = {
    load: async (_held: unknown, keys: readonly unknown[]) => (loaded.push(...keys), zero),
    query: async () => ({ asOfIndex: zero, results: [] }),
  };
  const from = 4_096 as EntityId;
  const countOf = (type: string) => ({ kind: 'count', from, type }) as const;
  const cache = new GraphCache({ bytesMax: 1_000_000, horizon: zero });
  cache.fill(countOf('cached'), { kind: 'count', count: 1 }, zero);
  await sessionOver(cache, new ManualClock(), fills).fetch([countOf('missed')], [], ['cached', 'next'].map(countOf));
  expect(loaded).toEqual(['missed', 'next'].map(countOf));
});

test('a run that takes turns reads all at its index, though the log goes on', () => {
  const cache = new GraphCache({ bytesMax: 1_000_000, horizon: zero });
  const from = 4_096 as EntityId;
  cache.fill({ kind: 'count', from, type: 'friend' }, { kind: 'count', count: 1 }, zero);
  const session = sessionOver(cache, new ManualClock());
  session.beginRun();
  session.willYield();
  const effects = [{ kind: 'count-put', from, type: 'friend', count: 2 }] as const;
  const record = { key: 'k', hash: '', outcome: { kind: 'done', results: [] }, effects } as const;
  const payload = { kind: 'mutations', time: 1, leader: 'n1' as NodeId, records: [record] } as const;
  cache.apply(logged({ index: 1 as LogIndex, term: 1 as Term, payload }));
  expect([session.count(from, 'friend'), session.endRun(), session.index()]).toEqual([1, true, 0]);
  session.beginRun();
  expect([session.count(from, 'friend'), session.endRun(), session.index()]).toEqual([2, true, 1]);
});

function gateOf({
  clock = new ManualClock(),
  progress = new AppliedProgress(clock, zero),
  willArrive = (): boolean => true,
}): ReadGate {
  return new ReadGate({
    cache: new GraphCache({ bytesMax: 1_000, horizon: zero }),
    touched: new LastTouched(1_000),
    indexes: {} as NodeIndexes,
    schema,
    fills: { load: () => expect.unreachable(), query: () => expect.unreachable() },
    progress,
    clock,
    willArrive,
    raft: { readIndex: async () => zero },
    raftStatus: new RaftStatusWatch(clock, new RaftDouble().status()),
    readDeadlineMs: 7_000,
    gaps: [],
  });
}

test('a read waits as long as the setting of its node says', async () => {
  const clock = new ManualClock();
  const read = Promise.resolve(gateOf({ clock }).open({ consistency: 'SESSION', atLeast: 1 as LogIndex }));
  const failedAtMs = read.catch(() => clock.monotonicMs());
  await clock.settle();
  await clock.advance(10_000);
  expect(await failedAtMs).toBe(7_000);
});

test('a node that was removed does not wait for commits, which never arrive', async () => {
  const clock = new ManualClock();
  const gate = gateOf({ clock, willArrive: () => false });
  const open = (atLeast: LogIndex): Promise<ReadSession> =>
    Promise.resolve(gate.open({ consistency: 'SESSION', atLeast }));
  const [read, later] = [open(zero), open(1 as LogIndex)];
  later.catch(() => undefined);
  await clock.settle();
  await expect(later).rejects.toMatchObject({ code: 'NO_LEADER' });
  const session = await read;
  await expect(session.advance(1 as LogIndex)).rejects.toMatchObject({ code: 'NO_LEADER' });
  expect(clock.monotonicMs()).toBe(0);
});

test('a read waits for a commit that its node has answered and not applied yet', async () => {
  const clock = new ManualClock();
  const progress = new AppliedProgress(clock, zero);
  const gate = gateOf({ clock, progress });
  const open = (): Promise<ReadSession> => Promise.resolve(gate.open({ consistency: 'SESSION', atLeast: zero }));
  // The first read after a start asks the leader how far this node must be. Later ones know it.
  const first = open();
  await clock.settle();
  await first;
  gate.onAnswered(1 as LogIndex);
  let isOpen = false;
  const read = open().then(() => (isOpen = true));
  await clock.settle();
  expect(isOpen).toBe(false);
  progress.advance(1 as LogIndex);
  await clock.settle();
  await read;
});
