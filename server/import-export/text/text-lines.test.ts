// Goal: a text gives the same lines in every encoding and compression, and anything else is refused with its cause. Method: random texts in
// every form, in pieces of random sizes, and one example of each format that is refused.
import { randomBytes } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { array, assert, constantFrom, integer, property, string } from 'fast-check';
import { expect, test } from 'vitest';
import { scaled } from '#consensus/collections/testing/scale.ts';
import { textLines } from './text-lines.ts';

const encodings = {
  'UTF-8': (text: string) => Buffer.from(text),
  'UTF-8 with mark': (text: string) => Buffer.from(`\uFEFF${text}`),
  'UTF-16LE with mark': (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  'UTF-16BE with mark': (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
};
/** By the name of the file. */
const packings = {
  'edges.txt': (bytes: Buffer) => bytes,
  'edges.txt.gz': (bytes: Buffer) => gzipSync(bytes),
  'edges.zst': (bytes: Buffer) => zstdCompressSync(bytes),
  'TWO-FRAMES.ZST': (bytes: Buffer) =>
    Buffer.concat([zstdCompressSync(bytes.subarray(0, 7)), zstdCompressSync(bytes.subarray(7))]),
};
const noText = 'this is no text in UTF-8: save it as UTF-8, in a spreadsheet as "CSV UTF-8", or unpack it';

type Reading = Partial<{ file: string; pieceBytes: number; lengthMax: number }>;

async function linesOf(
  bytes: Uint8Array,
  { file = 'edges.txt', pieceBytes = 2 ** 16, ...options }: Reading = {},
): Promise<readonly string[]> {
  async function* pieces(): AsyncGenerator<Uint8Array> {
    for (let from = 0; from < bytes.length; from += pieceBytes) yield bytes.subarray(from, from + pieceBytes);
  }
  const lines: string[] = [];
  for await (const some of textLines(file, pieces(), options)) lines.push(...some);
  return lines;
}

const refusalOf = (bytes: Uint8Array, options?: Reading): Promise<string> =>
  linesOf(bytes, options).then(String, (error: Error) => error.message);

test('every encoding, packing and line end gives the same lines, in pieces of any size', async () => {
  const line = string({ unit: constantFrom('a', ' ', ',', 'é', '\u2028', '太', '👩‍👩‍👧', '\uFEFF'), maxLength: 9 });
  await assert(
    property(
      array(line, { minLength: 1, maxLength: 9 }),
      constantFrom(...Object.values(encodings)),
      constantFrom(...Object.entries(packings)),
      constantFrom('\n', '\r\n', '\r'),
      integer({ min: 1, max: 40 }),
      async (lines, encode, [file, pack], end, pieceBytes) => {
        const text = lines.join(end);
        const expected = lines.at(-1) === '' ? lines.slice(0, -1) : lines;
        // A text cannot begin with U+FEFF if it is saved without a byte order mark: that character would be taken for the mark.
        if (text.startsWith('\uFEFF')) return;
        expect(await linesOf(pack(encode(text)), { file, pieceBytes })).toEqual(expected);
      },
    ),
    { numRuns: scaled(1_000) },
  );
});

test('UTF-16 without a byte order mark, archives and what is compressed under another name are refused', async () => {
  const bytes = Buffer.from('from,to\r\n', 'utf16le');
  const zip = Buffer.from('504b0304140000000000', 'hex');
  for (const content of [bytes, Buffer.from(bytes).swap16(), zip, gzipSync('1 2'), zstdCompressSync('1 2')])
    expect(await refusalOf(content)).toContain(noText);
});

test('a large text is read piece by piece', async () => {
  const text = Array.from({ length: 50_000 }, (_, nth) => `${nth} ${nth + 1}`).join('\n');
  const lines = await linesOf(gzipSync(`${text}\n`), { file: 'edges.gz' });
  // A difference of this length would take long to print.
  expect(lines.join('\n') === text).toBe(true);
});

test('other encodings are refused with line and column of the first byte that shows it', async () => {
  expect(await refusalOf(Buffer.from('1 2\n2 3\nZoé é\n', 'latin1'), { pieceBytes: 2 })).toBe(
    `edges.txt, line 3, column 3: ${noText}`,
  );
  expect(await refusalOf(Buffer.from('caf\xe9', 'latin1'))).toMatch(/line 1, column 4: this is no text/);
  expect(await refusalOf(Buffer.from('\ufffd é\r\nx\r\xff', 'latin1'))).toMatch(/line 1, column 1: this is no text/);
  expect(await refusalOf(Buffer.from('fffe000061000000', 'hex'))).toBe(
    `edges.txt, line 1, column 1: a NUL byte, so ${noText}`,
  );
});

test('the place of an invalid byte does not depend on where the pieces end', async () => {
  const text = 'é\n太👩é👩';
  const files = [
    Buffer.concat([Buffer.from(text), Buffer.from([0xff, 0x61])]),
    Buffer.from(`\uFEFF${text}\uDC00a`, 'utf16le'),
  ];
  for (const bytes of files)
    for (let pieceBytes = 1; pieceBytes <= bytes.length; pieceBytes += 1)
      expect(await refusalOf(bytes, { pieceBytes })).toBe(`edges.txt, line 2, column 7: ${noText}`);
});

test('a file that PowerShell appended to in UTF-16 is refused where that begins', async () => {
  const bytes = Buffer.concat([Buffer.from('1 2\n2 3\n'), Buffer.from('3 4\n', 'utf16le')]);
  expect(await refusalOf(bytes)).toBe(`edges.txt, line 3, column 2: a NUL byte, so ${noText}`);
});

test('half characters of UTF-16 are refused', async () => {
  expect(await refusalOf(Buffer.from('\uFEFFa\n\ud83d b', 'utf16le'))).toMatch(/line 2, column 1: this is no text/);
  expect(await refusalOf(Buffer.from('\uFEFFa\nb', 'utf16le').subarray(0, -1))).toMatch(
    /line 2, column 1: this is no text/,
  );
});

test('damaged and truncated compressed data is refused', async () => {
  const gzip = gzipSync('1 2\n'.repeat(1_000));
  expect(await refusalOf(gzip.subarray(0, -9), { file: 'a.gz' })).toBe(
    'a.gz: the gzip data is damaged, or no gzip: unexpected end of file',
  );
  expect(await refusalOf(zstdCompressSync('1 2\n').subarray(0, -2), { file: 'a.zst' })).toMatch(
    /the zstd data is damaged/,
  );
  expect(await refusalOf(gzipSync(gzip), { file: 'a.gz' })).toContain(noText);
});

test('a line that is too long is refused before it fills the memory', async () => {
  await expect(linesOf(Buffer.from('1 2\n123456789'), { pieceBytes: 4, lengthMax: 8 })).rejects.toThrow(
    'edges.txt, line 2: the line is longer than 8 characters',
  );
});

test.each(Object.entries(packings))(
  'whoever stops early does not wait for a pipe that is silent: %s',
  async (file, pack) => {
    const pipe = new PassThrough();
    // Random, so that more than the first bytes remain when it is compressed.
    pipe.write(pack(Buffer.from(`${randomBytes(2 ** 16).toString('hex')}\n`.repeat(3))));
    const lines = textLines(file, pipe);
    expect((await lines.next()).value?.length).toBeGreaterThan(0);
    await lines.return(undefined);
    expect(pipe.destroyed).toBe(true);
  },
);

test('an error of the file system names the file once', async () => {
  // oxlint-disable-next-line require-yield
  async function* gone(): AsyncGenerator<Uint8Array> {
    const error = new Error("EIO: i/o error, read '/data/edges.txt'");
    throw Object.assign(error, { code: 'EIO', syscall: 'read' });
  }
  await expect(textLines('edges.txt', gone()).next()).rejects.toThrow('edges.txt: it cannot be read (EIO: i/o error)');
});
