/**
 * Tests what the log does if the disk loses data, writes it partly, or fails. Goal: everything acknowledged is there
 * after a restart. Method: cut or damage at each byte, then random crashes. Damage to durable data is tested in
 * `damaged-log.test.ts`.
 */
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { LogIndex, NodeId, Persist, Term } from '../core/types.ts';
import { openFileLog } from './file-log.ts';
import type { LogStorage, RecoveredLog } from './log-storage.ts';
import { segmentName } from './log-format.ts';
import { emptyLog, naiveApply, naiveSteps, type NaiveState } from './testing/naive-log.ts';
import type { DiskWork } from './testing/simulated-disk.ts';
import { SteppedDisk } from './testing/stepped-disk.ts';
import { drawn, entries, mark, write, writeSketch } from './testing/writes.ts';

const first = segmentName(1);
const noSpace = Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
const hardState = { term: 2 as Term, votedFor: 'n1' as NodeId };
const firstWrite = write(1, { hardState, entries: entries(1, 3) });
const secondWrite = write(2, { truncateFrom: 3 as LogIndex, entries: entries(3, 5, 'second') });

describe('a torn tail', () => {
  test('cut at any byte leaves an earlier state of the log, with everything durable', () => {
    const { durable, length } = twoWrites();
    for (let cut = durable; cut <= length; cut++) {
      const { disk } = twoWrites();
      disk.cut(first, cut);
      const { recovered } = open(disk);
      expect(statesAfter(naiveApply(emptyLog, firstWrite), [secondWrite])).toContainEqual(stateOf(recovered));
      expect(open(disk).recovered, 'a second start recovers the same').toEqual({ ...recovered, tornBytes: 0 });
    }
  });

  test('with a flipped bit at any byte leaves an earlier state of the log', () => {
    const { durable, length } = twoWrites();
    for (let at = durable; at < length; at++) {
      const { disk } = twoWrites();
      disk.flip(first, at, 1 << (at % 8));
      const { recovered } = open(disk);
      expect(statesAfter(naiveApply(emptyLog, firstWrite), [secondWrite])).toContainEqual(stateOf(recovered));
      expect(recovered.tornBytes).toBeGreaterThan(0);
    }
  });

  test('never comes back after later writes', () => {
    const { disk, length } = twoWrites();
    disk.cut(first, length - 1);
    const { storage, recovered } = open(disk);
    expect(recovered.entries).toHaveLength(4);
    storage.persist(write(3, { entries: entries(5, 5, 'third') }), () => undefined);
    disk.settle();
    expect(open(disk).recovered.entries.at(-1)).toEqual(entries(5, 5, 'third')[0]);
  });
});

describe('a full disk', () => {
  function openWaiting(disk: SteppedDisk) {
    const retries: (() => void)[] = [];
    const onFull = (retry: () => void): void => void retries.push(retry);
    const { storage } = openFileLog({ disk, onFailure: () => expect.unreachable(), onFull, segmentBytesMax: 10_000 });
    const retry = (): void => {
      retries.shift()?.();
      disk.settle();
    };
    return { storage, retry };
  }

  test.each(['append', 'sync'] as const)('in %s delays writes, which then survive a power loss', (work) => {
    const disk = new SteppedDisk(() => 0.3);
    const { storage, retry } = openWaiting(disk);
    const acknowledged: number[] = [];
    disk.failNext(work, noSpace);
    for (const each of [firstWrite, secondWrite]) storage.persist(each, () => acknowledged.push(each.sequence));
    disk.settle();
    disk.fill();
    retry();
    retry();
    expect(acknowledged).toEqual([]);
    disk.freeSpace();
    retry();
    expect(acknowledged).toEqual([1, 2]);
    disk.losePower();
    const { recovered } = open(disk);
    expect(stateOf(recovered)).toEqual(naiveApply(naiveApply(emptyLog, firstWrite), secondWrite));
    expect(recovered.damages).toBeUndefined();
  });

  test.each([true, false])('does not delay closing (a write waits: %s)', (isWaiting) => {
    const disk = new SteppedDisk();
    const { storage, retry } = openWaiting(disk);
    const onClosed = vi.fn<() => void>();
    disk.fill();
    if (isWaiting) storage.persist(firstWrite, () => expect.unreachable());
    disk.settle();
    storage.close(onClosed);
    disk.settle();
    expect(onClosed).toHaveBeenCalledOnce();
    disk.freeSpace();
    retry();
  });
});

