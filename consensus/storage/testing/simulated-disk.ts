import { Buffer } from 'node:buffer';
import type { Disk, DiskDone } from '../disk.ts';

export type DiskWork = 'install' | 'append' | 'sync' | 'remove';

export interface SimulatedDiskOptions {
  /** Runs the step later, at a time that the caller chooses, in the order of the calls. */
  readonly schedule: (step: () => void, work: DiskWork) => void;
  /** Returns uniformly distributed numbers in [0, 1). */
  readonly random: () => number;
}

interface SimulatedFile {
  content: Buffer;
  length: number;
  /** Bytes that survive a power loss. Invariant: synced <= length. */
  synced: number;
  /** A sync has failed. The pages count as clean although they are not on disk, so later syncs do not write them. */
  syncFailed: boolean;
  isAppended: boolean;
}

interface Operation {
  readonly work: DiskWork;
  readonly name: string;
  readonly content: Uint8Array;
}

const sectorBytes = 512;
const nothing = new Uint8Array(0);

/**
 * A folder in memory that fails like a real disk. When the process ends, written data stays, and a write under way may
 * be incomplete. A power loss drops, shortens or garbles unsynced data at any byte. Data of a failed sync is never
 * written later.
 */
export class SimulatedDisk implements Disk {
  readonly #options: SimulatedDiskOptions;
  readonly #files = new Map<string, SimulatedFile>();
  readonly #failures = new Map<DiskWork, Error>();
  #underWay: Operation[] = [];
  #isFull = false;
  /** Increases when the process ends. Callbacks of an earlier process are never called. */
  #process = 0;

  constructor(options: SimulatedDiskOptions) {
    this.#options = options;
  }

  listNow(): readonly string[] {
    return [...this.#files.keys()];
  }

  readNow(name: string): Uint8Array {
    const file = this.#file(name);
    // As on a real disk, zeros may follow the data of a file that was not closed.
    const reserve = file.isAppended ? Math.floor(this.#options.random() * 2 * sectorBytes) : 0;
    return Buffer.concat([file.content.subarray(0, file.length), Buffer.alloc(reserve)]);
  }

  installNow(name: string, content: Uint8Array): void {
    if (this.#isFull) throw noSpace();
    this.#appear(name, content);
  }

  setAsideNow(name: string): void {
    this.#files.set(`${name}.damaged`, this.#file(name));
    this.#files.delete(name);
  }

  install(name: string, content: Uint8Array, done: DiskDone): void {
    this.#start({ work: 'install', name, content }, done);
  }

  append(name: string, content: Uint8Array, done: DiskDone): void {
    this.#start({ work: 'append', name, content }, done);
  }

  sync(name: string, done: DiskDone): void {
    this.#start({ work: 'sync', name, content: nothing }, done);
  }

  remove(name: string, done: DiskDone): void {
    this.#start({ work: 'remove', name, content: nothing }, done);
  }

  close(done: DiskDone): void {
    this.#options.schedule(() => done(null), 'sync');
  }

  /** The next operation of this kind fails. */
  failNext(work: DiskWork, error: Error): void {
    this.#failures.set(work, error);
  }

  /** Cancels failures that were requested and have not happened yet. */
  failNothing(): void {
    this.#failures.clear();
  }

  /** Makes the disk full: operations that add data fail with ENOSPC, and an append may write some of its bytes. */
  fill(): void {
    this.#isFull = true;
  }

  freeSpace(): void {
    this.#isFull = false;
  }

  get isFull(): boolean {
    return this.#isFull;
  }

  /** Replaces the disk with an empty one. */
  wipe(): void {
    this.#files.clear();
    this.freeSpace();
  }

  isUnderWay(work: DiskWork): boolean {
    return this.#underWay.some((operation) => operation.work === work);
  }

  /** Kills the process. The machine and its page cache keep running. */
  endProcess(): void {
    this.#process += 1;
    const interrupted = this.#underWay;
    this.#underWay = [];
    for (const operation of interrupted) this.#interrupt(operation);
  }

  /** Cuts the power of the machine. */
  losePower(): void {
    this.endProcess();
    for (const file of this.#files.values()) {
      this.#tear(file);
      file.synced = file.length;
      file.syncFailed = false;
    }
  }

  /** Flips the given bits of one byte. */
  flip(name: string, offset: number, bits: number): void {
    const { content } = this.#file(name);
    content[offset] = (content[offset] ?? 0) ^ bits;
  }

  /** Shortens a file. */
  cut(name: string, length: number): void {
    const file = this.#file(name);
    file.length = Math.min(file.length, length);
    file.synced = Math.min(file.synced, file.length);
  }

  #start(operation: Operation, done: DiskDone): void {
    const startedBy = this.#process;
    this.#underWay.push(operation);
    this.#options.schedule(() => {
      if (startedBy !== this.#process) return;
      this.#underWay.splice(this.#underWay.indexOf(operation), 1);
      const failure = this.#failureOf(operation.work);
      if (failure === undefined) this.#finish(operation);
      else this.#spoil(operation);
      done(failure ?? null);
    }, operation.work);
  }

  #failureOf(work: DiskWork): Error | undefined {
    if (this.#isFull && (work === 'append' || work === 'install')) return noSpace();
    const failure = this.#failures.get(work);
    this.#failures.delete(work);
    return failure;
  }

  #finish(operation: Operation): void {
    const { work, name, content } = operation;
    switch (work) {
      case 'install':
        return this.#appear(name, content);
      case 'append':
        return write(this.#file(name), content);
      case 'sync': {
        const file = this.#file(name);
        if (!file.syncFailed) file.synced = file.length;
        return;
      }
      case 'remove':
        this.#files.delete(name);
    }
  }

  #spoil(operation: Operation): void {
    if (operation.work === 'sync') this.#file(operation.name).syncFailed = true;
    else this.#interrupt(operation);
  }

