/** How many hashes are remembered. A later hash overwrites an earlier one in the same slot. */
const hashesMax = 2 ** 16;
const hashesMin = 2 ** 11;

/**
 * Remembers the hashes of requests, so that caches store only those that come a second time. A text that contains ids or times never comes
 * again, and thousands of such texts would fill a cache.
 */
export class SeenRequests {
  readonly #hashes = new Int32Array(hashesMax);
  #mask = hashesMax - 1;

  /** For a cache with space for about this many entries. What comes again only after more others would be evicted before its first hit. */
  resize(entries: number): void {
    const mask = 2 ** Math.ceil(Math.log2(Math.min(hashesMax, Math.max(hashesMin, entries)))) - 1;
    if (mask === this.#mask) return;
    const remembered = this.#hashes.filter((hash) => hash !== 0);
    this.#hashes.fill(0);
    this.#mask = mask;
    for (const hash of remembered) this.ask(hash);
  }

  /** Whether this hash was asked before. If not, it is remembered now. */
  ask(hash: number): boolean {
    const slot = hash & this.#mask;
    if (this.#hashes[slot] === hash) return true;
    this.#hashes[slot] = hash;
    return false;
  }
}
