import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readEnvFile, type EnvFile } from './env-file.ts';

const file = join(testFolder(), 'app.env');

function read(bytes: Buffer): EnvFile {
  writeFileSync(file, bytes);
  return readEnvFile(file);
}

test.each([
  ['KEY=tide#pool7', 'tide#pool7'],
  ['KEY=#tide', '#tide'],
  ['KEY=tide # a comment', 'tide'],
  ['export KEY = a=$b ', 'a=$b'],
  ['KEY=', ''],
  ["KEY=it's", "it's"],
  ["KEY='a #b' # it's a comment", 'a #b'],
  [String.raw`KEY="{\"a\": 1}\n"`, '{"a": 1}\n'],
  [String.raw`KEY='C:\new\'`, 'C:\\new\\'],
  ['KEY=`a\nb=c`', 'a\nb=c'],
])('%s', (line, value) => {
  for (const end of ['\n', '\r\n', '\r']) {
    const text = `# A comment\n\n${line}\nNEXT='1'`.replaceAll('\n', end);
    for (const bytes of [Buffer.from(text), Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()])
      expect(read(bytes)).toEqual({ variables: { KEY: value, NEXT: '1' }, doubts: [] });
  }
});

test.each([
  ['KEY=tide #pool', 'ends before " #"'],
  ['KEY="tide"pool', 'keeps its quote'],
  ['KEY="tide', 'keeps its quote'],
  ['KEY: tide', 'not NAME=value'],
  ['KEY=tideé', 'not in UTF-8'],
])('%s is reported without its value', (line, reason) => {
  const { variables, doubts } = read(Buffer.from(`FIRST="a\nb"\n${line}\nNEXT="1"`, 'latin1'));
  expect(doubts).toEqual([expect.stringMatching(`^line 3: .*${reason}`)]);
  expect(doubts.join()).not.toContain('tide');
  expect(variables['NEXT']).toBe('1');
});

test('UTF-16 without a byte order mark is refused', () => {
  expect(() => read(Buffer.from('KEY=tide', 'utf16le'))).toThrow('line 1, column 2: a NUL byte');
});
