import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { isNoSpace } from '#consensus/storage/disk.ts';
import type { DiskState } from '#server/cluster/node-core.ts';
import type { Config } from '#server/config/config.ts';
import { measureDisk } from '#server/observability/disk-space.ts';
import type { Log } from '#server/observability/logger.ts';
import { sqliteFileOf } from '#server/store/open-store.ts';
import type { StoreDisk } from '#server/store/sql-graph-store.ts';
import { ReserveFile, reserveParts } from './reserve-file.ts';

/** The reserve is a sixteenth of a disk, or this much of a larger one. */
const reserveBytesMax = 8 * 2 ** 20;
const lookMs = 250;
/** The leader asks before each entry. A measurement holds for this long. */
const measuredMs = 20;
/** The pause before a start that has found no space is tried again. Each attempt reads the whole log. */
const startPauseMs = 2_000;

type DiskLog = Pick<Log, 'error' | 'info'>;

/**
 * Watches the disks of a node: that of its data folder, and that of its SQLite file. A disk counts as full before writes fail on it, so that
 * the leader can refuse mutations of which nothing is written yet. If a write fails all the same, it gets a part of the disk's reserve.
 */
export class NodeDisks implements DiskState {
  readonly #disks: readonly WatchedDisk[];
  readonly #own: WatchedDisk | null;
  /** The same as `#own` if both are on one disk. Null: the database is not a file. */
  readonly #database: WatchedDisk | null;
  readonly #listeners: (() => void)[] = [];
  #timer: NodeJS.Timeout | undefined;
  #lookedMs = -Infinity;
  #isLogWaiting = false;
  /** The next attempt of the log; null if one is under way, or none is needed. */
  #retryLog: (() => void) | null = null;
  #reported = '';

  /** `config` null: the node keeps nothing on a disk. */
  constructor(config: Pick<Config, 'databaseUrl' | 'dataFolder' | 'nodeId'> | null, log: DiskLog) {
    const own = config && new WatchedDisk(join(config.dataFolder, 'reserve'), log);
    const file = config && sqliteFileOf(config.databaseUrl);
    const database = file === null ? null : new WatchedDisk(`${file}.reserve-${config?.nodeId}`, log);
    this.#own = own;
    this.#database = database !== null && database.device === own?.device ? own : database;
    this.#disks = [...new Set([this.#own, this.#database])].filter((disk) => disk !== null);
  }

  get isFull(): boolean {
    this.#look();
    return this.#disks.some(({ isFull }) => isFull);
  }

  get isDatabaseFull(): boolean {
    this.#look();
    return this.#database?.isFull ?? false;
  }

  get isLogWaiting(): boolean {
    return this.#isLogWaiting;
  }

  /** The disk of the database, as its store uses it. Half of the reserve is kept for the next start. */
  readonly ofDatabase: StoreDisk = {
    isFull: () => this.isDatabaseFull,
    makeRoom: (purpose) => this.#database?.makeRoom(purpose === 'entries' ? reserveParts / 2 : 0) ?? false,
  };

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Begins to watch, and to keep the reserves. */
  start(): void {
    this.#timer = setInterval(() => this.#tick(), lookMs).unref();
    this.#tick();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** A write of the log has found no space. It is tried again with a part of the reserve, or else at each look. */
  onLogFull(retry: () => void): void {
    if (this.#own?.makeRoom(0)) return retry();
    this.#isLogWaiting = true;
    this.#retryLog = retry;
  }

  onLogWritten(): void {
    this.#isLogWaiting = false;
  }

  /** Repeats a write to the data folder with parts of the reserve. Throws its error if none is left. */
  withReserve<Result>(write: () => Result): Result {
    for (;;) {
      try {
        return write();
      } catch (error) {
        if (!isNoSpace(error) || !this.#own?.makeRoom(0)) throw error;
      }
    }
  }

  /** The same, but it then waits for space until the signal aborts. If the node exited instead, a supervisor would restart it for ever. */
  async untilWritten<Result>(write: () => Result, { onWait, signal }: Waiting): Promise<Result> {
    for (;;) {
      try {
        return this.withReserve(write);
      } catch (error) {
        if (!isNoSpace(error)) throw error;
      }
      onWait();
      await pause(startPauseMs, undefined, { signal });
    }
  }

  #look(): void {
    if (performance.now() - this.#lookedMs < measuredMs) return;
    this.#lookedMs = performance.now();
    for (const disk of this.#disks) disk.look();
  }

  #tick(): void {
    const retry = this.#retryLog;
    this.#retryLog = null;
    retry?.();
    // The log gets free space first.
    for (const disk of this.#disks) if (disk !== this.#own || !this.#isLogWaiting) disk.restore();
    const state = [this.isFull, this.isDatabaseFull, this.#isLogWaiting].join();
    if (state === this.#reported) return;
    this.#reported = state;
    for (const listener of this.#listeners) listener();
  }
}

interface Waiting {
  readonly onWait: () => void;
  readonly signal: AbortSignal;
}

/** One disk, with the node's reserve on it. */
class WatchedDisk {
  isFull = false;
  readonly device: number | null;
  readonly #folder: string;
  readonly #reserve: ReserveFile;
  readonly #log: DiskLog;

  constructor(reserveFile: string, log: DiskLog) {
    this.#folder = dirname(reserveFile);
    const space = measureDisk(this.#folder);
    this.device = space?.device ?? null;
    this.#reserve = new ReserveFile(reserveFile, Math.min((space?.bytes ?? Infinity) / 16, reserveBytesMax));
    this.#log = log;
  }

  look(): void {
    const space = measureDisk(this.#folder);
    if (space !== null && space.freeBytes < space.floorBytes) this.#becomeFull();
  }

  /** A write has found no space, perhaps because of a quota, which no measurement shows. Returns whether a part of the reserve was freed. */
  makeRoom(keptParts: number): boolean {
    this.#becomeFull();
    return this.#reserve.release(keptParts);
  }

  /** Fills the reserve if the disk has space beside it. Only then does a full disk count as usable again. */
  restore(): void {
    if (!this.isFull && this.#reserve.missingBytes === 0) return;
    if (this.#lackingBytes() > 0) return;
    try {
      this.#reserve.fill();
    } catch (error) {
      // The log and the database report other failures of their folders.
      if (isNoSpace(error)) return this.#becomeFull();
    }
    if (this.isFull) this.#log.info({ folder: this.#folder }, 'the disk has space again');
    this.isFull = false;
  }

  #lackingBytes(): number {
    const space = measureDisk(this.#folder);
    return space === null ? 0 : space.neededBytes + this.#reserve.missingBytes - space.freeBytes;
  }

  #becomeFull(): void {
    if (this.isFull) return;
    this.isFull = true;
    const lackingBytes = Math.max(0, Math.ceil(this.#lackingBytes()));
    this.#log.error(
      { code: 'DISK_FULL', folder: this.#folder, lackingBytes },
      'the disk is full: free some space. This node then goes on by itself',
    );
  }
}
