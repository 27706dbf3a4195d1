import { pipeline, Readable, type Transform } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { TextDecoding, UndecodableBytes } from './text-encoding.ts';
import { locationAfter, TextFileError, type TextLocation } from './text-file-error.ts';
import { unreadable } from './read-text-file.ts';
import { formatOf, headBytes } from './file-format.ts';

/** Longer than any line that the product writes itself. */
const lineLengthMax = 2 ** 26;

/**
 * The lines of a text file of any size, a few hundred or thousand at a time, with little memory:
 * `textLines('edges.txt', createReadStream('edges.txt'))`. Reads UTF-8 and UTF-16, removes a byte order mark, decompresses gzip and zstd,
 * and ends lines at LF, CRLF and CR. An empty line at the end is left out. Throws TextFileError, with line and column if there is one, for
 * everything else: other encodings, archives, workbooks, damaged data, files that cannot be read, and lines that are too long.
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
      const lines = split.lines(decoding.decode(piece));
      if (lines.length > 0) yield lines;
    }
    decoding.end();
  } catch (error) {
    if (!(error instanceof UndecodableBytes)) throw unreadable(file, error);
    throw new TextFileError(file, error.message, split.locationAfter(error.before));
  }
  yield split.end();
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

/** A file that was compressed twice is decompressed twice. */
const layersMax = 2;

/**
 * The content of a file or pipe: decompressed if its first bytes say that it is gzip or zstd. Throws TextFileError if they name a format that
 * has to be turned into text first, or if the compressed data is damaged. The first piece has `headBytes`, if the content has as many.
 */
async function* unpacked(file: string, source: Bytes, layers = 0): AsyncGenerator<Uint8Array> {
  const pieces = withWholeHead(source);
  try {
    const first = await pieces.next();
    if (first.done !== true) yield* contentOf(file, withFirst(first.value, pieces), { head: first.value, layers });
  } finally {
    // A reader that stops early leaves nothing open, and does not wait for a pipe that is silent.
    if (source instanceof Readable) source.destroy();
  }
}

async function* withFirst(first: Uint8Array, pieces: Bytes): AsyncGenerator<Uint8Array> {
  yield first;
  yield* pieces;
}

async function* contentOf(
  file: string,
  pieces: AsyncGenerator<Uint8Array>,
  { head, layers }: { readonly head: Uint8Array; readonly layers: number },
): AsyncGenerator<Uint8Array> {
  const format = formatOf(head);
  if (format === null) yield* pieces;
  else if (format.kind === 'foreign') throw new TextFileError(file, `this is ${format.name}; ${format.advice}`);
  else if (layers === layersMax)
    throw new TextFileError(file, `this was compressed more than ${layersMax} times; unpack it first`);
  else {
    const content = format.kind === 'gzip' ? through(pieces, createGunzip()) : zstdFrames(pieces);
    yield* unpacked(file, withReason(file, format.kind, content), layers + 1);
  }
}

/** A pipe may deliver its first bytes one by one. */
async function* withWholeHead(source: Bytes): AsyncGenerator<Uint8Array> {
  let head: Uint8Array | null = Buffer.alloc(0);
  for await (const piece of source) {
    if (head === null) yield piece;
    else if (head.length + piece.length < headBytes) head = Buffer.concat([head, piece]);
    else {
      yield head.length === 0 ? piece : Buffer.concat([head, piece]);
      head = null;
    }
  }
  if (head !== null && head.length > 0) yield head;
}

async function* through(pieces: Bytes, engine: Transform): AsyncGenerator<Uint8Array> {
  // An error also reaches the reader of the engine.
  yield* pipeline(Readable.from(pieces), engine, () => undefined) as AsyncIterable<Uint8Array>;
}

/**
 * Zstandard data may consist of several frames: parallel compressors and `cat` write such files. A decompressor of Node.js ends silently at
 * the end of a frame, even within a piece. So each frame gets its own decompressor, which starts where the one before has stopped reading.
 */
async function* zstdFrames(pieces: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  let unread: Uint8Array = Buffer.alloc(0);
  let coming: ReturnType<typeof pieces.next> | null = null;
  do {
    const engine = createZstdDecompress();
    // The pieces that were passed to the engine and that it may not have read yet. Streams buffer only a few.
    const given: Uint8Array[] = [];
    let readBytes = 0;
    let hasEnded = false;
    const input = async function* (first: Uint8Array): AsyncGenerator<Uint8Array> {
      for (let piece = first; ;) {
        if (piece.length > 0) given.push(piece);
        yield piece;
        for (let oldest = given[0]; oldest && readBytes + oldest.length <= engine.bytesWritten; oldest = given[0]) {
          readBytes += oldest.length;
          given.shift();
        }
        const next = await (coming ??= pieces.next());
        // Then this piece is for the next engine.
        if (hasEnded) return;
        coming = null;
        if (next.done === true) return;
        piece = next.value;
      }
    };
    yield* through(input(unread), engine);
    hasEnded = true;
    unread = Buffer.concat(given).subarray(engine.bytesWritten - readBytes);
  } while (unread.length > 0);
}

async function* withReason(file: string, kind: string, content: Bytes): AsyncGenerator<Uint8Array> {
  try {
    yield* content;
  } catch (error) {
    const isDamaged = error instanceof Error && 'code' in error && /^(?:Z_|ZSTD_)/.test(String(error.code));
    throw isDamaged ? new TextFileError(file, `the ${kind} data is damaged: ${error.message}`) : error;
  }
}
