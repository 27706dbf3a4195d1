import { expect, test } from 'vitest';
import type { Entry } from '#consensus/core/types.ts';
import { GraphCache } from '#server/cache/graph-cache.ts';
import { LastTouched } from '#server/cache/last-touched.ts';
import { dependencyOnKey } from '#server/graph/dependencies.ts';
import type { Effect, LogPayload, ScannedEntry } from '#server/graph/payload/log-payload.ts';
import type { EntityId, LogIndex, NodeId, Term } from '#server/graph/identifiers.ts';
import { encodePayload } from '#server/graph/payload/encode-payload.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { Applier } from './applier.ts';

const leader = 'n1' as NodeId;
const id = (number: number): EntityId => number as EntityId;
/** The entries in the log when the node starts. */
const atStart = 68;

class Bench {
  readonly cache = new GraphCache({ bytesMax: 1_000_000, horizon: 0 as LogIndex });
  readonly touched = new LastTouched(10_000);
  readonly clock = new ManualClock();
  readonly applied: number[] = [];
  readonly noted: ScannedEntry[] = [];
  readonly applier = new Applier({
    cache: this.cache,
    touched: this.touched,
    clock: this.clock,
    noteUpTo: atStart as LogIndex,
    onApplied: ({ index }) => this.applied.push(index),
    onNoted: (_entry, scanned) => this.noted.push(scanned),
    onRestart: () => undefined,
    ended: (reason) => {
      throw reason;
    },
  });

  async commit(payloads: readonly LogPayload[]): Promise<void> {
    const first = this.cache.appliedIndex + 1;
    const entries = payloads.map((payload, position): Entry => {
      const index = (first + position) as LogIndex;
      return entryOf(index, encodePayload(payload, index));
    });
    this.applier.onCommitted(entries);
    await this.clock.settle();
  }
}

function entryOf(index: number, data: Uint8Array): Entry {
  return { index: index as LogIndex, term: 1 as Term, kind: 'command', data };
}

function mutation(time: number, ...effects: Effect[]): LogPayload {
  const record = { key: `key-${time}`, hash: 'h', outcome: { kind: 'done', results: [] }, effects } as const;
  return { kind: 'mutations', time, leader, records: [record] };
}

function count(time: number): LogPayload {
  return mutation(time, { kind: 'count-put', from: id(time), type: 'friend', count: time });
}

const times = (from: number, to: number): number[] =>
  Array.from({ length: to - from + 1 }, (_, position) => from + position);

test('the log that a node starts with is only noted, and all of it is known', async () => {
  const bench = new Bench();
  await bench.commit(times(1, atStart + 2).map(count));
  expect(bench.noted).toHaveLength(atStart);
  expect(bench.applied).toEqual([atStart + 1, atStart + 2]);
  expect(bench.applier.progress.applied).toBe(atStart + 2);
  expect(bench.cache.count(id(7), 'friend')).toBe(7);
  expect(bench.cache.tail.outcome('key-7')?.index).toBe(7);
});

test('a value that was read from ahead at the start does not need the entries up to its `asOfIndex`', async () => {
  const bench = new Bench();
  await bench.commit(times(1, 5).map(count));
  bench.cache.fill({ kind: 'count', from: id(9), type: 'friend' }, { kind: 'count', count: 9 }, 9 as LogIndex);
  await bench.commit([
    ...times(6, 9).map(count),
    mutation(10, { kind: 'count-put', from: id(9), type: 'friend', count: 10 }),
  ]);
  expect(bench.applied).toEqual([10]);
  expect(bench.cache.count(id(9), 'friend')).toBe(10);
});

test('once something is cached, every entry is applied', async () => {
  const bench = new Bench();
  await bench.commit(times(1, 5).map(count));
  bench.cache.fill({ kind: 'count', from: id(6), type: 'friend' }, { kind: 'count', count: 0 }, 5 as LogIndex);
  await bench.commit(times(6, 9).map(count));
  expect(bench.applied).toEqual([6, 7, 8, 9]);
  expect(bench.cache.count(id(6), 'friend')).toBe(6);
});

test('what an old entry expires or deletes is found', async () => {
  const bench = new Bench();
  const gone = mutation(2, { kind: 'entity-removed', id: id(1), type: 'User' });
  const expiry: LogPayload = { kind: 'expiry', time: 3, leader, before: 2 };
  await bench.commit([count(1), gone, expiry]);
  expect(bench.noted.map(({ payload }) => payload)).toMatchObject([
    { time: 1, records: [{ key: 'key-1', reachesBeyondCache: false }] },
    { time: 2, records: [{ key: 'key-2', reachesBeyondCache: true }] },
    expiry,
  ]);
  expect([bench.cache.tail.outcome('key-1'), bench.cache.tail.outcome('key-2')?.index]).toEqual([undefined, 2]);
});

test('it records what each entry touches, and that an entry may have touched anything if it was only noted', async () => {
  const bench = new Bench();
  const [one, other] = [1, 2].map((number) => [dependencyOnKey({ kind: 'count', from: id(number), type: 'friend' })]);
  const isTouched = (after: number): readonly boolean[] =>
    [one, other].map((dependencies) => bench.touched.isTouched(dependencies ?? [], after as LogIndex));
  const countOf = (from: number): Effect => ({ kind: 'count-put', from: id(from), type: 'friend', count: 1 });
  await bench.commit([mutation(1, countOf(1))]);
  expect(bench.noted).toHaveLength(1);
  expect([isTouched(0), isTouched(1)]).toEqual([
    [true, true],
    [false, false],
  ]);
  expect(
    bench.cache.fill({ kind: 'count', from: id(3), type: 'friend' }, { kind: 'count', count: 0 }, 1 as LogIndex),
  ).toBe(true);
  await bench.commit([mutation(2, countOf(1))]);
  expect([isTouched(1), isTouched(2)]).toEqual([
    [true, false],
    [false, false],
  ]);
  bench.applier.onRestart({ index: 9 as LogIndex, term: 1 as Term } as Parameters<Applier['onRestart']>[0]);
  expect([isTouched(8), isTouched(9)]).toEqual([
    [true, true],
    [false, false],
  ]);
});
