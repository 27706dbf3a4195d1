/**
 * The files of an archive: `CLUSTER/FIRST-BEGUN-NODE.commits`. A segment begins with a line that names its format and its cluster. Consecutive
 * committed entries follow, as records of the log. The log's own segments would not do: they also hold entries that were never committed, and
 * do not say which.
 */
import { Buffer } from 'node:buffer';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Entry } from '../core/types.ts';
import { isCutShort, readRecord, recordLength, writeRecord } from './log-format.ts';

export class ArchiveError extends Error {
  override readonly name = 'ArchiveError';
  readonly code: 'ARCHIVE_MISSING' | 'ARCHIVE_GAP' | 'ARCHIVE_DAMAGED' | 'ARCHIVE_FOREIGN' | 'UNTIL_OUT_OF_RANGE';

  constructor(code: ArchiveError['code'], message: string) {
    super(message);
    this.code = code;
  }
}

export interface ArchivedSegment {
  readonly folder: string;
  readonly cluster: string;
  readonly node: string;
  readonly firstIndex: number;
  /** When the node created the file. Unlike the file's own times, this survives copying. */
  readonly begunMs: number;
}

export function pathOf({ folder, cluster, node, firstIndex, begunMs }: ArchivedSegment): string {
  return join(folder, cluster, `${String(firstIndex).padStart(15, '0')}-${begunMs}-${node}.commits`);
}

/** The segments of all clusters, in the order of their first entries. Other files and folders, such as `lost+found`, are left out. */
export async function listSegments(folder: string): Promise<readonly ArchivedSegment[]> {
  const segments: ArchivedSegment[] = [];
  for (const cluster of (await readdir(folder)).filter((name) => /^[\da-f-]{36}(\.\d+)*$/.test(name)))
    for (const name of await readdir(join(folder, cluster))) {
      const [, first, begun, node] = /^(\d{15})-(\d+)-(.+)\.commits$/.exec(name) ?? [];
      if (node !== undefined)
        segments.push({ folder, cluster, node, firstIndex: Number(first), begunMs: Number(begun) });
    }
  return segments.sort((a, b) => a.firstIndex - b.firstIndex || a.begunMs - b.begunMs);
}

/** What is written at this offset of a segment. */
export function encodeEntries(entries: readonly Entry[], cluster: string, offset: number): Buffer {
  const head = offset === 0 ? headOf(cluster) : '';
  const records = entries.map((entry) => ({ kind: 'entry', entry }) as const);
  const content = Buffer.allocUnsafe(records.reduce((sum, record) => sum + recordLength(record), head.length));
  let end = content.write(head);
  for (const record of records) end = writeRecord(content, end, record, { position: offset + end, synced: offset });
  return content;
}

export interface SegmentContent {
  readonly path: string;
  readonly firstIndex: number;
  readonly entries: readonly Entry[];
  /** Where the unreadable rest of the file begins. Null: there is none, or it is a write that is unfinished. */
  readonly damagedAt: number | null;
}

export async function readSegment(segment: ArchivedSegment): Promise<SegmentContent> {
  const { cluster, firstIndex } = segment;
  const path = pathOf(segment);
  const content = await readFile(path);
  const head = headOf(cluster);
  const found = content.toString('latin1', 0, head.length);
  const entries: Entry[] = [];
  if (!head.startsWith(found)) {
    if (!found.startsWith(magic)) return { path, firstIndex, entries, damagedAt: 0 };
    throw new ArchiveError('ARCHIVE_FOREIGN', `${path} is of another cluster than ${cluster}, or of a newer version`);
  }
  for (let offset = head.length; ;) {
    const stored = readRecord(content, offset, offset);
    if (stored?.record.kind !== 'entry' || stored.record.entry.index !== firstIndex + entries.length)
      return { path, firstIndex, entries, damagedAt: isCutShort(content, offset) ? null : offset };
    entries.push(stored.record.entry);
    offset += stored.length;
  }
}

const magic = 'IFACEARCHIVE';

function headOf(cluster: string): string {
  return `${magic} 1 ${cluster}\n`;
}
