// Goal: an import checks the whole file before it sends anything, and finds the lines to leave out. Method: dry runs (`tryImport`).
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { testFolder } from '#consensus/storage/testing/test-folder.ts';
import { tryImport, type FileImportOptions } from './import-file.ts';
import type { DryRun } from './import-records.ts';

const folder = testFolder();

function write(name: string, content: string | Uint8Array): string {
  const file = join(folder, name);
  writeFileSync(file, content);
  return file;
}

function dryRun(file: string, options: Partial<FileImportOptions> = {}): Promise<DryRun> {
  return tryImport({ file, urls: [], onProgress: () => {}, ...options });
}

const small = '# a comment\n7 3\r\n3\t9\n\n3 7\n';

test('people count once, and so does an edge in either direction', async () => {
  expect(await dryRun(write('small.txt', small))).toMatchObject({ entities: 3, associations: 2, repeatedLines: 1 });
});

test.each([
  ['small.gz', gzipSync(small)],
  ['small.zst', zstdCompressSync(small)],
  ['UTF-16 with a byte order mark', Buffer.from(`\uFEFF${small}`, 'utf16le')],
  ['UTF-8 with a byte order mark', `\uFEFF${small}`],
])('%s is read as the plain file', async (name, content) => {
  expect(await dryRun(write(name, content))).toMatchObject({ entities: 3, associations: 2, repeatedLines: 1 });
});

test('an edge to oneself is counted and left out, and the person stays', async () => {
  const found = await dryRun(write('loops.txt', '1 2\n4 4\n2 3\n'));
  expect(found).toMatchObject({ entities: 4, associations: 2, linesToOneself: 1 });
});

test('names that stand for the same handle are one person', async () => {
  const names = 'from,to\nAda Lovelace,Bob\nAda  Lovelace,Carl\nBob,Ada.Lovelace\nAda\u00A0Lovelace,Ada Lovelace\n';
  const found = await dryRun(write('spaces.csv', names));
  expect(found).toMatchObject({ entities: 3, associations: 2, repeatedLines: 1, linesToOneself: 1 });
});

test('a first line that counts people and edges is no friendship', async () => {
  const counted = await dryRun(write('counted.txt', '5 6\n2 1\n3 1\n3 2\n4 1\n4 5\n5 1\n'));
  expect(counted).toMatchObject({
    entities: 5,
    associations: 6,
    linesLeftOut: 1,
    first: expect.arrayContaining(['line 2: 2 — 1']),
  });
  for (const text of ['1 2\n1 3\n2 3\n', '5 6\n2 1\n3 1\n3 2\n4 1\n4 5\n5 7\n', '5 6\n'])
    expect(await dryRun(write('not-counted.txt', text))).toMatchObject({
      associations: text.trim().split('\n').length,
    });
});

test.each([
  ['an error of a spreadsheet', '1\t2\n#REF!\t4\n', /line 2: #REF! is an error of a spreadsheet/],
  ['half an edge', '1 2\n3 4\n5\n', /line 3: an id is missing/],
  ['nothing', '\n# only this\n', /holds no edges/],
  ['JSON over several lines', '{\n  "kind": "graph"\n}\n', /jq -c \. /],
  ['a list of JSON', '[{"kind":"graph"}]', /jq -c \.\[\]/],
])('%s is refused with the line, and nothing is imported', async (name, text, message) => {
  const file = write(`${name}.txt`, text);
  await expect(dryRun(file)).rejects.toThrow(message);
  await expect(dryRun(file)).rejects.toThrow(/Nothing was imported/);
});

test('with --skip-errors the other lines count', async () => {
  const found = await dryRun(write('errors.tsv', '#N/A\t2\n1\t3\n#REF!\t4\n2\t3\n'), { skipErrors: true });
  expect(found).toMatchObject({ associations: 2, linesLeftOut: 2 });
  expect(found.unread).toEqual([
    'line 1: #N/A is an error of a spreadsheet, not a value',
    'line 3: #REF! is an error of a spreadsheet, not a value',
  ]);
});

test('a graph of `export` is recognised, whatever it is called', async () => {
  const lines = [
    { kind: 'graph', version: 1, cluster: 'c', index: '1' },
    { kind: 'entity', id: 'a', type: 'Status', properties: { text: 'a\u2028b' } },
    { kind: 'end', entities: 1, associations: 0 },
  ].map((line) => JSON.stringify(line));
  const file = write('graph.txt', `\uFEFF${lines.join('\r\n')}\r\n\r\n`);
  expect(await dryRun(file)).toMatchObject({ entities: 1, associations: 0 });
  await expect(dryRun(file, { edge: 'likes' })).rejects.toThrow(/It names its types itself/);
  await expect(dryRun(write('other.jsonl', lines.join('\n').replace('"id":', '"id" ')))).rejects.toThrow(
    /other\.jsonl, line 2, column \d+: no JSON: /,
  );
});

test('a file that is missing, an archive, or cut off is named', async () => {
  await expect(dryRun(join(folder, 'missing.txt'))).rejects.toThrow(/missing\.txt cannot be read/);
  const half = write('half.gz', gzipSync('1 2\n2 3\n'.repeat(9_000)).subarray(0, -12));
  await expect(dryRun(half)).rejects.toThrow(/half\.gz: the gzip data is damaged/);
  await expect(dryRun(write('edges.gz', `BZh91AY&SY${'x'.repeat(99)}`))).rejects.toThrow(
    /the gzip data is damaged, or no gzip/,
  );
});

test('memory does not grow with the file', async ({ signal }) => {
  const line = (nth: number): string => `${(nth * 48_271) % 200_003} ${nth}`;
  const file = write('large.txt', Array.from({ length: 400_000 }, (_, nth) => line(nth)).join('\n'));
  const program = `import { tryImport } from ${JSON.stringify(new URL('import-file.ts', import.meta.url).href)};
    const { associations } = await tryImport({ file: ${JSON.stringify(file)}, urls: [], onProgress: () => {} });
    console.log(associations);`;
  const args = ['--max-old-space-size=24', '--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, { signal });
  expect(Number(stdout)).toBeGreaterThan(399_000);
});

test('without a node that answers, a table of another type needs a column that tables of people have', async () => {
  const notices: string[] = [];
  const closing = createServer((socket) => void socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void closing.close());
  await once(closing, 'listening');
  const url = `http://127.0.0.1:${(closing.address() as AddressInfo).port}`;
  const options = { type: 'Film', urls: [url], onNotice: (text: string) => void notices.push(text) };
  expect(await dryRun(write('films.csv', 'id,title\n1,The Sea\n'), options)).toMatchObject({ entities: 1 });
  expect(notices).toEqual([expect.stringContaining('The key of Film is not known')]);
});

test('a dry run with --skip-errors names the lines of an export that would be left out', async () => {
  const lines = [
    '{"kind":"graph","version":1,"cluster":"c","index":"1"}',
    '{"kind":"entity","id":"a","type":"User","properties":{"handle":"a"}}',
    '{"kind":"entity","id":"b"}',
    '{"kind":"end","entities":2,"associations":0}',
  ];
  const file = write('broken.jsonl', lines.join('\n'));
  await expect(dryRun(file)).rejects.toThrow('broken.jsonl, line 3: the entity lacks a field');
  expect(await dryRun(file, { skipErrors: true })).toMatchObject({
    entities: 1,
    linesLeftOut: 1,
    unread: [expect.stringMatching(/^line 3: the entity lacks a field/)],
  });
});
