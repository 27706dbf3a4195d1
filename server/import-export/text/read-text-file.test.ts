import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { readTextFile } from './read-text-file.ts';
import { parseJson } from './parse-json.ts';

const folder = testFolder();
const file = join(folder, 'settings.txt');

function read(content: string | Buffer, options = {}): string {
  writeFileSync(file, content);
  return readTextFile(file, options);
}

test('a small file is read whole, in UTF-8 and UTF-16, without the byte order mark', () => {
  expect(read('\uFEFFZoë\r\n')).toBe('Zoë\r\n');
  expect(read(Buffer.from('\uFEFFZoë\n', 'utf16le'))).toBe('Zoë\n');
  expect(read('')).toBe('');
  expect(read('a \uFFFD')).toBe('a \uFFFD');
});

test('what is no text is refused with file and cause', () => {
  expect(() => read(Buffer.from('a\nb é', 'latin1'))).toThrow(`${file}, line 2, column 3: this is no text in UTF-8`);
  expect(() => read(gzipSync('a'))).toThrow(/: this is no text in UTF-8: .* or unpack it$/);
  expect(() => read('123456', { bytesMax: 5 })).toThrow(`${file}: it has more than 5 bytes`);
  expect(() => readTextFile(folder)).toThrow(`${folder}: it cannot be read (EISDIR: illegal operation on a directory)`);
  expect(() => readTextFile(`${file}.no`)).toThrow(`${file}.no: it cannot be read (ENOENT: no such file or directory)`);
});

test('JSON is parsed', () => {
  expect(parseJson('a.json', ' {"a": [1, "}"]}\n')).toEqual({ a: [1, '}'] });
});

test.each([
  ['{\n"a": 1,\n}\n', 'line 3, column 1: no JSON: a comma stands before "}"'],
  ['[1,\r\n2,]', 'line 2, column 3: no JSON: a comma stands before "]"'],
  ['{"a": 1\n "b": 2}', `line 2, column 2: no JSON: expected ',' or '}' after property value`],
  ['{"a": tru }', `line 1, column 10: no JSON: unexpected token ' '`],
  [`{"a": "${'secret '.repeat(9)}", b: 1}`, 'line 1, column 74: no JSON: expected double-quoted property name'],
  ["{\n  'a': 1}", `line 2, column 3: no JSON: expected property name or '}'`],
  ['{"a": [1, 2', `line 1, column 12: no JSON: expected ',' or ']' after array element`],
  ['', 'line 1, column 1: no JSON: unexpected end'],
  ['{} {}', 'line 1, column 4: no JSON: unexpected non-whitespace character'],
  ['<html>', `line 1, column 1: no JSON: unexpected token '<'`],
])('%j is refused at the location of the error', (text, expected) => {
  expect(() => parseJson('a.json', text)).toThrow(expect.objectContaining({ message: `a.json, ${expected}` }));
});

test('lines count from the line of the file where the text begins', () => {
  expect(() => parseJson('graph.jsonl', '{"kind" "entity"}', 4)).toThrow(/^graph\.jsonl, line 4, column 9: /);
});
