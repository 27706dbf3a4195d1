import { createHash } from 'node:crypto';
import { LRUCache } from 'lru-cache';
import { ownCopy, textBytes } from '#server/graph/heap-bytes.ts';

const textsMax = 1_000;
const bytesMax = 8 * 1024 * 1024;
/** An entry with its hash. */
const entryBytes = 200;

/**
 * Texts that clients have sent with their SHA-256, as Apollo's «automatic persisted queries» do. Afterwards the client can send only the
 * hash, until the text is evicted. The least recently used text is evicted first.
 */
export class RememberedDocuments {
  readonly #texts = new LRUCache<string, string>({
    max: textsMax,
    maxSize: bytesMax,
    sizeCalculation: (text) => entryBytes + textBytes(text),
  });

  get bytes(): number {
    return this.#texts.calculatedSize;
  }

  get(hash: string): string | undefined {
    return this.#texts.get(hash);
  }

  /** Returns false if the hash belongs to another text. */
  add(hash: string, text: string): boolean {
    if (this.#texts.get(hash) === text) return true;
    if (createHash('sha256').update(text).digest('hex') !== hash) return false;
    this.#texts.set(ownCopy(hash), ownCopy(text));
    return true;
  }
}
