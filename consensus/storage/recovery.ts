import type { Entry } from '../core/types.ts';
import type { Disk } from './disk.ts';
import { LogDamaged, type LogDamage, type RecoveredLog } from './log-storage.ts';
import { LogReplay } from './log-replay.ts';
import { newSegment, segmentName, segmentNumber, type LogRecord } from './log-format.ts';
import { SegmentLedger } from './segment-ledger.ts';
import { isDamaged, scanLog, type ScannedLog, type ScannedPart } from './segment-scan.ts';

export interface OpenedLog {
  readonly recovered: RecoveredLog;
  readonly ledger: SegmentLedger;
  /** The segment that receives new records. */
  readonly newest: { readonly number: number; readonly position: number; readonly length: number };
}

/** Reads the log and starts a new segment. Throws `LogDamaged` if the node's own term and vote cannot be read. */
export function recoverLog(disk: Disk): OpenedLog {
  const scanned = scanLog(disk);
  return scanned.damages.length === 0 ? goOn(disk, scanned) : beginAnew(disk, scanned);
}

/**
 * Continues an undamaged log. The new segment starts at the last position that is known to be durable. Later records
 * are written again, into the new segment: after a failed or missing sync, the page cache may show data that is not on
 * disk, and another sync of the same pages would succeed without writing them ("fsyncgate", 2018).
 */
function goOn(disk: Disk, scanned: ScannedLog): OpenedLog {
  const replay = new LogReplay();
  const ledger = new SegmentLedger();
  setAside(disk, { files: scanned.voidFiles, damaged: [] }, ledger);
  const tail: LogRecord[] = [];
  let file = '';
  const begin = (name: string): void => {
    if (name !== file) ledger.begin(name);
    file = name;
  };
  const synced = (part: ScannedPart): boolean => part.kind === 'gap' || part.stored.position < scanned.synced;
  for (const part of scanned.parts) {
    if (part.kind === 'gap') continue;
    begin(part.file);
    if (!synced(part)) tail.push(part.stored.record);
    else apply(replay, ledger, part);
  }
  const { hardState, mark, promised, lost } = replay;
  const number = scanned.number + 1;
  const kept = tail.filter(({ kind }) => kind !== 'synced' && kind !== 'durable-state');
  const options = { number, base: scanned.synced, hardState, mark, promised, lost, isBeginning: false, tail: kept };
  const { content, header } = newSegment(options);
  begin(segmentName(number));
  for (const part of scanned.parts) if (part.kind === 'record' && !synced(part)) apply(replay, ledger, part);
  const lostBefore = replay.lost;
  replay.finish();
  // No mark explains why the oldest segments are gone, so they are missing.
  if (replay.lost !== lostBefore) return beginAnew(disk, beheaded(scanned));
  disk.installNow(segmentName(number), content);
  return opened({ replay, ledger, scanned }, { number, position: header.synced, length: content.length });
}

/**
 * Starts a new log after damage. Everything that is left is written into a new first segment, together with the former
 * end of the log, so that a crash during the repair does not forget it. Only then are the damaged files renamed.
 */
function beginAnew(disk: Disk, scanned: ScannedLog): OpenedLog {
  const replay = new LogReplay();
  const ledger = new SegmentLedger();
  for (const part of scanned.parts) {
    if (part.kind === 'gap') replay.gap();
    else apply(replay, null, part);
  }
  replay.finish();
  const [first] = scanned.damages;
  if (!replay.isVoteKnown && first !== undefined)
    throw new LogDamaged({ ...first, reason: `${first.reason}, and no valid record after it contains term and vote` });
  const number = scanned.number + 1;
  const { hardState, mark, lost, entries } = replay;
  const tail = entries.map((entry): LogRecord => ({ kind: 'entry', entry }));
  tail.push({ kind: 'durable-state', hardState, promised: replay.promised, isWhole: lost === null });
  const base = Math.max(scanned.synced, scanned.end);
  const promised = lost ?? mark;
  const { content, header } = newSegment({ number, base, hardState, mark, promised, lost, isBeginning: true, tail });
  disk.installNow(segmentName(number), content);
  setAside(disk, { files: [...scanned.voidFiles, ...scanned.files], damaged: scanned.damages }, ledger);
  ledger.begin(segmentName(number));
  for (const record of tail) ledger.note(record);
  return opened({ replay, ledger, scanned }, { number, position: header.synced, length: content.length });
}

function beheaded(scanned: ScannedLog): ScannedLog {
  const file = segmentName((segmentNumber(scanned.files[0] ?? '') ?? 1) - 1);
  const damage = { file, offset: 0, durableTo: 0, reason: 'the oldest files are missing' };
  return { ...scanned, parts: [{ kind: 'gap' }, ...scanned.parts], damages: [damage] };
}

/**
 * Handles files that no longer belong to the log. Damaged ones are kept for the operator, and the others are removed
 * after the next write.
 */
function setAside(
  disk: Disk,
  left: { readonly files: readonly string[]; readonly damaged: readonly LogDamage[] },
  ledger: SegmentLedger,
): void {
  for (const name of left.files) {
    if (left.damaged.some(({ file }) => file === name) || isDamaged(disk, name)) disk.setAsideNow(name);
    else ledger.begin(name);
  }
}

function apply(replay: LogReplay, ledger: SegmentLedger | null, part: Extract<ScannedPart, { kind: 'record' }>): void {
  const { stored, file } = part;
  const wrong = replay.apply(stored.record);
  const { position: offset, length } = stored;
  if (wrong !== null) throw new LogDamaged({ file, offset, durableTo: offset + length, reason: wrong });
  ledger?.note(stored.record);
}

function opened(
  from: { readonly replay: LogReplay; readonly ledger: SegmentLedger; readonly scanned: ScannedLog },
  newest: OpenedLog['newest'],
): OpenedLog {
  const { replay, ledger, scanned } = from;
  const { hardState, mark, lost } = replay;
  const entries = withoutWaste(replay.entries, scanned.bytes);
  const { tornBytes, damages } = scanned;
  const repair = { ...(lost === null ? {} : { lost }), ...(damages.length === 0 ? {} : { damages }) };
  return { recovered: { hardState, mark, entries, tornBytes, ...repair }, ledger, newest };
}

/**
 * The data of the entries are parts of the files' contents, which saves copying a long log. But a single entry keeps the
 * content of its file in memory. So if most of what was read is no longer needed, the entries get copies.
 */
function withoutWaste(entries: readonly Entry[], readBytes: number): readonly Entry[] {
  const neededBytes = entries.reduce((sum, { data }) => sum + data.length, 0);
  return neededBytes * 2 >= readBytes ? entries : entries.map((entry) => ({ ...entry, data: entry.data.slice() }));
}
