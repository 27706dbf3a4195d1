import { createHash } from 'node:crypto';
import { LRUCache } from 'lru-cache';

const textsMax = 1_000;
const charactersMax = 4 * 1024 * 1024;

/**
 * Texts that clients have sent with their SHA-256, as Apollo's «automatic persisted queries» do. Afterwards the client can send only the
 * hash, until the text is evicted. The least recently used text is evicted first.
 */
export class RememberedDocuments {
  readonly #texts = new LRUCache<string, string>({
    max: textsMax,
    maxSize: charactersMax,
    sizeCalculation: ({ length }) => length,
  });

  get(hash: string): string | undefined {
    return this.#texts.get(hash);
  }

  /** Returns false if the hash belongs to another text. */
  add(hash: string, text: string): boolean {
    if (this.#texts.get(hash) === text) return true;
    if (createHash('sha256').update(text).digest('hex') !== hash) return false;
    this.#texts.set(hash, text);
    return true;
  }
}
