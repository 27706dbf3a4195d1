/**
 * The lock on a data folder. Only one process at a time (`node`, `up` or `recover`) uses a folder: two that write the same log would lose
 * acknowledged mutations. The lock is an exclusive SQLite lock on an empty database in the folder, since SQLite uses the right kind of lock
 * on each system: https://sqlite.org/lockingv3.html. The kernel ties it to the file. So it also holds through links, mounts and containers,
 * and it is freed when the process ends, for whatever reason.
 *
 * On Linux and macOS the lock belongs to the process: closing any descriptor of the file frees it. So only this module may open the file.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join, resolve, dirname } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout as pause } from 'node:timers/promises';
import * as is from '#consensus/collections/checks.ts';
import { ignoreFolder } from '#server/config/ignore-files.ts';

export const lockFile = 'folder.lock';
/** Names the process that holds the lock, for the error message of a process that is refused. */
export const holderFile = 'folder.holder.json';
const sqliteBusy = 5;
/** A stopping process has this long to release its folder; the next one waits as long for the lock. */
const endingMsMax = 15_000;
/** How long to wait for any other holder: it may be about to receive its stop signal. */
const noticeMsMax = 500;
const pollMs = 50;

export type FolderUser = 'up' | 'node' | 'recover' | 'restore';

/** The folder cannot be used. Nothing in it was changed. */
export class FolderRefused extends Error {
  override readonly name = 'FolderRefused';
  readonly code: 'FOLDER_IN_USE' | 'FOLDER_REFUSED';

