import { Buffer } from 'node:buffer';
import { entryKinds } from '../core/types.ts';
import type {
  Configuration,
  Entry,
  EntryKind,
  HardState,
  LogIndex,
  EntryId,
  NodeId,
  SnapshotMark,
  Term,
} from '../core/types.ts';
import { LogFormatUnknown } from './log-storage.ts';
import { crc32c } from './crc32c.ts';

/** One change to the log. Replaying all records in order gives the log. */
export type LogRecord =
  | { readonly kind: 'entry'; readonly entry: Entry }
  | { readonly kind: 'hard-state'; readonly hardState: HardState }
  | { readonly kind: 'truncate'; readonly from: LogIndex }
  /** Remove all entries and continue after the mark. */
  | { readonly kind: 'reset'; readonly mark: SnapshotMark }
  /** Entries up to the mark are no longer needed. */
  | { readonly kind: 'compact'; readonly mark: SnapshotMark }
  /** Only carries the position up to which the log was synced. Format version 1 ended with it. */
  | { readonly kind: 'synced' }
  /**
   * The first record of each write. It holds the durable state before that write: term, vote, and the end of the log,
   * or its end before it lost entries. It changes nothing, and preserves this state if earlier records are damaged.
   */
  | {
      readonly kind: 'durable-state';
      readonly hardState: HardState;
      readonly promised: EntryId;
      readonly isWhole: boolean;
    }
  /** Entries up to this one were lost, and must be restored from other nodes before this node votes. */
  | { readonly kind: 'repair'; readonly lost: EntryId }
  | { readonly kind: 'repaired' };

/** The position of a record. Positions count the bytes of the whole log since its beginning, across all segments. */
interface RecordPosition {
  readonly position: number;
  /** The log was durable up to this position when the record was written. Invariant: synced <= position. */
  readonly synced: number;
}

export interface StoredRecord extends RecordPosition {
  readonly record: LogRecord;
  /** Bytes on disk, including the header. */
  readonly length: number;
}

/*
 * Layout, big-endian: magic (4), data length (4), CRC32C of everything else (4), kind (1), kind of entry or, for a
 * `durable-state`, whether the log lacks entries (1), zero (2), term (6), index (6), position (6), synced (6), data. Format
 * versions 1 and 2 share it; version 2 added the kinds from `durable-state` on.
 *
 * Each record contains its own position. So neither an old block of the disk nor data that looks like a record can be
 * mistaken for it.
 */
const recordHeaderLength = 40;
const recordMagicNumber = 0x9e1f1a06;
export const recordMagic = Buffer.from([0x9e, 0x1f, 0x1a, 0x06]);
const kindCodes = [
  'entry',
  'hard-state',
  'truncate',
  'reset',
  'compact',
  'synced',
  'durable-state',
  'repair',
  'repaired',
] as const satisfies readonly LogRecord['kind'][];
const termLength = 6;
const nothing = new Uint8Array(0);

interface Fields {
  readonly term: number;
  readonly index: number;
  readonly entryKind: number;
  readonly data: Uint8Array;
}

/** Writes a record into a buffer that must have space for `recordLength` bytes. Returns the offset after it. */
export function writeRecord(target: Buffer, offset: number, record: LogRecord, location: RecordPosition): number {
  const { term, index, entryKind, data } = fieldsOf(record);
  const end = offset + recordHeaderLength + data.length;
  target.writeUInt32BE(recordMagicNumber, offset);
  target.writeUInt32BE(data.length, offset + 4);
  target[offset + 12] = kindCodes.indexOf(record.kind);
  target[offset + 13] = entryKind;
  target.writeUInt16BE(0, offset + 14);
  target.writeUIntBE(term, offset + 16, 6);
  target.writeUIntBE(index, offset + 22, 6);
  target.writeUIntBE(location.position, offset + 28, 6);
  target.writeUIntBE(location.synced, offset + 34, 6);
  target.set(data, offset + recordHeaderLength);
  target.writeUInt32BE(checksum(target, offset, end), offset + 8);
  return end;
}

/** Bytes that the record takes on disk. */
export function recordLength(record: LogRecord): number {
  return recordHeaderLength + (record.kind === 'entry' ? record.entry.data.length : fieldsOf(record).data.length);
}