describe('a disk that fails', () => {
  test.each(['append', 'sync'] as const)(
    'during %s is not retried: the failure is reported once and no write is acknowledged',
    (work) => {
      const disk = new SteppedDisk();
      const onFailure = vi.fn<(error: Error) => void>();
      const { storage } = openFileLog({ disk, onFailure, segmentBytesMax: 10_000 });
      const done = vi.fn<() => void>();
      disk.failNext(work, new Error('EIO'));
      storage.persist(firstWrite, done);
      storage.persist(secondWrite, done);
      disk.settle();
      storage.persist(write(3, { entries: entries(6, 6) }), done);
      disk.settle();
      expect(onFailure.mock.calls).toEqual([[new Error('EIO')]]);
      expect(done).not.toHaveBeenCalled();
      const onClosed = vi.fn<() => void>();
      storage.close(onClosed);
      disk.settle();
      expect(onClosed).toHaveBeenCalledOnce();
    },
  );

  test('during the last write does not prevent closing the log', () => {
    const disk = new SteppedDisk();
    const onFailure = vi.fn<(error: Error) => void>();
    const { storage } = openFileLog({ disk, onFailure, segmentBytesMax: 10_000 });
    const onClosed = vi.fn<() => void>();
    disk.failNext('sync', new Error('EIO'));
    storage.persist(firstWrite, () => expect.unreachable());
    storage.close(onClosed);
    disk.settle();
    expect([onFailure, onClosed].map(({ mock }) => mock.calls.length)).toEqual([1, 1]);
  });

  test('to remove a segment stops the log, because segments must be removed in order', () => {
    const disk = new SteppedDisk();
    const onFailure = vi.fn<(error: Error) => void>();
    const { storage } = openFileLog({ disk, onFailure, segmentBytesMax: 1 });
    for (const sequence of [1, 2, 3]) {
      storage.persist(write(sequence, { entries: entries(sequence, sequence) }), () => {});
      disk.settle();
    }
    const segments = disk.listNow();
    expect(segments.length).toBeGreaterThan(2);
    disk.failNext('remove', new Error('EACCES'));
    storage.persist(write(4, { compactTo: mark(3) }), () => {});
    disk.settle();
    expect(onFailure.mock.calls).toEqual([[new Error('EACCES')]]);
    expect(disk.listNow()).toEqual(expect.arrayContaining(segments.slice(1)));
  });

  test('while a new segment is created stops the log too', () => {
    const disk = new SteppedDisk();
    const onFailure = vi.fn<(error: Error) => void>();
    const { storage } = openFileLog({ disk, onFailure, segmentBytesMax: 1 });
    disk.failNext('install', new Error('ENOSPC'));
    storage.persist(firstWrite, () => expect.unreachable());
    disk.settle();
    expect(onFailure.mock.calls).toEqual([[new Error('ENOSPC')]]);
  });

  test('during a sync leaves pages that look clean: the next start writes them again, after which they survive a power loss', () => {
    const disk = new SteppedDisk(() => 0.3);
    const { storage } = openFileLog({ disk, onFailure: () => undefined, segmentBytesMax: 10_000 });
    disk.failNext('sync', new Error('EIO'));
    storage.persist(firstWrite, () => expect.unreachable());
    disk.settle();
    disk.endProcess();
    const { recovered } = open(disk);
    expect(recovered.entries).toEqual(entries(1, 3));
    disk.losePower();
    expect(stateOf(open(disk).recovered)).toEqual(stateOf(recovered));
  });
});