  constructor(code: FolderRefused['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

const isHolder = is.fields({
  pid: is.number,
  /** The host name, in a container that of the container: the pid is valid only there. */
  host: is.string,
  user: is.string,
  isEnding: is.flag,
});
type Holder = is.Checked<typeof isHolder>;

/**
 * The locks that this process holds, by device and inode. The map also keeps the databases from being garbage collected, which would free
 * the locks.
 */
const held = new Map<string, DatabaseSync>();

export class FolderLock {
  readonly folder: string;
  readonly #user: FolderUser;
  #file: string;

  constructor(folder: string, user: FolderUser, file: string) {
    this.folder = folder;
    this.#user = user;
    this.#file = file;
    this.#note(false);
  }

  /** From now on, a process that wants the folder waits for this one to end instead of being refused. */
  noteEnding(): void {
    this.#note(true);
  }

  /** Takes the lock again if the folder was emptied, because the old lock is then on a deleted file. Throws FolderRefused. */
  renew(): void {
    if (fileIdentity(join(this.folder, lockFile)) === this.#file) return;
    this.release();
    const file = inFolder(this.folder, () => tryLock(this.folder));
    if (file === null) throw inUse(this.folder, readHolder(this.folder));
    this.#file = file;
    this.#note(false);
  }

  release(): void {
    // If the lock file is another one, the folder was emptied, and the holder file may be that of another process.
    if (fileIdentity(join(this.folder, lockFile)) === this.#file)
      rmSync(join(this.folder, holderFile), { force: true });
    held.get(this.#file)?.close();
    held.delete(this.#file);
  }

  #note(isEnding: boolean): void {
    const holder: Holder = { pid: process.pid, host: hostname(), user: this.#user, isEnding };
    try {
      writeFileSync(join(this.folder, holderFile), `${JSON.stringify(holder)}\n`, { mode: 0o644 });
    } catch {
      // For example a full disk. The lock holds without this file; only the error messages of other processes are less precise.
    }
  }
}

/**
 * Locks a folder, and creates it if it is missing. Waits for a holder that is ending. Rejects with FolderRefused, or with the error of the
 * file system.
 */
export async function lockFolder(folder: string, user: FolderUser): Promise<FolderLock> {
  const path = resolve(folder);
  const startMs = performance.now();
  for (;;) {
    const file = inFolder(path, () => tryLock(path));
    if (file !== null) return new FolderLock(path, user, file);
    const holder = readHolder(path);
    const waitedMs = performance.now() - startMs;
    if (waitedMs > (holder?.isEnding ? endingMsMax : noticeMsMax)) throw inUse(path, holder);
    await pause(pollMs);
  }
}

/** Returns the identity of the locked file; null if another process, or this one, already holds the lock. */
function tryLock(folder: string): string | null {
  const path = join(folder, lockFile);
  const before = fileIdentity(path);
  if (before !== null && held.has(before)) return null;
  makeFile(folder, path);
  const file = fileIdentity(path);
  const database = new DatabaseSync(path, { timeout: 0 });
  try {
    // With its journal in memory SQLite writes nothing, so locking also works on a full disk.
    database.exec('pragma journal_mode = memory; pragma locking_mode = exclusive; begin exclusive');
  } catch (error) {
    database.close();
    if (error instanceof Error && 'errcode' in error && error.errcode === sqliteBusy) return null;
    throw error;
  }
  if (file === null || fileIdentity(path) !== file) {
    // The file was removed in the meantime. The next attempt creates a new one.
    database.close();
    return null;
  }
  held.set(file, database);
  return file;
}

/**
 * Creates the lock file before SQLite opens it. SQLite would report every failure as being unable to open the file, and would open a
 * read-only file without any lock.
 */
function makeFile(folder: string, path: string): void {
  const firstMade = mkdirSync(folder, { recursive: true, mode: 0o700 });
  // By default, the database and the files lie beside the folder of a node.
  if (firstMade !== undefined && resolve(firstMade) !== folder) ignoreFolder(dirname(folder));
  ignoreFolder(folder, ['/secret', '/cluster.json', '/log', '/uploads']);
  writeFileSync(path, '', { flag: 'a', mode: 0o644 });
}

/** Runs `act`. Errors of the file system get a message that names the remedy. */
export function inFolder<Result>(folder: string, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    throw folderRefusal(error, folder);
  }
}

/** Turns a file-system error about a data folder into a FolderRefused that names the remedy. Returns other errors unchanged. */
export function folderRefusal(error: unknown, folder: string): unknown {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  const refuse = (why: string): FolderRefused =>
    new FolderRefused('FOLDER_REFUSED', `${folder} cannot be written: ${why}`, { cause: error });
  if (code === 'EROFS')
    return refuse('its file system is read-only. Mount it for writing, or choose another folder with --data');
  if (code === 'ENOSPC' || code === 'EDQUOT') return refuse('the disk is full. Free some space');
  if (code === 'ENOTDIR' || code === 'EEXIST')
    return refuse('there is a file at this path. Choose another folder with --data');
  if (code !== 'EACCES' && code !== 'EPERM') return error;
  return refuse(
    `this user (${process.getuid?.() ?? 'unknown'}) may not${ownerOf(folder)}. Start as the user that it belongs to, change whom it and all in it belongs to, or name another folder with --data`,
  );
}

function ownerOf(folder: string): string {
  try {
    return `; it belongs to user ${statSync(folder).uid}`;
  } catch {
    return '';
  }
}

function fileIdentity(path: string): string | null {
  const found = statSync(path, { bigint: true, throwIfNoEntry: false });
  return found === undefined ? null : `${found.dev}:${found.ino}`;
}

/** Null if the file does not exist yet, or is just being written. */
function readHolder(folder: string): Holder | null {
  return is.parsed(isHolder, () => readFileSync(join(folder, holderFile), 'utf8'));
}

function inUse(folder: string, holder: Holder | null): FolderRefused {
  const where = holder === null || holder.host === hostname() ? '' : ` on ${holder.host}`;
  const who = holder === null ? 'another process' : `process ${holder.pid}${where} (instaface ${holder.user})`;
  return new FolderRefused(
    'FOLDER_IN_USE',
    `${folder} is in use by ${who}, and two processes in one folder would lose data. Use the running one, stop it first, or choose ` +
      'another folder with --data. Nothing was changed',
  );
}

/** A folder that contains one of these is the folder of a node. */
const nodeFiles = ['identity.json', 'node.pid', 'log', lockFile];

/** The folders in a data folder, where `up` puts those of its nodes. A link may lead to one. */
export function subfoldersOf(dataFolder: string): readonly string[] {
  const entries = existsSync(dataFolder) ? readdirSync(dataFolder, { withFileTypes: true }) : [];
  return entries.flatMap((entry) => (entry.isFile() ? [] : join(dataFolder, entry.name))).sort();
}

/**
 * Locks the folders of all nodes in a data folder, or rejects with FolderRefused. A node may use its folder although `up` does not run: it was started
 * separately, or outlived its supervisor.
 */
export async function lockNodeFolders(dataFolder: string, user: FolderUser): Promise<FolderLock[]> {
  const taken: FolderLock[] = [];
  try {
    for (const folder of subfoldersOf(dataFolder))
      if (nodeFiles.some((file) => existsSync(join(folder, file)))) taken.push(await lockFolder(folder, user));
    return taken;
  } catch (error) {
    for (const lock of taken) lock.release();
    throw error;
  }
}

/** Locks the folder of one node, for that node. Rejects with FolderRefused. */
export async function lockNodeFolder(folder: string): Promise<FolderLock> {
  // The parent folder may be that of a cluster of `up` whose removal was interrupted.
  refuseHalfRemoved(dirname(folder));
  return lockFolder(folder, 'node');
}

/**
 * `up --fresh` may be killed while it removes the data of a cluster. The mark file exists from before the first file is removed until after
 * the last one. While it exists, the rest of the folder is not a usable cluster.
 */
export const markFile = 'removal.unfinished';

export function hasUnfinishedRemoval(dataFolder: string): boolean {
  return existsSync(join(dataFolder, markFile));
}

/** Throws FolderRefused if an interrupted removal must still be finished. */
export function refuseHalfRemoved(dataFolder: string): void {
  if (!hasUnfinishedRemoval(dataFolder)) return;
  throw new FolderRefused(
    'FOLDER_REFUSED',
    `${dataFolder} is partly deleted, because \`up --fresh\` was interrupted. Run \`up\` to finish this and start a new cluster there`,
  );
}