  /** The operation was interrupted at a random point. */
  #interrupt(operation: Operation): void {
    if (operation.work !== 'append') {
      if (this.#options.random() < 0.5) this.#finish(operation);
      return;
    }
    const length = Math.floor(this.#options.random() * (operation.content.length + 1));
    write(this.#file(operation.name), operation.content.subarray(0, length));
  }

  #appear(name: string, content: Uint8Array): void {
    const { length } = content;
    this.#files.set(name, {
      content: Buffer.from(content),
      length,
      synced: length,
      syncFailed: false,
      isAppended: false,
    });
  }

  #tear(file: SimulatedFile): void {
    const { random } = this.#options;
    const unsynced = file.length - file.synced;
    if (unsynced === 0) return;
    const fate = random();
    if (fate < 0.25) return;
    if (fate < 0.5) file.length = file.synced;
    else file.length = file.synced + Math.floor(random() * (unsynced + 1));
    if (fate < 0.75) return;
    // Sectors reach the disk in any order. Missing ones contain zeros or old data.
    for (let at = file.synced; at < file.length; at = (Math.floor(at / sectorBytes) + 1) * sectorBytes) {
      const end = Math.min(file.length, (Math.floor(at / sectorBytes) + 1) * sectorBytes);
      const kept = random();
      if (kept >= 0.5) file.content.fill(kept < 0.75 ? 0 : Math.floor(random() * 256), at, end);
    }
  }

  #file(name: string): SimulatedFile {
    const file = this.#files.get(name);
    if (file === undefined) throw new Error(`file ${name} does not exist`);
    return file;
  }
}

function write(file: SimulatedFile, added: Uint8Array): void {
  const length = file.length + added.length;
  if (length > file.content.length) {
    const larger = Buffer.alloc(Math.max(length, 2 * file.content.length, 4096));
    file.content.copy(larger, 0, 0, file.length);
    file.content = larger;
  }
  file.content.set(added, file.length);
  file.length = length;
  file.isAppended = true;
}

function noSpace(): Error {
  return Object.assign(new Error('ENOSPC: no space left on device'), { code: 'ENOSPC' });
}
