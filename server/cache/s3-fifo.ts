import { assert } from '#server/graph/errors.ts';
import { RecordQueue, SortableQueue } from './record-queue.ts';
import { marks, recordNumbers, usesMask, type RecordTable } from './record-table.ts';

/** The share of all bytes that the small queue, with new records, may take. */
const smallShare = 0.1;
/** Uses of the newest records do not count. The operation that has loaded a value reads it several times, which shows no popularity. */
const justAdded = 1_024;
/** Some numbers are left for dead records, which are still queued. */
const recordsMax = recordNumbers * 0.9;

/** Until the cache is full for the first time, expendable records make space for all others, down to this share of all bytes. */
const expendableShare = 1 / 16;
/** How many records are swept for each one that dies. This bounds the share of dead records while nothing is evicted. */
const sweptPerDeath = 8;

const lengthAtFirst = 64;
const ghostGrowth = 1.25;
/** A ghost list that grows keeps the hashes of this many slots, so that growing takes a few milliseconds at most. */
const keptGhostsMax = 2 ** 20;

/** The owner of the records, which keeps their values. */
export interface Evicted {
  /** The bytes of a record with its value. They must agree with the calls of `added` and `resized`. */
  bytesOf(record: number): number;
  /** The record leaves the cache, so its value must be released. It can no longer be found. */
  evict(record: number): void;
  /** Whether an unused record stays all the same. Such records must take only a part of `recordBytes`. */
  keeps?(record: number): boolean;
  /** Called once, before the first record is evicted that is not expendable. */
  onFull?(): void;
  /** Memory beyond `bytesMax` that is free for now. The records use it only after `onFull`, since they must give it back. Negative: they must yield some. */
  spareBytes?(): number;
}

/**
 * Decides which records stay, bounded in bytes: S3-FIFO (Yang et al., "FIFO queues are all you need for cache eviction", SOSP 2023). New
 * records enter a small queue, and only those that are used again move on to the main queue, so a scan cannot empty the cache. A record
 * that comes back soon after its eviction goes to the main queue at once. A use changes one number at most; reads relink no list.
 *
 * Differences from the paper: uses are counted to 7 instead of 3, which gives slightly more hits. One use lets a new record stay, queues are
 * measured in bytes, and dead records are skipped. Until the cache is full for the first time, the main queue has only the expendable records.
 */
export class S3Fifo {
  readonly #table: RecordTable;
  readonly #owner: Evicted;
  #bytesMax: number;
  readonly #small = new SortableQueue();
  readonly #main = new RecordQueue();
  readonly #ghosts = new GhostList();
  #smallBytes = 0;
  #mainBytes = 0;
  #hasBeenFull = false;
  /** How many records the next sweep looks at. */
  #toSweep = 0;

  constructor(options: { readonly table: RecordTable; readonly owner: Evicted; readonly bytesMax: number }) {
    this.#table = options.table;
    this.#owner = options.owner;
    this.#bytesMax = options.bytesMax;
  }

