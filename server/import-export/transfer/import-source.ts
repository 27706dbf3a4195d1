import { createHash } from 'node:crypto';
import { constants, createReadStream, createWriteStream, lstatSync, mkdirSync, rmdirSync } from 'node:fs';
import { access, mkdtemp, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { FormatError } from '#server/import-export/formats/format-error.ts';
import { TextFileError } from '#server/import-export/text/text-file-error.ts';
import { textLines } from '#server/import-export/text/text-lines.ts';
import type { FormatOptions } from '#server/import-export/formats/format-options.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { cannotWrite, temporaryFolder, isDescriptor } from './export-target.ts';
import { DiskMap } from './disk-map.ts';

export interface ImportOptions {
  readonly file: string;
  readonly urls: readonly string[];
  readonly onProgress: (progress: { readonly stage: string; readonly done: number; readonly total: number }) => void;
  /** Called with what the user should know before the import ends, such as what the file is. */
  readonly onNotice?: (text: string) => void;
  /** Leaves out what cannot be read, or what the cluster refuses, and writes it to a file. */
  readonly skipErrors?: boolean;
  /** Sends all entities before their associations, although rules may show too much in between. */
  readonly allowExposure?: boolean;
}

export interface EdgeImportOptions extends ImportOptions, Pick<FormatOptions, 'from' | 'to' | 'id' | 'columns'> {
  readonly type?: string;
  readonly edge?: string;
  /** Creates entities without their required associations, which a later file has. */
  readonly allowIncomplete?: boolean;
}

/** A file that can be read several times, and the files that an import writes beside it. */
export type ImportSource = Awaited<ReturnType<typeof openSource>>;

/**
 * Uses the file itself, with the notes next to it. Data from a pipe (`-`: the standard input) is first copied to a temporary file. If the
 * folder of the file is not writable, the notes are in a folder of the user for temporary files. They are named after the content, so that an
 * import that is started again finds them. The end of `temporary` removes the copy. The notes of an unfinished import stay.
 */
export async function openSource(file: string, temporary: DisposableStack) {
  const { path, isCopy, remove } = await asFile(file);
  temporary.defer(remove);
  try {
    const { size: bytes } = await stat(path);
    const hash = createHash('sha256');
    await pipeline(createReadStream(path, { highWaterMark: 2 ** 20 }), hash);
    const digest = hash.digest('base64url');
    const isBeside = !isCopy && (await isWritable(dirname(path)));
    const folder = isBeside ? dirname(path) : await ownFolder();
    const beside = isBeside ? file : join(folder, digest);
    if (!isBeside) temporary.defer(() => removeIfEmpty(folder));
    return {
      path,
      bytes,
      /** The SHA-256 of the content. */
      digest,
      /** Where the import notes its progress. */
      notes: `${beside}.progress`,
      leftOut: `${beside}.left-out`,
      /** Holds what the readings of the file note on disk, until the import ends. */
      temporary,
    };
  } catch (error) {
    throw unreadable(file, error);
  }
}

/** The file itself, or a temporary copy of what comes from a pipe (`-`: the standard input). */
export async function asFile(file: string) {
  const name = file === '-' ? '/dev/stdin' : file;
  let remove = (): void => {};
  try {
    if (file !== '-' && (await stat(name)).isFile() && !isDescriptor(name))
      return { path: name, isCopy: false, remove };
    const folder = temporaryFolder('import');
    remove = () => folder.remove();
    const path = join(folder.path, 'graph');
    const content = file === '-' ? process.stdin : createReadStream(name);
    await pipeline(content, createWriteStream(path, { mode: 0o600 }));
    return { path, isCopy: true, remove };
  } catch (error) {
    remove();
    throw unreadable(file, error);
  }
}

function unreadable(file: string, error: unknown): UsageError {
  return new UsageError(`${file} cannot be read: ${error instanceof Error ? error.message : String(error)}`);
}

function removeIfEmpty(folder: string): void {
  try {
    rmdirSync(folder);
  } catch {
    // It holds the notes of an unfinished import.
  }
}

function isWritable(folder: string): Promise<boolean> {
  return access(folder, constants.W_OK).then(
    () => true,
    () => false,
  );
}

/** A folder for temporary files that only this user can use. If another user has created it first, a new one is made. */
async function ownFolder(): Promise<string> {
  // On Windows there are no user ids, but each user has a separate folder for temporary files.
  const uid = process.getuid?.() ?? -1;
  const folder = join(tmpdir(), `instaface-import-of-${uid}`);
  try {
    mkdirSync(folder, { mode: 0o700 });
    return folder;
  } catch {
    const found = lstatSync(folder, { throwIfNoEntry: false });
    const isOwn = found?.isDirectory() === true && (uid < 0 || (found.uid === uid && (found.mode & 0o077) === 0));
    return isOwn ? folder : await mkdtemp(join(tmpdir(), 'instaface-import-'));
  }
}

/** All lines of a piece are in memory at once, with their cells and records. The larger it is, the more space V8 gives to young objects. */
const bytesPerPiece = 2 ** 12;

/** The lines of the file. `file` is its name for the user. */
export function linesOfSource(
  { path, bytes }: Pick<ImportSource, 'path' | 'bytes'>,
  file: string,
  onProgress: ImportOptions['onProgress'] = () => {},
): AsyncGenerator<readonly string[]> {
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    let done = 0;
    for await (const piece of createReadStream(path)) {
      const read = piece as Uint8Array;
      for (let from = 0; from < read.length; from += bytesPerPiece) yield read.subarray(from, from + bytesPerPiece);
      done += read.length;
      onProgress({ stage: 'bytes read', done, total: Math.max(bytes, done) });
    }
  };
  return textLines(file, counted());
}

/** Opens the notes of an import. They are locked, so that only one import of a file runs at a time. */
export function openNotes(file: string): DiskMap {
  try {
    return new DiskMap(file, `Another import of this file is running (its progress is in ${file}).`);
  } catch (error) {
    throw cannotWrite(`${file}, which stores the progress of the import,`, error);
  }
}

/** Awaits a reading of the file. An error in its content becomes one for the user. */
export function refusing<Read>(
  { file }: Pick<ImportOptions, 'file'>,
  reading: Promise<Read>,
  outcome = 'Nothing was imported.',
): Promise<Read> {
  return reading.catch((error: unknown) => {
    if (error instanceof TextFileError) throw new UsageError(`${error.message}. ${outcome}`);
    if (!(error instanceof FormatError)) throw error;
    throw new UsageError(`${file}${error.line === null ? '' : `, line ${error.line}`}: ${error.message}. ${outcome}`);
  });
}
