/** Up to this many values are an array of the exact length. Even a Set of one value takes 200 bytes. */
const fewMax = 8;

/** A set of values for each key. It takes about 50 bytes for each value, whether a key has one or thousands. */
export class MultiMap<Key, Value extends object> {
  /** Invariant: no key is in both maps, and each collection has at least one value. */
  readonly #single = new Map<Key, Value>();
  readonly #several = new Map<Key, readonly Value[] | Set<Value>>();

  add(key: Key, value: Value): void {
    const several = this.#several.get(key);
    if (several instanceof Set) return void several.add(value);
    if (several !== undefined) {
      if (several.includes(value)) return;
      const grown = several.toSpliced(several.length, 0, value);
      return void this.#several.set(key, grown.length > fewMax ? new Set(grown) : grown);
    }
    const single = this.#single.get(key) ?? value;
    if (single === value) return void this.#single.set(key, value);
    this.#single.delete(key);
    this.#several.set(key, [single, value]);
  }

  delete(key: Key, value: Value): void {
    const several = this.#several.get(key);
    if (several === undefined) {
      if (this.#single.get(key) === value) this.#single.delete(key);
      return;
    }
    if (several instanceof Set && several.size > fewMax) return void several.delete(value);
    this.#several.delete(key);
    for (const each of several) if (each !== value) this.add(key, each);
  }

  /** The values of a key, in the order in which they were added. Values may be deleted during the iteration. */
  get(key: Key): Iterable<Value> {
    const single = this.#single.get(key);
    return single === undefined ? (this.#several.get(key) ?? []) : [single];
  }

  /** Removes a key, and returns its values. Undefined if it had none. */
  take(key: Key): Iterable<Value> | undefined {
    if (!this.#single.has(key) && !this.#several.has(key)) return undefined;
    const values = this.get(key);
    this.#single.delete(key);
    this.#several.delete(key);
    return values;
  }

  /** A copy, so the map may change during the iteration. */
  keys(): readonly Key[] {
    return [...this.#single.keys(), ...this.#several.keys()];
  }
}
