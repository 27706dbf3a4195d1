import * as fc from 'fast-check';
import { escape, format } from 'mysql2';
import { expect, it } from 'vitest';
import type { RowWrite } from '../engine.ts';
import { multiRowTexts, knowsRowAlias, withRowAlias } from './multi-row.ts';

it('joins rows up to the bound of rows', () => {
  expect(textsOf([1, 'a', 2, null, 3, "it's ?"])).toEqual([
    "insert (1, 'a'), (2, NULL) end",
    String.raw`insert (3, 'it\'s ?') end`,
  ]);
});

it('joins rows up to the bound of their text, and one row whatever its size', () => {
  const long = 'x'.repeat(600_000);
  const longer = 'x'.repeat(2_000_000);
  expect(textsOf([1, long, 2, long, 3, longer]).map((text) => text.length > 600_000)).toEqual([true, true, true]);
  expect(textsOf([1, long, 2, 'y'])).toHaveLength(1);
});

it('measures the text in bytes, as the server does', () => {
  const long = '漢'.repeat(200_000);
  expect(textsOf([1, long, 2, long])).toHaveLength(2);
});

it('makes no statement of no rows', () => {
  expect(textsOf([])).toEqual([]);
});

it('writes every value as the driver would', async () => {
  const value = fc.oneof(fc.string({ unit: 'binary' }), fc.double({ noNaN: true }), fc.integer(), fc.constant(null));
  await fc.assert(
    fc.property(value, value, (one, other) => {
      expect(textsOf([one, other])).toEqual([format('insert (?, ?) end', [one, other])]);
    }),
  );
});

function textsOf(values: RowWrite['values']): readonly string[] {
  const write = { head: 'insert ', row: '(?, ?)', joiner: ', ', tail: ' end', width: 2, rowsMax: 2, values };
  return [...multiRowTexts(write, escape)];
}

it('names the offered row in the end of an insert', () => {
  expect(withRowAlias(' on duplicate key update `a` = values(`a`), `n` = `t`.`n` + values(`n`)')).toBe(
    ' as offered on duplicate key update `a` = offered.`a`, `n` = `t`.`n` + offered.`n`',
  );
});

it('leaves the end of a delete as it is', () => {
  expect(withRowAlias('')).toBe('');
});

it.each([
  ['8.4.3', true],
  ['9.7.0-commercial', true],
  ['8.0.20', true],
  ['8.0.19', false],
  ['10.11.6-MariaDB-log', false],
])('knows that %s has a name for it: %s', (version, expected) => {
  expect(knowsRowAlias(version)).toBe(expected);
});
