import { pipeline, Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { TextDecoding, UndecodableBytes } from './text-encoding.ts';
import { locationAfter, TextFileError, type TextLocation } from './text-file-error.ts';
import { decodeText, fileBytesMax, unreadable } from './read-text-file.ts';

/** Longer than any line that the product writes itself. */
const lineLengthMax = 2 ** 26;

/**
 * The lines of a text file of any size, a few hundred or thousand at a time, with little memory:
 * `textLines('edges.txt', createReadStream('edges.txt'))`. Decompresses a file whose name ends in `.gz` or `.zst`, and ends lines at LF, CRLF
 * and CR. An empty line at the end is left out. Throws TextFileError, with line and column if there is one, for what is no text, for
 * damaged data, for files that cannot be read, and for lines that are too long.
 *
 * Lines that do not all end with LF come with the property `ends`, since a quoted cell of a table keeps its line ends.
 * A line shares the memory of the lines around it. To keep parts of a few lines, copy them.
 */
export async function* textLines(
  file: string,
  source: Bytes,
  { lengthMax = lineLengthMax }: { readonly lengthMax?: number } = {},
): AsyncGenerator<readonly string[]> {
  const decoding = new TextDecoding();
  const split = new LineSplitting(file, lengthMax);
  try {
    for await (const piece of unpacked(file, source)) {
      const lines = split.lines(decoding.decode(piece, { stream: true }));
      if (lines.length > 0) yield lines;
    }
    const last = split.lines(decoding.decode(new Uint8Array()));
    if (last.length > 0) yield last;
  } catch (error) {
    if (!(error instanceof UndecodableBytes)) throw unreadable(file, error);
    throw new TextFileError(file, error.message, split.locationAfter(error.before));
  }
  yield split.end();
}

/** The whole text of a file that fits into memory, decompressed in the same way. Throws TextFileError. */
export async function readUnpackedText(file: string, source: Bytes): Promise<string> {
  const pieces: Uint8Array[] = [];
  let bytes = 0;
  try {
    for await (const piece of unpacked(file, source)) {
      pieces.push(piece);
      bytes += piece.length;
      if (bytes > fileBytesMax) throw new TextFileError(file, `it has more than ${fileBytesMax} bytes`);
    }
  } catch (error) {
    throw unreadable(file, error);
  }
  return decodeText(file, Buffer.concat(pieces));
}

class LineSplitting {
  readonly #file: string;
  readonly #lengthMax: number;
  #linesBefore = 0;
  /** The beginning of a line that continues in the next piece. */
  #open = '';
  /** A carriage return at the end of the last piece, which a line feed may follow. */
  #pending = '';

  constructor(file: string, lengthMax: number) {
    this.#file = file;
    this.#lengthMax = lengthMax;
  }

  /** The lines that end in this piece of the text. */
  lines(piece: string): readonly string[] {
    let text = `${this.#pending}${piece}`;
    this.#pending = text.endsWith('\r') ? '\r' : '';
    if (this.#pending !== '') text = text.slice(0, -1);
    const ends = text.includes('\r') ? text.match(/\r\n?|\n/g) : null;
    if (ends !== null) text = text.replaceAll('\r\n', '\n').replaceAll('\r', '\n');
    const lines = text.split('\n');
    lines[0] = `${this.#open}${lines[0] ?? ''}`;
    const long = lines.findIndex((line) => line.length > this.#lengthMax);
    if (long >= 0) {
      const reason = `the line is longer than ${this.#lengthMax} characters`;
      throw new TextFileError(this.#file, reason, { line: this.#linesBefore + long + 1 });
    }
    this.#open = lines.pop() ?? '';
    this.#linesBefore += lines.length;
    return ends === null ? lines : Object.assign(lines, { ends });
  }

  /** The last line, if only the end of the file shows that it is complete. */
  end(): readonly string[] {
    return this.#open === '' && this.#pending === '' ? [] : [this.#open];
  }

  locationAfter(text: string): TextLocation {
    return locationAfter(`${this.#open}${this.#pending}${text}`, this.#linesBefore + 1);
  }
}

type Bytes = AsyncIterable<Uint8Array>;

/** The content of a file, decompressed if its name says so. Throws TextFileError if the compressed data is damaged. */
async function* unpacked(file: string, source: Bytes): AsyncGenerator<Uint8Array> {
  const kind = /\.gz$/i.test(file) ? 'gzip' : /\.zstd?$/i.test(file) ? 'zstd' : null;
  if (kind === null) return yield* source;
  try {
    // An error also reaches the reader of the last stream.
    yield* pipeline(source, kind === 'gzip' ? createGunzip() : createZstdDecompress(), () => undefined);
  } catch (error) {
    const isDamaged = error instanceof Error && 'code' in error && /^(?:Z_|ZSTD_)/.test(String(error.code));
    throw isDamaged ? new TextFileError(file, `the ${kind} data is damaged, or no ${kind}: ${error.message}`) : error;
  } finally {
    // A reader that stops early leaves nothing open, and does not wait for a pipe that is silent.
    if (source instanceof Readable) source.destroy();
  }
}
