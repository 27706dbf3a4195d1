import fs, { closeSync, fsyncSync, openSync } from 'node:fs';
import { open, rename, unlink } from 'node:fs/promises';
import path from 'node:path';
import { callbackify } from 'node:util';

/** Called exactly once, and only after the call that received it has returned. The error is null on success. */
export type DiskDone = (error: Error | null) => void;

/**
 * One folder with the operations that the log needs: files appear complete, and after that only grow. `NodeDisk` is
 * the real one, `testing/simulated-disk.ts` a simulation. Methods named `…Now` block and are only for the start; they throw,
 * while the others pass errors to the callback.
 */
export interface Disk {
  /** The names of the installed files. Empty if the folder does not exist yet. */
  listNow(): readonly string[];
  readNow(name: string): Uint8Array;
  /**
   * Makes a file appear complete and durable, or not at all: it writes a temporary file, syncs and renames it, and
   * syncs the folder.
   */
  installNow(name: string, content: Uint8Array): void;
  /** Renames the file durably to `….damaged`. It no longer belongs to the log, and is kept for inspection. */
  setAsideNow(name: string): void;
  install(name: string, content: Uint8Array, done: DiskDone): void;
  /** Writes at the end of an installed file. Durable only after `sync`. Only one append or sync may be under way. */
  append(name: string, content: Uint8Array, done: DiskDone): void;
  /** When `done` is called, everything appended to the file before this call is durable (fdatasync). */
  sync(name: string, done: DiskDone): void;
  /** Removes the file durably. */
  remove(name: string, done: DiskDone): void;
  /** Closes the open files. */
  close(done: DiskDone): void;
}

/** Whether an operation has failed because the disk is full, or the quota of this user. */
export function isNoSpace(error: unknown): boolean {
  return error instanceof Error && 'code' in error && (error.code === 'ENOSPC' || error.code === 'EDQUOT');
}

const unfinished = '.new';
const damaged = '.damaged';
/**
 * Zeros that are written ahead of the data. Syncing data that replaces them takes about 40 % less time than syncing a
 * file that grows, because the length of the file and the locations of its blocks on the disk do not change.
 */
const reserve = Buffer.alloc(256 * 1024);
/**
 * With O_DSYNC, a write returns when its data is durable. A second call for the sync would wake two threads once more
 * for each batch. Only Linux gives the flag this meaning: on macOS, data may remain in the cache of the disk.
 */
const isSyncedByWrite = process.platform === 'linux';
const openFlags = fs.constants.O_RDWR | (isSyncedByWrite ? fs.constants.O_DSYNC : 0);

interface OpenFile {
  readonly name: string;
  readonly descriptor: number;
  /** Where the data ends, and where the zeros after it end. */
  end: number;
  reservedTo: number;
}

/** A folder in the file system. It is created, with its parents, when the first file is installed. */
export class NodeDisk implements Disk {
  readonly #folder: string;
  /** The file that was appended to last. A log writes to one file at a time. */
  #open: OpenFile | null = null;

  constructor(folder: string) {
    this.#folder = path.resolve(folder);
  }

