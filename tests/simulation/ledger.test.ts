import { expect, test } from 'vitest';
import { ledgerSummary, readLedger } from './ledger.ts';
import { readSeeds } from './kept-seeds.ts';

const header = 'commit\tdate\tworld\tseeds\tevents\tvalues\tviolations\n';

test('the ledger is summed up by commit and world, newest first, with a total', () => {
  const text = `${header}a\t2026-01-01\tconsensus\t10\t2000\t0\t0\nb\t2026-01-02\tcluster\t5\t50\t700\t1\na\t2026-01-03\tconsensus\t1\t1\t0\t0\n`;
  expect(ledgerSummary(text).split('\n')).toEqual([
    'b cluster: 5 seeds, 50 events checked, 700 values compared, 1 violations',
    'a consensus: 11 seeds, 2,001 events checked, 0 values compared, 0 violations',
    'all: 16 seeds, 2,051 events checked, 700 values compared, 1 violations',
  ]);
});

test('an invalid line is refused, not skipped', () => {
  expect(() => readLedger(`${header}a\t2026-01-01\tconsensus\tten\t2000\t0\t0\n`)).toThrow('an invalid count');
  expect(() => readLedger(`${header}a\t2026-01-01\tmoon\t1\t2000\t0\t0\n`)).toThrow('not a valid line');
});

test('kept seeds are read without their notes', () => {
  expect(readSeeds('# head\n10 # why\n\n374\n')).toEqual([10, 374]);
});
