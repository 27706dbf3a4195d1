// Goal: the rows stay a sorted set under any changes, which reach their readers. Method: compared with a sorted array.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareRows, isWithin, SortedRows, type Range, type Row } from './sorted-rows.ts';

const anyKey = fc.oneof(
  fc.string({ unit: fc.constantFrom('\0', 'a', '\xff'), maxLength: 3 }),
  fc.constantFrom('', 'a', 'b').map((end) => 'a'.repeat(300) + end),
);
const anyId = fc.oneof(fc.nat(12), fc.maxSafeNat());
const anyChange = fc.record({
  kind: fc.constantFrom('add', 'add', 'addAll', 'delete', 'delete'),
  key: anyKey,
  ids: fc.array(anyId, { minLength: 1, maxLength: 70, size: 'max' }),
  nth: fc.nat(),
  read: fc.record({ from: fc.record({ key: anyKey, id: anyId }), to: fc.record({ key: anyKey, id: anyId }) }),
});

test('random changes agree with a sorted array, and reach their readers', async () => {
  const changes = fc.array(anyChange, { maxLength: 120, size: 'max' });
  const property = fc.property(fc.constantFrom(1, -1), changes, (sign, all) => {
    const rows = new SortedRows();
    let model: readonly Row[] = [];
    const signed = ({ key, id }: Row): Row => ({ key, id: sign * id + 0 });
    for (const { kind, key, ids, nth, read } of all) {
      const range = { from: signed(read.from), to: signed(read.to) };
      const [noted, touched] = [new Set<number>(), new Set<number>()];
      const before = rows.within(range, (chunk) => noted.add(chunk), { step: nth % 2 === 0 ? 1 : -1 }).toArray();
      const added = ids.slice(0, kind === 'add' ? 1 : undefined).map((id) => signed({ key, id }));
      if (kind === 'delete') {
        const gone = [signed({ key, id: 3 }), ...model.slice(nth % (model.length + 1)).slice(0, ids.length)];
        for (const row of gone) rows.delete(row, (chunk) => touched.add(chunk));
        model = model.filter((row) => !gone.some((each) => compareRows(each, row) === 0));
      } else {
        if (kind === 'addAll')
          rows.addAll(
            key,
            added.sort(compareRows).map(({ id }) => id),
          );
        else
          for (const row of added)
            expect(rows.add(row, (chunk) => touched.add(chunk))).toBe(!model.some((each) => each.key === key));
        const sorted = [...model, ...added].sort(compareRows);
        model = sorted.filter((row, at) => at === 0 || compareRows(row, sorted[at - 1] ?? row) !== 0);
      }
      expectLike(rows, model, range);
      if (kind !== 'addAll' && rows.count(range) !== before.length) expect(noted.isDisjointFrom(touched)).toBe(false);
    }
  });
  await fc.assert(property, { numRuns: 40 });
});

function expectLike(rows: SortedRows, model: readonly Row[], range: Range): void {
  const inRange = model.filter((row) => isWithin(range, row));
  const { key, id } = range.from;
  const found = [
    [rows.size, rows.count(range), rows.firstKeyFrom(key), rows.keysOf(id)],
    [rows.within(range).toArray(), rows.within(range, undefined, { step: -1 }).toArray().reverse()],
  ];
  const keysOfId = model.filter((row) => row.id === id).map((row) => row.key);
  const wanted = [
    [model.length, inRange.length, model.find((row) => row.key >= key)?.key, keysOfId],
    [inRange, inRange],
  ];
  expect(JSON.stringify(found)).toBe(JSON.stringify(wanted));
}
