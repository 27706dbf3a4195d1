// Goal: a declared property gets the value that the file means, or the value is refused. Method: small columns.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Column, noHabits, writtenByPrograms, type ValueKind } from './column.ts';
import { graphOf } from './testing/records-of.ts';

/** Throws unless the first reading accepts all values. */
function seen(kind: ValueKind, values: readonly unknown[]): Column {
  const column = new Column({ title: 'it', name: 'it', kind, isDeclared: true, writing: writtenByPrograms });
  for (const value of values) column.see(value, 1);
  if (column.refusal !== null) throw new Error(column.refusal.cause);
  return column;
}

function read(kind: ValueKind, ...values: readonly unknown[]): readonly unknown[] {
  const column = seen(kind, values);
  return values.map((value) => column.valueOf(value, noHabits));
}

const iso = (day: string): string => new Date(day).toISOString();

test.each(['0800-12-25', '1962-05-04T01:02:03.456Z', '1970-01-01', '1971-05-04', '2024-01-05', '9999-12-31'])(
  'a time that states its unit is exact: %s',
  (day) => {
    const ms = Date.parse(day);
    const seconds = Math.floor(ms / 1000);
    const nanoseconds = (ms - seconds * 1000) * 1e6;
    const bare = { _seconds: seconds, _nanoseconds: nanoseconds };
    const forms = [
      bare,
      { __datatype__: 'timestamp', value: bare },
      { type: 'firestore/timestamp/1.0', seconds, nanoseconds },
      { $date: ms },
      { $date: { $numberLong: String(ms) } },
      { $date: iso(day) },
    ];
    expect(read('time', ...forms)).toEqual(forms.map(() => iso(day)));
    expect(read('time[]', forms)).toEqual([forms.map(() => iso(day))]);
  },
);

test.each([1, 1e3, 1e6])('all numbers of a column have one unit: %d in a second', (unit) => {
  const days = ['1971-05-04', '1962-05-04', '1990-05-04'];
  expect(read('time', ...days.map((day) => (Date.parse(day) / 1000) * unit))).toEqual(days.map(iso));
});

test.each<[ValueKind, unknown, unknown]>([
  [
    'text[]',
    String.raw`{sea, old boat ,"a,b;c","\"\\","NULL","",12345678901234567890}`,
    ['sea', 'old boat', 'a,b;c', '"\\', 'NULL', '', '12345678901234567890'],
  ],
  ['text[]', '{}', []],
  ['text[]', 'NULL', undefined],
  ['text[]', '[draft] one;two', ['[draft] one', 'two']],
  ['number[]', '[0:2]={100,200,1.250}', [100, 200, 1.25]],
  ['number[]', '1; 2', [1, 2]],
  ['boolean[]', '{t,f}', [true, false]],
  ['time[]', '{"1962-05-04 02:00:00+02",2024-01-05}', ['1962-05-04', '2024-01-05'].map(iso)],
  ['time[]', '02/01/2024;13/01/2024', ['2024-01-02', '2024-01-13'].map(iso)],
  ['given[]', String.raw`{"{\"a\": 1}",2}`, [{ a: 1 }, 2]],
  ['given[]', '["2",""]', ['2', '']],
  ['time', 'Wed Oct 10 02:00:00 +0200 2018', iso('2018-10-10')],
  ['time', 1999, iso('1999-01-01')],
])('%s reads %s', (kind, value, wanted) => {
  expect(read(kind, value)).toEqual([wanted]);
});

test.each<[ValueKind, readonly unknown[], string]>([
  ['time', [Date.parse('1971-05-04')], 'unit'],
  ['time', [1_700_000_000, 253_402_300_799], 'unit'],
  ['time', [1_700_000_000, 42_000_000_000], 'unit'],
  ['time', [1_700_000_000, 1999], 'unit'],
  ['time', [1999, 5], 'unit'],
  ['time', [202_412_311_830], 'unit'],
  ['time', [20_241_231_183_000], 'unit'],
  ['time', ['Feb 30, 2024'], 'no time'],
  ['time', ['Okt 5, 2024'], 'no time'],
  ['time', [{ _seconds: 1e15 }], 'no time'],
  ['time', [{ year: 2024, seconds: 5 }], 'no time'],
  ['time[]', ['{02/01/2024}'], 'no time'],
  ['text[]', ['{a,NULL}'], 'missing value'],
  ['text[]', [['a', null]], 'missing value'],
  ['text[]', ['{{a},{b}}'], 'no list'],
  ['text[]', ['{a,"b}'], 'no list'],
  ['text[]', ['{a,}'], 'no list'],
  ['text[]', ["['a', 'b']"], 'no list'],
  ['text[]', [{ a: true }], 'no list'],
  ['number[]', ['{1,NaN}'], 'missing value'],
  ['number[]', ['100,200,300'], 'no list'],
  ['number[]', ['{9007199254740993}'], 'more digits'],
])('%s refuses %j', (kind, values, cause) => {
  expect(() => seen(kind, values)).toThrow(cause);
});

test('any strings come back from an array of PostgreSQL', async () => {
  const text = fc.string({
    unit: fc.constantFrom('a', 'null', ' ', '\u00A0', '\n', '"', '\\', ',', ';', '{', '}'),
    maxLength: 3,
  });
  const written = (item: string): string =>
    /^(?:null)?$|[ \n"\\,{}]/.test(item) ? `"${item.replaceAll(/["\\]/g, String.raw`\$&`)}"` : item;
  await fc.assert(
    fc.property(fc.array(text), (items) => {
      expect(read('text[]', `{${items.map(written).join()}}`)).toEqual([items]);
    }),
  );
});

test('the escapes of COPY are removed from lists and JSON', async () => {
  const kinds = new Map([
    ['tags', 'text[]'],
    ['meta', 'json'],
  ] as const);
  const rows = ['code|tags|meta', String.raw`a|{"x\\"y","1\n2"}|{"k":"1\\n2"}`, String.raw`b|\N|\N`];
  expect(await graphOf(rows.join('\n').replaceAll('|', '\t'), { kinds, key: 'code' })).toEqual([
    String.raw`a tags=["x\"y","1\n2"] meta={"k":"1\n2"}`,
    'b',
  ]);
});

test.each([
  ['{"from":"a","to":"b","time":{"_seconds":42163200}}', ['a b 1971-05-04T00:00']],
  ['from,to,time\na,b,42163200000\nb,c,641779200000', ['a b 1971-05-04T00:00', 'b c 1990-05-04T00:00']],
  ['from,to,time\na,b,42163200000', ['a b time=42163200000']],
])('the times of edges are read in the same way: %s', async (text, graph) => {
  expect(await graphOf(text)).toEqual(graph);
});
