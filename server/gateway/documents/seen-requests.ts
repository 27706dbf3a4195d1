/** How many hashes are remembered. A later hash overwrites an earlier one in the same slot. */
const hashesMax = 2 ** 16;

/**
 * Remembers the hashes of requests, so that caches store only those that come a second time. A text that contains ids or times never comes
 * again, and thousands of such texts would fill a cache.
 */
export class SeenRequests {
  readonly #hashes = new Int32Array(hashesMax);

  /** Whether this hash was asked before. If not, it is remembered now. */
  ask(hash: number): boolean {
    const slot = hash & (hashesMax - 1);
    if (this.#hashes[slot] === hash) return true;
    this.#hashes[slot] = hash;
    return false;
  }
}
