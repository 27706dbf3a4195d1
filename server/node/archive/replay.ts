import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeId, Term } from '#consensus/core/types.ts';
import { ArchiveError, listSegments, type ArchivedSegment } from '#consensus/storage/archive-format.ts';
import { readArchive, segmentsOf } from '#consensus/storage/archive-reader.ts';
import { ownArchive } from '#server/config/archive-settings.ts';
import { LoggedEntry } from '#server/graph/payload/decode-payload.ts';
import type { GraphStore, MaterializedMark } from '#server/graph/store-port.ts';
import { lastMutationOf } from '#server/store/backup-rows.ts';
import { markOfBackup, restoreStore } from '#server/store/backup-store.ts';
import { commandOptions, openStore } from '#server/store/open-store.ts';
import { openRecoveredStore } from '#server/store/recovered-store.ts';
import { nodeFoldersIn, refused } from '../recover.ts';

/** A point in the log. */
export type LogPoint =
  | { readonly kind: 'commit'; readonly index: number }
  | { readonly kind: 'time'; readonly ms: number };

export interface Replay {
  /** A backup. It is not changed. */
  readonly file: string;
  /** An archive, or a data folder whose nodes have theirs. */
  readonly archive: string;
  /** The last commit that is included. `end` is the last one in the archive. */
  readonly until: LogPoint | { readonly kind: 'end' };
}

const transactionBytesMax = 512 * 1024;

/**
 * Gives `act` a temporary backup of the graph at a point in the log. So whatever is wrong with the archive shows before anything else is changed.
 * The replay knows no schema and writes no indexes. A leader notices that, and builds them again.
 */
export async function withReplayed<Result>(replay: Replay, act: (file: string) => Promise<Result>): Promise<Result> {
  const { cluster } = await refused(markOfBackup(replay.file));
  const segments = await segmentsFor(replay, cluster);
  const folder = mkdtempSync(join(tmpdir(), 'instaface-replay-'));
  const remove = (): void => rmSync(folder, { recursive: true, force: true });
  // A signal ends the process without the clean-up below.
  process.once('exit', remove);
  try {
    const file = join(folder, 'graph.db');
    await refused(replayInto(`sqlite:${encodeURI(file)}`, segments, replay));
    return await act(file);
  } finally {
    process.off('exit', remove);
    remove();
  }
}

async function segmentsFor({ archive, until }: Replay, cluster: string): Promise<readonly ArchivedSegment[]> {
  const folders = archivesIn(archive);
  if (until.kind !== 'end' || !hasArchiveOf(archive, cluster)) return segmentsOf(folders, cluster);
  // All segments of an idle cluster may have expired. Its folder still shows that this is the right archive.
  const all = await Promise.all(folders.map(listSegments));
  return all.flat().some((segment) => segment.cluster === cluster) ? segmentsOf(folders, cluster) : [];
}

/** The archives of the nodes in a data folder. Any other folder stands for itself. */
export function archivesIn(folder: string): readonly string[] {
  const own = nodeFoldersIn(folder).map((node) => join(node, ownArchive));
  return own.some(existsSync) ? own.filter(existsSync) : [folder];
}

export function hasArchiveOf(folder: string, cluster: string): boolean {
  return archivesIn(folder).some((archive) => existsSync(join(archive, cluster)));
}

async function replayInto(url: string, segments: readonly ArchivedSegment[], replay: Replay): Promise<void> {
  await restoreStore(replay.file, url, commandOptions);
  const { mark, close } = await openRecoveredStore(url, commandOptions);
  await close();
  await checkHistory(segments, mark, replay);
  const store = openStore(url, commandOptions);
  try {
    await store.open();
    await write(store, mark, entriesUntil(segments, mark, replay.until));
  } finally {
    await store.close();
  }
}

/** Refuses a backup from after the point, and one whose last entries differ from those in the archive, as far as that still has them. */
async function checkHistory(
  segments: readonly ArchivedSegment[],
  mark: MaterializedMark,
  { file, until }: Replay,
): Promise<void> {
  const last = lastMutationOf(file);
  if (until.kind === 'commit' ? until.index < mark.index : until.kind === 'time' && until.ms < last.time)
    throw new ArchiveError(
      'UNTIL_OUT_OF_RANGE',
      `the backup holds commit ${mark.index}, which is later than --until: use an older backup`,
    );
  for await (const entry of readArchive(segments, last.index ?? mark.index)) {
    if (entry instanceof ArchiveError) continue;
    const { index, term, payload } = LoggedEntry.of(entry);
    if (index > mark.index) return;
    // Two histories can have the same terms, but hardly the same times.
    if ((index === mark.index && term !== mark.term) || (index === last.index && payload?.time !== last.time))
      throw new ArchiveError(
        'ARCHIVE_FOREIGN',
        `commit ${index} of the backup is not that of the archive: they are of two histories`,
      );
    if (index === mark.index) return;
  }
}

async function* entriesUntil(
  segments: readonly ArchivedSegment[],
  mark: MaterializedMark,
  until: Replay['until'],
): AsyncGenerator<LoggedEntry> {
  let reached = mark.index;
  const isReached = (): boolean => until.kind === 'commit' && reached === until.index;
  if (isReached()) return;
  for await (const found of readArchive(segments, mark.index + 1)) {
    if (found instanceof ArchiveError) throw found;
    const entry = LoggedEntry.of(found);
    // Only a later commit proves that none before the time is missing.
    if (until.kind === 'time' && entry.payload !== null && entry.payload.time > until.ms) return;
    yield entry;
    reached = entry.index;
    if (isReached()) return;
  }
  if (until.kind === 'end') return;
  throw new ArchiveError(
    'UNTIL_OUT_OF_RANGE',
    `the archive has nothing after commit ${reached}: give --until ${reached}, or start the nodes, which then archive the rest of their logs`,
  );
}

async function write(store: GraphStore, mark: MaterializedMark, all: AsyncIterable<LoggedEntry>): Promise<void> {
  const { cluster, epoch, owner } = mark;
  // The replay writes as the last leader did. A higher epoch would lock out the next leader of the same cluster.
  const claim =
    owner === null ? { cluster, epoch: (epoch + 1) as Term, owner: 'restore' as NodeId } : { cluster, epoch, owner };
  await store.claim(claim);
  const entries: LoggedEntry[] = [];
  let [after, bytes] = [mark.index, 0];
  for await (const entry of all) {
    entries.push(entry);
    bytes += entry.data?.length ?? 0;
    if (bytes < transactionBytesMax) continue;
    await store.materialize({ ...claim, after, entries: entries.splice(0) });
    [after, bytes] = [entry.index, 0];
  }
  await store.materialize({ ...claim, after, entries });
}
