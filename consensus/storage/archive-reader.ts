import { Buffer } from 'node:buffer';
import type { Entry } from '../core/types.ts';
import {
  ArchiveError,
  listSegments,
  readSegment,
  type ArchivedSegment,
  type SegmentContent,
} from './archive-format.ts';

/** The segments of one cluster in all these folders. Without a name, they must have only one. Rejects with ArchiveError. */
export async function segmentsOf(folders: readonly string[], cluster?: string): Promise<readonly ArchivedSegment[]> {
  const found = await Promise.all(folders.map(listSegments)).catch((error: unknown) => {
    throw new ArchiveError('ARCHIVE_MISSING', `the archive cannot be read: ${String(error)}`);
  });
  const [all, folder] = [found.flat().toSorted((a, b) => a.firstIndex - b.firstIndex), folders.join(' with ')];
  if (all.length === 0) throw new ArchiveError('ARCHIVE_MISSING', `${folder} holds no archived commits`);
  const byCluster = Map.groupBy(all, (segment) => segment.cluster);
  const own = cluster === undefined && byCluster.size === 1 ? all : byCluster.get(cluster ?? '');
  if (own !== undefined) return own;
  const wanted = cluster === undefined ? 'choose one with --cluster' : `those of ${cluster} are needed`;
  throw new ArchiveError(
    'ARCHIVE_FOREIGN',
    `${folder} holds the commits of cluster ${[...byCluster.keys()].join(' and ')}; ${wanted}`,
  );
}

/**
 * The entries from an index on, each once and in order, with about one segment of each node in memory. What one node lacks comes from another.
 * Where all lack something, this yields an error in its place and goes on. Throws ArchiveError if two segments contradict each other.
 */
export async function* readArchive(
  segments: readonly ArchivedSegment[],
  from: number,
): AsyncGenerator<Entry | ArchiveError> {
  const unread = segmentsFrom(segments, from);
  let open: SegmentContent[] = [];
  for (let index = from; ;) {
    const [next] = unread;
    if (next !== undefined && next.firstIndex <= index) {
      open.push(await readSegment(next));
      unread.shift();
      continue;
    }
    const damaged = open.find(({ damagedAt }) => damagedAt !== null);
    open = open.filter(({ firstIndex, entries }) => index < firstIndex + entries.length);
    const entry = agreedEntry(open, index);
    if (entry !== undefined) {
      yield entry;
      index += 1;
      continue;
    }
    if (damaged !== undefined)
      yield new ArchiveError(
        'ARCHIVE_DAMAGED',
        `${damaged.path} is damaged at byte ${damaged.damagedAt}, and no other segment has commit ${index}`,
      );
    else if (next !== undefined)
      yield new ArchiveError(
        'ARCHIVE_GAP',
        `the archive lacks the commits ${index} to ${next.firstIndex - 1}: add the segments of another node, or use a newer backup`,
      );
    if (next === undefined) return;
    index = next.firstIndex;
  }
}

/**
 * The segments that may have entries from an index on. A segment ends where the one that its node began next continues.
 * But a node may also begin again with earlier entries, so the order of the first entries does not show where one ends.
 */
function segmentsFrom(segments: readonly ArchivedSegment[], from: number): ArchivedSegment[] {
  const last = new Map<string, ArchivedSegment>();
  const passed = new Set<ArchivedSegment>();
  for (const segment of segments.toSorted((a, b) => a.begunMs - b.begunMs)) {
    const before = last.get(segment.node);
    if (before !== undefined && before.firstIndex < segment.firstIndex && segment.firstIndex < from) passed.add(before);
    last.set(segment.node, segment);
  }
  return segments.filter((segment) => !passed.has(segment));
}

function agreedEntry([first, ...others]: readonly SegmentContent[], index: number): Entry | undefined {
  const entry = first?.entries[index - first.firstIndex];
  if (entry === undefined) return undefined;
  for (const { entries, firstIndex, path } of others) {
    const other = entries[index - firstIndex];
    if (other?.term !== entry.term || Buffer.compare(other.data, entry.data) !== 0)
      throw new ArchiveError(
        'ARCHIVE_FOREIGN',
        `${first?.path} and ${path} differ in commit ${index}: they are of two histories, as after a start from copied data folders`,
      );
  }
  return entry;
}
