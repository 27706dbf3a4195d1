import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { ArchiveWriter } from '#consensus/storage/archive-writer.ts';
import { ownArchive } from '#server/config/archive-settings.ts';
import type { Config } from '#server/config/config.ts';
import { measureDisk } from '#server/observability/disk-space.ts';
import type { Log } from '#server/observability/logger.ts';
import { backupNoteFile } from '../backup-note-file.ts';

/** The part of the node's own disk that its archive takes at most by default. */
const diskShareMax = 0.1;

/** Opens the writer of the archive. Null if this node keeps no archive. */
export async function openArchive(
  { archive, dataFolder, limits, nodeId }: Config,
  cluster: string,
  log: Log,
): Promise<ArchiveWriter | null> {
  if (archive === undefined) return null;
  const { folder } = archive;
  return ArchiveWriter.open({
    folder,
    createsFolder: folder === join(dataFolder, ownArchive),
    cluster,
    node: nodeId,
    keptMs: archive.keptHours * 3_600_000,
    backupMs: () => backupNoteFile(dataFolder, cluster, log).read()?.atMs ?? null,
    bytesMax: async () => {
      if (limits.archiveBytesMax > 0) return limits.archiveBytesMax;
      const disk = measureDisk(dataFolder);
      return disk?.device === (await stat(folder)).dev ? Math.floor(disk.bytes * diskShareMax) : Infinity;
    },
    onFull: (kept) =>
      log.warn(
        { code: 'ARCHIVE_FULL', ...kept },
        'the archive has reached its bound, and has lost its oldest commits: back up more often, or raise INSTAFACE_ARCHIVE_BYTES_MAX',
      ),
    progressFile: join(dataFolder, 'archived'),
    onGap: (gap) =>
      log.warn(
        { code: 'ARCHIVE_GAP', ...gap },
        'the archive of this node lacks commits: make a backup, unless another node has archived them',
      ),
  });
}

export function withArchiving(events: RaftNodeEvents, archive: ArchiveWriter | null): RaftNodeEvents {
  return {
    ...events,
    onCommitted: (entries) => {
      archive?.onCommitted(entries);
      events.onCommitted(entries);
    },
  };
}

export function archiveWarning(archive: ArchiveWriter | null): string | null {
  const failure = archive?.failure ?? null;
  return (
    failure &&
    `the archive cannot be written (${failure}): check that its folder (INSTAFACE_ARCHIVE, or \`archive\` in that of the node) exists, is writable and has space`
  );
}
