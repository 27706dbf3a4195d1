import { closeSync, openSync, rmSync, existsSync, readdirSync } from 'node:fs';
import { join, basename } from 'node:path';
import { syncFolderNow } from '#consensus/storage/disk.ts';
import { lockFile, holderFile, markFile } from './folder-lock.ts';

/** The files of the locks stay: the process that removes the rest holds these locks, and a lock needs its file. So does the `.gitignore`, which comes with them. */
const locks: ReadonlySet<string> = new Set([lockFile, holderFile, '.gitignore']);

/** Whether the folder is missing or contains only the files of locks. */
export function isUnused(dataFolder: string): boolean {
  return !existsSync(dataFolder) || readdirSync(dataFolder).every((name) => locks.has(name));
}

/** Removes the data of a cluster. The caller must hold the locks on the cluster's folder and on those of its nodes. */
export function removeData(dataFolder: string, nodeFolders: readonly string[]): void {
  closeSync(openSync(join(dataFolder, markFile), 'w', 0o600));
  syncFolderNow(dataFolder);
  for (const folder of nodeFolders) {
    // The identity is removed first: no node uses a log without an identity.
    rmSync(join(folder, 'identity.json'), { force: true });
    empty(folder, locks);
  }
  empty(dataFolder, new Set([...locks, markFile, ...nodeFolders.map((folder) => basename(folder))]));
  rmSync(join(dataFolder, markFile));
}

function empty(folder: string, kept: ReadonlySet<string>): void {
  for (const name of readdirSync(folder))
    if (!kept.has(name)) rmSync(join(folder, name), { recursive: true, force: true });
  syncFolderNow(folder);
}
