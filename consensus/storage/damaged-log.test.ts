/**
 * Tests what the log does if the disk damages data that was durable. Goal: nothing is lost silently, and term and vote
 * never go back. A log that lost entries reports up to which one, and repeats that after each restart until it is
 * repaired. Method: damage to each byte, then random runs with random bit flips.
 */
import { Buffer } from 'node:buffer';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isAtLeast } from '#consensus/core/state/log-index.ts';
import { scaled } from '#consensus/collections/testing/scale.ts';
import type { LogIndex, EntryId, NodeId, Persist, Term } from '../core/types.ts';
import { newSegment, segmentHeaderLength, segmentName } from './log-format.ts';
import { crc32c } from './crc32c.ts';
import { openFileLog } from './file-log.ts';
import { LogDamaged, LogFormatUnknown, type LogStorage, type RecoveredLog } from './log-storage.ts';
import { emptyLog, naiveApply, type NaiveState } from './testing/naive-log.ts';
import { SteppedDisk } from './testing/stepped-disk.ts';
import { drawn, entries, entry, mark, write, writeSketch } from './testing/writes.ts';

const first = segmentName(1);
const hardState = { term: 2 as Term, votedFor: 'n1' as NodeId };
const writes: readonly Persist[] = [
  write(1, { hardState, entries: entries(1, 3) }),
  write(2, { truncateFrom: 3 as LogIndex, entries: [3, 4, 5].map((index) => entry(index, 'second', 2)) }),
  write(3, { entries: [entry(6, 'third', 2)] }),
];
const whole = writes.reduce(naiveApply, emptyLog);

describe('damage to what was durable', () => {
  test('at any byte keeps the earlier entries, and durably records up to where the log must be repaired', () => {
    const length = written().disk.readNow(first).length;
    for (let at = 0; at < length - standingLength; at++) {
      const { disk } = written();
      disk.flip(first, at, 1 << (at % 8));
      const { recovered } = open(disk);
      expect(recovered.damages, `byte ${at}`).toMatchObject([{ file: first }]);
      expect(recovered.damages?.[0]?.offset).toBeLessThanOrEqual(at);
      expectNoSilentLoss(recovered, whole);
      expect(disk.listNow()).toContain(`${first}.damaged`);
      expect(open(disk).recovered, 'a second start recovers the same').toEqual({ ...recovered, damages: undefined });
    }
  });

  test('that shortens the file is detected by the last record alone', () => {
    const { disk, storage } = written();
    expect(storage).toBeDefined();
    open(disk);
    for (let cut = 0; cut < disk.readNow(first).length - standingLength; cut += 7) {
      const { disk: shortened } = written();
      open(shortened);
      shortened.cut(first, cut);
      const { recovered } = open(shortened);
      expectNoSilentLoss(recovered, whole);
      expect(recovered.damages).toBeDefined();
    }
  });

  test('to an older segment, or a missing one, is detected', () => {
    const threeSegments = (): SteppedDisk => {
      const { disk } = written();
      open(disk);
      open(disk);
      return disk;
    };
    for (const name of [first, segmentName(2)]) {
      const missing = threeSegments();
      missing.remove(name, () => undefined);
      missing.settle();
      const { recovered } = open(missing);
      expectNoSilentLoss(recovered, whole);
      expect(recovered.damages, name).toBeDefined();
    }
  });

  test('to the header of a segment does not bring back records that the segment had replaced', () => {
    const disk = new SteppedDisk();
    const { storage } = open(disk);
    for (const next of writes) {
      storage.persist(next, () => undefined);
      disk.settle();
    }
    disk.endProcess();
    // No later record confirms that the last write was durable, so the next start writes it again.
    open(disk);
    disk.flip(segmentName(2), 3, 1);
    const { recovered } = open(disk);
    expect(recovered.damages).toMatchObject([{ file: segmentName(2), offset: 0 }]);
    expectNoSilentLoss(recovered, whole);
  });

  test('to compacted entries loses nothing', () => {
    const { disk, storage } = written(false);
    storage.persist(write(4, { compactTo: { ...mark(6), term: 2 as Term } }), () => undefined);
    storage.persist(write(5, { entries: [entry(7, 'later', 2)] }), () => undefined);
    closed(disk, storage);
    disk.flip(first, offsetOf(disk, 'entry 2'), 1);
    const { recovered } = open(disk);
    expect(recovered.damages).toHaveLength(1);
    expect(recovered.lost).toBeUndefined();
    expect(recovered).toMatchObject({ hardState, mark: { index: 6 }, entries: [{ index: 7 }] });
  });

  test('to term and vote stops the node, because no other node knows them', () => {
    const { disk } = written();
    const { length } = disk.readNow(first);
    for (let at = segmentHeaderLength; at < length; at += 30) disk.flip(first, at, 0x80);
    expect(() => open(disk)).toThrow(LogDamaged);
    expect(disk.listNow()).toEqual([first]);
  });

  test('is not reported for a log of a newer version, which is refused by its version number', () => {
    const { disk } = written();
    disk.installNow(first, newerSegment());
    expect(() => open(disk)).toThrow(LogFormatUnknown);
  });
});