  listNow(): readonly string[] {
    if (!fs.existsSync(this.#folder)) return [];
    const names = fs.readdirSync(this.#folder);
    // Left over from a crash before the rename. Such files were never part of the log.
    for (const name of names.filter((each) => each.endsWith(unfinished))) fs.unlinkSync(this.#path(name));
    return names.filter((name) => !name.endsWith(unfinished));
  }

  readNow(name: string): Uint8Array {
    return fs.readFileSync(this.#path(name));
  }

  installNow(name: string, content: Uint8Array): void {
    makeFolderNow(this.#folder);
    const descriptor = fs.openSync(this.#path(name) + unfinished, 'w');
    try {
      fs.writeFileSync(descriptor, content);
      fs.fsyncSync(descriptor);
    } catch (error) {
      // On a full disk, the part that was written would hold the last free space.
      fs.rmSync(this.#path(name) + unfinished, { force: true });
      throw error;
    } finally {
      fs.closeSync(descriptor);
    }
    fs.renameSync(this.#path(name) + unfinished, this.#path(name));
    syncFolderNow(this.#folder);
  }

  setAsideNow(name: string): void {
    fs.renameSync(this.#path(name), this.#path(name) + damaged);
    syncFolderNow(this.#folder);
  }

  install(name: string, content: Uint8Array, done: DiskDone): void {
    callbackify(() => this.#install(name, content))((error) => done(error));
  }

  append(name: string, content: Uint8Array, done: DiskDone): void {
    this.#opened(name, (openError, file) => {
      if (file === null) return done(openError);
      writeAll(file, content, (error) => {
        if (error !== null || file.end <= file.reservedTo) return done(error);
        // Errors are ignored here. If the disk is full, the reserve is missing, and the next write of data reports the
        // error.
        fs.write(file.descriptor, reserve, 0, reserve.length, file.end, (_full, written) => {
          file.reservedTo = file.end + (written ?? 0);
          done(null);
        });
      });
    });
  }

  sync(name: string, done: DiskDone): void {
    if (isSyncedByWrite) return process.nextTick(done, null);
    this.#opened(name, (openError, file) => {
      if (file === null) return done(openError);
      fs.fdatasync(file.descriptor, done);
    });
  }

  remove(name: string, done: DiskDone): void {
    callbackify(() => this.#remove(name))((error) => done(error));
  }

  close(done: DiskDone): void {
    const file = this.#open;
    this.#open = null;
    if (file === null) setImmediate(done, null);
    else closeFile(file, done);
  }

  async #install(name: string, content: Uint8Array): Promise<void> {
    const file = await open(this.#path(name) + unfinished, 'w');
    try {
      await file.writeFile(content);
      await file.sync();
    } catch (error) {
      await unlink(this.#path(name) + unfinished);
      throw error;
    } finally {
      await file.close();
    }
    await rename(this.#path(name) + unfinished, this.#path(name));
    await syncFolder(this.#folder);
  }

  async #remove(name: string): Promise<void> {
    await unlink(this.#path(name));
    await syncFolder(this.#folder);
  }

  #opened(name: string, then: (error: Error | null, file: OpenFile | null) => void): void {
    const before = this.#open;
    if (before?.name === name) return then(null, before);
    const openNext = (): void =>
      openFile(name, this.#path(name), (error, file) => {
        this.#open = file;
        then(error, file);
      });
    this.#open = null;
    if (before === null) openNext();
    else closeFile(before, (error) => (error === null ? openNext() : then(error, null)));
  }

  #path(name: string): string {
    return path.join(this.#folder, name);
  }
}

function openFile(name: string, location: string, then: (error: Error | null, file: OpenFile | null) => void): void {
  fs.open(location, openFlags, (openError, descriptor) => {
    if (openError !== null) return then(openError, null);
    fs.fstat(descriptor, (error, stats: fs.Stats | undefined) => {
      if (stats === undefined) return fs.close(descriptor, () => then(error, null));
      then(null, { name, descriptor, end: stats.size, reservedTo: stats.size });
    });
  });
}

/** Removes the reserve. After a crash it stays, and the log ignores it. */
function closeFile({ descriptor, end }: OpenFile, done: DiskDone): void {
  fs.ftruncate(descriptor, end, (error) => {
    fs.close(descriptor, (closeError) => done(error ?? closeError ?? null));
  });
}

/**
 * A single write may be incomplete (a signal, a nearly full disk), so the rest is written until the disk reports an
 * error.
 */
function writeAll(file: OpenFile, content: Uint8Array, done: DiskDone): void {
  fs.write(file.descriptor, content, 0, content.length, file.end, (error: Error | null, written: number) => {
    if (error !== null) return done(error);
    file.end += written;
    if (written >= content.length) return done(null);
    if (written === 0) return done(new Error(`the disk accepted none of ${content.length} bytes`));
    writeAll(file, content.subarray(written), done);
  });
}

/** A new folder is durable only after its parent was synced. */
function makeFolderNow(folder: string): void {
  const firstMade = fs.mkdirSync(folder, { recursive: true });
  if (firstMade === undefined) return;
  for (let made = folder; made.length >= firstMade.length; made = path.dirname(made)) syncFolderNow(path.dirname(made));
}

/** Windows refuses to sync a folder. Its file system records new and changed names in a journal. */
const isSyncable = process.platform !== 'win32';

/** Makes what was created, renamed or removed in the folder durable. */
export function syncFolderNow(folder: string): void {
  if (!isSyncable) return;
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** The same, without blocking. */
export async function syncFolder(folder: string): Promise<void> {
  if (!isSyncable) return;
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
