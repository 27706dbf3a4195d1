import { expect, test } from 'vitest';
import { marks, recordBytes, RecordTable } from './record-table.ts';
import { S3Fifo, GhostList } from './s3-fifo.ts';

/** A cache of numbers. Each takes the size of one record. */
class Numbers {
  readonly table = new RecordTable(() => '');
  readonly fifo: S3Fifo;
  readonly evicted: number[] = [];

  constructor(numbersMax: number) {
    // The memory of the ghost list counts too.
    const bytesMax = numbersMax * recordBytes + 64 * 4;
    const evict = (record: number): void => void this.evicted.push(this.table.firstOf(record));
    this.fifo = new S3Fifo({ table: this.table, bytesMax, owner: { bytesOf: () => recordBytes, evict } });
  }

  /** Reads a number, as a cache does: true for a hit. */
  read(number: number): boolean {
    const record = this.table.find(0, number);
    if (record >= 0) {
      this.fifo.used(record);
      return true;
    }
    this.fifo.added(this.table.add(0, number, 0));
    this.fifo.makeSpace();
    return false;
  }

  has(number: number): boolean {
    return this.table.find(0, number) >= 0;
  }
}

test('it stays within its bytes, and what was never used again goes first', () => {
  const cache = new Numbers(50);
  for (let number = 0; number < 60; number++) {
    cache.read(number);
    if (number < 5) cache.read(number);
  }
  expect(cache.fifo.bytes).toBeLessThanOrEqual(50 * recordBytes + 64 * 4);
  expect(cache.evicted).toEqual([5, 6, 7, 8, 9, 10, 11, 12, 13, 14]);
  cache.fifo.assertInvariants();
});

test('it stays within its bytes although the owner wants to keep everything', () => {
  const table = new RecordTable(() => '');
  const owner = { bytesOf: () => recordBytes, evict: () => undefined, keeps: () => true };
  const fifo = new S3Fifo({ table, owner, bytesMax: 50 * recordBytes });
  for (let number = 0; number < 60; number++) {
    fifo.added(table.add(0, number, 0));
    fifo.makeSpace();
  }
  expect(fifo.bytes).toBeLessThanOrEqual(50 * recordBytes);
  fifo.assertInvariants();
});

test('a scan of things that are read once does not wash out what is used', () => {
  const cache = new Numbers(60);
  const popular = Array.from({ length: 30 }, (_, number) => number);
  for (let round = 0; round < 4; round++) for (const number of popular) cache.read(number);
  for (let number = 1_000; number < 5_000; number++) {
    cache.read(number);
    if (number % 100 === 0) for (const loved of popular) expect(cache.read(loved)).toBe(true);
  }
  expect(popular.every((number) => cache.has(number))).toBe(true);
});

test('neither does a scan that reads each thing several times at once, as the runs of one query do', () => {
  const cache = new Numbers(60_000);
  const popular = Array.from({ length: 1_000 }, (_, number) => number);
  for (let round = 0; round < 4; round++) for (const number of popular) cache.read(number);
  for (let number = 1_000; number < 200_000; number++)
    for (let time = 0; time < (cache.fifo.hasBeenFull ? 4 : 1); time++) cache.read(number);
  expect(popular.filter((number) => !cache.has(number))).toEqual([]);
});

test('what comes back soon after it was evicted is kept longer than newcomers', () => {
  const cache = new Numbers(20);
  for (let number = 0; number < 25; number++) cache.read(number);
  expect(cache.has(4)).toBe(false);
  cache.read(4);
  for (let number = 100; number < 140; number++) cache.read(number);
  expect(cache.has(4)).toBe(true);
});

test('the position of a dead record is given back when it reaches the end, in either queue', () => {
  const cache = new Numbers(10);
  for (let time = 0; time < 3; time++) cache.read(2);
  for (let number = 10; number < 30; number++) cache.read(number);
  cache.read(1);
  const dead = [cache.table.find(0, 1), cache.table.find(0, 2)];
  expect(dead.map((record) => cache.table.marksOf(record) & marks.main)).toEqual([0, marks.main]);
  for (const record of dead) {
    cache.table.hide(record);
    cache.table.setMarks(record, (cache.table.marksOf(record) & marks.main) | marks.dead);
  }
  for (let number = 60; number < 160; number++) for (let time = 0; time < 3; time++) cache.read(number);
  expect([...cache.table.records()]).toEqual(expect.arrayContaining(dead));
  expect(cache.evicted.filter((number) => number < 3)).toEqual([]);
  cache.fifo.assertInvariants();
});

/** Hashes that are spread like those of the table. */
const hashOf = (number: number): number => Math.imul(number, 0x9e37_79b1) | 1;

test('a hash is known once for each time it was added', () => {
  const ghosts = new GhostList();
  ghosts.add(hashOf(1), 10);
  expect([ghosts.take(hashOf(2)), ghosts.take(hashOf(1)), ghosts.take(hashOf(1))]).toEqual([false, true, false]);
});

test('of as many as the cache holds most are remembered, and of ten times as many few', () => {
  const remembered = (added: number): number => {
    const ghosts = new GhostList();
    for (let number = 0; number < added; number++) ghosts.add(hashOf(number), 1_000);
    return Array.from({ length: 1_000 }, (_, number) => ghosts.take(hashOf(number))).filter(Boolean).length;
  };
  expect(remembered(1_000)).toBeGreaterThan(600);
  expect(remembered(10_000)).toBeLessThan(50);
});

test('growing keeps what it knows', () => {
  const ghosts = new GhostList();
  ghosts.add(hashOf(1), 10);
  for (let number = 2; number < 10; number++) ghosts.add(hashOf(number), 4 ** number);
  expect(ghosts.take(hashOf(1))).toBe(true);
  expect(ghosts.bytes).toBeGreaterThan(4 * 4 ** 9);
});