/** The position that a record at this offset would contain. Null if none fits there. */
export function positionOfRecord(source: Buffer, offset: number): number | null {
  return offset + recordHeaderLength > source.length ? null : source.readUIntBE(offset + 28, 6);
}

/**
 * Null if there is no complete, valid record with this position at `offset`. The data of an entry is not copied: it
 * stays a part of `source`.
 */
export function readRecord(source: Buffer, offset: number, position: number): StoredRecord | null {
  if (offset + recordHeaderLength > source.length || source.readUInt32BE(offset) !== recordMagicNumber) return null;
  // Compare the position before the checksum, which makes the search through a damaged part cheap.
  if (source.readUIntBE(offset + 28, 6) !== position) return null;
  const dataLength = source.readUInt32BE(offset + 4);
  const end = offset + recordHeaderLength + dataLength;
  if (end > source.length || source.readUInt32BE(offset + 8) !== checksum(source, offset, end)) return null;
  const record = recordOf(kindCodes[source[offset + 12] ?? -1], {
    term: source.readUIntBE(offset + 16, 6),
    index: source.readUIntBE(offset + 22, 6),
    entryKind: source[offset + 13] ?? -1,
    data: new Uint8Array(source.buffer, source.byteOffset + offset + recordHeaderLength, dataLength),
  });
  return record === null ? null : { record, position, synced: source.readUIntBE(offset + 34, 6), length: end - offset };
}

/** Whether the data ends before the end of a record that begins at this offset. */
export function isCutShort(source: Buffer, offset: number): boolean {
  const dataAt = offset + recordHeaderLength;
  if (dataAt > source.length) return true;
  return source.readUInt32BE(offset) === recordMagicNumber && dataAt + source.readUInt32BE(offset + 4) > source.length;
}

function checksum(bytes: Uint8Array, offset: number, end: number): number {
  return crc32c(bytes, offset + 12, end, crc32c(bytes, offset, offset + 8));
}

function fieldsOf(record: LogRecord): Fields {
  switch (record.kind) {
    case 'entry': {
      const { term, index, kind, data } = record.entry;
      return { term, index, entryKind: entryKinds.indexOf(kind), data };
    }
    case 'hard-state': {
      const { term, votedFor } = record.hardState;
      return { term, index: 0, entryKind: 0, data: votedFor === null ? nothing : Buffer.from(votedFor) };
    }
    case 'truncate':
      return { term: 0, index: record.from, entryKind: 0, data: nothing };
    case 'reset':
    case 'compact': {
      const { term, index, configuration } = record.mark;
      return { term, index, entryKind: 0, data: Buffer.from(JSON.stringify(configuration)) };
    }
    case 'durable-state': {
      const { hardState, promised, isWhole } = record;
      const data = Buffer.alloc(termLength + Buffer.byteLength(hardState.votedFor ?? ''));
      data.writeUIntBE(promised.term, 0, termLength);
      data.write(hardState.votedFor ?? '', termLength);
      return { term: hardState.term, index: promised.index, entryKind: isWhole ? 0 : 1, data };
    }
    case 'repair':
      return { term: record.lost.term, index: record.lost.index, entryKind: 0, data: nothing };
    case 'repaired':
    case 'synced':
      return { term: 0, index: 0, entryKind: 0, data: nothing };
  }
}

/** Turns bytes into types. The checksum has shown that the bytes are what `fieldsOf` wrote. */
function recordOf(kind: LogRecord['kind'] | undefined, fields: Fields): LogRecord | null {
  const term = fields.term as Term;
  const index = fields.index as LogIndex;
  switch (kind) {
    case 'entry': {
      const entryKind: EntryKind | undefined = entryKinds[fields.entryKind];
      if (entryKind === undefined) return null;
      return { kind, entry: { index, term, kind: entryKind, data: fields.data } };
    }
    case 'hard-state':
      return { kind, hardState: { term, votedFor: nodeOf(fields.data) } };
    case 'durable-state': {
      const promisedTerm = Buffer.from(fields.data).readUIntBE(0, termLength) as Term;
      const hardState = { term, votedFor: nodeOf(fields.data.subarray(termLength)) };
      return { kind, hardState, promised: { index, term: promisedTerm }, isWhole: fields.entryKind === 0 };
    }
    case 'repair':
      return { kind, lost: { index, term } };
    case 'truncate':
      return { kind, from: index };
    case 'reset':
    case 'compact':
      return { kind, mark: { index, term, configuration: JSON.parse(utf8Text(fields.data)) as Configuration } };
    case 'repaired':
    case 'synced':
      return { kind };
    case undefined:
      return null;
  }
}

