import { constants } from 'node:fs';
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Entry } from '../core/types.ts';
import { ArchiveError, encodeEntries, listSegments, pathOf, type ArchivedSegment } from './archive-format.ts';
import { readArchive, segmentsOf } from './archive-reader.ts';
import { syncFolder } from './disk.ts';

interface ArchiveOptions extends Pick<ArchivedSegment, 'folder' | 'cluster' | 'node'> {
  /** False: the folder must exist, since it may be on a volume that is not mounted. */
  readonly createsFolder: boolean;
  readonly keptMs: number;
  /** When the last backup ended; null: none is known. The entries after it stay beyond `keptMs`. */
  readonly backupMs: () => number | null;
  /** The space for the segments of this node. Beyond it the oldest ones are removed, and `onFull` is called. */
  readonly bytesMax: () => Promise<number>;
  readonly onFull: (kept: { readonly from: number; readonly bytesMax: number }) => void;
  /** A file beside the log that says how far it is archived. If it is lost or old, some entries are archived twice, which does no harm. */
  readonly progressFile: string;
  /** These entries will never be in the segments of this node. */
  readonly onGap: (gap: { readonly from: number; readonly to: number }) => void;
}

interface OpenSegment {
  readonly segment: ArchivedSegment;
  readonly bytes: number;
}

/** In the folder of a cluster: its `keptMs`, for the nodes of other clusters. Without it they leave its segments. */
const keptFile = 'kept-ms';
const flushEveryMs = 1_000;
const expireEveryMs = 60_000;
const stalledAfterMs = 10_000;
/** How long the start and the end of a node, and the compaction of its log, wait for the folder. */
const waitMsMax = 2_000;
const segmentMsMax = 3_600_000;
const segmentBytesMax = 16 * 1024 * 1024;
/** A backup has the graph of the time when it began. That is taken to be at most this long before its end, or half of `keptMs`. */
const backupMsMax = 24 * 3_600_000;
/** Encoding blocks the event loop, so a long queue is written in parts. */
const writeBytesMax = 2 * 1024 * 1024;
/** Entries that do not fit into the queue are left out of the archive. */
const queueBytesMax = 64 * 1024 * 1024;
/** The memory of an entry beside its data. */
const entryBytes = 256;

/** Appends the committed entries of a node to an archive, and removes old segments. No commit waits for it, and it never throws. */
export class ArchiveWriter {
  readonly #options: ArchiveOptions;
  readonly #timer = setInterval(() => void this.flush(), flushEveryMs).unref();
  readonly #queue: Entry[] = [];
  #queueBytes = 0;
  /** The last entry that is durable in the archive; 0: none. */
  #archivedIndex = 0;
  /** The first entry after the last gap. */
  #unbrokenFrom = 0;
  /** The first entry of this node that has not expired. */
  #keptFrom = 0;
  /** The segment that has this entry. It shows whether a folder is the same archive, whatever its path. */
  #written: { readonly file: string; readonly bytes: number; readonly begunMs: number } | null = null;
  /** False until the folder has been compared with the progress file. Entries that it may lack wait in the queue. */
  #isChecked = true;
  /** The folder has lost what was archived, and nothing has been written since. */
  #isLost = false;
  #gapMs: number | null = null;
  #current: OpenSegment | null = null;
  #flushing: Promise<void> | null = null;
  #answeredMs = 0;
  #expiredMs = -Infinity;
  /** A small archive has small segments, so that it loses only a part at a time. */
  #segmentBytes = segmentBytesMax;
  #failure: string | null = null;

  static async open(options: ArchiveOptions): Promise<ArchiveWriter> {
    const writer = new ArchiveWriter(options);
    const lines = (await readFile(options.progressFile, 'utf8').catch(() => '')).trim().split('\n');
    // For stored data of 0.3.0: its file has only the first two lines.
    const [target = '', index, file = keptFile, bytes = 0, begunMs = Infinity, unbrokenFrom] = lines;
    if (basename(target) !== options.cluster) return writer;
    writer.#archivedIndex = Number(index) || 0;
    writer.#unbrokenFrom = Number(unbrokenFrom) || 0;
    writer.#written = { file, bytes: Number(bytes), begunMs: Number(begunMs) };
    writer.#isChecked = false;
    await Promise.race([writer.flush(), pause(waitMsMax, undefined, { ref: false })]);
    return writer;
  }

  private constructor(options: ArchiveOptions) {
    this.#options = options;
  }

