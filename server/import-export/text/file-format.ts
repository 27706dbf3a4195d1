export type FileFormat =
  /** Can be decompressed while it is read. */
  | { readonly kind: 'gzip' | 'zstd' }
  /** Must be converted to a text file by the user. `name` and `advice` are for the error message. */
  | { readonly kind: 'foreign'; readonly name: string; readonly advice: string };

/** `formatOf` needs this many bytes, or the whole file. The signature of a tar archive comes latest, at byte 257. */
export const headBytes = 512;

const unpack = 'unpack it, and give the file that was in it';
const saveSheet = 'save the sheet as CSV, and give that file';
const exportTable = 'export the table as CSV, and give that file';

const signatures: readonly (readonly [signature: string, name: string, advice: string])[] = [
  ['PK\x05\x06', 'an empty zip archive', unpack],
  ['PK\x07\x08', 'a part of a zip archive', unpack],
  ['\xfd7zXZ\0', 'an xz file', unpack],
  ['7z\xbc\xaf\x27\x1c', 'a 7z archive', unpack],
  ['Rar!\x1a\x07', 'a RAR archive', unpack],
  ['\x04\x22\x4d\x18', 'an lz4 file', unpack],
  ['\x1f\x9d', 'a file of compress (.Z)', unpack],
  ['\x1f\xa0', 'a file of compress (.Z)', unpack],
  ['\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1', 'a workbook (.xls) or another office document', saveSheet],
  ['0\x82', 'a certificate or key in binary form (DER)', 'convert it to PEM with openssl'],
  ['SQLite format 3\0', 'an SQLite database', exportTable],
  ['PAR1\x15', 'a Parquet file', exportTable],
  ['%PDF-', 'a PDF document', 'save its content as text, and give that file'],
];

/** Recognises a format by the first `headBytes`. Null: anything else, such as text. Names are not reliable: people rename files. */
export function formatOf(head: Uint8Array): FileFormat | null {
  // One character for each byte.
  const text = Buffer.from(head.buffer, head.byteOffset, Math.min(head.length, headBytes)).toString('latin1');
  if (text.startsWith('\x1f\x8b')) return { kind: 'gzip' };
  // The second pattern is a skippable frame, with which parallel compressors begin.
  if (text.startsWith('\x28\xb5\x2f\xfd') || (/^[P-_]/.test(text) && text.startsWith('\x2a\x4d\x18', 1)))
    return { kind: 'zstd' };
  if (text.startsWith('PK\x03\x04')) return zipOf(text);
  // After the compression level comes the magic number of a block, or that of the end.
  const isBlock = text.startsWith('1AY&SY', 4) || text.startsWith('\x17rE8P\x90', 4);
  if (/^BZh[1-9]/.test(text) && isBlock) return foreign('a bzip2 file', unpack);
  if (text.startsWith('ustar', 257)) return foreign('a tar archive', unpack);
  const [, name, advice] = signatures.find(([signature]) => text.startsWith(signature)) ?? [];
  return name === undefined || advice === undefined ? null : foreign(name, advice);
}

/** Office documents are zip archives too. The name of the first entry, at byte 30, or the media type stored there tells them apart. */
function zipOf(text: string): FileFormat {
  const isOffice = /^(?:\[Content_Types\]|_rels\/|docProps\/|xl\/|mimetypeapplication\/vnd\.oasis)/.test(
    text.slice(30),
  );
  return isOffice ? foreign('a workbook or another office document', saveSheet) : foreign('a zip archive', unpack);
}

function foreign(name: string, advice: string): FileFormat {
  return { kind: 'foreign', name, advice };
}
