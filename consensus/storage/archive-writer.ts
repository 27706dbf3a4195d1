import { constants } from 'node:fs';
import { mkdir, readFile, rename, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Entry } from '../core/types.ts';
import { encodeEntries, listSegments, pathOf, type ArchivedSegment } from './archive-format.ts';
import { syncFolder } from './disk.ts';

interface ArchiveOptions extends Pick<ArchivedSegment, 'folder' | 'cluster' | 'node'> {
  readonly keptMs: number;
  /** A file beside the log that says how far it is archived. If it is lost or old, some entries are archived twice, which does no harm. */
  readonly progressFile: string;
  /** These entries will never be in the segments of this node. */
  readonly onGap: (gap: { readonly from: number; readonly to: number }) => void;
}

/** In the folder of a cluster: its `keptMs`, for the nodes of other clusters. Without it they leave its segments. */
const keptFile = 'kept-ms';
const flushEveryMs = 1_000;
const expireEveryMs = 60_000;
const stalledAfterMs = 10_000;
const closeMsMax = 2_000;
const segmentMsMax = 3_600_000;
const segmentBytesMax = 16 * 1024 * 1024;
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
  #archivedIndex: number;
  #current: { readonly segment: ArchivedSegment; readonly bytes: number } | null = null;
  #flushing: Promise<void> | null = null;
  #answeredMs = 0;
  #expiredMs = -Infinity;
  #failure: string | null = null;

  static async open(options: ArchiveOptions): Promise<ArchiveWriter> {
    const [target, index] = (await readFile(options.progressFile, 'utf8').catch(() => '')).split('\n');
    return new ArchiveWriter(options, target === join(options.folder, options.cluster) ? Number(index) || 0 : 0);
  }

  private constructor(options: ArchiveOptions, archivedIndex: number) {
    this.#options = options;
    this.#archivedIndex = archivedIndex;
  }

  /** What is wrong with the folder, without its path; null: nothing. */
  get failure(): string | null {
    const isStalled = this.#flushing !== null && performance.now() - this.#answeredMs > stalledAfterMs;
    return isStalled ? 'it does not answer' : this.#failure;
  }

  /** After a start, the node commits all of its log again. So what a crash kept from the archive arrives then. */
  onCommitted(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if (entry.index <= this.#archivedIndex || this.#queueBytes >= queueBytesMax) continue;
      this.#queue.push(entry);
      this.#queueBytes += entryBytes + entry.data.length;
    }
  }

  flush(): Promise<void> {
    return (this.#flushing ??= this.#flush().finally(() => (this.#flushing = null)));
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await Promise.race([this.flush().then(() => this.flush()), pause(closeMsMax, undefined, { ref: false })]);
  }

  async #flush(): Promise<void> {
    this.#answeredMs = performance.now();
    let failure: string | null = null;
    const note = (error: NodeJS.ErrnoException): void => void (failure = error.code ?? error.name);
    // Expiry comes first, because it may make space. If it fails, entries are written all the same.
    await this.#expire().catch(note);
    await this.#writeQueue().catch(note);
    this.#failure = failure;
  }

  /** Includes the segments of removed nodes and of the cluster before a recovery, which nobody else would remove. */
  async #expire(): Promise<void> {
    if (Math.abs(Date.now() - this.#expiredMs) < expireEveryMs) return;
    const { cluster, folder, keptMs } = this.#options;
    for (const [owner, segments] of Map.groupBy(await listSegments(folder), (segment) => segment.cluster)) {
      const stated = owner === cluster ? keptMs : await readFile(join(folder, owner, keptFile), 'utf8').catch(() => '');
      const beforeMs = Date.now() - segmentMsMax - (Number(stated) || Infinity);
      for (const segment of segments) if (segment.begunMs < beforeMs) await rm(pathOf(segment), { force: true });
    }
    this.#expiredMs = Date.now();
  }

  /** Leaves entries that arrive meanwhile to the next flush. A busy node would otherwise sync without a pause. */
  async #writeQueue(): Promise<void> {
    const { cluster, folder, onGap, progressFile } = this.#options;
    const lastIndex = this.#queue.at(-1)?.index ?? 0;
    for (let [first] = this.#queue; first !== undefined && first.index <= lastIndex; [first] = this.#queue) {
      let [count, bytes] = [0, 0];
      for (const { index, data } of this.#queue) {
        if (index !== first.index + count || bytes >= writeBytesMax) break;
        count += 1;
        bytes += entryBytes + data.length;
      }
      await this.#append(first.index, this.#queue.slice(0, count));
      if (this.#archivedIndex > 0 && first.index > this.#archivedIndex + 1)
        onGap({ from: this.#archivedIndex + 1, to: first.index - 1 });
      this.#queue.splice(0, count);
      this.#queueBytes -= bytes;
      this.#archivedIndex = first.index + count - 1;
      this.#answeredMs = performance.now();
      await writeFile(`${progressFile}.new`, `${join(folder, cluster)}\n${this.#archivedIndex}\n`);
      await rename(`${progressFile}.new`, progressFile);
    }
  }

  async #append(firstIndex: number, entries: readonly Entry[]): Promise<void> {
    const current = this.#current;
    // A failed write may leave a part of a record, so the next attempt begins a new segment.
    this.#current = null;
    if (current === null || firstIndex !== this.#archivedIndex + 1) return this.#begin(firstIndex, entries);
    const { segment, bytes } = current;
    if (bytes >= segmentBytesMax || Date.now() - segment.begunMs >= segmentMsMax)
      return this.#begin(firstIndex, entries);
    const content = encodeEntries(entries, segment.cluster, bytes);
    await writeFile(pathOf(segment), content, { flag: constants.O_WRONLY | constants.O_APPEND, flush: true });
    this.#current = { segment, bytes: bytes + content.length };
  }

  async #begin(firstIndex: number, entries: readonly Entry[]): Promise<void> {
    const { cluster, folder, keptMs, node } = this.#options;
    // The folder itself is never created: it may be on a volume that is not mounted.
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
    this.#current = { segment, bytes: content.length };
  }
}
