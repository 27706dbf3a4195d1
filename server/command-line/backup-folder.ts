/** The folder of daily backups. Their names, `TIME-CLUSTER.db`, sort by age, and survive copying as a file's time does not. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '#server/config/usage-error.ts';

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

export function isFolder(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** The file that an argument means. A folder stands for its newest daily backup. */
export function backupNamed(path: string): string {
  if (!isFolder(path)) return path;
  const newest = dailyBackupsIn(path).at(-1);
  if (newest === undefined) throw new UsageError(`${path} is a folder without daily backups: name a file.`);
  return newest.path;
}
