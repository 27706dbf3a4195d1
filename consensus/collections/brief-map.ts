/**
 * A map for values that stay only briefly, such as requests under way. With a plain `Map` they would pile up in memory and cost a multiple of
 * the CPU time: when a Map reorganizes itself, V8 keeps a pointer from the old table to the new one. After a full garbage collection
 * an old table is among the old objects. From then on every later table, and all values that it held, count as used until the next full
 * collection. Here the tables hold only small boxes, which are emptied when a value is deleted.
 */
export class BriefMap<Key, Value> {
  readonly #boxes = new Map<Key, { value: Value | undefined }>();

  get size(): number {
    return this.#boxes.size;
  }

  get(key: Key): Value | undefined {
    return this.#boxes.get(key)?.value;
  }

  set(key: Key, value: Value): void {
    const box = this.#boxes.get(key);
    if (box === undefined) this.#boxes.set(key, { value });
    else box.value = value;
  }

  /** Returns the value that was there. */
  delete(key: Key): Value | undefined {
    const box = this.#boxes.get(key);
    if (box === undefined) return undefined;
    this.#boxes.delete(key);
    const { value } = box;
    box.value = undefined;
    return value;
  }

  clear(): void {
    for (const key of this.#boxes.keys()) this.delete(key);
  }

  /** As with a `Map`, values may be deleted and added during the iteration. */
  *[Symbol.iterator](): IterableIterator<[Key, Value]> {
    // An emptied box is not in the map any more.
    for (const [key, { value }] of this.#boxes) yield [key, value as Value];
  }
}
