/** The folder of daily backups. Their names, `TIME-CLUSTER.db`, sort by age, and survive copying as a file's time does not. */
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '#server/config/usage-error.ts';
import { filesOf, sharedFilesOf } from '#server/modules/files/backed-up-files.ts';
import type { LogPoint } from '#server/node/archive/replay.ts';
import { graphAt } from '#server/node/backup.ts';
import { markOfBackup } from '#server/store/backup-store.ts';

export function dailyBackupPath(
  folder: string,
  { cluster, atMs }: { readonly cluster: string; readonly atMs: number },
): string {
  return join(folder, `${new Date(atMs).toISOString().replaceAll(/:|\.\d+/g, '')}-${cluster.slice(0, 8)}.db`);
}

/** The oldest comes first. Files with other names are left out. */
export function dailyBackupsIn(folder: string) {
  return readdirSync(folder)
    .toSorted()
    .flatMap((name) => {
      const [, hour, minute, second, clusterPrefix] =
        /^([\d-]{10}T\d\d)(\d\d)(\d\dZ)-([\da-f]{8})\.db$/.exec(name) ?? [];
      if (clusterPrefix === undefined) return [];
      return [{ path: join(folder, name), clusterPrefix, atMs: Date.parse(`${hour}:${minute}:${second}`) }];
    });
}

/** The path of the newest of these backups that is whole. Null if none is. It reads each file that it tries. */
export async function lastGoodOf(backups: readonly { readonly path: string }[]): Promise<string | null> {
  for (const { path } of backups.toReversed()) if ((await markOfBackup(path).catch(() => null)) !== null) return path;
  return null;
}

/** Removes these backups, and the shared files that no other one needs. While one is unreadable, all files stay. */
export function removeBackups(folder: string, backups: readonly { readonly path: string }[]): void {
  for (const { path } of backups) rmSync(path, { force: true });
  const shared = backups[0] && sharedFilesOf(backups[0].path);
  if (shared === undefined || !isFolder(shared)) return;
  const unused = new Set(readdirSync(shared).filter((name) => /^\d+-/.test(name)));
  try {
    for (const { path } of dailyBackupsIn(folder)) for (const { name } of filesOf(path)) unused.delete(name);
  } catch {
    return;
  }
  for (const name of unused) rmSync(join(shared, name));
}

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The file that an argument means. A folder stands for its newest daily backup that is not after `until`. */
export async function backupNamed(path: string, until?: LogPoint): Promise<string> {
  if (!isFolder(path)) return path;
  const [oldest, ...later] = dailyBackupsIn(path);
  if (oldest === undefined) throw new UsageError(`${path} is a folder without daily backups: name a file.`);
  for (const backup of later.toReversed()) {
    if (until?.kind === 'time' && backup.atMs > until.ms) continue;
    if (until?.kind === 'commit' && ((await graphAt(`sqlite:${backup.path}`))?.index ?? 0) > until.index) continue;
    return backup.path;
  }
  // If this one is too new as well, the replay says so.
  return oldest.path;
}