describe('a repair', () => {
  const lost = { index: 6 as LogIndex, term: 2 as Term };

  test('stays pending after crashes, new segments, further damage and a torn tail, until it is done', () => {
    const { disk } = written();
    disk.flip(first, offsetOf(disk, 'entry 2'), 1);
    const { storage, recovered } = open(disk, 300);
    expect(recovered.lost).toEqual(lost);
    const last = recovered.entries.at(-1)?.index ?? 0;
    for (const [at, index] of [last + 1, last + 2].entries())
      storage.persist(write(at + 1, { entries: [entry(index, 'x'.repeat(200), 2)] }), () => undefined);
    disk.settle();
    disk.endProcess();
    expect(open(disk).recovered.lost).toEqual(lost);
    const again = disk.listNow().find((name) => name.endsWith('.segment')) ?? '';
    disk.flip(again, segmentHeaderLength + 20, 1);
    const { storage: next, recovered: found } = open(disk);
    expect(found.lost).toEqual(lost);
    next.persist(write(1, { lost: null }), () => undefined);
    disk.settle();
    disk.losePower();
    expect(open(disk).recovered.lost).toBeUndefined();
  });

  test('that the leader requested survives a restart', () => {
    const { disk, storage } = written(false);
    storage.persist(write(4, { lost: { index: 50 as LogIndex, term: 3 as Term } }), () => undefined);
    disk.settle();
    disk.losePower();
    expect(open(disk).recovered.lost).toEqual({ index: 50, term: 3 });
  });

  test.each([
    ['before it is done', {}],
    ['after it is done', { lost: null }],
  ])('interrupted by the end of the process, %s, leaves no damage', (_when, last) => {
    const { disk, storage } = written(false);
    const lost = { index: 8 as LogIndex, term: 2 as Term };
    for (const next of [write(4, { lost }), write(5, { entries: [entry(7, '', 2)] }), write(6, last)]) {
      storage.persist(next, () => undefined);
      disk.settle();
    }
    disk.endProcess();
    expect(open(disk).recovered.damages).toBeUndefined();
  });

  test('starts again if the process ends after writing the new segment and before renaming the damaged one', () => {
    const { disk } = written();
    disk.flip(first, offsetOf(disk, 'entry 2'), 1);
    const copy = disk.readNow(first);
    const { recovered } = open(disk);
    disk.installNow(first, copy);
    expect(open(disk).recovered).toEqual({ ...recovered, damages: undefined });
    expect(disk.listNow()).not.toContain(first);
  });
});

test('a log truncated to its mark, whose older segment is already removed, is complete after any number of restarts', () => {
  const disk = new SteppedDisk();
  const lives: readonly (readonly Persist[])[] = [
    [write(1, { hardState: { term: 1 as Term, votedFor: null }, entries: entries(1, 2), compactTo: mark(1) })],
    [write(2, { hardState, truncateFrom: 2 as LogIndex })],
    [],
  ];
  for (const life of lives) {
    const { storage } = open(disk, 150);
    for (const next of life) storage.persist(next, () => undefined);
    closed(disk, storage);
  }
  expect(disk.listNow()).not.toContain(first);
  // From now on the log is not closed properly.
  for (let start = 0; start < 3; start++)
    expect(open(disk, 150).recovered).toEqual({ hardState, mark: mark(1), entries: [], tornBytes: 0 });
});

