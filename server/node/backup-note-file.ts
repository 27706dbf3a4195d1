import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as is from '#consensus/collections/checks.ts';
import type { BackupNoteFile } from '#server/cluster/telemetry/backup-watch.ts';
import type { Log } from '#server/observability/logger.ts';

const isContent = is.fields({
  cluster: is.string,
  note: is.fields({ sequence: is.count, index: is.count, atMs: is.number }),
});

/** The note of the last backup in a node's folder. It is not synced: a node that loses it gets it from the others. */
export function backupNoteFile(dataFolder: string, cluster: string, log: Pick<Log, 'warn'>): BackupNoteFile {
  const path = join(dataFolder, 'last-backup.json');
  return {
    read: () => {
      const content = is.parsed(isContent, () => readFileSync(path, 'utf8'));
      // After a recovery, the folder belongs to a new cluster, which needs a backup of its own.
      return content?.cluster === cluster ? content.note : null;
    },
    write: (note) => {
      try {
        writeFileSync(path, JSON.stringify({ cluster, note }), { mode: 0o600 });
      } catch (error) {
        log.warn({ error: String(error) }, 'the note of the last backup cannot be written');
      }
    },
  };
}