  /** For metrics. `gapMs`: when this process last found that entries are missing. */
  get stats() {
    return { writable: this.failure === null, archivedIndex: this.#archivedIndex, gapMs: this.#gapMs };
  }

  /** The newest entries that the segments of this node have without a gap. Both ends are included. */
  get range() {
    return { from: Math.max(this.#unbrokenFrom, this.#keptFrom), to: this.#archivedIndex };
  }

  /** What is wrong with the folder, without its path; null: nothing. */
  get failure(): string | null {
    const isStalled = this.#flushing !== null && performance.now() - this.#answeredMs > stalledAfterMs;
    return isStalled ? 'it does not answer' : this.#failure;
  }

  /** After a start, the node commits all of its log again. So what a crash kept from the archive arrives then. */
  onCommitted(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (!this.#isChecked && this.#queueBytes >= queueBytesMax) this.#dropArchived();
      if ((this.#isChecked && entry.index <= this.#archivedIndex) || this.#queueBytes >= queueBytesMax) continue;
      this.#queue.push(entry);
      this.#queueBytes += entryBytes + entry.data.length;
    }
  }

  flush(): Promise<void> {
    return (this.#flushing ??= this.#flush().finally(() => (this.#flushing = null)));
  }

  /** Waits until the entries that have arrived are written, or the attempt has failed or takes too long. */
  async untilWritten(): Promise<void> {
    await Promise.race([this.flush().then(() => this.flush()), pause(waitMsMax, undefined, { ref: false })]);
  }

  close(): Promise<void> {
    clearInterval(this.#timer);
    return this.untilWritten();
  }

  /** The entries that follow this one, up to the first that the folder lacks. There are none if it is of another history. */
  async *entriesAfter(last: Pick<Entry, 'index' | 'term'>): AsyncGenerator<Entry> {
    const { cluster, folder } = this.#options;
    let next = last.index + 1;
    for await (const found of readArchive(await segmentsOf([folder], cluster).catch(() => []), last.index)) {
      if (found instanceof ArchiveError || (found.index === last.index && found.term === last.term)) continue;
      if (found.index !== next) break;
      yield found;
      next += 1;
    }
    // Others must not count on this archive for that entry.
    if (next <= this.#archivedIndex) this.#unbrokenFrom = Math.max(this.#unbrokenFrom, next + 1);
  }

  async #flush(): Promise<void> {
    this.#answeredMs = performance.now();
    let failure: string | null = null;
    const note = (error: NodeJS.ErrnoException): void => void (failure = error.code ?? error.name);
    // If that fails for another reason than that it exists, the next steps report it.
    if (this.#options.createsFolder) await mkdir(this.#options.folder, { mode: 0o700 }).catch(() => undefined);
    // Expiry comes first, because it may make space. If it fails, entries are written all the same.
    await this.#expire().catch(note);
    await this.#checkFolder()
      .then(() => this.#writeQueue())
      .catch(note);
    this.#failure = failure;
  }

  /** Includes the segments of removed nodes and of the cluster before a recovery, which nobody else would remove. */
  async #expire(): Promise<void> {
    if (Math.abs(Date.now() - this.#expiredMs) < expireEveryMs) return;
    const { backupMs, cluster, folder, keptMs, node } = this.#options;
    const neededFromMs = (backupMs() ?? Infinity) - Math.min(backupMsMax, keptMs / 2);
    const own: ArchivedSegment[] = [];
    for (const [owner, segments] of Map.groupBy(await listSegments(folder), (segment) => segment.cluster)) {
      const stated = owner === cluster ? keptMs : await readFile(join(folder, owner, keptFile), 'utf8').catch(() => '');
      const keptFromMs = Math.min(
        Date.now() - (Number(stated) || Infinity),
        owner === cluster ? neededFromMs : Infinity,
      );
      for (const segment of segments)
        if (segment.begunMs < keptFromMs - segmentMsMax) await rm(pathOf(segment), { force: true });
        else if (segment.node === node) own.push(segment);
    }
    await this.#keepBound(own);
    this.#expiredMs = Date.now();
  }

  /** Keeps the newest segments of this node that fit, with room for the newest one to grow. */
  async #keepBound(own: readonly ArchivedSegment[]): Promise<void> {
    const { cluster, onFull } = this.#options;
    const bytesMax = await this.#options.bytesMax();
    this.#segmentBytes = Math.min(segmentBytesMax, bytesMax / 8);
    let [from, bytes] = [this.#archivedIndex + 1, 0];
    for (const segment of own.toSorted((a, b) => b.begunMs - a.begunMs || b.firstIndex - a.firstIndex)) {
      bytes += bytes === 0 ? this.#segmentBytes : (await stat(pathOf(segment))).size;
      if (bytes > bytesMax) await rm(pathOf(segment), { force: true });
      else if (segment.cluster === cluster) from = Math.min(from, segment.firstIndex);
    }
    this.#keptFrom = from;
    if (bytes > bytesMax) onFull({ from, bytesMax });
  }

  /** Begins again if the last segment is gone or shorter, as on a new disk or in an older copy of the folder. */
  async #checkFolder(): Promise<void> {
    const { cluster, folder, keptMs } = this.#options;
    const written = this.#written;
    if (written === null || (this.#isChecked && this.#queue.length === 0)) return;
    await stat(folder);
    const found = await stat(join(folder, cluster, written.file)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return null;
      throw error;
    });
    const isExpired = written.begunMs < Date.now() - segmentMsMax - keptMs;
    if (!isExpired && (found === null || found.size < written.bytes)) {
      this.#archivedIndex = 0;
      this.#written = this.#current = null;
      this.#isLost = true;
    }
    if (!this.#isChecked) this.#dropArchived();
  }

  #dropArchived(): void {
    this.#isChecked = true;
    this.#queueBytes = 0;
    this.onCommitted(this.#queue.splice(0));
  }

  /** Leaves entries that arrive meanwhile to the next flush. A busy node would otherwise sync without a pause. */
  async #writeQueue(): Promise<void> {
    const { cluster, folder, onGap, progressFile } = this.#options;
    const lastIndex = this.#queue.at(-1)?.index ?? 0;
    for (let [first] = this.#queue; first !== undefined && first.index <= lastIndex; [first] = this.#queue) {
      let [count, bytes] = [0, 0];
      for (const { index, data } of this.#queue) {
        if (index !== first.index + count || bytes >= Math.min(writeBytesMax, this.#segmentBytes)) break;
        count += 1;
        bytes += entryBytes + data.length;
      }
      const current = await this.#append(first.index, this.#queue.slice(0, count));
      const written = {
        file: basename(pathOf(current.segment)),
        bytes: current.bytes,
        begunMs: current.segment.begunMs,
      };
      if ((this.#archivedIndex > 0 || this.#isLost) && first.index > this.#archivedIndex + 1) {
        this.#gapMs = Date.now();
        onGap({ from: this.#archivedIndex + 1, to: first.index - 1 });
      }
      if (this.#archivedIndex === 0 || first.index > this.#archivedIndex + 1) this.#unbrokenFrom = first.index;
      this.#keptFrom = Math.min(this.#keptFrom, first.index);
      this.#current = current;
      this.#written = written;
      this.#isLost = false;
      this.#queue.splice(0, count);
      this.#queueBytes -= bytes;
      this.#archivedIndex = first.index + count - 1;
      this.#answeredMs = performance.now();
      const lines = [
        join(folder, cluster),
        this.#archivedIndex,
        written.file,
        written.bytes,
        written.begunMs,
        this.#unbrokenFrom,
      ];
      await writeFile(`${progressFile}.new`, `${lines.join('\n')}\n`);
      await rename(`${progressFile}.new`, progressFile);
    }
  }

  async #append(firstIndex: number, entries: readonly Entry[]): Promise<OpenSegment> {
    const current = this.#current;
    // A failed write may leave a part of a record, so the next attempt begins a new segment.
    this.#current = null;
    if (current === null || firstIndex !== this.#archivedIndex + 1) return this.#begin(firstIndex, entries);
    const { segment, bytes } = current;
    if (bytes >= this.#segmentBytes || Date.now() - segment.begunMs >= segmentMsMax)
      return this.#begin(firstIndex, entries);
    const content = encodeEntries(entries, segment.cluster, bytes);
    await writeFile(pathOf(segment), content, { flag: constants.O_WRONLY | constants.O_APPEND, flush: true });
    return { segment, bytes: bytes + content.length };
  }

  async #begin(firstIndex: number, entries: readonly Entry[]): Promise<OpenSegment> {
    const { cluster, folder, keptMs, node } = this.#options;
    await stat(folder);
    await mkdir(join(folder, cluster), { recursive: true, mode: 0o700 });
    await writeFile(join(folder, cluster, keptFile), String(keptMs), { mode: 0o600, flush: true });
    const segment = { folder, cluster, node, firstIndex, begunMs: Date.now() };
    const content = encodeEntries(entries, cluster, 0);
    try {
      await writeFile(pathOf(segment), content, { mode: 0o600, flush: true });
      for (const each of [join(folder, cluster), folder]) await syncFolder(each);
    } catch (error) {
      await rm(pathOf(segment), { force: true });
      throw error;
    }
    // The next flush checks the bound.
    this.#expiredMs = -Infinity;
    return { segment, bytes: content.length };
  }
}
