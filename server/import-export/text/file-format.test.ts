// Goal: a file that is not a text is refused with the name of its format. Method: the first bytes that other programs write.
import { expect, test } from 'vitest';
import { formatOf } from './file-format.ts';

function nameOf(head: Buffer): string | null {
  const format = formatOf(head);
  return format?.kind === 'foreign' ? format.name : (format?.kind ?? null);
}

/** The head of a zip archive whose first entry is not compressed. */
function zip(name: string, content: string): Buffer {
  const header = Buffer.from('504b0304140000000000000021000000000000000000000000000000000000', 'hex').subarray(0, 30);
  header.writeUInt16LE(name.length, 26);
  return Buffer.concat([header, Buffer.from(name + content)]);
}

test.each([
  ['gzip', Buffer.from('1f8b0800', 'hex')],
  ['zstd', Buffer.from('28b52ffd', 'hex')],
  ['zstd', Buffer.from('502a4d18040000000000000028b52ffd', 'hex')],
  ['a bzip2 file', Buffer.from('425a68393141592653590979e9e1', 'hex')],
  ['a bzip2 file', Buffer.from('425a683917724538509000000000', 'hex')],
  ['an xz file', Buffer.from('fd377a585a000004', 'hex')],
  ['a zip archive', zip('edges.txt', '1 2\n')],
  ['an empty zip archive', Buffer.from('504b050600000000', 'hex')],
  ['a workbook or another office document', zip('[Content_Types].xml', '<?xml')],
  ['a workbook or another office document', zip('mimetype', 'application/vnd.oasis.opendocument.spreadsheet')],
  ['a workbook (.xls) or another office document', Buffer.from('d0cf11e0a1b11ae1', 'hex')],
  ['a tar archive', Buffer.from(`edges.txt${'\0'.repeat(248)}ustar  \0`)],
  ['an SQLite database', Buffer.from('SQLite format 3\0')],
])('%s', (name, head) => {
  expect(nameOf(head)).toBe(name);
});

test.each(['', '1 2\n', 'PK 1\n', 'BZh1 BZh2\n', 'PAR1\tPAR2\n', '%%MatrixMarket matrix', '\uFEFF1 2'])(
  '%j is text',
  (text) => {
    expect(formatOf(Buffer.from(text))).toBeNull();
  },
);