  get bytes(): number {
    return this.#smallBytes + this.#mainBytes + this.#ghosts.bytes;
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  raiseBytesMax(bytes: number): void {
    this.#bytesMax = Math.max(this.#bytesMax, bytes);
  }

  /** What the records cannot give up without ending a whole cache. */
  get neededBytes(): number {
    return this.#smallBytes + Math.min(this.#mainBytes, this.#bytesMax * expendableShare);
  }

  /** The bytes of all records. */
  get recordBytes(): number {
    return this.#smallBytes + this.#mainBytes;
  }

  /** Until the cache is full: the bytes of the records that are not expendable. */
  get graphBytes(): number {
    return this.#smallBytes;
  }

  /** How near the cache is to being full for the first time, from 0 to 1. Expendable records do not count. */
  get filledShare(): number {
    return this.#hasBeenFull ? 1 : Math.max(this.#smallBytes / this.#bytesMax, this.#table.size / recordsMax);
  }

  get hasBeenFull(): boolean {
    return this.#hasBeenFull;
  }

  used(record: number): void {
    const mark = this.#table.marksOf(record);
    if ((mark & usesMask) < usesMask) this.#table.setMarks(record, mark + 1);
  }

  /** Queues a new record of the table. Evicts nothing: call `makeSpace` when the record is complete. */
  added(record: number, isExpendable = false): void {
    const bytes = this.#owner.bytesOf(record);
    if (this.#hasBeenFull ? this.#ghosts.take(this.#table.hash(record)) : isExpendable) {
      this.#table.setMarks(record, this.#table.marksOf(record) | marks.main);
      this.#mainBytes += bytes;
      this.#main.push(record);
    } else {
      this.#smallBytes += bytes;
      this.#small.push(record);
      if (this.#hasBeenFull && this.#small.size > 4 * justAdded) this.#clearUses(this.#small.beforeLast(justAdded));
    }
  }

  /** Notifies the queues that a record's value has grown by `bytes`, or shrunk if that is negative. */
  resized(record: number, bytes: number): void {
    if ((this.#table.marksOf(record) & marks.main) === 0) this.#smallBytes += bytes;
    else this.#mainBytes += bytes;
  }

  /** A record was marked as dead. */
  died(): void {
    if (!this.#hasBeenFull) this.#toSweep += sweptPerDeath;
  }

  /** Sorts the small queue. See `SortableQueue.sort`. */
  sort(ranks: number, rankOf: (record: number) => number): Iterable<void> {
    return this.#small.sort(ranks, rankOf);
  }

  makeSpace(): void {
    if (this.#toSweep > 0) this.#sweep();
    if (!this.#hasBeenFull) this.#yieldExpendable();
    // A pass moves a record on, or takes one of its uses. Only records that the owner keeps could go round for longer.
    let passesLeft = (usesMask + 2) * (this.#small.size + this.#main.size + 1);
    while (this.bytes > this.#bytesAllowed || this.#table.size > recordsMax) {
      const { size } = this.#main;
      if (!this.#hasBeenFull) this.#passExpendable();
      else if (this.#small.size > 0 && (size === 0 || this.#smallBytes > this.#bytesMax * smallShare))
        this.#passSmall();
      else if (size > 0) this.#passMain(passesLeft-- > 0);
      else return;
    }
  }

  /** For tests: walks through everything. */
  assertInvariants(): void {
    const bytesIn = (queue: Iterable<number>): number =>
      [...queue].reduce((sum, record) => sum + this.#owner.bytesOf(record), 0);
    const small = bytesIn(this.#small);
    const main = bytesIn(this.#main);
    assert(small === this.#smallBytes, `${small} bytes in the small queue, counted as ${this.#smallBytes}`);
    assert(main === this.#mainBytes, `${main} bytes in the main queue, counted as ${this.#mainBytes}`);
    const queued = new Set([...this.#small, ...this.#main]);
    assert(queued.size === this.#small.size + this.#main.size, 'a record is queued twice');
    for (const record of this.#table.records()) assert(queued.has(record), `record ${record} is not queued`);
    const alive = [...queued].filter((record) => (this.#table.marksOf(record) & marks.dead) === 0).length;
    assert(
      alive === this.#table.size,
      `${alive} records are queued and not dead, and ${this.#table.size} can be found`,
    );
  }

  clear(): void {
    this.#small.clear();
    this.#main.clear();
    this.#ghosts.clear();
    this.#smallBytes = 0;
    this.#mainBytes = 0;
    this.#hasBeenFull = false;
    this.#toSweep = 0;
  }

  get #bytesAllowed(): number {
    return this.#bytesMax + (this.#hasBeenFull ? (this.#owner.spareBytes?.() ?? 0) : 0);
  }

  #clearUses(record: number | undefined): void {
    if (record !== undefined) this.#table.setMarks(record, this.#table.marksOf(record) & ~usesMask);
  }

  /** Frees dead records. Without this, they would fill a cache that has space for all live ones. */
  #sweep(): void {
    for (let left = Math.min(this.#toSweep, this.#small.size); left > 0; left--) {
      const record = this.#small.shift();
      if ((this.#table.marksOf(record) & marks.dead) === 0) this.#small.push(record);
      else {
        this.#smallBytes -= this.#owner.bytesOf(record);
        this.#table.free(record);
      }
    }
    this.#toSweep = 0;
  }

  /** Expendable records make space for what the owner keeps beyond its share. */
  #yieldExpendable(): void {
    while (this.#mainBytes > this.#bytesMax * expendableShare) {
      if (this.bytes <= this.#bytesMax + (this.#owner.spareBytes?.() ?? 0)) return;
      this.#passMain();
    }
  }

  #passExpendable(): void {
    if (this.#mainBytes > this.#bytesMax * expendableShare) return this.#passMain();
    this.#hasBeenFull = true;
    this.#owner.onFull?.();
  }

  #passSmall(): void {
    const record = this.#small.shift();
    const bytes = this.#owner.bytesOf(record);
    this.#smallBytes -= bytes;
    const mark = this.#table.marksOf(record);
    if ((mark & marks.dead) !== 0) {
      this.#table.free(record);
      return;
    }
    // One use is enough. A query reads an entity several times and its lists once, so with more, entities would stay without their lists.
    if ((mark & usesMask) > 0 || this.#owner.keeps?.(record) === true) {
      this.#table.setMarks(record, (mark & ~usesMask) | marks.main);
      this.#mainBytes += bytes;
      this.#main.push(record);
      return;
    }
    this.#ghosts.add(this.#table.hash(record), this.#table.size);
    this.#evict(record);
  }

  /** `mayKeep`: false if even a record that the owner keeps must go. */
  #passMain(mayKeep = true): void {
    const record = this.#main.shift();
    const mark = this.#table.marksOf(record);
    const isDead = (mark & marks.dead) !== 0;
    if (!isDead && (mark & usesMask) > 0) {
      this.#table.setMarks(record, mark - 1);
      this.#main.push(record);
      return;
    }
    if (!isDead && mayKeep && this.#owner.keeps?.(record) === true) {
      // It is asked about seldom, like a record that is used often.
      this.#table.setMarks(record, mark | usesMask);
      return this.#main.push(record);
    }
    this.#mainBytes -= this.#owner.bytesOf(record);
    if (isDead) this.#table.free(record);
    else this.#evict(record);
  }

  #evict(record: number): void {
    this.#table.hide(record);
    this.#owner.evict(record);
    this.#table.free(record);
  }
}

/**
 * The ghost queue of S3-FIFO: the hashes of recently evicted records, by which those that come back are noticed. Each hash has one slot, and a
 * later hash overwrites the one that is there. With as many slots as there are records in the cache, a hash is remembered for about as many
 * evictions. So forgetting needs neither an order nor extra memory.
 */
export class GhostList {
  #hashes = new Int32Array(lengthAtFirst);

  /** `records`: the number of records in the cache. */
  add(hash: number, records: number): void {
    if (records > this.#hashes.length) this.#resize(Math.ceil(records * ghostGrowth));
    this.#hashes[slotOf(hash, this.#hashes.length)] = hash;
  }

  /** Returns whether the hash is remembered, and forgets it. */
  take(hash: number): boolean {
    const slot = slotOf(hash, this.#hashes.length);
    if (this.#hashes[slot] !== hash) return false;
    this.#hashes[slot] = 0;
    return true;
  }

  get bytes(): number {
    return this.#hashes.byteLength;
  }

  clear(): void {
    this.#hashes = new Int32Array(lengthAtFirst);
  }

  #resize(length: number): void {
    const before = this.#hashes.subarray(0, keptGhostsMax);
    this.#hashes = new Int32Array(length);
    for (const hash of before) if (hash !== 0) this.#hashes[slotOf(hash, length)] = hash;
  }
}

/** Uses the high bits, because the lowest bit of these hashes is always set. */
function slotOf(hash: number, length: number): number {
  return Math.floor(((hash >>> 0) / 2 ** 32) * length);
}
