/** Makes an asynchronous storage, such as React Native's AsyncStorage, look like `localStorage`. */

/** The part of `localStorage` that keeps a session. In an asynchronous storage, all three methods return promises. */
export interface SessionStore {
  getItem(key: string): string | null | PromiseLike<string | null | undefined>;
  setItem(key: string, value: string): unknown;
  removeItem(key: string): unknown;
}

/** How long one read or write is waited for. */
export const storageWaitMs = 5_000;

/** A copy of one item in memory. The storage is read once, and gets each change in the background. */
export class MirroredStore implements SessionStore {
  readonly #storage: SessionStore;
  #text: string | null = null;
  /** Whether the item was set or removed here. What the storage held before is then outdated. */
  #isChanged = false;
  #isUnsaved = false;
  #isWriting = false;

  /** `reading`: the result of `getItem`. `onRead`: called when it has settled, and before that if it takes too long. */
  constructor(storage: SessionStore, reading: PromiseLike<string | null | undefined>, onRead: () => void) {
    this.#storage = storage;
    const timer = setTimeout(onRead, storageWaitMs);
    const take = (text: string | null | undefined): void => {
      clearTimeout(timer);
      if (this.#isChanged) return;
      this.#text = text ?? null;
      onRead();
    };
    void Promise.resolve(reading).then(take, () => take(null));
  }

  getItem(): string | null {
    return this.#text;
  }

  setItem(key: string, text: string | null): void {
    this.#text = text;
    this.#isChanged = true;
    void this.#save(key);
  }

  removeItem(key: string): void {
    this.setItem(key, null);
  }

  /** Writes one value at a time, until the storage has got the latest. */
  async #save(key: string): Promise<void> {
    this.#isUnsaved = true;
    if (this.#isWriting) return;
    this.#isWriting = true;
    while (this.#isUnsaved) {
      this.#isUnsaved = false;
      await new Promise<void>((next) => void this.#write(key, next));
    }
    this.#isWriting = false;
  }

  /** `next`: called when the write has ended, and before that if it takes too long. */
  async #write(key: string, next: () => void): Promise<void> {
    const text = this.#text;
    const timer = setTimeout(next, storageWaitMs);
    try {
      await (text === null ? this.#storage.removeItem(key) : this.#storage.setItem(key, text));
    } catch {
      // The storage is full or forbidden. The item is kept in memory.
    }
    clearTimeout(timer);
    // A write that ends late may have replaced a newer value, and so brought back a session that has ended.
    if (text !== this.#text) void this.#save(key);
    next();
  }
}
