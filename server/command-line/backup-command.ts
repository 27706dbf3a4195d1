/** `backup`: makes one backup, or one every day, and tells the nodes of each. */
import { renameSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { growingPauseMs } from '#consensus/collections/retry.ts';
import { clusterIn } from '#consensus/driver/identity.ts';
import { syncFolderNow } from '#consensus/storage/disk.ts';
import { ignoreFile, ignoreFolder } from '#server/config/ignore-files.ts';
import { GraphError } from '#server/client/client.ts';
import { hasToken } from '#server/client/command-token.ts';
import { readArchiveHours } from '#server/config/archive-settings.ts';
import { ConfigSource, readSettings } from '#server/config/config-source.ts';
import { readOperatorToken } from '#server/config/credentials/token-file.ts';
import { UsageError } from '#server/config/usage-error.ts';
import { isStandardOutput } from '#server/import-export/transfer/export-target.ts';
import { graphAt } from '#server/node/backup.ts';
import { backupNoteFile } from '#server/node/backup-note-file.ts';
import { nodeFoldersIn } from '#server/node/recover.ts';
import { commandOptions } from '#server/store/open-store.ts';
import { healthAt } from '#server/client/node-health.ts';
import { dailyBackupPath, dailyBackupsIn, isFolder, lastGoodOf, removeBackups } from './backup-folder.ts';
import { noteBackup } from './cluster-commands.ts';
import { backupCommand, databaseUrlFor, nodesAt } from './database-commands.ts';
import { namedStore } from './picture-store.ts';

type BackupFlags = Parameters<typeof backupCommand>[0] & { readonly json: boolean; readonly daily?: boolean };
type Summary = Awaited<ReturnType<typeof backupCommand>>;

const hourMs = 3_600_000;
const healthMsMax = 3_000;
/** The pause between two looks. It grows after failures, since each attempt may read the whole database. */
const pauses = { firstMs: 5_000, maxMs: hourMs };

export async function backUpOnce(flags: BackupFlags): Promise<void> {
  if (!hasToken()) useTokenFile();
  const isPiped = await isStandardOutput(flags.file);
  const summary = await backupCommand(flags);
  if (!isPiped) ignoreFile(summary.file);
  await report(summary, flags, isPiped ? process.stderr : process.stdout);
}

/** Runs until a signal ends the process. `flags.file` is the folder. */
export async function backUpDaily(flags: BackupFlags): Promise<never> {
  // The folder is never created: it may be on a volume that is not mounted.
  if (!isFolder(flags.file)) throw new UsageError(`--daily needs an existing folder, and ${flags.file} is none.`);
  ignoreFolder(flags.file, ['*.db*']);
  const keptMs = readSettings({ flags: {}, env: process.env }, readArchiveHours) * hourMs;
  const isTokenGiven = hasToken();
  process.stderr.write(`Backing up every day, while a node is ready at ${flags.urls.join(', ')}.\n`);
  for (let failures = 0; ; await pause(growingPauseMs(failures, pauses))) {
    try {
      // The file may get new tokens meanwhile.
      if (!isTokenGiven) useTokenFile();
      const summary = await backUpIfDue(flags, { keptMs, nowMs: Date.now() });
      if (summary !== null) await report(summary, flags, process.stdout);
      failures = 0;
    } catch (error) {
      failures += 1;
      process.stderr.write(
        `No backup was made, trying again: ${error instanceof Error ? error.message : String(error)}\n`,
      );
    }
  }
}

/** Makes a backup unless the folder has a recent one of the running cluster. It removes expired ones before and after that. */
export async function backUpIfDue(
  flags: Omit<BackupFlags, 'json' | 'overwrite'>,
  { keptMs, nowMs }: { readonly keptMs: number; readonly nowMs: number },
): Promise<Summary | null> {
  const { file: folder, urls } = flags;
  const healths = await Promise.all(urls.map((url) => healthAt(url, healthMsMax)));
  const cluster = healths.find((health) => health?.ready)?.['cluster'];
  if (typeof cluster !== 'string') return null;
  // A short archive must still reach back to the last backup.
  const everyMs = Math.min(24 * hourMs, keptMs / 2);
  const present = dailyBackupsIn(folder);
  if (present.some(({ clusterPrefix, atMs }) => cluster.startsWith(clusterPrefix) && Math.abs(nowMs - atMs) < everyMs))
    return null;
  const next = join(folder, 'next.db');
  const expired = present.filter(({ atMs }) => nowMs - atMs >= keptMs);
  // The new backup may need their space. But if the database is lost, the old ones are all that is left.
  if ((await graphAt(databaseUrlFor(flags)))?.cluster === cluster) {
    rmSync(next, { force: true });
    const kept = expired.length === 0 ? null : await lastGoodOf(present.filter(({ atMs }) => atMs <= nowMs));
    const removed = expired.filter(({ path }) => path !== kept);
    removeBackups(folder, removed);
  }
  // A bucket outlives the machines, and keeps removed files as long as the archive. With --pictures, each backup has all files.
  const pictures = flags.pictures ?? namedStore(flags)?.kind !== 's3';
  const made = await backupCommand({ ...flags, file: next, overwrite: true, pictures, sharesFiles: !flags.pictures });
  if (made.attention !== null) {
    // The database may just have been lost, and an empty graph must not become the newest backup.
    rmSync(made.file);
    throw new UsageError(made.attention);
  }
  const file = dailyBackupPath(folder, { cluster: made.cluster, atMs: nowMs });
  renameSync(made.file, file);
  syncFolderNow(folder);
  removeBackups(folder, expired);
  return { ...made, file };
}

/** Stopped nodes find the note at their start. Those of another user could not read or replace it. */
function noteInFolders(data: string, { cluster, index }: Summary): void {
  for (const folder of nodeFoldersIn(data)) {
    if (clusterIn(folder)?.id !== cluster || statSync(folder).uid !== (process.getuid?.() ?? 0)) continue;
    const file = backupNoteFile(folder, cluster, commandOptions.log);
    file.write({ sequence: (file.read()?.sequence ?? 0) + 1, index, atMs: Date.now() });
  }
}

/** A backup runs with the settings of the nodes, so it can take its token from their file. */
function useTokenFile(): void {
  const token = readOperatorToken(new ConfigSource({ flags: {}, env: process.env }));
  if (token !== null) process.env['INSTAFACE_TOKEN'] = token;
}

/** Tells the nodes and the operator. The backup is good even if the nodes do not learn of it. */
async function report(summary: Summary, flags: BackupFlags, output: NodeJS.WritableStream): Promise<void> {
  const { attention, bytes, cluster, file, index, lacksFiles } = summary;
  // Nobody watches a daily backup. If it lacks files, the alert about an old backup must fire.
  const isNoted = !(flags.daily && lacksFiles);
  const nodes = await nodesAt(flags.urls, cluster);
  try {
    if (isNoted) await (nodes.length > 0 ? noteBackup(nodes, summary) : noteInFolders(flags.data, summary));
  } catch (error) {
    if (!(error instanceof GraphError)) throw error;
    process.stderr.write(`The nodes have not noted this backup, so \`status\` does not show it: ${error.message}\n`);
  }
  const missing =
    attention === null ? '' : `Attention: changes that only the logs of the nodes hold may be missing: ${attention}\n`;
  const text = `${file}: the graph of cluster ${cluster} up to commit ${index}, ${(bytes / 1_000_000).toFixed(1)} MB\n${missing}`;
  output.write(flags.json ? `${JSON.stringify(summary)}\n` : text);
}