test('further writes are collected while one is under way, and then share one write and one sync', () => {
  const disk = new SteppedDisk();
  const append = vi.spyOn(disk, 'append');
  const sync = vi.spyOn(disk, 'sync');
  const { storage } = open(disk);
  const answered: number[] = [];
  for (let index = 1; index <= 100; index++)
    storage.persist(write(index, { entries: entries(index, index) }), () => answered.push(index));
  disk.settle();
  expect(answered).toEqual(Array.from({ length: 100 }, (_, at) => at + 1));
  expect(append).toHaveBeenCalledTimes(2);
  expect(sync).toHaveBeenCalledTimes(2);
});

test('no write is acknowledged between the write and the sync', () => {
  const disk = new SteppedDisk();
  const { storage } = open(disk);
  const done = vi.fn<() => void>();
  storage.persist(firstWrite, done);
  disk.step();
  expect(disk.isUnderWay('sync')).toBe(true);
  expect(done).not.toHaveBeenCalled();
  disk.step();
  expect(done).toHaveBeenCalledOnce();
});

test('after any crashes, everything acknowledged is there, and the rest is a prefix of what was written', async () => {
  const life = fc.record({
    sketches: fc.array(writeSketch, { maxLength: 12, size: 'max' }),
    steps: fc.nat(30),
    power: fc.boolean(),
    syncFails: fc.boolean(),
    noSpaceIn: fc.subarray<DiskWork>(['append', 'sync', 'install']),
  });
  await fc.assert(
    fc.property(
      fc.array(life, { minLength: 1, maxLength: 6 }),
      fc.constantFrom(150, 600, 100_000),
      fc.iterator(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), { minLength: Infinity }),
      (lives, segmentBytesMax, random) => {
        const disk = new SteppedDisk(() => random.next().value ?? 0);
        let possible: readonly NaiveState[] = [emptyLog];
        let sequence = 0;
        for (const { sketches, steps, power, syncFails, noSpaceIn } of lives) {
          const { recovered, storage } = openFileLog({
            disk,
            segmentBytesMax,
            onFailure: () => undefined,
            onFull: (retry) => retry(),
          });
          expect(possible).toContainEqual(stateOf(recovered));
          let acknowledged = stateOf(recovered);
          let written = acknowledged;
          const pending: Persist[] = [];
          for (const work of noSpaceIn) disk.failNext(work, noSpace);
          if (syncFails) disk.failNext('sync', new Error('EIO'));
          for (const sketch of sketches) {
            const next = drawn(sketch, written, ++sequence);
            written = naiveApply(written, next);
            pending.push(next);
            storage.persist(next, () => {
              expect(pending.shift()).toBe(next);
              acknowledged = naiveApply(acknowledged, next);
            });
            if (sequence % 3 === 0) disk.step();
          }
          for (let step = 0; step < steps; step++) disk.step();
          possible = statesAfter(acknowledged, pending);
          if (power) disk.losePower();
          else disk.endProcess();
        }
        expect(possible).toContainEqual(stateOf(open(disk).recovered));
      },
    ),
    { numRuns: scaled(400) },
  );
});

/** One segment with two writes, both synced. The records of the second write confirm that the first one was durable. */
function twoWrites(): {
  readonly disk: SteppedDisk;
  readonly storage: LogStorage;
  readonly durable: number;
  readonly length: number;
} {
  const disk = new SteppedDisk();
  const { storage } = open(disk);
  storage.persist(firstWrite, () => undefined);
  disk.settle();
  const durable = disk.readNow(first).length;
  storage.persist(secondWrite, () => undefined);
  disk.settle();
  return { disk, storage, durable, length: disk.readNow(first).length };
}

function statesAfter(before: NaiveState, writes: readonly Persist[]): readonly NaiveState[] {
  const states: NaiveState[] = [before];
  for (const next of writes) states.push(...naiveSteps(states.at(-1) ?? before, next));
  return states;
}

function stateOf(recovered: RecoveredLog): NaiveState {
  return { hardState: recovered.hardState, mark: recovered.mark, entries: recovered.entries };
}

function open(disk: SteppedDisk): { readonly recovered: RecoveredLog; readonly storage: LogStorage } {
  return openFileLog({
    disk,
    segmentBytesMax: 10_000,
    onFailure: (error) => {
      throw error;
    },
  });
}