test('whatever was written, one flipped bit before the last record is repaired or reported, and never loses a vote', async () => {
  const streams = fc.iterator(fc.double({ min: 0, max: 1, maxExcluded: true, noNaN: true }), { minLength: Infinity });
  const lives = fc.array(fc.array(writeSketch, { maxLength: 8 }), { minLength: 1, maxLength: 4 });
  const sizes = fc.constantFrom(150, 600, 100_000);
  const check = (
    sketches: typeof lives extends fc.Arbitrary<infer T> ? T : never,
    size: number,
    random: Iterator<number>,
  ): void => {
    const disk = new SteppedDisk();
    let state = emptyLog;
    let sequence = 0;
    for (const life of sketches) {
      const { storage } = open(disk, size);
      for (const sketch of life) {
        const next = drawn(sketch, state, ++sequence);
        state = naiveApply(state, next);
        storage.persist(next, () => undefined);
      }
      closed(disk, storage);
    }
    const names = disk.listNow().toSorted();
    const name = names[Math.floor((random.next().value ?? 0) * names.length)] ?? '';
    const isNewest = name === names.at(-1);
    const length = disk.readNow(name).length - (isNewest ? standingLength : 0);
    disk.flip(name, Math.floor((random.next().value ?? 0) * length), 1 << Math.floor((random.next().value ?? 0) * 8));
    const { recovered } = open(disk, size);
    expectNoSilentLoss(recovered, state);
    expect(open(disk, size).recovered).toEqual({ ...recovered, damages: undefined });
  };
  await fc.assert(
    fc.property(lives, sizes, streams, (sketches, size, random) => check(sketches, size, random)),
    { numRuns: scaled(600) },
  );
});

/** Length of the record that ends a properly closed log. No later record confirms it. */
const standingLength = 40 + 6 + 'n1'.length;

/** Either every entry is there, or the log knows up to where it reached. In both cases term and vote are there. */
function expectNoSilentLoss(recovered: RecoveredLog, state: NaiveState): void {
  expect(recovered.hardState).toEqual(state.hardState);
  const end: EntryId = state.entries.at(-1) ?? state.mark;
  if (recovered.lost === undefined) {
    expect(recovered.entries.at(-1)?.index ?? recovered.mark.index).toBe(end.index);
    // A compaction may be forgotten. Then the log holds more entries than needed.
    expect(recovered.mark.index).toBeLessThanOrEqual(state.mark.index);
    expect(recovered.entries.filter(({ index }) => index > state.mark.index)).toEqual(state.entries);
    return;
  }
  expect(isAtLeast(recovered.lost, end), `${JSON.stringify(recovered.lost)} for ${end.index} of ${end.term}`).toBe(
    true,
  );
  expect(isAtLeast(recovered.entries.at(-1) ?? recovered.mark, recovered.lost)).toBe(false);
}

function offsetOf(disk: SteppedDisk, text: string): number {
  const at = Buffer.from(disk.readNow(first)).indexOf(text);
  expect(at).toBeGreaterThan(0);
  return at;
}

/** One segment with three writes. Closed properly by default. */
function written(isClosed = true): { readonly disk: SteppedDisk; readonly storage: LogStorage } {
  const disk = new SteppedDisk();
  const { storage } = open(disk);
  for (const next of writes) {
    storage.persist(next, () => undefined);
    disk.settle();
  }
  if (isClosed) closed(disk, storage);
  return { disk, storage };
}

function closed(disk: SteppedDisk, storage: LogStorage): void {
  storage.close(() => undefined);
  disk.settle();
}

function open(
  disk: SteppedDisk,
  segmentBytesMax = 10_000,
): { readonly recovered: RecoveredLog; readonly storage: LogStorage } {
  return openFileLog({
    disk,
    segmentBytesMax,
    onFailure: (error) => {
      throw error;
    },
  });
}

/** A valid header of a later format version. Its checksum covers the version. */
function newerSegment(): Uint8Array {
  const promised = { index: 0 as LogIndex, term: 0 as Term };
  const options = { number: 1, base: 0, hardState, mark: mark(0), promised, lost: null, isBeginning: false, tail: [] };
  const { content } = newSegment(options);
  content.writeUInt16BE(3, 8);
  content.writeUInt32BE(crc32c(content, 16, segmentHeaderLength, crc32c(content, 0, 12)), 12);
  return content;
}
