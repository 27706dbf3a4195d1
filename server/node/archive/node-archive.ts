import { join } from 'node:path';
import type { RaftNodeEvents } from '#consensus/driver/raft-node.ts';
import { ArchiveWriter } from '#consensus/storage/archive-writer.ts';
import type { Config } from '#server/config/config.ts';
import type { Log } from '#server/observability/logger.ts';

/** Opens the writer of the archive. Null if this node keeps no archive. */
export async function openArchive(
  { archive, dataFolder, nodeId }: Config,
  cluster: string,
  log: Log,
): Promise<ArchiveWriter | null> {
  if (archive === undefined) return null;
  return ArchiveWriter.open({
    folder: archive.folder,
    cluster,
    node: nodeId,
    keptMs: archive.keptHours * 3_600_000,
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
    `the archive cannot be written (${failure}): check that the folder of INSTAFACE_ARCHIVE exists, is writable and has space`
  );
}
