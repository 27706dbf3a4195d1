// Goal: the rows stay a sorted set while chunks and pages are split, moved and removed, and they take little memory. Method: compared with a sorted array.
import { expect, test } from 'vitest';
import { compareRows, isWithin, SortedRows, type Row } from './sorted-rows.ts';

const all = { from: { key: '', id: -Infinity }, to: { key: '~', id: Infinity } };
const some = { from: { key: '17', id: 5_000 }, to: { key: '805', id: 12_000 } };
/** In no order, and enough for several pages. */
const drawn = Array.from({ length: 30_000 }, (_, id): Row => ({ key: String((id * 7_919) % 1_009), id }));
const idsOf = (rows: Iterable<Row>): string => Array.from(rows, ({ id }) => id).join();

function expectSame(rows: SortedRows, wanted: readonly Row[]): void {
  const has = ({ key, id }: Row) => rows.count({ from: { key, id: id - 1 }, to: { key, id: id + 1 } }) === 1;
  expect(idsOf(drawn.filter(has))).toBe(idsOf(wanted));
  for (const range of [all, some]) {
    const inRange = wanted.filter((row) => isWithin(range, row)).sort(compareRows);
    expect(rows.count(range)).toBe(inRange.length);
    expect(idsOf(rows.within(range))).toBe(idsOf(inRange));
    expect(idsOf(rows.within(range, undefined, { step: -1 }))).toBe(idsOf(inRange.toReversed()));
  }
}

test.each([
  { part: 'its start', from: '', to: '5' },
  { part: 'its middle', from: '3', to: '7' },
  { part: 'its end', from: '5', to: '~' },
  { part: 'all of it', from: '', to: '~' },
])('a large set stays sorted when $part is removed and added again', ({ from, to }) => {
  const rows = new SortedRows();
  const isRemoved = ({ key }: Row): boolean => key >= from && key < to;
  const [removed, kept] = [drawn.filter(isRemoved), drawn.filter((row) => !isRemoved(row))];
  for (const row of drawn) rows.add(row);
  for (const row of removed) rows.delete(row);
  expectSame(rows, kept);
  for (const row of removed.toReversed()) rows.add(row);
  expectSame(rows, drawn);
});

test('neighbouring rows are found again, also if their chunk was removed in between', () => {
  const rows = new SortedRows();
  const sorted = drawn.toSorted(compareRows);
  for (const row of sorted) rows.add(row);
  for (const row of sorted.slice(-100)) rows.delete(row);
  for (const row of sorted.slice(-200).toReversed()) rows.add(row);
  expectSame(rows, drawn);
});

test.each([
  { others: 'no other rows', isThere: () => false },
  { others: 'a few rows of the same keys', isThere: ({ id }: Row) => id % 101 === 0 },
  { others: 'every other row', isThere: ({ id }: Row) => id % 2 === 0 },
])('rows that are added together find their places among $others, each once', ({ isThere }) => {
  const wanted = drawn.slice(0, 10_000).map(({ key, id }) => ({ key: key.slice(0, 1), id }));
  const rows = new SortedRows();
  for (const row of wanted.filter(isThere)) rows.add(row);
  for (const [key, run] of Map.groupBy(wanted, ({ key }) => key)) {
    const ids = run.flatMap(({ id }) => (id % 500 === 0 ? [id, id] : [id]));
    for (const part of [ids.slice(700), ids.slice(0, 700)]) rows.addAll(key, part);
  }
  expect(rows.size).toBe(wanted.length);
  let chunks = 0;
  expect(idsOf(rows.within(all, () => (chunks += 1)))).toBe(idsOf(wanted.toSorted(compareRows)));
  expect(wanted.length / chunks, 'rows in a chunk').toBeLessThanOrEqual(48);
  for (const row of wanted) rows.delete(row);
  expect(rows.bytes).toBe(new SortedRows().bytes);
});

test('the rows of frequent words take about three bytes, and nearly none of the heap', () => {
  const rows = new SortedRows();
  for (let post = 1; post <= 10_000; post++)
    for (let word = 0; word < 10; word++) rows.add({ key: `word${(post * word) % 50}`, id: 2 ** 40 + post * 4_096 });
  expect(rows.bytes / rows.size).toBeLessThan(4.5);
  expect(rows.heapBytes / rows.size).toBeLessThan(0.25);
});

test('a walk refuses to go on after a change, since its bytes have moved', () => {
  const rows = new SortedRows();
  rows.addAll('a', [1, 2, 3]);
  const walk = rows.within(all);
  walk.next();
  rows.delete({ key: 'a', id: 2 });
  expect(() => walk.next()).toThrow('do not change during a walk');
});
