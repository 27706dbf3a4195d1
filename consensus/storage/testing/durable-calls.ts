import fs from 'node:fs';
import fsPromises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import path from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { testFolder } from './test-folder.ts';

type OpenDone = (error: Error | null, descriptor: number) => void;

/**
 * Records the file system calls that decide what survives a power loss: syncs, renames and removals, in order, with
 * names relative to `folder`. The calls are also executed.
 */
export class DurableCalls {
  readonly folder = testFolder();
  #calls: string[] = [];
  /** Descriptors of files that were opened with O_DSYNC, so that each write is also a sync. */
  readonly #syncedByWrite = new Set<number>();

  constructor() {
    const note = (call: string): void => void this.#calls.push(call);
    const { fdatasync, fsyncSync, open, renameSync, unlinkSync, write } = fs;
    const { rename, unlink } = fsPromises;
    vi.spyOn(fs, 'fsyncSync').mockImplementation((descriptor) => {
      note(`sync ${this.#nameOf(descriptor)}`);
      fsyncSync(descriptor);
    });
    vi.spyOn(fs, 'fdatasync').mockImplementation((descriptor, done) => {
      note(`sync ${this.#nameOf(descriptor)}`);
      fdatasync(descriptor, done);
    });
    vi.spyOn(fs, 'open').mockImplementation(((file: fs.PathLike, flags: number, done: OpenDone) =>
      open(file, flags, (error, descriptor) => {
        if ((flags & fs.constants.O_DSYNC) !== 0) this.#syncedByWrite.add(descriptor);
        done(error, descriptor);
      })) as typeof fs.open);
    vi.spyOn(fs, 'write').mockImplementation((...call: Parameters<typeof write>) => {
      if (this.#syncedByWrite.has(call[0])) note(`sync ${this.#nameOf(call[0])}`);
      write(...call);
    });
    vi.spyOn(fs, 'renameSync').mockImplementation((from, to) => {
      note(`rename ${this.#inside(from)} to ${this.#inside(to)}`);
      renameSync(from, to);
    });
    vi.spyOn(fs, 'unlinkSync').mockImplementation((file) => {
      note(`remove ${this.#inside(file)}`);
      unlinkSync(file);
    });
    vi.spyOn(fsPromises, 'rename').mockImplementation((from, to) => {
      note(`rename ${this.#inside(from)} to ${this.#inside(to)}`);
      return rename(from, to);
    });
    vi.spyOn(fsPromises, 'unlink').mockImplementation((file) => {
      note(`remove ${this.#inside(file)}`);
      return unlink(file);
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      vi.restoreAllMocks();
      syncBuiltinESMExports();
    });
  }

  /** The calls since this method was last called. */
  take(): readonly string[] {
    const calls = this.#calls;
    this.#calls = [];
    return calls;
  }

  /** File handles of `node:fs/promises` have no exported class, so the prototype of an open one is changed. */
  async watchHandles(): Promise<void> {
    const handle = await fsPromises.open(this.folder, 'r');
    const prototype = Object.getPrototypeOf(handle) as fsPromises.FileHandle;
    await handle.close();
    const sync = Object.getOwnPropertyDescriptor(prototype, 'sync')?.value as (
      this: fsPromises.FileHandle,
    ) => Promise<void>;
    const note = (descriptor: number): void => void this.#calls.push(`sync ${this.#nameOf(descriptor)}`);
    vi.spyOn(prototype, 'sync').mockImplementation(function watched(this: fsPromises.FileHandle) {
      note(this.fd);
      return sync.call(this);
    });
  }

  #inside(file: fs.PathLike): string {
    return path.relative(this.folder, String(file)) || '.';
  }

  /** A descriptor identifies a file but not its name, so the name is found by the inode. */
  #nameOf(descriptor: number): string {
    const { ino } = fs.fstatSync(descriptor);
    const names = fs.readdirSync(this.folder, { encoding: 'utf8', recursive: true });
    return ['.', ...names].find((name) => fs.statSync(path.join(this.folder, name)).ino === ino) ?? 'a file elsewhere';
  }
}
