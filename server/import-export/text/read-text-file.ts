import { closeSync, openSync, readSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { TextDecoding, UndecodableBytes, withoutNul } from './text-encoding.ts';
import { locationAfter, TextFileError } from './text-file-error.ts';

/** Far more than people write by hand, and than any file of settings, keys or documents has. */
export const fileBytesMax = 2 ** 28;

export interface ReadOptions {
  readonly bytesMax?: number;
  /** Only ASCII characters count in this file, such as in keys. Other bytes, as in a comment, may be invalid, and become U+FFFD. */
  readonly isAscii?: boolean;
}

/** The text of a small file, without its byte order mark. Throws TextFileError, with line and column if a byte is invalid. */
export function readTextFile(file: string, options: ReadOptions = {}): string {
  return decodeText(file, readBytes(file, options), options);
}

/** The same for the content of a file. */
export function decodeText(file: string, content: Uint8Array, { isAscii = false }: ReadOptions = {}): string {
  try {
    return isAscii ? withoutNul(legacyHookDecode(content)) : new TextDecoding().decode(content);
  } catch (error) {
    if (!(error instanceof UndecodableBytes)) throw error;
    throw new TextFileError(file, error.message, locationAfter(error.before));
  }
}

/** Throws TextFileError. Also reads pipes, such as `<(command)` of a shell. */
export function readBytes(file: string, { bytesMax = fileBytesMax }: Pick<ReadOptions, 'bytesMax'> = {}): Buffer {
  const pieces: Buffer[] = [];
  let bytes = 0;
  try {
    const descriptor = openSync(file, 'r');
    try {
      for (;;) {
        const piece = Buffer.allocUnsafe(2 ** 16);
        const read = readSync(descriptor, piece);
        if (read === 0) return Buffer.concat(pieces);
        pieces.push(piece.subarray(0, read));
        bytes += read;
        if (bytes > bytesMax) throw new TextFileError(file, `it has more than ${bytesMax} bytes`);
      }
    } finally {
      closeSync(descriptor);
    }
  } catch (error) {
    throw unreadable(file, error);
  }
}

/** The error of the file system as one that names the file. */
export function unreadable(file: string, error: unknown): TextFileError {
  if (error instanceof TextFileError) return error;
  const message = error instanceof Error ? error.message : String(error);
  // "ENOENT: no such file or directory, open '/folder/file'" already names the file.
  const isSystem = error instanceof Error && 'syscall' in error;
  return new TextFileError(
    file,
    `it cannot be read (${isSystem ? message.replace(/, \w+(?: '.*')?$/s, '') : message})`,
  );
}