function nodeOf(data: Uint8Array): NodeId | null {
  return data.length === 0 ? null : (utf8Text(data) as NodeId);
}

function utf8Text(data: Uint8Array): string {
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString('utf8');
}

/** The header of each file of the log. */
export interface SegmentHeader {
  /** Segments are numbered from 1 without a gap. Only the oldest ones are ever removed. */
  readonly number: number;
  /** The position of the file's first byte in the whole log. Data of older segments from this position on is void. */
  readonly base: number;
  /** The position up to which the segment was durable when it appeared. */
  readonly synced: number;
  /**
   * The log begins with this segment, and all older ones are void. True after damage, when the rest of the log was
   * written again.
   */
  readonly isBeginning: boolean;
}

/**
 * Magic (8), format version (2), flags (2; always zero in version 1), CRC32C of everything else (4), number (6), base
 * (6), synced (6); big-endian.
 */
export const segmentHeaderLength = 34;
const fileMagic = Buffer.from('IFACELOG');
const formatVersion = 2;
const beginningFlag = 1;
const suffix = '.segment';

export function segmentName(number: number): string {
  return `${String(number).padStart(12, '0')}${suffix}`;
}

/** Null if the file is not a segment. */
export function segmentNumber(name: string): number | null {
  const digits = name.endsWith(suffix) ? name.slice(0, -suffix.length) : '';
  return /^\d{12}$/.test(digits) ? Number(digits) : null;
}

/**
 * The initial content of a new segment: the header, then the state of the log at that position, so that any segment can
 * be the oldest one. At a start, the rewritten tail follows.
 */
export function newSegment(options: {
  readonly number: number;
  readonly base: number;
  readonly hardState: HardState;
  readonly mark: SnapshotMark;
  readonly promised: EntryId;
  readonly lost: EntryId | null;
  readonly isBeginning: boolean;
  readonly tail: readonly LogRecord[];
}): { readonly content: Buffer<ArrayBuffer>; readonly header: SegmentHeader } {
  const { number, base, hardState, mark, promised, lost, isBeginning, tail } = options;
  const records: LogRecord[] = [{ kind: 'compact', mark }];
  if (lost !== null) records.push({ kind: 'repair', lost });
  records.push({ kind: 'durable-state', hardState, promised, isWhole: lost === null });
  for (const record of tail) records.push(record);
  const length = records.reduce((sum, record) => sum + recordLength(record), segmentHeaderLength);
  const header: SegmentHeader = { number, base, synced: base + length, isBeginning };
  const content = Buffer.alloc(length);
  writeHeader(content, header);
  let offset = segmentHeaderLength;
  for (const record of records)
    offset = writeRecord(content, offset, record, { position: base + offset, synced: base });
  return { content, header };
}

/** Null if the header is damaged. Throws `LogFormatUnknown` for a valid header of a newer version. */
export function readHeader(content: Buffer, file: string): SegmentHeader | null {
  if (content.length < segmentHeaderLength || !content.subarray(0, 8).equals(fileMagic)) return null;
  if (content.readUInt32BE(12) !== headerChecksum(content)) return null;
  const version = content.readUInt16BE(8);
  if (version > formatVersion) throw new LogFormatUnknown({ file, found: version, known: formatVersion });
  return {
    number: content.readUIntBE(16, 6),
    base: content.readUIntBE(22, 6),
    synced: content.readUIntBE(28, 6),
    isBeginning: (content.readUInt16BE(10) & beginningFlag) !== 0,
  };
}

function writeHeader(content: Buffer, header: SegmentHeader): void {
  fileMagic.copy(content);
  content.writeUInt16BE(formatVersion, 8);
  content.writeUInt16BE(header.isBeginning ? beginningFlag : 0, 10);
  content.writeUIntBE(header.number, 16, 6);
  content.writeUIntBE(header.base, 22, 6);
  content.writeUIntBE(header.synced, 28, 6);
  content.writeUInt32BE(headerChecksum(content), 12);
}

function headerChecksum(content: Buffer): number {
  return crc32c(content, 16, segmentHeaderLength, crc32c(content, 0, 12));
}
