import type { LogIndex } from '#server/graph/identifiers.ts';
import type { Dependency } from '#server/graph/dependencies.ts';

/** The dependencies that share a bucket of the table. The one that was touched longest ago makes way for a new one. */
const ways = 4;
/** For each bucket: four dependencies with their indexes, the newest index that was forgotten, and the newest of all. */
const bucketBytes = ways * (4 + 8) + 2 * 8;

/**
 * For each dependency, the last entry that touched it. The table has a fixed size, whatever happens to the graph. It knows the dependencies that
 * were touched last exactly. Of all others it knows only an upper bound: they were not touched after the newest entry that their bucket has
 * forgotten.
 */
export class LastTouched {
  readonly #mask: number;
  readonly #dependencies: Int32Array;
  /** 0: this part of the bucket is free. Indexes need more than 32 bits. */
  readonly #indexes: Float64Array;
  readonly #forgotten: Float64Array;
  /** Nearly all checks end here, so they read only an eighth of the table. */
  readonly #newest: Float64Array;
  /** Everything may have been touched up to this entry. */
  #allTo = 0 as LogIndex;

  /** The number of buckets is a power of two. */
  constructor(bytesMax: number) {
    const buckets = 2 ** Math.max(0, Math.floor(Math.log2(bytesMax / bucketBytes)));
    this.#mask = buckets - 1;
    this.#dependencies = new Int32Array(buckets * ways);
    this.#indexes = new Float64Array(buckets * ways);
    this.#forgotten = new Float64Array(buckets);
    this.#newest = new Float64Array(buckets);
  }

  get bytes(): number {
    return this.#forgotten.length * bucketBytes;
  }

  /** The entry with this index has touched the dependency. Indexes never go back. */
  touch(dependency: Dependency, index: LogIndex): void {
    const bucket = dependency & this.#mask;
    const first = bucket * ways;
    let chosen = first;
    for (let way = first; way < first + ways; way++) {
      if (this.#dependencies[way] === dependency) {
        chosen = way;
        break;
      }
      if ((this.#indexes[way] ?? 0) < (this.#indexes[chosen] ?? 0)) chosen = way;
    }
    if (this.#dependencies[chosen] !== dependency) {
      const forgotten = this.#indexes[chosen] ?? 0;
      if (forgotten > (this.#forgotten[bucket] ?? 0)) this.#forgotten[bucket] = forgotten;
      this.#dependencies[chosen] = dependency;
    }
    this.#indexes[chosen] = index;
    this.#newest[bucket] = index;
  }

  /** For entries that were not looked at, and for gaps in the log: everything may have been touched up to this index. */
  touchAll(index: LogIndex): void {
    this.#allTo = index;
  }

  /** No later entry has touched one of the dependencies. */
  lastTouch(dependencies: readonly Dependency[]): LogIndex {
    return dependencies.reduce<number>((last, each) => Math.max(last, this.#lastOf(each)), this.#allTo) as LogIndex;
  }

  /** Whether one of the dependencies was touched after this index, or may have been. */
  isTouched(dependencies: ArrayLike<number>, after: LogIndex): boolean {
    if (after < this.#allTo) return true;
    for (let nth = 0; nth < dependencies.length; nth++) {
      const dependency = dependencies[nth] ?? 0;
      if ((this.#newest[dependency & this.#mask] ?? 0) > after && this.#lastOf(dependency) > after) return true;
    }
    return false;
  }

  #lastOf(dependency: number): number {
    const bucket = dependency & this.#mask;
    const first = bucket * ways;
    for (let way = first; way < first + ways; way++)
      if (this.#dependencies[way] === dependency) return this.#indexes[way] ?? 0;
    return this.#forgotten[bucket] ?? 0;
  }
}
