import { constants, createReadStream, fstatSync, mkdtempSync, rmSync, type Stats } from 'node:fs';
import { access, open, readlink, realpath, rename, rm, stat, type FileHandle } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { tmpdir } from 'node:os';
import { UsageError } from '#server/config/usage-error.ts';
import { syncFolderNow } from '#consensus/storage/disk.ts';

/** The target of an export: a file that is replaced as a whole, or something that takes bytes as they come, such as a pipe. */
export interface ExportTarget {
  /** The names of the temporary files begin with this. They hold what was read until the result can be put together. */
  readonly parts: string;
  write(content: string | Buffer): Promise<void>;
  /** Completes the export, once everything is written. `whole`: a file that is written already; it becomes the result. */
  finish(whole?: string): Promise<void>;
  /** Closes the target. An export that was not finished is discarded. */
  close(): Promise<void>;
}

/** The error of a file system as one for the user. */
export function cannotWrite(what: string, error: unknown): UsageError {
  if (error instanceof UsageError) return error;
  return new UsageError(`${what} cannot be written: ${error instanceof Error ? error.message : String(error)}`);
}

const fileOfStandardOutput = 1;

/** Whether the name means the standard output: `-`, or for example /dev/stdout. */
export async function isStandardOutput(file: string): Promise<boolean> {
  if (file === '-') return true;
  const found = await stat(file).catch(() => null);
  const { dev, ino } = fstatSync(fileOfStandardOutput);
  return found !== null && found.dev === dev && found.ino === ino;
}

/** Rejects with UsageError, or with the error of the file system, if nothing can be written. */
export async function openExportTarget(file: string): Promise<ExportTarget> {
  if (await isStandardOutput(file)) {
    // Each write reports its own failure. Without a listener the process would end at the first one.
    process.stdout.on('error', () => {});
    return streamTarget(toStandardOutput);
  }
  const found = await stat(file).catch(() => null);
  if (found?.isDirectory()) throw new UsageError(`${file} is a folder: name a file in it.`);
  if (found?.isBlockDevice() || found?.isSocket())
    throw new UsageError(`${file} is a ${found.isSocket() ? 'socket' : 'disk'}: export to a file or a pipe.`);
  if (found !== null && (!found.isFile() || isDescriptor(file))) {
    const handle = await open(file, 'a');
    return streamTarget((content) => handle.appendFile(content), handle);
  }
  return openFile(await targetOf(file), found);
}

/** Whether the name is that of an open file descriptor, such as /dev/fd/3. The export must write to it, not replace it. */
export function isDescriptor(file: string): boolean {
  return /^\/(dev\/(fd\/|std)|proc\/)/.test(resolve(file));
}

/** Follows symbolic links, also to a file that does not exist yet. The link stays, and its target is replaced. */
async function targetOf(file: string): Promise<string> {
  try {
    return await realpath(file);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ENOENT')) throw error;
    const link = await readlink(file).catch(() => null);
    return link === null ? file : targetOf(resolve(dirname(file), link));
  }
}

/** Writes the result to a file next to the target, and renames it at the end. So an older file stays until the new one is complete. */
async function openFile(target: string, before: Stats | null): Promise<ExportTarget> {
  for (const path of before === null ? [dirname(target)] : [target, dirname(target)])
    await access(path, constants.W_OK);
  const parts = `${target}.new`;
  let handle: FileHandle | null = null;
  // Opened at the first write only: before that the stage may not have its lock yet, and another export may be writing this file.
  const opened = async (): Promise<FileHandle> => (handle ??= await open(parts, 'w', 0o600));
  return {
    parts,
    write: async (content) => (await opened()).appendFile(content),
    finish: async (written = parts) => {
      if (written !== parts) handle = await open(written, 'r+');
      const whole = await opened();
      if (before !== null) await whole.chmod(before.mode & 0o777);
      await whole.sync();
      await rename(written, target);
      syncFolderNow(dirname(target));
      await whole.close();
      handle = null;
    },
    close: async () => {
      if (handle === null) return;
      await handle.close();
      await rm(parts, { force: true });
    },
  };
}

function streamTarget(write: ExportTarget['write'], handle?: FileHandle): ExportTarget {
  const folder = temporaryFolder('export');
  return {
    parts: join(folder.path, 'graph'),
    write,
    finish: async (whole) => {
      if (whole !== undefined) for await (const piece of createReadStream(whole)) await write(piece as Buffer);
    },
    close: async () => {
      await handle?.close();
      folder.remove();
    },
  };
}

function toStandardOutput(content: string | Buffer): Promise<void> {
  return new Promise((done, fail) => {
    process.stdout.write(content, (error) => (error ? fail(error) : done()));
  });
}

/** A new folder, which may hold the whole graph. It is also removed when a signal ends the process, without the clean-up of the command. */
export function temporaryFolder(purpose: string) {
  const path = mkdtempSync(join(tmpdir(), `instaface-${purpose}-`));
  const remove = (): void => {
    process.off('exit', remove);
    rmSync(path, { recursive: true, force: true });
  };
  process.once('exit', remove);
  return { path, remove };
}
